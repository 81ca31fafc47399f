//! Taking hosts out of a cluster that runs: they hand over what they lead, their groups let them go, they stop, and what was
//! made on them goes. The others are told to do without them by the run that follows.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use components::Replicas;
use model::{Cluster, Host, HostName};
use planner::confirmation::Confirmation;
use planner::guard;
use planner::health::{ClusterReports, probes};
use planner::leave::{Move, joined, moves};
use planner::slow::SlowHosts;
use tokio_util::sync::CancellationToken;
use wire::database::replication::Ask;
use wire::{Facts, Note, ProbeReport, Resource};

use crate::fleet::{Fleet, comma_separated, successes};
use crate::lock::Held;
use crate::observe::FACTS_LIMIT;
use crate::settle::SLOW_PAUSE;
use crate::state::{keepers, newest};
use crate::{Error, call, database, maintenance_list, observe, outside};

/// For the lead of a database to pass on.
const HAND_OVER: Duration = Duration::from_secs(60);
/// For a group to let a member go.
const MEMBER_REMOVAL: Duration = Duration::from_secs(90);
/// For pods to leave a node: the file's own limit comes first.
pub(crate) const DRAIN: Duration = Duration::from_secs(1200);
/// For a host to stop everything: a database writes back what it has in memory.
const STOP: Duration = Duration::from_secs(600);
/// For a slow successor to pass its probes.
const SUCCESSOR: Duration = Duration::from_secs(45);
const PROBES: Duration = Duration::from_secs(4);

/// Which hosts go, and how.
pub struct Removal<'a> {
    /// The cluster as it runs.
    pub before: &'a Cluster,
    /// As it is to be without them.
    pub after: &'a Cluster,
    pub hosts: &'a [HostName],
    /// Those that do not answer are gone for good.
    pub lost: bool,
    /// The authorities are to be replaced after them, also if this run does not get that far.
    pub distrusted: bool,
    /// Whether etcd's data go with them.
    pub delete_data: bool,
}

/// Refuses what no cluster could do without; nothing is changed. What the hosts told.
pub async fn possible(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<BTreeMap<HostName, Facts>, Error> {
    let Removal { before, after, hosts, lost, .. } = removal;
    let facts = observe::facts(before, fleet, FACTS_LIMIT, |_| vec![]).await.facts;
    crate::lock::obtainable(before, fleet)?;
    let silent: Vec<_> = hosts.iter().filter(|host| !fleet.links.contains_key(host)).collect();
    match silent.first() {
        Some(host) if !lost => return Err(fleet.explain(Note::new("remove-host-silent").with("host", host)).into()),
        None if *lost => {
            return Err(Note::new("remove-host-answers").with("host", comma_separated(hosts.iter())).into());
        }
        _ => {}
    }
    for host in silent.into_iter().filter_map(|host| before.host(host)) {
        gone_for_the_others(before, host, fleet).await?;
    }
    let stays = components::capabilities(after);
    let gone = |(capability, _): &(_, _)| !stays.iter().any(|(stays, _)| stays == capability);
    if let Some((capability, _)) = components::capabilities(before).into_iter().find(gone) {
        return Err(Note::new("remove-last").with("capability", capability.id()).into());
    }
    // The run that follows would refuse it too, when the hosts are gone.
    if let Some(note) =
        components::all().iter().find_map(|component| component.preflight().change_refusal(before, after))
    {
        return Err(note.into());
    }
    keeps_its_group(before, after.database_members().len())?;
    drainable(before, hosts, fleet).await?;
    Ok(facts)
}

/// Refuses what would cost the cluster something that works now.
pub async fn harmless(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<(), Error> {
    // The probes of a leaving host would otherwise count for a successor of the same name, which does not serve yet.
    if !removal.lost && removal.hosts.iter().any(|host| removal.after.host(host).is_some()) {
        spare(removal.before, removal.hosts, fleet).await?;
    }
    Ok(allowed(removal.before, fleet, |seen| guard::shrinks(seen, removal.after)).await?)
}

/// The same, and refuses while a successor does not work.
pub async fn succeeded(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<(), Error> {
    let judge =
        |seen: ClusterReports<'_>| joined(seen, removal.hosts).and_then(|()| guard::shrinks(seen, removal.after));
    let (begun, mut slow_hosts) = (Instant::now(), SlowHosts::new(SUCCESSOR));
    // As in `allowed`, a refusal needs two rounds.
    let mut is_first = true;
    loop {
        let seen = reports(removal.before, fleet).await;
        let verdict =
            judge(ClusterReports { cluster: removal.before, reports: &seen, absent: &fleet.absent, moving: None });
        let is_slow = slow_hosts.observe(begun.elapsed(), &seen).is_some() && fleet.absent.is_empty();
        match verdict {
            Err(_) if is_first || is_slow => tokio::time::sleep(SLOW_PAUSE).await,
            verdict => return Ok(verdict?),
        }
        is_first = false;
    }
}

/// Refuses to leave one server of a database that has several: it would not serve by itself.
pub fn keeps_its_group(before: &Cluster, stay: usize) -> Result<(), Note> {
    if before.database_members().len() > 1 && stay == 1 { Err(Note::new("remove-to-single")) } else { Ok(()) }
}

/// A host that this machine cannot log in to may serve the other hosts all the same.
async fn gone_for_the_others(cluster: &Cluster, lost: &Host, fleet: &mut Fleet) -> Result<(), Note> {
    let probes: Vec<_> =
        components::on(cluster, lost).filter_map(|it| it.membership().liveness_probe(cluster, lost)).collect();
    if probes.is_empty() {
        return Ok(());
    }
    let (mut silence, mut witnessed) = (None, false);
    for (witness, answer) in fleet.ask_all(PROBES, |_| Some(call::probe(probes.clone()))).await {
        match answer {
            Ok(reports) => {
                if let Some(ProbeReport { component, .. }) = reports.iter().find(|report| report.ok) {
                    let note = Note::new("remove-host-serves").with("host", &lost.name);
                    return Err(note.with("component", component).with("witness", witness));
                }
                witnessed = true;
            }
            Err(note) => silence = Some(note),
        }
    }
    silence.filter(|_| !witnessed).map_or(Ok(()), Err)
}

/// Refuses where something that works now would not, if these hosts were switched off.
pub async fn spare(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    Ok(allowed(cluster, fleet, |seen| guard::no_restore(seen, hosts).and_then(|()| guard::without(seen, hosts)))
        .await?)
}

/// Refuses if moving the active roles off these hosts would interrupt a restore, or needs the paused failover.
pub async fn drainable(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    if cluster.database_members().iter().any(|member| hosts.contains(&member.name)) {
        crate::pause::require_failover(cluster, fleet).await?;
    }
    if cluster.backups_to().is_none() {
        return Ok(());
    }
    Ok(allowed(cluster, fleet, |seen| guard::no_restore(seen, hosts)).await?)
}

/// Probes the cluster until the verdict of `judge` is reliable; see [`Confirmation`].
pub(crate) async fn allowed<E>(
    cluster: &Cluster,
    fleet: &mut Fleet,
    judge: impl Fn(ClusterReports<'_>) -> Result<(), E>,
) -> Result<(), E> {
    let (begun, mut confirmation) = (Instant::now(), Confirmation::default());
    loop {
        let reports = reports(cluster, fleet).await;
        let seen = ClusterReports { cluster, reports: &reports, absent: &fleet.absent, moving: None };
        if let Some(verdict) = confirmation.decide(begun.elapsed(), seen, &judge) {
            return verdict;
        }
        tokio::time::sleep(SLOW_PAUSE).await;
    }
}

pub(crate) async fn reports(cluster: &Cluster, fleet: &mut Fleet) -> BTreeMap<HostName, Vec<ProbeReport>> {
    successes(fleet.ask_all(PROBES, |name| Some(call::probe(probes(cluster, cluster.host(name)?)))).await)
}

/// Takes them out, one after another. Cut off, it can be begun again.
pub async fn remove(
    removal: &Removal<'_>,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    holder: String,
    stop: &CancellationToken,
    tell: impl Fn(Note),
) -> Result<(), Error> {
    let run = crate::unique::name("remove");
    let held = Held::take(removal.before, fleet, facts, holder, run.clone()).await?;
    let outcome = all(removal, fleet, facts, (held.token, &run), stop, tell).await;
    held.release().await;
    outcome?;
    // Nothing is to be noted on those that have left.
    fleet.links.retain(|host, _| !removal.hosts.contains(host));
    end_maintenance(removal, fleet).await
}

async fn all(
    removal: &Removal<'_>,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    (token, run): (u64, &str),
    stop: &CancellationToken,
    tell: impl Fn(Note),
) -> Result<(), Error> {
    let stay = keepers(removal.after);
    let Some(mut state) = newest(facts).cloned() else { return Err(fleet.no_state().into()) };
    let names = || removal.hosts.iter().map(HostName::to_string);
    state.leaving = names().collect();
    observe::store(fleet, &stay, token, &state).await?;
    for host in removal.hosts {
        if stop.is_cancelled() {
            return Err(Note::new("remove-stopped").with("hosts", names().collect::<Vec<_>>().join(",")).into());
        }
        tell(Note::new("remove-begins").with("host", host));
        for step in moves(removal.before, host) {
            match step {
                Move::RemoveMember { component, resources } => {
                    remove_member(removal, fleet, host, (token, run), component, resources).await?;
                }
                Move::HandOver => {
                    hand_over(removal, fleet, host, &tell).await?;
                    database::relieve(removal.before, fleet, host).await?;
                }
                Move::Withdraw => {
                    let Some(link) = fleet.links.get(host) else { continue };
                    let (cluster, delete_data) = (removal.before.name.clone(), removal.delete_data);
                    link.call(call::withdraw(token, cluster, delete_data), STOP).await?;
                }
            }
        }
    }
    state.left.extend(std::mem::take(&mut state.leaving));
    if removal.distrusted {
        outside::shut_out(&mut state, removal.before, removal.hosts, removal.lost);
    }
    observe::store(fleet, &stay, token, &state).await
}

/// Or alerts would wait for hosts that never come back.
async fn end_maintenance(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<(), Error> {
    let listed = maintenance_list::listed(fleet).await;
    let others: Vec<_> = listed.iter().filter(|m| !removal.hosts.contains(&m.host.as_str().into())).cloned().collect();
    if others.len() == listed.len() { Ok(()) } else { maintenance_list::note(fleet, &others).await }
}

/// The primary of a replicated database hands over before its host goes.
pub(crate) async fn hand_over(
    removal: &Removal<'_>,
    fleet: &Fleet,
    host: &HostName,
    tell: impl Fn(Note),
) -> Result<(), Error> {
    let maintained = maintenance_list::peek(fleet).await;
    let (told, _) = database::statuses(removal.before, fleet).await;
    let lost = database::lost_links(removal.before, fleet).await;
    let replicas = Replicas::new(removal.before, &told).with_maintenance(&maintained).with_lost_links(&lost);
    let heir = replicas.heir(host, removal.hosts)?;
    let Some(heir) = heir else { return Ok(()) };
    tell(Note::new("remove-hands-over").with("host", host).with("to", &heir));
    database::order(fleet, host, Ask::Switchover { to: Some(heir.to_string()) }).await?;
    let led = |told: &BTreeMap<_, _>| Replicas::new(removal.before, told).primary() == Some(&heir);
    match database::until(removal.before, fleet, HAND_OVER, led).await {
        Some(_) => Ok(()),
        None => Err(Note::new("remove-no-heir").with("host", host).into()),
    }
}

/// Another member of the component's group lets the host go.
async fn remove_member(
    removal: &Removal<'_>,
    fleet: &Fleet,
    host: &HostName,
    (token, run): (u64, &str),
    component: &str,
    resources: Vec<Resource>,
) -> Result<(), Error> {
    let members = components::by_id(component).map(|c| c.hosts(removal.before)).unwrap_or_default();
    let others: Vec<_> = members.iter().map(|h| &h.name).filter(|name| !removal.hosts.contains(name)).collect();
    let names = || comma_separated(others.iter().copied());
    if let Some(definition) = components::by_id(component).filter(|_| !fleet.links.contains_key(host)) {
        let resources = definition.membership().disconnect_member(removal.before, host);
        for link in others.iter().filter(|_| !resources.is_empty()).filter_map(|name| fleet.links.get(*name)) {
            let step = format!("{component}/{host}/disconnect");
            // This only avoids a pause, so a failure must not prevent the removal.
            drop(link.act(removal.before, (token, run), step, resources.clone(), MEMBER_REMOVAL).await);
        }
    }
    let link = others.iter().find_map(|h| fleet.links.get(*h));
    let link = link.ok_or_else(|| Note::new("host-absent").with("host", names()))?;
    let limit = if resources.iter().any(Resource::takes_long) { DRAIN } else { MEMBER_REMOVAL };
    link.act(removal.before, (token, run), format!("{component}/{host}/leave"), resources, limit).await?;
    Ok(())
}
