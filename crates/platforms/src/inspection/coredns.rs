//! Checks that CoreDNS has no static record for the bootstrap DNS name, which would keep pods from following a
//! switchover (DCE-4).

use std::collections::BTreeMap;
use std::net::IpAddr;

use model::{Cluster, EndpointKind, Host};
use serde::Deserialize;
use wire::{FactQuery, Note};

use super::check::{Check, reachable_hosts};
use super::kubernetes;
use crate::component::ClusterFacts;

const CONFIG_MAP_PATH: &str = "/api/v1/namespaces/kube-system/configmaps/coredns";

#[derive(Deserialize)]
struct ConfigMap {
    data: BTreeMap<String, String>,
}

pub(super) fn bootstrap_name(cluster: &Cluster) -> Option<&str> {
    let EndpointKind::Dns { name } = &cluster.endpoint(model::BOOTSTRAP)?.kind else { return None };
    Some(name)
}

pub(super) fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    bootstrap_name(view.cluster)
        .and_then(|_| kubernetes::get(view, host, CONFIG_MAP_PATH))
        .map(Into::into)
        .into_iter()
        .collect()
}

/// Matches a `hosts` plugin entry, a zone record or a template answer for `name`. A forwarded zone is not a static
/// record.
fn is_static_record(line: &str, name: &str) -> bool {
    let words: Vec<_> = line.split('#').next().unwrap_or_default().split([' ', '\t', '"']).collect();
    let is_address = |word: &&str| word.parse::<IpAddr>().is_ok();
    !words.contains(&"forward")
        && words.iter().any(is_address)
        && words.iter().any(|word| word.trim_end_matches('.').eq_ignore_ascii_case(name))
}

pub(super) fn check(view: ClusterFacts<'_>) -> Option<Check> {
    let name = bootstrap_name(view.cluster)?;
    let settings = |host: &Host| {
        let text = view.fact(&host.name, &kubernetes::get(view, host, CONFIG_MAP_PATH)?)?.as_ref().ok()?;
        Some((host.name.clone(), serde_json::from_str::<ConfigMap>(text).ok()?))
    };
    let (host, settings) = reachable_hosts(view).find_map(settings)?;
    let pinned = settings.data.values().flat_map(|text| text.lines()).any(|line| is_static_record(line, name));
    Check::from_items("coredns", [pinned.then(|| (host, Note::new("platform-name-in-coredns").with("name", name)))])
}
