//! Finds addresses in the platform's files that point to a single host although several could serve (R51-19 to R51-23,
//! CP-15).

use std::net::SocketAddr;

use model::{Cluster, ETCD_PORTS, Host, PlatformKind, Role};
use wire::query::{self, Output, Query};
use wire::{FactQuery, Note};

use super::check::{
    Check, cluster_host, command_query, endpoint_addresses, exists, has_path, host_of, is_control_host, is_platform,
    reachable_hosts, sanitize, with_host,
};
use super::grctl;
use crate::component::ClusterFacts;
use crate::shared::addresses::HOSTS_FILE;

const KUBELET_CONFIG: &str = wire::kubernetes::KUBELET_CONFIG;
/// The host names of Rainbond's API, image registry and build sources.
const RAINBOND_HOST_NAMES: [&str; 6] = [
    "goodrain.me",
    "kubeapi.goodrain.me",
    "region.goodrain.me",
    "repo.goodrain.me",
    "lang.goodrain.me",
    "maven.goodrain.me",
];
const CALICO_CONFIG: &str = "/opt/rainbond/etc/cni/10-calico.conf";
/// The files of Rainbond 5.1 that list etcd's members, each with the key that precedes the list.
const ETCD_LISTS: [(&str, &str); 3] = [
    ("/opt/rainbond/scripts/start-etcd-proxy.sh", "--endpoints"),
    ("/opt/rainbond/scripts/start-node.sh", "--etcd"),
    (CALICO_CONFIG, "etcd_endpoints"),
];

pub(super) fn discovery_queries(cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
    let lists = ETCD_LISTS.iter().filter(|_| grctl::is_used(cluster)).map(|(path, _)| FactQuery::File(path.into()));
    lists.chain([exists(KUBELET_CONFIG), FactQuery::File(HOSTS_FILE.into())]).collect()
}

/// Reads only the server URL, because the file may contain a private key.
fn api_server_query() -> Query<Output> {
    command_query(&["sed", "-n", "s/^ *server: *//p", KUBELET_CONFIG])
}

pub(super) fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    has_path(view, host, KUBELET_CONFIG).then(|| api_server_query().into()).into_iter().collect()
}

fn file_text<'f>(view: ClusterFacts<'f>, host: &Host, path: &str) -> Option<&'f str> {
    view.fact(&host.name, &query::file(path))?.as_deref()
}

/// The address of `name` in the host's /etc/hosts.
pub(super) fn in_hosts_file<'f>(view: ClusterFacts<'f>, host: &Host, name: &str) -> Option<&'f str> {
    file_text(view, host, HOSTS_FILE)?.lines().find_map(|line| {
        let mut words = line.split('#').next()?.split_whitespace();
        words.next().filter(|_| words.any(|word| word.eq_ignore_ascii_case(name)))
    })
}

/// The cluster host that a URL resolves to on `host`, unless that is `host` itself.
fn other_host<'c>(view: ClusterFacts<'c>, host: &Host, url: &str) -> Option<&'c Host> {
    let to = cluster_host(view.cluster, in_hosts_file(view, host, host_of(url)).unwrap_or(url))?;
    (to.name != host.name).then_some(to)
}

/// The entries of the list after `key`, in a script or in JSON.
fn parse_list<'t>(text: &'t str, key: &str) -> Option<Vec<&'t str>> {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    let mut after = lines.flat_map(|line| line.split(key).skip(1));
    let rest =
        after.find(|rest| rest.starts_with(['=', '"', ' ']))?.trim_start_matches(['=', '"', '\'', ':', ' ', '\\']);
    let list = rest.split(['"', '\'', ' ', '\\']).next()?;
    // The values of shell variables are unknown.
    (!list.contains('$')).then(|| list.split(',').collect())
}

fn check_etcd_list(cluster: &Cluster, (path, key): (&str, &str), entries: &[&str]) -> Option<Note> {
    let managers = cluster.with_role(Role::Control);
    let is_listed = |manager: &&Host| {
        entries.iter().any(|url| cluster_host(cluster, url).is_some_and(|to| to.name == manager.name))
    };
    let missing: Vec<_> =
        managers.iter().filter(|manager| !is_listed(manager)).map(|manager| manager.name.as_str()).collect();
    let local = entries.iter().all(|url| ["127.0.0.1", "localhost"].contains(&host_of(url)));
    let note = if !missing.is_empty() && !local {
        Note::new("platform-list-short").with("missing", missing.join(", "))
    } else if path == CALICO_CONFIG && entries.iter().any(|url| !url.contains("://")) {
        Note::new("platform-list-scheme")
    } else {
        return None;
    };
    let all: Vec<_> =
        managers.iter().map(|host| format!("http://{}", SocketAddr::new(host.address, ETCD_PORTS[0]))).collect();
    Some(note.with("path", path).with("key", key).with("list", all.join(",")))
}

/// The problem, if any, with each checked address of a host.
fn check_host(view: ClusterFacts<'_>, host: &Host) -> Vec<Option<Note>> {
    let (cluster, (managers, gateways)) = (view.cluster, endpoint_addresses(view.cluster));
    let single_host_note = |code: &str, target: &Host, replacement: &Option<String>| {
        Note::new(code).with("to", &target.name).with("instead", replacement.as_deref().unwrap_or("-"))
    };
    let mut found = Vec::new();
    if let Some(Ok(url)) = view.fact(&host.name, &api_server_query()) {
        let url = sanitize(url).replace('"', "");
        let replacement = managers.as_ref().map(|managers| with_host(&url, managers));
        found.push(other_host(view, host, &url).map(|target| {
            single_host_note("platform-kubelet-tied", target, &replacement).with("path", KUBELET_CONFIG)
        }));
    }
    if is_platform(cluster, PlatformKind::Rainbond) {
        let replacement = if grctl::is_used(cluster) { &managers } else { &gateways };
        let listed: Vec<_> =
            RAINBOND_HOST_NAMES.into_iter().filter(|name| in_hosts_file(view, host, name).is_some()).collect();
        let single_host_names: Vec<_> =
            listed.iter().filter_map(|name| Some((*name, other_host(view, host, name)?))).collect();
        let names = single_host_names.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(" ");
        let note = single_host_names
            .first()
            .map(|(_, target)| single_host_note("platform-names-tied", target, replacement).with("names", names));
        found.extend((!listed.is_empty()).then_some(note));
    }
    for (path, key) in ETCD_LISTS {
        let entries = file_text(view, host, path).and_then(|text| parse_list(text, key));
        found.extend(entries.map(|entries| check_etcd_list(cluster, (path, key), &entries)));
    }
    found
}

pub(super) fn check(view: ClusterFacts<'_>) -> Option<Check> {
    // With a single control host there is no alternative address.
    view.cluster.hosts.iter().filter(|host| is_control_host(host)).nth(1)?;
    let problems = |host: &Host| {
        let name = host.name.clone();
        check_host(view, host).into_iter().map(move |note| Some((name.clone(), note?)))
    };
    Check::from_items("addresses", reachable_hosts(view).flat_map(problems).collect::<Vec<_>>())
}
