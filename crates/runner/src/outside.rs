//! The root that clients outside the cluster trust: browsers at a gateway, Helm at the bootstrap pair.
//!
//! A host that leaves costs the authorities, and nobody can tell those clients of a new root. So the former authorities
//! go on issuing the certificates of these servers, and nothing else: no engine accepts them any more.

use components::At;
use model::{Cluster, HostName};
use wire::state::{Authority, ClusterSecrets, Outside};
use wire::{ClusterState, Facts, Resource};

use crate::renew::Phase;
use crate::state::keepers;

/// The authorities of those servers, where they are not the cluster's.
pub(crate) fn issuer(secrets: &ClusterSecrets) -> Option<&Outside> {
    secrets.outside.as_ref().filter(|outside| !(outside.ends && Phase::of(secrets) == Phase::Replaced))
}

/// What a client of any server of the cluster trusts.
pub fn roots(secrets: &ClusterSecrets) -> String {
    let further = secrets.outside.iter().map(|outside| outside.root.as_str());
    let further = further.filter(|root| !secrets.root_certificate.contains(root.trim_end()));
    std::iter::once(secrets.root_certificate.as_str()).chain(further).collect()
}

/// The next replacement of the authorities leaves those servers as they are, or does not.
pub(crate) fn decide(secrets: &mut ClusterSecrets, stays: bool) {
    if stays && secrets.outside.is_none() {
        let (certificate, key) = (secrets.intermediate_certificate.clone(), secrets.intermediate_key.clone());
        let root = secrets.root_certificate.clone();
        secrets.outside = Some(Outside { root, intermediate: Authority { certificate, key }, ends: false });
    }
    if let Some(outside) = &mut secrets.outside {
        outside.ends = !stays;
    }
}

fn is_due(state: &ClusterState) -> bool {
    Phase::of(&state.secrets) != Phase::Settled || !state.lost.is_empty()
}

/// Whether a replacement that is owed or under way leaves them; `None`: there is none.
pub fn stays_in_what_is_due(state: &ClusterState) -> Option<bool> {
    is_due(state).then(|| state.secrets.outside.as_ref().is_some_and(|outside| !outside.ends))
}

/// Those of these hosts with whose disks somebody could pose as such a server.
pub fn trusted_with_keys<'h>(cluster: &Cluster, hosts: &'h [HostName]) -> Vec<&'h HostName> {
    let (keepers, facts) = (keepers(cluster), Facts::default());
    let serves = |host| {
        let mut desired = components::on(cluster, host).flat_map(|c| c.desired(At { cluster, host, facts: &facts }));
        desired.any(|resource| matches!(resource, Resource::Certificate(certificate) if certificate.serves_only))
    };
    hosts.iter().filter(|name| keepers.contains(name) || cluster.host(name).is_some_and(serves)).collect()
}

/// Whether they stay when hosts leave. One that leaves in order deletes its keys; a lost one has them still.
pub fn stays_after(state: &ClusterState, before: &Cluster, hosts: &[HostName], lost: bool) -> bool {
    before.is_trusted_outside()
        && stays_in_what_is_due(state) != Some(false)
        && (!lost || trusted_with_keys(before, hosts).is_empty())
}

#[cfg(test)]
mod tests {
    use time::OffsetDateTime;
    use wire::resource::Certificate;

    use super::*;
    use crate::renew::{Renew, renew};
    use crate::secrets::{Identities, fill, fill_and_issue, generate};

    fn cluster() -> Cluster {
        let offline = include_str!("../../../examples/offline.yaml");
        let with_worker = "    - { name: worker, address: 10.88.0.19, roles: [build] }\n  endpoints:";
        model::parse(&offline.replace("  endpoints:", with_worker)).unwrap()
    }

    fn state() -> ClusterState {
        let secrets = generate(&cluster(), OffsetDateTime::now_utc()).unwrap().0;
        let state = serde_json::json!({ "cluster": "demo", "generation": 1, "file": "", "secrets": secrets });
        serde_json::from_value(state).unwrap()
    }

    /// As the primary of the pair has it.
    fn certificate(name: &str) -> Resource {
        let (cluster, facts) = (&cluster(), &Facts::default());
        let host = &cluster.hosts[0];
        let mut all = components::on(cluster, host).flat_map(|c| c.desired(At { cluster, host, facts }));
        all.find(|resource| matches!(resource, Resource::Certificate(c) if c.name == name)).unwrap()
    }

    /// Whether the program with the one certificate accepts the other one, each brought to its secrets.
    fn accepts((name, by): (&str, &ClusterSecrets), (shown, of): (&str, &ClusterSecrets)) -> bool {
        let now = OffsetDateTime::now_utc();
        let shown = fill_and_issue(&certificate(shown), of, &Identities::default(), now).unwrap();
        let (Resource::Certificate(Certificate { root, .. }), Resource::Certificate(shown)) =
            (fill(&certificate(name), by), shown)
        else {
            unreachable!()
        };
        let chain = shown.issued.unwrap().chain;
        pki::each(&root)
            .any(|root| pki::needs_renewal(&chain, true, root, &shown.common_name, &shown.subjects, now).is_none())
    }

    /// Before a replacement, and after each of its steps. Hosts reach the pair all along.
    fn steps(first: &ClusterSecrets, outside: bool) -> Vec<ClusterSecrets> {
        let mut steps = vec![first.clone()];
        for _ in 0..3 {
            let (before, mut next) = (steps.last().unwrap(), steps.last().unwrap().clone());
            renew(&cluster(), &mut next, &Renew::Authorities { outside }, OffsetDateTime::now_utc()).unwrap();
            for (client, server) in [(before, &next), (&next, before), (&next, &next)] {
                assert!(accepts(("host", client), ("server", server)));
            }
            steps.push(next);
        }
        steps
    }

    #[test]
    fn clients_outside_keep_their_root_until_it_is_replaced_too() {
        let first = state().secrets;
        let once = steps(&first, false);
        let twice = steps(&once[3], false);
        for secrets in once.iter().chain(&twice) {
            assert!(accepts(("host", &first), ("server", secrets)));
            assert_eq!(
                fill(&certificate("server"), secrets),
                fill(&certificate("server"), &first),
                "nor is it touched"
            );
        }
        assert!(
            !accepts(("agent", &once[3]), ("agent", &first)) && !accepts(("agent", &twice[3]), ("agent", &once[3]))
        );
        assert!(!accepts(("agent", &twice[3]), ("server", &twice[3])));

        let last = &steps(&twice[3], true)[3];
        assert!(last.outside.is_none() && !accepts(("host", last), ("server", &first)));
    }

    #[test]
    fn only_a_lost_host_with_a_key_for_them_costs_their_root() {
        let stays = |state: &ClusterState, host: &str, lost| stays_after(state, &cluster(), &[host.into()], lost);
        let mut state = state();
        for (host, when_lost) in [("node1", false), ("node2", false), ("worker", true)] {
            assert_eq!((stays(&state, host, false), stays(&state, host, true)), (true, when_lost), "{host}");
        }
        // A removal in order does not undo what an earlier loss has asked for.
        state.lost.push("node2".to_owned());
        for earlier in [false, true, false] {
            decide(&mut state.secrets, earlier);
            assert_eq!(stays(&state, "worker", false), earlier);
        }
    }
}
