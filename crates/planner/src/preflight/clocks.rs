//! The hosts' clocks must agree with each other, and with the operator's machine, which issues the certificates.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Host, HostName};
use wire::Note;

use super::{Check, Finding, Severity};
use crate::plan::{Plan, Stage, Step};

/// The allowed skew between two hosts, in ms. etcd warns from one second, and events on different hosts can no longer
/// be ordered.
const SKEW_WARNING_MS: i64 = 500;
const SKEW_ERROR_MS: i64 = 2_000;
/// How far a host may be behind the operator, in ms. A certificate is valid from five minutes before it is issued.
const MAX_BEHIND_OPERATOR_MS: i64 = 4 * 60_000;
/// How far a host may be ahead of the operator, in ms. Certificates expire that much earlier on the host.
const MAX_AHEAD_OF_OPERATOR_MS: i64 = 7 * 86_400_000;
/// The largest skew between time sources that chrony can correct, in ms.
const MAX_SOURCE_SKEW_MS: i64 = 900_000;

/// Reports clock skew. `ahead` has each host's offset from the operator's clock, in milliseconds.
pub(super) fn check(check: &mut Check<'_>, ahead: &BTreeMap<HostName, i64>) {
    let cluster = check.cluster;
    let clocks = check.hosts().filter_map(|(h, _)| ahead.get(&h.name).map(|ms| (h, *ms)));
    let (time_clients, trusted): (Vec<_>, Vec<_>) = clocks.partition(|(host, _)| is_time_client(cluster, host));
    let mut sorted: Vec<i64> = trusted.iter().map(|(_, ms)| *ms).collect();
    sorted.sort_unstable();
    // Compare with the median, so that one wrong clock is reported instead of all the others.
    let Some(&median) = sorted.get(sorted.len() / 2) else { return };
    let spread = sorted.last().map_or(0, |last| last - sorted[0]);
    let outliers = |clocks: &[(&Host, i64)]| {
        let skews =
            clocks.iter().map(|(host, ms)| (host, ms - median)).filter(|(_, skew)| skew.abs() > SKEW_WARNING_MS / 2);
        skews.map(|(host, skew)| format!("{} {skew:+} ms", host.name)).collect::<Vec<_>>().join(", ")
    };
    let found = |code: &str| Note::new(code).with("apart", spread).with("clocks", outliers(&trusted));
    if cluster.time.is_none() && spread > SKEW_WARNING_MS {
        check.add_for_cluster(
            if spread > SKEW_ERROR_MS { Severity::Error } else { Severity::Warning },
            found("preflight-clocks-apart"),
        );
    } else if spread > MAX_SOURCE_SKEW_MS {
        check.add_for_cluster(Severity::Error, found("preflight-sources-apart"));
    } else if let clocks = outliers(&[&trusted[..], &time_clients].concat())
        && cluster.time.is_some()
        && !clocks.is_empty()
    {
        check.add_for_cluster(Severity::Info, Note::new("preflight-clocks-set").with("clocks", clocks));
    }
    check.findings.extend(trusted.into_iter().filter_map(|(host, ms)| offset_error(&host.name, ms)));
}

/// Whether Quorate synchronises this host's clock from other hosts.
fn is_time_client(cluster: &Cluster, host: &Host) -> bool {
    cluster.time.is_some() && cluster.time_sources().iter().all(|source| source.name != host.name)
}

fn offset_error(host: &HostName, ahead: i64) -> Option<Finding> {
    let note = if ahead < -MAX_BEHIND_OPERATOR_MS {
        Note::new("preflight-clock-behind").with("seconds", -ahead / 1000)
    } else if ahead > MAX_AHEAD_OF_OPERATOR_MS {
        Note::new("preflight-clock-ahead").with("days", ahead / 86_400_000)
    } else {
        return None;
    };
    Some(Finding { severity: Severity::Error, host: Some(host.clone()), note })
}

/// Errors for the hosts whose clocks would reject the certificates that this plan issues.
pub fn certificate_clock_errors(cluster: &Cluster, plan: &Plan, ahead: &BTreeMap<HostName, i64>) -> Vec<Finding> {
    let sets_clock = |step: &&Step| step.component == components::TIME && step.stage == Stage::Run;
    let synchronized: BTreeSet<_> = plan.steps.iter().filter(sets_clock).map(|step| &step.host).collect();
    let with_certificates: BTreeSet<_> =
        plan.steps.iter().filter(|step| step.issues_certificate()).map(|step| &step.host).collect();
    let host_error = |host: &Host| {
        let keeps_offset = with_certificates.contains(&host.name)
            && !(synchronized.contains(&host.name) && is_time_client(cluster, host));
        offset_error(&host.name, *ahead.get(&host.name).filter(|_| keeps_offset)?)
    };
    cluster.hosts.iter().filter_map(host_error).collect()
}

/// The clock errors if most hosts have one, which means that the operator's clock is wrong. CA renewal would use that
/// clock.
pub fn operator_clock_errors(cluster: &Cluster, ahead: &BTreeMap<HostName, i64>) -> Vec<Finding> {
    let trusted = cluster.hosts.iter().filter(|host| !is_time_client(cluster, host));
    let ahead: Vec<_> = trusted.filter_map(|host| ahead.get_key_value(&host.name)).collect();
    let found: Vec<_> = ahead.iter().filter_map(|(host, ms)| offset_error(host, **ms)).collect();
    if found.len() * 2 > ahead.len() { found } else { vec![] }
}
