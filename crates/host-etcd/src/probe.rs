//! Probes the local etcd member through its client port, with the member's own certificate.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use components::{ETCD_CORRUPT, ETCD_FULL};
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::facts::EtcdMember;
use wire::{NOT_JOINED, Note, reading};

use super::{Change, Client, Compare, EtcdAccess, EtcdError, Txn};

/// The key of the probe's transaction. It is never written.
const KEY: &str = "quorate/probe";
/// No key has this modification revision, because etcd's first write has revision 2.
const IMPOSSIBLE_REVISION: u64 = 1;
/// A member does not return the member list while it waits for its peers.
const MEMBER_LIST_TIMEOUT: Duration = Duration::from_millis(800);
/// The name of the message argument for the systemd unit whose journal the operator should read.
const UNIT_ARG: &str = "unit";

/// The client of the last successful probe, so that a daemon does not need a TLS handshake for every probe.
static CACHED_CLIENT: Mutex<Option<(EtcdAccess, Client)>> = Mutex::new(None);

/// The cached client if it has the same `access`, or a new one.
fn client(access: &EtcdAccess) -> Result<Client, EtcdError> {
    match CACHED_CLIENT.lock().unwrap_or_else(PoisonError::into_inner).take() {
        Some((cached, client)) if cached == *access => Ok(client),
        _ => Client::new(access),
    }
}

/// The members that the etcd at `address` lists, within 0.8 s. The error is a message for the operator.
pub fn members(address: SocketAddr, ca: &Path, certificate: &Path, key: &Path) -> Result<Vec<EtcdMember>, String> {
    let deadline = Instant::now() + MEMBER_LIST_TIMEOUT;
    client(&EtcdAccess::for_member(address, ca, certificate, key))
        .and_then(|client| client.members(deadline))
        .map_err(|error| format!("etcd at {address}: {error}"))
}

pub fn member(address: SocketAddr, access: &EtcdAccess, expected: &[String]) -> ProbeResult {
    let mut seen = probe_member(address, access, expected);
    let is_kubernetes = access.ca.starts_with(wire::kubernetes::ETCD_CERTIFICATES);
    if !seen.ok {
        seen.note = super::integrity::damage_note(components::ETCD_UNITS[usize::from(is_kubernetes)]).or(seen.note);
    }
    if is_kubernetes {
        let with_kube_unit =
            |note: Note| if note.args.contains_key(UNIT_ARG) { note.with(UNIT_ARG, "quorate-kube-etcd") } else { note };
        seen.note = seen.note.map(with_kube_unit).as_ref().map(Note::for_kube_etcd);
        seen.readings.entry(wire::LEADS.to_owned()).and_modify(|value| value.insert_str(0, "kube-"));
    } else if !seen.ok && Path::new(components::ETCD_LOCAL_ONLY).exists() {
        seen.note = Some(components::etcd_local_only_note(&super::settings()));
    }
    seen
}

fn probe_member(address: SocketAddr, access: &EtcdAccess, expected: &[String]) -> ProbeResult {
    let deadline = Instant::now() + PROBE_TIMEOUT;
    let client = match client(access) {
        Ok(client) => client,
        Err(error) => return ProbeResult::failed(note(&error, address)),
    };
    // The member's status comes first: it needs no quorum, and explains why the next request may fail.
    let status = match client.status(deadline) {
        Ok(status) => status,
        Err(error) => return ProbeResult::failed(note(&error, address)),
    };
    // A write whose condition never holds. It is replicated and rejected like any other write, but creates no key.
    let write = Txn {
        compares: vec![Compare::Modified { key: KEY.to_owned(), revision: IMPOSSIBLE_REVISION }],
        changes: vec![Change::Put { key: KEY.to_owned(), value: vec![], lease: None }],
    };
    // A member can reject a write without contacting the others. A linearizable read proves the quorum that leases
    // need.
    let alarm = |note| match client.range(KEY, deadline) {
        Ok(_) => ProbeResult::failed(note).with_reading(wire::READ_ONLY, "yes"),
        Err(_) => ProbeResult::failed(note),
    };
    let seen = match client.txn(&write, deadline) {
        Ok(_) => match client.members(deadline) {
            Ok(members) => compare(expected, &members),
            Err(error) => ProbeResult::failed(note(&error, address)),
        },
        Err(_) if status.leaderless() => ProbeResult::failed(Note::new("etcd-no-leader")),
        Err(EtcdError::TimedOut) => ProbeResult::failed(Note::new("etcd-no-quorum")),
        Err(error) if error.is_quota_exceeded() => {
            alarm(Note::new("etcd-full").with("address", address)).with_reading(ETCD_FULL.reading, 1)
        }
        Err(error) if error.is_corrupt() => alarm(Note::new("etcd-corrupt")).with_reading(ETCD_CORRUPT.reading, 1),
        Err(error) => ProbeResult::failed(note(&error, address)),
    };
    if seen.ok {
        *CACHED_CLIENT.lock().unwrap_or_else(PoisonError::into_inner) = Some((access.clone(), client));
    }
    let seen = if status.leader == status.member_id() { seen.with_reading(wire::LEADS, "etcd") } else { seen };
    seen.with_reading("version", &status.version)
        .with_reading("member", status.member_id())
        .with_reading(reading::ETCD_LEADER, &status.leader)
        .with_reading("raftTerm", status.raft_term())
        .with_reading("raftIndex", &status.raft_index)
}

/// Compares the members with `expected`, unless that is empty. A mismatch only warns, because this member still serves.
fn compare(expected: &[String], members: &[EtcdMember]) -> ProbeResult {
    let votes = |name: &&String| members.iter().any(|m| m.name == **name && !m.learner);
    let missing: Vec<_> = expected.iter().filter(|name| !votes(name)).cloned().collect();
    let extra: Vec<_> = members
        .iter()
        .filter(|m| !expected.contains(&m.name))
        // A member that never started has no name yet.
        .map(|m| if m.name.is_empty() { m.peer_urls.join(" ") } else { m.name.clone() })
        .collect();
    let list = |names: &[String]| if names.is_empty() { "-".to_owned() } else { names.join(", ") };
    let is_match = expected.is_empty() || (missing.is_empty() && extra.is_empty());
    let note = || {
        let note = Note::new("etcd-members-differ").with("missing", list(&missing)).with("extra", list(&extra));
        let note = note.with("unlisted", extra.len());
        let state = if missing.is_empty() { "complete" } else { "incomplete" };
        note.with("state", state).with("joined", expected.len() - missing.len()).with("of", expected.len())
    };
    let seen = ProbeResult { note: (!is_match).then(note), ..ProbeResult::passed() };
    let seen = if missing.is_empty() { seen } else { seen.with_reading(NOT_JOINED, missing.join(" ")) };
    let names: Vec<_> = members.iter().map(|m| m.name.as_str()).collect();
    seen.with_reading(reading::ETCD_MEMBERS, names.join(" "))
}

fn note(error: &EtcdError, address: SocketAddr) -> Note {
    match error {
        EtcdError::File { .. } => Note::new("etcd-certificate").with("error", error),
        EtcdError::Unsent(_) | EtcdError::TimedOut | EtcdError::Indeterminate(_) => {
            Note::new("etcd-silent").with("address", address).with("error", error).with(UNIT_ARG, "etcd")
        }
        EtcdError::Refused { message, .. } => {
            Note::new("etcd-refuses").with("address", address).with("error", message).with(UNIT_ARG, "etcd")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(names: &[&str]) -> Vec<EtcdMember> {
        names
            .iter()
            .map(|n| EtcdMember {
                id: "1".into(),
                name: (*n).into(),
                peer_urls: vec!["https://10.0.0.9:2380".into()],
                client_urls: vec![],
                learner: false,
            })
            .collect()
    }

    #[test]
    fn missing_extra_and_learner_members_cause_a_warning() {
        let expected = ["a".to_owned(), "b".to_owned()];
        let note = |names: &[&str]| compare(&expected, &members(names)).note.map(|n| n.to_string()).unwrap_or_default();
        assert!(compare(&expected, &members(&["a"])).ok, "the member still serves");
        assert_eq!(compare(&[], &members(&["a"])).note, None);
        assert_eq!(note(&["b", "a"]), "");
        assert_eq!(note(&["a"]), "etcd-members-differ extra=- joined=1 missing=b of=2 state=incomplete unlisted=0");
        let mut learning = members(&["a", "b"]);
        learning[1].learner = true;
        assert_eq!(compare(&expected, &learning).note.unwrap().to_string(), note(&["a"]), "it has no vote yet");
        assert_eq!(
            note(&["a", "b", ""]),
            "etcd-members-differ extra=https://10.0.0.9:2380 joined=2 missing=- of=2 state=complete unlisted=1"
        );
        assert_eq!(
            note(&["a", "c"]),
            "etcd-members-differ extra=c joined=1 missing=b of=2 state=incomplete unlisted=1"
        );
    }

    #[test]
    fn an_unreadable_certificate_is_reported_with_its_path() {
        let path = Path::new("/nonexistent/ca.crt");
        let address = "127.0.0.1:1".parse().unwrap();
        let note = member(address, &EtcdAccess::for_member(address, path, path, path), &[]).note.unwrap();
        assert_eq!(note.code, "etcd-certificate");
        assert!(note.args["error"].starts_with("/nonexistent/ca.crt: "));
    }
}
