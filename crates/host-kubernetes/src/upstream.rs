//! Installs upstream releases of etcd and the container runtime, each version in a directory of its own.

use std::fs::{self, File, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

use flate2::read::GzDecoder;
use host_system::store::{OriginalState, Store};
use host_system::upstream::{in_use, installed, is_needed};
use host_system::{Error, command};
use wire::kubernetes::RELEASES;
use wire::upstream::{Asset, Install, Project, RESOURCE_KIND};
use wire::{Change, Difference, Note};

use super::download::{open_through, save_verified, with_retries};
use super::release::ARCHITECTURE;

/// The projects that a running containerd needs to start containers.
const RUNTIME: [Project; 2] = [Project::Containerd, Project::Runc];

pub fn observe(Install { project, version, .. }: &Install) -> Difference {
    if missing_binary(*project, Path::new(&project.directory(version))).is_none() {
        return Difference::None;
    }
    let change = |before| vec![Change { aspect: "version".to_owned(), before, after: version.clone() }];
    in_use(*project).filter(|used| used != version).map(change).map_or(Difference::Missing, Difference::Differs)
}

/// Installs into a staging directory, which is renamed only when the release is verified, complete and runs here.
pub fn apply(store: &Store, cluster: &str, install: &Install) -> Result<(), Error> {
    let Install { project, version, from, .. } = install;
    store.record_original(cluster, &format!("{RESOURCE_KIND}:{}", project.name()), || Ok(OriginalState::Nothing))?;
    for other in installed(*project).into_iter().filter(|other| !is_needed(*project, other)) {
        remove_directory(Path::new(&project.directory(&other)))?;
    }
    let (asset, staging) = (project.asset(version, ARCHITECTURE), project.directory("partial"));
    let (staging, target) = (Path::new(&staging), project.directory(version));
    for path in [Path::new(RELEASES), staging] {
        // etcd does not run as root, and the helper's umask may be strict.
        let created = fs::create_dir_all(path).and_then(|()| fs::set_permissions(path, Permissions::from_mode(0o755)));
        created.map_err(Error::file("cannot create", path))?;
    }
    let failed = |error: &dyn std::fmt::Display| {
        let note = Note::new("kubernetes-upstream-unfetched").with("from", format!("{from}/{}", asset.path));
        Error::Noted(note.with("error", error))
    };
    with_retries(|| download(install, &asset, staging)).map_err(|error| failed(&error))?;
    let argument = project.version_argument();
    for binary in project.programs().iter().take(1) {
        // Retry on ETXTBSY: a process that another step forks can briefly inherit the open file.
        with_retries(|| {
            command::run_checked(&staging.join(binary).to_string_lossy(), &[argument], command::DEFAULT_TIMEOUT)
        })
        .map_err(|error| failed(&error))?;
    }
    host_system::selinux::relabel(Path::new(RELEASES))?;
    remove_directory(Path::new(&target))?;
    let renamed = fs::rename(staging, &target).and_then(|()| File::open(RELEASES)?.sync_all());
    renamed.map_err(Error::file("cannot create", &target))
}

/// Removes all versions of the project with this name, unless a running containerd needs them.
pub fn remove(name: &str) -> Result<bool, Error> {
    let Some(project) = Project::ALL.into_iter().find(|project| project.name() == name) else { return Ok(false) };
    // Quorate does not stop a containerd that it did not start, and a restart could orphan other software's containers.
    let is_running = || host_system::systemd::unit("containerd.service").active == "active";
    if RUNTIME.contains(&project) && is_running() && in_use(Project::Containerd).is_some() {
        return Ok(false);
    }
    host_system::store::remove_if_present(Path::new(&project.link()))?;
    installed(project).iter().try_for_each(|version| remove_directory(Path::new(&project.directory(version))))?;
    // Fails harmlessly if other releases remain.
    let _ = fs::remove_dir(RELEASES);
    Ok(true)
}

/// Empties the directory of releases, except for the container runtime, which is left to [`remove`].
pub(super) fn remove_all_but_runtime() -> Result<(), Error> {
    for entry in fs::read_dir(RELEASES).into_iter().flatten().flatten().filter(|entry| !is_runtime(&entry.path())) {
        let (path, is_directory) = (entry.path(), entry.file_type().is_ok_and(|kind| kind.is_dir()));
        let removed = if is_directory { fs::remove_dir_all(&path) } else { fs::remove_file(&path) };
        removed.map_err(Error::file("cannot remove", &path))?;
    }
    let _ = fs::remove_dir(RELEASES);
    Ok(())
}

fn is_runtime(path: &Path) -> bool {
    RUNTIME.into_iter().any(|project| project.version_of(path).is_some() || path == Path::new(&project.link()))
}

fn remove_directory(path: &Path) -> Result<(), Error> {
    if path.exists() { fs::remove_dir_all(path).map_err(Error::file("cannot remove", path)) } else { Ok(()) }
}

fn missing_binary(project: Project, directory: &Path) -> Option<&'static str> {
    project.programs().iter().copied().find(|name| !directory.join(name).exists())
}

fn download(Install { project, from, proxy, .. }: &Install, asset: &Asset, directory: &Path) -> io::Result<()> {
    let open = |path: &str| open_through(&format!("{from}/{path}"), proxy.as_ref());
    let mut checksums = String::new();
    open(&asset.checksums)
        .and_then(|file| file.take(Asset::MAX_CHECKSUMS_BYTES).read_to_string(&mut checksums))
        .map_err(|error| io::Error::other(format!("its checksum file: {error}")))?;
    let sum = asset.checksum(&checksums).ok_or_else(|| io::Error::other("its checksum file does not list it"))?;
    if *project == Project::Runc {
        let binary = directory.join(project.name());
        save_verified(&mut open(&asset.path)?, &sum, &binary)?;
        fs::set_permissions(binary, Permissions::from_mode(0o755))?;
    } else {
        let archive = directory.join(".archive");
        save_verified(&mut open(&asset.path)?, &sum, &archive)?;
        unpack_binaries(&archive, directory)?;
        fs::remove_file(archive)?;
    }
    match missing_binary(*project, directory) {
        Some(name) => Err(io::Error::other(format!("the archive does not contain {name}"))),
        None => File::open(directory)?.sync_all(),
    }
}

/// Extracts the executables. Only file names are used, so that no entry can write outside the directory.
fn unpack_binaries(archive: &Path, directory: &Path) -> io::Result<()> {
    for entry in tar::Archive::new(GzDecoder::new(File::open(archive)?)).entries()? {
        let mut entry = entry?;
        let is_executable = entry.header().entry_type().is_file() && entry.header().mode()? & 0o111 != 0;
        let Some(path) = entry.path()?.file_name().filter(|_| is_executable).map(|name| directory.join(name)) else {
            continue;
        };
        let mut file = File::options().write(true).create(true).truncate(true).mode(0o755).open(path)?;
        io::copy(&mut entry, &mut file)?;
        file.set_permissions(Permissions::from_mode(0o755))?;
        file.sync_all()?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::*;

    fn archive(members: &[(&str, u32)]) -> Vec<u8> {
        let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
        for (name, mode) in members {
            let mut header = tar::Header::new_gnu();
            header.set_mode(*mode);
            header.set_size(1);
            builder.append_data(&mut header, format!("etcd-v3.5.30/{name}"), &b"x"[..]).unwrap();
        }
        builder.into_inner().unwrap().finish().unwrap()
    }

    /// Installs from a mirror that has the archive `published` and the checksum of `summed`. Returns the file names.
    fn downloaded(published: &[u8], summed: &[u8]) -> Result<Vec<String>, String> {
        let (mirror, target) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let from = mirror.path().display().to_string();
        let install = Install { project: Project::Etcd, version: "3.5.30".to_owned(), from, proxy: None };
        let asset = install.project.asset(&install.version, "amd64");
        fs::create_dir_all(mirror.path().join(&asset.path).parent().unwrap()).unwrap();
        fs::write(mirror.path().join(&asset.path), published).unwrap();
        let line = format!("{}  etcd-v3.5.30-linux-amd64.tar.gz\n", net::hash::digest_bytes(summed).hex());
        fs::write(mirror.path().join(&asset.checksums), line).unwrap();
        download(&install, &asset, target.path()).map_err(|error| error.to_string())?;
        let entries = fs::read_dir(target.path()).unwrap();
        let mut names: Vec<_> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
        names.sort();
        Ok(names)
    }

    #[test]
    fn only_containerd_and_runc_count_as_the_container_runtime() {
        for (path, expected) in [
            (Project::Containerd.directory("2.1.9"), true),
            (Project::Containerd.link(), true),
            (Project::Runc.directory("1.4.1"), true),
            (Project::Etcd.directory("3.5.30"), false),
            (format!("{RELEASES}/v1.34.3"), false),
        ] {
            assert_eq!(is_runtime(Path::new(&path)), expected, "{path}");
        }
    }

    #[test]
    fn only_binaries_of_a_verified_and_complete_archive_are_installed() {
        let complete = archive(&[("etcd", 0o755), ("README.md", 0o644), ("etcdctl", 0o755), ("etcdutl", 0o755)]);
        let partial = archive(&[("etcd", 0o755), ("etcdctl", 0o755)]);
        assert_eq!(downloaded(&complete, &complete).unwrap(), ["etcd", "etcdctl", "etcdutl"]);
        assert!(downloaded(&complete, &partial).unwrap_err().contains("checksum mismatch"));
        assert!(downloaded(&partial, &partial).unwrap_err().contains("etcdutl"));
    }
}
