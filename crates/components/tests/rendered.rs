//! Snapshots of every file on every host of the example clusters, and of each host's list of resources. Hosts with the
//! same content share a snapshot, whose name lists them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

use crate::common::{cluster, facts};
use components::HostFacts;
use model::{Cluster, Host, Preset};
use wire::{Resource, UnitTrigger};

/// A host's desired state, in the order of the components.
fn desired(cluster: &Cluster, host: &Host) -> Vec<(&'static str, Resource)> {
    let facts = facts(host);
    components::all()
        .iter()
        .filter(|c| c.hosts(cluster).iter().any(|h| h.name == host.name))
        .flat_map(|c| c.desired(HostFacts { cluster, host, facts: &facts }).into_iter().map(|r| (c.id(), r)))
        .collect()
}

#[test]
fn the_agent_can_read_every_certificate_of_every_example() {
    let examples = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap().flatten();
    for text in examples.filter_map(|entry| std::fs::read_to_string(entry.path()).ok()) {
        let cluster = model::parse(&text).unwrap();
        for resources in cluster.hosts.iter().map(|host| desired(&cluster, host)) {
            for (_, resource) in &resources {
                let Resource::Certificate(certificate) = resource else { continue };
                let hides = |(_, other): &(_, Resource)| {
                    matches!(other, Resource::Directory { path, group, mode, .. }
                        if certificate.dir.starts_with(path) && mode & 0o5 != 0o5 && group != "quorate")
                };
                assert!(
                    certificate.dir.starts_with(wire::CONFIG_DIR) && !resources.iter().any(hides),
                    "{}",
                    resource.key()
                );
            }
        }
    }
}

#[test]
fn the_agent_of_every_vip_candidate_probes_whether_it_holds_the_vip() {
    let examples = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap().flatten();
    for text in examples.filter_map(|entry| std::fs::read_to_string(entry.path()).ok()) {
        let cluster = model::parse(&text).unwrap();
        for host in &cluster.hosts {
            let resources = desired(&cluster, host);
            let mut files = resources.iter().filter_map(|(_, resource)| content(resource));
            let (_, agent) = files.find(|(path, _)| *path == Path::new(components::AGENT_CONFIGURATION)).unwrap();
            let probes = components::components_on_host(&cluster, host)
                .flat_map(|component| component.monitoring().probes(&cluster, host));
            for probe in probes.filter(|probe| probe.name.starts_with("holds-")) {
                assert!(agent.contains(&format!("\"{}\"", probe.name)), "{}: {}", host.name, probe.name);
            }
        }
    }
}

fn content(resource: &Resource) -> Option<(&Path, &str)> {
    match resource {
        Resource::File { path, content, .. }
        | Resource::Block { path, content, .. }
        | Resource::SecretFile { path, around: Some(content), .. } => Some((path, content)),
        _ => None,
    }
}

fn describe_resource(resource: &Resource) -> String {
    let attributes = match resource {
        Resource::File { owner, group, mode, .. }
        | Resource::SecretFile { owner, group, mode, .. }
        | Resource::Directory { owner, group, mode, .. } => {
            format!(" {owner}:{group} {mode:04o}")
        }
        Resource::Certificate(c) => format!(" {} cn={} for {}", c.owner, c.common_name, c.subjects.join(", ")),
        Resource::Piloted { address, .. } => format!(" piloted {}", address.as_deref().unwrap_or_default()),
        Resource::Unit { enabled, active, .. } => format!(" enabled={enabled} active={active}"),
        Resource::Sysctl { value, .. } => format!(" = {value}"),
        _ => String::new(),
    };
    let describe_trigger = |t: &UnitTrigger| format!(" {:?} {}", t.effect, t.unit).to_lowercase();
    let triggers: String = resource.triggers().iter().map(describe_trigger).collect();
    let arrow = if triggers.is_empty() { "" } else { " ->" };
    format!("{}{attributes}{arrow}{triggers}", resource.key())
}

/// Compares everything with `tests/snapshots/<directory>`, and fails on stale snapshots.
fn assert_snapshots(cluster: &Cluster, directory: &str) {
    assert_snapshots_of(cluster, directory, |_| true);
}

/// Like [`assert_snapshots`], for selected components.
fn assert_snapshots_of(cluster: &Cluster, directory: &str, wanted: fn(&str) -> bool) {
    let mut files: BTreeMap<(String, String), Vec<&str>> = BTreeMap::new();
    for host in &cluster.hosts {
        let mut list = String::new();
        for (component, resource) in desired(cluster, host).into_iter().filter(|(id, _)| wanted(id)) {
            writeln!(list, "{component}: {}", describe_resource(&resource)).unwrap();
            if let Some((path, content)) = content(&resource) {
                let name = path
                    .strip_prefix("/etc")
                    .or_else(|_| path.strip_prefix("/"))
                    .unwrap()
                    .display()
                    .to_string()
                    .replace('/', "-");
                files.entry((name, content.to_owned())).or_default().push(host.name.as_str());
            }
        }
        files.entry(("RESOURCES".to_owned(), list)).or_default().push(host.name.as_str());
    }
    let mut names = BTreeSet::new();
    insta::with_settings!({
        snapshot_path => format!("snapshots/{directory}"), prepend_module_to_snapshot => false, omit_expression => true,
    }, {
        for ((name, content), hosts) in files {
            assert!(!content.contains("template"), "{name} was not rendered: {content}");
            let name = format!("{name}@{}", hosts.join("+"));
            insta::assert_snapshot!(name.clone(), content);
            names.insert(format!("{name}.snap"));
        }
    });
    let on_disk: BTreeSet<_> = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/snapshots")
        .join(directory)
        .read_dir()
        .unwrap()
        .map(|e| e.unwrap().file_name().into_string().unwrap())
        .filter(|name| name.ends_with(".snap"))
        .collect();
    assert_eq!(on_disk, names, "snapshots without a rendered file: delete them");
}

#[test]
fn single_host_files_match_the_snapshots() {
    assert_snapshots(&cluster(Preset::Single), "single");
}

#[test]
fn three_node_files_match_the_snapshots() {
    assert_snapshots(&cluster(Preset::ThreeNode), "three-node");
}

#[test]
fn five_node_files_match_the_snapshots() {
    assert_snapshots(&cluster(Preset::FiveNode), "five-node");
}

#[test]
fn dns_bootstrap_pair_files_match_the_snapshots() {
    let text = include_str!("../../../examples/offline.yaml")
        .replace(
            "vip: 10.88.0.102, names: [bootstrap.example.com]",
            "dns: { name: bootstrap.example.com }, ports: [5443]",
        )
        .replace("    mirrors:", "    dns: {}\n    mirrors:");
    assert_snapshots_of(&model::parse(&text).unwrap(), "offline", |component| {
        ["bootstrap", "sources"].contains(&component)
    });
}

#[test]
fn files_of_a_bootstrap_host_with_uploads_match_the_snapshots() {
    let text = include_str!("../../../examples/offline.yaml").replace("# uploads:", "uploads:");
    let alone = text.replacen("[control, bootstrap]", "[control]", 1);
    assert_snapshots_of(&model::parse(&alone).unwrap(), "uploads", |component| component == "bootstrap");
}

#[test]
fn only_a_bootstrap_pair_with_uploads_gets_a_witness_and_its_state_directory() {
    let example = include_str!("../../../examples/offline.yaml");
    let uploads = example.replace("# uploads:", "uploads:");
    let alone = uploads.replacen("[control, bootstrap]", "[control]", 1);
    let directory = Path::new(wire::registry::WITNESS_RECORD).parent().unwrap().strip_prefix("/var/lib").unwrap();
    let needles = ["bootstrapWitness".to_owned(), format!("\nStateDirectory={}\n", directory.display())];
    for (text, expected) in [(example, vec![]), (uploads.as_str(), vec!["node3"]), (alone.as_str(), vec![])] {
        let cluster = model::parse(text).unwrap();
        for needle in &needles {
            let has = |host: &&Host| {
                let resources = desired(&cluster, host);
                resources.iter().filter_map(|(_, resource)| content(resource)).any(|(_, text)| text.contains(needle))
            };
            let hosts: Vec<_> = cluster.hosts.iter().filter(has).map(|host| host.name.as_str()).collect();
            assert_eq!(hosts, expected, "{needle}");
        }
    }
}

#[test]
fn kubernetes_files_match_the_snapshots() {
    let text = include_str!("../../../examples/kubernetes.yaml");
    let alone: Vec<_> =
        text.lines().filter(|line| !["node2", "node3", "node5"].iter().any(|host| line.contains(host))).collect();
    assert_snapshots_of(&model::parse(&alone.join("\n")).unwrap(), "kubernetes", |id| {
        components::kubernetes::COMPONENTS.contains(&id)
    });
}

#[test]
fn replication_files_match_the_snapshots() {
    let text = include_str!("../../../examples/replication.yaml");
    assert_snapshots(&model::parse(text).unwrap(), "replication");
}

#[test]
fn balanced_replication_files_match_the_snapshots() {
    let text = include_str!("../../../examples/replication-balanced.yaml");
    assert_snapshots(&model::parse(text).unwrap(), "replication-balanced");
}

#[test]
fn the_primary_holds_its_vip_and_only_reads_use_the_balancer() {
    let text = include_str!("../../../examples/replication.yaml");
    let read = "    - { name: database-read, vip: 10.88.0.102, ports: [3308] }\n\n  database:";
    let cluster = model::parse(&text.replacen("\n  database:", read, 1)).unwrap();
    let files = |host: &Host| desired(&cluster, host);
    let file = |path: &str| {
        files(&cluster.hosts[0])
            .iter()
            .find_map(|(_, r)| content(r).filter(|(p, _)| p.ends_with(path)).map(|c| c.1.to_owned()))
    };
    let haproxy = file("haproxy.cfg").unwrap();
    assert!(haproxy.contains("bind 10.88.0.102:3308") && !haproxy.contains("10.88.0.101"), "{haproxy}");
    let keepalived = file("keepalived.conf").unwrap();
    assert!(keepalived.contains("10.88.0.102/32") && !keepalived.contains("10.88.0.101"), "{keepalived}");
    assert!(file("agent.json").unwrap().contains("\"address\": \"10.88.0.101\""), "the agent still holds the VIP");
}

#[test]
fn files_of_dce_with_time_servers_match_the_snapshots() {
    let text = include_str!("../../../examples/dce-5.yaml")
        .replace("time: {}", "time: { servers: [ntp.example.com, 192.0.2.1] }");
    assert_snapshots(&model::parse(&text).unwrap(), "dce");
}

#[test]
fn console_files_match_the_snapshots() {
    let text = format!("{}  console: {{}}\n", model::preset(Preset::Single));
    assert_snapshots_of(&model::parse(&text).unwrap(), "console", |id| id == "console");
}

#[test]
fn galera_arbitrator_files_match_the_snapshots() {
    let text = include_str!("../../../examples/galera-arbitrator.yaml");
    assert_snapshots(&model::parse(text).unwrap(), "galera-arbitrator");
}

/// Debian has no MaxScale package, so the suites cannot run it.
#[test]
fn maxscale_config_has_all_servers_a_monitor_a_service_and_listeners() {
    let text = include_str!("../../../examples/rancher-1.6.yaml");
    let pair =
        text.replacen("host: db1, through: maxscale", "vip: 10.88.0.101, candidates: [db1, db2], through: maxscale", 1);
    for (text, host, expected_addresses) in [(text, 6, &["10.88.0.41"][..]), (&pair, 7, &["10.88.0.101", "10.88.0.42"])]
    {
        let cluster = model::parse(text).unwrap();
        let found = desired(&cluster, &cluster.hosts[host]);
        let file =
            |path: &str| found.iter().filter_map(|(_, r)| content(r)).find(|(p, _)| p.ends_with(path)).unwrap().1;
        let sections = sections(file("maxscale.cnf"));
        let of_type =
            |kind: &str| sections.values().filter(|s| s.get("type").is_some_and(|t| *t == kind)).collect::<Vec<_>>();
        assert_eq!(sections["maxscale"]["admin_host"], "127.0.0.1", "its administration is for this host alone");
        for (position, name) in ["db1", "db2", "db3"].into_iter().enumerate() {
            let server = &sections[&*format!("member-{name}")];
            assert_eq!(
                (server["type"], server["address"], server["port"]),
                ("server", &*format!("10.88.0.4{}", position + 1), "3306")
            );
            assert_eq!(server["priority"], (position + 2).to_string(), "the elected writer gets 1");
        }
        let [monitor] = of_type("monitor")[..] else { panic!("one monitor") };
        let [service] = of_type("service")[..] else { panic!("one service") };
        assert_eq!((monitor["module"], service["router"]), ("galeramon", "readwritesplit"));
        for part in [monitor, service] {
            assert_eq!(part["servers"], "member-db1,member-db2,member-db3");
            assert_eq!((part["user"], part["password"]), ("quorate-maxscale", wire::resource::SECRET_PLACEHOLDER));
        }
        let listeners = of_type("listener");
        let addresses: Vec<_> = listeners.iter().map(|listener| listener["address"]).collect();
        assert_eq!(addresses, expected_addresses, "other hosts probe a standby at its own address");
        for listener in listeners {
            assert_eq!(listener["port"], "4105");
            assert_eq!(sections[listener["service"]]["type"], "service");
            assert_eq!(file(listener["connection_init_sql_file"]), "SET SESSION wsrep_sync_wait = 1\n");
        }
        assert!(service["max_sescmd_history"].parse::<u32>().unwrap() > 517, "Rancher caches 517 prepared statements");
        assert_eq!(sections["maxscale"]["syslog"], "true", "its errors are in the journal");
        assert_eq!(
            (monitor["available_when_donor"], sections["maxscale"]["load_persisted_configs"]),
            ("true", "false")
        );
        assert!(file("maxscale.service.d/quorate.conf").contains("Restart=always"));
        let agent: serde_json::Value = serde_json::from_str(file("agent.json")).unwrap();
        let checks = agent["balancer"].as_array().unwrap().iter().map(|probe| probe["name"].as_str().unwrap());
        assert_eq!(Vec::from_iter(checks), ["alive", "routes"], "a virtual IP leaves a host where it does not work");
        let member = serde_json::json!({ "server": "member-db2", "agent": "10.88.0.42:9346", "priority": 3 });
        assert_eq!(agent["maxscale"]["members"][1], member);
    }
}

/// Section → key → value of an ini file.
fn sections(text: &str) -> BTreeMap<&str, BTreeMap<&str, &str>> {
    let mut all: BTreeMap<&str, BTreeMap<&str, &str>> = BTreeMap::new();
    let mut section = "";
    for line in text.lines().filter(|l| !l.is_empty() && !l.starts_with('#')) {
        match line.strip_prefix('[').and_then(|l| l.strip_suffix(']')) {
            Some(name) => {
                section = name;
                assert!(all.insert(name, BTreeMap::new()).is_none(), "{name} occurs twice");
            }
            None => {
                let (key, value) = line.split_once('=').unwrap();
                assert!(all.get_mut(section).unwrap().insert(key, value).is_none(), "{section}: {key} twice");
            }
        }
    }
    all
}

#[test]
fn maxscale_config_matches_the_snapshot() {
    let text = include_str!("../../../examples/rancher-1.6.yaml");
    let cluster = model::parse(text).unwrap();
    let content = desired(&cluster, &cluster.hosts[6])
        .iter()
        .find_map(|(_, r)| content(r).filter(|(p, _)| p.ends_with("maxscale.cnf")).map(|(_, c)| c.to_owned()));
    insta::assert_snapshot!(content.unwrap());
}

/// The files of services, gateways and directors that the other examples lack.
#[test]
fn service_gateway_and_lvs_files_match_the_snapshots() {
    let (services, rancher) =
        (include_str!("../../../examples/services.yaml"), include_str!("../../../examples/rancher-1.6.yaml"));
    for (name, text, host, components) in [
        ("server", services, 0, &["service", "gateway"][..]),
        ("director", rancher, 0, &["lvs", "vip"]),
        ("real-server", rancher, 2, &["gateway"]),
    ] {
        let cluster = model::parse(text).unwrap();
        let mut all = String::new();
        for (_, resource) in desired(&cluster, &cluster.hosts[host]).iter().filter(|(c, _)| components.contains(c)) {
            writeln!(all, "==> {}\n{}", describe_resource(resource), content(resource).map_or("", |(_, text)| text))
                .unwrap();
        }
        insta::with_settings!({ snapshot_path => "snapshots/services", prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(name, all);
        });
    }
}

#[test]
fn the_balancer_export_lists_every_port_and_gateway() {
    use components::{Balancer, export};
    let text = include_str!("../../../examples/services.yaml");
    assert_eq!(export(&model::parse(text).unwrap(), Balancer::F5).unwrap_err().code, "export-nothing");
    let text = text.replace("vip: 10.88.0.100", "external: { address: 10.88.0.200 }");
    let both = model::parse(&text.replace("vip: 10.88.0.101", "external: { address: 10.88.0.201 }")).unwrap();
    assert_eq!(export(&both, Balancer::Nginx).unwrap_err().code, "export-needs-checks");
    let all = [
        export(&both, Balancer::Haproxy),
        export(&model::parse(&text).unwrap(), Balancer::Nginx),
        export(&both, Balancer::F5),
    ];
    insta::with_settings!({ snapshot_path => "snapshots/services", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!("export", all.map(Result::unwrap).join("\n"));
    });
}

#[test]
fn brick_and_mount_files_match_the_snapshots() {
    let text = include_str!("../../../examples/rainbond-5.1-shared.yaml");
    let plain = text.replace("{ replicas: 2 }", "{ arbiters: [], tls: false }");
    for (name, text, host, component) in
        [("arbiter", text, 0, "glusterfs"), ("mount", text, 3, "mount"), ("alone-without-tls", &plain, 3, "glusterfs")]
    {
        let cluster = model::parse(text).unwrap();
        let mut all = String::new();
        for (_, resource) in desired(&cluster, &cluster.hosts[host]).iter().filter(|(c, _)| *c == component) {
            writeln!(all, "==> {}\n{}", describe_resource(resource), content(resource).map_or("", |(_, text)| text))
                .unwrap();
        }
        insta::with_settings!({ snapshot_path => "snapshots/storage", prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(name, all);
        });
    }
}

#[test]
fn lvs_directors_open_the_connection_sync_port() {
    let cluster = model::parse(include_str!("../../../examples/rancher-1.6.yaml")).unwrap();
    let syncs = |host: &&Host| {
        components::firewall_rules(&cluster, host).iter().any(|it| it.what == wire::Traffic::Udp([8848].into()))
    };
    assert_eq!(cluster.hosts.iter().filter(syncs).map(|host| host.name.as_str()).collect::<Vec<_>>(), ["lvs1", "lvs2"]);
}
