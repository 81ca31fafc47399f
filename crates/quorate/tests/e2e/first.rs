//! What the first program has deployed and backed up is taken over. That program is built for a proof (`scripts/first`);
//! `planner/tests/whole.rs` does without, by what it left on its hosts.

use std::time::Duration;

use crate::cases::cases;
use crate::support::{Demo, HOSTS, untouched};
use crate::writer::Writer;

const GALERA: &str = include_str!("../../../../examples/three-node.yaml");
const REPLICATION: &str = include_str!("../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(60);

#[test]
fn its_cluster_and_its_backups_are_taken_over() {
    let first = std::env::var_os("QUORATE_FIRST").expect("QUORATE_FIRST names what scripts/first prints");
    for example in cases([GALERA, REPLICATION], 1) {
        let mut demo = Demo::of_options(example, untouched("e2e-first", HOSTS.len()));
        demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:");
        demo.sh("node3", "mkdir /mnt/backup");
        let present = demo.use_program(first.clone().into());
        demo.apply().expect(0);
        let writer = Writer::start(&demo);
        writer.write(50, LIMIT);
        demo.run(&["db", "backup"]).expect(0);
        let running = |demo: &Demo, unit: &str| HOSTS.map(|host| demo.invocation(host, unit));
        let units = ["etcd", "mariadb", "haproxy", "keepalived", "nginx"];
        let before = units.map(|unit| running(&demo, unit));

        demo.use_program(present);
        let plan = demo.run(&["plan", "--json"]).expect(0).json();
        println!("{}", demo.run(&["plan", "--details"]).stdout);
        demo.apply().expect(0);
        let changes = plan["steps"].as_array().unwrap().iter().flat_map(|step| step["changes"].as_array().unwrap());
        let announced: Vec<_> =
            changes.filter(|c| c["kind"] == "restart").map(|c| c["key"].as_str().unwrap()).collect();
        for (unit, before) in units.into_iter().zip(before) {
            let named = announced.iter().any(|key| key.contains(unit));
            assert!(named || running(&demo, unit) == before, "{unit} restarted, and the plan has {announced:?}");
        }
        assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
        writer.write(20, LIMIT);
        let written = writer.stop();
        assert!(written.longest_gap < Duration::from_secs(10), "{:?}", written.longest_gap);
        demo.run(&["db", "restore", "latest", "--schema", "platform", "--as", "former", "--yes"]).expect(0);
        demo.wait_for_recovery("all is healthy");
        for host in HOSTS {
            written.assert_on(&demo, host);
            assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT COUNT(*) >= 50 FROM former.written'"), "1\n");
        }
    }
}
