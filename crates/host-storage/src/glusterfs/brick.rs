//! Inspects a brick's directory, and adds an empty one to the volume.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use failover::bricks::Ledger;
use host_system::{Error, disk, mounts, store};
use rustix::fs::{XattrFlags, getxattr, listxattr, setxattr};
use wire::Note;
use wire::storage::{BRICK_DIR, BrickFacts, DATA, NewBrick, PLACE_FILE, VOLUME_ID, WatcherConfig};

use super::INTERNAL_PREFIX;
use super::ledger::{self, LedgerFile};
use super::temporary_mount::TemporaryMount;

const VOLUME_ID_ATTRIBUTE: &str = "trusted.glusterfs.volume-id";
/// With a subvolume appended, the xattr on the volume's root that has the generation of that subvolume's latest brick.
const GENERATION_ATTRIBUTE_PREFIX: &str = "trusted.quorate.";
/// The file next to the brick with its generation.
const GENERATION_FILE: &str = "generation";
/// The file with the generation of the last brick created on this host.
const LATEST_GENERATION_FILE: &str = "/var/lib/quorate/brick-generation";
const JOIN_MOUNT_POINT: &str = "/run/quorate/brick-join";

fn volume_id() -> [u8; 16] {
    u128::from_str_radix(&VOLUME_ID.replace('-', ""), 16).unwrap_or_default().to_be_bytes()
}

fn is_prepared(data: &Path) -> bool {
    let mut id = [0; 16];
    getxattr(data, VOLUME_ID_ATTRIBUTE, &mut id).is_ok() && id == volume_id()
}

/// Whether the directory has user files. An unreadable one does not count as empty.
pub(super) fn has_files(data: &Path) -> bool {
    let is_internal = |name: &str| name.starts_with(INTERNAL_PREFIX) || name == "lost+found";
    match fs::read_dir(data) {
        Ok(mut entries) => {
            entries.any(|entry| !entry.is_ok_and(|entry| is_internal(&entry.file_name().to_string_lossy())))
        }
        Err(error) => error.kind() != std::io::ErrorKind::NotFound,
    }
}

fn read_number(path: &Path) -> u64 {
    fs::read_to_string(path).ok().and_then(|text| text.trim().parse().ok()).unwrap_or(0)
}

pub(super) fn generation(directory: &Path) -> u64 {
    read_number(&directory.join(GENERATION_FILE))
}

pub(super) fn configuration() -> Result<WatcherConfig, Error> {
    crate::read_config(BRICK_DIR).map_err(|_| Error::Noted(Note::new("brick-not-configured")))
}

pub(super) fn generations(data: &Path) -> BTreeMap<String, u64> {
    let mut names = vec![0; 64 << 10];
    let length = listxattr(data, &mut names[..]).unwrap_or(0);
    let read_generation = |name: &str| {
        let (subvolume, mut value) = (name.strip_prefix(GENERATION_ATTRIBUTE_PREFIX)?, [0; 8]);
        getxattr(data, name, &mut value).ok().map(|_| (subvolume.to_owned(), u64::from_be_bytes(value)))
    };
    String::from_utf8_lossy(&names[..length]).split('\0').filter_map(read_generation).collect()
}

pub fn facts(directory: &Path) -> BrickFacts {
    let data = directory.join(DATA);
    BrickFacts {
        place: fs::read_to_string(directory.join(PLACE_FILE)).ok().map(|place| net::sanitize_line(&place)),
        prepared: is_prepared(&data),
        filled: has_files(&data),
        generation: generation(directory),
        generations: generations(&data),
        system_disk: disk::is_on_root_or_database_disk(&data),
        unmounted: mounts::find_unmounted(&data),
    }
}

/// The brick's data directory, if it has files.
pub fn data_directory() -> Option<std::path::PathBuf> {
    crate::read_config(BRICK_DIR).ok().map(|config| config.directory.join(DATA)).filter(|data| has_files(data))
}

/// Runs before each start of the brick's unit.
pub(crate) fn require_startable(directory: &Path) -> Result<(), Error> {
    if !is_prepared(&directory.join(DATA)) {
        return Err(Error::Noted(Note::new("brick-not-prepared").with("directory", directory.display())));
    }
    // A disk that had been replaced was reinstalled.
    if generation(directory) < read_number(Path::new(LATEST_GENERATION_FILE)) {
        return Err(Error::Noted(Note::new("brick-outdated").with("path", directory.join(DATA).display())));
    }
    Ok(())
}

/// Initializes an empty brick. The volume ID that lets it start is set last, so an interruption is harmless.
pub fn prepare(brick: &NewBrick) -> Result<(), Error> {
    let data = brick.directory.join(DATA);
    if has_files(&data) {
        let note = Note::new("brick-of-another").with("path", data.display());
        return Err(Error::Noted(note.with("wanted", &brick.place).with("found", "none")));
    }
    if !brick.sources.is_empty() {
        let counter = (brick.subvolume.clone(), brick.generation);
        mark_empty(Path::new(JOIN_MOUNT_POINT), &brick.subvolume, &brick.sources, counter)
            .map_err(|why| Error::Noted(Note::new("brick-not-noted").with("why", why)))?;
    }
    create_directory(&data, 0o755)?;
    store::replace(&brick.directory.join(PLACE_FILE), format!("{}\n", brick.place).as_bytes(), 0o644)?;
    let generation = format!("{}\n", brick.generation);
    store::replace(&brick.directory.join(GENERATION_FILE), generation.as_bytes(), 0o644)?;
    if brick.generation != read_number(Path::new(LATEST_GENERATION_FILE)) {
        store::replace(Path::new(LATEST_GENERATION_FILE), generation.as_bytes(), 0o644)?;
    }
    initialize(&data, &ledger::initial(brick.generation))
}

fn create_directory(path: &Path, mode: u32) -> Result<(), Error> {
    DirBuilder::new().recursive(true).mode(mode).create(path).map_err(Error::file("cannot create", path))
}

/// Turns an empty directory into one that GlusterFS serves.
pub(super) fn initialize(data: &Path, ledger: &Ledger) -> Result<(), Error> {
    create_directory(&data.join(INTERNAL_PREFIX).join("indices"), 0o700)?;
    LedgerFile::open(data, true)?.store(ledger)?;
    setxattr(data, VOLUME_ID_ATTRIBUTE, &volume_id(), XattrFlags::empty())
        .map_err(|e| Error::file("cannot set an attribute of", data)(e.into()))?;
    fs::File::open(data).and_then(|data| data.sync_all()).map_err(Error::file("cannot write", data))
}

/// Makes the source bricks record that this brick lacks all files. `counter` is stored as an xattr of the volume's
/// root. A change of its value restarts the self-heal daemons.
pub(super) fn mark_empty(
    point: &Path,
    subvolume: &str,
    sources: &[String],
    counter: (String, u64),
) -> Result<(), String> {
    let set = TemporaryMount::of_set(point)?;
    set.wait_for(sources)?;
    let (latest, generation) = (format!("{GENERATION_ATTRIBUTE_PREFIX}{}", counter.0), counter.1.to_be_bytes());
    setxattr(&set.point, latest, &generation, XattrFlags::empty()).map_err(|e| e.to_string())?;
    set.blame(subvolume, Path::new(".")).map_err(|e| e.to_string())?;
    set.check_connected(sources)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_empty_directory_becomes_a_brick() {
        if !without_lab::is_privileged() {
            return;
        }
        let directory = tempfile::tempdir().unwrap();
        let (place, subvolume) = ("cluster demo, brick 1 of 3, 3 copies".to_owned(), wire::storage::subvolume(0));
        let brick = NewBrick {
            directory: directory.path().to_owned(),
            place: place.clone(),
            subvolume,
            generation: 0,
            sources: vec![],
        };
        let observe = || {
            let facts = facts(directory.path());
            (facts.place, facts.prepared, facts.filled)
        };
        assert_eq!(observe(), (None, false, false));
        assert!(require_startable(directory.path()).is_err());
        fs::create_dir_all(directory.path().join(DATA).join("theirs")).unwrap();
        assert_eq!(prepare(&brick).unwrap_err().note().code, "brick-of-another");
        assert_eq!(observe(), (None, false, true));
        fs::remove_dir(directory.path().join(DATA).join("theirs")).unwrap();
        prepare(&brick).unwrap();
        assert_eq!(observe(), (Some(place), true, false));
        require_startable(directory.path()).unwrap();
    }
}
