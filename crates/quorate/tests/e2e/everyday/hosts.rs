//! Scenarios with a faulty process or host.

use std::time::Duration;

use mysql::prelude::Queryable;

use super::catch_panic;
use super::scene::{LIMIT, Mode, Scene, others, wait};
use crate::integrity::stale_bricks::edit_disks_offline;
use crate::messages::{Says, msg};
use crate::support::{HOSTS, eventually};

/// Ignores errors, because the server may have been stopped in the meantime.
const SIGNAL: &str = "signal() { systemctl kill --kill-whom=main -s $1 mariadb || true; }";

pub fn stall_writer_briefly(scene: &mut Scene) {
    let mut session = scene.connect(LIMIT).unwrap();
    scene.demo.sh(scene.writer, &format!("{SIGNAL}; signal STOP; sleep 1.2; signal CONT; sleep 4"));
    session.query_drop("DO 1").expect("the session must stay open");
}

pub fn stall_writer(scene: &mut Scene) {
    scene.demo.sh(scene.writer, &format!("{SIGNAL}; signal STOP; sleep 3.5; signal CONT"));
}

pub fn freeze_writer(scene: &mut Scene) {
    scene.demo.sh(scene.writer, &format!("{SIGNAL}; signal STOP"));
    scene.find_writer(&others(scene.writer));
}

pub fn starve_member(scene: &mut Scene) {
    let cycles = "for i in $(seq 15); do signal STOP; sleep 1.2; signal CONT; sleep 0.2; done";
    scene.demo.sh(scene.member, &format!("{SIGNAL}; {cycles}"));
}

pub fn pause_and_starve_member(scene: &mut Scene) {
    scene.demo.run(&["db", "pause"]).expect(0);
    starve_member(scene);
    scene.demo.run(&["db", "resume"]).expect(0);
}

pub fn lose_etcd_quorum(scene: &mut Scene) {
    scene.in_parallel(&others(scene.writer), "systemctl stop etcd");
    wait(12);
    if scene.mode == Mode::Replication {
        assert!(scene.demo.run(&["db", "pause"]).expect(1).stderr.says(msg!("note-pause-needs-etcd")));
    }
}

pub fn restart_etcd(scene: &mut Scene) {
    scene.in_parallel(&HOSTS, "systemctl restart etcd");
    wait(5);
}

pub fn restart_agents(scene: &mut Scene) {
    for verb in ["kill -s KILL --kill-whom=main", "restart"] {
        scene.in_parallel(&HOSTS, &format!("systemctl {verb} quorate-agent"));
        wait(5);
    }
}

pub fn stop_agents(scene: &mut Scene) {
    scene.in_parallel(&HOSTS, "systemctl stop quorate-agent && sleep 10 && systemctl start quorate-agent");
}

pub fn pause_and_stop_agents(scene: &mut Scene) {
    scene.demo.run(&["db", "pause"]).expect(0);
    let stopped = catch_panic(|| stop_agents(scene));
    wait(4);
    scene.demo.run(&["db", "resume"]).expect(0);
    stopped.unwrap();
}

/// Simulates an unattended package upgrade.
pub fn restart_servers(scene: &mut Scene) {
    scene.in_parallel(&HOSTS, "systemctl restart --no-block mariadb");
    wait(5);
}

pub fn lose_power(scene: &mut Scene) {
    scene.cycle_power(&HOSTS);
}

pub fn reboot_writer(scene: &mut Scene) {
    let show = ["systemctl", "show", "--value", "-p", "ActiveEnterTimestampMonotonic", "basic.target"];
    let booted = || scene.demo.lab.exec(scene.writer, &show).ok()?.stdout.trim().parse::<u64>().ok();
    let before = booted().unwrap();
    scene.demo.sh(scene.writer, "systemctl --no-block reboot");
    eventually("the host has rebooted", LIMIT, || booted() > Some(before));
}

/// A session's row locks must be released when the host that proxied it is lost.
pub fn lose_vip_holder(scene: &mut Scene) {
    const UPDATE: &str = "UPDATE items SET n = n + 1 WHERE id = 1";
    if scene.mode == Mode::Galera && scene.demo.primary() == scene.writer {
        scene.demo.sh(scene.writer, "systemctl stop keepalived; sleep 2; systemctl start keepalived");
        scene.await_health();
    }
    let timeout = Duration::from_secs(2);
    let mut abandoned = scene.connect(timeout).unwrap();
    abandoned.query_drop("BEGIN").unwrap();
    abandoned.query_drop(UPDATE).unwrap();
    let holder = scene.demo.primary();
    scene.demo.lab.kill(holder).unwrap();
    // TCP keepalive would release the lock after a minute.
    eventually("the row can be updated", Duration::from_secs(20), || {
        scene.connect(timeout).and_then(|mut session| session.query_drop(UPDATE)).is_ok()
    });
}

pub fn restore_writer_from_snapshot(scene: &mut Scene) {
    let host = scene.member;
    edit_disks_offline(&mut scene.demo, host, "mkdir snapshot; cp -a upper fs?.img snapshot");
    scene.demo.lab.start(host).unwrap();
    scene.await_health();
    scene.switch_to_member();
    wait(2);
    edit_disks_offline(&mut scene.demo, host, "rm -r upper fs?.img; mv snapshot/* .; rmdir snapshot");
    scene.find_writer(&others(host));
    scene.demo.lab.start(host).unwrap();
    // etcd stops if it notices that its log was rolled back, and `apply` then replaces its data.
    eventually("the restored host has rejoined", LIMIT, || {
        let status = scene.demo.status();
        status.code == 0 || (status.stdout.contains("etcd-damaged") && scene.demo.apply().code == 0)
    });
}
