//! The bootstrap pair: the one or two hosts from which all others get images, charts, files and packages.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::types::{Cluster, Endpoint, Host, Role, SecretSource};

/// Settings of a bootstrap pair that Quorate runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bootstrap {
    /// The public key that bundles (archives of the pair's content) must be signed with.
    pub signer: String,
    /// Whether the hosts use the pair as a package repository.
    pub packages: bool,
    /// Whether clients may upload images.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub uploads: bool,
    /// Registries for which the hosts try the pair first.
    pub mirrors: Vec<String>,
    /// Set if Quorate updates the endpoint's DNS record.
    pub dns: Option<BootstrapDns>,
}

impl Bootstrap {
    /// The value of `signer` until the key is generated, which happens when the first bundle is created.
    pub const PENDING_SIGNER: &str = "pending";

    pub fn lacks_signer(&self) -> bool {
        self.signer == Self::PENDING_SIGNER
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BootstrapDns {
    pub ttl_s: u32,
    /// `None`: BIND on the pair itself.
    pub server: Option<DnsServer>,
}

/// An external DNS server that accepts dynamic updates (RFC 2136).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsServer {
    pub address: IpAddr,
    /// The name of the TSIG key.
    pub key: String,
    pub secret: SecretSource,
}

impl Bootstrap {
    /// The name of the TSIG key among the cluster's secrets.
    pub const DNS_KEY_SECRET: &str = "bootstrap/dns-key";
    /// The name of the upload password among the cluster's secrets.
    pub const UPLOAD_PASSWORD_SECRET: &str = "bootstrap/upload";

    pub fn dns_server(&self) -> Option<&DnsServer> {
        self.dns.as_ref()?.server.as_ref()
    }
}

impl Cluster {
    /// The hosts of the pair, the primary first; empty if Quorate runs no pair.
    pub fn bootstrap_hosts(&self) -> Vec<&Host> {
        if self.bootstrap.is_some() { self.with_role(Role::Bootstrap) } else { vec![] }
    }

    /// The endpoint in front of the pair.
    pub fn bootstrap_pair_endpoint(&self) -> Option<&Endpoint> {
        self.endpoints.iter().find(|endpoint| endpoint.pair && !endpoint.former)
    }
}
