//! The input for each platform's installer, and the reasons to refuse a handover.

use crate::installers;

use std::collections::BTreeMap;

use components::{Handover, Site};
use secret::Secret;
use serde_json::{Value, json};
use wire::{Facts, Interface};

/// Contains characters that YAML or a shell would interpret.
const PASSWORD: &str = "a\"b\\c #d: 'e' $f 密";

fn example(name: &str, changes: &[(&str, &str)]) -> String {
    let text = std::fs::read_to_string(format!("{}/../../examples/{name}.yaml", env!("CARGO_MANIFEST_DIR"))).unwrap();
    changes.iter().fold(text, |text, (from, to)| {
        assert!(text.contains(from), "{from}");
        text.replace(from, to)
    })
}

fn prepare(name: &str, changes: &[(&str, &str)]) -> Result<Handover, Vec<String>> {
    let cluster = model::parse(&example(name, changes)).unwrap();
    let logins =
        cluster.database.iter().flat_map(|d| d.logins()).map(|(user, _)| user).chain(components::secrets(&cluster));
    let names = logins.map(str::to_owned).chain(cluster.service_secrets().map(|(name, _)| name));
    let passwords = names.map(|name| (name, Secret::new(PASSWORD.to_owned()))).collect();
    let facts = |host: &model::Host| {
        let interfaces = vec![Interface { name: "eth0".to_owned(), addresses: vec![(host.address, 24)] }];
        (host.name.clone(), Facts { interfaces, ..Facts::default() })
    };
    let facts: BTreeMap<_, _> = cluster.hosts.iter().map(facts).collect();
    let handover =
        components::handover(Site { cluster: &cluster, passwords: &passwords, facts: &facts }, "cluster.yaml");
    let handover = handover.map_err(|notes| notes.iter().map(ToString::to_string).collect::<Vec<_>>())?;
    assert!(handover.steps.iter().all(|step| !step.to_string().contains('密')), "steps are printed");
    for (file, text) in &handover.files {
        assert_eq!(installers::schema_violations(file, text.expose()), [""; 0], "{file} of {name}");
    }
    Ok(handover)
}

fn yaml(handover: &Handover, file: &str) -> Value {
    serde_saphyr::from_str(handover.files.iter().find(|(name, _)| *name == file).unwrap().1.expose()).unwrap()
}

fn commands(handover: &Handover) -> String {
    handover.steps.iter().filter_map(|step| step.args.get("lines")).map(|lines| format!("{lines}\n")).collect()
}

#[test]
fn the_ocboot_config_has_all_nodes_and_the_api_and_database_vips() {
    let workers = "    - { name: node6, address: 10.88.0.16, roles: [compute] }\n\n  endpoints:";
    let config = yaml(&prepare("cloudpods-5", &[("\n  endpoints:", workers)]).unwrap(), "config.yml");
    let node = |n: u8| json!({ "hostname": format!("10.88.0.{n}"), "user": "root", "port": 22, "host_networks": format!("eth0/br0/10.88.0.{n}") });
    let expected = json!({
        "primary_master_node": {
            "hostname": "10.88.0.11", "node_ip": "10.88.0.11", "user": "root", "port": 22, "host_networks": "eth0/br0/10.88.0.11",
            "onecloud_version": "v3.11.9", "controlplane_host": "10.88.0.100", "controlplane_port": "6443",
            "high_availability": true, "enable_minio": true, "as_host": true, "as_host_on_vm": true,
            "db_host": "10.88.0.101", "db_port": "3306", "db_user": "quorate-installer", "db_password": PASSWORD,
        },
        "master_nodes": {
            "controlplane_host": "10.88.0.100", "controlplane_port": "6443", "high_availability": true,
            "as_controller": true, "as_host": true, "as_host_on_vm": true, "hosts": [node(12), node(13)],
        },
        "worker_nodes": { "controlplane_host": "10.88.0.100", "controlplane_port": "6443", "as_host": true, "as_host_on_vm": true, "hosts": [node(16)] },
    });
    assert_eq!(config, expected);
    let single = prepare("cloudpods-4", &[(" by: platform", " portsBy: platform")]).unwrap();
    let output: Vec<_> = single.steps.iter().map(|step| step.code.as_str()).collect();
    assert_eq!(
        output[..4],
        ["handover-password", "handover-cloudpods-virtual", "handover-cloudpods", "handover-cloudpods-name"]
    );
    let single = yaml(&single, "config.yml");
    let primary = &single["primary_master_node"];
    assert_eq!((&primary["db_host"], &primary["high_availability"]), (&json!("10.88.0.14"), &json!(false)));
}

#[test]
fn quorate_and_the_platform_never_share_a_vrrp_router_id() {
    // 10880100 % 255 is 15, which is also the last octet of the database's address.
    let text = example("cloudpods-5", &[("10.88.0.101", "10.88.0.15"), ("address: 10.88.0.15", "address: 10.88.0.25")]);
    let vrids: Vec<_> = model::parse(&text).unwrap().vips().map(|(_, vip)| vip.vrid).collect();
    assert_eq!(vrids, [15, 16]);
    let named = model::parse(&text.replace("vip: 10.88.0.15,", "vip: 10.88.0.15, vrid: 15,")).unwrap_err();
    assert_eq!(named.0[0].code, "duplicate-vrid");
}

#[test]
fn rke_and_helm_configs_list_the_hosts_and_external_services() {
    let handover = prepare("rainbond-5.17-external", &[]).unwrap();
    let (rke, values) = (yaml(&handover, "cluster.yml"), yaml(&handover, "values.yaml"));
    let first = json!({ "address": "10.88.0.11", "hostname_override": "node1", "user": "root", "port": "22", "role": ["controlplane", "etcd", "worker"] });
    assert_eq!((&rke["nodes"][0], &rke["ingress"]["provider"]), (&first, &json!("none")));
    let cluster = &values["Cluster"];
    assert_eq!(cluster["etcd"]["endpoints"], json!(["10.88.0.11:2379", "10.88.0.12:2379", "10.88.0.13:2379"]));
    let console = json!({ "enable": true, "host": "mysql.example.com", "port": 3306, "name": "console", "username": "rainbond", "password": PASSWORD });
    assert_eq!((&cluster["uiDatabase"], &cluster["regionDatabase"]["name"]), (&console, &json!("region")));
    assert_eq!(
        (&cluster["gatewayIngressIPs"], &cluster["imageHub"]["domain"]),
        (&json!("10.88.0.200"), &json!("registry.example.com"))
    );
    assert_eq!(cluster["nodesForGateway"].as_array().map(Vec::len), Some(3));
    insta::assert_snapshot!(commands(&handover));
}

#[test]
fn rainbond_5_on_managed_kubernetes_needs_only_helm() {
    let with_class = prepare("rainbond-5.17-kubernetes", &[]).unwrap();
    assert_eq!(yaml(&with_class, "values.yaml")["Cluster"]["RWX"]["config"]["storageClassName"], "shared");
    assert!(!commands(&with_class).contains("nfs"));
    let by_nfs = [(", storageClass: shared", ""), ("  storage:\n", "  storage:\n    export: { vip: 10.88.0.106 }\n")];
    let handover = prepare("rainbond-5.17-kubernetes", &by_nfs).unwrap();
    assert_eq!(handover.files.iter().map(|(name, _)| *name).collect::<Vec<_>>(), ["values.yaml"]);
    let values = yaml(&handover, "values.yaml");
    let members = ["10.88.0.11:2479", "10.88.0.12:2479", "10.88.0.13:2479"];
    assert_eq!(
        values["Cluster"]["etcd"],
        json!({ "enable": true, "secretName": "rbd-etcd-secret", "endpoints": members })
    );
    assert_eq!(values["operator"]["env"], json!([{ "name": "CONTAINER_RUNTIME", "value": "containerd" }]));
    insta::assert_snapshot!(commands(&handover));
}

#[test]
fn cloudpods_chart_values_have_the_database_and_the_public_endpoint() {
    let with = |changes: &[(&str, &str)]| {
        let handover = prepare("cloudpods-kubernetes", changes).unwrap();
        (yaml(&handover, "cloudpods-values.yaml"), commands(&handover))
    };
    let (values, lines) = with(&[]);
    let mysql = json!({
        "host": "10.88.0.101", "port": 3306, "user": "quorate-installer", "password": PASSWORD, "statefulset": { "enabled": false },
    });
    let cluster =
        json!({ "version": "v3.11.9", "productVersion": "CMP", "publicEndpoint": "10.88.0.100", "mysql": mysql });
    assert_eq!(values["cluster"], cluster);
    assert_eq!([&values["localPathCSI"]["enabled"], &values["ingress"]["enabled"]], [true, false]);
    assert_eq!(values["operator"]["syncUser"], false);
    insta::assert_snapshot!(lines);

    assert!(!with(&[("13, roles: [control, compute,", "13, roles: [control,")]).1.contains("label node"));

    let (values, lines) = with(&[("vip: 10.88.0.100", "external: { address: lb.example.com }")]);
    assert!(values["ingress"]["enabled"] == true && !lines.contains("--external-ip"), "{lines}");
    assert_eq!(prepare("cloudpods-kubernetes", &[("3.11.9", "3.11")]).unwrap_err(), ["handover-cloudpods-version"]);
}

fn codes(handover: &Handover) -> Vec<&str> {
    handover.steps.iter().map(|step| step.code.as_str()).collect()
}

/// The commands, followed by the files.
fn commands_and_files(handover: &Handover) -> String {
    let files: Vec<_> = handover.files.iter().map(|(name, text)| format!("\n== {name}\n{}", text.expose())).collect();
    commands(handover) + &files.concat()
}

#[test]
fn rainbond_6_gets_shared_volumes_and_two_consoles() {
    let handover = prepare("rainbond-6", &[]).unwrap();
    let values = yaml(&handover, "rainbond-values.yaml");
    assert_eq!(values["operator"]["env"][1], json!({ "name": "STORAGE_CLASS_NAME", "value": "shared" }));
    assert_eq!(
        [&values["Cluster"]["replicas"], &values["Cluster"]["uiDatabase"]["password"]],
        [&json!(2), &json!(PASSWORD)]
    );
    assert!(!components::wants_etcd_secret(&model::parse(&example("rainbond-6", &[])).unwrap()));
    insta::assert_snapshot!(commands_and_files(&handover));
}

#[test]
fn only_rainbond_5_gets_a_warning_about_mariadb() {
    let warns = |name| {
        let handover = prepare(name, &[("install: {}", "")]).unwrap();
        handover.steps.iter().any(|step| step.code == "handover-rainbond-mariadb")
    };
    assert_eq!(["install/rainbond-5.17", "install/rainbond-6"].map(warns), [true, false]);
}

#[test]
fn rainbond_6_reports_why_its_console_or_volumes_are_not_redundant() {
    type Case<'a> = (&'a [(&'a str, &'a str)], Option<&'a str>, &'a str);
    let no_class = (", storageClass: shared", "");
    let export = ("  storage:\n", "  storage:\n    export: { vip: 10.88.0.106 }\n");
    let cases: [Case<'_>; 4] = [
        (&[no_class, export], Some("nfs-client"), "handover-rainbond6-console"),
        (&[no_class], None, "handover-rainbond6-console-storage"),
        (&[("6.9.3", "6.8.1")], Some("shared"), "handover-rainbond-one-console"),
        (&[("6.9.3", "6.3.4")], None, "handover-rainbond-one-console"),
    ];
    for (changes, class, console) in cases {
        let handover = prepare("rainbond-6", changes).unwrap();
        let (values, codes) = (yaml(&handover, "rainbond-values.yaml"), codes(&handover));
        assert_eq!(values["operator"]["env"][1]["value"].as_str(), class, "{changes:?}");
        assert_eq!(codes.contains(&"handover-rainbond6-local"), class.is_none(), "{changes:?}");
        assert_eq!(codes.last(), Some(&console), "{changes:?}");
    }
    let built_in = ("capability: artifacts", "capability: control");
    let mirror = ("storageClass:", "registryMirrors: { goodrain.me: 'http://goodrain.me' }, storageClass:");
    let needs_mirror =
        |changes: &[_]| codes(&prepare("rainbond-6", changes).unwrap()).contains(&"handover-rainbond6-mirror");
    assert_eq!([needs_mirror(&[]), needs_mirror(&[built_in]), needs_mirror(&[built_in, mirror])], [false, true, false]);
    let handover = prepare("rainbond-6", &[built_in]).unwrap();
    assert_eq!(yaml(&handover, "rainbond-registry-volume.yaml")["spec"]["accessModes"], json!(["ReadWriteMany"]));
    assert_eq!(yaml(&handover, "rainbond-values.yaml")["Cluster"]["nodesForGateway"][0]["internalIP"], "10.88.0.100");
}

#[test]
fn rainbond_6_is_refused_without_kubernetes_or_with_an_etcd_port_conflict() {
    assert_eq!(
        prepare("rainbond-5.17-external", &[("version: 5.17", "version: 6.9")]).unwrap_err(),
        ["handover-needs-kubernetes"]
    );
    assert_eq!(
        prepare("rainbond-6", &[("  storage:\n", "  etcd: { clientPort: 12379 }\n  storage:\n")]).unwrap_err(),
        ["platform-ports-etcd ports=12379"]
    );
}

#[test]
fn rancher_2_is_served_at_the_virtual_ip_without_an_ingress_controller() {
    let handover = prepare("rancher-2", &[]).unwrap();
    let expected = json!({
        "hostname": "rancher.example.com", "bootstrapPassword": PASSWORD, "replicas": 3, "antiAffinity": "required",
        "tls": "external", "privateCA": true, "ingress": { "enabled": false },
    });
    let mut values = yaml(&handover, "rancher-values.yaml");
    let [webhook, fleet] = ["webhook", "fleet"].map(|key| values.as_object_mut().unwrap().remove(key).unwrap());
    assert_eq!([&webhook["replicaCount"], &fleet["controller"]["replicas"]], [3, 2]);
    assert_eq!(values, expected);
    assert_eq!(yaml(&handover, "rancher-service.yaml")["spec"]["externalIPs"], json!(["10.88.0.100"]));
    insta::assert_snapshot!(commands_and_files(&handover));
}

#[test]
fn rancher_2_uses_an_external_load_balancer_registry_and_proxy() {
    let balancer = ("vip: 10.88.0.100, names: [rancher.example.com]", "external: { address: lb.example.com }");
    let registry =
        "  services: [{ name: hub, external: { address: hub.example.com }, capability: artifacts }]\n  endpoints:";
    let proxy = ("kind: rancher,", "kind: rancher, proxy: 'http://proxy.example.com:3128',");
    let with =
        |version| prepare("rancher-2", &[balancer, ("  endpoints:", registry), proxy, ("2.15.0", version)]).unwrap();
    let handover = with("2.15");
    let values = yaml(&handover, "rancher-values.yaml");
    assert_eq!([&values["hostname"], &values["systemDefaultRegistry"]], ["lb.example.com", "hub.example.com"]);
    assert_eq!([&values["useBundledSystemChart"], &values["rancherImage"]], [&json!(true), &Value::Null]);
    assert!(values["noProxy"].as_str().unwrap().contains("10.96.0.0/16"), "{values}");
    let addresses = json!(["10.88.0.11", "10.88.0.12", "10.88.0.13"]);
    assert_eq!(yaml(&handover, "rancher-service.yaml")["spec"]["externalIPs"], addresses);
    assert!(codes(&handover).contains(&"handover-rancher2-forward") && commands(&handover).contains("'~2.15.0'"));
    assert_eq!(yaml(&with("2.12.2"), "rancher-values.yaml")["rancherImage"], "hub.example.com/rancher/rancher");
}

#[test]
fn the_ocboot_tag_depends_on_the_cloudpods_version() {
    for (version, line) in [("3.10.15", "plain"), ("3.11.7", "plain"), ("3.11.9", "master"), ("4.0.3", "master")] {
        let handover = prepare("cloudpods-3", &[("3.11.9", version)]).unwrap();
        let step = handover.steps.iter().find(|step| step.code == "handover-cloudpods").unwrap();
        assert_eq!([&step.args["line"], &step.args["version"]], [line, &format!("v{version}")]);
    }
}

#[test]
fn cloudpods_console_is_replicated_through_its_operator() {
    insta::assert_snapshot!(commands(&prepare("cloudpods-3", &[("3.11.9", "4.0.3")]).unwrap()));
    let two = ("13, roles: [control, compute,", "13, roles: [control,");
    let lines = commands(&prepare("cloudpods-kubernetes", &[("3.11.9", "4.0.3"), two]).unwrap());
    assert!(lines.contains("preferredDuring") && !lines.contains("requiredDuring"), "updates would block: {lines}");
}

#[test]
fn grctl_adds_management_nodes_before_compute_nodes() {
    let nas = ("glusterfs: { replicas: 2 }", "external: { address: nas.example.com }");
    let shared = [nas, ("compute, storage", "compute")];
    let own = ("etcd: { by: platform }", "");
    let refused = prepare("rainbond-5.1-shared", &[own]).unwrap_err();
    assert_eq!(refused, ["handover-rainbond-etcd hosts=manage1, manage2, manage3"]);
    let dedicated_etcd =
        ("\n  endpoints:", "    - { name: etcd1, address: 10.88.0.16, roles: [etcd] }\n\n  endpoints:");
    let handover = prepare("rainbond-5.1-shared", &[shared[0], shared[1], own, dedicated_etcd]).unwrap();
    assert_eq!(prepare("rainbond-5.1-shared", &shared).unwrap(), handover);
    assert_eq!(handover.files[0].1.expose(), PASSWORD);
    let refused = prepare("rainbond-5.1-shared", &[shared[0], shared[1], ("user: root", "user: ops")]);
    assert_eq!(refused.unwrap_err(), ["handover-grctl-login host=manage1"]);
    insta::assert_snapshot!(commands(&handover));
}

#[test]
fn rancher_gets_its_database_by_name_and_its_password_from_a_file() {
    let handover = prepare("rancher-1.6", &[]).unwrap();
    assert!(handover.files[0].1.expose().contains("\nCATTLE_GLOBAL_POOL_TESTONBORROW=true\n"));
    assert!(handover.files[0].1.expose().ends_with(&format!("CATTLE_DB_CATTLE_PASSWORD={PASSWORD}\n")));
    insta::assert_snapshot!(commands(&handover));
}

#[test]
fn an_invalid_handover_is_refused_with_all_reasons() {
    let refused = |name, change| prepare(name, &[change]).unwrap_err();
    assert_eq!(
        refused("cloudpods-3", (" by: platform,", "")),
        [
            "platform-ports-etcd ports=2379, 2380",
            "platform-ports-gateway ports=80, 443, 6443",
            "handover-cloudpods-endpoint endpoint=platform"
        ]
    );
    assert_eq!(refused("cloudpods-5", ("13, roles: [control, ", "13, roles: [etcd, ")), ["handover-cloudpods-two"]);
    assert_eq!(refused("cloudpods-3", ("3.11.9", "3.11")), ["handover-cloudpods-version"]);
    assert_eq!(refused("cloudpods-3", ("3.11.9", "3.3.1")), ["handover-cloudpods-version"]);
    assert_eq!(refused("cloudpods-3", ("10.88.0.100", "10.88.0.85")), ["handover-cloudpods-vrid vip=10.88.0.85"]);
    assert_eq!(
        refused("rancher-1.6", ("kind: rancher", "kind: rancher, version: 1.6.10")),
        ["handover-rancher-version oldest=1.6.11"]
    );
    assert_eq!(
        refused("rainbond-5.17-external", ("{ name: console }, ", "")),
        ["handover-needs-schema schema=console"]
    );
    assert_eq!(refused("rainbond-5.17", ("5.17 }", "5.17.1 }")), ["handover-needs-database"]);
}

#[test]
fn no_example_has_a_port_conflict_with_its_platform() {
    for name in [
        "cloudpods-3",
        "cloudpods-4",
        "cloudpods-5",
        "rainbond-5.1-shared",
        "rainbond-5.1-split",
        "rainbond-5.17",
        "rainbond-5.17-external",
        "rainbond-6",
        "rancher-1.6",
        "rancher-2",
    ] {
        let refusals = prepare(name, &[]).err().unwrap_or_default();
        assert!(refusals.iter().all(|refusal| !refusal.starts_with("platform-ports")), "{name}: {refusals:?}");
    }
}

#[test]
fn dce_primary_and_standby_configs_differ_only_in_the_bootstrap_address() {
    let special_path = ("/home/offline", "\"/home/离线 'v1' #2\"");
    let handover =
        prepare("dce-5", &[special_path, ("vip: 10.88.0.102,", "vip: 10.88.0.102, ports: [5443, 8082, 9002],")])
            .unwrap();
    let (primary, mut standby) = (yaml(&handover, "clusterConfig.yaml"), yaml(&handover, "clusterConfig-standby.yaml"));
    let node = |n: u8| json!({ "nodeName": format!("node{n}"), "ip": format!("10.88.0.1{n}"), "ansibleUser": "root", "ansibleSSHPort": "22" });
    let expected = json!({
        "clusterName": "dce", "bootstrapNode": "bootstrap.example.com",
        "tinderKind": { "registryPort": 5443, "chartmuseumPort": 8082, "minioServerPort": 9002, "minioConsolePort": 9003 },
        "loadBalancer": { "type": "metallb", "istioGatewayVip": "10.88.0.100/32", "insightVip": "10.88.0.101/32" },
        "privateKeyPath": "/root/.ssh/id_rsa", "masterNodes": [node(1), node(2), node(3)], "fullPackagePath": "/home/离线 'v1' #2",
        "osRepos": { "type": "builtin", "isoPath": "/home/system.iso", "osPackagePath": "/home/os-pkgs.tar.gz" },
        "imagesAndCharts": { "type": "builtin", "additionalSSLSubjectAltName": "10.88.0.14" },
        "binaries": { "type": "builtin" }, "kubeanConfig": "etcd_deployment_type: kubeadm",
    });
    assert_eq!((&primary["apiVersion"], &primary["spec"]), (&json!("provision.daocloud.io/v1alpha3"), &expected));
    let mut swap = |pointer: &str, value: &str| {
        standby.pointer_mut(pointer).map(|previous| std::mem::replace(previous, json!(value)))
    };
    assert_eq!(swap("/spec/bootstrapNode", "bootstrap.example.com"), Some(json!("10.88.0.11")));
    assert_eq!(
        swap("/spec/imagesAndCharts/additionalSSLSubjectAltName", "10.88.0.14"),
        Some(json!("bootstrap.example.com"))
    );
    assert_eq!(standby, primary, "nothing else differs");
    insta::assert_snapshot!(commands(&handover));
}

#[test]
fn dce_accepts_one_bootstrap_host_with_dns_and_refuses_invalid_layouts() {
    let dns = ("vip: 10.88.0.102, names: [bootstrap.example.com]", "dns: { name: seed.example.com }");
    let alone = [dns, ("compute, bootstrap", "compute"), ("    - { name: insight", "    # { name: insight")];
    let handover = prepare("dce-5", &alone).unwrap();
    let output: Vec<_> = handover.steps.iter().map(|step| step.code.as_str()).collect();
    assert_eq!((handover.files.len(), output), (1, vec!["handover-dce-dns", "handover-dce", "handover-dce-upgrade"]));
    let spec = &yaml(&handover, "clusterConfig.yaml")["spec"];
    assert_eq!(
        (&spec["bootstrapNode"], &spec["loadBalancer"]),
        (&json!("seed.example.com"), &json!({ "type": "NodePort" }))
    );
    for (change, why) in [
        (("roles: [bootstrap]", "roles: [compute, bootstrap]"), "handover-dce-primary host=node4"),
        (("12, roles: [control, compute", "12, roles: [control, compute, bootstrap"), "handover-dce-hosts"),
        (("address: 10.88.0.101", "address: insight.example.com"), "handover-dce-metallb"),
    ] {
        assert_eq!(prepare("dce-5", &[change]).unwrap_err(), [why]);
    }
}

#[test]
fn pod_and_service_ranges_avoid_the_host_networks() {
    let ocboot = yaml(&prepare("cloudpods-3", &[("10.88.", "10.100.")]).unwrap(), "config.yml");
    let primary = &ocboot["primary_master_node"];
    assert_eq!([&primary["pod_network_cidr"], &primary["service_cidr"]], ["10.240.0.0/16", "10.241.0.0/16"]);
    let [with_database, without] = [0, 1].map(|n| &ocboot["master_nodes"]["hosts"][n]["enable_hugepage"]);
    assert_eq!([&primary["enable_hugepage"], with_database, without], [&json!(false), &json!(false), &Value::Null]);
    let wide = ("10.88.0.0/24", "10.0.0.0/8");
    let rke = &yaml(&prepare("rainbond-5.17-external", &[wide]).unwrap(), "cluster.yml")["services"];
    let ranges = json!({ "cluster_cidr": "172.24.0.0/16", "service_cluster_ip_range": "172.25.0.0/16" });
    assert_eq!((&rke["kube-controller"], &rke["kubelet"]["cluster_dns_server"]), (&ranges, &json!("172.25.0.10")));
    let dce = yaml(&prepare("dce-5", &[("10.88.", "10.233.")]).unwrap(), "clusterConfig.yaml");
    assert_eq!(dce["spec"]["network"]["clusterCIDR"], "10.240.0.0/16");
}

#[test]
fn rainbond_gets_the_external_nfs_export_with_its_mount_options() {
    let export = ("nas.example.com }", "nas.example.com, export: /rbd, version: 4.1, options: [noresvport] }");
    let output = commands(&prepare("rainbond-5.17-external", &[export]).unwrap());
    assert!(output.contains("nfs.path=/rbd --set 'nfs.mountOptions={vers=4.1,noatime,noresvport}'"), "{output}");
}

#[test]
fn rainbond_is_given_the_single_nfs_server() {
    let changes = [("external: { address: nas.example.com }", "nfs: {}"), ("13, roles: [", "13, roles: [storage, ")];
    let output = commands(&prepare("rainbond-5.17-external", &changes).unwrap());
    assert!(
        output.contains("nfs.server=10.88.0.13 --set-literal nfs.path=/ --set 'nfs.mountOptions={vers=4.1,"),
        "{output}"
    );
}

#[test]
fn rainbond_uses_the_nfs_export_of_the_cluster() {
    let own = ("external: { address: nas.example.com }", "glusterfs: {}\n    export: { vip: 10.88.0.106 }");
    let output =
        commands(&prepare("rainbond-5.17-external", &[own, ("roles: [control", "roles: [storage, control")]).unwrap());
    assert!(
        output.contains("nfs.server=10.88.0.106 --set-literal nfs.path=/ --set 'nfs.mountOptions={vers=4.1,"),
        "{output}"
    );
}

#[test]
fn rainbond_values_have_the_registry_credentials() {
    let account =
        ("capability: artifacts", "capability: artifacts, account: { user: robot$a, passwordFrom: { env: A } }");
    let handover = prepare("rainbond-5.17-external", &[account]).unwrap();
    let hub = &yaml(&handover, "values.yaml")["Cluster"]["imageHub"];
    assert_eq!((&hub["username"], &hub["password"]), (&json!("robot$a"), &json!(PASSWORD)));
    assert!(handover.steps.iter().all(|step| step.code != "handover-rainbond-registry"));
}

#[test]
fn grctl_does_not_mount_over_the_shared_storage() {
    let output = commands(&prepare("rainbond-5.1-shared", &[]).unwrap());
    assert!(output.contains("--storage-args 'quorate-mount /grdata none noauto 0 0'"), "{output}");
    let some = ("{ replicas: 2 }", "{ replicas: 2 }\n    mounts: [{ path: /grdata, roles: [control] }]");
    assert_eq!(
        prepare("rainbond-5.1-shared", &[some]).unwrap_err(),
        ["handover-grctl-mounts hosts=compute1, compute2"]
    );
}

#[test]
fn the_virtual_machine_handover_step_precedes_the_ocboot_step() {
    let steps: Vec<_> = prepare("cloudpods-3", &[]).unwrap().steps.into_iter().map(|step| step.code).collect();
    assert!(steps.join(" ").contains("handover-cloudpods-virtual handover-cloudpods "), "CP-8: {steps:?}");
}

/// Compares Quorate's resources with the paths that installers write, clear or need empty, and the addresses that they
/// hold.
#[test]
fn no_example_has_a_path_unit_or_vip_conflict_with_its_platform() {
    const KUBERNETES: [&str; 12] = [
        "/etc/kubernetes",
        "/var/lib/etcd",
        "/var/lib/kubelet",
        "/etc/cni",
        "/opt/cni",
        "/etc/docker",
        "/var/lib/docker",
        "/etc/containerd",
        "/etc/rancher",
        "/var/lib/rancher",
        "unit:kubelet.service",
        "unit:docker.service",
    ];
    let grctl = ["/opt/rainbond", "/etc/systemd/system/etcd.service", "unit:etcd.service", "unit:node.service"];
    for (name, own) in [
        ("cloudpods-3", &["/etc/yunion", "/opt/cloud", "/opt/yunion"][..]),
        ("cloudpods-4", &["/etc/yunion", "/opt/cloud", "/opt/yunion"]),
        ("cloudpods-5", &["/etc/yunion", "/opt/cloud", "/opt/yunion"]),
        ("rainbond-5.17-external", &["/opt/rainbond"]),
        ("rainbond-5.1-shared", &grctl),
        ("rainbond-5.1-split", &grctl),
        ("dce-5", &["/etc/ssl/etcd", "/etc/etcd.env"]),
    ] {
        prepare(name, &[]).unwrap();
        let cluster = model::parse(&example(name, &[])).unwrap();
        let held = cluster.vips().filter(|(endpoint, _)| endpoint.address_by == model::Owner::Platform);
        let held: Vec<_> = held
            .flat_map(|(_, vip)| [format!("{}/", vip.address), format!("virtual_router_id {}\n", vip.vrid)])
            .collect();
        for host in &cluster.hosts {
            let at = components::HostFacts { cluster: &cluster, host, facts: &Facts::default() };
            for resource in components::components_on_host(&cluster, host).flat_map(|component| component.desired(at)) {
                let key = resource.key();
                let path = key.split_once(":/").map_or(key.clone(), |(_, path)| format!("/{path}"));
                let platform_path = KUBERNETES
                    .iter()
                    .chain(own)
                    .find(|platform_path| std::path::Path::new(&path).starts_with(platform_path));
                assert_eq!(platform_path, None, "{name}: {key}");
                if let wire::Resource::File { content, .. } = &resource {
                    assert!(
                        !path.contains("keepalived") || !held.iter().any(|it| content.contains(it)),
                        "{name}: {content}"
                    );
                }
            }
        }
    }
}
