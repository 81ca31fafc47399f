//! Random faults on a replicated database, one or two at a time. `scripts/test` derives `SOAK_SEED` from the commit.
//! Run it for longer with `make soak`.

use std::time::{Duration, Instant};

use crate::drills::assert_as_predicted;
use crate::support::cases::is_full_suite;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
/// In seconds: the longest lease of a primary that is lost together with etcd's leader, plus time to observe.
const HOLD: &str = "16";
/// The duration in minutes and the minimum number of trials, for a proof run and for other runs.
const LENGTHS: [(&str, usize); 2] = [("5", 5), ("2", 2)];
const SEED: &str = "20785";

#[test]
fn faults_at_random_end_as_predicted() {
    let seed = std::env::var("SOAK_SEED").unwrap_or_else(|_| SEED.to_owned());
    println!("SOAK_SEED={seed}");
    let (minutes, trials_at_least) = LENGTHS[usize::from(!is_full_suite())];
    let demo = Demo::with("e2e-soak", EXAMPLE, HOSTS.len());
    demo.apply().expect(0);
    let ended = demo.drill_for(HOLD, &["--expect-loss", "--soak", minutes, "--seed", &seed]);
    let report = ended.json();
    let trials = report["trials"].as_array().unwrap();
    for trial in trials {
        let name = &trial["prediction"]["trial"]["name"];
        println!("{name}: {} {}", trial["outcome"], trial["observation"]["data"]["acknowledged"]);
        assert_eq!(trial["outcome"], "passed", "{name}: {:#} {:#}", trial["differences"], trial["observation"]);
    }
    assert!(ended.code == 0 && trials.len() >= trials_at_least, "{} trials: {}", trials.len(), ended.stderr);
    if is_full_suite() {
        let behind_a_cut = "cut node2 from node1,node3 + stop vip node2";
        assert_as_predicted(&demo.drill_for(HOLD, &["--expect-loss", "--fault", behind_a_cut]), 1);
    }
}

/// R51-14: the virtual IP has exactly one holder for ten minutes, apart from one failover.
#[test]
fn one_gateway_holds_the_virtual_ip_for_ten_minutes() {
    let mut demo = Demo::deployed("e2e-vip-soak");
    let vip = demo.platform_vip();
    let sample = |demo: &Demo, hosts: &[&'static str], minutes: u64| {
        eventually("one host holds the address", Duration::from_secs(30), || demo.holders(hosts, &vip).len() == 1);
        let (holder, begun) = (demo.holders(hosts, &vip)[0], Instant::now());
        while begun.elapsed().as_secs() < minutes * 60 {
            assert_eq!(demo.holders(hosts, &vip), [holder], "after {:?}", begun.elapsed());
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
