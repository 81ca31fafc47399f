//! One host with packet loss, an MTU black hole or a flapping link does not disrupt virtual IPs, etcd, storage or
//! singletons.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use lab::{Cut, Impairment};

use crate::storage::{self, FileClients};
use crate::support::{Demo, HOSTS, eventually};

const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, storage] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, storage] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, storage] }
  endpoints: [{ name: platform, vip: 10.88.0.100 }]
  storage:
    glusterfs: { replicas: 3 }
    mounts: [{ path: /grdata }]
  services:
    - name: job
      role: control
      run: { once: true, storage: true, user: root, command: [/bin/sleep, infinity] }
";
/// The host with the highest VRRP priority.
const IMPAIRED: &str = "node1";
const HEALTHY: [&str; 2] = ["node2", "node3"];
const LIMIT: Duration = Duration::from_secs(60);
/// Covers the time before any of the faults is detected.
const SESSION: Duration = Duration::from_secs(20);

#[test]
fn an_impaired_host_is_reported_and_gives_up_its_roles() {
    let mut demo = storage::fresh("e2e-impaired", FILE, HOSTS.len());
    demo.apply().expect(0);
    let vip = demo.platform_vip();
    eventually("the first host holds the address", LIMIT, || {
        let others = demo.holders(&HEALTHY, &vip);
        others.iter().for_each(|host| drop(demo.sh(host, "systemctl restart keepalived")));
        demo.holders(&HOSTS, &vip) == [IMPAIRED]
    });
    // The first fault hits the holder, and the others a standby.
    for (impairment, code) in [
        (Impairment::Mtu { bytes: 1400 }, "network-mtu"),
        (Impairment::Loss { percent: 30 }, "network-loss"),
        (Impairment::Flap, "network-flapping"),
    ] {
        move_singleton_to_impaired_host(&demo);
        demo.move_etcd_leader_to(IMPAIRED);
        let (holder, clients) = (demo.holders(&HEALTHY, &vip), FileClients::start(&demo, code, &HEALTHY));
        let session = (!holder.is_empty()).then(|| use_one_connection(&vip));
        demo.lab.cut(Cut::Impaired { host: IMPAIRED.to_owned(), impairment }).unwrap();
        await_withdrawal(&demo, code);
        if let Some(session) = session {
            session.join().unwrap();
            assert_eq!(demo.holders(&HOSTS, &vip), holder, "{code}");
        }
        clients.await_writes(&demo, IMPAIRED);
        clients.stop(&demo, IMPAIRED);
        demo.lab.heal().unwrap();
        demo.wait_for_recovery("the host returns by itself");
    }
    roles_move_from_an_impaired_host_without_an_agent(&mut demo);
    let clients = FileClients::start(&demo, "stalling", &HEALTHY);
    demo.lab.stall(IMPAIRED, "quorate-brick.service", LIMIT).unwrap();
    eventually("the stalling brick is stopped", LIMIT, || {
        demo.status().stdout.contains("\"brick-withdrawn-stalling\"")
    });
    clients.await_writes(&demo, IMPAIRED);
    clients.stop(&demo, IMPAIRED);
}

fn roles_move_from_an_impaired_host_without_an_agent(demo: &mut Demo) {
    move_singleton_to_impaired_host(demo);
    demo.move_etcd_leader_to(IMPAIRED);
    let clients = FileClients::start(demo, "agentless", &HEALTHY);
    demo.sh(IMPAIRED, "systemctl stop quorate-agent");
    demo.lab.cut(Cut::Impaired { host: IMPAIRED.to_owned(), impairment: Impairment::Loss { percent: 30 } }).unwrap();
    eventually("the brick is stopped", LIMIT, || demo.try_sh(IMPAIRED, "systemctl is-active quorate-brick").0 != 0);
    eventually("a healthy host leads etcd", LIMIT, || HEALTHY.iter().any(|host| demo.leads_etcd(host)));
    eventually("a healthy host runs the singleton", LIMIT, || HEALTHY.iter().any(|host| runs_singleton(demo, host)));
    clients.await_writes(demo, IMPAIRED);
    clients.stop(demo, IMPAIRED);
    demo.lab.heal().unwrap();
    demo.sh(IMPAIRED, "systemctl start quorate-agent");
    demo.wait_for_recovery("the host returns by itself");
}

fn runs_singleton(demo: &Demo, host: &str) -> bool {
    demo.try_sh(host, "systemctl is-active quorate-service-job").0 == 0
}

fn move_singleton_to_impaired_host(demo: &Demo) {
    let controllers = |verb: &str| HEALTHY.map(|host| demo.sh(host, &format!("systemctl {verb} quorate-keeper-job")));
    controllers("stop");
    eventually("the singleton moves", LIMIT, || runs_singleton(demo, IMPAIRED));
    controllers("start");
    demo.wait_for_recovery("the standbys are back");
}

fn await_withdrawal(demo: &Demo, code: &str) {
    let started = Instant::now();
    let step = |description: &str, condition: &dyn Fn() -> bool| {
        eventually(description, LIMIT, condition);
        println!("{code}: {description} after {:.1?}", started.elapsed());
    };
    let is_marked = |host: &str| {
        let metrics =
            "bash -c 'exec 3<>/dev/tcp/127.0.0.1/9346; printf \"GET /metrics HTTP/1.0\\r\\n\\r\\n\" >&3; cat <&3'";
        demo.sh(host, metrics).contains("quorate_network_impaired{cluster=\"demo\"} 1")
    };
    step("the host is marked", &|| is_marked(IMPAIRED));
    step(
        "a healthy host holds the address",
        &|| matches!(demo.holders(&HOSTS, &demo.platform_vip())[..], [holder] if holder != IMPAIRED),
    );
    step("the brick is stopped", &|| demo.try_sh(IMPAIRED, "systemctl is-active quorate-brick").0 != 0);
    step("a healthy host leads etcd", &|| HEALTHY.iter().any(|host| demo.leads_etcd(host)));
    step("a healthy host runs the singleton", &|| HEALTHY.iter().any(|host| runs_singleton(demo, host)));
    step("status names the fault", &|| {
        let status = demo.status();
        let has_code = |code: &&str| status.stdout.contains(&format!("\"{code}\""));
        status.code == 3
            && ["network-impaired", code, "brick-withdrawn"].iter().all(has_code)
            && !["reach-yields", "endpoint-missed"].iter().any(has_code)
    });
    assert!(!HEALTHY.into_iter().any(is_marked), "{code}");
}

/// Sends requests on one connection for `SESSION`. The thread panics if the connection breaks.
fn use_one_connection(vip: &str) -> JoinHandle<()> {
    let (stream, started) = (TcpStream::connect((vip, 80)).unwrap(), Instant::now());
    stream.set_read_timeout(Some(SESSION)).unwrap();
    thread::spawn(move || {
        let mut lines = BufReader::new(&stream).lines();
        while started.elapsed() < SESSION {
            (&stream).write_all(b"HEAD / HTTP/1.1\r\nHost: demo\r\n\r\n").unwrap();
            assert!(lines.any(|line| line.unwrap().is_empty()), "the connection was closed");
            thread::sleep(Duration::from_millis(50));
        }
    })
}
