//! The two fully configured clusters, and their two operators.

use std::collections::BTreeSet;
use std::fs;
use std::net::Ipv4Addr;
use std::ops::{Deref, DerefMut};
use std::path::PathBuf;

use lab::Options;

use crate::everyday::catch_panic;
use crate::everyday::scene::{Mode, Scene};
use crate::monitoring::notify::{Inbox, TOKEN, http};
use crate::networks::FIREWALL;
use crate::support::prometheus::Prometheus;
use crate::support::web::server_report;
use crate::support::{CommandOutput, Demo, LINK_ENGINE_BINARIES, options};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    /// Deployed the cluster.
    First,
    /// Has only the cluster file and the SSH key.
    Second,
}

pub struct Site {
    // Declared first, so that it is dropped before the lab.
    pub prometheus: Prometheus,
    pub notifications: Inbox,
    scene: Scene,
    /// Runs only the published service.
    pub service_host: &'static str,
    /// A lab host that is not in the cluster file.
    pub spare: &'static str,
    pub has_had_fault: bool,
    serial: u32,
}

impl Deref for Site {
    type Target = Scene;

    fn deref(&self) -> &Scene {
        &self.scene
    }
}

impl DerefMut for Site {
    fn deref_mut(&mut self) -> &mut Scene {
        &mut self.scene
    }
}

impl Site {
    pub fn deploy(name: &str, mode: Mode) -> Self {
        let filesystems = Vec::from(["/var/lib/mysql=4096M", "/srv/glusterfs=1G"].map(|it| it.parse().unwrap()));
        let lab = |hosts| Options { filesystems, ..options(name, hosts) };
        let (demo, service_host, spare) = match mode {
            Mode::Replication => {
                let networks = ["service", "management"];
                (Demo::with_networks(include_str!("replication.yaml"), networks, lab(7)), "node6", "node7")
            }
            Mode::Galera => (Demo::with_options(include_str!("galera.yaml"), lab(5)), "node4", "node5"),
        };
        let common = include_str!("common.yaml").replace("SERVICE_HOST", service_host);
        demo.append(&common.replace("STORE_VIP", &(demo.vip_prefix() + "105")));
        demo.add_backups("backup:", "backup:");
        demo.sh("node1", "mkdir /srv/backup");
        let notifications = Inbox::default();
        write_inputs(&demo, notifications.serve(&demo, http));
        let preparation = match mode {
            Mode::Replication => {
                FIREWALL.replace("OPERATOR", &demo.lab.operator().to_string()) + "; systemctl enable nftables"
            }
            Mode::Galera => {
                let build = || crate::image::image_for("lifecycle", &[&fs::read_to_string(demo.file()).unwrap()]);
                let image = std::env::var_os("LIFECYCLE_IMAGE").map_or_else(build, PathBuf::from);
                std::os::unix::fs::symlink(image, private_path(&demo, "engines.img")).unwrap();
                LINK_ENGINE_BINARIES.to_owned()
            }
        };
        demo.lab.hosts().iter().for_each(|host| drop(demo.sh(&host.name, &preparation)));
        demo.apply().expect(0);
        let prometheus = Prometheus::with_discovery(&demo);
        Self {
            prometheus,
            notifications,
            scene: Scene::new(demo, mode),
            service_host,
            spare,
            has_had_fault: false,
            serial: 0,
        }
    }

    /// Runs a command that must succeed at the first attempt.
    #[track_caller]
    pub fn run(&self, line: &str) -> CommandOutput {
        self.try_run(line).expect(0)
    }

    #[track_caller]
    pub fn try_run(&self, line: &str) -> CommandOutput {
        self.demo.run(&Vec::from_iter(line.split_whitespace()))
    }

    /// Whether later stages can use the cluster after one has failed.
    pub fn is_intact(&self) -> bool {
        let cluster = self.demo.cluster();
        let has = |name: &str| cluster.host(&name.into()).is_some();
        let has_same_hosts = self.demo.lab.hosts().iter().all(|host| has(&host.name) != (host.name == self.spare));
        has_same_hosts && catch_panic(|| (self.run("status"), self.demo.assert_plan_is_empty())).is_ok()
    }

    /// For unique names, because the soak repeats stages.
    pub fn next_serial(&mut self) -> u32 {
        self.serial += 1;
        self.serial
    }

    /// Changes the local source of the published service, and returns the version that it will report.
    pub fn bump_service_version(&mut self) -> String {
        let version = self.next_serial();
        write_version(&self.demo, version);
        version.to_string()
    }

    /// Changes a database setting that needs a rolling restart, and returns its value.
    pub fn edit_setting(&mut self) -> String {
        // Records the revision on which the edit is based.
        self.run("status");
        let (old, new) = (self.sql("node1", "SELECT @@innodb_open_files"), 1000 + self.next_serial());
        self.demo.edit(&format!("innodb_open_files: {old}"), &format!("innodb_open_files: {new}"));
        new.to_string()
    }

    pub fn path(&self, name: &str) -> String {
        self.demo.directory().join(name).display().to_string()
    }

    pub fn address(&self, host: &str) -> Ipv4Addr {
        self.demo.lab.host(host).unwrap().address
    }

    pub fn gateway(&self) -> String {
        format!("{}:80", self.demo.platform_vip())
    }

    /// The argument that specifies a lab host for `node add` and `node replace`.
    pub fn new_host(&self, name: &str) -> String {
        let host = self.demo.lab.host(name).unwrap();
        let links: String =
            ['+', '@'].iter().zip(host.links.values()).map(|(separator, it)| format!("{separator}{it}")).collect();
        format!("{name}={}{links}", host.address)
    }

    /// The values of a field in the responses of all instances that the gateway uses.
    #[track_caller]
    pub fn responses(&self, field: &str) -> Vec<String> {
        let values: BTreeSet<_> =
            (0..16).map(|_| server_report(&self.gateway())[field].as_str().unwrap().to_owned()).collect();
        values.into_iter().collect()
    }

    /// Runs `work` as this operator. Returns a panic's message as an error.
    pub fn operate_as(&mut self, operator: Operator, work: impl FnOnce(&mut Self)) -> Result<(), String> {
        if operator == Operator::First {
            return catch_panic(|| work(self));
        }
        let paths = ["state", "private"].map(|name| (self.path(name), self.path(&format!("{name}.first"))));
        paths.iter().for_each(|(path, hidden)| fs::rename(path, hidden).unwrap());
        fs::create_dir(self.demo.state()).unwrap();
        let result = catch_panic(|| work(self));
        fs::remove_dir_all(self.demo.state()).unwrap();
        paths.iter().for_each(|(path, hidden)| fs::rename(hidden, path).unwrap());
        result
    }
}

fn private_path(demo: &Demo, name: &str) -> PathBuf {
    demo.directory().join("private").join(name)
}

fn write_inputs(demo: &Demo, hook_port: u16) {
    fs::create_dir_all(private_path(demo, "dist")).unwrap();
    let certificate = rcgen::generate_simple_self_signed(["platform.example.com".to_owned()]).unwrap();
    for (name, text) in [
        ("dist/server.py", include_str!("../fixtures/server.py")),
        ("store.py", include_str!("store.py")),
        ("password", "the-password-of-platform"),
        ("hook", &format!("http://{}:{hook_port}/hook?key={TOKEN}", demo.lab.operator())),
        ("site.crt", &certificate.cert.pem()),
        ("site.key", &certificate.signing_key.serialize_pem()),
    ] {
        fs::write(private_path(demo, name), text).unwrap();
    }
    write_version(demo, 0);
}

fn write_version(demo: &Demo, version: u32) {
    fs::write(private_path(demo, "dist/run"), format!("VERSION={version} exec python3 /opt/web/server.py 8080\n"))
        .unwrap();
}
