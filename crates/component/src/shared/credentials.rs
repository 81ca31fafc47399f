//! Host certificates, and the agent's account and certificate.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use model::Cluster;
use wire::UnitTrigger;
use wire::resource::Certificate;

use super::agent_config;
use crate::HostFacts;

/// The agent's account in the operating system and in the database.
pub const AGENT_ACCOUNT: &str = "quorate";
/// The directory of the agent's client certificate for etcd.
pub const AGENT_CERTIFICATE_DIR: &str = "/etc/quorate/agent";

/// The CA, certificate and key with which the agent authenticates to etcd and the database.
pub fn agent_certificate() -> (PathBuf, PathBuf, PathBuf) {
    let file = |name: &str| PathBuf::from(AGENT_CERTIFICATE_DIR).join(name);
    (file("ca.crt"), file("agent.crt"), file("agent.key"))
}

/// Access to etcd with the agent's certificate.
pub fn etcd_access(cluster: &Cluster) -> agent_config::EtcdAccess {
    let (ca, certificate, key) = agent_certificate();
    let endpoints =
        cluster.etcd_members().iter().map(|h| SocketAddr::new(h.address, cluster.etcd.client_port)).collect();
    agent_config::EtcdAccess { endpoints, ca, certificate, key }
}

/// A host certificate, by directory and file stem, for a program that reads it at startup.
pub fn certificate(
    at: HostFacts<'_>,
    (dir, name): (&str, &str),
    owner: &str,
    common_name: String,
    triggers: Vec<UnitTrigger>,
) -> Certificate {
    Certificate {
        dir: dir.into(),
        name: name.to_owned(),
        owner: owner.to_owned(),
        common_name,
        subjects: subject_alt_names(at),
        touches: triggers,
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

/// The names and addresses of the host, for its certificates.
pub fn subject_alt_names(at: HostFacts<'_>) -> Vec<String> {
    let mut subjects = vec![
        at.host.name.to_string(),
        format!("{}.{}", at.host.name, at.cluster.name),
        "localhost".to_owned(),
        at.host.address.to_string(),
        "127.0.0.1".to_owned(),
    ];
    subjects.extend(at.host.external_address.map(|a| a.to_string()));
    let service_addresses =
        at.host.service_addresses.iter().filter(|address| Some(**address) != at.host.external_address);
    subjects.extend(service_addresses.map(ToString::to_string));
    subjects
}

/// The host's trust store, or its most likely path if none is installed yet.
pub fn ca_bundle(at: HostFacts<'_>) -> &Path {
    at.facts.links.ca_bundle.as_deref().unwrap_or(Path::new("/etc/ssl/certs/ca-certificates.crt"))
}
