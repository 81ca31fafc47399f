//! Stages, everyday faults and faults during an operation, in seeded random order on one cluster.
//!
//! `SOAK_MINUTES` sets the duration. `scripts/test` sets `SOAK_SEED`. `SITUATIONS=mtu,dump` selects the faults, and
//! omits the other steps.

use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};

use super::growth::Growth;
use super::observe::Impact;
use super::site::{Operator, Site};
use super::{run_stage, stages};
use crate::everyday::scene::{LIMIT, Mode, wait};
use crate::everyday::{SCENARIOS, catch_panic, select};
use crate::support::{CommandOutput, HOSTS, eventually};

/// Commands that the operator completes by repeating them.
const RESUMABLE: [&str; 5] = [
    "apply --yes",
    "secret rotate --authorities --yes",
    "service restart web --yes",
    "backup create db",
    "backup create files",
];

#[test]
fn replication_passes_the_soak_test() {
    soak("e2e-soak-repl", Mode::Replication);
}

#[test]
fn galera_passes_the_soak_test() {
    soak("e2e-soak-galera", Mode::Galera);
}

fn soak(lab: &str, mode: Mode) {
    let setting = |name, default: u64| std::env::var(name).map_or(default, |value| value.parse().expect(name));
    let (seed, minutes) = (setting("SOAK_SEED", 1), setting("SOAK_MINUTES", 30));
    println!("SOAK_SEED={seed}");
    let mut random = StdRng::seed_from_u64(seed);
    // The logs of the large transaction would slow down every later clone.
    let all = || SCENARIOS.iter().filter(|row| row.0 != "large-transaction").collect();
    let selection = std::env::var("SITUATIONS").ok();
    let faults = selection.as_deref().map_or_else(all, select).into_iter();
    let faults = faults.filter_map(|row| Some((row.0, row.1, (if mode == Mode::Galera { row.3 } else { row.2 })?)));
    let mut faults = shuffled(faults, &mut random);
    let mut stages = shuffled(stages(mode), &mut random);
    let mut operations = shuffled(RESUMABLE.into_iter(), &mut random);

    let (mut site, mut growth) = (Site::deploy(lab, mode), Growth::default());
    let (mut failed, started) = (growth.sample(&site, 0), Instant::now());
    for step in (1..).take_while(|_| started.elapsed().as_secs() < minutes * 60) {
        let (name, passed) = match if selection.is_some() { 2 } else { random.random_range(0..5) } {
            0 | 1 => {
                let stage = stages.next().unwrap();
                (stage.0.to_owned(), run_stage(&mut site, stage))
            }
            2 | 3 => {
                let (name, fault, expected) = faults.next().unwrap();
                let passed = site.observe(name, Operator::First, Impact::Fault(expected), |site| fault(site));
                // A fault can leave a gap in the binary logs, which `status` reports ten minutes later.
                (name.to_owned(), passed && catch_panic(|| site.run("backup create db")).is_ok())
            }
            _ => {
                let (command, host) = (operations.next().unwrap(), *HOSTS.choose(&mut random).unwrap());
                let delay = Duration::from_millis(random.random_range(1000..8000));
                let name = format!("{host} fails {delay:?} into `{command}`");
                let steps = |site: &mut Site| interrupt(site, command, host, delay);
                (name.clone(), site.observe(&name, Operator::First, Impact::Fault(&[]), steps))
            }
        };
        if !passed {
            failed.push(format!("step {step}: {name}"));
            if catch_panic(|| (site.remove_faults(), site.await_health())).is_err() || !site.is_intact() {
                break;
            }
        }
        failed.extend(growth.sample(&site, step));
    }
    growth.print();
    assert!(failed.is_empty(), "SOAK_SEED={seed}: {failed:#?}");
}

/// Repeats no item before all have been drawn.
fn shuffled<T: Clone>(items: impl Iterator<Item = T>, random: &mut StdRng) -> std::iter::Cycle<std::vec::IntoIter<T>> {
    let mut items = Vec::from_iter(items);
    items.shuffle(random);
    items.into_iter().cycle()
}

/// A host loses power during a command. After it has rebooted, one more run must complete the command.
fn interrupt(site: &mut Site, command: &str, host: &str, delay: Duration) {
    if command.starts_with("apply") {
        site.edit_setting();
        site.bump_service_version();
    }
    let args = Vec::from_iter(command.split(' '));
    let child = site.demo.spawn(&args);
    let running = std::thread::spawn(|| child.wait_with_output());
    std::thread::sleep(delay);
    site.demo.lab.kill(host).unwrap();
    wait(8);
    site.demo.lab.start(host).unwrap();
    eventually("the interrupted command ends", 3 * LIMIT, || running.is_finished());
    let result = CommandOutput::from(running.join().unwrap().unwrap());
    println!("exit code {}\n{}", result.code, result.stderr);
    result.assert_no_panic(&args);
    eventually("the cluster has its redundancy again", LIMIT, || {
        HOSTS.iter().all(|host| site.try_run(&format!("node ok-to-stop {host}")).code == 0)
    });
    site.run(command);
}
