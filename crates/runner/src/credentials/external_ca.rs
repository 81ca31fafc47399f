//! The root CA that external clients trust, such as browsers (at a gateway) and Helm (at the bootstrap pair).
//!
//! Removing a host rotates the cluster CAs, but Quorate cannot give those clients a new root. The former root therefore
//! stays in use for the client-facing servers, with a new intermediate. The cluster's own hosts trust that intermediate
//! and not the root, so they reject the removed host's certificates. No engine trusts that root or its intermediate.

use std::path::{Path, PathBuf};

use components::HostFacts;
use components::authorities::RotationPhase;
use model::{Cluster, HostName};
use time::OffsetDateTime;
use wire::state::{Authority, ClusterSecrets, ExternalCa, Retirement};
use wire::{ClusterState, Facts, Resource};

use crate::Error;
use crate::credentials::keyring;
use crate::state::revision::state_hosts;

/// The CAs of the client-facing servers, if they differ from the cluster's.
pub(crate) fn issuer(secrets: &ClusterSecrets) -> Option<&ExternalCa> {
    secrets.outside.as_ref().filter(|outside| {
        !(outside.retirement == Retirement::Due && RotationPhase::from_secrets(secrets) == RotationPhase::NewCaIssuing)
    })
}

/// The certificates that a client must trust to reach any server of the cluster.
pub fn roots(secrets: &ClusterSecrets) -> String {
    let additional = secrets.outside.iter().flat_map(|outside| pki::split_certificates(&outside.accepted));
    let additional = additional.filter(|root| !secrets.root_certificate.contains(root.trim_end()));
    std::iter::once(secrets.root_certificate.as_str()).chain(additional).collect()
}

/// Records whether the next CA rotation keeps the external root or replaces it.
pub(crate) fn plan_retirement(secrets: &mut ClusterSecrets, keep_root: bool) {
    if keep_root && secrets.outside.is_none() {
        let (certificate, key) = (secrets.intermediate_certificate.clone(), secrets.intermediate_key.clone());
        let (root, intermediate) = (secrets.root_certificate.clone(), Authority { certificate, key });
        let accepted = root.clone();
        secrets.outside = Some(ExternalCa {
            root,
            intermediate,
            next: None,
            accepted,
            exposed: false,
            retirement: Retirement::NotPlanned,
        });
    }
    let phase = RotationPhase::from_secrets(secrets);
    if let Some(outside) = &mut secrets.outside {
        outside.retirement = match (phase, outside.retirement) {
            (RotationPhase::Idle, _) if keep_root => Retirement::NotPlanned,
            (RotationPhase::Idle, _) => Retirement::Due,
            // The rotation's first phase is over, so it is too late to give clients another root during this rotation.
            (_, Retirement::NotPlanned) if !keep_root => Retirement::Deferred,
            (_, unchanged) => unchanged,
        };
    }
}

/// Advances the external CA to the phase after `phase`. A new intermediate is introduced in the same phases as a new
/// root. Signing it requires the root's key.
pub(crate) fn advance(
    cluster: &str,
    outside: &mut ExternalCa,
    phase: RotationPhase,
    find_root: impl Fn(&str) -> Option<pki::Root>,
    now: OffsetDateTime,
) -> Result<(), Error> {
    let first = pki::first_certificate(&outside.accepted).to_owned();
    match phase {
        RotationPhase::Idle => {
            let Some(root) = find_root(&outside.root).filter(|_| outside.retirement != Retirement::Due) else {
                return Ok(());
            };
            let next = pki::new_intermediate(cluster, &root, now)?;
            outside.accepted = first + &pki::trust_anchor(cluster, &next, now)?;
            outside.next = Some(Authority { certificate: next.certificate, key: next.key });
            outside.exposed = false;
        }
        RotationPhase::NewCaTrusted => {
            let Some(next) = outside.next.take() else { return Ok(()) };
            outside.accepted = pki::split_certificates(&outside.accepted).skip(1).collect::<String>() + &first;
            outside.intermediate = next;
        }
        RotationPhase::NewCaIssuing => outside.accepted = first,
    }
    Ok(())
}

/// Completes a CA rotation: drops a replaced external CA, or schedules its replacement if a host was lost meanwhile.
pub(crate) fn finish_rotation(outside: &mut Option<ExternalCa>) {
    outside.take_if(|outside| outside.retirement == Retirement::Due);
    if let Some(outside) = outside.as_mut().filter(|outside| outside.retirement == Retirement::Deferred) {
        outside.retirement = Retirement::Due;
    }
}

/// The root that external clients currently trust.
pub fn root(secrets: &ClusterSecrets) -> &str {
    secrets.outside.as_ref().map_or(pki::first_certificate(&secrets.root_certificate), |outside| &outside.root)
}

/// The expected path of the external root's key, if that key is not in `directory`.
pub fn missing_key_path(secrets: &ClusterSecrets, directory: &Path) -> Option<PathBuf> {
    keyring::root(directory, root(secrets)).is_none().then(|| keyring::root_key_file(directory, root(secrets)))
}

/// Like [`missing_key_path`], but only if the key is needed: the root is kept, and its intermediate must be replaced.
pub fn required_missing_key_path(secrets: &ClusterSecrets, directory: &Path) -> Option<PathBuf> {
    secrets.outside.as_ref().filter(|outside| outside.exposed && outside.retirement != Retirement::Due)?;
    missing_key_path(secrets, directory)
}

fn is_rotation_pending(state: &ClusterState) -> bool {
    RotationPhase::from_secrets(&state.secrets) != RotationPhase::Idle || !state.lost.is_empty()
}

/// Whether the pending or running CA rotation keeps the external root. `None` if there is no such rotation.
pub fn pending_rotation_keeps_root(state: &ClusterState) -> Option<bool> {
    is_rotation_pending(state)
        .then(|| state.secrets.outside.as_ref().is_some_and(|outside| outside.retirement == Retirement::NotPlanned))
}

/// The `hosts` that store keys with which an attacker could impersonate a client-facing server.
pub fn hosts_with_server_keys<'h>(cluster: &Cluster, hosts: &'h [HostName]) -> Vec<&'h HostName> {
    let (state_hosts, facts) = (state_hosts(cluster), Facts::default());
    let serves = |host| {
        let mut desired = components::components_on_host(cluster, host)
            .flat_map(|c| c.desired(HostFacts { cluster, host, facts: &facts }));
        desired.any(|resource| matches!(resource, Resource::Certificate(certificate) if certificate.serves_only))
    };
    hosts.iter().filter(|name| state_hosts.contains(name) || cluster.host(name).is_some_and(serves)).collect()
}

/// Records that removed hosts must be distrusted. A host that is removed cleanly deletes its keys. A lost host still
/// has them, so external clients must not trust it either.
pub fn distrust_hosts(state: &mut ClusterState, before: &Cluster, hosts: &[HostName], lost: bool) {
    let had_keys = !hosts_with_server_keys(before, hosts).is_empty();
    let keep_root =
        before.has_external_ca_clients() && pending_rotation_keeps_root(state) != Some(false) && !(lost && had_keys);
    plan_retirement(&mut state.secrets, keep_root);
    if let Some(outside) = &mut state.secrets.outside {
        outside.exposed |= had_keys;
    }
    components::authorities::mark_exposed(&mut state.secrets, |own| (own.exposed_to)(before, hosts));
    state.lost.retain(|name| !hosts.iter().any(|host| host.as_str() == name));
    state.lost.extend(hosts.iter().map(HostName::to_string));
}

#[cfg(test)]
mod tests {
    use wire::resource::Certificate;

    use super::*;
    use crate::credentials::rotation::{Rotation, rotate};
    use crate::credentials::secrets::{UuidCache, fill, fill_and_issue, generate};

    fn cluster() -> Cluster {
        let offline = include_str!("../../../../examples/offline.yaml");
        let with_worker = "    - { name: worker, address: 10.88.0.19, roles: [build] }\n  endpoints:";
        model::parse(&offline.replace("  endpoints:", with_worker)).unwrap()
    }

    fn state() -> (ClusterState, pki::Root) {
        let (secrets, root) = generate(&cluster(), OffsetDateTime::now_utc()).unwrap();
        let state = serde_json::json!({ "cluster": "demo", "generation": 1, "file": "", "secrets": secrets });
        (serde_json::from_value(state).unwrap(), root)
    }

    /// The certificate resource of this name on the primary of the bootstrap pair.
    fn certificate(name: &str) -> Resource {
        let (cluster, facts) = (&cluster(), &Facts::default());
        let host = &cluster.hosts[0];
        let mut all =
            components::components_on_host(cluster, host).flat_map(|c| c.desired(HostFacts { cluster, host, facts }));
        all.find(|resource| matches!(resource, Resource::Certificate(c) if c.name == name)).unwrap()
    }

    /// Whether the holder of certificate `name` accepts certificate `peer`. Each side has its own secrets.
    fn accepts((name, secrets): (&str, &ClusterSecrets), (peer, peer_secrets): (&str, &ClusterSecrets)) -> bool {
        let now = OffsetDateTime::now_utc();
        let peer = fill_and_issue(&certificate(peer), peer_secrets, &UuidCache::default(), now).unwrap();
        let (Resource::Certificate(Certificate { root, .. }), Resource::Certificate(peer)) =
            (fill(&certificate(name), secrets), peer)
        else {
            unreachable!()
        };
        let chain = peer.issued.unwrap().chain;
        pki::split_certificates(&root)
            .any(|root| pki::needs_renewal(&chain, true, root, &peer.common_name, &peer.subjects, now).is_none())
    }

    /// The secrets before a CA rotation and after each phase. Asserts that hosts trust the bootstrap pair throughout.
    fn rotation_phases(first: &ClusterSecrets, outside: bool, root: Option<&pki::Root>) -> Vec<ClusterSecrets> {
        let mut steps = vec![first.clone()];
        for _ in 0..3 {
            let (before, mut next) = (steps.last().unwrap(), steps.last().unwrap().clone());
            let rotation = Rotation::Authorities { outside, of_engines: false };
            rotate(&cluster(), &mut next, &rotation, |_| root.cloned(), OffsetDateTime::now_utc()).unwrap();
            for (client, server) in [(before, &next), (&next, before), (&next, &next)] {
                assert!(accepts(("host", client), ("server", server)));
            }
            steps.push(next);
        }
        steps
    }

    #[test]
    fn ca_rotation_keeps_the_external_root_unless_told_to_replace_it() {
        let (ClusterState { secrets: first, .. }, root) = state();
        for root in [None, Some(&root)] {
            let once = rotation_phases(&first, false, root);
            let twice = rotation_phases(&once[3], false, root);
            assert!(once.iter().chain(&twice).all(|secrets| accepts(("host", &first), ("server", secrets))));
            for (after, before) in [(&once[3], &first), (&twice[3], &once[3]), (&twice[3], &first)] {
                assert!(!accepts(("agent", after), ("agent", before)));
                assert_eq!(accepts(("host", after), ("server", before)), root.is_none());
            }
            assert!(!accepts(("agent", &twice[3]), ("server", &twice[3])));

            let last = &rotation_phases(&twice[3], true, root)[3];
            assert!(last.outside.is_none() && !accepts(("host", last), ("server", &twice[3])));
        }
    }

    #[test]
    fn only_a_lost_host_with_server_keys_rotates_the_external_root() {
        let keeps_root = |state: &ClusterState, host: &str, lost| {
            let mut state = state.clone();
            distrust_hosts(&mut state, &cluster(), &[host.into()], lost);
            pending_rotation_keeps_root(&state).unwrap()
        };
        let mut state = state().0;
        for (host, when_lost) in [("node1", false), ("node2", false), ("worker", true)] {
            assert_eq!((keeps_root(&state, host, false), keeps_root(&state, host, true)), (true, when_lost), "{host}");
        }
        // A clean removal does not cancel the root replacement that an earlier loss requires.
        state.lost.push("node2".to_owned());
        for earlier in [false, true, false] {
            plan_retirement(&mut state.secrets, earlier);
            assert_eq!(keeps_root(&state, "worker", false), earlier);
        }
    }

    #[test]
    fn a_host_lost_during_ca_rotation_defers_external_root_rotation() {
        let (mut state, root) = state();
        let first = state.secrets.clone();
        for (done, secrets) in rotation_phases(&first, false, Some(&root)).into_iter().enumerate().take(3).skip(1) {
            (state.secrets, state.lost) = (secrets, vec![]);
            distrust_hosts(&mut state, &cluster(), &["node1".into()], true);
            for _ in done..3 {
                assert_eq!(pending_rotation_keeps_root(&state), Some(false));
                let (wanted, now) =
                    (Rotation::Authorities { outside: true, of_engines: false }, OffsetDateTime::now_utc());
                rotate(&cluster(), &mut state.secrets, &wanted, |_| None, now).unwrap();
                assert!(accepts(("host", &first), ("server", &state.secrets)));
            }
            assert_eq!(
                (RotationPhase::from_secrets(&state.secrets), pending_rotation_keeps_root(&state)),
                (RotationPhase::Idle, Some(false))
            );
        }
    }

    #[test]
    fn external_root_key_is_required_after_removing_a_host_with_server_keys() {
        let (directory, (mut state, root)) = (tempfile::tempdir().unwrap(), state());
        for (host, is_missing) in [("worker", false), ("node1", true), ("worker", true)] {
            distrust_hosts(&mut state, &cluster(), &[host.into()], false);
            assert_eq!(required_missing_key_path(&state.secrets, directory.path()).is_some(), is_missing, "{host}");
        }
        let replaced = &rotation_phases(&state.secrets, false, Some(&root))[3];
        assert_eq!(required_missing_key_path(replaced, directory.path()), None);
        keyring::save_root(directory.path(), &root, None, OffsetDateTime::now_utc()).unwrap();
        assert_eq!(required_missing_key_path(&state.secrets, directory.path()), None);
    }
}
