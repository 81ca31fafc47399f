//! Pauses and resumes automatic failover.
//!
//! Each database host and load balancer stores a pause marker. Galera's agents obey it directly. With replication, the
//! agents obey the replication record in etcd; HAProxy and `status` use the marker while the agents are stopped.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Duration;

use components::Replicas;
use model::{Cluster, DatabaseMode, HostName};
use retry::Retry;
use runner::Fleet;
use runner::actions::database::{poll_until, send_command, statuses};
use runner::connection::{call, fleet};
use wire::database::pause::{METRIC, Pause};
use wire::database::replication::{AgentRequest, Status};
use wire::{AGENT_PORT, Note};

use super::FAILOVER_TIMEOUT;
use crate::cluster_file::{ClusterFile, comma_separated};
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::Session;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// The time that a newly started agent may need to respond.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(10);

/// Pauses failover, and returns the host that stays the writer. From then on, the agents can be stopped.
pub async fn pause(session: &Session, file: &ClusterFile) -> Result<HostName, Failure> {
    let (cluster, fleet) = connect(session, file).await?;
    // A running `apply` or drill relies on failover.
    let work = async { Ok(begin(session, &cluster, &fleet).await?) };
    let writer = session.exclusively(&cluster, fleet.clone(), "pause", work).await?;
    session.report(Level::Info, Note::new("pause-begun").with("host", &writer));
    Ok(writer)
}

async fn begin(session: &Session, cluster: &Cluster, fleet: &Fleet) -> Result<HostName, Note> {
    let was_paused = runner::actions::pause::is_paused(cluster, fleet).await;
    if !was_paused {
        require_participants(cluster, &fleet.absent)?;
    }
    let agents = AgentMetrics::poll_until(cluster, fleet, |it| {
        it.without_pause_support(cluster).is_empty() && it.writer().is_some()
    })
    .await;
    let unsupported = agents.without_pause_support(cluster);
    if !unsupported.is_empty() {
        let note = if was_paused { Note::new("pause-unconfirmed") } else { Note::new("pause-needs-agents") };
        return Err(note.with("hosts", comma_separated(&unsupported)));
    }
    let writer = agents.writer().ok_or_else(|| Note::new("pause-no-writer"))?;
    if is_replicated(cluster) && statuses(cluster, fleet).await.0.get(writer).is_some_and(|it| !it.coordinated) {
        return Err(Note::new("pause-needs-etcd"));
    }
    let outcome = pin_writer(cluster, fleet, writer).await;
    // If the rollback fails too, `status` keeps showing the pause.
    if outcome.is_err() && !was_paused && resume_agents(session, cluster, fleet).await.is_ok() {
        set_markers(cluster, fleet, None).await;
    }
    outcome.map(|()| writer.clone())
}

async fn pin_writer(cluster: &Cluster, fleet: &Fleet, writer: &HostName) -> Result<(), Note> {
    if let Some((host, error)) =
        set_markers(cluster, fleet, Some(Pause { writer: writer.to_string() })).await.pop_first()
    {
        return Err(Note::new("at-host").with("host", host).with_note("error", &error));
    }
    let unconfirmed = || Note::new("pause-not-pinned").with("host", writer);
    if is_replicated(cluster) {
        if let Some((host, _)) = statuses(cluster, fleet).await.0.into_iter().find(|(_, status)| !status.pausable) {
            return Err(Note::new("pause-needs-agents").with("hosts", host));
        }
        send_command(fleet, writer, AgentRequest::Pause {}).await?;
        poll_until(cluster, fleet, REQUEST_TIMEOUT, |all| all.get(writer).is_some_and(|it| it.pinned))
            .await
            .ok_or_else(unconfirmed)?;
    }
    // The writer may have changed before all hosts had the marker.
    let agents = AgentMetrics::poll_until(cluster, fleet, |it| it.writer().is_some()).await;
    if agents.writer() == Some(writer) { Ok(()) } else { Err(unconfirmed()) }
}

/// Resumes failover, and returns the hosts whose marker stays until the next `resume`. Without `force`, it fails if an
/// agent is stopped, because clients depend on the agents again afterwards.
pub async fn resume(session: &Session, file: &ClusterFile, force: bool) -> Result<Vec<HostName>, Failure> {
    let (cluster, fleet) = connect(session, file).await?;
    if !cluster.database_members().iter().any(|host| fleet.links.contains_key(&host.name)) {
        return Err(Note::new("no-host-reached").into());
    }
    if !force && runner::actions::pause::is_paused(&cluster, &fleet).await {
        // A restarted agent needs time to confirm its writer, but a lost writer must not delay the failover.
        let lacks_member = cluster.database_members().iter().any(|host| fleet.absent.contains_key(&host.name));
        let ready = |it: &AgentMetrics| it.stopped().is_empty() && (lacks_member || it.writer().is_some());
        let agents = AgentMetrics::poll_until(&cluster, &fleet, ready).await;
        if !agents.stopped().is_empty() {
            return Err(Note::new("resume-needs-agents").with("hosts", comma_separated(agents.stopped())).into());
        }
    }
    session.check_cancelled()?;
    resume_agents(session, &cluster, &fleet).await?;
    Ok(finish_resume(session, &cluster, &fleet).await)
}

/// Clears the markers, and returns the hosts on which that failed.
pub(super) async fn finish_resume(session: &Session, cluster: &Cluster, fleet: &Fleet) -> Vec<HostName> {
    let failures = set_markers(cluster, fleet, None).await;
    session.report(Level::Info, Note::new("pause-ended"));
    for (host, why) in &failures {
        session.report(Level::Notice, Note::new("resume-missed").with("host", host).with_note("why", why));
    }
    failures.into_keys().collect()
}

async fn resume_agents(session: &Session, cluster: &Cluster, fleet: &Fleet) -> Result<(), Note> {
    if !is_replicated(cluster) {
        return Ok(());
    }
    let (members, _) = statuses(cluster, fleet).await;
    let failed = |why: Note| Note::new("resume-not-recorded").with_note("why", &why);
    let record = Replicas::new(cluster, &members).record().ok_or_else(|| failed(Note::new("db-no-primary")))?;
    let primary = HostName::from(record.primary.as_str());
    // The command also cancels a pause that is not in the record yet.
    match send_command(fleet, &primary, AgentRequest::Resume {}).await {
        Err(why) if record.paused => return Err(failed(fleet.absent.get(&primary).cloned().unwrap_or(why))),
        _ => {}
    }
    let resumed = |all: &BTreeMap<HostName, Status>| {
        let mut current = all.values().filter(|status| status.coordinated).peekable();
        current.peek().is_some() && current.all(|it| !it.pinned && it.record.as_ref().is_none_or(|it| !it.paused))
    };
    if record.paused && members.get(&primary).is_none_or(|status| !status.server.up) {
        let waiting = Note::new("resume-waiting").with("host", &primary).with("seconds", FAILOVER_TIMEOUT.as_secs());
        session.report(Level::Progress, waiting);
    }
    let elapsed = poll_until(cluster, fleet, FAILOVER_TIMEOUT, resumed).await;
    elapsed
        .map(drop)
        .ok_or_else(|| failed(Replicas::new(cluster, &members).timeout_error(&primary, FAILOVER_TIMEOUT.as_secs())))
}

/// Sets or clears the markers, and returns the failures.
async fn set_markers(cluster: &Cluster, fleet: &Fleet, pause: Option<Pause>) -> BTreeMap<HostName, Note> {
    let hosts = participants(cluster);
    let replies = fleet::call_each(&fleet.links, REQUEST_TIMEOUT, |host| {
        hosts.contains(host).then(|| call::pause(pause.clone()))
    })
    .await;
    let failed = replies.into_iter().filter_map(|(host, reply)| Some((host, reply.err()?)));
    fleet.absent.clone().into_iter().filter(|(host, _)| hosts.contains(host)).chain(failed).collect()
}

fn participants(cluster: &Cluster) -> BTreeSet<HostName> {
    cluster.database_members().into_iter().chain(cluster.balancers()).map(|host| host.name.clone()).collect()
}

/// Fails if a database host or load balancer is unreachable, because each must store the marker.
fn require_participants(cluster: &Cluster, absent: &BTreeMap<HostName, Note>) -> Result<(), Note> {
    let hosts: Vec<_> = participants(cluster).into_iter().filter(|host| absent.contains_key(host)).collect();
    if hosts.is_empty() { Ok(()) } else { Err(Note::new("pause-needs-hosts").with("hosts", comma_separated(&hosts))) }
}

fn is_replicated(cluster: &Cluster) -> bool {
    cluster.database.as_ref().is_some_and(|database| matches!(database.mode, DatabaseMode::Replication(_)))
}

async fn connect(session: &Session, file: &ClusterFile) -> Result<(Cluster, Fleet), Failure> {
    let (cluster, fleet) = super::connect(session, file).await?;
    if cluster.database_members().len() < 2 || components::uses_maxscale(&cluster) {
        return Err(Failure::input(Note::new("pause-unsupported")));
    }
    Ok((cluster, fleet))
}

/// The agent metrics of each reachable database host, for Galera or replication. `None` if the agent does not answer.
struct AgentMetrics(BTreeMap<HostName, Option<String>>);

impl AgentMetrics {
    /// Polls until the agents are `ready`, or have had time to start.
    async fn poll_until(cluster: &Cluster, fleet: &Fleet, ready: impl Fn(&Self) -> bool) -> Self {
        let (members, retry) = (cluster.database_members(), Retry::new(STARTUP_TIMEOUT, Duration::from_millis(250)));
        let request = |name: &HostName| {
            let host = members.iter().find(|host| host.name == *name)?;
            Some(call::agent_metrics(SocketAddr::new(host.address, AGENT_PORT)))
        };
        loop {
            let replies = fleet::call_each(&fleet.links, REQUEST_TIMEOUT, request).await;
            let agents = Self(replies.into_iter().map(|(host, reply)| (host, reply.ok().flatten())).collect());
            if ready(&agents) || !retry.pause_async().await {
                return agents;
            }
        }
    }

    fn metric_value(&self, host: &HostName, series: &str) -> Option<&str> {
        self.0.get(host)?.as_ref()?.lines().find(|line| line.starts_with(series))?.rsplit(' ').next()
    }

    fn writer(&self) -> Option<&HostName> {
        let mut writers =
            self.0.keys().filter(|host| self.metric_value(host, "quorate_verdict{name=\"database\"") == Some("1"));
        writers.next().filter(|_| writers.next().is_none())
    }

    fn stopped(&self) -> Vec<&HostName> {
        self.0.iter().filter(|(_, metrics)| metrics.is_none()).map(|(host, _)| host).collect()
    }

    /// The members that are not known to obey a pause.
    fn without_pause_support(&self, cluster: &Cluster) -> Vec<HostName> {
        let members = cluster.database_members().into_iter().map(|host| host.name.clone());
        members.filter(|host| self.metric_value(host, METRIC).is_none()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_is_refused_while_a_database_host_is_unreachable() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let absent = |host: &str| BTreeMap::from([(HostName::from(host), Note::new("no-host-reached"))]);
        let refusal = Note::new("pause-needs-hosts").with("hosts", "node1");
        assert_eq!(require_participants(&cluster, &absent("node1")), Err(refusal));
        assert_eq!(require_participants(&cluster, &absent("worker")), Ok(()));
    }
}
