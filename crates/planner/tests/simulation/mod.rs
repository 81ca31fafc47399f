//! Simulates complete cluster changes: bootstrap, scaling, disk and host replacement, address changes and upgrades. At
//! any moment, a host may lose power or the CLI may be killed. Later runs must finish the change, and at all times
//! there must be one etcd cluster, and one database with every acknowledged write.

mod database;
mod etcd;
mod galera;
mod guard;
mod hosts;
mod large;
mod replicated;
mod site;

use proptest::prelude::*;
use site::{Fault, Site};

/// The database that the hosts run alongside etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    EtcdOnly,
    Galera,
    Replication,
}

/// The database hosts. A replicated database has at most three.
fn database_hosts(kind: Kind, hosts: &[u8]) -> Vec<u8> {
    match kind {
        Kind::EtcdOnly => vec![],
        Kind::Galera => hosts.to_vec(),
        Kind::Replication => hosts.iter().copied().filter(|n| [1, 3, 4].contains(n)).collect(),
    }
}

fn file(kind: Kind, hosts: &[u8]) -> String {
    let data = database_hosts(kind, hosts);
    let roles = |n: &u8| if data.contains(n) { "control, database" } else { "control" };
    let host = |n: &u8| format!("    - {{ name: n{n}, address: 10.0.0.{n}, roles: [{}] }}\n", roles(n));
    let hosts: String = hosts.iter().map(host).collect();
    let database = |mode| {
        format!(
            "  endpoints: [{{ name: database, vip: 10.0.0.101 }}]\n  database: {{ {mode}: {{}}, schemas: [{{ name: platform }}] }}\n"
        )
    };
    let database = match (kind, data.len()) {
        (Kind::EtcdOnly, _) => String::new(),
        (_, 1) => database("single"),
        (Kind::Galera, _) => database("galera"),
        (Kind::Replication, _) => database("replication"),
    };
    format!(
        "apiVersion: quorate.dev/v1alpha1\nkind: Cluster\nmetadata: {{ name: sim }}\nspec:\n  ssh: {{ user: root }}\n  \
         networks: [{{ name: lan, cidr: 10.0.0.0/24 }}]\n  hosts:\n{hosts}{database}"
    )
}

/// The names of etcd's voting members.
fn voters(site: &Site) -> Vec<String> {
    let cluster = *site.world.formed.first().unwrap();
    assert!(site.world.has_quorum(cluster), "etcd has its quorum");
    let peers = &site.world.clusters[cluster].1;
    let mut names: Vec<_> = peers.iter().filter(|p| !p.learner).map(|p| p.name.clone()).collect();
    assert_eq!(names.len(), peers.len(), "no learner remains: {peers:?}");
    names.sort_unstable();
    names
}

fn names(hosts: &[u8]) -> Vec<String> {
    hosts.iter().map(|n| format!("n{n}")).collect()
}

/// A cluster's life cycle: 1 → 3 → 5 → 3 hosts, and then one host gets new disks.
const STAGES: [&[u8]; 5] = [&[1], &[1, 2, 3], &[1, 2, 3, 4, 5], &[3, 4, 5], &[3, 4, 5]];

const LEAVING: [&str; 2] = ["n1", "n2"];
/// The number of actions in the removal of one host.
const REMOVAL_ACTIONS: usize = 3;

fn run_stage(mut site: Site, kind: Kind, stage: usize, faults: &[Fault]) -> Site {
    match stage {
        3 => site.remove(&file(kind, STAGES[2]), &LEAVING, Fault::Nothing),
        4 => site.wipe("n4"),
        _ => {}
    }
    converge(site, kind, stage, faults)
}

fn converge(site: Site, kind: Kind, stage: usize, faults: &[Fault]) -> Site {
    converge_to(site, kind, (&file(kind, STAGES[stage]), STAGES[stage]), faults)
}

fn converge_to(mut site: Site, kind: Kind, (text, hosts): (&str, &[u8]), faults: &[Fault]) -> Site {
    site.log = vec![format!("{kind:?}, {hosts:?}, {faults:?}")];
    site.max_moment = 0;
    site.converge(text, faults);
    assert_eq!(voters(&site), names(hosts), "{}", site.log.join("\n"));
    let all = vec![Some(site.database.acknowledged); database_hosts(kind, hosts).len()];
    assert_eq!(site.writes_per_server(), all, "{}", site.log.join("\n"));
    site
}

/// A power loss of each host and a kill of the CLI, at the moments of a run. With `QUORATE_PROOF` at every moment, and
/// otherwise at every `stride`th, starting at the seed.
fn faults(moments: usize, hosts: usize, stride: usize) -> impl Iterator<Item = Fault> {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse::<usize>().ok());
    let step = if std::env::var_os("QUORATE_PROOF").is_some() { 1 } else { stride };
    let first = 1 + number("QUORATE_SEED").unwrap_or_default() % step;
    let faults_at =
        move |moment| (0..hosts).map(move |host| Fault::PowerLoss(host, moment)).chain([Fault::CliKilled(moment)]);
    (first..=moments).step_by(step).flat_map(faults_at)
}

/// Injects faults into the first run of each of these stages.
fn inject_faults_per_stage(mut site: Site, kind: Kind, stages: std::ops::Range<usize>, stride: usize) {
    for stage in stages {
        let faultless = run_stage(site.clone(), kind, stage, &[]);
        for fault in faults(faultless.max_moment, STAGES[stage].len(), stride) {
            run_stage(site.clone(), kind, stage, &[fault]);
        }
        site = faultless;
    }
}

#[test]
fn later_runs_repair_any_single_fault() {
    inject_faults_per_stage(Site::default(), Kind::EtcdOnly, 0..STAGES.len(), 5);
}

#[test]
fn conversion_to_galera_keeps_all_writes_despite_any_single_fault() {
    inject_faults_per_stage(Site::with_faults_in(&["mariadb", "galera"]), Kind::Galera, 0..STAGES.len(), 5);
}

#[test]
fn galera_is_bootstrapped_once_despite_any_single_fault() {
    inject_faults_per_stage(Site::with_faults_in(&["galera"]), Kind::Galera, 1..2, 5);
}

#[test]
fn conversion_to_replication_keeps_all_writes_despite_any_single_fault() {
    inject_faults_per_stage(Site::with_faults_in(&["mariadb", "replication"]), Kind::Replication, 0..STAGES.len(), 5);
}

#[test]
fn a_replicated_database_is_bootstrapped_once_despite_any_single_fault() {
    inject_faults_per_stage(Site::with_faults_in(&["replication"]), Kind::Replication, 1..2, 5);
}

#[test]
fn a_removal_completes_despite_any_single_fault() {
    for kind in [Kind::EtcdOnly, Kind::Galera, Kind::Replication] {
        let grown = (0..3).fold(Site::default(), |site, stage| run_stage(site, kind, stage, &[]));
        for moment in 1..=REMOVAL_ACTIONS * LEAVING.len() {
            for fault in
                (0..STAGES[2].len()).map(|host| Fault::PowerLoss(host, moment)).chain([Fault::CliKilled(moment)])
            {
                let mut site = grown.clone();
                site.log = vec![format!("{kind:?}, {fault:?}")];
                site.remove(&file(kind, STAGES[2]), &LEAVING, fault);
                converge(site, kind, 3, &[]);
            }
        }
    }
}

fn three_node_site(kind: Kind, faulty_components: &'static [&'static str]) -> Site {
    (0..2).fold(Site::with_faults_in(faulty_components), |site, stage| run_stage(site, kind, stage, &[]))
}

/// n4 replaces n1, which bootstrapped everything.
const AFTER_REPLACEMENT: &[u8] = &[2, 3, 4];
const STATEFUL_COMPONENTS: &[&str] = &["etcd", "galera", "replication"];

/// Faults at every moment of one host's removal, regardless of the seed.
fn removal_faults(hosts: usize) -> impl Iterator<Item = Fault> {
    (1..=REMOVAL_ACTIONS).flat_map(move |moment| {
        (0..hosts).map(move |host| Fault::PowerLoss(host, moment)).chain([Fault::CliKilled(moment)])
    })
}

#[test]
fn a_replacement_joins_before_the_old_host_leaves_despite_any_single_fault() {
    for kind in [Kind::Galera, Kind::Replication] {
        let (site, after) = (three_node_site(kind, STATEFUL_COMPONENTS), file(kind, AFTER_REPLACEMENT));
        let (both, _) = planner::host_removal::with_successors(&file(kind, STAGES[1]), &after).unwrap();
        let join = |faults: &[Fault]| converge_to(site.clone(), kind, (&both, &[1, 2, 3, 4]), faults);
        let joined = join(&[]);
        for fault in faults(joined.max_moment, 4, 5) {
            join(&[fault]);
        }
        for fault in removal_faults(4) {
            let mut site = joined.clone();
            site.remove(&both, &["n1"], fault);
            converge_to(site, kind, (&after, AFTER_REPLACEMENT), &[]);
        }
    }
}

#[test]
fn a_lost_host_is_replaced_despite_any_additional_fault() {
    for kind in [Kind::Galera, Kind::Replication] {
        let (mut site, before, after) =
            (three_node_site(kind, STATEFUL_COMPONENTS), file(kind, STAGES[1]), file(kind, AFTER_REPLACEMENT));
        site.lose(&before, "n1");
        let replace = |removal: Fault, join: &[Fault]| {
            let mut site = site.clone();
            site.remove(&before, &["n1"], removal);
            converge_to(site, kind, (&after, AFTER_REPLACEMENT), join)
        };
        for fault in removal_faults(STAGES[1].len()) {
            replace(fault, &[]);
        }
        for fault in faults(replace(Fault::Nothing, &[]).max_moment, AFTER_REPLACEMENT.len(), 5) {
            replace(Fault::Nothing, &[fault]);
        }
    }
}

#[test]
fn names_never_resolve_to_an_unassigned_address_despite_any_single_fault() {
    for kind in [Kind::Galera, Kind::Replication] {
        let (site, moved) = (three_node_site(kind, &[]), file(kind, STAGES[1]).replace("10.0.0.101", "10.0.0.111"));
        let moves = |site: &Site, faults: &[Fault]| converge_to(site.clone(), kind, (&moved, STAGES[1]), faults);
        for fault in faults(moves(&site, &[]).max_moment, STAGES[1].len(), 5) {
            let site = moves(&site, &[fault]);
            assert_eq!(site.dangling_names, 0, "{}", site.log.join("\n"));
        }
        let mut without_overlap = site;
        without_overlap.skips_overlap = true;
        assert_ne!(
            moves(&without_overlap, &[]).dangling_names,
            0,
            "{kind:?}: without the overlap, a name would dangle"
        );
    }
}

/// Three hosts whose package source has newer engines.
fn before_an_upgrade(kind: Kind) -> Site {
    let mut site = three_node_site(kind, &[]);
    // Reset the outages that were counted while the cluster had a single host.
    (site.available_version, site.guard.outages) = (1, 0);
    site
}

#[test]
fn an_upgrade_completes_and_keeps_quorum_despite_any_single_fault() {
    for kind in [Kind::Galera, Kind::Replication] {
        let site = before_an_upgrade(kind);
        let moments = converge(site.clone(), kind, 1, &[]).max_moment;
        for fault in faults(moments, STAGES[1].len(), 2) {
            let upgraded = converge(site.clone(), kind, 1, &[fault]);
            let log = upgraded.log.join("\n");
            assert_eq!(upgraded.guard.outages, 0, "{log}");
            for (host, machine) in &upgraded.world.machines {
                let server = upgraded.database.servers.get(host).filter(|server| server.is_running());
                assert_eq!(machine.resources["package:etcd-server"], "1", "{log}");
                assert!(server.is_none() || machine.resources["package:mariadb-server"] == "1", "{log}");
                assert!(!machine.restart_pending && server.is_none_or(|server| !server.restart_pending), "{log}");
            }
        }
    }
}

#[test]
fn an_upgrade_without_the_guard_loses_quorum() {
    let mut site = before_an_upgrade(Kind::EtcdOnly);
    site.guard.off = true;
    let lost = |host| converge(site.clone(), Kind::EtcdOnly, 1, &[Fault::PowerLoss(host, 1)]).guard.outages;
    assert_ne!((0..STAGES[1].len()).map(lost).sum::<usize>(), 0);
}

fn fault() -> impl Strategy<Value = Fault> {
    prop_oneof![
        Just(Fault::Nothing),
        (0..5_usize, 1..60_usize).prop_map(|(host, moment)| Fault::PowerLoss(host, moment)),
        (1..60_usize).prop_map(Fault::CliKilled),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn later_runs_repair_several_faults(faults in prop::collection::vec(prop::array::uniform2(fault()), 5)) {
        faults.iter().enumerate().fold(Site::default(), |site, (stage, faults)| run_stage(site, Kind::EtcdOnly, stage, faults));
    }
}
