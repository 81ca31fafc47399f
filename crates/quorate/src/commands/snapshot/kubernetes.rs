//! What a snapshot of Kubernetes has beyond one of any etcd: its authorities, in a file beside it.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use runner::Fleet;
use runner::kubernetes::Authorities;
use secret::Secret;
use wire::Note;

use crate::exit;
use crate::failure::Failure;

fn contains(path: &Path, text: &str) -> io::Result<bool> {
    let (mut file, mut piece) = (File::open(path)?, Vec::new());
    while (&mut file).take(1 << 20).read_to_end(&mut piece)? > 0 {
        if piece.windows(text.len().max(1)).any(|bytes| bytes == text.as_bytes()) {
            return Ok(true);
        }
        piece.drain(..piece.len().saturating_sub(text.len()));
    }
    Ok(false)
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

pub(super) async fn present(fleet: &mut Fleet) -> Result<Authorities, runner::Error> {
    Authorities::of(&runner::status::kept_secrets(fleet).await?).ok_or_else(|| Note::new("kubernetes-none").into())
}

pub(super) fn keep(snapshot: &Path, text: &Secret) -> Result<PathBuf, Failure> {
    let path = beside(snapshot);
    let file = OpenOptions::new().create_new(true).write(true).mode(0o600).open(&path);
    let written = file.and_then(|mut file| file.write_all(text.expose().as_bytes()).and_then(|()| file.sync_all()));
    written.map_err(|error| super::unwritable(&path, &error))?;
    Ok(path)
}

/// Those that are to take the place of the cluster's `own` with a snapshot, and what the operator must know of that.
pub(super) fn to_take(snapshot: &Path, own: &Authorities) -> Result<(Option<Authorities>, Option<Note>), Failure> {
    let path = beside(snapshot);
    let note = |code: &str| Note::new(code).with("path", path.display());
    let has = |authorities: &Authorities| contains(snapshot, authorities.mark()).unwrap_or(false);
    let bytes = match fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            return Ok((None, (!has(own)).then(|| note("kubernetes-authorities-missing"))));
        }
        Err(error) => return Err(Failure::note(exit::USAGE, note("snapshot-unreadable").with("error", error))),
    };
    match textfile::decode(&bytes).ok().and_then(|text| Authorities::read(&Secret::new(text))).filter(has) {
        None => Err(Failure::note(exit::USAGE, note("kubernetes-authorities-unfit"))),
        Some(theirs) if theirs == *own => Ok((None, None)),
        Some(theirs) => Ok((Some(theirs), Some(note("kubernetes-authorities-return")))),
    }
}
