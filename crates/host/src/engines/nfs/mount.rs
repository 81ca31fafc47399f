//! What the mount's unit runs: it mounts the export as soon as the server lets it, and again if somebody unmounts it.
//!
//! The mount is hard, so what programs write waits for a server that is away, and is not lost. Nothing here touches it.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use wire::Note;
use wire::storage::nfs::{CONFIGURATION, Export};

use crate::error::Error;
use crate::mounts::Mount;
use crate::storage::point::{self, PAUSE};
use crate::storage::{ROUND, configured, publish, read};

const DIRECTORY: &str = "/run/quorate-mount";
const ATTEMPT: &str = "/run/quorate-mount/attempt.json";
/// What starts after the mount waits so long for a server that accepts connections and says nothing.
const BOOT: Duration = Duration::from_secs(10);

/// Noted before the kernel is asked. Others, a kubelet among them, mount the same export elsewhere, and the file may name
/// another one by the time that this is to go.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attempt {
    pub source: String,
    /// `None` while something else is in the way there.
    point: Option<PathBuf>,
    /// Why the last one failed.
    pub failure: Option<Note>,
}

impl Attempt {
    /// Not by its source: the kernel shows that of whoever has mounted the export first, by whatever name.
    pub fn has_made(&self, mount: &Mount) -> bool {
        self.point.as_ref() == Some(&mount.point) && ["nfs", "nfs4"].contains(&mount.kind.as_str())
    }
}

pub(crate) fn attempt() -> Option<Attempt> {
    read(Path::new(ATTEMPT))
}

pub(crate) fn forget() {
    let _ = fs::remove_file(ATTEMPT);
}

/// Runs until it is stopped.
pub fn keep(path: &Path) -> Result<(), Error> {
    let export: Export = configured(Path::new(CONFIGURATION))?;
    fs::create_dir_all(DIRECTORY).map_err(Error::file("cannot create", Path::new(DIRECTORY)))?;
    let mut last = Attempt { source: export.source(), point: None, failure: None };
    loop {
        if point::mounted().is_none() {
            let made = point::make(path).map_err(|error| error.note());
            last.point = made.is_ok().then(|| point::resolved(path));
            publish(ATTEMPT, &last)?;
            let failure = made.and_then(|()| super::attach(&export, path, &[])).err();
            if let Some(failure) = failure.as_ref().filter(|_| failure != last.failure) {
                tracing::warn!("mount failed, retrying every second: {failure}");
            }
            last.failure = failure;
            publish(ATTEMPT, &last)?;
        }
        std::thread::sleep(ROUND);
    }
}

/// What comes after the unit finds it mounted, where the server allows that. No boot waits for one that does not.
pub fn tried() {
    let begun = Instant::now();
    while point::mounted().is_none() && attempt().is_none_or(|it| it.failure.is_none()) && begun.elapsed() < BOOT {
        std::thread::sleep(PAUSE);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_nfs_mount_at_its_own_place_is_ours() {
        let attempt = Attempt { source: "nas:/a".to_owned(), point: Some("/grdata".into()), failure: None };
        let mount = |kind: &str, point: &str| Mount {
            device: String::new(),
            root: "/".into(),
            point: point.into(),
            kind: kind.to_owned(),
            source: "10.0.0.5:/a".to_owned(),
        };
        assert!(attempt.has_made(&mount("nfs4", "/grdata")));
        assert!(
            !attempt.has_made(&mount("nfs4", "/var/lib/kubelet/pods/1"))
                && !attempt.has_made(&mount("ext4", "/grdata"))
        );
        assert!(!Attempt { point: None, ..attempt }.has_made(&mount("nfs4", "/grdata")));
    }
}
