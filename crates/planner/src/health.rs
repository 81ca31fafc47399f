//! Cluster health and failure tolerance: evaluates the components' rules against the probe results.

use std::collections::{BTreeMap, BTreeSet};

use components::inspection::Check;
use components::placement::Placement;
use components::{Capability, Losses, Rule, Scope};
use model::{Cluster, HostName};
use serde::Serialize;
use wire::backup::{RESTORE_FAILED, RESTORE_IN_PROGRESS, RESTORE_INTERRUPTED, RESTORE_REPLACED};
use wire::{BLOCKS_CLUSTER, NOT_INSTALLED, Note, ProbeReport, code};

use crate::finding::Finding;
use crate::reachability::findings;
pub use crate::reports::ClusterReports;
use crate::reports::{is_link_unconfirmed, is_probed};

/// The note code for a host in maintenance that yields a role to other hosts.
pub(crate) const MAINTENANCE_CODE: &str = "maintenance-yields";

/// The highest failure tolerance that is calculated; anything above it counts as "many".
pub(crate) const MARGIN_LIMIT: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum State {
    Healthy,
    /// Working, but with less failure tolerance than the cluster file provides.
    Degraded,
    Lost,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Health {
    pub cluster: String,
    pub state: State,
    pub capabilities: Vec<CapabilityHealth>,
    pub components: Vec<ComponentHealth>,
    pub hosts: Vec<HostHealth>,
    /// The checks of an installed platform, including its single points of failure. Only `status` sets them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub platform: Vec<Check>,
    /// The failure tolerance of the pods on Kubernetes. Only `status` sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub placement: Option<Placement>,
    /// Informational notes that are not faults of the cluster.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Note>,
    /// Changes of the last applied file that are still pending on hosts ([`crate::pending`]).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub owed: Vec<Note>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CapabilityHealth {
    pub capability: Capability,
    /// The service that this entry of `parts` describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    pub state: State,
    /// The additional host failures that it tolerates now, in the worst case; `None` when lost or external.
    pub margin: Option<usize>,
    /// The failure tolerance when everything is up.
    pub full_margin: Option<usize>,
    pub notes: Vec<Note>,
    /// Whether the capability runs outside the cluster, so that its failure tolerance is unknown.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub external: bool,
    /// If services contribute to the capability: one entry per service, and one without a `service` for the rest.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parts: Vec<CapabilityHealth>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ComponentHealth {
    pub component: String,
    pub healthy: usize,
    pub total: usize,
    /// Members on unreachable hosts.
    #[serde(skip)]
    pub unreachable: usize,
    /// The hosts of the members that do not work, reachable or not.
    #[serde(skip)]
    pub failed: Vec<HostName>,
    pub notes: Vec<(HostName, Note)>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HostHealth {
    pub host: HostName,
    pub address: String,
    pub roles: Vec<model::Role>,
    pub reached: bool,
    pub state: State,
    /// Its active roles, such as `vip-platform` or `writer`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub leads: BTreeSet<String>,
    /// The build ID of its running agent. Agents of Quorate 0.1 report only their version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub build: Option<String>,
    /// Whether it responds to the operator, but is on the smaller side of a network partition.
    #[serde(skip)]
    pub isolated: bool,
    pub notes: Vec<Note>,
}

impl HostHealth {
    /// Whether the host is reachable, and its only notes are about roles yielded for maintenance or a drain.
    pub fn only_yields_roles(&self) -> bool {
        self.reached && self.notes.iter().all(|note| note.code == MAINTENANCE_CODE)
    }
}

impl Health {
    /// Adds the results of the platform's checks.
    #[must_use]
    pub fn with_platform(mut self, mut platform: Vec<Check>) -> Self {
        if platform.iter().any(|check| !check.notes.is_empty()) {
            self.state = self.state.max(State::Degraded);
            // The platform's installer has started, so this remark is out of date.
            self.remarks.retain(|note| note.code != code::PLATFORM_AWAITED);
        }
        for (capability, why) in platform.iter().filter_map(|check| check.outage.clone()) {
            self.state = State::Lost;
            if let Some(lost) = self.capabilities.iter_mut().find(|c| c.capability == capability) {
                (lost.state, lost.margin) = (State::Lost, None);
                if let Some(part) = lost.parts.iter_mut().find(|part| part.service.is_none()) {
                    (part.state, part.margin) = (State::Lost, None);
                    part.notes.push(why.clone());
                }
                lost.notes.push(why);
            }
        }
        for check in &platform {
            self.apply_impairment(check);
        }
        self.remarks.extend(platform.iter().filter_map(|check| check.remark.clone()));
        // The remark explains why nothing was checked.
        platform.retain(|check| check.total > 0 || check.remark.is_none());
        Self { platform, ..self }
    }

    /// Marks the hosts that failed a check, and lowers the margin of the capability that they provide.
    fn apply_impairment(&mut self, check: &Check) {
        let Some(impairment) = &check.impairment else { return };
        for (name, note) in &check.notes {
            if let Some(host) = self.hosts.iter_mut().find(|host| host.host == *name) {
                host.state = host.state.max(State::Degraded);
                host.notes.push(note.clone());
            }
        }
        let Some((max_margin, why)) = impairment.max_tolerance() else { return };
        let lower = |health: &mut CapabilityHealth| {
            health.state = health.state.max(State::Degraded);
            health.margin = health.margin.map(|margin| margin.min(max_margin));
            health.notes.push(why.clone());
        };
        if let Some(capability) = self.capabilities.iter_mut().find(|it| it.capability == impairment.capability) {
            lower(capability);
            if let Some(part) = capability.parts.iter_mut().find(|part| part.service.is_none()) {
                lower(part);
            }
        }
    }

    /// Whether a finished run can stop waiting. Ignores faults that no step waits for, such as a failed backup, which
    /// remains until the next backup.
    pub fn is_settled(&self, cluster: &Cluster) -> bool {
        let is_not_awaited = |c: &ComponentHealth| {
            let Some(k) = components::by_leaf(&c.component) else { return false };
            k.hosts(cluster).iter().all(|h| k.monitoring().readiness_probes(cluster, h).is_empty())
        };
        let works_or_yields = |c: &ComponentHealth| {
            let yielding = c.notes.iter().filter(|(_, note)| note.code == MAINTENANCE_CODE).count();
            yielding == c.notes.len() && c.healthy + yielding >= c.total
        };
        let yielding = self.components.iter().any(|c| c.notes.iter().any(|(_, note)| note.code == MAINTENANCE_CODE));
        let paused = |c: &CapabilityHealth| c.notes.iter().any(|note| note.code == wire::database::pause::NOTE);
        let works =
            |c: &CapabilityHealth| c.state == State::Healthy || ((yielding || paused(c)) && c.state == State::Degraded);
        let is_stopped = |part: &CapabilityHealth| {
            let mut notes = self.components.iter().flat_map(|c| &c.notes);
            notes.any(|(_, it)| it.code == code::SERVICE_STOPPED && it.args.get("service") == part.service.as_ref())
        };
        let works_unless_stopped = |c: &CapabilityHealth| {
            works(c) || (c.parts.iter().any(is_stopped) && c.parts.iter().all(|part| works(part) || is_stopped(part)))
        };
        self.hosts.iter().all(|h| h.reached)
            && self.capabilities.iter().all(works_unless_stopped)
            && self.components.iter().all(|c| works_or_yields(c) || is_not_awaited(c))
    }

    /// Like [`Self::is_settled`] while hosts are unreachable: no capability is lost, and all reachable members work.
    pub fn is_settled_without(&self, cluster: &Cluster, absent: &BTreeMap<HostName, Note>) -> bool {
        let absent_members = |c: &ComponentHealth| {
            let hosts = components::hosts_of(cluster, &c.component);
            hosts.iter().filter(|h| absent.contains_key(&h.name)).count()
        };
        !absent.is_empty()
            && self.capabilities.iter().all(|c| c.state != State::Lost)
            && self.components.iter().all(|c| c.healthy + absent_members(c) >= c.total)
    }

    /// The first remaining fault and its host, to show while waiting.
    pub fn first_fault(&self) -> Option<(&HostName, Note)> {
        let mut faulty: Vec<_> = self.components.iter().filter(|c| !c.notes.is_empty()).collect();
        faulty.sort_by_key(|c| c.healthy == c.total);
        faulty.first().and_then(|c| c.notes.first()).map(|(host, note)| (host, note.clone()))
    }
}

/// Calculates the cluster's health from the hosts' reports.
pub fn health(seen: ClusterReports<'_>) -> Health {
    health_with_operator_probes(seen, &[])
}

/// Like [`health`], and also uses the endpoint probes of the operator's machine.
pub fn health_with_operator_probes(seen: ClusterReports<'_>, from_operator: &[ProbeReport]) -> Health {
    components::memoized(seen.cluster, || assess(seen, from_operator))
}

/// Whether the host will get the component with the next `apply`, so that it is neither healthy nor failed.
fn is_not_installed(seen: ClusterReports<'_>, component: &str, host: &HostName) -> bool {
    let mut reports = seen.reports.get(host).into_iter().flatten();
    reports.any(|report| report.component == component && report.readings.contains_key(NOT_INSTALLED))
}

fn assess(seen: ClusterReports<'_>, from_operator: &[ProbeReport]) -> Health {
    // Omit a capability that runs on no cluster host, unless its external dependency is probed.
    let watched = components::monitored_external_dependencies(seen.cluster);
    let is_observed = |rule: &Rule| {
        !rule.leaves().is_empty()
            || rule.external_dependencies().iter().any(|dependency| watched.iter().any(|(w, _)| w == dependency))
    };
    let rules = components::capabilities(seen.cluster).into_iter().filter(|(_, rule)| is_observed(rule));
    let mut remarks = BTreeSet::new();
    let has_services = |capability| components::named_services(seen.cluster).any(|s| s.capability == capability);
    let scopes = if seen.cluster.services.is_empty() { vec![] } else { components::scopes(seen.cluster) };
    let mut capabilities = Vec::new();
    for (kind, rule) in rules {
        let foundation = components::with_dependencies(seen.cluster, kind);
        let needs = |it: &model::Service| {
            foundation.contains(&it.capability) && components::needs_services(kind, it.capability)
        };
        let found = findings(seen, from_operator, &foundation, &needs);
        let mut overall = capability_health(seen, from_operator, &mut remarks, (kind, &rule), found);
        let parts =
            scopes.iter().filter(|s| s.subject.capability == kind && has_services(kind) && is_observed(&s.rule));
        overall.parts = parts.map(|scope| part_health(seen, from_operator, scope)).collect();
        capabilities.push(overall);
    }
    remarks.extend(seen.reports.values().flatten().flat_map(restore_remarks));
    let components = components::all()
        .iter()
        .flat_map(|component| component.parts(seen.cluster).into_iter().map(move |part| (*component, part)))
        .filter_map(|(component, (leaf, hosts))| {
            let cross_host = component.monitoring().cross_host_faults(seen.cluster, seen.reports);
            let probed = hosts.iter().filter(|h| is_probed(component, &leaf, seen.cluster, h));
            let probed: Vec<_> = probed.filter(|h| !is_not_installed(seen, &leaf, &h.name)).collect();
            let belongs_to_part =
                |(_, note): &(HostName, Note)| leaf == component.id() || note.args.get("part") == Some(&leaf);
            let notes = probed.iter().flat_map(|h| member_notes(seen, &leaf, &h.name));
            (!probed.is_empty()).then(|| ComponentHealth {
                healthy: probed.iter().filter(|h| seen.is_up(&leaf, &h.name)).count(),
                total: probed.len(),
                failed: probed.iter().filter(|h| !seen.is_up(&leaf, &h.name)).map(|h| h.name.clone()).collect(),
                unreachable: probed.iter().filter(|h| !seen.reports.contains_key(&h.name)).count(),
                notes: notes.chain(cross_host.into_iter().filter(belongs_to_part)).collect(),
                component: leaf.clone(),
            })
        })
        .collect::<Vec<_>>();
    remarks.extend(components::all().iter().flat_map(|c| c.monitoring().remarks(seen.cluster, seen.reports)));
    let hosts = hosts_health(seen, &components);
    let worst = capabilities.iter().map(|c| c.state).max().unwrap_or(State::Healthy);
    let has_unhealthy_host = hosts.iter().any(|h| h.state != State::Healthy);
    let state = if worst == State::Healthy && has_unhealthy_host { State::Degraded } else { worst };
    let remarks = remarks.into_iter().collect();
    Health {
        cluster: seen.cluster.name.clone(),
        state,
        capabilities,
        components,
        hosts,
        platform: vec![],
        placement: None,
        remarks,
        owed: vec![],
    }
}

fn part_health(seen: ClusterReports<'_>, from_operator: &[ProbeReport], scope: &Scope) -> CapabilityHealth {
    let Scope { subject, cluster, dependencies: foundation, rule } = scope;
    let relevant = |service: &model::Service| subject.service.is_some() || foundation.contains(&service.capability);
    let found = findings(ClusterReports { cluster, ..seen }, from_operator, foundation, &relevant);
    let health = capability_health(seen, from_operator, &mut BTreeSet::new(), (subject.capability, rule), found);
    CapabilityHealth { service: subject.service.clone(), ..health }
}

fn capability_health(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    remarks: &mut BTreeSet<Note>,
    (capability, rule): (Capability, &Rule),
    found: Vec<Finding>,
) -> CapabilityHealth {
    let leased = crate::degraded_coordination::reports_with_leases(seen, capability, rule);
    let seen = ClusterReports { reports: leased.as_ref().unwrap_or(seen.reports), ..seen };
    let paused = crate::pause::Paused::find(seen.reports).filter(|pause| pause.affects(rule));
    let without_agents = paused.map(|pause| pause.without_agents(seen.reports));
    let seen = ClusterReports { reports: without_agents.as_ref().unwrap_or(seen.reports), ..seen };
    let hosts: Vec<HostName> = seen.cluster.hosts.iter().map(|h| h.name.clone()).collect();
    let up = |c: &str, h: &HostName| seen.is_up(c, h);
    let failsafe = crate::degraded_coordination::failsafe_rule(seen, capability, rule);
    let settled = seen.effective_rule(failsafe.as_ref().unwrap_or(rule));
    let current = survival::margin(&settled, &hosts, Losses::AtOnce, &up, MARGIN_LIMIT);
    let full = survival::margin(rule, &hosts, Losses::AtOnce, &|_, _| true, MARGIN_LIMIT);
    let mut notes = Vec::new();
    let external_works = |dependency: &str| seen.external_works(dependency);
    let leaves = rule.leaves();
    // If storage replicas each lack different writes, every file still has a current copy while all of them run.
    let all_run = |component: &str| leaves.iter().all(|(c, h)| *c != component || seen.is_running(c, h));
    let serves_jointly = |c: &str, h: &HostName| seen.is_up(c, h) || (seen.is_running(c, h) && all_run(c));
    let healing = !current.works && settled.holds_with(Losses::AtOnce, &serves_jointly, &external_works);
    let mut works = healing || (current.works && settled.holds_with(Losses::AtOnce, &up, &external_works));
    let lost = rule.external_dependencies().into_iter().filter(|dependency| !external_works(dependency));
    notes.extend(lost.map(|dependency| Note::new("outside-lost").with("what", dependency)));
    for (host, reports) in seen.reports {
        let is_in_rule = |r: &ProbeReport| {
            leaves.iter().any(|(component, leaf_host)| *component == r.component && *leaf_host == host)
        };
        if reports.iter().any(|r| r.readings.contains_key(BLOCKS_CLUSTER) && is_in_rule(r)) {
            works = false;
            notes.push(Note::new("held-up").with("host", host));
        }
    }
    let mut max_margin = if healing { 0 } else { current.survives.unwrap_or(MARGIN_LIMIT) };
    let impaired = seen.impaired_hosts();
    if !impaired.is_empty() || leaves.iter().any(|(c, h)| is_link_unconfirmed(seen, c, h)) {
        let is_reliable = |c: &str, h: &HostName| {
            seen.is_up(c, h) && !impaired.contains(h.as_str()) && !is_link_unconfirmed(seen, c, h)
        };
        let reliable = survival::margin(&settled, &hosts, Losses::AtOnce, &is_reliable, MARGIN_LIMIT);
        max_margin = max_margin.min(if reliable.works { reliable.survives.unwrap_or(MARGIN_LIMIT) } else { 0 });
    }
    if leased.is_some() {
        max_margin = 0;
        notes.push(Note::new(wire::NO_FAILOVER));
    }
    if failsafe.is_some() {
        max_margin = 0;
        notes.push(Note::new(wire::FAILSAFE));
    }
    for finding in paused.into_iter().flat_map(|pause| pause.findings(seen)).chain(found) {
        match finding {
            Finding::Lost(note) => {
                works = false;
                notes.push(note);
            }
            Finding::Degraded(note) => notes.push(note),
            Finding::Tolerates(hosts) => max_margin = max_margin.min(hosts),
            Finding::Remark(note) => {
                remarks.insert(note);
            }
        }
    }
    notes.retain(|note| works || note.code != wire::FAILSAFE);
    if seen.reports.is_empty() && !from_operator.iter().any(|r| r.ok && !r.readings.contains_key(wire::balancer::OPEN))
    {
        // No host was reached, so any specific cause would be a guess.
        notes = vec![Note::new("no-host-reached")];
    }
    let margin = works.then_some(max_margin);
    let full_margin = full.works.then_some(full.survives.unwrap_or(MARGIN_LIMIT));
    let state = match (works, margin < full_margin || !notes.is_empty()) {
        (false, _) => State::Lost,
        (true, true) => State::Degraded,
        (true, false) => State::Healthy,
    };
    let external = leaves.is_empty();
    let [margin, full_margin] = [margin, full_margin].map(|margin| margin.filter(|_| !external));
    CapabilityHealth { capability, service: None, state, margin, full_margin, notes, external, parts: vec![] }
}

/// Remarks about running or failed restores, and about the leftovers of interrupted ones. Leftovers do not affect
/// clients, but use disk space.
fn restore_remarks(report: &ProbeReport) -> Vec<Note> {
    let kinds = [
        (RESTORE_INTERRUPTED, "restore-left-loading"),
        (components::RESTORE_ORPHANS, "restore-left-empty"),
        (RESTORE_REPLACED, "restore-left-replaced"),
        (RESTORE_IN_PROGRESS, "restore-under-way"),
        (wire::database::import::UNFINISHED, "import-unfinished"),
    ];
    let to_note = |(reading, code)| Some(Note::new(code).with("what", report.readings.get(reading)?));
    let failed = report.readings.get(RESTORE_FAILED).and_then(|text| serde_json::from_str(text).ok());
    kinds.into_iter().filter_map(to_note).chain(failed).collect()
}

fn member_notes(seen: ClusterReports<'_>, component: &str, host: &HostName) -> Vec<(HostName, Note)> {
    let reports = seen.reports.get(host).map(Vec::as_slice).unwrap_or_default();
    reports
        .iter()
        .filter(|r| r.component == component)
        .filter_map(|r| r.note.clone())
        .filter(|note| !seen.is_explained_by_absent_hosts(note))
        .map(|note| (host.clone(), note))
        .collect()
}

fn hosts_health(seen: ClusterReports<'_>, components: &[ComponentHealth]) -> Vec<HostHealth> {
    let mut notes: BTreeMap<&HostName, Vec<Note>> = BTreeMap::new();
    let mut failing = BTreeSet::new();
    for c in components {
        c.notes.iter().for_each(|(host, note)| notes.entry(host).or_default().push(note.clone()));
        let members = components::hosts_of(seen.cluster, &c.component).into_iter().map(|host| &host.name);
        failing.extend(members.filter(|host| !seen.is_up(&c.component, host)));
    }
    let isolated = seen.isolated_hosts();
    let health_of = |host: &model::Host| HostHealth {
        isolated: isolated.contains(&host.name),
        ..host_health(seen, host, notes.get(&host.name).cloned().unwrap_or_default(), failing.contains(&host.name))
    };
    seen.cluster.hosts.iter().map(health_of).collect()
}

fn host_health(seen: ClusterReports<'_>, host: &model::Host, component_notes: Vec<Note>, failing: bool) -> HostHealth {
    let reached = seen.reports.contains_key(&host.name);
    let notes: Vec<Note> = seen.absent.get(&host.name).cloned().into_iter().chain(component_notes).collect();
    let state = match (reached, failing || !notes.is_empty()) {
        (false, _) => State::Lost,
        (true, true) => State::Degraded,
        (true, false) => State::Healthy,
    };
    HostHealth {
        host: host.name.clone(),
        address: host.address.to_string(),
        roles: host.roles.iter().copied().collect(),
        reached,
        state,
        leads: seen.reports.get(&host.name).map(|reports| held_roles(reports)).unwrap_or_default(),
        build: seen.reports.get(&host.name).and_then(|reports| agent_build(reports)),
        isolated: false,
        notes,
    }
}

fn agent_build(reports: &[ProbeReport]) -> Option<String> {
    let mut of_agent = reports.iter().filter(|report| report.component == components::AGENT);
    of_agent.find_map(|report| report.readings.get("build").or_else(|| report.readings.get("version"))).cloned()
}

/// A host's active roles as its agent reports them, and the virtual IPs that it holds.
pub fn held_roles(reports: &[ProbeReport]) -> BTreeSet<String> {
    let reported = reports.iter().flat_map(|r| r.list(wire::LEADS)).map(str::to_owned);
    let held = reports
        .iter()
        .filter(|r| r.holds_vip())
        .filter_map(|r| Some(format!("vip-{}", r.name.strip_prefix("holds-")?)));
    reported.chain(held).collect()
}

/// Every probe of a host, as its components define them.
pub fn probes(cluster: &Cluster, host: &model::Host) -> Vec<wire::Probe> {
    components::components_on_host(cluster, host).flat_map(|c| c.monitoring().probes(cluster, host)).collect()
}
