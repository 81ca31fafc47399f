//! Backups of the shared files: GNU tar reads them through this host's mount, and its archive is sealed on its way to the
//! target. A restore never writes over a file: it makes a new directory.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use backup::files::{ARCHIVE, BEGUN, PREFIX, Present, VERIFIED, object};
use backup::seal::{self, Broken, Sealer};
use backup::snapshot::Snapshot;
use host_system::command::Running;
use host_system::shared_mount::ROUND;
use host_system::{Error, shared_mount};
use secret::Secret;
use wire::backup::{FilesVerified, ListedFiles, MISSED};
use wire::transfer::Kind;
use wire::{Note, code};

use super::context::Context;
use super::progress::{self, Counted};
use super::sealing::broken;
use super::{now_s, sets, tar, whose};

/// With this host's name behind it, at the top of the storage.
const UNPACKING: &str = ".quorate.restoring-";
/// Bytes that a file takes beside its content, about; and those that a restore leaves to the programs that run.
const ENTRY: u64 = 4096;
const SPARE: u64 = 32 << 20;
/// Further ones at a file that could not be read.
const ATTEMPTS: u32 = 4;
/// With a storage that is slow for a moment, or goes on without a host.
const PATIENCE: Duration = Duration::from_secs(30);

/// Fails if the mount at this path may return stale files. The storage driver provides it.
pub type StalenessCheck = fn(&Path) -> Result<(), Note>;

pub(super) fn present(context: &Context) -> Result<Present, Error> {
    Ok(Present::of(&context.target.list(PREFIX)?))
}

pub(super) fn own(context: &Context) -> &str {
    context.credentials.cluster.as_deref().unwrap_or_default()
}

pub(super) fn listed(context: &Context) -> Result<Vec<ListedFiles>, Error> {
    let present = present(context)?;
    Ok(present.whole.iter().map(|backup| one(context, backup, verification(context, &present, backup))).collect())
}

fn verification(context: &Context, present: &Present, backup: &Snapshot) -> Option<FilesVerified> {
    serde_json::from_slice(&context.target.get(&object(present.verified.get(backup)?, VERIFIED), 1 << 10).ok()?).ok()
}

fn one(context: &Context, backup: &Snapshot, verified: Option<FilesVerified>) -> ListedFiles {
    ListedFiles { name: backup.name(), begun_s: backup.taken_s, of_another: backup.cluster != own(context), verified }
}

/// Not while it is unmounted: the empty directory beneath would pass for a backup.
pub(super) fn mount() -> Result<PathBuf, Error> {
    let (begun, mut seen) = (Instant::now(), shared_mount::probe());
    while seen.note.as_ref().is_some_and(|note| note.code.ends_with(code::HANGS_SUFFIX)) && begun.elapsed() < PATIENCE {
        std::thread::sleep(ROUND);
        seen = shared_mount::probe();
    }
    // A storage that is full can be read.
    let readable = seen.ok
        || seen
            .note
            .as_ref()
            .is_some_and(|note| [code::DISK_FULL, code::DISK_INODES_EXHAUSTED].contains(&note.code.as_str()));
    shared_mount::mounted()
        .filter(|_| readable)
        .ok_or_else(|| unreadable(&seen.note.unwrap_or_else(|| Note::new("mount-missing"))))
}

fn unreadable(why: &Note) -> Error {
    Error::Noted(Note::new("files-unreadable").with_note("why", why))
}

/// A backup of stale files would count as the newest, and retention would delete good ones for it.
fn current_mount(ensure_current: StalenessCheck) -> Result<PathBuf, Error> {
    let mount = mount()?;
    ensure_current(&mount).map_err(|why| unreadable(&why))?;
    Ok(mount)
}

/// Makes one; with the key, reads it back; then lets go what need not be kept any longer.
pub(super) fn take(
    context: &Context,
    identity: Option<&Secret>,
    ensure_current: StalenessCheck,
) -> Result<ListedFiles, Error> {
    let (mount, target) = (current_mount(ensure_current)?, &context.target);
    // This host makes one at a time: what else it has begun was cut off.
    let present = present(context)?;
    for wreck in present.begun.iter().filter(|it| it.host == context.config.host && it.cluster == own(context)) {
        target.abandon(&object(wreck, ARCHIVE));
        target.remove(&object(wreck, BEGUN))?;
    }
    target.forget_lost(&context.config.host, now_s());
    // Two of one second would have one name.
    let taken_s =
        present.whole.last().filter(|last| last.taken_s == now_s()).map_or_else(now_s, |last| last.taken_s + 1);
    let new = Snapshot { taken_s, host: context.config.host.clone(), cluster: own(context).to_owned() };
    target.put(&object(&new, BEGUN), b"")?;
    // Counting the files first would take as long as archiving them, so the previous backup is the estimate.
    let previous = present.whole.last().and_then(|last| verification(context, &present, last));
    let made = archive(context, &mount, &object(&new, ARCHIVE), previous.map(|it| it.bytes), ensure_current);
    let unmarked = target.remove(&object(&new, BEGUN));
    let missed = made.and_then(|missed| unmarked.map(|()| missed))?;

    let read = identity.map(|identity| read_back(context, &new, identity, &[])).transpose()?;
    let verified = read.map(|Read { entries, bytes, .. }| FilesVerified { entries, bytes, missed });
    if let Some(verified) = &verified {
        target.put(&object(&new, VERIFIED), &serde_json::to_vec(verified).unwrap_or_default())?;
    }
    super::record(Note::new("history-files-backup").with("name", new.name()));
    progress::stage("remove");
    let in_sets = sets::parts(context, |set| set.files)?;
    let outdated = self::present(context)?.outdated(context.config.keep, own(context), now_s());
    for old in outdated.into_iter().filter(|old| !in_sets.contains(&old.name())) {
        [VERIFIED, ARCHIVE].iter().try_for_each(|kind| target.remove(&object(&old, kind)))?;
    }
    Ok(one(context, &new, verified))
}

/// Archives one behind the other: everything; again what changed under tar's hands, which takes the place of the
/// first attempt when it is unpacked; and the list of what was gone by then. How long that list is.
fn archive(
    context: &Context,
    top: &Path,
    name: &str,
    estimate: Option<u64>,
    ensure_current: StalenessCheck,
) -> Result<u64, Error> {
    let mut meter = progress::upload(Kind::FilesBackup, estimate);
    let (credentials, target) = (&context.credentials, &context.target);
    let mut sealer = Sealer::new(target.write(name)?, name, &credentials.recipient, &credentials.seal)
        .map_err(|error| broken(context, name, error))?;
    let mut add = |top: &Path, paths: BTreeSet<Vec<u8>>, excluded: &[&str]| {
        let top = format!("--directory={}", top.display());
        let arguments =
            [&["--create", "--sparse", &top], excluded, &["--null", "--no-unquote", "--files-from=-"]].concat();
        let mut tar = tar::start(&arguments, Stdio::piped(), Stdio::piped())?;
        let (mut input, mut stream) =
            tar.stdin().zip(tar.stdout()).ok_or_else(|| Error::Damaged("cannot open the pipes to tar".to_owned()))?;
        std::thread::spawn(move || input.write_all(&Vec::from_iter(paths).join(&0)));
        io::copy(&mut stream, &mut meter.wrap(Counted(&mut sealer))).map_err(|error| target.failed(&error))?;
        tar::created(tar)
    };
    let mut missed = add(top, [b".".to_vec()].into(), &["--anchored", "--exclude=./.quorate.*"])?;
    for attempt in 0..ATTEMPTS {
        let again: BTreeSet<_> = missed.iter().filter_map(|complaint| tar::path(complaint)).collect();
        if again.is_empty() {
            break;
        }
        std::thread::sleep(attempt * ROUND / 4);
        missed.retain(|complaint| tar::path(complaint).is_none());
        missed.extend(add(top, again, &[])?);
    }
    tar::only_moved(&missed)?;
    // A storage that has gone as a whole looks like files that were removed.
    current_mount(ensure_current)?;
    let runtime = Path::new(wire::RUNTIME_DIR);
    let list: String = missed.iter().flat_map(|line| [line, "\n"]).collect();
    host_system::store::replace(&runtime.join(MISSED), list.as_bytes(), 0o600)?;
    add(runtime, [format!("./{MISSED}").into_bytes()].into(), &[])?;
    let (object, _, _) = sealer.finish().map_err(|error| broken(context, name, error))?;
    object.finish().map_err(|error| target.failed(&error))?;
    Ok(missed.len() as u64)
}

/// Gives a backup to tar, and waits for that; how many bytes it had.
fn feed(context: &Context, backup: &Snapshot, identity: &Secret, mut tar: Running) -> Result<u64, Error> {
    let name = object(backup, ARCHIVE);
    let mut input = Counted(tar.stdin().ok_or_else(|| Error::Damaged("cannot open the stdin of tar".to_owned()))?);
    let opened = seal::open(context.target.read(&name)?, &name, identity, &mut input);
    let opened = opened.and_then(|bytes| input.flush().map(|()| bytes).map_err(Broken::Io));
    drop(input);
    match (opened, tar::read(tar)) {
        // What tar complains of is the cause where it has stopped reading.
        (Ok(_) | Err(Broken::Io(_)), Err(error)) => Err(error),
        (opened, _) => opened.map_err(|error| broken(context, &name, error)),
    }
}

/// Of a backup, or of some paths in it.
struct Read {
    entries: u64,
    /// Of the whole archive, and about those that unpacking takes.
    bytes: u64,
    room: u64,
}

/// Starts tar on these paths of a backup that it is given, and on the list of what that lacks.
fn reading(work: &[&str], paths: &[String], stdout: Stdio) -> Result<Running, Error> {
    let list = (!paths.is_empty()).then_some(MISSED);
    let members: Vec<_> = paths.iter().map(String::as_str).chain(list).map(|path| format!("./{path}")).collect();
    let mut arguments = [work, &["--ignore-zeros", "--no-unquote", "--no-wildcards", "--"]].concat();
    arguments.extend(members.iter().map(String::as_str));
    tar::start(&arguments, Stdio::piped(), stdout)
}

/// All of it is decrypted, proved to be the cluster's, and read by tar; nothing is written.
fn read_back(context: &Context, backup: &Snapshot, identity: &Secret, paths: &[String]) -> Result<Read, Error> {
    progress::stage("unpack");
    let mut tar = reading(&["--list", "--verbose"], paths, Stdio::piped())?;
    let listed = tar.stdout();
    let counted = std::thread::spawn(|| {
        let lines = listed.into_iter().flat_map(|listed| BufReader::new(listed).lines().map_while(Result::ok));
        let size = |line: String| line.split_whitespace().nth(2).and_then(|size| size.parse().ok()).unwrap_or(0);
        lines.map(size).fold((0u64, 0u64), |(entries, sum), size| (entries + 1, sum.saturating_add(size)))
    });
    let bytes = feed(context, backup, identity, tar)?;
    let (entries, sizes) = counted.join().unwrap_or_default();
    // The top itself and the list are nobody's files; a file with holes is listed larger than it is.
    Ok(Read { entries: entries.saturating_sub(2), bytes, room: sizes.min(bytes) + entries * ENTRY })
}

/// Where they are then, and how many paths the backup has missed. `paths` begin at the top of the storage; none means all.
pub(super) fn restore(
    context: &Context,
    name: &str,
    keys: &Secret,
    paths: &[String],
    under: &str,
) -> Result<(PathBuf, u64), Error> {
    let (mount, target) = (mount()?, context.target.to_string());
    let note = |code: &str| Error::Noted(Note::new(code).with("backup", name).with("target", &target));
    let backup =
        present(context)?.whole.into_iter().find(|it| it.name() == name).ok_or_else(|| note("files-unknown"))?;
    let identity =
        whose::opener_of(context, &object(&backup, ARCHIVE), keys)?.ok_or_else(|| note("backup-other-key"))?;
    let path = mount.join(under);
    if fs::symlink_metadata(&path).is_ok() {
        return Err(Error::Noted(Note::new("files-there").with("path", path.display())));
    }
    // Its mark stands at its end, and root unpacks nothing that may be forged.
    let Read { bytes, room, .. } = read_back(context, &backup, &identity, paths)?;
    let hidden = mount.join(format!("{UNPACKING}{}", context.config.host));
    // Of a restore that was cut off.
    let _ = fs::remove_dir_all(&hidden);
    let free = host_system::disk::room(&mount).filter(|disk| disk.size > 0).map(|disk| disk.free);
    if let Some(free) = free.filter(|free| *free < room + SPARE) {
        return Err(Error::Noted(
            Note::new("files-no-room").with("needed", (room + SPARE) >> 20).with("free", free >> 20),
        ));
    }

    progress::stage_of("load", bytes);
    // A rename replaces nothing but an empty directory.
    let unpacked = unpack(context, &backup, &identity, paths, &hidden)
        .and_then(|files| fs::rename(files, &path).map_err(Error::file("cannot create", &path)));
    let _ = fs::remove_dir_all(&hidden);
    unpacked?;
    let list = path.join(MISSED);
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
    hidden: &Path,
) -> Result<PathBuf, Error> {
    let files = hidden.join("files");
    fs::DirBuilder::new().mode(0o700).create(hidden).map_err(Error::file("cannot create", hidden))?;
    fs::DirBuilder::new().mode(0o755).create(&files).map_err(Error::file("cannot create", &files))?;
    let into = format!("--directory={}", files.display());
    feed(context, backup, identity, reading(&["--extract", &into], paths, Stdio::null())?)?;
    Ok(files)
}
