//! Injects faults into the running cluster, and compares their effects with the predictions.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use drill::conduct::{Conductor, Hosts};
use drill::workload::Pace;
use drill::{AllowedMethods, NotTested, Prediction, Report, Settings, Trial};
use model::Cluster;
use runner::Fleet;
use runner::state::journal::write_private;
use serde::Serialize;
use time::OffsetDateTime;
use tokio::runtime::Handle;
use wire::Note;

use crate::cluster_file::ClusterFile;
use crate::connect::require_may_change;
use crate::failure::{Failure, Reason};
use crate::frontend::{Event, Phase};
use crate::preview::{Preview, Question, Section};
use crate::session::Session;

/// The final period of a fault, in which a capability's availability is evaluated.
const EVALUATION_WINDOW_MS: u64 = 5000;
/// The default duration of a partial fault, which is detected only after it has recurred.
const PARTIAL_HOLD_S: u64 = 30;
/// The time for the cluster to recover, which may include a state transfer of the database.
const RECOVERY_TIMEOUT_MS: u64 = 180_000;
/// The delay after a fault's planned end at which hosts and supervisors revert it automatically.
const AUTO_REVERT_DELAY_MS: u64 = 30_000;

/// The faults to inject.
#[derive(Clone, Debug)]
pub enum Trials {
    /// Every combination of up to `order` faults.
    All { order: usize, hosts_only: bool },
    /// Fault specifications such as `stop etcd node1`.
    Named(Vec<String>),
    /// Random faults for this long.
    Soak { minutes: u32, seed: u64 },
    /// Trials with predictions that were saved earlier.
    Saved(Vec<Prediction>),
}

pub struct DrillOptions {
    pub trials: Trials,
    pub rounds: usize,
    /// Include trials that are predicted to cause an outage.
    pub allow_outage: bool,
    /// Include resets of hosts.
    pub allow_host_reset: bool,
    /// The lab that runs the hosts, if any. It injects faults from outside the hosts.
    pub lab: Option<Box<dyn drill::Lab>>,
    /// The duration of each fault.
    pub hold_s: Option<u64>,
    /// The shortest time between two requests of a client.
    pub interval: Duration,
}

impl DrillOptions {
    pub const DEFAULT_INTERVAL_MS: u64 = 20;

    /// One round, without outages, resets or a lab.
    pub fn new(trials: Trials) -> Self {
        let interval = Duration::from_millis(Self::DEFAULT_INTERVAL_MS);
        Self { trials, rounds: 1, allow_outage: false, allow_host_reset: false, lab: None, hold_s: None, interval }
    }
}

#[derive(Debug, Serialize)]
pub struct DrillOutcome {
    pub report: Report,
    /// Contains the predictions, the clients' histories and `report.json`.
    pub directory: PathBuf,
    /// The drill has not passed only because the operator stopped it.
    #[serde(skip)]
    pub interrupted: bool,
}

pub async fn drill(session: &Session, file: &ClusterFile, options: DrillOptions) -> Result<DrillOutcome, Failure> {
    // Failovers must finish before the evaluation window.
    let has_slow_failover = file.cluster.glusterfs().is_some()
        || file.cluster.nfs_server().is_some()
        || components::registry::name_servers(&file.cluster).is_some();
    // The platform's requests reach a lost node until Kubernetes has noticed it.
    let kubernetes = file.cluster.kubernetes.as_ref().filter(|it| it.install.is_some());
    let platform_hold_s =
        kubernetes.map(|it| it.failover_s.unwrap_or_default().max(model::Kubernetes::DEFAULT_FAILOVER_S));
    let hold_s = options.hold_s.or(platform_hold_s).unwrap_or(if has_slow_failover { 20 } else { 15 });
    let (predictions, not_tested) = predict(&file.cluster, &options, hold_s)?;
    let is_partial = predictions.iter().any(|prediction| prediction.trial.is_partial());
    let hold_s = options.hold_s.unwrap_or(if is_partial { PARTIAL_HOLD_S.max(hold_s) } else { hold_s });
    let trials = Section::Trials { predictions: predictions.clone(), not_tested: not_tested.clone() };
    let preview = Preview { sections: vec![trials] };
    if predictions.is_empty() {
        session.emit(Event::Preview(&preview));
        return Err(Failure::input(Note::new("drill-nothing")));
    }
    session.confirm(&preview, Question::InjectFaults, Note::new("drill-declined")).await?;
    session.require_applied(file).await?;
    let mut fleet = session.connect(file).await?;
    require_may_change(&mut fleet).await?;
    runner::actions::pause::require_failover(&file.cluster, &fleet).await?;
    drop(fleet);

    let directory = file.directory.join("drills").join(OffsetDateTime::now_utc().unix_timestamp().to_string());
    write_private(&directory.join("predictions.json"), &serde_json::to_vec_pretty(&predictions).unwrap_or_default())?;
    let hosts = Connector { session: session.clone(), file: file.clone(), runtime: Handle::current() };
    let (hold_ms, output_directory) = (hold_s * 1000, directory.clone());
    // The conductor blocks while it injects the faults and runs the client threads.
    let conduct = move || {
        let (evaluation_ms, undo_after_ms) = (EVALUATION_WINDOW_MS.min(hold_ms / 2), hold_ms + AUTO_REVERT_DELAY_MS);
        let conductor = Conductor {
            cluster: &hosts.file.cluster,
            hosts: &hosts,
            runtime: hosts.runtime.clone(),
            lab: options.lab,
            settings: Settings {
                rounds: options.rounds,
                hold_ms,
                window_ms: evaluation_ms,
                recovery_timeout_ms: RECOVERY_TIMEOUT_MS,
                undo_after_ms,
            },
            pace: Pace::at_most_every(options.interval),
            directory: output_directory,
            lock_holder: hosts.session.settings.lock_holder(),
            until: match options.trials {
                Trials::Soak { minutes, .. } => Some(Instant::now() + Duration::from_secs(u64::from(minutes) * 60)),
                _ => None,
            },
            stop: hosts.session.cancellation.clone(),
            on_progress: Box::new(|event| hosts.session.emit(Event::Drill(&event))),
        };
        conductor.drill(predictions, not_tested)
    };
    let report = session.phase(Phase::Drill, async { tokio::task::spawn_blocking(conduct).await }).await;
    let report = report.map_err(|error| Failure::failed(error.to_string()))?;
    write_private(&directory.join("report.json"), &serde_json::to_vec_pretty(&report).unwrap_or_default())?;
    let has_failed = report.trials.iter().any(|trial| trial.outcome == drill::Outcome::Failed);
    let interrupted = session.is_cancelled() && !report.passed() && !has_failed;
    Ok(DrillOutcome { report, directory, interrupted })
}

/// The trials to run, and those that are omitted because they are predicted to cause an outage.
fn predict(
    cluster: &Cluster,
    options: &DrillOptions,
    hold_s: u64,
) -> Result<(Vec<Prediction>, Vec<NotTested>), Failure> {
    let (methods, rules) = (
        AllowedMethods { lab: options.lab.is_some(), power: options.allow_host_reset },
        components::capabilities(cluster),
    );
    let predict =
        |trials: Vec<Trial>| trials.into_iter().map(|trial| Prediction::new(cluster, &rules, trial)).collect();
    let all: Vec<_> = match &options.trials {
        Trials::Saved(predictions) => predictions.clone(),
        Trials::All { order, hosts_only } => predict(drill::trials(cluster, *order, !hosts_only, methods)),
        Trials::Named(faults) => {
            let trials = faults.iter().map(|fault| drill::parse(fault, cluster, methods)).collect::<Result<_, _>>();
            predict(trials.map_err(|error| Failure::input(error.to_string()))?)
        }
        Trials::Soak { minutes, seed } => {
            // An upper bound: each trial takes at least as long as its fault.
            let count = usize::try_from(u64::from(*minutes) * 60 / hold_s).unwrap_or(0) + 1;
            predict(drill::soak(cluster, *seed, count, methods))
        }
    };
    let is_allowed =
        |it: &Prediction| options.allow_outage || (!it.expects_loss() && it.lost_services(cluster).is_empty());
    let (allowed, omitted): (Vec<_>, Vec<_>) = all.into_iter().partition(is_allowed);
    let why = |it: &Prediction| match it.expects_loss() {
        true => Note::new("drill-expects-loss"),
        false => Note::new("drill-loses-services").with("services", it.lost_services(cluster).join(", ")),
    };
    Ok((allowed, omitted.into_iter().map(|it| NotTested { why: why(&it), what: it.trial.name }).collect()))
}

/// Trials break SSH connections, so the conductor reconnects before each one.
struct Connector {
    session: Session,
    file: ClusterFile,
    runtime: Handle,
}

impl Hosts for Connector {
    fn connect(&self) -> Result<Fleet, Note> {
        let generic_error = |error: &str| Note::new("drill-no-hosts").with("error", error);
        self.runtime.block_on(self.session.connect(&self.file)).map_err(|failure| match failure.reason {
            Reason::Note(note) => note,
            Reason::Host(host, note) => Note::new("at-host").with("host", host).with_note("error", &note),
            Reason::Hosts(errors) => errors.into_iter().next().map_or_else(|| generic_error("-"), |(_, note)| note),
            Reason::Text(error) => generic_error(&error),
            _ => generic_error("-"),
        })
    }
}
