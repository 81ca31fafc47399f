//! Scripts and dashboards written for the first release keep working.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::format_1::{assert_json, assert_still_present, recorded_lines};
use crate::support::cases::cases;
use crate::support::{Demo, HOSTS, eventually};

const GALERA: &str = include_str!("../../../../../examples/three-node.yaml");
const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");

/// The names of all agents' metrics, alone and with each of their labels.
pub fn metric_names(demo: &Demo) -> BTreeSet<String> {
    let mut text = String::new();
    for host in demo.lab.hosts() {
        let mut agent = TcpStream::connect((host.address, wire::AGENT_PORT)).unwrap();
        agent.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").unwrap();
        agent.read_to_string(&mut text).unwrap();
    }
    let mut found = BTreeSet::new();
    for line in text.lines().filter(|line| line.starts_with("quorate_")) {
        let (name, labels) = line.split_once(['{', ' ']).unwrap();
        found.insert(name.to_owned());
        found.extend(labels.split(',').filter_map(|label| Some(format!("{name} {}", label.split_once('=')?.0))));
    }
    found
}

fn a_restore_shows_progress_on_a_terminal(demo: &Demo) {
    let line = r#""$quorate" db restore latest "$file" --schema platform --as shown --yes"#;
    let mut terminal = Command::new("script");
    terminal.args(["-qec", &format!("stty cols 160 rows 24; {line}"), "/dev/null"]).stdin(Stdio::null());
    terminal.env("quorate", env!("CARGO_BIN_EXE_quorate")).env("file", demo.file()).env("XDG_STATE_HOME", demo.state());
    let shown = terminal.env("SHELL", "/bin/sh").env("TERM", "xterm").env("LANG", "C").output().unwrap();
    let screen = String::from_utf8_lossy(&shown.stdout);
    let texts = concat!(
        include_str!("../../../../messages/locales/en/backup.ftl"),
        include_str!("../../../../messages/locales/en/restore.ftl")
    );
    let stages = texts.lines().filter(|line| line.starts_with("backup-stage-"));
    let mut stages = stages.filter_map(|line| Some(format!("node3: {}", line.split_once(" = ")?.1)));
    assert!(shown.status.success() && stages.any(|stage| screen.contains(&stage)), "{screen}");
}

#[test]
fn json_and_metrics_stay_backward_compatible() {
    for (kind, example) in cases([("galera", GALERA), ("replication", REPLICATION)], 1) {
        let demo = Demo::with("e2e-earlier", example, HOSTS.len());
        demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:");
        demo.sh("node3", "mkdir /mnt/backup");
        let json = |line: &str| demo.run(&line.split(' ').chain(["--json"]).collect::<Vec<_>>()).expect(0).json();
        assert_json(&format!("{kind} plan"), &json("plan"));
        assert_json("apply", &json("apply --yes"));
        demo.wait_for_recovery("all is healthy");
        assert_json("status", &json("status"));
        assert_json("db-backup", &json("db backup"));
        assert_json("db-backup-list", &json("db backup --list"));
        // An agent detects a backup at its next probe.
        let part = format!("{kind} metrics");
        let mut now = BTreeSet::new();
        let begun = std::time::Instant::now();
        eventually("the agents export everything", Duration::from_secs(60), || {
            now = metric_names(&demo);
            recorded_lines(&part).iter().all(|line| now.contains(*line)) || begun.elapsed() > Duration::from_secs(30)
        });
        assert_still_present(&part, &now);
        if kind == "replication" {
            demo.primary_and_sync();
            assert_json("db-status", &json("db status"));
        } else {
            assert_json("drill", &demo.drill_for("5", &["--fault", "stop gateway node3"]).expect(0).json());
            demo.wait_for_recovery("all is healthy again");
        }
        assert_json("db-restore", &json("db restore latest --schema platform --as again --yes"));
        a_restore_shows_progress_on_a_terminal(&demo);
    }
}
