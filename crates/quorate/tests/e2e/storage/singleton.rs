//! A singleton service moves with its virtual IP. Its former host is fenced, and writes nothing after the next instance
//! has started.

use std::time::{Duration, Instant};

use lab::{Cut, Health, Options};

use crate::drills::assert_as_predicted;
use crate::messages::{Says, msg};
use crate::services::{IMAGE, PODMAN};
use crate::support::cases::{cases, is_full_suite};
use crate::support::{Demo, eventually, options};

pub const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
    - { name: node4, address: 10.88.0.14, roles: [gateway] }
  endpoints: [{ name: platform, vip: 10.88.0.100 }]
  storage:
    glusterfs: { replicas: 2 }
    mounts: [{ path: /shared }]
";
const SERVICE: &str = "  services:
    - name: store
      hosts: [node1, node2]
      vip: 10.88.0.105
      run: { once: true, user: root, command: [/usr/bin/python3, /srv/once.py, /shared/log, v1] }
      health: { http: / }
      publish: [{ port: 8080 }]
";
const CONTAINER: &str = r#"    - name: box
      hosts: [node1, node2]
      health: { http: /well }
      ports: [8081]
      run:
        once: true
        image: IMAGE
        archive: /shared/box.tar
        args: [/bin/busybox, sh, -c, 'trap exit TERM; echo {{ host.name }} >> /data/starts; /bin/busybox httpd -f -p 8081 -h /www & wait']
        volumes: ["/shared/box:/data", "/srv/box:/www"]
"#;
const SERVERS: [&str; 2] = ["node1", "node2"];
const LIMIT: Duration = Duration::from_secs(90);
/// Covers the lease, an etcd election, fencing and the start, on a busy machine.
const FAILOVER: Duration = Duration::from_secs(25);

pub fn with_bricks(name: &str, file: &str) -> Demo {
    // Bare hosts have no Python for the server.
    Demo::with_options(
        file,
        Options { filesystems: vec!["/srv/glusterfs=2G".parse().unwrap()], bare: false, ..options(name, 4) },
    )
}

impl Demo {
    /// The responses at the service's virtual IP and through the gateway.
    fn pages(&self) -> [String; 2] {
        let get = "import sys, urllib.request as r; print(r.urlopen(sys.argv[1], timeout=1).read().decode(), end='')";
        ["105:8080", "100"]
            .map(|at| self.try_sh("node4", &format!("python3 -c \"{get}\" http://{}{at}/", self.prefix())).1)
    }

    #[track_caller]
    fn await_served_by(&self, host: &str, version: &str) {
        let page = format!("{host} {version}");
        eventually(&page, LIMIT, || self.pages().iter().all(|got| *got == page));
    }

    /// Waits until the cluster is healthy, and returns the service's active host and its standby.
    #[track_caller]
    pub fn active_and_standby(&self, service: &str) -> [&'static str; 2] {
        let mut output = String::new();
        eventually("all is well", LIMIT, || {
            let status = self.run(&["status"]);
            output = status.stdout;
            status.code == 0
        });
        let [a, b] = SERVERS;
        if output.says(msg!("note-once-runs-on", service = service, host = a)) { [a, b] } else { [b, a] }
    }

    /// The hosts that have written since the last call, in order.
    fn writers(&self) -> String {
        self.sh("node3", "cp /shared/log /tmp/log; tail -n +$(cat /tmp/seen || echo 1) /tmp/log | uniq | xargs; wc -l < /tmp/log > /tmp/seen")
    }
}

#[test]
fn a_singleton_service_fails_over_with_its_vip_and_the_old_host_is_fenced() {
    let mut demo = with_bricks("e2e-once", &format!("{FILE}{SERVICE}"));
    for host in SERVERS {
        demo.lab
            .exec_with_stdin(host, &["sh", "-c", "cat > /srv/once.py"], include_bytes!("../fixtures/once.py"))
            .unwrap();
    }
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    let [first, standby] = demo.active_and_standby("store");
    demo.await_served_by(first, "v1");
    demo.sh(standby, "systemctl start quorate-service-store; ! pgrep -f '^/usr/bin/python3 /srv/once.py'");
    assert_eq!(demo.writers(), format!("{first}\n"));

    // With its lease holder frozen, the former instance keeps trying to write.
    let lost = cases(["kill", "cut", "pause"], 1);
    for fault in std::iter::once("keeper").chain(lost) {
        let [former, next] = demo.active_and_standby("store");
        let begun = Instant::now();
        match fault {
            "keeper" => drop(demo.sh(former, "systemctl kill --signal=STOP quorate-keeper-store")),
            "kill" => demo.lab.kill(former).unwrap(),
            "cut" => demo.lab.cut(Cut::Host(former.to_owned())).unwrap(),
            _ => demo.lab.pause(former).unwrap(),
        }
        demo.await_served_by(next, "v1");
        println!("{fault} {former}: served again after {:?}", begun.elapsed());
        assert!(begun.elapsed() < FAILOVER, "{:?}", begun.elapsed());
        assert!(demo.sh(next, "nft list table inet quorate_fence").contains("reject"));
        match fault {
            "keeper" => drop(demo.sh(former, "journalctl -u quorate-service-store | grep refused:")),
            "kill" => demo.lab.start(former).unwrap(),
            "cut" => demo.lab.heal().unwrap(),
            _ => demo.lab.resume(former).unwrap(),
        }
        assert_eq!(demo.active_and_standby("store"), [next, former]);
        assert_eq!(demo.writers(), format!("{former} {next}\n"));
        demo.sh(former, &format!("! ip -o address | grep {}105/ && touch /shared/{former}", demo.prefix()));
    }

    // A new version is tried on the active host first, so that no standby gets a broken one.
    let [holder, standby] = demo.active_and_standby("store");
    demo.edit("log, v1]", "log, v2]");
    assert!(demo.run(&["plan"]).stdout.says(msg!("note-plan-once-restarts", service = "store", host = holder)));
    demo.apply().expect(0);
    demo.await_served_by(holder, "v2");
    demo.edit("log, v2]", "log, broken]");
    let refused = demo.apply().expect(1);
    assert!(refused.stderr.contains("this version cannot read its files"), "{refused:?}");
    demo.sh(standby, "grep -q 'log v2' /etc/systemd/system/quorate-service-store.service");
    demo.edit("log, broken]", "log, v2]");
    demo.apply().expect(0);

    let [holder, standby] = demo.active_and_standby("store");
    demo.run(&["node", "drain", holder]).expect(0);
    demo.await_served_by(standby, "v2");
    demo.run(&["node", "undrain", holder]).expect(0);

    if is_full_suite() {
        let faults = ["kill host node1", "kill host node2", "stop service/store node1", "stop service/store node2"];
        let args: Vec<_> = faults.iter().flat_map(|fault| ["--fault", fault]).collect();
        assert_as_predicted(&demo.drill_for("25", &args), faults.len());
        let all = ["node1", "node2", "node3", "node4"];
        demo.lab.kill_all(&all).unwrap();
        demo.lab.start_all(&all).unwrap();
        demo.await_served_by(demo.active_and_standby("store")[0], "v2");
        a_container_moves_with_its_volume(&mut demo);
    }

    // A host that was reinstalled, or removed from the service while offline, leaves a key but no lease holder.
    for n in [3, 4] {
        demo.etcdctl(
            "node1",
            &format!("put quorate/once/store/runs/node{n} 'quorate-service-store.service {}1{n}'", demo.prefix()),
        );
        eventually("the host has taken it back", LIMIT, || {
            !demo.etcdctl("node1", "get --prefix quorate/once/").contains(&format!("runs/node{n}"))
        });
    }
    demo.active_and_standby("store");

    let text = std::fs::read_to_string(demo.file()).unwrap();
    std::fs::write(demo.file(), text.split("  services:").next().unwrap()).unwrap();
    demo.apply().expect(0);
    let leftovers = format!(
        "pgrep -af '^/usr/bin/python3'; nft list tables | grep fence; ip -o address | grep {}105/",
        demo.prefix()
    );
    assert_eq!(SERVERS.map(|host| demo.try_sh(host, &leftovers).1), ["", ""]);
}

/// Like an image store, the container moves when its health check fails, its host shuts down or its host is lost.
fn a_container_moves_with_its_volume(demo: &mut Demo) {
    for host in SERVERS {
        demo.install(host, &["podman", "busybox-static"]);
        demo.sh(host, &format!("{PODMAN}\nmkdir /srv/box; touch /srv/box/well"));
    }
    let id = demo.sh("node1", &format!("{IMAGE}; cp /srv/box.tar /shared; sync /shared/box.tar"));
    demo.append(&CONTAINER.replace("IMAGE", id.trim()));
    demo.apply().expect(0);
    let [first, second] = demo.active_and_standby("box");
    let started = |demo: &Demo, hosts: &[&str]| {
        eventually(&format!("it has started on {hosts:?}"), LIMIT, || {
            demo.try_sh("node3", "cat /shared/box/starts").1.lines().eq(hosts.iter().copied())
        });
    };
    demo.sh(first, "rm /srv/box/well");
    started(demo, &[first, second]);
    demo.sh(first, "touch /srv/box/well");
    assert_eq!(demo.active_and_standby("box"), [second, first]);

    demo.sh(second, "systemctl poweroff --no-block");
    started(demo, &[first, second, first]);
    eventually("it is off", LIMIT, || demo.lab.status().unwrap().iter().any(|host| host.health == Health::Dead));
    demo.lab.start(second).unwrap();
    assert_eq!(demo.active_and_standby("box"), [first, second]);

    demo.lab.kill(first).unwrap();
    started(demo, &[first, second, first, second]);
    demo.lab.start(first).unwrap();
    assert_eq!(demo.active_and_standby("box"), [second, first]);
}
