//! Preserves a member's data when a full state transfer (SST) replaces it, if it may have rows that no other member
//! has. Root only.
//!
//! Galera decides on an SST only after the server has started, and then deletes the files. Hard links that are created
//! before the start keep the contents. They take no time, and leave the data in place if no SST follows.

use std::fs;
use std::io;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use components::{GALERA_EVICTED as EVICTED_MARKER, GALERA_PENDING as PENDING_DATA_DIR, GALERA_PRESERVED};
use host_system::history::record_repair;
use host_system::{Error, clock, disk, json_file, store};
use wire::Note;

use super::saved_state::read_saved_state;
use super::suspect_data::{may_differ, may_have_only_copy};
use super::transfer::{self, SST_DIRECTORY};
use super::{Status, binlog_failure, writer};
use crate::agent;
use crate::mariadb::{DATA_DIR, Session};

pub(super) const ONLY_COPY: &str = "galera-only-copy";
/// Marks data that has belonged to a second primary component.
const FORKED_MARKER: &str = "quorate-forked";
/// Every server has this file, and only an SST replaces it.
const TABLESPACE: &str = "ibdata1";
/// Identifies the tablespace from before a start, until the server has joined.
const STARTED_FILE: &str = "/run/quorate/galera-started.json";
/// The SST keeps these, and the server then overwrites them.
const REUSED_FILES: [&str; 4] = ["galera.cache", "grastate.dat", "gvwstate.dat", "lost+found"];
/// The share of the disk that must remain free after the SST.
const MIN_FREE_PERCENT: u64 = 10;

/// Records that this member lost an inconsistency vote. If it was the writer, it has acknowledged the transaction that
/// the others could not apply.
pub fn record_eviction(session: &mut Session) -> Result<(), Error> {
    let marker = Path::new(DATA_DIR).join(EVICTED_MARKER);
    if marker.exists() || !Status::read(session)?.is_inconsistent() {
        return Ok(());
    }
    let row = Session::open(Duration::from_secs(1)).and_then(|mut session| {
        session.execute("SET SESSION wsrep_dirty_reads = ON, wsrep_sync_wait = 0")?;
        writer::read(&mut session)
    });
    let was_writer = row.ok().flatten().is_none_or(|row| Some(row.host) == agent::host_name());
    json_file::publish(marker, &(was_writer || may_have_only_copy()))?;
    let code = if was_writer { "history-galera-writer-evicted" } else { "history-galera-evicted" };
    record_repair(Some("galera"), Note::new(code));
    Ok(())
}

/// Makes the next start request an SST after a split brain. The forked data has the cluster's UUID, so Galera would
/// otherwise apply an incremental transfer on top of it.
pub fn mark_forked() -> Result<(), Error> {
    json_file::publish(Path::new(DATA_DIR).join(FORKED_MARKER), &true)
}

/// Why the member must not be restarted automatically.
pub fn restart_refusal() -> Option<Note> {
    let data = Path::new(DATA_DIR);
    let was_writer = json_file::read(data.join(EVICTED_MARKER)) == Some(true);
    (was_writer && !has_space_for_sst(data)).then(|| Note::new(ONLY_COPY).with("path", DATA_DIR))
}

/// Explains a full disk while an SST is incomplete and the preserved data occupies the space that it needs. Needs no privileges.
pub(super) fn sst_disk_full_note() -> Option<Note> {
    let data = Path::new(DATA_DIR);
    let kept = data.join(GALERA_PRESERVED).join(PENDING_DATA_DIR);
    (kept.exists() && data.join(SST_DIRECTORY).exists() && disk::is_full(data))
        .then(|| Note::new("galera-transfer-no-room").with("path", kept.display()))
}

/// Hard-links the data if it may have to be preserved. Runs before each start of the server.
pub(super) fn before_start() -> Result<(), Error> {
    let data = Path::new(DATA_DIR);
    if data.join(FORKED_MARKER).exists() {
        // Clients may have written to the forked data, so treat it like an evicted writer's.
        json_file::publish(data.join(EVICTED_MARKER), &true)?;
        ["grastate.dat", "gvwstate.dat", FORKED_MARKER]
            .iter()
            .try_for_each(|name| store::remove_if_present(&data.join(name)))?;
    }
    transfer::remove_stubs(data).map_err(Error::file("cannot clean up after a failed state transfer in", data))?;
    // The links from before an interrupted SST are the only complete copy.
    if data.join(SST_DIRECTORY).exists() && data.join(GALERA_PRESERVED).join(PENDING_DATA_DIR).exists() {
        return Ok(());
    }
    finalize_links(data).map_err(Error::file("cannot preserve the data in", data))?;
    // A member without a saved position is new, evicted, or being resynced by an operator.
    let has_position = read_saved_state().uuid.is_some();
    // Without enough space, a failed SST is better than the loss of acknowledged writes.
    let is_needed = has_position && may_have_only_copy();
    if is_needed || ((data.join(EVICTED_MARKER).exists() || may_differ()) && has_space_for_sst(data)) {
        // Delete incomplete links: the systemd unit treats their directory as proof of a complete copy.
        let discard = |_: &io::Error| drop(fs::remove_dir_all(data.join(GALERA_PRESERVED).join(PENDING_DATA_DIR)));
        link_data(data).inspect_err(discard).map_err(Error::file("cannot preserve the data in", data))?;
    }
    // On an overlay, as in the lab, a file gets a new identity when it is first opened for writing.
    let _ = fs::OpenOptions::new().write(true).open(data.join(TABLESPACE));
    match tablespace_id(data) {
        Some(id) if (has_position || data.join(EVICTED_MARKER).exists()) && !Path::new(STARTED_FILE).exists() => {
            json_file::publish(STARTED_FILE, &id)
        }
        _ => Ok(()),
    }
}

/// Finalizes the links, and records an SST, once the server is in the primary component.
pub fn after_start(session: &mut Session) -> Result<(), Error> {
    let data = Path::new(DATA_DIR);
    let started: Option<FileId> = json_file::read(STARTED_FILE);
    let is_due = started.is_some()
        || data.join(GALERA_PRESERVED).join(PENDING_DATA_DIR).exists()
        || data.join(EVICTED_MARKER).exists();
    if !is_due || !Status::read(session)?.primary {
        return Ok(());
    }
    if let Some(path) = finalize_links(data).map_err(Error::file("cannot preserve the data in", data))? {
        record_repair(Some("galera"), Note::new("history-galera-preserved").with("path", path.display()));
        if started.is_none() {
            // An operator has requested this SST.
            store::remove_if_present(&path.join(binlog_failure::MARKER_FILE))?;
        }
    } else if started.is_some() && started != tablespace_id(data) {
        record_repair(Some("galera"), Note::new("history-galera-copied"));
    }
    store::remove_if_present(Path::new(STARTED_FILE))?;
    store::remove_if_present(&data.join(EVICTED_MARKER))
}

/// The warning about a failed binary log outlasts an automatic SST, until an operator deletes the replaced data.
pub(super) fn preserved_copy_note() -> Option<Note> {
    let copies = fs::read_dir(Path::new(DATA_DIR).join(GALERA_PRESERVED)).ok()?.flatten().map(|entry| entry.path());
    let path = copies
        .filter(|path| !path.ends_with(PENDING_DATA_DIR) && path.join(binlog_failure::MARKER_FILE).exists())
        .min()?;
    Some(Note::new("galera-only-copy-kept").with("path", path.display()))
}

/// The inode and its creation time, because the number of a deleted file is reused.
type FileId = (u64, Option<SystemTime>);

fn tablespace_id(data: &Path) -> Option<FileId> {
    fs::metadata(data.join(TABLESPACE)).ok().map(|metadata| (metadata.ino(), metadata.created().ok()))
}

fn has_space_for_sst(data: &Path) -> bool {
    let Some((disk, entries)) = disk::usage_of_mount(data).zip(entries(data).ok()) else { return false };
    let size: u64 = entries.iter().map(|(_, metadata)| metadata.len()).sum();
    disk.free > size + disk.size / 100 * MIN_FREE_PERCENT
}

/// The data's files and directories by relative path, parents first.
fn entries(data: &Path) -> io::Result<Vec<(PathBuf, fs::Metadata)>> {
    let (mut found, mut directories) = (vec![], vec![PathBuf::new()]);
    while let Some(directory) = directories.pop() {
        for entry in fs::read_dir(data.join(&directory))? {
            let entry = entry?;
            let name = entry.file_name();
            if !name.as_encoded_bytes().starts_with(b".") && !REUSED_FILES.iter().any(|reused| name == *reused) {
                let (path, metadata) = (directory.join(name), entry.metadata()?);
                directories.extend(metadata.is_dir().then(|| path.clone()));
                found.push((path, metadata));
            }
        }
    }
    Ok(found)
}

fn link_data(data: &Path) -> io::Result<()> {
    let create = |path: &Path, owner_source: &fs::Metadata| {
        fs::create_dir_all(path)?;
        lchown(path, Some(owner_source.uid()), Some(owner_source.gid()))
    };
    let (root, owner) = (data.join(GALERA_PRESERVED), fs::metadata(data)?);
    let pending = root.join(PENDING_DATA_DIR);
    create(&root, &owner)?;
    create(&pending, &owner)?;
    entries(data)?.iter().try_for_each(|(path, metadata)| match metadata.is_dir() {
        true => create(&pending.join(path), metadata),
        false => fs::hard_link(data.join(path), pending.join(path)),
    })
}

/// Returns the permanent path of the pending links if the data was replaced, and deletes them otherwise.
fn finalize_links(data: &Path) -> io::Result<Option<PathBuf>> {
    let root = data.join(GALERA_PRESERVED);
    let pending = root.join(PENDING_DATA_DIR);
    if !pending.exists() {
        return Ok(None);
    }
    let inode = |directory: &Path| fs::metadata(directory.join(TABLESPACE)).map(|metadata| metadata.ino()).ok();
    if inode(data).is_some() && inode(data) == inode(&pending) {
        fs::remove_dir_all(&pending)?;
        // Fails if there are earlier copies.
        let _ = fs::remove_dir(&root);
        return Ok(None);
    }
    let kept = root.join(clock::now_ms().to_string());
    fs::rename(&pending, &kept)?;
    Ok(Some(kept))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hard_linked_data_is_preserved_only_if_an_sst_replaced_it() {
        let directory = tempfile::tempdir().unwrap();
        let (data, files) = (directory.path(), [TABLESPACE, "shop/orders.ibd", "galera.cache"]);
        fs::create_dir(data.join("shop")).unwrap();
        files.iter().for_each(|name| fs::write(data.join(name), "old").unwrap());

        link_data(data).unwrap();
        assert_eq!(finalize_links(data).unwrap(), None);
        assert!(!data.join(GALERA_PRESERVED).exists());

        link_data(data).unwrap();
        for name in files {
            fs::remove_file(data.join(name)).unwrap();
            fs::write(data.join(name), "new").unwrap();
        }
        let kept = finalize_links(data).unwrap().unwrap();
        link_data(data).unwrap();
        assert_eq!(finalize_links(data).unwrap(), None);
        assert_eq!(files.map(|name| fs::read_to_string(kept.join(name)).unwrap_or_default()), ["old", "old", ""]);
    }
}
