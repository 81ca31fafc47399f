//! Kubernetes upgrades: their order, and the versions that may follow each other.

use super::*;

#[test]
fn an_upgrade_resumes_from_any_step_and_upgrades_api_servers_before_kubelets() {
    let full = plan(&cluster("1.30.3"), &running("1.29.4"), &Difference::None);
    let disturbing: Vec<_> = full.steps.iter().filter(|step| step.disturbs).map(|step| step.id.as_str()).collect();
    let restarts = full.steps.iter().flat_map(|step| &step.changes).filter(|change| change.kind == ChangeKind::Restart);
    assert_eq!([disturbing.len(), restarts.count()], [3 + 5; 2]);
    assert!(disturbing[..3].iter().all(|id| id.starts_with("kubernetes/")));
    assert!(disturbing.windows(2).all(|pair| waits_for(&full, pair[1], pair[0])));
    assert!(
        waits_for(&full, disturbing[0], "containerd/node5/run")
            && waits_for(&full, "kube-addons/node1/run", disturbing[7])
    );
    for (index, step) in full.steps.iter().enumerate() {
        let mut hosts = running("1.29.4");
        execute(&mut hosts, &full, &step.id);
        let ids = |steps: &[planner::Step]| steps.iter().map(|step| step.id.clone()).collect::<Vec<_>>();
        assert_eq!(ids(&plan(&cluster("1.30.3"), &hosts, &Difference::None).steps), ids(&full.steps[index..]));
        assert_eq!(refusal("1.30.3", &hosts), None);
    }
}

#[test]
fn a_kubelet_upgrade_on_the_control_plane_counts_as_an_api_server_restart() {
    let (mut hosts, after) = (running("1.29.4"), cluster("1.30.3"));
    let full = plan(&after, &hosts, &Difference::None);
    execute(&mut hosts, &full, "kubelet/node1/run");
    let rest = plan(&after, &hosts, &Difference::None);
    let disturbed = |id: &str| rest.step(id).unwrap().disrupted_components(&after);
    assert_eq!(
        ["kubelet/node1/run", "kubelet/node4/run"].map(disturbed),
        [vec!["kubelet", "kubernetes"], vec!["kubelet"]]
    );

    // With three control plane nodes, etcd's quorum limits the tolerance, with or without one API server.
    let lines = EXAMPLE.lines().filter(|line| !["name: node2,", "name: node3,"].iter().any(|it| line.contains(it)));
    let alone = model::parse(&lines.collect::<Vec<_>>().join("\n")).unwrap();
    let notes = planner::tolerance::losses_during_plan(&alone, &alone, &rest);
    let control = notes.iter().find(|note| note.args["capability"] == "control").unwrap();
    assert_eq!([&control.code, &control.args["hosts"]], ["plan-tolerance-stops", "node1"]);
}

#[test]
fn an_interrupted_node_is_upgraded_first_and_patch_upgrades_do_not_drain() {
    let mut hosts = running("1.29.4");
    node_facts(&mut hosts, "node5").switching = true;
    let plan = plan(&cluster("1.29.9"), &hosts, &Difference::None);
    assert!(waits_for(&plan, "kubelet/node1/run", "kubelet/node5/run"));
    assert!(
        plan.step("kubelet/node4/run")
            .unwrap()
            .resources
            .contains(&Resource::Kubernetes(NodeOperation::Kubelet { version: "v1.29.9".into(), drain: false }))
    );
}

#[test]
fn the_skew_policy_is_checked_before_the_first_step() {
    let mut hosts = running("1.29.4");
    let refusals =
        |hosts: &Hosts| ["1.28.9", "1.29.1", "1.30.3", "1.31.0"].map(|to| refusal(to, hosts).unwrap_or_default());
    assert_eq!(refusals(&hosts), ["back", "", "", "jump"]);
    node_facts(&mut hosts, "node1").cluster.as_mut().unwrap().kubelets.insert("v1.26.1".into(), ["away".into()].into());
    assert_eq!(refusals(&hosts), ["back", "", "kubelets", "jump"]);
    *node_facts(&mut hosts, "node2") = NodeFacts::default();
    assert_eq!(refusals(&hosts), ["back", "", "new", "jump"]);
    hosts.remove(&"node2".into());
    assert_eq!(refusals(&hosts), ["back", "", "absent", "jump"]);

    // The last control plane node was lost before its upgrade: the others may roll back, and the kubelets must not be
    // upgraded.
    let mut hosts = running("1.29.4");
    let upgrade = plan(&cluster("1.30.3"), &hosts, &Difference::None);
    execute(&mut hosts, &upgrade, "kubernetes/node3/run");
    assert_eq!(refusals(&hosts), ["back", "", "", "jump"]);
    hosts.remove(&"node3".into());
    assert_eq!(refusal("1.30.3", &hosts).as_deref(), Some("absent"));
}

#[test]
fn a_kubernetes_upgrade_is_refused_if_etcd_is_too_old() {
    let mut hosts = running("1.30.3");
    let query = FactQuery::command_output(vec!["etcd".into(), "--version".into()]).key();
    for (etcd, refused) in [("3.4.23", Some("kubernetes-etcd-old")), ("3.5.16", None)] {
        hosts
            .get_mut(&"node2".into())
            .unwrap()
            .answers
            .insert(query.clone(), Fact::Printed(Ok(format!("etcd Version: {etcd}\nGit SHA: 1\n"))));
        assert_eq!((refusal("1.31.4", &hosts).as_deref(), refusal("1.30.3", &hosts)), (refused, None));
    }
}

#[test]
fn containerd_and_the_kubelet_must_share_a_cri_version() {
    let needs = |version: &str, installed: Option<&str>, available: &str| {
        let (cluster, mut facts) = (cluster(version), Facts::default());
        let output = installed.map(|installed| {
            Fact::Printed(Ok(format!("containerd github.com/containerd/containerd {installed} 0f\n")))
        });
        let query = FactQuery::command_output(vec!["containerd".into(), "--version".into()]);
        facts.answers.extend(output.map(|fact| (query.key(), fact)));
        let available = Fact::Packages([("containerd".to_owned(), available.to_owned())].into());
        facts.answers.insert(FactQuery::Offered(vec!["containerd".into()]).key(), available);
        let host_facts = HostFacts { cluster: &cluster, host: &cluster.hosts[4], facts: &facts };
        components::by_id("containerd")
            .unwrap()
            .preflight()
            .host_findings(host_facts)
            .iter()
            .map(|it| it.note.args["needs"].clone())
            .collect::<String>()
    };
    assert_eq!(needs("1.20.3", Some("1.6.20~ds1"), "2.1.4"), "");
    assert_eq!([needs("1.22.1", Some("v2.0.0"), "1.7.1"), needs("1.20.3", None, "2.1.4-0ubuntu1")], ["< 2.0"; 2]);
    assert_eq!([needs("1.26.0", None, "1.4.13~ds1"), needs("1.25.9", None, "1.4.13~ds1")], ["≥ 1.6", ""]);
    assert_eq!(needs("1.23.0", Some("v2.0.0"), "2.0.0"), "");
}
