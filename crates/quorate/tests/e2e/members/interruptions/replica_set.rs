//! Adding a replica set to the shared storage.

use std::time::{Duration, Instant};

use serde_json::json;

use crate::drills::assert_as_predicted;
use crate::messages::{Says, msg};
use crate::storage::{ALL, BRICK, FILE, FileClients, SERVICE, fresh};
use crate::support::cases::cases;
use crate::support::{Demo, eventually};

const LIMIT: Duration = Duration::from_secs(60);
const CHECKSUMS: &str =
    "cd /grdata && find old -type f | sort | xargs sha256sum; stat -c '%n %a %u:%g' . $(find old busy -type d | sort)";

#[test]
fn adding_a_replica_set_keeps_all_files_visible_on_every_host() {
    cases([false, true], 1).into_iter().for_each(grows);
}

fn grows(is_interrupted: bool) {
    let mut demo = fresh("e2e-growth", &(FILE.replace(", arbiters: [node3]", "") + SERVICE), 6);
    demo.edit("cat /grdata/note", "ls /grdata");
    demo.apply().expect(0);
    demo.sh("node4", "for d in $(seq 8); do mkdir -p /grdata/old/$d/in; for f in $(seq 8); do head -c 9000 /dev/urandom > /grdata/old/$d/in/$f; done; done");
    demo.sh("node4", "cd /grdata; mkdir busy; chown 1000:50 . old/[1-4]; chmod 2775 . old/[3-6]");
    // Looks up directories continuously, from the start of each mount.
    let lookup_loop = "systemd-run -q sh -c 'while sleep 0.1; do mkdir -p /grdata/busy /grdata/old/5/in; done'";
    ["node1", "node4"].into_iter().for_each(|host| drop(demo.sh(host, lookup_loop)));
    let (sums, first) = (demo.sh("node4", CHECKSUMS), std::fs::read_to_string(demo.file()).unwrap());

    let both = ["node5", "node6"].map(|host| format!("{host}={}", demo.address(host)));
    assert_ne!(demo.run(&["node", "add", &both[0], "--roles", "storage"]).code, 0, "one host is no replica set");
    let output = demo.run(&["node", "add", &both.join(","), "--roles", "storage"]).stdout;
    assert!(output.says(msg!("note-plan-growth", sets = 2)) && !output.says(msg!("plan-summary")), "{output}");
    demo.run(&["apply", "--yes", "--only", "node1"]);
    demo.sh("node1", "findmnt /grdata");
    if is_interrupted {
        interrupt_growth(&mut demo);
    }
    // The service's new version needs the mount, so `apply` must not wait for it while the volume is unmounted.
    demo.edit("ls /grdata", "ls -a /grdata");
    let started = Instant::now();
    demo.apply().expect(0);
    assert!(started.elapsed() < 2 * LIMIT);
    demo.assert_plan_is_empty();
    assert_eq!(demo.storage_health(), (json!("healthy"), json!(1)));
    for host in ["node1", "node4", "node6", "node1", "node4", "node6"] {
        std::thread::sleep(Duration::from_millis(400));
        assert_eq!(demo.sh(host, CHECKSUMS), sums, "{host}");
    }

    let file_count =
        |host: &str, path: &str| demo.sh(host, &format!("find {BRICK}/{path} -type f -size +0")).lines().count();
    let write = |path: &str| {
        demo.sh(
            "node3",
            &format!("mkdir -p /grdata/{path}; for f in $(seq 40); do echo $f > /grdata/{path}/new$f; done"),
        )
    };
    write("new");
    let (in_old_set, in_new_set) = (file_count("node1", "new"), file_count("node5", "new"));
    assert!(in_old_set > 0 && in_new_set > 0 && in_old_set + in_new_set == 40, "{in_old_set} and {in_new_set}");
    demo.sh("node5", "mv /grdata/old/1 /grdata/new/moved; rm -r /grdata/old/2");
    eventually("others see that", LIMIT, || demo.sh("node2", "cd /grdata; ls old new/moved/in | wc -w") == "16\n");
    // New files in an old directory go to the new replica set when the old set is nearly full.
    let fill = "cd /srv/glusterfs; fallocate -l $(( $(df -B1 --output=avail . | tail -1) - 50000000 )) full";
    ["node1", "node2"].into_iter().for_each(|host| drop(demo.sh(host, fill)));
    // A client queries the bricks' free space once per second, while it creates a file.
    eventually("it has seen that they are full", LIMIT, || {
        demo.sh("node3", "echo 1 > $(mktemp -p /grdata/old/4)");
        file_count("node5", "old/4") > 0
    });
    write("old/3");
    assert_eq!(file_count("node5", "old/3"), 40);
    assert_eq!(demo.sh("node6", "cat /grdata/old/3/new* | wc -l"), "40\n");
    ["node1", "node2"].into_iter().for_each(|host| drop(demo.sh(host, "rm /srv/glusterfs/full")));

    // Loses one host of each replica set.
    let clients = FileClients::start(&demo, "grown", &ALL[1..]);
    demo.lab.kill_all(&["node1", "node5"]).unwrap();
    clients.await_writes(&demo, "");
    demo.lab.start_all(&["node1", "node5"]).unwrap();
    clients.stop(&demo, "");
    demo.await_healed(["node1", "node2"]);
    demo.await_healed(["node5", "node6"]);

    let both = ["--fault", "stop glusterfs node5 + stop glusterfs node6", "--expect-loss"];
    assert_as_predicted(&demo.drill_for("8", &both), 1);

    assert_ne!(demo.run(&["node", "remove", "node5,node6", "--yes"]).code, 0);
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    std::fs::write(demo.file(), first).unwrap();
    demo.assert_apply_refused("brick 1 of 6");
}

/// One host still has the old mount after the others have unmounted, and is then lost.
fn interrupt_growth(demo: &mut Demo) {
    demo.lab.kill("node3").unwrap();
    let output = demo.apply();
    assert!((output.stdout + &output.stderr).says(msg!("note-growth-needs-all")));
    demo.sh("node1", "findmnt /grdata");
    demo.lab.start("node3").unwrap();
    let block_unmount = "mkdir /run/systemd/system/quorate-mount.service.d; \
        printf '[Unit]\\nRefuseManualStop=yes\\n' > /run/systemd/system/quorate-mount.service.d/stays.conf; systemctl daemon-reload";
    demo.sh("node2", block_unmount);
    assert_ne!(demo.apply().code, 0);
    demo.lab.kill_all(&["node1", "node2"]).unwrap();
    demo.lab.start("node1").unwrap();
    let output = demo.apply();
    assert!((output.stdout + &output.stderr).says(msg!("note-growth-unproved", absent = "*node2")));
    for host in ["node1", "node3", "node4", "node5"] {
        assert_ne!(demo.try_sh(host, "findmnt /grdata").0, 0, "{host}");
    }
    demo.lab.start("node2").unwrap();
}
