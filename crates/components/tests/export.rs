//! Which external NFS servers are accepted, and how hosts are configured for them.

use components::{ClusterFacts, Component, HostFacts, Start};
use model::Cluster;
use wire::storage::nfs::{ExportCheckResult, ExportFacts, LockTestResult};
use wire::{Disk, Fact, FactQuery, Facts, Note, Resource};

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [control] }
    - { name: b, address: 10.88.0.12, roles: [compute] }
    - { name: c, address: 10.88.0.13, roles: [compute] }
  storage: { external: { address: nas, export: /data } }
";

fn mounts() -> &'static dyn Component {
    components::by_id(components::MOUNT).unwrap()
}

fn healthy_export() -> ExportFacts {
    let disk = Disk { size: 100 << 30, free: 50 << 30, ..Disk::default() };
    ExportFacts {
        version: "4.1".to_owned(),
        root_stays: true,
        locks: LockTestResult::Exclusive,
        disk,
        round_trip_us: 400,
    }
}

/// The findings other than `export-mounts`, and whether the host is refused.
fn findings_summary(cluster: &Cluster, check_result: Option<ExportCheckResult>) -> (String, bool) {
    let host = &cluster.hosts[0];
    let facts = Facts { answers: [("export".to_owned(), Fact::Export(check_result))].into(), ..Facts::default() };
    let findings = mounts().preflight().host_findings(HostFacts { cluster, host, facts: &facts }).into_iter();
    let lines: Vec<_> = findings
        .filter(|f| f.note.code != "export-mounts")
        .map(|f| format!("{:?} {}", f.severity, f.note.code))
        .collect();
    let facts = [(host.name.clone(), facts)].into();
    let starts = mounts().membership().plan(ClusterFacts { cluster, facts: &facts, recover_with: None }).starts;
    (lines.join(", "), matches!(starts.get(&host.name), Some(Start::Refused(_))))
}

#[test]
fn data_loss_risks_are_errors_and_other_problems_are_warnings() {
    let cluster = model::parse(FILE).unwrap();
    let nearly_full = Disk { size: 100 << 30, free: 1 << 30, ..Disk::default() };
    for (found, expected, refused) in [
        (healthy_export(), "Info export-locks", false),
        (ExportFacts { root_stays: false, ..healthy_export() }, "Warning export-squashes, Info export-locks", false),
        (ExportFacts { locks: LockTestResult::Doubled, ..healthy_export() }, "Error export-locks-doubled", true),
        (
            ExportFacts { locks: LockTestResult::Refused(String::new()), ..healthy_export() },
            "Error export-no-locks",
            true,
        ),
        (ExportFacts { locks: LockTestResult::Granted, ..healthy_export() }, "Info export-locks-alone", false),
        (ExportFacts { locks: LockTestResult::Untried, ..healthy_export() }, "Warning export-locks-untried", false),
        (
            ExportFacts { disk: nearly_full, round_trip_us: 9000, ..healthy_export() },
            "Info export-locks, Warning export-filling, Warning export-far",
            false,
        ),
        (ExportFacts { disk: Disk::default(), ..healthy_export() }, "Info export-locks", false),
    ] {
        assert_eq!(findings_summary(&cluster, Some(Ok(found))), (expected.to_owned(), refused));
    }
    assert_eq!(
        findings_summary(&cluster, Some(Err(Note::new("export-denied")))),
        ("Error export-denied".to_owned(), true)
    );
    assert_eq!(
        findings_summary(&cluster, None),
        (String::new(), false),
        "an export that is in use blocks no other work"
    );
    let rainbond = include_str!("../../../examples/rainbond-5.17-external.yaml");
    let rainbond = model::parse(&rainbond.replace("nas.example.com", "nas.example.com, export: /")).unwrap();
    assert!(findings_summary(&rainbond, Some(Ok(ExportFacts { root_stays: false, ..healthy_export() }))).1, "R517-7");
}

#[test]
fn the_first_two_hosts_are_partners_in_the_nfs_lock_check() {
    let cluster = model::parse(FILE).unwrap();
    let partner = |host| {
        mounts().queries(&cluster, host).into_iter().find_map(|query| match query {
            FactQuery::Export(check) => check.partner,
            _ => None,
        })
    };
    assert_eq!(cluster.hosts.iter().map(partner).collect::<Vec<_>>(), [Some("b".into()), Some("a".into()), None]);
}

#[test]
fn only_nfs_v3_needs_a_package_and_statd() {
    let needs = |file: &str| {
        let cluster = model::parse(file).unwrap();
        let desired =
            mounts().desired(HostFacts { cluster: &cluster, host: &cluster.hosts[0], facts: &Facts::default() });
        (desired.contains(&Resource::package("nfs-common")), format!("{desired:?}").contains("Wants=rpc-statd.service"))
    };
    assert_eq!((needs(FILE), needs(&FILE.replace("/data", "/data, version: 3"))), ((false, false), (true, true)));
}
