//! An emulated host that enforces Debian's SELinux policy.

use std::collections::BTreeMap;
use std::time::Duration;

use lab::Profile;

use crate::image::image;
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually};

const EXAMPLE: &str = include_str!("../../../../../../examples/single.yaml");
const HOST: &str = "node1";
const LIMIT: Duration = Duration::from_secs(420);
const POLICY: &str = "cd /etc/selinux/default; getenforce; getsebool -a | sha256sum; sha256sum policy/*; \
                      cat contexts/files/file_contexts.subs; true";

/// One line of the journal for each combination of source, target and class that was denied in this boot.
fn denials(demo: &Demo) -> BTreeMap<String, String> {
    let journal = demo.sh(HOST, "journalctl -b -o cat | grep -E 'avc: +denied' || true");
    let kind = |line: &str| line.split_once("scontext=").map_or(line, |(_, kind)| kind).trim().to_owned();
    journal.lines().map(|line| (kind(line), line.to_owned())).collect()
}

/// `baseline` has the denials from before the deployment.
fn assert_healthy(demo: &Demo, baseline: &BTreeMap<String, String>) {
    eventually("the cluster is healthy", LIMIT, || demo.run(&["status"]).code == 0);
    assert!(demo.run(&["status"]).stdout.says(msg!("note-status-engines-verified", hosts = "node1*")));
    assert_eq!(demo.sh(HOST, "getenforce"), "Enforcing\n");
    for unit in ["quorate-agent", "quorate-time", "etcd", "mariadb", "nginx", "keepalived"] {
        let domain = format!("cut -d: -f3 /proc/$(systemctl show -p MainPID --value {unit})/attr/current");
        assert_eq!(demo.sh(HOST, &domain), "initrc_t\n", "{unit}");
    }
    let new: Vec<_> = denials(demo).into_iter().filter(|(kind, _)| !baseline.contains_key(kind)).collect();
    assert!(new.is_empty(), "{new:#?}");
}

#[test]
fn a_selinux_enforcing_host_is_healthy_after_apply_relabel_and_reboot() {
    let image = image().display().to_string();
    let mut demo = Demo::with_profile(Profile::Selinux, "e2e-selinux", EXAMPLE, 1);
    demo.edit("  networks:\n", "  time: {}\n  networks:\n");
    let hosts_label = "stat -c %C /etc/hosts";
    let (policy, label, baseline) = (demo.sh(HOST, POLICY), demo.sh(HOST, hosts_label), denials(&demo));

    demo.run(&["apply", "--yes", "--engines", &image]).expect(0);
    assert_healthy(&demo, &baseline);
    assert_eq!(demo.sh(HOST, hosts_label), label);

    demo.sh(HOST, "restorecon -RFx /etc /var/lib /var/log /usr/local /opt && sync");
    demo.lab.kill(HOST).unwrap();
    demo.lab.start(HOST).unwrap();
    assert_healthy(&demo, &baseline);
    demo.assert_plan_is_empty();

    demo.run(&["destroy", "--yes", "solo"]).expect(0);
    assert_eq!(demo.sh(HOST, POLICY), policy);
}
