//! Takes a damaged or rolled-back member out of service. The evidence comes from etcd: HashKV, its initial corruption
//! check, and its checks of the Raft log.
//!
//! etcd's own reactions do not identify the damaged member: the initial check also stops an intact member that has a
//! damaged peer, and the CORRUPT alarm stops writes on all members. So a member is compared only with a majority of other
//! members that agree with each other.
//!
//! A member applies no writes while it hashes, and a leader renews no leases. Hashing a large database on the leader could
//! therefore fence a healthy database primary, so it is done only if there is evidence of damage.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use components::LocalEtcdMember;
use host_system::processes::binary_was_replaced;
use host_system::resources::{file, unit};
use host_system::{Error, chroot, command, store};
use serde_json::Value;
use wire::Note;

use super::reply::Status;
use super::{Client, EtcdAccess};

const STATUS_TIMEOUT: Duration = Duration::from_secs(1);
/// Hashing before a start counts against the unit's start timeout. The monitor verifies larger databases afterwards.
const STARTUP_HASH_TIMEOUT: Duration = Duration::from_secs(20);
/// Enough for all members to hash a full database on slow disks, one after another.
const HASH_TIMEOUT: Duration = Duration::from_secs(1800);
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
const UPGRADE_POLL_INTERVAL: Duration = Duration::from_secs(5);
const INTERVAL: Duration = Duration::from_secs(60);
const MAX_INTERVAL: Duration = Duration::from_secs(600);
/// The pause after a comparison is this multiple of its duration, so a large database is hashed less often.
const PAUSE_FACTOR: u32 = 100;
/// From this database size on, hashing can take a significant part of the shortest lease's TTL.
const LARGE_BYTES: u64 = 64 << 20;
const LARGE_DB_INTERVAL: Duration = Duration::from_secs(3600);
/// Messages with which etcd exits when its data is inconsistent, rolled back or unreadable.
const FATAL_MESSAGES: [&str; 6] = [
    "found data inconsistency with peers",
    "raft log corrupted, truncated, or lost",
    "crc mismatch",
    "snapshot file doesn't exist",
    "invalid database",
    "freepages: failed to get all reachable pages",
];

/// Each member's status, by client endpoint.
type Statuses = BTreeMap<SocketAddr, Status>;

/// A HashKV result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct KvHash {
    /// Cluster ID, compact revision and revision. Only hashes with the same scope are comparable.
    scope: (u64, i64, u64),
    hash: u64,
}

#[derive(Debug, PartialEq, Eq)]
enum Verdict {
    Intact,
    Outvoted { revision: u64 },
}

/// Before each start, enables etcd's initial corruption check if the peers are intact and the database is small.
pub fn pre_start(unit: &str) -> Result<(), Error> {
    let member = load(unit)?;
    let _ = fs::remove_file(&member.initial_check_file);
    let voters = member.peers.len() + 1;
    let has_data = member.damage_marker.parent().is_some_and(std::path::Path::exists);
    if !has_data {
        return Ok(());
    }
    let peers = statuses(&member.access, &member.peers);
    // etcd's initial check makes every peer hash, including the leader. The monitor compares a large database instead.
    let check = !is_large(&peers);
    let has_intact_peers = if check {
        peers_agree(&hashes(&member.access, &peers, voters, STARTUP_HASH_TIMEOUT), voters)
    } else {
        peers.values().filter(|peer| !peer.leaderless() && !peer.has_corrupt_alarm()).count() > voters / 2
    };
    if has_intact_peers {
        file::write_flag(&member.initial_check_file, &format!("ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK={check}\n"))?;
    }
    Ok(())
}

/// After each exit of the member, quarantines it if its log shows damaged data and its peers were intact.
pub fn post_stop(unit: &str) -> Result<(), Error> {
    let member = load(unit)?;
    let has_intact_peers = member.initial_check_file.exists();
    if !has_intact_peers || env::var("SERVICE_RESULT").is_ok_and(|result| result == "success") {
        return Ok(());
    }
    let invocation = format!("_SYSTEMD_INVOCATION_ID={}", env::var("INVOCATION_ID").unwrap_or_default());
    let log =
        command::run("journalctl", &["-q", "-o", "cat", "-n", "200", &invocation], command::DEFAULT_TIMEOUT)?.stdout;
    fatal_message(&log).map_or(Ok(()), |message| quarantine(&member, message))
}

/// Compares the member with its peers for as long as its unit runs.
pub fn monitor(unit: &str) -> Result<(), Error> {
    let member = load(unit)?;
    let access = member.access.clone();
    // This is the only daemon that runs with every member of both etcd clusters.
    thread::spawn(move || super::leadership::watch(&access));
    let (mut pause, mut suspected) = (RETRY_INTERVAL, false);
    loop {
        wait(&member, pause)?;
        let started = Instant::now();
        let (verdict, hashed_large) = compare(&member).unwrap_or_default();
        match verdict {
            Some(Verdict::Intact) if hashed_large => (pause, suspected) = (LARGE_DB_INTERVAL, false),
            Some(Verdict::Intact) => {
                (pause, suspected) = ((started.elapsed() * PAUSE_FACTOR).clamp(INTERVAL, MAX_INTERVAL), false);
            }
            Some(Verdict::Outvoted { revision }) if suspected => {
                return quarantine(&member, &format!("HashKV mismatch at revision {revision}"));
            }
            // A single mismatch may be a race with a compaction.
            Some(Verdict::Outvoted { .. }) => (pause, suspected) = (RETRY_INTERVAL, true),
            // Do not exit at once: at boot, the member may still be waiting for the network.
            None if pause >= INTERVAL && unit::is_stopped(unit) => return Ok(()),
            // Quick retries would keep a slow disk busy.
            None if hashed_large || started.elapsed() >= STARTUP_HASH_TIMEOUT => pause = MAX_INTERVAL,
            None => pause = (pause * 5 / 4).min(INTERVAL),
        }
    }
}

/// Sleeps, but returns early on a CORRUPT alarm, because the cluster is down until the damaged member is identified.
fn wait(member: &LocalEtcdMember, mut pause: Duration) -> Result<(), Error> {
    while pause > INTERVAL {
        sleep_or_upgrade(INTERVAL)?;
        pause -= INTERVAL;
        if statuses(&member.access, &member.access.endpoints).values().any(Status::has_corrupt_alarm) {
            return Ok(());
        }
    }
    sleep_or_upgrade(pause)
}

/// Sleeps, but executes a newly installed Quorate binary in place of this process. The monitor's unit restarts only
/// with etcd, which an upgrade of Quorate leaves running.
fn sleep_or_upgrade(pause: Duration) -> Result<(), Error> {
    let started = Instant::now();
    while !binary_was_replaced() {
        let Some(remaining) = pause.checked_sub(started.elapsed()) else { return Ok(()) };
        thread::sleep(remaining.min(UPGRADE_POLL_INTERVAL));
    }
    let arguments: Vec<_> = env::args().skip(1).collect();
    command::exec(wire::PROGRAM, &arguments).map(drop)
}

/// Why the member was taken out of service, if it was. Only root can read this.
pub(super) fn damage_note(unit: &str) -> Option<Note> {
    let member = LocalEtcdMember::load(unit, |path| fs::read_to_string(path).ok())?;
    Some(Note::new("etcd-damaged").with("evidence", fs::read_to_string(member.damage_marker).ok()?))
}

fn load(unit: &str) -> Result<LocalEtcdMember, Error> {
    chroot::leave();
    LocalEtcdMember::load(unit, |path| fs::read_to_string(path).ok())
        .ok_or_else(|| Error::Other(format!("cannot read the configuration of {unit}; run `quorate apply`")))
}

/// Finds one of [`FATAL_MESSAGES`] in the log. Skips warnings about slow requests, which quote arbitrary keys.
fn fatal_message(log: &str) -> Option<&'static str> {
    let lines = || log.lines().filter(|line| !line.contains("key:"));
    FATAL_MESSAGES.into_iter().find(|message| lines().any(|line| line.contains(message)))
}

fn quarantine(member: &LocalEtcdMember, evidence: &str) -> Result<(), Error> {
    tracing::error!(unit = member.unit, evidence, "stopping the damaged member; `quorate apply` replaces its data");
    // Stop the member even if its disk rejects the marker.
    let marked = store::replace(&member.damage_marker, evidence.as_bytes(), 0o644);
    command::run_checked("systemctl", &["stop", "--no-block", member.unit], command::DEFAULT_TIMEOUT).and(marked)
}

/// The verdict if one is possible now, and whether a large database was hashed for it.
fn compare(member: &LocalEtcdMember) -> Option<(Option<Verdict>, bool)> {
    // The members are queried, and not read from the cluster file: during a recovery, the file's members may still form
    // the previous cluster.
    let mut voters = Client::new(&member.access).ok()?.members(Instant::now() + STATUS_TIMEOUT).ok()?;
    voters.retain(|voter| !voter.learner);
    if voters.len() < 3 {
        return None;
    }
    let endpoints: Vec<_> = voters.iter().filter_map(|voter| parse_address(voter.client_urls.first()?)).collect();
    let (own, all) = (member.access.endpoints.first()?, statuses(&member.access, &endpoints));
    let sample = select_sample(own, &all, voters.len())?;
    let mut found = hashes(&member.access, &sample, voters.len(), HASH_TIMEOUT);
    if sample.len() < all.len() && is_disputed(&found, voters.len()) {
        found = hashes(&member.access, &all, voters.len(), HASH_TIMEOUT);
    }
    Some((evaluate(own, &found, voters.len()), is_large(&all)))
}

fn is_large(statuses: &Statuses) -> bool {
    statuses.values().any(|status| status.db_size_in_use >= LARGE_BYTES)
}

/// The members to hash for a verdict on `own`. `None` if they would not include it, or would not be a majority.
fn select_sample(own: &SocketAddr, all: &Statuses, voters: usize) -> Option<Statuses> {
    let mut sample = all.clone();
    if is_large(all) && !all.values().any(Status::has_corrupt_alarm) {
        sample.retain(|_, status| status.leader != status.member_id());
    }
    (sample.contains_key(own) && sample.len() > voters / 2).then_some(sample)
}

/// Whether comparable hashes differ, and no majority decides between them.
fn is_disputed(hashes: &BTreeMap<SocketAddr, KvHash>, voters: usize) -> bool {
    let differs = |one: &KvHash| hashes.values().any(|other| other.scope == one.scope && other.hash != one.hash);
    majority(hashes, voters).is_none() && hashes.values().any(differs)
}

fn evaluate(own: &SocketAddr, hashes: &BTreeMap<SocketAddr, KvHash>, voters: usize) -> Option<Verdict> {
    let own = hashes.get(own)?;
    let agreed = majority(hashes, voters).filter(|agreed| agreed.scope == own.scope)?;
    Some(if agreed == own { Verdict::Intact } else { Verdict::Outvoted { revision: own.scope.2 } })
}

fn majority(hashes: &BTreeMap<SocketAddr, KvHash>, voters: usize) -> Option<&KvHash> {
    hashes.values().find(|hash| hashes.values().filter(|other| other == hash).count() > voters / 2)
}

/// Whether the peers are a majority and all agree. etcd's initial check fails if any one peer differs.
fn peers_agree(hashes: &BTreeMap<SocketAddr, KvHash>, voters: usize) -> bool {
    majority(hashes, voters).is_some_and(|agreed| hashes.values().all(|hash| hash == agreed))
}

/// Queries the endpoints in parallel, and omits those that do not respond.
fn statuses(access: &EtcdAccess, endpoints: &[SocketAddr]) -> Statuses {
    let status = |endpoint: SocketAddr| {
        let client = Client::new(&EtcdAccess { endpoints: vec![endpoint], ..access.clone() }).ok()?;
        Some((endpoint, client.status(Instant::now() + STATUS_TIMEOUT).ok()?))
    };
    thread::scope(|scope| {
        let requests: Vec<_> = endpoints.iter().map(|endpoint| scope.spawn(|| status(*endpoint))).collect();
        requests.into_iter().filter_map(|request| request.join().ok().flatten()).collect()
    })
}

/// The members' hashes at a revision that all of them have, if they are a majority.
fn hashes(access: &EtcdAccess, members: &Statuses, voters: usize, limit: Duration) -> BTreeMap<SocketAddr, KvHash> {
    let urls: Vec<_> = members.keys().map(|endpoint| format!("https://{endpoint}")).collect();
    let common = members.values().map(Status::revision).min().filter(|_| urls.len() > voters / 2);
    let Some(common) = common else { return BTreeMap::new() };
    let started = Instant::now();
    let hashes = hash_kv(access, &urls, Some(common), limit);
    // An idle cluster is compacted up to its current revision, which etcd then hashes only as "latest".
    if hashes.is_empty() && started.elapsed() < limit { hash_kv(access, &urls, None, limit) } else { hashes }
}

/// Runs HashKV with etcdctl, because the JSON gateways of etcd 3.4 and 3.5 have one path for both Hash and HashKV.
fn hash_kv(
    access: &EtcdAccess,
    urls: &[String],
    revision: Option<u64>,
    limit: Duration,
) -> BTreeMap<SocketAddr, KvHash> {
    let options = [
        format!("--endpoints={}", urls.join(",")),
        format!("--cacert={}", access.ca.display()),
        format!("--cert={}", access.certificate.display()),
        format!("--key={}", access.key.display()),
        format!("--rev={}", revision.unwrap_or(0)),
        format!("--command-timeout={}s", limit.as_secs()),
    ];
    let mut arguments = vec!["endpoint", "hashkv", "--write-out=json"];
    arguments.extend(options.iter().map(String::as_str));
    let output =
        command::run("etcdctl", &arguments, limit).inspect_err(|error| tracing::warn!(%error, "HashKV failed"));
    // If some endpoints fail, etcdctl still prints the results of the others.
    let results: Vec<Value> =
        output.ok().and_then(|output| serde_json::from_str(&output.stdout).ok()).unwrap_or_default();
    let parse = |result: &Value| {
        let response = &result["HashKV"];
        let scope = (
            response["header"]["cluster_id"].as_u64()?,
            response["compact_revision"].as_i64().unwrap_or(0),
            revision.or(response["header"]["revision"].as_u64())?,
        );
        Some((parse_address(result["Endpoint"].as_str()?)?, KvHash { scope, hash: response["hash"].as_u64()? }))
    };
    results.iter().filter_map(parse).collect()
}

fn parse_address(url: &str) -> Option<SocketAddr> {
    url.strip_prefix("https://")?.parse().ok()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Evaluates the first member. Each is given as its compact revision and hash.
    fn verdict(members: &[(i64, u64)], voters: usize) -> Option<Verdict> {
        let endpoint = |port| SocketAddr::from(([127, 0, 0, 1], port));
        let hashes = members.iter().map(|&(compacted, hash)| KvHash { scope: (1, compacted, 9), hash });
        evaluate(&endpoint(1), &(1..).map(endpoint).zip(hashes).collect(), voters)
    }

    #[test]
    fn only_a_majority_of_comparable_hashes_outvotes_a_member() {
        assert_eq!(verdict(&[(0, 1), (0, 2), (0, 2)], 3), Some(Verdict::Outvoted { revision: 9 }));
        assert_eq!(verdict(&[(0, 2), (0, 1), (0, 2)], 3), Some(Verdict::Intact));
        assert_eq!(verdict(&[(0, 1), (0, 2)], 3), None);
        assert_eq!(verdict(&[(0, 1), (0, 2), (0, 2)], 5), None);
        assert_eq!(verdict(&[(0, 1), (5, 2), (5, 2)], 3), None);
    }

    #[test]
    fn the_leader_of_a_large_database_is_hashed_only_after_an_alarm() {
        let endpoint = |id| SocketAddr::from(([127, 0, 0, 1], id));
        // Member 1 leads three voters.
        let sampled = |own, responding: &[u16], bytes: u64, errors: &[&str]| {
            let status = |id: u16| {
                let (header, size) = (json!({ "member_id": id.to_string() }), bytes.to_string());
                let status = json!({ "header": header, "leader": "1", "dbSizeInUse": size, "errors": errors });
                (endpoint(id), serde_json::from_value(status).unwrap())
            };
            let sample = select_sample(&endpoint(own), &responding.iter().copied().map(status).collect(), 3);
            sample.map(|sample| sample.keys().map(SocketAddr::port).collect::<Vec<_>>())
        };
        assert_eq!(sampled(1, &[1, 2, 3], LARGE_BYTES - 1, &[]), Some(vec![1, 2, 3]));
        assert_eq!(sampled(2, &[1, 2, 3], LARGE_BYTES, &[]), Some(vec![2, 3]));
        assert_eq!(sampled(1, &[1, 2, 3], LARGE_BYTES, &[]), None);
        assert_eq!(sampled(2, &[1, 2], LARGE_BYTES, &[]), None);
        assert_eq!(sampled(1, &[1, 2, 3], LARGE_BYTES, &["memberID:0 alarm:CORRUPT "]), Some(vec![1, 2, 3]));
    }

    #[test]
    fn hashes_are_disputed_only_if_they_differ_without_a_majority() {
        let disputed = |members: &[(i64, u64)], voters| {
            let endpoints = (1..).map(|port| SocketAddr::from(([127, 0, 0, 1], port)));
            let hashes = members.iter().map(|&(compacted, hash)| KvHash { scope: (1, compacted, 9), hash });
            is_disputed(&endpoints.zip(hashes).collect(), voters)
        };
        assert!(disputed(&[(0, 1), (0, 2)], 3));
        assert!(!disputed(&[(0, 1), (0, 1)], 3));
        assert!(!disputed(&[(0, 1), (5, 2)], 3), "a compaction came in between");
        assert!(!disputed(&[(0, 1), (0, 2), (0, 2), (0, 2)], 5));
    }

    #[test]
    fn one_damaged_peer_disables_the_initial_corruption_check() {
        let agree = |peers: &[u64]| {
            let endpoints = (1..).map(|port| SocketAddr::from(([127, 0, 0, 1], port)));
            peers_agree(&endpoints.zip(peers.iter().map(|&hash| KvHash { scope: (1, 0, 9), hash })).collect(), 5)
        };
        assert!(agree(&[1, 1, 1]));
        assert!(!agree(&[1, 1, 1, 2]));
        assert!(!agree(&[1, 1]));
    }

    #[test]
    fn a_fatal_message_inside_a_logged_key_is_ignored() {
        let panic =
            "panic: tocommit(90) is out of range [lastIndex(40)]. Was the raft log corrupted, truncated, or lost?";
        assert!(fatal_message(panic).is_some());
        assert_eq!(fatal_message(r#"read-only range request "key:\"crc mismatch\" " took too long"#), None);
    }
}
