//! Replaces a brick that was taken out of service with an empty one, which self-heal then fills. The old files are
//! moved, not overwritten.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use failover::bricks::{Exclusion, Ledger, Recovery};
use host_system::clock::now_ms;
use host_system::json_file::{publish, read};
use host_system::shared_mount::PROBE_INTERVAL;
use host_system::{Error, clock, disk};
use rustix::fs::{CWD, RenameFlags, renameat_with};
use wire::Note;
use wire::storage::{BRICK_DIR, DATA, WatcherConfig, subvolume};

use super::{brick, local_state, peers};
use crate::read_config;

/// The name prefix of set-aside data that only the operator deletes.
pub(super) const PRESERVED_PREFIX: &str = "quorate-kept-";
/// The name prefix of set-aside data that other bricks supersede.
const REDUNDANT_PREFIX: &str = "quorate-stale-";
const FAILURE_FILE: &str = "/run/quorate-brick/refill-failure";
const MOUNT_POINT: &str = "/run/quorate-brick/refill";
/// How long a decision must stay unchanged. Meanwhile other stale bricks exclude themselves, and clients reconnect.
const CONFIRMATION_DELAY: Duration = Duration::from_secs(5);

/// A note whose message includes a `quorate` command to run on the host.
pub(super) fn command_note(code: &str) -> Note {
    Note::new(code).with("program", wire::PROGRAM)
}

pub(super) fn describe(watch: &WatcherConfig, recovery: &Recovery) -> Note {
    let data = watch.directory.join(DATA);
    match recovery {
        Recovery::WaitFor(positions) => {
            Note::new("brick-refill-waits").with("hosts", watch.hosts(positions).join(", "))
        }
        Recovery::Refill { .. } | Recovery::Adopt => match read::<String>(Path::new(FAILURE_FILE)) {
            Some(error) => Note::new("brick-refill-failed").with("error", error).with("path", data.display()),
            None => Note::new("brick-stale"),
        },
        Recovery::Replaced => Note::new("brick-outdated").with("path", data.display()),
        Recovery::NoSource => command_note("brick-no-source"),
        Recovery::Conflict => command_note("brick-conflict"),
    }
}

pub(super) fn list_set_aside(directory: &Path, prefix: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(prefix)).map(|entry| entry.path()).collect()
}

pub(super) fn watch() {
    let mut decided = None;
    loop {
        std::thread::sleep(PROBE_INTERVAL);
        let (Ok(watch), Some(report)) = (read_config(BRICK_DIR), peers::local()) else { continue };
        if report.brick.is_none_or(|brick| brick.ledger.excluded.is_none()) {
            decided = None;
            let _ = fs::remove_file(FAILURE_FILE);
            delete_redundant(&watch.directory, report.in_sync);
        } else if let Err(error) = recover(&watch, &mut decided) {
            tracing::warn!(%error, "cannot refill the brick");
            let _ = publish(FAILURE_FILE, &error.to_string());
            decided = None;
        }
    }
}

fn delete_redundant(directory: &Path, in_sync: bool) {
    let needs_space = || disk::usage_of_mount(directory).is_some_and(|disk| disk.free < disk.size / 5);
    for path in list_set_aside(directory, REDUNDANT_PREFIX).into_iter().filter(|_| in_sync || needs_space()) {
        if let Err(error) = fs::remove_dir_all(&path) {
            tracing::warn!(%error, ?path, "cannot delete the stale copy");
        }
    }
}

fn recover(watch: &WatcherConfig, decided: &mut Option<(Recovery, Duration)>) -> Result<(), Error> {
    let (file, view) = local_state::load(watch, peers::query_all(watch))?;
    let Some(recovery) = view.recovery() else { return Ok(()) };
    let since = decided.take().filter(|(before, _)| *before == recovery).map_or_else(clock::now, |(_, since)| since);
    *decided = Some((recovery.clone(), since));
    match recovery {
        _ if view.own.serving || clock::now() < since + CONFIRMATION_DELAY => Ok(()),
        Recovery::Adopt => {
            tracing::warn!("the whole replica set was rolled back; continuing from this brick");
            file.store(&view.authoritative_ledger(now_ms().unsigned_abs()))
        }
        Recovery::Refill { sources, ledger, redundant } => {
            // The watcher must keep reporting while the sources are contacted.
            drop(file);
            let (own, sources) = (subvolume(view.own.place), sources.into_iter().map(subvolume).collect::<Vec<_>>());
            let counter = (format!("refills-{own}"), ledger.incarnation.refills);
            brick::mark_empty(Path::new(MOUNT_POINT), &own, &sources, counter).map_err(Error::Other)?;
            // Recheck: the operator may have accepted this brick, or replaced its disk, meanwhile.
            let (_lock, current) = local_state::load(watch, view.peers)?;
            if current.own.ledger == view.own.ledger { replace(&watch.directory, &ledger, redundant) } else { Ok(()) }
        }
        _ => Ok(()),
    }
}

/// Swaps the directories atomically, so a crash leaves either the excluded brick or the empty one.
fn replace(directory: &Path, ledger: &Ledger, redundant: bool) -> Result<(), Error> {
    let data = directory.join(DATA);
    if data.is_symlink() {
        return Err(Error::Other(format!("{} is a symbolic link", data.display())));
    }
    let prefix = if redundant || !brick::has_files(&data) { REDUNDANT_PREFIX } else { PRESERVED_PREFIX };
    let aside = directory.join(format!("{prefix}{}", now_ms()));
    fs::create_dir(&aside).map_err(Error::file("cannot create", &aside))?;
    let exchanged = brick::initialize(&aside, ledger).and_then(|()| {
        renameat_with(CWD, &aside, CWD, &data, RenameFlags::EXCHANGE)
            .map_err(|errno| Error::file("cannot move", &data)(errno.into()))
    });
    exchanged.inspect_err(|_| drop(fs::remove_dir_all(&aside)))?;
    tracing::warn!(?aside, "moved the stale files aside; the brick is being refilled");
    fs::File::open(directory).and_then(|it| it.sync_all()).map_err(Error::file("cannot sync", directory))
}

/// Declares this brick authoritative. The other bricks set their files aside and are refilled from it.
pub fn accept() -> Result<(), Error> {
    let watch = brick::configuration()?;
    let (file, view) = local_state::load(&watch, peers::query_all(&watch))?;
    if view.own.arbiter || !brick::has_files(&watch.directory.join(DATA)) {
        return Err(Error::Noted(Note::new("brick-has-no-data")));
    }
    if view.recovery() == Some(Recovery::Replaced) {
        return Err(Error::Noted(describe(&watch, &Recovery::Replaced)));
    }
    file.store(&view.authoritative_ledger(now_ms().unsigned_abs()))
}

/// Requests a refill of this brick, if the other bricks can provide one now.
pub fn request() -> Result<(), Error> {
    let watch = brick::configuration()?;
    let (file, mut view) = local_state::load(&watch, peers::query_all(&watch))?;
    let is_heal_source = view.own.ledger.excluded.is_none() && !view.own.blames.is_empty();
    view.own.ledger.excluded = Some(Exclusion::Discarded);
    match view.recovery() {
        Some(Recovery::Refill { .. }) if !is_heal_source => file.store(&view.own.ledger),
        _ => Err(Error::Noted(Note::new("brick-refill-refused"))),
    }
}
