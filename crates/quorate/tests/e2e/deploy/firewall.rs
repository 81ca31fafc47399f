//! Host firewalls: blocked ports are reported before any change, and opened with `firewall: managed`.

use crate::messages::{Expected, Says, msg};
use crate::support::{Demo, HOSTS};

/// A hardened `/etc/nftables.conf` for Debian, which accepts only SSH and ICMP.
const RULES: &str = "#!/usr/sbin/nft -f
flush ruleset
table inet filter {
  chain input {
    type filter hook input priority filter; policy drop;
    ct state established,related accept
    iif lo accept
    icmp type echo-request accept
    tcp dport 22 accept
  }
}
";

/// Installs and enables [`RULES`] on all hosts.
pub fn harden(demo: &Demo) {
    for host in HOSTS {
        let load = "systemctl enable --quiet nftables && systemctl restart nftables";
        demo.sh(host, &format!("cat > /etc/nftables.conf <<'END'\n{RULES}END\n{load}"));
    }
}

/// Matches any finding that suggests a firewall as the cause of an unreachable endpoint.
pub fn firewall_finding() -> Expected {
    msg!("note-reach-yields")
        .or(msg!("note-endpoint-unreached"))
        .or(msg!("note-endpoint-shut"))
        .or(msg!("note-endpoint-missed"))
        .or(msg!("note-endpoint-not-from-here"))
        .or(msg!("note-endpoint-hosts-only"))
        .or(msg!("note-endpoint-standby-hosts-only"))
}

/// Blocked ports are reported with the commands that open them, and `apply` changes nothing.
pub fn assert_blocked_ports_reported(demo: &Demo) {
    let found = demo.run(&["check", "--hosts"]).expect(1).stdout;
    for expected in [
        msg!("note-preflight-firewall", by = "nftables"),
        "2379, 2380".into(),
        "VRRP".into(),
        "nft 'insert rule inet filter input ip saddr { ".into(),
    ] {
        assert!(found.says(&expected), "{expected:?}: {found}");
    }
    let refused = demo.apply().expect(1);
    assert!(refused.stderr.contains("nft 'insert rule inet filter input"), "{refused:?}");
    for host in HOSTS {
        assert_eq!(demo.sh(host, "ls /etc/quorate 2>/dev/null || true").trim(), "", "{host} was changed");
    }
}

/// Quorate's rules survive a reload of the ruleset, and a port that is blocked later is reported.
pub fn assert_rules_survive_reload(demo: &Demo) {
    demo.sh("node1", "systemctl reload nftables");
    demo.sh("node2", "systemctl restart nftables");
    demo.sh("node3", "nft -f /etc/nftables.conf");
    demo.status().expect(0);
    for host in HOSTS {
        let rules = demo.sh(host, "nft list chain inet filter input");
        assert!(rules.contains("policy drop") && rules.contains("tcp dport 22 accept"), "{host}: {rules}");
    }
    demo.sh("node2", "nft insert rule inet filter input tcp dport 2380 ct state new drop");
    let degraded = demo.run(&["status"]).expect(3).stdout;
    assert!(degraded.says(msg!("note-firewall-refuses", by = "nftables", what = "2380*").on("node2")), "{degraded}");
    demo.sh("node2", "systemctl reload nftables");
    demo.status().expect(0);

    // Block the clients, but not the hosts.
    let hosts = HOSTS.map(|host| demo.lab.host(host).unwrap().address.to_string()).join(", ");
    let block_clients = format!(
        "nft 'insert rule inet filter input iif != lo tcp dport {{ 80, 3306 }} ip saddr != {{ {hosts} }} drop'"
    );
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, &block_clients)));
    let lost = demo.run(&["status"]).expect(4).stdout;
    assert!(
        lost.says(msg!("note-endpoint-hosts-only", endpoint = "platform"))
            && lost.says(msg!("note-endpoint-hosts-only", endpoint = "database")),
        "{lost}"
    );
    // The commands are grouped by host.
    let mut host = "";
    for line in lost.lines().map(str::trim) {
        match HOSTS.into_iter().find(|host| line.says(msg!("commands-for", host = host))) {
            Some(next_host) => host = next_host,
            None if line.starts_with("nft '") => drop(demo.sh(host, line)),
            None => {}
        }
    }
    demo.status().expect(0);
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, "systemctl reload nftables")));
}

/// ufw on one host and firewalld on another, each allowing only SSH.
#[test]
fn ufw_and_firewalld_are_reported_opened_and_restored() {
    let demo = Demo::fresh("e2e-firewalls");
    std::thread::scope(|scope| {
        scope.spawn(|| demo.install("node1", &["ufw", "netbase"]));
        demo.install("node2", &["firewalld", "netbase"]);
    });
    demo.sh("node1", "ufw allow 22/tcp && ufw --force enable");
    demo.sh("node2", "systemctl enable --now firewalld && firewall-cmd --state");
    let rules = || {
        (
            demo.sh("node1", "ufw status"),
            demo.sh("node2", "firewall-cmd --list-all; firewall-cmd --permanent --list-all"),
        )
    };
    let before = rules();
    let found = demo.run(&["check", "--hosts"]).expect(1).stdout;
    assert!(
        found.says(msg!("note-preflight-firewall", by = "ufw"))
            && found.says(msg!("note-preflight-firewall", by = "firewalld")),
        "{found}"
    );

    demo.edit("  networks:\n", "  firewall: managed\n  networks:\n");
    demo.apply().expect(0);
    demo.sh("node1", "ufw reload");
    demo.sh("node2", "firewall-cmd --reload");
    demo.wait_for_recovery("the openings outlast a reload");
    demo.assert_converged();
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(rules(), before);

    // Run the printed commands.
    demo.edit("  firewall: managed\n", "");
    for (host, program) in [("node1", "ufw allow "), ("node2", "firewall-cmd ")] {
        let lines: Vec<_> = found.lines().map(str::trim).filter(|line| line.starts_with(program)).collect();
        demo.sh(host, &format!("set -e\n{}", lines.join("\n")));
    }
    let found = demo.run(&["check", "--hosts"]).stdout;
    assert!(
        !found.says(
            msg!("note-preflight-firewall")
                .or(msg!("note-preflight-firewall-managed"))
                .or(msg!("note-preflight-firewall-unmanaged"))
        ),
        "{found}"
    );
}
