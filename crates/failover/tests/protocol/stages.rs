//! Helpers that inject faults in stages. Host 0 is the primary, and host 1 is the synchronous replica.

use failover::{OnReplicaLoss, Record, Timing};

use crate::mutants::Mutation;
use crate::simulation::{Simulation, bootstrapped, format_failure};
use crate::world::fault::Fault;
use crate::world::{Setup, World, ms};

pub const ETCD: usize = 3;
pub const DEFAULT: Setup = Setup { hosts: 3, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };

/// One simulation for each of ten seeds, at different points between two renewals.
pub fn clusters(setup: Setup) -> impl Iterator<Item = Simulation> {
    let world = bootstrapped(setup);
    (0..10).map(move |seed| {
        let mut simulation = Simulation::new(world.clone(), seed, true);
        simulation.run_stage(&[], 1000 + 97 * seed);
        simulation
    })
}

pub fn isolate(host: usize) -> Vec<Fault> {
    (0..=ETCD).flat_map(|other| [Fault::Cut(host, other), Fault::Cut(other, host)]).collect()
}

/// These stages, each with its duration in milliseconds, must violate the invariant only if the rule is broken.
#[track_caller]
pub fn assert_caught(broken: Mutation, invariant: &str, stages: &[(&[Fault], u64)]) {
    let violations = |broken| {
        let first = |mut simulation: Simulation| {
            simulation.world.setup.mutation = broken;
            stages.iter().find_map(|(faults, duration_ms)| simulation.try_run_stage(faults, *duration_ms).err())
        };
        clusters(DEFAULT).filter_map(first).collect::<Vec<_>>()
    };
    if let Some((_, trace)) = violations(None).first() {
        panic!("{trace}");
    }
    assert!(violations(Some(broken)).iter().any(|(rule, _)| *rule == invariant), "{broken:?} is not caught");
}

impl Simulation {
    /// Injects the faults and runs the simulation. Returns whether host 0 accepted writes throughout.
    #[track_caller]
    pub fn run_stage(&mut self, faults: &[Fault], duration_ms: u64) -> bool {
        self.try_run_stage(faults, duration_ms).unwrap_or_else(|(_, trace)| panic!("{trace}"))
    }

    fn try_run_stage(&mut self, faults: &[Fault], duration_ms: u64) -> Result<bool, (&'static str, String)> {
        let (now, mut served) = (self.world.now, true);
        let plan = faults.iter().map(|fault| (now, fault.clone())).collect();
        let ended = self.run(now + ms(duration_ms), &plan, |world| {
            served &= world.takes_writes(0);
            false
        });
        ended.map(|()| served && self.world.takes_writes(0)).map_err(|it| (it.violation.rule, format_failure(&it)))
    }

    /// Runs until the cluster is healthy, and returns the primary.
    #[track_caller]
    pub fn settle(&mut self) -> usize {
        let failure = self.run(self.world.now + ms(90_000), &vec![], |world| world.healthy_primary().is_ok()).err();
        assert_eq!(failure.as_ref().map(format_failure), None);
        self.world.healthy_primary().unwrap()
    }
}

impl World {
    pub fn record(&self) -> &Record {
        &self.store.record.as_ref().unwrap().0
    }

    pub fn kills(&self) -> u32 {
        self.hosts.iter().map(|host| host.kills).sum()
    }

    pub fn writer(&self) -> Option<usize> {
        (0..self.hosts.len()).find(|host| self.takes_writes(*host))
    }
}
