//! Singleton services: their dependencies, the refusals that prevent a second instance, and the export's clients.

use components::{Capability, ClusterFacts, Component, HostFacts, Losses, Start};
use model::{Cluster, HostName};
use serde_json::{Value, json};
use wire::{Fact, FactQuery, Facts, Resource, UnitFacts};

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [storage] }
    - { name: b, address: 10.88.0.12, roles: [storage] }
    - { name: c, address: 10.88.0.13, roles: [compute] }
    - { name: d, address: 10.88.0.14, roles: [control] }
    - { name: edge, address: 10.88.0.15, roles: [gateway] }
  storage: { glusterfs: { arbiters: [c] }, export: { vip: 10.88.0.106 } }
  services: [{ name: web, hosts: [a, b], run: { unit: nginx, once: true } }]
";

fn services() -> &'static dyn Component {
    components::by_id(components::SERVICE).unwrap()
}

#[test]
fn the_nfs_export_needs_one_of_its_hosts_the_bricks_and_etcd() {
    let rules = components::capabilities(&model::parse(FILE).unwrap());
    let (_, rule) = rules.iter().find(|(capability, _)| *capability == Capability::Export).unwrap();
    let survives = |lost: &[&str]| rule.holds(Losses::AtOnce, &|_, host| !lost.contains(&host.as_str()));
    assert_eq!([&["a"][..], &["b", "edge"], &["a", "c"], &["d"]].map(survives), [true, true, false, false]);
}

#[test]
fn a_singleton_is_refused_if_an_unfenced_server_may_run() {
    let cluster = model::parse(FILE).unwrap();
    let several = model::parse(&FILE.replace("once: true", "storage: true")).unwrap();
    assert_eq!(services().preflight().change_refusal(&several, &cluster).unwrap().code, "once-was-several");
    assert_eq!(services().preflight().change_refusal(&cluster, &several), None);

    let refused = |came_up: &[String]| {
        let runs = Fact::Unit(UnitFacts { exists: true, active: "active".to_owned(), ..UnitFacts::default() });
        let answers = [(FactQuery::Unit("nginx.service".to_owned()).key(), runs)].into();
        let facts = [(HostName::from("b"), Facts { answers, came_up: came_up.to_vec(), ..Facts::default() })].into();
        let starts =
            services().membership().plan(ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None }).starts;
        matches!(&starts[&HostName::from("b")], Start::Refused(note) if note.code == "once-runs-already")
    };
    assert_eq!((refused(&[]), refused(&[wire::singleton::lease_controller_unit("web")])), (true, false));
}

#[test]
fn export_clients_default_to_the_hosts_that_run_containers() {
    let clients = |cluster: &Cluster| {
        let resources = services().desired(HostFacts { cluster, host: &cluster.hosts[0], facts: &Facts::default() });
        let line = |resource: &Resource| match resource {
            Resource::File { content, .. } => Some(content.split_once("Clients = ")?.1.split_once(';')?.0.to_owned()),
            _ => None,
        };
        resources.iter().find_map(line).unwrap()
    };
    assert_eq!(clients(&model::parse(FILE).unwrap()), "10.88.0.13, 10.88.0.14");
    let named = FILE.replace("106 }", "106, clients: [gateway, 10.1.0.0/16] }");
    assert_eq!(clients(&model::parse(&named).unwrap()), "10.1.0.0/16, 10.88.0.15");
}

#[test]
fn the_storage_class_uses_the_export_and_retains_volumes() {
    let class = |file: &str| components::storage_class(&model::parse(file).unwrap(), "no: 1");
    let own: Value = serde_saphyr::from_str(&class(FILE).unwrap()).unwrap();
    assert_eq!((&own["metadata"]["name"], &own["reclaimPolicy"]), (&json!("no: 1"), &json!("Retain")));
    assert_eq!(own["parameters"], json!({ "server": "10.88.0.106", "share": "/" }));
    let without = class(&FILE.replace(", export: { vip: 10.88.0.106 }", ""));
    assert_eq!(without.unwrap_err().code, "storage-class-no-export");
}
