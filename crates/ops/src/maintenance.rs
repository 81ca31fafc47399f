//! Takes hosts out of service and returns them.

use std::time::Duration;

use model::{BackupTo, Cluster, HostName};
use runner::{Fleet, maintenance};
use serde::Serialize;
use ssh::Limits;
use wire::Note;
use wire::maintenance::Maintained;

use crate::cluster_file::{ClusterFile, as_argument};
use crate::connect::Required;
use crate::failure::{Failure, Kind};
use crate::preview::Level;
use crate::session::Session;

/// For agents to yield their roles, and for others to take over.
const HANDOVER_LIMIT: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// The hosts keep running without active roles.
    Drain,
    /// The hosts will be stopped: refused if that would cause an outage, and member-down alerts are silenced.
    Stop,
}

/// Moves the hosts' active roles to other hosts, until [`exit`].
pub async fn enter(session: &Session, file: &ClusterFile, hosts: &[HostName], purpose: Purpose) -> Result<(), Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    applied.require_hosts(hosts)?;
    require_any_host(&fleet)?;
    let (cluster, quiet) = (&applied.cluster, purpose == Purpose::Stop);
    let former = maintenance::listed(&mut fleet).await;
    match purpose {
        Purpose::Stop => maintenance::spare(cluster, hosts, &mut fleet).await?,
        Purpose::Drain => runner::remove::drainable(cluster, hosts, &mut fleet).await?,
    }
    let (mut list, since_ms) = (without(&former, hosts), runner::observe::now_ms());
    let by = &session.settings.operator;
    list.extend(hosts.iter().map(|host| Maintained { host: host.to_string(), since_ms, by: by.clone(), quiet }));
    if !quiet && cluster.hosts.iter().all(|host| is_listed(&list, &host.name)) {
        return Err(Note::new("drain-nobody-left").into());
    }
    let before = maintenance::led(cluster, &mut fleet).await;
    maintenance::note(&mut fleet, &list).await?;
    if let Err(why) = maintenance::drain(cluster, hosts, &mut fleet).await {
        // A host that still has its pods must not look as if it may be stopped.
        maintenance::note(&mut fleet, &former).await?;
        return Err(why.into());
    }
    if let Some((host, roles)) =
        maintenance::until_free(cluster, &mut fleet, hosts, &before, HANDOVER_LIMIT).await.pop_first()
    {
        let note =
            Note::new("maintenance-still-leads").with("host", host).with("leads", Vec::from_iter(roles).join(", "));
        let note = note.with("ends", if quiet { "maintenance exit" } else { "node undrain" });
        return Err(Failure::failed(note.with("hosts", as_argument(hosts))));
    }
    if let Some((host, why)) = hosts.iter().find_map(|host| fleet.absent.get_key_value(host)) {
        let note = Note::new("maintenance-unseen").with("host", host).with_note("why", &cause(why));
        return Err(Failure::new(Kind::Degraded, note));
    }
    for vip in maintenance::of_platform(cluster) {
        session.report(Level::Progress, Note::new("maintenance-platform").with("vip", vip));
    }
    if quiet {
        warn_of_backups(session, cluster, hosts);
    }
    Ok(())
}

#[derive(Debug, Serialize)]
pub struct Exited {
    /// All hosts that were in maintenance or drained before.
    pub previous: Vec<Maintained>,
    /// Selected hosts that learn of the change when they are reachable again.
    pub unreachable: Vec<HostName>,
}

/// Lets the hosts take active roles again. No role moves back because of that.
pub async fn exit(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<Exited, Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    let previous = maintenance::listed(&mut fleet).await;
    // An earlier release left hosts in maintenance that it removed.
    applied.require_hosts(&hosts.iter().filter(|host| !is_listed(&previous, host)).cloned().collect::<Vec<_>>())?;
    require_any_host(&fleet)?;
    maintenance::note(&mut fleet, &without(&previous, hosts)).await?;
    Ok(Exited { previous, unreachable: hosts.iter().filter(|host| fleet.absent.contains_key(host)).cloned().collect() })
}

/// Fails if stopping these hosts now would cause an outage. Changes nothing.
pub async fn ok_to_stop(session: &Session, file: &ClusterFile, hosts: &[HostName]) -> Result<(), Failure> {
    let (applied, mut fleet) = connect(session, file).await?;
    applied.require_hosts(hosts)?;
    if let Some(off) = hosts.iter().find(|host| fleet.absent.contains_key(host)) {
        return Err(Failure::failed(Note::new("stop-is-off").with("host", off)));
    }
    maintenance::spare(&applied.cluster, hosts, &mut fleet).await?;
    warn_of_backups(session, &applied.cluster, hosts);
    Ok(())
}

pub(crate) async fn connect(session: &Session, file: &ClusterFile) -> Result<(ClusterFile, Fleet), Failure> {
    session.connect_applied(file, Required::AllHosts, Limits::default()).await
}

fn require_any_host(fleet: &Fleet) -> Result<(), Failure> {
    match fleet.absent.values().next().filter(|_| fleet.links.is_empty()) {
        Some(why) => Err(Failure::failed(Note::new("maintenance-nobody").with_note("why", &cause(why)))),
        None => Ok(()),
    }
}

fn is_listed(list: &[Maintained], host: &HostName) -> bool {
    list.iter().any(|entry| entry.host == host.0)
}

fn without(list: &[Maintained], hosts: &[HostName]) -> Vec<Maintained> {
    list.iter().filter(|entry| hosts.iter().all(|host| host.0 != entry.host)).cloned().collect()
}

/// No capability needs the backups, so no refusal mentions them.
fn warn_of_backups(session: &Session, cluster: &Cluster, stopped: &[HostName]) {
    if let Some(BackupTo::Directory { host, .. }) = cluster.backups_to()
        && stopped.contains(host)
    {
        session.report(Level::Progress, Note::new("stop-has-backups").with("host", host));
    }
}

/// Why a host is unreachable, without the advice that accompanies it elsewhere.
fn cause(absent: &Note) -> Note {
    absent.inner("error").unwrap_or_else(|| absent.clone())
}
