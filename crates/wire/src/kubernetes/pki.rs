//! The files of the Kubernetes PKI, and their names among the cluster secrets.

pub const PKI: &str = "/etc/kubernetes/pki";

/// The stems of the authorities' files in [`PKI`]. Certificate and key are secrets of the cluster ([`secret`]). While one is
/// replaced, its file has two certificates; new ones come from the first.
pub const AUTHORITIES: [&str; 4] = [CA, CLIENT_CA, FRONT_PROXY_CA, ETCD_CA];
/// Of the API servers. The key for tokens is replaced with it, for pods rest on both.
pub const CA: &str = "ca";
/// In [`PKI`]: the certificates of those that it had before, and of the one that is going.
pub const FORMER: &str = "ca.former";
/// Of their clients, and of the kubelets'. Until it is first replaced it is a copy of [`CA`].
pub const CLIENT_CA: &str = "client-ca";
pub const FRONT_PROXY_CA: &str = "front-proxy-ca";
pub const ETCD_CA: &str = "etcd-ca";
/// The key that signs the tokens of service accounts, and its public half. While it is replaced, another one follows that.
pub const SIGNING: [&str; 2] = ["sa.key", "sa.pub"];
/// Those files in [`PKI`] that the contents of its etcd rest on: tokens are signed by them, and pods are told to trust them.
pub const WITH_SNAPSHOTS: [&str; 8] = [
    "ca.crt",
    "ca.key",
    "client-ca.crt",
    "client-ca.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    SIGNING[0],
    SIGNING[1],
];
/// In [`PKI`]: what signs the kubelets' requests, with its key. The controller manager takes no file with two authorities.
pub const CLIENT_SIGNER: &str = "client-signer.pem";
/// In [`PKI`]: the same for the kubelets' serving certificates, which come from [`CA`].
pub const SERVER_SIGNER: &str = "server-signer.pem";

/// The name among the cluster's secrets of a file in [`PKI`].
pub fn secret(file: &str) -> String {
    format!("kubernetes/{file}")
}

/// A file in [`PKI`], wherever `read` has it from. Earlier versions had one authority for servers and clients.
pub fn pki_file<T>(name: &str, read: impl Fn(&str) -> Option<T>) -> Option<T> {
    read(name).or_else(|| read(&format!("{CA}{}", name.strip_prefix(CLIENT_CA)?)))
}
