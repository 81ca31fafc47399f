//! Situations with a faulty link.

use lab::Cut;

use super::scene::{Scene, others, wait};

/// Longer than writes may pause, so that waiting for the repair does not pass.
const FAULT_SECONDS: u64 = 20;

pub fn drop_large_packets(scene: &mut Scene) {
    drop_from_peers(scene, "meta length gt 1400");
}

pub fn lose_packets(scene: &mut Scene) {
    drop_from_peers(scene, "numgen random mod 100 lt 30");
}

fn drop_from_peers(scene: &Scene, condition: &str) {
    let (demo, holder) = (&scene.demo, scene.demo.primary());
    let peers = others(scene.member).into_iter().map(|host| demo.lab.host(host).unwrap().address.to_string());
    let rules = format!(
        "add table inet everyday; add chain inet everyday input {{ type filter hook input priority -300; }}; \
         add rule inet everyday input ip saddr {{ {} }} {condition} drop",
        Vec::from_iter(peers).join(", ")
    );
    demo.sh(scene.member, &format!("nft '{rules}'"));
    wait(FAULT_SECONDS);
    assert_eq!(demo.primary(), holder, "a healthy holder must keep the virtual IP");
    demo.run(&["status"]).expect(3);
}

pub fn flap_writer(scene: &mut Scene) {
    flap(scene, scene.writer);
}

pub fn flap_member(scene: &mut Scene) {
    flap(scene, scene.member);
}

fn flap(scene: &mut Scene, host: &str) {
    for _ in 0..4 {
        scene.demo.lab.cut(Cut::Host(host.to_owned())).unwrap();
        wait(2);
        scene.demo.lab.heal().unwrap();
        wait(3);
    }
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
