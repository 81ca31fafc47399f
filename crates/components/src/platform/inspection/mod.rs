//! An installed platform, looked at as its users do, and what of it still hangs on one host.
//!
//! Hosts are asked twice: what is there, and then, with the programs that were found, how it is. A platform that is not
//! installed gives no check at all.

mod bootstrap;
mod coredns;
mod grctl;
mod kubernetes;
mod pages;
pub mod region;
mod tied;

use model::{Capability, Cluster, Host, HostName, Platform, PlatformKind, Role};
use serde::Serialize;
use wire::query::{self, Output, Query};
use wire::{FactQuery, Note};

use crate::component::ClusterFacts;

/// One thing that was looked at.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// Its words are `check-<id>`.
    pub check: &'static str,
    /// Of so many things that were looked at, so many are as they should be. None of none: it could not be looked at.
    pub healthy: usize,
    pub total: usize,
    /// What is wrong, with the host where it is.
    pub notes: Vec<(HostName, Note)>,
    /// What serves nobody although it accepts connections, and why.
    #[serde(skip)]
    pub outage: Option<(Capability, Note)>,
}

impl Check {
    /// Of each thing what is wrong with it; `None` where there was none.
    pub fn of(check: &'static str, things: impl IntoIterator<Item = Option<(HostName, Note)>>) -> Option<Self> {
        let things: Vec<_> = things.into_iter().collect();
        let (total, notes): (_, Vec<_>) = (things.len(), things.into_iter().flatten().collect());
        (total > 0).then(|| Self { check, healthy: total - notes.len(), total, notes, outage: None })
    }
}

/// The platform that another installer brings.
pub fn platform(cluster: &Cluster) -> Option<Platform> {
    cluster.platform.filter(|platform| platform.has_installer())
}

/// Whether there may be anything to look at.
pub fn is_wanted(cluster: &Cluster) -> bool {
    platform(cluster).is_some() || (cluster.kubernetes.is_some() && coredns::name(cluster).is_some())
}

fn is(cluster: &Cluster, kind: PlatformKind) -> bool {
    cluster.platform.is_some_and(|platform| platform.kind == kind)
}

/// What a host is asked first.
pub fn present(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    [kubernetes::present(cluster, host), grctl::present(cluster, host), tied::present(cluster, host)].concat()
}

/// What it is asked when all have answered that.
pub fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    let asked =
        [kubernetes::queries, grctl::queries, tied::queries, pages::queries, bootstrap::queries, coredns::queries];
    asked.iter().flat_map(|queries| queries(view, host)).collect()
}

/// What the answers to both show.
pub fn checks(view: ClusterFacts<'_>) -> Vec<Check> {
    let installed = is_installed(view);
    let sources = pages::of_bootstrap(view);
    let name = sources.as_ref().and_then(|_| bootstrap::check(view));
    let checks = [
        kubernetes::api(view),
        kubernetes::nodes(view),
        grctl::check(view),
        pages::check(view, installed),
        sources,
        name,
        coredns::check(view),
    ];
    checks.into_iter().chain([tied::check(view).filter(|_| installed)]).flatten().collect()
}

/// Whether its installer has left a Kubernetes, or a console on Quorate's.
pub fn is_installed(view: ClusterFacts<'_>) -> bool {
    kubernetes::is_installed(view)
}

/// The hosts that answered.
fn reached<'c>(view: ClusterFacts<'c>) -> impl Iterator<Item = &'c Host> {
    view.cluster.hosts.iter().filter(move |host| view.facts.contains_key(&host.name))
}

/// The host that looks where one is enough.
fn witness<'c>(view: ClusterFacts<'c>) -> Option<&'c Host> {
    reached(view).min_by_key(|host| !is_manager(host))
}

fn is_manager(host: &Host) -> bool {
    host.roles.contains(&Role::Control)
}

fn exists(path: &str) -> FactQuery {
    FactQuery::Exists(path.into())
}

fn has(view: ClusterFacts<'_>, host: &Host, path: &str) -> bool {
    view.fact(&host.name, &query::exists(path)) == Some(&true)
}

/// A program that gets three seconds: `status` does not wait for a platform that hangs.
fn run(words: &[&str]) -> Query<Output> {
    query::printed(["timeout", "3"].iter().chain(words).map(|word| (*word).to_owned()).collect(), None)
}

/// That a program failed, with its last words.
fn failed(program: &str, said: &str) -> Note {
    if said.is_empty() {
        Note::new("platform-program-late")
    } else {
        Note::new("platform-program-fails").with("said", said)
    }
    .with("program", program)
}

/// Somebody else's text, fit for a terminal.
fn plain(text: &str) -> String {
    text.trim().chars().filter(|c| !c.is_control()).take(200).collect()
}

/// The host of a URL, or of an address with or without a port.
fn host_of(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let place = rest.split('/').next().unwrap_or(rest);
    match place.strip_prefix('[') {
        Some(inside) => inside.split(']').next().unwrap_or(inside),
        None if place.matches(':').count() > 1 => place,
        None => place.split(':').next().unwrap_or(place),
    }
}

/// The host of the cluster that a URL leads to.
fn led_to<'c>(cluster: &'c Cluster, url: &str) -> Option<&'c Host> {
    let named = host_of(url);
    let address = named.parse().ok();
    cluster.hosts.iter().find(|host| {
        let by_address =
            address.is_some_and(|address| host.address == address || host.external_address == Some(address));
        by_address || named == host.name.as_str() || named == format!("{}.{}", host.name, cluster.name)
    })
}

/// A name or address as it stands in a URL.
fn in_url(host: impl ToString) -> String {
    let host = host.to_string();
    if host.contains(':') { format!("[{host}]") } else { host }
}

/// The same URL, or bare address, with another host.
fn with_host(url: &str, host: &str) -> String {
    if url.contains("://") { url.replacen(&in_url(host_of(url)), &in_url(host), 1) } else { host.to_owned() }
}

/// Where clients reach the managers, and where the gateways.
fn endpoints(cluster: &Cluster) -> (Option<String>, Option<String>) {
    let address = |name| cluster.endpoint(name).map(|endpoint| crate::names::address(cluster, endpoint));
    (address(model::CONTROL).or_else(|| address(model::PLATFORM)), address(model::PLATFORM))
}
