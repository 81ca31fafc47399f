//! Executes plans on simulated hosts, step by step like `runner`, and injects faults where a test specifies.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, HostName};
use planner::host_removal::{RemovalAction, removal_actions};
use planner::preflight::refusals;
use planner::select::{Selection, select};
use planner::steps::{Comparisons, plan};
use planner::vip_change::{overlap_cluster, overlap_steps, redirect_steps};
use planner::{Plan, Step, check, desired};

use crate::simulation::database::{Database, State};
use crate::simulation::etcd::{Outcome, UNIT, World};
use crate::simulation::guard::Guard;

const RECOVERY: &str = "unit:quorate-galera-recover.service";
/// Enough ticks for every server that can join to do so.
const SETTLE_TICKS: usize = 12;
/// The number of runs within which a cluster must match its file.
const ROUNDS: usize = 12;

/// A fault injected during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    Nothing,
    /// The host with this index loses power before the resource with this number.
    PowerLoss(usize, usize),
    /// The CLI is killed before the resource with this number.
    CliKilled(usize),
}

#[derive(Clone, Default)]
pub struct Site {
    pub world: World,
    pub database: Database,
    /// The components in whose steps faults are injected; empty means all.
    pub faulty_components: &'static [&'static str],
    /// The last applied file, and the hosts that were removed since.
    pub applied: Option<(String, Vec<String>)>,
    /// The version of every package in the hosts' package source. Above 0, runs are upgrades.
    pub available_version: usize,
    pub guard: Guard,
    /// Changes addresses without the overlap in which both serve, to verify that the tests would notice.
    pub skips_overlap: bool,
    /// How often a name resolved to an unassigned address.
    pub dangling_names: usize,
    /// The cluster with both addresses, until a run completes the change.
    overlap: Option<Cluster>,
    /// Hosts that have lost their power at some time.
    powered_off: Vec<HostName>,
    /// The current run's count of points at which a fault can be injected.
    moment: usize,
    fault: Option<Fault>,
    pub log: Vec<String>,
    /// The highest `moment` of any run.
    pub max_moment: usize,
}

impl Site {
    pub fn with_faults_in(components: &'static [&'static str]) -> Self {
        Self { faulty_components: components, ..Self::default() }
    }

    /// Applies a file repeatedly until the plan is empty. The first runs each get one of the `faults`.
    pub fn converge(&mut self, text: &str, faults: &[Fault]) {
        let cluster = model::parse(text).unwrap();
        for host in &cluster.hosts {
            self.world.machines.entry(host.name.clone()).or_default();
        }
        for round in 0..ROUNDS {
            let (plan, refused) = self.plan(&cluster, &cluster);
            if plan.is_empty() && plan.absent.is_empty() && refused.is_empty() {
                self.overlap = None;
                return;
            }
            let absent = plan.absent.keys();
            self.log.push(format!("run {round}: {} steps, refused {refused:?}, away {absent:?}", plan.steps.len()));
            if refused.is_empty() {
                let before = self.applied.replace((text.to_owned(), vec![])).filter(|(before, _)| before != text);
                let before = before.map(|(before, _)| model::parse(&before).unwrap());
                self.overlap = before.and_then(|before| overlap_cluster(&before, &cluster)).or(self.overlap.take());
                self.moment = 0;
                self.fault = faults.get(round).copied();
                self.run(&cluster, plan);
            }
            // A host that lost power returns after every second run.
            if round % 2 == 1 {
                self.power_on();
            }
            self.wait(&cluster);
        }
        panic!("not as the file says after {ROUNDS} runs:\n{}\n{:#?}", self.log.join("\n"), self.database);
    }

    /// The plan that takes the hosts of `cluster` to `target`, and the refusals of the file of `cluster`.
    pub fn plan(&mut self, cluster: &Cluster, target: &Cluster) -> (Plan, Vec<String>) {
        let reached = cluster.hosts.iter().filter(|h| !self.world.machines[&h.name].off);
        let facts: BTreeMap<_, _> =
            components::memoized(cluster, || reached.map(|h| (h.name.clone(), self.facts(cluster, h))).collect());
        let absent = cluster.hosts.iter().filter(|h| !facts.contains_key(&h.name));
        let absent = absent.map(|h| (h.name.clone(), wire::Note::new("ssh-timeout"))).collect();
        let refused = refusals(cluster, &facts, None, &Selection::default());
        let supply =
            if self.available_version > 0 { desired::EngineSource::Newest } else { desired::EngineSource::Packages };
        let parts = desired::parts(target, &facts, None, supply);
        self.guard.record_units(&parts);
        let wanted = desired::per_host(&parts);
        let observed =
            wanted.iter().map(|(host, list)| (host.clone(), list.iter().map(|r| self.compare(host, r)).collect()));
        let observed = observed.collect();
        let seen = Comparisons {
            facts: &facts,
            observed: &observed,
            absent: &absent,
            recover_with: None,
            engine_source: supply,
        };
        let plan = plan(target, seen);
        assert_eq!(check::check(&plan), []);
        (plan, refused.iter().map(|f| f.note.to_string()).collect())
    }

    /// A changing virtual IP first serves at both addresses, and then the names follow. `None` if the run ended early.
    fn run(&mut self, cluster: &Cluster, mut plan: Plan) -> Option<()> {
        if let Some(overlap) = self.overlap.clone().filter(|_| !self.skips_overlap) {
            let to_both = select(self.plan(cluster, &overlap).0, &overlap_steps(&overlap));
            self.execute(cluster, &to_both)?.then_some(())?;
            let names = select(self.plan(cluster, cluster).0, &redirect_steps(&overlap));
            self.execute(cluster, &names)?;
            plan = self.plan(cluster, cluster).0;
        }
        self.execute(cluster, &plan)?.then_some(())?;
        self.overlap = None;
        Some(())
    }

    /// Counts the moments at which a host resolves the database's name to an address that no host is configured to
    /// hold.
    fn count_dangling_names(&mut self) {
        let Some(overlap) = &self.overlap else { return };
        let has = |machine: &crate::simulation::etcd::Machine, keys: &[&str], address: &str| {
            machine.resources.iter().any(|(key, made)| keys.iter().any(|k| key.contains(k)) && made.contains(address))
        };
        let never_off =
            || self.world.machines.iter().filter(|(host, _)| !self.powered_off.contains(host)).map(|(_, m)| m);
        let is_dangling = |address: String| {
            never_off().any(|machine| has(machine, &["/etc/hosts"], &address))
                && !self.world.machines.values().any(|m| has(m, &["keepalived.conf", "agent.json"], &address))
        };
        self.dangling_names += usize::from(overlap.vips().map(|(_, vip)| vip.address.to_string()).any(is_dangling));
    }

    fn power_on(&mut self) {
        let off: Vec<_> = self.world.machines.iter().filter(|(_, m)| m.off).map(|(h, _)| h.clone()).collect();
        for host in off {
            self.world.machines.get_mut(&host).unwrap().off = false;
            // A member that has no data, or was removed, does not start.
            let _ = self.world.start(&host, "", "");
            // Debian enables the server with its package.
            if self.world.machines[&host].resources.contains_key("package:mariadb-server") {
                self.database.start(&host);
            }
        }
    }

    pub fn has_etcd_quorum(&self) -> bool {
        self.world.formed.iter().any(|cluster| self.world.has_quorum(*cluster))
    }

    fn tick(&mut self, moments: usize) {
        let coordinated = self.has_etcd_quorum();
        (0..moments).for_each(|_| self.database.tick(coordinated));
    }

    /// Simulates the minutes between two runs, in which the hosts recover by themselves.
    fn wait(&mut self, cluster: &Cluster) {
        let members: Vec<_> = cluster.database_members().iter().map(|h| h.name.to_string()).collect();
        let recovering = self.world.machines.iter().filter(|(_, m)| !m.off && m.resources.contains_key(RECOVERY));
        let recovering: Vec<_> = recovering.map(|(host, _)| host.clone()).filter(|_| self.has_etcd_quorum()).collect();
        for _ in 0..members.len() + 2 {
            self.tick(SETTLE_TICKS);
            self.database.servers.values_mut().for_each(|server| server.has_waited_long = true);
            self.database.recover(&recovering, &members);
        }
        self.tick(SETTLE_TICKS);
    }

    /// Replaces a host with a blank machine of the same name.
    pub fn wipe(&mut self, host: &str) {
        let host = HostName::from(host);
        self.database.stop(&host, false);
        self.database.servers.remove(&host);
        self.world.machines.insert(host, crate::simulation::etcd::Machine::default());
    }

    /// Removes hosts. If that is interrupted, repeats the command after all hosts are back.
    pub fn remove(&mut self, text: &str, leaving: &[&str], fault: Fault) {
        let cluster = model::parse(text).unwrap();
        (self.moment, self.fault) = (0, Some(fault));
        if self.remove_hosts(&cluster, leaving).is_none() {
            self.fault = None;
            self.power_on();
            self.wait(&cluster);
            assert!(
                self.remove_hosts(&cluster, leaving).is_some(),
                "the removal cannot be completed:\n{}",
                self.log.join("\n")
            );
        }
        self.applied.iter_mut().for_each(|(_, left)| left.extend(leaving.iter().map(|name| (*name).to_owned())));
    }

    /// Loses a host permanently.
    pub fn lose(&mut self, text: &str, host: &str) {
        let host = HostName::from(host);
        self.database.stop(&host, false);
        self.database.servers.remove(&host);
        self.world.machines.remove(&host);
        self.wait(&model::parse(text).unwrap());
    }

    /// `None` if the removal was interrupted.
    fn remove_hosts(&mut self, cluster: &Cluster, leaving: &[&str]) -> Option<()> {
        for host in leaving.iter().map(|name| HostName::from(*name)) {
            for step in removal_actions(cluster, &host) {
                self.inject_fault(cluster, &format!("{step:?} of {host}"))?;
                match step {
                    RemovalAction::RemoveMember { resources, .. } => {
                        resources.iter().try_for_each(|resource| self.apply_resource(cluster, &host, resource)).ok()?;
                    }
                    RemovalAction::HandOver if self.database.record.as_ref() == Some(&host) => {
                        let mut members = self.database.hosts_in(State::Member).into_iter();
                        self.database.record = Some(members.find(|other| !leaving.contains(&other.as_str()))?);
                    }
                    RemovalAction::HandOver => {}
                    RemovalAction::Uninstall if self.world.machines.get(&host).is_some_and(|machine| machine.off) => {
                        return None;
                    }
                    RemovalAction::Uninstall => {
                        self.database.stop(&host, true);
                        self.database.servers.remove(&host);
                        self.world.machines.remove(&host);
                    }
                }
                self.world.assert_invariants();
                self.tick(1);
            }
        }
        Some(())
    }

    /// Injects the fault if this is its moment. `None` if the CLI was killed.
    fn inject_fault(&mut self, cluster: &Cluster, before: &str) -> Option<()> {
        self.moment += 1;
        self.max_moment = self.max_moment.max(self.moment);
        match self.fault {
            Some(Fault::CliKilled(moment)) if moment == self.moment => return None,
            Some(Fault::PowerLoss(index, moment)) if moment == self.moment => {
                let powered_off = cluster.hosts[index % cluster.hosts.len()].name.clone();
                self.log.push(format!("  {powered_off} loses its power before {before}"));
                self.guard.outdated = true;
                self.powered_off.push(powered_off.clone());
                if let Some(machine) = self.world.machines.get_mut(&powered_off) {
                    (machine.off, machine.running, machine.start_options) = (true, false, None);
                    self.database.stop(&powered_off, false);
                }
            }
            _ => {}
        }
        Some(())
    }

    /// Whether every step completed. `None` if the CLI was killed.
    fn execute(&mut self, cluster: &Cluster, plan: &Plan) -> Option<bool> {
        let (mut pending, mut awaited): (Vec<&Step>, Vec<&Step>) = (plan.steps.iter().collect(), vec![]);
        let (mut done, mut failed) = (BTreeSet::new(), BTreeSet::new());
        loop {
            let before = (pending.len(), awaited.len());
            for step in std::mem::take(&mut pending) {
                if step.blocked.is_some() || step.needs.iter().any(|n| failed.contains(n)) {
                    failed.insert(step.id.clone());
                } else if !step.needs.iter().all(|n| done.contains(n))
                    || (step.disturbs
                        && (awaited.iter().any(|other| other.disturbs) || !self.guard_allows(cluster, step)))
                {
                    pending.push(step);
                } else {
                    match self.run_step(cluster, step)? {
                        Ok(()) => awaited.push(step),
                        Err(why) => {
                            self.log.push(format!("  {} fails: {why}", step.id));
                            failed.insert(step.id.clone());
                        }
                    }
                }
            }
            self.tick(SETTLE_TICKS);
            let unit =
                |step: &Step| components::by_id(&step.component)?.data_unit().filter(|_| !step.awaits.is_empty());
            let works = |step: &&Step| match unit(step) {
                Some(UNIT) => self.world.serving_cluster(&step.host).is_some(),
                Some(_) => self.database.serves(&step.host),
                None => true,
            };
            let (healthy, waiting): (Vec<_>, Vec<_>) = awaited.into_iter().partition(works);
            for step in healthy {
                self.world.machines.get_mut(&step.host).unwrap().came_up.extend(unit(step));
                done.insert(step.id.clone());
            }
            awaited = waiting;
            if (pending.len(), awaited.len()) == before {
                return Some(done.len() == plan.steps.len());
            }
        }
    }

    /// `None` if the CLI was killed.
    fn run_step(&mut self, cluster: &Cluster, step: &Step) -> Option<Outcome> {
        for resource in &step.resources {
            if self.faulty_components.is_empty() || self.faulty_components.contains(&step.component.as_str()) {
                self.inject_fault(cluster, &format!("{} of {}", resource.key(), step.id))?;
            }
            if self.world.machines[&step.host].off {
                return Some(Err("the host is away".to_owned()));
            }
            if let Err(why) = self.apply_resource(cluster, &step.host, resource) {
                return Some(Err(format!("{}: {why}", resource.key())));
            }
            self.world.assert_invariants();
            self.count_dangling_names();
            self.tick(1);
        }
        Some(Ok(()))
    }

    /// The number of writes on each serving server.
    pub fn writes_per_server(&self) -> Vec<Option<usize>> {
        let serving = [self.database.hosts_in(State::Alone), self.database.hosts_in(State::Member)].concat();
        serving.iter().map(|host| self.database.servers[host].writes).collect()
    }
}
