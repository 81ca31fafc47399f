//! Separates the causes among the findings of a health check from their symptoms.
//!
//! A finding is a symptom only if an earlier cause explains it, according to the components' availability rules. Any
//! other finding is a cause, so a second, unrelated failure is never hidden.

use std::collections::BTreeSet;

use components::{Capability, Losses, Scope, Subject};
use model::{Cluster, HostName};
use planner::health::{CapabilityHealth, Health, HostHealth, State};
use wire::Note;

use super::codes::{self, Effect};
use crate::status::{implies_host_is_up, maintenance_remarks};

/// In the order in which causes are reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Unreachable,
    /// The host appears to run, but cannot be queried.
    Inaccessible,
    /// The host responds to the operator, but is on the smaller side of a network partition.
    Partitioned,
    UnfinishedChange,
    UnresponsiveAgent,
    DiskFull,
    ImpairedNetwork,
    /// An operator has stopped a service.
    Stopped,
    Failed,
    /// A finding about a whole capability, such as a firewall that blocks an endpoint.
    Capability,
    /// A member works, but reports a problem.
    Warning,
    /// A host in maintenance is down. That explains findings, but is not reported as a fault.
    Maintenance,
}

impl Kind {
    /// The name in JSON and in message IDs.
    pub fn id(self) -> &'static str {
        match self {
            Self::Unreachable => "unreachable",
            Self::Inaccessible => "inaccessible",
            Self::Partitioned => "partitioned",
            Self::UnfinishedChange => "unfinished-change",
            Self::UnresponsiveAgent => "unresponsive-agent",
            Self::DiskFull => "disk-full",
            Self::ImpairedNetwork => "impaired-network",
            Self::Stopped => "stopped",
            Self::Failed => "failed",
            Self::Capability => "capability",
            Self::Warning => "warning",
            Self::Maintenance => "maintenance",
        }
    }

    fn is_absent_host(self) -> bool {
        matches!(
            self,
            Self::Unreachable | Self::Inaccessible | Self::Partitioned | Self::UnresponsiveAgent | Self::Maintenance
        )
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Finding<'h> {
    pub host: Option<&'h HostName>,
    pub component: Option<&'h str>,
    pub note: &'h Note,
}

#[derive(Debug)]
pub(super) struct Cause<'h> {
    pub kind: Kind,
    pub hosts: BTreeSet<&'h HostName>,
    /// `None` if the cause affects whole hosts.
    pub component: Option<&'h str>,
    /// The findings that describe the cause and its remedy.
    pub findings: Vec<Finding<'h>>,
    pub symptoms: Vec<Finding<'h>>,
    /// For unreachable hosts: whether an outage is due to them, rather than to another cause.
    pub explains_outage: bool,
}

impl Cause<'_> {
    fn includes(&self, component: &str, host: &HostName) -> bool {
        self.hosts.contains(host) && self.component.is_none_or(|own| own == component)
    }

    /// The members of a scope that the cause impairs. A warning impairs none.
    fn members_in<'s>(&self, scope: &'s Scope) -> impl Iterator<Item = &'s str> {
        let leaves = scope.rule.leaves().into_iter().filter(|_| self.kind != Kind::Warning);
        leaves.filter(|(component, host)| self.includes(component, host)).map(|(component, _)| component)
    }

    fn affects(&self, scope: &Scope) -> bool {
        self.members_in(scope).next().is_some()
    }
}

/// The rows of the capability table: one for each service, and one for the rest of each capability.
pub fn subjects(health: &Health) -> impl Iterator<Item = (Subject, &CapabilityHealth)> {
    let rows = health
        .capabilities
        .iter()
        .flat_map(|it| if it.parts.is_empty() { std::slice::from_ref(it) } else { &it.parts });
    rows.map(|row| (Subject { capability: row.capability, service: row.service.clone() }, row))
}

/// The causes, most fundamental first.
pub(super) fn find<'h>(cluster: &Cluster, health: &'h Health) -> Vec<Cause<'h>> {
    let mut search = Search { health, scopes: vec![], causes: vec![], failed: BTreeSet::new() };
    search.add_absent_hosts();
    for note in &health.owed {
        search.cause(Kind::UnfinishedChange, None).findings.push(Finding { host: None, component: None, note });
    }
    let mut findings = findings(health);
    if !findings.is_empty() {
        search.scopes = components::scopes(cluster);
        search.add_partition();
    }
    findings.retain(|finding| !search.add_host_fault(*finding));
    // A cause must precede its symptoms: data before its clients, and faults before their known effects.
    findings.sort_by_key(|finding| {
        let effect = codes::effect(finding.note).map(|effect| effect != Effect::Of(Capability::Coordination));
        (finding.component.is_none(), !finding.component.is_some_and(is_foundation), effect)
    });
    findings.into_iter().for_each(|finding| search.add(finding));
    let explains_outage = health.state == State::Lost && search.absent_hosts_explain_outage();
    search.causes.iter_mut().for_each(|it| it.explains_outage = explains_outage && it.kind == Kind::Unreachable);
    search.causes.retain(|cause| cause.kind != Kind::Maintenance);
    // During an outage, a host that only reduces redundancy is the last thing to attend to.
    let is_secondary = |kind| kind == Kind::Unreachable && health.state == State::Lost && !explains_outage;
    search.causes.sort_by_key(|cause| (is_secondary(cause.kind), cause.kind));
    search.causes
}

/// The findings of components, the platform and capabilities, except on hosts that only yield roles for maintenance.
fn findings(health: &Health) -> Vec<Finding<'_>> {
    let yielding: BTreeSet<_> = health.hosts.iter().filter(|it| it.only_yields_roles()).map(|it| &it.host).collect();
    let of_components = health.components.iter().flat_map(|it| {
        let notes = it.notes.iter().filter(|(host, _)| !yielding.contains(host));
        notes.map(|(host, note)| Finding { host: Some(host), component: Some(&it.component), note })
    });
    let of_platform = health.platform.iter().flat_map(|check| &check.notes);
    let of_platform = of_platform.map(|(host, note)| Finding { host: Some(host), component: None, note });
    let of_capabilities = subjects(health).map(|(_, row)| row).chain(&health.capabilities).flat_map(|it| &it.notes);
    let on_holder = |note| Finding { host: holder(health, note), component: None, note };
    let mut listed = BTreeSet::new();
    let all = of_components.chain(of_platform).chain(of_capabilities.map(on_holder));
    all.filter(|finding| listed.insert((finding.host, finding.note))).collect()
}

/// The host on which a capability's commands must be run.
fn holder<'h>(health: &'h Health, note: &Note) -> Option<&'h HostName> {
    let name = note.args.get("holder").filter(|_| note.args.contains_key("lines"))?;
    health.hosts.iter().map(|it| &it.host).find(|host| host.as_str() == name)
}

/// Whether a finding results from the isolation of these hosts.
fn follows_partition(Finding { host, note, .. }: Finding<'_>, isolated: &BTreeSet<&HostName>) -> bool {
    let is_isolated = |name: &str| isolated.iter().any(|host| host.as_str() == name);
    let names_only_isolated = |argument| note.args.get(argument).is_some_and(|it| it.split(", ").all(is_isolated));
    match note.code.as_str() {
        wire::code::SERVICE_STOPPED => false,
        "vip-several-holders" => true,
        "endpoint-missed" | "endpoint-unreached" => names_only_isolated("hosts") || names_only_isolated("holder"),
        _ => host.is_some_and(|host| isolated.contains(host)),
    }
}

/// Whether a component stores data, or decides which copy is used.
fn is_foundation(component: &str) -> bool {
    component == codes::AGENT || components::by_leaf(component).is_some_and(|it| it.data_unit().is_some())
}

struct Search<'h> {
    health: &'h Health,
    scopes: Vec<Scope>,
    causes: Vec<Cause<'h>>,
    /// The failed members on reachable hosts that the causes account for.
    failed: BTreeSet<(&'h str, &'h HostName)>,
}

impl<'h> Search<'h> {
    /// The cause of this kind and component, which is added if necessary.
    fn cause(&mut self, kind: Kind, component: Option<&'h str>) -> &mut Cause<'h> {
        let is_same = |it: &Cause<'_>| (it.kind, it.component) == (kind, component) && kind != Kind::Capability;
        let index = self.causes.iter().position(is_same).unwrap_or_else(|| {
            let (hosts, findings, symptoms) = Default::default();
            self.causes.push(Cause { kind, hosts, component, findings, symptoms, explains_outage: false });
            self.causes.len() - 1
        });
        &mut self.causes[index]
    }

    fn add_absent_hosts(&mut self) {
        let health = self.health;
        let in_maintenance: BTreeSet<_> = maintenance_remarks(health).filter_map(|it| it.args.get("host")).collect();
        for host in health.hosts.iter().filter(|host| !host.reached) {
            // A host in maintenance is expected to be down, unless clients need it now.
            let kind = if health.state != State::Lost && in_maintenance.contains(&host.host.0) {
                Kind::Maintenance
            } else if host.notes.iter().any(implies_host_is_up) {
                Kind::Inaccessible
            } else {
                Kind::Unreachable
            };
            let cause = self.cause(kind, None);
            cause.hosts.insert(&host.host);
            let errors = host.notes.iter().map(|note| Finding { host: Some(&host.host), component: None, note });
            if kind == Kind::Inaccessible { &mut cause.findings } else { &mut cause.symptoms }.extend(errors);
        }
        // A stopped host in maintenance explains only what the faults do not.
        self.causes.sort_by_key(|cause| cause.kind);
    }

    fn add_partition(&mut self) {
        let health = self.health;
        for host in health.hosts.iter().filter(|host| host.isolated) {
            self.cause(Kind::Partitioned, None).hosts.insert(&host.host);
        }
    }

    /// The hosts that a finding reports as not having joined etcd, as after a restore that they missed.
    fn unjoined_hosts(&self, note: &Note) -> Vec<&'h HostHealth> {
        let missing = note.args.get("missing").filter(|_| note.code == codes::ETCD_MEMBERS_DIFFER);
        let names: Vec<_> = missing.into_iter().flat_map(|names| names.split(", ")).collect();
        self.health.hosts.iter().filter(|it| names.contains(&it.host.as_str())).collect()
    }

    /// Adds a finding that describes a fault of a whole host. Returns whether it is one.
    fn add_host_fault(&mut self, finding: Finding<'h>) -> bool {
        let Finding { host, note, .. } = finding;
        let suspects = host.map(|host| wire::network::suspect_hosts(note, host.as_str())).unwrap_or_default();
        let unjoined = self.unjoined_hosts(note);
        if !suspects.is_empty() {
            let hosts = self.health.hosts.iter().map(|it| &it.host).filter(|host| suspects.contains(&host.as_str()));
            let cause = self.cause(Kind::ImpairedNetwork, None);
            cause.hosts.extend(hosts);
            cause.findings.push(finding);
        } else if codes::DISK_FULL.contains(&note.code.as_str()) {
            self.record_failure(finding);
            let cause = self.cause(Kind::DiskFull, None);
            cause.hosts.extend(host);
            cause.findings.push(finding);
        } else if unjoined.iter().any(|it| it.reached) {
            let cause = self.cause(Kind::UnfinishedChange, finding.component);
            cause.hosts.extend(unjoined.iter().filter(|it| it.reached).map(|it| &it.host));
            cause.findings.push(finding);
        } else if note.code == codes::START_AGENT {
            self.cause(Kind::UnresponsiveAgent, None).findings.push(finding);
        } else if codes::UNOBSERVED.contains(&note.code.as_str()) {
            self.cause(Kind::UnresponsiveAgent, None).hosts.extend(host);
        } else {
            return false;
        }
        true
    }

    fn add(&mut self, finding: Finding<'h>) {
        let is_independent = codes::INDEPENDENT.contains(&finding.note.code.as_str());
        if let Some(index) = self.explanation(finding).filter(|_| !is_independent) {
            self.causes[index].symptoms.push(finding);
        } else {
            let kind = match finding.component {
                None => Kind::Capability,
                Some(_) if finding.note.code == wire::code::SERVICE_STOPPED => Kind::Stopped,
                Some(_) if self.has_failed(finding) && !is_independent => Kind::Failed,
                Some(_) => Kind::Warning,
            };
            // A platform's check reports the same finding for several hosts.
            let is_same = |it: &&mut Cause<'_>| it.kind == kind && it.findings.iter().any(|it| it.note == finding.note);
            let cause = match self.causes.iter_mut().find(is_same).filter(|_| kind == Kind::Capability) {
                Some(cause) => cause,
                None => self.cause(kind, finding.component),
            };
            cause.hosts.extend(finding.host.filter(|_| kind != Kind::Capability));
            cause.findings.push(finding);
        }
        self.record_failure(finding);
    }

    fn record_failure(&mut self, finding: Finding<'h>) {
        self.failed.extend(finding.component.zip(finding.host).filter(|_| self.has_failed(finding)));
    }

    fn has_failed(&self, Finding { host, component, .. }: Finding<'_>) -> bool {
        let own = self.health.components.iter().find(|it| Some(it.component.as_str()) == component);
        own.zip(host).is_some_and(|(component, host)| component.failed.contains(host))
    }

    /// The index of the cause of which a finding is a symptom.
    fn explanation(&self, finding: Finding<'_>) -> Option<usize> {
        let scopes = self.scopes_of(finding);
        let find = |explains: &dyn Fn(&Cause<'_>) -> bool| self.causes.iter().position(explains);
        let affects_all = |cause: &Cause<'_>| !scopes.is_empty() && scopes.iter().all(|scope| cause.affects(scope));
        let on_faulty_host = |cause: &Cause<'_>| {
            matches!(cause.kind, Kind::DiskFull | Kind::ImpairedNetwork)
                && finding.host.is_some_and(|host| cause.hosts.contains(host))
                && finding.component.is_some_and(is_foundation)
                && self.has_failed(finding)
        };
        let of_partition =
            |cause: &Cause<'_>| cause.kind == Kind::Partitioned && follows_partition(finding, &cause.hosts);
        // A singleton's lease controller starts after the local etcd.
        let of_unjoined = |cause: &Cause<'_>| match cause.kind {
            Kind::UnfinishedChange => {
                finding.host.is_some_and(|host| cause.hosts.contains(host))
                    && (finding.component == cause.component
                        || (finding.note.code == codes::UNIT_NOT_ACTIVE && affects_all(cause)))
            }
            kind => {
                kind.is_absent_host()
                    && self.unjoined_hosts(finding.note).iter().any(|it| cause.hosts.contains(&it.host))
            }
        };
        let by_code = || match codes::effect(finding.note)? {
            Effect::Of(capability) => {
                let scope = self.scope(&Subject { capability, service: None })?;
                find(&|cause| cause.members_in(scope).any(is_foundation))
            }
            Effect::OfService => {
                let leaf = components::service_leaf(finding.note.args.get("service")?);
                let has_failed = self.failed.iter().any(|(component, _)| *component == leaf);
                let scope = self.scopes.iter().find(|scope| scope.subject.id() == leaf)?;
                find(&|cause| cause.component == Some(&leaf))
                    .or_else(|| find(&|cause| cause.affects(scope)).filter(|_| has_failed))
            }
            Effect::OfNetwork => find(&|cause| cause.kind == Kind::ImpairedNetwork),
            Effect::OfAnyMember => find(&affects_all),
        };
        let is_predicted = || {
            (finding.component.is_none() || self.has_failed(finding))
                && finding.note.code != wire::code::SERVICE_STOPPED
                && scopes.iter().all(|scope| self.is_outage_predicted(scope, finding.component))
        };
        find(&of_partition)
            .or_else(|| find(&on_faulty_host))
            .or_else(|| find(&of_unjoined))
            .or_else(by_code)
            .or_else(|| find(&affects_all).filter(|_| is_predicted()))
    }

    fn scope(&self, subject: &Subject) -> Option<&Scope> {
        self.scopes.iter().find(|scope| scope.subject == *subject)
    }

    /// The scopes that include the finding's member, or whose capability reports the finding.
    fn scopes_of(&self, Finding { host, component, note }: Finding<'_>) -> Vec<&Scope> {
        match component.zip(host) {
            Some(member) => self.scopes.iter().filter(|scope| scope.rule.leaves().contains(&member)).collect(),
            None => {
                let reporting = subjects(self.health).filter(|(_, row)| row.notes.contains(note));
                reporting.filter_map(|(subject, _)| self.scope(&subject)).collect()
            }
        }
    }

    /// False if other causes account for every outage, so that the return of the absent hosts would end none.
    fn absent_hosts_explain_outage(&self) -> bool {
        let is_present = |_: &str, host: &HostName| {
            !self.causes.iter().any(|it| it.kind.is_absent_host() && it.hosts.contains(host))
        };
        let has_other_cause = |scope: &Scope| {
            scope.rule.holds(Losses::AtOnce, &is_present)
                && self.causes.iter().any(|it| !it.kind.is_absent_host() && it.affects(scope))
        };
        let mut lost = subjects(self.health).filter(|(_, row)| row.state == State::Lost).peekable();
        lost.peek().is_none() || lost.any(|(subject, _)| !self.scope(&subject).is_some_and(has_other_cause))
    }

    /// Whether a scope is down, and the known failures suffice for that without those of `except`.
    fn is_outage_predicted(&self, scope: &Scope, except: Option<&str>) -> bool {
        let is_up = |component: &str, host: &HostName| {
            let is_absent = self.causes.iter().any(|it| it.kind.is_absent_host() && it.hosts.contains(host));
            !is_absent && (Some(component) == except || !self.failed.contains(&(component, host)))
        };
        subjects(self.health).any(|(subject, row)| subject == scope.subject && row.state == State::Lost)
            && !scope.rule.holds(Losses::AtOnce, &is_up)
    }
}
