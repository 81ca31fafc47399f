//! Backups of the shared files. GNU tar reads them through this host's mount, and the archive is encrypted on its way
//! to the target. A restore creates a new directory and never overwrites a file.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use backup::encryption::{self, EncryptionError, ObjectEncryptor};
use backup::files::{ARCHIVE_SUFFIX, BEGUN_SUFFIX, FAILED_SUFFIX, FileBackups, PREFIX, VERIFIED_SUFFIX, object_name};
use backup::snapshot::Snapshot;
use host_system::command::ChildProcess;
use host_system::shared_mount::PROBE_INTERVAL;
use host_system::{Error, shared_mount};
use retry::Retry;
use secret::Secret;
use wire::backup::{FilesVerification, ListedFiles, MISSED_PATHS_FILE};
use wire::transfer::Kind;
use wire::{Note, code};

use super::context::Context;
use super::encrypted_objects::encryption_error;
use super::progress::{self, ProgressWriter};
use super::{backup_keys, backup_sets, damage, now_s, tar};

/// The prefix of a restore's temporary directory in the storage root. The host's name follows.
const EXTRACT_DIR_PREFIX: &str = ".quorate.restoring-";
/// The approximate overhead per file, and the space that a restore leaves free for applications.
const ENTRY_OVERHEAD_BYTES: u64 = 4096;
const RESERVED_BYTES: u64 = 32 << 20;
/// Retries of a file that could not be read.
const RETRIES: u32 = 4;
/// How long to wait for storage that is briefly slow, or is recovering from the loss of a host.
const MOUNT_TIMEOUT: Duration = Duration::from_secs(30);

/// Fails if the mount at this path may return stale files. The storage driver provides it.
pub type StalenessCheck = fn(&Path) -> Result<(), Note>;

pub(super) fn list_stored(context: &Context) -> Result<FileBackups, Error> {
    Ok(FileBackups::from_objects(&context.target.list(PREFIX)?))
}

pub(super) fn list(context: &Context) -> Result<Vec<ListedFiles>, Error> {
    let stored = list_stored(context)?;
    let listed = |backup: &Snapshot| {
        let failed = stored.damaged.get(backup).map(|it| damage::read(context, &object_name(it, ARCHIVE_SUFFIX)));
        ListedFiles { failed, ..to_listed(context, backup, verification(context, &stored, backup)) }
    };
    Ok(stored.complete.iter().map(listed).collect())
}

fn verification(context: &Context, stored: &FileBackups, backup: &Snapshot) -> Option<FilesVerification> {
    serde_json::from_slice(
        &context.target.get(&object_name(stored.verified.get(backup)?, VERIFIED_SUFFIX), 1 << 10).ok()?,
    )
    .ok()
}

fn to_listed(context: &Context, backup: &Snapshot, verified: Option<FilesVerification>) -> ListedFiles {
    ListedFiles {
        name: backup.name(),
        begun_s: backup.taken_s,
        of_another: backup.cluster != context.cluster_id(),
        verified,
        failed: None,
    }
}

/// Fails if the storage is unmounted: the empty mount point would otherwise be backed up.
pub(super) fn readable_mount() -> Result<PathBuf, Error> {
    let hangs = |note: &Note| note.code.ends_with(code::HANGS_SUFFIX);
    let result = Retry::new(MOUNT_TIMEOUT, PROBE_INTERVAL)
        .until(shared_mount::probe, |result| !result.note.as_ref().is_some_and(hangs));
    // Full storage is still readable.
    let readable = result.ok
        || result
            .note
            .as_ref()
            .is_some_and(|note| [code::DISK_FULL, code::DISK_INODES_EXHAUSTED].contains(&note.code.as_str()));
    shared_mount::mount_point()
        .filter(|_| readable)
        .ok_or_else(|| unreadable_error(&result.note.unwrap_or_else(|| Note::new("mount-missing"))))
}

fn unreadable_error(why: &Note) -> Error {
    Error::Noted(Note::new("files-unreadable").with_note("why", why))
}

/// Returns the mount unless it is stale. A stale backup would count as the newest, so retention would delete valid
/// ones.
fn up_to_date_mount(ensure_current: StalenessCheck) -> Result<PathBuf, Error> {
    let mount = readable_mount()?;
    ensure_current(&mount).map_err(|why| unreadable_error(&why))?;
    Ok(mount)
}

/// Takes a backup, verifies it if the key is given, and applies retention.
pub(super) fn take(
    context: &Context,
    identity: Option<&Secret>,
    ensure_current: StalenessCheck,
) -> Result<ListedFiles, Error> {
    let (mount, target) = (up_to_date_mount(ensure_current)?, &context.target);
    // This host takes one backup at a time, so any unfinished backup of its own was interrupted.
    let present = list_stored(context)?;
    for interrupted in
        present.begun.iter().filter(|it| it.host == context.config.host && it.cluster == context.cluster_id())
    {
        target.remove_partial(&object_name(interrupted, ARCHIVE_SUFFIX));
        target.remove(&object_name(interrupted, BEGUN_SUFFIX))?;
    }
    target.abort_stale_uploads(&context.config.host, now_s());
    // Two backups in the same second would have the same name.
    let taken_s =
        present.complete.last().filter(|last| last.taken_s == now_s()).map_or_else(now_s, |last| last.taken_s + 1);
    let new = Snapshot { taken_s, host: context.config.host.clone(), cluster: context.cluster_id().to_owned() };
    target.put(&object_name(&new, BEGUN_SUFFIX), b"")?;
    // Counting the files first would take as long as archiving them, so the previous backup is the estimate.
    let previous = present.complete.last().and_then(|last| verification(context, &present, last));
    let archived =
        archive(context, &mount, &object_name(&new, ARCHIVE_SUFFIX), previous.map(|it| it.bytes), ensure_current);
    let marker_removed = target.remove(&object_name(&new, BEGUN_SUFFIX));
    let missed = archived.and_then(|missed| marker_removed.map(|()| missed))?;

    let read = identity.map(|identity| read_back(context, &new, identity, &[])).transpose()?;
    let verified = read.map(|ArchiveSummary { entries, bytes, .. }| FilesVerification { entries, bytes, missed });
    if let Some(verified) = &verified {
        target.put(&object_name(&new, VERIFIED_SUFFIX), &serde_json::to_vec(verified).unwrap_or_default())?;
    }
    super::record_history(Note::new("history-files-backup").with("name", new.name()));
    progress::start_stage("remove");
    let in_sets = backup_sets::referenced_backups(context, |set| set.files)?;
    let outdated = self::list_stored(context)?.expired(context.config.keep, context.cluster_id(), now_s());
    for old in outdated.into_iter().filter(|old| !in_sets.contains(&old.name())) {
        let kinds = [VERIFIED_SUFFIX, ARCHIVE_SUFFIX, FAILED_SUFFIX];
        kinds.iter().try_for_each(|kind| target.remove(&object_name(&old, kind)))?;
    }
    Ok(to_listed(context, &new, verified))
}

/// Writes concatenated archives: all files; the files that changed while tar read them, which replace the first copy on
/// extraction; and the list of those that had disappeared. Returns the length of that list.
fn archive(
    context: &Context,
    root: &Path,
    name: &str,
    estimate: Option<u64>,
    ensure_current: StalenessCheck,
) -> Result<u64, Error> {
    let mut meter = progress::start_upload(Kind::FilesBackup, estimate);
    let (credentials, target) = (&context.credentials, &context.target);
    let mut sealer = ObjectEncryptor::new(target.write(name)?, name, &credentials.recipient, &credentials.seal)
        .map_err(|error| encryption_error(context, name, error))?;
    let mut add = |root: &Path, paths: BTreeSet<Vec<u8>>, excluded: &[&str]| {
        let root = format!("--directory={}", root.display());
        let arguments =
            [&["--create", "--sparse", &root], excluded, &["--null", "--no-unquote", "--files-from=-"]].concat();
        let mut tar = tar::start(&arguments, Stdio::piped(), Stdio::piped())?;
        let (mut input, mut stream) =
            tar.stdin().zip(tar.stdout()).ok_or_else(|| Error::Other("cannot open the pipes to tar".to_owned()))?;
        std::thread::spawn(move || input.write_all(&Vec::from_iter(paths).join(&0)));
        io::copy(&mut stream, &mut meter.wrap(ProgressWriter(&mut sealer)))
            .map_err(|error| target.wrap_error(&error))?;
        tar::finish_create(tar)
    };
    let mut missed = add(root, [b".".to_vec()].into(), &["--anchored", "--exclude=./.quorate.*"])?;
    for attempt in 0..RETRIES {
        let retry_paths: BTreeSet<_> = missed.iter().filter_map(|message| tar::message_path(message)).collect();
        if retry_paths.is_empty() {
            break;
        }
        std::thread::sleep(attempt * PROBE_INTERVAL / 4);
        missed.retain(|message| tar::message_path(message).is_none());
        missed.extend(add(root, retry_paths, &[])?);
    }
    tar::require_only_moved(&missed)?;
    // If the whole storage has disappeared, tar reports only removed files.
    up_to_date_mount(ensure_current)?;
    let runtime = Path::new(wire::RUNTIME_DIR);
    let list: String = missed.iter().flat_map(|line| [line, "\n"]).collect();
    host_system::store::replace(&runtime.join(MISSED_PATHS_FILE), list.as_bytes(), 0o600)?;
    add(runtime, [format!("./{MISSED_PATHS_FILE}").into_bytes()].into(), &[])?;
    let (object, _, _) = sealer.finish().map_err(|error| encryption_error(context, name, error))?;
    object.finish().map_err(|error| target.wrap_error(&error))?;
    Ok(missed.len() as u64)
}

/// Streams a backup into tar and waits for it. Returns the size of the archive.
fn pipe_into_tar(context: &Context, backup: &Snapshot, identity: &Secret, mut tar: ChildProcess) -> Result<u64, Error> {
    let name = object_name(backup, ARCHIVE_SUFFIX);
    let mut input = ProgressWriter(tar.stdin().ok_or_else(|| Error::Other("cannot open the stdin of tar".to_owned()))?);
    let opened = encryption::decrypt(context.target.read(&name)?, &name, identity, &mut input);
    let opened = opened.and_then(|bytes| input.flush().map(|()| bytes).map_err(EncryptionError::Io));
    drop(input);
    match (opened, tar::finish_read(tar)) {
        // If tar has stopped reading, its error is the cause.
        (Ok(_) | Err(EncryptionError::Io(_)), Err(error)) => Err(error),
        (opened, _) => opened.map_err(|error| encryption_error(context, &name, error)),
    }
}

/// The size of a backup, or of some paths in it.
struct ArchiveSummary {
    entries: u64,
    /// The size of the whole archive.
    bytes: u64,
    /// The approximate space needed to extract it.
    required_bytes: u64,
}

/// Starts tar on these paths of the archive on its stdin, and on the list of missed paths.
fn start_reader(operation: &[&str], paths: &[String], stdout: Stdio) -> Result<ChildProcess, Error> {
    let list = (!paths.is_empty()).then_some(MISSED_PATHS_FILE);
    let members: Vec<_> = paths.iter().map(String::as_str).chain(list).map(|path| format!("./{path}")).collect();
    let mut arguments = [operation, &["--ignore-zeros", "--no-unquote", "--no-wildcards", "--"]].concat();
    arguments.extend(members.iter().map(String::as_str));
    tar::start(&arguments, Stdio::piped(), stdout)
}

/// Decrypts, authenticates and lists the whole archive. Nothing is written.
fn read_back(
    context: &Context,
    backup: &Snapshot,
    identity: &Secret,
    paths: &[String],
) -> Result<ArchiveSummary, Error> {
    progress::start_stage("unpack");
    let mut tar = start_reader(&["--list", "--verbose"], paths, Stdio::piped())?;
    let listed = tar.stdout();
    let counted = std::thread::spawn(|| {
        let lines = listed.into_iter().flat_map(|listed| BufReader::new(listed).lines().map_while(Result::ok));
        let size = |line: String| line.split_whitespace().nth(2).and_then(|size| size.parse().ok()).unwrap_or(0);
        lines.map(size).fold((0u64, 0u64), |(entries, sum), size| (entries + 1, sum.saturating_add(size)))
    });
    let bytes = record_damage(context, backup, pipe_into_tar(context, backup, identity, tar))?;
    let (entries, sizes) = counted.join().unwrap_or_default();
    // The root directory and the list of missed paths are not user files. A sparse file is listed with its apparent
    // size.
    Ok(ArchiveSummary {
        entries: entries.saturating_sub(2),
        bytes,
        required_bytes: sizes.min(bytes) + entries * ENTRY_OVERHEAD_BYTES,
    })
}

/// The backup with this name, and the one of `keys` that decrypts it.
fn find_with_key(context: &Context, name: &str, keys: &Secret) -> Result<(Snapshot, Secret), Error> {
    let unknown = || Error::Noted(Note::new("files-unknown").with("backup", name).with("target", &context.target));
    let backup = list_stored(context)?.complete.into_iter().find(|it| it.name() == name).ok_or_else(unknown)?;
    let identity = backup_keys::require_key(context, name, &object_name(&backup, ARCHIVE_SUFFIX), keys)
        .or_else(|error| record_damage(context, &backup, Err(error)))?;
    Ok((backup, identity))
}

fn record_damage<T>(context: &Context, backup: &Snapshot, outcome: Result<T, Error>) -> Result<T, Error> {
    damage::record(context, &object_name(backup, ARCHIVE_SUFFIX), backup.cluster == context.cluster_id(), outcome)
}

/// Reads a whole backup, and returns its number of entries and its size. The storage need not be mounted.
pub(super) fn verify(context: &Context, name: &str, keys: &Secret) -> Result<(u64, u64), Error> {
    let (backup, identity) = find_with_key(context, name, keys)?;
    read_back(context, &backup, &identity, &[]).map(|summary| (summary.entries, summary.bytes))
}

/// Restores a backup into a new directory. Returns that directory, and the number of paths that are missing from the
/// backup. `paths` are relative to the storage root; empty means all.
pub(super) fn restore(
    context: &Context,
    name: &str,
    keys: &Secret,
    paths: &[String],
    destination: &str,
) -> Result<(PathBuf, u64), Error> {
    let mount = readable_mount()?;
    let (backup, identity) = find_with_key(context, name, keys)?;
    let path = mount.join(destination);
    if fs::symlink_metadata(&path).is_ok() {
        return Err(Error::Noted(Note::new("files-there").with("path", path.display())));
    }
    // Authenticate first: the MAC is at the end, and root must not extract anything that may be forged.
    let ArchiveSummary { bytes, required_bytes: room, .. } = read_back(context, &backup, &identity, paths)?;
    let temp_dir = mount.join(format!("{EXTRACT_DIR_PREFIX}{}", context.config.host));
    // Left by an interrupted restore.
    let _ = fs::remove_dir_all(&temp_dir);
    let free = host_system::disk::usage_of_mount(&mount).filter(|disk| disk.size > 0).map(|disk| disk.free);
    if let Some(free) = free.filter(|free| *free < room + RESERVED_BYTES) {
        return Err(Error::Noted(
            Note::new("files-no-room").with("needed", (room + RESERVED_BYTES) >> 20).with("free", free >> 20),
        ));
    }

    progress::start_stage_with_total("load", bytes);
    // A rename replaces nothing but an empty directory.
    let unpacked = unpack(context, &backup, &identity, paths, &temp_dir)
        .and_then(|files| fs::rename(files, &path).map_err(Error::file("cannot create", &path)));
    let _ = fs::remove_dir_all(&temp_dir);
    unpacked?;
    let list = path.join(MISSED_PATHS_FILE);
    let missed = fs::read_to_string(&list).map_err(Error::file("cannot read", &list))?.lines().count() as u64;
    if missed == 0 {
        let _ = fs::remove_file(list);
    }
    Ok((path, missed))
}

fn unpack(
    context: &Context,
    backup: &Snapshot,
    identity: &Secret,
    paths: &[String],
    temp_dir: &Path,
) -> Result<PathBuf, Error> {
    let files = temp_dir.join("files");
    fs::DirBuilder::new().mode(0o700).create(temp_dir).map_err(Error::file("cannot create", temp_dir))?;
    fs::DirBuilder::new().mode(0o755).create(&files).map_err(Error::file("cannot create", &files))?;
    let directory_option = format!("--directory={}", files.display());
    pipe_into_tar(context, backup, identity, start_reader(&["--extract", &directory_option], paths, Stdio::null())?)?;
    Ok(files)
}
