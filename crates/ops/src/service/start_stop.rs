//! Stops services on all their hosts, for example during a restore, and starts them again.

use std::time::Duration;

use model::{Cluster, Service, Variable};
use planner::health::ClusterReports;
use planner::instances::{Instance, UnitState};
use planner::start_stop::{self, Observed, Waves, has_stopped};
use runner::actions::service::{LockedRun, observe};
use runner::{FACTS_TIMEOUT, Fleet, StepOutcome};
use serde::Serialize;
use ssh::Limits;
use wire::Note;
use wire::state::ClusterSecrets;

use super::{execute, find_service, locked_state};
use crate::cluster_file::{ClusterFile, comma_separated};
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::frontend::Phase;
use crate::preview::{Level, Preview, Question};
use crate::session::Session;

/// How often, and at what interval, the instances are observed until their last processes have exited.
const EXIT_CHECKS: (usize, Duration) = (10, Duration::from_secs(1));

#[derive(Debug, Serialize)]
pub struct Switched {
    pub services: Vec<String>,
    /// The instances of these services afterwards.
    pub instances: Vec<Instance>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Stop,
    Start,
}

/// Succeeds once no instance of these services has a process. They stay stopped until [`start`].
pub async fn stop(session: &Session, file: &ClusterFile, names: &[String]) -> Result<Switched, Failure> {
    switch(session, file, names, Direction::Stop).await
}

/// Succeeds once the instances pass their health checks. Those on unreachable hosts are skipped, and stay stopped.
/// Those behind a network partition are started, but not awaited.
pub async fn start(session: &Session, file: &ClusterFile, names: &[String]) -> Result<Switched, Failure> {
    switch(session, file, names, Direction::Start).await
}

/// The services that receive the credentials of this schema.
pub fn using_schema<'c>(cluster: &'c Cluster, schema: &str) -> Vec<&'c str> {
    use Variable::{DatabasePassword, DatabaseUrl, DatabaseUser};
    let uses_schema = |service: &&Service| {
        let mut variables = service.run.iter().flat_map(model::Run::templates).flat_map(model::Template::variables);
        variables.any(|it| matches!(it, DatabaseUser(of) | DatabasePassword(of) | DatabaseUrl(of) if of == schema))
    };
    cluster.services.iter().filter(uses_schema).map(|service| service.name.as_str()).collect()
}

async fn switch(
    session: &Session,
    file: &ClusterFile,
    names: &[String],
    direction: Direction,
) -> Result<Switched, Failure> {
    let (applied, fleet) = session.connect_applied(file, RequiredHosts::AllHosts, Limits::default()).await?;
    let services = find_services(&applied.cluster, names).map_err(Failure::input)?;
    session.phase(Phase::Run, Request { session, applied: &applied, services, direction }.run(fleet)).await
}

fn find_services<'c>(cluster: &'c Cluster, names: &[String]) -> Result<Vec<&'c Service>, Note> {
    let mut services = Vec::new();
    for name in names {
        let service = find_service(cluster, name, &[])?;
        if !services.contains(&service) {
            services.push(service);
        }
    }
    if services.is_empty() { Err(Note::new("service-switch-no-names")) } else { Ok(services) }
}

struct Request<'a> {
    session: &'a Session,
    applied: &'a ClusterFile,
    services: Vec<&'a Service>,
    direction: Direction,
}

impl Request<'_> {
    async fn run(&self, fleet: Fleet) -> Result<Switched, Failure> {
        let (session, cluster) = (self.session, &self.applied.cluster);
        let mut run = LockedRun::begin(cluster, fleet, &self.applied.directory, session.settings.lock_holder()).await?;
        let (waves, secrets) = match self.confirmed_plan(&mut run.fleet).await {
            Ok(planned) => planned,
            Err(failure) => {
                run.release().await;
                return Err(failure);
            }
        };
        let (outcomes, mut fleet) = execute(session, cluster, run, &waves, secrets).await;
        let mut steps = waves.iter().flat_map(|plan| &plan.steps);
        if let Some(step) = steps.find(|step| !matches!(outcomes.get(&step.id), Some(StepOutcome::Done { .. }))) {
            return Err(Failure::incomplete(session.is_cancelled(), self.incomplete_note(step.host.as_str())));
        }
        Ok(Switched { services: self.names(), instances: self.verified_instances(&mut fleet).await? })
    }

    fn names(&self) -> Vec<String> {
        self.services.iter().map(|service| service.name.clone()).collect()
    }

    fn is_selected(&self, instance: &Instance) -> bool {
        self.services.iter().any(|service| service.name == instance.service)
    }

    async fn confirmed_plan(&self, fleet: &mut Fleet) -> Result<(Waves, ClusterSecrets), Failure> {
        let (_, _, preview) = self.plan(fleet).await?;
        let question = match self.direction {
            Direction::Stop => Question::StopServices(self.names().join(", ")),
            Direction::Start => Question::StartServices(self.names().join(", ")),
        };
        self.session.confirm(&preview, question, Note::new("service-switch-declined")).await?;
        // Confirmation can take a long time, and a singleton may have failed over meanwhile.
        self.plan(fleet).await.map(|(waves, secrets, _)| (waves, secrets))
    }

    async fn plan(&self, fleet: &mut Fleet) -> Result<(Waves, ClusterSecrets, Preview), Failure> {
        let cluster = &self.applied.cluster;
        let found = observe(cluster, fleet, FACTS_TIMEOUT).await;
        let secrets = locked_state(self.applied, &found.facts, fleet)?.secrets.clone();
        let seen = ClusterReports { cluster, reports: &found.reports, absent: &found.absent, overlap: None };
        let observed = Observed { seen, facts: &found.facts, instances: &found.instances };
        let mut preview = Preview::default();
        for service in &self.services {
            let (level, note) = match self.direction {
                Direction::Stop => (Level::Caution, Note::new("service-stop-preview")),
                Direction::Start => (Level::Info, Note::new("service-start-preview")),
            };
            preview.add(level, note.with("service", &service.name).with("hosts", comma_separated(service.hosts())));
        }
        let waves = match self.direction {
            Direction::Stop => start_stop::stop(observed, &self.services)?,
            Direction::Start => {
                preview.add_cautions(found.instances.iter().filter(|it| self.is_selected(it)).filter_map(skip_note));
                let isolated = seen.isolated_hosts();
                let caution =
                    Note::new("service-start-isolated").with("hosts", comma_separated(isolated.iter().copied()));
                preview.add_cautions((!isolated.is_empty()).then_some(caution));
                start_stop::start(observed, &self.services)
            }
        };
        Ok((waves, secrets, preview))
    }

    /// A packaged unit can leave processes behind, so a completed stop is confirmed with the instances' probes.
    async fn verified_instances(&self, fleet: &mut Fleet) -> Result<Vec<Instance>, Failure> {
        let (mut remaining, interval) = EXIT_CHECKS;
        loop {
            let mut instances = observe(&self.applied.cluster, fleet, FACTS_TIMEOUT).await.instances;
            instances.retain(|instance| self.is_selected(instance));
            let unstarted = |service: &&&Service| {
                instances.iter().filter(|it| it.service == service.name).all(|it| skip_note(it).is_some())
            };
            match (self.direction, instances.iter().find(|instance| !has_stopped(instance))) {
                (Direction::Stop, Some(running)) if remaining == 0 => {
                    let note = Note::new("service-stop-unconfirmed").with("service", &running.service);
                    return Err(Failure::failed(note.with("host", &running.host)));
                }
                (Direction::Stop, Some(_)) => remaining -= 1,
                (Direction::Stop, None) => return Ok(instances),
                (Direction::Start, _) => {
                    let Some(service) = self.services.iter().find(unstarted) else { return Ok(instances) };
                    return Err(Failure::failed(Note::new("service-start-nowhere").with("service", &service.name)));
                }
            }
            self.session.cancellable(tokio::time::sleep(interval)).await?;
        }
    }

    fn incomplete_note(&self, host: &str) -> Note {
        let note = match self.direction {
            Direction::Stop => Note::new("service-stop-incomplete"),
            Direction::Start => Note::new("service-start-incomplete"),
        };
        note.with("host", host).with("services", self.names().join(" "))
    }
}

/// Why `start` leaves an instance out.
fn skip_note(instance: &Instance) -> Option<Note> {
    let note = match instance.state {
        UnitState::Unknown => Note::new("service-start-skips-unreachable"),
        UnitState::NotDeployed => Note::new("service-start-skips-undeployed"),
        _ => return None,
    };
    Some(note.with("service", &instance.service).with("host", &instance.host))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster() -> Cluster {
        let services = r#"  services:
    - { name: web, hosts: [node1], run: { unit: web, env: { URL: "{{ database.platform.url }}" } } }
    - { name: jobs, hosts: [node1], run: { unit: jobs, files: { /etc/jobs: "{{ database.platform.user }}" } } }
    - { name: cache, hosts: [node1], run: { unit: cache, env: { HOST: "{{ database.host }}" } } }
    - { name: theirs, hosts: [node1], ports: [9000] }
"#;
        model::parse(&format!("{}{services}", model::preset(model::Preset::ThreeNode))).unwrap()
    }

    #[test]
    fn a_service_uses_a_schema_if_it_receives_its_credentials() {
        assert_eq!(using_schema(&cluster(), "platform"), ["web", "jobs"]);
        assert!(using_schema(&cluster(), "other").is_empty());
    }

    #[test]
    fn every_name_must_be_a_managed_service_and_counts_once() {
        let cluster = cluster();
        for (names, expected) in [
            ("jobs web jobs", Ok(2)),
            ("web wbe", Err("restart-unknown")),
            ("web theirs", Err("restart-unmanaged")),
            ("", Err("service-switch-no-names")),
        ] {
            let found = find_services(&cluster, &Vec::from_iter(names.split_whitespace().map(str::to_owned)));
            assert_eq!(found.as_ref().map(Vec::len).map_err(|note| note.code.as_str()), expected, "{names}");
        }
    }
}
