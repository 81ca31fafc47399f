//! Kubernetes in plans: the order and the settings of its parts.

mod engine_image;
mod upgrades;

use std::collections::BTreeMap;

use components::{Capability, ClusterFacts, HostFacts, Losses, Start};
use model::{Cluster, HostName};
use planner::desired::{EngineSource, parts, per_host};
use planner::steps::Comparisons;
use planner::{ChangeKind, Plan};
use wire::engines::{Image, ImagePackage, ImageSet};
use wire::kubernetes::{self, NodeFacts, NodeOperation};
use wire::{Comparison, Difference, Fact, FactQuery, Facts, Resource};

const EXAMPLE: &str = include_str!("../../../model/tests/fixtures/kubernetes-packages.yaml");

type Hosts = BTreeMap<HostName, Facts>;

fn cluster(version: &str) -> Cluster {
    model::parse(&EXAMPLE.replace("1.29.4", version)).unwrap()
}

fn node_facts<'h>(hosts: &'h mut Hosts, host: &str) -> &'h mut NodeFacts {
    let answers = &mut hosts.get_mut(&host.into()).unwrap().answers;
    let Some(Fact::Kubernetes(facts)) = answers.get_mut(&FactQuery::Kubernetes.key()) else { panic!("not asked") };
    facts
}

fn fresh_hosts(cluster: &Cluster) -> Hosts {
    let facts =
        Facts { answers: [(FactQuery::Kubernetes.key(), Fact::Kubernetes(Box::default()))].into(), ..Facts::default() };
    cluster.hosts.iter().map(|host| (host.name.clone(), facts.clone())).collect()
}

/// Every resource has this `difference`.
fn plan(cluster: &Cluster, facts: &Hosts, difference: &Difference) -> Plan {
    let compared =
        |resource: &Resource| Comparison { key: resource.key(), difference: difference.clone(), drift: false };
    let wanted = per_host(&parts(cluster, facts, None, EngineSource::Packages));
    let observed =
        wanted.into_iter().map(|(host, resources)| (host, resources.iter().map(compared).collect())).collect();
    let seen = Comparisons {
        facts,
        observed: &observed,
        absent: &BTreeMap::new(),
        recover_with: None,
        engine_source: EngineSource::Packages,
    };
    planner::steps::plan(cluster, seen)
}

/// Simulates the plan's Kubernetes actions, up to but excluding the step `until`.
fn execute(hosts: &mut Hosts, plan: &Plan, until: &str) {
    for step in plan.steps.iter().take_while(|step| step.id != until) {
        let node = node_facts(hosts, step.host.as_str());
        for resource in &step.resources {
            match resource.clone() {
                Resource::Kubernetes(NodeOperation::Fetch { release, .. }) => {
                    node.kubelet.get_or_insert(release.version.clone());
                    node.releases.push(release);
                }
                Resource::Kubernetes(NodeOperation::Enrol { .. }) => (node.enrolled, node.kubelet_runs) = (true, true),
                Resource::Kubernetes(NodeOperation::Master { master, .. }) => {
                    (node.master, node.whole) = (Some(master), true)
                }
                Resource::Kubernetes(NodeOperation::Join { master }) => node.master = Some(master),
                Resource::Kubernetes(NodeOperation::Joined) => node.whole = true,
                Resource::Kubernetes(NodeOperation::Kubelet { version, .. }) => node.kubelet = Some(version),
                Resource::Kubernetes(NodeOperation::Addons { addons, nodes, .. }) => {
                    node.cluster =
                        Some(kubernetes::ApiFacts { addons: Some(addons), roles: nodes, ..Default::default() });
                }
                _ => {}
            }
        }
    }
}

fn running(version: &str) -> Hosts {
    let mut hosts = fresh_hosts(&cluster(version));
    let bootstrapping = plan(&cluster(version), &hosts, &Difference::Missing);
    execute(&mut hosts, &bootstrapping, "");
    hosts
}

fn waits_for(plan: &Plan, step: &str, other: &str) -> bool {
    plan.step(step).unwrap().needs.iter().any(|need| need == other || waits_for(plan, need, other))
}

fn refusal(version: &str, facts: &Hosts) -> Option<String> {
    let view = ClusterFacts { cluster: &cluster(version), facts, recover_with: None };
    let starts = components::by_id("kubernetes").unwrap().membership().plan(view).starts.into_values();
    starts
        .filter_map(|start| if let Start::Refused(note) = start { Some(note) } else { None })
        .map(|note| note.args.get("why").cloned().unwrap_or(note.code))
        .next()
}

#[test]
fn the_first_control_plane_node_bootstraps_without_the_virtual_ip() {
    let cluster = cluster("1.29.4");
    let bootstrapping = plan(&cluster, &fresh_hosts(&cluster), &Difference::Missing);
    for step_id in ["kubernetes/node1/run", "kubernetes/node2/run"] {
        assert!(!waits_for(&bootstrapping, "vip/node1/run", step_id));
        assert!(
            waits_for(&bootstrapping, "kubelet/node5/run", step_id) && !bootstrapping.step(step_id).unwrap().disturbs
        );
    }
    assert!(!bootstrapping.step("kubernetes/node1/run").unwrap().needs.iter().any(|need| need.starts_with("vip/")));
    assert!(!bootstrapping.steps.iter().flat_map(|step| &step.resources).any(Resource::carries_secret));
    assert_eq!(plan(&cluster, &running("1.29.4"), &Difference::None).steps, []);
}

#[test]
fn unregistered_nodes_join_through_the_vip() {
    let cluster = cluster("1.29.4");
    let joining = |plan: &Plan| -> Vec<String> {
        let at_vip = |first: &Resource| matches!(first, Resource::Kubernetes(NodeOperation::Register { endpoint, .. }) if endpoint == "10.88.0.100:6443");
        let mut steps: Vec<_> = plan
            .steps
            .iter()
            .filter(|step| step.resources.first().is_some_and(at_vip))
            .map(|step| step.id.clone())
            .collect();
        steps.sort();
        steps
    };
    // Virtual IPs wait for the removal of leftovers, which waits for nearly everything else.
    let mut hosts = fresh_hosts(&cluster);
    hosts.get_mut(&"node4".into()).unwrap().owned.push("unit:quorate-service-old.service".to_owned());
    let bootstrapping = plan(&cluster, &hosts, &Difference::Missing);
    assert!(bootstrapping.step("leftovers/node4/run").is_some());
    assert_eq!(planner::check::check(&bootstrapping), []);
    assert_eq!(
        joining(&bootstrapping),
        ["kubelet/node4/run", "kubelet/node5/run", "kubernetes/node2/run", "kubernetes/node3/run"]
    );
    assert!(joining(&bootstrapping).iter().all(|step| waits_for(&bootstrapping, step, "vip/node1/run")));

    for endpoint in ["host: node2", "vip: 10.88.0.100, candidates: [node2, node3]"] {
        let separate = model::parse(&EXAMPLE.replace("vip: 10.88.0.100", endpoint)).unwrap();
        let bootstrapping = plan(&separate, &fresh_hosts(&separate), &Difference::Missing);
        let registers = |step: &str| bootstrapping.step(step).unwrap().resources.iter().any(Resource::uses_endpoint);
        assert!(!registers("kubernetes/node2/run") && registers("kubelet/node4/run"), "{endpoint}");
    }

    let mut hosts = running("1.29.4");
    (node_facts(&mut hosts, "node4").kubelet_runs, node_facts(&mut hosts, "node5").kubelet_runs) = (false, false);
    node_facts(&mut hosts, "node1")
        .cluster
        .as_mut()
        .unwrap()
        .kubelets
        .insert("v1.29.4".into(), ["node4".into()].into());
    assert_eq!(joining(&plan(&cluster, &hosts, &Difference::Missing)), ["kubelet/node5/run"]);

    // No API server replies, as after a restore. The steps that restart them must not wait for one.
    node_facts(&mut hosts, "node1").cluster = None;
    (node_facts(&mut hosts, "node2").kubelet_runs, node_facts(&mut hosts, "node2").whole) = (false, false);
    assert_eq!(joining(&plan(&cluster, &hosts, &Difference::Missing)), [""; 0]);
}

#[test]
fn control_plane_nodes_join_one_at_a_time_and_workers_in_parallel() {
    let cluster = cluster("1.29.4");
    let mut hosts = fresh_hosts(&cluster);
    let bootstrapping = plan(&cluster, &hosts, &Difference::Missing);
    assert!(waits_for(&bootstrapping, "kubernetes/node2/run", "kubernetes/node1/run"));
    assert!(waits_for(&bootstrapping, "kubernetes/node3/run", "kubernetes/node2/run"));
    assert!(!waits_for(&bootstrapping, "kubelet/node5/run", "kubelet/node4/run"));
    let awaited = |plan: &Plan, host: &str| !plan.step(&format!("kubernetes/{host}/run")).unwrap().awaits.is_empty();
    assert!(awaited(&bootstrapping, "node1") && !awaited(&bootstrapping, "node2"));
    assert_eq!(
        bootstrapping.step("kube-addons/node3/run").unwrap().resources,
        [Resource::Kubernetes(NodeOperation::Joined)]
    );

    // The run was interrupted before the second node was ready.
    let mut interrupted = hosts.clone();
    execute(&mut interrupted, &bootstrapping, "kubernetes/node3/run");
    let next = plan(&cluster, &interrupted, &Difference::None);
    assert!(awaited(&next, "node2") && awaited(&next, "node3") && next.step("kube-addons/node3/run").is_none());

    hosts.remove(&"node1".into());
    let without = plan(&cluster, &hosts, &Difference::Missing);
    assert!(!without.step("kubernetes/node2/run").unwrap().needs.iter().any(|need| need.contains("node1")));
    assert!(waits_for(&without, "kubernetes/node3/run", "kubernetes/node2/run"));
}

#[test]
fn the_etcd_grpc_proxy_starts_after_the_balancer_and_exposes_all_cas() {
    let example = include_str!("../../../../examples/rainbond-5.17-kubernetes.yaml")
        .replace("\n  endpoints:", "\n    - { name: extra, address: 10.88.0.19, roles: [compute] }\n  endpoints:");
    let with = |value| model::parse(&example.replace("1.27.16", &format!("1.27.16, etcdProxy: {value}"))).unwrap();
    let [none, plain, grpc] = ["false", "true", "grpc"].map(with);
    let bootstrapping = plan(&grpc, &fresh_hosts(&grpc), &Difference::Missing);
    assert!(waits_for(&bootstrapping, "kube-etcd-proxy/extra/run", "kube-balancer/extra/run"));
    let disables_etcd = |host: &str| {
        let step = bootstrapping.step(&format!("kube-etcd-proxy/{host}/configure")).unwrap();
        step.resources.iter().any(|resource| resource.key().ends_with("etcd.service.d/quorate-off.conf"))
    };
    assert!(disables_etcd("extra") && !disables_etcd("node1"));

    let proxy = components::by_id("kube-etcd-proxy").unwrap();
    let mut hosts = fresh_hosts(&grpc);
    let active_unit = Fact::Unit(wire::facts::UnitFacts { exists: true, enabled: true, active: "active".to_owned() });
    hosts
        .values_mut()
        .for_each(|facts| drop(facts.answers.insert("unit:etcd.service".to_owned(), active_unit.clone())));
    let refused = proxy.membership().plan(ClusterFacts { cluster: &grpc, facts: &hosts, recover_with: None }).starts;
    assert_eq!(refused.into_keys().collect::<Vec<_>>(), [HostName::from("extra")]);
    assert!(proxy.hosts(&plain).is_empty() && proxy.hosts(&none).is_empty());
    assert_eq!(proxy.preflight().change_refusal(&grpc, &plain).unwrap().code, "kubernetes-proxy-goes-first");
    assert_eq!(
        [proxy.preflight().change_refusal(&plain, &grpc), proxy.preflight().change_refusal(&grpc, &none)],
        [None, None]
    );
    let known = |cluster| components::kubernetes::authorities::rotation::known_to(cluster, &["extra".into()]);
    assert_eq!(known(&plain), [kubernetes::CLIENT_CA]);
    assert_eq!(known(&grpc), kubernetes::CA_STEMS);
}

const UPSTREAM: &str = "upstream: { etcd: 3.5.30, containerd: 2.1.9, runc: 1.4.1, cniPlugins: 1.9.1 }";

#[test]
fn upstream_releases_are_downloaded_first_and_started_one_host_at_a_time() {
    let (cluster, mut hosts) = (cluster(&format!("1.29.4, {UPSTREAM}")), running("1.29.4"));
    for facts in hosts.values_mut() {
        let data = FactQuery::Exists("/var/lib/quorate-kube-etcd/quorate/member".into());
        let packages = FactQuery::Packages(vec!["containerd".into(), "etcd-server".into()]);
        let versions = [("containerd", "1.6.20~ds1-1"), ("etcd-server", "3.4.23-4+b4")];
        facts.answers.insert(data.key(), Fact::Exists(true));
        facts.answers.insert(packages.key(), Fact::Packages(versions.map(|(a, b)| (a.into(), b.into())).into()));
        facts.owned.push("unit:containerd.service".to_owned());
    }
    let wanted = per_host(&parts(&cluster, &hosts, None, EngineSource::Packages));
    let keys: Vec<_> = wanted[&"node5".into()].iter().map(Resource::key).collect();
    let has_key = |key: &str| keys.iter().any(|other| other == key);
    assert!(has_key("release:runc") && !has_key("release:etcd") && !has_key("package:containerd"));

    let compared = |resource: &Resource| {
        let key = resource.key();
        let changes =
            ["release:", "containerd.service.d/", "/quorate-kube-etcd.service"].iter().any(|it| key.contains(it));
        Comparison { key, difference: if changes { Difference::Missing } else { Difference::None }, drift: false }
    };
    let observed = wanted.iter().map(|(host, all)| (host.clone(), all.iter().map(compared).collect())).collect();
    let absent = BTreeMap::new();
    let seen = Comparisons {
        facts: &hosts,
        observed: &observed,
        absent: &absent,
        recover_with: None,
        engine_source: EngineSource::Packages,
    };
    let plan = planner::steps::plan(&cluster, seen);
    assert_eq!(planner::check::check(&plan), []);
    for (component, restarts, remark) in
        [("kube-etcd", 3, "plan-kubernetes-etcd-version"), ("containerd", 5, "plan-kubernetes-containerd-version")]
    {
        assert_eq!(plan.steps.iter().filter(|step| step.component == component && step.disturbs).count(), restarts);
        assert!(waits_for(&plan, &format!("{component}/node2/run"), &format!("{component}/node2/configure")));
        assert!(waits_for(&plan, &format!("{component}/node2/run"), &format!("{component}/node1/run")));
        assert_eq!(plan.remarks.iter().filter(|note| note.code == remark).count(), 1);
    }
    let last = |host: &str| plan.step(&format!("containerd/{host}/run")).unwrap().resources.last();
    let recovery = Resource::Kubernetes(NodeOperation::AwaitControlPlane);
    assert!(last("node1") == Some(&recovery) && last("node5") != Some(&recovery));
}

#[test]
fn the_step_that_downloads_a_release_first_installs_the_trusted_cas() {
    let (cluster, cas) = (cluster(&format!("1.34.3, {UPSTREAM}")), Resource::package("ca-certificates"));
    let mut components = Vec::new();
    for step in plan(&cluster, &fresh_hosts(&cluster), &Difference::Missing).steps {
        let Some(download) = step.resources.iter().position(|it| matches!(it, Resource::Release(_))) else { continue };
        assert!(step.resources[..download].contains(&cas), "{}", step.id);
        components.push(step.component);
    }
    assert!(["containerd", "kube-etcd"].iter().all(|id| components.iter().any(|it| it == id)), "{components:?}");

    let image = engine_image::image(std::slice::from_ref(&cluster));
    let wanted = per_host(&parts(&cluster, &fresh_hosts(&cluster), None, EngineSource::Image(&image)));
    assert!(!wanted[&"node1".into()].contains(&cas), "hosts with an engine image need no package source");
}

#[test]
fn an_upstream_etcd_overrides_the_packaged_version_limit() {
    let mut hosts = running("1.30.3");
    let query = FactQuery::command_output(vec!["etcd".into(), "--version".into()]).key();
    hosts.get_mut(&"node2".into()).unwrap().answers.insert(query, Fact::Printed(Ok("etcd Version: 3.4.23\n".into())));
    assert_eq!(refusal(&format!("1.31.4, {UPSTREAM}"), &hosts), None);
    assert_eq!(refusal("1.31.4, upstream: { etcd: 3.5.10 }", &hosts).as_deref(), Some("kubernetes-etcd-old"));
}

#[test]
fn registry_transports_are_configured_and_passwords_stay_out_of_the_plan() {
    let cluster = cluster(
        "1.29.4, registryMirrors: { docker.io: 'https://a.io' }, registries: [{ address: 'b.io:5000', plainHttp: true }, \
         { address: a.io, caFile: /ca.crt, account: { user: me, passwordFrom: { env: P } } }]",
    );
    let plan = plan(&cluster, &fresh_hosts(&cluster), &Difference::Missing);
    let find = |suffix: &str| plan.steps.iter().flat_map(|step| &step.resources).find(|it| it.key().ends_with(suffix));
    let hosts_toml = |registry: &str| match find(&format!("/{registry}/hosts.toml")) {
        Some(Resource::File { content, .. }) => content.as_str(),
        other => panic!("{registry}: {other:?}"),
    };
    assert!(hosts_toml("b.io:5000").contains("server = \"http://b.io:5000\"\n[host.\"http://b.io:5000\"]"));
    let ca = "ca = \"/etc/quorate/kubernetes/registry-a.io.crt\"";
    assert!(hosts_toml("a.io").contains(ca) && hosts_toml("docker.io").contains(ca) && find("a.io.crt").is_some());

    let Some(Resource::SecretFile { mode: 0o600, pieces, value: None, .. }) = find(kubernetes::REGISTRY_ACCOUNTS)
    else {
        panic!("the accounts must be a secret file without its value");
    };
    let filled = pieces.iter().map(|piece| match piece {
        wire::service::SecretPiece::Text(text) => text.clone(),
        wire::service::SecretPiece::Secret(_, escape) => escape.apply("p\"w\\"),
    });
    let accounts: serde_json::Value = serde_json::from_str(&filled.collect::<String>()).unwrap();
    assert_eq!(accounts, serde_json::json!({ "auths": { "a.io": { "username": "me", "password": "p\"w\\" } } }));
    assert!(waits_for(&plan, "containerd/node5/run", "kubelet/node5/configure"));
}

#[test]
fn kubelets_get_serving_certificates_one_at_a_time_before_api_servers_verify_them() {
    const VERIFY: &str = "kubelet-certificate-authority";
    let cluster = cluster("1.29.4");
    let mut hosts = running("1.29.4");
    assert!(node_facts(&mut hosts, "node1").master.as_ref().unwrap().kubeadm.contains(VERIFY));
    for host in &cluster.hosts {
        let node = node_facts(&mut hosts, host.name.as_str());
        (node.enrolled, node.self_signed) = (false, true);
        node.master.iter_mut().for_each(|master| master.kubeadm = master.kubeadm.replace(VERIFY, "earlier"));
    }
    let verifies = |plan: &Plan| format!("{:?}", plan.step("kubernetes/node1/run").unwrap().resources).contains(VERIFY);
    let announces = |plan: &Plan, code: &str| plan.remarks.iter().any(|note| note.code == code);
    let migration = plan(&cluster, &hosts, &Difference::None);
    assert!(verifies(&migration) && announces(&migration, "plan-kubelet-certificates"));
    assert!(waits_for(&migration, "containerd/node5/run", "containerd/node4/run"));
    assert!(waits_for(&migration, "kubernetes/node1/run", "containerd/node5/run"));

    hosts.remove(&"node5".into());
    let postponed = plan(&cluster, &hosts, &Difference::None);
    assert!(!verifies(&postponed) && announces(&postponed, "plan-kubelet-verification-postponed"));

    // Once verification is enabled, an unreachable node does not disable it.
    let mut hosts = running("1.29.4");
    hosts.remove(&"node5".into());
    assert_eq!(plan(&cluster, &hosts, &Difference::None).steps, []);
}

#[test]
fn a_running_kubelet_gets_new_settings_only_with_its_own_restart() {
    const KEY: &str = "file:/etc/quorate/kubernetes/kubelet.yaml";
    let (cluster, facts) = (cluster("1.29.4, kubelet: { maxPods: 200 }"), running("1.29.4"));
    let compare = |resource: &Resource| {
        let difference = if resource.key() == KEY { Difference::Differs(vec![]) } else { Difference::None };
        Comparison { key: resource.key(), difference, drift: false }
    };
    let wanted = per_host(&parts(&cluster, &facts, None, EngineSource::Packages));
    let observed = wanted.into_iter().map(|(host, all)| (host, all.iter().map(compare).collect())).collect();
    let (absent, supply) = (&BTreeMap::new(), EngineSource::Packages);
    let plan = planner::steps::plan(
        &cluster,
        Comparisons { facts: &facts, observed: &observed, absent, recover_with: None, engine_source: supply },
    );
    assert_eq!(plan.steps.len(), 5);
    for step in &plan.steps {
        assert_eq!(step.resources.iter().map(Resource::key).collect::<Vec<_>>(), [KEY, "unit:kubelet.service"]);
    }
    assert!(plan.steps.windows(2).all(|pair| waits_for(&plan, &pair[1].id, &pair[0].id)));
}

#[test]
fn containerd_is_configured_with_the_mirrors() {
    let mirrors = "{ docker.io: 'https://hub.example.com/', Quay.io: 'http://10.88.0.9:5000/v2/quay' }";
    let cluster = cluster(&format!("1.29.4, registryMirrors: {mirrors}"));
    let bootstrapping = plan(&cluster, &fresh_hosts(&cluster), &Difference::Missing);
    let configured = |registry: &str| {
        let hosts_toml = |resource: &Resource| match resource {
            Resource::File { path, content, .. } if path.ends_with(format!("{registry}/hosts.toml")) => {
                Some(content.clone())
            }
            _ => None,
        };
        bootstrapping.step("containerd/node5/configure").unwrap().resources.iter().find_map(hosts_toml).unwrap()
    };
    assert!(
        configured("docker.io").contains("[host.\"https://hub.example.com\"]")
            && !configured("docker.io").contains("override")
    );
    assert!(
        configured("quay.io").contains("5000/v2/quay\"]") && configured("quay.io").contains("override_path = true")
    );
}

#[test]
fn changes_to_immutable_kubernetes_settings_are_refused() {
    let before = cluster("1.29.4");
    let refusal = |from: &str, to: &str| {
        let after = model::parse(&EXAMPLE.replace("names:", "ports: [6443], names:").replace(from, to)).unwrap();
        components::by_id("containerd").unwrap().preflight().change_refusal(&before, &after).map(|note| note.code)
    };
    assert_eq!(refusal("api.example.com", "other.example.com"), None);
    for (from, to, code) in [
        ("1.29.4", "1.29.4, podNetwork: 10.200.0.0/16", "kubernetes-fixed"),
        ("1.29.4", "1.29.4, networkPlugin: none", "kubernetes-fixed"),
        ("1.29.4", "1.29.4, etcd: shared", "kubernetes-fixed"),
        ("10.88.0.100", "10.88.0.99", "kubernetes-fixed"),
        ("[compute]", "[build]", "kubernetes-node-stays"),
        ("1.29.4", "1.29", "kubernetes-lacks"),
        ("kubernetes, version: 1.29.4", "dce", "kubernetes-stays"),
    ] {
        assert_eq!(refusal(from, to).as_deref(), Some(code), "{to}");
    }
}

#[test]
fn the_kubelets_resolv_conf_has_no_loopback_nameserver() {
    let cluster = cluster("1.29.4");
    let chosen = |host: &str, resolved: &str| {
        let file = |(path, text): (&str, &str)| (FactQuery::File(path.into()).key(), Fact::File(Some(text.to_owned())));
        let facts = Facts {
            answers: [("/etc/resolv.conf", host), ("/run/systemd/resolve/resolv.conf", resolved)].map(file).into(),
            ..Facts::default()
        };
        let desired = components::by_id("kubelet").unwrap().desired(HostFacts {
            cluster: &cluster,
            host: &cluster.hosts[0],
            facts: &facts,
        });
        let resolv_conf = |resource: &Resource| match resource {
            Resource::File { content, .. } => {
                content.lines().find_map(|line| line.strip_prefix("resolvConf: ")).map(str::to_owned)
            }
            _ => None,
        };
        desired.iter().find_map(resolv_conf).unwrap()
    };
    assert_eq!(chosen("nameserver 10.0.0.2\n", ""), "/etc/resolv.conf");
    assert_eq!(chosen("nameserver 127.0.0.53\n", "nameserver 10.0.0.2\n"), "/run/systemd/resolve/resolv.conf");
    assert_eq!(chosen("# none\n", ""), "/etc/quorate/kubernetes/resolv.conf");
}

#[test]
fn control_plane_nodes_take_snapshots_or_preflight_reports_their_absence() {
    const DIRECTORY: &str = "backup: { to: { directory: { path: /mnt/b } } }";
    const STORE: &str = "backup: { to: { s3: { endpoint: 'https://s3.example.com', bucket: abc, accessKeyFrom: { env: A }, secretKeyFrom: { env: B } } } }";
    let with_database = |role: &str, backup: &str| {
        let host = if role == "control" { "node1" } else { "node4" };
        let database = format!(
            "    - {{ name: database, host: {host} }}
  database: {{ single: {{}}, {backup} }}
  platform:"
        );
        EXAMPLE.replacen(&format!("[{role}]"), &format!("[{role}, database]"), 1).replace(
            "
  platform:",
            &database,
        )
    };
    let with = |file: &str, keys: &str| file.replace("1.29.4", &format!("1.29.4, {keys}"));
    for (file, expected_hosts, reason) in [
        (EXAMPLE.to_owned(), "", "none"),
        (with(EXAMPLE, DIRECTORY), "node3", ""),
        (with(EXAMPLE, STORE), "node1 node2 node3", ""),
        (with_database("control", DIRECTORY), "", ""),
        (with_database("compute", DIRECTORY), "", "apart"),
        (with_database("compute", STORE), "node1 node2 node3", ""),
        (with(&with_database("compute", STORE), "etcd: shared"), "", "shared"),
    ] {
        let cluster = model::parse(&file).unwrap();
        let hosts = components::by_id("kube-snapshots").unwrap().hosts(&cluster);
        assert_eq!(hosts.iter().map(|host| host.name.as_str()).collect::<Vec<_>>().join(" "), expected_hosts, "{file}");
        let found = planner::preflight::preflight(&cluster, &BTreeMap::new(), &BTreeMap::new(), &BTreeMap::new());
        let found = found.iter().find(|finding| finding.note.code == "preflight-kubernetes-unsaved");
        assert_eq!(found.map_or("", |finding| &finding.note.args["why"]), reason, "{file}");
    }
}

#[test]
fn the_control_plane_depends_on_a_shared_etcd() {
    let cluster = cluster("1.29.4, etcd: shared");
    let bootstrapping = plan(&cluster, &fresh_hosts(&cluster), &Difference::Missing);
    assert!(bootstrapping.steps.iter().all(|step| step.component != "kube-etcd"));
    assert!(waits_for(&bootstrapping, "kubernetes/node2/run", "etcd/node2/run"));
    let (_, rule) = components::capabilities(&cluster).into_iter().find(|(it, _)| *it == Capability::Control).unwrap();
    let holds =
        |down: &[(&str, &str)]| rule.holds(Losses::AtOnce, &|part, host| !down.contains(&(part, host.as_str())));
    assert!(holds(&[("etcd", "node1"), ("kubernetes", "node2")]) && !holds(&[("etcd", "node1"), ("etcd", "node2")]));
    assert!(!holds(&[("etcd", "node1"), ("kubernetes", "node2"), ("kubernetes", "node3")]));
}

#[test]
fn a_new_image_repository_is_used_only_after_its_images_are_pulled() {
    let (moved, mut hosts) = (cluster("1.29.4, imageRepository: new.example.com/k8s"), running("1.29.4"));
    let runtime = components::by_id("containerd").unwrap();
    let configured = |hosts: &Hosts| {
        let host_facts = HostFacts { cluster: &moved, host: &moved.hosts[0], facts: &hosts[&moved.hosts[0].name] };
        [format!("{:?}", runtime.desired(host_facts)), runtime.in_use(host_facts.facts).join(" ")]
            .map(|text| text.contains("new.example.com"))
    };
    assert_eq!(configured(&hosts), [false, false]);
    assert!(plan(&moved, &hosts, &Difference::None).step("containerd/node1/run").unwrap().needs_replanning());
    node_facts(&mut hosts, "node1").releases[0].repository = "new.example.com/k8s".to_owned();
    assert_eq!(configured(&hosts), [true, true]);
}

#[test]
fn changing_the_mount_of_a_storage_class_is_refused() {
    let with = |class: &str, mounts: &str| {
        let file = EXAMPLE.replace("[control]", "[control, storage]").replace("1.29.4", &format!("1.29.4, {class}"));
        model::parse(&format!("{file}  storage: {{ glusterfs: {{}}, {mounts} }}\n")).unwrap()
    };
    let before = with("storageClass: a", "");
    let refused =
        |after| components::by_id("containerd").unwrap().preflight().change_refusal(&before, &after).is_some();
    assert!(refused(with("storageClass: a", "mounts: [{ path: /other }]")) && refused(with("", "")));
    assert!(!refused(with("storageClass: b", "")) && !refused(with("", "mounts: [{ path: /shared }]")));

    let on = |class: &str, server: &str| {
        let file = EXAMPLE.replace("1.29.4", &format!("1.29.4, {class}"));
        model::parse(&format!("{file}  storage: {{ external: {{ address: {server}, export: /data }} }}\n")).unwrap()
    };
    let refused = |class, server| {
        components::by_id("containerd").unwrap().preflight().change_refusal(&on(class, "a"), &on(class, server))
    };
    assert_eq!(refused("storageClass: a", "b").unwrap().to_string(), "kubernetes-export-stays was=a:/data");
    assert_eq!([refused("storageClass: a", "a"), refused("", "b")], [None, None]);
}
