//! `db pause` and `db resume`: clients keep their sessions without agents, and no host takes over until the pause ends.

use std::thread::sleep;
use std::time::Duration;

use mysql::prelude::Queryable;

use crate::messages::{Says, msg};
use crate::support::writer::{Writer, connect};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);
/// Longer than any lease and any failover.
const FAILOVER_TIMEOUT: Duration = Duration::from_secs(12);

impl Demo {
    pub fn database_writer(&self) -> &'static str {
        let status = self.run(&["db", "status", "--json"]).json();
        HOSTS.into_iter().find(|host| status["writer"] == *host || status["primary"] == *host).unwrap()
    }
}

fn on_all(demo: &Demo, script: &str) {
    for host in HOSTS {
        demo.sh(host, script);
    }
}

fn server_at(address: &str, password: &str) -> Option<String> {
    connect(address, password).ok()?.query_first("SELECT @@hostname").ok()?
}

/// `while_stopped` runs while all agents are stopped.
fn sessions_outlast_the_agents(demo: &Demo, while_stopped: impl Fn(&str)) {
    let (host, writer) = (demo.database_writer(), Writer::start(demo));
    for _ in 0..2 {
        demo.run(&["db", "pause"]).expect(0);
    }
    on_all(demo, "systemctl stop quorate-agent");
    sleep(FAILOVER_TIMEOUT);
    writer.await_writes(20, LIMIT);
    while_stopped(host);
    let status = demo.run(&["db", "status", "--json"]).expect(3).json();
    assert!(status["margin"] == 0 && status["notes"][0]["code"] == "failover-paused", "{status:#}");
    for args in
        [&["apply", "--yes"][..], &["drill", "--yes"], &["maintenance", "enter", host], &["node", "drain", host]]
    {
        assert!(demo.run(args).expect(1).stderr.says(msg!("note-pause-refuses")), "{args:?}");
    }
    assert!(demo.run(&["db", "resume"]).expect(1).stderr.says(msg!("note-resume-needs-agents")));

    // Without the pause, these agents would replace the writer.
    for other in HOSTS.into_iter().filter(|other| *other != host) {
        demo.sh(other, "systemctl start quorate-agent");
    }
    sleep(FAILOVER_TIMEOUT);
    demo.sh(host, "systemctl start quorate-agent");
    let agent = (demo.lab.host(host).unwrap().address, wire::AGENT_PORT).into();
    eventually("the metric is set", LIMIT, || {
        net::probes::http::gauge(agent, wire::database::pause::METRIC) == Some(1)
    });
    demo.run(&["db", "resume"]).expect(0);
    demo.wait_for_recovery("failover is resumed");
    let written = writer.stop();
    assert_eq!((written.failed, demo.database_writer()), (0, host));
    HOSTS.into_iter().for_each(|host| written.assert_on(demo, host));
    eventually("the history has the pause", LIMIT, || demo.run(&["history"]).stdout.contains("quorate db pause"));
}

/// `end_pause` is the command that ends the pause without the writer, with its exit code.
fn a_lost_writer_is_not_replaced_until_the_pause_ends(demo: &mut Demo, end_pause: (&[&str], i32)) {
    let (host, address, password) = (demo.database_writer(), demo.database_vip(), demo.password("platform"));
    demo.run(&["db", "pause"]).expect(0);
    demo.lab.kill(host).unwrap();
    sleep(FAILOVER_TIMEOUT);
    assert_eq!(server_at(&address, &password), None);
    demo.run(&["db", "status"]).expect(4);
    demo.run(end_pause.0).expect(end_pause.1);
    eventually("another host takes over", LIMIT, || server_at(&address, &password).is_some());
    demo.lab.start(host).unwrap();
    demo.wait_for_recovery("the former writer has learnt that the pause is over");
}

#[test]
fn pause_keeps_sessions_and_blocks_failover_with_galera() {
    let mut demo = Demo::deployed("e2e-pause-galera");
    sessions_outlast_the_agents(&demo, |_| {});

    let (host, address, password) = (demo.database_writer(), demo.database_vip(), demo.password("platform"));
    demo.run(&["db", "pause"]).expect(0);
    on_all(&demo, "systemctl stop quorate-agent && systemctl restart haproxy");
    // A new HAProxy uses all servers until their first checks have failed.
    sleep(Duration::from_secs(3));
    eventually("the pin is restored", LIMIT, || server_at(&address, &password).as_deref() == Some(host));
    on_all(&demo, "systemctl start quorate-agent");
    a_lost_writer_is_not_replaced_until_the_pause_ends(&mut demo, (&["db", "resume"], 3));
}

#[test]
fn pause_keeps_sessions_and_blocks_failover_with_replication() {
    let mut demo = Demo::deployed_as("e2e-pause-replicas", include_str!("../../../../../examples/replication.yaml"), 3);
    sessions_outlast_the_agents(&demo, |_| {
        assert!(demo.run(&["db", "switchover"]).expect(1).stderr.says(msg!("note-pause-refuses")));
    });
    let (primary, force) = (demo.primary(), ["db", "failover", "--force", "--yes"]);
    demo.sh(primary, "systemctl stop ssh");
    assert!(demo.run(&force).expect(1).stderr.says(msg!("note-db-force-primary-alive")));
    demo.sh(primary, "systemctl start ssh");

    // Checks the advice for a primary that fails during a pause.
    demo.run(&["db", "pause"]).expect(0);
    let status = demo.run(&["db", "status", "--json"]).json();
    assert!(HOSTS.iter().all(|host| status["hosts"][host]["status"]["why"].is_null()), "{status:#}");
    demo.lab.kill(primary).unwrap();
    let error = demo.run(&["db", "resume"]).expect(1).stderr;
    assert!(error.says(msg!("note-resume-not-recorded")) && !error.says(msg!("note-db-host-silent")), "{error}");
    demo.lab.start(primary).unwrap();
    demo.run(&["db", "resume"]).expect(0);
    demo.wait_for_recovery("the primary is back");

    demo.run(&["db", "pause"]).expect(0);
    demo.sh(demo.primary(), "systemctl stop mariadb; sleep 2");
    let resumed = demo.run(&["db", "resume"]).expect(0);
    assert!(format!("{}{}", resumed.stdout, resumed.stderr).says(msg!("note-resume-waiting")), "{resumed:?}");
    demo.wait_for_recovery("the server has started");
    a_lost_writer_is_not_replaced_until_the_pause_ends(&mut demo, (&force, 0));
}

#[test]
fn during_a_pause_the_primary_also_serves_reads_behind_haproxy() {
    let demo = Demo::with("e2e-pause-balanced", include_str!("../../../../../examples/replication-balanced.yaml"), 5);
    demo.apply().expect(0);
    let (reads, password) = (demo.database_vip().replace(".101", ".102"), demo.password("platform"));
    sessions_outlast_the_agents(&demo, |primary| assert_eq!(server_at(&reads, &password).as_deref(), Some(primary)));
}
