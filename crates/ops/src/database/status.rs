//! The state of each database server, and how to recover a Galera cluster that is down. It needs only SSH, so it works
//! while the database and etcd are down.

use std::collections::BTreeMap;
use std::time::Duration;

pub use components::galera_advice::Recovery;
use components::{ClusterFacts, Replicas, galera_advice};
use model::{Cluster, DatabaseMode, HostName};
use planner::health::{ComponentHealth, State};
use runner::Fleet;
use runner::actions::database::DatabaseHealth;
use serde::Serialize;
use wire::database::pause;
use wire::database::replication::{RecordSummary, Status};
use wire::facts::GaleraPosition;
use wire::{Note, query};

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::Session;

/// The delay before reporting that reading the Galera positions is slow.
const SLOW_NOTICE_DELAY: Duration = Duration::from_secs(5);

#[derive(Debug, Serialize)]
pub struct DatabaseStatus {
    #[serde(flatten)]
    pub topology: Topology,
    pub state: State,
    /// The number of additional host failures that the database tolerates.
    pub margin: Option<usize>,
    pub notes: Vec<Note>,
    /// A copy of `notes` if the database is down.
    pub unserved: Vec<Note>,
    /// The faults of the components that the database depends on.
    pub problems: Vec<(HostName, Note)>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub transfers: Vec<Note>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub import: Option<wire::database::import::Status>,
    /// The database hosts that did not answer. The topology has the same notes.
    #[serde(skip)]
    pub unreachable: BTreeMap<HostName, Note>,
}

#[derive(Debug, Serialize)]
#[serde(tag = "mode", rename_all = "camelCase")]
pub enum Topology {
    Replication(ReplicationStatus),
    Galera(Box<GaleraStatus>),
    Single { hosts: BTreeMap<HostName, Server> },
    External { address: String },
}

#[derive(Debug, Serialize)]
pub struct ReplicationStatus {
    pub primary: Option<HostName>,
    /// The primary and the synchronous replicas, as stored in etcd.
    pub record: Option<RecordSummary>,
    pub hosts: BTreeMap<HostName, Replica>,
    /// The setting in the cluster file.
    #[serde(skip_serializing_if = "model::Durability::is_default")]
    pub durability: model::Durability,
    /// Whether writes wait while there is no synchronous replica.
    #[serde(skip)]
    pub blocks: bool,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Replica {
    pub status: Option<Status>,
    /// Why the host did not answer.
    pub silent: Option<Note>,
    /// The effect on the database if this host fails.
    pub if_lost: Note,
}

#[derive(Debug, Serialize)]
pub struct GaleraStatus {
    /// The member that the agents have elected.
    pub writer: Option<HostName>,
    pub hosts: BTreeMap<HostName, Server>,
    /// Present if no reachable member is in a primary component.
    pub recovery: Option<Recovery>,
}

/// A Galera member or a single server.
#[derive(Debug, Serialize)]
pub struct Server {
    pub state: ServerState,
    /// The Galera cluster that its data belongs to.
    pub uuid: Option<String>,
    /// Its last committed write set.
    pub seqno: Option<i64>,
    /// Why the host did not answer.
    pub silent: Option<Note>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum ServerState {
    /// A single server that accepts connections.
    Running,
    Synced,
    Donor,
    Joining,
    /// Running outside the primary component.
    NonPrimary,
    /// Evicted by an inconsistency vote.
    Inconsistent,
    /// The unit is active, but the server accepts no connections, as while it waits for its peers.
    Starting,
    Stopped,
    Crashed,
    /// Galera has invalidated the data, which a state transfer must replace.
    Invalidated,
    /// The data directory has never belonged to a Galera cluster.
    Empty,
    Unreachable,
}

/// The status of the database, according to the last applied cluster file.
pub async fn status(session: &Session, file: &ClusterFile) -> Result<DatabaseStatus, Failure> {
    let (applied, mut fleet) = session.connect_applied(file, RequiredHosts::AnyHost, super::LIMITS).await?;
    let status = observe(session, &applied.cluster, &mut fleet).await?;
    match &status.topology {
        Topology::Replication(it) if problems_predate_record(&status.problems, it.record.as_ref()) => {
            observe(session, &applied.cluster, &mut fleet).await
        }
        _ => Ok(status),
    }
}

/// Whether the problems are stale: a replica became synchronous after the probes, but before the replication record was
/// read from etcd.
fn problems_predate_record(problems: &[(HostName, Note)], record: Option<&RecordSummary>) -> bool {
    let lacks_replica = |note: &Note| {
        [wire::code::REPLICATION_ASYNCHRONOUS, wire::code::REPLICATION_NOT_SYNCHRONOUS].contains(&&*note.code)
    };
    record.is_some_and(|record| !record.sync.is_empty()) && problems.iter().any(|(_, note)| lacks_replica(note))
}

async fn observe(session: &Session, cluster: &Cluster, fleet: &mut Fleet) -> Result<DatabaseStatus, Failure> {
    let mode = &cluster.database.as_ref().ok_or_else(|| Failure::input(Note::new("db-not-configured")))?.mode;
    let connections = fleet.clone();
    let (health, import) = tokio::join!(
        runner::actions::database::health(cluster, fleet),
        crate::import::unfinished(cluster, &connections)
    );
    let DatabaseHealth { capability, components, transfers } = health;
    let (state, margin, notes) = capability.map_or((State::Lost, None, vec![]), |it| (it.state, it.margin, it.notes));
    let (topology, unreachable) = match mode {
        DatabaseMode::Replication(_) => replication_topology(cluster, fleet, &components, &notes).await,
        DatabaseMode::Galera(_) => server_topology(session, cluster, fleet, true).await,
        DatabaseMode::Single => server_topology(session, cluster, fleet, false).await,
        DatabaseMode::External { host, port, .. } => {
            (Topology::External { address: format!("{host}:{port}") }, BTreeMap::new())
        }
    };
    let is_joining = |host: &HostName| matches!(&topology, Topology::Galera(it) if it.hosts.get(host).is_some_and(|it| it.state == ServerState::Joining));
    let problems = distinct_problems(components.into_iter().flat_map(|component| component.notes), is_joining);
    let unserved = if state == State::Lost { notes.clone() } else { vec![] };
    // As in `status`, a failed member counts even if the failure tolerance is unchanged.
    let state = if problems.is_empty() && unreachable.is_empty() { state } else { state.max(State::Degraded) };
    Ok(DatabaseStatus { topology, state, margin, notes, unserved, problems, transfers, import, unreachable })
}

/// Removes duplicates, because several probes of a host can fail for one reason. A Galera joiner that accepts no
/// connections yet is reported as joining, not as down.
fn distinct_problems(
    faults: impl IntoIterator<Item = (HostName, Note)>,
    is_joining: impl Fn(&HostName) -> bool,
) -> Vec<(HostName, Note)> {
    let mut problems = Vec::new();
    for (host, mut note) in faults {
        if note.code == "database-silent" && is_joining(&host) {
            note = Note::new("galera-joining").with("state", "Joining");
        }
        let problem = (host, note);
        if !problems.contains(&problem) {
            problems.push(problem);
        }
    }
    problems
}

async fn replication_topology(
    cluster: &Cluster,
    fleet: &Fleet,
    dependencies: &[ComponentHealth],
    notes: &[Note],
) -> (Topology, BTreeMap<HostName, Note>) {
    let (statuses, unreachable) = runner::actions::database::statuses(cluster, fleet).await;
    let replicas = Replicas::new(cluster, &statuses);
    let record = replicas.record();
    let no_failover = notes.iter().any(|note| note.code == wire::NO_FAILOVER);
    let works = |component: &str, host: &HostName| {
        // The members of a read-only etcd fail their probes, but still vote.
        let failed = !no_failover && dependencies.iter().any(|c| c.component == component && c.failed.contains(host));
        !failed && !fleet.absent.contains_key(host)
    };
    let if_lost = |host: &HostName| {
        if notes.iter().any(|note| note.code == pause::NOTE && note.args.get("host") == Some(&host.0)) {
            return Note::new("db-fate-paused");
        }
        if no_failover && record.is_some_and(|r| r.primary == host.0 || r.sync.contains(&host.0)) {
            return Note::new("db-fate-no-failover");
        }
        replicas.if_lost(host, cluster, &works)
    };
    let hosts = replicas.all().map(|(host, status)| {
        (
            host.clone(),
            Replica { status: status.cloned(), silent: unreachable.get(host).cloned(), if_lost: if_lost(host) },
        )
    });
    let (primary, hosts) = (replicas.primary().cloned(), hosts.collect());
    let status = ReplicationStatus {
        primary,
        record: record.cloned(),
        hosts,
        durability: replicas.durability(),
        blocks: replicas.blocks_writes(),
    };
    (Topology::Replication(status), unreachable)
}

async fn server_topology(
    session: &Session,
    cluster: &Cluster,
    fleet: &Fleet,
    is_galera: bool,
) -> (Topology, BTreeMap<HostName, Note>) {
    let mut positions = std::pin::pin!(runner::actions::database::positions(cluster, fleet, query::galera().into()));
    let (facts, unreachable) = match tokio::time::timeout(SLOW_NOTICE_DELAY, &mut positions).await {
        Ok(answers) => answers,
        Err(_) => {
            session.report(Level::Progress, Note::new("db-reading-positions"));
            positions.await
        }
    };
    let view = ClusterFacts { cluster, facts: &facts, recover_with: None };
    let position = |host: &HostName| view.fact(host, &query::galera());
    let joining = is_galera && starting_members_are_joining(&facts.keys().filter_map(position).collect::<Vec<_>>());
    let server = |host: &HostName| Server {
        state: match position(host).map_or(ServerState::Unreachable, |position| state_of(position, is_galera)) {
            ServerState::Starting if joining => ServerState::Joining,
            state => state,
        },
        uuid: position(host).filter(|_| is_galera).and_then(|position| position.uuid.clone()),
        seqno: position(host).filter(|_| is_galera).and_then(galera_advice::seqno),
        silent: unreachable.get(host).cloned(),
    };
    let hosts = cluster.database_members().iter().map(|host| (host.name.clone(), server(&host.name))).collect();
    if !is_galera {
        return (Topology::Single { hosts }, unreachable);
    }
    // A member that lags may still report the previous writer.
    let latest = facts.keys().filter_map(position).filter(|it| it.primary).max_by_key(|it| it.seqno);
    let writer = latest.and_then(|position| position.writer.as_deref()).map(HostName::from);
    let recovery = galera_advice::recovery(view, &unreachable);
    (Topology::Galera(Box::new(GaleraStatus { writer, hosts, recovery })), unreachable)
}

/// A joiner may accept no connections during its state transfer, so the transfer is inferred from a donor. A backup
/// also puts a member into the donor state, so the donor's cluster size must include the starting members.
fn starting_members_are_joining(positions: &[&GaleraPosition]) -> bool {
    let members = positions.iter().filter(|it| it.primary || state_of(it, true) == ServerState::Starting).count();
    positions.iter().any(|it| state_of(it, true) == ServerState::Donor && it.cluster_size >= members)
}

fn state_of(position: &GaleraPosition, is_galera: bool) -> ServerState {
    if position.running {
        return match position.local_state.as_deref().unwrap_or_default() {
            _ if !is_galera => ServerState::Running,
            "Inconsistent" => ServerState::Inconsistent,
            // A joiner reports a non-primary component for the whole transfer.
            state if state.ends_with("State Transfer") => ServerState::Joining,
            _ if !position.primary => ServerState::NonPrimary,
            "Synced" => ServerState::Synced,
            state if state.starts_with("Donor") => ServerState::Donor,
            _ => ServerState::Joining,
        };
    }
    match position {
        GaleraPosition { unit_active: true, .. } => ServerState::Starting,
        _ if !is_galera => ServerState::Stopped,
        GaleraPosition { given_up: true, .. } => ServerState::Invalidated,
        GaleraPosition { formed: false, .. } => ServerState::Empty,
        GaleraPosition { crashed: true, .. } => ServerState::Crashed,
        _ => ServerState::Stopped,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_not_synchronous_problem_is_stale_if_etcd_lists_a_sync_replica() {
        let problems = [("b".into(), Note::new("replication-not-synchronous"))];
        let record = |sync| RecordSummary { paused: false, epoch: 1, primary: "a".into(), sync };
        assert!(
            problems_predate_record(&problems, Some(&record(vec!["b".into()])))
                && !problems_predate_record(&problems, Some(&record(vec![])))
        );
    }

    #[test]
    fn server_state_comes_from_wsrep_state_or_else_from_the_data_files() {
        let stopped = || GaleraPosition { formed: true, ..GaleraPosition::default() };
        let running = |primary, state: &str| GaleraPosition {
            running: true,
            unit_active: true,
            primary,
            local_state: Some(state.to_owned()),
            ..stopped()
        };
        for (position, galera, expected) in [
            (running(true, "Synced"), true, ServerState::Synced),
            (running(true, "Donor/Desynced"), true, ServerState::Donor),
            (running(true, "Joined"), true, ServerState::Joining),
            (running(false, "Joining: receiving State Transfer"), true, ServerState::Joining),
            (running(false, "Initialized"), true, ServerState::NonPrimary),
            (running(false, "Inconsistent"), true, ServerState::Inconsistent),
            (GaleraPosition { unit_active: true, crashed: true, ..stopped() }, true, ServerState::Starting),
            (GaleraPosition { crashed: true, ..stopped() }, true, ServerState::Crashed),
            (GaleraPosition { given_up: true, ..stopped() }, true, ServerState::Invalidated),
            (stopped(), true, ServerState::Stopped),
            (GaleraPosition::default(), true, ServerState::Empty),
            (running(false, ""), false, ServerState::Running),
            (GaleraPosition::default(), false, ServerState::Stopped),
        ] {
            assert_eq!(state_of(&position, galera), expected, "{position:?}");
        }
    }

    #[test]
    fn a_starting_member_is_joining_if_a_donors_cluster_size_includes_it() {
        let starting = GaleraPosition { unit_active: true, ..GaleraPosition::default() };
        for (peer, cluster_size, expected) in
            [("Donor/Desynced", 3, true), ("Donor/Desynced", 2, false), ("Synced", 3, false)]
        {
            let running = |state: &str| GaleraPosition {
                running: true,
                primary: true,
                cluster_size,
                local_state: Some(state.to_owned()),
                ..GaleraPosition::default()
            };
            let joining = starting_members_are_joining(&[&running("Synced"), &running(peer), &starting]);
            assert_eq!(joining, expected, "{peer} in a component of {cluster_size}");
        }
    }

    #[test]
    fn problems_are_deduplicated_and_a_joiner_is_not_reported_as_down() {
        let faults = [
            ("node2", "database-silent"),
            ("node2", "probe-hangs"),
            ("node3", "database-silent"),
            ("node2", "probe-hangs"),
            ("node2", "database-silent"),
        ];
        let faults = faults.map(|(host, code)| (HostName::from(host), Note::new(code)));
        let problems = distinct_problems(faults, |host| host.as_str() == "node2");
        let problems: Vec<_> = problems.iter().map(|(host, note)| (host.as_str(), note.code.as_str())).collect();
        assert_eq!(problems, [("node2", "galera-joining"), ("node2", "probe-hangs"), ("node3", "database-silent")]);
    }

    #[test]
    fn replication_status_json_is_backward_compatible() {
        let replica = Replica { status: None, silent: None, if_lost: Note::new("db-fate-no-failover") };
        let hosts = [("node1".into(), replica)].into();
        let status = DatabaseStatus {
            topology: Topology::Replication(ReplicationStatus {
                primary: None,
                record: None,
                hosts,
                durability: model::Durability::default(),
                blocks: false,
            }),
            state: State::Lost,
            margin: None,
            notes: vec![],
            unserved: vec![],
            problems: vec![],
            transfers: vec![],
            import: None,
            unreachable: BTreeMap::new(),
        };
        let expected = serde_json::json!({
            "mode": "replication", "primary": null, "record": null, "unserved": [], "state": "lost", "margin": null,
            "hosts": { "node1": { "status": null, "silent": null, "ifLost": { "code": "db-fate-no-failover" } } },
            "notes": [], "problems": [],
        });
        assert_eq!(serde_json::to_value(status).unwrap(), expected);
    }
}
