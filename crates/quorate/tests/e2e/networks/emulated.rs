//! Service networks that need a kernel with more drivers: one with LVS, and one on a VLAN over a bond.

use lab::Options;

use super::LIMIT;
use crate::support::web::{HOST, http_request};
use crate::support::{Demo, eventually, options};

const DIRECTORS: [&str; 2] = ["node1", "node2"];
const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  networks:
    - { name: cluster, cidr: 10.88.0.0/24 }
    - { name: service, cidr: 10.88.1.0/24 }
    - { name: tagged, cidr: 10.88.2.0/24 }
  hosts:
    - { name: node1, address: 10.88.0.11, serviceAddresses: [10.88.1.11, 10.88.2.11], roles: [balancer] }
    - { name: node2, address: 10.88.0.12, serviceAddresses: [10.88.1.12, 10.88.2.12], roles: [balancer] }
    - { name: node3, address: 10.88.0.13, serviceAddresses: [10.88.1.13], roles: [control, gateway] }
  endpoints:
    - { name: platform, vip: 10.88.1.100, through: lvs }
    - { name: tagged, vip: 10.88.2.102, ports: [443], tls: {}, candidates: [node1, node2] }
";

/// Moves the address of the interface host2 to VLAN 7 on a bond of that interface. Removes nft, which starts too slowly
/// under emulation for the probe timeout.
const BOND: &str = "set -e
address=$(ip -4 -o address show dev host2 | awk '{ print $4 }')
ip address flush dev host2
ip link set host2 down
ip link add uplink type bond mode active-backup miimon 100
ip link set host2 master uplink
ip link add link uplink name uplink.7 type vlan id 7
ip link set uplink up
ip link set uplink.7 up
ip address add $address dev uplink.7
rm /usr/sbin/nft";

/// How often keepalived has released an address because its health check timed out under emulation.
fn missed_checks(demo: &Demo, host: &str) -> usize {
    demo.sh(host, "journalctl -u keepalived -o cat").matches("timed_out").count()
}

/// Cuts and restores the holder's link. The address must move to the standby and stay there. Returns the former holder.
///
/// A health check that times out also moves the address. Only such a trial is repeated, and one trial must pass.
fn assert_failover_without_failback(
    demo: &mut Demo,
    vip: &str,
    cut: impl Fn(&mut Demo, &str),
    check_and_restore: impl Fn(&mut Demo, &str),
) -> &'static str {
    for _ in 0..3 {
        let (holder, standby) = holder_and_standby(demo, vip);
        cut(demo, holder);
        eventually("the address moves to the standby", LIMIT, || demo.holders(&DIRECTORS, vip) == [standby]);
        let missed = missed_checks(demo, standby);
        check_and_restore(demo, holder);
        demo.await_health();
        let holders = demo.holders(&DIRECTORS, vip);
        if holders == [standby] {
            return holder;
        }
        assert!(missed_checks(demo, standby) > missed, "{vip} moved back to {holders:?}");
    }
    panic!("{vip} moved back in every trial, each time with a health check that timed out");
}

fn holder_and_standby(demo: &Demo, vip: &str) -> (&'static str, &'static str) {
    match demo.holders(&DIRECTORS, vip)[..] {
        ["node1"] => ("node1", "node2"),
        ["node2"] => ("node2", "node1"),
        ref other => panic!("{vip} is on {other:?}"),
    }
}

#[test]
fn vips_on_a_bonded_vlan_and_on_lvs_fail_over_when_a_link_is_lost() {
    let options = Options { vms: DIRECTORS.map(str::to_owned).into(), ..options("e2e-networks-emulated", 3) };
    let mut demo = Demo::with_networks(FILE, ["service", "tagged"], options);
    DIRECTORS.iter().for_each(|host| drop(demo.sh(host, BOND)));
    // Not `Demo::apply`, which connects to every virtual IP: this machine is not on the VLAN.
    demo.run(&["apply", "--yes"]).expect(0);

    let vip = demo.network_prefix(2) + "102";
    let connect = format!("timeout 5 bash -c 'exec 3<>/dev/tcp/{vip}/443'");
    let (holder, standby) = holder_and_standby(&demo, &vip);
    assert!(demo.sh(holder, "ip -4 -o address show dev uplink.7").contains(&vip));
    demo.sh(standby, &connect);
    let cut = |demo: &mut Demo, holder: &str| drop(demo.sh(holder, "ip link set host2 down"));
    let previous = assert_failover_without_failback(&mut demo, &vip, cut, |demo, holder| {
        eventually("status reports the link", LIMIT, || demo.status_report().1.contains("link-no-carrier"));
        demo.sh(holder, "ip link set host2 up");
    });
    demo.sh(previous, &connect);

    let vip = demo.platform_vip();
    let is_served = || http_request(&format!("{vip}:80"), "GET /.quorate/healthz", HOST).0 == 200;
    eventually("clients are served through a director", LIMIT, is_served);
    let cut = |demo: &mut Demo, holder: &str| demo.cut_link(holder, "service", false);
    assert_failover_without_failback(&mut demo, &vip, cut, |demo, _| {
        eventually("clients are served through the other director", LIMIT, is_served);
        demo.lab.heal().unwrap();
    });
}
