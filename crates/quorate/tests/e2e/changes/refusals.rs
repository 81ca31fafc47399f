//! `plan` and `apply` refuse a change that cannot be completed, and modify no host. Leftovers of an earlier attempt are
//! removed.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::neighbour::Neighbour;
use crate::support::{Demo, eventually};

const LIMIT: Duration = Duration::from_secs(60);

const EXAMPLE: &str = include_str!("../../../../../examples/three-node.yaml");
const ALL: [&str; 4] = ["node1", "node2", "node3", "node4"];

/// The metadata of the files, and the state of the units.
fn state_of(demo: &Demo, host: &str) -> String {
    let files =
        "find /etc /var/lib/quorate/manifest.json /var/lib/quorate/state.json -printf '%p %i %T@ %m %u\\n' | sort";
    let units = "systemctl show -p Id,InvocationID,ActiveState,UnitFileState mariadb etcd haproxy nginx keepalived \
                 quorate-agent";
    demo.sh(host, &format!("{files}; {units}"))
}

fn state_of_all(demo: &Demo) -> [String; 4] {
    ALL.map(|host| state_of(demo, host))
}

/// An unmanaged server on a future member is left unchanged, and can still restart.
fn an_unmanaged_database_server_is_refused(demo: &Demo) {
    demo.sh("node2", "systemctl start mariadb && mariadb -e 'CREATE DATABASE shop'");
    // A relocated data directory, and a second server that reads the same option files.
    let moved = "/etc/mysql/mariadb.conf.d/60-moved.cnf";
    demo.sh("node1", &format!("printf '[mysqld]\\ndatadir = /data/mysql\\n' > {moved}"));
    let neighbour = Neighbour::start(demo, "node3", "--defaults-extra-file");
    let before = state_of_all(demo);
    for args in [&["check", "--hosts"][..], &["plan"], &["apply", "--yes"]] {
        let refused = demo.run(args).expect(1);
        let output = format!("{}{}", refused.stdout, refused.stderr);
        for (host, expected) in
            [("node1", moved.into()), ("node2", "shop".into()), ("node3", msg!("note-preflight-server-shares-files"))]
        {
            assert!(output.lines().any(|line| line.contains(host) && line.says(&expected)), "{args:?}: {output}");
        }
    }
    assert_eq!(state_of_all(demo), before);
    neighbour.assert_unchanged(demo);
    // Now it has its own option file, but uses a port that the cluster needs.
    demo.sh(
        "node3",
        "sed -i s/-extra-file/-file/ /etc/systemd/system/shop-db.service; sed -i s/3310/3307/ /srv/shop.cnf",
    );
    demo.sh("node3", "systemctl daemon-reload && systemctl restart shop-db");
    let refused = demo.run(&["apply", "--yes"]).expect(1).stderr;
    assert!(
        refused.says(msg!("note-preflight-port-taken", port = 3307, process = "mariadbd[*"))
            && !refused.says(msg!("note-preflight-server-shares-files")),
        "{refused}"
    );
    neighbour.remove(demo);
    demo.sh("node1", &format!("rm {moved}"));
    demo.sh("node2", "systemctl restart mariadb && mariadb -e 'DROP DATABASE shop' && systemctl stop mariadb");
}

/// Simulates an older version's incomplete change of the database mode: that mode's settings, and a unit that waits for
/// the agent to start it.
fn leave_partial_mode_change(demo: &Demo, host: &str) {
    let settings = "/etc/mysql/mariadb.conf.d/90-quorate-replication.cnf";
    let unit = "/etc/systemd/system/mariadb.service.d/quorate.conf";
    demo.sh(
        host,
        &format!(
            "printf '[mariadbd]\\nport = 1\\n' > {settings}
             printf '[Unit]\\nConditionPathExists=/run/quorate/mariadb-role.env\\n' > {unit}
             python3 -c \"
import json
path = '/var/lib/quorate/manifest.json'
manifest = json.load(open(path))
manifest['entries'].append({{'key': 'file:{settings}', 'before': 'nothing', 'left': None}})
json.dump(manifest, open(path, 'w'))\""
        ),
    );
}

#[test]
fn unsupported_changes_are_refused_without_touching_a_host() {
    // A host without data, whose removal from the file might seem harmless.
    let fourth_host =
        "    - { name: node4, address: 10.88.0.14, roles: [gateway], failureDomain: { rack: a } }\n\n  endpoints:\n";
    let example = EXAMPLE.replacen("\n  endpoints:\n", fourth_host, 1);
    let mut demo = Demo::with("e2e-whole", &example, ALL.len());
    an_unmanaged_database_server_is_refused(&demo);
    demo.apply().expect(0);

    let file = std::fs::read_to_string(demo.file()).unwrap();
    let before = state_of_all(&demo);
    let node4_line = file.lines().find(|l| l.contains("name: node4")).unwrap();
    let third = format!("{}13", demo.prefix());
    let cases = [
        ("another mode", file.replace("galera: {}", "replication: {}"), "galera".into()),
        ("a host that left", file.replace(node4_line, ""), "node4".into()),
        ("a host with another name", file.replace("name: node3", "name: omega"), "node3".into()),
        (
            "a host in another's place",
            file.replace("name: node3", "name: node5")
                .replace(&third, &format!("{}14", demo.prefix()))
                .replace(node4_line, ""),
            "node3".into(),
        ),
        (
            "an address that somebody has",
            file.replace(&demo.database_vip(), &demo.lab.operator().to_string()),
            msg!("note-preflight-vip-taken"),
        ),
        ("a member that moved", file.replace(&third, &format!("{}33", demo.prefix())), "node3".into()),
    ];
    for (case, text, expected) in cases {
        assert_ne!(text, file, "{case}");
        std::fs::write(demo.file(), text).unwrap();
        for args in [&["plan"][..], &["apply", "--yes"]] {
            let refused = demo.run(args).expect(1);
            assert!(refused.stderr.says(&expected), "{case}, {args:?}: {}", refused.stderr);
        }
        // On a busy machine, a probe may time out.
        let mut stderr = String::new();
        eventually("the running cluster is healthy", LIMIT, || {
            let status = demo.run(&["status"]);
            stderr = status.stderr;
            status.code == 0
        });
        assert!(stderr.says(msg!("note-file-differs")), "{case}: {stderr}");
        assert_eq!(state_of_all(&demo), before, "{case}");
    }

    // A stateless role can be removed, together with its services.
    std::fs::write(
        demo.file(),
        file.replace("13, roles: [control, gateway, database]", "13, roles: [control, database]"),
    )
    .unwrap();
    demo.apply().expect(0);
    assert_eq!(
        demo.try_sh("node3", "systemctl is-active nginx; test -e /etc/nginx/conf.d/quorate.conf").1,
        "inactive\n"
    );
    assert_eq!(demo.holders(&ALL, &demo.platform_vip()).len(), 1);
    demo.assert_converged();

    leave_partial_mode_change(&demo, "node1");
    demo.apply().expect(0);
    assert_eq!(demo.try_sh("node1", "ls /etc/mysql/mariadb.conf.d/ | grep replication").1, "");
    demo.lab.kill_all(&ALL).unwrap();
    for host in ALL {
        demo.lab.start(host).unwrap();
    }
    eventually("all hosts are back", Duration::from_secs(90), || demo.status().code == 0);
    demo.assert_converged();
}
