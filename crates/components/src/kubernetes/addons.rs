//! Cluster-wide Kubernetes objects: kube-proxy, CoreDNS, the operator's network plugin, RBAC, node roles, and the
//! platform's prerequisites.

use std::collections::BTreeMap;

use model::{Cluster, Host, NetworkPlugin};
use wire::kubernetes::{self, Check, NodeOperation};
use wire::{FactQuery, FirewallRule, Note, Probe, ProbeKind};

use super::nodes::{delegated, operation_resource, reachable_nodes, roles};
use super::{configuration, encryption, joining, labels, manifests, pod_network, volumes};
use crate::component::*;
use crate::platform::{installer, preflight, registry};
use crate::shared::ids::{self, KUBE_ADDONS as ID};
use crate::shared::{Catalog, probe};

pub struct Addons(pub Catalog);
declare_component!(Addons, DESCRIPTOR, [Preflight, Membership, Monitoring]);

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order { after_everywhere: &[ids::KUBERNETES, ids::KUBELET, ids::VIP], needs_bundle: true, ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Addons {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.nodes()
    }

    fn routed_traffic(&self, cluster: &Cluster) -> Vec<FirewallRule> {
        pod_network::firewall_rules(cluster)
    }
}

impl Preflight for Addons {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        registry::query(cluster).into_iter().collect()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        if installer::on_managed_kubernetes(at.cluster) { preflight::findings(self.0, at) } else { vec![] }
    }
}

impl Membership for Addons {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let (cluster, mut membership) = (view.cluster, MembershipPlan::default());
        let Some(wanted) = &cluster.kubernetes else { return membership };
        let Some((executor, facts)) =
            reachable_nodes(view, cluster.control_plane_nodes()).min_by_key(|(_, facts)| facts.cluster.is_none())
        else {
            return membership;
        };
        let manifest =
            if let NetworkPlugin::Manifest(location) = &wanted.plugin { Some(location.clone()) } else { None };
        let addons = kubernetes::Addons { kubeadm: configuration::addons_configuration(cluster, wanted), manifest };
        let nodes: BTreeMap<_, _> = reachable_nodes(view, cluster.nodes())
            .map(|(host, _)| (host.name.to_string(), roles(cluster, host)))
            .collect();
        let is_current = |facts: &kubernetes::ApiFacts| {
            facts.addons.as_ref() == Some(&addons)
                && nodes.iter().all(|(name, roles)| facts.roles.get(name) == Some(roles))
        };
        let (done, ready) = (facts.cluster.as_ref().is_some_and(is_current), wanted.plugin != NetworkPlugin::None);
        let secret =
            installer::wants_etcd_secret(cluster) && !facts.cluster.as_ref().is_some_and(|facts| facts.etcd_secret);
        // A failed query must not let a CA rotation skip the pods.
        let is_pending =
            |predicate: fn(&kubernetes::ApiFacts) -> bool| facts.cluster.as_ref().map_or(facts.replaced, predicate);
        // Any control plane node may run the active controllers, so all must have the files first.
        let same_authorities = reachable_nodes(view, cluster.control_plane_nodes())
            .all(|(_, other)| other.authorities == facts.authorities);
        let update_pods = same_authorities && is_pending(|facts| facts.untold_pods);
        let restart = update_pods || (secret && facts.master.is_some()) || is_pending(|facts| facts.outdated_pods);
        let classes = volumes::plan_storage_classes(cluster, facts.cluster.as_ref()).unwrap_or_else(|why| {
            membership.starts.insert(executor.name.clone(), Start::Refused(why));
            vec![]
        });
        membership.remarks.extend(classes.iter().filter_map(volumes::remark));
        let (labels, evictions) = labels::plan(view, facts.cluster.as_ref());
        let (manifests, kept_remark) = manifests::plan(wanted, facts.cluster.as_ref());
        membership.remarks.extend(evictions.into_iter().chain(kept_remark));
        membership.remarks.extend(pod_network::firewall_remark(cluster, facts.cluster.as_ref()));
        let work = [
            (!done).then_some(NodeOperation::Addons { addons, nodes, ready }),
            (!done || facts.cluster.as_ref().is_some_and(|facts| facts.lacks_network_probe))
                .then(|| pod_network::install_probe(wanted)),
            secret.then_some(NodeOperation::EtcdSecret),
            encryption::rewrite_secrets(view),
            is_pending(|facts| facts.former_authorities).then_some(NodeOperation::ForgetAuthorities),
            update_pods.then_some(NodeOperation::TellPods),
            restart.then_some(NodeOperation::RestartPods),
        ];
        // Labels and taints precede the first pod, and manifests may depend on everything else.
        let work = labels.into_iter().chain(work.into_iter().flatten()).chain(classes).chain(manifests);
        membership.after_start.insert(executor.name.clone(), work.map(operation_resource).collect());
        let additional =
            cluster.control_plane_nodes().into_iter().filter(|host| joining::follows_initial_member(view, host));
        membership
            .after_start
            .extend(additional.map(|host| (host.name.clone(), vec![operation_resource(NodeOperation::Joined)])));
        membership
    }
}

impl Monitoring for Addons {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let service = |it: &model::Kubernetes| Check::Service { address: (it.service_ip(1), 443).into() };
        cluster.kubernetes.iter().map(|it| probe(ID, "service", ProbeKind::Kubernetes(service(it)))).collect()
    }

    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        // The plugin probe comes first, because the first failure is shown while the step waits for the nodes.
        let installs_plugin = cluster.kubernetes.iter().any(|it| matches!(it.plugin, NetworkPlugin::Manifest(_)));
        let plugin = installs_plugin.then(|| probe(ID, "plugin", ProbeKind::Kubernetes(Check::NetworkPlugin)));
        plugin.into_iter().chain(self.probes(cluster, host)).collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        let control_plane = cluster.control_plane_nodes().iter().any(|node| node.name == host.name);
        let dns = control_plane.then(|| probe(ID, "dns", ProbeKind::Kubernetes(Check::Resolves)));
        let network = cluster.kubernetes.as_ref().map(pod_network::network_probe);
        self.probes(cluster, host).into_iter().chain(dns).chain(network).map(|probe| (None, delegated(probe))).collect()
    }

    fn survey(&self, cluster: &Cluster) -> Option<NetworkCheck> {
        pod_network::network_check(cluster)
    }

    fn status_remark(&self, reports: &ReportByHost) -> Option<Note> {
        pod_network::unchecked_nodes_note(reports)
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        // Nodes do not replace each other, so each failure is a separate alert.
        false
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let probe_ok = |name: &str| format!("quorate_probe_ok{{component=\"{ID}\",name=\"{name}\"}}");
        let rules = [
            // A new node needs time to start kube-proxy.
            AlertRule::warning("service", 300, format!("{} == 0", probe_ok("service"))),
            AlertRule::warning("dns", 120, format!("min({}) == 0", probe_ok("dns"))),
            AlertRule::warning("network", 300, format!("{} == 0", probe_ok("network"))),
        ];
        rules.into_iter().filter(|_| cluster.kubernetes.is_some()).collect()
    }
}
