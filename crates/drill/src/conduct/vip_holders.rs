//! Samples the holders of the virtual IPs several times a second. An unresponsive host counts as holding none, because
//! clients cannot reach it either. A host that returns is sampled as soon as it is reconnected.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use model::{Cluster, HostName};
use runner::Fleet;
use runner::connection::link::Link;
use tokio::runtime::Handle;
use wire::{Probe, ProbeKind};

use super::observe::TrialTimes;
use crate::prediction::AddressHolders;
use crate::verdict::HolderObservation;

const INTERVAL: Duration = Duration::from_millis(150);
/// A later response would no longer describe the time of the sample.
const TIMEOUT: Duration = Duration::from_millis(400);

/// The holders at one time on the clients' clock.
#[derive(Clone, Debug)]
struct Sample {
    at: u64,
    holders: AddressHolders,
}

pub(super) struct HolderSampler {
    samples: Arc<Mutex<Vec<Sample>>>,
    task: tokio::task::JoinHandle<()>,
    started: Instant,
    clock_offset: u64,
}

pub(super) struct Samples(Vec<Sample>);

impl Drop for HolderSampler {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl HolderSampler {
    /// Starts sampling. `now` is the time on the clients' clock.
    pub fn start(runtime: &Handle, cluster: &Cluster, fleet: &Fleet, now: u64) -> Self {
        let samples: Arc<Mutex<Vec<Sample>>> = Arc::default();
        let (collected, links, probes, begun) =
            (Arc::clone(&samples), fleet.links.clone(), probes(cluster), Instant::now());
        let task = runtime.spawn(async move {
            loop {
                let sample = sample(&links, &probes, now, begun).await;
                collected.lock().unwrap_or_else(PoisonError::into_inner).push(sample);
                tokio::time::sleep(INTERVAL).await;
            }
        });
        Self { samples, task, started: begun, clock_offset: now }
    }

    /// Takes one sample over other connections, such as those to a host that has returned.
    pub fn sample_once(&self, runtime: &Handle, cluster: &Cluster, fleet: &Fleet) {
        let taken = runtime.block_on(sample(&fleet.links, &probes(cluster), self.clock_offset, self.started));
        self.samples.lock().unwrap_or_else(PoisonError::into_inner).push(taken);
    }

    pub fn stop(self) -> Samples {
        let mut samples = std::mem::take(&mut *self.samples.lock().unwrap_or_else(PoisonError::into_inner));
        samples.sort_by_key(|s| s.at);
        Samples(samples)
    }
}

impl Samples {
    pub fn observation(&self, times: &TrialTimes) -> HolderObservation {
        let during_fault = |s: &Sample| s.at >= times.injected && s.at < times.reverted;
        HolderObservation {
            samples: self.0.len() as u64,
            two_ms: self.longest_overlap_ms(|s| !during_fault(s)),
            two_apart_ms: self.longest_overlap_ms(during_fault),
            at_fault: self.holders_before(times.injected),
        }
    }

    /// The last known holders of each address before `at`.
    fn holders_before(&self, at: u64) -> AddressHolders {
        self.0.iter().filter(|s| s.at < at).flat_map(|s| s.holders.clone()).collect()
    }

    /// The longest run of consecutive samples with two holders of one address, in milliseconds. A single sample counts
    /// as 0, because hosts respond a few milliseconds apart and the address may move in between.
    fn longest_overlap_ms(&self, counts: impl Fn(&Sample) -> bool) -> u64 {
        let mut longest = 0;
        let mut since: BTreeMap<IpAddr, u64> = BTreeMap::new();
        for sample in &self.0 {
            let several = |address: &IpAddr| counts(sample) && sample.holders.get(address).is_some_and(|h| h.len() > 1);
            // An address without a holder is absent from the sample.
            since.retain(|address, _| several(address));
            for address in sample.holders.keys().filter(|a| several(a)) {
                let from = *since.entry(*address).or_insert(sample.at);
                longest = longest.max(sample.at - from);
            }
        }
        longest / 1000
    }
}

fn probes(cluster: &Cluster) -> BTreeMap<HostName, Vec<Probe>> {
    let host_probes = |host: &model::Host| {
        let vips =
            cluster.vips().filter(|(e, v)| e.address_by == model::Owner::Quorate && v.candidates.contains(&host.name));
        let service_vips = cluster.service_vips().filter(|(service, _)| service.hosts().contains(&host.name));
        let addresses = vips.map(|(_, vip)| vip.address).chain(service_vips.map(|(_, vip)| vip));
        let probe = |address: IpAddr| Probe {
            component: "vip".to_owned(),
            name: address.to_string(),
            kind: ProbeKind::Holds { address },
        };
        addresses.map(probe).collect()
    };
    cluster.hosts.iter().map(|h| (h.name.clone(), host_probes(h))).collect()
}

async fn sample(
    links: &BTreeMap<HostName, Link>,
    probes: &BTreeMap<HostName, Vec<Probe>>,
    clock_offset: u64,
    started: Instant,
) -> Sample {
    let at = clock_offset + u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX);
    let answers = runner::connection::fleet::call_each(links, TIMEOUT, |host| {
        let probes = probes.get(host).filter(|p| !p.is_empty())?.clone();
        Some(runner::connection::call::probe(probes))
    })
    .await;
    let mut holders = AddressHolders::new();
    for (host, answer) in answers {
        let Ok(reports) = answer else { continue };
        for report in reports.iter().filter(|r| r.holds_vip()) {
            let address = probes.get(&host).into_iter().flatten().find(|p| p.name == report.name);
            if let Some(ProbeKind::Holds { address }) = address.map(|p| &p.kind) {
                holders.entry(*address).or_default().insert(host.clone());
            }
        }
    }
    Sample { at, holders }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 1));
    const B: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 2));
    const TIMES: TrialTimes = TrialTimes { injected: 1_000_000, window_start: 1_500_000, reverted: 2_000_000 };

    fn host(number: usize) -> HostName {
        format!("node{number}").as_str().into()
    }

    /// Builds samples from times in milliseconds and the number of holders of each address.
    fn sampled(samples: &[(u64, &[(IpAddr, usize)])]) -> Samples {
        let sample = |(ms, holders): &(u64, &[(IpAddr, usize)])| Sample {
            at: ms * 1000,
            holders: holders.iter().map(|(address, count)| (*address, (0..*count).map(host).collect())).collect(),
        };
        Samples(samples.iter().map(sample).collect())
    }

    /// Milliseconds with two holders: outside the fault, and during it.
    fn overlap_ms(samples: &[(u64, &[(IpAddr, usize)])]) -> (u64, u64) {
        let seen = sampled(samples).observation(&TIMES);
        assert_eq!(seen.samples, samples.len() as u64);
        (seen.two_ms, seen.two_apart_ms)
    }

    #[test]
    fn one_vip_holder_at_a_time_is_no_overlap() {
        assert_eq!(overlap_ms(&[]), (0, 0));
        assert_eq!(overlap_ms(&[(0, &[(A, 1), (B, 1)]), (150, &[]), (300, &[(A, 1)])]), (0, 0));
    }

    #[test]
    fn a_single_sample_with_two_holders_is_no_overlap() {
        assert_eq!(overlap_ms(&[(0, &[(A, 1)]), (150, &[(A, 2)]), (300, &[(A, 1)])]), (0, 0));
    }

    #[test]
    fn an_overlap_lasts_from_the_first_to_the_last_sample_with_two_holders() {
        assert_eq!(overlap_ms(&[(0, &[(A, 2)]), (150, &[(A, 2)]), (310, &[(A, 3)]), (450, &[(A, 1)])]), (310, 0));
    }

    #[test]
    fn an_interrupted_overlap_is_measured_again_from_zero() {
        for between in [&[(A, 1)][..], &[]] {
            assert_eq!(overlap_ms(&[(0, &[(A, 2)]), (150, between), (300, &[(A, 2)]), (400, &[(A, 2)])]), (100, 0));
        }
    }

    #[test]
    fn overlaps_are_measured_per_address() {
        assert_eq!(overlap_ms(&[(0, &[(A, 2)]), (150, &[(B, 2)]), (300, &[(A, 2)])]), (0, 0));
        assert_eq!(overlap_ms(&[(0, &[(A, 2), (B, 2)]), (150, &[(A, 2), (B, 1)]), (300, &[(A, 2)])]), (300, 0));
    }

    #[test]
    fn holders_at_the_fault_are_the_last_ones_sampled_before_it() {
        let seen = sampled(&[(800, &[(A, 1), (B, 1)]), (900, &[(A, 1)]), (1000, &[(A, 2)]), (1100, &[(B, 2)])]);
        let one = std::collections::BTreeSet::from([host(0)]);
        assert_eq!(seen.observation(&TIMES).at_fault, [(A, one.clone()), (B, one)].into());
    }

    #[test]
    fn overlaps_during_the_fault_are_measured_separately() {
        let both: &[(IpAddr, usize)] = &[(A, 2)];
        assert_eq!(overlap_ms(&[(1000, both), (1400, both), (1999, both)]), (0, 999));
        assert_eq!(overlap_ms(&[(900, both), (999, both), (1000, both), (2000, both), (2300, both)]), (300, 0));
        assert_eq!(overlap_ms(&[(1100, both), (1900, both), (2000, both), (2150, both), (2300, both)]), (300, 800));
    }
}
