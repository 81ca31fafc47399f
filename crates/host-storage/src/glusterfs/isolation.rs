//! Removes blame (pending-heal counters) that a data brick recorded while a network partition isolated its host.
//!
//! A write from that host can reach the arbiter but not the other data brick. The client then blames that brick on the
//! local brick only, and reports an error. The majority continues and blames the isolated brick, which causes
//! split-brain after the partition. The isolated brick therefore stops before it can rejoin.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpStream};
use std::ops::Range;
use std::path::Path;
use std::thread;
use std::time::Duration;

use failover::bricks::{Incarnation, SetView};
use host_system::json_file::{publish, read};
use host_system::{Error, clock, history, processes};
use rustix::fs::{XattrFlags, lsetxattr};
use wire::Note;
use wire::storage::{BRICK_DIR, BRICK_UNIT, DATA, PORT, WatcherConfig};

use super::{changelog, local_state, peers};
use crate::read_config;

/// Exists once the isolated brick was stopped, even across a reboot. Contains the arbiter's [`Incarnation`] at the
/// time.
const MARKER: &str = "/var/lib/quorate/brick-isolated.json";
const INTERVAL: Duration = Duration::from_millis(200);
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);
/// Isolation is tested when the counter shared with the other data brick has not advanced for this long: longer than
/// its normal pauses, and shorter than the clients' ping timeout.
const COUNTER_STALL_RANGE: Range<Duration> = Duration::from_secs(1)..Duration::from_millis(4500);
/// An isolated write blames only the files in flight, so more pending heals than this have another cause.
const MAX_FILES: usize = 200;

pub(super) fn watch() {
    let mut detector = IsolationDetector::default();
    loop {
        if let Ok(watch) = read_config(BRICK_DIR)
            && let Some((arbiter, other)) = arbiter_and_peer(&watch)
        {
            let files = Vec::from_iter(changelog::pending_files(&watch.directory.join(DATA)).take(MAX_FILES + 1));
            let is_blamed = files.len() > MAX_FILES || files.iter().any(|file| changelog::blames(file, other));
            let links = peers::local().and_then(|report| report.brick).map(|own| own.ledger.links).unwrap_or_default();
            let count = links.get(&other).map(|link| link.count);
            if detector.must_stop(count, is_blamed, clock::now, || is_isolated(&watch)) && local_state::has_process() {
                stop(&watch, arbiter).unwrap_or_else(|error| tracing::warn!(%error, "cannot stop the isolated brick"));
            }
        }
        thread::sleep(INTERVAL);
    }
}

/// Detects blame that appears after the host was proven isolated while its clients were still connected. Other blame
/// must stay: a client that has already lost the other data brick acknowledges writes before it records them.
#[derive(Default)]
struct IsolationDetector {
    /// The ledger counter shared with the other data brick. It advances while both serve.
    count: Option<u64>,
    advanced_at: Option<Duration>,
    is_armed: bool,
}

impl IsolationDetector {
    fn must_stop(
        &mut self,
        count: Option<u64>,
        is_blamed: bool,
        now: impl Fn() -> Duration,
        is_isolated: impl Fn() -> bool,
    ) -> bool {
        if count.is_some() && count != self.count {
            *self = Self { count, advanced_at: self.count.map(|_| now()), is_armed: false };
        }
        if is_blamed {
            self.advanced_at = None;
            return std::mem::take(&mut self.is_armed) && is_isolated();
        }
        let is_recent = || self.advanced_at.is_some_and(|at| COUNTER_STALL_RANGE.contains(&now().saturating_sub(at)));
        self.is_armed = self.is_armed || (is_recent() && is_isolated() && is_recent());
        false
    }
}

/// The positions of the arbiter and of the other data brick, if this is a data brick in a set with an arbiter.
fn arbiter_and_peer(watch: &WatcherConfig) -> Option<(usize, usize)> {
    let (arbiters, others): (Vec<_>, Vec<_>) = watch.peers().into_iter().partition(|it| watch.arbiters.contains(it));
    arbiters.first().copied().zip(others.first().copied())
}

/// Whether all other bricks are unreachable. Tests their own port, because stopped agents must not stop a brick.
fn is_isolated(watch: &WatcherConfig) -> bool {
    let is_unreachable = |position: usize| {
        let connect = |address| TcpStream::connect_timeout(&SocketAddr::new(address, PORT), CONNECT_TIMEOUT);
        let error = watch.addresses.get(position).copied().map(connect).and_then(Result::err);
        error.is_some_and(|error| error.kind() != ErrorKind::ConnectionRefused)
    };
    thread::scope(|scope| {
        let attempts =
            Vec::from_iter(watch.peers().into_iter().map(|position| scope.spawn(move || is_unreachable(position))));
        attempts.into_iter().all(|attempt| attempt.join().unwrap_or(false))
    })
}

fn stop(watch: &WatcherConfig, arbiter: usize) -> Result<(), Error> {
    let view = local_state::load(watch, BTreeMap::new())?.1;
    let Some(link) = view.own.ledger.links.get(&arbiter) else { return Ok(()) };
    publish(MARKER, &link.peer)?;
    processes::kill(BRICK_UNIT);
    tracing::warn!("stopped the brick, because a partition interrupted a write");
    history::record_repair(Some("glusterfs"), Note::new("brick-isolated"));
    Ok(())
}

pub(super) fn has_stopped_brick() -> bool {
    Path::new(MARKER).exists()
}

/// Runs before the brick starts. Removes the blame only if the arbiter proves it wrong.
pub(super) fn rejoin(watch: &WatcherConfig, view: &SetView) -> Result<(), Error> {
    let Some(arbiter) = read::<Incarnation>(MARKER) else { return Ok(()) };
    fs::remove_file(MARKER).map_err(Error::file("cannot remove", MARKER))?;
    let Some((other, (witness, _))) = view.wrongly_blamed(arbiter).zip(arbiter_and_peer(watch)) else { return Ok(()) };
    let changed = peers::fetch(watch, witness).map(|report| report.changed_directories).unwrap_or_default();
    let data = watch.directory.join(DATA);
    for file in changelog::pending_files(&data).filter(|file| changelog::blames(file, other)) {
        let is_changed = file.file_name().is_some_and(|id| changed.iter().any(|it| id == it.as_str()));
        clear_blame(&file, other, is_changed)
            .map_err(|e| Error::file("cannot set an attribute of", &file)(e.into()))?;
        tracing::info!(?file, "removed the blame for a write that was not acknowledged");
    }
    Ok(())
}

/// Data and metadata stay dirty, so that self-heal compares the copies even if no client has changed them since.
///
/// A dirty directory would be merged, which undoes the majority's deletions. A directory's blame is therefore cleared
/// if the majority has changed the directory. Otherwise the blame is harmless.
fn clear_blame(file: &Path, position: usize, clears_entries: bool) -> rustix::io::Result<()> {
    let attribute = changelog::blame_attribute(position);
    let (mut dirty, mut blame) =
        (changelog::counters(file, changelog::DIRTY_XATTR), changelog::counters(file, &attribute));
    let (content, entries) = blame.split_at_mut(changelog::ENTRIES_OFFSET);
    dirty.iter_mut().zip(content).for_each(|(dirty, blame)| *dirty |= std::mem::take(blame));
    if clears_entries {
        entries.fill(0);
    }
    lsetxattr(file, changelog::DIRTY_XATTR, &dirty, XattrFlags::empty())?;
    lsetxattr(file, attribute, &blame, XattrFlags::empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One character per second: the count advances (`+`), both peers are unreachable (`i`) or only one is (`-`). `B`
    /// and `b` are like `i` and `-`, with blame.
    #[test]
    fn only_pending_heals_recorded_after_a_sudden_partition_stop_the_brick() {
        for (case, seconds, expected) in [
            ("a partition", "++iiiiiB", true),
            ("the other brick fails", "++-----b", false),
            ("the arbiter follows after the clients have noticed", "++-----iB", false),
            ("the blame is older than the isolation", "++bBBB", false),
            ("the partition has ended", "++iiiiib", false),
            ("an earlier partition", "++iii++B", false),
            ("the watcher starts during the partition", "+iiiiiB", false),
        ] {
            let (mut detector, mut count, mut stops) = (IsolationDetector::default(), 0, false);
            for (second, event) in (0..).zip(seconds.chars()) {
                count += u64::from(event == '+');
                let now = || Duration::from_secs(second);
                stops |= detector.must_stop(Some(count), "bB".contains(event), now, || "iB".contains(event));
            }
            assert_eq!(stops, expected, "{case}");
        }
    }
}
