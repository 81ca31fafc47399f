//! Evaluates the rules of `quorate alerts` over the agents' metrics, as Prometheus would.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use messages::Texts;
use model::{Cluster, HostName};
use notify::promql::{self, INSTANCE, Labels, Metrics};
use notify::rules::{HoldTimers, Rule, RuleSet};
use survival::alerts::{Alert, HOST_UNREACHABLE_ALERT, Level};
use survival::inhibition::{Firing, inhibitions, inhibitor};
use tokio::sync::watch;

use super::clock::{DualClockInstant, millis};
use super::down_since;
use super::observer::{Shared, State, TimedObservation};
use crate::api::{AlertState, AlertView, AlertsView, Severity, Stage};

const INTERVALS_PER_EVALUATION: u32 = 3;
/// After a longer gap between two evaluations, it is unknown whether a condition has held.
const MAX_GAP: Duration = Duration::from_secs(30);
/// How long the first evaluation waits for the history, whose start times distinguish pending from firing alerts.
const HISTORY_WAIT_TIMEOUT: Duration = Duration::from_secs(5);

fn severity(rule: &Rule) -> Severity {
    match rule {
        Rule::Members(Alert { level: Level::Reduced, .. }) => Severity::Info,
        Rule::Members(Alert { level: Level::Lost, .. }) => Severity::Critical,
        Rule::Reading(alert) if alert.rule.is_critical() => Severity::Critical,
        _ => Severity::Warning,
    }
}

fn summary(rule: &Rule, texts: &Texts) -> String {
    match rule {
        Rule::Members(alert) => texts.note(&alert.note()),
        Rule::Reading(alert) => texts.plain(&format!("watch-{}", alert.id())),
    }
}

pub(super) struct Evaluation {
    cluster: Arc<Cluster>,
    started: DualClockInstant,
    /// The rules whose condition holds, by name.
    active: BTreeMap<String, ActiveAlert>,
}

struct ActiveAlert {
    state: AlertState,
    since_ms: Option<i64>,
    hosts: Vec<String>,
}

impl Evaluation {
    pub fn age(&self) -> Duration {
        self.started.age()
    }
}

/// When a condition began to hold for one series.
#[derive(Clone, Copy)]
struct Onset {
    first_seen_ms: i64,
    /// Whether the previous evaluation found the condition false, so that `first_seen_ms` is its real start.
    is_start_known: bool,
}

struct Evaluator {
    cluster: Arc<Cluster>,
    rules: RuleSet,
    /// The hold timers of each rule's series, in the order of `rules`.
    timers: Vec<HoldTimers<Labels, Onset>>,
    /// The identifiers in the rules' expressions. Metrics with other names are dropped.
    identifiers: BTreeSet<String>,
    metrics: Metrics,
    /// The names of the rules that fired in the previous evaluation.
    firing: BTreeSet<String>,
    previous: Option<DualClockInstant>,
}

impl Evaluator {
    fn new(cluster: Arc<Cluster>) -> Self {
        let (rules, errors) = RuleSet::parse(&cluster, Rule::expression);
        for error in errors {
            tracing::error!("{error}");
        }
        let text: Vec<_> = rules.rules().map(Rule::expression).collect();
        let words = text.iter().flat_map(|text| text.split(is_name_delimiter)).map(str::to_owned).collect();
        let held = rules.rules().map(|_| HoldTimers::default()).collect();
        Self {
            cluster,
            rules,
            timers: held,
            identifiers: words,
            metrics: Metrics::default(),
            firing: BTreeSet::new(),
            previous: None,
        }
    }

    fn can_continue_with(&self, cluster: &Cluster) -> bool {
        *self.cluster == *cluster && self.previous.is_some_and(|previous| previous.age() <= MAX_GAP)
    }

    fn evaluate(
        &mut self,
        scraped: BTreeMap<HostName, String>,
        seen: &TimedObservation,
        started: DualClockInstant,
    ) -> Evaluation {
        let (now_ms, began_then) = (seen.now_ms(), self.previous.replace(started).is_some());
        let is_used =
            |line: &&str| line.split(is_name_delimiter).next().is_some_and(|name| self.identifiers.contains(name));
        let used =
            scraped.into_iter().map(|(host, text)| (host, text.lines().filter(is_used).collect::<Vec<_>>().join("\n")));
        self.metrics.record(used, u64::try_from(now_ms / 1000).unwrap_or_default());
        let mut active = BTreeMap::new();
        for ((rule, series), held) in self.rules.evaluate(&self.metrics).zip(&mut self.timers) {
            held.update(series.into_keys(), Onset { first_seen_ms: now_ms, is_start_known: began_then });
            let Some(oldest) = held.iter().map(|(_, onset)| onset).min_by_key(|it| it.first_seen_ms) else { continue };
            let mut since_ms = oldest.is_start_known.then_some(oldest.first_seen_ms);
            let hosts: BTreeSet<String> = match rule {
                Rule::Members(alert) => {
                    let failed = failed_members(alert, &self.metrics);
                    since_ms = since_ms.or_else(|| below_threshold_since_ms(alert, &failed, seen));
                    failed.into_iter().map(ToString::to_string).collect()
                }
                Rule::Reading(_) => {
                    let hosts = held.iter().filter_map(|(labels, _)| labels.get(INSTANCE).or(labels.get("host")));
                    hosts.cloned().collect()
                }
            };
            // A condition of unknown age may have held for days.
            let has_lasted = since_ms
                .is_none_or(|ms| ms.min(oldest.first_seen_ms).saturating_add_unsigned(1000 * rule.hold_s()) <= now_ms);
            // A start time that arrives late must not turn a firing alert into a pending one.
            let is_firing = has_lasted || self.firing.contains(&rule.name());
            let state = if is_firing { AlertState::Firing } else { AlertState::Pending };
            active.insert(rule.name(), ActiveAlert { state, since_ms, hosts: hosts.into_iter().collect() });
        }
        self.firing =
            active.iter().filter(|(_, it)| it.state == AlertState::Firing).map(|(name, _)| name.clone()).collect();
        Evaluation { cluster: Arc::clone(&self.cluster), started, active }
    }
}

fn is_name_delimiter(c: char) -> bool {
    !(c.is_ascii_alphanumeric() || c == '_')
}

fn failed_members<'a>(alert: &'a Alert, metrics: &Metrics) -> Vec<&'a HostName> {
    let mut works = BTreeMap::<String, bool>::new();
    let selector = promql::parse(&format!("min by (instance) (quorate_probe_ok{{component=\"{}\"}})", alert.component));
    for (mut labels, ok) in selector.map(|expr| metrics.query(&expr)).unwrap_or_default() {
        works.extend(labels.remove(INSTANCE).map(|host| (host, ok > 0.0)));
    }
    alert.hosts.iter().filter(|host| works.get(host.as_str()) != Some(&true)).collect()
}

/// When the number of working members fell below the alert's threshold. `None` if a failure's start time is unknown.
fn below_threshold_since_ms(alert: &Alert, failed: &[&HostName], seen: &TimedObservation) -> Option<i64> {
    let since_ms = |host: &&HostName| seen.down_since.get(&down_since::member_key(&alert.component, host)).copied();
    let mut times: Vec<i64> = failed.iter().map(since_ms).collect::<Option<_>>()?;
    times.sort_unstable();
    times.get(alert.total.checked_sub(alert.below)?).copied()
}

/// Evaluates the rules periodically while the cluster is being observed.
pub(super) async fn run(shared: Arc<Shared>, evaluations: watch::Sender<Option<Arc<Evaluation>>>) {
    let (mut states, mut latest_evaluator) = (shared.state.subscribe(), None::<Evaluator>);
    loop {
        let observed = states.wait_for(|state| state.stage == Stage::Observed).await.map(|state| state.latest.clone());
        let Ok(Some(mut seen)) = observed else { return };
        if seen.is_loading_start_times
            && !latest_evaluator.as_ref().is_some_and(|it| it.can_continue_with(&seen.observation.cluster))
        {
            let has_start_times = |state: &State| state.latest.as_ref().is_none_or(|seen| !seen.is_loading_start_times);
            let _ = tokio::time::timeout(HISTORY_WAIT_TIMEOUT, states.wait_for(has_start_times)).await;
            let Some(latest) = states.borrow().latest.clone() else { continue };
            seen = latest;
        }
        let started = DualClockInstant::now();
        if let Ok(scraped) = shared.metrics().await {
            let previous = latest_evaluator.take();
            let evaluated = tokio::task::spawn_blocking(move || {
                let cluster = &seen.observation.cluster;
                let previous = previous.filter(|evaluator| evaluator.can_continue_with(cluster));
                let mut evaluator = previous.unwrap_or_else(|| Evaluator::new(Arc::clone(cluster)));
                (evaluator.evaluate(scraped, &seen, started), evaluator)
            });
            if let Ok((evaluation, evaluator)) = evaluated.await {
                evaluations.send_replace(Some(Arc::new(evaluation)));
                latest_evaluator = Some(evaluator);
            }
        }
        tokio::time::sleep(shared.source.interval() * INTERVALS_PER_EVALUATION).await;
    }
}

pub(super) fn view(cluster: &Cluster, evaluation: Option<&Evaluation>, texts: &Texts) -> AlertsView {
    // The states belong to the rules that were evaluated, which a new revision may have changed since.
    let cluster = evaluation.map_or(cluster, |evaluation| &*evaluation.cluster);
    let all_active = evaluation.into_iter().flat_map(|evaluation| &evaluation.active);
    let sources = |only_firing: bool| -> Firing {
        let sources = all_active.clone().filter(|(_, it)| !only_firing || it.state == AlertState::Firing);
        sources.map(|(name, it)| (name.clone(), it.hosts.iter().cloned().collect())).collect()
    };
    let (inhibitions, firing, firing_or_pending) = (inhibitions(cluster), sources(true), sources(false));
    let alert = |rule: Rule| {
        let name = rule.name();
        let active = evaluation.and_then(|evaluation| evaluation.active.get(&name));
        let inhibited_by = active.and_then(|active| {
            // A pending alert must not hide a firing one.
            let sources = if active.state == AlertState::Firing { &firing } else { &firing_or_pending };
            let hosts: Vec<_> = active.hosts.iter().map(String::as_str).collect();
            inhibitor(&inhibitions, &name, &hosts, sources).map(str::to_owned)
        });
        AlertView {
            inhibited_by,
            severity: severity(&rule),
            state: active.map_or(AlertState::Inactive, |active| active.state),
            since_ms: active.and_then(|active| active.since_ms),
            hosts: active.map(|active| active.hosts.clone()).unwrap_or_default(),
            summary: summary(&rule, texts),
            runbook: report::runbook::entry(&name, texts).unwrap_or_default(),
            name,
        }
    };
    let mut alerts: Vec<_> = Rule::all(cluster).map(alert).collect();
    // An unreachable host precedes the outages that it causes.
    let is_root_cause = |alert: &AlertView| alert.name == HOST_UNREACHABLE_ALERT && !alert.hosts.is_empty();
    alerts.sort_by_key(|alert| (alert.state as u8, !is_root_cause(alert), Reverse(alert.severity as u8)));
    AlertsView { alerts, age_ms: evaluation.map(|evaluation| millis(evaluation.age())) }
}
