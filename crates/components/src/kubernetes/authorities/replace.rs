//! Kubernetes' authorities are replaced in the three steps of the cluster's, as far as a host that has left knew them.

use model::{Cluster, HostName};
use pki::Intermediate;
use pki::kubernetes::{new_signing_key, public_half, with_key};
use secret::Secret;
use time::OffsetDateTime;
use wire::kubernetes::{AUTHORITIES, CA, CLIENT_CA, FORMER, SIGNING, secret};
use wire::state::ClusterSecrets;

use super::{another, authority, keep};
use crate::Error;
use crate::renew::Phase;

fn next_key(stem: &str) -> String {
    secret(&format!("{stem}.next.key"))
}

/// Those of which these hosts have a key or a certificate.
pub fn known_to(cluster: &Cluster, hosts: &[HostName]) -> &'static [&'static str] {
    let among = |some: Vec<&model::Host>| some.iter().any(|host| hosts.contains(&host.name));
    match (among(cluster.masters()), among(cluster.nodes())) {
        (true, _) => &AUTHORITIES,
        (false, true) => &[CLIENT_CA],
        (false, false) => &[],
    }
}

/// The next replacement is to take these in.
pub fn expose(secrets: &mut ClusterSecrets, stems: &[&str]) {
    let there: Vec<_> = stems.iter().filter(|stem| authority(secrets, stem).is_some()).collect();
    secrets.exposed.extend(there.into_iter().map(|stem| (*stem).to_owned()));
}

fn under_way(secrets: &ClusterSecrets) -> Vec<&'static str> {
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
                    append(secrets, FORMER, &first);
                }
                (first + &next.certificate, key)
            }
            Phase::Settled => continue,
            Phase::Announced => {
                // Those of a snapshot may have come since.
                let next = secrets.passwords.remove(&next_key(stem)).and_then(|key| with_key(&accepted, &key));
                let Some(next) = next else { continue };
                (next.certificate + &first, next.key)
            }
            Phase::Replaced => (first, key),
        };
        keep(secrets, stem, Intermediate { certificate, key });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use pki::kubernetes::{Holder, issue, valid_until};

    use super::*;
    use crate::kubernetes::{Authorities, complete, former_marks};
    use crate::renew::{Renew, renew};

    fn accepts(stem: &str, by: &ClusterSecrets, of: &ClusterSecrets) -> bool {
        let holder = Holder::client("somebody", None);
        let issued = issue(&authority(of, stem).unwrap(), holder, None, OffsetDateTime::now_utc()).unwrap();
        pki::each(&authority(by, stem).unwrap().certificate).any(|one| valid_until(&issued.chain, one).is_some())
    }

    fn takes_tokens(by: &ClusterSecrets, of: &ClusterSecrets) -> bool {
        let public = public_half(&of.passwords[&secret(SIGNING[0])]).unwrap();
        by.passwords[&secret(SIGNING[1])].expose().contains(&public)
    }

    #[test]
    fn what_a_host_knew_is_refused_in_the_end_and_nobody_meanwhile() {
        let (cluster, now) =
            (model::parse(model::preset(model::Preset::Kubernetes)).unwrap(), OffsetDateTime::now_utc());
        let mut first = crate::secrets::generate(&cluster, now).unwrap().0;
        complete(&cluster, &mut first, &BTreeMap::new(), now).unwrap();
        for (host, gone) in [("node1", &AUTHORITIES[..]), ("node5", &[CLIENT_CA]), ("no-node", &[])] {
            let mut secrets = first.clone();
            expose(&mut secrets, known_to(&cluster, &[host.into()]));
            for step in 1..=3 {
                let before = secrets.clone();
                renew(&cluster, &mut secrets, &Renew::Authorities { outside: true, kubernetes: &[] }, |_| None, now)
                    .unwrap();
                complete(&cluster, &mut secrets, &BTreeMap::new(), now).unwrap();
                let both_ways = |stem| accepts(stem, &before, &secrets) && accepts(stem, &secrets, &before);
                assert!(AUTHORITIES.into_iter().all(both_ways), "{host}, step {step}");
                assert!(takes_tokens(&before, &secrets) && takes_tokens(&secrets, &before), "{host}, step {step}");
                assert_eq!(under_way(&secrets), if step < 3 { gone } else { &[] });
                let with_snapshot = Authorities::of(&secrets).unwrap();
                assert_eq!(Authorities::read(&with_snapshot.text()), Some(with_snapshot));
            }
            let refused: Vec<_> = AUTHORITIES.into_iter().filter(|stem| !accepts(stem, &secrets, &first)).collect();
            assert_eq!(refused, gone, "{host}");
            assert_eq!(takes_tokens(&secrets, &first), !gone.contains(&CA), "{host}");
            let former = gone.contains(&CA).then(|| Authorities::of(&first).unwrap().mark().to_owned());
            assert_eq!(former_marks(&secrets), Vec::from_iter(former), "{host}");
            assert!(secrets.exposed.is_empty() && secrets.passwords.keys().eq(first.passwords.keys()));
        }
    }
}
