//! Checks the hosts before any change, and reports all findings at once so that the operator can fix them together.
//! `check --hosts` shows them all; an `apply` that would bootstrap a new cluster stops if there is an error.

mod backup;
mod build_disks;
mod clocks;
mod disks;
mod external_database;
mod forecast;
mod image_set;
mod image_space;
mod managed_blocks;
mod ports;
mod readdress;
mod refusals;
mod single_host;
mod uniqueness;
mod upgrade;
mod versions;
mod vips;

pub use backup::missing_backup_directory;
pub use clocks::{certificate_clock_errors, operator_clock_errors};
pub use components::Severity;
pub use forecast::{after_removal, after_restore, needs_absent_hosts, simulate_removal};
pub use image_set::{incompatible_images, select_images};
pub use image_space::ImageSpace;
pub use managed_blocks::unterminated_blocks;
pub use readdress::{relocation_queries, relocation_refusals};
pub use refusals::{applied, host_refusals};
pub use upgrade::{check_plan_upgrades as upgrades, check_upgrade as upgrade, newer_data_refusal, signer_refusal};
pub use versions::{
    available_versions, first_image_refusal, image_refusals, queries as version_queries, uninstallable,
};

use std::collections::BTreeMap;

use model::{Cluster, Host, HostName};
use serde::{Deserialize, Serialize};
use wire::{FactQuery, Facts, Note};

use crate::select::Selection;

/// A problem or a remark that the operator should see before applying.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    pub severity: Severity,
    /// `None` if the finding concerns several hosts; the note then lists them.
    pub host: Option<HostName>,
    /// Codes begin with `preflight-`, except that a connection error is passed on unchanged.
    pub note: Note,
}

/// The inputs of the checks, and the findings so far.
struct Check<'a> {
    cluster: &'a Cluster,
    facts: &'a BTreeMap<HostName, Facts>,
    findings: Vec<Finding>,
}

impl<'a> Check<'a> {
    /// The reachable hosts, in the order of the file.
    fn hosts(&self) -> impl Iterator<Item = (&'a Host, &'a Facts)> + use<'a> {
        let facts = self.facts;
        self.cluster.hosts.iter().filter_map(move |h| facts.get(&h.name).map(|f| (h, f)))
    }

    /// Whether a host is already a part of this cluster.
    fn is_cluster_member(&self, facts: &Facts) -> bool {
        facts.cluster.as_ref() == Some(&self.cluster.name)
    }

    fn add_for_host(&mut self, severity: Severity, host: &Host, note: Note) {
        self.findings.push(Finding { severity, host: Some(host.name.clone()), note });
    }

    /// Adds a cluster-wide finding, unless the same note was already added.
    fn add_once(&mut self, severity: Severity, note: Note) {
        if !self.findings.iter().any(|f| f.note == note) {
            self.add_for_cluster(severity, note);
        }
    }

    fn add_for_cluster(&mut self, severity: Severity, note: Note) {
        self.findings.push(Finding { severity, host: None, note });
    }
}

/// All findings, sorted by severity, then with cluster-wide ones first, then in the file's host order.
///
/// `facts` has the reachable hosts' answers to [`queries`]. `unreachable` has the connection errors of the other hosts.
/// `operator_clock` is the number of milliseconds by which each host's clock is ahead of the operator's.
pub fn preflight(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    unreachable: &BTreeMap<HostName, Note>,
    operator_clock: &BTreeMap<HostName, i64>,
) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    for (host, note) in unreachable {
        check.findings.push(Finding { severity: Severity::Error, host: Some(host.clone()), note: note.clone() });
    }
    components::memoized(cluster, || {
        single_host::check(&mut check);
        backup::check(&mut check);
        versions::check(&mut check);
        refusals::check(&mut check, None, &Selection::default());
        disks::check(&mut check);
        build_disks::check(&mut check);
        check_components(&mut check);
        ports::check(&mut check);
        uniqueness::check_unique_hosts(&mut check);
        clocks::check(&mut check, operator_clock);
        external_database::check(&mut check);
        vips::check_addresses(&mut check);
        vips::check_vrids(&mut check);
    });
    let host_position = |f: &Finding| f.host.as_ref().map(|name| cluster.hosts.iter().position(|h| h.name == *name));
    check.findings.sort_by_cached_key(|f| (f.severity, host_position(f)));
    check.findings
}

/// Warnings about values that should be equal on all hosts.
pub(crate) fn disagreements(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Note> {
    let view = components::ClusterFacts { cluster, facts, recover_with: None };
    components::all().iter().flat_map(|component| component.agreement(view).warnings).collect()
}

fn check_components(check: &mut Check<'_>) {
    let cluster = check.cluster;
    for note in disagreements(cluster, check.facts) {
        check.add_for_cluster(Severity::Warning, note);
    }
    for (severity, note) in components::all().iter().flat_map(|c| c.preflight().file_findings(cluster)) {
        check.add_for_cluster(severity, note);
    }
    for (host, facts) in check.hosts() {
        let host_facts = components::HostFacts { cluster, host, facts };
        for found in components::components_on_host(cluster, host)
            .flat_map(|component| component.preflight().host_findings(host_facts))
        {
            if found.is_cluster_wide {
                check.add_once(found.severity, found.note);
            } else {
                check.add_for_host(found.severity, host, found.note);
            }
        }
    }
}

/// The hosts of the last applied file whose address is no longer in `cluster`.
pub fn removed_hosts(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Host> {
    let is_kept = |host: &Host| cluster.hosts.iter().any(|h| h.address == host.address);
    let hosts = applied(facts.values()).map(|applied| applied.hosts).unwrap_or_default();
    hosts.into_iter().filter(|host| !is_kept(host)).collect()
}

/// The hosts that are to join a running cluster, and on which nothing has been deployed yet.
pub fn undeployed_hosts(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<HostName> {
    let Some(applied) = applied(facts.values()) else { return vec![] };
    let known = |host: &Host| applied.hosts.iter().any(|h| h.name == host.name || h.address == host.address);
    let is_blank = |host: &&Host| facts.get(&host.name).is_some_and(|f| f.cluster.is_none());
    cluster.hosts.iter().filter(|h| !known(h)).filter(is_blank).map(|h| h.name.clone()).collect()
}

/// The reasons why the selected part of the cluster file cannot be applied. If there are any, no step runs.
pub fn refusals(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    recover_with: Option<&HostName>,
    selection: &Selection,
) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    components::memoized(cluster, || refusals::check(&mut check, recover_with, selection));
    check.findings
}

/// The fact queries that [`address_conflicts`] needs. Empty if the file adds no virtual IP and no port.
pub fn conflict_queries(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> BTreeMap<HostName, Vec<FactQuery>> {
    let recent_clusters = recent_clusters(facts);
    let Some(applied) = recent_clusters.first() else { return BTreeMap::new() };
    let has_new_vips = !vips::new_addresses(cluster, &recent_clusters).is_empty();
    let host_queries = |host: &Host| {
        let mut queries = vips::queries(cluster, host);
        queries.retain(|query| has_new_vips && matches!(query, FactQuery::Answers(_)));
        queries
            .extend((!ports::new_ports(cluster, host, applied).is_empty()).then(|| ports::query(cluster, host).into()));
        (!queries.is_empty()).then(|| (host.name.clone(), queries))
    };
    components::memoized(cluster, || cluster.hosts.iter().filter_map(host_queries).collect())
}

/// The clusters of the last applied file and of the one before it, newest first.
fn recent_clusters(facts: &BTreeMap<HostName, Facts>) -> Vec<Cluster> {
    applied(facts.values()).into_iter().chain(refusals::applied_before(facts.values())).collect()
}

/// Errors for desired virtual IPs and ports that are already in use.
pub fn address_conflicts(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    vips::check_addresses(&mut check);
    ports::check_new_ports(&mut check);
    check.findings.retain(|f| f.severity == Severity::Error);
    check.findings
}

/// A wrong account or password of an external database.
const EXTERNAL_DENIED: &str = "preflight-external-denied";

/// Why an external database cannot be used as configured. A run is then refused before it changes anything.
///
/// If the cluster file is already applied (`is_deployed`), only a wrong password counts, because the run would copy it
/// to the hosts. A server that is down, or that its administrator changed, shows in `status` and must not block a
/// repair of the cluster.
pub fn external_refusals(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>, is_deployed: bool) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    external_database::check(&mut check);
    check.findings.retain(|f| f.severity == Severity::Error && (!is_deployed || f.note.code == EXTERNAL_DENIED));
    check.findings
}

/// Preflight's fact queries for this host, including its firewall and the disks of existing engines. The first
/// candidate of a virtual IP probes that address, one host per network listens for VRRP, and the hosts that need an
/// external database probe it.
pub fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = vips::queries(cluster, host);
    queries.extend(components::external_query(cluster, host));
    queries.push(ports::query(cluster, host).into());
    queries.extend(disks::queries(cluster, host).into_iter().chain(build_disks::queries(host)).map(Into::into));
    queries.extend(versions::queries(cluster, host));
    queries
        .extend(components::components_on_host(cluster, host).flat_map(|c| c.preflight().extra_queries(cluster, host)));
    queries.extend(crate::desired::data_version_queries(cluster, host));
    queries
}
