//! Reads the placement of pods through one control host.

use std::time::{Duration, Instant};

use components::placement::{self, Impact, Placement};
use model::{Cluster, HostName};
use wire::placement::{DEADLINE_S, PAGE_TIMEOUT_S};
use wire::query;

use crate::actions::maintenance::{entries, stoppable_hosts};
use crate::connection::call;
use crate::connection::fleet::Fleet;

const QUERY_TIMEOUT: Duration = Duration::from_secs(DEADLINE_S + 2 * PAGE_TIMEOUT_S);
/// Another host is tried only after a quick failure: an API that hangs would hang on all of them.
const RETRY_WINDOW: Duration = Duration::from_secs(2);

/// `None` if no reachable host has Kubernetes.
pub async fn read(cluster: &Cluster, fleet: &Fleet) -> Option<Placement> {
    let source = placement::source(cluster)?;
    let query = || query::placement(source.clone());
    let absent: Vec<_> = fleet.absent.keys().collect();
    let (started, mut failure) = (Instant::now(), None);
    for link in placement::readers(cluster).into_iter().filter_map(|host| fleet.links.get(&host.name)) {
        let facts = link.call(call::facts(vec![query().into()]), QUERY_TIMEOUT).await;
        match facts.and_then(|facts| facts.get(&query()).cloned().unwrap_or(Ok(None))) {
            Ok(Some(inventory)) => return Some(Placement::assess(cluster, inventory, &absent)),
            Ok(None) => {}
            Err(error) => failure = Some(error),
        }
        if failure.is_some() && started.elapsed() > RETRY_WINDOW {
            break;
        }
    }
    failure.as_ref().map(Placement::unreadable)
}

/// The impact on pods of stopping these hosts, together with the hosts in maintenance.
pub async fn impact(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Impact {
    let Some(placement) = read(cluster, fleet).await else { return Impact::default() };
    let mut in_maintenance = stoppable_hosts(entries(fleet).await);
    in_maintenance.retain(|host| !hosts.contains(host));
    placement.impact(hosts, &in_maintenance)
}
