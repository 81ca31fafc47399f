//! `logs`, `config` and `support-bundle`, on clusters that are partly down.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;

use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);
const STOP_ENGINES: &str = "systemctl stop --no-block quorate-galera-recover quorate-agent etcd mariadb";

/// A service that numbers its log lines from 1 after each start, and begins with a burst of more than one page.
const TICKER: &str = r#"  services:
    - name: ticker
      role: control
      run:
        command: [/bin/sh, /opt/ticker.sh]
        files:
          /opt/ticker.sh: |
            printf 'hostile \033]0;title\007\n'
            echo '<3>Disk [a.*] failed'; echo '<4>disk is slow'
            run=$(date +%s%N); n=0
            while :; do
              n=$((n + 1)); echo "tick $run $n"
              [ $n -lt 2100 ] || sleep 0.3
            done
"#;

/// `logs --follow --json`, with the objects that it has printed.
struct Follower(Child, Arc<Mutex<Vec<Value>>>);

impl Follower {
    fn start(demo: &Demo, options: &[&str]) -> Self {
        let args = [&["logs", "service/ticker", "--follow", "--json", "--since", "1h"], options].concat();
        let mut child = demo.spawn(&args);
        let (output, lines) = (BufReader::new(child.stdout.take().unwrap()), Arc::<Mutex<Vec<Value>>>::default());
        let received = Arc::clone(&lines);
        std::thread::spawn(move || {
            let values = output.lines().map_while(Result::ok).map_while(|line| serde_json::from_str(&line).ok());
            values.for_each(|value| received.lock().unwrap().push(value));
        });
        Self(child, lines)
    }

    fn count(&self, host: &str, event: Option<&str>) -> usize {
        self.1.lock().unwrap().iter().filter(|line| line["host"] == host && line["event"].as_str() == event).count()
    }

    #[track_caller]
    fn await_entries(&self, host: &str) {
        let before = self.count(host, None);
        eventually(&format!("new entries of {host}"), LIMIT, || self.count(host, None) > before + 3);
    }

    #[track_caller]
    fn await_event(&self, host: &str, event: &str) {
        eventually(&format!("{host} is {event}"), LIMIT, || self.count(host, Some(event)) > 0);
    }
}

impl Drop for Follower {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Asserts that each start of a ticker has all its lines once and in order. Returns the number of starts on each host.
#[track_caller]
fn complete_runs(entries: &[Value]) -> [usize; 3] {
    let mut last = BTreeMap::new();
    for entry in entries {
        let tick = entry["message"].as_str().and_then(|message| message.strip_prefix("tick ")?.split_once(' '));
        let Some((run, number)) = tick else { continue };
        let previous = last.entry((entry["host"].as_str().unwrap(), run)).or_insert(0);
        *previous += 1;
        assert_eq!(number, previous.to_string(), "{entry}");
    }
    HOSTS.map(|host| last.keys().filter(|(other, _)| *other == host).count())
}

#[test]
fn logs_are_merged_and_followed_while_hosts_fail() {
    let mut demo = Demo::deployed("e2e-logs");
    demo.append(TICKER);
    demo.apply().expect(0);

    let all = demo.run(&["logs", "ticker", "--since", "-1h", "--json"]).expect(0).json();
    let entries = all["entries"].as_array().unwrap();
    assert_eq!(complete_runs(entries), [1, 1, 1]);
    assert!(entries.is_sorted_by_key(|entry| entry["atMs"].as_i64()));
    let text = demo.run(&["logs", "--since", "1 hour ago", "--host", "node2"]).expect(0).stdout;
    assert!(text.contains(" node2 etcd[") && text.contains("hostile \\u{1b}]0;title\\u{7}"), "{text}");
    assert!(text.lines().all(|line| line.split(' ').nth(1) == Some("node2")));
    let until = &entries[entries.len() / 2];
    let earlier = demo.run(&["logs", "ticker", "-n", "5", "--until", until["time"].as_str().unwrap(), "--json"]);
    let earlier = earlier.expect(0).json()["entries"].as_array().unwrap().clone();
    assert_eq!((earlier.len(), &earlier[4]["atMs"]), (5, &until["atMs"]));
    let unknown = demo.run(&["logs", "tickr"]).expect(2).stderr;
    assert!(unknown.says(msg!("note-logs-unknown-component", names = "*service/ticker*")), "{unknown}");

    // The matches are older than a page of other entries, so the search must precede the limit.
    let search = |options: &[&str]| {
        let found = demo.run(&[&["logs", "ticker", "-n", "9", "--json"], options].concat()).expect(0).json();
        let entries = found["entries"].as_array().unwrap().iter();
        let mut levels: Vec<_> = entries.map(|entry| entry["priority"].as_u64().unwrap()).collect();
        levels.sort_unstable();
        levels
    };
    assert_eq!(search(&["--grep", "DISK [A.*]"]), [3; 3]);
    assert_eq!(search(&["--priority", "warning"]), [3, 3, 3, 4, 4, 4]);
    assert!(search(&["--priority", "err", "--grep", "slow"]).is_empty());
    demo.run(&["logs", "--priority", "loud"]).expect(2);
    let filtered = Follower::start(&demo, &["--grep", "disk", "--priority", "3"]);
    eventually("the first matches", LIMIT, || filtered.count("node1", None) == 1);
    for (level, text) in [(4, "disk"), (3, "other"), (3, "last disk")] {
        let fields =
            format!("OBJECT_SYSTEMD_UNIT=quorate-service-ticker.service\\nPRIORITY={level}\\nMESSAGE={text}\\n");
        demo.sh("node1", &format!("printf '{fields}' | logger --journald"));
    }
    eventually("the new match", LIMIT, || filtered.1.lock().unwrap().iter().any(|it| it["message"] == "last disk"));
    assert_eq!(filtered.count("node1", None), 2);
    drop(filtered);

    // node3 hangs from the start, and node2 dies later. etcd and the database have no quorum meanwhile.
    demo.lab.pause("node3").unwrap();
    let follower = Follower::start(&demo, &[]);
    follower.await_event("node3", "unreachable");
    follower.await_entries("node2");
    demo.lab.kill("node2").unwrap();
    follower.await_entries("node1");
    follower.await_event("node2", "unreachable");
    let partial = demo.run(&["logs", "etcd", "--json"]).expect(3).json();
    assert_eq!(partial["unreachable"].as_object().unwrap().keys().collect::<Vec<_>>(), ["node2", "node3"]);
    assert_eq!(partial["entries"][0]["host"], "node1");

    demo.lab.resume("node3").unwrap();
    demo.lab.start("node2").unwrap();
    for host in ["node2", "node3"] {
        follower.await_event(host, "resumed");
    }
    let runs = || complete_runs(&follower.1.lock().unwrap().clone());
    eventually("the ticker of node2 has started again", LIMIT, || runs() == [1, 2, 1]);
    HOSTS.iter().for_each(|host| follower.await_entries(host));
    assert_eq!(runs(), [1, 2, 1]);
}

/// Runs the CLI as an operator whose working directory and state directory are `home`.
fn run_in_home(demo: &Demo, home: &Path, args: &[&str]) -> CommandOutput {
    let mut command = Command::new(&demo.binary);
    command.args(args).current_dir(home).env("XDG_STATE_HOME", home).env("LANG", "C").stdin(Stdio::null());
    command.output().unwrap().into()
}

#[test]
fn the_cluster_file_is_recovered_through_any_host() {
    let extra = "  hosts:\n    - { name: node4, address: 10.88.0.14, roles: [build] }\n";
    let demo = Demo::with("e2e-config", &model::preset(model::Preset::ThreeNode).replace("  hosts:\n", extra), 4);
    demo.apply().expect(0);
    let first = fs::read_to_string(demo.file()).unwrap();
    demo.sh("node1", "cp -p /var/lib/quorate/state.json /root/first.json");
    demo.append("# second\n");
    assert!(demo.run(&["config", "diff"]).expect(0).stdout.contains("\n+# second\n"));
    demo.apply().expect(0);
    let second = fs::read_to_string(demo.file()).unwrap();

    assert_eq!(demo.run(&["config", "diff", "--json"]).expect(0).json()["identical"], true);
    assert!(demo.run(&["config", "diff", "--from", "2", "--to", "1"]).expect(0).stdout.contains("\n-# second\n"));
    assert_eq!(demo.run(&["config", "show", "--revision", "1"]).expect(0).stdout, first);
    let missing = demo.run(&["config", "show", "--revision", "7"]).expect(2).stderr;
    assert!(missing.says(msg!("note-config-no-revision", stored = "2, 1")), "{missing}");
    let listed = demo.run(&["config", "revisions", "--json"]).expect(0).json()["revisions"].clone();
    assert_eq!((&listed[0]["current"], &listed[1]["generation"]), (&true.into(), &1.into()));
    assert!(listed[1]["author"]["atMs"].as_i64().unwrap() < listed[0]["author"]["atMs"].as_i64().unwrap());

    let (home, key) = (tempfile::tempdir().unwrap(), demo.lab.key_file());
    let show = |home: &Path, host: &str, options: &[&str]| {
        let address = demo.lab.host(host).unwrap().address.to_string();
        run_in_home(
            &demo,
            home,
            &[&["config", "show", "--ssh", &address, "-i", key.to_str().unwrap()], options].concat(),
        )
    };
    assert!(show(home.path(), "node4", &[]).expect(2).stderr.says(msg!("note-host-keys-unknown")));
    let recovered = show(home.path(), "node4", &["--accept-new-host-keys"]).expect(0).stdout;
    assert_eq!(recovered, second);
    // The host keys are pinned by now.
    fs::write(home.path().join("cluster.yaml"), recovered).unwrap();
    run_in_home(&demo, home.path(), &["status"]).expect(0);
    assert_eq!(run_in_home(&demo, home.path(), &["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));

    // A control host with an outdated copy, as after a restore from a snapshot.
    demo.sh("node1", "cp -p /root/first.json /var/lib/quorate/state.json");
    assert_eq!(show(home.path(), "node1", &[]).expect(0).stdout, second);

    // node1 presents a host key that differs from the pinned one.
    let known_hosts = home.path().join("quorate/demo/known_hosts");
    let pinned = fs::read_to_string(&known_hosts).unwrap();
    let node2_entry = pinned.lines().find(|line| line.ends_with(" node2")).unwrap();
    let [one, two] = [11, 12].map(|number| format!("{}{number} ", demo.prefix()));
    fs::write(&known_hosts, node2_entry.replace(&two, &one)).unwrap();
    let refused = show(home.path(), "node1", &["--accept-new-host-keys"]);
    assert!(refused.code != 0 && refused.stdout.is_empty() && refused.stderr.contains("known_hosts"), "{refused:?}");
}

const SUPPLIED_SECRET: &str = "planted/supplied \"one\"+&";
/// A service that prints its secrets without a keyword that marks them as secrets.
const LEAKER: &str = r#"  services:
    # planted-comment
    - name: leaker
      role: control
      run:
        command: [/bin/sh, /opt/leak.sh]
        secrets: [{ name: given, passwordFrom: { env: QUORATE_PLANTED } }, { name: made }]
        env: { A: "{{ secret.given }}", B: "{{ secret.made }}", C: "{{ database.platform.password }}", D: planted-plain }
        files:
          /etc/leaker/licence: planted-file
          /etc/leaker/mode: "MODE = galera\nDIR = /var/lib"
          /opt/leak.sh: |
            for value in "$A" "$B" "$C" "$D" "$(cat /etc/leaker/licence)"; do
              printf 'leak:%s\n' "$value" "$(printf %s "$value" | base64)"
            done
            python3 -c 'import json, os, urllib.parse as u; a = os.environ["A"]; print(json.dumps(a), u.quote_plus(a))'
            p=planted; echo "token=$p-pattern"; echo "https://u:$p-url@example.com/"
            echo "root:$p-dsn@tcp(db:3306)/x"; echo "mysql -uroot -p$p-option"
            cat /etc/leaked.key
            exec sleep infinity
"#;

#[test]
fn a_support_bundle_of_a_broken_cluster_has_all_secrets_redacted() {
    let mut demo = Demo::deployed("e2e-support");
    for host in HOSTS {
        demo.sh(host, "install -m 644 /etc/quorate/pki/host.key /etc/leaked.key");
    }
    demo.append(LEAKER);
    CommandOutput::from(demo.command(&["apply", "--yes"]).env("QUORATE_PLANTED", SUPPLIED_SECRET).output().unwrap())
        .expect(0);
    let mut secrets = vec![demo.password("platform"), demo.password("service/leaker/made"), SUPPLIED_SECRET.to_owned()];
    secrets.extend(["planted-plain", "planted-file"].map(str::to_owned));
    secrets.extend(secrets.clone().iter().map(|secret| STANDARD.encode(secret)));
    let key = demo.sh("node1", "cat /etc/leaked.key");
    secrets.extend(key.lines().filter(|line| !line.starts_with("-----") && line.len() >= 8).map(str::to_owned));
    eventually("the journal has every secret", LIMIT, || {
        let journal = demo.sh("node1", "journalctl -u quorate-service-leaker -o cat");
        secrets.iter().all(|secret| journal.contains(secret)) && journal.contains("planted%2Fsupplied")
    });

    demo.lab.kill("node3").unwrap();
    for host in ["node1", "node2"] {
        demo.sh(host, STOP_ENGINES);
    }
    eventually("the cluster is down", LIMIT, || demo.status().code == 4);
    // This run lacks the environment variable with the supplied secret.
    let path = demo.directory().join("bundle.tar.gz");
    let args = ["support-bundle", "--json", "--output", path.to_str().unwrap()];
    let result = demo.run(&args).expect(3).json();
    assert!(result["missing"].as_array().unwrap().iter().any(|it| it["item"] == "hosts/node3"), "{result:#}");
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    let written = fs::read(&path).unwrap();
    assert!(demo.run(&args).expect(2).stderr.says(msg!("note-support-exists")));
    assert_eq!(fs::read(&path).unwrap(), written);

    let extract = |pattern: &str| {
        let tar = Command::new("tar").arg("-xzOf").arg(&path).args(["--wildcards", pattern]).output().unwrap();
        CommandOutput::from(tar).expect(0).stdout
    };
    let everything = extract("*");
    for secret in secrets.iter().map(String::as_str).chain(["planted"]) {
        assert_eq!(everything.lines().find(|line| line.contains(secret)), None, "{secret}");
    }
    assert!(extract("*/hosts/node1/logs/service/leaker.log").matches("leak:[redacted]").count() >= 10);
    assert!(extract("*/hosts/node2/logs/etcd.log").contains("etcd.service["));
    let json = |pattern: &str| serde_json::from_str::<Value>(&extract(pattern)).unwrap();
    assert_eq!(json("*/status.json")["state"], "lost");
    assert!(extract("*/status.json").contains("\"galera\"") && everything.contains("/var/lib/quorate"));
    assert!(extract("*/history.jsonl").contains("quorate apply"));
    assert_eq!(json("*/config/revision-2.json")["spec"]["services"][0]["run"]["env"]["D"], "[redacted]");
    assert_eq!(json("*/config/revision-1.json")["metadata"]["name"], "demo");
    let versions = json("*/versions.json")["hosts"]["node1"].clone();
    assert_eq!(versions["quorate"], env!("CARGO_PKG_VERSION"));
    assert!(demo.run(&["--version"]).stdout.ends_with(&format!("(build {})\n", versions["build"].as_str().unwrap())));
    assert!(versions["packages"]["etcd-server"].is_string(), "{versions:#}");
    assert!(json("*/manifest.json")["missing"].as_array().unwrap().iter().any(|it| it["host"] == "node3"));
}
