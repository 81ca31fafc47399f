//! Kubernetes' authorities among the cluster's secrets, and what the operator's machine issues by them.

use model::Cluster;
use pki::Intermediate;
use pki::kubernetes::{Holder, issue, new_authority, new_signing_key};
use secret::Secret;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{AUTHORITIES, CA, SIGNING, secret};
use wire::resource::Issued;
use wire::state::ClusterSecrets;

use crate::Error;

/// Makes those that are missing. They stay when the file has no Kubernetes any more, as its etcd's data do.
pub fn complete(cluster: &Cluster, secrets: &mut ClusterSecrets, now: OffsetDateTime) -> Result<(), Error> {
    if cluster.kubernetes.is_none() || authority(secrets, CA).is_some() {
        return Ok(());
    }
    let mut keep = |file: &str, value| secrets.passwords.insert(secret(file), value);
    for stem in AUTHORITIES {
        let made = new_authority(&format!("kubernetes {stem} {}", cluster.name), now)?;
        keep(&format!("{stem}.crt"), Secret::new(made.certificate));
        keep(&format!("{stem}.key"), made.key);
    }
    let (key, public) = new_signing_key()?;
    keep(SIGNING[0], key);
    keep(SIGNING[1], Secret::new(public));
    Ok(())
}

/// One of them, by the stem of its files.
pub fn authority(secrets: &ClusterSecrets, stem: &str) -> Option<Intermediate> {
    let kept = |kind: &str| secrets.passwords.get(&secret(&format!("{stem}.{kind}")));
    Some(Intermediate { certificate: kept("crt")?.expose().to_owned(), key: kept("key")?.clone() })
}

/// A certificate that the API servers take, and their authority.
pub fn client(secrets: &ClusterSecrets, holder: Holder<'_>, now: OffsetDateTime) -> Result<(Issued, String), Note> {
    let ca = authority(secrets, CA).ok_or_else(|| Note::new("kubernetes-none"))?;
    let issued = issue(&ca, holder, None, now).map_err(|e| Note::new("certificate-not-issued").with("error", e))?;
    Ok((issued, ca.certificate))
}
