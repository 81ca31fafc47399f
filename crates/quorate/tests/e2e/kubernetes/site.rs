//! Lab clusters with Kubernetes, and their clients. `scripts/kubernetes` builds the releases for the bundle.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Child, Command};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};
use std::{fs, thread};

use base64::Engine;
use lab::{Options, Release};
use net::kubernetes::Api;
use serde_json::{Value, json};

use crate::messages::{Says, msg};
use crate::support::{CommandOutput, Demo, StopSignal, eventually, options, timed};

/// The preset, with the newest Kubernetes that conda-forge has.
pub static EXAMPLE: std::sync::LazyLock<String> =
    std::sync::LazyLock::new(|| include_str!("../../../../../examples/kubernetes.yaml").replace("1.36.4", "1.34.3"));
/// The same hosts with Kubernetes 1.29.4, and with etcd and containerd from the distribution.
pub const PACKAGED: &str = include_str!("../../../../model/tests/fixtures/kubernetes-packages.yaml");
pub const CONTROL_NODES: [&str; 3] = ["node1", "node2", "node3"];
pub const LIMIT: Duration = Duration::from_secs(180);

/// Grants CoreDNS access to EndpointSlices: the version in these images needs it, unlike the one in Kubernetes 1.20.
pub const GRANT_COREDNS_ACCESS: &str = "systemd-run -E HOME=/root sh -c 'until kubectl create clusterrole slices --verb=list,watch \
    --resource=endpointslices.discovery.k8s.io; do sleep 3; done; until kubectl create clusterrolebinding slices \
    --clusterrole=slices --serviceaccount=kube-system:coredns; do sleep 3; done'";

/// Reads a JSON file of `scripts/kubernetes`, which first builds these releases if they are not cached.
pub fn build_output(versions: &[&str], name: &str) -> Value {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scripts/kubernetes");
    let cache = CommandOutput::from(Command::new(script).args(versions).output().unwrap()).expect(0).stdout;
    serde_json::from_slice(&fs::read(format!("{}/{name}.json", cache.trim())).unwrap()).unwrap()
}

/// The version of an upstream release that the tests have, by its key. It changes with Debian unstable.
pub fn upstream_version(key: &str) -> String {
    build_output(&[], "upstream")[key].as_str().unwrap().to_owned()
}

/// The value of `platform.upstream` that selects all upstream releases.
pub fn upstream_versions() -> String {
    let versions = ["etcd", "containerd", "runc", "cniPlugins"].map(|key| format!("{key}: {}", upstream_version(key)));
    format!("{{ {} }}", versions.join(", "))
}

/// The value of `platform.upstream` in a cluster file.
fn upstream_in(file: &str) -> Option<&str> {
    let (_, rest) = file.split_once(" upstream: ")?;
    rest.split_inclusive('}').next()
}

/// The bundle has the upstream releases if the file mentions the key, even in a comment.
fn recipe(file: &str, versions: &[&str], release: Release) -> Value {
    let mut recipes: Vec<_> =
        versions.iter().map(|version| build_output(versions, &format!("recipe-{version}"))).collect();
    if file.contains("upstream") {
        recipes[0]["kubernetes"][0]["upstream"] = build_output(&[], "upstream");
    }
    let all = |key: &'static str| recipes.iter().flat_map(move |recipe| recipe[key].as_array().unwrap());
    let archives: BTreeMap<_, _> = all("archives").map(|archive| (archive["as"].to_string(), archive)).collect();
    let names: &[&str] = if file.contains("glusterfs:") { &["glusterfs-server", "nfs-ganesha-gluster"] } else { &[] };
    json!({
        "name": "kubernetes", "kubernetes": all("kubernetes").collect::<Vec<_>>(), "archives": archives.values().collect::<Vec<_>>(),
        "files": [{ "from": concat!(env!("CARGO_MANIFEST_DIR"), "/tests/e2e/kubernetes/plugin.yaml") }],
        "packages": { "release": release.suite(), "names": names },
    })
}

impl Demo {
    /// Deploys the file from one bundle with these releases. `source` is the bootstrap host.
    pub fn with_kubernetes(
        name: &str,
        (file, source): (&str, &str),
        hosts: usize,
        versions: &[&str],
        release: Release,
    ) -> Self {
        Self::with_kubernetes_on(Options { bare: false, release, ..options(name, hosts) }, (file, source), versions)
    }

    pub fn with_kubernetes_on(hosts: Options, (file, source): (&str, &str), versions: &[&str]) -> Self {
        // Bare hosts use none of the bundle's packages.
        let release = if hosts.bare { Release::default() } else { hosts.release };
        let demo = Self::with_options(file, Options { nested: true, ..hosts });
        Self::deploy_kubernetes(demo, (file, source), versions, release)
    }

    /// Creates the bundle and deploys it, both with the binary that `demo` uses.
    pub fn deploy_kubernetes(demo: Self, (file, source): (&str, &str), versions: &[&str], release: Release) -> Self {
        fs::write(demo.directory().join("bundle.yaml"), recipe(file, versions, release).to_string()).unwrap();
        let mut create = Command::new(&demo.binary);
        create
            .args(["bundle", "create", "-o", "site.tar"])
            .current_dir(demo.directory())
            .env("XDG_STATE_HOME", demo.state());
        let stdout = CommandOutput::from(timed("bundle create", || create.output()).unwrap()).expect(0).stdout;
        let roles = format!("{}1{}, roles: [", demo.prefix(), &source[4..]);
        demo.edit(&roles, &format!("{roles}bootstrap, "));
        let bootstrap = format!("  bootstrap: {{ signer: {} }}\n", stdout.rsplit(' ').next().unwrap().trim());
        let ports = if file.contains("portsBy") { " ports: [5443]," } else { "" };
        let endpoint = format!("    - {{ name: bootstrap, host: {source},{ports} names: [bootstrap.example.com] }}\n");
        demo.edit("  endpoints:\n", &format!("{bootstrap}  endpoints:\n{endpoint}"));
        if let Some(upstream) = upstream_in(file) {
            demo.edit(upstream, &upstream_versions());
        }
        if versions[0].starts_with("1.20.") {
            demo.sh("node1", GRANT_COREDNS_ACCESS);
        }
        if file.contains("/srv/backup") {
            demo.sh("node3", "mkdir /srv/backup");
        }
        let bundle = demo.directory().join("site.tar");
        demo.run_until_healthy(&["apply", "--yes", "--from", bundle.to_str().unwrap()]);
        demo
    }

    /// Runs a command that must succeed. Then waits for the platform's checks, which only `status` runs.
    #[track_caller]
    pub fn run_until_healthy(&self, args: &[&str]) -> CommandOutput {
        let result = self.run(args).expect(0);
        result
            .stdout
            .lines()
            .chain(result.stderr.lines())
            .filter(|line| line.contains("/run ") || line.says(msg!("apply-done")))
            .for_each(|line| println!("    {line}"));
        self.wait_until_healthy();
        result
    }

    #[track_caller]
    pub fn wait_until_healthy(&self) {
        // Polling without a pause would starve the control plane.
        eventually("the cluster is healthy", LIMIT, || {
            thread::sleep(Duration::from_secs(2));
            self.run(&["status"]).code == 0
        });
    }

    /// Kills a run, and waits until its lock is free.
    pub fn kill_run(&self, mut run: Child) {
        run.kill().and_then(|()| run.wait()).unwrap();
        eventually("the lock is free", LIMIT, || {
            !format!("{:?}", self.run(&["status"])).says(msg!("note-run-under-way"))
        });
    }

    /// Runs kubectl as root on a control plane node.
    #[track_caller]
    pub fn kubectl(&self, node: &str, args: &str) -> String {
        self.sh(node, &format!("kubectl {args}"))
    }

    /// The name, status and version of each node.
    pub fn nodes(&self, node: &str) -> Vec<String> {
        let row = |line: &str| [0, 1, 4].map(|n| line.split_whitespace().nth(n).unwrap()).join(" ");
        self.kubectl(node, "get nodes --no-headers").lines().map(row).collect()
    }

    #[track_caller]
    pub fn create(&self, node: &str, manifest: &str) {
        let applied = self.lab.exec_with_stdin(node, &["kubectl", "apply", "-f", "-"], manifest.as_bytes()).unwrap();
        assert_eq!(applied.code, 0, "{}", applied.stderr);
    }

    pub fn start_pods(&self) {
        self.create("node1", include_str!("pods.yaml"));
        self.kubectl("node1", "rollout status deployment/web --timeout=120s");
    }

    /// The address of the pods' NodePort on a node.
    pub fn web_address(&self, host: &str) -> SocketAddr {
        (self.lab.host(host).unwrap().address, 30080).into()
    }

    /// Waits until the Service responds through each node, and resolves from a pod.
    #[track_caller]
    pub fn await_pods_reachable(&self, control_node: &str, nodes: &[&str]) {
        for node in nodes {
            eventually(&format!("the service answers at {node}"), LIMIT, || {
                (0..4).all(|_| web_responds(self.web_address(node)))
            });
        }
        let fetch = "kubectl exec deployment/web -- sh -c 'wget -qO- http://10.96.0.80 && nslookup web.default.svc.cluster.local'";
        eventually("a pod finds the service", LIMIT, || {
            self.try_sh(control_node, &format!("timeout 10 {fetch}")).1.contains("10.96.0.80")
        });
    }

    /// Returns a function that writes once through the virtual IP, on a new connection, with `quorate kubeconfig`.
    pub fn api_write(&self) -> impl Fn() -> bool + Send + Sync + use<> {
        let write = self.try_api_write();
        move || write().is_ok()
    }

    /// Like [`Demo::api_write`], but the function returns the error.
    pub fn try_api_write(&self) -> impl Fn() -> Result<(), wire::Note> + Send + Sync + use<> {
        let text = self.run(&["kubeconfig"]).expect(0).stdout;
        let value = |key: &str| text.lines().find_map(|line| line.trim().strip_prefix(key)).unwrap().trim_matches('"');
        let data =
            |key: &str| base64::engine::general_purpose::STANDARD.decode(value(&format!("{key}-data: "))).unwrap();
        let address = value("server: ").trim_start_matches("https://").parse().unwrap();
        let (ca, identity) = (data("certificate-authority"), [data("client-certificate"), data("client-key")].concat());
        move || {
            Api::new(address, &ca, &identity, Duration::from_secs(2))
                .unwrap()
                .write_config_map("written", &host_system::clock::now_ms().to_string())
        }
    }

    #[track_caller]
    pub fn api_vip_holder(&self) -> &'static str {
        self.holders(&CONTROL_NODES, &self.platform_vip())[0]
    }
}

pub fn web_responds(address: SocketAddr) -> bool {
    let fetch = || -> std::io::Result<String> {
        let (mut stream, mut page) = (TcpStream::connect_timeout(&address, Duration::from_secs(1))?, String::new());
        stream.set_read_timeout(Some(Duration::from_secs(2)))?;
        stream.write_all(b"GET / HTTP/1.0\r\n\r\n")?;
        stream.read_to_string(&mut page).map(|_| page)
    };
    fetch().is_ok_and(|page| page.contains("web-"))
}

/// A client that starts five requests a second, without waiting for earlier ones.
pub struct Requests(StopSignal, thread::JoinHandle<Duration>);

impl Requests {
    pub fn start(request: impl Fn() -> bool + Send + Sync + 'static) -> Self {
        let stop = StopSignal::default();
        let (stopped, request) = (stop.flag(), Arc::new(request));
        let client = thread::spawn(move || {
            let (started, mut sent) = (Instant::now(), vec![]);
            while !stopped.load(Ordering::Relaxed) {
                let request = Arc::clone(&request);
                sent.push(thread::spawn(move || request().then(Instant::now)));
                thread::sleep(Duration::from_millis(200));
            }
            let ends = [started, Instant::now()];
            let mut served: Vec<_> = sent.into_iter().filter_map(|it| it.join().unwrap()).chain(ends).collect();
            served.sort();
            served.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap()
        });
        Self(stop, client)
    }

    /// The longest time without a successful response.
    pub fn longest_gap(self) -> Duration {
        drop(self.0);
        self.1.join().unwrap()
    }
}
