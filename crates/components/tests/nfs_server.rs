//! The cluster's single NFS server: its clients, and the changes that would strand its files.

use std::collections::BTreeMap;

use components::{ClusterFacts, Component, HostFacts, Start};
use model::{Cluster, HostName};
use wire::engines::{Image, ImagePackage};
use wire::storage::MOUNT_UNIT;
use wire::storage::nfs_server::UNIT;
use wire::{DirectoryFacts, Fact, FactQuery, Facts, Resource, Traffic};

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [control] }
    - { name: b, address: 10.88.0.12, roles: [storage] }
    - { name: c, address: 10.88.0.13, roles: [compute] }
  storage: { nfs: {}, mounts: [{ path: /shared, roles: [storage, compute] }] }
";

fn cluster(changes: &[(&str, &str)]) -> Cluster {
    model::parse(&changes.iter().fold(FILE.to_owned(), |text, (from, to)| text.replace(from, to))).unwrap()
}

fn server() -> &'static dyn Component {
    components::by_id("nfs").unwrap()
}

fn desired(component: &str, cluster: &Cluster, host: &str) -> Vec<Resource> {
    let at = HostFacts { cluster, host: cluster.host(&host.into()).unwrap(), facts: &Facts::default() };
    components::by_id(component).unwrap().desired(at)
}

fn file<'r>(resources: &'r [Resource], name: &str) -> &'r str {
    let content = |resource: &'r Resource| match resource {
        Resource::File { path, content, .. } if path.ends_with(name) => Some(content.as_str()),
        _ => None,
    };
    resources.iter().find_map(content).unwrap()
}

#[test]
fn only_hosts_with_a_mount_and_platform_nodes_are_clients() {
    let with_platform = [("  storage:", "  platform: { kind: dce }\n  storage:")];
    for (changes, clients) in
        [(&[][..], "10.88.0.12, 10.88.0.13"), (&with_platform[..], "10.88.0.11, 10.88.0.12, 10.88.0.13")]
    {
        let resources = desired("nfs", &cluster(changes), "b");
        let export = file(&resources, "export.conf");
        for line in [&format!("Clients = {clients};"), "Path = \"/srv/nfs/files\";", "Name = VFS;"] {
            assert!(export.contains(line), "{export}");
        }
        assert!(file(&resources, "ganesha.conf").contains("RecoveryRoot = \"/srv/nfs/recovery\";"));
    }
}

#[test]
fn the_firewall_opens_the_port_only_to_cluster_hosts() {
    let cluster = cluster(&[]);
    let openings = components::firewall_rules(&cluster, &cluster.hosts[1]);
    let nfs = openings.iter().find(|it| matches!(&it.what, Traffic::Tcp(ports) if ports.contains(&2049))).unwrap();
    assert!(nfs.from.contains(&cluster.hosts[2].address), "{nfs:?}");
}

#[test]
fn only_the_mount_on_the_server_host_is_ordered_after_the_nfs_unit() {
    let cluster = cluster(&[]);
    for (host, is_ordered) in [("b", true), ("c", false)] {
        let resources = desired(components::MOUNT, &cluster, host);
        assert!(file(&resources, "export.json").contains("\"10.88.0.12\""));
        assert_eq!(file(&resources, MOUNT_UNIT).contains(&format!("After={UNIT}")), is_ordered);
    }
}

#[test]
fn nfs_ganesha_comes_from_the_engine_image_or_else_from_a_package() {
    let cluster = cluster(&[]);
    let at = HostFacts { cluster: &cluster, host: &cluster.hosts[1], facts: &Facts::default() };
    let with = Image { packages: [("nfs-ganesha-vfs".to_owned(), ImagePackage::default())].into(), ..Image::default() };
    for (image, is_from_image) in [(with, true), (Image::default(), false)] {
        let resources = components::installed::desired(server(), at, &image);
        assert_eq!(resources.contains(&Resource::package("nfs-ganesha-vfs")), !is_from_image);
        assert_eq!(file(&resources, UNIT).contains("BindReadOnlyPaths="), is_from_image);
    }
}

#[test]
fn an_empty_export_is_created_only_for_a_cluster_without_shared_files() {
    // Whether the directory exists and is on the system disk, and the units that have run on the server and a client.
    let start = |cluster: &Cluster, (exists, own_disk): (bool, bool), ran: [&[&str]; 2]| {
        let [mut on_server, on_client] = ran
            .map(|units| Facts { came_up: units.iter().map(|unit| (*unit).to_owned()).collect(), ..Facts::default() });
        let key = FactQuery::Directory("/srv/nfs/files".into()).key();
        on_server.answers.insert(key, Fact::Directory(DirectoryFacts { exists, own_disk }));
        let facts = BTreeMap::from([(HostName::from("b"), on_server), (HostName::from("c"), on_client)]);
        let plan = server().membership().plan(ClusterFacts { cluster, facts: &facts, recover_with: None });
        match &plan.starts[&HostName::from("b")] {
            Start::Plain => "starts".to_owned(),
            Start::WithFlags { .. } => "creates".to_owned(),
            Start::Deferred(note) => format!("waits: {}", note.code),
            Start::Refused(note) => format!("refused: {}", note.code),
            other @ Start::Prepare(_) => panic!("{other:?}"),
        }
    };
    let new: [&[&str]; 2] = [&[], &[]];
    let served: [&[&str]; 2] = [&[UNIT], &[MOUNT_UNIT]];
    let successor: [&[&str]; 2] = [&[], &[MOUNT_UNIT]];
    for (directory, ran, expected) in [
        ((false, false), new, "creates"),
        ((true, false), new, "starts"),
        ((false, true), new, "refused: nfs-on-system-disk"),
        ((true, false), served, "starts"),
        ((false, true), served, "waits: nfs-data-missing"),
        ((false, false), served, "waits: nfs-data-missing"),
        ((false, false), successor, "refused: nfs-data-not-migrated"),
        ((true, false), successor, "starts"),
    ] {
        assert_eq!(start(&cluster(&[]), directory, ran), expected, "{directory:?} {ran:?}");
    }
    assert_eq!(start(&cluster(&[("nfs: {}", "nfs: { systemDisk: true }")]), (false, true), new), "creates");
}

#[test]
fn changes_that_abandon_the_nfs_data_are_refused() {
    let cases: [(&[(&str, &str)], bool); 6] = [
        (&[("nfs: {}", "nfs: { directory: /data }")], true),
        (&[("nfs: {}", "external: { address: nas, export: / }"), ("[storage]", "[compute]")], true),
        (&[("nfs: {}", "glusterfs: {}"), ("[compute]", "[compute, storage]")], true),
        (&[("[compute]", "[compute, storage]"), ("[storage]", "[compute]")], true),
        (&[("nfs: {}", "nfs: { systemDisk: true }"), ("/shared", "/files")], false),
        // A host replacement is checked later, by the guard and when the successor starts.
        (&[("b, address: 10.88.0.12", "d, address: 10.88.0.14")], false),
    ];
    for (changes, is_refused) in cases {
        let refusal = server().preflight().change_refusal(&cluster(&[]), &cluster(changes));
        assert_eq!(refusal.map(|note| note.code).as_deref(), is_refused.then_some("nfs-data-stays"), "{changes:?}");
    }
}
