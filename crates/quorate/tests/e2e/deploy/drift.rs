//! Drift is shown and reverted, and nothing else is touched. `destroy` removes only what Quorate created.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde_json::Value;

use crate::deploy::firewall;
use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const MANUAL_EDIT: &str = "# edited by hand";
const UNITS: [&str; 6] = ["etcd", "mariadb", "quorate-agent", "haproxy", "nginx", "keepalived"];

/// The `host key` of each resource that a plan changes, except units that only restart or reload.
fn planned_resources(plan: &Value) -> BTreeSet<String> {
    let steps = plan["steps"].as_array().unwrap();
    let step_resources = |s: &Value| -> Vec<String> {
        let host = s["host"].as_str().unwrap();
        let changes = s["changes"].as_array().unwrap();
        // A drifted unit has changed aspects. One that only reloads a changed file has none.
        let is_direct_change =
            |c: &&Value| !c["key"].as_str().unwrap().starts_with("unit:") || c["changes"] != Value::Array(vec![]);
        changes.iter().filter(is_direct_change).map(|c| format!("{host} {}", c["key"].as_str().unwrap())).collect()
    };
    steps.iter().flat_map(step_resources).collect()
}

/// The differences that a plan shows for one resource.
fn planned_change<'p>(plan: &'p Value, host: &str, key: &str) -> &'p Value {
    let steps = plan["steps"].as_array().unwrap().iter().filter(|s| s["host"] == host);
    let mut changes = steps.flat_map(|s| s["changes"].as_array().unwrap());
    changes.find(|c| c["key"] == key).unwrap_or_else(|| panic!("{host} {key} is not in {plan:#}"))
}

/// Paths of the files that a host's manifest lists.
fn managed_files(demo: &Demo, host: &str) -> Vec<String> {
    let manifest: Value = serde_json::from_str(&demo.sh(host, "cat /var/lib/quorate/manifest.json")).unwrap();
    let keys = manifest["entries"].as_array().unwrap().iter().map(|e| e["key"].as_str().unwrap());
    keys.filter_map(|k| k.strip_prefix("file:").or_else(|| k.strip_prefix("program:"))).map(str::to_owned).collect()
}

/// The resource key of a managed file. The three files of a certificate are one resource.
fn key_of(path: &str, paths: &[String]) -> String {
    if path == "/usr/local/lib/quorate/quorate" {
        return format!("program:{path}");
    }
    let directory = path.rsplit_once('/').unwrap().0;
    let key = paths.iter().find(|p| p.starts_with(&format!("{directory}/")) && p.ends_with(".key"));
    match key {
        Some(key) if path.ends_with(".crt") || path == key => format!("certificate:{}", key.trim_end_matches(".key")),
        _ => format!("file:{path}"),
    }
}

/// The metadata of each file, and the invocation ID of each unit.
fn fingerprint(demo: &Demo, host: &str) -> BTreeMap<String, String> {
    let script = "find /etc /usr/local /var/lib/quorate/manifest.json /var/lib/quorate/state.json -xdev -type f \
                      -printf '%p %i %m %u:%g %T@ %C@\\n'
                  for u in etcd mariadb quorate-agent haproxy nginx keepalived; do
                      echo unit:$u $(systemctl is-enabled $u) $(systemctl show -p InvocationID --value $u)
                  done";
    let pair = |l: &str| l.split_once(' ').map(|(k, v)| (k.to_owned(), v.to_owned()));
    demo.sh(host, script).lines().filter_map(pair).collect()
}

fn changed_keys(before: &BTreeMap<String, String>, after: &BTreeMap<String, String>) -> BTreeSet<String> {
    let keys = before.keys().chain(after.keys());
    keys.filter(|k| before.get(*k) != after.get(*k)).cloned().collect()
}

fn set<const N: usize>(items: [&str; N]) -> BTreeSet<String> {
    items.map(str::to_owned).into()
}

#[test]
fn drift_in_every_kind_of_managed_resource_is_detected_and_reverted() {
    let demo = Demo::deployed("e2e-drift");
    a_cluster_file_change_is_not_drift(&demo);
    edits_to_all_managed_files_are_reverted(&demo);
    other_kinds_of_drift_are_reverted(&demo);
    certificate_drift_is_reverted(&demo);
}

fn a_cluster_file_change_is_not_drift(demo: &Demo) {
    demo.edit("[platform.example.com]", "[platform.example.org]");
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    let changes = plan["steps"].as_array().unwrap().iter().flat_map(|s| s["changes"].as_array().unwrap());
    let drift: Vec<_> = changes.map(|c| c["drift"].as_bool()).collect();
    assert!(!drift.is_empty() && drift.iter().all(|d| *d == Some(false)), "{plan:#}");
    demo.edit("[platform.example.org]", "[platform.example.com]");
}

fn edits_to_all_managed_files_are_reverted(demo: &Demo) {
    let contents = "cd /; cat /var/lib/quorate/manifest.json | grep -o '\"file:[^\"]*\"' | cut -d: -f2 | tr -d '\"' \
                    | grep -v 'crt$\\|key$' | sort | xargs sha256sum /usr/local/lib/quorate/quorate";
    let before: Vec<_> = HOSTS.iter().map(|h| demo.sh(h, contents)).collect();
    let mut expected = BTreeSet::new();
    for host in HOSTS {
        let files = managed_files(demo, host);
        assert!(files.len() >= 19, "{host}: {files:?}");
        // A running binary cannot be written to, so replace each file by a rename.
        let edit = |path| {
            format!("cp -aL {path} /root/edited; echo '{MANUAL_EDIT}' >> /root/edited; mv /root/edited {path}\n")
        };
        demo.sh(host, &format!("set -e\n{}", files.iter().map(edit).collect::<String>()));
        expected.extend(files.iter().map(|path| format!("{host} {}", key_of(path, &files))));
    }

    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    assert_eq!(planned_resources(&plan), expected);
    for entry in expected.iter().filter(|e| e.contains(" file:")) {
        let (host, key) = entry.split_once(' ').unwrap();
        let shown = planned_change(&plan, host, key);
        let content = &shown["changes"][0];
        assert_eq!((&content["aspect"], &shown["drift"]), (&"content".into(), &true.into()), "{shown}");
        assert!(content["before"].as_str().unwrap().contains(MANUAL_EDIT), "{shown}");
        assert!(!content["after"].as_str().unwrap().contains(MANUAL_EDIT), "{shown}");
    }
    let text = demo.run(&["plan", "--details"]).expect(0).stdout;
    let lines = text.lines().filter(|l| l.trim() == format!("-{MANUAL_EDIT}")).count();
    assert_eq!(lines, expected.iter().filter(|e| e.contains(" file:")).count(), "{text}");

    demo.apply().expect(0);
    let after: Vec<_> = HOSTS.iter().map(|h| demo.sh(h, contents)).collect();
    assert_eq!(before, after);
    for host in HOSTS {
        let edited =
            demo.try_sh(host, &format!("grep -rl '{MANUAL_EDIT}' /etc/quorate /etc/systemd /etc/mysql /usr/local")).1;
        assert_eq!(edited, "", "{host}");
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], Value::Array(vec![]));
    demo.assert_single_etcd_and_galera();
}

/// The other kinds of drift, spread over the hosts. Units that need no restart keep running.
fn other_kinds_of_drift_are_reverted(demo: &Demo) {
    let before = HOSTS.map(|h| fingerprint(demo, h));
    demo.sh("node1", "rm /etc/quorate/pki/host.key; systemctl disable --quiet nginx");
    demo.sh("node1", "mariadb -e \"REVOKE INSERT ON platform.* FROM platform@'%'\"");
    demo.sh("node2", "sysctl -qw net.ipv4.ip_nonlocal_bind=0; chmod 0600 /etc/haproxy/haproxy.cfg");
    demo.sh("node2", "chown quorate:quorate /etc/nginx/conf.d/quorate.conf; chmod 0644 /etc/quorate/etcd/member.key");
    demo.sh(
        "node3",
        "sed -i '/quorate demo: begin/,/end/s/node1.demo/node9.demo/' /etc/hosts; chmod 0777 /etc/quorate",
    );
    demo.sh(
        "node3",
        "echo '192.0.2.1 theirs' >> /etc/hosts; systemctl stop keepalived; rm /etc/sysctl.d/90-quorate.conf",
    );

    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    let expected = set([
        "node1 certificate:/etc/quorate/pki/host",
        "node1 unit:nginx.service",
        "node1 account:platform@%",
        "node2 sysctl:net.ipv4.ip_nonlocal_bind",
        "node2 file:/etc/haproxy/haproxy.cfg",
        "node2 file:/etc/nginx/conf.d/quorate.conf",
        "node2 certificate:/etc/quorate/etcd/member",
        "node3 block:/etc/hosts:demo",
        "node3 directory:/etc/quorate",
        "node3 unit:keepalived.service",
        "node3 file:/etc/sysctl.d/90-quorate.conf",
    ]);
    assert_eq!(planned_resources(&plan), expected);
    let aspects = [
        ("node1", "unit:nginx.service", "enabled", "false", "true"),
        ("node2", "sysctl:net.ipv4.ip_nonlocal_bind", "value", "0", "1"),
        ("node2", "file:/etc/haproxy/haproxy.cfg", "mode", "0600", "0644"),
        ("node2", "file:/etc/nginx/conf.d/quorate.conf", "owner", "quorate:quorate", "root:root"),
        ("node2", "certificate:/etc/quorate/etcd/member", "mode", "0644", "0400"),
        ("node3", "directory:/etc/quorate", "mode", "0777", "0755"),
        ("node3", "unit:keepalived.service", "active", "inactive", "active"),
    ];
    for (host, key, aspect, from, to) in aspects {
        let change = &planned_change(&plan, host, key)["changes"][0];
        assert_eq!(
            (&change["aspect"], &change["before"], &change["after"]),
            (&aspect.into(), &from.into(), &to.into())
        );
    }
    let hosts = &planned_change(&plan, "node3", "block:/etc/hosts:demo")["changes"][0];
    assert!(hosts["before"].as_str().unwrap().contains("node9.demo"), "{hosts}");
    let account = &planned_change(&plan, "node1", "account:platform@%")["changes"][0];
    assert_eq!(account["aspect"], "privileges", "{account}");

    demo.apply().expect(0);
    let after = HOSTS.map(|h| fingerprint(demo, h));
    assert_eq!(
        changed_keys(&before[0], &after[0]),
        set(["/etc/quorate/pki/ca.crt", "/etc/quorate/pki/host.crt", "/etc/quorate/pki/host.key"])
    );
    // A key that was world-readable is regenerated, and etcd restarts to load it.
    let etcd = ["ca.crt", "member.crt", "member.key"].map(|f| format!("/etc/quorate/etcd/{f}"));
    let mut on_node2 = set(["/etc/haproxy/haproxy.cfg", "/etc/nginx/conf.d/quorate.conf", "unit:etcd"]);
    on_node2.extend(etcd);
    assert_eq!(changed_keys(&before[1], &after[1]), on_node2);
    assert_eq!(
        changed_keys(&before[2], &after[2]),
        set(["/etc/hosts", "/etc/sysctl.d/90-quorate.conf", "unit:keepalived"])
    );
    assert_eq!(demo.sh("node2", "cat /proc/sys/net/ipv4/ip_nonlocal_bind").trim(), "1");
    let hosts = demo.sh("node3", "cat /etc/hosts");
    assert!(hosts.contains("192.0.2.1 theirs") && hosts.contains("node1.demo") && !hosts.contains("node9"), "{hosts}");
    let grants = demo.sh("node2", "mariadb -NBe \"SHOW GRANTS FOR platform@'%'\"");
    assert!(grants.contains("GRANT ALL PRIVILEGES ON `platform`.*"), "{grants}");
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], Value::Array(vec![]));
}

/// An edit to any of a certificate's three files is detected, even one that PEM parsers would ignore.
fn certificate_drift_is_reverted(demo: &Demo) {
    let edits = [
        ("node1", "rm /etc/quorate/pki/host.crt"),
        ("node2", "echo '# edited by hand' >> /etc/quorate/pki/host.crt"),
        ("node3", "echo '# edited by hand' >> /etc/quorate/pki/host.key"),
        ("node1", "chmod 0600 /etc/quorate/etcd/ca.crt"),
        ("node2", "rm /etc/quorate/mariadb/ca.crt"),
        ("node3", "cat /etc/quorate/pki/host.crt > /etc/quorate/etcd/member.crt"),
    ];
    let key = |edit: &str| {
        let directory = edit.rsplit_once('/').unwrap().0.rsplit_once(' ').unwrap().1.to_owned();
        let name = [("pki", "host"), ("etcd", "member"), ("mariadb", "server")];
        let (_, name) = name.iter().find(|(d, _)| directory.ends_with(d)).unwrap();
        format!("certificate:{directory}/{name}")
    };
    for (host, edit) in edits {
        demo.sh(host, edit);
    }
    let plan = demo.run(&["plan", "--json"]).expect(0).json();
    assert_eq!(planned_resources(&plan), edits.map(|(host, edit)| format!("{host} {}", key(edit))).into());
    demo.apply().expect(0);
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], Value::Array(vec![]));
    demo.assert_single_etcd_and_galera();
}

/// Lists everything that `apply` could leave behind: files, units, accounts, settings, addresses and listeners. It
/// omits engine data, which is kept, and the backup and lock files of account changes.
const INVENTORY_SCRIPT: &str = "
    find /etc /usr/local /var/lib /var/cache /root /opt /srv /home /run/quorate /run/systemd/system -xdev \
        \\( -path /var/lib/mysql -o -path /var/lib/etcd -o -path /var/lib/systemd -o -path '/var/lib/apt/*' \
           -o -path /var/lib/haproxy -o -path '/var/lib/nginx/*' -o -path /var/cache/ldconfig \\) -prune \
        -o \\( -type d -printf '%p d %m %u:%g\\n' -o -type l -printf '%p l %l\\n' -o -printf '%p f %m %u:%g\\n' \\) \
        | grep -v '^/etc/\\(passwd\\|group\\|shadow\\|gshadow\\|subuid\\|subgid\\)-\\|^/etc/\\.pwd\\.lock'
    find /etc /usr/local /root -xdev -type f ! -name '*-' ! -name .pwd.lock -exec sha256sum {} + | sed 's/\\([^ ]*\\)  \\(.*\\)/\\2 content \\1/'
    systemctl list-unit-files --no-legend --no-pager | sed 's/  */ /g; s/^/unit-file /'
    for u in etcd mariadb quorate-agent haproxy nginx keepalived mariadb.socket; do echo active $u $(systemctl is-active $u); done
    echo sysctl $(cat /proc/sys/net/ipv4/ip_nonlocal_bind)
    nft list ruleset | sed 's/^/rule /'
    getent passwd; getent group; ip -4 -o address | cut -d' ' -f1-7; ss -Hltn | sed 's/  */ /g' | cut -d' ' -f4 | sed 's/^/listens /'";

fn host_inventory(demo: &Demo, host: &str) -> BTreeSet<String> {
    demo.sh(host, INVENTORY_SCRIPT).lines().map(str::to_owned).collect()
}

#[test]
fn destroy_restores_the_original_hosts_and_apply_works_again() {
    let demo = Demo::untouched("e2e-destroy");
    // Preexisting configuration files must be restored, with their mode and owner.
    demo.sh(
        "node1",
        "printf 'global_defs {\\n}\\n' > /etc/keepalived/keepalived.conf; chmod 0600 /etc/keepalived/keepalived.conf",
    );
    demo.sh("node2", "echo '# theirs' > /etc/nginx/conf.d/quorate.conf; chown ops:ops /etc/nginx/conf.d/quorate.conf");
    demo.sh("node2", "mkdir -p -m 0700 /etc/systemd/system/mariadb.service.d; echo '[Unit]' > /etc/systemd/system/mariadb.service.d/mine.conf");
    demo.sh("node3", "echo '192.0.2.1 theirs' >> /etc/hosts; systemctl enable --quiet --now nginx");
    firewall::harden(&demo);
    let before = HOSTS.map(|h| host_inventory(&demo, h));
    firewall::assert_blocked_ports_reported(&demo);
    demo.edit("  networks:\n", "  firewall: managed\n  networks:\n");

    demo.apply().expect(0);
    firewall::assert_rules_survive_reload(&demo);
    demo.sh("node1", "mariadb platform -e 'CREATE TABLE kept (v INT); INSERT INTO kept VALUES (42)'");
    eventually("every agent has published its first scan of the database", Duration::from_secs(60), || {
        HOSTS.iter().all(|host| demo.sh(host, "ls /run/quorate").contains("galera-hazard.json"))
    });
    let running = HOSTS.map(|h| host_inventory(&demo, h));
    for args in [&["destroy", "--yes", "another"][..], &["destroy"]] {
        let refused = demo.run(args).expect(2);
        assert!(refused.stderr.contains("demo"), "the error must show the cluster name: {}", refused.stderr);
    }
    assert_eq!(HOSTS.map(|h| host_inventory(&demo, h)), running, "a wrong name changes nothing");

    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    for (host, before) in HOSTS.iter().zip(&before) {
        let after = host_inventory(&demo, host);
        let (missing, leftovers): (Vec<_>, Vec<_>) =
            (before.difference(&after).collect(), after.difference(before).collect());
        assert!(missing.is_empty() && leftovers.is_empty(), "{host}: gone {missing:#?}, left {leftovers:#?}");
        assert_eq!(demo.sh(host, "ls /var/lib/mysql | grep -c platform").trim(), "1", "the data are kept");
    }
    // `destroy` is idempotent.
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    // Run without a terminal, so that the forgotten host keys cannot be confirmed.
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.arg("status").arg(demo.file()).env("XDG_STATE_HOME", demo.state()).env("LANG", "C");
    let status: CommandOutput = command.stdin(std::process::Stdio::null()).output().unwrap().into();
    assert!(status.stderr.says(msg!("note-cluster-taken-back", cluster = "demo")), "{}", status.stderr);

    demo.apply().expect(0);
    demo.assert_single_etcd_and_galera();
    for host in HOSTS {
        assert_eq!(demo.sh(host, "mariadb -NBe 'SELECT v FROM platform.kept'").trim(), "42", "{host}");
        for unit in UNITS {
            assert_eq!(demo.sh(host, &format!("systemctl is-active {unit}")).trim(), "active", "{host} {unit}");
        }
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], Value::Array(vec![]));
}
