//! Removes the resources that Quorate created from every connected host.

use std::time::Duration;

use model::{Cluster, HostName};
use wire::LockRequest;

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{Fleet, Replies, successes};
use crate::observe::facts;
use crate::state::lock::{Renewer, fence, next_token, release, release_partial_grants, require_free, require_majority};
use crate::state::revision::state_hosts;

const UNINSTALL_TIMEOUT: Duration = Duration::from_secs(300);

/// The keys of the resources that each host removed, and of those that it kept.
pub type UninstallResults = Replies<(Vec<String>, Vec<String>)>;

/// Uninstalls the cluster from every connected host. Safe to repeat after an interruption.
pub async fn destroy(
    cluster: &Cluster,
    fleet: &mut Fleet,
    holder: &str,
    run: &str,
    delete_data: bool,
) -> Result<UninstallResults, Error> {
    let fleet_facts = facts::collect(cluster, fleet, Duration::from_secs(30), |_| vec![]).await;
    let cluster_hosts: Vec<HostName> = fleet_facts
        .facts
        .iter()
        .filter(|(_, f)| {
            f.cluster.as_deref() == Some(cluster.name.as_str())
                || f.state.as_ref().is_some_and(|s| s.cluster == cluster.name)
        })
        .map(|(h, _)| h.clone())
        .collect();
    let token = next_token(&fleet_facts.facts);
    let state_hosts = state_hosts(cluster);
    require_free(&state_hosts, &fleet.links, &fleet_facts.facts).await?;
    let answers = fleet
        .call_all(Duration::from_secs(10), |host| {
            Some(call::lock(LockRequest::Acquire {
                token,
                holder: holder.to_owned(),
                run: run.to_owned(),
                control: state_hosts.contains(host),
            }))
        })
        .await;
    let granted_by = successes(answers);
    if let Err(note) = require_majority(&state_hosts, &granted_by) {
        release_partial_grants(&fleet.links, &granted_by, token).await;
        return Err(crate::state::lock::explain(fleet, note).into());
    }
    fence(&fleet.links, &granted_by, token).await;
    let renewer = Renewer::start(fleet.links.clone(), state_hosts, token);
    let uninstall = |host: &HostName| {
        cluster_hosts.contains(host).then(|| call::withdraw(token, cluster.name.clone(), delete_data))
    };
    let results = fleet.call_all(UNINSTALL_TIMEOUT, uninstall).await;
    drop(renewer);
    release(&fleet.links, token).await;
    Ok(results)
}
