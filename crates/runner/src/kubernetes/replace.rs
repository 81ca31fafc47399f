//! Kubernetes' authorities are replaced in the three steps of the cluster's, as far as a host that has left knew them.
//!
//! That of the API servers and the key for tokens stay: every pod would have to restart for others.

use model::{Cluster, HostName};
use pki::Intermediate;
use pki::kubernetes::with_key;
use time::OffsetDateTime;
use wire::kubernetes::{CLIENT_CA, REPLACEABLE, secret};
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
        (true, _) => &REPLACEABLE,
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
    REPLACEABLE.into_iter().filter(has_two).collect()
}

/// Those that a replacement takes in, if it begins or goes on now. `all`: it is the operator's word, and no removal.
pub fn due(secrets: &ClusterSecrets, all: bool) -> Vec<&'static str> {
    if Phase::of(secrets) != Phase::Settled {
        return under_way(secrets);
    }
    REPLACEABLE.into_iter().filter(|stem| all || secrets.exposed.contains(*stem)).collect()
}

/// Their part in the step that follows `phase`.
pub(crate) fn advance(
    cluster: &str,
    secrets: &mut ClusterSecrets,
    phase: Phase,
    now: OffsetDateTime,
) -> Result<(), Error> {
    for stem in REPLACEABLE {
        let Some(Intermediate { certificate: accepted, key }) = authority(secrets, stem) else { continue };
        let first = pki::first(&accepted).to_owned();
        let (certificate, key) = match phase {
            Phase::Settled if secrets.exposed.remove(stem) => {
                let next = another(cluster, stem, now)?;
                secrets.passwords.insert(next_key(stem), next.key);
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
    use wire::kubernetes::{AUTHORITIES, CA};

    use super::*;
    use crate::kubernetes::{Authorities, complete};
    use crate::renew::{Renew, renew};

    fn accepts(stem: &str, by: &ClusterSecrets, of: &ClusterSecrets) -> bool {
        let holder = Holder::client("somebody", None);
        let issued = issue(&authority(of, stem).unwrap(), holder, None, OffsetDateTime::now_utc()).unwrap();
        pki::each(&authority(by, stem).unwrap().certificate).any(|one| valid_until(&issued.chain, one).is_some())
    }

    #[test]
    fn what_a_host_knew_is_refused_in_the_end_and_nobody_meanwhile() {
        let (cluster, now) =
            (model::parse(model::preset(model::Preset::Kubernetes)).unwrap(), OffsetDateTime::now_utc());
        let mut first = crate::secrets::generate(&cluster, now).unwrap().0;
        complete(&cluster, &mut first, &BTreeMap::new(), now).unwrap();
        for (host, gone) in [("node1", &REPLACEABLE[..]), ("node5", &[CLIENT_CA]), ("no-node", &[])] {
            let mut secrets = first.clone();
            expose(&mut secrets, known_to(&cluster, &[host.into()]));
            for step in 1..=3 {
                let before = secrets.clone();
                renew(&cluster, &mut secrets, &Renew::Authorities { outside: true, kubernetes: &[] }, |_| None, now)
                    .unwrap();
                complete(&cluster, &mut secrets, &BTreeMap::new(), now).unwrap();
                let both_ways = |stem| accepts(stem, &before, &secrets) && accepts(stem, &secrets, &before);
                assert!(AUTHORITIES.into_iter().all(both_ways), "{host}, step {step}");
                assert_eq!(under_way(&secrets), if step < 3 { gone } else { &[] });
                let with_snapshot = Authorities::of(&secrets).unwrap();
                assert_eq!(Authorities::read(&with_snapshot.text()), Some(with_snapshot));
            }
            let refused: Vec<_> = AUTHORITIES.into_iter().filter(|stem| !accepts(stem, &secrets, &first)).collect();
            assert_eq!(refused, gone, "{host}");
            assert!(accepts(CA, &first, &secrets), "pods know no other");
            assert!(secrets.exposed.is_empty() && secrets.passwords.keys().eq(first.passwords.keys()));
        }
    }
}
