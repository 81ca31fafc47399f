//! Hosts with separate management, cluster and service networks. Tests which virtual IPs move when each link fails.

mod emulated;
mod impaired;
mod zones;

use std::time::{Duration, Instant};

use lab::{Cut, OPERATOR, Options};

use crate::drills::assert_as_predicted;
use crate::support::web::{HOST, http_request};
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually, options};

const LIMIT: Duration = Duration::from_secs(120);
/// Longer than a returning host needs to become a candidate again.
const OBSERVATION_PERIOD: Duration = Duration::from_secs(10);

/// Added to the example, whose virtual IPs are held by keepalived and by the primary.
const SINGLETON: &str = "  firewall: managed
  storage:
    glusterfs: { replicas: 3 }
    mounts: [{ path: /shared }]
  services:
    - name: store
      hosts: [node1, node2, node3]
      vip: 10.88.1.105
      ports: [8080]
      run: { once: true, user: root, command: [/usr/bin/python3, /srv/once.py, /shared/log, v1] }
      health: { http: / }
";

/// Admits SSH, and this machine on the cluster network, where a drill runs its clients.
pub const FIREWALL: &str = "cat > /etc/nftables.conf <<END
table inet filter {
  chain input {
    type filter hook input priority 0; policy drop;
    iif lo accept
    ct state established,related accept
    tcp dport 22 accept
    ip saddr OPERATOR accept
  }
}
END
nft -f /etc/nftables.conf";

impl Demo {
    /// The first three octets of the virtual IPs, with the trailing dot.
    pub fn vip_prefix(&self) -> String {
        if self.lab.networks().is_empty() { self.prefix() } else { self.network_prefix(1) }
    }

    pub fn network_prefix(&self, number: usize) -> String {
        self.lab.networks()[number - 1].subnet.network().to_string().trim_end_matches('0').to_owned()
    }

    /// A lab with two additional networks, which the file has as 10.88.1.0/24 and 10.88.2.0/24.
    pub fn with_networks(file: &str, names: [&str; 2], options: Options) -> Self {
        let networks = names.map(|name| name.parse().unwrap()).into();
        let demo = Self::with_options(file, Options { networks, ..options });
        (1..=2).for_each(|number| demo.edit(&format!("10.88.{number}."), &demo.network_prefix(number)));
        demo
    }

    fn cut_link(&mut self, host: &str, network: &str, unplugged: bool) {
        let network = self.lab.network_number(network).unwrap();
        self.lab.cut(Cut::Link { host: host.to_owned(), network, unplugged }).unwrap();
    }

    /// The exit code and output of `status`, without the check that this machine reaches the virtual IPs.
    fn status_report(&self) -> (Option<i32>, String) {
        let output = self.command(&["status", "--json"]).output().unwrap();
        (output.status.code(), String::from_utf8(output.stdout).unwrap())
    }

    fn await_health(&self) {
        let started = Instant::now();
        while let (Some(1..) | None, report) = self.status_report() {
            assert!(started.elapsed() < LIMIT, "not healthy: {report}");
        }
    }

    fn vips(&self) -> [String; 3] {
        ["100", "101", "105"].map(|number| self.vip_prefix() + number)
    }

    /// The holders of the virtual IPs of the gateway, the primary and the service.
    fn placement(&self) -> [Vec<&'static str>; 3] {
        let addresses = HOSTS.map(|host| (host, self.sh(host, "ip -4 -o address")));
        self.vips().map(|vip| {
            addresses.iter().filter(|(_, all)| all.contains(&format!(" {vip}/"))).map(|(host, _)| *host).collect()
        })
    }

    /// Waits until other hosts hold all addresses and serve clients there.
    fn await_takeover(&self, lost: &str, writer: &Writer) -> [Vec<&'static str>; 3] {
        let started = Instant::now();
        let is_elsewhere = |holders: &Vec<&str>| holders.len() == 1 && holders[0] != lost;
        eventually("the virtual IPs leave the host", LIMIT, || self.placement().iter().all(is_elsewhere));
        let [gateway, _, service] = self.vips();
        for address in [format!("{gateway}:80"), format!("{service}:8080")] {
            eventually(&format!("{address} answers"), LIMIT, || http_request(&address, "GET /", HOST).0 == 200);
        }
        writer.await_writes(20, LIMIT);
        println!("other hosts served {:?} after the link of {lost} was cut", started.elapsed());
        self.placement()
    }

    #[track_caller]
    fn assert_placement_is_stable(&self, placement: &[Vec<&str>; 3], why: &str) {
        let started = Instant::now();
        while started.elapsed() < OBSERVATION_PERIOD {
            assert_eq!(&self.placement(), placement, "{why}");
            std::thread::sleep(Duration::from_millis(200));
        }
    }
}

#[test]
fn losing_one_network_link_affects_only_the_roles_that_need_it() {
    let file = model::preset(model::Preset::Networks).replace("gateway, database]", "gateway, database, storage]");
    let filesystems = vec!["/srv/glusterfs=2G".parse().unwrap()];
    let options = Options { filesystems, bare: false, ..options("e2e-networks", 4) };
    let mut demo = Demo::with_networks(&(file + SINGLETON), ["service", "management"], options);
    for host in HOSTS {
        demo.lab.exec_with_stdin(host, &["tee", "/srv/once.py"], include_bytes!("../fixtures/once.py")).unwrap();
        demo.sh(host, &FIREWALL.replace("OPERATOR", &demo.lab.operator().to_string()));
    }
    an_operator_needs_only_the_management_network(&mut demo);
    let writer = Writer::start(&demo);
    for (unplugged, code) in [(true, "link-no-carrier"), (false, "link-no-traffic")] {
        a_lost_service_link_moves_every_vip(&mut demo, &writer, unplugged, code);
    }
    a_lost_cluster_link_leaves_one_holder_per_vip(&mut demo, &writer);

    let placement = demo.placement();
    HOSTS.iter().for_each(|host| demo.cut_link(host, "management", true));
    demo.assert_placement_is_stable(&placement, "a lost management link moves nothing");
    demo.lab.heal().unwrap();
    let written = writer.stop();
    HOSTS.iter().for_each(|host| written.assert_on(&demo, host));

    let fault = format!("cut link/service {}", placement[1][0]);
    assert_as_predicted(&demo.drill_for("30", &["--fault", &fault]), 1);
    assert_ne!(demo.placement()[1], placement[1], "the drill cut the primary's link");
}

fn an_operator_needs_only_the_management_network(demo: &mut Demo) {
    ["cluster", "service"].iter().for_each(|network| demo.cut_link(OPERATOR, network, false));
    demo.sh("node3", "ip address flush dev host1");
    let refused = demo.run(&["check", "--hosts", "--json"]);
    assert!(refused.code != 0 && refused.stdout.contains("link-address-missing"), "{}", refused.stdout);
    demo.sh("node3", &format!("ip address add {}13/24 dev host1", demo.vip_prefix()));
    demo.run(&["apply", "--yes"]).expect(0);
    demo.await_health();
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    for (vip, holders) in demo.vips().iter().zip(demo.placement()) {
        assert!(demo.sh(holders[0], "ip -4 -o address show dev host1").contains(vip), "{vip} is on {holders:?}");
    }

    let before = std::fs::read_to_string(demo.file()).unwrap();
    let (service, management) = (demo.network_prefix(1), demo.network_prefix(2));
    let new = format!("node4={}14+{service}14@{management}14", demo.prefix());
    let added = demo.run(&["node", "add", &new, "--roles", "gateway"]);
    assert_eq!(demo.cluster().hosts.len(), 4, "{}", added.stderr);
    assert_eq!(demo.cluster().hosts[3].service_addresses[0].to_string(), format!("{service}14"));
    std::fs::write(demo.file(), before).unwrap();
    demo.lab.heal().unwrap();
}

fn a_lost_service_link_moves_every_vip(demo: &mut Demo, writer: &Writer, unplugged: bool, code: &str) {
    let mut has_moved = [false; 3];
    while let Some(next) = has_moved.iter().position(|moved| !moved) {
        let before = demo.placement();
        let lost = before[next][0];
        demo.cut_link(lost, "service", unplugged);
        let after = demo.await_takeover(lost, writer);
        eventually("status reports the link", LIMIT, || {
            let (_, report) = demo.status_report();
            let health: serde_json::Value = serde_json::from_str(&report).unwrap();
            health["state"] == "degraded" && report.contains(code)
        });
        demo.lab.heal().unwrap();
        demo.assert_placement_is_stable(&after, "a returning link brings no second holder and no failback");
        demo.await_health();
        has_moved.iter_mut().zip(&before).for_each(|(moved, holders)| *moved |= holders[0] == lost);
    }
}

fn a_lost_cluster_link_leaves_one_holder_per_vip(demo: &mut Demo, writer: &Writer) {
    let lost = demo.placement()[0][0];
    demo.cut_link(lost, "cluster", false);
    let (started, mut was_doubled) = (Instant::now(), false);
    while started.elapsed() < OBSERVATION_PERIOD * 2 {
        // The hosts are queried one after another, so one sample may span a handover.
        let placement = demo.placement();
        let is_doubled = placement.iter().any(|holders| holders.len() > 1);
        assert!(!(was_doubled && is_doubled), "two holders: {placement:?}");
        was_doubled = is_doubled;
        std::thread::sleep(Duration::from_millis(200));
    }
    demo.await_takeover(lost, writer);
    demo.lab.heal().unwrap();
    demo.await_health();
}
