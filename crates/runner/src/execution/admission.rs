//! Admission checks before a run writes anything: the hosts must be ready, and the cluster file must be applicable.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use components::ClusterFacts;
use futures_util::future::join_all;
use model::{Cluster, HostName};
use planner::preflight::{self, Finding};
use planner::select::Selection;
use planner::{Plan, check};
use secret::Secret;
use tokio::task::JoinSet;
use wire::{FactQuery, Facts, Note, query};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{Fleet, call_hosts, comma_separated, successes};
use crate::connection::link::Link;
use crate::credentials::secrets;
use crate::execution::options::ApplyOptions;
use crate::images::engines::Source;
use crate::observe::facts;
use crate::observe::facts::{FACTS_TIMEOUT, FactReplies};

/// The delay before the hosts are observed a second time to confirm a refusal.
const RECHECK_DELAY: Duration = Duration::from_secs(3);

/// Refuses to bootstrap a cluster on hosts that are not ready: a virtual IP or port is in use, or clocks disagree. An
/// unreachable host is not an error, because the others can start without it.
pub async fn require_ready(
    cluster: &Cluster,
    fleet: &mut Fleet,
    clocks: &facts::FleetFacts,
    passwords: &BTreeMap<String, Secret>,
    mut early_preflight: EarlyPreflight,
) -> Result<(), Error> {
    let answers = match early_preflight.join_next().await {
        Some(Ok(answers)) => answers,
        _ => query_preflight(cluster, &fleet.links, passwords, &all_hosts(cluster)).await,
    };
    match preflight_errors(cluster, &facts::from_replies(fleet, answers).facts, clocks) {
        none if none.is_empty() => Ok(()),
        findings => Err(Error::NotReady(findings)),
    }
}

/// Preflight queries that were sent before it is known whether the run bootstraps a cluster.
/// Holds at most one task. Dropping it aborts the task, which would otherwise keep the connections open.
pub type EarlyPreflight = JoinSet<FactReplies>;

/// Starts preflight in the background if all hosts needed an upload of the binary, and so are probably new. This saves
/// the second that detecting a virtual IP conflict takes.
pub fn start_early_preflight(cluster: &Cluster, fleet: &Fleet, passwords: &BTreeMap<String, Secret>) -> EarlyPreflight {
    let all_hosts_are_new = !fleet.links.is_empty() && fleet.links.values().all(|link| link.uploaded_bytes().is_some());
    let (cluster, links, passwords) = (cluster.clone(), fleet.links.clone(), passwords.clone());
    all_hosts_are_new
        .then_some(async move { query_preflight(&cluster, &links, &passwords, &all_hosts(&cluster)).await })
        .into_iter()
        .collect()
}

fn all_hosts(cluster: &Cluster) -> Vec<HostName> {
    cluster.hosts.iter().map(|h| h.name.clone()).collect()
}

/// Checks the engine versions when the cluster switches from an image to packages, or from packages to an image.
pub async fn check_engine_source(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
) -> Result<BTreeSet<Note>, Error> {
    let cluster = &options.cluster;
    let newest = crate::state::revision::newest(facts);
    let provided = wire::engines::ImageSet::new(
        crate::images::engines::files(options.engines.as_ref()).iter().map(|it| &it.image),
    );
    let (images, to_packages) = match (&options.engines, &provided, newest.map(|state| &state.engines)) {
        (Some(Source::Packages), _, Some(Some(stored))) => (stored, true),
        (_, Some(provided), Some(None)) => (provided, false),
        _ => return Ok(BTreeSet::new()),
    };
    let queries = |host: &model::Host| preflight::version_queries(cluster, host).into_iter().collect();
    let found = facts::collect(cluster, fleet, FACTS_TIMEOUT, queries).await;
    let mut notes = BTreeSet::new();
    let hosts = cluster.hosts.iter().filter_map(|h| Some((h, found.facts.get(&h.name)?)));
    // A new host has no data that its packaged engines could have written.
    for (host, facts) in hosts.filter(|(_, facts)| to_packages || facts.cluster.is_some()) {
        let (available, image) =
            (preflight::available_versions(cluster, host, facts), images.get_or_first(facts.architecture));
        let (package_version, image_version) =
            (|name: &str| available?.get(name).cloned(), |name: &str| image.version(name));
        let result = match to_packages {
            true => preflight::upgrade(cluster, &image_version, &package_version),
            false => preflight::upgrade(cluster, &package_version, &image_version),
        };
        notes.extend(result.map_err(|note| Error::AtHost { host: host.name.clone(), note })?);
    }
    Ok(notes)
}

async fn query_preflight(
    cluster: &Cluster,
    links: &BTreeMap<HostName, Link>,
    passwords: &BTreeMap<String, Secret>,
    hosts: &[HostName],
) -> FactReplies {
    let queries = |host: &model::Host| {
        // The other hosts report only their versions, because new hosts must not be older.
        let versions = || preflight::version_queries(cluster, host).into_iter().collect();
        let queries_for_host = if hosts.contains(&host.name) { preflight::queries(cluster, host) } else { versions() };
        queries_for_host.into_iter().map(|l| secrets::fill_query(l, passwords)).collect::<Vec<_>>()
    };
    facts::request_facts(cluster, links, FACTS_TIMEOUT, queries).await
}

fn preflight_errors(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>, clocks: &facts::FleetFacts) -> Vec<Finding> {
    let mut findings = preflight::preflight(cluster, facts, &BTreeMap::new(), &clocks.skew_ms);
    findings.retain(|f| f.severity == preflight::Severity::Error);
    findings
}

/// The preflight errors of new hosts, checked before the host that they replace is removed. Refusals by their engines'
/// groups are ignored, because the old member has not left yet.
pub async fn new_host_errors(options: &ApplyOptions, fleet: &mut Fleet, hosts: &[HostName]) -> Vec<Finding> {
    let cluster = &options.cluster;
    let seen = facts::collect(cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await;
    let answers = query_preflight(cluster, &fleet.links, &BTreeMap::new(), hosts).await;
    let view = ClusterFacts { cluster, facts: &facts::from_replies(fleet, answers).facts, recover_with: None };
    let mut findings = new_host_findings(hosts, view, &seen, &Selection::default());
    let gap = crate::actions::registry::served_architecture_gaps(cluster, fleet, &seen.facts, hosts).await.binaries;
    findings.extend(gap.map(|note| Finding { severity: preflight::Severity::Error, host: None, note }));
    findings
}

/// The errors that concern the new hosts themselves, not the groups that they join.
fn new_host_findings(
    hosts: &[HostName],
    view: ClusterFacts<'_>,
    clocks: &facts::FleetFacts,
    selection: &Selection,
) -> Vec<Finding> {
    let mut findings = preflight_errors(view.cluster, view.facts, clocks);
    findings.retain(|f| {
        f.host.as_ref().is_some_and(|host| hosts.contains(host))
            && f.note.code.starts_with(wire::code::PREFLIGHT_PREFIX)
    });
    if findings.is_empty() { preflight::host_refusals(view, hosts, selection) } else { findings }
}

/// Fails if the run cannot start because hosts are unreachable. This precedes the checks of the components, which would
/// report the consequences instead, and advise recovery.
pub fn require_reachable(options: &ApplyOptions, fleet: &Fleet, facts: &BTreeMap<HostName, Facts>) -> Result<(), Note> {
    if matches!(options.rotation, crate::credentials::rotation::Rotation::Authorities { .. })
        && !fleet.absent.is_empty()
    {
        let hosts = comma_separated(fleet.absent.keys());
        return Err(fleet.add_connection_errors(Note::new("authority-needs-all").with("hosts", hosts)));
    }
    // An unreachable new host has an error of its own: its address is probably mistyped.
    let adds_absent_host = || {
        let added = preflight::applied(facts.values())
            .map(|applied| planner::host_removal::added_hosts(&applied, &options.cluster));
        added.into_iter().flatten().any(|host| fleet.absent.contains_key(&host.name))
    };
    crate::state::lock::require_reachable_majority(&options.cluster, fleet)
        .or_else(|note| if adds_absent_host() { Ok(()) } else { Err(note) })
}

/// Warnings about faults that no step repairs. Only `plan` needs this round trip: a run's final probes report them.
pub async fn fault_warnings(cluster: &Cluster, fleet: &Fleet) -> Vec<Note> {
    let request = |host: &model::Host| {
        let probes: Vec<_> = components::components_on_host(cluster, host)
            .flat_map(|c| c.monitoring().plan_probes(cluster, host))
            .collect();
        (!probes.is_empty()).then(|| call::probe(probes))
    };
    let reports = successes(call_hosts(cluster, &fleet.links, FACTS_TIMEOUT, request).await);
    components::all().iter().filter_map(|c| c.monitoring().plan_warning(&reports)).collect()
}

/// Preflight warnings about the operator's own services, on the hosts where the plan changes one.
pub async fn rollout_warnings(cluster: &Cluster, fleet: &Fleet, plan: &Plan) -> Vec<Note> {
    let step_warnings = async |step: &planner::Step| {
        let (component, host) = (components::by_id(&step.component)?, cluster.host(&step.host)?);
        let mut queries = component.preflight().extra_queries(cluster, host);
        // The package sources are irrelevant to packages that come from an image.
        let mut resources =
            plan.steps.iter().filter(|other| other.host == step.host).flat_map(|other| &other.resources);
        if resources.any(|resource| matches!(resource, wire::Resource::Package { image: Some(_), .. })) {
            queries.retain(|query| !matches!(query, FactQuery::Offered(_)));
        }
        let link = fleet.links.get(&step.host).filter(|_| !queries.is_empty())?;
        let facts = link.call(call::facts(queries), FACTS_TIMEOUT).await.ok()?;
        let findings =
            component.preflight().host_findings(components::HostFacts { cluster, host, facts: &facts }).into_iter();
        let notes =
            findings.map(|found| Note::new("plan-on-host").with("host", &host.name).with_note("warning", &found.note));
        Some(notes.collect::<Vec<_>>())
    };
    let steps =
        plan.steps.iter().filter(|step| components::by_id(&step.component).is_some_and(|c| c.descriptor().rolls_back));
    let one_per_host: BTreeMap<_, _> = steps.map(|step| ((&step.host, &step.component), step)).collect();
    join_all(one_per_host.into_values().map(step_warnings)).await.into_iter().flatten().flatten().collect()
}

/// Refuses recovery from one survivor while a host that was removed from the cluster file still responds on its
/// network. That host would keep running alongside this cluster, with the same data and addresses.
async fn require_removed_hosts_down(
    cluster: &Cluster,
    fleet: &mut Fleet,
    survivor: &HostName,
    facts: &BTreeMap<HostName, Facts>,
) -> Result<(), Error> {
    let removed = preflight::removed_hosts(cluster, facts);
    if removed.is_empty() {
        return Ok(());
    }
    let ping_queries = || removed.iter().map(|host| query::answers(host.address).into()).collect();
    let queries = |host: &model::Host| if host.name == *survivor { ping_queries() } else { vec![] };
    let found = facts::collect(cluster, fleet, FACTS_TIMEOUT, queries).await;
    let response = |host: &model::Host| found.facts.get(survivor)?.get(&query::answers(host.address))?.as_ref();
    match removed.iter().find(|host| response(host).is_some()) {
        Some(host) => {
            Err(Note::new("recover-host-answers").with("host", &host.name).with("address", host.address).into())
        }
        None => Ok(()),
    }
}

/// Refuses a cluster file that cannot be applied completely, before anything is written on any host.
///
/// Hosts are not observed atomically: a member that is starting may appear to have no data, while another member
/// already lists it. A refusal must therefore be observed twice.
///
/// Returns the warnings to show before the plan is confirmed.
pub async fn check_feasible(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    fleet_facts: &mut facts::FleetFacts,
) -> Result<Vec<Note>, Error> {
    let refusals = |facts: &BTreeMap<HostName, Facts>| {
        preflight::refusals(&options.cluster, facts, options.recover_with.as_ref(), &options.selection)
    };
    let conflict_queries = preflight::conflict_queries(&options.cluster, &fleet_facts.facts);
    if !conflict_queries.is_empty() {
        let queries = |host: &model::Host| conflict_queries.get(&host.name).cloned().unwrap_or_default();
        let mut links = fleet.links.clone();
        links.retain(|host, _| conflict_queries.contains_key(host));
        let answers = facts::request_facts(&options.cluster, &links, FACTS_TIMEOUT, queries).await;
        let mut facts = fleet_facts.facts.clone();
        facts.extend(facts::from_replies(fleet, answers).facts);
        let mut conflicts = preflight::address_conflicts(&options.cluster, &facts);
        if conflicts.is_empty() {
            let view =
                ClusterFacts { cluster: &options.cluster, facts: &facts, recover_with: options.recover_with.as_ref() };
            conflicts =
                preflight::host_refusals(view, &Vec::from_iter(conflict_queries.into_keys()), &options.selection);
        }
        if !conflicts.is_empty() {
            return Err(Error::NotReady(conflicts));
        }
    }
    if let Some(survivor) = &options.recover_with {
        require_removed_hosts_down(&options.cluster, fleet, survivor, &fleet_facts.facts).await?;
    }
    let mut notes = Vec::from_iter(check_engine_source(options, fleet, &fleet_facts.facts).await?);
    let new_hosts = preflight::undeployed_hosts(&options.cluster, &fleet_facts.facts);
    if !new_hosts.is_empty() {
        let answers = query_preflight(&options.cluster, &fleet.links, &options.passwords, &new_hosts).await;
        let facts = &facts::from_replies(fleet, answers).facts;
        let view = ClusterFacts { cluster: &options.cluster, facts, recover_with: options.recover_with.as_ref() };
        let findings = new_host_findings(&new_hosts, view, fleet_facts, &options.selection);
        if !findings.is_empty() {
            return Err(Error::NotReady(findings));
        }
        let gaps =
            crate::actions::registry::served_architecture_gaps(&options.cluster, fleet, &fleet_facts.facts, &new_hosts)
                .await;
        gaps.binaries.map_or(Ok(()), Err)?;
        // The new host may have another package source, or need no package.
        notes.extend(gaps.packages);
    }
    if refusals(&fleet_facts.facts).is_empty() {
        return Ok(notes);
    }
    tokio::time::sleep(RECHECK_DELAY).await;
    *fleet_facts = facts::collect(&options.cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await;
    match refusals(&fleet_facts.facts) {
        none if none.is_empty() => Ok(notes),
        refusals => Err(preflight_error(refusals, fleet)),
    }
}

/// Builds the preflight error, and adds the root cause to the first finding that an unreachable host caused.
pub fn preflight_error(mut findings: Vec<Finding>, fleet: &Fleet) -> Error {
    let is_due_to_absent_host = |finding: &&mut Finding| {
        finding.note.args.contains_key("absent")
            || finding.host.as_ref().is_some_and(|host| fleet.absent.contains_key(host))
    };
    if let Some(finding) = findings.iter_mut().find(is_due_to_absent_host) {
        finding.note = fleet.add_connection_errors(finding.note.clone());
    }
    Error::NotReady(findings)
}

pub fn validate_plan(plan: &Plan) -> Result<(), Error> {
    let flaws = check::check(plan);
    if flaws.is_empty() {
        return Ok(());
    }
    Err(Error::InvalidPlan(flaws.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")))
}
