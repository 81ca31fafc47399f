//! An engine's own CAs follow the three phases of the cluster's CA rotation, and are restored with a snapshot.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use components::authorities::mark_exposed;
use components::kubernetes::authorities::rotation::in_rotation;
use components::kubernetes::authorities::{SnapshotPki, authority, ensure_cas, former_fingerprints};
use components::kubernetes::encryption::keyring;
use pki::kubernetes::{Subject, issue, public_key, valid_until};
use runner::credentials::rotation::{Rotation, incomplete_key_rotation, rotate};
use secret::Secret;
use time::OffsetDateTime;
use wire::encryption::{KEYRING, Keyring};
use wire::kubernetes::{CA, CA_STEMS, CLIENT_CA, ETCD_CA, SNAPSHOT_PKI_FILES, TOKEN_SIGNING_KEYS, secret_name};
use wire::state::ClusterSecrets;

fn accepts(stem: &str, verifier: &ClusterSecrets, issuer: &ClusterSecrets) -> bool {
    let holder = Subject::client("somebody", None);
    let issued = issue(&authority(issuer, stem).unwrap(), holder, None, OffsetDateTime::now_utc()).unwrap();
    pki::split_certificates(&authority(verifier, stem).unwrap().certificate)
        .any(|root| valid_until(&issued.chain, root).is_some())
}

fn accepts_tokens(verifier: &ClusterSecrets, issuer: &ClusterSecrets) -> bool {
    let public = public_key(&issuer.passwords[&secret_name(TOKEN_SIGNING_KEYS[0])]).unwrap();
    verifier.passwords[&secret_name(TOKEN_SIGNING_KEYS[1])].expose().contains(&public)
}

#[test]
fn a_rotation_distrusts_exposed_cas_without_breaking_trust_between_phases() {
    let (cluster, now) = (model::parse(model::preset(model::Preset::Kubernetes)).unwrap(), OffsetDateTime::now_utc());
    let mut first = runner::credentials::secrets::generate(&cluster, now).unwrap().0;
    ensure_cas(&cluster, &mut first, &BTreeMap::new(), now).unwrap();
    for (host, exposed) in [("node1", &CA_STEMS[..]), ("node5", &[CLIENT_CA]), ("no-node", &[])] {
        let mut secrets = first.clone();
        mark_exposed(&mut secrets, |own| (own.exposed_to)(&cluster, &[host.into()]));
        for step in 1..=3 {
            let before = secrets.clone();
            rotate(&cluster, &mut secrets, &Rotation::Authorities { outside: true, of_engines: false }, |_| None, now)
                .unwrap();
            ensure_cas(&cluster, &mut secrets, &BTreeMap::new(), now).unwrap();
            let both_ways = |stem| accepts(stem, &before, &secrets) && accepts(stem, &secrets, &before);
            assert!(CA_STEMS.into_iter().all(both_ways), "{host}, step {step}");
            assert!(accepts_tokens(&before, &secrets) && accepts_tokens(&secrets, &before), "{host}, step {step}");
            assert_eq!(in_rotation(&secrets), if step < 3 { exposed } else { &[] });
            let with_snapshot = SnapshotPki::from_secrets(&secrets).unwrap();
            assert_eq!(SnapshotPki::from_json(&with_snapshot.to_json()), Some(with_snapshot));
        }
        let refused: Vec<_> = CA_STEMS.into_iter().filter(|stem| !accepts(stem, &secrets, &first)).collect();
        assert_eq!(refused, exposed, "{host}");
        assert_eq!(accepts_tokens(&secrets, &first), !exposed.contains(&CA), "{host}");
        let former = exposed.contains(&CA).then(|| SnapshotPki::from_secrets(&first).unwrap().fingerprint().to_owned());
        assert_eq!(former_fingerprints(&secrets), Vec::from_iter(former), "{host}");
        assert!(secrets.exposed.is_empty() && secrets.passwords.keys().eq(first.passwords.keys()));
    }
}

#[test]
fn retiring_encryption_keys_needs_the_current_key_and_a_snapshot_restores_them() {
    let (cluster, now) = (model::parse(model::preset(model::Preset::Kubernetes)).unwrap(), OffsetDateTime::now_utc());
    let mut secrets = runner::credentials::secrets::generate(&cluster, now).unwrap().0;
    ensure_cas(&cluster, &mut secrets, &BTreeMap::new(), now).unwrap();
    let first = keyring(&secrets);
    rotate(&cluster, &mut secrets, &Rotation::EncryptionKey, |_| None, now).unwrap();
    assert!(incomplete_key_rotation(&cluster, &secrets).is_some());
    let both = keyring(&secrets);
    assert!(both.names().len() == 2 && both.current() != first.current());
    let mut retire = |keys: &Keyring| {
        let in_use = keys.current().unwrap().to_owned();
        rotate(&cluster, &mut secrets, &Rotation::RetireEncryptionKeys { in_use }, |_| None, now).is_ok()
    };
    assert!(!retire(&first) && retire(&both));
    assert_eq!(keyring(&secrets).names(), &both.names() - &first.names());
    ensure_cas(&cluster, &mut secrets, &[(secret_name(KEYRING), first.text())].into(), now).unwrap();
    assert_eq!(keyring(&secrets), both);
    assert_eq!(incomplete_key_rotation(&cluster, &secrets), None, "an imported key is not a rotation");
}

#[test]
fn the_cas_of_a_snapshot_are_imported_completely_or_not_at_all() {
    let (cluster, now) = (model::parse(model::preset(model::Preset::Kubernetes)).unwrap(), OffsetDateTime::now_utc());
    let fresh = || {
        let mut secrets = runner::credentials::secrets::generate(&cluster, now).unwrap().0;
        ensure_cas(&cluster, &mut secrets, &BTreeMap::new(), now).unwrap();
        (SnapshotPki::from_secrets(&secrets).unwrap(), secrets)
    };
    let ((lost, _), (own, mut secrets)) = (fresh(), fresh());
    assert_eq!(SnapshotPki::from_json(&lost.to_json()).as_ref(), Some(&lost));
    assert_ne!(lost.fingerprint(), own.fingerprint());
    let files = |authorities: &SnapshotPki| {
        serde_json::from_str::<BTreeMap<String, String>>(authorities.to_json().expose()).unwrap()
    };
    let read = |files| SnapshotPki::from_json(&Secret::new(serde_json::to_string(&files).unwrap()));
    for name in SNAPSHOT_PKI_FILES {
        let mut mixed = files(&lost);
        mixed.insert(name.to_owned(), files(&own)[name].clone());
        assert_eq!(read(mixed), None, "{name}");
    }
    let mut earlier = files(&lost);
    earlier.retain(|name, _| !name.starts_with(CLIENT_CA));
    assert_eq!(read(earlier).as_ref(), Some(&lost), "the CAs of an earlier version");
    let etcd_ca = |secrets: &ClusterSecrets| authority(secrets, ETCD_CA).unwrap().certificate;
    let before = etcd_ca(&secrets);
    ensure_cas(&cluster, &mut secrets, &lost.to_secrets().collect(), now).unwrap();
    assert_eq!((SnapshotPki::from_secrets(&secrets), etcd_ca(&secrets)), (Some(lost), before));
}
