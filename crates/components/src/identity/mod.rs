//! Each host's own certificate, by which the others know it, and Quorate's directories.

use model::{Cluster, Host};
use wire::resource::Certificate;
use wire::{Resource, Touch};

use crate::component::{At, Component, Words};
use crate::files::directory;

pub struct Identity;

/// Where the host's certificate lies; root only.
pub const DIR: &str = "/etc/quorate/pki";

impl Component for Identity {
    fn id(&self) -> &'static str {
        "identity"
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn prepares_host(&self) -> bool {
        true
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let own = certificate(at, (DIR, "host"), "root", format!("{}.{}", at.host.name, at.cluster.name), vec![]);
        vec![
            directory(wire::CONFIG_DIR, "root", "root", 0o755),
            directory(DIR, "root", "root", 0o755),
            Resource::Certificate(Certificate { trusts_servers: true, ..own }),
        ]
    }
}

/// A certificate of this host for a program that reads it when it starts, by its directory and stem.
pub fn certificate(
    at: At<'_>,
    (dir, name): (&str, &str),
    owner: &str,
    common_name: String,
    touches: Vec<Touch>,
) -> Certificate {
    Certificate {
        dir: dir.into(),
        name: name.to_owned(),
        owner: owner.to_owned(),
        common_name,
        subjects: subjects(at),
        touches,
        issued: None,
        root: String::new(),
        with_root: false,
        read_each_time: false,
        serves_only: false,
        trusts_servers: false,
        distrust: vec![],
        authority: None,
    }
}

/// The names and addresses by which others reach the host.
pub fn subjects(at: At<'_>) -> Vec<String> {
    let mut subjects = vec![
        at.host.name.to_string(),
        format!("{}.{}", at.host.name, at.cluster.name),
        "localhost".to_owned(),
        at.host.address.to_string(),
        "127.0.0.1".to_owned(),
    ];
    subjects.extend(at.host.external_address.map(|a| a.to_string()));
    subjects
}
