//! Whether a shared file can be written on this host: its watcher writes one, again and again, and says how that ended.

use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use wire::storage::{MOUNT_DIR, MOUNT_UNIT, MOUNT_WATCH_UNIT, Watch, subvolume};
use wire::{BEHIND, Note};

use super::mount::mounted;
use super::{ROUND, connected, publish, read, superseded, told, volfile};
use crate::error::Error;
use crate::probes::{ProbeResult, unit};
use crate::{clock, command};

const SEEN: &str = "/run/quorate-mount/seen.json";
/// At the top of the volume, with the host's name behind it. In no directory of their own: hosts that make the same one in the
/// same moment can leave it with a split-brain.
const OWN: &str = ".quorate-";
/// So long a look may take, beside the time between two, before the mount counts as one that hangs.
const PATIENCE: Duration = Duration::from_secs(2);
/// After a failure: what waits for the storage goes on as soon as it is there.
const AGAIN: Duration = Duration::from_millis(200);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Seen {
    /// When the look ended.
    at: Duration,
    /// Why nothing can be written.
    failure: Option<Note>,
    unreached: Vec<String>,
    /// See [`volfile::graph`]: the one that the client was seen to have.
    graph: Option<String>,
}

fn write(mount: &Path, host: &str) -> io::Result<()> {
    let file = File::options()
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(mount.join(format!("{OWN}{host}")))?;
    file.write_all_at(format!("{:20}\n", crate::now_ms()).as_bytes(), 0)?;
    file.sync_data()
}

/// `due`: whether it is time for a write.
fn look(watch: &Watch, due: bool) -> Seen {
    let failed = |note| Seen { at: clock::now(), failure: Some(note), unreached: vec![], graph: None };
    let Some(mount) = mounted() else { return failed(Note::new("mount-missing")) };
    let fails = |error: io::Error| failed(Note::new("mount-fails").with("error", command::tame(&error.to_string())));
    if let Some(Err(error)) = due.then(|| write(&mount, &watch.host)) {
        return fails(error);
    }
    let lacks = |(place, _): &(usize, &String)| connected(&mount, &subvolume(*place)) != Some(true);
    let unreached = watch.bricks.iter().enumerate().filter(lacks).map(|(_, host)| host.clone()).collect();
    let graph = volfile::graph().filter(|name| mount.join(".meta/graphs/active").join(name).exists());
    Seen { at: clock::now(), failure: None, unreached, graph }
}

/// Runs until the program is replaced.
pub fn watch() -> Result<(), Error> {
    volfile::serve()?;
    let mut next = Duration::ZERO;
    while !superseded() {
        let watch = told(MOUNT_DIR)?;
        let due = clock::now() >= next;
        let seen = look(&watch, due);
        publish(SEEN, &seen)?;
        if due && seen.failure.is_none() {
            next = seen.at + Duration::from_millis(watch.every_ms);
        }
        std::thread::sleep(if seen.failure.is_some() || seen.graph.is_none() { AGAIN } else { ROUND });
    }
    Ok(())
}

pub fn probe() -> ProbeResult {
    if let Some(stopped) = [MOUNT_UNIT, MOUNT_WATCH_UNIT].into_iter().map(unit::active).find(|runs| !runs.ok) {
        return stopped;
    }
    judge(read(Path::new(SEEN)), clock::now(), volfile::graph())
}

fn judge(seen: Option<Seen>, now: Duration, graph: Option<String>) -> ProbeResult {
    let Some(seen) = seen else { return ProbeResult::bad(Note::new("mount-missing")) };
    let silent = now.saturating_sub(seen.at);
    if silent > ROUND + PATIENCE {
        ProbeResult::bad(Note::new("mount-hangs").with("seconds", silent.as_secs()))
    } else if let Some(failure) = seen.failure {
        ProbeResult::bad(failure)
    } else if seen.graph != graph {
        ProbeResult::bad(Note::new("mount-outdated"))
    } else {
        ProbeResult::good().reading("unreached", seen.unreached.len()).reading(BEHIND, seen.unreached.join(" "))
    }
}

/// Before a service that needs the storage. Its unit's limit ends the wait.
pub fn wait() {
    if !probe().ok {
        tracing::warn!(
            "waiting until the shared storage can be written on this host; `quorate status` says why it cannot"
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
    fn only_a_recent_write_through_the_present_graph_counts() {
        let graph = || Some("graph-1".to_owned());
        let well =
            Seen { at: Duration::from_secs(100), failure: None, unreached: vec!["b".to_owned()], graph: graph() };
        let judged = |seen: &Seen, now: u64| {
            let result = judge(Some(seen.clone()), Duration::from_secs(now), graph());
            result.note.map_or_else(|| result.readings[BEHIND].clone(), |note| note.to_string())
        };
        assert_eq!(judged(&well, 102), "b");
        assert_eq!(judged(&well, 104), "mount-hangs seconds=4");
        assert_eq!(judged(&Seen { graph: Some("graph-0".to_owned()), ..well.clone() }, 100), "mount-outdated");
        assert_eq!(judged(&Seen { failure: Some(Note::new("mount-fails")), ..well }, 100), "mount-fails");
    }
}
