//! Probes which hosts this host can reach, and learns whether they can reach it.
//!
//! Once a second, the agent probes the published ports at each candidate's own address and at the virtual IPs. It
//! serves the results, and fetches the other agents' results over outbound connections, which work even if a firewall
//! blocks inbound ones. [`evaluation`] compares them.

mod blocked_vip;
mod evaluation;
mod handover;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use components::agent_config::{Config, PublishedAddress, Reach, Witness};
use host_system::{clock, json_file};
use wire::ProbeReport;
use wire::maintenance::Maintenance;
use wire::reach::{Degradation, ElectionGroup, ReachReport};
use wire::watchdog::{STALLING, Stalling};

use evaluation::{CandidacyTracker, Evidence, evaluate};
use handover::Handover;

use crate::board::{Answer, Board, DATABASE};
use crate::candidacy::{Candidacy, ElectionGroupState, isolation_note};
use crate::{Error, client, worker};

/// The name of the election of the writer or primary.
pub const WRITER: &str = "writer";

const ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// The interval while the candidacy of any election is unknown, because this host cannot serve that election until then.
const STARTUP_ROUND_INTERVAL: Duration = Duration::from_millis(250);
/// For all probes of a round, which run in parallel.
const PROBE_TIMEOUT: Duration = Duration::from_millis(500);
/// The slowest of the local probes that are consulted run every 1.5 s.
const MAX_REPORT_AGE: Duration = Duration::from_secs(5);

/// Starts probing and reporting, if this host takes part.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    let Some(reach) = config.reach.clone() else { return Ok(()) };
    let mut monitor = Monitor {
        me: config.host.clone(),
        candidacies: reach.elections_of(&config.host).into_iter().map(|c| (CandidacyTracker::new(&c), c)).collect(),
        outdated: None,
        primary_vip: config.replication.as_ref().and_then(|r| Some(r.vip.as_ref()?.address)),
        endpoints: reach.probe_endpoints(),
        reach,
        board: Arc::clone(board),
        maintenance: Maintenance::default(),
        was_withdrawn: false,
        handicaps: BTreeMap::new(),
        handover: Handover::default(),
    };
    // Published before the server accepts requests.
    board.set_elections(monitor.election_states());
    worker::start("reach", move || {
        loop {
            let begun = Instant::now();
            monitor.round();
            let each = if monitor.candidacies.iter().any(|(r, _)| r.candidacy == Candidacy::Unknown) {
                STARTUP_ROUND_INTERVAL
            } else {
                ROUND_INTERVAL
            };
            std::thread::sleep(each.saturating_sub(begun.elapsed()));
        }
    })
}

/// A published port, as it is seen from this host.
struct PortStatus {
    name: String,
    /// This host has the address.
    held: bool,
    open: bool,
}

struct Monitor {
    me: String,
    candidacies: Vec<(CandidacyTracker, ElectionGroup)>,
    /// The elections whose address is no longer assigned to this host; `None` before the first round.
    outdated: Option<BTreeMap<String, u64>>,
    /// The virtual IP that a replicated database's primary holds itself.
    primary_vip: Option<IpAddr>,
    endpoints: BTreeSet<SocketAddr>,
    reach: Reach,
    board: Arc<Board>,
    /// The list by which all candidates decide in this round. Reports are not authenticated, so it stays off the board.
    maintenance: Maintenance,
    /// This host was in maintenance or impaired in the previous round.
    was_withdrawn: bool,
    /// By election, in the current round.
    handicaps: BTreeMap<String, Degradation>,
    handover: Handover,
}

impl Monitor {
    fn round(&mut self) {
        self.handicaps = self.find_handicaps();
        let mut tried = net::probe_ports(&self.endpoints, PROBE_TIMEOUT);
        tried.retain(|endpoint, open| *open || !self.board.links.is_cut_off_from(endpoint.ip()));
        let own = self.build_report(tried);
        // Even a sole candidate needs the reports, because other hosts may know that its address has moved.
        let contested =
            self.candidacies.iter().any(|(_, election)| election.candidates.len() > 1 || election.address.is_some());
        let mut reports = if contested { self.fetch_reports(&own) } else { vec![] };
        reports.push(own.clone());
        let now = clock::now();
        let outdated = |election: &ElectionGroup| evaluation::outdated(election, &self.me, own.generation, &reports);
        self.outdated =
            Some(self.candidacies.iter().filter_map(|(_, c)| Some((c.name.clone(), outdated(c)?))).collect());
        // The newest list wins, because this host may have missed changes while it was offline.
        let known = Maintenance::latest(reports.iter().map(|t| t.maintenance.clone()));
        let in_maintenance: BTreeSet<String> = known.hosts.iter().map(|m| m.host.clone()).collect();
        self.maintenance = known;
        let is_in_maintenance = in_maintenance.contains(&self.me);
        let withdraws = is_in_maintenance || self.board.network.is_impaired();
        let returns = std::mem::replace(&mut self.was_withdrawn, withdraws) && !withdraws;
        let successors = self.connected_successors(&reports);
        for (tracker, election) in &mut self.candidacies {
            if returns {
                tracker.stop_yielding();
            }
            tracker.track_incumbency(&election.name, &self.me, &reports);
            // It may hold the address only because its service link is down.
            tracker.incumbent &= election.address.is_some_and(|address| !self.board.links.is_cut_off_from(address));
            if let Some(healthy) = self.board.network.successors(&election.name).into_iter().next() {
                tracker.yield_to(healthy);
                continue;
            }
            let is_stalling = matches!(self.handicaps.get(&election.name), Some(Degradation::Stalling(_)));
            let mut fit = reports.iter().filter(|it| it.host != self.me && it.fit.contains(&election.name));
            if tracker.avoid_stalls(fit.next().filter(|_| is_stalling).map(|it| it.host.clone())) {
                continue;
            }
            let held = election.address.or(self.primary_vip).filter(|address| host_system::probes::holds(*address));
            let shut = held.is_some_and(|address| blocked_vip::is_vip_blocked(election, address, &self.me, &reports));
            let backoff_successor = tracker
                .backoff
                .observe(shut, now)
                .then(|| blocked_vip::find_successor(election, &self.me, &reports))
                .flatten();
            let connected = successors.first().filter(|_| election.name == WRITER).cloned().map(Evidence::YieldTo);
            tracker.observe(
                connected
                    .or(backoff_successor)
                    .unwrap_or_else(|| evaluate(election, &self.me, &reports, &in_maintenance)),
                now,
            );
        }
        self.board.links.set_successors(successors);
        self.handover.update(self.intact_successor(&own, &reports), now);
        self.board.set_elections(self.election_states());
        let port_statuses = self.port_statuses(&own, &reports);
        let shut = port_statuses.iter().filter(|p| p.held && !p.open).map(|p| p.name.clone()).collect();
        // `yields` and `maintenance` must come from the same round. Otherwise a host that has just left maintenance
        // would appear unreachable.
        let (yields, maintenance) = (self.yields().collect(), self.maintenance.clone());
        self.board.set_reach_report(ReachReport {
            shut,
            yields,
            maintenance,
            handicaps: self.handicaps.clone(),
            ..own
        });
        self.board.publish("reach", self.answer(&port_statuses));
    }

    fn find_handicaps(&self) -> BTreeMap<String, Degradation> {
        let stalling = json_file::read::<Stalling>(STALLING).filter(|it| clock::now() < it.until).unwrap_or_default();
        let of = |election: &ElectionGroup| {
            let unit = stalling
                .units
                .iter()
                .find(|unit| election.address.is_some() && components::vip_needs(&election.verdict, unit));
            let impaired = self.board.network.is_impaired().then_some(Degradation::ImpairedNetwork);
            impaired.or(unit.cloned().map(Degradation::Stalling))
        };
        self.candidacies.iter().filter_map(|(_, election)| Some((election.name.clone(), of(election)?))).collect()
    }

    /// If this host has lost the link for the primary's virtual IP, the members that could hold it.
    fn connected_successors(&self, reports: &[ReachReport]) -> Vec<String> {
        let is_lost = self.primary_vip.is_some_and(|address| self.board.links.failure_for(address).is_some());
        let fit = reports.iter().filter(|report| is_lost && report.host != self.me && report.fit.contains(WRITER));
        fit.map(|report| report.host.clone()).collect()
    }

    /// If this host is a diverged writer, an intact member that clients can reach as well. It may be a drained one.
    fn intact_successor(&self, own: &ReachReport, reports: &[ReachReport]) -> Option<String> {
        let (_, election) = self.candidacies.iter().find(|(_, election)| election.name == WRITER)?;
        if !own.leads.contains(WRITER) || !self.board.galera().doubtful {
            return None;
        }
        match evaluate(election, &self.me, reports, &BTreeSet::from([self.me.clone()])) {
            Evidence::YieldTo(host) => Some(host),
            Evidence::Nothing | Evidence::ServedElsewhere | Evidence::Reached => None,
        }
    }

    /// Whether clients can reach the published ports. A host always reaches an address that it holds, even if a
    /// firewall blocks others, so the peers' reports decide for those.
    fn port_statuses(&self, own: &ReachReport, reports: &[ReachReport]) -> Vec<PortStatus> {
        let endpoint = |place: &PublishedAddress| {
            let election = self.candidacies.iter().map(|(_, c)| c).find(|c| c.address == Some(place.address.ip()))?;
            let mine = election.candidates.iter().find(|c| c.host == self.me)?;
            mine.doors.iter().find(|d| d.port() == place.address.port()).copied()
        };
        let found = |place: &PublishedAddress| {
            let held = host_system::probes::holds(place.address.ip());
            let open = if held {
                evaluation::is_port_reachable(endpoint(place)?, &self.me, reports)?
            } else {
                own.tried.get(&place.address) == Some(&true)
            };
            Some(PortStatus { name: place.name.clone(), held, open })
        };
        self.reach.published.iter().filter_map(found).collect()
    }

    fn build_report(&self, tried: BTreeMap<SocketAddr, bool>) -> ReachReport {
        let yields: BTreeMap<String, String> = self.yields().collect();
        let outdated = self.outdated.clone().unwrap_or_default();
        let left = |c: &ElectionGroup| yields.contains_key(&c.name) || outdated.contains_key(&c.name);
        let fit = self.candidacies.iter().map(|(_, c)| c).filter(|c| !left(c) && self.is_fit(c));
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
            leads: self.leads(),
            ..ReachReport::default()
        }
    }

    /// The elections that this host currently holds.
    fn leads(&self) -> BTreeSet<String> {
        let writes = || self.board.verdict(DATABASE).is_some_and(|verdict| verdict.ok);
        let leads = |election: &&ElectionGroup| election.address.map_or_else(writes, host_system::probes::holds);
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

    /// Whether this host could serve an election: its service is healthy, and it can take the address.
    fn is_fit(&self, election: &ElectionGroup) -> bool {
        let is_healthy = |name: &str, of: &dyn Fn(&ProbeReport) -> bool| {
            let reports = self.board.reports(name, MAX_REPORT_AGE);
            let mut mine = reports.iter().filter(|r| of(r)).peekable();
            mine.peek().is_some() && mine.all(|r| r.ok)
        };
        // A drained member with the right rows is a better writer than one whose rows may differ.
        let galera = self.board.galera();
        let is_excluded = election.name == WRITER && (galera.doubtful || galera.read_only);
        is_healthy(&election.verdict, &|_| true)
            && !is_excluded
            && !matches!(self.handicaps.get(&election.name), Some(Degradation::Stalling(_)))
            && election
                .address
                .or(self.primary_vip)
                .is_none_or(|address| self.board.links.failure_for(address).is_none())
            && (election.address.is_none() || is_healthy("others", &|r| r.component == "vip" && r.name == "keepalived"))
    }

    /// Fetches the other agents' reports. Agents that were unreachable in this round's probes are skipped.
    fn fetch_reports(&self, own: &ReachReport) -> Vec<ReachReport> {
        let is_reachable = |w: &&Witness| w.host != self.me && own.tried.get(&w.agent) == Some(&true);
        let fetch = |witness: &Witness| match client::get(witness.agent, "/reach") {
            Ok((200, body)) => serde_json::from_str(&body).ok(),
            _ => None,
        };
        self.reach.witnesses.iter().filter(is_reachable).filter_map(fetch).collect()
    }

    fn election_states(&self) -> BTreeMap<String, ElectionGroupState> {
        let state_of = |(tracker, election): &(CandidacyTracker, ElectionGroup)| {
            let outdated = self.outdated.as_ref().and_then(|o| o.get(&election.name).copied());
            let candidacy = match &self.outdated {
                None if election.address.is_some() => Candidacy::Unknown,
                _ => tracker.candidacy.clone(),
            };
            (
                election.name.clone(),
                ElectionGroupState {
                    verdict: election.verdict.clone(),
                    address: election.address,
                    candidacy,
                    outdated,
                    maintenance: self.maintenance.has(&self.me),
                    handicap: self.handicaps.get(&election.name).cloned(),
                    incumbent: tracker.incumbent,
                    successor: self.handover.successor(clock::now()).filter(|_| election.name == WRITER),
                },
            )
        };
        self.candidacies.iter().map(state_of).collect()
    }

    /// The result for the metrics: the state of the published ports, and the addresses that this host yields.
    fn answer(&self, port_statuses: &[PortStatus]) -> Answer {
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
            let outdated = self.outdated.as_ref().is_some_and(|o| o.contains_key(&election.name));
            let is_eligible = !outdated && !matches!(tracker.candidacy, Candidacy::Yields(_) | Candidacy::Isolated);
            report("vip", &format!("reached-{}", election.name), is_eligible)
        }));
        let newer = self.outdated.iter().flatten().next();
        let note = newer.map(|(election, generation)| wire::reach::outdated(election, *generation)).or_else(|| {
            self.yields().next().map(|(c, other)| {
                wire::reach::yield_note(&c, &other, self.maintenance.has(&self.me), self.handicaps.get(&c))
            })
        });
        let isolated = self.candidacies.iter().find(|(tracker, _)| tracker.candidacy == Candidacy::Isolated);
        let note = note.or_else(|| isolated.map(|(_, election)| isolation_note(&election.name)));
        Answer { ok: note.is_none(), note, reports, ..Answer::default() }
    }
}
