//! Scenarios with a faulty data disk.

use std::process::Command;

use super::scene::{FAULT_SECONDS, Mode, Scene, others, wait};

pub const USE_ALL_INODES: &str = "mkdir /var/lib/mysql/.filler && cd /var/lib/mysql/.filler && \
    { seq $(df --output=iavail . | tail -n 1) | xargs touch; touch a b c d; ! touch e; }";

/// The binary log fails at its next rotation. A failover must not lose the writes that follow.
pub fn exhaust_inodes(scene: &mut Scene) {
    scene.demo.sh(scene.writer, USE_ALL_INODES);
    // Galera has a log only with backups. `galera::failed_log` covers its failure before the writer has resigned.
    if scene.mode == Mode::Galera && scene.sql(scene.member, "SELECT @@log_bin") == "1" {
        scene.find_writer(&others(scene.writer));
        // The next check of the log must find that it still worked after the handover.
        wait(1);
    }
    scene.try_sql(scene.writer, "FLUSH BINARY LOGS");
    wait(2);
    let status = scene.demo.status().code;
    scene.cycle_power(&[scene.writer]);
    assert_ne!(status, 0, "status was healthy without inodes");
}

/// Each flush takes 5 s. Unlike on a frozen filesystem, the server keeps receiving writes and answering queries.
pub fn slow_down_member(scene: &mut Scene) {
    let hosts = scene.demo.lab.status().unwrap();
    let init = hosts.iter().find(|host| host.name == scene.member).unwrap().pid.unwrap();
    let script = format!(
        "timeout {FAULT_SECONDS} strace -qf -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=5s \
         -p $(pgrep -d , --ns {init} --nslist pid -f 'sbin/mariadbd|quorate galera-recover')"
    );
    let status = Command::new("sh").args(["-c", &script]).status().unwrap();
    // strace ends before the timeout if the agent kills the server.
    assert!(matches!(status.code(), Some(0 | 124)), "strace failed");
}

pub fn hang_member(scene: &mut Scene) {
    hang(scene, scene.member);
}

pub fn hang_writer(scene: &mut Scene) {
    hang(scene, scene.writer);
}

pub fn fill_member(scene: &mut Scene) {
    fill(scene, scene.member);
}

pub fn fill_writer(scene: &mut Scene) {
    fill(scene, scene.writer);
}

/// A timer ends the fault even if the test does not, because no process that waits for the disk can be killed.
fn hang(scene: &Scene, host: &str) {
    let thaw = "systemd-run --quiet --collect --unit thaw --on-active=60 fsfreeze --unfreeze /var/lib/mysql";
    inject(scene, host, &format!("mountpoint /var/lib/mysql && {thaw} && fsfreeze --freeze /var/lib/mysql"));
}

fn fill(scene: &Scene, host: &str) {
    let most = "fallocate -l $(df -B1 --output=avail . | tail -n 1) most";
    inject(
        scene,
        host,
        &format!("mkdir /var/lib/mysql/.filler && cd /var/lib/mysql/.filler && {{ {most}; ! cat /dev/zero >rest; }}"),
    );
}

fn inject(scene: &Scene, host: &str, script: &str) {
    scene.demo.sh(host, script);
    wait(FAULT_SECONDS);
    // Degraded: the fault is reported, and the database accepts writes.
    scene.demo.status().expect(3);
}
