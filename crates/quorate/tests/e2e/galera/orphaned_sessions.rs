//! The sessions that a failed load balancer leaves on the writer.

use std::time::Duration;

use lab::Cut;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);

#[test]
fn the_sessions_of_an_unreachable_peer_are_closed_and_release_their_locks() {
    let mut demo = Demo::deployed("e2e-galera-orphans");
    let writer = demo.galera_writer();
    let peer = HOSTS.into_iter().find(|host| *host != writer).unwrap();
    demo.sh(&writer, "mariadb platform -e 'CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)'");
    let (password, statements) = (demo.password("platform"), "BEGIN; SELECT * FROM t FOR UPDATE; DO SLEEP(600)");
    let client = format!("mariadb -h {writer} -P {} -u platform platform", components::server::PORT);
    demo.sh(peer, &format!("systemd-run -q -E MYSQL_PWD='{password}' {client} -e '{statements}'"));
    let is_locked = |demo: &Demo| {
        let output = demo.try_sh(&writer, "mariadb platform -e 'SELECT * FROM t FOR UPDATE NOWAIT' 2>&1").1;
        output.contains("ERROR 1205")
    };
    eventually("the peer holds the lock", LIMIT, || is_locked(&demo));

    demo.lab.cut(Cut::Host(peer.to_owned())).unwrap();
    eventually("the lock is released", LIMIT, || !is_locked(&demo));
    demo.lab.heal().unwrap();
    // TCP keepalive would release the lock too, but later and without this event.
    eventually("the repair is recorded", LIMIT, || {
        demo.run(&["history"]).stdout.says(msg!("note-history-orphans-closed"))
    });
}
