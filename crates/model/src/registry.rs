//! The bootstrap pair: the one or two hosts from which all others get images, charts, files and packages.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::types::{Cluster, Endpoint, Host, Role, SecretSource};

/// That Quorate runs the pair.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bootstrap {
    /// Whose bundles it takes.
    pub signer: String,
    /// Whether it is a package source of the hosts.
    pub packages: bool,
    /// Whether clients may upload images.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub uploads: bool,
    /// Registries whose images the hosts look for there first.
    pub mirrors: Vec<String>,
    /// That Quorate points the endpoint's DNS name.
    pub dns: Option<BootstrapDns>,
}

impl Bootstrap {
    /// Stands for the signer until the first bundle is created, which generates the key.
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

/// Somebody else's server, which takes updates (RFC 2136).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DnsServer {
    pub address: IpAddr,
    /// The name of the TSIG key.
    pub key: String,
    pub secret: SecretSource,
}

impl Bootstrap {
    /// The name of the TSIG key among the cluster's secrets.
    pub const DNS_KEY: &str = "bootstrap/dns-key";
    /// The same of the password for uploads.
    pub const UPLOAD: &str = "bootstrap/upload";

    pub fn dns_server(&self) -> Option<&DnsServer> {
        self.dns.as_ref()?.server.as_ref()
    }
}

impl Cluster {
    /// The hosts of the pair, the primary first; none where Quorate runs no pair.
    pub fn pair(&self) -> Vec<&Host> {
        if self.bootstrap.is_some() { self.with_role(Role::Bootstrap) } else { vec![] }
    }

    /// The endpoint in front of them.
    pub fn pair_endpoint(&self) -> Option<&Endpoint> {
        self.endpoints.iter().find(|endpoint| endpoint.pair && !endpoint.former)
    }
}
