//! Storage, platforms, services and other settings that enter the failure calculations.

use crate::refused::{BASE, DATABASE, case, findings};

#[test]
fn invalid_storage_backends_and_replica_counts_are_refused() {
    let with = |storage: &'static str| ("  database: {", storage);
    case(&[with("  storage: {}\n  database: {")], &["14:12 storage-kind-missing empty=none"]);
    case(
        &[with("  storage: { nfs: {}, external: { address: nas } }\n  database: {")],
        &["14:12 storage-kind-several kinds=nfs, external"],
    );
    case(&[with("  storage: { external: { address: 'a b' } }\n  database: {")], &["14:35 bad-server value=a b"]);
    case(&[with("  storage: { nfs: {} }\n  database: {")], &["14:19 nfs-count count=0"]);
    case(&[with("  storage: { glusterfs: {} }\n  database: {")], &["14:25 glusterfs-too-few count=0"]);
    let hosts = |n: usize| -> String {
        let host = |i| format!("    - {{ name: s{i}, address: 10.88.0.{}, roles: [storage] }}\n", i + 20);
        (0..n).map(host).collect::<String>() + "  endpoints:"
    };
    let (two, three, four) = (hosts(2), hosts(3), hosts(4));
    case(&[("  endpoints:", &two), with("  storage: { glusterfs: {} }\n  database: {")], &[]);
    case(&[("  endpoints:", &three), with("  storage: { glusterfs: {} }\n  database: {")], &[]);
    case(
        &[("  endpoints:", &four), with("  storage: { glusterfs: { replicas: 3 } }\n  database: {")],
        &["18:37 glusterfs-replicas count=4 replicas=3"],
    );
    case(
        &[("  endpoints:", &two), with("  storage: { glusterfs: { replicas: 1 } }\n  database: {")],
        &["16:37 out-of-range key=replicas max=9 min=2 value=1"],
    );
    case(
        &[with("  storage: { ceph: {} }\n  database: {")],
        &["14:14 unknown-key expected=glusterfs, nfs, external, mounts, backup, export key=ceph nearest=none"],
    );
}

#[test]
fn the_database_backup_host_needs_a_mount_for_file_backups() {
    let found = |backup: &str, export: &str| {
        let storage = format!("  storage: {{ external: {{ address: nas{export} }}, backup: true }}\n");
        let text = BASE.replace("  database: {", &format!("{storage}  database: {{{backup}"));
        findings(&text).iter().map(|finding| finding.split_once(' ').unwrap().1).collect::<Vec<_>>().join("; ")
    };
    let backup = " backup: { to: { directory: { path: /mnt/backup, host: node1 } } },";
    assert_eq!(found(backup, ", export: /"), "");
    assert_eq!(found(backup, ""), "backup-without-mount hosts=node1");
    assert_eq!(found("", ", export: /"), "files-backup-place other=none");
}

#[test]
fn shared_files_are_backed_up_without_a_database_backup() {
    let destination = |more: &str| format!("{{ to: {{ directory: {{ path: /mnt/backup{more} }} }} }}");
    let backup_hosts = |text: String| match model::parse(&text) {
        Ok(cluster) => cluster.files_backup_hosts().iter().map(ToString::to_string).collect::<Vec<_>>().join(" "),
        Err(_) => findings(&text).iter().map(|finding| finding.split_once(' ').unwrap().1).collect(),
    };
    let rainbond = |backup: &str| {
        let example = include_str!("../../../../examples/rainbond-5.1-shared.yaml");
        backup_hosts(
            example
                .replace("glusterfs: { replicas: 2 }", &format!("glusterfs: {{ replicas: 2 }}\n    backup: {backup}")),
        )
    };
    let keys = "accessKeyFrom: { env: A }, secretKeyFrom: { env: S }";
    let store = format!("{{ to: {{ s3: {{ endpoint: 'https://s3.example.com', bucket: files, {keys} }} }} }}");
    assert_eq!((rainbond(&destination("")), rainbond(&store)), ("manage3".into(), "manage1 manage2 manage3".into()));
    assert_eq!(["no", "'false'", "yes"].map(rainbond), ["", "", "files-backup-place other=none"]);
    assert!(rainbond("daily").starts_with("wrong-type expected=boolean"));
    assert!(rainbond(&destination(", host: compute1")).starts_with("snapshots-host "));
    assert!(rainbond(&destination(", hosst: manage1")).starts_with("unknown-key "));
    for files in ["/grdata", "/srv/glusterfs"] {
        assert_eq!(rainbond(&destination("").replace("/mnt", files)), format!("backup-path path={files}/backup"));
    }

    let kubernetes = |backup: &str| {
        let platform = format!("platform: {{ storageClass: shared, backup: {},", destination(", host: node2"));
        let text = model::preset(model::Preset::Kubernetes).replacen("platform: {", &platform, 1);
        backup_hosts(format!("{text}  storage: {{ external: {{ address: nas, export: / }}, backup: {backup} }}\n"))
    };
    assert_eq!([kubernetes("true"), kubernetes(&destination(""))], ["node2", "files-backup-place other=platform"]);
}

#[test]
fn singletons_and_nfs_exports_require_fencing_storage_and_an_unused_vip() {
    let two = "    - { name: s1, address: 10.88.0.21, roles: [storage] }\n    - { name: s2, address: 10.88.0.22, roles: [storage] }\n";
    let found = |storage: &str, service: &str| {
        let text = BASE.replace("  endpoints:", &format!("{two}  endpoints:"));
        let text = text.replace("cidr: 10.88.0.0/24 }", "cidr: 10.88.0.0/24 }, { name: far, cidr: 10.89.0.0/24 }");
        let text = text + &format!("  storage: {{ {storage} }}\n  services: [{service}]\n");
        findings(&text).iter().map(|finding| finding.split_once(' ').unwrap().1).collect::<Vec<_>>().join("; ")
    };
    let once = |keys: &str, run: &str| format!("{{ name: a, hosts: [s1, s2], {keys} run: {{ once: true, {run} }} }}");
    let (volume, command) = ("glusterfs: {}", "command: [/bin/a]");
    let docker = format!("runtime: docker, image: 'sha256:{}'", "0".repeat(64));
    for (storage, service, expected) in [
        (volume, once("vip: 10.88.0.105,", "command: [/bin/a, '{{ vip }}']"), ""),
        ("external: { address: nas, export: / }", once("", command), "not-once service=a why=storage"),
        ("glusterfs: { arbiters: [] }", once("", command), "not-once service=a why=split"),
        (volume, once("", &docker), "not-once service=a why=docker"),
        (volume, once("", "unit: a@b"), "not-once service=a why=instance"),
        (volume, once("needs: 2,", command), "not-once service=a why=needs"),
        (volume, once("", "command: [/bin/a], sparePort: 81"), "not-beside service=a why=once"),
        (volume, once("vip: 10.88.0.100,", command), "service-vip-taken other=platform vip=10.88.0.100"),
        (volume, once("vip: 10.88.0.21,", command), "vip-is-host host=s1 vip=10.88.0.21"),
        (volume, once("vip: 10.89.0.5,", command), "service-vip-elsewhere host=s1 vip=10.89.0.5"),
        (volume, once("vip: 10.88.0.105,", command).replace("true", "false"), "key-needs key=vip needed=run.once"),
    ] {
        assert_eq!(found(storage, &service), expected, "{service}");
    }
    for (export, expected) in [
        ("", ""),
        ("hosts: [s2], clients: [control, 10.1.0.0/16, 10.2.0.1]", ""),
        ("hosts: [s2, node1]", "service-without-mount host=node1 service=nfs-export"),
        ("clients: [computer]", "export-client nearest=compute value=computer"),
        ("clients: [0.0.0.0/0]", "export-client nearest=none value=0.0.0.0/0"),
        ("clients: [10.1.0.5/24]", "export-client nearest=10.1.0.0/24 value=10.1.0.5/24"),
        ("clients: [compute]", "export-no-clients"),
    ] {
        assert_eq!(found(&format!("{volume}, export: {{ vip: 10.88.0.106, {export} }}"), ""), expected, "{export}");
    }
    assert_eq!(
        found("nfs: {}, export: { vip: 10.88.0.106 }", "").split("; ").last(),
        Some("key-needs key=export needed=glusterfs")
    );
}

#[test]
fn invalid_nfs_server_paths_are_refused() {
    let host = "    - { name: s1, address: 10.88.0.21, roles: [storage] }\n  endpoints:";
    for (storage, expected) in [
        ("{ nfs: { directory: /data/, systemDisk: true }, mounts: [{ path: /mnt/files, roles: [control] }] }", ""),
        ("{ nfs: { directory: /var } }", "bad-value value=/var what=directory"),
        ("{ nfs: {}, mounts: [{ path: /srv }] }", "mount-in-server directory=/srv/nfs path=/srv"),
        ("{ nfs: { directory: /shared/data } }", "mount-in-server directory=/shared/data path=/shared"),
        (
            "{ nfs: {}, backup: { to: { directory: { host: node1, path: /srv/nfs/backup } } } }",
            "backup-path path=/srv/nfs/backup",
        ),
    ] {
        let found = findings(&(BASE.replace("  endpoints:", host) + &format!("  storage: {storage}\n")));
        let found: Vec<_> = found.iter().map(|finding| finding.split_once(' ').unwrap().1).collect();
        assert_eq!(found.join("; "), expected, "{storage}");
    }
}

#[test]
fn invalid_arbiters_bricks_mounts_and_nfs_options_are_refused() {
    let two = "    - { name: s1, address: 10.88.0.21, roles: [storage] }\n    - { name: s2, address: 10.88.0.22, roles: [storage] }\n";
    let found = |storage: &str| {
        let text = BASE.replace("  endpoints:", &format!("{two}  endpoints:")) + &format!("  storage: {storage}\n");
        findings(&text).iter().map(|finding| finding.split_once(' ').unwrap().1).collect::<Vec<_>>().join("; ")
    };
    let service =
        "{ glusterfs: {} }\n  services: [{ name: a, hosts: [s1, node2], run: { command: [/bin/a], storage: true } }]";
    for (storage, expected) in [
        ("{ glusterfs: { arbiters: [node2], directory: /data/, tls: false }, mounts: [{ path: /mnt/files }] }", ""),
        ("{ glusterfs: { arbiters: [node1, node2] } }", "arbiters-count count=2 pairs=1"),
        ("{ glusterfs: { arbiters: [s1] } }", "arbiter-host name=s1 nearest=none"),
        ("{ glusterfs: { directory: /var } }", "bad-value value=/var what=directory"),
        ("{ glusterfs: {}, mounts: [] }", "mount-nowhere"),
        ("{ glusterfs: {}, mounts: [{ path: /a, roles: [compute] }] }", "mount-nowhere"),
        ("{ glusterfs: {}, mounts: [{ path: /a, roles: [storage] }, { path: /b }] }", "mount-twice host=s1 other=/a"),
        ("{ glusterfs: {}, mounts: [{ path: /srv }] }", "mount-in-brick directory=/srv/glusterfs path=/srv"),
        ("{ glusterfs: {}, mounts: [{ path: '/a b' }] }", "bad-value value=/a b what=directory"),
        (
            "{ glusterfs: {}, mounts: [{ path: / }] }",
            "bad-value value=/ what=directory; mount-in-brick directory=/srv/glusterfs path=/",
        ),
        ("{ external: { address: nas }, mounts: [{ path: /a }] }", "key-needs key=mounts needed=export"),
        ("{ external: { address: nas, version: 3 } }", "key-needs key=version needed=export"),
        ("{ external: { address: nas, export: /卷1/数据/, version: 4.0 }, mounts: [{ path: /a }] }", ""),
        ("{ external: { address: nas, export: /, version: 3, options: [noresvport, port=2050] } }", ""),
        (
            "{ external: { address: nas, export: /, options: [vers=3, rsize=1M, timeo=0, port=1, port=2] } }",
            "bad-value value=vers=3 what=vers; bad-value value=rsize=1M what=option; bad-value value=timeo=0 what=option; bad-value value=port=2 what=option",
        ),
        ("{ external: { address: nas, export: 'nas:/data' } }", "bad-value value=nas:/data what=export"),
        (
            "{ external: { address: nas, export: /, options: [soft, 'rsize=1,nolock', port=x] } }",
            "bad-value value=soft what=option; bad-value value=rsize=1,nolock what=option; bad-value value=port=x what=option",
        ),
        (
            "{ external: { address: nas, export: /, version: 2 } }",
            "unknown-choice expected=3, 4, 4.0, 4.1, 4.2 key=version nearest=3 value=2",
        ),
        (service, "service-without-mount host=node2 service=a"),
    ] {
        assert_eq!(found(storage), expected, "{storage}");
    }
}

#[test]
fn platform_kind_version_and_prerequisites_are_checked() {
    let with = |platform: &'static str| ("  database: {", platform);
    case(&[with("  platform: { kind: cloudpods }\n  database: {")], &[]);
    case(
        &[with("  platform: { kind: cloudpod }\n  database: {")],
        &[
            "14:21 unknown-platform expected=cloudpods, rainbond, rancher, kubernetes, dce kind=cloudpod nearest=cloudpods",
        ],
    );
    case(&[with("  platform: cloudpods\n  database: {")], &["14:13 wrong-type expected=mapping meant=none"]);
    let platform = |platform: &str, expected: &[&str]| {
        case(&[("  database: {", &format!("  platform: {{ {platform} }}\n  database: {{"))], expected);
    };
    platform("kind: rainbond, version: 5.17", &[]);
    platform("kind: rancher, version: v1.6.30", &[]);
    platform("kind: rancher, version: 2.8", &["14:39 platform-version expected=1.6, 2.15 kind=rancher version=2.8"]);
    platform("kind: rancher, version: 2.10", &["14:21 platform-without-kubernetes"]);
    platform(
        "kind: rainbond, version: newest",
        &["14:40 platform-version expected=5.1, 5.17, 6.9 kind=rainbond version=newest"],
    );
    let none = (DATABASE, "{ name: other, dns: { name: db }, ports: [1] }");
    case(
        &[none, ("database: { galera: {} }", "platform: { kind: rainbond }")],
        &["14:21 platform-without-database kind=rainbond"],
    );
    case(&[none, ("database: { galera: {} }", "platform: { kind: kubernetes }")], &[]);
    let built_in = "platform: { kind: rainbond }\n  services: [{ name: mysql, hosts: [node2], capability: database }]";
    case(&[none, ("database: { galera: {} }", built_in)], &[]);
    // With several control hosts, Rainbond 5.1 must not have its database on only one of them (requirement R51-7).
    let old = built_in.replace("rainbond", "rainbond, version: 5.1");
    let alone = "14:21 platform-database-alone kind=rainbond version=5.1";
    case(&[none, ("database: { galera: {} }", &old)], &[alone]);
    case(&[none, ("database: { galera: {} }", &old.replace("[node2]", "[node2, node3]"))], &[]);
    let roles = BASE
        .replace("[control, gateway", "[etcd, gateway")
        .replace("database: {", "platform: { kind: rancher }\n  database: {");
    assert_eq!(findings(&roles), ["14:21 platform-without-control kind=rancher"]);
}

#[test]
fn service_placement_and_capability_are_checked() {
    let services = |entries: &str| format!("  services: [{entries}]\n  database: {{");
    let check = |entries: &str, expected: &[&str]| case(&[("  database: {", &services(entries))], expected);
    check("{ name: hub, hosts: [node1, node2], needs: 2, capability: artifacts }", &[]);
    check("{ name: hub, external: { address: hub.example.com }, capability: artifacts }", &[]);
    check(
        "{ name: Hub, hosts: [nod1, node2, node2], needs: 4, capability: artefacts }",
        &[
            "14:22 bad-name name=Hub what=service",
            "14:35 unknown-host expected=node1, node2, node3 name=nod1 nearest=node1",
            "14:48 duplicate-service-host name=node2 service=Hub",
            "14:63 out-of-range key=needs max=3 min=1 value=4",
            "14:78 unknown-capability capability=artefacts expected=control, coordination, database, reads, ingress, artifacts, storage, export, workloads nearest=artifacts",
        ],
    );
    check("{ name: hub, capability: artifacts }", &["14:22 service-place-missing service=hub"]);
    check("{ name: hub, hosts: [], capability: artifacts }", &["14:34 service-place-missing service=hub"]);
    check(
        "{ name: hub, hosts: [node1], external: { address: x }, capability: artifacts }",
        &["14:22 service-place-several service=hub"],
    );
    check(
        "{ name: hub, external: { address: 'x y' }, needs: 1, capability: artifacts }",
        &["14:48 bad-server value=x y", "14:64 needs-without-hosts service=hub"],
    );
    check(
        "{ name: hub, hosts: [node1], capability: artifacts }, { name: hub, hosts: [node2], capability: storage }",
        &["14:76 duplicate-name line=14 name=hub what=service"],
    );
    check("{ name: hub, hosts: [node1] }", &["14:22 missing-key key=capability"]);
}

#[test]
fn invalid_mtbf_and_mttr_values_are_refused() {
    let host_keys = |value: &str| format!("0.12, availability: {value},");
    let check = |value: &str, expected: &[&str]| case(&[("0.12,", &host_keys(value))], expected);
    check("{ mtbfHours: 4380, mttrHours: 0.5 }", &[]);
    check(
        "{ mtbfHours: 0, mttrHours: -1 }",
        &["9:70 bad-hours key=mtbfHours value=0", "9:84 bad-hours key=mttrHours value=-1"],
    );
    check(
        "{ mtbfHours: .inf, mttrHours: .nan }",
        &["9:70 bad-hours key=mtbfHours value=inf", "9:87 bad-hours key=mttrHours value=NaN"],
    );
    check("{ mtbfHours: 4, mttrHours: 4 }", &["9:84 repair-too-long mtbf=4 mttr=4"]);
    check("{ mtbfHours: 4 }", &["9:59 missing-key key=mttrHours"]);
    check("{ mtbfHours: long, mttrHours: 4 }", &["9:70 wrong-type expected=number meant=none"]);
    let for_all = "  availability: { host: { mtbfHours: 1, mttrHours: 2 }, disk: {} }\n  database: {";
    case(
        &[("  database: {", for_all)],
        &["14:57 unknown-key expected=host, component, domain, cut, outside key=disk nearest=none"],
    );
    let for_all = "  availability: { outside: { mtbfHours: 1, mttrHours: 2 } }\n  database: {";
    case(&[("  database: {", for_all)], &["14:55 repair-too-long mtbf=1 mttr=2"]);
}

#[test]
fn time_servers_must_be_outside_the_cluster() {
    let file = |time: &str| format!("{BASE}  time: {time}\n");
    let servers = |time: &str| model::parse(&file(time)).unwrap().time.unwrap().servers;
    assert_eq!([servers("{}"), servers("\n    # servers: [a.example.com]")], [[""; 0]; 2]);
    assert_eq!(
        servers("{ servers: [NTP.example.com., 10.88.0.1, ntp.example.com] }"),
        ["ntp.example.com", "10.88.0.1"]
    );
    let refused = |server: &str| findings(&file(&format!("{{ servers: [{server}] }}"))).concat();
    for own in ["node2", "node2.demo", "10.88.0.12", "10.88.0.100", "localhost", "127.0.0.1"] {
        assert!(refused(own).ends_with(&format!(" time-server-inside server={own}")), "{own}");
    }
    for wrong in ["10.88.0.256", "10.88.0", "pool", "a.example.com iburst", "\"a.example.com\\nallow all\""] {
        assert!(refused(wrong).contains(" time-server server="), "{wrong}");
    }
}

#[test]
fn dce_needs_absolute_paths_and_three_ports() {
    let with = |kind: &str, iso: &str| {
        findings(&format!(
            "{BASE}  platform: {{ kind: {kind}, offline: {{ directory: /o, iso: {iso}, packages: /p }} }}\n"
        ))
    };
    assert_eq!(with("dce", "'/离线 包/a.iso'"), [""; 0]);
    for wrong in ["~/a.iso", r"D:\a.iso", r"/home\a.iso", "'http://a.example.com/a.iso'"] {
        assert!(with("dce", wrong)[0].contains(" platform-path key=iso"), "{wrong}");
    }
    assert!(with("rancher", "/a.iso")[0].contains(" platform-offline kind=rancher"));
    let example = include_str!("../../../../examples/dce-5.yaml");
    for wrong in ["[443]", "[443, 9001, 9000]", "[443, 8081, 65535]"] {
        let found = findings(&example.replace("vip: 10.88.0.102,", &format!("vip: 10.88.0.102, ports: {wrong},")));
        assert!(found.concat().ends_with(" bootstrap-ports"), "{found:?}");
    }
    assert_eq!(findings(&example.replace("kind: dce", "kind: daocloud")).len(), 1, "one mistake");
}
