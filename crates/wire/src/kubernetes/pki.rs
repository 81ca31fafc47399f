//! The files of the Kubernetes PKI, and their names among the cluster secrets.

pub const PKI: &str = "/etc/kubernetes/pki";

/// The file stems of the CAs in [`PKI`]. Their certificates and keys are cluster secrets ([`secret_name`]). During
/// a rotation, a CA's file has two certificates, and the first is the issuer of new certificates.
pub const CA_STEMS: [&str; 4] = [CA, CLIENT_CA, FRONT_PROXY_CA, ETCD_CA];
/// The API servers' CA. The token signing key is rotated with it, because pods depend on both.
pub const CA: &str = "ca";
/// In [`PKI`]: the certificates of the API servers' former CAs, including one that is being retired.
pub const FORMER_CAS: &str = "ca.former";
/// The CA of the API servers' and kubelets' clients. Until its first rotation, it is a copy of [`CA`].
pub const CLIENT_CA: &str = "client-ca";
pub const FRONT_PROXY_CA: &str = "front-proxy-ca";
pub const ETCD_CA: &str = "etcd-ca";
/// The private and public key for service account tokens. During a rotation, a second public key follows the first.
pub const TOKEN_SIGNING_KEYS: [&str; 2] = ["sa.key", "sa.pub"];
/// The files in [`PKI`] that the data in etcd depends on: they sign its tokens, and pods are configured to trust them.
pub const SNAPSHOT_PKI_FILES: [&str; 8] = [
    "ca.crt",
    "ca.key",
    "client-ca.crt",
    "client-ca.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    TOKEN_SIGNING_KEYS[0],
    TOKEN_SIGNING_KEYS[1],
];
/// In [`PKI`]: the CA certificate and key that sign the kubelets' requests. The controller manager rejects a file with
/// two CAs.
pub const CLIENT_SIGNER: &str = "client-signer.pem";
/// Like [`CLIENT_SIGNER`], for the kubelets' serving certificates, which come from [`CA`].
pub const SERVER_SIGNER: &str = "server-signer.pem";

/// The name among the cluster's secrets of a file in [`PKI`].
pub fn secret_name(file: &str) -> String {
    format!("kubernetes/{file}")
}

/// Reads a file of [`PKI`] with `read`. [`CLIENT_CA`] falls back to [`CA`], because earlier versions had one CA for
/// servers and clients.
pub fn pki_file<T>(name: &str, read: impl Fn(&str) -> Option<T>) -> Option<T> {
    read(name).or_else(|| read(&format!("{CA}{}", name.strip_prefix(CLIENT_CA)?)))
}
