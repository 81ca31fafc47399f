//! Records a run's progress on each host: its pending steps, and then their completion. Any machine can therefore
//! detect a skipped host or an interrupted run later.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use model::{Cluster, HostName};
use planner::Plan;
use wire::{Facts, Progress, StartedRun};

use crate::connection::call;
use crate::connection::fleet::call_each;
use crate::connection::link::Link;
use crate::event::StepOutcome;

const RECORD_TIMEOUT: Duration = Duration::from_secs(5);

/// A run, as the hosts record it.
pub struct RunProgress {
    pub token: u64,
    pub run: String,
    pub holder: String,
    pub generation: u64,
    pub at_ms: i64,
    /// The state hosts record the run even without steps: a majority of them shows that it is in progress.
    pub state_hosts: Vec<HostName>,
}

impl RunProgress {
    /// Records the pending steps before a pass. Errors are ignored: such a host is lost, or its steps report the cause.
    pub async fn begin(&self, links: &BTreeMap<HostName, Link>, plan: &Plan) {
        let mut steps: BTreeMap<&HostName, Vec<String>> = BTreeMap::new();
        plan.steps.iter().for_each(|step| steps.entry(&step.host).or_default().push(step.id.clone()));
        let started_run = |host: &HostName| StartedRun {
            run: self.run.clone(),
            holder: self.holder.clone(),
            generation: self.generation,
            at_ms: self.at_ms,
            steps: steps.get(host).cloned().unwrap_or_default(),
            under_way: false,
        };
        let request = |host: &HostName| {
            let started_run =
                Some(started_run(host)).filter(|it| !it.steps.is_empty() || self.state_hosts.contains(host))?;
            Some(call::begin(self.token, started_run))
        };
        call_each(links, RECORD_TIMEOUT, request).await;
    }

    /// Records on `hosts` that they have this generation's virtual IP assignment, although other steps remain.
    pub async fn record_vip_assignment(&self, links: &BTreeMap<HostName, Link>, hosts: &BTreeSet<HostName>) {
        let request = |host: &HostName| hosts.contains(host).then(|| call::addressed(self.token, self.generation));
        call_each(links, RECORD_TIMEOUT, request).await;
    }

    /// Records the end of the run on the hosts that have no steps left.
    pub async fn end(&self, links: &BTreeMap<HostName, Link>, finished: &BTreeMap<HostName, Option<u64>>) {
        let end = |host: &HostName| Some(call::end(self.token, *finished.get(host)?));
        call_each(links, RECORD_TIMEOUT, end).await;
    }
}

/// The components of the steps that are not done, by host.
fn pending_components(outcomes: &BTreeMap<String, StepOutcome>) -> BTreeMap<&str, Vec<&str>> {
    let mut pending: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (id, _) in outcomes.iter().filter(|(_, outcome)| !matches!(outcome, StepOutcome::Done { .. })) {
        let mut parts = id.split('/');
        if let (Some(component), Some(host)) = (parts.next(), parts.next()) {
            pending.entry(host).or_default().push(component);
        }
    }
    pending
}

/// The hosts that have the cluster file's virtual IP assignment, but still have other incomplete steps. A returning
/// host must learn of the new assignment from them anyway.
pub fn hosts_with_vip_assignment(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    outcomes: &BTreeMap<String, StepOutcome>,
    partial_hosts: &BTreeSet<HostName>,
) -> BTreeSet<HostName> {
    let assigns_vips = |id: &str| components::by_id(id).is_some_and(|c| c.disruption().vip_roles(cluster).assigns);
    let pending = pending_components(outcomes);
    let has_assignment = |host: &&HostName| {
        pending.get(host.as_str()).is_some_and(|components| !components.iter().copied().any(assigns_vips))
            && !partial_hosts.contains(*host)
    };
    facts.keys().filter(has_assignment).cloned().collect()
}

/// The hosts on which the run has ended, each with the generation that it completed. That is `None` if the selection
/// skipped some of its steps (`partial_hosts`). After a run without steps, hosts that are up to date are omitted.
pub fn finished_hosts(
    facts: &BTreeMap<HostName, Facts>,
    outcomes: &BTreeMap<String, StepOutcome>,
    partial_hosts: &BTreeSet<HostName>,
    generation: u64,
) -> BTreeMap<HostName, Option<u64>> {
    let pending = pending_components(outcomes);
    let up_to_date = Progress { generation: Some(generation), begun: None };
    let needs_update = |facts: &Facts| !outcomes.is_empty() || facts.progress != up_to_date;
    let end = |host: &HostName| (host.clone(), (!partial_hosts.contains(host)).then_some(generation));
    facts
        .iter()
        .filter(|(host, facts)| !pending.contains_key(host.as_str()) && needs_update(facts))
        .map(|(host, _)| end(host))
        .collect()
}

/// Removes and returns the hosts in `finished` that had no step and are not state hosts. They receive the generation
/// with the final probes.
pub fn take_untouched(
    finished: &mut BTreeMap<HostName, Option<u64>>,
    outcomes: &BTreeMap<String, StepOutcome>,
    state_hosts: &[HostName],
) -> BTreeMap<HostName, u64> {
    let touched: BTreeSet<&str> = outcomes.keys().filter_map(|id| id.split('/').nth(1)).collect();
    let untouched = |host: &HostName| !touched.contains(host.as_str()) && !state_hosts.contains(host);
    let completed = finished.iter().filter_map(|(host, generation)| Some((host.clone(), (*generation)?)));
    let taken: BTreeMap<_, _> = completed.filter(|(host, _)| untouched(host)).collect();
    finished.retain(|host, _| !taken.contains_key(host));
    taken
}

#[cfg(test)]
mod tests {
    use wire::Note;

    use super::*;

    #[test]
    fn vips_count_as_assigned_while_other_steps_are_incomplete() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let facts: BTreeMap<HostName, Facts> = ["a", "b", "c"].map(|h| (h.into(), Facts::default())).into();
        let done = || StepOutcome::Done { changed: vec![], took_ms: 1 };
        let failed = || StepOutcome::Failed(Note::new("x"));
        let outcomes: BTreeMap<String, StepOutcome> =
            [("vip/a/run", done()), ("galera/a/run", failed()), ("vip/b/run", failed()), ("vip/c/run", done())]
                .map(|(id, outcome)| (id.to_owned(), outcome))
                .into();
        assert_eq!(hosts_with_vip_assignment(&cluster, &facts, &outcomes, &BTreeSet::new()), ["a".into()].into());
        assert_eq!(hosts_with_vip_assignment(&cluster, &facts, &outcomes, &["a".into()].into()), BTreeSet::new());
    }

    #[test]
    fn only_non_state_hosts_without_steps_count_as_untouched() {
        let done = BTreeMap::from([("web/worked/run".to_owned(), StepOutcome::Done { changed: vec![], took_ms: 1 })]);
        let hosts = [("keeper", Some(3)), ("worked", Some(3)), ("left-out", None), ("idle", Some(3))];
        let mut ends = hosts.map(|(host, generation)| (HostName::from(host), generation)).into();
        assert_eq!(take_untouched(&mut ends, &done, &["keeper".into()]), [("idle".into(), 3)].into());
        assert_eq!(ends.keys().map(HostName::as_str).collect::<Vec<_>>(), ["keeper", "left-out", "worked"]);
    }

    #[test]
    fn generation_is_recorded_only_on_hosts_whose_steps_all_succeeded() {
        let [a, b, c] = ["a", "b", "c"].map(HostName::from);
        let facts_at = |generation| Facts { progress: Progress { generation, begun: None }, ..Facts::default() };
        let facts = BTreeMap::from([
            (a.clone(), facts_at(Some(2))),
            (b.clone(), facts_at(Some(3))),
            (c.clone(), facts_at(None)),
        ]);
        let done = StepOutcome::Done { changed: vec![], took_ms: 1 };
        let outcomes = BTreeMap::from([
            ("etcd/a/run".to_owned(), done),
            ("etcd/b/run".to_owned(), StepOutcome::Failed(Note::new("host-absent"))),
        ]);
        let some = Some(3);
        assert_eq!(
            finished_hosts(&facts, &outcomes, &BTreeSet::new(), 3),
            [(a.clone(), some), (c.clone(), some)].into()
        );
        assert_eq!(
            finished_hosts(&facts, &outcomes, &[a.clone()].into(), 3),
            [(a.clone(), None), (c.clone(), some)].into()
        );
        // A run without changes updates only the hosts that lack the generation.
        assert_eq!(finished_hosts(&facts, &BTreeMap::new(), &BTreeSet::new(), 3), [(a, some), (c, some)].into());
    }
}
