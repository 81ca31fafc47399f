//! Probes the bootstrap pair: every host fetches through the endpoint's name, and directly from both hosts of the pair
//! (DCE-11, DCE-14).

use std::collections::BTreeMap;
use std::time::Duration;

use components::registry::{SOURCES, fetch_by_name_probe, fetch_probe, integrity_probe, remarks, service};
use model::{Cluster, Host, HostName};
use retry::Retry;
use serde::Serialize;
use wire::registry::{ANSWERED_BY, Generation, ON_STANDBY};
use wire::{Note, ProbeReport};

use super::hosts::{QUERY_TIMEOUT, absence_reason, pair};
use crate::Fleet;
use crate::connection::call::{self, RegistryState};
use crate::connection::fleet;

/// Time for the bootstrap daemons to detect a change, and for an address to move.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(12);

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Member {
    pub host: HostName,
    pub primary: bool,
    pub reached: bool,
    /// Whether this host answered any host's request to the endpoint's name.
    pub active: bool,
    /// Whether this host is the standby and its bootstrap daemon points the DNS name at it.
    #[serde(skip)]
    pub pointed_at: bool,
    /// Whether this host serves and has found no damaged content.
    pub ready: bool,
    pub generation: Option<Generation>,
    /// The number of manifests that clients have uploaded. `uploaded_bytes` includes all blobs that they need.
    pub uploaded: usize,
    pub uploaded_bytes: u64,
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PairStatus {
    /// The endpoint's name, as it appears in URLs.
    pub name: String,
    pub hosts: Vec<Member>,
    /// The number of hosts that fetched through the name. `served` counts those that succeeded.
    pub tried: usize,
    pub served: usize,
    /// Each fault, with the hosts that observed it.
    pub faults: Vec<(Vec<HostName>, Note)>,
    pub remarks: Vec<Note>,
    #[serde(skip)]
    pub(super) reports: BTreeMap<HostName, Vec<ProbeReport>>,
}

impl PairStatus {
    pub(super) fn is_ready(&self, host: &Host) -> bool {
        self.hosts.iter().any(|member| member.host == host.name && member.ready)
    }

    pub fn is_unavailable(&self) -> bool {
        self.served == 0
    }
}

/// # Errors
/// If the cluster has no bootstrap pair.
pub async fn probe_pair(cluster: &Cluster, fleet: &Fleet) -> Result<PairStatus, Note> {
    let pair = pair(cluster)?;
    let is_member = |name: &HostName| pair.iter().any(|host| host.name == *name);
    let probes = |name: &HostName| {
        let direct = pair
            .iter()
            .filter(|host| fleet.links.contains_key(&host.name))
            .filter_map(|host| fetch_probe(cluster, host));
        Some(call::probe(
            direct.chain(fetch_by_name_probe(cluster)).chain(is_member(name).then(integrity_probe)).collect(),
        ))
    };
    let state_request = |name: &HostName| is_member(name).then(call::registry_state);
    let (probed, mut states) = tokio::join!(
        fleet::call_each(&fleet.links, QUERY_TIMEOUT, probes),
        fleet::call_each(&fleet.links, QUERY_TIMEOUT, state_request)
    );
    let mut faults: BTreeMap<Note, Vec<HostName>> = BTreeMap::new();
    let mut reports: BTreeMap<HostName, Vec<ProbeReport>> = BTreeMap::new();
    for host in &cluster.hosts {
        let notes = match probed.get(&host.name) {
            Some(Ok(seen)) => {
                reports.insert(host.name.clone(), seen.clone());
                seen.iter().filter_map(|report| report.note.clone()).collect()
            }
            Some(Err(note)) => vec![note.clone()],
            None => vec![Note::new("bootstrap-unseen").with_note("why", &absence_reason(fleet, host))],
        };
        for note in notes {
            let hosts = faults.entry(note).or_default();
            hosts.extend((!hosts.contains(&host.name)).then(|| host.name.clone()));
        }
    }
    let by_name = || reports.values().flatten().filter(|report| report.component == SOURCES);
    let by_dns = cluster.bootstrap.as_ref().is_some_and(|pair| pair.dns.is_some());
    let member = |(index, host): (usize, &&Host)| {
        let names = [fetch_probe(cluster, host), Some(integrity_probe())].map(|probe| probe.map(|probe| probe.name));
        let own =
            reports.get(&host.name).map(|all| all.iter().filter(|report| names.contains(&Some(report.name.clone()))));
        let RegistryState { generation, uploaded: (uploaded, uploaded_bytes), .. } =
            states.remove(&host.name).and_then(Result::ok).unwrap_or_default();
        let on_standby = |report: &ProbeReport| report.readings.get(ON_STANDBY).is_some_and(|seconds| seconds != "0");
        Member {
            pointed_at: by_dns && reports.get(&host.name).is_some_and(|all| all.iter().any(on_standby)),
            host: host.name.clone(),
            primary: index == 0,
            reached: own.is_some(),
            active: by_name().any(|report| report.readings.get(ANSWERED_BY) == Some(&host.name.0)),
            ready: own.is_some_and(|mut own| own.all(|report| report.ok)),
            generation,
            uploaded,
            uploaded_bytes,
        }
    };
    Ok(PairStatus {
        name: service(cluster).map(|service| service.to_string()).unwrap_or_default(),
        hosts: pair.iter().enumerate().map(member).collect(),
        tried: by_name().count(),
        served: by_name().filter(|report| report.ok).count(),
        faults: faults.into_iter().map(|(note, hosts)| (hosts, note)).collect(),
        remarks: remarks(cluster, &reports),
        reports,
    })
}

/// Probes until `done` holds and every host can fetch, or until the timeout. Returns the last status.
pub(super) async fn probe_pair_until(
    cluster: &Cluster,
    fleet: &Fleet,
    done: impl Fn(&PairStatus) -> bool,
) -> Result<PairStatus, Note> {
    let ttl_s = cluster.bootstrap.as_ref().and_then(|pair| pair.dns.as_ref()).map_or(0, |dns| dns.ttl_s);
    let retry = Retry::new(SETTLE_TIMEOUT + Duration::from_secs(ttl_s.into()), Duration::from_millis(200));
    loop {
        let seen = probe_pair(cluster, fleet).await?;
        if (done(&seen) && seen.served == seen.tried) || !retry.pause_async().await {
            return Ok(seen);
        }
    }
}
