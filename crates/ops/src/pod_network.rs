//! The pod network check, for workflows that move pods away from nodes.

use std::time::Duration;

use components::Subject;
use components::inspection::Impairment;
use model::{Capability, Cluster, HostName};
use planner::outage::{Cause, Outage, Refusal};
use retry::Retry;
use runner::Fleet;
use ssh::Limits;
use wire::Note;

use crate::cluster_file::{ClusterFile, comma_separated};
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::session::{Session, boxed};

/// The time for the network plugin and DNS to start on a node that has just booted.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// The workers that pass and fail the check. `None` if stopping `hosts` moves no pods, or if no node could be checked.
pub(crate) async fn check(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Option<Impairment> {
    if !cluster.nodes().iter().any(|node| hosts.contains(&node.name)) {
        return None;
    }
    let impairments = boxed(|| runner::actions::platform::impairments(cluster, fleet)).await;
    impairments.into_iter().find(|it| it.capability == Capability::Workloads)
}

/// Lists the failed workers that may receive the pods of `hosts`. `cordoned` workers receive none.
pub(crate) fn warning(network: &Impairment, hosts: &[HostName], cordoned: &[HostName]) -> Option<Note> {
    let targets: Vec<_> =
        network.failed.iter().filter(|host| !hosts.contains(host) && !cordoned.contains(host)).collect();
    (!targets.is_empty()).then(|| Note::new("stop-pod-network").with("hosts", comma_separated(targets)))
}

/// Warns if the pods of `hosts` may move to a worker that fails the check. Returns whether any worker fails it.
pub(crate) async fn warn(session: &Session, cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> bool {
    let Some(network) = check(cluster, hosts, fleet).await.filter(|it| !it.failed.is_empty()) else { return false };
    let listed = runner::actions::maintenance::entries(fleet).await;
    let cordoned: Vec<_> = listed.into_iter().map(|entry| HostName(entry.host)).collect();
    if let Some(note) = warning(&network, hosts, &cordoned) {
        session.warn_once(note);
    }
    true
}

/// Like [`warn`], and refuses to stop the last workers that pass the check. It checks twice, so that a brief failure
/// does not cause a refusal.
pub(crate) async fn stop_refusal(
    session: &Session,
    cluster: &Cluster,
    hosts: &[HostName],
    fleet: &mut Fleet,
) -> Option<Note> {
    if !warn(session, cluster, hosts, fleet).await {
        return None;
    }
    boxed(|| runner::actions::platform::stop_refusal(cluster, hosts, fleet)).await
}

/// Adds the result of [`stop_refusal`] to `guard`, the result of the quorum check, as an outage that the operator may
/// accept.
pub(crate) fn add_refusal(guard: Result<(), Box<Refusal>>, refusal: Option<Note>) -> Result<(), Box<Refusal>> {
    let Some(note) = refusal else { return guard };
    let mut refusal =
        guard.err().unwrap_or_else(|| Box::new(Refusal { note, cause: Cause::Outage(Outage::default()) }));
    if let Cause::Outage(outage) = &mut refusal.cause {
        outage.subjects.insert(Subject { capability: Capability::Workloads, service: None });
    }
    Err(refusal)
}

/// Between two reboots, waits while the `next` host is the last worker that passes the check. If the time runs out, its
/// maintenance is refused with the reason.
pub(crate) async fn await_recovery(session: &Session, file: &ClusterFile, next: &HostName) -> Result<(), Failure> {
    if file.cluster.kubernetes.is_none() {
        return Ok(());
    }
    let (applied, mut fleet) = session.connect_applied(file, RequiredHosts::AllHosts, Limits::default()).await?;
    let (hosts, retry) = (std::slice::from_ref(next), Retry::new(RECOVERY_TIMEOUT, POLL_INTERVAL));
    while !session.is_cancelled()
        && boxed(|| runner::actions::platform::stop_refusal(&applied.cluster, hosts, &mut fleet)).await.is_some()
        && retry.pause_async().await
    {}
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hosts(names: &str) -> Vec<HostName> {
        names.split_whitespace().map(HostName::from).collect()
    }

    #[test]
    fn the_warning_lists_the_failed_workers_that_may_receive_pods() {
        for (failed, stopped, cordoned, expected) in [
            ("", "a", "", None),
            ("b", "a", "", Some("b")),
            ("b", "b", "", None),
            ("b", "a", "b", None),
            ("b c", "b", "", Some("c")),
        ] {
            let network = Impairment { capability: Capability::Workloads, failed: hosts(failed), passed: hosts("a") };
            let note = warning(&network, &hosts(stopped), &hosts(cordoned));
            assert_eq!(
                note.as_ref().map(|note| note.args["hosts"].as_str()),
                expected,
                "{failed}; {stopped}; {cordoned}"
            );
        }
    }

    #[test]
    fn a_pod_network_refusal_is_a_forceable_outage_but_keeps_a_busy_refusal() {
        let network_refusal = || Some(Note::new("stop-loses"));
        assert_eq!(add_refusal(Ok(()), None), Ok(()));
        let Cause::Outage(outage) = add_refusal(Ok(()), network_refusal()).unwrap_err().cause else {
            panic!("no outage")
        };
        assert_eq!(outage.subjects.iter().map(Subject::id).collect::<Vec<_>>(), ["workloads"]);
        let busy = Err(Refusal::busy(Note::new("restore-under-way")));
        assert_eq!(add_refusal(busy.clone(), network_refusal()), busy);
    }
}
