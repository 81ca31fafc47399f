//! Installs the binaries and images of a Kubernetes release alongside the running one.

use std::fs;
use std::path::{Path, PathBuf};

use host_system::{Error, command};
use wire::kubernetes::{
    BINARIES, CURRENT, PAUSE_IMAGE, RELEASES, Release, binary_path, images, list_images_arguments, minor,
};

use super::download::{download, fetch_error, with_retries};
use super::{create_directory, read, replace_symlink, write, write_if_changed};

/// The record of an installed release. It is written last, so it marks the release as complete.
const RELEASE_RECORD: &str = "release.json";
pub(super) const ARCHITECTURE: &str = wire::Architecture::NATIVE.debian_name();

pub(super) fn version_dir(version: &str) -> PathBuf {
    Path::new(RELEASES).join(version)
}

pub(super) fn kubeadm(version: &str) -> String {
    version_dir(version).join("kubeadm").display().to_string()
}

pub fn kubectl() -> String {
    version_dir(CURRENT).join("kubectl").display().to_string()
}

/// The version that the kubelet's unit runs.
pub(super) fn current() -> Option<String> {
    Some(fs::read_link(version_dir(CURRENT)).ok()?.to_str()?.to_owned())
}

pub(super) fn activate(version: &str) -> Result<(), Error> {
    replace_symlink(&version_dir(CURRENT), Path::new(version))
}

fn versions() -> Vec<String> {
    let names =
        fs::read_dir(RELEASES).into_iter().flatten().flatten().filter_map(|entry| entry.file_name().into_string().ok());
    names.filter(|name| name.starts_with('v')).collect()
}

pub(super) fn installed_releases() -> Vec<Release> {
    let has_all_binaries = |version: &String| BINARIES.iter().all(|name| version_dir(version).join(name).exists());
    versions()
        .into_iter()
        .filter(has_all_binaries)
        .filter_map(|version| read(version_dir(&version).join(RELEASE_RECORD)))
        .collect()
}

/// Removes the binaries of all other releases. The kubelet garbage-collects their images.
pub(super) fn keep_only(kept: &[&str]) {
    for version in versions().into_iter().filter(|version| !kept.contains(&version.as_str())) {
        let _ = fs::remove_dir_all(version_dir(&version));
    }
}

/// The content of `kubelet.env`: flags that only some Kubernetes versions support.
fn kubelet_env(release: &Release) -> String {
    let minor = minor(&release.version).unwrap_or(u32::MAX);
    let remote = (minor < 24).then(|| "--container-runtime=remote".to_owned());
    let pause = (minor < 35).then(|| format!("--pod-infra-container-image={}/{PAUSE_IMAGE}", release.repository));
    // Kubelets before 1.27 query the EC2 metadata service at startup, and wait for it.
    format!(
        "AWS_EC2_METADATA_DISABLED=true\nOF_RELEASE={}\n",
        remote.into_iter().chain(pause).collect::<Vec<_>>().join(" ")
    )
}

pub(super) fn fetch(release: &Release, from: &str) -> Result<(), Error> {
    let Release { version, repository, master } = release;
    let release_dir = version_dir(version);
    create_directory(&release_dir)?;
    for name in BINARIES.into_iter().filter(|name| !release_dir.join(name).exists()) {
        let from = format!("{from}/{}", binary_path(version, ARCHITECTURE, name));
        with_retries(|| download(&from, &release_dir.join(name))).map_err(fetch_error(&from))?;
    }
    host_system::selinux::relabel(Path::new(RELEASES))?;
    let listed =
        command::run_checked(&kubeadm(version), &list_images_arguments(version, repository), command::DEFAULT_TIMEOUT)?
            .stdout;
    super::images::pull_all(&images(&listed, repository, *master))?;
    if *master {
        // The kubelet cannot watch the manifest directory unless it exists at startup.
        create_directory(Path::new(crate::MANIFESTS))?;
    }
    write_if_changed(&release_dir.join("kubelet.env"), kubelet_env(release).as_bytes(), 0o644)?;
    write(&release_dir.join(RELEASE_RECORD), release)?;
    if current().is_none() { activate(version) } else { Ok(()) }
}
