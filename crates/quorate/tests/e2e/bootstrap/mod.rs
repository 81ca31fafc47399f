//! The bootstrap pair, tested with skopeo, apt and Python on a host that has no other source.

mod pair;

use std::fs;
use std::process::Command;
use std::time::{Duration, Instant};

use lab::{Options, Release};
use net::hash;
use serde_json::json;
use wire::registry::{DIRECTORY, RUNTIME, STATUS_FILENAME};

use crate::bundle_fixtures::{chart, image, noise};
use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::messages::{Expected, Says, msg};
use crate::support::cases::is_full_suite;
use crate::support::{CommandOutput, Demo, HOSTS, eventually, options};

pub const EXAMPLE: &str = include_str!("../../../../../examples/offline.yaml");
pub const NAME: &str = "bootstrap.example.com";
pub const LIMIT: Duration = Duration::from_secs(60);
const RECIPE: &str = "archives: [{ from: image, as: registry.example.com/team/web:1 }]
charts: [{ from: web.tgz }]
files: [{ from: 说明 1.txt, as: read me }, { from: big }]
";
const HTTP_CLIENT_SCRIPT: &str = "import ssl, sys, urllib.request as r
context = ssl.create_default_context(cafile='/etc/quorate/pki/ca.crt')
request = r.Request(sys.argv[2], method=sys.argv[1], headers=dict(h.split(': ') for h in sys.argv[3:]))
try: answer = r.urlopen(request, context=context, timeout=2)
except r.HTTPError as error: answer = error
print(answer.status, answer.read().decode(errors='replace') if answer.status < 300 else '', end='')";

#[track_caller]
pub fn assert_output(ended: CommandOutput, code: i32, expected: impl Into<Expected>) {
    let (ended, expected) = (ended.expect(code), expected.into());
    assert!(ended.stdout.says(&expected) || ended.stderr.says(&expected), "{expected:?}: {ended:?}");
}

impl Demo {
    pub fn create_bundle_sources(&self) {
        image(&self.directory().join("image"), &noise(1, 3 << 20));
        chart(self.directory(), "1.0.0");
        fs::write(self.directory().join("big"), noise(2, 5 << 20)).unwrap();
    }

    /// Creates a bundle whose text file contains `name`. The cluster file trusts the key of the first bundle.
    pub fn bundle(&self, name: &str, extra_recipe: &str, args: &[&str]) -> String {
        fs::write(self.directory().join("说明 1.txt"), format!("this is {name}")).unwrap();
        fs::write(self.directory().join("bundle.yaml"), format!("name: {name}\n{RECIPE}{extra_recipe}")).unwrap();
        let mut create = Command::new(&self.binary);
        create
            .args(["bundle", "create", "-o", name])
            .args(args)
            .current_dir(self.directory())
            .env("XDG_STATE_HOME", self.state());
        let output = CommandOutput::from(create.output().unwrap()).expect(0).stdout;
        let text = fs::read_to_string(self.file()).unwrap();
        fs::write(self.file(), text.replace(&"A".repeat(128), output.rsplit(' ').next().unwrap().trim())).unwrap();
        self.directory().join(name).display().to_string()
    }

    pub fn http_request(&self, args: &[&str]) -> String {
        self.lab.exec("node3", &[&["python3", "-c", HTTP_CLIENT_SCRIPT], args].concat()).unwrap().stdout
    }

    /// Fetches the bundle's text file from the pair's name or a host's address. Returns "STATUS BODY".
    pub fn fetch_text_file(&self, server: &str) -> String {
        self.http_request(&["GET", &format!("https://{server}/files/read%20me")])
    }

    pub fn address(&self, host: &str) -> String {
        format!("{}1{}", self.prefix(), &host[4..])
    }

    #[track_caller]
    pub fn assert_both_serve(&self, bundle: &str) {
        assert_eq!(
            ["node1", "node2"].map(|host| self.fetch_text_file(&self.address(host))),
            [0; 2].map(|_| format!("200 this is {bundle}"))
        );
    }

    /// Installs Podman with a storage driver that works on a lab host.
    pub fn install_podman(&self, host: &str, other_packages: &[&str]) {
        self.install(host, &[&["podman"], other_packages].concat());
        let storage = "[storage]\ndriver='vfs'\nrunroot='/run/podman'\ngraphroot='/var/lib/podman'";
        self.sh(host, &format!("echo \"{storage}\" > /etc/containers/storage.conf"));
    }

    /// Pulls the image by its upstream name, which does not resolve in the lab.
    pub fn can_pull_image(&self) -> bool {
        self.try_sh("node3", "rm -rf /tmp/pulled; skopeo --command-timeout 20s copy -q docker://registry.example.com/team/web:1 dir:/tmp/pulled").0 == 0
    }

    #[track_caller]
    pub fn wait_until_pair_is_healthy(&self) {
        eventually("the pair is well", LIMIT, || self.run(&["bootstrap", "status"]).code == 0);
    }

    /// A push needs the endpoint on the primary, which loses it if it is busy for a second.
    #[track_caller]
    pub fn fail_back_to_primary(&self) {
        self.wait_until_pair_is_healthy();
        self.run(&["bootstrap", "failback"]).expect(0);
    }

    fn metric_lines(&self, host: &str, name: &str) -> String {
        let script = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:9346/metrics').read().decode())";
        self.try_sh(host, &format!("python3 -c \"{script}\" | grep ^{name}")).1
    }

    fn metric(&self, host: &str, name: &str) -> Option<u64> {
        self.metric_lines(host, name).split_whitespace().last()?.parse().ok()
    }

    /// Kills the primary, and waits for the standby to serve.
    fn assert_fails_over(&mut self, bundle: &str, within: Duration) {
        self.fail_back_to_primary();
        self.lab.kill("node1").unwrap();
        let started = Instant::now();
        eventually("the standby serves", within, || self.fetch_text_file(NAME) == format!("200 this is {bundle}"));
        println!("served again after {:?}", started.elapsed());
        assert!(self.can_pull_image());
        assert_output(self.run(&["bootstrap", "status"]), 3, msg!("note-bootstrap-on-standby", standby = "node2"));
        eventually("it says since when", LIMIT, || {
            self.metric("node2", "quorate_bootstrap_standby_seconds") > Some(0)
                && self.run(&["bootstrap", "status"]).stdout.says(msg!(
                    "note-bootstrap-on-standby",
                    standby = "node2",
                    minutes = 0
                ))
        });
    }

    fn drill_pair(&self, hold: &str) {
        let faults = ["kill host node1", "kill host node2", "freeze bootstrap node1", "stop bootstrap node2"];
        let drilled = self.drill_for(hold, &faults.map(|fault| ["--fault", fault]).concat());
        let report = assert_as_predicted(&drilled, faults.len());
        assert!(faults.iter().all(|fault| prediction_and_observation(&report, fault, "artifacts").0));
        self.run(&["bootstrap", "failback"]).expect(0);
    }
}

#[test]
fn bootstrap_hosts_never_serve_stale_or_corrupt_content() {
    let filesystems = vec![format!("{DIRECTORY}=256M").parse().unwrap()];
    let mut demo = Demo::with_options(EXAMPLE, Options { filesystems, bare: false, ..options("e2e-bootstrap", 3) });
    demo.create_bundle_sources();
    let first = demo.bundle("first", "packages: { names: [hello] }", &[]);
    let applied = demo.run(&["apply", "--yes", "--from", &first]).expect(0);
    assert!(!applied.stdout.says(msg!("note-bootstrap-empty")), "{applied:?}");
    assert!(!applied.stderr.says(msg!("note-bootstrap-brought-back")), "{applied:?}");
    demo.assert_plan_is_empty();
    images_charts_packages_and_files_are_served(&demo);
    if is_full_suite() {
        downloads_survive_a_failover(&mut demo);
    }
    let second = push_and_roll_back_bundles(&demo, &first);
    corrupt_blobs_are_repaired(&demo, &second);
    failed_pushes_change_nothing(&demo);
    if is_full_suite() {
        demo.drill_pair("10");
    }
    a_host_that_missed_a_push_serves_only_after_syncing(&mut demo);
}

fn images_charts_packages_and_files_are_served(demo: &Demo) {
    demo.assert_both_serve("first");
    assert!(demo.can_pull_image());
    demo.sh("node3", "apt-get -q update -o APT::Update::Error-Mode=any && apt-get -qy install hello && hello");
    let url = |path: &str| format!("https://{NAME}/{path}");
    assert_eq!(demo.http_request(&["GET", &url("files/read%20me"), "Range: bytes=5-6"]), "206 is");
    assert!(demo.http_request(&["GET", &url("charts/index.yaml")]).contains("web-1.0.0.tgz"));
    assert!(demo.sh("node3", &format!("skopeo list-tags docker://{NAME}/charts/web")).contains("1.0.0"));
    let chart = format!(
        "skopeo copy -q docker://{NAME}/charts/web:1.0.0 dir:/tmp/chart && cat /tmp/chart/* | grep -ac helm.chart"
    );
    assert_eq!(demo.sh("node3", &chart), "1\n");
    assert_eq!(demo.http_request(&["POST", &url("v2/a/blobs/uploads/")]), "405 ");
    assert!(
        demo.try_sh("node3", &format!("skopeo copy -q dir:/tmp/pulled docker://{NAME}/a:1 2>&1"))
            .1
            .contains("bootstrap.uploads")
    );
    assert!(demo.run(&["status"]).expect(0).stdout.says(msg!("capability-artifacts")));
}

/// Kills the active host during throttled transfers to four clients. Each client may retry once.
fn downloads_survive_a_failover(demo: &mut Demo) {
    demo.install_podman("node3", &["containerd"]);
    demo.sh("node3", "systemctl start containerd");
    demo.fail_back_to_primary();
    let slow = format!("ip daddr {} tcp sport 443 limit rate over 400 kbytes/second drop", demo.address("node3"));
    demo.sh("node1", &format!("nft 'add table inet slow; add chain inet slow out {{ type filter hook output priority 0; }}; add rule inet slow out {slow}'"));
    let clients = [
        ("skopeo", "skopeo copy -q docker://registry.example.com/team/web:1 dir:/tmp/slowly"),
        ("containerd", "ctr content fetch --hosts-dir /etc/containerd/certs.d registry.example.com/team/web:1"),
        ("podman", "podman pull -q registry.example.com/team/web:1"),
        ("apt", "apt-get -qy install --reinstall --download-only libc6"),
    ];
    for (name, line) in clients {
        demo.sh(
            "node3",
            &format!("systemd-run --quiet --unit try-{name} sh -c '({line} || {line}) && touch /run/{name}-done'"),
        );
    }
    eventually("all four are fetching", LIMIT, || {
        demo.sh("node1", &format!("ss -Htn sport = :443 dst {} | awk '$3 > 0' | wc -l", demo.address("node3")))
            .trim()
            .parse::<u8>()
            .unwrap()
            >= 4
    });
    demo.lab.kill("node1").unwrap();
    for (name, _) in clients {
        eventually(name, 2 * LIMIT, || demo.try_sh("node3", &format!("systemctl is-active try-{name}")).0 != 0);
        demo.sh("node3", &format!("test -e /run/{name}-done || {{ journalctl -u try-{name} -n 20 >&2; false; }}"));
    }
    demo.lab.start("node1").unwrap();
    demo.fail_back_to_primary();
}

fn push_and_roll_back_bundles(demo: &Demo, first: &str) -> String {
    let second = demo.bundle("second", "", &["--from", first]);
    assert_output(
        demo.run(&["bootstrap", "push", &second]),
        2,
        msg!("note-bootstrap-declined", names = "debian/pool/*"),
    );
    demo.run(&["bootstrap", "switch"]).expect(0);
    assert_eq!(demo.holders(&HOSTS, &format!("{}102", demo.prefix())), ["node2"]);
    assert_output(demo.run(&["bootstrap", "push", &second, "--yes"]), 1, "bootstrap failback");
    demo.run(&["bootstrap", "failback"]).expect(0);
    assert_output(
        demo.run(&["bootstrap", "push", &second, "--yes"]),
        0,
        msg!("bootstrap-lacks", host = "node1", size = "* KiB"),
    );
    demo.assert_both_serve("second");
    demo.sh("node3", "apt-get -q update -o APT::Update::Error-Mode=any && ! apt-get download hello");
    assert_output(demo.run(&["bootstrap", "push", first]), 1, "--allow-older");
    assert_output(
        demo.run(&["bootstrap", "push", &demo.bundle("foreign", "", &["--key", "other.key"])]),
        2,
        msg!("note-bundle-other-signer"),
    );
    assert_output(demo.run(&["bootstrap", "rollback"]), 0, msg!("bootstrap-has", number = 3, bundle = "first*"));
    demo.assert_both_serve("first");
    demo.sh("node3", "cd /tmp; apt-get -q update && apt-get download hello");
    let full_bundle = demo.bundle("whole", "", &[]);
    demo.fail_back_to_primary();
    demo.run(&["bootstrap", "push", &full_bundle, "--yes"]).expect(0);
    full_bundle
}

fn corrupt_blobs_are_repaired(demo: &Demo, bundle: &str) {
    let blob = format!("{DIRECTORY}/blobs/{}", hash::digest_bytes(b"this is whole").blob_path());
    let flip = format!("printf T | dd of={blob} conv=notrunc status=none");
    demo.sh("node2", &flip);
    eventually("it has the other's", LIMIT, || demo.try_sh("node2", &format!("cat {blob}")).1 == "this is whole");
    demo.wait_until_pair_is_healthy();
    demo.fail_back_to_primary();
    // Without the sync daemon, the damage is first detected by the switchover.
    demo.sh("node2", &format!("systemctl stop quorate-bootstrap-keeper; {flip}"));
    assert_output(demo.run(&["bootstrap", "switch"]), 1, "files/read me");
    demo.sh("node1", &flip);
    eventually("neither serves it", LIMIT, || demo.fetch_text_file(&demo.address("node1")) == "404 ");
    demo.sh("node2", "systemctl start quorate-bootstrap-keeper");
    eventually("it is named, and the rest is served", LIMIT, || {
        demo.run(&["bootstrap", "status"]).stdout.says(msg!("note-bootstrap-damaged")) && demo.can_pull_image()
    });
    assert_output(demo.run(&["bootstrap", "push", bundle]), 0, msg!("bootstrap-lacks", host = "node1", size = "13 B"));
    demo.assert_both_serve("whole");
}

fn failed_pushes_change_nothing(demo: &Demo) {
    fs::write(demo.directory().join("big"), noise(3, 48 << 20)).unwrap();
    let third = demo.bundle("third", "", &[]);
    demo.fail_back_to_primary();
    let (tampered, mut bytes) = (format!("{third}-tampered"), fs::read(&third).unwrap());
    let in_big = bytes.windows(16).position(|window| window == noise(3, 16)).unwrap();
    bytes[in_big] ^= 1;
    fs::write(&tampered, bytes).unwrap();
    assert_output(demo.run(&["bootstrap", "push", &tampered]), 1, "files/big");
    demo.assert_both_serve("whole");
    demo.sh("node2", &format!("fallocate -l 160M {DIRECTORY}/theirs"));
    assert_output(demo.run(&["bootstrap", "push", &third]), 1, msg!("note-bootstrap-no-room"));
    demo.sh("node2", &format!("rm {DIRECTORY}/theirs"));
    let mut push = demo.spawn(&["bootstrap", "push", &third]);
    demo.sh("node2", &format!("timeout 60 sh -c 'until find {DIRECTORY}/incoming {DIRECTORY}/blobs -size +6M | grep .; do sleep 0.01; done'"));
    push.kill().and_then(|()| push.wait()).unwrap();
    assert!(["200 this is whole", "200 this is third"].contains(&demo.fetch_text_file(NAME).as_str()));
    demo.fail_back_to_primary();
    let again = demo.run(&["bootstrap", "push", &third]).expect(0).stdout;
    assert!(
        again.says(msg!("bootstrap-lacks", host = "node2"))
            && !again.says(msg!("bootstrap-lacks", host = "node2", size = "48*")),
        "{again}"
    );
    demo.assert_both_serve("third");
}

fn a_host_that_missed_a_push_serves_only_after_syncing(demo: &mut Demo) {
    let fourth = demo.bundle("fourth", "", &[]);
    demo.assert_fails_over("third", Duration::from_secs(10));
    assert_output(demo.run(&["bootstrap", "push", &fourth]), 1, "--only node2");
    demo.run(&["bootstrap", "push", &fourth, "--only", "node2"]).expect(3);
    eventually("the third host tells of it", LIMIT, || demo.metric("node3", wire::registry::PUSHED_METRIC) == Some(6));
    demo.lab.kill("node2").unwrap();
    demo.lab.start("node1").unwrap();
    eventually("it says that it is behind", LIMIT, || {
        assert!(!demo.fetch_text_file(&demo.address("node1")).starts_with("200"));
        demo.run(&["bootstrap", "status"]).stdout.says(msg!(
            "note-bootstrap-behind",
            host = "node1",
            has = 5,
            newest = 6
        ))
    });
    assert_output(demo.run(&["bootstrap", "failback"]), 1, msg!("note-bootstrap-behind", newest = 6));
    demo.lab.start("node2").unwrap();
    demo.wait_until_pair_is_healthy();
    demo.assert_both_serve("fourth");
    demo.run(&["bootstrap", "failback"]).expect(0);

    // Simulate a disk that became read-only after errors, so that the damaged blob cannot be repaired.
    let blob = format!("{DIRECTORY}/blobs/{}", hash::digest_bytes(b"this is fourth").blob_path());
    demo.sh("node1", &format!("echo this is fifth > /run/bad; mount --bind /run/bad {blob}"));
    eventually("the standby serves it", LIMIT, || {
        demo.fetch_text_file(&demo.address("node1")) == "503 " && demo.fetch_text_file(NAME) == "200 this is fourth"
    });
    assert_output(demo.run(&["bootstrap", "status"]), 3, msg!("note-bootstrap-unsound"));
}

/// An external BIND server, with a zone and a key that may update one name in it.
const EXTERNAL_DNS: &str = r#"set -e; cd /etc/bind
echo 'key "theirs" { algorithm hmac-sha256; secret "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3"; };
zone "example.com" { type primary; file "/var/cache/bind/example"; update-policy { grant theirs name bootstrap.example.com. A; }; };' > named.conf.local
echo 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; };' > named.conf.options
printf '$TTL 5\n@ SOA ns root 1 9 9 9 1\n@ NS ns\nns A 127.0.0.1\n' > /var/cache/bind/example
systemctl start named"#;

#[test]
fn the_endpoint_fails_over_by_dns_without_a_virtual_ip() {
    let file = EXAMPLE
        .replace("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: bootstrap.example.com }")
        .replace("    mirrors:", "    dns: {}\n    mirrors:");
    let mut demo = Demo::with_options(&file, Options { bare: false, ..options("e2e-bootstrap-dns", 3) });
    demo.create_bundle_sources();
    let (first, [primary, standby, third]) = (demo.bundle("first", "", &[]), HOSTS.map(|host| demo.address(host)));
    let set_resolvers = |demo: &Demo, host, addresses: &[&String]| {
        let lines: String = addresses.iter().map(|address| format!("nameserver {address}\n")).collect();
        demo.sh(host, &format!("echo '{lines}options timeout:1' > /etc/resolv.conf"));
    };
    assert_output(demo.run(&["check", "--hosts"]), 0, msg!("note-bootstrap-to-be-asked"));
    HOSTS.into_iter().for_each(|host| set_resolvers(&demo, host, &[&primary, &standby]));
    demo.run(&["apply", "--yes", "--from", &first]).expect(0);
    demo.assert_plan_is_empty();
    let answers = |demo: &Demo, query: &str| {
        [&primary, &standby].map(|server| demo.sh("node3", &format!("dig +short @{server} {query}")))
    };
    assert_eq!(answers(&demo, NAME), [0; 2].map(|_| format!("{primary}\n")));
    assert_eq!(answers(&demo, &format!("-x {standby}")), [0; 2].map(|_| format!("{NAME}.\n")));
    for host in HOSTS {
        assert_eq!(demo.sh(host, &format!("dig +short -x {primary} -x {standby}")), format!("{NAME}.\n").repeat(2));
    }
    let foreign_update = format!("server {primary}\nupdate add x.{NAME} 5 A 192.0.2.1\nsend");
    demo.sh(
        "node1",
        &format!("! grep {NAME} /etc/hosts && echo '{foreign_update}' | nsupdate -k /etc/bind/quorate.key 2>&1 | grep REFUSED"),
    );

    assert!(!demo.run(&["bootstrap", "status"]).expect(0).stdout.says(msg!("note-bootstrap-nameless")));
    demo.edit("12, roles: [control, bootstrap]", "12, roles: [control]");
    assert!(demo.run(&["plan"]).stdout.says(msg!(
        "note-plan-bootstrap-resolvers",
        now = primary,
        was = format!("{primary}, {standby}")
    )));
    demo.edit("12, roles: [control]", "12, roles: [control, bootstrap]");
    set_resolvers(&demo, "node3", &[&primary]);
    assert_output(demo.run(&["bootstrap", "status"]), 3, msg!("note-bootstrap-one-resolver", missing = standby));
    set_resolvers(&demo, "node3", &[&primary, &standby]);
    demo.sh("node3", &format!("echo {primary} {NAME} >> /etc/hosts"));
    assert_output(demo.run(&["bootstrap", "status"]), 3, msg!("note-platform-name-pinned"));
    demo.sh("node3", "sed -i '$d' /etc/hosts");

    demo.assert_fails_over("first", Duration::from_secs(15));
    an_hour_on_standby_fires_an_alert(&demo);
    demo.lab.start("node1").unwrap();
    let first_answer =
        format!("until dig +short +tries=1 +time=1 @{primary} {NAME} | grep '^[0-9]'; do sleep 0.02; done");
    assert_eq!(demo.sh("node3", &first_answer), format!("{standby}\n"));
    demo.wait_until_pair_is_healthy();
    eventually("it stays with the standby", LIMIT, || answers(&demo, NAME) == [0; 2].map(|_| format!("{standby}\n")));
    demo.run(&["bootstrap", "failback"]).expect(0);
    assert_eq!(demo.sh("node3", &format!("dig +short {NAME}")), format!("{primary}\n"));

    if is_full_suite() {
        changes_cause_no_outage(&demo);
        // Fail back immediately after the primary has returned.
        demo.assert_fails_over("first", Duration::from_secs(15));
        demo.lab.start("node1").unwrap();
        demo.run(&["bootstrap", "failback"]).expect(0);
        std::thread::sleep(Duration::from_secs(3));
        assert_eq!(answers(&demo, NAME), [0; 2].map(|_| format!("{primary}\n")));
        demo.drill_pair("20");
        demo.sh("node3", EXTERNAL_DNS);
        fs::write(demo.directory().join("secret"), "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3\n").unwrap();
        let secret = format!("secretFrom: {{ file: {}/secret }}", demo.directory().display());
        demo.edit("dns: {}", &format!("dns: {{ server: {{ address: {third}, key: theirs, {secret} }} }}"));
        HOSTS.into_iter().for_each(|host| set_resolvers(&demo, host, &[&third]));
        assert_output(demo.apply(), 3, msg!("note-bootstrap-only-resolver"));
        HOSTS.into_iter().for_each(|host| set_resolvers(&demo, host, &[&third, &standby]));
        demo.apply().expect(0);
        demo.run(&["bootstrap", "failback"]).expect(0);
        assert_output(
            demo.run(&["bootstrap", "status"]),
            0,
            msg!("note-bootstrap-nameless", hosts = "node1, node2, node3", address = primary),
        );
        demo.assert_fails_over("first", Duration::from_secs(15));
        demo.lab.start("node1").unwrap();
        demo.fail_back_to_primary();
        dns_is_switched_manually(&demo, &primary);
    }
}

/// `apply` does not revert a manual switchover, and deploys a new standby before it restarts the primary.
fn changes_cause_no_outage(demo: &Demo) {
    demo.run(&["bootstrap", "switch"]).expect(0);
    std::thread::sleep(Duration::from_secs(8));
    demo.edit("mirrors: [", "mirrors: [more.example.com, ");
    assert!(!demo.run(&["apply", "--yes"]).stderr.says(msg!("note-bootstrap-brought-back")));
    assert_output(demo.run(&["bootstrap", "status"]), 0, msg!("note-bootstrap-on-standby"));
    demo.run(&["bootstrap", "failback"]).expect(0);
    let file = fs::read_to_string(demo.file()).unwrap();
    let moved = file.replace("12, roles: [control, bootstrap]", "12, roles: [control]");
    for text in [moved.replace("13, roles: [", "13, roles: [bootstrap, "), file] {
        fs::write(demo.file(), text).unwrap();
        let ended = demo.run(&["apply", "--yes"]);
        assert!([0, 3].contains(&ended.code) && !format!("{ended:?}").says(msg!("note-guard-refused")), "{ended:?}");
    }
    demo.fail_back_to_primary();
}

/// Runs `promtool test` with the cluster's alert rules and the standby's metric.
fn an_hour_on_standby_fires_an_alert(demo: &Demo) {
    const METRIC: &str = "quorate_bootstrap_standby_seconds";
    let rules = Command::new(env!("CARGO_BIN_EXE_quorate")).arg("alerts").arg(demo.file()).output().unwrap();
    fs::write(demo.directory().join("rules.yaml"), CommandOutput::from(rules).expect(0).stdout).unwrap();
    let fires = || {
        let (series, seconds) = (demo.metric_lines("node2", METRIC), demo.metric("node2", METRIC).unwrap());
        let input = json!([{ "series": series.split(' ').next(), "values": format!("{seconds}x5") }]);
        let firing = r#"count(ALERTS{alertstate="firing", alertname=~"(?i).*standby.*"})"#;
        let expected = json!([{ "expr": firing, "eval_time": "3m", "exp_samples": [{ "labels": "{}", "value": 1 }] }]);
        let test = json!({ "interval": "1m", "input_series": input, "promql_expr_test": expected });
        let test_file = json!({ "rule_files": ["rules.yaml"], "tests": [test] });
        fs::write(demo.directory().join("test.json"), test_file.to_string()).unwrap();
        let mut promtool = Command::new("promtool");
        promtool.args(["test", "rules", "test.json"]).current_dir(demo.directory()).output().unwrap().status.success()
    };
    assert!(!fires());
    let set_failover_time = |ms: i64| {
        let edit =
            format!(r#"sed -Ei 's/("sinceMs":)[0-9]+/\1{ms}/' {DIRECTORY}/choice.json {RUNTIME}/{STATUS_FILENAME}"#);
        demo.sh("node2", &format!("k=quorate-bootstrap-keeper; systemctl stop $k; {edit}; systemctl start $k"));
    };
    set_failover_time(host_system::clock::now_ms() - 3_700_000);
    eventually("it is exported", LIMIT, || demo.metric("node2", METRIC) > Some(3600));
    assert!(fires());
    // Reset the failover time, or the primary's stored choice of the active host would be newer and win.
    set_failover_time(host_system::clock::now_ms());
}

/// Without a DNS server to update, the operator must change the record.
fn dns_is_switched_manually(demo: &Demo, primary: &str) {
    let text = fs::read_to_string(demo.file()).unwrap();
    fs::write(demo.file(), text.lines().filter(|line| !line.contains("theirs")).collect::<Vec<_>>().join("\n"))
        .unwrap();
    demo.apply().expect(0);
    assert_output(
        demo.run(&["bootstrap", "switch"]),
        1,
        msg!("note-bootstrap-switch-by-hand", name = NAME, address = demo.address("node2")),
    );
    let certificate = "/etc/quorate/bootstrap/tls/server";
    demo.sh("node2", &format!("for end in crt key; do cp /etc/quorate/pki/host.$end {certificate}.$end; done; systemctl restart quorate-bootstrap"));
    assert_output(demo.run(&["bootstrap", "switch"]), 1, "certificate");
    demo.sh("node3", "systemctl stop named");
    let refused = demo.run(&["bootstrap", "push", &demo.bundle("second", "", &[])]);
    assert_output(refused, 1, msg!("note-bootstrap-upgrade-nowhere"));
    assert_eq!(demo.fetch_text_file(primary), "200 this is first");
}

#[test]
fn bare_hosts_are_deployed_from_a_single_bundle() {
    let demo = Demo::with_options(
        EXAMPLE,
        Options { bare: true, release: Release::Trixie, ..crate::support::untouched("e2e-bootstrap-bare", 3) },
    );
    demo.create_bundle_sources();
    let first = demo.bundle("first", &format!("engines: {}", crate::image::image().display()), &[]);
    assert_output(demo.run(&["apply", "--yes", "--from", &first]), 0, msg!("bootstrap-served", served = 3, tried = 3));
    demo.assert_plan_is_empty();
    demo.edit("102, names", "103, names");
    demo.apply().expect(0);
    net::crypto::install_provider();
    let ca = demo.sh("node3", "cat /etc/quorate/pki/ca.crt");
    let service = components::registry::service(&demo.cluster()).unwrap();
    let client =
        net::registry::Client::new(&service, format!("{}103", demo.prefix()).parse().unwrap(), ca.as_bytes(), LIMIT);
    let seen = client.query_and_check().unwrap();
    assert_eq!((seen.status.host.as_str(), seen.generation.unwrap().content.samples.len()), ("node1", 5));
    demo.run(&["node", "drain", "node2"]).expect(0);
    assert_output(demo.run(&["bootstrap", "switch"]), 1, "node undrain node2");
    assert_output(demo.run(&["destroy", "--yes", "demo"]), 0, DIRECTORY);
}
