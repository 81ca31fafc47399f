//! Stops all pods for a restore, and reads the progress of an interrupted restore.

use std::time::Duration;

use futures_util::future::join_all;
use model::{Cluster, HostName};
use runner::actions::snapshot::Steps;
use runner::connection::call;
use runner::{FACTS_TIMEOUT, Fleet};
use wire::kubernetes::{NodeOperation, SUSPENSION_DROP_IN, Suspension};
use wire::{Note, Resource, query};

use crate::cluster_file::comma_separated;
use crate::failure::Failure;

/// The time for a node's pods to exit.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(600);

fn nodes(cluster: &Cluster) -> Vec<&HostName> {
    cluster.nodes().into_iter().map(|node| &node.name).collect()
}

/// Fails if a node is unreachable, because its pods could continue writing to the database and the volumes.
pub(super) fn require_all_nodes(cluster: &Cluster, fleet: &Fleet) -> Result<(), Note> {
    let absent = comma_separated(nodes(cluster).into_iter().filter(|node| !fleet.links.contains_key(*node)));
    if absent.is_empty() {
        Ok(())
    } else {
        Err(fleet.add_connection_errors(Note::new("platform-restore-unreachable").with("hosts", absent)))
    }
}

/// One entry for each node, which is `None` unless the node reports that it is suspended.
pub(super) async fn read(cluster: &Cluster, fleet: &Fleet) -> Vec<Option<Suspension>> {
    let nodes = nodes(cluster);
    let request =
        |host: &HostName| nodes.contains(&host).then(|| call::facts(vec![query::file(SUSPENSION_DROP_IN).into()]));
    let answers = runner::connection::fleet::call_each(&fleet.links, FACTS_TIMEOUT, request).await;
    let suspension_of = |node: &&HostName| {
        Suspension::parse(answers.get(*node)?.as_ref().ok()?.get(&query::file(SUSPENSION_DROP_IN))?.as_ref()?)
    };
    nodes.iter().map(suspension_of).collect()
}

/// Whether all nodes are still suspended with `set` restored. Otherwise a pod may have changed the restored data.
pub(super) fn is_data_restored(nodes: &[Option<Suspension>], set: &str) -> bool {
    !nodes.is_empty() && nodes.iter().all(|node| node.as_ref().is_some_and(|it| it.data_restored && it.set == set))
}

/// Stops the pods on all nodes, and stores `suspension` there. `lock` is the token and the name of the run that holds
/// the run lock.
pub(super) async fn suspend(
    cluster: &Cluster,
    fleet: &Fleet,
    lock: (u64, &str),
    suspension: &Suspension,
) -> Result<(), Failure> {
    require_all_nodes(cluster, fleet)?;
    let steps = nodes(cluster).into_iter().filter_map(|node| {
        let work = NodeOperation::Suspend { node: node.to_string(), suspension: suspension.clone() };
        let step = format!("{}/{node}/restore", components::kubernetes::ID);
        Some(fleet.links.get(node)?.execute_step(
            cluster,
            lock,
            step,
            vec![Resource::Kubernetes(work)],
            REQUEST_TIMEOUT,
        ))
    });
    Ok(join_all(steps).await.into_iter().collect::<Result<(), _>>()?)
}

pub(super) fn resume_steps(cluster: &Cluster) -> Steps {
    let step =
        |node: &HostName| (node.clone(), vec![Resource::Kubernetes(NodeOperation::Resume { node: node.to_string() })]);
    nodes(cluster).into_iter().map(step).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_is_restored_only_if_every_node_reports_the_same_backup_set() {
        let node = |set: &str, data_restored| Some(Suspension { set: set.to_owned(), data_restored });
        for (nodes, expected) in [
            (vec![node("a", true), node("a", true)], true),
            (vec![node("a", true), node("a", false)], false),
            (vec![node("a", true), None], false),
            (vec![node("b", true), node("b", true)], false),
            (vec![], false),
        ] {
            assert_eq!(is_data_restored(&nodes, "a"), expected, "{nodes:?}");
        }
    }
}
