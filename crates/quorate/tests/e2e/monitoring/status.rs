//! Preflight findings before a deployment, and `status` while hosts fail and recover.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Command;
use std::time::{Duration, Instant};

use serde_json::Value;
use survival::alerts::{Alert, Level, alerts};

use crate::messages::{Says, msg};
use crate::support::exhaustion;
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

#[test]
fn preflight_and_status_report_each_fault() {
    let mut demo = Demo::fresh("e2e-status");
    preflight(&demo);
    demo.edit("galera: {}", "galera: { maxConnections: 60 }");
    demo.apply().expect(0);
    healthy(&demo);
    a_changed_host_key_is_reported(&demo);
    wrong_name_resolution_is_reported(&demo);
    exhaustion::a_large_table_is_changed(&demo);
    exhaustion::connections_run_out(&demo);
    a_dropped_schema_is_reported(&demo);
    a_full_etcd_is_reported(&demo);
    a_dead_host_is_reported(&mut demo);
    failover(&mut demo);
    quorum_loss_is_reported(&mut demo);
}

/// A host's key differs from the pinned one. `apply` changes nothing, and `status` still checks the other hosts.
fn a_changed_host_key_is_reported(demo: &Demo) {
    let key = "/etc/ssh/ssh_host_ed25519_key";
    demo.sh(
        "node3",
        &format!(
            "mkdir /run/keys; mv {key}* /run/keys; ssh-keygen -q -t ed25519 -N '' -f {key}; systemctl restart ssh"
        ),
    );
    demo.run(&["apply", "--yes"]).expect(1);
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(output.says(msg!("note-ssh-host-key-changed")) && output.contains("known_hosts"), "{output}");
    assert!(output.lines().any(|l| l.starts_with("node1 ") && l.says(msg!("state-healthy"))), "{output}");
    demo.sh("node3", "systemctl stop ssh");
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(output.says(msg!("note-ssh-connection-refused")) && !output.contains("--lost"), "{output}");
    demo.sh("node3", "mv /run/keys/* /etc/ssh; systemctl restart ssh");
    demo.run(&["status"]).expect(0);
}

/// The endpoint responds, but two hosts resolve its name incorrectly or not at all.
fn wrong_name_resolution_is_reported(demo: &Demo) {
    demo.sh("node2", "sed -i '1i 192.0.2.7 platform.example.com' /etc/hosts");
    demo.sh("node3", "sed -i '/quorate demo: begin/,$d' /etc/hosts");
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(
        output.says(msg!("note-name-twice", name = "platform.example.com", found = "192.0.2.7", line = 1).on("node2")),
        "{output}"
    );
    assert!(output.says(msg!("note-names-missing", names = "database.demo*").on("node3")), "{output}");
    let missing = "quorate_probe_ok{component=\"names\",name=\"listed\",cluster=\"demo\"} 0";
    eventually("one agent reports missing names", Duration::from_secs(30), || {
        scrape(demo).iter().filter(|text| text.contains(missing)).count() == 1
    });
    demo.sh("node2", "sed -i 1d /etc/hosts");
    demo.sh("node1", "sed -i 's/^# quorate demo: end.*/192.0.2.8 own/' /etc/hosts");
    let refused = demo.apply().expect(1).stderr;
    assert!(
        refused.contains("node1: ") && refused.says(msg!("note-block-without-end", line = "# quorate demo: end.")),
        "{refused}"
    );
    demo.sh("node3", "! grep -q quorate /etc/hosts");
    demo.sh("node1", r"sed -i '$i # quorate demo: end.' /etc/hosts; printf '# \326\320\n' >> /etc/hosts");
    demo.apply().expect(0);
    demo.sh("node1", "grep -qa '192.0.2.8 own' /etc/hosts");
}

/// Runs a command on this machine.
fn run_locally(argv: &[&str]) -> String {
    let output = Command::new(argv[0]).args(&argv[1..]).output().unwrap();
    assert!(output.status.success(), "{argv:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// The interface of this machine on the lab's network.
fn bridge(demo: &Demo) -> String {
    let all = run_locally(&["ip", "-4", "-o", "address"]);
    let needle = format!(" {}/", demo.lab.operator());
    let line = all.lines().find(|l| l.contains(&needle)).unwrap();
    line.split_whitespace().nth(1).unwrap().to_owned()
}

/// Preflight reports all problems in one run.
fn preflight(demo: &Demo) {
    let (platform, database, bridge) = (demo.platform_vip(), demo.database_vip(), bridge(demo));
    let names = "hostname; cat /etc/machine-id";
    let before: Vec<_> = HOSTS.iter().map(|h| demo.sh(h, names)).collect();
    demo.sh("node1", "systemd-run --quiet --unit=stranger socat TCP-LISTEN:80,fork,reuseaddr PIPE");
    demo.sh("node2", &format!("ip address add {platform}/24 dev host0"));
    demo.sh("node2", "hostname wrong");
    demo.sh("node3", &format!("echo {} > /etc/machine-id", before[0].lines().nth(1).unwrap()));
    run_locally(&["ip", "address", "add", &format!("{database}/24"), "dev", &bridge]);
    let found = demo.run(&["check", "--hosts", "--json"]);
    let output = demo.run(&["check", "--hosts"]);
    run_locally(&["ip", "address", "del", &format!("{database}/24"), "dev", &bridge]);
    demo.sh("node1", "systemctl stop stranger");
    demo.sh("node2", &format!("ip address del {platform}/24 dev host0; hostname node2"));
    demo.sh("node3", &format!("echo {} > /etc/machine-id", before[2].lines().nth(1).unwrap()));

    let found = found.expect(1).json();
    let codes: BTreeSet<_> = found
        .as_array()
        .unwrap()
        .iter()
        .map(|f| (f["host"].as_str().unwrap_or("-"), f["code"].as_str().unwrap(), f["severity"].as_str().unwrap()))
        .collect();
    for expected in [
        ("node1", "preflight-port-taken", "error"),
        ("node2", "preflight-vip-on-host", "error"),
        ("node2", "preflight-hostname", "warning"),
        ("node1", "preflight-vip-taken", "error"),
        ("-", "preflight-same-machine-id", "error"),
    ] {
        assert!(codes.contains(&expected), "{expected:?} is not in {codes:#?}");
    }
    let output = output.expect(1).stdout;
    for text in [
        platform.as_str().into(),
        database.as_str().into(),
        msg!("note-preflight-port-taken", port = 80, process = "socat*"),
        "wrong".into(),
        "machine-id".into(),
    ] {
        assert!(output.says(&text), "{text:?}: {output}");
    }
    let clean = demo.run(&["check", "--hosts", "--json"]).expect(0).json();
    let errors: Vec<_> = clean.as_array().unwrap().iter().filter(|f| f["severity"] == "error").collect();
    assert!(errors.is_empty(), "{errors:?}");
    assert_eq!(HOSTS.iter().map(|h| demo.sh(h, names)).collect::<Vec<_>>(), before);
}

fn capability<'s>(status: &'s Value, name: &str) -> &'s Value {
    let all = status["capabilities"].as_array().unwrap();
    all.iter().find(|c| c["capability"] == name).unwrap_or_else(|| panic!("{name} is not in {status:#}"))
}

fn host<'s>(status: &'s Value, name: &str) -> &'s Value {
    status["hosts"].as_array().unwrap().iter().find(|h| h["host"] == name).unwrap()
}

fn healthy(demo: &Demo) {
    let json = demo.status().expect(0).json();
    assert_eq!(json["state"], "healthy");
    for name in ["coordination", "database", "ingress"] {
        assert_eq!(capability(&json, name)["state"], "healthy");
        assert!(capability(&json, name)["margin"].as_u64().unwrap() >= 1);
    }
    let text = demo.run(&["status"]).expect(0).stdout;
    for columns in [
        &[msg!("column-capability"), msg!("column-state"), msg!("column-margin")][..],
        &[msg!("column-service"), msg!("column-healthy")],
        &[msg!("column-node"), msg!("column-address"), msg!("column-roles"), msg!("column-state")],
        &["MariaDB".into(), "Galera".into(), "3/3".into()],
        &["etcd".into(), "3/3".into()],
        &["node3".into(), "control,gateway,database".into(), msg!("state-healthy")],
    ] {
        let has_columns = |l: &&str| columns.iter().all(|c| l.says(c));
        assert!(text.lines().any(|l| has_columns(&l)), "{columns:?}: {text}");
    }
    // After the deployment, Quorate's own services cause no findings.
    demo.run(&["check", "--hosts"]).expect(0);
}

/// `status` reports a dead host and the remaining margins. bench/failover.py enforces the limit for its duration.
fn a_dead_host_is_reported(demo: &mut Demo) {
    let holders = [demo.platform_vip(), demo.database_vip()].map(|v| demo.holders(&HOSTS, &v)[0]);
    let victim = *HOSTS.iter().rev().find(|h| !holders.contains(h)).unwrap();
    demo.lab.kill(victim).unwrap();
    eventually("the others have settled", Duration::from_secs(30), || {
        let result = demo.status();
        result.code == 3 && capability(&result.json(), "database")["margin"] == 0
    });
    // The verdict is stable.
    for _ in 0..5 {
        demo.status().expect(3);
    }

    let status = demo.status().expect(3).json();
    assert_eq!(status["state"], "degraded");
    for (name, margin) in [("coordination", 0), ("database", 0), ("ingress", 1)] {
        let seen = capability(&status, name);
        assert_eq!((&seen["state"], &seen["margin"]), (&"degraded".into(), &margin.into()), "{seen:#}");
    }
    assert_eq!(host(&status, victim)["reached"], false);
    let why = host(&status, victim)["notes"][0]["message"].as_str().unwrap();
    assert!(why.contains(victim) || why.contains(host(&status, victim)["address"].as_str().unwrap()), "{why}");
    let text = demo.run(&["status"]).expect(3).stdout;
    assert!(text.lines().any(|l| l.starts_with(victim) && l.says(msg!("state-unreachable"))), "{text}");
    demo.lab.start(victim).unwrap();
    eventually("all is well again", Duration::from_secs(90), || demo.status().code == 0);
}

/// The holder of the database's virtual IP dies. `status` never reports healthy during the failover.
fn failover(demo: &mut Demo) {
    let vip = demo.database_vip();
    let victim = demo.holders(&HOSTS, &vip)[0];
    demo.lab.kill(victim).unwrap();
    let started = Instant::now();
    let mut last: Option<CommandOutput> = None;
    let mut codes = Vec::new();
    while started.elapsed() < Duration::from_secs(12) {
        let result = demo.status();
        let status = result.json();
        assert_ne!(status["state"], "healthy", "{:?} after the loss: {status:#}", started.elapsed());
        assert_ne!(capability(&status, "database")["state"], "healthy", "{status:#}");
        assert_eq!(host(&status, victim)["reached"], false, "{status:#}");
        let code = match status["state"].as_str().unwrap() {
            "degraded" => 3,
            _ => 4,
        };
        assert_eq!(result.code, code);
        codes.push(code);
        last = Some(result);
        std::thread::sleep(Duration::from_millis(200));
    }
    println!("exit codes during the failover: {codes:?}");
    let settled = last.unwrap().expect(3).json();
    assert_eq!(capability(&settled, "database")["margin"], 0, "{settled:#}");
    let survivors: Vec<_> = HOSTS.into_iter().filter(|h| *h != victim).collect();
    assert_eq!(demo.holders(&survivors, &vip).len(), 1);
    demo.lab.start(victim).unwrap();
    eventually("all is well again", Duration::from_secs(90), || demo.status().code == 0);
}

/// All servers work, but the application's schema was dropped.
fn a_dropped_schema_is_reported(demo: &Demo) {
    demo.sh("node1", "mariadb -e 'DROP DATABASE platform'");
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(
        output.says(msg!("note-schemas-missing", schemas = "platform*"))
            && output.contains("quorate backup restore db"),
        "{output}"
    );
    demo.apply().expect(0);
    demo.status().expect(0);
}

/// Above its quota, etcd serves reads but refuses writes, so coordination is lost.
fn a_full_etcd_is_reported(demo: &Demo) {
    assert_eq!(demo.etcdctl("node1", "get --prefix --keys-only quorate/probe").trim(), "", "probes write nothing");
    // etcd raises this alarm itself at the first write above the quota.
    let alarm = r#"
import ssl, urllib.request as web
to = ssl.create_default_context(cafile="/etc/quorate/etcd/ca.crt")
to.load_cert_chain("/etc/quorate/etcd/member.crt", "/etc/quorate/etcd/member.key")
order = b'{"action": "ACTIVATE", "memberID": "1", "alarm": "NOSPACE"}'
web.urlopen(web.Request("https://127.0.0.1:2379/v3/maintenance/alarm", order), context=to).read()
"#;
    demo.sh("node1", &format!("python3 -c '{}'", alarm.replace('\'', r"'\''")));
    assert!(demo.etcdctl("node2", "get --prefix --limit=1 ''").is_ascii(), "it is read");
    let status = demo.status().expect(4).json();
    assert_eq!(capability(&status, "coordination")["state"], "lost", "{status:#}");
    let output = demo.run(&["status"]).expect(4).stdout;
    assert!(output.says(msg!("note-etcd-full")) && output.contains("NOSPACE"), "{output}");
    eventually("the alert fires", Duration::from_secs(10), || alert_level(demo, "etcd") == Some(Level::Lost));
    demo.etcdctl("node1", "alarm disarm");
    eventually("etcd takes writes again", Duration::from_secs(10), || demo.status().code == 0);
}

/// The metrics of every reachable agent.
pub fn scrape(demo: &Demo) -> Vec<String> {
    let metrics = |n: usize| {
        let address = format!("{}{}:9346", demo.prefix(), 10 + n).parse().ok()?;
        let mut agent = TcpStream::connect_timeout(&address, Duration::from_millis(300)).ok()?;
        agent.set_read_timeout(Some(Duration::from_secs(1))).ok()?;
        agent.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").ok()?;
        let mut text = String::new();
        agent.read_to_string(&mut text).ok()?;
        Some(text)
    };
    (1..=HOSTS.len()).filter_map(metrics).collect()
}

/// The most severe alert for a component, as Prometheus would evaluate it from the current metrics.
fn alert_level(demo: &Demo, component: &str) -> Option<Level> {
    let probe = format!("quorate_probe_ok{{component=\"{component}\"");
    let works = |text: &&String| {
        let mut probes = text.lines().filter(|l| l.starts_with(&probe)).peekable();
        probes.peek().is_some() && probes.all(|l| l.ends_with(" 1"))
    };
    let working = scrape(demo).iter().filter(works).count();
    let cluster = demo.cluster();
    let fires = |a: &Alert| a.component == component && a.fires(working);
    alerts(&cluster).iter().filter(|a| fires(a)).map(|a| a.level).max()
}

/// Two of three hosts fail. Capabilities that need a quorum are lost, the exit code shows it, and an alert fires.
fn quorum_loss_is_reported(demo: &mut Demo) {
    eventually("no alert fires", Duration::from_secs(10), || alert_level(demo, "galera").is_none());
    let metrics = scrape(demo);
    for (name, value) in [("cluster_size", 3), ("local_state", 4), ("ready", 1)] {
        let line = format!("quorate_galera_{name}{{cluster=\"demo\"}} {value}\n");
        assert!(metrics.iter().all(|text| text.contains(&line)), "{line}: {metrics:#?}");
    }
    let canary = |text: &String| {
        let name = "quorate_canary_age_milliseconds{cluster=\"demo\"} ";
        let age = text.lines().find_map(|l| l.strip_prefix(name)?.parse::<u64>().ok());
        age.is_some_and(|age| age < 5000)
    };
    assert!(metrics.iter().all(canary), "what the writer writes is read back on each member: {metrics:#?}");
    demo.lab.kill_all(&["node1", "node2"]).unwrap();
    let started = Instant::now();
    eventually("the alert fires", Duration::from_secs(10), || alert_level(demo, "galera") == Some(Level::Lost));
    println!("alert {:?} after the loss of two of three", started.elapsed());
    eventually("status says what is lost", Duration::from_secs(30), || {
        let result = demo.status();
        let status = result.json();
        result.code == 4 && ["coordination", "database"].iter().all(|c| capability(&status, c)["state"] == "lost")
    });
    println!("status lost {:?} after the loss of two of three", started.elapsed());
    let status = demo.status().expect(4).json();
    assert_eq!(capability(&status, "database")["margin"], Value::Null);
    eventually("the survivor knows that it has no quorum", Duration::from_secs(10), || {
        scrape(demo)[0].contains("quorate_galera_primary{cluster=\"demo\"} 0\n")
    });
    demo.lab.kill("node3").unwrap();
    let all_down = demo.status().expect(4).json();
    assert_eq!(all_down["state"], "lost");
    assert!(all_down["hosts"].as_array().unwrap().iter().all(|h| h["reached"] == false));
}
