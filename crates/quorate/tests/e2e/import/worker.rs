//! The worker's unit, from its installation until `destroy`.

use std::process::Command;

use super::LIMIT;
use super::cluster::Cluster;
use super::source::{ROOT_PASSWORD, Source};
use crate::support::sql_server::Engine;
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const UNIT: &str = "quorate-import";

#[test]
fn the_worker_causes_no_drift_leaks_no_password_and_is_removed_by_destroy() {
    let demo = Demo::deployed("e2e-import-worker");
    let writer = demo.galera_writer();
    let mut cluster = Cluster::new(demo, &writer);
    let source = Source::start(Engine::MariaDb, cluster.demo.lab.operator());
    cluster.import_until_following(&source.origin(), &[]);

    let invocations = |demo: &Demo| HOSTS.map(|host| demo.invocation(host, UNIT));
    let first = invocations(&cluster.demo);
    cluster.import_until_following(&source.origin(), &[]);
    assert_eq!(invocations(&cluster.demo), first);
    assert_eq!(cluster.demo.sh(&writer, "stat -c '%U %a' /var/lib/quorate/import.json").trim(), "root 600");
    cluster.demo.assert_converged();

    let entries = cluster.demo.run(&["logs", UNIT]).expect(0).stdout;
    assert!(entries.contains("Following"), "{entries}");
    let bundle = cluster.demo.directory().join("bundle.tar.gz");
    cluster.demo.run(&["support-bundle", "--output", bundle.to_str().unwrap()]).expect(0);
    let files = CommandOutput::from(Command::new("tar").arg("-xzOf").arg(&bundle).output().unwrap()).expect(0).stdout;
    assert!(files.contains("quorate-import.service") && !files.contains(ROOT_PASSWORD));

    let standby = HOSTS.into_iter().find(|host| *host != writer).unwrap();
    let is_active = |demo: &Demo, host: &str| demo.try_sh(host, &format!("systemctl is-active {UNIT}")).0 == 0;
    let killed = cluster.demo.invocation(&writer, UNIT);
    cluster.demo.sh(&writer, &format!("systemctl kill -s KILL {UNIT}"));
    cluster.demo.lab.kill(standby).unwrap();
    cluster.demo.lab.start(standby).unwrap();
    eventually("the workers run again", LIMIT, || {
        cluster.demo.invocation(&writer, UNIT) != killed && HOSTS.iter().all(|host| is_active(&cluster.demo, host))
    });
    cluster.demo.wait_for_recovery("the member has rejoined");

    cluster.demo.run(&["destroy", "--yes", "demo"]).expect(0);
    for host in HOSTS {
        let find_leftovers =
            "find /etc/systemd /run/systemd/units /var/lib -name 'quorate-import*' -o -name import.json";
        assert_eq!(
            (cluster.demo.try_sh(host, find_leftovers).1.as_str(), is_active(&cluster.demo, host)),
            ("", false),
            "{host}"
        );
    }
}
