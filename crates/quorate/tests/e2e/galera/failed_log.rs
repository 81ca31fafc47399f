//! With backups, Galera depends on the binary log: a member whose log has failed commits without replicating.

use std::time::Duration;

use crate::everyday::client::Client;
use crate::everyday::scene::{LIMIT, Mode, Scene, others};
use crate::support::writer::{Written, connect};
use crate::support::{Demo, HOSTS, eventually};

/// The cause is gone at once, so only the log's own state shows the failure.
fn break_log(scene: &Scene, host: &str) {
    let obstacle = "'/var/lib/mysql/mariadb-bin.~rec~'";
    scene.demo.sh(host, &format!("mkdir {obstacle} && ! mariadb -e 'FLUSH LOCAL BINARY LOGS' && rmdir {obstacle}"));
    let address = scene.demo.address(host);
    eventually("the member rejects clients", Duration::from_secs(5), || {
        let query = |mut session| mysql::prelude::Queryable::query_drop(&mut session, "SELECT 1 FROM items LIMIT 1");
        connect(&address, &scene.password).and_then(query).is_err()
    });
    scene.find_writer(&others(host));
    eventually("status names the log", LIMIT, || scene.demo.status().stdout.contains("galera-binlog-failed"));
}

#[test]
fn a_member_without_its_log_is_fenced_and_a_writer_keeps_its_last_commits() {
    let demo = Demo::fresh("e2e-galera-log");
    demo.add_backups("schemas:", "backup: { to: { directory: { path: /srv/backup } } }\n    schemas:");
    demo.sh("node3", "mkdir /srv/backup");
    demo.apply().expect(0);
    let mut scene = Scene::new(demo, Mode::Galera);
    scene.begin();

    // A rotation must never look like a failure.
    let rotate = "yes 'FLUSH LOCAL BINARY LOGS;' | head -n 300 | mariadb & \
                  yes 'SHOW MASTER STATUS;' | head -n 20000 | mariadb -N | wc -l; wait $!";
    assert_eq!(scene.demo.sh(scene.writer, rotate).trim(), "20000");

    let client = Client::start(&scene);
    break_log(&scene, scene.member);
    // Longer than the writer's lease, which must not depend on the fenced member.
    (0..16).for_each(|_| client.await_writes());
    scene.demo.sh(scene.member, "systemctl restart mariadb");
    scene.await_health();
    let written = Written { acknowledged: client.stop().acknowledged, ..Written::default() };
    HOSTS.iter().for_each(|host| written.assert_on(&scene.demo, host));

    scene.begin();
    let client = Client::start(&scene);
    client.await_writes();
    break_log(&scene, scene.writer);
    client.await_writes();
    scene.cycle_power(&[scene.writer]);
    eventually("the member has rejoined", LIMIT, || scene.try_sql(scene.writer, "SELECT 1 FROM items LIMIT 1"));
    assert!(scene.demo.status().expect(3).stdout.contains("galera-binlog-bypassed"));
    Written { acknowledged: client.stop().acknowledged, ..Written::default() }.assert_on(&scene.demo, scene.writer);

    let resync = "cd /var/lib/mysql && systemctl stop mariadb && rm grastate.dat && systemctl start mariadb";
    scene.demo.sh(scene.writer, &format!("{resync} && ls .quorate-old.sst/*/platform/written.ibd"));
    eventually("the tables are identical", LIMIT, || scene.demo.run(&["db", "verify"]).code == 0);
    scene.await_health();
}
