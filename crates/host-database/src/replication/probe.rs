//! Probes the local member of a replicated database through its agent, because only the agent knows the primary.

use host_system::transfer;
use net::probes::ProbeResult;
use wire::database::replication::{MemberState, Status};
use wire::transfer::Kind;
use wire::{Note, RELIEVABLE, TAKEOVER_REQUIRES, reading};

use crate::agent;
use crate::mariadb::DATA_DIR;

/// A replica with more lag could not take over quickly, because a promotion must first receive and apply the backlog.
const MAX_LAG_MS: u64 = 5_000;

pub fn probe_member() -> ProbeResult {
    match agent::status() {
        Ok(status) => {
            let result = transfer::add_progress(evaluate(&status), Kind::ReplicaClone);
            let is_direct = status.server.io && super::forwarded_source(DATA_DIR.as_ref()).is_none();
            if is_direct { result.with_reading(components::RELAY_DIRECT_READING, "yes") } else { result }
        }
        Err(error) => ProbeResult::failed(Note::new("replication-agent-silent").with("error", error)),
    }
}

/// A member is healthy if it is the writable primary, or if it replicates from the current primary and a failover is
/// possible, either to itself or through another replica.
fn evaluate(status: &Status) -> ProbeResult {
    let server = &status.server;
    let why = || status.why.clone().unwrap_or_default();
    let bad = |code: &str| Some((false, Note::new(code)));
    let verdict = match status.state {
        MemberState::Primary if status.blocked.is_some() => status.blocked.clone().map(|why| (true, why)),
        MemberState::Primary if !server.up => bad("replication-primary-unresponsive"),
        MemberState::Primary if status.trouble.is_some() => status.trouble.clone().map(|note| (true, note)),
        MemberState::Primary if !server.writable => bad("replication-primary-shut"),
        MemberState::Primary if status.asynchronous => Some((true, Note::new(wire::code::REPLICATION_ASYNCHRONOUS))),
        MemberState::Primary if status.writes_stalled => Some((true, Note::new("replication-writes-stalled"))),
        MemberState::Primary if !status.coordinated => Some((true, Note::new("replication-no-etcd"))),
        MemberState::Primary if status.lease_overdue => Some((true, Note::new("replication-lease-overdue"))),
        MemberState::Primary => None,
        _ if status.trouble.is_some() => status.trouble.clone().map(|note| (false, note)),
        MemberState::Starting => bad("replication-no-etcd"),
        MemberState::Promoting if !status.coordinated => bad("replication-no-etcd"),
        MemberState::Promoting | MemberState::HandingOver => {
            Some((false, Note::new("replication-changes").with("why", why())))
        }
        MemberState::Fencing => Some((false, Note::new("replication-fenced").with("why", why()))),
        MemberState::Following => evaluate_replica(status),
    };
    let mut seen = match verdict {
        None => ProbeResult::passed(),
        Some((ok, note)) => ProbeResult { ok, note: Some(note), ..ProbeResult::default() },
    };
    let role = match status.state {
        MemberState::Primary => "primary",
        MemberState::Following => "replica",
        _ => "none",
    };
    let record = status.record.as_ref();
    let synchronous = record.is_some_and(|r| r.sync.contains(&status.host));
    let blocks_writes = status.blocked.is_some() || (status.writes_stalled && !status.asynchronous);
    for (name, value) in [
        (reading::ROLE, Some(role.to_owned())),
        ("leader", status.leader.clone()),
        ("epoch", record.map(|r| r.epoch.to_string())),
        ("synchronous", Some(if synchronous { "yes" } else { "no" }.to_owned())),
        (wire::BLOCKS_CLUSTER, blocks_writes.then(|| "yes".to_owned())),
        (wire::FAILSAFE, status.failsafe.then(|| "yes".to_owned())),
        (RELIEVABLE, status.relievable.then(|| "yes".to_owned())),
        (TAKEOVER_REQUIRES, record.filter(|_| role == "replica" && !synchronous).map(|r| r.sync.join(","))),
        ("syncSet", record.map(|r| r.sync.join(","))),
        ("source", server.source.clone()),
        ("position", Some(server.position.clone())),
        ("received", Some(server.received.clone())),
        ("lagMs", server.lag_ms.map(|l| l.to_string())),
    ] {
        if let Some(value) = value.filter(|v| !v.is_empty()) {
            seen.readings.insert(name.to_owned(), value);
        }
    }
    seen
}

fn evaluate_replica(status: &Status) -> Option<(bool, Note)> {
    let server = &status.server;
    let bad = |note: Note| Some((false, note));
    let Some(record) = &status.record else { return bad(Note::new("replication-not-founded")) };
    if record.paused && !(status.leader.is_some() && server.io && server.sql) {
        return bad(Note::new("replication-unrepaired"));
    }
    let Some(leader) = &status.leader else {
        return bad(Note::new(wire::code::REPLICATION_NO_PRIMARY).with("last", &record.primary));
    };
    if !server.up {
        let why = status.why.clone().unwrap_or_default();
        return bad(Note::new("replication-server-down").with("why", why));
    }
    match &server.source {
        Some(source) if source == leader => {}
        Some(source) => {
            return bad(Note::new("replication-wrong-source").with("source", source).with("leader", leader));
        }
        None => return bad(Note::new("replication-not-following").with("leader", leader)),
    }
    if !server.io {
        return bad(Note::new("replication-not-receiving").with("leader", leader));
    }
    if !server.sql {
        return bad(Note::new("replication-not-applying").with("leader", leader));
    }
    if record.sync.is_empty() {
        // No replica can be promoted, so this host adds no failure tolerance yet.
        return bad(Note::new(wire::code::REPLICATION_NOT_SYNCHRONOUS));
    }
    let lag = server.lag_ms.filter(|l| *l > MAX_LAG_MS)?;
    bad(Note::new("replication-lags").with("lag", lag).with("seconds", lag / 1000))
}

#[cfg(test)]
mod tests {
    use wire::database::replication::{RecordSummary, Server};

    use super::*;

    fn replica() -> Status {
        let server = Server {
            up: true,
            source: Some("node1".to_owned()),
            io: true,
            sql: true,
            position: "0-1-9".to_owned(),
            ..Server::default()
        };
        let record =
            RecordSummary { paused: false, epoch: 7, primary: "node1".to_owned(), sync: vec!["node2".to_owned()] };
        Status {
            host: "node2".to_owned(),
            state: MemberState::Following,
            coordinated: true,
            leader: Some("node1".to_owned()),
            record: Some(record),
            server,
            ..Status::default()
        }
    }

    fn evaluate_with(change: impl FnOnce(&mut Status)) -> String {
        let mut status = replica();
        change(&mut status);
        let seen = evaluate(&status);
        format!("{} {}", seen.ok, seen.note.map(|n| n.code).unwrap_or_default()).trim().to_owned()
    }

    fn primary(status: &mut Status) {
        status.state = MemberState::Primary;
        status.host = "node1".to_owned();
        status.server = Server { up: true, writable: true, ..Server::default() };
    }

    #[test]
    fn the_primary_and_its_replicas_are_healthy() {
        assert_eq!(evaluate_with(|_| {}), "true");
        assert_eq!(evaluate_with(primary), "true");
        let asynchronous = |s: &mut Status| {
            primary(s);
            s.asynchronous = true;
        };
        assert_eq!(evaluate_with(asynchronous), "true replication-asynchronous");
        let overdue = |s: &mut Status| {
            primary(s);
            s.lease_overdue = true;
        };
        assert_eq!(evaluate_with(overdue), "true replication-lease-overdue");
        assert_eq!(evaluate_with(|s| s.server.lag_ms = Some(60_000)), "false replication-lags");
        assert_eq!(evaluate(&replica()).readings["synchronous"], "yes");
    }

    #[test]
    fn every_unhealthy_replication_state_reports_its_cause() {
        assert_eq!(evaluate_with(|s| s.leader = None), "false replication-no-primary");
        assert_eq!(evaluate_with(|s| s.record = None), "false replication-not-founded");
        assert_eq!(evaluate_with(|s| s.server.up = false), "false replication-server-down");
        let fails = |s: &mut Status| {
            s.server.up = false;
            s.trouble = Some(Note::new("replication-start-fails"));
        };
        assert_eq!(evaluate_with(fails), "false replication-start-fails");
        assert_eq!(evaluate_with(|s| s.server.source = None), "false replication-not-following");
        assert_eq!(evaluate_with(|s| s.leader = Some("node3".to_owned())), "false replication-wrong-source");
        assert_eq!(evaluate_with(|s| s.server.io = false), "false replication-not-receiving");
        assert_eq!(evaluate_with(|s| s.server.sql = false), "false replication-not-applying");
        assert_eq!(evaluate_with(|s| s.record.as_mut().unwrap().sync.clear()), "false replication-not-synchronous");
        assert_eq!(evaluate_with(|s| s.state = MemberState::Fencing), "false replication-fenced");
        assert_eq!(evaluate_with(|s| s.state = MemberState::Starting), "false replication-no-etcd");
        let read_only = |s: &mut Status| {
            primary(s);
            s.server.writable = false;
        };
        assert_eq!(evaluate_with(read_only), "false replication-primary-shut");
    }
}
