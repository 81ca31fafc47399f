//! Cross-member checks and alert rules, which detect a failing Galera cluster while every member still answers.
//!
//! A member's own probe cannot tell whether all members are in one group, whether writes reach all of them, or whether
//! one slows the others. The canary is the writer's heartbeat: a row that it updates every second, and that each agent
//! reads from its local member.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use model::{Host, HostName};
use wire::{Note, ProbeReport, reading};

use crate::component::AlertRule;
use crate::shared::{capacity, ids};

/// How many heartbeats a member may lag behind the most advanced one. There is one per second, and the hosts are not
/// probed simultaneously.
const MAX_HEARTBEAT_LAG: u64 = 5;
/// The name of the probe that reports a member's state and view.
pub(super) const MEMBER_PROBE: &str = "member";

/// Reports members that are in another group or miss writes, and members that are not in the cluster file.
pub fn cross_member_faults(members: &[&Host], reports: &BTreeMap<HostName, Vec<ProbeReport>>) -> Vec<(HostName, Note)> {
    let seen: Vec<_> = members
        .iter()
        .filter_map(|h| Some((&h.name, reports.get(&h.name)?.iter().find(|r| is_member_probe(r) && r.ok)?)))
        .collect();
    let mut notes = check_single_group(&seen);
    notes.extend(check_heartbeats(&seen));
    notes.extend(foreign_members(members, &seen));
    notes
}

/// Servers at addresses that are not members'. While a member is missing, the cluster size does not reveal them.
fn foreign_members(members: &[&Host], seen: &Reports<'_>) -> Vec<(HostName, Note)> {
    let Some((host, report)) = seen.first() else { return vec![] };
    let all = report.text(reading::GALERA_ADDRESSES).into_iter().flat_map(|all| all.split(','));
    let addresses = all.filter_map(|entry| Some(entry.parse::<SocketAddr>().ok()?.ip()));
    let unknown = addresses.filter(|address| members.iter().all(|member| member.address != *address));
    unknown
        .map(|address| ((*host).clone(), Note::new(wire::FOREIGN_MEMBER_AT_ADDRESS).with("address", address)))
        .collect()
}

fn is_member_probe(report: &ProbeReport) -> bool {
    report.component == ids::GALERA && report.name == MEMBER_PROBE
}

type Reports<'a> = [(&'a HostName, &'a ProbeReport)];

/// All members that report a primary component must be in the same one.
fn check_single_group(seen: &Reports<'_>) -> Vec<(HostName, Note)> {
    let mut groups: BTreeMap<(&str, &str), Vec<&HostName>> = BTreeMap::new();
    for (host, report) in seen {
        let text = |name: &str| report.text(name).unwrap_or_default();
        groups.entry((text(reading::GALERA_UUID), text(reading::GALERA_VIEW))).or_default().push(host);
    }
    let Some(largest) = groups.values().max_by_key(|hosts| hosts.len()).cloned() else { return vec![] };
    let uuids = groups.keys().map(|(uuid, _)| uuid).collect::<std::collections::BTreeSet<_>>().len();
    // Same cluster but different views: a member has missed the last change, or there are two components.
    let note = if uuids > 1 { Note::new("galera-other-cluster") } else { Note::new("galera-other-view") };
    let outliers = groups.values().filter(|hosts| **hosts != largest).flatten();
    let names: Vec<_> = largest.iter().map(|h| h.as_str()).collect();
    outliers.map(|host| ((*host).clone(), note.clone().with("others", names.join(", ")))).collect()
}

fn check_heartbeats(seen: &Reports<'_>) -> Vec<(HostName, Note)> {
    let beats: Vec<(&HostName, u64)> =
        seen.iter().filter_map(|(h, r)| Some((*h, r.number(reading::WRITER_HEARTBEAT)?))).collect();
    let newest = beats.iter().map(|(_, beat)| *beat).max().unwrap_or(0);
    beats
        .into_iter()
        .filter(|(_, beat)| newest - beat > MAX_HEARTBEAT_LAG)
        .map(|(host, beat)| (host.clone(), Note::new("galera-canary-behind").with("beats", newest - beat)))
        .collect()
}

/// Galera's alerts. Basis of the thresholds: there is one heartbeat per second, and a failover takes about four. Flow
/// control pauses all writers for one member. A queue of 100 write sets exceeds the provider's limit of 16
/// (`gcs.fc_limit`), which applies to every member except a joiner. A rate needs two samples in its window, and
/// Prometheus scrapes once a minute.
pub fn alert_rules(votes: usize, members: usize) -> Vec<AlertRule> {
    let own = vec![
        AlertRule::warning("size", 60, format!("quorate_galera_cluster_size != {votes}")),
        AlertRule::warning("not-primary", 15, "quorate_galera_primary == 0"),
        AlertRule::warning("inconsistent", 5, "quorate_galera_inconsistent == 1"),
        AlertRule::warning("diverged", 5, "quorate_galera_diverged == 1"),
        AlertRule::warning("unsafe", 60, "quorate_galera_unsafe == 1"),
        AlertRule::warning("not-ready", 15, "quorate_galera_ready == 0"),
        AlertRule::warning("not-synced", 60, "quorate_galera_local_state != 4"),
        AlertRule::warning("several-clusters", 5, "count(count by (uuid) (quorate_galera_group)) > 1"),
        AlertRule::warning(
            "several-views",
            15,
            "max(quorate_galera_conf_id and quorate_galera_primary == 1) \
             != min(quorate_galera_conf_id and quorate_galera_primary == 1)",
        ),
        AlertRule::warning("paused", 60, "rate(quorate_galera_flow_control_paused_nanoseconds_total[5m]) / 1e9 > 0.1"),
        AlertRule::warning("receive-queue", 60, "quorate_galera_receive_queue > 100"),
        AlertRule::warning("canary", 15, "quorate_canary_age_milliseconds > 10000"),
        // A missing metric fires no other alert, so require a canary from every member.
        AlertRule::warning(
            "unwatched",
            30,
            format!("(count(quorate_canary_age_milliseconds) or vector(0)) < {members}"),
        ),
    ];
    [own, capacity::disk_alerts(ids::GALERA), capacity::connection_alerts()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(uuid: &str, conf: &str, beat: &str) -> Vec<ProbeReport> {
        let readings = [("uuid", uuid), ("confId", conf), ("writerBeat", beat)];
        vec![ProbeReport {
            component: super::super::ID.to_owned(),
            name: "member".to_owned(),
            ok: true,
            note: None,
            readings: readings.map(|(k, v)| (k.to_owned(), v.to_owned())).into(),
            took_ms: 1,
        }]
    }

    fn notes(reports: [(&str, &str, &str); 3]) -> Vec<String> {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let hosts: Vec<&Host> = cluster.hosts.iter().collect();
        let reports = hosts.iter().zip(reports).map(|(h, (u, c, b))| (h.name.clone(), report(u, c, b))).collect();
        cross_member_faults(&hosts, &reports).into_iter().map(|(host, note)| format!("{host} {note}")).collect()
    }

    #[test]
    fn a_member_with_another_cluster_uuid_or_view_is_reported() {
        assert!(notes([("u", "3", "9"), ("u", "3", "9"), ("u", "3", "9")]).is_empty());
        assert_eq!(
            notes([("u", "3", "9"), ("v", "3", "9"), ("u", "3", "9")]),
            ["node2 galera-other-cluster others=node1, node3"]
        );
        assert_eq!(
            notes([("u", "4", "9"), ("u", "4", "9"), ("u", "2", "9")]),
            ["node3 galera-other-view others=node1, node2"]
        );
    }

    #[test]
    fn a_member_that_lags_behind_the_writer_heartbeat_is_reported() {
        assert!(notes([("u", "3", "105"), ("u", "3", "100"), ("u", "3", "104")]).is_empty());
        assert_eq!(
            notes([("u", "3", "105"), ("u", "3", "99"), ("u", "3", "")]),
            ["node2 galera-canary-behind beats=6"]
        );
    }

    #[test]
    fn a_failed_member_is_excluded_from_cross_member_checks() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let hosts: Vec<&Host> = cluster.hosts.iter().collect();
        let mut reports: BTreeMap<_, _> = hosts.iter().map(|h| (h.name.clone(), report("u", "3", "9"))).collect();
        let host_reports = reports.get_mut(&HostName::from("node2")).unwrap();
        // The disk probe still passes, and has no group readings.
        host_reports.push(ProbeReport {
            name: "disk".to_owned(),
            readings: BTreeMap::new(),
            ..host_reports[0].clone()
        });
        let failed = &mut host_reports[0];
        failed.ok = false;
        failed.readings.insert("uuid".to_owned(), "v".to_owned());
        assert!(cross_member_faults(&hosts, &reports).is_empty());
    }
}
