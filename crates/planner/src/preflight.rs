//! What is wrong with the hosts before anything is changed on them: all findings at once, so that an operator repairs
//! them in one round. `check --hosts` shows them all; the `apply` that would bootstrap
//! a new cluster goes no further than an error.

mod alone;
mod backup;
mod blocks;
mod build_disks;
mod clocks;
mod disks;
mod external;
mod forecast;
mod image;
mod image_set;
mod moved;
mod ports;
mod room;
mod together;
mod upgrade;
mod versions;
mod vips;
mod whole;

pub use backup::no_backups;
pub use blocks::unended;
pub use clocks::{outvoted, unsignable};
pub use components::Severity;
pub use forecast::{after_removal, after_restore, needs_absent_hosts, project_removal};
pub use image_set::{incompatible_images, select_images};
pub use moved::{relocation_queries, relocation_refusals};
pub use room::Room;
pub use upgrade::{distrusted, judged as upgrade, of_plan as upgrades, outdated};
pub use versions::{lacking, of_image, offered, queries as offer, uninstallable, unsupplied};
pub use whole::{applied, refused_on};

use std::collections::BTreeMap;

use model::{Cluster, Host, HostName};
use serde::{Deserialize, Serialize};
use wire::{FactQuery, Facts, Note};

use crate::select::Selection;

/// One thing that the operator should know before applying.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    pub severity: Severity,
    /// `None` for what concerns several hosts: the note names them.
    pub host: Option<HostName>,
    /// Codes begin with `preflight-`, but for why a host was not reached, which is passed on as it came.
    pub note: Note,
}

/// Everything that is known, and what was found so far.
struct Check<'a> {
    cluster: &'a Cluster,
    facts: &'a BTreeMap<HostName, Facts>,
    findings: Vec<Finding>,
}

impl<'a> Check<'a> {
    /// The hosts that answered, in the order of the file.
    fn hosts(&self) -> impl Iterator<Item = (&'a Host, &'a Facts)> + use<'a> {
        let facts = self.facts;
        self.cluster.hosts.iter().filter_map(move |h| facts.get(&h.name).map(|f| (h, f)))
    }

    /// Whether a host is already a part of this cluster.
    fn is_ours(&self, facts: &Facts) -> bool {
        facts.cluster.as_ref() == Some(&self.cluster.name)
    }

    fn on(&mut self, severity: Severity, host: &Host, note: Note) {
        self.findings.push(Finding { severity, host: Some(host.name.clone()), note });
    }

    /// What several hosts see alike, said once.
    fn once(&mut self, severity: Severity, note: Note) {
        if !self.findings.iter().any(|f| f.note == note) {
            self.over_all(severity, note);
        }
    }

    fn over_all(&mut self, severity: Severity, note: Note) {
        self.findings.push(Finding { severity, host: None, note });
    }
}

/// All findings, the gravest first, then those on several hosts, then in the order of the file.
///
/// `facts` holds the hosts that answered, with the answers to [`queries`]; `unreachable` says why the others did not;
/// `operator_clock` is by how many milliseconds each host's clock is ahead of the operator's.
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
        alone::check(&mut check);
        backup::check(&mut check);
        versions::check(&mut check);
        whole::check(&mut check, None, &Selection::default());
        disks::check(&mut check);
        build_disks::check(&mut check);
        of_components(&mut check);
        ports::check(&mut check);
        together::identities(&mut check);
        clocks::check(&mut check, operator_clock);
        external::check(&mut check);
        vips::addresses(&mut check);
        vips::vrids(&mut check);
    });
    let place = |f: &Finding| f.host.as_ref().map(|name| cluster.hosts.iter().position(|h| h.name == *name));
    check.findings.sort_by_cached_key(|f| (f.severity, place(f)));
    check.findings
}

/// Warnings about values that should be equal on all hosts.
pub(crate) fn disagreements(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Note> {
    let view = components::ClusterFacts { cluster, facts, recover_with: None };
    components::all().iter().flat_map(|component| component.agreement(view).warnings).collect()
}

fn of_components(check: &mut Check<'_>) {
    let cluster = check.cluster;
    for note in disagreements(cluster, check.facts) {
        check.over_all(Severity::Warning, note);
    }
    for (severity, note) in components::all().iter().flat_map(|c| c.preflight().file_findings(cluster)) {
        check.over_all(severity, note);
    }
    for (host, facts) in check.hosts() {
        let at = components::At { cluster, host, facts };
        for found in components::on(cluster, host).flat_map(|component| component.preflight().host_findings(at)) {
            if found.of_cluster {
                check.once(found.severity, found.note);
            } else {
                check.on(found.severity, host, found.note);
            }
        }
    }
}

/// Hosts of the cluster as it was applied last at whose address the file has nobody.
pub fn left(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Host> {
    let stays = |host: &Host| cluster.hosts.iter().any(|h| h.address == host.address);
    let hosts = applied(facts.values()).map(|applied| applied.hosts).unwrap_or_default();
    hosts.into_iter().filter(|host| !stays(host)).collect()
}

/// Hosts that a cluster which runs is to take in, and on which nothing was made yet.
pub fn newcomers(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<HostName> {
    let Some(applied) = applied(facts.values()) else { return vec![] };
    let known = |host: &Host| applied.hosts.iter().any(|h| h.name == host.name || h.address == host.address);
    let bare = |host: &&Host| facts.get(&host.name).is_some_and(|f| f.cluster.is_none());
    cluster.hosts.iter().filter(|h| !known(h)).filter(bare).map(|h| h.name.clone()).collect()
}

/// Why no run can bring the selected part of this file about: nothing of it is begun then.
pub fn refusals(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    recover_with: Option<&HostName>,
    selection: &Selection,
) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    components::memoized(cluster, || whole::check(&mut check, recover_with, selection));
    check.findings
}

/// What the hosts must be asked before [`taken`] can be answered; nothing where the file wants no virtual IP and no port that
/// they do not have yet.
pub fn of_new(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> BTreeMap<HostName, Vec<FactQuery>> {
    let told = told(facts);
    let Some(applied) = told.first() else { return BTreeMap::new() };
    let addresses = !vips::new_ones(cluster, &told).is_empty();
    let of = |host: &Host| {
        let mut queries = vips::queries(cluster, host);
        queries.retain(|query| addresses && matches!(query, FactQuery::Answers(_)));
        queries
            .extend((!ports::new_ones(cluster, host, applied).is_empty()).then(|| ports::query(cluster, host).into()));
        (!queries.is_empty()).then(|| (host.name.clone(), queries))
    };
    components::memoized(cluster, || cluster.hosts.iter().filter_map(of).collect())
}

/// What the hosts were last told to be, and before that.
fn told(facts: &BTreeMap<HostName, Facts>) -> Vec<Cluster> {
    applied(facts.values()).into_iter().chain(whole::before(facts.values())).collect()
}

/// Wanted virtual IPs and ports that somebody else has.
pub fn taken(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    vips::addresses(&mut check);
    ports::newly_taken(&mut check);
    check.findings.retain(|f| f.severity == Severity::Error);
    check.findings
}

/// A wrong account or password of an external database.
const EXTERNAL_DENIED: &str = "preflight-external-denied";

/// Why an external database cannot be used as the file says: what a run is refused for before it changes anything.
///
/// Where the cluster stands already and the file is the one it stands by, only a wrong password counts, which would
/// otherwise go to the hosts: a server that is down or was changed by its keeper shows in the status, and is no reason to
/// keep a cluster from being repaired.
pub fn external_refusals(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>, stands: bool) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    external::check(&mut check);
    check.findings.retain(|f| f.severity == Severity::Error && (!stands || f.note.code == EXTERNAL_DENIED));
    check.findings
}

/// What preflight must look at on this host: its firewall and the disks of engines that are there; the first candidate of a virtual IP asks for its address, one host per
/// network listens for VRRP, and those who need an external database look at it.
pub fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = vips::queries(cluster, host);
    queries.extend(components::external_query(cluster, host));
    queries.push(ports::query(cluster, host).into());
    queries.extend(disks::queries(cluster, host).into_iter().chain(build_disks::queries(host)).map(Into::into));
    queries.extend(versions::queries(cluster, host));
    queries.extend(components::on(cluster, host).flat_map(|c| c.preflight().extra_queries(cluster, host)));
    queries.extend(upgrade::noted(cluster, host));
    queries
}
