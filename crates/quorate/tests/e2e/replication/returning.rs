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
enum Absence {
    CutOff,
    Frozen,
    /// The outage also includes the boot time.
    WithoutPower,
}

impl Absence {
    fn of(self, demo: &mut Demo, host: &str, length: Duration) {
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
fn the_old_primary_returns_at_every_moment_of_the_failover() {
    let mut demo = Demo::with("e2e-returning", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    demo.wait_for_recovery("the database is whole");
    let witness = Witness::start(&demo, &demo.addresses());
    let mut trials = Vec::new();
    let absences = [Absence::CutOff, Absence::Frozen, Absence::WithoutPower];
    for absence in absences {
        for away in cases(OUTAGE_MS.map(Duration::from_millis), 1) {
            let (old, _) = demo.pair();
            let begun = witness.now();
            absence.of(&mut demo, &old, away);
            demo.wait_for_recovery(&format!("{absence:?} for {away:?}"));
            let (new, _) = demo.pair();
            trials.push((absence, away, old, new, begun, witness.now()));
        }
    }
    let testimony = witness.stop(&demo, &HOSTS);
    for (absence, away, old, new, begun, ended) in trials {
        let (silence, whole) = (testimony.silence(begun, ended), Duration::from_micros(ended - begun));
        println!("{absence:?} for {away:?}: {old} → {new}, writers waited {silence:.1?}, whole after {whole:.1?}");
    }
    println!("{:?}", testimony.acknowledged());
    testimony.assert_consistent();
}
