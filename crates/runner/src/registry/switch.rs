//! Leading the name to the other host, once that one is seen to have the same, whole.

use futures_util::future::join_all;
use model::{Cluster, EndpointKind, Host};
use tokio_util::sync::CancellationToken;
use wire::registry::some_of;
use wire::{Note, code};

use super::hosts::{LONG, LOOK, absent, ask, pair};
use super::survey::{Survey, settled, survey};
use super::transient::outlast;
use crate::{Error, Fleet, call};

/// Whether Quorate decides where the name leads.
pub(super) fn is_ours(cluster: &Cluster) -> bool {
    let by_dns = cluster.bootstrap.as_ref().is_some_and(|pair| pair.dns.is_some());
    by_dns || cluster.pair_endpoint().is_some_and(|endpoint| matches!(endpoint.kind, EndpointKind::Vip(_)))
}

/// Has a host hash all of its blobs now; what it cannot serve.
///
/// # Errors
/// When it cannot be asked.
pub async fn verify(fleet: &Fleet, host: &Host) -> Result<Vec<String>, Error> {
    let away = || Error::AtHost {
        host: host.name.clone(),
        note: Note::new("bootstrap-unseen").with_note("why", &absent(fleet, host)),
    };
    let link = fleet.links.get(&host.name).ok_or_else(away)?;
    ask(link, call::registry_verify(), LONG).await
}

/// # Errors
/// Why the name is not to lead there, or that it has not come to.
pub async fn switch(
    cluster: &Cluster,
    fleet: &mut Fleet,
    to: &Host,
    stop: &CancellationToken,
) -> Result<Survey, Error> {
    let before = survey(cluster, fleet).await?;
    let before = outlast(cluster, fleet, to, stop, before, |seen| seen.is_ready(to)).await?;
    let after = move_endpoint(cluster, fleet, to, before).await?;
    require_active(outlast(cluster, fleet, to, stop, after, |seen| seen.faults.is_empty()).await?, to)
}

async fn move_endpoint(cluster: &Cluster, fleet: &mut Fleet, to: &Host, before: Survey) -> Result<Survey, Error> {
    if leads_to(&before, to) {
        return Ok(before);
    }
    let refused = |why: &Note| Note::new("bootstrap-not-switched").with("host", &to.name).with_note("why", why);
    if is_drained(fleet, to).await {
        return Err(refused(&Note::new("bootstrap-drained").with("host", &to.name)).into());
    }
    let damaged = verify(fleet, to).await?;
    if !damaged.is_empty() {
        return Err(refused(
            &Note::new("bootstrap-damaged").with("count", damaged.len()).with("names", some_of(&damaged)),
        )
        .into());
    }
    // Its own fetches have tried its certificate for the name, and it does not serve a generation that is behind.
    if !before.is_ready(to) {
        let why = before.faults.iter().find(|(hosts, _)| hosts.contains(&to.name)).map(|(_, why)| why.clone());
        return Err(refused(&why.unwrap_or_else(|| Note::new(code::BOOTSTRAP_NO_KEEPER))).into());
    }
    if !is_ours(cluster) {
        let note =
            Note::new("bootstrap-switch-by-hand").with("name", before.name.split(':').next().unwrap_or_default());
        return Err(note.with("host", &to.name).with("address", to.address).into());
    }
    order(cluster, fleet, to).await
}

async fn is_drained(fleet: &mut Fleet, host: &Host) -> bool {
    crate::maintenance::listed(fleet).await.iter().any(|drained| drained.host == host.name.as_str())
}

/// Takes back a switch that a run itself has brought about, where the primary can serve; whether it did.
pub async fn bring_back(cluster: &Cluster, fleet: &mut Fleet) -> bool {
    let (Some(primary), Ok(seen)) = (cluster.pair().first().copied(), survey(cluster, fleet).await) else {
        return false;
    };
    let can = is_ours(cluster) && seen.hosts.iter().any(|host| host.primary && host.ready);
    can && !is_drained(fleet, primary).await && order(cluster, fleet, primary).await.is_ok()
}

/// A name server may follow the keepers' choice a moment later.
fn leads_to(seen: &Survey, to: &Host) -> bool {
    seen.hosts.iter().all(|host| if host.host == to.name { host.active } else { !host.active && !host.pointed_at })
}

pub(super) async fn order(cluster: &Cluster, fleet: &Fleet, to: &Host) -> Result<Survey, Error> {
    let links: Vec<_> = pair(cluster)?.iter().filter_map(|host| fleet.links.get(&host.name)).collect();
    let tell = |host: Option<String>| {
        join_all(links.iter().map(move |link| ask(link, call::registry_order(host.clone()), LOOK)))
    };
    let told: Result<Vec<_>, _> = tell(Some(to.name.to_string())).await.into_iter().collect();
    let seen = match told {
        Ok(_) => settled(cluster, fleet, |seen| leads_to(seen, to)).await.map_err(Error::from),
        Err(error) => Err(error),
    };
    // A host that does not hear this forgets the order by itself.
    tell(None).await;
    require_active(seen?, to)
}

fn require_active(seen: Survey, to: &Host) -> Result<Survey, Error> {
    match leads_to(&seen, to) {
        true => Ok(seen),
        false => Err(Note::new("bootstrap-switch-unseen").with("host", &to.name).into()),
    }
}
