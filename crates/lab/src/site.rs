//! A site: the directories on this machine that hold labs and their shared root filesystems.

use std::fs::{self, File};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

use crate::Result;
use crate::error::IoContext;

pub(crate) const STATE_FILE: &str = "lab.json";
/// The directory of snapshots. It is not a valid lab name, so it cannot collide with a lab's directory.
const SAVED_DIR: &str = ".saved";
const MACHINE_LOCK_FILE: &str = "/run/quorate-lab.lock";

/// The state and cache directories. Tests use their own, to avoid conflicts with other labs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    /// One directory per lab: state, keys, disks, console logs.
    pub state: PathBuf,
    /// The cached root filesystems, which are worth keeping between runs.
    pub cache: PathBuf,
}

impl Site {
    /// `QUORATE_LAB_STATE` and `QUORATE_LAB_CACHE` override the default directories.
    pub fn from_env() -> Self {
        let path = |variable: &str, default: &str| {
            std::env::var_os(variable).map_or_else(|| PathBuf::from(default), PathBuf::from)
        };
        Self {
            state: path("QUORATE_LAB_STATE", "/var/lib/quorate-lab"),
            cache: path("QUORATE_LAB_CACHE", "/var/cache/quorate-lab"),
        }
    }

    /// Takes the locks that keep concurrent labs from choosing the same name, subnet or bridge. They include a
    /// machine-wide lock, because labs of different sites also share subnets and bridge names.
    pub(crate) fn lock(&self) -> Result<[File; 2]> {
        create_dir(&self.state, 0o755)?;
        let machine = Path::new(MACHINE_LOCK_FILE);
        let file = File::create(machine).doing("cannot create", machine)?;
        file.lock().doing("cannot lock", machine)?;
        Ok([file, lock_dir(&self.state)?])
    }

    pub fn lab_dir(&self, name: &str) -> PathBuf {
        self.state.join(name)
    }

    /// The directory of lab snapshots. It is removed when all labs are taken down.
    pub fn snapshot_dir(&self) -> PathBuf {
        self.state.join(SAVED_DIR)
    }

    /// The sorted names of this site's labs, including those whose state is unreadable. Directories without a state
    /// file are ignored.
    pub fn lab_names(&self) -> Vec<String> {
        let Ok(entries) = fs::read_dir(&self.state) else { return Vec::new() };
        let mut names: Vec<String> = entries
            .flatten()
            .filter(|e| e.path().join(STATE_FILE).exists())
            .filter_map(|e| e.file_name().into_string().ok())
            .collect();
        names.retain(|name| name != SAVED_DIR);
        names.sort();
        names
    }
}

impl Default for Site {
    fn default() -> Self {
        Self::from_env()
    }
}

/// Creates a directory and its parents. The mode applies only to new directories.
pub(crate) fn create_dir(path: &Path, mode: u32) -> Result<()> {
    fs::DirBuilder::new().recursive(true).mode(mode).create(path).doing("cannot create the directory", path)
}

/// Waits for the exclusive lock of a directory; it is released when the returned file is dropped, or with the process.
pub(crate) fn lock_dir(path: &Path) -> Result<File> {
    loop {
        let file = File::open(path).doing("cannot open", path)?;
        file.lock().doing("cannot lock", path)?;
        let locked = file.metadata().doing("cannot inspect", path)?;
        // Another process may have removed and recreated the directory during the wait.
        match fs::metadata(path) {
            Ok(current) if (current.dev(), current.ino()) != (locked.dev(), locked.ino()) => {}
            other => return other.map(|_| file).doing("cannot inspect", path),
        }
    }
}
