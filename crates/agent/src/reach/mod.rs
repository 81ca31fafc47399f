//! Probes which hosts this host can reach, and learns whether they can reach it.
//!
//! Once a second, the agent probes the published ports at each candidate's own address and at the virtual IPs. It
//! serves the results, and fetches the other agents' results over outbound connections, which work even if a firewall
//! blocks inbound ones. [`evaluation`] compares the results, to elect a host for each virtual IP and the writer role.

mod blocked_vip;
mod evaluation;
mod handover;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use components::agent_config::{Config, PublishedAddress, ReachabilityConfig, Witness};
use host_system::{clock, json_file};
use wire::ProbeReport;
use wire::maintenance::Maintenance;
use wire::reachability::{Degradation, ElectionGroup, ReachReport};
use wire::watchdog::{STALLING_FILE, Stalling};

use evaluation::{CandidacyTracker, Evidence, evaluate};
use handover::Handover;

use crate::board::{Board, DATABASE, ProbeRound};
use crate::candidacy::{Candidacy, ElectionGroupState, isolation_note};
use crate::{Error, client, worker};

/// The name of the election for the Galera writer or the primary.
pub const WRITER_ELECTION: &str = "writer";

const ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// The shorter interval while any candidacy is unknown, because this host cannot be elected until it is known.
const STARTUP_ROUND_INTERVAL: Duration = Duration::from_millis(250);
/// Shared by all probes of a round, which run in parallel.
const PROBE_TIMEOUT: Duration = Duration::from_millis(500);
/// The maximum age of a local probe result. The slowest of those probes run every 1.5 s.
const MAX_REPORT_AGE: Duration = Duration::from_secs(5);

/// Starts probing and reporting, if reachability checks are configured.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    let Some(reach) = config.reach.clone() else { return Ok(()) };
    let mut monitor = Monitor {
        me: config.host.clone(),
        candidacies: reach.elections_of(&config.host).into_iter().map(|c| (CandidacyTracker::new(&c), c)).collect(),
        newer_generations: None,
        primary_vip: config.replication.as_ref().and_then(|r| Some(r.vip.as_ref()?.address)),
        endpoints: reach.probe_endpoints(),
        reach,
        board: Arc::clone(board),
        maintenance: Maintenance::default(),
        was_withdrawn: false,
        degradations: BTreeMap::new(),
        handover: Handover::default(),
    };
    // Published before the server accepts requests.
    board.set_elections(monitor.election_states());
    worker::start("reach", move || {
        loop {
            let started = Instant::now();
            monitor.run_round();
            let interval = if monitor.candidacies.iter().any(|(r, _)| r.candidacy == Candidacy::Unknown) {
                STARTUP_ROUND_INTERVAL
            } else {
                ROUND_INTERVAL
            };
            std::thread::sleep(interval.saturating_sub(started.elapsed()));
        }
    })
}

/// A published port, as it is seen from this host.
struct PortStatus {
    name: String,
    /// This host holds the port's virtual IP.
    held: bool,
    open: bool,
}

struct Monitor {
    me: String,
    candidacies: Vec<(CandidacyTracker, ElectionGroup)>,
    /// By election, the generation that no longer assigns its address to this host; `None` before the first round.
    newer_generations: Option<BTreeMap<String, u64>>,
    /// The virtual IP that a replicated database's primary holds itself.
    primary_vip: Option<IpAddr>,
    endpoints: BTreeSet<SocketAddr>,
    reach: ReachabilityConfig,
    board: Arc<Board>,
    /// The maintenance list that all candidates use in this round. It comes from unauthenticated reports, so it is not
    /// published on the board.
    maintenance: Maintenance,
    /// This host was in maintenance or impaired in the previous round.
    was_withdrawn: bool,
    /// This host's degradations in the current round, by election.
    degradations: BTreeMap<String, Degradation>,
    handover: Handover,
}

impl Monitor {
    fn run_round(&mut self) {
        self.degradations = self.find_degradations();
        let mut probe_results = net::probe_ports(&self.endpoints, PROBE_TIMEOUT);
        probe_results.retain(|endpoint, open| *open || !self.board.links.is_isolated_from(endpoint.ip()));
        let own_report = self.build_report(probe_results);
        // Even a sole candidate needs the reports, because other hosts may know that its address has moved.
        let needs_reports =
            self.candidacies.iter().any(|(_, election)| election.candidates.len() > 1 || election.address.is_some());
        let mut reports = if needs_reports { self.fetch_reports(&own_report) } else { vec![] };
        reports.push(own_report.clone());
        let now = clock::now();
        let outdated = |election: &ElectionGroup| {
            evaluation::newer_generation(election, &self.me, own_report.generation, &reports)
        };
        self.newer_generations =
            Some(self.candidacies.iter().filter_map(|(_, c)| Some((c.name.clone(), outdated(c)?))).collect());
        // The newest list wins, because this host may have missed changes while it was offline.
        let newest_list = Maintenance::latest(reports.iter().map(|report| report.maintenance.clone()));
        let in_maintenance: BTreeSet<String> = newest_list.hosts.iter().map(|m| m.host.clone()).collect();
        self.maintenance = newest_list;
        let is_in_maintenance = in_maintenance.contains(&self.me);
        let withdraws = is_in_maintenance || self.board.network.is_impaired();
        let has_recovered = std::mem::replace(&mut self.was_withdrawn, withdraws) && !withdraws;
        let successors = self.connected_successors(&reports);
        for (tracker, election) in &mut self.candidacies {
            if has_recovered {
                tracker.stop_yielding();
            }
            tracker.track_incumbency(&election.name, &self.me, &reports);
            // This host may have claimed the address only because its service link is down.
            tracker.incumbent &= election.address.is_some_and(|address| !self.board.links.is_isolated_from(address));
            if let Some(healthy) = self.board.network.successors(&election.name).into_iter().next() {
                tracker.yield_to(healthy);
                continue;
            }
            let is_stalling = matches!(self.degradations.get(&election.name), Some(Degradation::Stalling(_)));
            let mut fit = reports.iter().filter(|it| it.host != self.me && it.fit.contains(&election.name));
            if tracker.avoid_stalls(fit.next().filter(|_| is_stalling).map(|it| it.host.clone())) {
                continue;
            }
            let held =
                election.address.or(self.primary_vip).filter(|address| host_system::probes::has_address(*address));
            let is_blocked =
                held.is_some_and(|address| blocked_vip::is_vip_blocked(election, address, &self.me, &reports));
            let backoff_successor = tracker
                .backoff
                .observe(is_blocked, now)
                .then(|| blocked_vip::find_successor(election, &self.me, &reports))
                .flatten();
            let connected =
                successors.first().filter(|_| election.name == WRITER_ELECTION).cloned().map(Evidence::YieldTo);
            tracker.observe(
                connected
                    .or(backoff_successor)
                    .unwrap_or_else(|| evaluate(election, &self.me, &reports, &in_maintenance)),
                now,
            );
        }
        self.board.links.set_successors(successors);
        self.handover.update(self.intact_successor(&own_report, &reports), now);
        self.board.set_elections(self.election_states());
        let port_statuses = self.port_statuses(&own_report, &reports);
        let blocked_ports = port_statuses.iter().filter(|p| p.held && !p.open).map(|p| p.name.clone()).collect();
        // `yields` and `maintenance` must come from the same round. Otherwise a host that has just left maintenance
        // would appear unreachable.
        let (yields, maintenance) = (self.yields().collect(), self.maintenance.clone());
        self.board.set_reach_report(ReachReport {
            shut: blocked_ports,
            yields,
            maintenance,
            handicaps: self.degradations.clone(),
            ..own_report
        });
        self.board.publish("reach", self.metrics_round(&port_statuses));
    }

    fn find_degradations(&self) -> BTreeMap<String, Degradation> {
        let stalling =
            json_file::read::<Stalling>(STALLING_FILE).filter(|it| clock::now() < it.until).unwrap_or_default();
        let degradation_of = |election: &ElectionGroup| {
            let unit = stalling
                .units
                .iter()
                .find(|unit| election.address.is_some() && components::vip_depends_on_unit(&election.verdict, unit));
            let impaired = self.board.network.is_impaired().then_some(Degradation::ImpairedNetwork);
            impaired.or(unit.cloned().map(Degradation::Stalling))
        };
        self.candidacies
            .iter()
            .filter_map(|(_, election)| Some((election.name.clone(), degradation_of(election)?)))
            .collect()
    }

    /// If this host has lost the link for the primary's virtual IP, the members that could hold it.
    fn connected_successors(&self, reports: &[ReachReport]) -> Vec<String> {
        let is_lost = self.primary_vip.is_some_and(|address| self.board.links.failure_for(address).is_some());
        let fit =
            reports.iter().filter(|report| is_lost && report.host != self.me && report.fit.contains(WRITER_ELECTION));
        fit.map(|report| report.host.clone()).collect()
    }

    /// If this host is a diverged writer, an intact member that is equally reachable, even if it is drained.
    fn intact_successor(&self, own_report: &ReachReport, reports: &[ReachReport]) -> Option<String> {
        let (_, election) = self.candidacies.iter().find(|(_, election)| election.name == WRITER_ELECTION)?;
        if !own_report.leads.contains(WRITER_ELECTION) || !self.board.galera().has_suspect_data {
            return None;
        }
        match evaluate(election, &self.me, reports, &BTreeSet::from([self.me.clone()])) {
            Evidence::YieldTo(host) => Some(host),
            Evidence::Inconclusive | Evidence::ServedElsewhere | Evidence::Reachable => None,
        }
    }

    /// Whether clients can reach the published ports. A host always reaches an address that it holds, even if a
    /// firewall blocks others, so the peers' reports decide for those.
    fn port_statuses(&self, own_report: &ReachReport, reports: &[ReachReport]) -> Vec<PortStatus> {
        let endpoint = |published: &PublishedAddress| {
            let election =
                self.candidacies.iter().map(|(_, c)| c).find(|c| c.address == Some(published.address.ip()))?;
            let own_candidate = election.candidates.iter().find(|c| c.host == self.me)?;
            own_candidate.doors.iter().find(|d| d.port() == published.address.port()).copied()
        };
        let status_of = |published: &PublishedAddress| {
            let held = host_system::probes::has_address(published.address.ip());
            let open = if held {
                evaluation::is_port_reachable(endpoint(published)?, &self.me, reports)?
            } else {
                own_report.tried.get(&published.address) == Some(&true)
            };
            Some(PortStatus { name: published.name.clone(), held, open })
        };
        self.reach.published.iter().filter_map(status_of).collect()
    }

    fn build_report(&self, tried: BTreeMap<SocketAddr, bool>) -> ReachReport {
        let yields: BTreeMap<String, String> = self.yields().collect();
        let outdated = self.newer_generations.clone().unwrap_or_default();
        let has_withdrawn = |c: &ElectionGroup| yields.contains_key(&c.name) || outdated.contains_key(&c.name);
        let fit = self.candidacies.iter().map(|(_, c)| c).filter(|c| !has_withdrawn(c) && self.is_fit(c));
        let fit = fit.map(|c| c.name.clone()).collect();
        let holders = |c: &ElectionGroup| c.candidates.iter().map(|c| c.host.clone()).collect();
        let addresses = self.reach.choices.iter().filter_map(|c| Some((c.address?, holders(c)))).collect();
        let generation = host_system::progress::generation().unwrap_or_default();
        ReachReport {
            host: self.me.clone(),
            tried,
            fit,
            yields,
            generation,
            addresses,
            outdated,
            maintenance: Maintenance::latest([
                host_system::maintenance::current_list(),
                self.board.maintenance(),
                self.maintenance.clone(),
            ]),
            leads: self.held_elections(),
            ..ReachReport::default()
        }
    }

    fn held_elections(&self) -> BTreeSet<String> {
        let is_writer = || self.board.verdict(DATABASE).is_some_and(|verdict| verdict.ok);
        let leads =
            |election: &&ElectionGroup| election.address.map_or_else(is_writer, host_system::probes::has_address);
        self.candidacies
            .iter()
            .map(|(_, election)| election)
            .filter(leads)
            .map(|election| election.name.clone())
            .collect()
    }

    fn yields(&self) -> impl Iterator<Item = (String, String)> {
        self.candidacies.iter().filter_map(|(tracker, election)| match &tracker.candidacy {
            Candidacy::Yields(host) => Some((election.name.clone(), host.clone())),
            Candidacy::Unknown | Candidacy::Isolated | Candidacy::Eligible => None,
        })
    }

    /// Whether this host could be elected: its service is healthy, and it can take the address.
    fn is_fit(&self, election: &ElectionGroup) -> bool {
        let is_healthy = |name: &str, matches_probe: &dyn Fn(&ProbeReport) -> bool| {
            let reports = self.board.reports(name, MAX_REPORT_AGE);
            let mut matching = reports.iter().filter(|r| matches_probe(r)).peekable();
            matching.peek().is_some() && matching.all(|r| r.ok)
        };
        // A drained member with intact data is a better writer than a member that may have diverged.
        let galera = self.board.galera();
        let is_excluded = election.name == WRITER_ELECTION && (galera.has_suspect_data || galera.read_only);
        is_healthy(&election.verdict, &|_| true)
            && !is_excluded
            && !matches!(self.degradations.get(&election.name), Some(Degradation::Stalling(_)))
            && election
                .address
                .or(self.primary_vip)
                .is_none_or(|address| self.board.links.failure_for(address).is_none())
            && (election.address.is_none() || is_healthy("others", &|r| r.component == "vip" && r.name == "keepalived"))
    }

    /// Fetches the other agents' reports. Agents that were unreachable in this round's probes are skipped.
    fn fetch_reports(&self, own_report: &ReachReport) -> Vec<ReachReport> {
        let is_reachable = |w: &&Witness| w.host != self.me && own_report.tried.get(&w.agent) == Some(&true);
        let fetch = |witness: &Witness| match client::get(witness.agent, "/reach") {
            Ok((200, body)) => serde_json::from_str(&body).ok(),
            _ => None,
        };
        self.reach.witnesses.iter().filter(is_reachable).filter_map(fetch).collect()
    }

    fn election_states(&self) -> BTreeMap<String, ElectionGroupState> {
        let state_of = |(tracker, election): &(CandidacyTracker, ElectionGroup)| {
            let outdated = self.newer_generations.as_ref().and_then(|o| o.get(&election.name).copied());
            let candidacy = match &self.newer_generations {
                None if election.address.is_some() => Candidacy::Unknown,
                _ => tracker.candidacy.clone(),
            };
            (
                election.name.clone(),
                ElectionGroupState {
                    verdict: election.verdict.clone(),
                    address: election.address,
                    candidacy,
                    newer_generation: outdated,
                    maintenance: self.maintenance.has(&self.me),
                    degradation: self.degradations.get(&election.name).cloned(),
                    incumbent: tracker.incumbent,
                    successor: self.handover.successor(clock::now()).filter(|_| election.name == WRITER_ELECTION),
                },
            )
        };
        self.candidacies.iter().map(state_of).collect()
    }

    /// The result for the metrics: the state of the published ports, and the addresses that this host yields.
    fn metrics_round(&self, port_statuses: &[PortStatus]) -> ProbeRound {
        let report = |component: &str, name: &str, ok| ProbeReport {
            component: component.to_owned(),
            name: name.to_owned(),
            ok,
            note: None,
            readings: BTreeMap::new(),
            took_ms: 0,
        };
        let mut reports: Vec<_> = port_statuses.iter().map(|p| report("endpoint", &p.name, p.open)).collect();
        let addressed = self.candidacies.iter().filter(|(_, election)| election.address.is_some());
        reports.extend(addressed.map(|(tracker, election)| {
            let outdated = self.newer_generations.as_ref().is_some_and(|o| o.contains_key(&election.name));
            let is_eligible = !outdated && !matches!(tracker.candidacy, Candidacy::Yields(_) | Candidacy::Isolated);
            report("vip", &format!("reached-{}", election.name), is_eligible)
        }));
        let newer = self.newer_generations.iter().flatten().next();
        let note = newer
            .map(|(election, generation)| wire::reachability::outdated_note(election, *generation))
            .or_else(|| {
                self.yields().next().map(|(c, other)| {
                    wire::reachability::yield_note(
                        &c,
                        &other,
                        self.maintenance.has(&self.me),
                        self.degradations.get(&c),
                    )
                })
            });
        let isolated = self.candidacies.iter().find(|(tracker, _)| tracker.candidacy == Candidacy::Isolated);
        let note = note.or_else(|| isolated.map(|(_, election)| isolation_note(&election.name)));
        ProbeRound { ok: note.is_none(), note, reports, ..ProbeRound::default() }
    }
}
