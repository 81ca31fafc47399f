//! Scenarios with a faulty link.

use lab::{Cut, Impairment};

use super::scene::{FAULT_SECONDS, Scene, others, wait};

pub fn drop_large_packets(scene: &mut Scene) {
    impair_member(scene, Impairment::Mtu { bytes: 1400 });
}

pub fn drop_large_packets_of_writer(scene: &mut Scene) {
    impair(scene, scene.writer, Impairment::Mtu { bytes: 1400 });
    scene.demo.status().expect(3);
}

pub fn lose_packets(scene: &mut Scene) {
    impair_member(scene, Impairment::Loss { percent: 30 });
}

pub fn lose_packets_without_agent(scene: &mut Scene) {
    scene.demo.sh(scene.member, "systemctl stop quorate-agent");
    impair(scene, scene.member, Impairment::Loss { percent: 30 });
    assert!(scene.demo.status().expect(3).stdout.contains("network-peer-impaired"), "status does not name the link");
}

pub fn flap_writer(scene: &mut Scene) {
    impair(scene, scene.writer, Impairment::Flap);
}

pub fn flap_member(scene: &mut Scene) {
    impair(scene, scene.member, Impairment::Flap);
}

fn impair_member(scene: &mut Scene, impairment: Impairment) {
    let holder = scene.demo.primary();
    impair(scene, scene.member, impairment);
    assert_eq!(scene.demo.primary(), holder, "a healthy holder must keep the virtual IP");
    let status = scene.demo.status().expect(3).stdout;
    assert!(status.contains("network-impaired"), "status does not name the link");
}

fn impair(scene: &mut Scene, host: &str, impairment: Impairment) {
    scene.demo.lab.cut(Cut::Impaired { host: host.to_owned(), impairment }).unwrap();
    wait(FAULT_SECONDS);
}

/// The client still reaches the isolated primary, which must not acknowledge writes by itself.
pub fn shorten_timeout_and_partition(scene: &mut Scene) {
    scene.sql(scene.writer, "SET GLOBAL rpl_semi_sync_master_timeout = 1000");
    wait(1);
    let rest = others(scene.writer);
    let cut = Cut::Between(vec![scene.writer.to_owned()], rest.iter().map(ToString::to_string).collect());
    scene.demo.lab.cut(cut).unwrap();
    scene.find_writer(&rest);
}
