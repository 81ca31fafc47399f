//! Hosts that somebody works on: every host is told, and the agents of those hosts leave what they lead to others.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use model::{Cluster, HostName, Owner};
use planner::Plan;
use planner::guard::beside_maintenance;
use planner::health::{ClusterReports, leads, probes};
use wire::database::replication::RELIEF;
use wire::maintenance::{Maintained, Maintenance};
use wire::{Facts, Note, ProbeKind, RELIEVABLE, Reply, Request};

use crate::fleet::{self, Fleet};
use crate::observe::now_ms;
use crate::{Error, database, remove};

const ANSWER: Duration = Duration::from_secs(8);
const PAUSE: Duration = Duration::from_millis(500);

/// Who is in maintenance, by the latest list that any host has.
pub async fn listed(fleet: &mut Fleet) -> Vec<Maintained> {
    latest(fleet).await.hosts
}

async fn latest(fleet: &mut Fleet) -> Maintenance {
    latest_in(fleet.ask_all(ANSWER, |_| Some(Request::Kept)).await)
}

/// Like [`listed`], for callers that share the fleet with a running request.
pub(crate) async fn peek(fleet: &Fleet) -> Vec<Maintained> {
    latest_in(fleet::ask(&fleet.links, ANSWER, |_| Some(Request::Kept)).await).hosts
}

fn latest_in(answers: BTreeMap<HostName, Result<Reply, Note>>) -> Maintenance {
    let kept = answers.into_values().filter_map(|answer| match answer {
        Ok(Reply::Kept(kept)) => Some(kept.maintenance),
        _ => None,
    });
    Maintenance::latest(kept)
}

/// Tells all hosts that can be reached; the others hear of it when they are back.
pub async fn note(fleet: &mut Fleet, hosts: &[Maintained]) -> Result<(), Error> {
    // The clock of this machine may be behind that of whoever changed it last.
    let changed_ms = now_ms().max(latest(fleet).await.changed_ms + 1);
    let list = Maintenance { changed_ms, hosts: hosts.to_vec() };
    let request = |me: &HostName| Some(Request::Maintenance { me: me.to_string(), list: list.clone() });
    for (host, answer) in fleet.ask_all(ANSWER, request).await {
        if let Err(note) = answer {
            return Err(Error::AtHost { host, note });
        }
    }
    Ok(())
}

/// Refuses where something that works now would not without these hosts. Who is in maintenance already may be stopped at any
/// moment, too.
pub async fn spare(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    let others = stoppable(listed(fleet).await);
    spare_with(cluster, hosts, others, fleet).await
}

/// Like [`spare`], for a time at which `others` are in maintenance.
pub async fn spare_with(
    cluster: &Cluster,
    hosts: &[HostName],
    mut others: Vec<HostName>,
    fleet: &mut Fleet,
) -> Result<(), Error> {
    others.retain(|other| !hosts.contains(other) && cluster.host(other).is_some());
    match remove::spare(cluster, &[hosts, &others].concat(), fleet).await {
        Err(Error::Noted(why)) if !others.is_empty() => {
            let names = others.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ");
            Err(Note::new("stop-loses-beside").with("others", names).with_note("why", &why).into())
        }
        done => done,
    }
}

/// Refuses a plan whose restarts rely on a host in maintenance. One that is off already is seen by the guard of each step.
pub(crate) fn allows(cluster: &Cluster, plan: &Plan, facts: &BTreeMap<HostName, Facts>) -> Result<(), Note> {
    let mut resting = stoppable(Maintenance::latest(facts.values().map(|f| f.maintenance.clone())).hosts);
    resting.retain(|host| facts.contains_key(host));
    if resting.is_empty() {
        return Ok(());
    }
    plan.steps.iter().filter(|step| step.disturbs).try_for_each(|step| {
        step.disturbed_parts(cluster)
            .iter()
            .try_for_each(|component| beside_maintenance(cluster, &resting, component, &step.host))
    })
}

/// The hosts in maintenance, without those that are merely drained.
fn stoppable(listed: Vec<Maintained>) -> Vec<HostName> {
    listed.into_iter().filter(|m| m.quiet).map(|m| HostName::from(m.host.as_str())).collect()
}

/// Has components move others' work away from those of these hosts that were reached, one host after another.
pub async fn drain(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    for component in components::all() {
        let drained = component.drains(cluster, hosts);
        if drained.is_empty() {
            continue;
        }
        // One that is down moves nothing, and its repair may need just this.
        let reports = remove::reports(cluster, fleet).await;
        let seen = ClusterReports { cluster, reports: &reports, absent: &fleet.absent, moving: None };
        let works = component.hosts(cluster).iter().any(|host| seen.up(component.id(), &host.name));
        for link in drained.iter().filter(|_| works).filter_map(|host| fleet.links.get(&host.name)) {
            let asked = link.request(Request::Drain, remove::DRAIN).await;
            asked.map_err(|note| Error::AtHost { host: link.host.clone(), note })?;
        }
    }
    Ok(())
}

/// What each host leads.
pub type Led = BTreeMap<HostName, BTreeSet<String>>;

/// Waits until others have everything that these hosts led `before`; what is left there when the time is over.
pub async fn until_free(
    cluster: &Cluster,
    fleet: &mut Fleet,
    hosts: &[HostName],
    before: &Led,
    limit: Duration,
) -> Led {
    let theirs = |led: &Led| {
        led.iter().filter(|(host, _)| hosts.contains(host)).map(|(h, l)| (h.clone(), l.clone())).collect::<Led>()
    };
    let all = |led: &Led| led.values().flatten().cloned().collect::<BTreeSet<String>>();
    let wanted = all(&theirs(before));
    let begun = Instant::now();
    loop {
        let now = led(cluster, fleet).await;
        let left = theirs(&now);
        let moved = left.is_empty() && all(&now).is_superset(&wanted);
        if begun.elapsed() >= limit || (moved && (begun.elapsed() >= RELIEF || relieved(cluster, fleet, hosts).await)) {
            return left;
        }
        tokio::time::sleep(PAUSE).await;
        remind(fleet, &left).await;
    }
}

/// What a host hands on as it is told may have been on its way to it just then, or have found no taker.
async fn remind(fleet: &mut Fleet, left: &Led) {
    if left.is_empty() {
        return;
    }
    let list = latest(fleet).await;
    let request =
        |me: &HostName| left.contains_key(me).then(|| Request::Maintenance { me: me.to_string(), list: list.clone() });
    fleet.ask_all(ANSWER, request).await;
}

/// Whether none of these hosts has a task left that another one is about to take.
async fn relieved(cluster: &Cluster, fleet: &mut Fleet, hosts: &[HostName]) -> bool {
    // Just after a switchover, it may be one of them that is to confirm writes next.
    if database::writes_alone(cluster, fleet).await {
        return false;
    }
    let asked = |name: &HostName| {
        let host = cluster.host(name).filter(|_| hosts.contains(name))?;
        Some(Request::Probe { probes: probes(cluster, host) })
    };
    !fleet.ask_all(ANSWER, asked).await.into_values().any(|answer| {
        matches!(answer, Ok(Reply::Probed(reports)) if reports.iter().any(|r| r.readings.contains_key(RELIEVABLE)))
    })
}

/// The virtual IPs that the platform moves: no host can be told to give one up.
pub fn of_platform(cluster: &Cluster) -> impl Iterator<Item = IpAddr> {
    cluster.vips().filter(|(endpoint, _)| endpoint.address_by == Owner::Platform).map(|(_, vip)| vip.address)
}

/// What each host leads now; hosts that lead nothing are missing.
pub async fn led(cluster: &Cluster, fleet: &mut Fleet) -> Led {
    let asked = |name: &HostName| {
        let told = |probe: &wire::Probe| match probe.kind {
            ProbeKind::Holds { address } if of_platform(cluster).any(|theirs| theirs == address) => false,
            _ => probe.kind.tells_who_leads(),
        };
        Some(Request::Probe { probes: probes(cluster, cluster.host(name)?).into_iter().filter(told).collect() })
    };
    let answers = fleet.ask_all(ANSWER, asked).await;
    let told = answers.into_iter().filter_map(|(host, answer)| match answer {
        Ok(Reply::Probed(reports)) => Some((host, leads(&reports))),
        _ => None,
    });
    told.filter(|(_, led)| !led.is_empty()).collect()
}

/// What `status` says of them.
pub(crate) fn remarks(hosts: &[Maintained]) -> impl Iterator<Item = Note> {
    hosts.iter().map(|m| {
        let code = if m.quiet { "host-maintenance" } else { "host-drained" };
        Note::new(code).with("host", &m.host).with("by", &m.by).with("since", stamp(m.since_ms))
    })
}

fn stamp(ms: i64) -> String {
    let at = time::OffsetDateTime::from_unix_timestamp(ms / 1000).unwrap_or(time::OffsetDateTime::UNIX_EPOCH);
    let two = |n: u8| format!("{n:02}");
    format!("{} {}:{} UTC", at.date(), two(at.hour()), two(at.minute()))
}
