//! A virtual IP has one holder however keepalived stops, and moves to a reachable host when a firewall blocks its
//! holder.

use std::process::Command;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use mysql::prelude::Queryable;
use serde_json::Value;

use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, HOSTS, StopSignal, eventually};

/// The number of times that the holders are sampled. Each sample queries three hosts and takes tens of milliseconds.
const SAMPLES: usize = 60;

/// A restrictive firewall that admits only SSH, ICMP and established connections.
const FILTER: &str = "nft 'table inet careful { chain input { type filter hook input priority 0; policy drop; \
    ct state established,related accept; iif lo accept; tcp dport 22 accept; meta l4proto { 1, 58 } accept; }; }'";
const NO_FILTER: &str = "nft delete table inet careful";
/// The time allowed from loading the firewall until other hosts serve everything.
const MOVE_TIMEOUT: Duration = Duration::from_secs(20);

#[test]
fn vips_keep_one_reachable_holder_through_kills_firewalls_and_changes() {
    let mut demo = Demo::fresh("e2e-vip");
    a_host_is_firewalled_before_deployment(&demo);
    keepalived_killed(&demo);
    the_vip_fails_over_during_a_query(&demo);
    the_holder_is_firewalled(&demo);
    all_hosts_are_firewalled(&demo);
    only_the_vip_is_firewalled(&demo);
    the_vip_changes(&demo);
    the_vip_changes_while_a_host_is_offline(&mut demo);
}

/// A firewall blocks only the virtual IP. The host's own address responds, so the fault shows only while it is the
/// holder.
pub fn only_the_vip_is_firewalled(demo: &Demo) {
    let vip = demo.database_vip();
    let holder = demo.holders(&HOSTS, &vip)[0];
    let rule = format!("iifname != lo ip daddr {vip} drop");
    demo.sh(
        holder,
        &format!("nft 'table inet careful {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}'"),
    );
    eventually(
        "another host has it",
        2 * MOVE_TIMEOUT,
        || matches!(demo.holders(&HOSTS, &vip)[..], [other] if other != holder),
    );
    demo.sh(holder, &format!("{NO_FILTER}; systemctl restart quorate-agent"));
    demo.wait_for_recovery("it may have the address again");
}

/// Repeatedly reads the database's handshake, by name or address, and logs the time of each response.
const CLIENT: &str = "while :; do timeout 1 bash -c 'exec 3<>/dev/tcp/TARGET/3306 && head -c 5 <&3 | grep -q .' \
    && date +%s%3N; sleep 0.1; done > /run/LOG 2>/dev/null";
/// A client's longest gap in milliseconds while an address moves: one VRRP failover and one attempt in flight.
const MAX_GAP_MS: u64 = 3000;

/// The database's virtual IP changes. Clients of its name are served throughout, and the old address works until the
/// names are updated.
fn the_vip_changes(demo: &Demo) {
    let (old, new) = (demo.database_vip(), format!("{}111", demo.prefix()));
    for host in HOSTS {
        let client = CLIENT.replace("TARGET", "database.demo").replace("LOG", "by-name");
        demo.sh(host, &format!("systemd-run -q --unit by-name bash -c \"{client}\""));
    }
    std::thread::sleep(Duration::from_secs(2));
    demo.edit(&old, &new);
    the_vip_change_is_interrupted(demo, (&old, &new));
    demo.apply().expect(0);
    std::thread::sleep(Duration::from_secs(2));
    for host in HOSTS {
        demo.sh(host, "systemctl stop by-name");
        let response_times: Vec<u64> = demo.sh(host, "cat /run/by-name").lines().map(|l| l.parse().unwrap()).collect();
        let longest = response_times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap();
        println!(
            "{host}: {} answers by name while the address moved, longest pause {longest} ms",
            response_times.len()
        );
        assert!(longest < MAX_GAP_MS, "{host}: {longest} ms");
    }
    assert_eq!((demo.holders(&HOSTS, &old).len(), demo.holders(&HOSTS, &new).len()), (0, 1));
}

/// The operator presses Ctrl-C at the first step, so the new address probably has no holder. Clients are served at the
/// old one, and `status` reports that.
fn the_vip_change_is_interrupted(demo: &Demo, (old, new): (&str, &str)) {
    let run = demo.spawn(&["apply", "--yes"]);
    let pid = run.id();
    eventually("a step is under way", Duration::from_secs(60), || demo.pending_steps(pid) > 0);
    assert!(Command::new("kill").args(["-INT", &pid.to_string()]).status().unwrap().success());
    assert_ne!(CommandOutput::from(run.wait_with_output().unwrap()).code, 0);
    let history = demo.run(&["history"]).expect(0).stdout;
    assert!(history.says(msg!("note-history-action-interrupted")), "{history}");
    let moved = || !demo.holders(&HOSTS, new).is_empty();
    let before = moved();
    let status = demo.status().expect(3).json();
    let codes = note_codes(&status);
    assert!(codes.iter().any(|code| code == "run-not-ended"), "{status:#}");
    // keepalived may take the new address while `status` runs.
    let reports_moved = !codes.iter().any(|code| code == "endpoint-at-former");
    assert!([before, moved()].contains(&reports_moved), "{status:#}");
    assert_eq!(demo.holders(&HOSTS, old).len(), 1);
}

/// A host that missed the change returns with the old address in its configuration, and must not claim it.
fn the_vip_changes_while_a_host_is_offline(demo: &mut Demo) {
    let (old, new) = (format!("{}111", demo.prefix()), format!("{}121", demo.prefix()));
    demo.lab.kill("node1").unwrap();
    demo.edit(&old, &new);
    demo.run(&["apply", "--yes"]).expect(3);
    assert_eq!(demo.holders(&["node2", "node3"], &new).len(), 1);
    demo.lab.start("node1").unwrap();
    let since = Instant::now();
    while since.elapsed() < Duration::from_secs(15) {
        assert_eq!(demo.holders(&HOSTS, &old), Vec::<&str>::new(), "after {:?}", since.elapsed());
    }
    let status = demo.status().expect(3).json();
    assert!(note_codes(&status).contains(&"host-older".to_owned()), "{status:#}");
    demo.apply().expect(0);
    demo.status().expect(0);
}

/// Before the deployment, a firewall blocks the preferred holder of both addresses. Preflight reports the host and the
/// rule that opens it.
fn a_host_is_firewalled_before_deployment(demo: &Demo) {
    demo.sh("node1", FILTER);
    let refused = demo.apply().expect(1);
    assert!(refused.stderr.says(msg!("note-preflight-firewall", by = "nftables").on("node1")), "{}", refused.stderr);
    assert!(refused.stderr.contains("nft 'insert rule inet careful input tcp dport { 80, 3306 } accept"));
    demo.sh("node1", NO_FILTER);
    demo.apply().expect(0);
}

/// The codes of all notes in a status, at any depth.
fn note_codes(value: &Value) -> Vec<String> {
    match value {
        Value::Array(all) => all.iter().flat_map(note_codes).collect(),
        Value::Object(map) => map
            .get("code")
            .and_then(Value::as_str)
            .map(str::to_owned)
            .into_iter()
            .chain(map.values().flat_map(note_codes))
            .collect(),
        _ => vec![],
    }
}

/// A firewall blocks the current holder. The addresses move to a reachable host and stay there.
fn the_holder_is_firewalled(demo: &Demo) {
    let vips = [demo.platform_vip(), demo.database_vip()];
    for vip in &vips {
        let holder = demo.holders(&HOSTS, vip)[0];
        demo.sh(holder, FILTER);
        let begun = Instant::now();
        eventually("clients are served elsewhere", MOVE_TIMEOUT, || {
            demo.unresponsive_endpoints(&demo.cluster()).is_empty() && !demo.holders(&HOSTS, vip).contains(&holder)
        });
        println!("{vip} left {holder} {:?} after the filter came", begun.elapsed());
        demo.assert_both_vips_respond();
        let now = vips.each_ref().map(|vip| demo.holders(&HOSTS, vip));
        let status = demo.status().expect(3).json();
        assert!(note_codes(&status).contains(&"reach-yields".to_owned()), "{status:#}");
        for sample in 0..SAMPLES {
            assert_eq!(vips.each_ref().map(|vip| demo.holders(&HOSTS, vip)), now, "sample {sample}");
        }
        demo.sh(holder, NO_FILTER);
        eventually("all is well again", Duration::from_secs(20), || demo.status().code == 0);
        assert_eq!(vips.each_ref().map(|vip| demo.holders(&HOSTS, vip)), now, "an address failed back");
    }
}

/// Firewalls block all hosts. The addresses stay, because no candidate is better, and `status` reports an outage.
fn all_hosts_are_firewalled(demo: &Demo) {
    let vip = demo.platform_vip();
    HOSTS.iter().for_each(|host| drop(demo.sh(host, FILTER)));
    eventually("it is called lost", Duration::from_secs(10), || {
        let status = demo.status();
        status.code == 4 && {
            let notes = note_codes(&status.json());
            ["endpoint-unreached", "endpoint-shut"].iter().any(|code| notes.iter().any(|n| n == code))
        }
    });
    std::thread::sleep(Duration::from_secs(5));
    assert!(!demo.holders(&HOSTS, &vip).is_empty());
    HOSTS.iter().for_each(|host| drop(demo.sh(host, NO_FILTER)));
    eventually("all is well again", Duration::from_secs(30), || demo.status().code == 0);
}

fn keepalived_killed(demo: &Demo) {
    let vips = [demo.platform_vip(), demo.database_vip()];
    for vip in &vips {
        for _ in 0..10 {
            assert_eq!(demo.holders(&HOSTS, vip).len(), 1, "{vip} without a fault");
        }
    }
    let vip = &vips[1];
    let holder = demo.holders(&HOSTS, vip)[0];
    // Kill all processes at once, so that none can send a final advertisement or clean up.
    demo.sh(holder, "pkill -KILL keepalived");
    eventually("the unit has taken the address off", Duration::from_secs(2), || {
        !demo.sh(holder, "ip -4 -o address").contains(&format!(" {vip}/"))
    });
    for sample in 0..SAMPLES {
        let holders = demo.holders(&HOSTS, vip);
        assert!(holders.len() <= 1, "sample {sample}: {holders:?}");
    }
    for vip in &vips {
        eventually("another host holds it", Duration::from_secs(5), || {
            let holders = demo.holders(&HOSTS, vip);
            holders.len() == 1 && holders[0] != holder
        });
    }
    eventually("keepalived is back, as a backup", Duration::from_secs(10), || {
        demo.try_sh(holder, "systemctl is-active keepalived").0 == 0
    });
    demo.wait_for_recovery("the host can hold addresses again");
}

/// A client that waits for a result sends nothing, so the next holder cannot reset its connection.
fn the_vip_fails_over_during_a_query(demo: &Demo) {
    let vip = demo.database_vip();
    let holder = demo.holders(&HOSTS, &vip)[0];
    let mut client =
        crate::support::writer::connect_with_timeout(&vip, &demo.password("platform"), MOVE_TIMEOUT).unwrap();
    let writer = demo.galera_writer();
    let sql = |statement: &str| demo.sh(&writer, &format!("mariadb -NBe \"{statement}\""));
    let session = client.connection_id();
    let query = std::thread::spawn(move || client.query_drop("SELECT SLEEP(600)"));
    // Wait until TCP has acknowledged the query. Otherwise the client would retransmit it.
    let running_query = "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep' AND TIME_MS > 500";
    eventually("the query runs", MOVE_TIMEOUT, || !sql(running_query).is_empty());
    demo.sh(holder, "systemctl stop keepalived");
    sql(&format!("KILL QUERY {session}"));
    let result = query.join().unwrap();
    assert!(matches!(result, Ok(()) | Err(mysql::Error::MySqlError(_))), "{result:?}");
    demo.sh(holder, "systemctl start keepalived");
    demo.wait_for_recovery("the host can hold addresses again");
}

/// A client that knows only the old address, and reconnects after every error, never hangs.
pub fn the_vip_changes_under_a_reconnecting_client(demo: &Demo) {
    let (old, password) = (demo.database_vip(), demo.password("platform"));
    let stop = StopSignal::default();
    let done = stop.flag();
    std::thread::scope(|scope| {
        let client = scope.spawn(|| {
            let mut longest = Duration::ZERO;
            while !done.load(Ordering::SeqCst) {
                let Ok(mut client) = crate::support::writer::connect_with_timeout(&old, &password, MOVE_TIMEOUT) else {
                    continue;
                };
                let mut sent_at = Instant::now();
                while !done.load(Ordering::SeqCst) && client.query_drop("SELECT SLEEP(0.05)").is_ok() {
                    sent_at = Instant::now();
                }
                longest = longest.max(sent_at.elapsed());
            }
            longest
        });
        demo.edit(&old, &format!("{}111", demo.prefix()));
        let applied = demo.run(&["apply", "--yes"]);
        // The closure owns the signal, so a panic also drops it before the scope joins the client.
        drop(stop);
        applied.expect(0);
        assert_eq!(demo.holders(&HOSTS, &old), [""; 0]);
        let longest = client.join().unwrap();
        // A query that gets neither a response nor a reset lasts until the client's read timeout, MOVE_TIMEOUT.
        assert!(longest < MOVE_TIMEOUT / 2, "{longest:?}");
    });
}
