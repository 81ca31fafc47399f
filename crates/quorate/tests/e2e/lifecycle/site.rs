//! A cluster with a time zone, backups and services from local files, and the checks after each stage.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use mysql::prelude::Queryable;

use crate::support::web::told;
use crate::support::writer::{Written, connect};
use crate::support::{Demo, eventually};

pub const LIMIT: Duration = Duration::from_secs(120);
/// Runs the published service. As the sixth host, it takes no part in the agents' exchange of reports.
pub const SERVICE_HOST: &str = "node6";
/// Not in the cluster file.
pub const SPARE: &str = "node7";

const FILE: &str = r#"apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control, gateway, database] }
    - { name: node2, address: 10.88.0.12, roles: [control, gateway, database] }
    - { name: node3, address: 10.88.0.13, roles: [control, gateway, database] }
    - { name: node4, address: 10.88.0.14, roles: [compute] }
    - { name: node5, address: 10.88.0.15, roles: [compute] }
    - { name: node6, address: 10.88.0.16, roles: [compute] }
  endpoints:
    - { name: platform, vip: 10.88.0.100, names: [platform.example.com] }
    - { name: database, vip: 10.88.0.101 }
  database:
    MODE: {}
    timeZone: Asia/Shanghai
    schemas: [{ name: platform }]
  services:
    - name: web
      hosts: [node1, node6]
      health: { http: /ping }
      publish: [{ port: 8080 }]
      run:
        command: [/bin/sh, /opt/web/run]
        env: { HOST: "{{ host.name }}" }
        files: { /opt/web: { source: dist } }
    - name: job
      role: control
      run:
        command: [/bin/sh, /opt/job.sh]
        files: { /opt/job.sh: { source: job.sh } }
"#;
const BACKUPS: &str = "    backup: { to: { directory: { host: node1, path: /srv/backup } } }\n    schemas:";
/// The entries of the first operator's directory that the second one lacks.
const PRIVATE: [&str; 3] = ["state", "dist", "job.sh"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Operator {
    /// Deployed the cluster.
    First,
    /// Has only the cluster file and the SSH key.
    Second,
}

pub struct Site {
    pub demo: Demo,
    pub is_replicated: bool,
    version: u32,
}

impl Site {
    /// `mode` is the database's key in the cluster file.
    pub fn deploy(name: &str, mode: &str) -> Self {
        let demo = Demo::with(name, &FILE.replace("MODE", mode), 7);
        demo.add_backups("    schemas:", BACKUPS);
        demo.sh("node1", "mkdir /srv/backup");
        fs::create_dir(demo.directory().join("dist")).unwrap();
        fs::write(demo.directory().join("dist/server.py"), include_str!("../fixtures/server.py")).unwrap();
        fs::write(demo.directory().join("job.sh"), "exec sleep infinity\n").unwrap();
        let mut site = Self { demo, is_replicated: mode == "replication", version: 0 };
        site.release();
        site.demo.apply().expect(0);
        site
    }

    /// Changes the local source of the published service, and returns the version that it will report.
    pub fn release(&mut self) -> String {
        self.version += 1;
        let script = format!("VERSION={} exec python3 /opt/web/server.py 8080\n", self.version);
        fs::write(self.demo.directory().join("dist/run"), script).unwrap();
        self.version.to_string()
    }

    pub fn gateway(&self) -> String {
        format!("{}:80", self.demo.platform_vip())
    }

    /// The values of a field in the responses of all instances that the gateway uses.
    pub fn responses(&self, field: &str) -> Vec<String> {
        let values: BTreeSet<_> = (0..8).map(|_| told(&self.gateway())[field].as_str().unwrap().to_owned()).collect();
        values.into_iter().collect()
    }

    pub fn operate_as(&mut self, operator: Operator, stage: fn(&mut Self)) {
        if operator == Operator::First {
            return stage(self);
        }
        let directory = self.demo.directory().to_owned();
        let paths = PRIVATE.map(|name| (directory.join(name), directory.join(format!("{name}.first"))));
        paths.iter().for_each(|(path, hidden)| fs::rename(path, hidden).unwrap());
        stage(self);
        fs::remove_dir_all(self.demo.state()).unwrap();
        paths.iter().for_each(|(path, hidden)| fs::rename(hidden, path).unwrap());
    }

    pub fn await_health(&self) {
        eventually("the cluster is healthy", LIMIT, || self.demo.status().code == 0);
    }

    /// The cluster is healthy and converged, and every member has every acknowledged write.
    pub fn verify(&self, written: &Written) {
        self.demo.status().expect(0);
        self.demo.nothing_to_do();
        assert_eq!(self.responses("HOST"), ["node1", SERVICE_HOST]);
        for member in self.demo.cluster().database_members() {
            written.assert_on(&self.demo, member.name.as_str());
        }
        // The next stage's client starts with the same values.
        let mut session = connect(&self.demo.database_vip(), &self.demo.password("platform")).unwrap();
        session.query_drop("DELETE FROM written").unwrap();
    }
}
