//! Checks the output of `grctl cluster` in Rainbond 5.1: all services healthy, no messages, all nodes running (R51-25).

use model::{Cluster, Host, HostName, Platform};
use wire::query::{Output, Query};
use wire::{FactQuery, Note};

use super::check::{
    Check, cluster_host, command_error, command_query, exists, has_path, is_control_host, reachable_hosts, sanitize,
};
use crate::component::ClusterFacts;

const GRCTL: &str = "/usr/local/bin/grctl";

pub(super) fn is_used(cluster: &Cluster) -> bool {
    cluster.platform.is_some_and(Platform::is_installed_by_grctl)
}

pub(super) fn discovery_queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    (is_used(cluster) && is_control_host(host)).then(|| exists(GRCTL)).into_iter().collect()
}

fn query() -> Query<Output> {
    command_query(&[GRCTL, "cluster"])
}

pub(super) fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    (has_path(view, host, GRCTL) && super::kubernetes::is_installed(view)).then(|| query().into()).into_iter().collect()
}

pub(super) fn check(view: ClusterFacts<'_>) -> Option<Check> {
    let parse = |host: &Host| {
        Some(match view.fact(&host.name, &query())? {
            Ok(text) => Some(rows(view.cluster, &host.name, text))
                .filter(|rows| !rows.is_empty())
                .ok_or_else(|| (host.name.clone(), command_error("grctl cluster", &sanitize(text)))),
            Err(message) => Err((host.name.clone(), command_error("grctl cluster", message))),
        })
    };
    let (tables, failures): (Vec<_>, Vec<_>) = reachable_hosts(view).filter_map(parse).partition(Result::is_ok);
    let table = tables.into_iter().flatten().next().unwrap_or_default();
    Check::from_items("grctl", table.into_iter().chain(failures.into_iter().map(Result::err)))
}

/// The problem, if any, in each row of the two tables.
fn rows(cluster: &Cluster, queried: &HostName, text: &str) -> Vec<Option<(HostName, Note)>> {
    let text = strip_colours(text);
    let row = |line: &str| {
        let cells: Vec<&str> = line.trim().strip_prefix('|')?.strip_suffix('|')?.split('|').map(str::trim).collect();
        match cells[..] {
            ["Service" | "Uid", ..] => None,
            [_, address, name, _, .., status] if address.parse::<std::net::IpAddr>().is_ok() => {
                let host = cluster_host(cluster, address).map_or(queried, |host| &host.name).clone();
                let note = Note::new("platform-grctl-node").with("node", sanitize(name)).with("said", sanitize(status));
                Some((!["running", "running(unschedulable)"].contains(&status)).then_some((host, note)))
            }
            [service, count, ref message @ ..] => {
                let is_healthy =
                    count.split_once('/').map_or(count != "unavailable" && count != "unhealthy", |(up, all)| up == all);
                let detail = sanitize(&format!("{count} {}", message.join("|")));
                let note = Note::new("platform-grctl-service").with("service", sanitize(service)).with("said", detail);
                Some((!is_healthy || !message.concat().is_empty()).then(|| (queried.clone(), note)))
            }
            _ => None,
        }
    };
    text.lines().filter_map(row).collect()
}

/// grctl prints colour codes even if its output is not a terminal.
fn strip_colours(text: &str) -> String {
    let mut parts = text.split("\x1b[");
    let first = parts.next().unwrap_or_default();
    std::iter::once(first).chain(parts.map(|part| part.split_once('m').map_or(part, |(_, rest)| rest))).collect()
}
