//! The test harness: a lab, its cluster file and the binary under test.

pub mod cases;
mod debian;
mod evidence;
pub mod exhaustion;
mod kubeadm;
pub mod neighbour;
pub mod prometheus;
pub mod s3_store;
pub mod saved;
pub mod sql_server;
pub mod web;
pub mod witness;
pub mod writer;

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use lab::{Architecture, Hosts, LabGuard, Options, Profile, Release};
use mysql::prelude::Queryable;
use tempfile::TempDir;

pub use crate::command_output::CommandOutput;
use crate::image::image;
use crate::messages::{Says, msg};

/// The hosts of a default lab.
pub const HOSTS: [&str; 3] = ["node1", "node2", "node3"];

/// A script that puts the engines' binaries on the `PATH`.
pub const LINK_ENGINE_BINARIES: &str = "for p in etcdctl mariadb mariadb-admin mariadb-binlog mariadb-dump mariadbd; do \
                        ln -sf /opt/quorate/bin/$p /usr/local/bin/$p; done";

/// The `etcdctl` command for a host's local etcd member.
pub const ETCDCTL: &str = "ETCDCTL_API=3 etcdctl --cacert /etc/quorate/etcd/ca.crt --cert /etc/quorate/etcd/member.crt \
                           --key /etc/quorate/etcd/member.key --endpoints https://127.0.0.1:2379";

/// Whether `QUORATE_BARE` is set: all tests then run on bare hosts, with the engines from an image.
pub fn on_bare_hosts() -> bool {
    std::env::var_os("QUORATE_BARE").is_some()
}

/// Options for a lab whose hosts already have the binary.
pub fn options(name: &str, hosts: usize) -> Options {
    Options { layer: Some(crate::support::saved::binary_layer()), ..untouched(name, hosts) }
}

/// Options for a lab whose hosts have no trace of Quorate.
pub fn untouched(name: &str, hosts: usize) -> Options {
    Options { bare: on_bare_hosts(), volatile: true, ..Options::new(name, hosts) }
}

/// A lab and its cluster file.
pub struct Demo {
    pub lab: LabGuard,
    directory: TempDir,
    pub binary: PathBuf,
    /// The last command and its output.
    pub last_command: Mutex<String>,
    /// The arguments of all commands so far.
    pub commands: Mutex<Vec<String>>,
}

impl Demo {
    /// Three fresh hosts with the three-node example.
    pub fn fresh(name: &str) -> Self {
        Self::from_preset(name, model::Preset::ThreeNode, HOSTS.len())
    }

    /// Like [`Demo::fresh`], but the hosts do not have the binary yet.
    pub fn untouched(name: &str) -> Self {
        Self::with_options(model::preset(model::Preset::ThreeNode), untouched(name, HOSTS.len()))
    }

    /// Fresh hosts with a preset as the cluster file.
    pub fn from_preset(name: &str, preset: model::Preset, hosts: usize) -> Self {
        Self::with(name, model::preset(preset), hosts)
    }

    /// Fresh hosts with this cluster file, which must use the examples' host names and network.
    pub fn with(name: &str, example: &str, hosts: usize) -> Self {
        Self::with_options(example, options(name, hosts))
    }

    /// Like [`Demo::with`], but each database has its own small filesystem that a test can fill.
    pub fn with_small_disks(name: &str, example: &str, hosts: usize) -> Self {
        let filesystems = vec!["/var/lib/mysql=512M".parse().unwrap()];
        Self::with_options(example, Options { filesystems, ..options(name, hosts) })
    }

    /// Like [`Demo::with`], but one host is emulated.
    pub fn with_vm(name: &str, example: &str, hosts: usize, vm: &str) -> Self {
        Self::with_options(example, Options { vms: vec![vm.to_owned()], ..options(name, hosts) })
    }

    /// Like [`Demo::with`], but one host is an emulated bare ARM host. The containers are bare too.
    pub fn with_arm_host(name: &str, example: &str, hosts: usize, vm: &str) -> Self {
        let (vms, vm_architecture) = (vec![vm.to_owned()], Architecture::Aarch64);
        Self::with_options(example, Options { vms, vm_architecture, bare: true, ..untouched(name, hosts) })
    }

    /// Hosts that imitate another system. With SELinux, node1 is an emulated host and the others are bare containers.
    pub fn with_profile(profile: Profile, name: &str, example: &str, hosts: usize) -> Self {
        let options = match profile {
            Profile::Selinux => Options { vms: vec![HOSTS[0].to_owned()], bare: true, ..untouched(name, hosts) },
            _ => options(name, hosts),
        };
        Self::with_options(example, Options { profile, ..options })
    }

    /// Like [`Demo::with`], on another Debian release.
    pub fn on_release(release: Release, name: &str, example: &str, hosts: usize) -> Self {
        Self::with_options(example, Options { release, ..untouched(name, hosts) })
    }

    pub fn with_options(example: &str, options: Options) -> Self {
        let lab = timed("lab up", || LabGuard::up(options)).unwrap();
        let key = lab.key_file();
        Self::on_lab(lab, example, &key)
    }

    /// Adapts the example to an existing lab and its SSH key.
    pub fn on_lab(lab: LabGuard, example: &str, key: &Path) -> Self {
        // The test build alone saturates an emulated host.
        let emulated = lab.hosts().iter().any(|host| host.kind == lab::HostKind::Vm);
        let release = std::env::var_os("QUORATE_RELEASE").filter(|_| emulated);
        let program = release.map_or_else(|| env!("CARGO_BIN_EXE_quorate").into(), PathBuf::from);
        let demo = Self {
            lab,
            binary: program,
            directory: tempfile::tempdir().unwrap(),
            last_command: Mutex::default(),
            commands: Mutex::default(),
        };
        std::fs::create_dir(demo.host_binaries()).unwrap();
        if let Some(binary) = std::env::var_os("QUORATE_RELEASE_AARCH64").filter(|_| emulated) {
            std::os::unix::fs::symlink(binary, demo.host_binaries().join("quorate-linux-aarch64")).unwrap();
        }
        let network = demo.lab.subnet().to_string();
        let prefix = demo.prefix();
        let text = example
            .replace("10.88.0.0/24", &network)
            .replace("10.88.0.", &prefix)
            .replace("~/.ssh/id_ed25519", key.to_str().unwrap());
        std::fs::write(demo.file(), text).unwrap();
        if on_bare_hosts() {
            demo.edit("spec:\n", &format!("spec:\n  engines: {}\n", image().display()));
            demo.lab.hosts().iter().for_each(|host| drop(demo.sh(&host.name, LINK_ENGINE_BINARIES)));
        }
        demo
    }

    /// Replaces all hosts, including their disks and keys, with empty ones that have the same names and addresses.
    pub fn lose_all_hosts(&mut self) {
        let names: Vec<String> = self.lab.hosts().iter().map(|h| h.name.clone()).collect();
        self.lab.kill_all(&names.iter().map(String::as_str).collect::<Vec<_>>()).unwrap();
        let hosts = Hosts::Count(names.len(), Some(self.lab.subnet()));
        let options = Options { hosts, ..options(self.lab.name(), names.len()) };
        // The new lab replaces the old one, which has the same name. The old guard must not destroy the new lab.
        std::mem::forget(std::mem::replace(&mut self.lab, LabGuard::up(options).unwrap()));
    }

    /// Three hosts with everything deployed and healthy.
    pub fn deployed(name: &str) -> Self {
        Self::deployed_as(name, model::preset(model::Preset::ThreeNode), HOSTS.len())
    }

    /// The first three octets of the lab's addresses, with the trailing dot.
    pub fn prefix(&self) -> String {
        let address = self.lab.subnet().network().to_string();
        address[..=address.rfind('.').unwrap()].to_owned()
    }

    pub fn platform_vip(&self) -> String {
        format!("{}100", self.vip_prefix())
    }

    pub fn database_vip(&self) -> String {
        format!("{}101", self.vip_prefix())
    }

    pub fn file(&self) -> PathBuf {
        self.directory.path().join("cluster.yaml")
    }

    /// The state directory on the operator's machine.
    pub fn state(&self) -> PathBuf {
        self.directory.path().join("state")
    }

    /// The directory in which commands find the binaries for hosts of other architectures.
    pub fn host_binaries(&self) -> PathBuf {
        self.directory.path().join("host-binaries")
    }

    /// Changes the cluster file.
    #[track_caller]
    pub fn edit(&self, from: &str, to: &str) {
        let text = std::fs::read_to_string(self.file()).unwrap();
        assert!(text.contains(from), "{text}");
        std::fs::write(self.file(), text.replace(from, to)).unwrap();
    }

    /// Runs all later commands with another binary, and returns the previous one.
    pub fn use_binary(&mut self, program: PathBuf) -> PathBuf {
        std::mem::replace(&mut self.binary, program)
    }

    /// Builds a command with these arguments and the cluster file.
    pub fn command(&self, args: &[&str]) -> Command {
        self.command_on(&self.file(), args)
    }

    /// Builds a command with these arguments and another cluster file.
    pub fn command_on(&self, file: &Path, args: &[&str]) -> Command {
        self.commands.lock().unwrap().push(args.join(" "));
        let mut command = Command::new(&self.binary);
        command
            .args(args)
            .arg(file)
            .arg("--accept-new-host-keys")
            .env("HOME", self.directory())
            .env("XDG_STATE_HOME", self.state())
            .env("QUORATE_HOST_BINARIES", self.host_binaries())
            .env("LANG", "C")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    /// Runs a command. If `status` reports a healthy cluster, also asserts that clients are served.
    #[track_caller]
    pub fn run(&self, args: &[&str]) -> CommandOutput {
        let line = args.join(" ");
        let ended: CommandOutput = timed(&line, || self.run_to_completion(args));
        *self.last_command.lock().unwrap() =
            format!("quorate {line}: exit {}\n{}{}", ended.code, ended.stdout, ended.stderr);
        if args[0] == "status" && ended.code == 0 {
            // `status` evaluates the file that was applied last. Upgrade tests also run earlier releases, which have
            // their own wording.
            let file_differs =
                ended.stderr.says(msg!("note-file-differs").or("not the one that was applied last".into()));
            self.assert_served(&if file_differs { self.applied_cluster() } else { self.cluster() }, &ended);
        }
        ended
    }

    pub fn spawn(&self, args: &[&str]) -> Child {
        self.command(args).spawn().unwrap()
    }

    /// Runs `apply`. If it succeeds, also asserts that clients are served.
    #[track_caller]
    pub fn apply(&self) -> CommandOutput {
        let ended = self.run(&["apply", "--yes"]);
        if ended.code == 0 {
            self.assert_served(&self.cluster(), &ended);
        }
        ended
    }

    #[track_caller]
    pub fn status(&self) -> CommandOutput {
        self.run(&["status", "--json"])
    }

    pub fn cluster(&self) -> model::Cluster {
        model::parse(&std::fs::read_to_string(self.file()).unwrap()).unwrap()
    }

    fn applied_cluster(&self) -> model::Cluster {
        let state_file = |host: &str| self.lab.exec(host, &["cat", "/var/lib/quorate/state.json"]).ok();
        let states = self
            .lab
            .hosts()
            .iter()
            .filter_map(|host| state_file(&host.name))
            .filter_map(|state_file| serde_json::from_str::<serde_json::Value>(&state_file.stdout).ok())
            // Quorate 0.1 stores the bare state.
            .filter_map(|file| serde_json::from_value(file.get("state").unwrap_or(&file).clone()).ok());
        let newest: wire::ClusterState = states.max_by_key(|state: &wire::ClusterState| state.generation).unwrap();
        model::parse(&newest.file).unwrap()
    }

    #[track_caller]
    fn assert_served(&self, cluster: &model::Cluster, ended: &CommandOutput) {
        let unresponsive = self.unresponsive_endpoints(cluster);
        assert!(
            unresponsive.is_empty(),
            "called healthy, and no answer from {unresponsive:?}:
{}",
            ended.stdout
        );
    }

    /// The endpoints that do not respond to clients. This machine expects a page from the gateway and a handshake from
    /// the database. `etcdctl` on a host tries a quorum read.
    pub fn unresponsive_endpoints(&self, cluster: &model::Cluster) -> Vec<String> {
        let reads = |member: &&model::Host| {
            let read = format!(
                "PATH=$PATH:/opt/quorate/bin; {} get any",
                ETCDCTL.replace("2379", &cluster.etcd.client_port.to_string())
            );
            let host = self.lab.hosts().iter().find(|host| member.address == host.address);
            host.and_then(|host| self.lab.exec(&host.name, &["sh", "-c", &read]).ok())
                .is_some_and(|read| read.code == 0)
        };
        let members = cluster.etcd_members();
        let etcd = (!members.is_empty() && !members.iter().any(reads)).then(|| "etcd".to_owned());
        // Only the test knows whether the platform is installed yet.
        let managed = cluster.endpoints.iter().filter(|endpoint| endpoint.ports_by == model::Owner::Quorate);
        let addresses = managed.filter_map(|endpoint| match &endpoint.kind {
            model::EndpointKind::Vip(vip) => Some((endpoint, vip.address)),
            model::EndpointKind::Host { host } => Some((endpoint, cluster.host(host)?.address)),
            _ => None,
        });
        let ports =
            addresses.flat_map(|(endpoint, address)| endpoint.ports.iter().map(move |p| (endpoint, address, *p)));
        let unresponsive = ports.filter(|(endpoint, address, port)| {
            let database = endpoint.name.starts_with(model::DATABASE);
            let tcp = |r: &model::Route| r.endpoint == endpoint.name && r.protocol == model::Protocol::Tcp;
            let tls = endpoint.tls.as_ref().is_some_and(|tls| tls.redirect || tls.ports.contains(port));
            // Only the test knows the protocol of these ports, so just connect.
            let api = cluster.kubernetes.is_some() && endpoint.name == model::CONTROL;
            if tls || api || endpoint.pair || cluster.routes().any(|(_, route)| tcp(route)) {
                return TcpStream::connect_timeout(&(*address, *port).into(), Duration::from_secs(2)).is_err();
            }
            !responds((*address, *port).into(), database)
        });
        unresponsive
            .map(|(endpoint, address, port)| format!("{} at {address}:{port}", endpoint.name))
            .chain(etcd)
            .collect()
    }

    /// Runs a shell script as root on a host, from outside Quorate.
    #[track_caller]
    pub fn sh(&self, host: &str, script: &str) -> String {
        let output = self.lab.exec(host, &["sh", "-c", script]).unwrap();
        assert_eq!(output.code, 0, "{host}: {script}\n{}", output.stderr);
        output.stdout
    }

    /// A unit's invocation ID, which changes with every start and restart, but not with a reload.
    #[track_caller]
    pub fn invocation(&self, host: &str, unit: &str) -> String {
        self.sh(host, &format!("systemctl show -p InvocationID --value {unit}")).trim().to_owned()
    }

    /// Like [`Demo::sh`], but returns the exit code instead of checking it.
    pub fn try_sh(&self, host: &str, script: &str) -> (i32, String) {
        let output = self.lab.exec(host, &["sh", "-c", script]).unwrap();
        (output.code, output.stdout)
    }

    /// The hosts that hold an address.
    pub fn holders(&self, hosts: &[&'static str], address: &str) -> Vec<&'static str> {
        hosts.iter().copied().filter(|h| self.sh(h, "ip -4 -o address").contains(&format!(" {address}/"))).collect()
    }

    /// `wsrep_cluster_state_uuid` and `wsrep_cluster_size` of a host's server.
    pub fn galera_uuid_and_size(&self, host: &str) -> (String, String) {
        let query = |name: &str| {
            let (_, out) = self.try_sh(host, &format!("mariadb -NBe \"show status like '{name}'\" | cut -f2"));
            out.trim().to_owned()
        };
        (query("wsrep_cluster_state_uuid"), query("wsrep_cluster_size"))
    }

    /// Runs `etcdctl` against a host's local etcd member.
    #[track_caller]
    pub fn etcdctl(&self, host: &str, args: &str) -> String {
        self.sh(host, &format!("{ETCDCTL} {args}"))
    }

    /// Asserts that the engines report one Galera cluster and one etcd cluster, each with three members.
    #[track_caller]
    pub fn assert_single_etcd_and_galera(&self) {
        let galera: Vec<_> = HOSTS.iter().map(|h| self.galera_uuid_and_size(h)).collect();
        assert!(galera.iter().all(|g| *g == galera[0] && g.1 == "3" && g.0.len() == 36), "{galera:?}");
        let etcd: Vec<_> = HOSTS
            .iter()
            .map(|h| {
                let status: serde_json::Value =
                    serde_json::from_str(&self.etcdctl(h, "endpoint status -w json")).unwrap();
                let members = self.etcdctl(h, "member list");
                (status[0]["Status"]["header"]["cluster_id"].to_string(), members.lines().count())
            })
            .collect();
        assert!(etcd.iter().all(|e| *e == etcd[0] && e.1 == 3), "{etcd:?}");
    }

    /// An account's password, from `secret show`.
    pub fn password(&self, account: &str) -> String {
        self.run(&["secret", "show", account]).expect(0).stdout.trim().to_owned()
    }

    pub fn directory(&self) -> &Path {
        self.directory.path()
    }

    /// The journal directory of the run with this process ID. Runs are named after their start time and process ID.
    pub fn run_directory(&self, pid: u32) -> Option<PathBuf> {
        let runs = self.state().join("quorate/demo/runs");
        let is_this_run = |path: &PathBuf| path.to_string_lossy().ends_with(&format!("-{pid}"));
        std::fs::read_dir(runs).ok()?.flatten().map(|e| e.path()).find(is_this_run)
    }

    /// Whether the operator's journal of this run has a step's intent but no result.
    pub fn is_step_pending(&self, pid: u32, step: &str) -> bool {
        let Some(directory) = self.run_directory(pid) else { return false };
        is_pending(&std::fs::read_to_string(directory.join("journal.jsonl")).unwrap_or_default(), step)
    }

    /// The number of steps that have started but not finished, according to the operator's journal of this run.
    pub fn pending_steps(&self, pid: u32) -> usize {
        let journal =
            self.run_directory(pid).map(|d| std::fs::read_to_string(d.join("journal.jsonl")).unwrap_or_default());
        let mut last = std::collections::BTreeMap::new();
        for entry in
            journal.unwrap_or_default().lines().filter_map(|l| serde_json::from_str::<serde_json::Value>(l).ok())
        {
            last.insert(entry["step"].to_string(), entry["outcome"] == "intent");
        }
        last.values().filter(|pending| **pending).count()
    }

    /// Whether a host's journal of this run has a step's intent but no result.
    pub fn is_step_pending_on(&self, host: &str, pid: u32, step: &str) -> bool {
        is_pending(&self.try_sh(host, &format!("grep -e '-{pid}\"' /var/lib/quorate/journal.jsonl")).1, step)
    }

    /// Asserts that the gateway serves a page and the database acknowledges a write, each at its virtual IP.
    #[track_caller]
    pub fn assert_both_vips_respond(&self) {
        let mut gateway = TcpStream::connect((self.platform_vip(), 80)).unwrap();
        gateway.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
        gateway.write_all(b"GET / HTTP/1.0\r\nHost: platform.example.com\r\n\r\n").unwrap();
        let mut page = String::new();
        gateway.read_to_string(&mut page).unwrap();
        assert!(page.starts_with("HTTP/1.1 200"), "{page}");
        let mut database = writer::connect(&self.database_vip(), &self.password("platform")).unwrap();
        database.query_drop("CREATE TABLE IF NOT EXISTS answers (id SERIAL)").unwrap();
        database.query_drop("INSERT INTO answers VALUES ()").unwrap();
        assert_eq!(database.affected_rows(), 1);
    }

    /// Asserts that etcd and Galera have all members, both virtual IPs respond and the plan is empty.
    #[track_caller]
    pub fn assert_converged(&self) {
        self.assert_single_etcd_and_galera();
        self.assert_both_vips_respond();
        let steps = self.run(&["plan", "--json"]).expect(0).json()["steps"].clone();
        assert_eq!(steps.as_array().map(Vec::len), Some(0), "{steps}");
    }
}

/// Stops client threads when it is dropped, so that they do not outlive the lab of a test that fails.
#[derive(Default)]
pub struct StopSignal(Arc<AtomicBool>);

impl StopSignal {
    pub fn flag(&self) -> Arc<AtomicBool> {
        Arc::clone(&self.0)
    }
}

impl Drop for StopSignal {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// Whether the address sends a database handshake or, unless `database` is set, an HTTP 200 response.
fn responds(address: std::net::SocketAddr, database: bool) -> bool {
    let request = || -> std::io::Result<Vec<u8>> {
        let mut stream = TcpStream::connect_timeout(&address, Duration::from_secs(2))?;
        stream.set_read_timeout(Some(Duration::from_secs(2)))?;
        if !database {
            stream.write_all(b"GET / HTTP/1.0\r\nHost: platform.example.com\r\n\r\n")?;
        }
        let mut response = vec![0; 12];
        stream.read_exact(&mut response)?;
        Ok(response)
    };
    // The fifth byte of the handshake is the protocol version.
    request().is_ok_and(|a| if database { a[4] == 10 } else { a == b"HTTP/1.1 200" })
}

/// Whether a step's last journal entry is its intent.
fn is_pending(journal: &str, step: &str) -> bool {
    let mut entries = journal.lines().filter_map(|l| serde_json::from_str::<serde_json::Value>(l).ok());
    entries.rfind(|e| e["step"] == step).is_some_and(|e| e["outcome"] == "intent")
}

/// Polls until `condition` is true. On timeout, panics with `description`.
#[track_caller]
pub fn eventually(description: &str, limit: Duration, mut condition: impl FnMut() -> bool) {
    let begun = Instant::now();
    let mut polled_at = begun;
    while !condition() {
        assert!(begun.elapsed() < limit, "not within {limit:?}: {description}");
        // Polling `status` without a pause would take one of the two processors away from the hosts.
        std::thread::sleep(polled_at.elapsed().clamp(Duration::from_millis(100), Duration::from_secs(1)));
        polled_at = Instant::now();
    }
    print_if_slow(description, begun);
}

/// Prints the duration of `action` if it exceeds 500 ms. The test runner keeps the output in its report.
pub fn timed<T>(description: &str, action: impl FnOnce() -> T) -> T {
    let begun = Instant::now();
    let result = action();
    print_if_slow(description, begun);
    result
}

fn print_if_slow(description: &str, begun: Instant) {
    if begun.elapsed() > Duration::from_millis(500) {
        println!("{:6.1} s  {description}", begun.elapsed().as_secs_f64());
    }
}
