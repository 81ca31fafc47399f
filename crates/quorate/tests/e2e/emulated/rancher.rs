//! The Rancher guide's complete cluster file. OpenStack Keystone, which also keeps all state in the database, stands in
//! for Rancher. A WebSocket server serves the workers.

use std::time::{Duration, Instant};

use lab::Options;
use serde_json::{Value, json};

use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::services::kill_instance_under_load;
use crate::support::web::{HOST, IDLE, WebSocket, http_request, server};
use crate::support::{Demo, eventually, options};

const EXAMPLE: &str = include_str!("../../../../../examples/rancher-1.6.yaml");
/// The example's hosts and the last octets of their addresses, in the order of the lab hosts.
const HOSTS: [(&str, u8); 11] = [
    ("lvs1", 11),
    ("lvs2", 12),
    ("nginx1", 21),
    ("nginx2", 22),
    ("server1", 31),
    ("server2", 32),
    ("db1", 41),
    ("db2", 42),
    ("db3", 43),
    ("worker1", 51),
    ("worker2", 52),
];
const DIRECTORS: [&str; 2] = ["node1", "node2"];
const GATEWAYS: [&str; 2] = ["node3", "node4"];
const SERVERS: [&str; 2] = ["node5", "node6"];
const WORKERS: [&str; 2] = ["node10", "node11"];
const SOCKETS: usize = 150;
const LIMIT: Duration = Duration::from_secs(240);

const SERVICES: &str = r#"  services:
    - name: keystone
      role: control
      health: { http: /v3 }
      publish: [{ port: 8080, path: /v3 }]
      run:
        # Each of these programs takes a minute to start on a busy machine.
        command: [/bin/sh, -c, "test -e prepared || (keystone-manage --config-dir /etc/identity db_sync && keystone-manage --config-dir /etc/identity bootstrap && touch prepared) && exec keystone-wsgi-public --port 8080"]
        env: { OS_KEYSTONE_CONFIG_DIR: /etc/identity, OS_BOOTSTRAP_PASSWORD: "{{ secret.admin }}" }
        secrets: [{ name: admin }, { name: tokens }]
        startSeconds: 240
        files:
          /etc/identity/keys/0: "{{ secret.tokens }}AAAAAAAAAAA="
          /etc/identity/keys/1: "{{ secret.tokens }}AAAAAAAAAAA="
          /etc/identity/keystone.conf: |
            [database]
            connection = mysql+pymysql://{{ database.cattle.url }}
            [identity]
            password_hash_rounds = 4
            [fernet_tokens]
            key_repository = /etc/identity/keys
            [fernet_receipts]
            key_repository = /etc/identity/keys
    - name: agents
      hosts: [node5, node6]
      publish: [{ port: 8090, protocol: websocket }, { port: 8090, path: /session, sticky: true }]
      run:
        command: [/usr/bin/python3, /opt/web/server.py, 8090]
        env: { HOST: "{{ host.name }}", VERSION: one }
        files:
"#;

/// The example, with HAProxy as its documented substitute for MaxScale, which no package source here has.
fn file() -> String {
    let example = EXAMPLE.split("  services:").next().unwrap();
    let example =
        example.replace("host: db1, through: maxscale", "vip: 10.88.0.101, candidates: [db1, db2], through: haproxy");
    let renamed = (1..).zip(HOSTS).fold(example, |text, (n, (name, octet))| {
        let text = text
            .replace(&format!("{name}, address: 10.88.0.{octet},"), &format!("{name}, address: 10.88.0.{},", 10 + n));
        text.replace(name, &format!("node{n}"))
    });
    renamed + SERVICES + &server()
}

#[test]
fn the_rancher_example_is_deployed_on_bare_hosts() {
    let services = EXAMPLE.split_once("  services:").unwrap().1;
    let file = format!("{}  services:{services}", file().split("  services:").next().unwrap());
    let vms = DIRECTORS.map(str::to_owned).into();
    let demo = Demo::with_options(&file, Options { bare: true, vms, ..options("e2e-rancher-bare", HOSTS.len()) });
    demo.edit("spec:\n", &format!("spec:\n  engines: {}\n", crate::image::image().display()));
    eventually("the hosts pass their checks", LIMIT, || demo.run(&["check", "--hosts"]).code == 0);
    demo.run(&["apply", "--yes"]).expect(0);
    demo.assert_plan_is_empty();
    assert_eq!(http_request(&address(&demo), "GET /.quorate/healthz", HOST).0, 200);
    assert_eq!(http_request(&address(&demo), "GET /", HOST).0, 503, "nobody has started Rancher");
}

struct Keystone {
    url: String,
    password: String,
}

impl Keystone {
    fn token(&self) -> Result<String, ureq::Error> {
        let credentials =
            |name: &str| json!({ "name": name, "domain": { "id": "default" }, "password": self.password });
        let identity = json!({ "methods": ["password"], "password": { "user": credentials("admin") } });
        let login = json!({ "auth": { "identity": identity, "scope": { "system": { "all": true } } } });
        let response = self.client().post(format!("{}/auth/tokens", self.url)).send_json(login)?;
        Ok(response.headers()["x-subject-token"].to_str().unwrap().to_owned())
    }

    fn client(&self) -> ureq::Agent {
        ureq::Agent::config_builder().proxy(None).timeout_global(Some(Duration::from_secs(20))).build().into()
    }

    /// Creates a project if it is missing, and returns the names of all projects.
    fn ensure_project(&self, name: &str) -> Result<Vec<String>, ureq::Error> {
        let (token, url) = (self.token()?, format!("{}/projects", self.url));
        match self
            .client()
            .post(&url)
            .header("x-auth-token", &token)
            .send_json(json!({ "project": { "name": name, "domain_id": "default" } }))
        {
            Ok(_) | Err(ureq::Error::StatusCode(409)) => {}
            Err(error) => return Err(error),
        }
        let listed: Value = self.client().get(&url).header("x-auth-token", &token).call()?.body_mut().read_json()?;
        Ok(listed["projects"].as_array().unwrap().iter().map(|p| p["name"].as_str().unwrap().to_owned()).collect())
    }
}

/// The server of each WebSocket that a worker has open.
fn socket_servers(demo: &Demo, worker: &str) -> Vec<String> {
    demo.try_sh(worker, "cat /run/sockets").1.split_whitespace().map(str::to_owned).collect()
}

/// Deploys the file, starts agents on the workers, and then adds a server.
fn deploy(demo: &Demo) -> Keystone {
    std::thread::scope(|scope| {
        SERVERS.into_iter().for_each(|host| drop(scope.spawn(|| demo.install(host, &["python3-keystone"]))));
    });
    // Uploading the binary to the emulated directors starves the other hosts of CPU.
    eventually("the hosts pass their checks", LIMIT, || demo.run(&["check", "--hosts"]).code == 0);
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    let password = demo.password("service/keystone/admin");
    let keystone = Keystone { url: format!("http://{}/v3", demo.platform_vip()), password };
    keystone.ensure_project("before").unwrap();

    let agent = include_str!("../fixtures/agent.py");
    for worker in WORKERS {
        let start = format!(
            "systemd-run --quiet --unit agent python3 /root/agent.py rancher.example.com {SOCKETS} /run/sockets"
        );
        demo.sh(worker, &format!("cat > /root/agent.py <<'END'\n{agent}END\n{start}"));
    }
    await_agents_connected(demo);
    demo.edit("hosts: [node5, node6]", "hosts: [node5, node6, node9]");
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    keystone
}

fn await_agents_connected(demo: &Demo) {
    eventually("all agents are connected", LIMIT, || WORKERS.iter().all(|w| socket_servers(demo, w).len() == SOCKETS));
}

/// The deployed cluster, and the state that must survive each host loss.
struct Site<'d> {
    demo: &'d Demo,
    keystone: Keystone,
    projects: Vec<String>,
    agents: [String; 2],
    /// The server to which this machine's sticky session is bound.
    session: String,
}

impl<'d> Site<'d> {
    fn deploy(demo: &'d Demo) -> Self {
        let keystone = deploy(demo);
        Self {
            demo,
            keystone,
            projects: vec!["before".to_owned()],
            agents: agent_invocations(demo),
            session: session_server(demo),
        }
    }

    fn survives_loss_of(&mut self, host: &str) {
        let fault = format!("kill host {host}");
        // Keystone's development server handles about a dozen requests a second here.
        let report = assert_as_predicted(&self.demo.drill(&["--fault", &fault, "--interval", "200"]), 1);
        for capability in ["control", "ingress", "database"] {
            assert_eq!(
                prediction_and_observation(&report, &fault, capability),
                (true, "served"),
                "{fault}: {capability}"
            );
        }
        let project = format!("after-{host}");
        self.projects.push(project.clone());
        eventually("Keystone has all that it was given", LIMIT, || {
            self.keystone.ensure_project(&project).is_ok_and(|all| self.projects.iter().all(|p| all.contains(p)))
        });
        await_agents_connected(self.demo);
        assert!(
            (0..5).all(|_| session_server(self.demo) == self.session),
            "after {fault}, a session is with its server"
        );
    }

    fn survives_loss_of_database_vip(&mut self) {
        self.survives_loss_of(self.demo.holders(&["node7", "node8"], &self.demo.database_vip())[0]);
    }

    fn assert_untouched_agents_use_the_added_server(&self) {
        assert!(WORKERS.iter().any(|worker| socket_servers(self.demo, worker).contains(&"node9".to_owned())));
        assert_eq!(agent_invocations(self.demo), self.agents);
    }
}

fn agent_invocations(demo: &Demo) -> [String; 2] {
    WORKERS.map(|worker| demo.invocation(worker, "agent"))
}

fn address(demo: &Demo) -> String {
    format!("{}:80", demo.platform_vip())
}

fn session_server(demo: &Demo) -> String {
    let (status, body) = http_request(&address(demo), "GET /session", HOST);
    assert_eq!(status, 200, "{body}");
    serde_json::from_str::<Value>(&body).unwrap()["HOST"].as_str().unwrap().to_owned()
}

#[test]
fn the_rancher_topology_with_lvs_survives_the_loss_of_a_host_in_each_tier() {
    let options = Options { vms: DIRECTORS.map(str::to_owned).into(), ..options("e2e-rancher-lvs", HOSTS.len()) };
    let demo = Demo::with_options(&file(), options);
    // Under emulation, `nft` starts too slowly for a probe's timeout.
    DIRECTORS.iter().for_each(|director| drop(demo.sh(director, "rm /usr/sbin/nft")));
    let (mut site, address) = (Site::deploy(&demo), address(&demo));
    let gateway = || http_request(&address, "GET /.quorate/healthz", HOST).1.trim().replace("rancher ", "");
    site.survives_loss_of(&gateway());
    let kept = gateway();

    let mut idle: Vec<_> = (0..30).map(|_| WebSocket::open(&address)).collect();
    let opened = Instant::now();
    idle.retain(|socket| socket.host != SERVERS[0]);
    site.survives_loss_of(SERVERS[0]);
    site.survives_loss_of_database_vip();
    site.survives_loss_of(demo.holders(&DIRECTORS, &demo.platform_vip())[0]);
    let mut many = kill_instance_under_load(&demo, &address, &GATEWAYS, SERVERS[0], "quorate-service-agents");
    assert!(many.iter_mut().all(WebSocket::echoes));
    site.assert_untouched_agents_use_the_added_server();

    std::thread::sleep(IDLE.saturating_sub(opened.elapsed()));
    assert!(!idle.is_empty() && idle.iter_mut().all(WebSocket::echoes));
    assert!(
        (0..5).all(|_| gateway() == kept && session_server(&demo) == site.session),
        "the client has stayed where it was"
    );
    demo.wait_for_recovery("all is healthy");
}

#[test]
fn keystone_survives_the_loss_of_a_server_a_gateway_and_a_database_host() {
    let kept = |line: &&str| !line.contains("[balancer]") && !line.contains("through: lvs") && !line.contains("lvs: {");
    let file: String = file().lines().filter(kept).map(|line| format!("{line}\n")).collect();
    let demo = Demo::with("e2e-rancher", &file, HOSTS.len());
    let mut site = Site::deploy(&demo);
    site.survives_loss_of(SERVERS[0]);
    site.survives_loss_of(demo.holders(&GATEWAYS, &demo.platform_vip())[0]);
    site.survives_loss_of_database_vip();
    site.assert_untouched_agents_use_the_added_server();
}
