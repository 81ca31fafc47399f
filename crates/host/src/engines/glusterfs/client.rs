//! GlusterFS's client: what the mount's unit runs around it, and what it says of itself.

use std::os::unix::net::UnixStream;
use std::path::Path;
use std::time::{Duration, Instant};

use wire::storage::{MOUNT_WATCH_UNIT, SOCKET, VOLUME, subvolume};

pub(crate) use super::volfile::{graph, serve};
use super::{connected, volfile};
use crate::error::Error;
use crate::mounts::Mount;
use crate::storage::point::{self, PAUSE};

/// Less than the unit's own limit, which would not say what was waited for.
const WATCHER: Duration = Duration::from_secs(25);

pub(crate) fn has_made(mount: &Mount) -> bool {
    mount.source == format!("{SOCKET}:{VOLUME}") && mount.root == Path::new("/")
}

/// Before each start of the client, which ends at once if nobody gives it its volume file.
pub fn starting(path: &Path) -> Result<(), Error> {
    point::unmount();
    point::make(path)?;
    let begun = Instant::now();
    while UnixStream::connect(SOCKET).is_err() {
        if begun.elapsed() > WATCHER {
            return Err(Error::Damaged(format!("{MOUNT_WATCH_UNIT} does not answer; see its journal")));
        }
        std::thread::sleep(PAUSE);
    }
    volfile::renew()
}

/// What comes after the unit finds it mounted.
pub fn started() {
    while point::mounted().is_none() {
        std::thread::sleep(PAUSE);
    }
}

pub fn reloading() -> Result<(), Error> {
    volfile::renew()
}

/// Of the hosts with a brick, by their places, those that it is not connected to.
pub(crate) fn unreached(mount: &Path, bricks: &[String]) -> Vec<String> {
    let lacks = |(place, _): &(usize, &String)| connected(mount, &subvolume(*place)) != Some(true);
    bricks.iter().enumerate().filter(lacks).map(|(_, host)| host.clone()).collect()
}

/// The present [`graph`], if it has taken that up.
pub(crate) fn taken_up(mount: &Path) -> Option<String> {
    graph().filter(|name| mount.join(".meta/graphs/active").join(name).exists())
}
