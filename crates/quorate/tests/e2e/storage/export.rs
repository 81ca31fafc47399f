//! The cluster's NFS export: only allowed clients can mount it, and their files and locks survive a failover.
//!
//! The kernel's client needs an emulated host, so that test runs only in `make proof`.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::storage::singleton::{FILE, with_bricks};
use crate::support::{Demo, eventually};

const EXPORT: &str = "    export: { vip: 10.88.0.106 }\n";
const LIMIT: Duration = Duration::from_secs(120);

fn deployed(demo: Demo) -> Demo {
    ["node1", "node2"].into_iter().for_each(|host| demo.install(host, &["nfs-ganesha-gluster"]));
    // As if Quorate had installed the package.
    ["node1", "node2"].into_iter().for_each(|host| drop(demo.sh(host, "systemctl stop nfs-ganesha")));
    demo.apply().expect(0);
    demo
}

#[test]
fn the_nfs_export_admits_only_its_clients_and_fails_over_with_their_files() {
    let mut demo = deployed(with_bricks("e2e-export", &format!("{FILE}{EXPORT}")));
    demo.assert_plan_is_empty();
    ["node3", "node4"].into_iter().for_each(|host| demo.install(host, &["libnfs-utils"]));
    let url = format!("'nfs://{}106//word?version=4'", demo.prefix());
    let read = format!("timeout 10 nfs-cat {url}");
    demo.sh("node3", &format!("echo kept > /tmp/word; nfs-cp /tmp/word {url}"));
    assert_eq!(demo.sh("node1", "cat /shared/nfs/word"), "kept\n");
    assert_eq!(demo.try_sh("node4", &read).1, "", "RA16-22: a gateway is no client");
    assert_eq!(demo.try_sh("node3", &format!("setpriv --reuid 1000 {}", read.replace("=4", "=4&uid=0"))).1, "");

    let [holder, standby] = demo.active_and_standby("nfs-export");
    let started = demo.invocation(holder, "quorate-service-nfs-export");
    demo.edit("106 }", "106, clients: [control, gateway] }");
    demo.apply().expect(0);
    eventually("the new client reads", LIMIT, || demo.try_sh("node4", &read).1 == "kept\n");
    assert_eq!(
        demo.invocation(holder, "quorate-service-nfs-export"),
        started,
        "a new client must not restart the server"
    );

    demo.lab.kill(holder).unwrap();
    eventually("it has moved", LIMIT, || {
        demo.run(&["status"]).stdout.says(msg!("note-once-runs-on", service = "nfs-export", host = standby))
    });
    demo.lab.start(holder).unwrap();
    eventually("the file is there", LIMIT, || demo.try_sh("node4", &read).1 == "kept\n");
    assert_eq!(demo.active_and_standby("nfs-export"), [standby, holder]);
}

pub mod emulated {
    use lab::Options;

    use super::*;
    use crate::support::options;

    /// Appends numbers to one open, locked file, and prints each number with the longest wait so far.
    pub const WRITER: &str = r#"
import fcntl, os, time
with open("/mnt/log", "w") as file:
    fcntl.lockf(file, fcntl.LOCK_EX)
    number, longest = 0, 0.0
    while not os.path.exists("/tmp/end"):
        begun, number = time.monotonic(), number + 1
        print(number, file=file, flush=True)
        os.fsync(file.fileno())
        longest = max(longest, time.monotonic() - begun)
        print(number, longest, flush=True)
        time.sleep(0.2)
"#;
    pub const LOCK: &str =
        "python3 -c \"import fcntl; fcntl.lockf(open('/mnt/log', 'a'), fcntl.LOCK_EX | fcntl.LOCK_NB)\"";

    #[test]
    fn the_kernel_nfs_client_keeps_its_open_file_and_lock_across_failovers() {
        let file = format!("{FILE}{}", EXPORT.replace("106 }", "106, clients: [10.88.0.15] }"));
        let vms = ["node5".to_owned()].into();
        let demo = Demo::with_options(&file, Options { vms, bare: false, ..options("e2e-export-locks", 5) });
        // A lab with an emulated host has no additional filesystems.
        for host in ["node1", "node2"] {
            demo.sh(host, "mkdir /srv/glusterfs; mount -t tmpfs brick /srv/glusterfs");
        }
        let mut demo = deployed(demo);
        demo.install("node5", &["nfs-common"]);
        demo.sh("node5", &format!("mount -t nfs -o vers=4.1,noatime {}106:/ /mnt", demo.prefix()));
        demo.lab.exec_with_stdin("node5", &["sh", "-c", "cat > /srv/writer.py"], WRITER.as_bytes()).unwrap();
        demo.sh("node5", "touch /tmp/log; systemd-run --quiet --unit writer -p StandardOutput=append:/tmp/log python3 /srv/writer.py");
        let assert_writes_continue = |demo: &Demo| {
            let written = || demo.sh("node5", "systemctl is-active --quiet writer && cat /tmp/log").lines().count();
            let before = written();
            eventually("it writes", LIMIT, || written() > before + 5);
            assert!(demo.try_sh("node5", &format!("{LOCK} 2>&1")).1.contains("BlockingIOError"));
            println!("{}", demo.sh("node5", "! dmesg | grep -i 'lost.*locks' && tail -1 /tmp/log"));
        };
        assert_writes_continue(&demo);

        let [holder, _] = demo.active_and_standby("nfs-export");
        demo.run(&["node", "drain", holder]).expect(0);
        assert_writes_continue(&demo);
        demo.run(&["node", "undrain", holder]).expect(0);
        let [holder, _] = demo.active_and_standby("nfs-export");
        demo.lab.kill(holder).unwrap();
        assert_writes_continue(&demo);

        demo.sh("node5", "touch /tmp/end; while systemctl is-active --quiet writer; do sleep 1; done");
        assert_eq!(demo.sh("node3", "cat /shared/nfs/log"), demo.sh("node5", "cut -d ' ' -f 1 /tmp/log"));
    }
}
