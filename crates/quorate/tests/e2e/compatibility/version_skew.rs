//! This version on a cluster that a later version has changed.

use serde_json::{Value, json};

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS};

const RECORD: &str = "/var/lib/quorate/version.json";
const VERSION: &str = env!("CARGO_PKG_VERSION");

#[test]
fn a_cluster_that_needs_a_later_version_is_observed_but_not_changed() {
    let demo = Demo::with("e2e-version-skew", include_str!("../../../../../examples/replication.yaml"), HOSTS.len());
    demo.add_backups("    schemas:", "    backup: { to: { directory: { path: /srv } } }\n    schemas:");
    demo.apply().expect(0);
    let record = |host| serde_json::from_str::<Value>(&demo.sh(host, &format!("cat {RECORD}"))).unwrap();
    let written = json!({ "format": 2, "minimumVersion": "0.2.0", "version": VERSION });
    assert_eq!(HOSTS.map(record), [(); 3].map(|()| written.clone()));

    let build = demo.status().expect(0).json()["hosts"][0]["build"].as_str().unwrap().to_owned();
    assert_eq!(demo.run(&["--version"]).expect(0).stdout, format!("quorate {VERSION} (build {build})\n"));
    assert!(demo.run(&["status"]).expect(0).stdout.says(msg!("status-build", build = build)));
    let scrape = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:9346/metrics').read().decode())";
    let metrics = demo.sh("node1", &format!("python3 -c \"{scrape}\" | grep ^quorate_agent_info"));
    assert!(metrics.contains(&format!("version=\"{VERSION}\",build=\"{build}\"")), "{metrics}");

    // An interrupted upgrade may have reached only one host.
    let later = json!({ "format": 2, "minimumVersion": "99.0.0", "version": "99.1.0" });
    demo.sh("node2", &format!("echo '{later}' > {RECORD}"));
    demo.append("# edited\n");
    let files = || HOSTS.map(|host| demo.sh(host, "cd /var/lib/quorate && cksum state.json lock.json manifest.json"));
    let before = files();
    for command in [
        "plan",
        "apply --yes",
        "destroy --yes demo",
        "db switchover --yes",
        "db resume",
        "db reinit node3",
        "backup restore db latest --schema app --replace",
        "drill --yes",
        "maintenance enter node3 --yes",
        "node drain node3 --yes",
        "secret rotate --authorities --yes",
    ] {
        let ended = demo.run(&Vec::from_iter(command.split(' ')));
        let is_refused = ended.stderr.says(msg!("note-version-too-old", needed = "99.0.0", last = "99.1.0"));
        assert!(ended.code == 1 && is_refused, "{command}: {ended:?}");
    }
    assert!(demo.run(&["check", "--hosts"]).expect(1).stdout.says(msg!("note-version-too-old")));
    assert!(demo.run(&["status"]).expect(0).stdout.says(msg!("note-version-too-old")));
    for command in ["db status", "history", "config show"] {
        demo.run(&Vec::from_iter(command.split(' '))).expect(0);
    }
    assert_eq!(files(), before);

    let compatible = json!({ "format": 2, "minimumVersion": VERSION, "version": "99.1.0" });
    demo.sh("node2", &format!("echo '{compatible}' > {RECORD}"));
    demo.sh("node3", &format!("truncate --size=9 {RECORD}"));
    assert!(demo.run(&["plan"]).expect(0).stdout.says(msg!("note-version-downgrade", last = "99.1.0")));
    demo.apply().expect(0);
    assert_eq!([record("node2"), record("node3")], [written.clone(), written]);
}
