//! The Kubernetes CAs in the cluster's secrets, and the certificates that they issue.

pub mod rotation;

use std::collections::BTreeMap;

use model::Cluster;
use pki::kubernetes::{
    Subject, find_ca_by_key, issue, issue_etcd_member, issue_serving, new_ca, new_signing_key, public_key,
};
use pki::{Error, Intermediate};
use secret::Secret;
use time::OffsetDateTime;
use wire::kubernetes::{
    CA, CA_STEMS, CLIENT_CA, ETCD_CA, FORMER_CAS, FRONT_PROXY_CA, NodeOperation, SNAPSHOT_PKI_FILES,
    TOKEN_SIGNING_KEYS, pki_file, secret_name,
};
use wire::resource::{Certificate, IssuedCertificate};
use wire::state::ClusterSecrets;
use wire::{Note, Resource};

use crate::component::HostWork;

/// The CAs and keys that accompany a snapshot: the files of [`SNAPSHOT_PKI_FILES`], by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotPki(BTreeMap<String, Secret>);

impl SnapshotPki {
    pub fn from_secrets(secrets: &ClusterSecrets) -> Option<Self> {
        Self::gather(|name| secrets.passwords.get(&secret_name(name)).cloned())
    }

    /// `None` if a file is missing, or a key does not match its certificate.
    pub fn from_json(text: &Secret) -> Option<Self> {
        let files: BTreeMap<String, String> = serde_json::from_str(text.expose()).ok()?;
        Self::gather(|name| files.get(name).cloned().map(Secret::new))
    }

    /// Reads and validates the files. During a rotation, selects the issuing CA and the active signing key.
    fn gather(read: impl Fn(&str) -> Option<Secret>) -> Option<Self> {
        let entry = |name: &str| Some((name.to_owned(), pki_file(name, &read)?));
        let mut all: BTreeMap<_, _> = SNAPSHOT_PKI_FILES.into_iter().map(entry).collect::<Option<_>>()?;
        for stem in [CA, CLIENT_CA, FRONT_PROXY_CA] {
            let [certificate, key] = ["crt", "key"].map(|kind| format!("{stem}.{kind}"));
            let issuer = find_ca_by_key(all.get(&certificate)?.expose(), all.get(&key)?)?;
            all.insert(certificate, Secret::new(issuer.certificate));
        }
        let public = public_key(all.get(TOKEN_SIGNING_KEYS[0])?)?;
        all.insert(TOKEN_SIGNING_KEYS[1].to_owned(), Secret::new(public.clone()))?
            .expose()
            .contains(&public)
            .then_some(Self(all))
    }

    pub fn to_json(&self) -> Secret {
        let files: BTreeMap<_, _> = self.0.iter().map(|(name, text)| (name, text.expose())).collect();
        Secret::new(serde_json::to_string_pretty(&files).unwrap_or_default())
    }

    /// The PEM line with the CA's serial number. It occurs in every snapshot of a cluster with these CAs, and in no
    /// other.
    pub fn fingerprint(&self) -> &str {
        self.0.get(SNAPSHOT_PKI_FILES[0]).and_then(|pem| fingerprints(pem.expose()).next()).unwrap_or_default()
    }

    /// The files in the form that [`ensure_cas`] takes.
    pub fn to_secrets(&self) -> impl Iterator<Item = (String, Secret)> {
        self.0.iter().map(|(name, text)| (secret_name(name), text.clone()))
    }
}

fn fingerprints(certificates: &str) -> impl Iterator<Item = &str> {
    certificates.split("-----BEGIN CERTIFICATE-----\n").skip(1).filter_map(|rest| rest.lines().next())
}

/// The [fingerprints](SnapshotPki::fingerprint) of the cluster's former CAs.
pub fn former_fingerprints(secrets: &ClusterSecrets) -> Vec<String> {
    secrets
        .passwords
        .get(&secret_name(FORMER_CAS))
        .iter()
        .flat_map(|all| fingerprints(all.expose()))
        .map(str::to_owned)
        .collect()
}

/// Generates missing CAs. A snapshot's CAs, if `supplied`, replace the cluster's. Like the etcd data, they are kept
/// when Kubernetes is removed from the cluster file.
pub fn ensure_cas(
    cluster: &Cluster,
    secrets: &mut ClusterSecrets,
    supplied: &BTreeMap<String, Secret>,
    now: OffsetDateTime,
) -> Result<(), Error> {
    generate_missing(cluster, secrets, now)?;
    if cluster.kubernetes.is_some() {
        super::encryption::ensure_keys(secrets, supplied);
    }
    let supplied = SNAPSHOT_PKI_FILES.iter().filter_map(|name| supplied.get_key_value(&secret_name(name)));
    secrets.passwords.extend(supplied.map(|(name, text)| (name.clone(), text.clone())));
    Ok(())
}

fn generate_missing(cluster: &Cluster, secrets: &mut ClusterSecrets, now: OffsetDateTime) -> Result<(), Error> {
    if cluster.kubernetes.is_some() && authority(secrets, CA).is_none() {
        generate_all(&cluster.name, secrets, now)?;
    }
    if let Some(clients) = authority(secrets, CLIENT_CA) {
        store_ca(secrets, CLIENT_CA, clients);
        secrets
            .passwords
            .entry(secret_name(FORMER_CAS))
            .or_insert_with(|| Secret::new("# Authorities that count no more.\n".to_owned()));
    }
    Ok(())
}

fn store_ca(secrets: &mut ClusterSecrets, stem: &str, authority: Intermediate) {
    secrets.passwords.insert(secret_name(&format!("{stem}.crt")), Secret::new(authority.certificate));
    secrets.passwords.insert(secret_name(&format!("{stem}.key")), authority.key);
}

fn generate_ca(cluster: &str, stem: &str, now: OffsetDateTime) -> Result<Intermediate, Error> {
    new_ca(&format!("kubernetes {stem} {cluster}"), now)
}

fn generate_all(cluster: &str, secrets: &mut ClusterSecrets, now: OffsetDateTime) -> Result<(), Error> {
    for stem in [CA, FRONT_PROXY_CA, ETCD_CA] {
        store_ca(secrets, stem, generate_ca(cluster, stem, now)?);
    }
    let (key, public) = new_signing_key()?;
    secrets
        .passwords
        .extend([(secret_name(TOKEN_SIGNING_KEYS[0]), key), (secret_name(TOKEN_SIGNING_KEYS[1]), Secret::new(public))]);
    Ok(())
}

/// Prepares the nodes for different CAs: the next run issues a new certificate to every kubelet.
pub fn unenrol(cluster: &Cluster) -> Vec<HostWork> {
    let work = |host: &model::Host| Resource::Kubernetes(NodeOperation::Unenrol { node: host.name.to_string() });
    cluster.nodes().into_iter().map(|host| (host.name.clone(), vec![work(host)])).collect()
}

/// A CA by its file stem. During a rotation, its PEM contains a second certificate.
pub fn authority(secrets: &ClusterSecrets, stem: &str) -> Option<Intermediate> {
    let stored = |kind: &str| pki_file(&format!("{stem}.{kind}"), |name| secrets.passwords.get(&secret_name(name)));
    Some(Intermediate { certificate: stored("crt")?.expose().to_owned(), key: stored("key")?.clone() })
}

/// A client certificate for the API servers, and the CA that verifies them.
pub fn client(
    secrets: &ClusterSecrets,
    subject: Subject<'_>,
    now: OffsetDateTime,
) -> Result<(IssuedCertificate, String), Note> {
    let [ca, clients] = [CA, CLIENT_CA].map(|stem| authority(secrets, stem));
    let (ca, clients) = ca.zip(clients).ok_or_else(|| Note::new("kubernetes-none"))?;
    Ok((issue(&clients, subject, None, now).map_err(issue_error)?, ca.certificate))
}

fn issue_error(error: Error) -> Note {
    Note::new("certificate-not-issued").with("error", error)
}

/// Issues a kubelet's first certificates, and those of etcd members.
pub(super) fn issue_for(resource: &mut Resource, secrets: &ClusterSecrets, now: OffsetDateTime) -> Result<(), Note> {
    match resource {
        Resource::Kubernetes(NodeOperation::Enrol { node, address, issued, serving, .. }) => {
            let user = format!("system:node:{node}");
            let subject = Subject::client(&user, Some("system:nodes"));
            *issued = Some(client(secrets, subject, now)?.0);
            let ca = authority(secrets, CA).ok_or_else(|| Note::new("kubernetes-none"))?;
            let subjects: Vec<_> = address.iter().map(ToString::to_string).chain([node.clone()]).collect();
            *serving = Some(issue_serving(&ca, Subject { alt_names: &subjects, ..subject }, now).map_err(issue_error)?);
        }
        Resource::Certificate(Certificate { authority: Some(stem), common_name, subjects, issued, .. })
            if CA_STEMS.contains(&stem.as_str()) =>
        {
            let issuer = authority(secrets, stem).ok_or_else(|| Note::new("kubernetes-none"))?;
            *issued = Some(issue_etcd_member(&issuer, (common_name, subjects), None, now).map_err(issue_error)?);
        }
        _ => {}
    }
    Ok(())
}
