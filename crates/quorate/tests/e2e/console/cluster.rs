//! `console: {}`: the read-only console on the control hosts, used over HTTPS by a client that verifies certificates.

use std::io::Write;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use ureq::tls::{RootCerts, TlsConfig};
use ureq::unversioned::resolver::{DefaultResolver, ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{DefaultConnector, NextTimeout};

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);
const CONSOLE_SECTION: &str = "  console: {}\n  endpoints:\n";
const UNIT: &str = "quorate-console";
const PASSWORD_NAME: &str = "console/password";

/// Resolves every name to the console at this address.
#[derive(Debug)]
struct FixedAddress(IpAddr);

impl Resolver for FixedAddress {
    fn resolve(
        &self,
        _: &ureq::http::Uri,
        _: &ureq::config::Config,
        _: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let mut addresses = self.empty();
        addresses.push(SocketAddr::new(self.0, 9350));
        Ok(addresses)
    }
}

pub struct Client {
    agent: ureq::Agent,
    token: String,
}

impl Client {
    /// Trusts only the root CA in the operator's state directory.
    fn new(demo: &Demo) -> Self {
        let root = std::fs::read_to_string(demo.state().join("quorate/demo/root-ca.crt")).unwrap();
        Self::trusting(&root, DefaultResolver::default())
    }

    fn trusting(root: &str, resolver: impl Resolver) -> Self {
        net::crypto::install_provider();
        let roots = RootCerts::new_with_certs(&net::mtls::certificates(root.as_bytes()).unwrap());
        let config = ureq::Agent::config_builder()
            .tls_config(TlsConfig::builder().root_certs(roots).build())
            .proxy(None)
            .http_status_as_error(false)
            .max_idle_connections(0)
            .timeout_connect(Some(Duration::from_secs(1)))
            .timeout_global(Some(Duration::from_secs(20)));
        Self { agent: ureq::Agent::with_parts(config.build(), DefaultConnector::new(), resolver), token: String::new() }
    }

    pub fn signed_in(demo: &Demo) -> Self {
        let mut client = Self::new(demo);
        assert_eq!(client.sign_in(&demo.platform_vip(), &demo.password(PASSWORD_NAME)), 200);
        client
    }

    fn sign_in(&mut self, address: &str, password: &str) -> u16 {
        let origin = format!("https://{address}:9350");
        let request = self.agent.post(format!("{origin}/api/session")).header("origin", &origin);
        let mut response = request.send_json(json!({ "secret": password })).unwrap();
        if let Some(token) = response.body_mut().read_json::<Value>().unwrap()["token"].as_str() {
            token.clone_into(&mut self.token);
        }
        response.status().as_u16()
    }

    /// The status is 0 if there is no response.
    fn get(&self, address: &str, path: &str) -> (u16, Value) {
        let request = self.agent.get(format!("https://{address}:9350/api/{path}"));
        match request.header("authorization", format!("Bearer {}", self.token)).call() {
            Ok(mut response) => (response.status().as_u16(), response.body_mut().read_json().unwrap_or_default()),
            Err(error) => (0, error.to_string().into()),
        }
    }

    /// Waits for a status that satisfies the condition, and returns it.
    #[track_caller]
    pub fn await_status(&self, address: &str, condition: impl Fn(&Value) -> bool) -> Value {
        let begun = Instant::now();
        loop {
            let (_, live) = self.get(address, "status");
            if condition(&live) {
                return live;
            }
            assert!(begun.elapsed() < LIMIT, "{address}: {live:#}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    #[track_caller]
    fn await_health_everywhere(&self, demo: &Demo) {
        for address in HOSTS.map(|name| address(demo, name)).into_iter().chain([demo.platform_vip()]) {
            self.await_status(&address, |live| live["stage"] == "observed" && live["cluster"]["state"] == "healthy");
        }
    }
}

fn address(demo: &Demo, host: &str) -> String {
    demo.cluster().host(&host.into()).unwrap().address.to_string()
}

fn host<'v>(live: &'v Value, name: &str) -> &'v Value {
    &live["cluster"]["hosts"][HOSTS.iter().position(|host| *host == name).unwrap()]
}

/// Deploys a cluster, then enables the console and signs in.
fn with_console(name: &str) -> (Demo, Client) {
    let demo = Demo::deployed(name);
    demo.edit("  endpoints:\n", CONSOLE_SECTION);
    let output = demo.apply().expect(0).stdout;
    let url = format!("https://{}:9350", demo.platform_vip());
    assert!(output.contains(&url) && output.contains(PASSWORD_NAME), "{output}");
    assert!(output.says(msg!("console-deployed-exception")), "{output}");
    let client = Client::signed_in(&demo);
    client.await_health_everywhere(&demo);
    (demo, client)
}

#[test]
fn the_console_runs_unprivileged_on_every_host_until_it_is_disabled() {
    let (demo, client) = with_console("e2e-console-serves");
    let vip = demo.platform_vip();
    demo.assert_converged();
    assert_eq!(Client::new(&demo).get(&vip, "status").0, 401);
    for name in HOSTS {
        assert_eq!(client.get(&address(&demo, name), "session").1["servedBy"], name);
    }
    for route in ["probes", "topology", "history", "alerts", "backups", "certificates"] {
        let (status, body) = client.get(&vip, route);
        assert_eq!(status, 200, "{route}: {body}");
    }
    for route in ["logs", "file", "templates", "schema", "operations", "runs", "connection", "connection/root-ca"] {
        assert_eq!(client.get(&vip, route).0, 404, "{route}");
    }

    let process = demo.sh("node1", &format!("cat /proc/$(systemctl show -p MainPID --value {UNIT})/status"));
    let uid = demo.sh("node1", &format!("id -u {UNIT}"));
    assert!(process.contains(&format!("Uid:\t{}\t", uid.trim())) && uid.trim() != "0", "{process}");
    assert!(process.contains("CapBnd:\t0000000000000000"), "{process}");
    let search = "grep -rlsI 'PRIVATE KEY' /etc/quorate /etc/ssh /var/lib/quorate /root/.ssh";
    assert!(demo.try_sh("node1", search).1.contains("/etc/quorate/agent/agent.key"));
    assert_eq!(demo.try_sh("node1", &format!("runuser -u {UNIT} -- {search}")).1, "/etc/quorate/console/console.key\n");
    let read_etcd = |stem: &str| {
        let credentials = format!("--cacert /etc/quorate/pki/ca.crt --cert {stem}.crt --key {stem}.key");
        let endpoint = format!("--endpoints https://{}:2379 --command-timeout 3s", address(&demo, "node1"));
        demo.try_sh("node1", &format!("ETCDCTL_API=3 etcdctl {credentials} {endpoint} get key")).0 == 0
    };
    assert_eq!(["/etc/quorate/agent/agent", "/etc/quorate/console/console"].map(read_etcd), [true, false]);
    assert!(demo.run(&["logs", "console"]).expect(0).stdout.contains("serving the console"));

    // A stopped console is reported, but costs no failure tolerance and moves no virtual IP.
    let holder = demo.holders(&HOSTS, &vip)[0];
    let other = address(&demo, HOSTS.into_iter().find(|name| *name != holder).unwrap());
    demo.sh(holder, &format!("systemctl stop {UNIT}"));
    let live = client.await_status(&other, |live| host(live, holder)["state"] == "degraded");
    let capabilities = live["cluster"]["capabilities"].as_array().unwrap();
    assert!(capabilities.iter().all(|capability| capability["state"] == "healthy"), "{live:#}");
    assert_eq!(demo.holders(&HOSTS, &vip), [holder]);

    demo.edit(CONSOLE_SECTION, "  endpoints:\n");
    demo.apply().expect(0);
    demo.assert_converged();
    assert_eq!(demo.run(&["secret", "show", PASSWORD_NAME]).code, 2);
    // The system account stays, like every account that a cluster file no longer needs.
    for name in HOSTS {
        let files = format!("ls -d /etc/quorate/console /etc/systemd/system/{UNIT}.service");
        assert_eq!(demo.try_sh(name, &format!("{files}; ps -o pid= -u {UNIT}; ss -Hltn sport = :9350")).1, "");
    }
}

/// Writes `STEM.pem` and `STEM.key` for `name`, issued `age_days` ago by a new CA. Returns the root of that CA.
fn site_certificate(demo: &Demo, stem: &str, name: &str, age_days: i64) -> String {
    let issued_at = time::OffsetDateTime::now_utc() - time::Duration::days(age_days);
    let root = pki::new_root("site", issued_at).unwrap();
    let issuer = pki::new_intermediate("site", &root, issued_at).unwrap();
    let issued = pki::issue_server(&issuer, name, &[name.to_owned()], issued_at).unwrap();
    std::fs::write(demo.directory().join(format!("{stem}.pem")), &issued.chain).unwrap();
    std::fs::write(demo.directory().join(format!("{stem}.key")), issued.key.expose()).unwrap();
    root.certificate
}

#[test]
fn a_site_certificate_is_served_under_its_name_renewed_and_removed() {
    // The cluster file does not have this name.
    const NAME: &str = "ops.site.example";
    const PLAIN: &str = "console: {}";
    const TLS: &str = "console: { tls: { certificateFile: ~/site.pem, keyFile: ~/site.key } }";
    let (demo, cluster_client) = with_console("e2e-console-tls");
    let vip = demo.platform_vip();
    let browser = |root: &str, address: &str| Client::trusting(root, FixedAddress(address.parse().unwrap()));
    let assert_served = |root: &str| {
        for address in HOSTS.map(|name| address(&demo, name)).iter().chain([&vip]) {
            let mut client = browser(root, address);
            assert_eq!(client.sign_in(NAME, &demo.password(PASSWORD_NAME)), 200);
            // The agents still accept the console.
            client.await_status(NAME, |live| live["stage"] == "observed" && live["cluster"]["state"] == "healthy");
        }
    };

    let first = site_certificate(&demo, "site", NAME, 360);
    site_certificate(&demo, "other", NAME, 0);
    demo.edit(PLAIN, &TLS.replace("site.key", "other.key"));
    assert!(demo.apply().expect(2).stderr.says(msg!("note-tls-other-key")));
    demo.edit("other.key", "site.key");
    let applied = demo.apply().expect(0);
    assert!(applied.stdout.says(msg!("console-deployed-tls")));
    assert!((applied.stdout + &applied.stderr).says(msg!("note-console-tls-names")));
    demo.assert_converged();
    assert_served(&first);
    assert_eq!(cluster_client.get(&vip, "session").0, 0);
    let foreign = browser(&first, &vip).agent.get(format!("https://{NAME}:9350/")).header("host", "other.example");
    assert_eq!(foreign.call().unwrap().status().as_u16(), 421);
    assert!(demo.run(&["status"]).expect(0).stdout.says(msg!("note-console-tls-expiring")));

    let renewed = site_certificate(&demo, "site", NAME, 0);
    demo.apply().expect(0);
    assert_served(&renewed);
    assert_eq!(browser(&first, &vip).get(NAME, "session").0, 0);
    assert!(!demo.run(&["status"]).expect(0).stdout.says(msg!("note-console-tls-expiring")));

    // A machine without the files restores a host's copy from the cluster state.
    std::fs::remove_file(demo.directory().join("site.key")).unwrap();
    demo.sh("node2", &format!("rm {}", components::console::SITE_CERTIFICATE));
    demo.apply().expect(0);
    assert_served(&renewed);

    demo.edit(TLS, PLAIN);
    demo.apply().expect(0);
    cluster_client.await_health_everywhere(&demo);
    assert_eq!(demo.run(&["secret", "show", "tls/spec.console/key"]).code, 2);
    for name in HOSTS {
        assert_eq!(demo.sh(name, "find /etc/quorate -name '*site*'"), "");
    }
}

#[test]
fn the_session_survives_the_loss_of_one_and_two_hosts() {
    let (mut demo, client) = with_console("e2e-console-failures");
    let vip = demo.platform_vip();
    let holder = demo.holders(&HOSTS, &vip)[0];
    let others: Vec<_> = HOSTS.into_iter().filter(|name| *name != holder).collect();

    demo.lab.kill(holder).unwrap();
    let killed = Instant::now();
    let live = client.await_status(&vip, |live| host(live, holder)["reachable"] == false);
    println!("the loss of {holder} was shown after {:.2?}", killed.elapsed());
    // A longer delay would mean that the new VIP holder was not yet monitoring the cluster.
    assert!(killed.elapsed() < Duration::from_secs(5), "{:?}", killed.elapsed());
    assert_ne!(live["servedBy"], holder);

    let (survivor, second) = (address(&demo, others[1]), others[0]);
    demo.lab.kill(second).unwrap();
    let has_down_since =
        |live: &Value, name: &str| host(live, name)["reachable"] == false && host(live, name)["downSinceMs"].is_i64();
    let live = client.await_status(&survivor, |live| {
        live["cluster"]["state"] == "down" && has_down_since(live, holder) && has_down_since(live, second)
    });
    assert!(!live["cluster"]["advice"].as_array().unwrap().is_empty(), "{live:#}");
    eventually("the survivor's history has both losses", LIMIT, || {
        let entries = client.get(&survivor, "history").1["entries"].as_array().cloned().unwrap_or_default();
        [holder, second]
            .iter()
            .all(|name| entries.iter().any(|it| it["kind"] == "hostUnreachable" && it["host"] == *name))
    });
    client.await_status(&vip, |live| live["servedBy"] == others[1]);
}

#[test]
fn unresponsive_agents_and_maintenance_are_shown() {
    let (demo, client) = with_console("e2e-console-agents");
    let node3_address = address(&demo, "node3");
    demo.sh("node3", "systemctl kill -s STOP quorate-agent");
    for address in [&node3_address, &address(&demo, "node1")] {
        let live = client.await_status(address, |live| host(live, "node3")["state"] != "healthy");
        assert_eq!(host(&live, "node3")["reachable"], true, "{live:#}");
        assert!(live["stage"] == "observed" && host(&live, "node1")["reachable"] == true, "{live:#}");
    }
    demo.sh("node3", "systemctl kill -s CONT quorate-agent");
    client.await_health_everywhere(&demo);

    demo.run(&["maintenance", "enter", "node2", "--yes"]).expect(0);
    client.await_status(&node3_address, |live| host(live, "node2")["maintenance"] == true);

    for name in HOSTS {
        demo.sh(name, "systemctl stop quorate-agent");
    }
    client.await_status(&node3_address, |live| live["stage"] == "unavailable");
}

#[test]
fn the_console_picks_up_password_rotation_ca_rotation_and_upgrades() {
    let (mut demo, client) = with_console("e2e-console-rotation");
    let (vip, old_password) = (demo.platform_vip(), demo.password(PASSWORD_NAME));
    demo.run(&["secret", "rotate", "--account", PASSWORD_NAME, "--yes"]).expect(0);
    for name in HOSTS {
        assert_eq!(client.get(&address(&demo, name), "session").0, 401);
    }
    assert_eq!(Client::new(&demo).sign_in(&vip, &old_password), 401);

    let trusting_old_root = Client::signed_in(&demo);
    demo.run(&["secret", "rotate", "--authorities", "--yes"]).expect(0);
    assert_eq!(trusting_old_root.get(&vip, "session").0, 0);
    let client = Client { token: trusting_old_root.token, ..Client::new(&demo) };
    client.await_health_everywhere(&demo);

    // Trailing bytes change the binary's checksum, but not its behaviour.
    let newer = demo.directory().join("quorate-newer");
    std::fs::copy(env!("CARGO_BIN_EXE_quorate"), &newer).unwrap();
    std::fs::OpenOptions::new().append(true).open(&newer).unwrap().write_all(b"newer").unwrap();
    let before = HOSTS.map(|name| demo.invocation(name, UNIT));
    demo.use_binary(newer);
    demo.apply().expect(0);
    let is_current = format!("test /proc/$(systemctl show -p MainPID --value {UNIT})/exe -ef {}", wire::PROGRAM);
    for (name, before) in HOSTS.into_iter().zip(before) {
        eventually("the console runs the new binary", LIMIT, || demo.try_sh(name, &is_current).0 == 0);
        assert_ne!(demo.invocation(name, UNIT), before);
    }
    client.await_health_everywhere(&demo);

    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    assert_eq!(demo.try_sh("node1", "ls -d /etc/quorate/console; ss -Hltn sport = :9350").1, "");
}

#[test]
fn a_host_that_missed_a_password_rotation_is_reported_until_the_next_apply() {
    let (mut demo, _) = with_console("e2e-console-missed");
    let old_password = demo.password(PASSWORD_NAME);
    demo.lab.kill("node2").unwrap();
    demo.run(&["secret", "rotate", "--account", PASSWORD_NAME, "--yes"]).expect(1);
    demo.lab.start("node2").unwrap();
    eventually("status names the host", Duration::from_secs(60), || {
        let status = demo.run(&["status", "--json"]);
        status.code == 3 && status.stdout.contains("status-old-passwords")
    });
    demo.apply().expect(0);
    demo.status().expect(0);
    assert_eq!(Client::new(&demo).sign_in(&address(&demo, "node2"), &old_password), 401);
}
