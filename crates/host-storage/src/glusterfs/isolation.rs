//! Removes blame that a data brick recorded while a partition cut its host off.
//!
//! A write from that host can reach the arbiter but not the other data brick. The client then records the miss on the
//! local brick alone, and reports an error. The majority continues and blames the isolated brick, so after the partition
//! each data brick blames the other and clients can read neither. The brick therefore stops before it can rejoin.

use std::fs;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::thread;
use std::time::Duration;

use failover::bricks::{Incarnation, SetView};
use host_system::json_file::{publish, read};
use host_system::{Error, history, processes};
use rustix::fs::{XattrFlags, lsetxattr};
use wire::Note;
use wire::storage::{BRICK_DIR, BRICK_UNIT, DATA, PORT, Watch};

use super::{admission, changelog, peers};
use crate::told;

/// Contains the arbiter's incarnation at the time of the partition. It survives a reboot of the isolated host.
const MARKER: &str = "/var/lib/quorate/brick-isolated.json";
const INTERVAL: Duration = Duration::from_millis(200);
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);
/// Only operations in flight are recorded, so a longer index has another cause.
const MAX_FILES: usize = 200;

pub(super) fn watch() {
    // Blame that is older than the watcher may belong to acknowledged writes.
    let mut was_clean = false;
    loop {
        if let Ok(watch) = told(BRICK_DIR)
            && let Some((arbiter, other)) = roles(&watch)
        {
            let data = watch.directory.join(DATA);
            let files = Vec::from_iter(changelog::pending_files(&data).take(MAX_FILES + 1));
            let is_blamed = files.iter().any(|file| changelog::blames(file, other));
            if was_clean && is_blamed && admission::has_process() && is_isolated(&watch) {
                stop(arbiter).unwrap_or_else(|error| tracing::warn!(%error, "cannot stop the isolated brick"));
            }
            was_clean = !is_blamed && files.len() <= MAX_FILES;
        }
        thread::sleep(INTERVAL);
    }
}

/// The places of the arbiter and of the other data brick, if this is a data brick in a set with an arbiter.
fn roles(watch: &Watch) -> Option<(usize, usize)> {
    let (arbiters, others): (Vec<_>, Vec<_>) = watch.peers().into_iter().partition(|it| watch.arbiters.contains(it));
    arbiters.first().copied().zip(others.first().copied())
}

/// Tests the bricks' port, because stopped agents must not stop a brick.
fn is_isolated(watch: &Watch) -> bool {
    let is_silent = |place: usize| {
        let connect = |address| TcpStream::connect_timeout(&SocketAddr::new(address, PORT), CONNECT_TIMEOUT);
        let error = watch.addresses.get(place).copied().map(connect).and_then(Result::err);
        error.is_some_and(|error| error.kind() != ErrorKind::ConnectionRefused)
    };
    thread::scope(|scope| {
        let attempts = Vec::from_iter(watch.peers().into_iter().map(|place| scope.spawn(move || is_silent(place))));
        attempts.into_iter().all(|attempt| attempt.join().unwrap_or(false))
    })
}

fn stop(arbiter: usize) -> Result<(), Error> {
    let own = peers::local().and_then(|report| report.brick);
    let Some(link) = own.and_then(|brick| brick.ledger.links.get(&arbiter).copied()) else { return Ok(()) };
    publish(MARKER, &link.peer)?;
    processes::kill(BRICK_UNIT);
    tracing::warn!("stopped the brick, because a partition interrupted a write");
    history::notice_repair(Some("glusterfs"), Note::new("brick-isolated"));
    Ok(())
}

pub(super) fn has_stopped_brick() -> bool {
    Path::new(MARKER).exists()
}

/// Runs when the brick is about to start. Without proof from the arbiter, the blame stays.
pub(super) fn rejoin(watch: &Watch, view: &SetView) -> Result<(), Error> {
    let Some(arbiter) = read::<Incarnation>(MARKER) else { return Ok(()) };
    fs::remove_file(MARKER).map_err(Error::file("cannot remove", MARKER))?;
    if let Some(other) = view.wrongly_blamed(arbiter) {
        let data = watch.directory.join(DATA);
        for file in changelog::pending_files(&data).filter(|file| changelog::blames(file, other)) {
            clear_blame(&file, other).map_err(|e| Error::file("cannot set an attribute of", &file)(e.into()))?;
            tracing::info!(?file, "removed the blame for a write that was not acknowledged");
        }
    }
    Ok(())
}

/// The file stays dirty, so that self-heal compares its copies even if nobody has changed it since.
fn clear_blame(file: &Path, place: usize) -> rustix::io::Result<()> {
    let blame = changelog::blame_attribute(place);
    let (mut dirty, missed) = (changelog::counters(file, changelog::DIRTY), changelog::counters(file, &blame));
    dirty.iter_mut().zip(missed).for_each(|(dirty, missed)| *dirty |= missed);
    lsetxattr(file, changelog::DIRTY, &dirty, XattrFlags::empty())?;
    lsetxattr(file, blame, &changelog::NONE, XattrFlags::empty())
}
