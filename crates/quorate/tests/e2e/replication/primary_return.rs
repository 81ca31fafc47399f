//! The old primary returns in each phase of the failover: before detection, while the lease expires, during the
//! promotion and after it. Each phase is tested with a partition, a freeze and a power failure.

use std::time::{Duration, Instant};

use lab::Cut;

use crate::support::cases::cases;
use crate::support::witness::Witness;
use crate::support::{Demo, HOSTS};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
/// Outage durations in milliseconds. A lease lasts 5 s, and another host is promoted within the next second.
const OUTAGE_MS: [u64; 7] = [500, 1000, 2000, 3000, 4000, 5000, 6000];

#[derive(Clone, Copy, Debug)]
enum Outage {
    CutOff,
    Frozen,
    /// The outage also includes the boot time.
    WithoutPower,
}

impl Outage {
    fn inject(self, demo: &mut Demo, host: &str, length: Duration) {
        let cut = Cut::Host(host.to_owned());
        let begun = Instant::now();
        match self {
            Self::CutOff => demo.lab.cut(cut.clone()).unwrap(),
            Self::Frozen => demo.lab.pause(host).unwrap(),
            Self::WithoutPower => demo.lab.kill(host).unwrap(),
        }
        std::thread::sleep(length.saturating_sub(begun.elapsed()));
        match self {
            Self::CutOff => demo.lab.heal_cut(&cut).unwrap(),
            Self::Frozen => demo.lab.resume(host).unwrap(),
            Self::WithoutPower => demo.lab.start(host).unwrap(),
        }
    }
}

#[test]
fn no_write_is_lost_if_the_old_primary_returns_in_any_failover_phase() {
    let mut demo = Demo::with("e2e-returning", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    demo.wait_for_recovery("the database is whole");
    let witness = Witness::start(&demo, &demo.addresses());
    let mut trials = Vec::new();
    let outages = [Outage::CutOff, Outage::Frozen, Outage::WithoutPower];
    for outage in outages {
        for duration in cases(OUTAGE_MS.map(Duration::from_millis), 1) {
            let (old, _) = demo.primary_and_sync();
            let begun = witness.now();
            outage.inject(&mut demo, &old, duration);
            demo.wait_for_recovery(&format!("{outage:?} for {duration:?}"));
            let (new, _) = demo.primary_and_sync();
            trials.push((outage, duration, old, new, begun, witness.now()));
        }
    }
    let report = witness.stop(&demo, &HOSTS);
    for (outage, duration, old, new, begun, ended) in trials {
        let (gap, recovery_time) = (report.longest_gap(begun, ended), Duration::from_micros(ended - begun));
        println!(
            "{outage:?} for {duration:?}: {old} → {new}, writers waited {gap:.1?}, whole after {recovery_time:.1?}"
        );
    }
    println!("{:?}", report.acknowledged());
    report.assert_consistent();
}
