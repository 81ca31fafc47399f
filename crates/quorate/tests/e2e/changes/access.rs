//! Changes to the SSH login and an application's password on a live cluster.

use std::time::Duration;

use crate::support::writer::{Writer, connect};
use crate::support::{Demo, HOSTS};

const ONLY_ADMIN: &str = "useradd -m -p '*' admin && cp -r /root/.ssh /home/admin && chown -R admin /home/admin && \
    echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin && \
    printf 'Port 2222\\nAllowUsers admin\\n' > /etc/ssh/sshd_config.d/00-admin.conf && systemctl restart ssh";

#[test]
fn changing_the_ssh_login_or_a_database_password_restarts_nothing() {
    let demo = Demo::deployed("e2e-access");
    let running = || HOSTS.map(|host| ["etcd", "mariadb", "quorate-agent"].map(|unit| demo.invocation(host, unit)));
    let (before, writer) = (running(), Writer::start(&demo));
    for host in HOSTS {
        demo.sh(host, ONLY_ADMIN);
    }
    assert_ne!(demo.apply().code, 0, "the old login is disabled");
    demo.edit("    user: root\n", "    user: admin\n    port: 2222\n    sudo: {}\n");
    let done = demo.run(&["apply", "--yes", "--json"]).expect(0).json();
    assert_eq!(done["outcomes"], serde_json::json!({}));
    writer.await_writes(20, Duration::from_secs(20));
    let written = writer.stop();

    let old_password = demo.password("platform");
    demo.run(&["secret", "rotate", "--account", "platform", "--yes"]).expect(0);
    let can_connect = |password: &str| connect(&demo.database_vip(), password).is_ok();
    assert!(can_connect(&demo.password("platform")) && !can_connect(&old_password));
    assert_eq!(running(), before);
    written.assert_on(&demo, "node3");
}
