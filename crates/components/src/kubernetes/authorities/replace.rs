//! Kubernetes' authorities are replaced in the three steps of the cluster's, as far as a host that has left knew them.

use model::{Cluster, HostName};
use pki::kubernetes::{find_ca_by_key, new_signing_key, public_half};
use pki::{Error, Intermediate};
use secret::Secret;
use time::OffsetDateTime;
use wire::kubernetes::{AUTHORITIES, CA, CLIENT_CA, FORMER_CAS, SIGNING, secret};
use wire::state::ClusterSecrets;

use super::{another, authority, keep};
use crate::component::authorities::Phase;
use crate::shared::placement;

fn next_key(stem: &str) -> String {
    secret(&format!("{stem}.next.key"))
}

/// Those of which these hosts have a key or a certificate.
pub fn known_to(cluster: &Cluster, hosts: &[HostName]) -> &'static [&'static str] {
    let among = |some: Vec<&model::Host>| some.iter().any(|host| hosts.contains(&host.name));
    // With the grpc-proxy's key one reads every token in etcd, as a master does.
    match (among(cluster.masters()) || among(placement::grpc_proxy_hosts(cluster)), among(cluster.nodes())) {
        (true, _) => &AUTHORITIES,
        (false, true) => &[CLIENT_CA],
        (false, false) => &[],
    }
}

/// Those that have two certificates now.
pub fn under_way(secrets: &ClusterSecrets) -> Vec<&'static str> {
    let has_two = |stem: &&str| authority(secrets, stem).is_some_and(|it| pki::each(&it.certificate).count() > 1);
    AUTHORITIES.into_iter().filter(has_two).collect()
}

/// Those that a replacement takes in, if it begins or goes on now. `all`: it is the operator's word, and no removal.
pub fn due(secrets: &ClusterSecrets, all: bool) -> Vec<&'static str> {
    if Phase::of(secrets) != Phase::Settled {
        return under_way(secrets);
    }
    AUTHORITIES.into_iter().filter(|stem| all || secrets.exposed.contains(*stem)).collect()
}

fn append(secrets: &mut ClusterSecrets, file: &str, text: &str) {
    let before = secrets.passwords.get(&secret(file)).map_or("", Secret::expose);
    secrets.passwords.insert(secret(file), Secret::new(format!("{before}{text}")));
}

/// The key for tokens goes with the API servers' authority, and in the same way.
fn advance_signing(secrets: &mut ClusterSecrets, phase: Phase) -> Result<(), Error> {
    let ([key, accepted], next) = (SIGNING.map(secret), next_key("sa"));
    let Some(present) = secrets.passwords.get(&key).and_then(public_half) else { return Ok(()) };
    match phase {
        Phase::Settled if secrets.exposed.contains(CA) => {
            let (key, public) = new_signing_key()?;
            secrets.passwords.insert(next, key);
            append(secrets, SIGNING[1], &public);
        }
        Phase::Settled => {}
        Phase::Announced => {
            let next = secrets.passwords.remove(&next).and_then(|key| Some((public_half(&key)?, key)));
            // That of a snapshot may have come since.
            let is_accepted =
                |public: &str| secrets.passwords.get(&accepted).is_some_and(|it| it.expose().contains(public));
            if let Some((public, next)) = next.filter(|(public, _)| is_accepted(public)) {
                secrets.passwords.extend([(key, next), (accepted, Secret::new(public + &present))]);
            }
        }
        Phase::Replaced => secrets.passwords.extend([(accepted, Secret::new(present))]),
    }
    Ok(())
}

/// Their part in the step that follows `phase`.
pub(crate) fn advance(
    cluster: &str,
    secrets: &mut ClusterSecrets,
    phase: Phase,
    now: OffsetDateTime,
) -> Result<(), Error> {
    advance_signing(secrets, phase)?;
    for stem in AUTHORITIES {
        let Some(Intermediate { certificate: accepted, key }) = authority(secrets, stem) else { continue };
        let first = pki::first(&accepted).to_owned();
        let (certificate, key) = match phase {
            Phase::Settled if secrets.exposed.remove(stem) => {
                let next = another(cluster, stem, now)?;
                secrets.passwords.insert(next_key(stem), next.key);
                if stem == CA {
                    append(secrets, FORMER_CAS, &first);
                }
                (first + &next.certificate, key)
            }
            Phase::Settled => continue,
            Phase::Announced => {
                // Those of a snapshot may have come since.
                let next = secrets.passwords.remove(&next_key(stem)).and_then(|key| find_ca_by_key(&accepted, &key));
                let Some(next) = next else { continue };
                (next.certificate + &first, next.key)
            }
            Phase::Replaced => (first, key),
        };
        keep(secrets, stem, Intermediate { certificate, key });
    }
    Ok(())
}
