//! Runs trials: waits for a steady state, saves the prediction, starts the clients, injects the fault, observes,
//! reverts it, and checks for leftovers.
//!
//! The decisions are in modules without I/O: [`crate::trial`], [`crate::prediction`], [`crate::verdict`] and
//! [`crate::checker`]. This module contains the timing and the effects on hosts.

mod health_wait;
mod inject;
mod observe;
mod recovery;
mod unreachable;
mod vip_holders;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use components::Capability;
use model::{Cluster, HostName};
use planner::health::{Health, State};
use recovery::RecoveryChecks;
use runner::Fleet;
use time::OffsetDateTime;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;
use vip_holders::HolderSampler;
use wire::{Note, code};

use crate::checker;
use crate::prediction::{Expected, Prediction};
use crate::report::{Hold, NotTested, Outcome, Report, Settings, TrialReport};
use crate::trial::ALWAYS_EXERCISED;
use crate::verdict::Observation;
use crate::workload::{Pace, Platform, Targets, Workload, WorkloadData};

/// Connects to the hosts. A drill reconnects before each trial, because faults break connections.
pub trait Hosts {
    /// # Errors
    /// If no connection can be established.
    fn connect(&self) -> Result<Fleet, Note>;
}

/// A progress event of a drill.
#[derive(Clone, Debug, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub enum ProgressEvent {
    /// Trial `number` of `of` starts.
    Begins {
        number: usize,
        of: usize,
        name: String,
    },
    /// The trial waits up to `seconds` for these hosts, capabilities or components to become healthy.
    AwaitingHealth {
        what: String,
        seconds: u64,
    },
    /// All capabilities serve, and the fault is about to be injected.
    Steady,
    /// The fault was injected.
    Broken,
    /// The fault was reverted.
    Undone,
    /// The hosts are overloaded, so the clients send fewer requests until the cluster has recovered.
    SlowedDown,
    /// The cluster has recovered.
    Whole,
    Ended {
        trial: Box<TrialReport>,
    },
}

/// Runs the trials of a drill.
pub struct Conductor<'a> {
    pub cluster: &'a Cluster,
    pub hosts: &'a dyn Hosts,
    /// Drives the connections. The drill blocks on this runtime, so it must not run in one of the runtime's tasks.
    pub runtime: Handle,
    /// Set if the hosts are test hosts on this machine.
    pub lab: Option<Box<dyn crate::Lab>>,
    pub settings: Settings,
    pub pace: Pace,
    /// The output directory for the predictions, histories and report.
    pub directory: PathBuf,
    /// The name of the run lock's holder, shown to other operators.
    pub lock_holder: String,
    /// No trial starts after this time. The remaining trials are not reported as untested.
    pub until: Option<Instant>,
    /// Stops the drill, after reverting the current fault.
    pub stop: CancellationToken,
    pub on_progress: Box<dyn Fn(ProgressEvent) + 'a>,
}

/// The timeout of quick requests to a host.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// An undo may wait for a database's state transfer.
const UNDO_TIMEOUT: Duration = Duration::from_secs(180);
/// How late a write that was in flight to a partitioned host may still arrive after the host has recovered.
const LATE_WRITE_LIMIT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long all capabilities must have served before a fault is injected.
const MIN_STEADY_DURATION: Duration = Duration::from_secs(2);
const STEADY_TIMEOUT: Duration = Duration::from_secs(60);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// A capability counts as unavailable after this long without a successful operation.
const OUTAGE_THRESHOLD: Duration = Duration::from_secs(1);
/// The outage threshold of the platform, whose logins take seconds on a busy host.
const LOGIN_OUTAGE_THRESHOLD: Duration = Duration::from_secs(10);
/// A stall that starts this shortly before the evaluation window counts as one inside it.
const STALL_LOOKBACK_US: u64 = 3_000_000;
/// How long the clients keep running after the recovery.
const COOL_DOWN: Duration = Duration::from_secs(2);
const RECONNECT_PAUSE: Duration = Duration::from_millis(1500);

impl Conductor<'_> {
    /// Runs all trials in order, once per round.
    pub fn drill(mut self, predictions: Vec<Prediction>, not_tested: Vec<NotTested>) -> Report {
        let now = OffsetDateTime::now_utc();
        let started = now.replace_nanosecond(0).unwrap_or(now);
        let mut report = Report {
            cluster: self.cluster.name.clone(),
            program: env!("CARGO_PKG_VERSION").to_owned(),
            started: started.format(&time::format_description::well_known::Rfc3339).unwrap_or_default(),
            settings: self.settings,
            versions: self.versions(),
            trials: Vec::new(),
            not_tested,
        };
        let total = predictions.len() * self.settings.rounds;
        'all: for round in 1..=self.settings.rounds {
            for prediction in &predictions {
                let number = report.trials.len() + 1;
                if self.is_stopped() || self.until.is_some_and(|end| Instant::now() >= end) {
                    break 'all;
                }
                (self.on_progress)(ProgressEvent::Begins { number, of: total, name: prediction.trial.name.clone() });
                let trial = self.trial(number, round, prediction.clone(), &mut report.not_tested);
                (self.on_progress)(ProgressEvent::Ended { trial: Box::new(trial.clone()) });
                // Inject no more faults into a cluster that has not recovered.
                let has_recovered = trial.observation.as_ref().is_some_and(|o| o.whole_after_ms.is_some());
                report.trials.push(trial);
                if !has_recovered {
                    break 'all;
                }
            }
        }
        if self.until.is_some_and(|end| Instant::now() >= end) {
            return report;
        }
        let done = report.trials.len();
        let remaining = (0..total).skip(done).map(|n| &predictions[n % predictions.len().max(1)]);
        report.not_tested.extend(remaining.map(|p| NotTested {
            what: p.trial.name.clone(),
            why: Note::new(if self.is_stopped() { "drill-stopped" } else { "drill-ended-early" }),
        }));
        report
    }

    fn is_stopped(&self) -> bool {
        self.stop.is_cancelled()
    }

    fn versions(&self) -> BTreeMap<String, Vec<String>> {
        let Ok(mut fleet) = self.hosts.connect() else { return Default::default() };
        let seen = self
            .runtime
            .block_on(runner::observe::facts::collect(self.cluster, &mut fleet, REQUEST_TIMEOUT, |_| vec![]))
            .facts;
        // The engines are the packages that the plan would install.
        let mut engines: BTreeMap<HostName, Vec<String>> = BTreeMap::new();
        for part in planner::desired::parts(self.cluster, &seen, None, planner::desired::EngineSource::Packages) {
            let packages = part.resources.into_iter().filter_map(|r| match r {
                wire::Resource::Package { name, .. } => Some(name),
                _ => None,
            });
            engines.entry(part.host).or_default().extend(packages);
        }
        let package_queries =
            |host: &model::Host| engines.get(&host.name).cloned().map(wire::FactQuery::Packages).into_iter().collect();
        let seen = self
            .runtime
            .block_on(runner::observe::facts::collect(self.cluster, &mut fleet, REQUEST_TIMEOUT, package_queries))
            .facts;
        seen.iter().map(|(host, facts)| (host.to_string(), versions_of(facts))).collect()
    }

    fn trial(
        &mut self,
        number: usize,
        round: usize,
        prediction: Prediction,
        not_tested: &mut Vec<NotTested>,
    ) -> TrialReport {
        let mut report = TrialReport {
            round,
            prediction,
            outcome: Outcome::Passed,
            observation: None,
            differences: vec![],
            timeline: Default::default(),
        };
        match self.run_fault(number, &mut report.prediction, not_tested) {
            Ok((observation, timeline, hold)) => {
                report.timeline = timeline;
                report.judge(observation, hold);
            }
            Err(note) => report.outcome = Outcome::NotRun(note),
        }
        report
    }

    /// Runs one trial, from steady state to steady state.
    fn run_fault(
        &mut self,
        number: usize,
        prediction: &mut Prediction,
        not_tested: &mut Vec<NotTested>,
    ) -> Result<(Observation, crate::report::Timeline, Hold), Note> {
        let mut fleet = self.connect_all()?;
        let facts = self
            .runtime
            .block_on(runner::observe::facts::collect(self.cluster, &mut fleet, REQUEST_TIMEOUT, |_| vec![]))
            .facts;
        let (holder, run) = (self.lock_holder.clone(), format!("drill-{}-{number}", std::process::id()));
        let run_lock = self.runtime.block_on(runner::state::lock::RunLockGuard::take(
            self.cluster,
            &fleet,
            &facts,
            holder,
            run,
        ))?;
        let hosts = self.await_healthy(&mut fleet)?.hosts;
        prediction
            .narrow(self.cluster, |host, role| hosts.iter().any(|it| it.host == *host && it.leads.contains(role)));
        // Save the prediction before injecting anything. The rules are not evaluated again.
        self.save(&format!("{number}-prediction.json"), &serde_json::to_vec_pretty(prediction).unwrap_or_default())?;

        let secrets = self
            .runtime
            .block_on(runner::observe::health::stored_secrets(&mut fleet))
            .map_err(|e| Note::new("drill-no-clients").with("error", e))?;
        let no_clients = |e: crate::workload::Error| Note::new("drill-no-clients").with("error", e);
        let resolve = |name: &str| net::web::resolve(name, 0).first().map(|found| found.ip());
        let mut targets =
            Targets::from_cluster(self.cluster, &secrets, OffsetDateTime::now_utc(), resolve).map_err(no_clients)?;
        unreachable::omit_clients(&mut targets, not_tested, unreachable::closed_ports);
        unreachable::omit_platform(&mut targets, not_tested, Platform::try_login);
        // Do not retry the pods in later trials: each attempt would wait for their start timeout.
        if not_tested.iter().any(|it| it.why.code == code::DRILL_NO_PODS) {
            targets.omit_pods();
        }
        let name = format!("d{}-{number}", OffsetDateTime::now_utc().unix_timestamp());
        let workload_data = WorkloadData::new(&name, &targets).map_err(no_clients)?;
        let workload = match Workload::start(&name, &targets, &self.pace) {
            Ok(workload) => workload,
            Err(error) => {
                let _ = workload_data.clean_up();
                return Err(no_clients(error));
            }
        };
        if let Some(error) = workload.pods_error() {
            let what = Capability::Workloads.id().to_owned();
            not_tested.push(NotTested { what, why: Note::new(code::DRILL_NO_PODS).with("error", error) });
            targets.omit_pods();
        }
        let holders = HolderSampler::start(&self.runtime, self.cluster, &fleet, workload.now());
        let capabilities = exercised_capabilities(&targets);
        let injection = self.warm_up(&workload, &capabilities).and_then(|()| {
            (self.on_progress)(ProgressEvent::Steady);
            workload.mark("inject");
            self.inject(&fleet, &prediction.trial, run_lock.token, &name)
        });
        let active_faults = match injection {
            Ok(active_faults) => active_faults,
            Err(note) => {
                let _ = workload.stop();
                let _ = workload_data.clean_up();
                self.runtime.block_on(run_lock.release());
                return Err(note);
            }
        };
        (self.on_progress)(ProgressEvent::Broken);
        let injected = workload.now();
        let (window_start, hold) = self.hold_fault(&workload, prediction, &capabilities, injected);

        workload.mark("undo");
        let undone = workload.now();
        let mut leftovers = self.undo(&fleet, active_faults);
        (self.on_progress)(ProgressEvent::Undone);
        let recovery = self.await_recovery(&holders, &workload);
        if recovery.is_ok() {
            workload.mark("whole");
            (self.on_progress)(ProgressEvent::Whole);
            workload.resume_pace();
            std::thread::sleep(COOL_DOWN);
        }
        let sampled = holders.stop();
        let stopped = workload.stop();
        let is_complete = stopped.is_ok();
        let history = stopped.unwrap_or_else(|incomplete| *incomplete.0);
        let copies = workload_data.read_back();
        leftovers.extend(self.leftovers(&workload_data));
        // Release the lock even if the cluster has not recovered.
        self.runtime.block_on(run_lock.release());

        let mut saved = Vec::new();
        let _ = history.save(&mut saved);
        self.save(&format!("{number}-history.jsonl"), &saved)?;
        let findings = checker::check(&history, Some(&copies));
        self.save(&format!("{number}-findings.json"), &serde_json::to_vec_pretty(&findings).unwrap_or_default())?;
        if !is_complete {
            let left = if leftovers.is_empty() { "none".to_owned() } else { leftovers.join(", ") };
            return Err(Note::new("drill-client-panicked").with("left", left));
        }
        let times = observe::TrialTimes { injected, window_start, reverted: undone };
        let observation = Observation {
            capabilities: observe::capability_observations(&history, &findings, &capabilities, &times),
            data: observe::data_observation(&history, &findings),
            holders: sampled.observation(&times),
            whole_after_ms: recovery.as_ref().ok().map(|w| u64::try_from(w.as_millis()).unwrap_or(u64::MAX)),
            not_well: recovery.err().unwrap_or_default(),
            residue: leftovers,
        };
        Ok((observation, observe::timeline(&history, &capabilities), hold))
    }

    /// Retries until all hosts are connected or the time is up. Otherwise, a briefly busy host would stay missing.
    fn connect_all(&self) -> Result<Fleet, Note> {
        let deadline = Instant::now() + CONNECT_TIMEOUT;
        loop {
            let fleet = self.hosts.connect()?;
            if fleet.absent.is_empty() || Instant::now() >= deadline || self.is_stopped() {
                return Ok(fleet);
            }
            std::thread::sleep(Duration::from_secs(1));
        }
    }

    fn await_healthy(&self, fleet: &mut Fleet) -> Result<Health, Note> {
        let deadline = Instant::now() + STEADY_TIMEOUT;
        let check = || {
            let health = self.runtime.block_on(runner::observe::health::status(self.cluster, fleet, REQUEST_TIMEOUT));
            if health.state == State::Healthy { Ok(health) } else { Err(unhealthy_summary(&health)) }
        };
        let gives_up = || Instant::now() >= deadline || self.is_stopped();
        let announce =
            |what| (self.on_progress)(ProgressEvent::AwaitingHealth { what, seconds: STEADY_TIMEOUT.as_secs() });
        health_wait::poll(check, gives_up, announce, Duration::from_secs(1))
            .map_err(|what| Note::new("drill-not-steady").with("what", what))
    }

    /// Waits until every capability has served for [`MIN_STEADY_DURATION`].
    fn warm_up(&self, workload: &Workload, capabilities: &[Capability]) -> Result<(), Note> {
        let deadline = Instant::now() + STEADY_TIMEOUT;
        let mut since = Instant::now();
        while since.elapsed() < MIN_STEADY_DURATION {
            if let Some(unavailable) = capabilities.iter().find(|c| !workload.serves(**c, outage_threshold(**c))) {
                if Instant::now() >= deadline {
                    return Err(Note::new("drill-not-served").with("capability", unavailable.id()));
                }
                since = Instant::now();
            }
            if self.is_stopped() {
                return Err(Note::new(code::DRILL_STOPPED));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Keeps the fault in place. Returns the start of the evaluation window on the clients' clock.
    ///
    /// If a serving capability fails an operation in that window, the evaluation is repeated once in a second window. A
    /// briefly busy client or host should not fail the trial, and a real outage shows again.
    fn hold_fault(
        &self,
        workload: &Workload,
        prediction: &Prediction,
        capabilities: &[Capability],
        injected: u64,
    ) -> (u64, Hold) {
        let mut window_start = injected + self.settings.hold_ms.saturating_sub(self.settings.window_ms) * 1000;
        let mut end = injected + self.settings.hold_ms * 1000;
        let mut may_repeat = true;
        let must_serve = |c: &Capability| {
            prediction.capabilities.iter().any(|p| p.capability == *c && p.expected == Expected::Serves)
        };
        loop {
            let now = workload.now();
            // An unpredicted outage decides the trial, so end the fault early.
            let since = window_start.saturating_sub(STALL_LOOKBACK_US).max(injected);
            let is_unavailable =
                |c: Capability| !workload.serves(c, Duration::from_micros(now - since).max(outage_threshold(c)));
            let has_unpredicted_outage =
                now > window_start + 1_000_000 && capabilities.iter().any(|c| must_serve(c) && is_unavailable(*c));
            if now >= end && !has_unpredicted_outage && may_repeat {
                may_repeat = false;
                let history = workload.snapshot();
                if capabilities
                    .iter()
                    .any(|c| must_serve(c) && observe::failed_after_serving(&history, *c, since, window_start..end))
                {
                    window_start = end;
                    end += self.settings.window_ms * 1000;
                    continue;
                }
            }
            let is_decided = now >= end || has_unpredicted_outage;
            if is_decided || self.is_stopped() {
                let hold = if is_decided { Hold::Complete } else { Hold::Interrupted };
                return (window_start.min(now.saturating_sub(1_000_000)), hold);
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// Waits until the cluster is healthy. Returns how long that took, or the remaining problems. Reconnects only while
    /// a host is missing, because SSH logins load the recovering hosts and fill their logs.
    fn await_recovery(&self, holders: &HolderSampler, workload: &Workload) -> Result<Duration, Vec<(String, Note)>> {
        let recovery_start = Instant::now();
        let mut checks = RecoveryChecks::new(Duration::from_millis(self.settings.recovery_timeout_ms));
        let mut connected = None;
        loop {
            let is_last = checks.is_last(recovery_start.elapsed());
            let mut fleet = match connected.take().map_or_else(|| self.hosts.connect(), Ok) {
                Ok(fleet) => fleet,
                Err(note) if is_last => return Err(vec![(String::new(), note)]),
                Err(_) => {
                    std::thread::sleep(RECONNECT_PAUSE);
                    continue;
                }
            };
            holders.sample_once(&self.runtime, self.cluster, &fleet);
            let started = recovery_start.elapsed();
            if is_last || (fleet.absent.is_empty() && checks.is_due(started)) {
                let health =
                    self.runtime.block_on(runner::observe::health::status(self.cluster, &mut fleet, REQUEST_TIMEOUT));
                if health.state == State::Healthy {
                    return Ok(recovery_start.elapsed());
                }
                let problems = health_problems(&health);
                if is_last {
                    return Err(problems);
                }
                if recovery::is_overloaded(recovery_start.elapsed(), &problems) && workload.slow_down() {
                    (self.on_progress)(ProgressEvent::SlowedDown);
                }
                checks.record(started, recovery_start.elapsed());
            }
            connected = fleet.absent.is_empty().then_some(fleet);
            std::thread::sleep(if connected.is_some() { Duration::from_millis(500) } else { RECONNECT_PAUSE });
        }
    }

    /// The drill's leftovers in the database, in etcd, on the hosts and in the lab.
    fn leftovers(&self, workload_data: &WorkloadData) -> Vec<String> {
        let mut leftovers = workload_data.clean_up_and_verify(LATE_WRITE_LIMIT);
        match self.hosts.connect() {
            Ok(mut fleet) => {
                let answers = self
                    .runtime
                    .block_on(fleet.call_all(REQUEST_TIMEOUT, |_| Some(runner::connection::call::residue())));
                for (host, answer) in answers {
                    match answer {
                        Ok(notes) => leftovers.extend(notes.iter().map(|n| format!("{host}: {n}"))),
                        Err(note) => leftovers.push(format!("{host}: {note}")),
                    }
                }
                leftovers.extend(fleet.absent.iter().map(|(host, note)| format!("{host}: {note}")));
            }
            Err(note) => leftovers.push(note.to_string()),
        }
        leftovers.extend(self.lab.iter().flat_map(|lab| lab.scheduled_undos()));
        leftovers
    }

    fn save(&self, name: &str, bytes: &[u8]) -> Result<(), Note> {
        let path: &Path = &self.directory.join(name);
        runner::state::journal::write_private(path, bytes)
            .map_err(|e| Note::new("file-unwritable").with("path", path.display()).with("error", e))
    }
}

fn versions_of(facts: &wire::Facts) -> Vec<String> {
    let mut versions = vec![format!("{} {}", facts.os, facts.os_version), format!("Linux {}", facts.kernel)];
    for fact in facts.answers.values() {
        if let wire::Fact::Packages(packages) = fact {
            versions.extend(packages.iter().map(|(name, version)| format!("{name} {version}")));
        }
    }
    versions
}

fn outage_threshold(capability: Capability) -> Duration {
    if capability == Capability::Platform { LOGIN_OUTAGE_THRESHOLD } else { OUTAGE_THRESHOLD }
}

/// The capabilities that the clients use.
fn exercised_capabilities(targets: &Targets) -> Vec<Capability> {
    let has_target = |c: &Capability| match c {
        Capability::Database => targets.database.is_some(),
        Capability::Coordination => targets.coordination.is_some(),
        Capability::Ingress => targets.ingress.is_some(),
        _ => false,
    };
    let storage = (!targets.storage.is_empty()).then_some(Capability::Storage);
    let additional = storage.into_iter().chain(targets.bootstrap.as_ref().map(|_| Capability::Artifacts));
    let additional = additional.chain(targets.kubernetes.as_ref().map(|_| Capability::Control));
    let additional =
        additional.chain(targets.kubernetes.iter().filter(|it| !it.workers.is_empty()).map(|_| Capability::Workloads));
    let additional = additional.chain(targets.platform.as_ref().map(|_| Capability::Platform));
    ALWAYS_EXERCISED
        .into_iter()
        .filter(has_target)
        .chain(targets.service.iter().map(|(capability, _)| *capability))
        .chain(additional)
        .collect()
}

/// The names of the unhealthy hosts and capabilities, or else of the components with problems.
fn unhealthy_summary(health: &Health) -> String {
    let hosts = health.hosts.iter().filter(|h| h.state != State::Healthy).map(|h| h.host.to_string());
    let capabilities =
        health.capabilities.iter().filter(|c| c.state != State::Healthy).map(|c| c.capability.id().to_owned());
    let components = health.components.iter().filter(|c| !c.notes.is_empty()).map(|c| c.component.clone());
    let named: Vec<_> = hosts.chain(capabilities).collect();
    let named = if named.is_empty() { components.collect() } else { named };
    if named.is_empty() { "none".to_owned() } else { named.join(", ") }
}

/// All health problems, each with its location.
fn health_problems(health: &Health) -> Vec<(String, Note)> {
    let hosts = health.hosts.iter().flat_map(|h| h.notes.iter().map(|note| (h.host.to_string(), note.clone())));
    let services = health
        .components
        .iter()
        .flat_map(|c| c.notes.iter().map(|(host, note)| (format!("{} {host}", c.component), note.clone())));
    let capabilities = health
        .capabilities
        .iter()
        .flat_map(|c| c.notes.iter().map(|note| (c.capability.id().to_owned(), note.clone())));
    hosts.chain(services).chain(capabilities).collect()
}

fn is_connected(fleet: &Fleet, host: &HostName) -> bool {
    fleet.links.contains_key(host)
}
