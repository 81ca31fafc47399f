//! What a snapshot of Kubernetes has beyond one of any etcd: its authorities, in a file beside it.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use components::kubernetes::authorities::{Authorities, former_marks};
use runner::Fleet;
use secret::Secret;
use wire::Note;
use wire::encryption::Keyring;

use super::checksum::unwritable;
use crate::failure::Failure;

/// Whether so many bytes in a row are anywhere in a file what is sought.
pub(super) fn any_window(path: &Path, length: usize, mut sought: impl FnMut(&[u8]) -> bool) -> io::Result<bool> {
    let (mut file, mut piece) = (File::open(path)?, Vec::new());
    while (&mut file).take(1 << 20).read_to_end(&mut piece)? > 0 {
        if piece.windows(length.max(1)).any(&mut sought) {
            return Ok(true);
        }
        piece.drain(..piece.len().saturating_sub(length));
    }
    Ok(false)
}

fn contains(path: &Path, text: &str) -> io::Result<bool> {
    any_window(path, text.len(), |bytes| bytes == text.as_bytes())
}

/// Where a snapshot is not of the minor version that runs, by what kubeadm has noted in it.
pub(super) fn of_another_minor(snapshot: &Path, runs: u32) -> Option<Note> {
    const NOTED: &[u8] = b"\nkubernetesVersion: v1.";
    let mut minors = BTreeSet::new();
    let note = |bytes: &[u8]| {
        minors.extend(bytes.strip_prefix(NOTED).and_then(|digits| str::from_utf8(digits).ok()?.parse::<u32>().ok()));
        false
    };
    any_window(snapshot, NOTED.len() + 2, note).ok()?;
    // Former revisions and free pages still name those that it had before.
    let of = minors.last().filter(|of| **of != runs)?;
    Some(Note::new("snapshot-other-minor").with("of", format!("1.{of}")).with("runs", format!("1.{runs}")))
}

/// Whether a snapshot has what every Kubernetes has. With any other one, the kubelets would end all pods.
pub(super) fn is_of_one(snapshot: &Path) -> io::Result<bool> {
    contains(snapshot, "/registry/namespaces/kube-system")
}

pub(super) fn beside(snapshot: &Path) -> PathBuf {
    let mut path = snapshot.as_os_str().to_owned();
    path.push(".pki");
    path.into()
}

/// The cluster's CAs with the marks of its former ones, and its encryption keys.
pub(super) async fn present(fleet: &mut Fleet) -> Result<((Authorities, Vec<String>), Keyring), runner::Error> {
    let secrets = runner::status::stored_secrets(fleet).await?;
    let authorities = Authorities::of(&secrets).ok_or_else(|| Note::new("kubernetes-none"))?;
    Ok(((authorities, former_marks(&secrets)), components::kubernetes::encryption::keyring(&secrets)))
}

pub(super) fn keep(snapshot: &Path, text: &Secret) -> Result<PathBuf, Failure> {
    let path = beside(snapshot);
    let written = atomic_file::create_new(&path, text.expose().as_bytes(), atomic_file::PRIVATE);
    written.map_err(|error| unwritable(&path, &error))?;
    Ok(path)
}

/// Those that are to take the place of the cluster's `own` with a snapshot, and what the operator must know of that.
pub(super) fn to_take(
    snapshot: &Path,
    (own, former): &(Authorities, Vec<String>),
) -> Result<(Option<Authorities>, Option<Note>), Failure> {
    let path = beside(snapshot);
    let note = |code: &str| Note::new(code).with("path", path.display());
    let has = |authorities: &Authorities| contains(snapshot, authorities.mark()).unwrap_or(false);
    let earlier = || Note::new("kubernetes-authorities-replaced");
    let bytes = match fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let was_own = || former.iter().any(|mark| contains(snapshot, mark).unwrap_or(false));
            let said = || if was_own() { earlier() } else { note("kubernetes-authorities-missing") };
            return Ok((None, (!has(own)).then(said)));
        }
        Err(error) => return Err(Failure::input(note("snapshot-unreadable").with("error", error))),
    };
    match textfile::decode(&bytes).ok().and_then(|text| Authorities::read(&Secret::new(text))).filter(has) {
        None => Err(Failure::input(note("kubernetes-authorities-unfit"))),
        // Those that the cluster has replaced since must not come back.
        Some(theirs) if theirs.mark() == own.mark() => Ok((None, None)),
        Some(theirs) if former.iter().any(|mark| mark == theirs.mark()) => Ok((None, Some(earlier()))),
        Some(theirs) => Ok((Some(theirs), Some(note("kubernetes-authorities-return")))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_is_of_the_latest_version_that_it_names() {
        let snapshot = tempfile::NamedTempFile::new().unwrap();
        let said = |runs| of_another_minor(snapshot.path(), runs).map(|note| note.to_string());
        assert_eq!(said(29), None, "nothing is noted");
        // The later one stands first, and across the end of what is read at once.
        let noted = "\nkubernetesVersion: v1.30.3\n\0\nkubernetesVersion: v1.29.4\n";
        fs::write(snapshot.path(), "\0".repeat((1 << 20) - 10) + noted).unwrap();
        assert_eq!(said(30), None);
        assert_eq!(said(29).unwrap(), "snapshot-other-minor of=1.30 runs=1.29");
        assert_eq!(said(31).unwrap(), "snapshot-other-minor of=1.30 runs=1.31");
    }
}
