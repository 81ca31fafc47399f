//! The bootstrap pair keeps serving through uploads, interrupted pushes, and lost or removed hosts.

use std::fs;
use std::process::{Child, Command};
use std::time::Duration;

use lab::Options;
use net::hash;
use wire::registry::{DIRECTORY, Revision, WITNESS_RECORD};

use crate::bootstrap::{EXAMPLE, LIMIT, NAME, assert_output};
use crate::bundle_fixtures::noise;
use crate::messages::{Says, msg};
use crate::support::cases::{cases, is_full_suite};
use crate::support::{CommandOutput, Demo, eventually, options};

const PAIR: [&str; 2] = ["node1", "node2"];

/// Deploys the bundle `first` on small disks.
fn deploy_pair(lab: &str, file: &str, hosts: usize, recipe: &str) -> Demo {
    let filesystems = vec![format!("{DIRECTORY}=256M").parse().unwrap()];
    let demo = Demo::with_options(file, Options { filesystems, bare: false, ..options(lab, hosts) });
    demo.create_bundle_sources();
    let first = demo.bundle("first", recipe, &[]);
    demo.run(&["apply", "--yes", "--from", &first]).expect(0);
    demo
}

fn wait_for_exit(child: Child) -> CommandOutput {
    CommandOutput::from(child.wait_with_output().unwrap())
}

/// A minimal registry client that uploads a blob in chunks, and interrupts the second chunk.
const CHUNKED_UPLOAD_SCRIPT: &str = r"
import base64, hashlib, http.client as h, json, re, ssl, sys, time
name, password = sys.argv[1], sys.stdin.read()
context = ssl.create_default_context(cafile='/etc/quorate/pki/ca.crt')
def ask(method, path, status, body=None, **headers):
    to = h.HTTPSConnection(name, context=context, timeout=20)
    to.request(method, path, body, {key.replace('_', '-'): value for key, value in headers.items()})
    answer = to.getresponse()
    assert answer.status == status, (method, path, answer.status, answer.read())
    return answer
realm = re.search('realm=.https://[^/]*([a-z/]*)', ask('POST', '/v2/a/blobs/uploads/', 401).headers['www-authenticate'])[1]
login = 'Basic ' + base64.b64encode(f'upload:{password}'.encode()).decode()
me = {'authorization': 'Bearer ' + json.load(ask('GET', realm, 200, authorization=login))['token']}
form = f'grant_type=password&username=upload&password={password}'
assert me['authorization'].endswith(json.load(ask('POST', realm, 200, form))['access_token'])
blob = bytes(range(256)) * 16384
digest, place = 'sha256:' + hashlib.sha256(blob).hexdigest(), ask('POST', '/v2/a/blobs/uploads/', 202, **me).headers['location']
ask('PATCH', place, 202, blob[:1000], content_range='0-999', **me)
to = h.HTTPSConnection(name, context=context)
to.request('PATCH', place, blob[1000:2000000], {'content-length': str(len(blob) - 1000), **me})
time.sleep(0.5)
to.close()
at = int(ask('GET', place, 204, **me).headers['range'].split('-')[1]) + 1
assert 1000 < at <= 2000000, at
ask('PATCH', place, 416, b'x', content_range='1000-1000', **me)
ask('PUT', f'{place}?digest={digest}', 201, blob[at:], content_range=f'{at}-{len(blob) - 1}', **me)
assert ask('HEAD', f'/v2/a/blobs/{digest}', 200, **me).headers['content-length'] == str(len(blob))
ask('GET', f'/v2/a/blobs/{digest}', 404, **me)
";

/// The host and the command that an upload error mentions while node2 is down.
const NODE2_DOWN: [&str; 2] = ["node2", "quorate bootstrap status"];

/// Whether skopeo reports the registry error code DENIED, with these values in its message.
fn is_denied(output: &str, values: &[&str]) -> bool {
    output.split_once("denied").is_some_and(|(_, message)| values.iter().all(|value| message.contains(value)))
}

impl Demo {
    /// Uploads an image with a layer of `mib` MiB as `team/own:TAG`. Returns skopeo's exit code and output.
    fn upload(&self, tag: &str, mib: usize) -> (i32, String) {
        let image_directory = self.directory().join(format!("own-{tag}"));
        crate::bundle_fixtures::image(
            &image_directory,
            &noise(hash::digest_bytes(tag.as_bytes()).hex().as_bytes()[0].into(), mib << 20),
        );
        let tar = Command::new("tar").args(["-c", "."]).current_dir(image_directory).output().unwrap().stdout;
        let copy =
            format!("cd $(mktemp -d) && tar -x && skopeo copy -q --all oci:.:1 docker://{NAME}/team/own:{tag} 2>&1");
        let done = self.lab.exec_with_stdin("node3", &["sh", "-c", &copy], &tar).unwrap();
        (done.code, done.stdout)
    }

    /// Whether an anonymous client can pull the whole image.
    fn can_pull_upload(&self, from: &str, tag: &str) -> bool {
        let from =
            format!("--src-no-creds --src-cert-dir /etc/containers/certs.d/{NAME} docker://{from}/team/own:{tag}");
        self.try_sh(
            "node3",
            &format!("rm -rf /tmp/own; skopeo --command-timeout 20s copy -q --all {from} dir:/tmp/own"),
        )
        .0 == 0
    }

    fn pair_serves_upload(&self, tag: &str) -> [bool; 2] {
        PAIR.map(|host| self.can_pull_upload(&self.address(host), tag))
    }

    /// Waits until node3 has recorded all uploads of both hosts.
    #[track_caller]
    fn wait_for_witness(&self) {
        eventually("the witness has recorded the uploads", LIMIT, || {
            let record = serde_json::from_str::<Revision>(&self.try_sh("node3", &format!("cat {WITNESS_RECORD}")).1);
            let count = |host| self.sh(host, &format!("cat {DIRECTORY}/uploads-count")).trim().parse::<u64>().unwrap();
            record.is_ok_and(|record| PAIR.map(count) == [record.uploads; 2])
        });
    }

    fn power_cycle(&mut self, host: &str) {
        self.lab.kill(host).unwrap();
        self.lab.start(host).unwrap();
    }

    fn log_in(&self, program: &str) {
        let login = [program, "login", "--username", "upload", "--password-stdin", NAME];
        let done = self.lab.exec_with_stdin("node3", &login, self.password("bootstrap/upload").as_bytes()).unwrap();
        assert_eq!(done.code, 0, "{}", done.stderr);
    }
}

#[test]
fn a_host_restored_from_a_disk_snapshot_serves_no_deleted_tag() {
    let mut demo =
        deploy_pair("e2e-pair-stale", &EXAMPLE.replace("    mirrors:", "    uploads: true\n    mirrors:"), 3, "");
    demo.fail_back_to_primary();
    demo.log_in("skopeo");
    assert_eq!(demo.upload("1", 1).0, 0);
    demo.sh("node2", &format!("cp -a {DIRECTORY} /srv/snapshot"));
    assert_eq!(demo.upload("2", 2).0, 0);
    demo.sh("node3", &format!("skopeo delete docker://{NAME}/team/own:1"));
    let restore = format!("find {DIRECTORY} -mindepth 1 -delete; cp -a /srv/snapshot/. {DIRECTORY}");
    // Make the upload index immutable, so that the host cannot sync.
    demo.sh(
        "node2",
        &format!("set -e; systemctl stop quorate-bootstrap-keeper; {restore}; chattr +i {DIRECTORY}/uploads"),
    );
    demo.power_cycle("node2");
    eventually("the host is reported", LIMIT, || demo.status().stdout.contains("bootstrap-uploads-behind"));
    assert_eq!(demo.pair_serves_upload("1"), [false; 2]);
    demo.sh("node2", &format!("chattr -i {DIRECTORY}/uploads"));
    demo.wait_until_pair_is_healthy();
    assert_eq!([demo.pair_serves_upload("1"), demo.pair_serves_upload("2")], [[false; 2], [true; 2]]);
    the_witness_detects_a_restored_disk_while_the_peer_is_offline(&mut demo, &restore);
}

fn the_witness_detects_a_restored_disk_while_the_peer_is_offline(demo: &mut Demo, restore: &str) {
    let node2 = demo.address("node2");
    demo.fail_back_to_primary();
    demo.wait_for_witness();
    demo.sh("node2", &format!("rm -r /srv/snapshot && cp -a {DIRECTORY} /srv/snapshot"));
    demo.sh("node3", "systemctl stop quorate-agent");
    assert_eq!(demo.upload("3", 1).0, 0, "an upload needs no witness");
    demo.sh("node3", "systemctl start quorate-agent");
    demo.wait_for_witness();

    demo.lab.kill("node1").unwrap();
    demo.power_cycle("node2");
    eventually("a current host serves alone", LIMIT, || demo.can_pull_upload(&node2, "3"));

    // The restarted witness has only its stored record.
    demo.sh("node2", &format!("set -e; systemctl stop quorate-bootstrap-keeper; {restore}"));
    demo.lab.kill("node2").unwrap();
    demo.sh("node3", "systemctl restart quorate-agent");
    demo.lab.start("node2").unwrap();
    let is_withheld = |demo: &Demo| {
        assert!(!demo.fetch_text_file(&node2).starts_with("200"));
        demo.run(&["bootstrap", "status"]).stdout.says(msg!("note-bootstrap-uploads-missing", host = "node2"))
    };
    eventually("the witness exposes the restore", LIMIT, || is_withheld(demo));
    demo.sh("node3", "systemctl stop quorate-agent");
    demo.power_cycle("node2");
    eventually("the host remembers it without the witness", LIMIT, || is_withheld(demo));
    demo.sh("node3", "systemctl start quorate-agent");

    let accepted = demo.run(&["bootstrap", "rollback", "--only", "node2"]);
    assert_output(accepted, 3, msg!("note-bootstrap-without-uploads", host = "node2"));
    assert_eq!(demo.fetch_text_file(&node2), "200 this is first");
    assert_eq!(["2", "3"].map(|tag| demo.can_pull_upload(&node2, tag)), [true, false]);
    demo.lab.start("node1").unwrap();
    eventually("the returning peer brings the upload back", LIMIT, || demo.pair_serves_upload("3") == [true; 2]);
    demo.wait_until_pair_is_healthy();
}

#[test]
fn an_upload_is_acknowledged_when_both_hosts_have_it() {
    let mut demo =
        deploy_pair("e2e-uploads", &EXAMPLE.replace("    mirrors:", "    uploads: true\n    mirrors:"), 3, "");
    demo.assert_plan_is_empty();
    assert!(demo.can_pull_image(), "without an account");
    let (code, output) = demo.upload("1", 1);
    assert!(code != 0 && output.contains("secret show bootstrap/upload"), "{output}");
    assert_ne!(demo.try_sh("node3", &format!("skopeo login -u upload -p wrong {NAME}")).0, 0);
    let password = demo.password("bootstrap/upload");
    let chunked = demo
        .lab
        .exec_with_stdin("node3", &["python3", "-c", CHUNKED_UPLOAD_SCRIPT, NAME], password.as_bytes())
        .unwrap();
    assert_eq!(chunked.code, 0, "{}", chunked.stderr);

    demo.log_in("skopeo");
    assert_eq!((demo.upload("1", 8), demo.pair_serves_upload("1")), ((0, String::new()), [true; 2]));
    assert!(demo.sh("node3", &format!("skopeo list-tags docker://{NAME}/team/own")).contains("\"1\""));
    assert_output(demo.run(&["bootstrap", "status"]), 0, msg!("bootstrap-uploaded", count = 3));
    assert_output(demo.run(&["bootstrap", "uploads"]), 0, "UPLOADED\nteam/own@sha256:");
    let listed = demo.run(&["bootstrap", "uploads", "--json"]).expect(0).json();
    assert!(
        listed[0]["tags"][0] == "1" && listed[0]["bytes"].as_u64() > Some(8 << 20) && listed[1].is_null(),
        "{listed}"
    );
    let overwrite =
        format!("skopeo copy -q docker://{NAME}/team/own:1 docker://{NAME}/registry.example.com/team/web:1 2>&1");
    assert!(is_denied(&demo.try_sh("node3", &overwrite).1, &["team/web:1"]));
    for host in PAIR {
        demo.sh(
            host,
            &format!("fallocate -l $(($(df -k --output=avail {DIRECTORY} | tail -1) - 70000))K {DIRECTORY}/theirs"),
        );
        let (code, output) = demo.upload("large", 8);
        assert!(
            code != 0 && is_denied(&output, &["MiB"]) && demo.pair_serves_upload("large") == [false; 2],
            "{host}: {output}"
        );
        demo.sh(host, &format!("rm {DIRECTORY}/theirs"));
    }
    demo.fail_back_to_primary();
    demo.sh("node3", &format!("skopeo copy -q docker://{NAME}/team/own:1 docker://{NAME}/charts/web:2.0.0"));
    crate::bundle_fixtures::chart(demo.directory(), "2.0.0");
    assert_output(
        demo.run(&["bootstrap", "push", &demo.bundle("second", "", &[]), "--yes"]),
        0,
        msg!("note-bootstrap-hides", names = "charts/web:2.0.0*"),
    );
    if is_full_suite() {
        podman_and_containerd_can_upload(&demo);
    }

    // The standby accepts uploads too. It later returns with an empty disk.
    demo.run(&["bootstrap", "switch"]).expect(0);
    assert_eq!(demo.upload("2", 1).0, 0);
    demo.lab.kill("node2").unwrap();
    eventually("the other one has both", LIMIT, || demo.can_pull_upload(NAME, "2") && demo.can_pull_upload(NAME, "1"));
    let (code, output) = demo.upload("3", 1);
    assert!(code != 0 && is_denied(&output, &NODE2_DOWN) && !demo.can_pull_upload(NAME, "3"), "{output}");
    demo.lab.start("node2").unwrap();
    demo.wait_until_pair_is_healthy();
    demo.sh("node2", &format!("systemctl stop quorate-bootstrap-keeper; find {DIRECTORY} -mindepth 1 -delete; systemctl start quorate-bootstrap-keeper"));
    eventually("it has the generation again", LIMIT, || {
        demo.fetch_text_file(&demo.address("node2")) == "200 this is second"
    });
    assert_eq!([demo.pair_serves_upload("1"), demo.pair_serves_upload("2")], [[true; 2]; 2]);
    demo.sh("node1", &format!("sed -i s,team/own:2,team/own:4, {DIRECTORY}/uploads"));
    eventually("a damaged list is the other's again", LIMIT, || {
        demo.try_sh("node1", &format!("grep -q team/own:2 {DIRECTORY}/uploads")).0 == 0
    });
    demo.wait_until_pair_is_healthy();
    demo.sh("node3", &format!("skopeo delete docker://{NAME}/team/own:2"));
    assert_eq!([demo.pair_serves_upload("1"), demo.pair_serves_upload("2")], [[true; 2], [false; 2]]);
    demo.sh(
        "node3",
        &format!(
            "skopeo copy -q docker://{NAME}/team/own:1 docker://{NAME}/gone:1; skopeo delete docker://{NAME}/gone:1"
        ),
    );
    let catalogue = demo.http_request(&["GET", &format!("https://{NAME}/v2/_catalog")]);
    assert!(catalogue.contains("team/own") && !catalogue.contains("gone"), "{catalogue}");
    if is_full_suite() {
        // The peer accepts the request but never responds.
        demo.fail_back_to_primary();
        demo.hold_lock("node2", DIRECTORY);
        let again = format!("skopeo copy -q docker://{NAME}/team/own:1 docker://{NAME}/team/own:4 2>/tmp/said");
        demo.sh("node3", &format!("systemd-run --quiet --unit again sh -c '{again}'"));
        demo.await_lock_waiter("node2", DIRECTORY);
        demo.lab.pause("node2").unwrap();
        eventually("it is refused", LIMIT, || is_denied(&demo.sh("node3", "cat /tmp/said"), &NODE2_DOWN));
        demo.lab.resume("node2").unwrap();
        demo.release_lock("node2");
        eventually("both have what one has taken", LIMIT, || demo.pair_serves_upload("4") == [true; 2]);
    }
    demo.run(&["secret", "rotate", "--account", "bootstrap/upload", "--yes"]).expect(0);
    assert!(demo.upload("5", 1).0 != 0 && demo.can_pull_image(), "an outdated login does not block pulls");
}

fn podman_and_containerd_can_upload(demo: &Demo) {
    demo.install_podman("node3", &["containerd"]);
    let password = demo.password("bootstrap/upload");
    let (web, ctr) = ("registry.example.com/team/web:1", "--hosts-dir /etc/containerd/certs.d");
    demo.log_in("podman");
    demo.sh("node3", &format!("podman pull -q {web} && podman push -q {web} {NAME}/team/own:podman"));
    demo.sh(
        "node3",
        &format!("systemctl start containerd && ctr content fetch --all-platforms {ctr} {NAME}/team/own:1"),
    );
    demo.sh(
        "node3",
        &format!("timeout 60 ctr image push {ctr} --user upload:{password} {NAME}/team/own:ctr {NAME}/team/own:1"),
    );
    assert_eq!([demo.pair_serves_upload("podman"), demo.pair_serves_upload("ctr")], [[true; 2]; 2]);
}

/// The stage at which a push is blocked.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
enum Stage {
    Sending,
    /// Only the primary has staged the generation.
    Staging,
    Staged,
    /// Only the primary serves the generation.
    Activating,
}

#[derive(Clone, Copy, Debug)]
enum Disruption {
    KillPush,
    CtrlC,
    Kill(&'static str),
    FillDisk(&'static str),
}

impl Demo {
    /// Takes a lock that a push needs.
    fn hold_lock(&self, host: &str, path: &str) {
        let hold =
            format!("systemd-run --quiet --collect --unit bar flock {path} sh -c 'touch /run/barred; sleep 600'");
        self.sh(host, &format!("rm -f /run/barred; {hold}; until test -e /run/barred; do sleep 0.02; done"));
    }

    fn release_lock(&self, host: &str) {
        self.try_sh(host, "systemctl stop bar");
    }

    /// Waits until a process blocks on the lock of `path`.
    fn await_lock_waiter(&self, host: &str, path: &str) {
        eventually(&format!("the push waits on {host}"), LIMIT, || {
            self.try_sh(host, &format!("grep -q -- \"-> .*:$(stat -c %i {path}) \" /proc/locks")).0 == 0
        });
    }

    fn push_until(&self, stage: Stage, bundle: &str, big: &[u8]) -> Child {
        let first_lock = match stage {
            Stage::Sending => format!("{DIRECTORY}/incoming/{}", hash::digest_bytes(big).hex()),
            _ => DIRECTORY.to_owned(),
        };
        self.hold_lock("node2", &first_lock);
        let push = self.spawn(&["bootstrap", "push", bundle]);
        self.await_lock_waiter("node2", &first_lock);
        let has_blob =
            format!("test -e {DIRECTORY}/blobs/{} && ! ls {DIRECTORY}/incoming/*", hash::digest_bytes(big).blob_path());
        eventually("the primary has all", LIMIT, || self.try_sh("node1", &has_blob).0 == 0);
        if stage >= Stage::Staging {
            let staged = format!(
                "grep -l '\"content\":{{\"bundle\":\"{}\"' {DIRECTORY}/generations/*-*/generation.json",
                bundle.rsplit('/').next().unwrap()
            );
            eventually("the primary has staged it", LIMIT, || self.try_sh("node1", &staged).0 == 0);
        }
        for (from, blocked_host, released_host) in
            [(Stage::Staged, "node1", "node2"), (Stage::Activating, "node2", "node1")]
        {
            if stage >= from {
                self.hold_lock(blocked_host, DIRECTORY);
                self.release_lock(released_host);
                self.await_lock_waiter(blocked_host, DIRECTORY);
            }
        }
        push
    }

    /// The bundle that a server serves. Asserts that both files come from the same bundle.
    fn served_bundle(&self, server: &str) -> Option<String> {
        let text = || self.fetch_text_file(server).strip_prefix("200 this is ").map(str::to_owned);
        let (before, big) =
            (text()?, self.http_request(&["GET", &format!("https://{server}/files/big"), "Range: bytes=-8"]));
        assert!(
            text().as_ref() != Some(&before) || big.trim_end() == format!("206 {before}"),
            "{server}: {before}, {big}"
        );
        Some(before)
    }
}

#[test]
fn a_push_interrupted_at_any_stage_stays_atomic_and_resumes() {
    let mut demo = deploy_pair("e2e-pushes", EXAMPLE, 3, "");
    let stages = [Stage::Sending, Stage::Staging, Stage::Staged, Stage::Activating];
    let disruptions = [
        Disruption::KillPush,
        Disruption::CtrlC,
        Disruption::Kill("node1"),
        Disruption::Kill("node2"),
        Disruption::FillDisk("node1"),
        Disruption::FillDisk("node2"),
    ];
    let bundle = |demo: &Demo, n: usize| {
        let name = format!("push{n}");
        let big = [noise(n as u64, 4 << 20), format!("{name:8}").into()].concat();
        fs::write(demo.directory().join("big"), &big).unwrap();
        (demo.bundle(&name, "", &[]), name, big)
    };
    let (path, mut before, _) = bundle(&demo, 0);
    demo.run(&["bootstrap", "push", &path]).expect(0);
    for (n, (stage, disruption)) in
        cases(stages.into_iter().flat_map(|s| disruptions.map(|b| (s, b))), 2).into_iter().enumerate()
    {
        println!("{disruption:?} while {stage:?}");
        let (path, name, big) = bundle(&demo, n + 1);
        demo.fail_back_to_primary();
        let mut push = demo.push_until(stage, &path, &big);
        match disruption {
            Disruption::KillPush => push.kill().unwrap(),
            Disruption::CtrlC => {
                assert!(Command::new("kill").args(["-INT", &push.id().to_string()]).status().unwrap().success());
                assert_eq!(push.wait().unwrap().code(), Some(130));
            }
            Disruption::Kill(host) => demo.lab.kill(host).unwrap(),
            Disruption::FillDisk(host) => drop(demo.try_sh(host, &format!("cat /dev/zero > {DIRECTORY}/theirs"))),
        }
        let alive: Vec<_> =
            PAIR.into_iter().filter(|host| !matches!(disruption, Disruption::Kill(dead) if dead == *host)).collect();
        alive.iter().for_each(|host| demo.release_lock(host));
        let pushed = wait_for_exit(push);
        let stopped =
            stage == Stage::Sending && !matches!(disruption, Disruption::FillDisk(_) | Disruption::Kill("node1"));
        for host in &alive {
            let served = demo.served_bundle(&demo.address(host));
            let new = served.as_ref() == Some(&name);
            assert!(served.is_none_or(|served| served == before || new) && !(stopped && new), "{host}: {pushed:?}");
            assert!(pushed.code != 0 || new, "{host}: {pushed:?}");
        }
        eventually("the name serves", LIMIT, || demo.served_bundle(NAME).is_some() && demo.can_pull_image());
        match disruption {
            Disruption::KillPush | Disruption::CtrlC => {}
            Disruption::Kill(host) => demo.lab.start(host).unwrap(),
            Disruption::FillDisk(host) => drop(demo.sh(host, &format!("rm -f {DIRECTORY}/theirs"))),
        }
        demo.fail_back_to_primary();
        let again = demo.run(&["bootstrap", "push", &path]).expect(0).stdout;
        let complete_hosts = if stage == Stage::Sending { &PAIR[..1] } else { &PAIR };
        assert!(
            complete_hosts.iter().all(|host| again.says(msg!("bootstrap-lacks", host = host, size = "0 B"))),
            "{again}"
        );
        demo.assert_both_serve(&name);
        before = name;
    }
}

/// The run adds a service, whose package is being downloaded from the active host.
#[test]
fn apply_continues_if_the_active_bootstrap_host_is_killed() {
    let mut demo = deploy_pair(
        "e2e-pair-apply",
        &EXAMPLE.replace("roles: [control] }", "roles: [control, build] }"),
        3,
        "packages: { names: [busybox-static] }",
    );
    demo.fail_back_to_primary();
    let run = "run: { packages: [busybox-static], command: [/bin/busybox, httpd, -f, -p, '8080'] }";
    demo.edit(
        "  bootstrap:\n",
        &format!("  services:\n    - {{ name: web, role: build, ports: [8080], {run} }}\n  bootstrap:\n"),
    );
    let slow = format!("ip daddr {} tcp sport 443 limit rate over 30 kbytes/second drop", demo.address("node3"));
    demo.sh("node1", &format!("nft 'add table inet slow; add chain inet slow out {{ type filter hook output priority 0; }}; add rule inet slow out {slow}'"));
    let plan = demo.run(&["plan", "--json"]).json();
    let apply = demo.spawn(&["apply", "--yes"]);
    // The guard may refuse to restart an agent once node1 is down.
    eventually("the agents are updated", LIMIT, || {
        let journal = demo.run_directory(apply.id()).and_then(|run| fs::read_to_string(run.join("journal.jsonl")).ok());
        let entries = journal.iter().flat_map(|text| text.lines()).flat_map(serde_json::from_str::<serde_json::Value>);
        let done: Vec<_> =
            entries.filter(|entry| entry["outcome"] == "done").map(|entry| entry["step"].clone()).collect();
        plan["steps"].as_array().unwrap().iter().all(|step| step["component"] != "agent" || done.contains(&step["id"]))
    });
    eventually("apt is fetching", LIMIT, || demo.try_sh("node3", "ls /var/cache/apt/archives/partial/busybox*").0 == 0);
    demo.lab.kill("node1").unwrap();
    wait_for_exit(apply).expect(3);
    assert_eq!(demo.try_sh("node3", "ss -Hltn sport 8080 | grep .").0, 0, "the first run starts the service");
    demo.lab.start("node1").unwrap();
    demo.wait_until_pair_is_healthy();
    demo.apply().expect(0);
}

/// A removed host loses access, while external clients, which cannot be given a new root CA, keep working.
#[test]
fn removing_hosts_does_not_affect_external_clients() {
    let workers: String =
        [4, 5].map(|n| format!("    - {{ name: node{n}, address: 10.88.0.1{n}, roles: [build] }}\n")).concat();
    let mut demo = deploy_pair(
        "e2e-pair-leave",
        &EXAMPLE.replace("\n  endpoints:", &format!("{workers}\n  endpoints:")),
        5,
        "packages: { names: [hello] }",
    );
    let root = || fs::read(demo.state().join("quorate/demo/root-ca.crt")).unwrap();
    let (service, vip) = (components::registry::service(&demo.cluster()).unwrap(), format!("{}102", demo.prefix()));
    net::crypto::install_provider();
    let served = |root: &[u8]| {
        net::registry::Client::new(&service, vip.parse().unwrap(), root, Duration::from_secs(5))
            .query_and_check()
            .is_ok()
    };
    let first = root();
    demo.sh("node4", "cp -r /etc/quorate/pki /root/copy");
    let query_etcd = format!(
        "cd /root/copy; ETCDCTL_API=3 etcdctl --insecure-skip-tls-verify --cert host.crt --key host.key --endpoints https://{}:2379 get a",
        demo.address("node3")
    );
    demo.sh("node4", &query_etcd);
    let removed = demo.run(&["node", "remove", "node4", "--yes"]).expect(0).stdout;
    assert!(
        removed.says(msg!("note-authority-outside-stays")) && !removed.says(msg!("note-node-had-outside-key")),
        "{removed}"
    );
    assert_ne!(demo.try_sh("node4", &query_etcd).0, 0);
    let second = root();
    assert!(second != first && served(&first) && served(&second) && demo.can_pull_image());
    demo.sh("node3", "apt-get -q update -o APT::Update::Error-Mode=any");
    demo.assert_plan_is_empty();

    // For a lost host, the rotation depends on the keys that it held.
    demo.lab.kill("node5").unwrap();
    assert_output(demo.run(&["node", "remove", "node5", "--lost", "--yes"]), 0, msg!("note-authority-outside-stays"));
    assert!(served(&first));
    interrupt_ca_rotation(&demo);
    assert_output(demo.run(&["secret", "rotate", "--authorities", "--yes"]), 0, msg!("note-authority-outside-stays"));
    assert!(served(&first));
    assert_output(demo.run(&["secret", "rotate", "--authorities", "--yes"]), 0, msg!("note-authority-hand-out"));
    let last = fs::read(demo.state().join("quorate/demo/root-ca.crt")).unwrap();
    assert!(!served(&first) && !served(&second) && served(&last) && demo.can_pull_image());
    assert_eq!(demo.sh("node3", "grep -c BEGIN /etc/quorate/pki/ca.crt"), "1\n");
    demo.assert_plan_is_empty();
}

/// Interrupts a CA rotation. Every command must then suggest `secret rotate --authorities`.
fn interrupt_ca_rotation(demo: &Demo) {
    let rotate = demo.spawn(&["secret", "rotate", "--authorities", "--keep-outside", "--yes"]);
    eventually("it has begun", LIMIT, || demo.pending_steps(rotate.id()) > 0);
    assert!(Command::new("kill").args(["-INT", &rotate.id().to_string()]).status().unwrap().success());
    for output in [wait_for_exit(rotate).expect(130), demo.status().expect(3), demo.apply()] {
        let output = output.stdout + &output.stderr;
        assert!(output.contains("secret rotate --authorities") && !output.contains("`quorate apply"), "{output}");
    }
}

/// A removed host never stays trusted without a warning, and clients are never locked out.
#[test]
fn a_host_is_replaced_without_the_root_ca_key_and_during_a_ca_rotation() {
    let mut demo = deploy_pair("e2e-pair-bad-time", EXAMPLE, 5, "");
    let (key, moved_key) = (demo.state().join("quorate/demo/root-ca.key"), demo.directory().join("away"));
    let first = fs::read_to_string(key.with_extension("crt")).unwrap();
    net::crypto::install_provider();
    let (service, address) = (components::registry::service(&demo.cluster()).unwrap(), demo.address("node4"));
    let accepted = |ca: &str| {
        net::registry::Client::new(&service, address.parse().unwrap(), ca.as_bytes(), LIMIT).query_and_check().is_ok()
    };
    let trusted = |demo: &Demo| demo.sh("node3", "cat /etc/quorate/pki/ca.crt");
    fs::rename(&key, &moved_key).unwrap();
    assert_output(demo.run(&["secret", "rotate", "--authorities", "--keep-outside", "--yes"]), 2, "root-ca.key");
    let successor = format!("node4={}", demo.address("node4"));
    assert_output(
        demo.run(&["node", "replace", "node1", &successor, "--yes"]),
        0,
        msg!("note-authority-waits-for-key", hosts = "node1"),
    );
    assert_output(demo.run(&["status"]), 3, "secret rotate --authorities");
    assert!(accepted(&first));

    fs::rename(&moved_key, &key).unwrap();
    interrupt_ca_rotation(&demo);
    let previous_cas = trusted(&demo);
    demo.lab.kill("node2").unwrap();
    let successor = format!("node5={}", demo.address("node5"));
    let removed = demo.run(&["node", "replace", "node2", &successor, "--lost", "--yes"]).expect(0).stdout;
    let (once, again) = removed.split_at(msg!("note-authority-once-more").position(&removed).unwrap());
    assert!(!once.says(msg!("note-authority-hand-out")) && again.says(msg!("note-authority-hand-out")), "{removed}");
    assert!(!accepted(&previous_cas) && accepted(&trusted(&demo)));
    demo.assert_plan_is_empty();
}

/// The pair cannot have three hosts, so the old one is removed first. An unusable replacement is refused before that.
#[test]
fn replacing_a_bootstrap_host_loses_no_upload() {
    let demo = deploy_pair("e2e-pair-successor", &EXAMPLE.replace("# uploads:", "uploads:"), 4, "");
    demo.log_in("skopeo");
    assert_eq!(demo.upload("1", 8).0, 0);
    let successor = format!("node4={}", demo.address("node4"));
    let foreign_site = "server { listen 443; }";
    demo.sh("node4", &format!("echo '{foreign_site}' > /etc/nginx/sites-enabled/default; systemctl start nginx"));
    assert_output(
        demo.run(&["node", "replace", "node1", &successor, "--yes"]),
        1,
        msg!("note-bootstrap-port-taken", port = 443).or(msg!("note-preflight-port-taken", port = 443)),
    );
    demo.assert_both_serve("first");
    demo.sh("node4", "systemctl stop nginx");
    let root = fs::read(demo.state().join("quorate/demo/root-ca.crt")).unwrap();
    demo.sh("node1", "cp -r /etc/quorate/bootstrap/tls /root/copy");
    let impersonate = "systemd-run -q openssl s_server -www -accept 8443 -key /root/copy/server.key -cert /root/copy/server.crt \
                -cert_chain /root/copy/server.crt";
    demo.sh("node1", impersonate);
    let verification = |host: &str, port: u16| {
        let connect =
            format!("openssl s_client -CAfile /etc/quorate/pki/ca.crt -connect {}:{port}", demo.address(host));
        demo.try_sh("node3", &format!("{connect} </dev/null | grep -m1 '^Verification'")).1
    };
    eventually("the copy is accepted", LIMIT, || verification("node1", 8443) == "Verification: OK\n");
    assert_output(
        demo.run(&["node", "replace", "node1", &successor, "--yes"]),
        0,
        msg!("note-node-had-outside-key", hosts = "node1"),
    );
    assert!(verification("node1", 8443).starts_with("Verification error"));
    assert_eq!(verification("node4", 443), "Verification: OK\n");
    demo.wait_until_pair_is_healthy();
    assert!(demo.can_pull_upload(&demo.address("node4"), "1") && demo.upload("2", 1).0 == 0);
    assert!(fs::read(demo.state().join("quorate/demo/root-ca.crt")).unwrap().starts_with(&root));
    demo.assert_plan_is_empty();

    // The replacement left the endpoint on the standby, and `apply` fails back only after a switchover that it caused.
    demo.run(&["bootstrap", "failback"]).expect(0);
    // Change the address, name and port together, then revert them.
    let (before, after) = (format!("102, names: [{NAME}]"), "103, names: [hub.example.com], ports: [5443]");
    for (from, to, name) in [(before.as_str(), after, "hub.example.com:5443"), (after, &before, NAME)] {
        demo.edit(from, to);
        let applied = demo.apply().expect(0).stdout;
        assert!(!applied.contains("failback") && demo.fetch_text_file(name) == "200 this is first", "{applied}");
    }
}

/// A site may have no other machine, so the binary, the key and the bundle are on the primary.
#[test]
fn the_cluster_can_be_deployed_from_the_bootstrap_primary() {
    let demo = Demo::with_options(EXAMPLE, Options { bare: false, ..options("e2e-pair-own", 3) });
    let file = fs::read_to_string(demo.file()).unwrap();
    let key = file.lines().find_map(|line| line.trim().strip_prefix("keyFile: ")).unwrap();
    let binary = fs::read(env!("CARGO_BIN_EXE_quorate")).unwrap();
    let file = file.replace(key, "/root/key");
    for (name, bytes) in [("key", &fs::read(key).unwrap()), ("cluster.yaml", &file.into()), ("quorate", &binary)] {
        let put = format!("umask 077; cat > /root/{name}; chmod u+x /root/{name}");
        assert_eq!(demo.lab.exec_with_stdin("node1", &["sh", "-c", &put], bytes).unwrap().code, 0);
    }
    // The bundle is built on a disk with no spare space.
    let script = "set -e; cd /root; mkdir files disk; mount -t tmpfs -o size=33m disk disk
        for n in 1 2 3 4; do head -c 8M /dev/urandom > files/$n; done; printf 'this is own' > 'files/read me'
        echo '{ name: own, files: [{ from: files/1 }, { from: files/2 }, { from: files/3 }, { from: files/4 }, { from: files/read me }] }' > bundle.yaml
        signer=$(TMPDIR=/root/disk ./quorate bundle create -o disk/own.tar | tail -1 | sed 's/.* //')
        sed -i \"s|signer: .*|signer: $signer|\" cluster.yaml
        ./quorate apply --yes --accept-new-host-keys --from disk/own.tar cluster.yaml";
    demo.sh("node1", script);
    demo.assert_both_serve("own");
}
