//! Keeps the brick of a host with an impaired network stopped. Every write waits for all connected bricks, so one that
//! responds slowly, or reconnects repeatedly, stalls the clients on all hosts.

use std::collections::BTreeSet;
use std::time::Duration;
use std::{fs, thread};

use host_system::json_file::{publish, read};
use host_system::{Error, clock, history, network_quality, processes};
use wire::Note;
use wire::storage::{BRICK_DIR, BRICK_UNIT, Watch};

use super::{admission, healing};
use crate::told;

const MARKER: &str = "/run/quorate-brick/withdrawn.json";
const INTERVAL: Duration = Duration::from_secs(1);
/// The marker outlasts a slow response from the agent, but a stopped agent or watcher does not keep the brick down.
const MARKER_LIFETIME: Duration = Duration::from_secs(10);

/// Why the brick must not start, while it is withdrawn.
pub(super) fn reason() -> Option<Note> {
    read::<(Duration, Note)>(MARKER).filter(|(until, _)| clock::now() < *until).map(|(_, note)| note)
}

pub(super) fn watch() {
    loop {
        if let Err(error) = update() {
            tracing::warn!(%error, "cannot withdraw the brick of this impaired host");
        }
        thread::sleep(INTERVAL);
    }
}

fn update() -> Result<(), Error> {
    let (Some(report), Ok(watch)) = (network_quality::local(), told(BRICK_DIR)) else { return Ok(()) };
    let impairment = report.own_impairment();
    let Some(impairment) = impairment.filter(|_| is_dispensable(&watch, &report.bricks, &healing::blamed(&watch)))
    else {
        let _ = fs::remove_file(MARKER);
        return Ok(());
    };
    let note = Note::new("brick-withdrawn").with_note("fault", &impairment.note());
    publish(MARKER, &(clock::now() + MARKER_LIFETIME, &note))?;
    if admission::has_process() {
        processes::kill(BRICK_UNIT);
        tracing::warn!(?impairment, "stopped the brick of this impaired host");
        history::notice_repair(None, note);
    }
    Ok(())
}

/// Whether all other bricks of the set serve and have every write of this one, and at least two of them store data.
fn is_dispensable(watch: &Watch, serving: &BTreeSet<String>, blamed: &BTreeSet<usize>) -> bool {
    let peers = watch.peers();
    peers.iter().filter(|place| !watch.arbiters.contains(place)).count() >= 2
        && peers.iter().all(|place| !blamed.contains(place))
        && watch.hosts(&peers).iter().all(|host| serving.contains(host))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_brick_is_withdrawn_only_if_two_complete_copies_remain() {
        for (case, bricks, arbiter, serving, blamed, expected) in [
            ("three replicas", "abc", None, "bc", None, true),
            ("another brick is down", "abc", None, "b", None, false),
            ("another brick lacks writes", "abc", None, "bc", Some(1), false),
            ("this is the arbiter", "bca", Some(2), "bc", None, true),
            ("one copy and the arbiter would remain", "abc", Some(2), "bc", None, false),
            ("two replicas", "ab", None, "b", None, false),
        ] {
            let watch = Watch {
                host: "a".to_owned(),
                bricks: bricks.chars().map(String::from).collect(),
                sets: vec![],
                directory: "/srv".into(),
                every_ms: 1000,
                addresses: vec![],
                arbiters: Vec::from_iter(arbiter),
            };
            let serving = serving.chars().map(String::from).collect();
            assert_eq!(is_dispensable(&watch, &serving, &BTreeSet::from_iter(blamed)), expected, "{case}");
        }
    }
}
