//! Each host's part of a support bundle: facts, versions, the output of diagnostic commands, and logs.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::time::Duration;

use components::logs::LogSource;
use futures_util::future::join_all;
use model::{Cluster, Host, HostName};
use runner::Fleet;
use runner::connection::call;
use runner::connection::link::Link;
use runner::credentials::redact::files;
use secret::Secret;
use serde_json::json;
use wire::logs::{LogEntry, Search};
use wire::query::{self, Output, Query, Versions};
use wire::{ClusterState, FactQuery, Facts, Note};

use super::archive::Archive;
use crate::logs::tail::{self, Tail, Window};

/// Exceeds the 30-second timeout of each command on the host.
const QUERY_TIMEOUT: Duration = Duration::from_secs(40);

/// File names and commands. None lists the arguments or the environment of processes, which may hold unknown secrets.
const COMMANDS: [(&str, &str); 7] = [
    ("failed-units", "systemctl list-units --failed --plain --full --no-pager"),
    ("units", "systemctl list-units --all --type=service,timer,mount --plain --full --no-pager"),
    // `df` hangs on a shared storage that is down.
    ("disks", "df --human-readable --local --exclude-type=fuse.glusterfs"),
    ("memory", "cat /proc/loadavg /proc/uptime /proc/meminfo"),
    ("addresses", "ip address show"),
    ("routes", "ip route show"),
    (
        "kernel",
        "journalctl --quiet --no-pager --utc --output=short-iso --priority=warning --lines=500 _TRANSPORT=kernel",
    ),
];

pub(super) struct Inspection {
    pub facts: Facts,
    /// The contents of the files from which the host's daemons read their secrets.
    pub secret_files: Vec<Secret>,
    /// How many copies of private sources are missing from `secret_files`, wholly or in part.
    unread_count: usize,
}

pub(super) type Inspections = BTreeMap<HostName, Result<Inspection, Note>>;

fn command_query(command: &str) -> Query<Output> {
    query::printed(command.split(' ').map(str::to_owned).collect(), None)
}

/// The version of the binary that the host's daemons run, which may be older than this one.
fn installed_version_query() -> Query<Output> {
    command_query(&format!("{} --version", wire::PROGRAM))
}

fn packages_query(cluster: &Cluster, host: &Host) -> Query<Versions> {
    let packages = components::components_on_host(cluster, host).flat_map(|component| component.descriptor().packages);
    let names: BTreeSet<_> = packages.map(|package| package.name).chain(["systemd"]).collect();
    query::packages(names.into_iter().map(str::to_owned).collect())
}

/// Queries no engine, so that a hung engine cannot delay or fail the inspection.
pub(super) async fn inspect(cluster: &Cluster, fleet: &Fleet) -> Inspections {
    let inspections = cluster.hosts.iter().filter_map(|host| {
        let link = fleet.links.get(&host.name)?;
        Some(async move { (host.name.clone(), inspect_host(cluster, host, link).await) })
    });
    join_all(inspections).await.into_iter().collect()
}

async fn inspect_host(cluster: &Cluster, host: &Host, link: &Link) -> Result<Inspection, Note> {
    let paths = components::logs::secret_files(cluster, host);
    let commands = COMMANDS.iter().map(|(_, command)| command_query(command)).chain([installed_version_query()]);
    let mut queries: Vec<FactQuery> =
        commands.chain(paths.iter().map(|path| files::read_query(path))).map(Into::into).collect();
    queries.push(packages_query(cluster, host).into());
    let facts = link.call(call::facts(queries), QUERY_TIMEOUT).await?;
    let (mut secret_files, unread) = files::read_private_files(cluster, link, QUERY_TIMEOUT).await?;
    secret_files.extend(paths.iter().filter_map(|path| files::content(&facts, path)));
    Ok(Inspection { facts, secret_files, unread_count: unread })
}

pub(super) fn add_facts(
    archive: &mut Archive<'_>,
    cluster: &Cluster,
    fleet: &Fleet,
    states: &BTreeMap<HostName, ClusterState>,
    inspections: &Inspections,
) {
    let mut versions = BTreeMap::new();
    for host in &cluster.hosts {
        let (name, directory) = (&host.name, format!("hosts/{}", host.name));
        let facts = match inspections.get(name) {
            Some(Ok(Inspection { facts, unread_count: unread, .. })) => {
                if *unread > 0 {
                    archive.omit("secrets", Some(name), Note::new("support-private-unread").with("count", unread));
                }
                facts
            }
            Some(Err(why)) => {
                archive.omit(&format!("{directory}/facts.json"), Some(name), why.clone());
                continue;
            }
            None => {
                archive.omit(&directory, Some(name), absence_reason(fleet, name));
                continue;
            }
        };
        // Select the fields explicitly, because the facts also contain the cluster's secrets.
        let summary = json!({
            "hostname": facts.hostname, "bootId": facts.boot_id, "clockMs": facts.clock_ms, "selinux": facts.selinux,
            "memoryMib": facts.memory_mib, "diskFreeMib": facts.disk_free_mib, "interfaces": facts.interfaces,
            "storedGeneration": states.get(name).map(|state| state.generation), "progress": facts.progress,
            "lock": facts.lock, "unfinishedSteps": facts.unfinished, "maintenance": facts.maintenance,
            "resources": facts.owned,
        });
        archive.add_json(&format!("{directory}/facts.json"), &summary);
        for (file, command) in COMMANDS {
            let path = format!("{directory}/{file}.txt");
            match facts.get(&command_query(command)) {
                Some(Err(error)) => archive.omit(&path, Some(name), Note::new("host-error").with("error", error)),
                Some(Ok(output)) => archive.add_text(&path, output),
                None => {}
            }
        }
        // `quorate VERSION (build ID)`; Quorate 0.1 prints no build.
        let printed = facts.get(&installed_version_query()).and_then(|output| output.as_deref().ok());
        let word = |index| Some(printed?.split_whitespace().nth(index)?.trim_end_matches(')'));
        let host_versions = json!({
            "quorate": word(1), "build": word(3), "os": facts.os, "osVersion": facts.os_version,
            "kernel": facts.kernel, "architecture": facts.architecture,
            "packages": facts.get(&packages_query(cluster, host)),
        });
        versions.insert(name, host_versions);
    }
    let images = states.values().max_by_key(|state| state.version()).and_then(|state| state.engines.as_ref());
    let digests =
        images.into_iter().flat_map(wire::engines::ImageSet::images).map(|it| (it.architecture.name(), &it.digest));
    let digests: Vec<_> = digests.collect();
    let versions = json!({
        "quorate": env!("CARGO_PKG_VERSION"), "engineImage": digests.first().map(|(_, digest)| digest), "hosts": versions,
        "engineImages": digests.iter().copied().collect::<BTreeMap<_, _>>(),
    });
    archive.add_json("versions.json", &versions);
}

fn absence_reason(fleet: &Fleet, host: &HostName) -> Note {
    fleet.absent.get(host).cloned().unwrap_or_else(|| Note::new("host-absent").with("host", host))
}

/// Adds up to `window.bytes` of each host's logs. They are withheld if the secrets to redact are unknown, because
/// neither the cluster state nor the host's secret files could be read.
pub(super) async fn add_logs(
    archive: &mut Archive<'_>,
    cluster: &Cluster,
    fleet: &Fleet,
    inspections: &Inspections,
    has_state: bool,
    window: Window,
) {
    let (sources, mut reads) = (components::logs::sources(cluster), Vec::new());
    for (host, inspection) in inspections {
        let directory = format!("hosts/{host}/logs");
        match fleet.links.get(host) {
            None => archive.omit(&directory, Some(host), absence_reason(fleet, host)),
            Some(_) if inspection.is_err() && !has_state => {
                archive.omit(&directory, Some(host), Note::new("support-logs-withheld"));
            }
            // The cluster state has no copy of private sources.
            Some(_) if inspection.is_err() && files::services_with_private_sources(cluster).next().is_some() => {
                archive.omit(&directory, Some(host), Note::new("support-private-withheld"));
            }
            Some(link) => reads.push(read_logs(link, &sources, window)),
        }
    }
    for (host, source, tail) in join_all(reads).await.into_iter().flatten() {
        let path = format!("hosts/{host}/logs/{source}.log");
        if tail.error.is_none() || !tail.entries.is_empty() {
            archive.add_text(&path, &format_entries(&tail.entries));
        }
        if tail.has_older {
            archive.mark_truncated(&path);
        }
        tail.error.into_iter().for_each(|why| archive.omit(&path, Some(host), why));
    }
}

/// Each source gets an equal share of the remaining bytes, so that a noisy one cannot displace the others.
async fn read_logs<'a>(link: &'a Link, sources: &'a [LogSource], window: Window) -> Vec<(&'a HostName, &'a str, Tail)> {
    let host_sources: Vec<_> =
        sources.iter().filter_map(|source| Some((source, source.units.get(&link.host)?))).collect();
    let (mut tails, mut remaining, mut disconnect_error) = (Vec::new(), window.bytes, None);
    for (index, (source, units)) in host_sources.iter().enumerate() {
        let bytes = remaining / (host_sources.len() - index);
        let mut tail = match &disconnect_error {
            // Never a search: it would match secrets before they are redacted, and so reveal them.
            None => {
                tail::read(link, units.iter().cloned().collect(), Window { bytes, ..window }, Search::default()).await
            }
            Some(_) => Tail { error: disconnect_error.clone(), ..Tail::default() },
        };
        let surplus = excess_entry_count(&tail.entries, bytes);
        tail.entries.drain(..surplus);
        tail.has_older |= surplus > 0;
        remaining -= tail.entries.iter().map(LogEntry::size).sum::<usize>();
        disconnect_error = tail.error.clone().filter(Note::is_disconnect);
        tails.push((&link.host, source.name.as_str(), tail));
    }
    tails
}

/// How many of the oldest entries must be dropped for the rest to fit.
fn excess_entry_count(entries: &[LogEntry], bytes: usize) -> usize {
    let fitting = entries.iter().rev().scan(bytes, |left, entry| left.checked_sub(entry.size()).map(|it| *left = it));
    entries.len() - fitting.count()
}

fn format_entries(entries: &[LogEntry]) -> String {
    let mut text = String::new();
    for entry in entries {
        let (second, millisecond) = (backup::format_time(entry.at_ms / 1000).replace(' ', "T"), entry.at_ms % 1000);
        let pid = entry.pid.map_or_else(|| "-".to_owned(), |pid| pid.to_string());
        for line in entry.message.lines() {
            let _ = writeln!(text, "{second}.{millisecond:03}Z {}[{pid}]: {line}", entry.unit);
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_truncation_keeps_the_newest_entries_and_every_line_has_a_timestamp() {
        let entry =
            LogEntry { at_ms: 1007, unit: "a.service".into(), pid: Some(7), priority: None, message: "x\ny".into() };
        let (size, entries) = (entry.size(), vec![entry; 3]);
        assert_eq!([0, size, 3 * size - 1, 3 * size].map(|bytes| excess_entry_count(&entries, bytes)), [3, 2, 1, 0]);
        let prefix = "1970-01-01T00:00:01.007Z a.service[7]:";
        assert_eq!(format_entries(&entries[..1]), format!("{prefix} x\n{prefix} y\n"));
    }
}
