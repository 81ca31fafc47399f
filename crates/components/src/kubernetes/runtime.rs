//! The prerequisites of every node: containerd, the pod network, the Kubernetes release and a certificate.

use minijinja::context;
use model::{Cluster, Engines, Host, Kubernetes, NetworkPlugin};
use wire::engines::Image;
use wire::kubernetes::{
    BRIDGE, BUNDLE_DIR, NODE_DAEMON_UNIT, Node, NodeOperation, PACKAGES, PAUSE_IMAGE, PKI, Proxy, Release, SETTINGS,
};
use wire::upstream::Project;
use wire::{FactQuery, Facts, Note, Probe, ProbeKind, Resource, UnitEffect, query};

use super::nodes::{self, operation_resource, pki_file, reachable_nodes, roles};
use super::upgrade_path::{self, InstalledVersion};
use super::{
    configuration, cpu_weights, host_network, image, kubelet_certificates, registries, skew, upstream, volumes,
};
use crate::component::*;
use crate::registry::{containerd, pair};
use crate::shared::addresses::proxy;
use crate::shared::ids::{self, CONTAINERD as ID};
use crate::shared::units::CONTAINERD as UNIT;
use crate::shared::{
    capacity, cgroups, directory, forwarding, images, packages, plain_file, probe, render, running_unit, trigger,
};

pub struct Runtime;
declare_component!(Runtime, DESCRIPTOR, [Preflight, Membership, Monitoring]);

const DROP_IN_DIR: &str = "/etc/systemd/system/containerd.service.d";
const DATA_DIR: &str = model::reserved::CONTAINERD_DATA_DIR;

/// The directories outside the engine image and Quorate's own from which the cluster's binaries run.
pub fn binary_directories(cluster: &Cluster) -> &'static [&'static str] {
    if cluster.kubernetes.is_some() { &[wire::kubernetes::RELEASES, "/opt/cni/bin"] } else { &[] }
}

/// The modules of containerd and kube-proxy. Cloud images of RHEL 10 lack all but the first.
fn kernel_modules_query() -> query::Query<Option<Note>> {
    query::kernel((3, 10), ["overlay", "br_netfilter", "nft_compat", "xt_conntrack"].map(str::to_owned).into())
}

fn binaries_url(cluster: &Cluster, kubernetes: &Kubernetes) -> String {
    let pair_url = || Some(format!("https://{}/files/{BUNDLE_DIR}", pair::service(cluster)?));
    kubernetes.programs.clone().or_else(pair_url).unwrap_or_else(|| Kubernetes::BINARIES_URL.to_owned())
}

fn node_daemon_config(cluster: &Cluster, kubernetes: &Kubernetes, host: &Host) -> Node {
    let bridge = kubernetes.plugin == NetworkPlugin::Bridge;
    let other = |other: &&Host| other.name != host.name;
    let route =
        |other: &Host| Some((kubernetes.pod_subnet(other.address).filter(|_| bridge)?.to_string(), other.address));
    let peers = cluster.control_plane_nodes().into_iter().filter(other);
    let mut other_masters: Vec<_> = peers.map(|peer| configuration::api_server_address(cluster, peer)).collect();
    other_masters.sort();
    let kubelets = cluster.nodes().into_iter().filter(|_| roles(cluster, host).master);
    Node {
        name: host.name.to_string(),
        drain_s: kubernetes.drain_s,
        pods: bridge.then(|| kubernetes.pods.to_string()),
        routes: cluster.nodes().into_iter().filter(other).filter_map(route).collect(),
        other_masters,
        kubelets: kubelets.map(|node| (node.name.to_string(), node.address)).collect(),
        proxy: proxy(cluster, kubernetes),
        storage: volumes::mount(cluster).map(str::to_owned),
    }
}

/// The image repository of the release that runs on a host.
fn running_image_repository(facts: &Facts) -> Option<&str> {
    let node_facts = facts.get(&query::kubernetes())?;
    let running_release =
        node_facts.releases.iter().find(|release| Some(&release.version) == node_facts.kubelet.as_ref());
    running_release.map(|release| release.repository.as_str())
}

/// Runs a command unless a path exists.
fn run_unless_exists(name: &str, path: &str, run: &[&str]) -> Resource {
    let list = |args: &[&str]| args.iter().map(|arg| (*arg).to_owned()).collect();
    Resource::Command {
        name: name.to_owned(),
        shows: list(&["test", "-e", path]),
        wanted: String::new(),
        sets: list(run),
        unsets: vec![],
        secret: None,
        value: None,
    }
}

/// The idle time before a pod's TCP keepalive probes start. A client that waits for a lost database host sends nothing, so
/// the next holder of the address cannot reset its connection. Rainbond's console has no read timeout, and would wait for
/// the kernel's default of two hours.
fn pod_keepalive_s(cluster: &Cluster) -> Option<u32> {
    (cluster.install().is_some() && !cluster.database_members().is_empty()).then_some(10)
}

/// A node's desired state. `plugins` is the directory of the standard CNI plugins in `packages`.
fn resources(at: HostFacts<'_>, packages: &[&str], plugins: &str) -> Vec<Resource> {
    let Some(kubernetes) = &at.cluster.kubernetes else { return vec![] };
    let upstream_plugins =
        kubernetes.upstream.runtime.map(|it| upstream::directory(Project::CniPlugins, it.cni_plugins));
    let plugins = upstream_plugins.as_deref().unwrap_or(plugins);
    let subnet = kubernetes.pod_subnet(at.host.address).filter(|_| kubernetes.plugin == NetworkPlugin::Bridge);
    // No pod starts without the pause image, so a new repository is used only after the host has pulled from it.
    let repository = running_image_repository(at.facts).unwrap_or(&kubernetes.image_repository);
    let values = context! {
        pause => format!("{repository}/{PAUSE_IMAGE}"), program => wire::PROGRAM, bridge => BRIDGE, plugins,
        mtu => host_network::pod_mtu(at), keepalive_s => pod_keepalive_s(at.cluster),
        subnet => subnet.map(|subnet| subnet.to_string()), upstream => upstream::unit_settings(at.cluster),
        environment => proxy(at.cluster, kubernetes).iter().flat_map(Proxy::environment).collect::<Vec<_>>(),
    };
    let file = |path: &str, template, touches| plain_file(path, render(template, values.clone()), touches);
    let directories = [
        DROP_IN_DIR,
        "/etc/containerd",
        "/etc/cni",
        "/etc/cni/net.d",
        "/etc/kubernetes",
        PKI,
        "/etc/quorate/kubernetes",
    ];
    let settings =
        serde_json::to_string_pretty(&node_daemon_config(at.cluster, kubernetes, at.host)).unwrap_or_default();
    let packages = packages.iter().copied().filter(|package| !upstream::replaces(at.cluster, package));
    let mut resources: Vec<_> = packages.map(Resource::package).collect();
    resources.extend(upstream::runtime_resources(at.cluster));
    resources.extend(directories.map(|path| directory(path, "root", "root", 0o755)));
    resources.extend([
        file("/etc/modules-load.d/quorate-kubernetes.conf", include_str!("modules.conf"), vec![]),
        // Without this module, traffic between pods on one node bypasses the Service rules.
        run_unless_exists(
            "module/br_netfilter",
            "/proc/sys/net/bridge/bridge-nf-call-iptables",
            &["modprobe", "br_netfilter"],
        ),
        file(
            &format!("{DROP_IN_DIR}/quorate.conf"),
            include_str!("containerd.conf.j2"),
            trigger(UNIT, UnitEffect::Restart),
        ),
        file("/etc/containerd/config.toml", include_str!("containerd.toml.j2"), trigger(UNIT, UnitEffect::Restart)),
        pki_file("ca.crt"),
        // The node daemon rereads it in every round.
        plain_file(SETTINGS, settings + "\n", vec![]),
        file(
            &format!("/etc/systemd/system/{NODE_DAEMON_UNIT}"),
            include_str!("keeper.service.j2"),
            trigger(NODE_DAEMON_UNIT, UnitEffect::Restart),
        ),
    ]);
    resources.extend(registries::desired(at.cluster));
    resources.extend(host_network::resources(at));
    resources.extend(cpu_weights::resources());
    resources
        .extend(subnet.map(|_| file("/etc/cni/net.d/00-quorate.conflist", include_str!("bridge.conflist.j2"), vec![])));
    if subnet.is_none() {
        resources.extend(["/opt/cni", "/opt/cni/bin"].map(|path| directory(path, "root", "root", 0o755)));
        // Other plugins need the standard ones. These are copies, because their installers overwrite them.
        resources.push(run_unless_exists(
            "cni/plugins",
            "/opt/cni/bin/loopback",
            &["cp", "-Ln", "-r", &format!("{plugins}/."), "/opt/cni/bin"],
        ));
    }
    resources.extend([running_unit(UNIT), running_unit(NODE_DAEMON_UNIT)]);
    resources
}

const DESCRIPTOR: Descriptor = Descriptor {
    packages: &image::PACKAGES,
    order: Order {
        // The agent's steps install the binary of the node daemon.
        after: &[ids::NAMES, ids::AGENT, ids::SOURCES],
        // Images are pulled with the kubelet's registry accounts.
        after_configuring: &[ids::KUBELET],
        needs_bundle: true,
        ..Order::ANY
    },
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Runtime {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.nodes()
    }

    fn queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        let replaced = matches!(cluster.engines, Some(Engines::Image { .. })).then(skew::containerd_queries);
        let has_bridge = cluster.kubernetes.as_ref().is_some_and(|it| it.plugin == NetworkPlugin::Bridge);
        [FactQuery::Kubernetes, host_network::network_manager_query().into(), upgrade_path::packages().into()]
            .into_iter()
            .chain(replaced.into_iter().flatten())
            .chain(has_bridge.then(|| host_network::routes_query().into()))
            .collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        resources(at, &PACKAGES, "/usr/lib/cni")
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, packages: &[Package]) -> Option<Vec<Resource>> {
        if !image::has_runtime(image) {
            return Some(self.desired(at));
        }
        let names: Vec<_> = image::package_names(image).chain([packages::NFTABLES.name]).collect();
        Some(images::with_image(resources(at, &names, &image::cni_plugin_dir()), image, &at.facts.links, packages))
    }

    fn in_use(&self, facts: &Facts) -> Vec<String> {
        let registry = running_image_repository(facts).and_then(|repository| repository.split('/').next());
        registry.map(containerd::mirror_keys).unwrap_or_default()
    }
}

impl Preflight for Runtime {
    fn extra_queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        [
            skew::containerd_queries().to_vec(),
            cgroups::queries().to_vec(),
            vec![forwarding::sysctl_conf().into(), kernel_modules_query().into()],
        ]
        .concat()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let unsupported = skew::unsupported_containerd(at).map(|note| Finding {
            severity: Severity::Warning,
            note,
            is_cluster_wide: true,
        });
        skew::containerd_refusal(at)
            .into_iter()
            .chain(cgroups::missing_controllers_note(at, &["cpu", "cpuset", "memory", "pids"], "kubelet"))
            .chain(at.fact(&kernel_modules_query()).cloned().flatten())
            .map(|note| Finding { severity: Severity::Error, note, is_cluster_wide: false })
            .chain(forwarding::finding(at))
            .chain(unsupported)
            .collect()
    }

    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        registries::warnings(cluster)
    }

    fn image_refusal(&self, at: HostFacts<'_>, image: &Image) -> Option<Note> {
        skew::image_refusal(at, image)
    }

    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        let current = before.kubernetes.as_ref()?;
        let Some(wanted) = &after.kubernetes else {
            let lacks = |why| Note::new("kubernetes-lacks").with("why", why);
            return Some(after.kubernetes_lacks.as_ref().map_or_else(|| Note::new("kubernetes-stays"), lacks));
        };
        let bridge = |kubernetes: &Kubernetes| kubernetes.plugin == NetworkPlugin::Bridge;
        let immutable = [
            ("podNetwork", current.pods.to_string(), wanted.pods != current.pods),
            ("serviceNetwork", current.services.to_string(), wanted.services != current.services),
            (
                "etcd",
                if current.shares_etcd { "shared" } else { "own" }.to_owned(),
                wanted.shares_etcd != current.shares_etcd,
            ),
            (
                "networkPlugin",
                if bridge(current) { "bridge" } else { "none" }.to_owned(),
                bridge(wanted) != bridge(current),
            ),
            (
                "endpoint",
                configuration::endpoint(before),
                configuration::endpoint(after) != configuration::endpoint(before),
            ),
        ];
        if let Some((key, current, _)) = immutable.into_iter().find(|(.., differs)| *differs) {
            return Some(Note::new("kubernetes-fixed").with("key", key).with("was", current));
        }
        if let Some(note) = volumes::move_refusal(before, after) {
            return Some(note);
        }
        let remains_a_node = |current: &Host| {
            let same = after.hosts.iter().find(|host| host.name == current.name || host.address == current.address);
            same.is_none_or(|host| nodes::contains_host(&after.nodes(), &host.name))
        };
        before
            .nodes()
            .into_iter()
            .find(|current| !remains_a_node(current))
            .map(|current| Note::new("kubernetes-node-stays").with("host", &current.name))
    }
}

impl Membership for Runtime {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let mut membership = MembershipPlan::default();
        let Some(kubernetes) = &view.cluster.kubernetes else { return membership };
        for (host, facts) in reachable_nodes(view, view.cluster.nodes()) {
            if let Some(path) = &facts.foreign {
                let note = Note::new("kubernetes-foreign").with("path", path);
                membership.starts.insert(host.name.clone(), Start::Refused(note));
            }
            if let Some(former) = facts.name.as_ref().filter(|former| **former != host.name.as_str()) {
                let note = Note::new("kubernetes-renamed").with("was", former);
                membership.starts.insert(host.name.clone(), Start::Refused(note));
            }
            let (version, repository) = (kubernetes.version(), kubernetes.image_repository.clone());
            let release = Release { version, repository, master: roles(view.cluster, host).master };
            let needs_release = !facts.releases.contains(&release) || facts.kubelet.is_none();
            let version_changes = view.facts.get(&host.name).is_some_and(|facts| {
                plan_containerd_version(
                    HostFacts { cluster: view.cluster, host, facts },
                    needs_release,
                    &mut membership,
                )
            });
            let recover = (version_changes && facts.cluster.is_some()).then_some(NodeOperation::AwaitControlPlane);
            let fetch =
                needs_release.then(|| NodeOperation::Fetch { release, from: binaries_url(view.cluster, kubernetes) });
            let enrol = kubelet_certificates::enrolment(host, facts);
            membership.after_start.insert(
                host.name.clone(),
                recover.into_iter().chain(fetch).chain(enrol).map(operation_resource).collect(),
            );
        }
        membership
    }
}

/// Announces or refuses a change of containerd. An unsupported combination with Kubernetes is reported when either
/// version changes. Returns whether the version of a deployed containerd changes.
fn plan_containerd_version(at: HostFacts<'_>, kubernetes_changes: bool, membership: &mut MembershipPlan) -> bool {
    let Some(kubernetes) = &at.cluster.kubernetes else { return false };
    let (wanted, installed) =
        (kubernetes.upstream.runtime.map(|it| it.containerd), InstalledVersion::containerd(at.facts));
    let incompatible = wanted.and_then(|_| skew::containerd_refusal(at));
    match incompatible.map_or_else(|| upgrade_path::check_containerd_change(wanted, installed), Err) {
        Ok(change) => {
            let warning = upgrade_path::unsupported_containerd_on_node(kubernetes, installed)
                .filter(|_| kubernetes_changes || change.is_some());
            let is_deployed = at.facts.owned.contains(&format!("unit:{UNIT}"));
            let change = change.filter(|_| is_deployed);
            let version_changes = change.is_some();
            for note in change.into_iter().chain(warning) {
                if !membership.remarks.contains(&note) {
                    membership.remarks.push(note);
                }
            }
            version_changes
        }
        Err(refusal) => {
            membership.starts.insert(at.host.name.clone(), Start::Refused(refusal));
            false
        }
    }
}

impl Monitoring for Runtime {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let unit = |name, unit: &str| probe(ID, name, ProbeKind::Unit { unit: unit.to_owned() });
        vec![unit("runs", UNIT), unit("keeper", NODE_DAEMON_UNIT), capacity::disk_probe(ID, DATA_DIR)]
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        // The kubelet's alerts cover containerd.
        false
    }
}

#[cfg(test)]
mod tests {
    use wire::{Fact, Interface};

    use super::*;

    fn cluster() -> Cluster {
        model::parse(include_str!("../../../../examples/kubernetes.yaml")).unwrap()
    }

    #[test]
    fn the_pod_mtu_is_set_only_if_the_path_mtu_is_below_1500() {
        let cluster = cluster();
        let host = &cluster.hosts[0];
        assert!(Runtime.queries(&cluster, host).contains(&host_network::routes_query().into()));
        let routes = "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\n\
                      backup 00000000 0100000A 0003 0 0 600 00000000 0 0 0\n\
                      uplink 00000000 0100010A 0003 0 0 100 00000000 0 0 0\n\
                      tunnel 00000000 00000000 0001 0 0 0 000000FF 0 0 0\n";
        let network = |own, uplink| {
            let mtus = [("own", own), ("uplink", uplink), ("backup", 1300), ("tunnel", 1300)];
            let facts = Facts {
                interfaces: vec![Interface { name: "own".to_owned(), addresses: vec![(host.address, 24)] }],
                mtus: mtus.map(|(name, mtu)| (name.to_owned(), mtu)).into(),
                answers: [(FactQuery::from(host_network::routes_query()).key(), Fact::File(Some(routes.to_owned())))]
                    .into(),
                ..Facts::default()
            };
            conflist(HostFacts { cluster: &cluster, host, facts: &facts })
        };
        let unchanged = conflist(HostFacts { cluster: &cluster, host, facts: &Facts::default() });
        assert!(unchanged.contains("\"hairpinMode\": true,\n      \"ipam\""), "{unchanged}");
        assert_eq!([network(1500, 1500), network(9000, 9000), network(9000, 1500)], [unchanged.as_str(); 3]);
        for (own, uplink, expected) in [(1450, 1450, 1450), (1450, 1500, 1450), (9000, 1400, 1400)] {
            let network: serde_json::Value = serde_json::from_str(&network(own, uplink)).unwrap();
            assert_eq!(network["plugins"][0]["mtu"], expected);
        }
    }

    #[test]
    fn pods_of_a_platform_with_a_database_get_a_short_tcp_keepalive() {
        let tuning = |preset| {
            let cluster = model::parse(model::preset(preset)).unwrap();
            let text = conflist(HostFacts { cluster: &cluster, host: &cluster.hosts[0], facts: &Facts::default() });
            serde_json::from_str::<serde_json::Value>(&text).unwrap()["plugins"][1]["sysctl"].clone()
        };
        assert_eq!(tuning(model::Preset::Rainbond6)["net.ipv4.tcp_keepalive_time"], "10");
        assert!(tuning(model::Preset::Kubernetes).is_null() && tuning(model::Preset::Rancher2).is_null());
    }

    fn conflist(at: HostFacts<'_>) -> String {
        let content = |resource| match resource {
            Resource::File { path, content, .. } if path.ends_with("00-quorate.conflist") => Some(content),
            _ => None,
        };
        Runtime.desired(at).into_iter().find_map(content).unwrap()
    }

    #[test]
    fn missing_kernel_modules_fail_the_preflight() {
        let cluster = cluster();
        let (host, query) = (&cluster.hosts[0], FactQuery::from(kernel_modules_query()));
        assert!(Runtime.extra_queries(&cluster, host).contains(&query));
        for missing in [None, Some(Note::new("preflight-kernel-modules"))] {
            let facts = Facts { answers: [(query.key(), Fact::Obstacle(missing.clone()))].into(), ..Facts::default() };
            let findings = Runtime.host_findings(HostFacts { cluster: &cluster, host, facts: &facts });
            let error = findings.into_iter().find(|finding| finding.severity == Severity::Error);
            assert_eq!(error.map(|finding| finding.note), missing);
        }
    }
}
