//! An emulated aarch64 host in a cluster with two x86-64 hosts.

use std::fs;
use std::time::Duration;

use crate::image::{arm_image, image, sql};
use crate::messages::{Says, msg};
use crate::support::{Demo, ETCDCTL, eventually};

const CLUSTER: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: mixed }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database] }
    - { name: node3, address: 10.88.0.13, roles: [control, database] }
  endpoints:
    - { name: platform, vip: 10.88.0.100 }
    - { name: database, vip: 10.88.0.101 }
  database:
    replication: {}
    schemas: [{ name: platform }]
";
const ARM: &str = "node4";
const LIMIT: Duration = Duration::from_secs(300);
/// Its values would show a difference in the signedness of `char` or in floating point.
const TABLE: &str =
    "CREATE TABLE platform.t (id INT PRIMARY KEY, n TINYINT, d DOUBLE, s VARCHAR(9) CHARSET utf8mb4, KEY (s))";

fn insert(demo: &Demo, host: &str, id: u32) {
    sql(demo, host, &format!("INSERT INTO platform.t VALUES ({id}, -128, 0.1e0 + 0.2e0, UNHEX('E9AB98'))"));
}

fn wait_for_rows(demo: &Demo, host: &str, schema: &str, count: u32) {
    let expected: String = (1..=count).map(|id| format!("{id}\t-128\t0.30000000000000004\tE9AB98\n")).collect();
    let query = format!("SELECT id, n, d, HEX(s) FROM {schema}.t ORDER BY id");
    eventually(&format!("{host} has {count} rows in {schema}"), LIMIT, || sql(demo, host, &query) == expected);
}

fn wait_until_healthy(demo: &Demo) {
    eventually("the cluster is healthy", LIMIT, || demo.status().code == 0);
}

fn make_primary(demo: &Demo, host: &str) {
    demo.run(&["db", "switchover", "--to", host]).expect(0);
    assert_eq!(sql(demo, host, "SELECT @@read_only"), "0\n", "{host}");
}

/// etcd needs an odd number of members, so the ARM host replaces a third x86-64 host.
fn join_arm_host(demo: &Demo) {
    demo.run(&["apply", "--yes", "--engines", image().to_str().unwrap()]).expect(0);
    let writable = ["node1", "node2", "node3"].into_iter().find(|host| sql(demo, host, "SELECT @@read_only") == "0\n");
    sql(demo, writable.unwrap(), TABLE);
    insert(demo, writable.unwrap(), 1);

    let successor = format!("{ARM}={}", demo.address(ARM));
    let replace = ["node", "replace", "node3", &successor, "--keep-authorities", "--yes"];
    let no_image = msg!("note-engines-no-architecture", hosts = ARM, architecture = "aarch64");
    let refused = demo.run(&replace).expect(1).stderr;
    assert!(refused.says(&no_image), "{refused}");
    demo.sh("node3", "systemctl is-active etcd mariadb");
    demo.sh(ARM, "test $(uname -m) = aarch64 && test ! -e /etc/quorate && test ! -e /opt/quorate");

    // With dm-verity, the emulator would hash the whole image, and then every block that an engine reads.
    demo.sh(ARM, "ln -s /dev/null /etc/systemd/system/quorate-engines@.service");
    let arm_image = arm_image();
    let replace = [&replace[..], &["--engines", arm_image.to_str().unwrap()]].concat();
    demo.run(&replace).expect(0);
    wait_until_healthy(demo);
    wait_for_rows(demo, ARM, "platform", 1);
    assert_eq!(sql(demo, ARM, "SELECT @@version_compile_machine"), "aarch64\n");
    let members = demo.sh(ARM, &format!("PATH=/opt/quorate/bin:$PATH {ETCDCTL} member list"));
    assert_eq!(members.matches(", started, ").count(), 3, "{members}");
    assert!(members.contains(ARM), "{members}");
}

#[test]
fn an_arm_host_joins_becomes_primary_and_its_backup_restores_on_x86() {
    let demo = Demo::with_arm_host("e2e-mixed", CLUSTER, 4, ARM);
    join_arm_host(&demo);

    // From here on, the operator has neither the image files nor the first operator's state.
    fs::remove_dir_all(demo.state()).unwrap();
    demo.assert_plan_is_empty();
    let status = demo.status().stdout;
    for architecture in ["x86_64", "aarch64"] {
        assert!(status.says(msg!("note-status-engines-of", architecture = architecture)), "{status}");
    }

    make_primary(&demo, ARM);
    insert(&demo, ARM, 2);
    wait_for_rows(&demo, "node1", "platform", 2);
    // A backup leaves the emulator no time to renew the primary's lease.
    make_primary(&demo, "node1");

    demo.sh(ARM, "mkdir /mnt/backup");
    demo.add_backups("schemas:", "backup: { to: { directory: { path: /mnt/backup, host: node4 } } }\n    schemas:");
    demo.run(&["apply", "--yes"]).expect(0);
    let created = demo.run(&["db", "backup"]).expect(0).stdout;
    assert!(created.contains("Z-node4"), "{created}");

    // A backup is restored on the host that stores it.
    let archive = demo.sh(ARM, "tar -C /mnt -c backup | base64");
    let unpack = ["sh", "-c", "base64 -d | tar -C /mnt -x"];
    demo.lab.exec_with_stdin("node1", &unpack, archive.as_bytes()).unwrap();
    demo.edit("host: node4", "host: node1");
    wait_until_healthy(&demo);
    demo.run(&["apply", "--yes"]).expect(0);
    demo.run(&["db", "restore", "latest", "--schema", "platform", "--as", "restored", "--yes"]).expect(0);
    assert_eq!(sql(&demo, "node1", "SELECT CONCAT(@@version_compile_machine, @@read_only + 0)"), "x86_640\n");
    wait_for_rows(&demo, "node1", "restored", 2);
    wait_for_rows(&demo, ARM, "restored", 2);
}

#[test]
fn an_arm_host_joins_galera_by_state_transfer() {
    let demo = Demo::with_arm_host("e2e-mixed-galera", &CLUSTER.replace("replication: {}", "galera: {}"), 4, ARM);
    join_arm_host(&demo);
    insert(&demo, ARM, 2);
    wait_for_rows(&demo, "node1", "platform", 2);
    demo.assert_plan_is_empty();
}
