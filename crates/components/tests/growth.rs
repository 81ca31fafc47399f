//! No mount starts with an additional replica set while a mount without it may be running.

use std::collections::BTreeMap;

use components::{ClusterFacts, HostFacts, Start};
use model::HostName;
use wire::storage::{CLIENT_VOLFILE, MOUNT_DIR, MOUNT_HOLD_FILE, MOUNT_UNIT, STOPPED, VolumeExpansion};
use wire::{Fact, FactQuery, Facts, Resource};

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [control, storage] }
    - { name: b, address: 10.88.0.12, roles: [control, storage] }
    - { name: c, address: 10.88.0.13, roles: [control, storage] }
    - { name: d, address: 10.88.0.14, roles: [storage] }
  storage: { glusterfs: { replicas: 2, arbiters: [] }, mounts: [{ path: /files, roles: [control] }] }
";

/// The facts of a host in the named state.
fn facts(state: &str) -> Option<Facts> {
    let (sets, held) = match state {
        "away" => return None,
        "new" | "forgotten" => (0, None),
        "former" => (1, None),
        "stopping" => (1, Some("")),
        "held" => (1, Some(STOPPED)),
        "current" => (2, None),
        other => panic!("{other}"),
    };
    let answer = |path: &str, text: Option<String>| (FactQuery::File(path.into()).key(), Fact::File(text));
    let file = (sets > 0).then(|| "    type cluster/replicate\n".repeat(sets));
    Some(Facts {
        came_up: file.iter().map(|_| MOUNT_UNIT.to_owned()).collect(),
        owned: (state != "new").then(|| format!("unit:{MOUNT_UNIT}")).into_iter().collect(),
        answers: [
            answer(&format!("{MOUNT_DIR}/{CLIENT_VOLFILE}"), file),
            answer(MOUNT_HOLD_FILE, held.map(str::to_owned)),
        ]
        .into(),
        ..Facts::default()
    })
}

#[test]
fn volume_expansion_stops_all_mounts_before_restarting_any() {
    let (cluster, mounts) = (&model::parse(FILE).unwrap(), components::by_id("mount").unwrap());
    // The last host has no mount in the file. Each start is followed by the number of sets in the host's configuration.
    for (hosts, expected) in [
        ("new new new new", "-2 -2 -2"),
        ("new away new new", "-2 -2"),
        ("current away new new", "-2 -2"),
        ("former former new new", "hold1 hold1 growth-waits2"),
        ("former away new new", "-1 growth-needs-all2"),
        ("held stopping new new", "growth-waits2 hold1 growth-waits2"),
        ("former former new former", "growth-keeps-mounts1 -1 -2"),
        ("held forgotten new new", "growth-waits2 hold2 growth-waits2"),
        ("held away new new", "growth-unproved2 growth-unproved2"),
        ("held held new new", "release2 release2 release2"),
        ("held held new away", "growth-unproved2 growth-unproved2 growth-unproved2"),
        ("held away current new", "release2 -2"),
        ("current current former new", "-2 -2 hold1"),
    ] {
        let states = ["a", "b", "c", "d"].into_iter().zip(hosts.split(' '));
        let facts: BTreeMap<HostName, _> =
            states.filter_map(|(host, state)| Some((host.into(), facts(state)?))).collect();
        let starts = mounts.membership().plan(ClusterFacts { cluster, facts: &facts, recover_with: None }).starts;
        let describe = |host: &model::Host| {
            let sets = |resource| match resource {
                Resource::File { path, content, .. } if path.ends_with(CLIENT_VOLFILE) => {
                    Some(content.matches("cluster/replicate").count())
                }
                _ => None,
            };
            let sets = mounts
                .desired(HostFacts { cluster, host, facts: facts.get(&host.name)? })
                .into_iter()
                .find_map(sets)?;
            let start = match starts.get(&host.name) {
                None => "-",
                Some(Start::Prepare(actions)) if *actions == [Resource::Growth(VolumeExpansion::Hold)] => "hold",
                Some(Start::WithFlags { flags, .. }) if *flags == [Resource::Growth(VolumeExpansion::Release)] => {
                    "release"
                }
                Some(Start::Deferred(note) | Start::Refused(note)) => &note.code,
                other => panic!("{other:?}"),
            };
            Some(format!("{start}{sets}"))
        };
        assert_eq!(cluster.hosts.iter().filter_map(describe).collect::<Vec<_>>().join(" "), expected, "{hosts}");
    }
}
