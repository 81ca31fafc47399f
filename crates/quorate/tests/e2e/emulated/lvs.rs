//! The Rancher guide's topology: LVS directors, gateways and servers. The directors are emulated hosts, for IPVS.

use std::collections::BTreeSet;
use std::net::TcpStream;
use std::time::{Duration, Instant};

use lab::Options;

use crate::support::web::{HOST, WebSocket, http_request, server, server_report};
use crate::support::{Demo, eventually, options};

const DIRECTORS: [&str; 2] = ["node4", "node5"];
const LIMIT: Duration = Duration::from_secs(90);
pub const FILE: &str = r#"apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [gateway] }
    - { name: node2, address: 10.88.0.12, roles: [gateway] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
    - { name: node4, address: 10.88.0.14, roles: [balancer] }
    - { name: node5, address: 10.88.0.15, roles: [balancer] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, through: lvs, lvs: { scheduler: rr, persistenceSeconds: 3600 } }
  services:
    - name: web
      role: control
      publish: [{ port: 8080, protocol: websocket }]
      run:
        command: [/usr/bin/python3, /opt/web/server.py, 8080]
        env: { HOST: "{{ host.name }}", VERSION: one }
        files:
"#;

#[test]
fn connections_survive_the_loss_of_lvs_directors_and_gateways() {
    let options = Options { vms: DIRECTORS.map(str::to_owned).into(), ..options("e2e-lvs", 6) };
    let mut demo = Demo::with_options(&(FILE.to_owned() + &server()), options);
    // Under emulation, `nft` starts too slowly for a probe's timeout.
    DIRECTORS.iter().for_each(|director| drop(demo.sh(director, "rm /usr/sbin/nft")));
    let forwarding = demo.sh("node1", "sysctl net.ipv4.ip_forward");
    demo.apply().expect(0);
    let (vip, address) = (demo.platform_vip(), format!("{}:80", demo.platform_vip()));
    assert_eq!(
        server_report(&address)["x-forwarded-for"],
        format!("{}1", demo.prefix()),
        "the client's own address arrives"
    );
    assert_eq!(demo.sh("node1", "sysctl net.ipv4.ip_forward"), forwarding);
    let answers = demo.sh("node3", &format!("arping -b -c 2 -I host0 {vip} | grep -o '\\[.*\\]' | sort -u"));
    assert_eq!(answers.lines().count(), 1, "one director alone answers for the address: {answers}");

    // The client stays on one gateway until that fails.
    let gateway = || http_request(&address, "GET /.quorate/healthz", HOST).1.trim().replace("demo ", "");
    let used: BTreeSet<_> = (0..10).map(|_| gateway()).collect();
    let [first] = &used.into_iter().collect::<Vec<_>>()[..] else { panic!("no persistence") };
    let other = if first == "node1" { "node2" } else { "node1" };
    demo.lab.kill(first).unwrap();
    let killed = Instant::now();
    // A client that waits a second for each connection would measure in whole seconds.
    let connects = || TcpStream::connect_timeout(&address.parse().unwrap(), Duration::from_millis(200)).is_ok();
    eventually("the other gateway answers", LIMIT, || connects() && gateway() == other);
    let outage = killed.elapsed();
    println!("a killed gateway cost {outage:?}");
    let log = || demo.sh(demo.holders(&DIRECTORS, &vip)[0], "journalctl -u keepalived -n 20 -o short-precise");
    // Only this limit proves that the first failed check ends the client's persistence. That check takes up to 2.2 s:
    // delay_loop, two connect_timeouts and delay_before_retry.
    assert!(outage < Duration::from_secs(3), "{outage:?}\n{}", log());
    demo.lab.start(first).unwrap();
    demo.wait_for_recovery("the gateway is back, with the address on lo");

    the_sorry_server_takes_over_below_the_gateway_quorum(&demo, &vip);
    a_tls_only_endpoint_is_served(&demo, &vip);

    // Connections survive the loss of their director.
    let mut socket = WebSocket::open(&address);
    let [holder] = demo.holders(&DIRECTORS, &vip)[..] else { panic!("not one holder") };
    let standby = DIRECTORS.into_iter().find(|director| *director != holder).unwrap();
    let await_synced = |demo: &Demo, socket: &mut WebSocket, director| {
        let table = format!("ipvsadm -Lnc | grep ESTABLISHED | grep -F {}", socket.address());
        eventually("the standby knows the connection", LIMIT / 4, || {
            socket.echoes() && demo.try_sh(director, &table).0 == 0
        });
    };
    await_synced(&demo, &mut socket, standby);
    demo.sh(holder, "systemctl kill --signal=KILL keepalived");
    eventually("the standby has the address", LIMIT, || demo.holders(&DIRECTORS, &vip) == [standby]);
    assert!(socket.echoes());
    demo.wait_for_recovery("the director is back");
    await_synced(&demo, &mut socket, holder);
    demo.lab.kill(standby).unwrap();
    eventually("clients are served by the other one", LIMIT, || http_request(&address, "GET /", HOST).0 == 200);
    assert!(socket.echoes());
}

/// A gateway whose health page fails is excluded although its host is up (RA16-17). The quorum is then missed, so the
/// sorry server takes over.
fn the_sorry_server_takes_over_below_the_gateway_quorum(demo: &Demo, vip: &str) {
    let address = format!("{vip}:80");
    let sorry = format!(
        "sysctl -q net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2; ip address add {vip}/32 dev lo; \
         mkdir /srv/sorry; printf sorry > /srv/sorry/index.html; \
         systemd-run --quiet --unit sorry python3 -m http.server --directory /srv/sorry 80"
    );
    demo.edit("3600 }", &format!("3600, quorum: 2, sorryServer: {}16 }}", demo.prefix()));
    demo.sh("node6", &sorry);
    demo.apply().expect(0);
    demo.sh("node2", "systemctl stop quorate-gateway");
    eventually("the sorry server answers", LIMIT, || http_request(&address, "GET /", HOST).1 == "sorry");
    demo.sh("node2", "systemctl start quorate-gateway");
    eventually("the gateways answer again", LIMIT, || {
        http_request(&address, "GET /", HOST).1.contains("x-forwarded-for")
    });

    demo.edit(
        &format!("rr, persistenceSeconds: 3600, quorum: 2, sorryServer: {}16", demo.prefix()),
        "wrr, persistenceSeconds: 0, weights: { node1: 3 }",
    );
    demo.apply().expect(0);
    let first = (0..40).filter(|_| http_request(&address, "GET /.quorate/healthz", HOST).1.contains("node1")).count();
    assert!((25..=35).contains(&first), "three quarters of 40 go to the first gateway, not {first}");
}

/// With only a TLS port, the directors' health checks use TLS too.
fn a_tls_only_endpoint_is_served(demo: &Demo, vip: &str) {
    let (plain, secure) = ("through: lvs,", "ports: [443], tls: {}, through: lvs,");
    demo.edit(plain, secure);
    demo.apply().expect(0);
    let client = format!(
        "printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 5 openssl s_client -quiet -connect {vip}:443 -verify_ip {vip} \
         -verify_return_error -CAfile /etc/quorate/agent/ca.crt"
    );
    let response = demo.sh("node3", &client);
    assert!(response.contains(&format!(r#""x-forwarded-for": "{}13""#, demo.prefix())), "{response}");
    assert!(response.contains(r#""x-forwarded-proto": "https""#), "{response}");
    demo.edit(secure, plain);
    demo.apply().expect(0);
}
