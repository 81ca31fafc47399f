//! Takes hosts out of service and back into service.

use std::time::Duration;

use components::placement::Impact;
use model::{BackupDestination, Cluster, HostName, Service};
use planner::outage::{Cause, Outage, Refusal, describe};
use runner::Fleet;
use runner::actions::maintenance;
use serde::Serialize;
use ssh::Limits;
use wire::Note;
use wire::maintenance::MaintenanceEntry;

use crate::cluster_file::{ClusterFile, as_argument, comma_separated};
use crate::connect::RequiredHosts;
use crate::failure::{Failure, Kind};
use crate::pod_network;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;

/// The time for agents to yield their roles, and for others to take over.
const HANDOVER_TIMEOUT: Duration = Duration::from_secs(30);
/// The name under which the run lock is held.
const LOCK_RUN_NAME: &str = "maintenance";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The hosts keep running without active roles.
    Drain,
    /// The hosts will be stopped: refused if that would cause an outage, and member-down alerts are silenced.
    Stop,
}

/// Moves the hosts' active roles to other hosts, until [`exit`].
pub async fn enter(session: &Session, file: &ClusterFile, hosts: &[HostName], purpose: Purpose) -> Result<(), Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    applied.require_hosts(hosts)?;
    require_any_host(&fleet)?;
    let cluster = &applied.cluster;
    session
        .exclusively(
            cluster,
            fleet.clone(),
            LOCK_RUN_NAME,
            check_and_hand_over(session, cluster, &mut fleet, hosts, purpose),
        )
        .await?;
    if purpose == Purpose::Stop {
        warn_of_backups(session, cluster, hosts);
    }
    Ok(())
}

async fn check_and_hand_over(
    session: &Session,
    cluster: &Cluster,
    fleet: &mut Fleet,
    hosts: &[HostName],
    purpose: Purpose,
) -> Result<(), Failure> {
    match purpose {
        Purpose::Stop => {
            check_stop(session, cluster, hosts, fleet).await.map_err(|refusal| explain(*refusal, hosts))?;
            warn_of_pods(session, cluster, hosts, fleet).await;
        }
        Purpose::Drain => {
            runner::actions::removal::require_drainable(cluster, hosts, fleet).await?;
            pod_network::warn(session, cluster, hosts, fleet).await;
        }
    }
    hand_over(session, cluster, fleet, hosts, purpose, &Outage::default()).await
}

#[derive(Debug, Serialize)]
pub struct ForcedEntry {
    /// The capabilities and services (`service/NAME`) that are down while the hosts are stopped.
    pub outage: Vec<String>,
}

/// Like [`enter`] for [`Purpose::Stop`], but an outage is previewed and confirmed instead of refused. A stop that puts
/// replicated data at risk is still refused; see [`planner::outage`].
pub async fn force_enter(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<ForcedEntry, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    applied.require_hosts(hosts)?;
    require_any_host(&fleet)?;
    let cluster = &applied.cluster;
    session
        .exclusively(cluster, fleet.clone(), LOCK_RUN_NAME, confirm_and_hand_over(session, cluster, &mut fleet, hosts))
        .await
}

async fn confirm_and_hand_over(
    session: &Session,
    cluster: &Cluster,
    fleet: &mut Fleet,
    hosts: &[HostName],
) -> Result<ForcedEntry, Failure> {
    let mut outage = acceptable_outage(session, cluster, hosts, fleet).await?;
    warn_of_pods(session, cluster, hosts, fleet).await;
    if outage.subjects.is_empty() {
        warn_of_backups(session, cluster, hosts);
    } else {
        let preview = preview(cluster, hosts, &outage);
        session.confirm(&preview, Question::AcceptOutage, Note::new("maintenance-declined")).await?;
        // Another host may have failed, or entered maintenance, during the confirmation prompt.
        let confirmed = outage;
        outage = acceptable_outage(session, cluster, hosts, fleet).await?;
        if !outage.subjects.is_subset(&confirmed.subjects) {
            return Err(Failure::failed(describe(Note::new("maintenance-outage-grew"), &outage.subjects)));
        }
    }
    hand_over(session, cluster, fleet, hosts, Purpose::Stop, &outage).await?;
    Ok(ForcedEntry { outage: outage.subjects.iter().map(components::Subject::id).collect() })
}

/// Refuses if stopping `hosts` would cause an outage (the quorum guard) or fails the pod network check.
async fn check_stop(
    session: &Session,
    cluster: &Cluster,
    hosts: &[HostName],
    fleet: &mut Fleet,
) -> Result<(), Box<Refusal>> {
    let network_refusal = pod_network::stop_refusal(session, cluster, hosts, fleet).await;
    pod_network::add_refusal(maintenance::check_stop(cluster, hosts, fleet).await, network_refusal)
}

async fn acceptable_outage(
    session: &Session,
    cluster: &Cluster,
    hosts: &[HostName],
    fleet: &mut Fleet,
) -> Result<Outage, Failure> {
    match check_stop(session, cluster, hosts, fleet).await.map_err(|refusal| *refusal) {
        Ok(()) => Ok(Outage::default()),
        Err(Refusal { cause: Cause::Outage(outage), .. }) => Ok(outage),
        Err(refusal) => Err(explain(refusal, hosts)),
    }
}

/// Converts the refusal to a failure that explains whether `--force` overrides it.
fn explain(Refusal { note, cause }: Refusal, hosts: &[HostName]) -> Failure {
    Failure::failed(match cause {
        Cause::Busy => note,
        Cause::Replicas(subjects) => describe(Note::new("maintenance-risks-data"), &subjects).with_note("why", &note),
        Cause::Outage(_) => {
            Note::new("maintenance-needs-force").with("hosts", as_argument(hosts)).with_note("why", &note)
        }
    })
}

fn preview(cluster: &Cluster, hosts: &[HostName], outage: &Outage) -> Preview {
    let with_subjects = |note: Note, subjects| describe(note.with("hosts", comma_separated(hosts)), subjects);
    let only_copies = outage.unreplicated_subjects();
    let mut preview = Preview::of(Level::Caution, with_subjects(Note::new("maintenance-outage"), &outage.subjects));
    if !only_copies.is_empty() {
        preview.add(Level::Caution, with_subjects(Note::new("maintenance-only-copy"), &only_copies));
    }
    // The service restarts because its lease controller first releases the lease, in case another host can take it.
    let is_stranded = |s: &&Service| {
        s.is_singleton() && outage.has_no_failover_target(cluster, &wire::singleton::leader_role(&s.name))
    };
    let singletons = cluster.services.iter().filter(is_stranded);
    preview.add_cautions(singletons.map(|s| Note::new("maintenance-singleton-restarts").with("service", &s.name)));
    preview.add_cautions(backup_interruption_note(cluster, hosts));
    preview
}

/// Lists the hosts as drained or in maintenance, and waits for their roles to move. It does not wait for roles that the
/// `accepted` outage covers.
async fn hand_over(
    session: &Session,
    cluster: &Cluster,
    fleet: &mut Fleet,
    hosts: &[HostName],
    purpose: Purpose,
    accepted: &Outage,
) -> Result<(), Failure> {
    let quiet = purpose == Purpose::Stop;
    let previous = maintenance::entries(fleet).await;
    let (mut list, since_ms) = (without_hosts(&previous, hosts), runner::observe::facts::now_ms());
    let operator = &session.settings.operator;
    list.extend(hosts.iter().map(|host| MaintenanceEntry {
        host: host.to_string(),
        since_ms,
        by: operator.clone(),
        quiet,
    }));
    if !quiet && cluster.hosts.iter().all(|host| is_listed(&list, &host.name)) {
        return Err(Note::new("drain-nobody-left").into());
    }
    let previous_roles = maintenance::active_roles(cluster, fleet).await;
    session.check_cancelled()?;
    maintenance::store(fleet, &list).await?;
    if let Err(why) = maintenance::drain(cluster, hosts, fleet).await {
        // A host that still has its pods must not look as if it may be stopped.
        maintenance::store(fleet, &previous).await?;
        return Err(why.into());
    }
    if let Some((host, roles)) =
        maintenance::wait_for_handover(cluster, fleet, hosts, &previous_roles, accepted, HANDOVER_TIMEOUT)
            .await
            .pop_first()
    {
        let note =
            Note::new("maintenance-still-leads").with("host", host).with("leads", Vec::from_iter(roles).join(", "));
        let note = note.with("ends", if quiet { "maintenance exit" } else { "node undrain" });
        return Err(Failure::failed(note.with("hosts", as_argument(hosts))));
    }
    if let Some((host, why)) = hosts.iter().find_map(|host| fleet.absent.get_key_value(host)) {
        let note = Note::new("maintenance-unseen").with("host", host).with_note("why", &inner_error(why));
        return Err(Failure::new(Kind::Degraded, note));
    }
    if purpose == Purpose::Drain {
        for note in maintenance::last_resort_notes(cluster, hosts, fleet).await {
            session.report(Level::Notice, note);
        }
    }
    for vip in maintenance::platform_vips(cluster) {
        session.report(Level::Progress, Note::new("maintenance-platform").with("vip", vip));
    }
    Ok(())
}

#[derive(Debug, Serialize)]
pub struct Exited {
    /// All hosts that were in maintenance or drained before.
    pub previous: Vec<MaintenanceEntry>,
    /// Selected hosts that receive the change when they are reachable again.
    pub unreachable: Vec<HostName>,
}

impl Exited {
    /// The IDs of the result's messages, each with the selected `hosts` that it applies to. `purpose` is the mode that
    /// the operator asked to end; exiting ends both a drain and a stop.
    pub fn messages(&self, hosts: &[HostName], purpose: Purpose) -> Vec<(&'static str, String)> {
        let (listed, others) = hosts.iter().partition(|host| is_listed(&self.previous, host));
        let was_stopped = |host: &&HostName| self.previous.iter().any(|entry| entry.quiet && entry.host == host.0);
        let groups: [(_, Vec<_>); 4] = [
            ("maintenance-left", listed),
            ("maintenance-ended-too", hosts.iter().filter(|_| purpose == Purpose::Drain).filter(was_stopped).collect()),
            ("maintenance-was-not", others),
            ("maintenance-told-later", self.unreachable.iter().collect()),
        ];
        let groups = groups.into_iter().filter(|(_, hosts)| !hosts.is_empty());
        groups.map(|(id, hosts)| (id, comma_separated(hosts))).collect()
    }
}

/// Lets the hosts take active roles again. Roles do not move back automatically.
pub async fn exit(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<Exited, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    let previous = maintenance::entries(&mut fleet).await;
    // Earlier releases left removed hosts in the maintenance list.
    applied.require_hosts(&hosts.iter().filter(|host| !is_listed(&previous, host)).cloned().collect::<Vec<_>>())?;
    require_any_host(&fleet)?;
    session.check_cancelled()?;
    maintenance::store(&mut fleet, &without_hosts(&previous, hosts)).await?;
    Ok(Exited { previous, unreachable: hosts.iter().filter(|host| fleet.absent.contains_key(host)).cloned().collect() })
}

/// Fails if stopping these hosts now would cause an outage, or break the quorum of a protected set of pods. Reports
/// and returns the impact on other pods. Changes nothing.
pub async fn ok_to_stop(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<Impact, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    applied.require_hosts(hosts)?;
    let guard_refusal =
        check_stop(session, &applied.cluster, hosts, &mut fleet).await.err().map(|refusal| refusal.note);
    // Check this after the probes: a host that was too busy to answer them may still serve clients, although the guard
    // counted it as down.
    if let Some(unreachable) = hosts.iter().find(|host| fleet.absent.contains_key(host)) {
        return Err(Failure::failed(Note::new("stop-is-off").with("host", unreachable)));
    }
    let impact = warn_of_pods(session, &applied.cluster, hosts, &mut fleet).await;
    if let Some(refusal) = guard_refusal {
        if let Some(pod_refusal) = impact.refusal {
            session.report(Level::Notice, pod_refusal);
        }
        return Err(runner::Error::from(refusal).into());
    }
    if let Some(refusal) = impact.refusal {
        return Err(Failure::failed(refusal));
    }
    warn_of_backups(session, &applied.cluster, hosts);
    Ok(impact)
}

/// Reports the impact on pods. Their loss of quorum is only a warning here: a set of pods with two members on one host
/// would otherwise block that host's reboots permanently.
async fn warn_of_pods(session: &Session, cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Impact {
    let impact = runner::observe::placement::impact(cluster, hosts, fleet).await;
    for note in &impact.notes {
        session.report(Level::Notice, note.clone());
    }
    impact
}

pub(crate) async fn connect(session: &Session, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
    session.connect_applied(file, RequiredHosts::AllHosts, Limits::default()).await
}

fn require_any_host(fleet: &Fleet) -> Result<(), Failure> {
    match fleet.absent.values().next().filter(|_| fleet.links.is_empty()) {
        Some(why) => Err(Failure::failed(Note::new("maintenance-nobody").with_note("why", &inner_error(why)))),
        None => Ok(()),
    }
}

fn is_listed(list: &[MaintenanceEntry], host: &HostName) -> bool {
    list.iter().any(|entry| entry.host == host.0)
}

fn without_hosts(list: &[MaintenanceEntry], hosts: &[HostName]) -> Vec<MaintenanceEntry> {
    list.iter().filter(|entry| hosts.iter().all(|host| host.0 != entry.host)).cloned().collect()
}

fn warn_of_backups(session: &Session, cluster: &Cluster, stopped: &[HostName]) {
    if let Some(note) = backup_interruption_note(cluster, stopped) {
        session.report(Level::Progress, note);
    }
}

/// A warning if a stopped host stores the backups. The quorum guard omits this, because no capability depends on them.
fn backup_interruption_note(cluster: &Cluster, stopped: &[HostName]) -> Option<Note> {
    let Some(BackupDestination::Directory { host, .. }) = cluster.backup_destination() else { return None };
    stopped.contains(host).then(|| Note::new("stop-has-backups").with("host", host))
}

/// Why a host is unreachable, without the advice that accompanies it elsewhere.
fn inner_error(absent: &Note) -> Note {
    absent.inner("error").unwrap_or_else(|| absent.clone())
}
