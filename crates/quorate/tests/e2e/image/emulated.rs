//! A bare host with its own kernel mounts the image with dm-verity.

mod mixed;

use std::time::Duration;

use lab::Options;

use super::image;
use crate::bootstrap::assert_output;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually, untouched};

const EXAMPLE: &str = include_str!("../../../../../examples/single.yaml");
const HOST: &str = "node1";
const LIMIT: Duration = Duration::from_secs(240);
const UNUSED_BINARY: &str = "/opt/quorate/engines/current/usr/bin/docker-registry";
/// Corrupts one byte of `UNUSED_BINARY` on disk.
const CORRUPT_BINARY: &str = "data=$(echo /opt/quorate/engines/*.verity/data); \
    at=$(grep -abo -m1 'registry/storage/driver/filesystem' $data | head -n 1 | cut -d: -f1); \
    printf X | dd of=$data bs=1 seek=$at conv=notrunc,fsync && echo 3 > /proc/sys/vm/drop_caches";

fn assert_verified(demo: &Demo) {
    eventually("all is healthy", LIMIT, || demo.run(&["status"]).code == 0);
    assert!(demo.run(&["status"]).stdout.says(msg!("note-status-engines-verified", hosts = "node1*")));
    demo.sh(HOST, &format!("cat {UNUSED_BINARY} > /dev/null && ! touch {UNUSED_BINARY}"));
    for unit in ["etcd", "mariadb", "nginx", "keepalived"] {
        demo.sh(
            HOST,
            &format!("grep '^/dev/mapper/quorate.* /usr ' /proc/$(systemctl show -p MainPID --value {unit})/mounts"),
        );
    }
}

#[test]
fn dm_verity_rejects_a_corrupted_image_block() {
    let options = Options { bare: true, vms: vec![HOST.to_owned()], ..untouched("e2e-verity", 1) };
    let mut demo = Demo::with_options(EXAMPLE, options);
    let image = image().display().to_string();
    demo.run(&["apply", "--yes", "--engines", &image]).expect(0);
    demo.assert_plan_is_empty();
    demo.lab.kill(HOST).unwrap();
    demo.lab.start(HOST).unwrap();
    assert_verified(&demo);

    demo.sh(HOST, CORRUPT_BINARY);
    assert!(demo.try_sh(HOST, &format!("cat {UNUSED_BINARY} 2>&1 > /dev/null")).1.contains("Input/output error"));
    assert_output(demo.run(&["status"]), 3, msg!("note-status-engines-unusable", hosts = "node1*"));
    assert_output(demo.run(&["apply", "--yes"]), 1, msg!("note-engines-missing"));
    let invocation = demo.invocation(HOST, "mariadb");
    demo.run(&["apply", "--yes", "--engines", &image]).expect(0);
    assert_eq!(demo.invocation(HOST, "mariadb"), invocation, "what runs goes on");
    assert_output(demo.run(&["status"]), 3, msg!("note-status-engines-replaced"));
    demo.lab.kill(HOST).unwrap();
    demo.lab.start(HOST).unwrap();
    assert_verified(&demo);

    demo.run(&["destroy", "--yes", "solo"]).expect(0);
    eventually("nothing is left", Duration::from_secs(30), || {
        demo.try_sh(HOST, "losetup; ls -d /opt/quorate /sys/block/dm-* /etc/systemd/system/quorate-engines*")
            .1
            .is_empty()
    });
}
