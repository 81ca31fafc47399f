//! Waits for a bootstrap host that is booting, syncing or slow.

use std::time::{Duration, Instant};

use model::{Cluster, Host};
use planner::slow_hosts::SlowHosts;
use tokio_util::sync::CancellationToken;
use wire::{Note, Probe, ProbeKind, code};

use super::hosts::QUERY_TIMEOUT;
use super::status::{PairStatus, probe_pair};
use crate::Fleet;
use crate::connection::call;
use crate::execution::settle::SLOW_ROUND_INTERVAL;

const TRANSIENT_TIMEOUT: Duration = Duration::from_secs(60);
/// Time for a daemon that has just started to complete its first round of checks.
const STARTUP_GRACE: Duration = Duration::from_secs(5);

/// Probes the pair until `done` holds, or nothing indicates a transient state. Returns the last status.
pub(super) async fn wait_while_transient(
    cluster: &Cluster,
    fleet: &Fleet,
    target: &Host,
    stop: &CancellationToken,
    mut seen: PairStatus,
    done: impl Fn(&PairStatus) -> bool,
) -> Result<PairStatus, Note> {
    let (begun, mut slow_hosts, mut booted) = (Instant::now(), SlowHosts::new(STARTUP_GRACE), None::<Instant>);
    while !done(&seen) && seen.hosts.iter().all(|host| host.reached) && begun.elapsed() < TRANSIENT_TIMEOUT {
        if is_booting(fleet, target).await {
            booted = Some(Instant::now());
        }
        // The boot may have ended since the last probes.
        seen = probe_pair(cluster, fleet).await?;
        let faults: Vec<&str> = seen.faults.iter().map(|(_, note)| note.code.as_str()).collect();
        let has_source = seen.hosts.iter().any(|host| host.ready);
        let is_transient = slow_hosts.observe(begun.elapsed(), &seen.reports).is_some()
            || booted.is_some_and(|at| at.elapsed() < STARTUP_GRACE)
            || is_catching_up(&faults, has_source, begun.elapsed());
        if done(&seen) || !is_transient || stop.is_cancelled() {
            break;
        }
        tokio::time::sleep(SLOW_ROUND_INTERVAL).await;
    }
    Ok(seen)
}

/// A connected host may still be booting: sshd accepts logins before the other services have started.
async fn is_booting(fleet: &Fleet, host: &Host) -> bool {
    let Some(link) = fleet.links.get(&host.name) else { return false };
    let probe = Probe {
        component: "host".into(),
        name: "booted".into(),
        kind: ProbeKind::Unit { unit: "multi-user.target".into() },
    };
    link.call(call::probe(vec![probe]), QUERY_TIMEOUT)
        .await
        .is_ok_and(|reports| reports.iter().any(|report| !report.ok))
}

/// Whether all faults clear without an operator. `has_source`: one host serves, so the other can sync from it.
fn is_catching_up(faults: &[&str], has_source: bool, waited: Duration) -> bool {
    let is_transient = |fault: &&str| match *fault {
        code::BOOTSTRAP_BEHIND | code::BOOTSTRAP_UPLOADS_BEHIND => has_source,
        code::BOOTSTRAP_NO_DAEMON | code::BOOTSTRAP_NAME_NOT_ROUTED => waited < STARTUP_GRACE,
        _ => false,
    };
    !faults.is_empty() && faults.iter().all(is_transient)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_startup_and_sync_from_a_serving_peer_count_as_catching_up() {
        for (faults, has_source, seconds, expected) in [
            (vec![code::BOOTSTRAP_BEHIND], true, 30, true),
            (vec![code::BOOTSTRAP_UPLOADS_BEHIND], true, 30, true),
            (vec![code::BOOTSTRAP_BEHIND], false, 0, false),
            (vec![code::BOOTSTRAP_BEHIND, code::BOOTSTRAP_NO_SPACE], true, 0, false),
            (vec![code::BOOTSTRAP_NO_DAEMON, code::BOOTSTRAP_NAME_NOT_ROUTED], true, 1, true),
            (vec![code::BOOTSTRAP_NO_DAEMON], true, 5, false),
            (vec![], true, 0, false),
        ] {
            let waits = is_catching_up(&faults, has_source, Duration::from_secs(seconds));
            assert_eq!(waits, expected, "{faults:?}, {has_source}, {seconds} s");
        }
    }
}
