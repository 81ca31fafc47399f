//! SELinux labels for the binaries that Quorate installs in directories that the policy does not cover.

use model::{Cluster, Engines, Host};
use wire::query::{self, Query};
use wire::{FactQuery, Note, Resource};

use crate::component::*;
use crate::shared::ids::SELINUX as ID;

pub struct Selinux;
declare_component!(Selinux, DESCRIPTOR, [Preflight]);

/// The domain of an administrator in the targeted policy.
const UNCONFINED: &str = "unconfined_t";

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order { prepares_host: true, ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

/// The security context of the helper, which it inherits from the SSH login.
fn login_context() -> Query<Option<String>> {
    query::file("/proc/self/attr/current")
}

impl Component for Selinux {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        // Label in every mode, so that the host can be switched to enforcing later.
        (!at.facts.selinux.is_empty()).then_some(Resource::SelinuxLabels).into_iter().collect()
    }
}

impl Preflight for Selinux {
    fn extra_queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![login_context().into()]
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        if at.facts.selinux != "enforcing" {
            return vec![];
        }
        let has_image = matches!(at.cluster.engines, Some(Engines::Image { .. }));
        let packages = (!has_image).then(|| Note::new("preflight-selinux"));
        let domain = at.fact(&login_context()).and_then(|context| context.as_deref()?.split(':').nth(2));
        let confined = domain
            .filter(|domain| *domain != UNCONFINED)
            .map(|domain| Note::new("preflight-selinux-confined").with("domain", domain));
        let warning = |note| Finding { severity: Severity::Warning, note, is_cluster_wide: false };
        packages.into_iter().chain(confined).map(warning).collect()
    }
}

#[cfg(test)]
mod tests {
    use wire::{Fact, Facts};

    use super::*;

    #[test]
    fn selinux_hosts_are_labelled_and_only_enforcing_ones_get_warnings() {
        let packages = &model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let image = &Cluster { engines: Some(Engines::Image { paths: vec![], signer: None }), ..packages.clone() };
        for (mode, cluster, domain, labelled, expected) in [
            ("", packages, "", false, ""),
            ("disabled", packages, "", true, ""),
            ("permissive", packages, "sysadm_t", true, ""),
            ("enforcing", packages, UNCONFINED, true, "preflight-selinux"),
            ("enforcing", image, UNCONFINED, true, ""),
            ("enforcing", image, "sysadm_t", true, "preflight-selinux-confined domain=sysadm_t"),
        ] {
            let context = Fact::File(Some(format!("user:role:{domain}:s0\0")));
            let answers = [(FactQuery::from(login_context()).key(), context)].into();
            let facts = Facts { selinux: mode.to_owned(), answers, ..Facts::default() };
            let at = HostFacts { cluster, host: &cluster.hosts[0], facts: &facts };
            assert_eq!(Selinux.desired(at) == [Resource::SelinuxLabels], labelled, "{mode}");
            let notes: Vec<_> = Selinux.host_findings(at).iter().map(|found| found.note.to_string()).collect();
            assert_eq!(notes.join(", "), expected, "{mode}");
        }
    }
}
