//! Rotates the Kubernetes CAs that a removed host had access to, in the same three steps as the cluster's CA.

use model::{Cluster, HostName};
use pki::kubernetes::{find_ca_by_key, new_signing_key, public_key};
use pki::{Error, Intermediate};
use secret::Secret;
use time::OffsetDateTime;
use wire::kubernetes::{CA, CA_STEMS, CLIENT_CA, FORMER_CAS, TOKEN_SIGNING_KEYS, secret_name};
use wire::state::ClusterSecrets;

use super::{authority, generate_ca, store_ca};
use crate::component::ca::RotationPhase;
use crate::shared::placement;

fn next_key_name(stem: &str) -> String {
    secret_name(&format!("{stem}.next.key"))
}

/// The CAs whose key or certificate these hosts have.
pub fn known_to(cluster: &Cluster, hosts: &[HostName]) -> &'static [&'static str] {
    let among = |group: Vec<&model::Host>| group.iter().any(|host| hosts.contains(&host.name));
    // The grpc-proxy's key can read every token in etcd, like a control plane node.
    match (among(cluster.control_plane_nodes()) || among(placement::grpc_proxy_hosts(cluster)), among(cluster.nodes()))
    {
        (true, _) => &CA_STEMS,
        (false, true) => &[CLIENT_CA],
        (false, false) => &[],
    }
}

/// The CAs that are being rotated, and therefore have two certificates.
pub fn in_rotation(secrets: &ClusterSecrets) -> Vec<&'static str> {
    let has_two =
        |stem: &&str| authority(secrets, stem).is_some_and(|it| pki::split_certificates(&it.certificate).count() > 1);
    CA_STEMS.into_iter().filter(has_two).collect()
}

/// The CAs that a rotation includes if it starts or resumes now. `all`: the operator requested the rotation, so it is
/// not limited to the exposed CAs.
pub fn due_for_rotation(secrets: &ClusterSecrets, all: bool) -> Vec<&'static str> {
    if RotationPhase::from_secrets(secrets) != RotationPhase::Idle {
        return in_rotation(secrets);
    }
    CA_STEMS.into_iter().filter(|stem| all || secrets.exposed.contains(*stem)).collect()
}

fn append(secrets: &mut ClusterSecrets, file: &str, text: &str) {
    let before = secrets.passwords.get(&secret_name(file)).map_or("", Secret::expose);
    secrets.passwords.insert(secret_name(file), Secret::new(format!("{before}{text}")));
}

/// Advances the token signing key, which is rotated with the API servers' CA in the same steps.
fn advance_signing(secrets: &mut ClusterSecrets, phase: RotationPhase) -> Result<(), Error> {
    let ([key, accepted], next) = (TOKEN_SIGNING_KEYS.map(secret_name), next_key_name("sa"));
    let Some(current) = secrets.passwords.get(&key).and_then(public_key) else { return Ok(()) };
    match phase {
        RotationPhase::Idle if secrets.exposed.contains(CA) => {
            let (key, public) = new_signing_key()?;
            secrets.passwords.insert(next, key);
            append(secrets, TOKEN_SIGNING_KEYS[1], &public);
        }
        RotationPhase::Idle => {}
        RotationPhase::NewCaTrusted => {
            let next = secrets.passwords.remove(&next).and_then(|key| Some((public_key(&key)?, key)));
            // A restore may have replaced the key meanwhile.
            let is_accepted =
                |public: &str| secrets.passwords.get(&accepted).is_some_and(|it| it.expose().contains(public));
            if let Some((public, next)) = next.filter(|(public, _)| is_accepted(public)) {
                secrets.passwords.extend([(key, next), (accepted, Secret::new(public + &current))]);
            }
        }
        RotationPhase::NewCaIssuing => secrets.passwords.extend([(accepted, Secret::new(current))]),
    }
    Ok(())
}

/// Advances these CAs from `phase` to the next one.
pub(crate) fn advance(
    cluster: &str,
    secrets: &mut ClusterSecrets,
    phase: RotationPhase,
    now: OffsetDateTime,
) -> Result<(), Error> {
    advance_signing(secrets, phase)?;
    for stem in CA_STEMS {
        let Some(Intermediate { certificate: accepted, key }) = authority(secrets, stem) else { continue };
        let first = pki::first_certificate(&accepted).to_owned();
        let (certificate, key) = match phase {
            RotationPhase::Idle if secrets.exposed.remove(stem) => {
                let next = generate_ca(cluster, stem, now)?;
                secrets.passwords.insert(next_key_name(stem), next.key);
                if stem == CA {
                    append(secrets, FORMER_CAS, &first);
                }
                (first + &next.certificate, key)
            }
            RotationPhase::Idle => continue,
            RotationPhase::NewCaTrusted => {
                // A restore may have replaced the CAs meanwhile.
                let next =
                    secrets.passwords.remove(&next_key_name(stem)).and_then(|key| find_ca_by_key(&accepted, &key));
                let Some(next) = next else { continue };
                (next.certificate + &first, next.key)
            }
            RotationPhase::NewCaIssuing => (first, key),
        };
        store_ca(secrets, stem, Intermediate { certificate, key });
    }
    Ok(())
}
