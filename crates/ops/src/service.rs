//! Lists and restarts the instances of the user's services in the last applied cluster file.

mod start_stop;

use std::collections::BTreeMap;
use std::time::Duration;

use model::{Cluster, HostName, Service};
use planner::Plan;
use planner::health::ClusterReports;
use planner::instances::{Instance, InstanceHealth};
use planner::restart::{self, Restart};
use runner::actions::service::{LockedRun, observe};
use runner::{FACTS_TIMEOUT, Fleet, StepOutcome};
use serde::Serialize;
use ssh::Limits;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use wire::state::ClusterSecrets;
use wire::text::printable;
use wire::{ClusterState, Facts, Note, code};

pub use self::start_stop::{Switched, start, stop, using_schema};
use crate::cluster_file::{ClusterFile, as_argument, comma_separated};
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview, Question};
use crate::session::Session;
use crate::status;

/// An unresponsive host must not delay the list for long.
const LIST_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Serialize)]
pub struct Listing {
    pub instances: Vec<Instance>,
    pub unreachable: BTreeMap<HostName, Note>,
}

pub async fn list(session: &Session, file: &ClusterFile) -> Result<Listing, Failure> {
    let (applied, mut fleet) = status::connect(session, file).await?;
    Ok(listing(&applied.cluster, &mut fleet).await)
}

async fn listing(cluster: &Cluster, fleet: &mut Fleet) -> Listing {
    let observed = observe(cluster, fleet, LIST_TIMEOUT).await;
    Listing { instances: observed.instances, unreachable: observed.absent }
}

/// The services whose instances are all known to be stopped by [`stop`].
pub(crate) async fn stopped(cluster: &Cluster, fleet: &mut Fleet) -> Vec<String> {
    let instances = listing(cluster, fleet).await.instances;
    let is_stopped = |name: &String| instances.iter().filter(|it| it.service == *name).all(Instance::is_stopped);
    cluster.services.iter().map(|service| service.name.clone()).filter(is_stopped).collect()
}

#[derive(Debug, Serialize)]
pub struct Restarted {
    /// In the order of their restart.
    pub restarted: Vec<HostName>,
    /// Hosts that are unreachable, are in maintenance or do not have the service yet.
    pub skipped: Vec<HostName>,
    /// All instances of the service after the restart.
    pub instances: Vec<Instance>,
}

impl Restarted {
    pub fn is_complete(&self) -> bool {
        self.skipped.is_empty() && are_healthy(&self.instances)
    }
}

pub fn are_healthy(instances: &[Instance]) -> bool {
    instances.iter().all(|instance| instance.health == InstanceHealth::Healthy)
}

/// Restarts the service on `hosts`, or everywhere if there are none, one instance at a time. Cancellation takes effect
/// before the next instance.
pub async fn restart(
    session: &Session,
    file: &ClusterFile,
    name: &str,
    hosts: &[HostName],
) -> Result<Restarted, Failure> {
    let (applied, fleet) = session.connect_applied(file, RequiredHosts::AllHosts, Limits::default()).await?;
    let service = find_service(&applied.cluster, name, hosts).map_err(Failure::input)?;
    let request = Request { session, applied: &applied, service, hosts };
    session.phase(Phase::Run, request.run(fleet)).await
}

fn find_service<'c>(cluster: &'c Cluster, name: &str, hosts: &[HostName]) -> Result<&'c Service, Note> {
    let Some(service) = cluster.services.iter().find(|service| service.name == name) else {
        let names: Vec<_> = cluster.services.iter().map(|service| service.name.as_str()).collect();
        let note = if names.is_empty() { Note::new("restart-no-services") } else { Note::new("restart-unknown") };
        return Err(note.with("service", printable(name)).with("services", names.join(", ")));
    };
    if service.run.is_none() {
        return Err(restart::unmanaged_error(service));
    }
    match hosts.iter().find(|host| !service.hosts().contains(host)) {
        Some(host) => Err(Note::new("restart-other-host")
            .with("service", name)
            .with("host", printable(host.as_str()))
            .with("hosts", comma_separated(service.hosts()))),
        None => Ok(service),
    }
}

struct Request<'a> {
    session: &'a Session,
    applied: &'a ClusterFile,
    service: &'a Service,
    hosts: &'a [HostName],
}

struct PlannedRestart {
    restart: Restart,
    preview: Preview,
    secrets: ClusterSecrets,
}

impl Request<'_> {
    async fn run(&self, fleet: Fleet) -> Result<Restarted, Failure> {
        let (session, cluster) = (self.session, &self.applied.cluster);
        let mut run = LockedRun::begin(cluster, fleet, &self.applied.directory, session.settings.lock_holder()).await?;
        let PlannedRestart { restart, secrets, .. } = match self.confirmed_plan(&mut run.fleet).await {
            Ok(planned) => planned,
            Err(failure) => {
                run.release().await;
                return Err(failure);
            }
        };
        let (outcomes, mut fleet) = execute(session, cluster, run, std::slice::from_ref(&restart.plan), secrets).await;
        self.require_complete(&restart, &outcomes)?;
        let mut instances = listing(cluster, &mut fleet).await.instances;
        instances.retain(|instance| instance.service == self.service.name);
        let skipped = restart.skipped.iter().map(|(host, _)| host.clone()).collect();
        Ok(Restarted { restarted: restart.hosts(), skipped, instances })
    }

    async fn confirmed_plan(&self, fleet: &mut Fleet) -> Result<PlannedRestart, Failure> {
        let shown = self.plan(fleet).await?;
        let question = match shown.restart.outage {
            Some(_) => Question::AcceptOutage,
            None => Question::RestartService(self.service.name.clone()),
        };
        self.session.confirm(&shown.preview, question, Note::new("restart-declined")).await?;
        // Confirmation can take a long time, and a singleton may have failed over meanwhile.
        let current = self.plan(fleet).await?;
        let is_new = |host: &HostName| !self.service.is_singleton() && !shown.restart.hosts().contains(host);
        let needs_consent = current.restart.outage.is_some() && shown.restart.outage.is_none();
        if needs_consent || current.restart.hosts().iter().any(is_new) {
            return Err(Failure::failed(Note::new("restart-outdated")));
        }
        if let Some(note) = order_change(&shown.restart.hosts(), &current.restart.hosts()) {
            self.session.report(Level::Notice, note);
        }
        Ok(current)
    }

    async fn plan(&self, fleet: &mut Fleet) -> Result<PlannedRestart, Failure> {
        let cluster = &self.applied.cluster;
        let observed = observe(cluster, fleet, FACTS_TIMEOUT).await;
        let state = locked_state(self.applied, &observed.facts, fleet)?;
        let reports = ClusterReports { cluster, reports: &observed.reports, absent: &observed.absent, overlap: None };
        let restart = restart::plan(reports, self.service, &observed.instances, self.hosts)?;

        let hosts = restart.hosts();
        let order = Note::new("restart-order").with("service", &self.service.name);
        let mut preview = Preview::of(Level::Info, order.with("hosts", comma_separated(&hosts)));
        if !restart.unhealthy.is_empty() {
            let hosts = comma_separated(&restart.unhealthy);
            preview.add(Level::Info, Note::new("restart-unhealthy-first").with("hosts", hosts));
        }
        let skip = |(host, why): &(HostName, Note)| Note::new("restart-skips").with("host", host).with_note("why", why);
        preview.add_cautions(restart.skipped.iter().map(skip));
        let revision = |host: &HostName| observed.facts.get(host)?.progress.generation;
        let behind = hosts.iter().filter(|host| revision(host).is_some_and(|revision| revision < state.generation));
        preview.add_cautions(behind.map(|host| Note::new("restart-older-files").with("host", host)));
        preview.add_cautions(restart.outage.clone());
        Ok(PlannedRestart { restart, preview, secrets: state.secrets.clone() })
    }

    /// Fails unless all steps are done. The reason for a failed or refused step is in that step's event.
    fn require_complete(&self, restart: &Restart, outcomes: &BTreeMap<String, StepOutcome>) -> Result<(), Failure> {
        let steps = restart.plan.steps.iter();
        let unfinished: Vec<_> =
            steps.filter(|s| !matches!(outcomes.get(&s.id), Some(StepOutcome::Done { .. }))).collect();
        let Some(first) = unfinished.first() else { return Ok(()) };
        let cancelled = matches!(outcomes.get(&first.id), Some(StepOutcome::Blocked(n)) if n.code == code::RUN_STOPPED);
        let note = if cancelled { Note::new("restart-cancelled") } else { Note::new("restart-incomplete") };
        let note = note.with("service", &self.service.name).with("host", &first.host);
        Err(Failure::incomplete(cancelled, note.with("hosts", as_argument(unfinished.iter().map(|step| &step.host)))))
    }
}

/// The stored state, once the lock is held. Another run may have finished between connecting and taking the lock.
fn locked_state<'f>(
    applied: &ClusterFile,
    facts: &'f BTreeMap<HostName, Facts>,
    fleet: &Fleet,
) -> Result<&'f ClusterState, Failure> {
    let state = runner::state::revision::newest(facts).ok_or_else(|| fleet.missing_state_error())?;
    if state.file != applied.text && !model::parse(&state.file).is_ok_and(|it| it.services == applied.cluster.services)
    {
        return Err(Failure::failed(Note::new("restart-outdated")));
    }
    Ok(state)
}

async fn execute(
    session: &Session,
    cluster: &Cluster,
    run: LockedRun,
    plans: &[Plan],
    secrets: ClusterSecrets,
) -> (BTreeMap<String, StepOutcome>, Fleet) {
    let (sender, receiver) = unbounded_channel();
    let execution = run.execute(cluster, plans, secrets, sender, session.cancellation.clone());
    let execution = async { tokio::join!(execution, forward_events(session, receiver)).0 };
    session.phase(Phase::Execute { steps: plans.iter().map(|plan| plan.steps.len()).sum() }, execution).await
}

/// Reports a changed order. The current order is used, because the guard may refuse the previewed one after a change in
/// health.
fn order_change(shown: &[HostName], current: &[HostName]) -> Option<Note> {
    (shown != current).then(|| Note::new("restart-order-changed").with("hosts", comma_separated(current)))
}

async fn forward_events(session: &Session, mut events: UnboundedReceiver<runner::Event>) {
    while let Some(mut event) = events.recv().await {
        if let runner::Event::Ended { outcome: StepOutcome::Failed(note) | StepOutcome::Blocked(note), .. } = &mut event
        {
            *note = restart::reword_for_restart(note);
        }
        session.emit(Event::Step(event));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restart_rejects_unknown_or_unmanaged_services_and_other_hosts() {
        let plain = model::preset(model::Preset::ThreeNode);
        let services = "  services:
    - { name: web, hosts: [node1, node2], run: { unit: web } }
    - { name: theirs, hosts: [node1], ports: [9000] }
";
        let cluster = model::parse(&format!("{plain}{services}")).unwrap();
        for (name, host, expected) in [
            ("web", "node2", None),
            ("web", "node3", Some("restart-other-host")),
            ("web", "node9", Some("restart-other-host")),
            ("wbe", "node1", Some("restart-unknown")),
            ("theirs", "node1", Some("restart-unmanaged")),
        ] {
            let refusal = find_service(&cluster, name, &[host.into()]).err().map(|note| note.code);
            assert_eq!(refusal.as_deref(), expected, "{name} on {host}");
        }
        assert_eq!(find_service(&model::parse(plain).unwrap(), "web", &[]).unwrap_err().code, "restart-no-services");
    }

    #[test]
    fn a_restart_order_that_differs_from_the_preview_is_reported() {
        let hosts = |names: &str| names.split(' ').map(HostName::from).collect::<Vec<_>>();
        for (current, expected) in [
            ("node3 node1 node2", None),
            ("node1 node2 node3", Some("restart-order-changed hosts=node1, node2, node3")),
            ("node2", Some("restart-order-changed hosts=node2")),
        ] {
            let note = order_change(&hosts("node3 node1 node2"), &hosts(current));
            assert_eq!(note.map(|note| note.to_string()).as_deref(), expected);
        }
    }
}
