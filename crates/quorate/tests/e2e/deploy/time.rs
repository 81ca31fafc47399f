//! Time synchronization. Containers share this machine's clock, so only an emulated host can have a wrong one.

use std::time::Duration;

use crate::deploy::firewall::harden;
use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);
const THREE_NODE: &str = include_str!("../../../../../examples/three-node.yaml");

/// The host's current chrony source, unless the host is the site's time source itself.
fn time_source(demo: &Demo, host: &str) -> String {
    demo.sh(host, "chronyc -c -n tracking").split(',').nth(1).unwrap().to_owned()
}

fn synchronized_hosts(demo: &Demo) -> u64 {
    let health = demo.status().json();
    health["components"].as_array().unwrap().iter().find(|c| c["component"] == "time").unwrap()["healthy"]
        .as_u64()
        .unwrap()
}

#[test]
fn time_sync_is_added_to_a_live_cluster_and_survives_the_loss_of_its_source() {
    let demo = Demo::deployed("e2e-time");
    harden(&demo);
    demo.edit(
        "  endpoints:\n",
        &format!("  firewall: managed\n  time: {{ servers: [{}9] }}\n  endpoints:\n", demo.prefix()),
    );
    let started = HOSTS.map(|host| demo.invocation(host, "mariadb"));
    demo.apply().expect(0);
    assert_eq!(HOSTS.map(|host| demo.invocation(host, "mariadb")), started);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
    assert!(demo.run(&["status"]).expect(0).stdout.says(msg!("note-time-alone")));
    let address = |n: u8| format!("{}{n}", demo.prefix());
    eventually("all follow the first", LIMIT, || {
        ["node2", "node3"].iter().all(|host| time_source(&demo, host) == address(11))
    });
    let key = demo.password("time/key");
    demo.sh(
        "node2",
        &format!("grep -q {key} /etc/chrony/quorate.keys && ! setpriv --reuid nobody cat /etc/chrony/quorate.keys"),
    );
    assert!(demo.sh("node2", "chronyc -c -n authdata").contains(&format!("{},SK,1,", address(11))));

    demo.run(&["secret", "rotate", "--account", "time/key", "--yes"]).expect(0);
    assert_ne!(demo.password("time/key"), key);
    eventually("they follow it with the new key", LIMIT, || time_source(&demo, "node3") == address(11));

    demo.sh("node1", "systemctl stop quorate-time");
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(output.says(msg!("note-time-silent").on("node1")), "{output}");
    // Without a restart, their clocks would free-run for hours.
    demo.sh("node2", "systemctl restart quorate-time");
    demo.sh("node3", "systemctl restart quorate-time");
    eventually("the second is the source", LIMIT, || time_source(&demo, "node3") == address(12));
    assert_eq!(synchronized_hosts(&demo), 2);

    // An external server, as at a site with its own time source.
    let server = format!(
        "chronyd -n -x -u root 'bindaddress {}' 'local stratum 10' allow 'cmdport 0' 'bindcmdaddress /' 'pidfile /run/outside.pid'",
        address(8)
    );
    demo.sh(
        "node3",
        &format!("ip address add {}/32 dev host0 && systemd-run --quiet --unit outside {server}", address(8)),
    );
    demo.edit(&format!("servers: [{}]", address(9)), &format!("servers: [{}]", address(8)));
    demo.apply().expect(0);
    eventually("the server is followed", LIMIT, || {
        ["node1", "node2"].iter().all(|host| time_source(&demo, host) == address(8))
    });
    assert!(!demo.run(&["status"]).stdout.says(msg!("note-time-alone")));

    demo.edit(&format!("  time: {{ servers: [{}] }}\n", address(8)), "");
    demo.apply().expect(0);
    demo.sh("node2", "! pidof chronyd && test ! -e /etc/chrony/quorate.keys");
}

/// Not part of `make test`, because an emulated host takes minutes.
mod emulated {
    use super::*;

    fn clock_offset(demo: &Demo, host: &str) -> i64 {
        demo.sh(host, "date +%s").trim().parse::<i64>().unwrap()
            - demo.sh("node1", "date +%s").trim().parse::<i64>().unwrap()
    }

    #[test]
    fn a_wrong_clock_is_set_or_refused_before_certificates_are_issued() {
        let fourth = "rack: c } }\n    - { name: node4, address: 10.88.0.14, roles: [build] }\n";
        let mut demo = Demo::with_vm("e2e-clock", &THREE_NODE.replacen("rack: c } }\n", fourth, 1), 4, "node4");
        // Under emulation, `nft` starts too slowly for a probe's timeout.
        demo.sh("node4", "rm /usr/sbin/nft");
        demo.sh("node4", "date -s '1 year ago'");
        assert!(demo.apply().expect(1).stderr.says(msg!("note-preflight-clock-behind").on("node4")));
        demo.sh("node4", "test ! -e /etc/quorate");

        demo.edit("  endpoints:\n", "  time: {}\n  endpoints:\n");
        assert!(demo.run(&["check", "--hosts"]).expect(0).stdout.says(msg!("note-preflight-clocks-set")));
        demo.apply().expect(0);
        assert!(clock_offset(&demo, "node4").abs() <= 2);
        demo.sh("node4", "cd /etc/quorate/pki && openssl verify -CAfile ca.crt -untrusted host.crt host.crt");

        demo.run(&["secret", "rotate", "--account", "time/key", "--yes"]).expect(0);

        // After its first three updates chrony no longer steps the clock, and no certificate is issued for the host.
        let mut updates = std::collections::BTreeSet::new();
        eventually("chrony is past them", LIMIT, || {
            updates.insert(demo.sh("node4", "chronyc -c -n tracking | cut -d, -f4"));
            updates.len() > 4
        });
        demo.sh("node4", "date -s '1 year'");
        assert!(demo.run(&["status"]).expect(3).stdout.says(msg!("note-time-ahead")));
        assert!(demo.apply().expect(1).stderr.says(msg!("note-preflight-clock-ahead")));
        demo.sh("node4", "systemctl restart quorate-time");
        eventually("it is set again", LIMIT, || synchronized_hosts(&demo) == 4);

        demo.lab.kill("node4").unwrap();
        demo.lab.start("node4").unwrap();
        eventually("it keeps the time after a start", 3 * LIMIT, || synchronized_hosts(&demo) == 4);
    }
}
