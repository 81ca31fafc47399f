//! Installs the binaries and images of a Kubernetes release alongside the running one.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::{Error, command};
use net::{hash, web};
use retry::Retry;
use wire::Note;
use wire::kubernetes::{
    CURRENT, PAUSE, PROGRAMS, Proxy, RELEASES, Release, images, list_images_arguments, minor, program,
};

use super::{directory, link, read, write, write_if_changed};

/// Written last. Records what is installed of the release.
const COMPLETE: &str = "release.json";
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
pub(super) const ARCHITECTURE: &str = wire::Architecture::NATIVE.debian();
pub(super) const PULL: Duration = Duration::from_secs(900);
/// The bootstrap pair may be failing over.
const ATTEMPTS: usize = 5;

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

pub(super) fn make_current(version: &str) -> Result<(), Error> {
    link(&version_dir(CURRENT), Path::new(version))
}

fn versions() -> Vec<String> {
    let names =
        fs::read_dir(RELEASES).into_iter().flatten().flatten().filter_map(|entry| entry.file_name().into_string().ok());
    names.filter(|name| name.starts_with('v')).collect()
}

pub(super) fn complete() -> Vec<Release> {
    let whole = |version: &String| PROGRAMS.iter().all(|name| version_dir(version).join(name).exists());
    versions().into_iter().filter(whole).filter_map(|version| read(version_dir(&version).join(COMPLETE))).collect()
}

/// Removes the binaries of all other releases. The kubelet garbage-collects their images.
pub(super) fn keep_only(kept: &[&str]) {
    for version in versions().into_iter().filter(|version| !kept.contains(&version.as_str())) {
        let _ = fs::remove_dir_all(version_dir(&version));
    }
}

pub(super) fn proxy() -> Option<Proxy> {
    super::settings().ok()?.proxy
}

/// Opens a local file or a URL.
pub fn open(from: &str) -> io::Result<Box<dyn Read>> {
    open_through(from, proxy().as_ref())
}

pub(super) fn open_through(from: &str, proxy: Option<&Proxy>) -> io::Result<Box<dyn Read>> {
    if from.starts_with('/') {
        return Ok(Box::new(File::open(from)?));
    }
    let ours = fs::read(wire::registry::AUTHORITY).unwrap_or_default();
    let proxies = proxy.map(|proxy| web::ProxyRules::fixed(&proxy.url, &proxy.except)).unwrap_or_default();
    let downloader = web::Downloader::new(RESPONSE_TIMEOUT, web::TrustStore::new(&ours), proxies);
    let answer = downloader.request(&ureq::http::Method::GET, from.parse().map_err(io::Error::other)?, &[], None)?;
    if answer.status() != 200 {
        return Err(io::Error::other(format!("HTTP {}", answer.status())));
    }
    Ok(Box::new(web::IdleTimeoutReader::new(answer.into_body().into_reader(), RESPONSE_TIMEOUT)))
}

pub(super) fn fetch_error(from: &str) -> impl FnOnce(io::Error) -> Error + use<> {
    let note = Note::new("kubernetes-unfetched").with("from", from);
    move |error| Error::Noted(note.with("error", error))
}

pub(super) fn with_retries<T, E>(attempt: impl FnMut() -> Result<T, E>) -> Result<T, E> {
    let mut retries = 1..ATTEMPTS;
    // Stop retrying before the step's own timeout, whose error would give no cause.
    Retry::new(PULL / 4, Duration::from_secs(2)).while_err(attempt, |_| retries.next().is_some())
}

/// Downloads a binary, and verifies it against its `.sha256` file.
fn download(from: &str, to: &Path) -> io::Result<()> {
    let mut sum = String::new();
    let sum_file = format!("{from}.sha256");
    open(&sum_file)
        .map_err(|error| io::Error::other(format!("its .sha256: {error}")))?
        .take(1024)
        .read_to_string(&mut sum)?;
    save_verified(&mut open(from)?, sum.split_whitespace().next().unwrap_or_default(), to)
}

/// Saves an executable file under its name only if it has this SHA-256.
pub(super) fn save_verified(from: &mut dyn Read, sum: &str, to: &Path) -> io::Result<()> {
    let fresh = to.with_extension("part");
    let mut file = File::options().write(true).create(true).truncate(true).mode(0o755).open(&fresh)?;
    let (digest, _) = hash::digest_with(from, &mut |piece| file.write_all(piece))?;
    if !sum.eq_ignore_ascii_case(digest.hex()) {
        return Err(io::Error::other(format!(
            "checksum mismatch: SHA-256 {} differs from the published checksum",
            digest.hex()
        )));
    }
    atomic_file::commit(&file, &fresh, to)
}

/// The kubelet's flags that only some releases know.
fn flags(release: &Release) -> String {
    let minor = minor(&release.version).unwrap_or(u32::MAX);
    let remote = (minor < 24).then(|| "--container-runtime=remote".to_owned());
    let pause = (minor < 35).then(|| format!("--pod-infra-container-image={}/{PAUSE}", release.repository));
    // Kubelets before 1.27 query the EC2 metadata service at startup, and wait for it.
    format!(
        "AWS_EC2_METADATA_DISABLED=true\nOF_RELEASE={}\n",
        remote.into_iter().chain(pause).collect::<Vec<_>>().join(" ")
    )
}

pub(super) fn fetch(release: &Release, from: &str) -> Result<(), Error> {
    let Release { version, repository, master } = release;
    let here = version_dir(version);
    directory(&here)?;
    for name in PROGRAMS.into_iter().filter(|name| !here.join(name).exists()) {
        let from = format!("{from}/{}", program(version, ARCHITECTURE, name));
        with_retries(|| download(&from, &here.join(name))).map_err(fetch_error(&from))?;
    }
    host_system::selinux::relabel(Path::new(RELEASES))?;
    let listed =
        command::succeed(&kubeadm(version), &list_images_arguments(version, repository), command::SHORT)?.stdout;
    super::images::pull_all(&images(&listed, repository, *master))?;
    if *master {
        // A kubelet that starts without it cannot watch it for the static pods.
        directory(Path::new(crate::MANIFESTS))?;
    }
    write_if_changed(&here.join("kubelet.env"), flags(release).as_bytes(), 0o644)?;
    write(&here.join(COMPLETE), release)?;
    if current().is_none() { make_current(version) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_binary_is_installed_only_with_a_matching_checksum() {
        let directory = tempfile::tempdir().unwrap();
        let (from, to) = (directory.path().join("published"), directory.path().join("kubelet"));
        let fetch = || download(from.to_str().unwrap(), &to).map_err(|error| error.to_string());
        fs::write(&from, "program").unwrap();
        assert!(fetch().unwrap_err().contains(".sha256"));
        fs::write(from.with_extension("sha256"), hash::of(b"another").hex()).unwrap();
        assert!(fetch().unwrap_err().contains(hash::of(b"program").hex()) && !to.exists());
        fs::write(from.with_extension("sha256"), format!("{}  kubelet\r\n", hash::of(b"program").hex().to_uppercase()))
            .unwrap();
        assert_eq!((fetch(), fs::read_to_string(&to).unwrap().as_str()), (Ok(()), "program"));
    }
}
