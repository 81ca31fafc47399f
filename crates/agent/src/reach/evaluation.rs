//! Decides whether this host yields a virtual IP or the writer role to a more reachable candidate. No I/O.
//!
//! Only relative reachability counts. No host yields if no candidate is reachable, as when firewalls admit only
//! clients, or if this host receives no reports: the address would be lost for no gain. A host yields only to a strict
//! superset of its reachable ports, so two hosts cannot yield to each other. Among equally reachable hosts, those in
//! maintenance come last. A host that starts without any report waits while the address is in service.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use wire::reachability::{Candidate, ElectionGroup, ReachReport};

use crate::candidacy::Candidacy;

/// How long evidence must last before an established candidacy changes.
const CONFIRMATION_DELAY: Duration = Duration::from_secs(3);

/// The result of the latest round of reachability probes for this host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// No other agent reports, or no port listens on this host.
    Inconclusive,
    /// No other agent reports, but another host accepts connections at the election's address.
    ServedElsewhere,
    /// No other candidate is more reachable.
    Reachable,
    /// The named candidate is healthy and preferable to this host.
    YieldTo(String),
}

/// Combines the reports of all agents, including this one. `avoided` are the hosts to use last, such as those in
/// maintenance.
pub fn evaluate(election: &ElectionGroup, me: &str, reports: &[ReachReport], avoided: &BTreeSet<String>) -> Evidence {
    let Some(own_candidate) = election.candidates.iter().find(|c| c.host == me) else { return Evidence::Inconclusive };
    let reaches = |prober: &ReachReport, target: &Candidate, endpoint: usize| {
        target.doors.get(endpoint).and_then(|d| prober.tried.get(d)) == Some(&true)
    };
    let own_report = reports.iter().find(|report| report.host == me);
    if reports.len() == 1 && own_report.is_some_and(|own_report| is_served_elsewhere(election, own_report)) {
        return Evidence::ServedElsewhere;
    }
    // Skip ports on which nothing listens locally, because peers cannot distinguish that from a firewall.
    let listens = |endpoint: &usize| {
        election.by_ports || own_report.is_some_and(|own_report| reaches(own_report, own_candidate, *endpoint))
    };
    // While a change is rolled out, the other hosts may not know of a port yet.
    let is_probed = |endpoint: &usize| {
        own_candidate
            .doors
            .get(*endpoint)
            .is_some_and(|d| reports.iter().any(|report| report.host != me && report.tried.contains_key(d)))
    };
    let open: Vec<usize> = (0..own_candidate.doors.len()).filter(listens).filter(is_probed).collect();
    if open.is_empty() {
        return Evidence::Inconclusive;
    }
    let reachable_ports = |candidate: &Candidate| -> BTreeSet<usize> {
        let by_others = |endpoint: &usize| {
            reports.iter().any(|report| report.host != candidate.host && reaches(report, candidate, *endpoint))
        };
        open.iter().copied().filter(by_others).collect()
    };
    let own_ports = reachable_ports(own_candidate);
    let is_better = |candidate: &&Candidate| {
        let fit = reports.iter().any(|report| report.host == candidate.host && report.fit.contains(&election.name));
        let candidate_ports = reachable_ports(candidate);
        let preferred = avoided.contains(me) && !avoided.contains(&candidate.host);
        candidate.host != me
            && fit
            && candidate_ports.is_superset(&own_ports)
            && (candidate_ports.len() > own_ports.len() || preferred)
    };
    election.candidates.iter().find(is_better).map_or(Evidence::Reachable, |c| Evidence::YieldTo(c.host.clone()))
}

fn is_served_elsewhere(election: &ElectionGroup, own: &ReachReport) -> bool {
    !own.leads.contains(&election.name)
        && own.tried.iter().any(|(endpoint, open)| *open && Some(endpoint.ip()) == election.address)
}

/// The generation of a newer cluster file, reported by another agent, that no longer assigns the election's address to
/// this host. A host that was offline while the address moved would claim it again after booting, and clients would
/// reach two clusters. An outdated host may still hold an address that remains assigned to it, because that is better
/// than no holder.
pub fn newer_generation(election: &ElectionGroup, me: &str, generation: u64, reports: &[ReachReport]) -> Option<u64> {
    let address = election.address?;
    let newest =
        reports.iter().filter(|report| report.generation > generation).max_by_key(|report| report.generation)?;
    let is_assigned = newest.addresses.get(&address).is_some_and(|hosts| hosts.contains(me));
    (!is_assigned).then_some(newest.generation)
}

/// Whether any other host reaches a port of this host; `None` if none has probed it, or nothing listens.
pub fn is_port_reachable(endpoint: SocketAddr, me: &str, reports: &[ReachReport]) -> Option<bool> {
    let probe_results = |others: bool| {
        reports
            .iter()
            .filter(move |report| (report.host != me) == others)
            .filter_map(|report| report.tried.get(&endpoint))
    };
    let listens = probe_results(false).any(|open| *open);
    let others: Vec<_> = probe_results(true).collect();
    (listens && !others.is_empty()).then(|| others.into_iter().any(|open| *open))
}

/// How long a host yields a virtual IP at which no peer could reach it. Only the holder can be probed at that address,
/// so the end of the fault cannot be observed. The period grows exponentially, so a fault on all hosts moves the
/// address less and less often.
#[derive(Clone, Debug, Default)]
pub struct VipBackoff {
    blocked_since: Option<Duration>,
    until: Duration,
    count: u32,
}

impl VipBackoff {
    /// Longer than a neighbour's stale ARP entry keeps pointing to the former holder.
    const GRACE_PERIOD: Duration = Duration::from_secs(10);
    const INITIAL_BACKOFF: Duration = Duration::from_secs(120);

    /// Records whether the virtual IP is blocked, and returns whether this host must yield it.
    pub fn observe(&mut self, is_blocked: bool, now: Duration) -> bool {
        self.blocked_since = is_blocked.then(|| self.blocked_since.unwrap_or(now));
        if now >= self.until && self.blocked_since.is_some_and(|since| now.saturating_sub(since) >= Self::GRACE_PERIOD)
        {
            self.until = now + Self::INITIAL_BACKOFF * 4_u32.pow(self.count.min(5));
            self.count += 1;
        }
        now < self.until
    }
}

/// A candidacy with hysteresis: it changes only after contrary evidence has lasted.
#[derive(Clone, Debug)]
pub struct CandidacyTracker {
    pub candidacy: Candidacy,
    /// When the contrary evidence began, and whether it favours `Eligible`.
    pending_change: Option<(Duration, bool)>,
    pub backoff: VipBackoff,
    /// This host holds the address, and has been its only holder at some time since it took it.
    pub incumbent: bool,
    yielded_for_stalls: bool,
}

impl CandidacyTracker {
    /// The initial state. A sole candidate is eligible at once.
    pub fn new(election: &ElectionGroup) -> Self {
        let alone = election.candidates.len() < 2;
        Self {
            candidacy: if alone { Candidacy::Eligible } else { Candidacy::Unknown },
            pending_change: None,
            backoff: VipBackoff::default(),
            incumbent: false,
            yielded_for_stalls: false,
        }
    }

    /// Stops yielding at once, as when maintenance ends, and discards the evidence so far.
    pub fn stop_yielding(&mut self) {
        self.pending_change = None;
        if matches!(self.candidacy, Candidacy::Yields(_)) {
            self.candidacy = Candidacy::Eligible;
        }
    }

    /// Yields without delay, for evidence that is already confirmed.
    pub fn yield_to(&mut self, host: String) {
        (self.candidacy, self.pending_change) = (Candidacy::Yields(host), None);
    }

    /// Yields to `successor`, which is set while a local systemd unit stalls. Returns whether this host yields.
    /// Afterwards this host is eligible immediately, because the successor may have begun to stall too.
    pub fn avoid_stalls(&mut self, successor: Option<String>) -> bool {
        let yielded = std::mem::replace(&mut self.yielded_for_stalls, successor.is_some());
        match successor {
            Some(host) => self.yield_to(host),
            None if yielded => self.stop_yielding(),
            None => {}
        }
        self.yielded_for_stalls
    }

    /// A host does not become the incumbent while another host holds the address too, or while it receives no reports.
    pub fn track_incumbency(&mut self, election: &str, me: &str, reports: &[ReachReport]) {
        let holders: Vec<_> =
            reports.iter().filter(|it| it.leads.contains(election)).map(|it| it.host.as_str()).collect();
        self.incumbent = holders.contains(&me) && (self.incumbent || (holders.len() == 1 && reports.len() > 1));
    }

    /// Records the evidence of one round.
    pub fn observe(&mut self, evidence: Evidence, now: Duration) {
        let next = match (&self.candidacy, evidence) {
            (Candidacy::Unknown | Candidacy::Isolated, Evidence::Reachable) => {
                self.candidacy = Candidacy::Eligible;
                None
            }
            (Candidacy::Unknown, Evidence::ServedElsewhere) => {
                self.candidacy = Candidacy::Isolated;
                None
            }
            // A standby stays eligible: the last probe of a failing holder must not delay the failover.
            (_, Evidence::ServedElsewhere) => None,
            (Candidacy::Yields(_), Evidence::YieldTo(host)) => {
                self.candidacy = Candidacy::Yields(host);
                None
            }
            (Candidacy::Eligible, Evidence::Inconclusive | Evidence::Reachable) => None,
            (_, Evidence::YieldTo(host)) => Some(Candidacy::Yields(host)),
            (_, Evidence::Inconclusive | Evidence::Reachable) => Some(Candidacy::Eligible),
        };
        let Some(next) = next else {
            self.pending_change = None;
            return;
        };
        // Time without reports does not count towards yielding: the first round after a server's start often has
        // reports from before that start.
        let is_eligible = next == Candidacy::Eligible;
        let since = self.pending_change.filter(|(_, was)| *was == is_eligible).map_or(now, |(since, _)| since);
        self.pending_change = Some((since, is_eligible));
        if now.saturating_sub(since) >= CONFIRMATION_DELAY {
            (self.candidacy, self.pending_change) = (next, None);
        }
    }
}

#[cfg(test)]
#[path = "evaluation_tests.rs"]
mod tests;
