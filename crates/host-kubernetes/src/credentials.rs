//! A control plane node's certificates and kubeconfigs, at kubeadm's paths. The node issues them itself.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use host_system::Error;
use net::hash;
use pki::kubernetes::{Subject, issue, issue_etcd_member, valid_until};
use secret::Secret;
use time::{Duration, OffsetDateTime};
use wire::Note;
use wire::kubernetes::{
    CA, CLIENT_CA, CLIENT_SIGNER, ControlPlaneNode, ETCD_CA, ETCD_CERTIFICATES, FRONT_PROXY_CA, PKI, SERVER_SIGNER,
};

use super::ca::{issuer, trusted, valid_until_if_current};
use super::write_if_changed;

pub(super) const ADMIN_KUBECONFIG: &str = wire::kubernetes::ADMIN_CONFIG;
const SUPERUSER_GROUP: Option<&str> = Some("system:masters");
/// Certificate and key pairs: file stem, CA, user and group.
const KEY_PAIRS: [(&str, &str, &str, Option<&str>); 3] = [
    ("apiserver", CA, "kube-apiserver", None),
    ("apiserver-kubelet-client", CLIENT_CA, "kube-apiserver-kubelet-client", SUPERUSER_GROUP),
    ("front-proxy-client", FRONT_PROXY_CA, "front-proxy-client", None),
];
/// Kubeconfigs, with user and group.
const KUBECONFIGS: [(&str, &str, Option<&str>); 3] = [
    ("/etc/kubernetes/controller-manager.conf", "system:kube-controller-manager", None),
    ("/etc/kubernetes/scheduler.conf", "system:kube-scheduler", None),
    (ADMIN_KUBECONFIG, "kubernetes-admin", SUPERUSER_GROUP),
];

fn read_or_empty(path: impl AsRef<Path>) -> String {
    fs::read_to_string(path).unwrap_or_default()
}

fn pki_path(stem: &str, kind: &str) -> PathBuf {
    format!("{PKI}/{stem}.{kind}").into()
}

fn etcd_member_path(kind: &str) -> PathBuf {
    format!("{ETCD_CERTIFICATES}/member.{kind}").into()
}

/// The files with which the controller manager signs CSRs, each with its CA.
fn signers() -> [(PathBuf, &'static str); 2] {
    [(CLIENT_SIGNER, CLIENT_CA), (SERVER_SIGNER, CA)].map(|(file, stem)| (Path::new(PKI).join(file), stem))
}

/// The certificate and the key in a kubeconfig, as PEM.
fn identity(kubeconfig: &str) -> Secret {
    let content = read_or_empty(kubeconfig);
    let data = content.lines().filter_map(|line| line.trim().strip_prefix("client-")?.split_once("-data: "));
    Secret::new(data.filter_map(|(_, data)| String::from_utf8(STANDARD.decode(data).ok()?).ok()).collect())
}

pub(super) fn admin_identity() -> Secret {
    identity(ADMIN_KUBECONFIG)
}

/// All files that this module generates.
pub(super) fn files() -> Vec<PathBuf> {
    let pairs = KEY_PAIRS.iter().flat_map(|(stem, ..)| ["crt", "key"].map(|kind| pki_path(stem, kind)));
    pairs.chain(KUBECONFIGS.map(|(path, ..)| path.into())).chain(signers().map(|(path, _)| path)).collect()
}

pub(super) fn fingerprint() -> String {
    hash::digest_bytes(files().iter().map(read_or_empty).collect::<String>().as_bytes())
        .hex()
        .chars()
        .take(16)
        .collect()
}

/// The certificates, each with its CA. A certificate without its key counts as missing.
fn leaves(node: &ControlPlaneNode) -> Vec<(String, &'static str)> {
    let pairs = KEY_PAIRS.iter().map(|(stem, ca, ..)| {
        (if pki_path(stem, "key").exists() { read_or_empty(pki_path(stem, "crt")) } else { String::new() }, *ca)
    });
    let configs = KUBECONFIGS.iter().map(|(path, ..)| (identity(path).expose().to_owned(), CLIENT_CA));
    let member = (!node.shares_etcd()).then(|| (read_or_empty(etcd_member_path("crt")), ETCD_CA));
    pairs.chain(configs).chain(member).collect()
}

/// The time until the first certificate expires, or zero if one is missing or untrusted. A certificate that expires
/// with its CA is ignored, because a renewal would not extend it.
pub(super) fn remaining_validity(node: &ControlPlaneNode, now: OffsetDateTime) -> Duration {
    let validity = |(leaf, stem): (String, &str)| {
        let validity_under = |ca: &str| {
            let until = valid_until(&leaf, ca)?;
            Some(if Some(until) == valid_until(ca, ca) { Duration::MAX } else { until - now })
        };
        pki::split_certificates(&trusted(stem)).find_map(validity_under).unwrap_or_default()
    };
    leaves(node).into_iter().map(validity).min().unwrap_or_default()
}

/// Whether all certificates are from the current CAs, and the kubeconfigs list exactly the trusted server CAs.
pub(super) fn are_current(node: &ControlPlaneNode) -> bool {
    let server_cas = format!(" {}\n", STANDARD.encode(trusted(CA)));
    signers().iter().all(|(path, _)| path.exists())
        && KUBECONFIGS.iter().all(|(path, ..)| read_or_empty(path).contains(&server_cas))
        && leaves(node).iter().all(|(leaf, stem)| valid_until_if_current(leaf, stem).is_some())
}

pub(super) fn issue_error(error: pki::Error) -> Error {
    Error::Noted(Note::new("certificate-not-issued").with("error", error))
}

/// Fingerprints of the CAs of a shared etcd. An API server reads them only at startup.
pub(super) fn etcd_ca_fingerprints(node: &ControlPlaneNode) -> BTreeSet<String> {
    let file = if node.shares_etcd() { read_or_empty(components::etcd_access(&[]).ca) } else { String::new() };
    let certificates = file.split("-----END").filter_map(|part| part.split_once("-----BEGIN"));
    certificates.map(|(_, pem)| hash::digest_bytes(pem.as_bytes()).hex().to_owned()).collect()
}

fn renew_etcd_member(node: &ControlPlaneNode, now: OffsetDateTime) -> Result<(), Error> {
    let key = Secret::new(read_or_empty(etcd_member_path("key")));
    let names = (node.etcd_subjects.first().map_or("", String::as_str), &node.etcd_subjects[..]);
    let issued = issue_etcd_member(&issuer(ETCD_CA), names, Some(&key), now).map_err(issue_error)?;
    // Only `apply` repairs this key. Fail until then, because the renewal would be due again immediately.
    if !pki::key_matches(&issued.chain, &key) {
        return Err(Error::Noted(Note::new("kubernetes-certificate").with("error", etcd_member_path("key").display())));
    }
    // etcd reloads the certificate for each connection.
    write_if_changed(&etcd_member_path("crt"), issued.chain.as_bytes(), 0o644)
}

/// Reissues all certificates.
pub(super) fn renew(node: &ControlPlaneNode, now: OffsetDateTime) -> Result<(), Error> {
    if !node.shares_etcd() {
        renew_etcd_member(node, now)?;
    }
    for (stem, signer, user, group) in KEY_PAIRS {
        let subjects = if stem == "apiserver" { &node.subjects[..] } else { &[] };
        let (subject, key) = (
            Subject { alt_names: subjects, ..Subject::client(user, group) },
            Secret::new(read_or_empty(pki_path(stem, "key"))),
        );
        let issued = issue(&issuer(signer), subject, Some(&key), now).map_err(issue_error)?;
        write_if_changed(&pki_path(stem, "key"), issued.key.expose().as_bytes(), 0o600)?;
        write_if_changed(&pki_path(stem, "crt"), issued.chain.as_bytes(), 0o644)?;
    }
    let (ca, client_ca) = (trusted(CA), issuer(CLIENT_CA));
    for (path, signer) in signers().map(|(path, stem)| (path, issuer(stem))) {
        write_if_changed(&path, format!("{}{}", signer.certificate, signer.key.expose()).as_bytes(), 0o600)?;
    }
    for (path, user, group) in KUBECONFIGS {
        let issued = issue(&client_ca, Subject::client(user, group), None, now).map_err(issue_error)?;
        // A controller must not be newer than its API server, so it uses only the local one.
        let server = if path == ADMIN_KUBECONFIG { node.endpoint.clone() } else { node.address.to_string() };
        let data = [ca.as_str(), &issued.chain, issued.key.expose()].map(|pem: &str| STANDARD.encode(pem));
        write_if_changed(
            Path::new(path),
            components::kubernetes::kubeconfig(&node.cluster, &server, user, data).as_bytes(),
            0o600,
        )?;
    }
    Ok(())
}
