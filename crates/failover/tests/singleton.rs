//! Simulates lease controllers and fencing while hosts freeze with their clocks, are partitioned or lose power,
//! including between an observation and the resulting action.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use failover::singleton::{
    Activity, ControllerAction, ControllerFacts, ControllerStop, Key, LEASE_TTL, LeaseController, Records, ServerState,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use wire::singleton::ReplicaSet;

const SERVICE: &str = "store";
const HOSTS: [&str; 3] = ["a", "b", "c"];
const TICK: Duration = Duration::from_millis(250);
const STOP_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Default)]
struct Etcd {
    revision: u64,
    keys: BTreeMap<String, (String, u64)>,
    /// The lease's ID and expiry time.
    lease: (u64, Duration),
}

impl Etcd {
    fn put(&mut self, key: Key<'_>, value: &str) {
        self.revision += 1;
        self.keys.insert(key.path(SERVICE), (value.to_owned(), self.revision));
    }

    fn delete(&mut self, keys: &[Key<'_>]) {
        self.revision += 1;
        keys.iter().for_each(|key| drop(self.keys.remove(&key.path(SERVICE))));
    }

    fn read(&self) -> Records {
        Records::parse(SERVICE, self.keys.iter().map(|(key, (value, at))| (key.as_str(), value.as_bytes(), *at)))
    }
}

struct Host {
    controller: LeaseController,
    clock: Duration,
    /// If the server runs, the revision of the lease under which it was started.
    server: Option<u64>,
    /// A pending action, with the records and the term at the time of the decision.
    action: Option<(ControllerAction, Option<Records>, u64)>,
    /// The hosts that its brick rejects. This survives a reboot.
    fenced_hosts: BTreeSet<String>,
    frozen: bool,
    is_partitioned: bool,
    maintenance: bool,
    isolated: bool,
    broken: bool,
    stop_reason: Option<ControllerStop>,
}

struct World {
    now: Duration,
    etcd: Etcd,
    hosts: Vec<Host>,
    /// The replica sets as configured in the lease controllers.
    sets: Vec<ReplicaSet>,
    /// The latest term whose server has been started.
    latest_term: u64,
}

impl World {
    fn new(quorum: usize) -> Self {
        let host = |name| Host {
            controller: LeaseController::new(name, STOP_TIMEOUT, None, Duration::ZERO),
            clock: Duration::ZERO,
            server: None,
            action: None,
            fenced_hosts: BTreeSet::new(),
            frozen: false,
            is_partitioned: false,
            maintenance: false,
            isolated: false,
            broken: false,
            stop_reason: None,
        };
        let sets = vec![ReplicaSet { bricks: HOSTS.map(str::to_owned).into(), quorum }];
        Self { now: Duration::ZERO, etcd: Etcd::default(), hosts: HOSTS.map(host).into(), sets, latest_term: 0 }
    }

    /// A partition affects only etcd and not the bricks, which is the worst case.
    fn can_write(&self, index: usize) -> bool {
        self.hosts.iter().filter(|brick| !brick.fenced_hosts.contains(HOSTS[index])).count() >= 2
    }

    fn observe(&mut self, index: usize) {
        let (storage, host) = (self.can_write(index), &mut self.hosts[index]);
        let records = (!host.is_partitioned).then(|| self.etcd.read());
        let holds = records.as_ref().is_some_and(|records| records.holder.is_some());
        if holds && host.controller.lease().is_some_and(|term| term.lease == self.etcd.lease.0) {
            self.etcd.lease.1 = self.now + LEASE_TTL;
            host.controller.on_renewed(host.clock);
        }
        host.server = host.server.filter(|_| !host.broken);
        let server = if host.server.is_some() { ServerState::Healthy } else { ServerState::Stopped };
        let (now, maintenance, isolated, ending) = (host.clock, host.maintenance, host.isolated, host.stop_reason);
        let facts = ControllerFacts {
            now,
            records: records.as_ref(),
            sets: &self.sets,
            server,
            is_storage_writable: storage,
            maintenance,
            isolated,
            stop_reason: ending,
        };
        let order = host.controller.step(facts);
        host.action = order.map(|order| (order, records, host.controller.lease().map_or(0, |term| term.revision)));
    }

    fn act(&mut self, index: usize, (order, seen, term): (ControllerAction, Option<Records>, u64)) {
        let (host, etcd, name) = (&mut self.hosts[index], &mut self.etcd, HOSTS[index]);
        let current = etcd.read();
        match order {
            ControllerAction::Claim if !host.is_partitioned && current.holder.is_none() => {
                etcd.put(Key::Running(name), "");
                etcd.put(Key::Lease, name);
                etcd.lease = (etcd.revision, self.now + LEASE_TTL);
                host.controller.on_claimed(etcd.revision, etcd.revision, host.clock);
            }
            ControllerAction::Start => (host.server, self.latest_term) = (Some(term), self.latest_term.max(term)),
            ControllerAction::Stop | ControllerAction::Kill => host.server = None,
            ControllerAction::PublishServing if !host.is_partitioned && current.is_held_by(name) => {
                etcd.put(Key::Serving, "")
            }
            ControllerAction::Release
                if !host.is_partitioned
                    && seen.is_some_and(|seen| seen.running.get(name) == current.running.get(name)) =>
            {
                let all = [Key::Running(name), Key::Lease, Key::Serving];
                etcd.delete(if current.is_held_by(name) { &all } else { &all[..1] });
            }
            ControllerAction::Exit => {
                (host.controller, host.stop_reason) =
                    (LeaseController::new(name, STOP_TIMEOUT, host.controller.lease(), host.clock), None)
            }
            ControllerAction::Claim | ControllerAction::PublishServing | ControllerAction::Release => {}
        }
    }

    fn fence(&mut self, index: usize) {
        let (records, revision) = (self.etcd.read(), self.etcd.revision);
        self.hosts[index].fenced_hosts = records.hosts_to_fence().map(|(host, _)| host.clone()).collect();
        if records.awaits_confirmation(HOSTS[index]) {
            self.etcd.put(Key::Fenced(HOSTS[index]), &revision.to_string());
        }
    }

    /// Advances one tick, and returns whether no server of an earlier term can write. `fences`: which bricks update
    /// their rules.
    fn tick(&mut self, fences: [bool; 3]) -> bool {
        self.now += TICK;
        if self.now >= self.etcd.lease.1 {
            self.etcd.delete(&[Key::Lease, Key::Serving]);
        }
        for (index, fences) in fences.into_iter().enumerate() {
            if self.hosts[index].frozen {
                continue;
            }
            self.hosts[index].clock += TICK;
            match self.hosts[index].action.take() {
                Some(order) => self.act(index, order),
                None => self.observe(index),
            }
            if fences && !self.hosts[index].is_partitioned {
                self.fence(index);
            }
        }
        (0..HOSTS.len())
            .all(|index| self.hosts[index].server.is_none_or(|term| term == self.latest_term || !self.can_write(index)))
    }

    fn advance_seconds(&mut self, seconds: u32) {
        (0..seconds * 4).for_each(|_| assert!(self.tick([true; 3])));
    }

    fn serving(&self) -> Vec<&'static str> {
        let serves = |(host, _): &(&Host, _)| host.server.is_some() && !host.frozen;
        self.hosts.iter().zip(HOSTS).filter(serves).map(|(_, name)| name).collect()
    }

    /// Injects random faults, and returns whether the invariant of `tick` held throughout.
    fn survives_random_faults(&mut self, seed: u64) -> bool {
        let mut rng = StdRng::seed_from_u64(seed);
        (0..2000).all(|_| {
            let index = rng.random_range(0..HOSTS.len());
            let host = &mut self.hosts[index];
            match rng.random_range(0..120) {
                0 | 1 => host.frozen ^= true,
                2 | 3 => host.is_partitioned ^= true,
                4 => host.maintenance ^= true,
                5 => host.server = None,
                6 => host.stop_reason = Some(ControllerStop::Restart),
                7 => host.stop_reason = Some(ControllerStop::Stop),
                8 => {
                    (host.server, host.action, host.controller) =
                        (None, None, LeaseController::new(HOSTS[index], STOP_TIMEOUT, None, host.clock))
                }
                _ => {}
            }
            self.tick([(); 3].map(|()| rng.random_range(0..4) == 0))
        })
    }
}

#[test]
fn random_faults_cause_no_split_brain_and_the_service_recovers() {
    for seed in 0..300 {
        let mut world = World::new(2);
        assert!(world.survives_random_faults(seed), "seed {seed}");
        world.hosts.iter_mut().for_each(|host| (host.frozen, host.is_partitioned) = (false, false));
        world.advance_seconds(90);
        assert_eq!(world.serving().len(), 1, "seed {seed}");
        assert!(world.hosts.iter().all(|host| host.fenced_hosts.is_empty()), "seed {seed}");
    }
}

#[test]
fn fencing_on_only_one_brick_fails_under_random_faults() {
    assert!((0..300).any(|seed| !World::new(3).survives_random_faults(seed)));
}

#[test]
fn a_frozen_holder_is_replaced_within_its_lease_and_two_seconds() {
    let mut world = World::new(2);
    world.advance_seconds(2);
    assert_eq!(world.serving(), ["a"]);
    world.hosts[0].frozen = true;
    world.advance_seconds(10);
    assert_eq!((world.serving(), world.can_write(0)), (vec!["b"], false));
    world.hosts[0].frozen = false;
    world.advance_seconds(2);
    assert_eq!((world.serving(), world.can_write(0)), (vec!["b"], true));
}

#[test]
fn a_restart_keeps_the_service_and_a_stop_moves_it_without_fencing() {
    let mut world = World::new(2);
    world.advance_seconds(2);
    for (reason, expected) in [(ControllerStop::Restart, "a"), (ControllerStop::Stop, "b")] {
        world.hosts[0].stop_reason = Some(reason);
        world.advance_seconds(3);
        assert_eq!((world.serving(), world.etcd.read().fenced.len()), (vec![expected], 0));
    }
}

#[test]
fn a_host_in_maintenance_serves_only_as_a_last_resort() {
    let mut world = World::new(2);
    world.advance_seconds(2);
    world.hosts[0].maintenance = true;
    world.advance_seconds(3);
    assert_eq!(world.serving(), ["b"]);
    (world.hosts[1].broken, world.hosts[2].broken) = (true, true);
    world.advance_seconds(60);
    let latest = world.latest_term;
    world.advance_seconds(60);
    assert_eq!((world.serving(), world.latest_term), (vec!["a"], latest));
}

#[test]
fn an_isolated_host_releases_the_lease_and_does_not_claim_it() {
    let mut world = World::new(2);
    world.advance_seconds(2);
    (world.hosts[0].isolated, world.hosts[1].isolated) = (true, true);
    world.advance_seconds(3);
    assert_eq!(world.serving(), ["c"]);
    (world.hosts[0].isolated, world.hosts[1].isolated) = (false, false);
    world.advance_seconds(30);
    assert_eq!(world.serving(), ["c"]);
}

#[test]
fn no_host_reports_standby_if_the_server_fails_on_all_hosts() {
    let mut world = World::new(2);
    world.hosts.iter_mut().for_each(|host| host.broken = true);
    world.advance_seconds(31);
    for _ in 0..60 {
        world.advance_seconds(1);
        assert!(!world.hosts.iter().any(|host| matches!(host.controller.activity(), Activity::Standby { .. })));
    }
}
