//! Switches the bootstrap pair's endpoint to the other host, if that host's content is current and intact.

use futures_util::future::join_all;
use model::{Cluster, EndpointKind, Host};
use tokio_util::sync::CancellationToken;
use wire::registry::abbreviated_list;
use wire::{Note, code};

use super::hosts::{BULK_TIMEOUT, QUERY_TIMEOUT, absence_reason, pair, request};
use super::status::{PairStatus, probe_pair, probe_pair_until};
use super::transient::wait_while_transient;
use crate::connection::call;
use crate::{Error, Fleet};

/// Whether Quorate controls the endpoint, through DNS or a virtual IP.
pub(super) fn manages_endpoint(cluster: &Cluster) -> bool {
    let by_dns = cluster.bootstrap.as_ref().is_some_and(|pair| pair.dns.is_some());
    by_dns || cluster.bootstrap_pair_endpoint().is_some_and(|endpoint| matches!(endpoint.kind, EndpointKind::Vip(_)))
}

/// Verifies the digests of all blobs on a host. Returns the names of the damaged items.
///
/// # Errors
/// If the host is unreachable or the request fails.
pub async fn verify(fleet: &Fleet, host: &Host) -> Result<Vec<String>, Error> {
    let not_connected = || Error::AtHost {
        host: host.name.clone(),
        note: Note::new("bootstrap-unseen").with_note("why", &absence_reason(fleet, host)),
    };
    let link = fleet.links.get(&host.name).ok_or_else(not_connected)?;
    request(link, call::registry_verify(), BULK_TIMEOUT).await
}

/// # Errors
/// If the switch is refused, or the endpoint did not move to `to`.
pub async fn switch(
    cluster: &Cluster,
    fleet: &mut Fleet,
    to: &Host,
    stop: &CancellationToken,
) -> Result<PairStatus, Error> {
    let before = probe_pair(cluster, fleet).await?;
    let before = wait_while_transient(cluster, fleet, to, stop, before, |seen| seen.is_ready(to)).await?;
    let after = move_endpoint(cluster, fleet, to, before).await?;
    require_active(wait_while_transient(cluster, fleet, to, stop, after, |seen| seen.faults.is_empty()).await?, to)
}

async fn move_endpoint(
    cluster: &Cluster,
    fleet: &mut Fleet,
    to: &Host,
    before: PairStatus,
) -> Result<PairStatus, Error> {
    if points_to(&before, to) {
        return Ok(before);
    }
    let refused = |why: &Note| Note::new("bootstrap-not-switched").with("host", &to.name).with_note("why", why);
    if is_drained(fleet, to).await {
        return Err(refused(&Note::new("bootstrap-drained").with("host", &to.name)).into());
    }
    let damaged = verify(fleet, to).await?;
    if !damaged.is_empty() {
        return Err(refused(
            &Note::new("bootstrap-damaged").with("count", damaged.len()).with("names", abbreviated_list(&damaged)),
        )
        .into());
    }
    // The host's own probes have checked its certificate for the endpoint's name, and it serves no stale generation.
    if !before.is_ready(to) {
        let why = before.faults.iter().find(|(hosts, _)| hosts.contains(&to.name)).map(|(_, why)| why.clone());
        return Err(refused(&why.unwrap_or_else(|| Note::new(code::BOOTSTRAP_NO_DAEMON))).into());
    }
    if !manages_endpoint(cluster) {
        let note =
            Note::new("bootstrap-switch-by-hand").with("name", before.name.split(':').next().unwrap_or_default());
        return Err(note.with("host", &to.name).with("address", to.address).into());
    }
    request_switch(cluster, fleet, to).await
}

async fn is_drained(fleet: &mut Fleet, host: &Host) -> bool {
    crate::actions::maintenance::entries(fleet).await.iter().any(|drained| drained.host == host.name.as_str())
}

/// Fails back to the primary, if it can serve, after a run has caused a failover. Returns whether it succeeded.
pub async fn fail_back(cluster: &Cluster, fleet: &mut Fleet) -> bool {
    let (Some(primary), Ok(seen)) = (cluster.bootstrap_hosts().first().copied(), probe_pair(cluster, fleet).await)
    else {
        return false;
    };
    let can_fail_back = manages_endpoint(cluster) && seen.hosts.iter().any(|host| host.primary && host.ready);
    can_fail_back && !is_drained(fleet, primary).await && request_switch(cluster, fleet, primary).await.is_ok()
}

/// Whether the endpoint points only to `to`. Also checks `pointed_at`, because DNS may lag behind the daemons.
fn points_to(seen: &PairStatus, to: &Host) -> bool {
    seen.hosts.iter().all(|host| if host.host == to.name { host.active } else { !host.active && !host.pointed_at })
}

pub(super) async fn request_switch(cluster: &Cluster, fleet: &Fleet, to: &Host) -> Result<PairStatus, Error> {
    let links: Vec<_> = pair(cluster)?.iter().filter_map(|host| fleet.links.get(&host.name)).collect();
    let send_to_pair = |host: Option<String>| {
        join_all(links.iter().map(move |link| request(link, call::registry_order(host.clone()), QUERY_TIMEOUT)))
    };
    let sent: Result<Vec<_>, _> = send_to_pair(Some(to.name.to_string())).await.into_iter().collect();
    let seen = match sent {
        Ok(_) => probe_pair_until(cluster, fleet, |seen| points_to(seen, to)).await.map_err(Error::from),
        Err(error) => Err(error),
    };
    // On a host that misses this request, the switch command expires.
    send_to_pair(None).await;
    require_active(seen?, to)
}

fn require_active(seen: PairStatus, to: &Host) -> Result<PairStatus, Error> {
    match points_to(&seen, to) {
        true => Ok(seen),
        false => Err(Note::new("bootstrap-switch-unseen").with("host", &to.name).into()),
    }
}
