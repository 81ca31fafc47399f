//! Errors of the workload.

use std::net::SocketAddr;

/// An error in starting or cleaning up a workload.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "the drill's name {0:?} is not valid in table and key names: use lower-case letters, digits and hyphens, at most 40"
    )]
    Name(String),
    #[error(
        "the cluster has no database, no gateway and no etcd that this machine can reach: there is nothing to drill; \
         if the hosts have a firewall, allow this machine to connect to the client port of etcd"
    )]
    NoTargets,
    #[error(
        "the database at {address} failed a drill operation ({what}): {reason}; \
         check with `quorate status` that the database works and its account may log in"
    )]
    Database { address: SocketAddr, what: String, reason: String },
    #[error(
        "etcd failed a drill operation ({what}) on every member: {reason}; \
         check with `quorate status` that etcd works"
    )]
    Coordination { what: String, reason: String },
    #[error("cannot {what} the drill's workload in Kubernetes: {reason}; check the cluster with `quorate status`")]
    Pods { what: &'static str, reason: String },
    #[error(
        "the drill's pod on {host} does not respond at {address}; \
         check that this machine can reach the workers' node ports, and see `kubectl -n kube-system get events`"
    )]
    NodePort { host: String, address: SocketAddr },
    #[error("the certificates for etcd cannot be used: {0}")]
    Certificate(String),
    #[error("the cluster has no password for the database account {0:?}: run `quorate apply` once, then try again")]
    NoPassword(String),
    #[error("no client certificate for etcd could be issued: {0}")]
    Issue(#[from] pki::Error),
    #[error("this machine cannot start the drill's clients: {0}")]
    Thread(std::io::Error),
}
