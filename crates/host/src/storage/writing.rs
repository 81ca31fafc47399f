//! Whether a shared file can be written on this host: its watcher writes one, again and again, and says how that ended.

use std::fs::{File, TryLockError};
use std::io;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use wire::storage::{LOST_LOCKS, MOUNT_DIR, MOUNT_UNIT, MOUNT_WATCH_UNIT, Watch};
use wire::{BEHIND, Disk, Note};

use super::point::mounted;
use super::{ROUND, publish, read, superseded, told};
use crate::error::Error;
use crate::glusterfs::{client, growth, names};
use crate::probes::{ProbeResult, unit};
use crate::{clock, command, disk, nfs};

const SEEN: &str = "/run/quorate-mount/seen.json";
/// At the top of the volume, with the host's name behind it. In no directory of their own: hosts that make the same one in the
/// same moment can leave it with a split-brain.
pub(crate) const OWN: &str = ".quorate-";
/// So long a look may take, beside the time between two, before the mount counts as one that hangs.
const PATIENCE: Duration = Duration::from_secs(2);
/// After a failure: what waits for the storage goes on as soon as it is there.
const AGAIN: Duration = Duration::from_millis(200);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct WriteFacts {
    /// When the look ended.
    at: Duration,
    /// Why nothing can be written.
    failure: Option<Note>,
    unreached: Vec<String>,
    #[serde(default)]
    lost_locks: Vec<String>,
    /// Why a brick would not be found again.
    names: Option<Note>,
    /// Of somebody else's server: bricks look at their own.
    #[serde(default)]
    disk: Option<Disk>,
}

fn write(mount: &Path, host: &str) -> io::Result<File> {
    let file = File::options()
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(mount.join(format!("{OWN}{host}")))?;
    file.write_all_at(format!("{:20}\n", crate::now_ms()).as_bytes(), 0)?;
    file.sync_data().map(|()| file)
}

fn failed(note: Note) -> WriteFacts {
    WriteFacts { at: clock::now(), failure: Some(note), ..WriteFacts::default() }
}

fn fails(code: &str, error: &io::Error) -> WriteFacts {
    failed(Note::new(code).with("error", command::tame(&error.to_string())))
}

/// `due`: whether it is time for a write.
fn of_volume(watch: &Watch, due: bool) -> WriteFacts {
    let names = names::keep();
    let Some(mount) = mounted() else { return failed(Note::new("mount-missing")) };
    if let Some(Err(error)) = due.then(|| write(&mount, &watch.host)) {
        return names.map_or_else(|| fails("mount-fails", &error), failed);
    }
    let unreached = client::unreached(&mount, &watch.bricks);
    let lost_locks = client::lost_locks(&mount, &watch.bricks);
    WriteFacts { at: clock::now(), failure: lost_set(watch, &unreached), unreached, lost_locks, names, disk: None }
}

fn lost_set(watch: &Watch, unreached: &[String]) -> Option<Note> {
    watch.sets.iter().find_map(|set| {
        let lacks: Vec<_> = set.bricks.iter().filter(|host| unreached.contains(host)).map(String::as_str).collect();
        (set.bricks.len() - lacks.len() < set.quorum)
            .then(|| Note::new("mount-set-lost").with("hosts", lacks.join(", ")))
    })
}

fn of_export(watch: &Watch, due: bool) -> WriteFacts {
    let Some(mount) = mounted() else {
        let failure = nfs::mount::attempt().and_then(|attempt| attempt.failure);
        return failed(failure.unwrap_or_else(|| Note::new("mount-missing")));
    };
    match due.then(|| write(&mount, &watch.host).map(|file| file.try_lock())) {
        Some(Err(error)) => fails("export-fails", &error),
        Some(Ok(Err(TryLockError::Error(error)))) => fails("export-no-locks", &error),
        // One that is taken is this host's own from before a crash.
        _ => {
            // Some servers do not tell their size.
            let disk = disk::room(&mount).filter(|disk| disk.size > 0);
            WriteFacts { disk, at: clock::now(), ..WriteFacts::default() }
        }
    }
}

/// Runs until the program is replaced. Calls `lift_fence` while writes fail, because the bricks may be fencing this host.
pub fn watch(lift_fence: fn()) -> Result<(), Error> {
    let (mut next, mut asked) = (Duration::ZERO, Duration::ZERO);
    while !superseded() {
        let watch = told(MOUNT_DIR)?;
        let due = clock::now() >= next;
        let seen = if watch.bricks.is_empty() { of_export(&watch, due) } else { of_volume(&watch, due) };
        publish(SEEN, &seen)?;
        if due && seen.failure.is_none() {
            next = seen.at + Duration::from_millis(watch.every_ms);
        }
        if seen.failure.is_some() && seen.at >= asked + PATIENCE {
            lift_fence();
            asked = clock::now();
        }
        std::thread::sleep(if seen.failure.is_some() { AGAIN } else { ROUND });
    }
    Ok(())
}

pub fn probe() -> ProbeResult {
    if let Some(note) = growth::held() {
        return ProbeResult::bad(note);
    }
    if let Some(stopped) = [MOUNT_UNIT, MOUNT_WATCH_UNIT].into_iter().map(unit::active).find(|runs| !runs.ok) {
        return stopped;
    }
    judge(read(Path::new(SEEN)), clock::now(), nfs::mount::attempt().map(|attempt| attempt.source))
}

/// `export`: of somebody else's server.
fn judge(seen: Option<WriteFacts>, now: Duration, export: Option<String>) -> ProbeResult {
    let Some(seen) = seen else { return ProbeResult::bad(Note::new("mount-missing")) };
    let silent = now.saturating_sub(seen.at);
    if silent > ROUND + PATIENCE {
        let hangs = export.map_or(Note::new("mount-hangs"), |export| Note::new("export-hangs").with("export", export));
        ProbeResult::bad(hangs.with("seconds", silent.as_secs()))
    } else if let Some(failure) = seen.failure {
        ProbeResult::bad(failure)
    } else if let Some(disk) = seen.disk {
        disk::judge(&disk.mount, &disk)
    } else {
        let works = ProbeResult { note: seen.names, ..ProbeResult::good() };
        works
            .reading("unreached", seen.unreached.len())
            .reading(BEHIND, seen.unreached.join(" "))
            .reading(LOST_LOCKS, seen.lost_locks.join(", "))
    }
}

/// Before a service that needs the storage. Its unit's limit ends the wait.
pub fn wait() {
    crate::chroot::leave();
    if !probe().ok {
        tracing::warn!(
            "waiting for the shared storage to become writable on this host; run `quorate status` for the cause"
        );
    }
    while !probe().ok {
        std::thread::sleep(AGAIN);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_recent_write_counts() {
        let well =
            WriteFacts { at: Duration::from_secs(100), unreached: vec!["b".to_owned()], ..WriteFacts::default() };
        let judged = |seen: &WriteFacts, now: u64| {
            let result = judge(Some(seen.clone()), Duration::from_secs(now), None);
            result.note.map_or_else(|| result.readings[BEHIND].clone(), |note| note.to_string())
        };
        assert_eq!(judged(&well, 102), "b");
        assert_eq!(judged(&well, 104), "mount-hangs seconds=4");
        assert_eq!(judged(&WriteFacts { failure: Some(Note::new("mount-fails")), ..well }, 100), "mount-fails");
    }

    #[test]
    fn an_export_is_named_when_it_hangs_and_when_it_fills_up() {
        let said = |free: u64, now: u64| {
            let disk = Some(Disk { size: 100 << 30, free, ..Disk::default() });
            let seen = WriteFacts { at: Duration::from_secs(100), disk, ..WriteFacts::default() };
            let result = judge(Some(seen), Duration::from_secs(now), Some("nas:/data".to_owned()));
            (result.ok, result.note.map(|note| note.code).unwrap_or_default())
        };
        assert_eq!(said(50 << 30, 101), (true, String::new()));
        assert_eq!(said(5 << 30, 101), (true, "disk-filling".to_owned()));
        assert_eq!(said(0, 101), (false, "disk-full".to_owned()));
        assert_eq!(said(50 << 30, 104), (false, "export-hangs".to_owned()));
    }
}
