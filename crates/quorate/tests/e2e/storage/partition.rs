//! A partition cuts off node1 during one of its own operations, which has reached the arbiter but not node2.

use std::process::Command;

use lab::Cut;

use super::{ALL, BRICK, FILE, LIMIT, fresh};
use crate::everyday::scene::wait;
use crate::support::{Demo, eventually};

const RUN: &str = "systemd-run --quiet --collect";

#[test]
fn a_partition_during_a_write_or_rename_leaves_the_file_usable() {
    let mut demo = fresh("e2e-storage-partition", FILE, ALL.len());
    demo.apply().expect(0);

    // An open stream keeps its lock, so the first cut interrupts a write and not a lock request.
    demo.sh("node1", &format!("{RUN} dd if=/dev/zero of=/grdata/log bs=512 count=1000000 oflag=sync"));
    eventually("the stream has begun", LIMIT, || demo.try_sh("node2", &format!("test -s {BRICK}/log")).0 == 0);
    demo.lab.cut(Cut::Between(vec!["node1".into()], vec!["node2".into()])).unwrap();
    isolate_and_rejoin(&mut demo, "log", "log", "true");

    demo.sh("node1", "cd /grdata && mkdir -p folder/before && touch folder/old folder/deleted");
    let init = demo.lab.status().unwrap().iter().find(|host| host.name == "node2").unwrap().pid.unwrap();
    let delay = format!(
        "timeout 8 strace -qf -o /dev/null -e trace=/^rename -e inject=/^rename:delay_enter=4s \
         -p $(pgrep --ns {init} --nslist pid -f 'glusterfsd --no-daemon')"
    );
    let mut delay = Command::new("sh").args(["-c", &delay]).spawn().unwrap();
    wait(2);
    demo.sh("node1", &format!("{RUN} mv /grdata/folder/old /grdata/folder/new"));
    eventually("the arbiter has the name", LIMIT, || {
        demo.try_sh("node3", &format!("test -e {BRICK}/folder/new")).0 == 0
    });
    isolate_and_rejoin(&mut demo, "folder", "folder/file", "cd folder && rm deleted && mv before after");
    for host in ["node1", "node2"] {
        assert_eq!(demo.sh(host, &format!("ls {BRICK}/folder | xargs")), "after file new\n", "{host}");
    }
    delay.wait().unwrap();
}

/// The majority writes `file` and runs `changes` during the partition, and can read the file at any time afterwards.
fn isolate_and_rejoin(demo: &mut Demo, blamed: &str, file: &str, changes: &str) {
    demo.lab.cut(Cut::Host("node1".into())).unwrap();
    let blame = format!("os.getxattr('{BRICK}/{blamed}', 'trusted.afr.shared-client-1')");
    eventually("node1 blames node2", LIMIT, || {
        demo.try_sh("node1", &format!("python3 -c \"import os; assert any({blame})\"")).0 == 0
    });
    demo.sh("node4", &format!("cd /grdata && echo acknowledged > {file} && sync {file} && {changes}"));
    wait(3);
    demo.lab.heal().unwrap();
    let read =
        format!("for i in $(seq 80); do dd if=/grdata/{file} iflag=direct bs=1M status=none 2>&1; sleep 0.1; done");
    assert_eq!(demo.sh("node4", &format!("{read} | uniq")), "acknowledged\n");
    demo.await_healed(["node1", "node2"]);
}
