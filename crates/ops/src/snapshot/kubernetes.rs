//! Inspects Kubernetes snapshots, and handles the CAs in their `.pki` files.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use components::kubernetes::authorities::{SnapshotPki, former_fingerprints};
use runner::Fleet;
use secret::Secret;
use wire::Note;
use wire::encryption::Keyring;

use super::checksum::write_failure;
use crate::failure::Failure;

/// Whether any run of `length` consecutive bytes in the file satisfies `predicate`.
pub(super) fn any_window(path: &Path, length: usize, mut predicate: impl FnMut(&[u8]) -> bool) -> io::Result<bool> {
    let (mut file, mut buffer) = (File::open(path)?, Vec::new());
    while (&mut file).take(1 << 20).read_to_end(&mut buffer)? > 0 {
        if buffer.windows(length.max(1)).any(&mut predicate) {
            return Ok(true);
        }
        buffer.drain(..buffer.len().saturating_sub(length));
    }
    Ok(false)
}

fn contains(path: &Path, text: &str) -> io::Result<bool> {
    any_window(path, text.len(), |bytes| bytes == text.as_bytes())
}

/// A warning if the minor version that kubeadm recorded in the snapshot differs from the running one.
pub(super) fn minor_version_warning(snapshot: &Path, running: u32) -> Option<Note> {
    const VERSION_PREFIX: &[u8] = b"\nkubernetesVersion: v1.";
    let mut minors = BTreeSet::new();
    let collect_minor = |bytes: &[u8]| {
        minors.extend(
            bytes.strip_prefix(VERSION_PREFIX).and_then(|digits| str::from_utf8(digits).ok()?.parse::<u32>().ok()),
        );
        false
    };
    any_window(snapshot, VERSION_PREFIX.len() + 2, collect_minor).ok()?;
    // Old revisions and free pages still contain earlier versions.
    let recorded = minors.last().filter(|recorded| **recorded != running)?;
    Some(Note::new("snapshot-other-minor").with("of", format!("1.{recorded}")).with("runs", format!("1.{running}")))
}

/// Whether a snapshot contains Kubernetes data. Restoring any other one would make the kubelets terminate all pods.
pub(super) fn has_kubernetes_data(snapshot: &Path) -> io::Result<bool> {
    contains(snapshot, "/registry/namespaces/kube-system")
}

pub(super) fn pki_path(snapshot: &Path) -> PathBuf {
    let mut path = snapshot.as_os_str().to_owned();
    path.push(".pki");
    path.into()
}

/// The cluster's CAs, the fingerprints of its former CAs, and its encryption keys.
pub(super) async fn current_pki(fleet: &mut Fleet) -> Result<((SnapshotPki, Vec<String>), Keyring), runner::Error> {
    let secrets = runner::observe::health::stored_secrets(fleet).await?;
    let authorities = SnapshotPki::from_secrets(&secrets).ok_or_else(|| Note::new("kubernetes-none"))?;
    Ok(((authorities, former_fingerprints(&secrets)), components::kubernetes::encryption::keyring(&secrets)))
}

pub(super) fn write_pki(snapshot: &Path, text: &Secret) -> Result<PathBuf, Failure> {
    let path = pki_path(snapshot);
    let written = atomic_file::create_new(&path, text.expose().as_bytes(), atomic_file::PRIVATE_MODE);
    written.map_err(|error| write_failure(&path, &error))?;
    Ok(path)
}

/// The snapshot's CAs if they must replace the cluster's `current`, and a warning for the operator.
pub(super) fn cas_to_restore(
    snapshot: &Path,
    (current, former): &(SnapshotPki, Vec<String>),
) -> Result<(Option<SnapshotPki>, Option<Note>), Failure> {
    let path = pki_path(snapshot);
    let note = |code: &str| Note::new(code).with("path", path.display());
    let is_in_snapshot = |authorities: &SnapshotPki| contains(snapshot, authorities.fingerprint()).unwrap_or(false);
    let rotated_warning = || Note::new("kubernetes-authorities-replaced");
    let bytes = match fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let had_former_ca = || former.iter().any(|mark| contains(snapshot, mark).unwrap_or(false));
            let warning = || if had_former_ca() { rotated_warning() } else { note("kubernetes-authorities-missing") };
            return Ok((None, (!is_in_snapshot(current)).then(warning)));
        }
        Err(error) => return Err(Failure::input(note("snapshot-unreadable").with("error", error))),
    };
    match textfile::decode(&bytes)
        .ok()
        .and_then(|text| SnapshotPki::from_json(&Secret::new(text)))
        .filter(is_in_snapshot)
    {
        None => Err(Failure::input(note("kubernetes-authorities-unfit"))),
        // CAs that the cluster has rotated since must not be restored.
        Some(saved) if saved.fingerprint() == current.fingerprint() => Ok((None, None)),
        Some(saved) if former.iter().any(|mark| mark == saved.fingerprint()) => Ok((None, Some(rotated_warning()))),
        Some(saved) => Ok((Some(saved), Some(note("kubernetes-authorities-return")))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_warning_uses_the_newest_minor_in_the_snapshot() {
        let snapshot = tempfile::NamedTempFile::new().unwrap();
        let warning = |running| minor_version_warning(snapshot.path(), running).map(|note| note.to_string());
        assert_eq!(warning(29), None, "no version is recorded");
        // The newer version comes first, and spans the boundary of the read buffer.
        let versions = "\nkubernetesVersion: v1.30.3\n\0\nkubernetesVersion: v1.29.4\n";
        fs::write(snapshot.path(), "\0".repeat((1 << 20) - 10) + versions).unwrap();
        assert_eq!(warning(30), None);
        assert_eq!(warning(29).unwrap(), "snapshot-other-minor of=1.30 runs=1.29");
        assert_eq!(warning(31).unwrap(), "snapshot-other-minor of=1.30 runs=1.31");
    }
}
