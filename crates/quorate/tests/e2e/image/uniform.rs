//! Engines and services behave the same on hosts that differ in time zone, resolver, libraries and accounts.

use lab::{Options, Release};
use serde_json::Value;

use super::{image, sql};
use crate::support::{Demo, HOSTS, options};

const SERVICE: &str = r#"  services:
    - name: web
      role: control
      run:
        command: /bin/sh -c 'test -r /etc/web.key && touch state && exec sleep infinity'
        files: { /etc/web.key: "{{ secret.key }}" }
        secrets: [{ name: key }]
"#;

/// Creates symlinks from /etc into directories that an image hides, and a library that must not be loaded.
const CUSTOMIZE: &str = "set -e
    mkdir -p /run/systemd/resolve /usr/share/ca-certificates /etc/ssl/certs /opt/site/pki /usr/local/lib
    echo 'nameserver 127.0.0.1' > /run/systemd/resolve/stub-resolv.conf
    ln -sf ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
    echo a > /usr/share/ca-certificates/a.crt; ln -s /usr/share/ca-certificates/a.crt /etc/ssl/certs/a.pem
    echo b > /opt/site/pki/b.crt; ln -s /opt/site/pki/b.crt /etc/ssl/certs/b.pem
    cp /usr/lib/*/libz.so.1 /usr/local/lib; ldconfig; echo /usr/local/lib/libz.so.1 > /etc/ld.so.preload
    ln -sf /usr/share/zoneinfo/Asia/Shanghai /etc/localtime";
const SERVER_PID: &str = "$(systemctl show -p MainPID --value mariadb)";

fn offsets(demo: &Demo) -> [String; 3] {
    HOSTS.map(|host| sql(demo, host, "SELECT TIMESTAMPDIFF(HOUR, UTC_TIMESTAMP(), NOW())").trim().to_owned())
}

fn mismatches(report: &Value) -> Vec<&str> {
    let codes = report["remarks"].as_array().into_iter().flatten().filter_map(|note| note["code"].as_str());
    codes.filter(|code| code.ends_with("-differ")).collect()
}

#[test]
fn time_zones_and_uids_are_uniform_on_differently_configured_hosts() {
    let file = model::preset(model::Preset::ThreeNode).to_owned() + SERVICE;
    let demo = Demo::with_options(&file, Options { bare: true, release: Release::Trixie, ..options("e2e-uniform", 3) });
    demo.sh("node1", "ln -sf /usr/share/zoneinfo/Europe/Berlin /etc/localtime; useradd --system other");
    demo.sh("node2", CUSTOMIZE);
    demo.sh("node3", "cp --remove-destination /usr/share/zoneinfo/Asia/Shanghai /etc/localtime");
    demo.run(&["apply", "--yes", "--engines", image().to_str().unwrap()]).expect(0);
    demo.assert_plan_is_empty();
    assert_eq!(offsets(&demo), ["8"; 3]);
    let read = format!("nsenter -m -r -S $(id -u mysql) -t {SERVER_PID} cat /etc/resolv.conf /etc/ssl/certs/[ab].pem");
    assert_eq!(demo.sh("node2", &read), "nameserver 127.0.0.1\na\nb\n");
    let loaded = demo.sh("node2", &format!("grep libz.so /proc/{SERVER_PID}/maps"));
    assert!(!loaded.contains("/usr/local"), "{loaded}");
    let ids = HOSTS.map(|host| demo.sh(host, "id svc-web"));
    assert!(ids.iter().all(|id| *id == ids[0]), "{ids:?}");

    // Simulate an earlier version: the server uses the host's time zone, and the account has another uid.
    let unpin =
        format!("rm {}; systemctl daemon-reload; systemctl restart mariadb", wire::database::time_zone::DROP_IN);
    demo.sh("node1", &format!("set -e; ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime; {unpin}"));
    demo.sh(
        "node1",
        "systemctl stop quorate-service-web && usermod -u 700 svc-web && systemctl start quorate-service-web",
    );
    demo.wait_for_recovery("node1 has rejoined");
    let started = demo.invocation("node1", "mariadb");
    demo.apply().expect(0);
    assert_eq!(demo.invocation("node1", "mariadb"), started);
    demo.sh("node1", "systemctl show -p Environment mariadb | grep TZ=Asia/Tokyo");
    // Only `plan` warns about the time zones of a service.
    let warnings = ["database-zones-differ", "service-ids-differ", "service-zones-differ"];
    for (command, expected) in [("plan", &warnings[..]), ("status", &warnings[..2])] {
        let report = demo.run(&[command, "--json"]).json();
        assert_eq!(mismatches(&report), expected, "{report}");
    }

    demo.edit("    schemas:", "    timeZone: Asia/Shanghai\n    schemas:");
    demo.edit("      run:\n", "      run:\n        uid: 61000\n        timeZone: Asia/Shanghai\n");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    assert_eq!(offsets(&demo), ["8"; 3]);
    for host in HOSTS {
        let owners = demo.sh(host, "stat -c %u:%g /var/lib/quorate-services/web/state /etc/web.key");
        assert_eq!(owners, "61000:61000\n0:61000\n");
    }
    assert!(mismatches(&demo.status().json()).is_empty());
}
