//! Preflight reports nothing for healthy hosts, and a specific code for each problem.

mod build_disks;
mod clocks;
mod external_database;

use std::collections::BTreeMap;

use model::{Cluster, HostName, Preset};
use planner::preflight::{Finding, Severity, external_refusals, preflight, queries};
use wire::facts::ListeningSocket;
use wire::{ExternalError, ExternalFacts, Fact, FactQuery, Facts, Grant, Interface, Note, SchemaFacts};

fn cluster() -> Cluster {
    model::parse(model::preset(Preset::ThreeNode)).unwrap()
}

/// Fresh hosts without problems, with free virtual IPs and no VRRP traffic.
fn healthy_facts(cluster: &Cluster) -> BTreeMap<HostName, Facts> {
    let facts = cluster.hosts.iter().enumerate().map(|(n, host)| {
        let queries = queries(cluster, host).into_iter().map(|query| {
            let seen = match query {
                FactQuery::Answers(_) => Fact::Answers(None),
                FactQuery::Replication => Fact::Replication(Box::default()),
                FactQuery::Firewall(_) => Fact::Firewall(None),
                FactQuery::Disk(_) => Fact::Disk(None),
                FactQuery::External { .. } => Fact::External(Ok(Box::new(external()))),
                FactQuery::Offered(ref names) => {
                    Fact::Packages(names.iter().map(|n| (n.clone(), debian_12(n))).collect())
                }
                _ => Fact::Vrids(vec![]),
            };
            (query.key(), seen)
        });
        let facts = Facts {
            hostname: host.name.to_string(),
            machine_id: format!("machine{n}"),
            boot_id: format!("boot{n}"),
            os: "debian".to_owned(),
            os_version: "12".to_owned(),
            memory_mib: 8192,
            disk_free_mib: 51200,
            interfaces: vec![
                Interface { name: "lo".to_owned(), addresses: vec![("127.0.0.1".parse().unwrap(), 8)] },
                Interface { name: "host0".to_owned(), addresses: vec![(host.address, 24)] },
                Interface { name: "docker0".to_owned(), addresses: vec![("172.17.0.1".parse().unwrap(), 16)] },
            ],
            root: true,
            systemd: true,
            answers: queries.collect(),
            ..Facts::default()
        };
        (host.name.clone(), facts)
    });
    facts.collect()
}

/// The engine versions of Debian 12.
fn debian_12(package: &str) -> String {
    let versions = [
        ("etcd-server", "3.4.23-4+b4"),
        ("mariadb-server", "1:10.11.19-0+deb12u1"),
        ("haproxy", "2.6.12-1+deb12u4"),
        ("keepalived", "1:2.2.7-1+b2"),
    ];
    versions.iter().find(|(name, _)| *name == package).unwrap().1.to_owned()
}

/// Sets the version of a package that the host has or would install; `None` if it is unavailable.
fn set_available_version(facts: &mut Facts, package: &str, version: Option<&str>) {
    let offered = facts.answers.iter_mut().find(|(key, _)| key.starts_with("offered:")).unwrap().1;
    let Fact::Packages(packages) = offered else { panic!("no packages: {offered:?}") };
    packages.remove(package).unwrap();
    packages.extend(version.map(|v| (package.to_owned(), v.to_owned())));
}

/// A MySQL server that meets the requirements of Rainbond 5.17.
fn external() -> ExternalFacts {
    let schema = || SchemaFacts { charset: "utf8mb4".to_owned(), collation: "utf8mb4_0900_ai_ci".to_owned() };
    ExternalFacts {
        version: "8.0.36".to_owned(),
        comment: "MySQL Community Server - GPL".to_owned(),
        read_only: false,
        encrypted: true,
        round_trip_us: 400,
        schemas: ["console", "region"].map(|s| (s.to_owned(), schema())).into(),
        grants: ["console.*", "region.*"]
            .map(|on| Grant { privileges: "ALL PRIVILEGES".to_owned(), on: on.to_owned() })
            .to_vec(),
        revokes: vec![],
        roles: false,
    }
}

fn listening(address: &str, port: u16, process: &str) -> ListeningSocket {
    ListeningSocket { address: address.parse().unwrap(), port, process: process.to_owned(), unit: String::new() }
}

fn line(finding: &Finding) -> String {
    let host = finding.host.as_ref().map_or("-", HostName::as_str);
    format!("{:?} {host} {}", finding.severity, finding.note)
}

type FactsByHost = BTreeMap<HostName, Facts>;

/// The findings, one per line, after `mutate` has changed the facts of healthy hosts.
fn findings_after(mutate: &dyn Fn(&mut FactsByHost)) -> Vec<String> {
    let cluster = cluster();
    let mut facts = healthy_facts(&cluster);
    mutate(&mut facts);
    let clocks = facts.keys().map(|h| (h.clone(), 0)).collect();
    preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect()
}

/// Makes the host's firewall block these ports for the addresses in `from`.
fn block_ports(facts: &mut FactsByHost, host: &str, ports: &[u16], from: &[&str]) {
    let from = from.iter().map(|a| a.parse().unwrap()).collect();
    let refused = vec![wire::FirewallRule::required(wire::Traffic::Tcp(ports.iter().copied().collect()), from)];
    let lines = vec!["open it".to_owned()];
    let refusal = wire::BlockedTraffic { by: "nftables".to_owned(), refused, lines, manageable: true };
    facts_of(facts, host).answers.insert("firewall".to_owned(), Fact::Firewall(Some(refusal)));
}

fn facts_of<'f>(facts: &'f mut FactsByHost, host: &str) -> &'f mut Facts {
    facts.get_mut(&HostName::from(host)).unwrap()
}

#[test]
fn healthy_hosts_have_no_findings() {
    assert_eq!(findings_after(&|_| ()), Vec::<String>::new());
}

#[test]
fn each_host_problem_has_its_own_finding() {
    type Case = (&'static str, fn(&mut FactsByHost), &'static [&'static str]);
    let cases: &[Case] = &[
        ("no root", |f| facts_of(f, "node2").root = false, &["Error node2 preflight-not-root user=root"]),
        ("another init", |f| facts_of(f, "node2").systemd = false, &["Error node2 preflight-no-systemd"]),
        (
            "an older Debian",
            |f| facts_of(f, "node1").os_version = "11".to_owned(),
            &["Warning node1 preflight-os-untested os=debian version=11"],
        ),
        (
            "the next Debian",
            |f| {
                let n = facts_of(f, "node1");
                n.os_version = "13".to_owned();
                set_available_version(n, "etcd-server", Some("3.5.16-4"));
                set_available_version(n, "mariadb-server", Some("1:11.8.9+ds-0+deb13u1"));
                set_available_version(n, "haproxy", Some("3.0.11-1+deb13u5"));
                set_available_version(n, "keepalived", Some("1:2.3.3-1"));
            },
            &[],
        ),
        (
            "an Ubuntu whose etcd is too old",
            |f| {
                let n = facts_of(f, "node1");
                n.os = "ubuntu".to_owned();
                n.os_version = "22.04".to_owned();
                set_available_version(n, "etcd-server", Some("3.3.25+dfsg-7ubuntu0.22.04.2"));
                set_available_version(n, "mariadb-server", Some("1:10.6.22-0ubuntu0.22.04.1"));
            },
            &[
                "Error node1 preflight-engine-old oldest=3.4 package=etcd-server version=3.3.25+dfsg-7ubuntu0.22.04.2",
                "Warning node1 preflight-os-untested os=ubuntu version=22.04",
                "Warning node1 preflight-engine-unrun package=mariadb-server run=10.11, 11.8 version=1:10.6.22-0ubuntu0.22.04.1",
            ],
        ),
        (
            "a newcomer whose release is older than the members'",
            |f| {
                for member in ["node1", "node3"] {
                    let n = facts_of(f, member);
                    n.cluster = Some("demo".to_owned());
                    set_available_version(n, "etcd-server", Some("3.5.16-4"));
                    set_available_version(n, "mariadb-server", Some("1:11.8.9+ds-0+deb13u1"));
                }
            },
            &[
                "Error node2 preflight-engine-behind member=node3 package=etcd-server running=3.5.16-4 version=3.4.23-4+b4",
                "Error node2 preflight-engine-behind member=node3 package=mariadb-server running=1:11.8.9+ds-0+deb13u1 version=1:10.11.19-0+deb12u1",
            ],
        ),
        (
            "data that a newer server has opened",
            |f| {
                let version_file = FactQuery::File("/var/lib/mysql/mariadb_upgrade_info".into()).key();
                facts_of(f, "node2").answers.insert(version_file, Fact::File(Some("11.8.9-MariaDB".to_owned())));
            },
            &["Error node2 preflight-data-newer now=1:10.11.19-0+deb12u1 package=mariadb-server was=11.8.9-MariaDB"],
        ),
        (
            "no package source",
            |f| set_available_version(facts_of(f, "node2"), "haproxy", None),
            &["Warning node2 preflight-packages-unknown packages=haproxy"],
        ),
        (
            "a system without a number",
            |f| facts_of(f, "node1").os_version = String::new(),
            &["Warning node1 preflight-os-untested os=debian version="],
        ),
        (
            "a full disk",
            |f| facts_of(f, "node3").disk_free_mib = 2047,
            &["Error node3 preflight-disk-full free=2047 need=2048"],
        ),
        (
            "a disk that will do",
            |f| facts_of(f, "node3").disk_free_mib = 2048,
            &["Warning node3 preflight-disk-tight free=2048 want=10240"],
        ),
        (
            "little memory",
            |f| facts_of(f, "node3").memory_mib = 511,
            &["Error node3 preflight-memory-short memory=511 need=512"],
        ),
        (
            "memory that will do",
            |f| facts_of(f, "node3").memory_mib = 512,
            &["Warning node3 preflight-memory-tight memory=512 want=2048"],
        ),
        (
            "another name",
            |f| facts_of(f, "node2").hostname = "debian".to_owned(),
            &["Warning node2 preflight-hostname hostname=debian"],
        ),
        ("a full name", |f| facts_of(f, "node2").hostname = "Node2.example.com".to_owned(), &[]),
        (
            "one name for two",
            |f| {
                facts_of(f, "node2").hostname = "debian".to_owned();
                facts_of(f, "node3").hostname = "debian".to_owned();
            },
            &[
                "Error - preflight-same-hostname hosts=node2, node3 value=debian",
                "Warning node2 preflight-hostname hostname=debian",
                "Warning node3 preflight-hostname hostname=debian",
            ],
        ),
        (
            "cloned disks",
            |f| {
                for n in ["node1", "node2", "node3"] {
                    facts_of(f, n).machine_id = "m".to_owned()
                }
            },
            &["Error - preflight-same-machine-id hosts=node1, node2, node3 value=m"],
        ),
        (
            "one machine twice",
            |f| {
                let one = facts_of(f, "node1").clone();
                let two = facts_of(f, "node2");
                two.machine_id = one.machine_id;
                two.boot_id = one.boot_id;
                two.hostname = one.hostname;
                two.interfaces.extend(one.interfaces);
            },
            &["Error - preflight-same-machine hosts=node1, node2", "Warning node2 preflight-hostname hostname=node1"],
        ),
        (
            "one address on two hosts",
            |f| facts_of(f, "node2").interfaces[1].addresses.push(("10.88.0.11".parse().unwrap(), 24)),
            &["Error - preflight-same-address hosts=node1, node2 value=10.88.0.11"],
        ),
        (
            "an address that the host does not have",
            |f| facts_of(f, "node1").interfaces[1].addresses[0].0 = "10.88.0.77".parse().unwrap(),
            &["Error node1 preflight-no-interface address=10.88.0.11 found=10.88.0.77 (host0), 172.17.0.1 (docker0)"],
        ),
        (
            "another cluster's host",
            |f| facts_of(f, "node1").cluster = Some("prod".to_owned()),
            &["Error node1 preflight-other-cluster cluster=prod"],
        ),
        ("SELinux", |f| facts_of(f, "node1").selinux = "enforcing".to_owned(), &[SELINUX]),
        ("permissive SELinux", |f| facts_of(f, "node1").selinux = "permissive".to_owned(), &[]),
        (
            "a firewall that parts the hosts",
            |f| block_ports(f, "node1", &[2379, 4567], &["10.88.0.12"]),
            &["Error node1 preflight-firewall by=nftables lines=open it what=2379, 4567"],
        ),
        (
            "a firewall that shuts clients out",
            |f| block_ports(f, "node1", &[80], &[]),
            &["Warning node1 preflight-firewall by=nftables lines=open it what=80"],
        ),
        (
            "a firewall that also blocks a port of some network plugins",
            |f| {
                let refused = vec![
                    wire::FirewallRule::required(wire::Traffic::Tcp([80].into()), [].into()),
                    wire::FirewallRule { what: wire::Traffic::Udp([8472].into()), from: [].into(), optional: true },
                ];
                let lines = vec!["open it".to_owned()];
                let refusal = wire::BlockedTraffic { by: "nftables".to_owned(), refused, lines, manageable: true };
                facts_of(f, "node1").answers.insert("firewall".to_owned(), Fact::Firewall(Some(refusal)));
            },
            &["Warning node1 preflight-firewall-plugin by=nftables lines=open it traffic=8472/udp what=80, 8472/udp"],
        ),
        (
            "a disk that fills up under two engines",
            |f| {
                for directory in ["/var/lib/etcd/quorate", "/var/lib/mysql"] {
                    let disk = wire::Disk {
                        mount: "/var".into(),
                        size: 100 << 30,
                        free: 11 << 30,
                        inodes: None,
                        logs: 919 << 20,
                        rotational: false,
                    };
                    facts_of(f, "node2").answers.insert(format!("disk:{directory}"), Fact::Disk(Some(disk)));
                }
            },
            &["Warning node2 preflight-disk-filling free=11264 logs=919 mount=/var used=89"],
        ),
        (
            "a web server that is none of ours",
            |f| facts_of(f, "node1").listening.push(listening("::", 80, "apache2")),
            &["Error node1 preflight-port-taken port=80 process=apache2"],
        ),
        (
            "on both families",
            |f| {
                facts_of(f, "node1")
                    .listening
                    .extend([listening("::", 80, "apache2"), listening("0.0.0.0", 80, "apache2")])
            },
            &["Error node1 preflight-port-taken port=80 process=apache2"],
        ),
        (
            "an engine on another's port",
            |f| facts_of(f, "node1").listening.push(listening("0.0.0.0", 2379, "nginx")),
            &["Error node1 preflight-port-taken port=2379 process=nginx"],
        ),
        (
            "a listener of the kernel",
            |f| facts_of(f, "node1").listening.push(listening("0.0.0.0", 4444, "")),
            &["Error node1 preflight-port-taken port=4444 process=?"],
        ),
        (
            "on an address that is not needed",
            |f| facts_of(f, "node1").listening.push(listening("172.17.0.1", 80, "apache2")),
            &[],
        ),
        (
            "on a port that is not needed",
            |f| facts_of(f, "node1").listening.push(listening("0.0.0.0", 22, "sshd")),
            &[],
        ),
        (
            "the distribution's own start",
            |f| {
                facts_of(f, "node1")
                    .listening
                    .extend([listening("127.0.0.1", 3306, "mariadbd"), listening("0.0.0.0", 80, "nginx")])
            },
            &[
                "Info node1 preflight-engine-runs ports=3306 process=mariadbd",
                "Info node1 preflight-engine-runs ports=80 process=nginx",
            ],
        ),
        (
            "a VIP that answers",
            |f| {
                drop(
                    facts_of(f, "node1")
                        .answers
                        .insert("answers:10.88.0.100".to_owned(), Fact::Answers(Some("52:54:00:00:00:01".to_owned()))),
                )
            },
            &["Error node1 preflight-vip-taken endpoint=platform mac=52:54:00:00:00:01 vip=10.88.0.100"],
        ),
        (
            "a VIP that a host has",
            |f| facts_of(f, "node3").interfaces[1].addresses.push(("10.88.0.101".parse().unwrap(), 24)),
            &["Error node3 preflight-vip-on-host endpoint=database interface=host0 vip=10.88.0.101"],
        ),
        (
            "VRIDs of others",
            |f| drop(facts_of(f, "node1").answers.insert("vrids".to_owned(), Fact::Vrids(vec![51, 100, 101, 102]))),
            &[
                "Error - preflight-vrid-taken endpoint=platform free=103 network=lan vrid=100",
                "Error - preflight-vrid-taken endpoint=database free=104 network=lan vrid=101",
            ],
        ),
    ];
    for (case, mutate, expected) in cases {
        assert_eq!(findings_after(mutate), *expected, "{case}");
    }
}

#[test]
fn a_mariadb_release_with_a_known_bug_is_warned_of() {
    let galera = model::preset(Preset::ThreeNode);
    let backups =
        galera.replace("    schemas:", "    backup: { to: { directory: { path: /srv/backup } } }\n    schemas:");
    let replication = include_str!("../../../../examples/replication.yaml");
    for (file, version, expected) in [
        (galera, "1:10.11.18-0+deb12u1", None),
        (backups.as_str(), "1:10.11.18-0+deb12u1", Some("preflight-mariadb-joiner-bug")),
        (backups.as_str(), "1:10.11.19-0+deb12u1", None),
        (replication, "1:10.11.6-0+deb12u1", Some("preflight-mariadb-recovery-bug")),
        (replication, "1:10.11.9-0+deb12u1", None),
    ] {
        let cluster = model::parse(file).unwrap();
        let mut facts = healthy_facts(&cluster);
        facts.values_mut().for_each(|host| set_available_version(host, "mariadb-server", Some(version)));
        let clocks = facts.keys().map(|host| (host.clone(), 0)).collect();
        let mut codes =
            preflight(&cluster, &facts, &BTreeMap::new(), &clocks).into_iter().map(|finding| finding.note.code);
        assert_eq!(codes.find(|code| code.starts_with("preflight-mariadb")).as_deref(), expected, "{version}");
    }
}

#[test]
fn a_managed_firewall_is_an_error_only_if_quorate_cannot_open_it() {
    let mut cluster = cluster();
    cluster.firewall = model::Firewall::Managed;
    let mut facts = healthy_facts(&cluster);
    block_ports(&mut facts, "node1", &[2379], &["10.88.0.12"]);
    let clocks = facts.keys().map(|h| (h.clone(), 0)).collect();
    let found = || preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect::<Vec<_>>();
    assert_eq!(found(), ["Info node1 preflight-firewall-managed by=nftables what=2379"]);
    let Some(Fact::Firewall(Some(refusal))) = facts_of(&mut facts, "node1").answers.get_mut("firewall") else {
        panic!()
    };
    refusal.manageable = false;
    let found = || preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect::<Vec<_>>();
    assert_eq!(found(), ["Error node1 preflight-firewall-unmanaged by=nftables lines=open it what=2379"]);

    // Also if only clients are blocked: the step that opens the firewall would fail.
    block_ports(&mut facts, "node1", &[80], &[]);
    let Some(Fact::Firewall(Some(refusal))) = facts_of(&mut facts, "node1").answers.get_mut("firewall") else {
        panic!()
    };
    refusal.manageable = false;
    let found: Vec<_> = preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect();
    assert_eq!(found, ["Error node1 preflight-firewall-unmanaged by=nftables lines=open it what=80"]);
}

#[test]
fn a_running_cluster_does_not_conflict_with_itself() {
    let running = |facts: &mut FactsByHost| {
        for host in ["node1", "node2", "node3"] {
            facts_of(facts, host).cluster = Some("demo".to_owned());
            facts_of(facts, host).listening = vec![
                listening("10.88.0.11", 2379, "etcd"),
                listening("10.88.0.11", 3306, "mariadbd"),
                listening("10.88.0.101", 3306, "haproxy"),
                listening("10.88.0.100", 80, "nginx"),
                listening("10.88.0.11", 9346, "quorate"),
                listening("0.0.0.0", 4444, ""),
            ];
        }
        facts_of(facts, "node2").interfaces[1].addresses.push(("10.88.0.100".parse().unwrap(), 24));
        let queries = &mut facts_of(facts, "node1").answers;
        queries.insert("answers:10.88.0.100".to_owned(), Fact::Answers(Some("52:54:00:00:00:02".to_owned())));
        queries.insert("vrids".to_owned(), Fact::Vrids(vec![100, 101]));
    };
    assert_eq!(findings_after(&running), Vec::<String>::new());
}

#[test]
fn a_vip_reply_is_no_conflict_if_a_candidate_belongs_to_the_cluster() {
    let replaced = |facts: &mut FactsByHost| {
        facts_of(facts, "node3").cluster = Some("demo".to_owned());
        let mac = Some("52:54:00:00:00:02".to_owned());
        facts_of(facts, "node1").answers.insert("answers:10.88.0.100".to_owned(), Fact::Answers(mac));
    };
    assert_eq!(findings_after(&replaced), Vec::<String>::new());
}

#[test]
fn all_findings_are_reported_in_order_of_severity() {
    let cluster = cluster();
    let mut facts = healthy_facts(&cluster);
    facts.remove(&HostName::from("node2"));
    facts_of(&mut facts, "node1").selinux = "enforcing".to_owned();
    facts_of(&mut facts, "node3").root = false;
    let unreachable = BTreeMap::from([(HostName::from("node2"), Note::new("ssh-timeout").with("seconds", 10))]);
    let findings = preflight(&cluster, &facts, &unreachable, &BTreeMap::new());
    let lines: Vec<_> = findings.iter().map(line).collect();
    assert_eq!(lines, ["Error node2 ssh-timeout seconds=10", "Error node3 preflight-not-root user=root", SELINUX,]);
    assert!(findings.iter().any(|f| f.severity == Severity::Error));
}

#[test]
fn one_host_probes_each_virtual_ip_and_one_listens_for_vrrp() {
    let cluster = cluster();
    let expected = || ["firewall", "disk:/var/lib/etcd/quorate", "disk:/var/lib/mysql"].map(str::to_owned).to_vec();
    let network = |query: &FactQuery| matches!(query, FactQuery::Answers(_) | FactQuery::Vrids);
    let keys = |n: usize| -> Vec<String> {
        queries(&cluster, &cluster.hosts[n]).iter().filter(|l| network(l)).map(FactQuery::key).collect()
    };
    assert_eq!(keys(0), ["answers:10.88.0.100", "answers:10.88.0.101", "vrids"]);
    assert_eq!(keys(1), Vec::<String>::new());
    let local_keys = |n: usize| {
        let is_local = |query: &FactQuery| matches!(query, FactQuery::Firewall(_) | FactQuery::Disk(_));
        queries(&cluster, &cluster.hosts[n]).iter().filter(|l| is_local(l)).map(FactQuery::key).collect::<Vec<_>>()
    };
    assert_eq!((local_keys(0), local_keys(1)), (expected(), expected()));
    let five = model::parse(model::preset(Preset::FiveNode)).unwrap();
    let probe_count =
        five.hosts.iter().flat_map(|h| queries(&five, h)).filter(|l| matches!(l, FactQuery::Answers(_))).count();
    assert_eq!(probe_count, five.vips().count());
    assert_eq!(five.hosts.iter().filter(|h| queries(&five, h).contains(&FactQuery::Vrids)).count(), 1);
}

#[test]
fn disk_and_memory_minimums_apply_only_to_stateful_hosts() {
    let five = model::parse(model::preset(Preset::FiveNode)).unwrap();
    let mut facts = healthy_facts(&five);
    for facts in facts.values_mut() {
        facts.memory_mib = 256;
        facts.disk_free_mib = 100;
    }
    let findings = preflight(&five, &facts, &BTreeMap::new(), &BTreeMap::new());
    let members = [five.etcd_members(), five.database_members()].concat();
    for host in &five.hosts {
        let count = findings.iter().filter(|f| f.host.as_ref() == Some(&host.name)).count();
        let is_stateful = members.iter().any(|m| m.name == host.name);
        assert_eq!(count, if is_stateful { 2 } else { 0 }, "{}", host.name);
    }
}

#[test]
fn foreign_data_and_port_conflicts_block_a_replicated_database() {
    let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
    let mut facts = healthy_facts(&cluster);
    let clocks: BTreeMap<_, _> = facts.keys().map(|h| (h.clone(), 0)).collect();
    assert_eq!(preflight(&cluster, &facts, &BTreeMap::new(), &clocks), []);
    let shop = wire::facts::ReplicaFacts { foreign_schemas: vec!["shop".to_owned()], ..Default::default() };
    facts_of(&mut facts, "node2").answers.insert(FactQuery::Replication.key(), Fact::Replication(Box::new(shop)));
    facts_of(&mut facts, "node3").listening.push(listening("0.0.0.0", 9347, "python3"));
    let lines: Vec<_> = preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect();
    assert_eq!(
        lines,
        [
            "Error node2 preflight-foreign-data schemas=shop",
            "Error node3 preflight-port-taken port=9347 process=python3"
        ]
    );
}

#[test]
fn a_local_missing_or_temporary_backup_directory_is_a_warning() {
    let backup = |path: &str| format!("    galera: {{}}\n    backup: {{ to: {{ directory: {{ path: {path} }} }} }}\n#");
    let found = |path: &str, exists: bool, own_disk: bool| -> Vec<String> {
        let example = include_str!("../../../../examples/three-node.yaml");
        let cluster = model::parse(&example.replacen("    galera: {}", &backup(path), 1)).unwrap();
        let mut facts = healthy_facts(&cluster);
        let clocks = facts.keys().map(|h| (h.clone(), 0)).collect();
        facts_of(&mut facts, "node3")
            .answers
            .insert(format!("directory:{path}"), Fact::Directory(wire::DirectoryFacts { exists, own_disk }));
        preflight(&cluster, &facts, &BTreeMap::new(), &clocks).iter().map(line).collect()
    };
    assert!(found("/mnt/backup", true, false).is_empty());
    assert_eq!(found("/mnt/backup", true, true), ["Warning node3 preflight-backup-own-disk path=/mnt/backup"]);
    assert_eq!(found("/mnt/backup", false, true), ["Warning node3 preflight-backup-missing path=/mnt/backup"]);
    assert_eq!(found("/var/tmp/b", true, false), ["Warning node3 preflight-backup-cleared path=/var/tmp/b"]);
}

#[test]
fn a_buffer_pool_must_fit_into_the_hosts_memory() {
    let found = |pool: &str| {
        let text =
            model::preset(Preset::ThreeNode).replace("galera: {}", &format!("galera: {{ bufferPoolMib: {pool} }}"));
        let cluster = model::parse(&text).unwrap();
        let findings = preflight(&cluster, &healthy_facts(&cluster), &BTreeMap::new(), &BTreeMap::new());
        let pools = findings.into_iter().filter(|f| f.note.code == "preflight-buffer-pool");
        pools.map(|f| (f.severity, f.host.unwrap().to_string())).collect::<Vec<_>>()
    };
    let on_all = |severity| ["node1", "node2", "node3"].map(|h| (severity, h.to_owned())).to_vec();
    assert_eq!(found("4096"), []);
    assert_eq!(found("7000"), on_all(Severity::Warning));
    assert_eq!(found("8192"), on_all(Severity::Error));
}

#[test]
fn tables_that_galera_does_not_replicate_are_reported_once() {
    let cluster = cluster();
    let mut facts = healthy_facts(&cluster);
    for (name, host) in &mut facts {
        let listed = host.answers.iter_mut().find(|(key, _)| key.starts_with("printed:mariadb"));
        let printed =
            if name.as_str() == "node3" { Err("no server".to_owned()) } else { Ok("shop.a\nshop.b\n".to_owned()) };
        *listed.unwrap().1 = Fact::Printed(printed);
    }
    let findings = preflight(&cluster, &facts, &BTreeMap::new(), &BTreeMap::new());
    let notes: Vec<_> = findings.iter().map(|f| (f.host.is_none(), f.note.to_string())).collect();
    assert_eq!(notes, [(true, "preflight-tables-not-copied tables=shop.a, shop.b".to_owned())]);
}

const SELINUX: &str = "Warning node1 preflight-selinux";
