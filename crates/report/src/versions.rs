//! Conflicts between the versions of Kubernetes and its `upstream` releases, found without hosts.
//!
//! The components' own checks are evaluated for a host without facts. Their findings on versions then depend only on
//! the cluster file.

use std::collections::BTreeMap;

use components::{ClusterFacts, HostFacts, Severity, Start, kubernetes};
use model::{Cluster, HostName};
use wire::{Fact, FactQuery, Facts, Note};

/// Only findings with these codes are kept. Other findings about an empty host do not apply to the real host.
const VERSION_CONFLICT_CODES: [&str; 3] =
    ["kubernetes-etcd-old", "kubernetes-containerd", "kubernetes-containerd-unsupported"];

/// Each conflict once, with the first host that it affects. `apply` refuses those of [`Severity::Error`].
pub fn conflicts(cluster: &Cluster) -> Vec<(Severity, &HostName, Note)> {
    let Some(host) = cluster.control_plane_nodes().into_iter().next() else { return vec![] };
    let answers = [(FactQuery::Kubernetes.key(), Fact::Kubernetes(Box::default()))].into();
    let facts = BTreeMap::from([(host.name.clone(), Facts { answers, ..Facts::default() })]);
    let mut found = Vec::new();
    if let Some(control_plane) = components::by_id(kubernetes::ID) {
        let plan = control_plane.membership().plan(ClusterFacts { cluster, facts: &facts, recover_with: None });
        if let Some(Start::Refused(note)) = plan.starts.get(&host.name) {
            found.push((Severity::Error, &host.name, note.clone()));
        }
    }
    let empty = Facts::default();
    for component in kubernetes::COMPONENTS.into_iter().filter_map(components::by_id) {
        let findings = component.preflight().host_findings(HostFacts { cluster, host, facts: &empty });
        found.extend(findings.into_iter().map(|finding| (finding.severity, &host.name, finding.note)));
    }
    found.retain(|(_, _, note)| VERSION_CONFLICT_CODES.contains(&note.code.as_str()));
    found
}

#[cfg(test)]
mod tests {
    use model::{Preset, RuntimeVersions, Version};

    use super::*;

    #[test]
    fn etcd_and_containerd_version_conflicts_are_found_without_hosts() {
        let old_etcd = (Severity::Error, "kubernetes-etcd-old");
        let unsupported = (Severity::Warning, "kubernetes-containerd-unsupported");
        for (minor, etcd, containerd, expected) in [
            (34, "3.5.30", "2.1.9", vec![]),
            (36, "", "", vec![]),
            (31, "3.5.10", "", vec![old_etcd]),
            (22, "", "2.1.9", vec![(Severity::Error, "kubernetes-containerd")]),
            (36, "3.5.30", "2.1.9", vec![unsupported]),
            (36, "3.5.12", "1.7.28", vec![old_etcd, unsupported]),
        ] {
            let mut cluster = model::parse(model::preset(Preset::Kubernetes)).unwrap();
            let settings = cluster.kubernetes.as_mut().unwrap();
            let runtime = settings.upstream.runtime.unwrap();
            settings.minor = minor;
            settings.upstream.etcd = Version::parse(etcd);
            settings.upstream.runtime =
                Version::parse(containerd).map(|containerd| RuntimeVersions { containerd, ..runtime });
            let found = conflicts(&cluster);
            let found: Vec<_> = found.iter().map(|(severity, _, note)| (*severity, note.code.as_str())).collect();
            assert_eq!(found, expected, "1.{minor} with etcd {etcd} and containerd {containerd}");
        }
        assert!(conflicts(&model::parse(model::preset(Preset::ThreeNode)).unwrap()).is_empty());
    }
}
