//! The Kubernetes keys of `platform`.

use crate::refused::findings;

const EXAMPLE: &str = include_str!("../fixtures/kubernetes-packages.yaml");

/// The findings with these additional keys, without their positions.
fn problems(text: &str, keys: &str) -> String {
    let found = findings(&text.replace("platform: { ", &format!("platform: {{ {keys}, ")));
    found.iter().filter_map(|finding| Some(finding.split_once(' ')?.1)).collect::<Vec<_>>().join("; ")
}

#[test]
fn invalid_kubernetes_urls_networks_and_timeouts_are_refused() {
    let valid =
        "programs: /srv/k8s/, imageRepository: '10.0.0.9:5000/k8s', networkPlugin: 'https://a.example.com/c.yaml'";
    assert_eq!(problems(EXAMPLE, valid), "");
    for (key, value) in [
        ("programs", "http://a.example.com"),
        ("programs", "https://user:word@a.example.com"),
        ("imageRepository", "mirror/k8s"),
        ("imageRepository", "a.example.com/k8s\""),
        ("networkPlugin", "calico"),
        ("proxy", "proxy.example.com:3128"),
        ("proxy", "http://proxy.example.com"),
        ("proxy", "http://me:hush@proxy.example.com:3128"),
        ("podNetwork", "10.244.0.1/16"),
        ("podNetwork", "10.244.0.0/24"),
        ("podNetwork", "127.0.0.0/8"),
        ("serviceNetwork", "fd00::/112"),
    ] {
        assert!(
            problems(EXAMPLE, &format!("{key}: '{value}'")).starts_with(&format!("kubernetes-value key={key}")),
            "{value}"
        );
    }
    assert_eq!(problems(EXAMPLE, "failoverSeconds: 60"), "");
    assert!(problems(EXAMPLE, "failoverSeconds: 59").contains("key=failoverSeconds"));
    let other = EXAMPLE.replace("kubernetes, version: 1.29.4", "dce").replace("names:", "ports: [6443], names:");
    assert_eq!(problems(&other, "drainSeconds: 9"), "kubernetes-key key=drainSeconds kind=dce takes=no");
    assert!(!problems(EXAMPLE, "proxy: 'http://me:hush@a.example.com:3128'").contains("hush"));
    assert!(problems(EXAMPLE, "noProxy: ['*.example.com', 10.0.0.0/8, 'a,b']").ends_with("key=noProxy value=a,b"));
}

#[test]
fn control_plane_settings_are_checked() {
    let valid = "apiServer: { args: { v: 2, profiling: true, authorization-mode: 'Node,RBAC,Webhook' }, mounts: [/etc/a] }, \
                 scheduler: { args: { bind-address: 0.0.0.0 }, files: { a.yaml: b } }, audit: { enabled: false }, \
                 oidc: { issuer: 'https://id.example.com/a', clientId: k, groupsPrefix: '' }";
    assert_eq!(problems(EXAMPLE, valid), "");
    for (flag, value, why) in [
        ("--v", "2", "name"),
        ("etcd_servers", "a", "name"),
        ("v", "a\\nb", "line"),
        ("etcd-servers-overrides", "a", "etcd"),
        ("encryption-provider-config", "/a", "encryption"),
        ("anonymous-auth", "false", "anonymous"),
        ("authorization-mode", "RBAC", "authorization"),
        ("bind-address", "127.0.0.1", "bind"),
        ("oidc-issuer-url", "a", "oidc"),
        ("tls-cert-file", "/a", "certificates"),
        ("audit-policy-file", "/a", "audit"),
        ("service-node-port-range", "1-65535", "ports"),
        ("admission-control-config-file", "/etc/kubernetes/files/kube-apiserver/a.yaml", "file"),
    ] {
        let found = problems(EXAMPLE, &format!("apiServer: {{ args: {{ '{flag}': \"{value}\" }} }}"));
        assert_eq!(found, format!("kubernetes-flag flag={flag} key=apiServer why={why}"));
    }
    let oidc = |keys: &str| format!("oidc: {{ issuer: 'https://id.example.com', clientId: k, {keys} }}");
    let policy = |version: &str, level: &str| {
        format!(
            "audit: {{ policy: '{{ apiVersion: audit.k8s.io/{version}, kind: Policy, rules: [{{ level: {level} }}] }}' }}"
        )
    };
    assert_eq!(problems(EXAMPLE, &policy("v1", "None")), "");
    for (keys, key) in [
        ("scheduler: { files: { ../a: b } }".to_owned(), "files"),
        ("scheduler: { mounts: [/etc] }".to_owned(), "mounts"),
        ("scheduler: { mounts: [/srv/../etc/kubernetes] }".to_owned(), "mounts"),
        ("audit: { policy: /etc/policy.yaml }".to_owned(), "policy"),
        ("oidc: { issuer: 'http://id.example.com', clientId: k }".to_owned(), "issuer"),
        (oidc("groupsPrefix: 'system:'"), "groupsPrefix"),
        (oidc("ca: hunter2"), "ca"),
        (oidc(r#"ca: "-----BEGIN CERTIFICATE-----\nMIIB\n""#), "ca"),
        (
            "oidc: { issuer: 'https://a.example.com/.well-known/openid-configuration', clientId: k }".to_owned(),
            "issuer",
        ),
        (policy("v1", "metadata"), "policy"),
        (policy("v1beta1", "Metadata"), "policy"),
    ] {
        assert!(problems(EXAMPLE, &keys).starts_with(&format!("kubernetes-value key={key} ")), "{keys}");
    }
    let both = oidc("groupsClaim: g") + ", apiServer: { args: { authentication-config: /a } }";
    assert!(problems(EXAMPLE, &both).ends_with("why=authentication"));
    let file = "scheduler: { args: { config: /etc/kubernetes/files/kube-scheduler/a }, files: { a: b } }";
    assert_eq!(problems(EXAMPLE, file), "");
    let mask = "controllerManager: { args: { node-cidr-mask-size: 25 } }";
    assert!(problems(EXAMPLE, mask).ends_with("why=bridge"));
    assert_eq!(problems(EXAMPLE, &format!("{mask}, networkPlugin: none")), "");
    assert!(problems(EXAMPLE, "apiServer: { args: { feature-gates: 'A=true，B=true' } }").starts_with("odd-character"));
}

#[test]
fn an_eviction_rate_of_one_is_refused() {
    for flag in ["node-eviction-rate", "secondary-node-eviction-rate"] {
        let with = |rate: &str| problems(EXAMPLE, &format!("controllerManager: {{ args: {{ {flag}: {rate} }} }}"));
        for rate in ["1", "1.0", "'+1'", "'10e-1'", "'1.00000001'", "'0x1p0'"] {
            assert_eq!(with(rate), format!("kubernetes-flag flag={flag} key=controllerManager why=eviction"), "{rate}");
        }
        for rate in ["0", "0.1", "1.01", "2"] {
            assert_eq!(with(rate), "", "{rate}");
        }
    }
}

#[test]
fn flags_labels_and_taints_in_other_tools_syntax_get_a_specific_hint() {
    assert_eq!(problems(EXAMPLE, "apiServer: { args: ['--v=2'] }"), "wrong-type expected=mapping meant=flags");
    assert_eq!(problems(EXAMPLE, "audit: false"), "wrong-type expected=mapping meant=audit");
    assert!(problems(EXAMPLE, "apiServer: { extraArgs: { v: 2 } }").ends_with("nearest=args"));
    for (keys, hint) in [("labels: [disk=ssd]", "meant=labels"), ("taints: [{ key: a }]", "meant=taints")] {
        let text = EXAMPLE.replacen("[compute]", &format!("[compute], {keys}"), 1);
        assert!(problems(&text, "drainSeconds: 9").ends_with(hint), "{keys}");
    }
}

#[test]
fn kubelet_settings_are_checked_by_name_version_and_type() {
    for (settings, expected) in [
        ("maxPods: 200, evictionHard: { memory.available: 5% }, featureGates: { Any: true }", ""),
        ("maxPod: 200", "kubelet-unknown name=maxPod nearest=maxPods"),
        ("systemReserved: { memroy: 1Gi }", "kubelet-unknown name=systemReserved.memroy nearest=memory"),
        ("serverTLSBootstrap: false", "kubelet-reserved name=serverTLSBootstrap"),
        ("singleProcessOOMKill: true", "kubelet-too-new name=singleProcessOOMKill since=1.32"),
        ("apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration", ""),
        ("shutdownGracePeriod: 1m30s, containerLogMaxSize: 100Mi, podPidsLimit: -1", ""),
        ("shutdownGracePeriod: 30", "kubelet-value format=duration name=shutdownGracePeriod value=30"),
        ("imageMinimumGCAge: 7d", "kubelet-value format=duration name=imageMinimumGCAge value=7d"),
        ("systemReserved: { memory: 1GB }", "kubelet-value format=quantity name=systemReserved value=1GB"),
        ("evictionHard: { memory.available: 5MB }", "kubelet-value format=threshold name=evictionHard value=5MB"),
        ("maxPods: -1", "kubelet-value format=unsigned name=maxPods value=-1"),
        ("maxPods: many", "wrong-type expected=number meant=none"),
    ] {
        assert_eq!(problems(EXAMPLE, &format!("kubelet: {{ {settings} }}")), expected);
    }
    let text = EXAMPLE.replace("platform: { ", "platform: { kubelet: { kubeReserved: { cpu: 1 } }, ");
    assert_eq!(model::parse(&text).unwrap().kubernetes.unwrap().kubelet["kubeReserved"]["cpu"], "1");
}

#[test]
fn node_labels_and_taints_are_checked() {
    for (keys, expected) in [
        ("[compute], labels: { example.com/disk: ssd, empty: '' }, taints: ['a=b:NoSchedule', 'a:NoExecute']", ""),
        ("[compute], labels: { disk: 'a b' }", "node-label label=disk=a b"),
        ("[compute], labels: { a/b/c: d }", "node-label label=a/b/c=d"),
        ("[compute], labels: { kubernetes.io/hostname: a }", "node-key-reserved key=kubernetes.io/hostname"),
        ("[compute], taints: ['a=b']", "node-taint taint=a=b"),
        ("[compute], taints: ['a=b:NoSchedule', 'a=c:NoSchedule']", "duplicate-key key=a"),
        ("[compute], taints: ['node.kubernetes.io/a:NoExecute']", "node-key-reserved key=node.kubernetes.io/a"),
    ] {
        assert_eq!(problems(&EXAMPLE.replacen("[compute]", keys, 1), "drainSeconds: 9"), expected);
    }
    let other = "  hosts:\n    - { name: other, address: 10.88.0.19, roles: [gateway], labels: { disk: ssd } }\n";
    assert_eq!(problems(&EXAMPLE.replace("  hosts:\n", other), "drainSeconds: 9"), "not-a-node host=other");
}

#[test]
fn rainbond_on_kubernetes_is_validated_and_gateways_and_builders_are_workers() {
    let text = include_str!("../../../../examples/rainbond-5.17-kubernetes.yaml");
    let more = "    - { name: in, address: 10.88.0.14, roles: [gateway] }\n    - { name: ci, address: 10.88.0.15, roles: [build] }\n";
    let cluster = model::parse(
        &text.replace("gateway, compute, build, ", "").replace("  hosts:\n", &format!("  hosts:\n{more}")),
    )
    .unwrap();
    assert_eq!(cluster.workers().iter().map(|host| host.name.as_str()).collect::<Vec<_>>(), ["in", "ci"]);
    assert_eq!((cluster.nodes().len(), cluster.kubernetes.unwrap().version().as_str()), (5, "v1.27.16"));
    for (from, to, expected) in [
        ("1.27.16", "1.27", "kubernetes-lacks why=version"),
        ("    - { name: control, vip: 10.88.0.102 }\n", "", "kubernetes-lacks why=endpoint"),
        ("0.102 }", "0.102, portsBy: platform }", "owner-not-here endpoint=control why=api"),
        ("rainbond, version: 5.17", "cloudpods, version: 3.8.9", "kubernetes-beneath kind=cloudpods"),
    ] {
        assert_eq!(problems(&text.replace(from, to), "drainSeconds: 9"), expected);
    }
    assert_eq!(problems(EXAMPLE, "kubernetes: 1.29.4"), "kubernetes-beneath kind=kubernetes");
}

#[test]
fn rainbond_6_and_rancher_2_require_kubernetes_and_compatible_settings() {
    let rainbond = include_str!("../../../../examples/rainbond-6.yaml");
    assert_eq!(model::parse(rainbond).unwrap().etcd.client_port, 2379, "its gateway listens on 12379");
    assert_eq!(problems(rainbond, "etcdProxy: true"), "kubernetes-lacks why=secret");
    assert_eq!(problems(&rainbond.replace("etcd: 3.6.14, ", ""), "etcd: shared"), "");
    let rancher = include_str!("../../../../examples/rancher-2.yaml");
    assert_eq!(problems(rancher, "drainSeconds: 9"), "", "it needs no database");
    let unversioned = problems(&rancher.replace("version: 2.15.0, ", ""), "drainSeconds: 9");
    assert!(unversioned.contains("kubernetes-beneath kind=rancher"), "{unversioned}");
    for text in [rainbond, rancher] {
        let found = problems(&text.replace("kubernetes: 1.36.4, ", ""), "drainSeconds: 9");
        assert_eq!(found.trim(), "platform-without-kubernetes");
    }
    let old = problems(&rancher.replace("2.15.0", "2.8.5"), "drainSeconds: 9");
    assert!(old.starts_with("platform-version") && !old.contains("kubernetes-beneath"), "{old}");
}

#[test]
fn an_unsupported_kubernetes_layout_is_refused_only_with_kubernetes_settings() {
    let dedicated_etcd = EXAMPLE.replace("13, roles: [control]", "13, roles: [etcd]");
    let two_networks = EXAMPLE
        .replace("10.88.0.15", "10.89.0.15")
        .replace("  networks:\n", "  networks:\n    - { name: b, cidr: 10.89.0.0/24 }\n");
    for (text, why) in [
        (EXAMPLE.replace("1.29.4", "1.29"), "version"),
        (EXAMPLE.replace("1.29.4", "1.19.16"), "version"),
        (EXAMPLE.replace("names:", "ports: [6443, 443], names:"), "endpoint"),
        (EXAMPLE.replace("names:", "ports: [10250], names:"), "endpoint"),
        (dedicated_etcd, "even"),
        (EXAMPLE.replace("10.88.", "10.96."), "overlap"),
        (two_networks, "apart"),
        (EXAMPLE.replace("0.0/24", "0.0/16").replace("10.88.0.15", "10.88.1.14"), "crowded"),
    ] {
        let cluster = model::parse(&text).unwrap();
        assert_eq!((cluster.kubernetes, cluster.kubernetes_lacks.as_deref()), (None, Some(why)));
        assert_eq!(problems(&text, "drainSeconds: 9"), format!("kubernetes-lacks why={why}"));
    }
}

#[test]
fn a_pod_subnet_derives_from_the_node_address() {
    let pods = |network: &str, node: [u8; 4]| {
        let cluster = model::parse(&EXAMPLE.replace("1.29.4", &format!("1.29.4, podNetwork: {network}"))).unwrap();
        cluster.kubernetes.unwrap().pod_subnet(node.into()).unwrap().to_string()
    };
    assert_eq!(pods("10.244.0.0/16", [10, 88, 3, 255]), "10.244.255.0/24");
    assert_eq!(pods("172.16.0.0/12", [10, 88, 3, 7]), "172.19.7.0/24");
    assert_eq!(pods("172.16.8.0/21", [10, 88, 0, 15]), "172.16.15.0/24");
}

#[test]
fn a_shared_etcd_needs_all_control_plane_nodes_and_no_platform_client() {
    let with_role = |hosts: usize| {
        EXAMPLE.replacen("[control]", "[control, etcd]", hosts).replacen("[compute]", "[compute, etcd]", 3 - hosts)
    };
    assert_eq!([EXAMPLE, &with_role(3)].map(|text| problems(text, "etcd: shared")), ["", ""]);
    assert_eq!(
        [problems(&with_role(2), "etcd: shared"), problems(&with_role(2), "etcd: own")],
        ["kubernetes-lacks why=members", ""]
    );
    let rainbond = include_str!("../../../../examples/rainbond-5.17-kubernetes.yaml");
    assert_eq!(problems(rainbond, "etcd: shared"), "kubernetes-lacks why=rights");
    assert_eq!(problems(EXAMPLE, "etcd: external"), "kubernetes-value key=etcd value=external");
}

#[test]
fn etcd_snapshots_need_one_destination_on_a_control_plane_node() {
    let on = |host: &str| {
        format!("backup: {{ to: {{ directory: {{ path: /mnt/b, host: {host} }} }}, keep: {{ daily: 2 }} }}")
    };
    assert_eq!(problems(EXAMPLE, &on("node2")), "");
    assert!(problems(EXAMPLE, &on("node2").replace("/mnt", "/var/lib/kubelet")).starts_with("backup-path "));
    assert!(problems(EXAMPLE, &on("node4")).starts_with("snapshots-host "));
    let database = "    - { name: database, host: node1 }\n  database: { single: {}, backup: { to: { directory: { path: /mnt/b } } } }\n  platform:";
    let both = EXAMPLE.replacen("[control]", "[control, database]", 1).replace("\n  platform:", database);
    assert_eq!(problems(&both, &on("node1")).trim(), "snapshots-twice");
}

#[test]
fn platform_keys_under_spec_are_reported_as_misplaced() {
    for (line, key) in [("etcd: shared", "etcd"), ("backup: { to: {} }", "backup")] {
        assert_eq!(problems(&format!("{EXAMPLE}  {line}\n"), "drainSeconds: 9"), format!("key-of-another key={key}"));
    }
}

#[test]
fn storage_class_mounts_etcd_proxy_and_registry_mirrors_are_checked() {
    let with = |mounts: &str| {
        format!("{}  storage: {{ glusterfs: {{}}, {mounts} }}\n", EXAMPLE.replace("[control]", "[control, storage]"))
    };
    assert_eq!(problems(&with(""), "storageClass: shared"), "");
    assert_eq!(problems(&with(""), "storageClass: My_Files"), "kubernetes-value key=storageClass value=My_Files");
    let different_paths = "mounts: [{ path: /a, roles: [control] }, { path: /b, roles: [compute] }]";
    for text in [
        EXAMPLE.to_owned(),
        with(different_paths),
        with("mounts: [{ path: /a, roles: [compute] }]"),
        with("mounts: [{ path: /home/a }]"),
    ] {
        assert_eq!(problems(&text, "storageClass: shared"), "kubernetes-lacks why=mount");
    }
    for keys in ["etcdProxy: true", "etcdProxy: grpc"] {
        assert_eq!(problems(EXAMPLE, keys), "kubernetes-lacks why=secret");
    }
    assert_eq!(problems(EXAMPLE, "etcdProxy: tcp"), "kubernetes-value key=etcdProxy value=tcp");
    for (registry, mirror) in
        [("docker.io", "hub.example.com"), ("../etc", "https://a.example"), ("a.io", "https://a.io/\"")]
    {
        let found = problems(EXAMPLE, &format!("registryMirrors: {{ {registry}: '{mirror}' }}"));
        assert!(found.starts_with("kubernetes-value key=registryMirrors"), "{found}");
    }
}
