//! Random faults on a replicated database, one or two at a time. `scripts/test` derives `SOAK_SEED` from the commit.
//! Run it for longer with `make soak`.

use std::time::{Duration, Instant};

use crate::drills::assert_as_predicted;
use crate::support::cases::is_full_suite;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
/// In seconds: the longest lease of a primary that is lost together with etcd's leader, plus time to observe.
const HOLD: &str = "16";
/// The duration in minutes and the minimum number of trials, for the full suite and for other runs.
const LENGTHS: [(&str, usize); 2] = [("5", 5), ("2", 2)];
const SEED: &str = "20785";

#[test]
fn random_faults_match_their_predictions() {
    let seed = std::env::var("SOAK_SEED").unwrap_or_else(|_| SEED.to_owned());
    println!("SOAK_SEED={seed}");
    let (minutes, min_trials) = LENGTHS[usize::from(!is_full_suite())];
    let demo = Demo::with("e2e-soak", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    let result = demo.drill_for(HOLD, &["--expect-loss", "--soak", minutes, "--seed", &seed]);
    let report = result.json();
    let trials = report["trials"].as_array().unwrap();
    for trial in trials {
        let name = &trial["prediction"]["trial"]["name"];
        println!("{name}: {} {}", trial["outcome"], trial["observation"]["data"]["acknowledged"]);
        assert_eq!(trial["outcome"], "passed", "{name}: {:#} {:#}", trial["differences"], trial["observation"]);
    }
    assert!(result.code == 0 && trials.len() >= min_trials, "{} trials: {}", trials.len(), result.stderr);
    if is_full_suite() {
        let fault_during_partition = "cut node2 from node1,node3 + stop vip node2";
        assert_as_predicted(&demo.drill_for(HOLD, &["--expect-loss", "--fault", fault_during_partition]), 1);
    }
}

/// R51-14: the virtual IP has exactly one holder for ten minutes, apart from one failover.
#[test]
fn one_gateway_holds_the_virtual_ip_for_ten_minutes() {
    let mut demo = Demo::deployed("e2e-vip-soak");
    let vip = demo.platform_vip();
    let sample = |demo: &Demo, hosts: &[&'static str], minutes: u64| {
        eventually("one host holds the address", Duration::from_secs(30), || demo.holders(hosts, &vip).len() == 1);
        let (holder, started) = (demo.holders(hosts, &vip)[0], Instant::now());
        while started.elapsed().as_secs() < minutes * 60 {
            assert_eq!(demo.holders(hosts, &vip), [holder], "after {:?}", started.elapsed());
            std::thread::sleep(Duration::from_secs(1));
        }
        holder
    };
    let first = sample(&demo, &HOSTS, 4);
    demo.lab.kill(first).unwrap();
    let survivors: Vec<_> = HOSTS.into_iter().filter(|host| *host != first).collect();
    sample(&demo, &survivors, 2);
    demo.lab.start(first).unwrap();
    demo.wait_for_recovery("the host is back");
    sample(&demo, &HOSTS, 4);
}
