//! Errors and warnings about a cluster file: abbreviated as text, and complete as JSON.

use crate::messages::{Says, msg};
use crate::run::{EXAMPLE, TestDir, example_with_backups};

/// Many hosts, on each of which the same key is misspelt.
fn misspelt(hosts: usize) -> String {
    let host = |n: usize| format!("    - {{ name: h{n}, adress: 10.88.0.{n}, roles: [compute] }}\n");
    let (before, after) = EXAMPLE.split_once("  hosts:\n").unwrap();
    format!("{before}  hosts:\n{}{after}", (20..20 + hosts).map(host).collect::<String>())
}

#[test]
fn json_lists_every_problem_with_its_position() {
    let place = TestDir::new();
    std::fs::write(place.path().join("cluster.yaml"), misspelt(40)).unwrap();
    for language in ["en", "zh-CN"] {
        let ended = place.run(&["check", "--json", "--lang", language]);
        let json: serde_json::Value = serde_json::from_str(&ended.stdout).unwrap();
        let errors = json["errors"].as_array().unwrap();
        assert_eq!((ended.code, errors.len()), (2, 40), "{json}");
        assert_eq!((&errors[0]["code"], &errors[0]["args"]["nearest"]), (&"unknown-key".into(), &"address".into()));
        let line = misspelt(40).lines().position(|line| line.contains("adress")).unwrap() + 1;
        assert_eq!(errors[0]["line"], line);
    }
    let ended = place.run(&["check", "--json", "nowhere.yaml"]);
    let json: serde_json::Value = serde_json::from_str(&ended.stdout).unwrap();
    assert_eq!((ended.code, &json["errors"][0]["code"]), (2, &"file-unreadable".into()));
}

#[test]
fn check_prints_five_problems_of_a_kind_and_counts_the_rest() {
    let place = TestDir::new();
    std::fs::write(place.path().join("cluster.yaml"), misspelt(40)).unwrap();
    let ended = place.run(&["check"]);
    assert_eq!(
        ended.stderr.lines().filter(|line| line.says(msg!("problem-unknown-key", key = "adress"))).count(),
        5,
        "{}",
        ended.stderr
    );
    assert!(
        ended.stderr.says(msg!("file-problems-alike", count = 35))
            && ended.stderr.says(msg!("file-problems", count = 40)),
        "{}",
        ended.stderr
    );
}

#[test]
fn inconsistent_rack_spellings_are_reported_once() {
    let example = example_with_backups();
    let place = TestDir::new();
    let rack = |n: usize| if n.is_multiple_of(2) { "rack: a" } else { "Rack: A" };
    let host =
        |n| format!("    - {{ name: h{n}, address: 10.88.0.{n}, roles: [build], failureDomain: {{ {} }} }}\n", rack(n));
    let hosts: String = (110..200).map(host).collect();
    let text = example.replacen("  hosts:\n", &format!("  hosts:\n{hosts}"), 1);
    std::fs::write(place.path().join("cluster.yaml"), text).unwrap();
    let ended = place.run(&["check"]);
    assert!(ended.code == 0 && ended.stderr.lines().count() == 2 && ended.stderr.contains("counts as"), "{ended:?}");
    let json: serde_json::Value = serde_json::from_str(&place.run(&["check", "--json"]).stdout).unwrap();
    assert_eq!((&json["hosts"], json["warnings"].as_array().map(Vec::len)), (&93.into(), Some(1)));
}

#[test]
fn a_port_conflict_and_a_missing_certificate_are_reported_without_hosts() {
    let example = example_with_backups();
    let place = TestDir::new();
    let service = "  services: [{ name: web, role: control, ports: [9346], run: { command: [/bin/web] } }]\n";
    let vip = "vip: 10.88.0.100";
    let tls = format!("tls: {{ certificateFile: site.pem, keyFile: site.key }}, {vip}");
    std::fs::write(place.path().join("cluster.yaml"), example.replacen(vip, &tls, 1) + service).unwrap();
    let ended = place.run(&["check"]).stderr;
    assert!(
        ended.says(msg!("note-service-clash", service = "web", other = "agent", what = "tcp/9346").on("node1"))
            && ended.says(msg!("note-tls-unreadable", path = "site.pem")),
        "{ended}"
    );
    let json: serde_json::Value = serde_json::from_str(&place.run(&["check", "--json"]).stdout).unwrap();
    assert_eq!(json["warnings"].as_array().map(Vec::len), Some(2));
}

#[test]
fn check_warns_if_rainbonds_installer_would_overwrite_etcd() {
    let (place, example) = (TestDir::new(), include_str!("../../../../examples/rainbond-5.1-shared.yaml"));
    let warns = |text: &str| {
        std::fs::write(place.path().join("cluster.yaml"), text).unwrap();
        let ended = place.run(&["check"]);
        assert_eq!(ended.code, 0, "{ended:?}");
        ended.stderr.says(msg!("note-handover-rainbond-etcd", hosts = "manage1, manage2, manage3*"))
    };
    assert!(warns(&example.replace("etcd: { by: platform }", "")) && !warns(example));
}

#[test]
fn etcd_port_conflicts_and_keys_without_a_value_are_reported() {
    let example = example_with_backups();
    let place = TestDir::new();
    for (entry, expected) in [
        ("etcd: { clientPort: 22 }", "etcd and SSH both need TCP port 22 on node1"),
        ("etcd: { peerPort: 4567 }", "etcd and galera both need TCP port 4567"),
        ("notify:", "`notify` on line"),
        ("etcd: { clientPort: 12379 }", ""),
    ] {
        std::fs::write(place.path().join("cluster.yaml"), format!("{example}  {entry}\n")).unwrap();
        let ended = place.run(&["check"]);
        assert!(
            ended.code == 0 && ended.stderr.contains(expected) && ended.stderr.is_empty() == expected.is_empty(),
            "{ended:?}"
        );
    }
}

#[test]
fn tls_without_a_value_is_reported() {
    let place = TestDir::new();
    let vip = "vip: 10.88.0.100";
    std::fs::write(place.path().join("cluster.yaml"), EXAMPLE.replacen(vip, &format!("tls: , {vip}"), 1)).unwrap();
    let ended = place.run(&["check"]);
    assert!(ended.code == 0 && ended.stderr.says(msg!("tls-empty", endpoint = "platform")), "{ended:?}");
}

#[test]
fn a_missing_public_key_is_reported() {
    let place = TestDir::new();
    std::fs::write(place.path().join("cluster.yaml"), crate::run::EXAMPLE.replace("id_ed25519 ", "id.PUB ")).unwrap();
    let checked = place.run(&["check"]);
    assert!(
        checked.code == 0 && checked.stderr.says(msg!("key-public-missing", path = "~/.ssh/id.PUB")),
        "{checked:?}"
    );
}

#[test]
fn only_check_warns_about_a_database_without_backups() {
    let place = TestDir::new();
    let warns = |command| place.run(&[command]).expect(0).stderr.says(msg!("note-backup-not-configured"));
    assert_eq!(["check", "survive", "alerts"].map(warns), [true, false, false]);
    std::fs::write(place.path().join("cluster.yaml"), example_with_backups()).unwrap();
    assert!(!warns("check"));
}
