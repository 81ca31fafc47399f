//! Kubernetes' authorities among the cluster's secrets, and what is issued by them.

pub mod replace;

use std::collections::BTreeMap;

use model::Cluster;
use pki::kubernetes::{
    Holder, find_ca_by_key, issue, issue_member, issue_serving, new_authority, new_signing_key, public_half,
};
use pki::{Error, Intermediate};
use secret::Secret;
use time::OffsetDateTime;
use wire::kubernetes::{
    AUTHORITIES, CA, CLIENT_CA, ETCD_CA, FORMER_CAS, FRONT_PROXY_CA, SIGNING, WITH_SNAPSHOTS, Work, pki_file, secret,
};
use wire::resource::{Certificate, IssuedCertificate};
use wire::state::ClusterSecrets;
use wire::{Note, Resource};

use crate::component::HostWork;

/// What goes with a snapshot: the files of [`WITH_SNAPSHOTS`], by their names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Authorities(BTreeMap<String, Secret>);

impl Authorities {
    pub fn of(secrets: &ClusterSecrets) -> Option<Self> {
        Self::gather(|name| secrets.passwords.get(&secret(name)).cloned())
    }

    /// `None`: one is missing, or a key is not its certificate's.
    pub fn read(text: &Secret) -> Option<Self> {
        let files: BTreeMap<String, String> = serde_json::from_str(text.expose()).ok()?;
        Self::gather(|name| files.get(name).cloned().map(Secret::new))
    }

    /// Of a replacement that is under way, the authority that issues and the key that signs.
    fn gather(read: impl Fn(&str) -> Option<Secret>) -> Option<Self> {
        let one = |name: &str| Some((name.to_owned(), pki_file(name, &read)?));
        let mut all: BTreeMap<_, _> = WITH_SNAPSHOTS.into_iter().map(one).collect::<Option<_>>()?;
        for stem in [CA, CLIENT_CA, FRONT_PROXY_CA] {
            let [certificate, key] = ["crt", "key"].map(|kind| format!("{stem}.{kind}"));
            let issues = find_ca_by_key(all.get(&certificate)?.expose(), all.get(&key)?)?;
            all.insert(certificate, Secret::new(issues.certificate));
        }
        let public = public_half(all.get(SIGNING[0])?)?;
        all.insert(SIGNING[1].to_owned(), Secret::new(public.clone()))?.expose().contains(&public).then_some(Self(all))
    }

    pub fn text(&self) -> Secret {
        let files: BTreeMap<_, _> = self.0.iter().map(|(name, text)| (name, text.expose())).collect();
        Secret::new(serde_json::to_string_pretty(&files).unwrap_or_default())
    }

    /// What is in every snapshot of a Kubernetes with them, and in no other: the line with the serial number of its authority.
    pub fn mark(&self) -> &str {
        self.0.get(WITH_SNAPSHOTS[0]).and_then(|pem| marks(pem.expose()).next()).unwrap_or_default()
    }

    /// As [`complete`] is given them.
    pub fn given(&self) -> impl Iterator<Item = (String, Secret)> {
        self.0.iter().map(|(name, text)| (secret(name), text.clone()))
    }
}

fn marks(certificates: &str) -> impl Iterator<Item = &str> {
    certificates.split("-----BEGIN CERTIFICATE-----\n").skip(1).filter_map(|rest| rest.lines().next())
}

/// The [marks](Authorities::mark) that this Kubernetes has had.
pub fn former_marks(secrets: &ClusterSecrets) -> Vec<String> {
    secrets.passwords.get(&secret(FORMER_CAS)).iter().flat_map(|all| marks(all.expose())).map(str::to_owned).collect()
}

/// Makes those that are missing; those of a snapshot, if `given`, take the place of the cluster's. They stay when the file has
/// no Kubernetes any more, as its etcd's data do.
pub fn complete(
    cluster: &Cluster,
    secrets: &mut ClusterSecrets,
    given: &BTreeMap<String, Secret>,
    now: OffsetDateTime,
) -> Result<(), Error> {
    make(cluster, secrets, now)?;
    if cluster.kubernetes.is_some() {
        super::encryption::complete(secrets, given);
    }
    let given = WITH_SNAPSHOTS.iter().filter_map(|name| given.get_key_value(&secret(name)));
    secrets.passwords.extend(given.map(|(name, text)| (name.clone(), text.clone())));
    Ok(())
}

fn make(cluster: &Cluster, secrets: &mut ClusterSecrets, now: OffsetDateTime) -> Result<(), Error> {
    if cluster.kubernetes.is_some() && authority(secrets, CA).is_none() {
        found(&cluster.name, secrets, now)?;
    }
    if let Some(clients) = authority(secrets, CLIENT_CA) {
        keep(secrets, CLIENT_CA, clients);
        secrets
            .passwords
            .entry(secret(FORMER_CAS))
            .or_insert_with(|| Secret::new("# Authorities that count no more.\n".to_owned()));
    }
    Ok(())
}

fn keep(secrets: &mut ClusterSecrets, stem: &str, authority: Intermediate) {
    secrets.passwords.insert(secret(&format!("{stem}.crt")), Secret::new(authority.certificate));
    secrets.passwords.insert(secret(&format!("{stem}.key")), authority.key);
}

fn another(cluster: &str, stem: &str, now: OffsetDateTime) -> Result<Intermediate, Error> {
    new_authority(&format!("kubernetes {stem} {cluster}"), now)
}

fn found(cluster: &str, secrets: &mut ClusterSecrets, now: OffsetDateTime) -> Result<(), Error> {
    for stem in [CA, FRONT_PROXY_CA, ETCD_CA] {
        keep(secrets, stem, another(cluster, stem, now)?);
    }
    let (key, public) = new_signing_key()?;
    secrets.passwords.extend([(secret(SIGNING[0]), key), (secret(SIGNING[1]), Secret::new(public))]);
    Ok(())
}

/// What the nodes do before other authorities come: the next run then gives every kubelet a certificate of theirs.
pub fn unenrol(cluster: &Cluster) -> Vec<HostWork> {
    let work = |host: &model::Host| Resource::Kubernetes(Work::Unenrol { node: host.name.to_string() });
    cluster.nodes().into_iter().map(|host| (host.name.clone(), vec![work(host)])).collect()
}

/// One of them, by the stem of its files. While it is replaced, another certificate follows its own.
pub fn authority(secrets: &ClusterSecrets, stem: &str) -> Option<Intermediate> {
    let kept = |kind: &str| pki_file(&format!("{stem}.{kind}"), |name| secrets.passwords.get(&secret(name)));
    Some(Intermediate { certificate: kept("crt")?.expose().to_owned(), key: kept("key")?.clone() })
}

/// A certificate that the API servers take, and their authority.
pub fn client(
    secrets: &ClusterSecrets,
    holder: Holder<'_>,
    now: OffsetDateTime,
) -> Result<(IssuedCertificate, String), Note> {
    let [ca, clients] = [CA, CLIENT_CA].map(|stem| authority(secrets, stem));
    let (ca, clients) = ca.zip(clients).ok_or_else(|| Note::new("kubernetes-none"))?;
    Ok((issue(&clients, holder, None, now).map_err(not_issued)?, ca.certificate))
}

fn not_issued(error: Error) -> Note {
    Note::new("certificate-not-issued").with("error", error)
}

/// A kubelet's first certificates, and those of its etcd's members.
pub(super) fn issue_for(resource: &mut Resource, secrets: &ClusterSecrets, now: OffsetDateTime) -> Result<(), Note> {
    match resource {
        Resource::Kubernetes(Work::Enrol { node, address, issued, serving, .. }) => {
            let user = format!("system:node:{node}");
            let holder = Holder::client(&user, Some("system:nodes"));
            *issued = Some(client(secrets, holder, now)?.0);
            let ca = authority(secrets, CA).ok_or_else(|| Note::new("kubernetes-none"))?;
            let subjects: Vec<_> = address.iter().map(ToString::to_string).chain([node.clone()]).collect();
            *serving = Some(issue_serving(&ca, Holder { subjects: &subjects, ..holder }, now).map_err(not_issued)?);
        }
        Resource::Certificate(Certificate { authority: Some(stem), common_name, subjects, issued, .. })
            if AUTHORITIES.contains(&stem.as_str()) =>
        {
            let by = authority(secrets, stem).ok_or_else(|| Note::new("kubernetes-none"))?;
            *issued = Some(issue_member(&by, (common_name, subjects), None, now).map_err(not_issued)?);
        }
        _ => {}
    }
    Ok(())
}
