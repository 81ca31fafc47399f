//! A service network on Rocky-like hosts, where firewalld trusts the cluster interface and no other.

use lab::{Options, Profile};

use super::LIMIT;
use crate::image::image;
use crate::support::{Demo, eventually, options};

const ALL: [&str; 4] = ["node1", "node2", "node3", "node4"];
const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  firewall: managed
  networks: [{ name: cluster, cidr: 10.88.0.0/24 }, { name: service, cidr: 10.88.1.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, serviceAddresses: [10.88.1.11], externalAddress: 10.88.2.11, roles: [control, gateway] }
    - { name: node2, address: 10.88.0.12, serviceAddresses: [10.88.1.12], externalAddress: 10.88.2.12, roles: [gateway] }
    - { name: node3, address: 10.88.0.13, serviceAddresses: [10.88.1.13], externalAddress: 10.88.2.13, roles: [gateway] }
  endpoints: [{ name: platform, vip: 10.88.1.100 }]
";

#[test]
fn the_firewalld_service_zone_is_opened_and_follows_a_replaced_host() {
    let options = Options { profile: Profile::Rocky, ..options("e2e-networks-zones", ALL.len()) };
    let mut demo = Demo::with_networks(FILE, ["service", "management"], options);
    let image = image().display().to_string();
    for host in ALL {
        let trust = "firewall-cmd --state && nmcli connection modify host0 connection.zone trusted \
                     && nmcli device reapply host0 && test $(firewall-cmd --get-zone-of-interface=host0) = trusted";
        eventually("the cluster interface is trusted", LIMIT, || demo.try_sh(host, trust).0 == 0);
    }
    demo.run(&["apply", "--yes", "--engines", &image]).expect(0);
    demo.status().expect(0);
    let rules = |demo: &Demo| demo.sh("node1", "firewall-cmd --permanent --zone=public --list-rich-rules");
    let (cluster, service) = (demo.prefix(), demo.vip_prefix());
    assert!(rules(&demo).contains(&format!("{service}13")) && !rules(&demo).contains(&cluster), "{}", rules(&demo));

    let replace = |demo: &Demo, successor: &str| {
        demo.run(&["node", "replace", "node3", successor, "--keep-authorities", "--yes", "--engines", &image])
    };
    replace(&demo, &format!("node4={cluster}14")).expect(2);
    replace(&demo, &format!("node4={cluster}14+{service}14@{}14", demo.network_prefix(2))).expect(0);
    let now = rules(&demo);
    assert!(now.contains(&format!("{service}14")) && !now.contains(&format!("{service}13")), "{now}");

    let vip = demo.platform_vip();
    ["node1", "node2"].iter().for_each(|host| demo.cut_link(host, "service", true));
    eventually("the successor holds the address", LIMIT, || demo.holders(&ALL, &vip) == ["node4"]);
    demo.lab.heal().unwrap();
    demo.await_health();
    demo.status().expect(0);
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(rules(&demo).trim(), "");
}
