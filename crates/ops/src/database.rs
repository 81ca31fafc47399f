//! The status of the database, and switchover, forced failover and reinitialization of a replicated one.

pub mod pause;
pub mod status;
pub mod verify;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use components::Replicas;
use model::{Cluster, DatabaseMode, HostName};
use runner::Fleet;
use runner::actions::database::{send_command, statuses};
use runner::observe::transfers::{self, Reporter};
use serde::Serialize;
use ssh::Limits;
use wire::Note;
use wire::database::replication::{AgentRequest, MemberState, Status};

use crate::cluster_file::{ClusterFile, comma_separated};
use crate::connect::{RequiredHosts, require_may_change};
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview, Question};
use crate::session::Session;

/// A short connect timeout, so that a dead host does not delay the others.
const LIMITS: Limits = Limits { connect: Duration::from_millis(1500), ..crate::settings::QUICK_LIMITS };
/// The new primary may first have to catch up and become synchronous.
pub(crate) const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(70);
const FAILOVER_TIMEOUT: Duration = Duration::from_secs(60);
/// The time for the lease and the connections of a failed primary to expire.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(15);
/// Long enough for a copy of all data.
const REINIT_TIMEOUT: Duration = Duration::from_secs(24 * 3600);
/// How long an agent may retry a clone: the rebuild command expires after a minute.
const CLONE_RETRY_PERIOD: Duration = Duration::from_secs(65);
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

type Statuses = BTreeMap<HostName, Status>;

/// The host that has reached its new role, and how long that took.
#[derive(Debug, Serialize)]
pub struct RoleChange {
    pub host: HostName,
    pub took: Duration,
}

impl RoleChange {
    fn report(self, session: &Session, note: Note) -> Self {
        let seconds = format!("{:.1}", self.took.as_secs_f64());
        session.report(Level::Info, note.with("host", &self.host).with("seconds", seconds));
        self
    }
}

/// Connects for a change to the cluster as it was applied last, whatever its kind of database.
pub async fn connect(session: &Session, file: &ClusterFile) -> Result<(Cluster, Fleet), Failure> {
    let (applied, mut fleet) = session.connect_applied(file, RequiredHosts::AllHosts, LIMITS).await?;
    require_may_change(&mut fleet).await?;
    Ok((applied.cluster, fleet))
}

/// Like [`connect`], but fails unless the database is replicated.
async fn connect_replicated(session: &Session, file: &ClusterFile) -> Result<(Cluster, Fleet), Failure> {
    let (cluster, fleet) = connect(session, file).await?;
    match cluster.database.as_ref().map(|database| &database.mode) {
        Some(DatabaseMode::Replication(_)) => Ok((cluster, fleet)),
        _ => Err(Failure::input(Note::new("db-not-replicated"))),
    }
}

/// Changes the primary without data loss. `to` defaults to the synchronous replica.
pub async fn switchover(session: &Session, file: &ClusterFile, to: Option<&str>) -> Result<RoleChange, Failure> {
    let (cluster, fleet) = connect_replicated(session, file).await?;
    session.exclusively(&cluster, fleet.clone(), "switchover", switch_primary(session, &cluster, &fleet, to)).await
}

async fn switch_primary(
    session: &Session,
    cluster: &Cluster,
    fleet: &Fleet,
    to: Option<&str>,
) -> Result<RoleChange, Failure> {
    session.check_cancelled()?;
    let (from, to) = session.cancellable(runner::actions::database::plan_switchover(cluster, fleet, to)).await??;
    send_command(fleet, &from, AgentRequest::Switchover { to: Some(to.0.clone()) }).await?;
    let note = Note::new("db-switching").with("host", &to).with("primary", from);
    session.report(Level::Progress, note.with("seconds", SWITCHOVER_TIMEOUT.as_secs()));
    let change =
        await_primary(cluster, fleet, &to, SWITCHOVER_TIMEOUT).await?.report(session, Note::new("db-switched"));
    warn_unless_synchronous(session, cluster, fleet, &to).await;
    Ok(change)
}

/// Promotes a host that may lack acknowledged writes. `to` defaults to the most up-to-date one.
pub async fn force_failover(session: &Session, file: &ClusterFile, to: Option<&str>) -> Result<RoleChange, Failure> {
    let (cluster, fleet) = connect_replicated(session, file).await?;
    require_lost_primary(&cluster, &fleet).await?;
    let (members, unreachable) = statuses(&cluster, &fleet).await;
    let replicas = Replicas::new(&cluster, &members);
    let (to, record) = (replicas.forced_promotion_target(to)?, replicas.record());
    let or_dash = |hosts: String| if hosts.is_empty() { "-".to_owned() } else { hosts };
    let warning = Note::new("db-failover-warning")
        .with("host", &to)
        .with("log", members.get(&to).map_or("", |status| &status.server.position))
        .with("primary", record.map_or("", |record| &record.primary))
        .with("sync", or_dash(record.map(|record| record.sync.join(", ")).unwrap_or_default()))
        .with("silent", or_dash(comma_separated(unreachable.keys())));
    if let Some(ahead) = replicas.ahead_of(&to) {
        session.report(Level::Notice, Note::new("db-failover-behind").with("host", &to).with("ahead", ahead));
    }
    confirm(session, warning).await?;
    require_lost_primary(&cluster, &fleet).await?;
    send_command(&fleet, &to, AgentRequest::Force {}).await?;
    let change = await_primary(&cluster, &fleet, &to, FAILOVER_TIMEOUT).await?.report(session, Note::new("db-forced"));
    if record.is_some_and(|record| record.paused) {
        pause::finish_resume(session, &cluster, &fleet).await;
    }
    Ok(change)
}

/// Refuses while an unreachable primary appears to be alive: it may have lost only its SSH connectivity.
async fn require_lost_primary(cluster: &Cluster, fleet: &Fleet) -> Result<(), Note> {
    let alive = |members: &Statuses| {
        let replicas = Replicas::new(cluster, members);
        let record = replicas.record().filter(|record| members.keys().all(|host| host.0 != record.primary))?;
        let has_lease = members.values().any(|it| it.coordinated && it.leader.as_ref() == Some(&record.primary));
        // While failover is paused, the primary can serve without its agent, and so without a lease. Replicas keep
        // reconnecting to a dead primary, but report a lag only while they are connected.
        let is_followed =
            record.paused && members.iter().any(|(host, it)| replicas.follows(host) && it.server.lag_ms.is_some());
        (has_lease || is_followed).then(|| Note::new("db-force-primary-alive").with("host", &record.primary))
    };
    match runner::actions::database::poll_until(cluster, fleet, DETECTION_TIMEOUT, |members| alive(members).is_none())
        .await
    {
        Some(_) => Ok(()),
        None => alive(&statuses(cluster, fleet).await.0).map_or(Ok(()), Err),
    }
}

/// Replaces a replica's data by a copy of the primary's.
pub async fn reinitialize(session: &Session, file: &ClusterFile, host: &str) -> Result<RoleChange, Failure> {
    let (cluster, fleet) = connect_replicated(session, file).await?;
    let (before, _) = statuses(&cluster, &fleet).await;
    let host = Replicas::new(&cluster, &before).check_reinit(host)?;
    confirm(session, Note::new("db-reinit-warning").with("host", &host)).await?;
    // Make another replica synchronous, or writes wait during the restart. The clone is safe even if this fails.
    let _ = session.cancellable(runner::actions::database::move_sync_replica(&cluster, &fleet, &host)).await?;
    send_command(&fleet, &host, AgentRequest::Rebuild {}).await?;
    let instance = |members: &Statuses| members.get(&host).map(|status| status.server.instance.clone());
    let copied =
        |now: &Statuses| Replicas::new(&cluster, now).is_connected(&host) && instance(now) != instance(&before);
    let (requested_at, is_abandoned) = (Instant::now(), AtomicBool::new(false));
    let has_ended = |now: &Statuses| {
        let is_idle = now.get(&host).is_some_and(|status| status.server.up && !is_being_cloned(status));
        let has_given_up = is_idle && instance(now) == instance(&before) && requested_at.elapsed() > CLONE_RETRY_PERIOD;
        is_abandoned.store(has_given_up, Ordering::Relaxed);
        has_given_up || copied(now)
    };
    let clone = async {
        tokio::select! {
            change = await_role(&cluster, &fleet, &host, REINIT_TIMEOUT, has_ended) => change,
            never = report_transfers(session, &cluster, &fleet, &host) => match never {},
        }
    };
    let change = watch_clone(session, &host, clone).await??;
    if is_abandoned.into_inner() {
        return Err(Note::new("db-reinit-abandoned").with("host", &host).into());
    }
    let change = change.report(session, Note::new("db-reinitialised"));
    if let Some(record) = Replicas::new(&cluster, &before).record() {
        warn_unless_synchronous(session, &cluster, &fleet, &HostName::from(record.primary.as_str())).await;
    }
    Ok(change)
}

/// The agent completes a clone by itself, so cancellation ends only the wait.
async fn watch_clone<F: Future>(session: &Session, host: &HostName, clone: F) -> Result<F::Output, Failure> {
    let ended = session.phase(Phase::WatchClone, session.cancellable(clone)).await;
    ended.map_err(|_| Failure::cancelled(Note::new("db-reinit-continues").with("host", host)))
}

fn is_being_cloned(status: &wire::database::replication::Status) -> bool {
    status.why.as_deref() == Some("rebuild") || status.trouble.as_ref().is_some_and(|note| note.code == wire::COPYING)
}

/// Reports the progress of a host's transfers until the future is dropped.
async fn report_transfers(session: &Session, cluster: &Cluster, fleet: &Fleet, host: &HostName) -> Infallible {
    let mut progress = Reporter::new(None, |event| session.emit(Event::Step(event)));
    loop {
        tokio::time::sleep(PROGRESS_INTERVAL).await;
        progress.update(transfers::probe(cluster, &fleet.links, |other, _| other == host).await);
    }
}

async fn confirm(session: &Session, warning: Note) -> Result<(), Failure> {
    session.confirm(&Preview::of(Level::Info, warning), Question::ChangeDatabase, Note::new("db-declined")).await
}

/// Requests a switchover. Returns the current and the next primary once the command is accepted.
pub(crate) async fn request_switchover(
    cluster: &Cluster,
    fleet: &Fleet,
    to: Option<&str>,
) -> Result<(HostName, HostName), Note> {
    let (from, to) = runner::actions::database::plan_switchover(cluster, fleet, to).await?;
    send_command(fleet, &from, AgentRequest::Switchover { to: Some(to.0.clone()) }).await?;
    Ok((from, to))
}

pub(crate) async fn await_primary(
    cluster: &Cluster,
    fleet: &Fleet,
    host: &HostName,
    timeout: Duration,
) -> Result<RoleChange, Note> {
    let is_primary = |members: &Statuses| members.get(host).is_some_and(|status| status.state == MemberState::Primary);
    await_role(cluster, fleet, host, timeout, is_primary).await
}

async fn await_role(
    cluster: &Cluster,
    fleet: &Fleet,
    host: &HostName,
    timeout: Duration,
    reached: impl Fn(&Statuses) -> bool + Send + Sync,
) -> Result<RoleChange, Note> {
    if let Some(took) = runner::actions::database::poll_until(cluster, fleet, timeout, reached).await {
        return Ok(RoleChange { host: host.clone(), took });
    }
    let (members, _) = statuses(cluster, fleet).await;
    Err(Replicas::new(cluster, &members).timeout_error(host, timeout.as_secs()))
}

pub(crate) async fn warn_unless_synchronous(session: &Session, cluster: &Cluster, fleet: &Fleet, primary: &HostName) {
    if !runner::actions::database::wait_for_sync_replica(cluster, fleet).await {
        session.report(Level::Progress, Note::new("db-switched-alone").with("host", primary));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn cancellation_ends_the_wait_for_a_clone() {
        let session = crate::session::tests::unattended();
        session.cancellation.cancel();
        let failure = watch_clone(&session, &"node2".into(), std::future::pending::<()>()).await.unwrap_err();
        assert!(matches!(failure.kind, crate::Kind::Cancelled));
        assert_eq!(failure.note().unwrap().code, "db-reinit-continues");
    }
}
