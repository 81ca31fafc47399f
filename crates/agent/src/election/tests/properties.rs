//! Property tests of the writer election on a simulated Galera cluster.

use proptest::prelude::*;

use super::simulation::{ALTER_DELAYS, ALTER_DURATION, Event, STEP_MS, Simulation, VIEW_CHANGE_DELAY};

fn event() -> impl Strategy<Value = Event> {
    (0..11u8, 0..3usize, 0..4u8).prop_map(|(kind, h, delay_index)| match kind {
        0 => Event::Partition(h),
        1 => Event::Heal(h),
        2 => Event::Freeze(h),
        3 => Event::Thaw(h),
        4 => Event::Stall(h),
        5 => Event::AlterTable(h, ALTER_DELAYS[usize::from(delay_index)]),
        6 => Event::StartYielding(h),
        7 => Event::StopYielding(h),
        8 => Event::FlowControl,
        9 => Event::SendLargeWriteSet(h),
        _ => Event::Restart(h),
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, ..ProptestConfig::default() })]

    /// Under any faults, an epoch has one winner, and at most one host both passes its check and acknowledges writes.
    /// After the faults end, there is exactly one stable writer.
    #[test]
    fn random_faults_never_cause_split_brain(events in prop::collection::vec((event(), 0..80u64), 0..25)) {
        let mut simulation = Simulation::new();
        let check = |s: &Simulation| -> Result<(), TestCaseError> {
            let writable: Vec<_> = s.writers().into_iter().filter(|h| s.acknowledges(*h)).collect();
            prop_assert!(writable.len() <= 1, "at {} ms all of {writable:?} can be written: {:?}", s.now, s.log);
            Ok(())
        };
        for (event, pause) in events {
            simulation.inject(event);
            for _ in 0..pause {
                simulation.step();
                check(&simulation)?;
            }
        }
        let mut won: Vec<_> = simulation.hosts.iter().flat_map(|h| h.won_epochs.clone()).collect();
        won.sort_unstable();
        let win_count = won.len();
        won.dedup();
        prop_assert_eq!(won.len(), win_count, "an epoch was won twice");

        for h in 0..3 {
            simulation.inject(Event::Heal(h));
            simulation.inject(Event::Thaw(h));
            simulation.inject(Event::StopYielding(h));
        }
        let stalled_until = simulation.hosts.iter().map(|h| h.stalled_until.max(h.sends_until).max(simulation.paused_until)).max().unwrap();
        let stalled_until = stalled_until.saturating_sub(simulation.now);
        for _ in 0..((stalled_until + 9000) / STEP_MS) {
            simulation.step();
            check(&simulation)?;
        }
        let settled = simulation.writers();
        prop_assert_eq!(settled.len(), 1, "no writer nine seconds after the last fault: {:?}", simulation.log.last());
        for _ in 0..(5000 / STEP_MS) {
            simulation.step();
            prop_assert_eq!(simulation.writers(), settled.clone(), "a healthy cluster changed its writer");
        }
    }

    /// No member can write during DDL on a large table, so there is no failover and clients stay connected.
    #[test]
    fn long_ddl_does_not_trigger_a_failover(slowest in 0..3usize, delay_index in 0..4usize, idle_steps in 60..160u64) {
        let mut simulation = Simulation::after_idle_steps(idle_steps);
        let writer = simulation.writers();
        prop_assert_eq!(writer.len(), 1);
        simulation.inject(Event::AlterTable(slowest, ALTER_DELAYS[delay_index]));
        for _ in 0..(45_000 / STEP_MS) {
            simulation.step();
            prop_assert_eq!(simulation.writers(), writer.clone(), "at {} ms", simulation.now);
        }
    }

    /// During flow control, no other member could write either.
    #[test]
    fn a_flow_control_pause_does_not_trigger_a_failover(idle_steps in 60..160u64) {
        let mut simulation = Simulation::after_idle_steps(idle_steps);
        let writer = simulation.writers();
        simulation.inject(Event::FlowControl);
        for _ in 0..(25_000 / STEP_MS) {
            simulation.step();
            prop_assert_eq!(simulation.writers(), writer.clone(), "at {} ms", simulation.now);
        }
    }

    #[test]
    fn a_writer_keeps_its_role_during_a_large_commit_unless_it_then_hangs(idle_steps in 60..160u64) {
        let mut simulation = Simulation::after_idle_steps(idle_steps);
        let writer = simulation.writers();
        simulation.inject(Event::SendLargeWriteSet(writer[0]));
        for _ in 0..(ALTER_DURATION / STEP_MS - 1) {
            simulation.step();
            prop_assert_eq!(simulation.writers(), writer.clone(), "at {} ms", simulation.now);
        }
        simulation.inject(Event::Freeze(writer[0]));
        (0..7000 / STEP_MS).for_each(|_| simulation.step());
        prop_assert!(simulation.writers().len() == 1 && simulation.writers() != writer);
    }

    /// A yielding writer first fails its check. Another host takes over once no clients are routed to the old one.
    #[test]
    fn a_switchover_takes_about_two_seconds(idle_steps in 60..160u64) {
        let mut simulation = Simulation::after_idle_steps(idle_steps);
        let writer = simulation.writers();
        simulation.inject(Event::StartYielding(writer[0]));
        let mut gap = 0;
        for _ in 0..(6000 / STEP_MS) {
            simulation.step();
            gap += if simulation.writers().is_empty() { STEP_MS } else { 0 };
        }
        prop_assert!(simulation.writers().len() == 1 && simulation.writers() != writer);
        prop_assert!((1500..=2500).contains(&gap), "no writer for {gap} ms");
        simulation.inject(Event::StopYielding(writer[0]));
        let next = simulation.writers();
        for _ in 0..(6000 / STEP_MS) {
            simulation.step();
            prop_assert_eq!(simulation.writers(), next.clone(), "there must be no failback");
        }
    }

    /// A partitioned writer stops within the lease plus one poll. The others elect a new one soon after the view
    /// change.
    #[test]
    fn a_partition_causes_one_short_interruption(victim in 0..3usize, idle_steps in 60..160u64) {
        let mut simulation = Simulation::after_idle_steps(idle_steps);
        let writer = simulation.writers();
        prop_assert_eq!(writer.len(), 1);
        simulation.inject(Event::Partition(victim));
        let mut gap = 0;
        for _ in 0..(6000 / STEP_MS) {
            simulation.step();
            if !simulation.writers().iter().any(|h| simulation.hosts[*h].reachable) {
                gap += STEP_MS;
            }
        }
        let after = simulation.writers();
        prop_assert_eq!(after.len(), 1);
        prop_assert!(simulation.hosts[after[0]].reachable);
        if writer[0] != victim {
            prop_assert_eq!(&after, &writer, "the writer was not partitioned");
        }
        prop_assert!(gap <= VIEW_CHANGE_DELAY + 1000, "no writer for {gap} ms");
    }
}
