//! Rolling restarts while clients write. A restart that would break a quorum is refused.

use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::Ordering;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::messages::{Says, msg};
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, StopSignal, eventually};

/// The longest allowed gap in writes during a rolling restart; no other check covers it. It allows for Galera's 1 s
/// failure detection and one 5 s read timeout of the writer. bench/failover.py checks the performance target.
const MAX_WRITE_GAP: Duration = Duration::from_secs(6);

/// Polls a port on every host, and records which hosts are down at the same time.
pub struct PortWatcher {
    stop: StopSignal,
    thread: JoinHandle<Vec<Vec<usize>>>,
}

impl PortWatcher {
    fn start(demo: &Demo, port: u16) -> Self {
        Self::with_interval(demo, port, Duration::from_millis(20))
    }

    pub fn with_interval(demo: &Demo, port: u16, interval: Duration) -> Self {
        let address_of = |k: usize| -> SocketAddr { format!("{}{}:{port}", demo.prefix(), 11 + k).parse().unwrap() };
        let hosts: Vec<_> = (0..HOSTS.len()).map(address_of).collect();
        let stop = StopSignal::default();
        let flag = stop.flag();
        let down = move || -> Vec<usize> {
            let up = |a: &SocketAddr| TcpStream::connect_timeout(a, Duration::from_secs(1)).is_ok();
            (0..hosts.len()).filter(|k| !up(&hosts[*k])).collect()
        };
        let thread = std::thread::spawn(move || {
            let mut seen: Vec<Vec<usize>> = Vec::new();
            while !flag.load(Ordering::Relaxed) {
                let now = down();
                if seen.last() != Some(&now) {
                    seen.push(now);
                }
                std::thread::sleep(interval);
            }
            seen
        });
        Self { stop, thread }
    }

    /// Asserts that every host was down, but never two at a time. Returns their order.
    #[track_caller]
    pub fn assert_one_at_a_time(self) -> Vec<usize> {
        drop(self.stop);
        let seen = self.thread.join().unwrap();
        assert!(seen.iter().all(|down| down.len() <= 1), "two at once: {seen:?}");
        let mut order: Vec<_> = seen.into_iter().flatten().collect();
        order.dedup();
        let mut each = order.clone();
        each.sort_unstable();
        each.dedup();
        assert_eq!(each, [0, 1, 2], "every host was restarted: {order:?}");
        order
    }
}

fn invocations(demo: &Demo, unit: &str) -> Vec<String> {
    HOSTS.map(|h| demo.invocation(h, unit)).into()
}

fn assert_no_steps(demo: &Demo) {
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], Value::Array(vec![]));
}

#[test]
fn rolling_restarts_keep_clients_writing_and_never_break_a_quorum() {
    let mut demo = Demo::deployed("e2e-rolling");
    an_invalid_setting_is_refused(&demo);
    galera_restarts_one_host_at_a_time(&demo);
    a_fatal_setting_is_rolled_back(&demo);
    etcd_restarts_one_host_at_a_time(&demo);
    the_guard_defers_restarts(&mut demo);
}

/// An unknown setting would prevent the restart, so it is refused before any change.
fn an_invalid_setting_is_refused(demo: &Demo) {
    let before = invocations(demo, "mariadb");
    let (valid, invalid) = ("    galera: {}", "    settings: { slow_qery_log: ON }\n    galera: {}");
    demo.edit(valid, invalid);
    let stored_state = || demo.sh("node1", "cat /var/lib/quorate/state.json");
    let state = stored_state();
    let errors = [&["plan"][..], &["apply", "--yes"]].map(|args| demo.run(args).expect(1).stderr);
    assert!(errors[0].contains("slow_qery_log") && errors[1].starts_with(&errors[0]), "{errors:?}");
    assert!(errors[1].says(msg!("no-changes")), "{errors:?}");
    assert!(demo.run(&["check", "--hosts"]).expect(1).stdout.contains("slow_qery_log"));
    assert!(state == stored_state(), "a refused file was recorded as applied");
    demo.edit("slow_qery_log: ON", "default_time_zone: Asia/Shanghai");
    assert!(demo.run(&["apply", "--yes"]).expect(1).stderr.says(msg!("note-settings-no-zone", zone = "Asia/Shanghai")));
    demo.edit("Asia/Shanghai", "'+08:00'");
    assert!(demo.run(&["plan"]).expect(0).stdout.contains("95-quorate-settings.cnf"));
    demo.edit("    settings: { default_time_zone: '+08:00' }\n", "");
    assert_no_steps(demo);
    assert_eq!(before, invocations(demo, "mariadb"));
}

fn galera_restarts_one_host_at_a_time(demo: &Demo) {
    let others = ["etcd", "quorate-agent", "haproxy", "nginx", "keepalived"];
    let before = (invocations(demo, "mariadb"), others.map(|u| invocations(demo, u)));
    let (writer, watch) = (Writer::start(demo), PortWatcher::start(demo, 3306));
    std::thread::sleep(Duration::from_millis(500));
    let settings = "settings: { slow_query_log: ON, long_query_time: 0.5 }";
    demo.edit("    galera: {}", &format!("    {settings}\n    galera: {{ maxConnections: 333 }}"));
    let begun = Instant::now();
    demo.apply().expect(0);
    let took = begun.elapsed();
    std::thread::sleep(Duration::from_millis(500));
    let written = writer.stop();
    let order = watch.assert_one_at_a_time();
    println!(
        "rolled Galera over hosts {order:?} in {took:.1?}: {} writes acknowledged, {} failed, longest gap {:.1?}",
        written.acknowledged.len(),
        written.failed,
        written.longest_gap
    );
    assert!(written.acknowledged.len() > 50, "{written:?}");
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    for (host, (before, now)) in HOSTS.iter().zip(before.0.iter().zip(invocations(demo, "mariadb"))) {
        assert_ne!(*before, now, "{host}");
        let now = demo.sh(host, "mariadb -NBe 'SELECT @@max_connections, @@slow_query_log, @@long_query_time'");
        assert_eq!(now.trim(), "333\t1\t0.500000", "{host}");
        written.assert_on(demo, host);
    }
    assert_eq!(before.1, others.map(|u| invocations(demo, u)), "nothing else was restarted");
    demo.assert_single_etcd_and_galera();
    assert_no_steps(demo);
}

/// A valid setting that keeps the server from starting is rolled back on the first host, and reaches no other.
fn a_fatal_setting_is_rolled_back(demo: &Demo) {
    let (valid, fatal) = ("long_query_time: 0.5 }", "long_query_time: 0.5, tmpdir: /proc }");
    let has_setting = |host: &&str| demo.try_sh(host, "grep -rqE 'tmpdir = /(proc|nowhere)' /etc/mysql").0 == 0;
    demo.edit(valid, &fatal.replace("proc", "nowhere"));
    assert!(demo.apply().expect(1).stderr.says(msg!("note-settings-no-directory")));
    assert_eq!(HOSTS.into_iter().filter(has_setting).count(), 0);
    demo.edit("/nowhere", "/proc");
    let failed = demo.apply().expect(1);
    assert!(failed.stderr.contains("/proc") && failed.stderr.says(msg!("note-rollback-config")), "{}", failed.stderr);
    assert_eq!(HOSTS.into_iter().filter(has_setting).count(), 0);
    eventually("the server rejoins with its previous settings", Duration::from_secs(60), || {
        HOSTS.iter().all(|host| demo.galera_uuid_and_size(host).1 == "3")
    });
    demo.edit(fatal, valid);
    demo.apply().expect(0);
    assert_no_steps(demo);
}

/// etcd has no settings in the cluster file, so edit its file on the hosts. Reverting that needs a restart.
fn etcd_restarts_one_host_at_a_time(demo: &Demo) {
    for host in HOSTS {
        demo.sh(host, "echo '# edited' >> /etc/quorate/etcd/etcd.env");
    }
    let before = invocations(demo, "etcd");
    let watch = PortWatcher::start(demo, 2379);
    demo.apply().expect(0);
    let order = watch.assert_one_at_a_time();
    println!("rolled etcd over hosts {order:?}");
    assert!(before.iter().zip(invocations(demo, "etcd")).all(|(b, n)| *b != n));
    demo.assert_single_etcd_and_galera();
    assert_no_steps(demo);
}

/// With one host down, no other quorum member is restarted. The restarts stay pending until the host is back.
fn the_guard_defers_restarts(demo: &mut Demo) {
    demo.lab.kill("node3").unwrap();
    demo.edit("maxConnections: 333", "maxConnections: 334");
    let survivors = ["node1", "node2"];
    let before = survivors.map(|h| demo.invocation(h, "mariadb"));
    let begun = Instant::now();
    let refused = demo.run(&["apply", "--yes", "--json"]).expect(1);
    let took = begun.elapsed();
    let report = refused.json();
    // The writer restarts last, so the other member's step is the one refused.
    let run = |host: &str| &report["outcomes"][format!("galera/{host}/run")];
    let first = survivors.into_iter().find(|h| run(h)["blocked"].is_object()).unwrap_or_else(|| panic!("{report:#}"));
    let blocked = &run(first)["blocked"];
    assert_eq!(blocked["code"], "guard-refused", "{report:#}");
    assert_eq!((&blocked["args"]["capability"], &blocked["args"]["down"]), (&"database".into(), &"node3".into()));
    assert!(survivors.iter().all(|h| run(h)["done"].is_null()), "{report:#}");
    assert!(report["absent"]["node3"].is_object(), "{report:#}");
    assert_eq!(survivors.map(|h| demo.invocation(h, "mariadb")), before, "no quorum member was restarted");
    println!("refused in {took:.1?}");

    // The files are written, and the plan shows the pending restarts.
    let plan = demo.run(&["plan", "--json"]).expect(3).json();
    for host in survivors {
        let id = format!("galera/{host}/run");
        let step = plan["steps"].as_array().unwrap().iter().find(|s| s["id"] == id.as_str());
        let step = step.unwrap_or_else(|| panic!("{id} is not in {plan:#}"));
        assert_eq!(step["changes"][0]["kind"], "restart", "{step:#}");
    }
    let second_run = demo.run(&["apply", "--yes"]).expect(1);
    let line = second_run
        .stdout
        .lines()
        .find(|l| l.contains(&format!("galera/{first}/run:")))
        .unwrap_or_else(|| panic!("{second_run:?}"));
    assert!(line.contains("node3") && line.contains(first), "who is down and who would be: {line}");
    assert_eq!(survivors.map(|h| demo.invocation(h, "mariadb")), before);

    demo.lab.start("node3").unwrap();
    let timeout = Duration::from_secs(90);
    eventually("everything works again", timeout, || {
        let status = demo.status().json();
        let capabilities = status["capabilities"].as_array().into_iter().flatten();
        capabilities.into_iter().all(|c| c["state"] == "healthy")
    });
    let status = demo.status().expect(3).json();
    let is_pending = |code: &str| status["owed"].as_array().is_some_and(|o| o.iter().any(|n| n["code"] == code));
    assert!(is_pending("run-not-ended") && is_pending("host-older"), "{status:#}");
    // The second writer reuses the values of the first, so it needs an empty table.
    demo.sh("node1", "mariadb platform -e 'DROP TABLE written'");
    let (writer, watch) = (Writer::start(demo), PortWatcher::start(demo, 3306));
    demo.apply().expect(0);
    let written = writer.stop();
    println!("completed over hosts {:?}, longest gap {:.1?}", watch.assert_one_at_a_time(), written.longest_gap);
    assert!(written.longest_gap < MAX_WRITE_GAP, "{:?}", written.longest_gap);
    for host in HOSTS {
        assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT @@max_connections'").trim(), "334", "{host}");
        written.assert_on(demo, host);
    }
    assert_no_steps(demo);
}
