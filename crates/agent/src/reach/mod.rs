//! What this host reaches of the others, and whether they reach it.
//!
//! Once a second the agent tries the published ports of every candidate, at the candidate's own address, and what stands
//! behind the virtual addresses. It tells that to whoever asks, and asks the others itself, over connections that it opens:
//! their answers come back through a packet filter that lets nothing else in. [`judge`] decides what follows.

mod bar;
mod handover;
mod judge;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use components::agent_config::{Config, Place, Reach, Witness};
use host_system::{clock, json_file};
use wire::ProbeReport;
use wire::maintenance::Maintenance;
use wire::reach::{Choice, Handicap, ReachReport};
use wire::watchdog::{STALLING, Stalling};

use handover::Handover;
use judge::{Evidence, Resolve, judge};

use crate::board::{Answer, Board, DATABASE};
use crate::choice::{Judged, Opinion, isolation_note};
use crate::{Error, client, worker};

/// The choice of the database host that may be written.
pub const WRITER: &str = "writer";

const EACH: Duration = Duration::from_secs(1);
/// After the agent's start, until it is known of every choice whether others reach this host: nobody answers before.
const AT_FIRST: Duration = Duration::from_millis(250);
/// For all that is tried in a round, at the same time.
const KNOCK: Duration = Duration::from_millis(500);
/// Of what runs beside, a look comes every one and a half seconds.
const RECENT: Duration = Duration::from_secs(5);

/// Starts trying and telling, if this host takes part.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    let Some(reach) = config.reach.clone() else { return Ok(()) };
    let mut work = Work {
        me: config.host.clone(),
        mine: reach.choices_of(&config.host).into_iter().map(|c| (Resolve::new(&c), c)).collect(),
        outdated: None,
        of_primary: config.replication.as_ref().and_then(|r| Some(r.vip.as_ref()?.address)),
        doors: reach.doors(),
        reach,
        board: Arc::clone(board),
        maintenance: Maintenance::default(),
        rested: false,
        handicaps: BTreeMap::new(),
        handover: Handover::default(),
    };
    // Before anybody can ask.
    board.judge(work.judged());
    worker::start("reach", move || {
        loop {
            let begun = Instant::now();
            work.round();
            let each = if work.mine.iter().any(|(r, _)| r.opinion == Opinion::Unknown) { AT_FIRST } else { EACH };
            std::thread::sleep(each.saturating_sub(begun.elapsed()));
        }
    })
}

/// A published port, as it is seen from this host.
struct Found {
    name: String,
    /// This host has the address.
    held: bool,
    open: bool,
}

struct Work {
    me: String,
    mine: Vec<(Resolve, Choice)>,
    /// The choices whose address is not this host's any more; `None` before anybody could tell.
    outdated: Option<BTreeMap<String, u64>>,
    /// The virtual IP that a replicated database's primary holds itself.
    of_primary: Option<IpAddr>,
    doors: BTreeSet<SocketAddr>,
    reach: Reach,
    board: Arc<Board>,
    /// The list by which all candidates decide in this round. Reports are not authenticated, so it stays off the board.
    maintenance: Maintenance,
    /// This host was in maintenance or impaired when it last looked.
    rested: bool,
    /// By choice, in the current round.
    handicaps: BTreeMap<String, Handicap>,
    handover: Handover,
}

impl Work {
    fn round(&mut self) {
        self.handicaps = self.find_handicaps();
        let mut tried = net::knock(&self.doors, KNOCK);
        tried.retain(|door, open| *open || !self.board.links.is_cut_off_from(door.ip()));
        let own = self.tell(tried);
        // Of a single candidate's address, too, others may know that it has moved.
        let contested = self.mine.iter().any(|(_, choice)| choice.candidates.len() > 1 || choice.address.is_some());
        let mut told = if contested { self.ask(&own) } else { vec![] };
        told.push(own.clone());
        let now = clock::now();
        let outdated = |choice: &Choice| judge::outdated(choice, &self.me, own.generation, &told);
        self.outdated = Some(self.mine.iter().filter_map(|(_, c)| Some((c.name.clone(), outdated(c)?))).collect());
        // An earlier list is what this host has missed while it was away.
        let known = Maintenance::latest(told.iter().map(|t| t.maintenance.clone()));
        let resting: BTreeSet<String> = known.hosts.iter().map(|m| m.host.clone()).collect();
        self.maintenance = known;
        let rests = resting.contains(&self.me);
        let withdraws = rests || self.board.network.is_impaired();
        let returns = std::mem::replace(&mut self.rested, withdraws) && !withdraws;
        let successors = self.connected_successors(&told);
        for (resolve, choice) in &mut self.mine {
            if returns {
                resolve.stand();
            }
            resolve.track_incumbency(&choice.name, &self.me, &told);
            // It may hold the address only because its service link is down.
            resolve.incumbent &= choice.address.is_some_and(|address| !self.board.links.is_cut_off_from(address));
            if let Some(healthy) = self.board.network.successors(&choice.name).into_iter().next() {
                resolve.yield_to(healthy);
                continue;
            }
            let is_stalling = matches!(self.handicaps.get(&choice.name), Some(Handicap::Stalling(_)));
            let mut fit = told.iter().filter(|it| it.host != self.me && it.fit.contains(&choice.name));
            if resolve.avoid_stalls(fit.next().filter(|_| is_stalling).map(|it| it.host.clone())) {
                continue;
            }
            let held = choice.address.or(self.of_primary).filter(|address| host_system::probes::holds(*address));
            let shut = held.is_some_and(|address| bar::address_shut(choice, address, &self.me, &told));
            let barred = resolve.bar.take(shut, now).then(|| bar::instead(choice, &self.me, &told)).flatten();
            let connected = successors.first().filter(|_| choice.name == WRITER).cloned().map(Evidence::Outdone);
            resolve.take(connected.or(barred).unwrap_or_else(|| judge(choice, &self.me, &told, &resting)), now);
        }
        self.board.links.set_successors(successors);
        self.handover.update(self.intact_successor(&own, &told), now);
        self.board.judge(self.judged());
        let places = self.places(&own, &told);
        let shut = places.iter().filter(|p| p.held && !p.open).map(|p| p.name.clone()).collect();
        // What it leaves to others and why must be of one moment: a host that has just left maintenance would seem to be cut off.
        let (yields, maintenance) = (self.yields().collect(), self.maintenance.clone());
        self.board.tell(ReachReport { shut, yields, maintenance, handicaps: self.handicaps.clone(), ..own });
        self.board.publish("reach", self.answer(&places));
    }

    fn find_handicaps(&self) -> BTreeMap<String, Handicap> {
        let stalling = json_file::read::<Stalling>(STALLING).filter(|it| clock::now() < it.until).unwrap_or_default();
        let of = |choice: &Choice| {
            let unit = stalling
                .units
                .iter()
                .find(|unit| choice.address.is_some() && components::vip_needs(&choice.verdict, unit));
            let impaired = self.board.network.is_impaired().then_some(Handicap::ImpairedNetwork);
            impaired.or(unit.cloned().map(Handicap::Stalling))
        };
        self.mine.iter().filter_map(|(_, choice)| Some((choice.name.clone(), of(choice)?))).collect()
    }

    /// If this host has lost the link for the primary's virtual IP, the members that could hold it.
    fn connected_successors(&self, reports: &[ReachReport]) -> Vec<String> {
        let is_lost = self.of_primary.is_some_and(|address| self.board.links.failure_for(address).is_some());
        let fit = reports.iter().filter(|report| is_lost && report.host != self.me && report.fit.contains(WRITER));
        fit.map(|report| report.host.clone()).collect()
    }

    /// If this host is a diverged writer, an intact member that clients can reach as well. It may be a drained one.
    fn intact_successor(&self, own: &ReachReport, reports: &[ReachReport]) -> Option<String> {
        let (_, choice) = self.mine.iter().find(|(_, choice)| choice.name == WRITER)?;
        if !own.leads.contains(WRITER) || !self.board.galera().doubtful {
            return None;
        }
        match judge(choice, &self.me, reports, &BTreeSet::from([self.me.clone()])) {
            Evidence::Outdone(host) => Some(host),
            Evidence::Nothing | Evidence::ServedElsewhere | Evidence::Reached => None,
        }
    }

    /// What clients find at the published ports, as far as it can be told from here. Through its own address a host reaches
    /// itself, whatever keeps others out: there the others' word counts.
    fn places(&self, own: &ReachReport, told: &[ReachReport]) -> Vec<Found> {
        let door = |place: &Place| {
            let choice = self.mine.iter().map(|(_, c)| c).find(|c| c.address == Some(place.address.ip()))?;
            let mine = choice.candidates.iter().find(|c| c.host == self.me)?;
            mine.doors.iter().find(|d| d.port() == place.address.port()).copied()
        };
        let found = |place: &Place| {
            let held = host_system::probes::holds(place.address.ip());
            let open = if held {
                judge::let_in(door(place)?, &self.me, told)?
            } else {
                own.tried.get(&place.address) == Some(&true)
            };
            Some(Found { name: place.name.clone(), held, open })
        };
        self.reach.published.iter().filter_map(found).collect()
    }

    fn tell(&self, tried: BTreeMap<SocketAddr, bool>) -> ReachReport {
        let yields: BTreeMap<String, String> = self.yields().collect();
        let outdated = self.outdated.clone().unwrap_or_default();
        let left = |c: &Choice| yields.contains_key(&c.name) || outdated.contains_key(&c.name);
        let fit = self.mine.iter().map(|(_, c)| c).filter(|c| !left(c) && self.fit(c));
        let fit = fit.map(|c| c.name.clone()).collect();
        let holders = |c: &Choice| c.candidates.iter().map(|c| c.host.clone()).collect();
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
                host_system::maintenance::maintained(),
                self.board.maintained(),
                self.maintenance.clone(),
            ]),
            leads: self.leads(),
            ..ReachReport::default()
        }
    }

    /// The choices that have fallen on this host.
    fn leads(&self) -> BTreeSet<String> {
        let writes = || self.board.verdict(DATABASE).is_some_and(|verdict| verdict.ok);
        let leads = |choice: &&Choice| choice.address.map_or_else(writes, host_system::probes::holds);
        self.mine.iter().map(|(_, choice)| choice).filter(leads).map(|choice| choice.name.clone()).collect()
    }

    fn yields(&self) -> impl Iterator<Item = (String, String)> {
        self.mine.iter().filter_map(|(resolve, choice)| match &resolve.opinion {
            Opinion::Yields(host) => Some((choice.name.clone(), host.clone())),
            Opinion::Unknown | Opinion::Isolated | Opinion::Stands => None,
        })
    }

    /// Whether this host could answer: what would answer works, and the address can come here.
    fn fit(&self, choice: &Choice) -> bool {
        let well = |name: &str, of: &dyn Fn(&ProbeReport) -> bool| {
            let reports = self.board.reports(name, RECENT);
            let mut mine = reports.iter().filter(|r| of(r)).peekable();
            mine.peek().is_some() && mine.all(|r| r.ok)
        };
        // A drained member with the right rows is a better writer than one whose rows may differ.
        let galera = self.board.galera();
        let is_excluded = choice.name == WRITER && (galera.doubtful || galera.read_only);
        well(&choice.verdict, &|_| true)
            && !is_excluded
            && !matches!(self.handicaps.get(&choice.name), Some(Handicap::Stalling(_)))
            && choice.address.or(self.of_primary).is_none_or(|address| self.board.links.failure_for(address).is_none())
            && (choice.address.is_none() || well("others", &|r| r.component == "vip" && r.name == "keepalived"))
    }

    /// What the others tell. Whose agent could not be reached a moment ago is not waited for.
    fn ask(&self, own: &ReachReport) -> Vec<ReachReport> {
        let there = |w: &&Witness| w.host != self.me && own.tried.get(&w.agent) == Some(&true);
        let told = |witness: &Witness| match client::get(witness.agent, "/reach") {
            Ok((200, body)) => serde_json::from_str(&body).ok(),
            _ => None,
        };
        self.reach.witnesses.iter().filter(there).filter_map(told).collect()
    }

    fn judged(&self) -> BTreeMap<String, Judged> {
        let judged = |(resolve, choice): &(Resolve, Choice)| {
            let outdated = self.outdated.as_ref().and_then(|o| o.get(&choice.name).copied());
            let opinion = match &self.outdated {
                None if choice.address.is_some() => Opinion::Unknown,
                _ => resolve.opinion.clone(),
            };
            (
                choice.name.clone(),
                Judged {
                    verdict: choice.verdict.clone(),
                    address: choice.address,
                    opinion,
                    outdated,
                    maintenance: self.maintenance.has(&self.me),
                    handicap: self.handicaps.get(&choice.name).cloned(),
                    incumbent: resolve.incumbent,
                    successor: self.handover.successor(clock::now()).filter(|_| choice.name == WRITER),
                },
            )
        };
        self.mine.iter().map(judged).collect()
    }

    /// For the metrics: what clients would find from here, and the addresses that this host leaves to others.
    fn answer(&self, places: &[Found]) -> Answer {
        let report = |component: &str, name: &str, ok| ProbeReport {
            component: component.to_owned(),
            name: name.to_owned(),
            ok,
            note: None,
            readings: BTreeMap::new(),
            took_ms: 0,
        };
        let mut reports: Vec<_> = places.iter().map(|p| report("endpoint", &p.name, p.open)).collect();
        let addressed = self.mine.iter().filter(|(_, choice)| choice.address.is_some());
        reports.extend(addressed.map(|(resolve, choice)| {
            let outdated = self.outdated.as_ref().is_some_and(|o| o.contains_key(&choice.name));
            let stands = !outdated && !matches!(resolve.opinion, Opinion::Yields(_) | Opinion::Isolated);
            report("vip", &format!("reached-{}", choice.name), stands)
        }));
        let newer = self.outdated.iter().flatten().next();
        let note = newer.map(|(choice, generation)| wire::reach::outdated(choice, *generation)).or_else(|| {
            self.yields().next().map(|(c, other)| {
                wire::reach::yields(&c, &other, self.maintenance.has(&self.me), self.handicaps.get(&c))
            })
        });
        let isolated = self.mine.iter().find(|(resolve, _)| resolve.opinion == Opinion::Isolated);
        let note = note.or_else(|| isolated.map(|(_, choice)| isolation_note(&choice.name)));
        Answer { ok: note.is_none(), note, reports, ..Answer::default() }
    }
}
