//! Kubernetes from the operator's machine: its authorities among the cluster's secrets, what is issued by them, a look at it.

pub mod replace;

use std::collections::BTreeMap;
use std::time::Duration;

use components::inspection::Check;
use model::Cluster;
use pki::Intermediate;
use pki::kubernetes::{Holder, issue, new_authority, new_signing_key, public_half, with_key};
use secret::Secret;
use time::OffsetDateTime;
use wire::kubernetes::{
    CA, CLIENT_CA, ETCD_CA, FORMER, FRONT_PROXY_CA, SIGNING, WITH_SNAPSHOTS, Work, pki_file, secret,
};
use wire::resource::Issued;
use wire::state::ClusterSecrets;
use wire::{Note, Probe, Reply, Request, Resource};

use crate::Error;
use crate::fleet::Fleet;

/// For one probe.
const ANSWER: Duration = Duration::from_secs(3);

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
            let issues = with_key(all.get(&certificate)?.expose(), all.get(&key)?)?;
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
    secrets.passwords.get(&secret(FORMER)).iter().flat_map(|all| marks(all.expose())).map(str::to_owned).collect()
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
            .entry(secret(FORMER))
            .or_insert_with(|| Secret::new("# Authorities that count no more.\n".to_owned()));
    }
    Ok(())
}

fn keep(secrets: &mut ClusterSecrets, stem: &str, authority: Intermediate) {
    secrets.passwords.insert(secret(&format!("{stem}.crt")), Secret::new(authority.certificate));
    secrets.passwords.insert(secret(&format!("{stem}.key")), authority.key);
}

fn another(cluster: &str, stem: &str, now: OffsetDateTime) -> Result<Intermediate, Error> {
    Ok(new_authority(&format!("kubernetes {stem} {cluster}"), now)?)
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
pub fn unenrol(cluster: &Cluster) -> crate::snapshot::Steps {
    let work = |host: &model::Host| Resource::Kubernetes(Work::Unenrol { node: host.name.to_string() });
    cluster.nodes().into_iter().map(|host| (host.name.clone(), vec![work(host)])).collect()
}

/// One of them, by the stem of its files. While it is replaced, another certificate follows its own.
pub fn authority(secrets: &ClusterSecrets, stem: &str) -> Option<Intermediate> {
    let kept = |kind: &str| pki_file(&format!("{stem}.{kind}"), |name| secrets.passwords.get(&secret(name)));
    Some(Intermediate { certificate: kept("crt")?.expose().to_owned(), key: kept("key")?.clone() })
}

/// A certificate that the API servers take, and their authority.
pub fn client(secrets: &ClusterSecrets, holder: Holder<'_>, now: OffsetDateTime) -> Result<(Issued, String), Note> {
    let [ca, clients] = [CA, CLIENT_CA].map(|stem| authority(secrets, stem));
    let (ca, clients) = ca.zip(clients).ok_or_else(|| Note::new("kubernetes-none"))?;
    let issued =
        issue(&clients, holder, None, now).map_err(|e| Note::new("certificate-not-issued").with("error", e))?;
    Ok((issued, ca.certificate))
}

/// What only `status` asks of the masters.
pub(crate) async fn checks(cluster: &Cluster, fleet: &Fleet) -> Vec<Check> {
    let mut all = Vec::new();
    for (name, probe) in components::kubernetes::for_status(cluster) {
        all.extend(check(cluster, fleet, name, probe).await);
    }
    all
}

/// `None`: no API server was reached, which the masters' own probes tell.
async fn check(cluster: &Cluster, fleet: &Fleet, name: &'static str, probe: Probe) -> Option<Check> {
    let mut seen = None;
    // A probe has one second, which a busy scheduler may miss.
    let masters: Vec<_> = cluster.masters().into_iter().filter_map(|master| fleet.links.get(&master.name)).collect();
    for link in masters.into_iter().cycle().take(3) {
        let asked = link.request(Request::Probe { probes: vec![probe.clone()] }, ANSWER).await;
        let Ok(Reply::Probed(mut reports)) = asked else { continue };
        match reports.pop() {
            Some(report) if report.ok && report.note.is_none() => return Check::of(name, [None]),
            Some(report) if report.ok => seen = report.note.map(|note| (link.host.clone(), note)),
            _ => {}
        }
    }
    Check::of(name, seen.map(Some))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn those_of_a_snapshot_are_taken_whole_or_not_at_all() {
        let (cluster, now) =
            (model::parse(model::preset(model::Preset::Kubernetes)).unwrap(), OffsetDateTime::now_utc());
        let fresh = || {
            let mut secrets = crate::secrets::generate(&cluster, now).unwrap().0;
            complete(&cluster, &mut secrets, &BTreeMap::new(), now).unwrap();
            (Authorities::of(&secrets).unwrap(), secrets)
        };
        let ((lost, _), (own, mut secrets)) = (fresh(), fresh());
        assert_eq!(Authorities::read(&lost.text()).as_ref(), Some(&lost));
        assert_ne!(lost.mark(), own.mark());
        for name in WITH_SNAPSHOTS {
            let mut mixed = lost.clone();
            mixed.0.insert(name.to_owned(), own.0[name].clone());
            assert_eq!(Authorities::read(&mixed.text()), None, "{name}");
        }
        let mut earlier = lost.clone();
        earlier.0.retain(|name, _| !name.starts_with(CLIENT_CA));
        assert_eq!(Authorities::read(&earlier.text()).as_ref(), Some(&lost), "those of an earlier version");
        let of_etcd = |secrets: &ClusterSecrets| authority(secrets, ETCD_CA).unwrap().certificate;
        let before = of_etcd(&secrets);
        complete(&cluster, &mut secrets, &lost.given().collect(), now).unwrap();
        assert_eq!((Authorities::of(&secrets), of_etcd(&secrets)), (Some(lost), before));
    }
}
