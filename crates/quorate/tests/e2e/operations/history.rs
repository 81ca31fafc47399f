//! Compares `quorate history` with the injected faults and with a client's measurements.

use std::io::{BufRead, BufReader};
use std::sync::mpsc;
use std::time::Duration;

use lab::Cut;
use serde_json::Value;

use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

const GALERA: &str = include_str!("../../../../../examples/three-node.yaml");
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(90);
const DIRECTORY: &str = wire::history::DIRECTORY;

fn now_ms() -> i64 {
    runner::observe::facts::now_ms()
}

fn since(ms: i64) -> String {
    format!("--since=@{}.{:03}", ms / 1000, ms % 1000)
}

fn events(demo: &Demo, from_ms: i64) -> Vec<Value> {
    demo.run(&["history", "--json", &since(from_ms)]).expect(0).json()["events"].as_array().unwrap().clone()
}

/// An event's kind and subject, such as `outageEnded database` or `hostUnreachable node1`.
fn label(event: &Value) -> String {
    let subject = event["host"].as_str().or(event["component"].as_str()).unwrap_or_default();
    format!("{} {subject}", event["kind"].as_str().unwrap()).trim_end().to_owned()
}

#[track_caller]
fn await_event(demo: &Demo, from_ms: i64, wanted: &str) -> Value {
    let mut found = None;
    eventually(wanted, LIMIT, || {
        found = events(demo, from_ms).into_iter().find(|event| label(event) == wanted);
        found.is_some()
    });
    found.unwrap()
}

/// Waits until the incident of the hosts' boot is over, and returns that time and the primary.
fn await_settled(demo: &Demo) -> (i64, &'static str) {
    let from_ms = now_ms();
    eventually("the database has been observed working", LIMIT, || {
        let report = demo.run(&["history", "--availability", "--json", &since(from_ms - 1)]).expect(0).json();
        let rows = report["capabilities"].as_array().unwrap();
        rows.iter().any(|row| row["capability"] == "database" && row["upMs"].as_i64() > Some(11_000))
    });
    let is_primary = |host: &&str| demo.try_sh(host, &format!("{} verdict database", wire::PROGRAM)).0 == 0;
    (now_ms(), HOSTS.into_iter().find(is_primary).unwrap())
}

/// Asserts that the recorded outage matches the writer's longest gap.
#[track_caller]
fn assert_measured(outage: &Value, measured: Duration) {
    let recorded_ms = outage["durationMs"].as_u64().unwrap();
    println!("the history has {recorded_ms} ms, and the client measured {measured:?}");
    assert!(Duration::from_millis(recorded_ms).abs_diff(measured) <= Duration::from_secs(2), "{outage} {measured:?}");
}

#[test]
fn a_lost_primary_a_partition_and_a_replacement_appear_once_and_in_order() {
    for example in cases([REPLICATION, GALERA], 1) {
        let mut demo = Demo::deployed_as("e2e-history", example, 4);
        let (started_ms, primary) = await_settled(&demo);
        let rest: Vec<_> = HOSTS.into_iter().filter(|host| *host != primary).collect();

        let writer = Writer::start(&demo);
        writer.await_writes(20, LIMIT);
        demo.lab.kill(primary).unwrap();
        let first = await_event(&demo, started_ms, "outageEnded database");
        writer.await_writes(20, LIMIT);
        let first_gap = writer.stop().longest_gap;
        assert_measured(&first, first_gap);

        let writer = Writer::start(&demo);
        writer.await_writes(20, LIMIT);
        let cut_ms = now_ms();
        demo.lab.cut(Cut::Between(vec![rest[0].to_owned()], vec![rest[1].to_owned()])).unwrap();
        // The history is written and read while etcd and the database are down. The outage starts at the last
        // heartbeat, before the cut.
        await_event(&demo, first["atMs"].as_i64().unwrap() + 1, "outageStarted database");
        eventually("the cluster is down", LIMIT, || demo.status().code == 4);
        await_event(&demo, cut_ms, "outageStarted coordination");
        demo.lab.heal().unwrap();
        let second = await_event(&demo, cut_ms, "outageEnded database");
        writer.await_writes(20, LIMIT);
        assert_measured(&second, writer.stop().longest_gap);

        await_event(&demo, cut_ms, "outageEnded coordination");
        let successor = format!("node4={}14", demo.prefix());
        demo.run(&["node", "replace", "--lost", primary, &successor, "--yes", "--keep-authorities"]).expect(0);

        std::fs::remove_dir_all(demo.state()).unwrap();
        await_event(&demo, cut_ms, &format!("hostRemoved {primary}"));
        let text = demo.run(&["history", &since(started_ms)]).expect(0).stdout;
        println!("{text}");
        let all = events(&demo, started_ms);
        let is_relevant = |event: &&Value| match event["kind"].as_str().unwrap() {
            "outageStarted" | "outageEnded" => event["component"] == "database",
            "failover" => event["atMs"].as_i64() < Some(cut_ms),
            kind => kind.starts_with("action") || (kind.starts_with("host") && event["host"] == primary),
        };
        let failover = all.iter().find(|event| event["kind"] == "failover").unwrap();
        let expected = [
            &format!("hostUnreachable {primary}"),
            "outageStarted database",
            &label(failover),
            "outageEnded database",
            "outageStarted database",
            "outageEnded database",
            "actionStarted",
            &format!("hostRemoved {primary}"),
            "actionEnded",
        ];
        assert_eq!(all.iter().filter(is_relevant).map(label).collect::<Vec<_>>(), expected);
        for host in &rest {
            let host_events = all.iter().filter(|event| event["host"] == *host && label(event).starts_with("host"));
            let codes: Vec<_> = host_events.map(|event| event["code"].as_str().unwrap()).collect();
            assert_eq!(codes, ["history-host-partitioned", "history-host-reachable"], "{host}");
        }
        assert_eq!(failover["args"]["cause.host"], primary);
        // `first` was read at once, possibly before a second recorder had confirmed an earlier end.
        let settled = all.iter().find(|event| label(event) == "outageEnded database").unwrap();
        assert_eq!(failover["durationMs"], settled["durationMs"]);
        assert_measured(settled, first_gap);
        assert!(text.says(msg!("incident-cause", cause = format!("{primary}*"))));
        let action = &all.iter().find(|event| event["kind"] == "actionStarted").unwrap()["args"];
        assert!(action["command"].as_str().unwrap().starts_with("quorate node replace --lost"), "{action}");
        assert!(action["address"].as_str().unwrap().starts_with(&demo.prefix()), "{action}");

        let report = demo.run(&["history", "--availability", "--json", "--since", "1d"]).expect(0).json();
        let rows = report["capabilities"].as_array().unwrap();
        let database = rows.iter().find(|row| row["capability"] == "database").unwrap();
        assert!(database["downMs"].as_i64() >= second["durationMs"].as_i64(), "{database}");
        assert!(database["unknownMs"].as_i64() > Some(20 * 3_600_000), "{database}");
        let survey = demo.command(&["survive", "--json"]);
        let survey =
            std::process::Command::new(survey.get_program()).args(["survive", "--json"]).arg(demo.file()).output();
        let survey: Value = serde_json::from_slice(&survey.unwrap().stdout).unwrap();
        let predicted = survey["capabilities"].as_array().unwrap().iter().find(|row| row["capability"] == "database");
        assert_eq!(database["predicted"], predicted.unwrap()["availability"]["availability"]);

        // The new host has a copy of the history from before it joined.
        demo.lab.kill_all(&rest).unwrap();
        let alone = demo.run(&["history", "--component", "database"]).expect(0);
        assert!(alone.stderr.says(msg!("note-history-host-not-read", host = rest[0])));
        assert!(alone.stdout.says(msg!("note-history-failover", from = primary)));
    }
}

#[test]
fn failover_and_recording_survive_a_full_disk_and_damaged_files() {
    let mut demo = Demo::deployed("e2e-history-damage");
    let (_, primary) = await_settled(&demo);
    let rest: Vec<_> = HOSTS.into_iter().filter(|host| *host != primary).collect();
    let mut exec = std::process::Command::new(demo.command(&[]).get_program());
    exec.args(["exec", "-f"]).arg(demo.file()).args([primary, "echo", "planted-secret"]);
    assert!(exec.env("XDG_STATE_HOME", demo.state()).env("USER", "ann\x1b[2J").output().unwrap().status.success());
    eventually("all hosts have the record", LIMIT, || {
        HOSTS.iter().all(|host| demo.try_sh(host, &format!("grep -q '\"exec\"' {DIRECTORY}/*.jsonl")).0 == 0)
    });
    demo.sh(primary, &format!("! grep -r planted-secret {DIRECTORY} {}", wire::history::INBOX));

    demo.sh(rest[0], &format!("for f in {DIRECTORY}/*; do head -c 100000 /dev/urandom > $f; done"));
    demo.sh(rest[1], &format!("mount -t tmpfs -o size=4k tmpfs {DIRECTORY} && ! cat /dev/zero > {DIRECTORY}/fill"));
    for host in &rest {
        demo.sh(host, "systemctl restart quorate-agent");
    }
    eventually("the damaged copy is repaired", LIMIT, || {
        demo.try_sh(rest[0], &format!("grep -q '\"exec\"' {DIRECTORY}/*.jsonl")).0 == 0
    });
    let (started_ms, primary_now) = await_settled(&demo);
    assert_eq!(primary_now, primary);
    demo.apply().expect(0);
    assert!(events(&demo, started_ms).iter().all(|event| event["kind"] != "actionStarted"), "nothing was changed");

    let mut follower = demo.spawn(&["history", "--follow", "--json", &since(started_ms)]);
    let (sender, followed) = mpsc::channel();
    let lines = BufReader::new(follower.stdout.take().unwrap()).lines().map_while(Result::ok);
    std::thread::spawn(move || {
        lines.map(|line| label(&serde_json::from_str(&line).unwrap())).try_for_each(|it| sender.send(it))
    });
    let writer = Writer::start(&demo);
    writer.await_writes(20, LIMIT);
    demo.lab.kill(primary).unwrap();
    let outage = await_event(&demo, started_ms, "outageEnded database");
    writer.await_writes(20, LIMIT);
    assert_measured(&outage, writer.stop().longest_gap);
    demo.lab.start(primary).unwrap();
    let reachable_label = format!("hostReachable {primary}");
    let seen: Vec<_> = std::iter::repeat_with(|| followed.recv_timeout(LIMIT).unwrap())
        .take_while(|it| *it != reachable_label)
        .collect();
    follower.kill().unwrap();
    follower.wait().unwrap();
    for once in [&format!("hostUnreachable {primary}"), "outageStarted database", "outageEnded database"] {
        assert_eq!(seen.iter().filter(|label| *label == once).count(), 1, "{once}: {seen:?}");
    }
    assert_eq!(seen.iter().filter(|label| label.starts_with("failover")).count(), 1, "{seen:?}");
    await_event(&demo, started_ms, &format!("hostBooted {primary}"));

    let text = demo.run(&["history"]).expect(0).stdout;
    println!("{text}");
    assert!(text.says(msg!("note-history-exec", operator = "ann\\u{1b}[2J@*", command = "echo")), "{text}");
    assert!(demo.run(&["history", "--host", "node9"]).expect(2).stderr.says(msg!("note-history-unknown-host")));
}

/// Needs an emulated host, because containers share one clock.
mod emulated {
    use super::*;

    #[test]
    fn a_wrong_host_clock_changes_neither_event_times_nor_event_order() {
        let fourth = "rack: c } }\n    - { name: node4, address: 10.88.0.14, roles: [build] }\n";
        let mut demo = Demo::with_vm("e2e-history-clock", &GALERA.replacen("rack: c } }\n", fourth, 1), 4, "node4");
        // On an emulated host, nft starts more slowly than the probe timeout allows.
        demo.sh("node4", "rm /usr/sbin/nft");
        demo.apply().expect(0);
        eventually("it records", LIMIT, || {
            demo.try_sh("node4", &format!("grep -q Ms {DIRECTORY}/position.json")).0 == 0
        });
        // Sets the clock to a time before the host's certificates are valid.
        demo.sh("node4", "date -s '1 year ago' && systemctl restart quorate-agent");
        eventually("it has the cluster's time", LIMIT, || {
            let position: Value =
                serde_json::from_str(&demo.sh("node4", &format!("cat {DIRECTORY}/position.json"))).unwrap();
            position["correctionMs"].as_i64() > Some(300 * wire::history::DAY_MS)
        });
        let (started_ms, primary) = await_settled(&demo);
        let mark = |demo: &Demo| demo.sh("node4", &format!("{} record-exec ann true", wire::PROGRAM));
        mark(&demo);
        demo.lab.kill(primary).unwrap();
        await_event(&demo, started_ms, "outageEnded database");
        mark(&demo);
        let all = events(&demo, started_ms);
        assert!(all.iter().all(|event| event["atMs"].as_i64() <= Some(now_ms())), "{all:?}");
        let expected = ["exec node4", "outageStarted database", "outageEnded database", "exec node4"];
        assert_eq!(
            all.iter().map(label).filter(|label| expected.contains(&label.as_str())).collect::<Vec<_>>(),
            expected
        );
    }
}
