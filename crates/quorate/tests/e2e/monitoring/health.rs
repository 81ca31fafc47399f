//! `status`, the guard and notifications agree about services, backups, certificates and a dead host.

use std::time::Duration;

use serde_json::Value;

use crate::monitoring::notify::{Inbox, TOKEN, http};
use crate::support::writer::Writer;
use crate::support::{Demo, eventually};

const LIMIT: Duration = Duration::from_secs(150);
const SERVICES: &str = "  services:
    - { name: first, hosts: [node2], run: { command: [/usr/bin/sleep, infinity] } }
    - { name: second, hosts: [node1], run: { command: [/usr/bin/sleep, infinity] } }
";

fn add_webhook(demo: &Demo) -> Inbox {
    let (hook, url) = (Inbox::default(), demo.directory().join("url"));
    std::fs::write(&url, format!("http://{}:{}/{TOKEN}", demo.lab.operator(), hook.serve(demo, http))).unwrap();
    let notify = format!("  notify: {{ webhook: {{ urlFrom: {{ file: {} }} }} }}\n", url.display());
    demo.edit("  endpoints:\n", &(notify + "  endpoints:\n"));
    hook
}

#[test]
fn adding_hosts_is_not_reported_as_an_outage() {
    let demo = Demo::from_preset("e2e-health-growth", model::Preset::Single, 3);
    let hook = add_webhook(&demo);
    demo.apply().expect(0);
    let events = || hook.received().iter().map(|body| serde_json::from_str(body).unwrap()).collect::<Vec<Value>>();
    eventually("the first message arrives", LIMIT, || events().len() == 1);

    let mut hosts = String::new();
    for n in [2, 3] {
        hosts += &format!(
            "    - {{ name: node{n}, address: {}1{n}, roles: [control, gateway, database] }}\n",
            demo.prefix()
        );
    }
    demo.edit("  notify:", &(hosts + "  storage: { glusterfs: { systemDisk: true } }\n  notify:"));
    demo.edit("single: {}", "galera: {}");
    let file = std::fs::read_to_string(demo.file()).unwrap();
    std::fs::write(demo.file(), file.replace("roles: [control", "roles: [storage, control")).unwrap();
    let writer = Writer::start(&demo);
    demo.apply().expect(0);
    eventually("the last message is an all-clear", LIMIT, || events().last().unwrap()["state"] == "healthy");

    // Reduces Galera to one member again, as while the first joiner copies a large database.
    for host in ["node3", "node2"] {
        demo.sh(host, "systemctl mask --runtime --now mariadb");
    }
    let before = events().len();
    eventually("the missing members are reported", LIMIT, || events().len() > before);
    println!("{:#?}", hook.received());
    writer.await_writes(5, LIMIT);
    let written = writer.stop();
    assert_eq!(events().last().unwrap()["state"], demo.status().expect(3).json()["state"]);
    // The conversion restarts the only server, which on a slow machine is a real outage. The notifier reports one after
    // 15 s, and its metrics lag behind the client by a few seconds.
    let (gap_s, ended_s) = (i64::try_from(written.longest_gap.as_secs()).unwrap(), written.gap_ended_s);
    for event in events().iter().filter(|event| event["state"] == "lost") {
        let is_in_gap = (ended_s - gap_s..=ended_s + 10).contains(&event["atS"].as_i64().unwrap());
        assert!(gap_s >= 12 && is_in_gap, "writes paused for {gap_s} s until {ended_s}: {event}");
    }
}

#[test]
fn status_the_guard_in_ok_to_stop_and_notifications_agree_on_health() {
    let mut demo = Demo::fresh("e2e-health");
    let hook = add_webhook(&demo);
    demo.edit("  endpoints:\n", &format!("{SERVICES}  endpoints:\n"));
    demo.add_backups("    schemas:", "    backup: { to: { directory: { host: node3, path: /srv } } }\n    schemas:");
    demo.apply().expect(0);
    let latest = || hook.received().last().map_or(Value::Null, |body| serde_json::from_str(body).unwrap());
    eventually("a new cluster without a backup is healthy", LIMIT, || latest()["state"] == "healthy");

    // The new backup host has an empty directory and has never seen a backup.
    demo.run(&["db", "backup"]).expect(0);
    demo.edit("host: node3, path", "host: node2, path");
    demo.apply().expect(3);
    assert!(demo.status().expect(3).stdout.contains("\"backups-lost\""));

    demo.sh("node1", "systemctl stop quorate-service-second");
    let refusal = demo.run(&["node", "ok-to-stop", "node2"]);
    assert!(refusal.code != 0 && refusal.stderr.contains("first"), "{}{}", refusal.stdout, refusal.stderr);

    demo.sh(
        "node2",
        "cd /etc/quorate/mariadb && openssl req -x509 -key server.key -subj /CN=expiring -days 3 -out server.crt",
    );
    demo.lab.kill("node3").unwrap();
    let expected = ["Service_second_Lost", "BackupLost", "IdentityCertificate:node2", "HostUnreachable:node3"];
    eventually("one message reports all four problems", LIMIT, || {
        expected.iter().all(|name| latest()["alerts"].as_array().unwrap().contains(&format!("Quorate{name}").into()))
    });
    println!("{}\n{:#?}\n{}", refusal.stderr, hook.received(), demo.run(&["status"]).stdout);
    let status = demo.status().expect(4).json();
    assert_eq!(latest()["state"], status["state"]);
    let parts = &status["capabilities"][0]["parts"];
    assert_eq!([&parts[0]["state"], &parts[1]["state"]], ["healthy", "lost"]);
    assert!(status["remarks"].as_array().unwrap().iter().any(|note| note["code"] == "certificate-expiring"));

    demo.sh("node2", "systemctl start quorate-backup");
    assert!(!demo.status().stdout.contains("\"backups-lost\""));
}
