//! The result of an inspection, and the helpers that all inspections share.

use model::{Capability, Cluster, Host, HostName, PlatformKind, Role};
use serde::Serialize;
use wire::query::{self, Output, Query};
use wire::{FactQuery, Note};

use crate::component::ClusterFacts;
use crate::shared::addresses;

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// The check's ID. Its title is the message `check-<id>`.
    pub check: &'static str,
    /// How many of the `total` items passed. 0 of 0 means that the check could not run.
    pub healthy: usize,
    pub total: usize,
    /// The problems, each with its host.
    pub notes: Vec<(HostName, Note)>,
    /// A capability that accepts connections but serves no client, and the cause.
    #[serde(skip)]
    pub outage: Option<(Capability, Note)>,
    /// Information that is not a fault. It is shown with the other remarks of `status`.
    #[serde(skip)]
    pub remark: Option<Note>,
    /// Set if the notes are faults of their hosts, and not only observed there.
    #[serde(skip)]
    pub impairment: Option<Impairment>,
}

/// The hosts that failed and passed a check of a capability. One working host is enough to provide it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Impairment {
    pub capability: Capability,
    pub failed: Vec<HostName>,
    pub passed: Vec<HostName>,
}

impl Impairment {
    fn failed_hosts(&self) -> Option<String> {
        let names: Vec<_> = self.failed.iter().map(HostName::as_str).collect();
        (!names.is_empty()).then(|| names.join(", "))
    }

    /// The most host failures that the capability still tolerates, and why.
    pub fn max_tolerance(&self) -> Option<(usize, Note)> {
        Some((self.passed.len().saturating_sub(1), Note::new("hosts-impaired").with("hosts", self.failed_hosts()?)))
    }

    /// Refuses to stop `hosts` if, with those `in_maintenance`, only hosts that failed the check would remain.
    pub fn refusal(&self, hosts: &[HostName], in_maintenance: &[HostName]) -> Option<Note> {
        let down = self.failed_hosts()?;
        let stops_all = self.passed.iter().any(|host| hosts.contains(host))
            && self.passed.iter().all(|host| hosts.contains(host) || in_maintenance.contains(host));
        stops_all.then(|| Note::new("stop-loses").with("capabilities", self.capability.id()).with("down", down))
    }
}

impl Check {
    /// Builds a check from each item's problem, which is `None` for a healthy item. Returns `None` if there are no
    /// items.
    pub fn from_items(check: &'static str, items: impl IntoIterator<Item = Option<(HostName, Note)>>) -> Option<Self> {
        let items: Vec<_> = items.into_iter().collect();
        let (total, notes): (_, Vec<_>) = (items.len(), items.into_iter().flatten().collect());
        (total > 0).then(|| Self {
            check,
            healthy: total - notes.len(),
            total,
            notes,
            outage: None,
            remark: None,
            impairment: None,
        })
    }
}

pub(super) fn is_platform(cluster: &Cluster, kind: PlatformKind) -> bool {
    cluster.platform.is_some_and(|platform| platform.kind == kind)
}

pub(super) fn reachable_hosts<'c>(view: ClusterFacts<'c>) -> impl Iterator<Item = &'c Host> {
    view.cluster.hosts.iter().filter(move |host| view.facts.contains_key(&host.name))
}

/// The host that runs the checks that need only one host.
pub(super) fn checking_host<'c>(view: ClusterFacts<'c>) -> Option<&'c Host> {
    reachable_hosts(view).min_by_key(|host| !is_control_host(host))
}

pub(super) fn is_control_host(host: &Host) -> bool {
    host.roles.contains(&Role::Control)
}

pub(super) fn exists(path: &str) -> FactQuery {
    FactQuery::Exists(path.into())
}

pub(super) fn has_path(view: ClusterFacts<'_>, host: &Host, path: &str) -> bool {
    view.fact(&host.name, &query::exists(path)) == Some(&true)
}

/// Runs a command with a three-second timeout, so that a hung platform does not block `status`.
pub(super) fn command_query(args: &[&str]) -> Query<Output> {
    query::printed(["timeout", "3"].iter().chain(args).map(|arg| (*arg).to_owned()).collect(), None)
}

/// The note for a failed command, with its error output.
pub(super) fn command_error(program: &str, output: &str) -> Note {
    if output.is_empty() {
        Note::new("platform-program-late")
    } else {
        Note::new("platform-program-fails").with("said", output)
    }
    .with("program", program)
}

/// Sanitises and truncates external text for a terminal.
pub(super) fn sanitize(text: &str) -> String {
    text.trim().chars().filter(|c| !c.is_control()).take(200).collect()
}

/// The host of a URL, or of an address with or without a port.
pub(super) fn host_of(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let authority = rest.split('/').next().unwrap_or(rest);
    match authority.strip_prefix('[') {
        Some(inside) => inside.split(']').next().unwrap_or(inside),
        None if authority.matches(':').count() > 1 => authority,
        None => authority.split(':').next().unwrap_or(authority),
    }
}

/// The cluster host that a URL points to.
pub(super) fn cluster_host<'c>(cluster: &'c Cluster, url: &str) -> Option<&'c Host> {
    let name = host_of(url);
    let address = name.parse().ok();
    cluster.hosts.iter().find(|host| {
        let by_address =
            address.is_some_and(|address| host.address == address || host.external_address == Some(address));
        by_address || name == host.name.as_str() || name == format!("{}.{}", host.name, cluster.name)
    })
}

/// Formats a name or address for use in a URL.
pub(super) fn bracket_ipv6(host: impl ToString) -> String {
    let host = host.to_string();
    if host.contains(':') { format!("[{host}]") } else { host }
}

/// The same URL, or bare address, with another host.
pub(super) fn with_host(url: &str, host: &str) -> String {
    if url.contains("://") {
        url.replacen(&bracket_ipv6(host_of(url)), &bracket_ipv6(host), 1)
    } else {
        host.to_owned()
    }
}

/// The addresses at which clients reach the control hosts and the gateways.
pub(super) fn endpoint_addresses(cluster: &Cluster) -> (Option<String>, Option<String>) {
    let address = |name| cluster.endpoint(name).map(|endpoint| addresses::address(cluster, endpoint));
    (address(model::CONTROL).or_else(|| address(model::PLATFORM)), address(model::PLATFORM))
}

#[cfg(test)]
mod impairment_tests {
    use super::*;

    #[test]
    fn a_host_that_failed_the_check_adds_no_failure_tolerance() {
        let hosts = |names: &str| names.split_whitespace().map(HostName::from).collect::<Vec<_>>();
        for (failed, passed, stopped, in_maintenance, margin, refused) in [
            ("", "a b", "a b", "", None, false),
            ("b", "a", "a", "", Some(0), true),
            ("b", "a", "b", "", Some(0), false),
            ("c", "a b", "a", "", Some(1), false),
            ("c", "a b", "a", "b", Some(1), true),
            ("a b", "", "a", "", Some(0), false),
        ] {
            let it = Impairment { capability: Capability::Workloads, failed: hosts(failed), passed: hosts(passed) };
            assert_eq!(it.max_tolerance().map(|(limit, _)| limit), margin, "{it:?}");
            assert_eq!(it.refusal(&hosts(stopped), &hosts(in_maintenance)).is_some(), refused, "{it:?} {stopped}");
        }
    }
}
