//! The reports that bricks exchange. The agents serve them, because they are needed before any brick runs.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::Path;
use std::thread;
use std::time::Duration;

use failover::bricks::{Brick, Contact, Peer};
use host_system::json_file::{publish, read};
use host_system::signed::{self, Challenge, SignedReport};
use host_system::{Error, clock, mounts, store};
use net::probes::http;
use serde::{Deserialize, Serialize};
use wire::storage::{BRICK_DIR, DATA, MOUNT_DIR, PLACE_FILE, WatcherConfig, subvolume};
use wire::{AGENT_PORT, Note};

use super::connected;
use super::scrub::summary::Summary;
use crate::read_config;

pub const ROUTE: &str = "/brick";
const REPORT_FILE: &str = "/run/quorate-brick/report.json";
/// With a brick position appended, the file that exists once that peer has signed a report. Its unsigned reports are
/// then rejected.
const SIGNED_MARKER_PREFIX: &str = "/var/lib/quorate/brick-signed-";
const MAX_AGE: Duration = Duration::from_secs(5);

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Report {
    pub(super) at: Duration,
    /// `None` if the host has no usable brick.
    pub(super) brick: Option<Brick>,
    /// Why the brick may not start.
    pub(super) obstacle: Option<Note>,
    /// The positions of the bricks whose disks were rolled back.
    pub(super) rolled_back: Vec<usize>,
    pub(super) unreachable: Vec<usize>,
    pub(super) in_sync: bool,
    /// Set only by an arbiter, for a data brick that rejoins after a partition.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) changed_directories: Vec<String>,
    pub(super) scrub: Summary,
}

impl Report {
    pub(super) fn publish(self) -> Result<(), Error> {
        publish(REPORT_FILE, &Self { at: clock::now(), ..self })
    }
}

/// This host's report, or `None` if its state is unknown. Needs no privileges.
pub fn local() -> Option<Report> {
    let published = read::<Report>(Path::new(REPORT_FILE)).filter(|it| clock::now().saturating_sub(it.at) < MAX_AGE);
    published.map(|report| Report { scrub: Summary::load(), ..report }).or_else(|| {
        // A new brick's watcher starts after the other bricks, which must not wait for it.
        let has_ledger = |watch: WatcherConfig| {
            let exists = watch.directory.join(PLACE_FILE).try_exists().unwrap_or(true);
            !watch.addresses.is_empty() && (exists || mounts::find_unmounted(&watch.directory.join(DATA)).is_some())
        };
        (!read_config(BRICK_DIR).is_ok_and(has_ledger)).then(Report::default)
    })
}

enum Rejection {
    Unusable,
    Downgraded,
}

fn request(watch: &WatcherConfig, position: usize) -> Result<Report, Rejection> {
    let address = SocketAddr::new(*watch.addresses.get(position).ok_or(Rejection::Unusable)?, AGENT_PORT);
    let challenge = Challenge::random(ROUTE);
    let (status, body) =
        http::get(&format!("http://{address}{}", challenge.path())).map_err(|_| Rejection::Unusable)?;
    let marker = format!("{SIGNED_MARKER_PREFIX}{position}");
    accept(status, &body, Path::new(&marker), |report| challenge.verify(&signed::credentials(), address.ip(), report))
}

fn accept(
    status: u16,
    body: &str,
    marker: &Path,
    verify: impl FnOnce(&SignedReport) -> Option<Report>,
) -> Result<Report, Rejection> {
    let has_signed = marker.try_exists().unwrap_or(true);
    match (status, serde_json::from_str::<SignedReport>(body)) {
        (200, Ok(signed)) => {
            let report = verify(&signed).ok_or(Rejection::Unusable)?;
            if !has_signed {
                // A full disk must not keep the brick from starting. The next report retries.
                let _ = store::replace(marker, b"", 0o644);
            }
            Ok(report)
        }
        // The agents of earlier releases do not sign, or lack the route.
        (200, Err(_)) if !has_signed => serde_json::from_str(body).map_err(|_| Rejection::Unusable),
        (404, _) if !has_signed => Ok(Report::default()),
        (404, _) => Err(Rejection::Downgraded),
        _ => Err(Rejection::Unusable),
    }
}

pub(super) fn fetch(watch: &WatcherConfig, position: usize) -> Option<Report> {
    request(watch, position).ok()
}

pub(super) fn query(watch: &WatcherConfig, position: usize) -> Peer {
    match request(watch, position).map(|report| report.brick) {
        // An arbiter must never count as a copy of the data, regardless of its report.
        Ok(Some(brick)) if brick.place == position => {
            Peer::Tracked(Brick { arbiter: watch.arbiters.contains(&position), ..brick })
        }
        Ok(None) => Peer::Untracked,
        Err(Rejection::Downgraded) => Peer::Downgraded,
        _ => Peer::Unreachable,
    }
}

pub(super) fn query_all(watch: &WatcherConfig) -> BTreeMap<usize, Peer> {
    thread::scope(|scope| {
        let spawn = |position| (position, scope.spawn(move || query(watch, position)));
        let queries: Vec<_> = watch.peers().into_iter().map(spawn).collect();
        queries.into_iter().map(|(position, query)| (position, query.join().unwrap_or(Peer::Unreachable))).collect()
    })
}

/// Fails if this mount reads from a brick that is stale, or that serves alone and cannot know whether it is.
pub fn ensure_current(mount: &Path) -> Result<(), Note> {
    let Ok(watch) = read_config(MOUNT_DIR) else { return Ok(()) };
    let in_use = |position: &usize| connected(mount, &subvolume(*position)) == Some(true);
    let reports = (0..watch.addresses.len()).filter(in_use).filter_map(|position| fetch(&watch, position));
    let stale = reports.flat_map(possibly_stale).find(in_use);
    stale.map_or(Ok(()), |position| {
        Err(Note::new("brick-possibly-stale").with("host", watch.hosts(&[position]).concat()))
    })
}

fn possibly_stale(report: Report) -> Vec<usize> {
    let is_unconfirmed = |brick: &Brick| {
        let links = &brick.ledger.links;
        !links.is_empty() && links.values().all(|link| link.contact == Contact::Unconfirmed)
    };
    report.rolled_back.into_iter().chain(report.brick.filter(is_unconfirmed).map(|brick| brick.place)).collect()
}

#[cfg(test)]
mod tests {
    use failover::bricks::PeerRecord;

    use super::*;

    #[test]
    fn unsigned_reports_are_accepted_only_until_the_peer_has_signed_one() {
        let directory = tempfile::tempdir().unwrap();
        let marker = directory.path().join("signed");
        let signed = r#"{"report":"{}","chain":[],"signature":""}"#;
        for (status, body, is_valid, expected) in [
            (200, signed, false, "unusable"),
            (404, "", false, "accepted"),
            (200, "{}", false, "accepted"),
            (200, signed, true, "accepted"),
            (200, "{}", false, "unusable"),
            (404, "", false, "downgraded"),
        ] {
            let outcome = match accept(status, body, &marker, |_| is_valid.then(Report::default)) {
                Ok(_) => "accepted",
                Err(Rejection::Unusable) => "unusable",
                Err(Rejection::Downgraded) => "downgraded",
            };
            assert_eq!(outcome, expected, "{status} {body}");
        }
    }

    #[test]
    fn unconfirmed_and_rolled_back_bricks_are_possibly_stale() {
        for (contact, rolled_back, expected) in [
            (Contact::Lost, vec![], vec![]),
            (Contact::Unconfirmed, vec![], vec![0]),
            (Contact::Confirmed, vec![1], vec![1]),
        ] {
            let mut brick = Brick::default();
            brick.ledger.links.insert(1, PeerRecord { contact, ..PeerRecord::default() });
            assert_eq!(possibly_stale(Report { brick: Some(brick), rolled_back, ..Report::default() }), expected);
        }
    }
}
