//! Which directories are served as GlusterFS bricks, and which cluster file changes a volume allows.

use components::{ClusterFacts, Component, HostFacts, Start};
use model::{Cluster, HostName};
use wire::storage::{BRICK_DIR, BRICK_UNIT, BrickFacts};
use wire::{Fact, Facts, Resource};

const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [storage], failureDomain: { rack: r1 } }
    - { name: b, address: 10.88.0.12, roles: [storage], failureDomain: { rack: r2 } }
    - { name: near, address: 10.88.0.13, roles: [control], failureDomain: { rack: r1 } }
    - { name: c, address: 10.88.0.14, roles: [compute], failureDomain: { rack: r3 } }
  storage: { glusterfs: {} }
";

fn bricks() -> &'static dyn Component {
    components::by_id("glusterfs").unwrap()
}

fn cluster(from: &str, to: &str) -> Cluster {
    assert!(FILE.contains(from), "{from}");
    model::parse(&FILE.replace(from, to)).unwrap()
}

/// The facts of a host in the named state.
fn facts(position: usize, state: &str) -> Option<Facts> {
    let label = |position: usize| Some(format!("cluster demo, brick {} of 3, 2 copies", position + 1));
    let complete = BrickFacts { place: label(position), prepared: true, filled: true, ..BrickFacts::default() };
    let (brick, served) = match state {
        "away" => return None,
        "new" => (BrickFacts::default(), false),
        "new-on-system-disk" => (BrickFacts { system_disk: true, ..BrickFacts::default() }, false),
        "prepared" => (BrickFacts { filled: false, ..complete }, true),
        "whole" => (complete, true),
        "knows-of-a-later-a" => {
            (BrickFacts { generations: [("shared-client-0".to_owned(), 1)].into(), ..complete }, false)
        }
        "serves-beside-a-later-a" => {
            (BrickFacts { generations: [("shared-client-0".to_owned(), 1)].into(), ..complete }, true)
        }
        "later" => (BrickFacts { generation: 1, ..complete }, false),
        "left-behind" => (complete, false),
        "of-other-place" => (BrickFacts { place: label(position + 1), ..complete }, false),
        "foreign" => (BrickFacts { filled: true, ..BrickFacts::default() }, false),
        "emptied" => (BrickFacts::default(), true),
        "unmounted" => (BrickFacts { unmounted: Some("/srv".into()), ..BrickFacts::default() }, true),
        other => panic!("{other}"),
    };
    Some(Facts {
        answers: [("brick:/srv/glusterfs".to_owned(), Fact::Brick(brick))].into(),
        owned: served.then(|| format!("directory:{BRICK_DIR}")).into_iter().collect(),
        came_up: served.then(|| BRICK_UNIT.to_owned()).into_iter().collect(),
        ..Facts::default()
    })
}

/// Summarizes the planned starts of the hosts a, b and their arbiter c.
fn starts(cluster: &Cluster, states: &str, recover_with: Option<&str>) -> String {
    let hosts = ["a", "b", "c"].into_iter().zip(states.split(' ')).enumerate();
    let facts = hosts.filter_map(|(position, (host, state))| Some((host.into(), facts(position, state)?))).collect();
    let recover_with = recover_with.map(HostName::from);
    let membership =
        bricks().membership().plan(ClusterFacts { cluster, facts: &facts, recover_with: recover_with.as_ref() });
    let describe = |start: &Start| match start {
        Start::Plain => "plain".to_owned(),
        Start::WithFlags { flags, after } => {
            let [Resource::NewBrick(brick)] = flags.as_slice() else { panic!("{flags:?}") };
            assert_eq!(brick.sources.len(), after.len(), "the sources start first, to mark the new brick");
            format!("new({})", after.iter().map(HostName::as_str).collect::<String>())
        }
        Start::Deferred(note) => format!("waits:{}", note.code),
        Start::Refused(note) => format!("refused:{}", note.code),
        Start::Prepare(actions) => panic!("{actions:?}"),
    };
    membership.starts.values().map(describe).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_stale_brick_is_never_served_as_current() {
    let cluster = cluster("", "");
    for (hosts, expected) in [
        ("new new new", "new() new() new()"),
        ("prepared new new", "plain new() new()"),
        ("prepared away whole", "plain plain"),
        ("prepared serves-beside-a-later-a away", "waits:brick-needs-all plain"),
        ("new away new", "waits:brick-needs-all waits:brick-needs-all"),
        ("new-on-system-disk new new-on-system-disk", "refused:brick-on-system-disk new() new()"),
        ("whole away whole", "plain plain"),
        ("whole emptied whole", "plain new(ac) plain"),
        ("whole new new", "plain new(a) new(a)"),
        ("whole emptied away", "plain waits:brick-needs-all"),
        ("whole unmounted whole", "plain waits:brick-unmounted plain"),
        ("whole left-behind whole", "plain refused:brick-outdated plain"),
        ("left-behind left-behind left-behind", "plain plain plain"),
        ("left-behind knows-of-a-later-a left-behind", "refused:brick-outdated plain plain"),
        ("later knows-of-a-later-a left-behind", "plain plain plain"),
        ("of-other-place left-behind left-behind", "refused:brick-of-another plain plain"),
        ("foreign new new", "refused:brick-of-another waits:bricks-lost waits:bricks-lost"),
        ("emptied emptied whole", "waits:bricks-lost waits:bricks-lost plain"),
        ("emptied emptied emptied", "waits:bricks-lost waits:bricks-lost waits:bricks-lost"),
    ] {
        assert_eq!(starts(&cluster, hosts, None), expected, "{hosts}");
    }
    assert_eq!(starts(&cluster, "emptied emptied emptied", Some("a")), "new() new() new()");
    assert_eq!(
        starts(&cluster, "emptied whole whole", Some("a")),
        "new(bc) plain plain",
        "recovery never discards existing files"
    );
}

#[test]
fn two_replicas_without_an_arbiter_need_an_explicit_opt_in() {
    let two: Vec<_> = FILE.lines().filter(|line| !line.contains("name: near") && !line.contains("name: c,")).collect();
    let two = two.join("\n").replace("a, address: 10.88.0.11, roles: [", "a, address: 10.88.0.11, roles: [control, ");
    let refused = "refused:glusterfs-no-arbiter refused:glusterfs-no-arbiter";
    assert_eq!(starts(&model::parse(&two).unwrap(), "new new", None), refused);
    let opted_in = two.replace("glusterfs: {}", "glusterfs: { arbiters: [] }");
    assert_eq!(starts(&model::parse(&opted_in).unwrap(), "new new", None), "new() new()");
}

#[test]
fn a_brick_moves_only_when_its_host_is_removed() {
    let before = cluster("", "");
    assert_eq!(before.glusterfs().unwrap().sets[0].arbiter, Some("c".into()), "it shares no rack with a replica");
    let a = "    - { name: a, address: 10.88.0.11, roles: [storage], failureDomain: { rack: r1 } }\n";
    let last = "  storage:";
    let swapped = model::parse(&FILE.replace(a, "").replace(last, &format!("{a}{last}"))).unwrap();
    let more = "    - { name: d, address: 10.88.0.15, roles: [storage] }\n    - { name: e, address: 10.88.0.16, roles: [storage] }\n";
    let grown = cluster(last, &format!("{more}{last}"));
    assert_eq!(bricks().preflight().change_refusal(&grown, &before).unwrap().code, "glusterfs-places-fixed");
    for (after, expected) in [
        (cluster("name: b, address: 10.88.0.12", "name: b2, address: 10.88.0.22"), ""),
        (cluster("name: c, address: 10.88.0.14", "name: c2, address: 10.88.0.24"), ""),
        (cluster("glusterfs: {}", "glusterfs: { arbiters: [c] }, mounts: [{ path: /files }]"), ""),
        (cluster("glusterfs: {}", "glusterfs: { arbiters: [near] }"), "glusterfs-places-fixed"),
        (cluster("glusterfs: {}", "glusterfs: { arbiters: [] }"), "glusterfs-places-fixed"),
        (cluster(last, &format!("{more}{last}")), ""),
        (cluster(a, &format!("{more}{a}")), "glusterfs-places-fixed"),
        (
            model::parse(
                &FILE
                    .replace("roles: [compute]", "roles: [storage]")
                    .replace("roles: [control]", "roles: [control, storage]"),
            )
            .unwrap(),
            "glusterfs-no-arbiter",
        ),
        (swapped, "glusterfs-places-fixed"),
        (cluster("glusterfs: {}", "glusterfs: { directory: /data }"), "glusterfs-key-fixed"),
        (cluster("glusterfs: {}", "glusterfs: { tls: false }"), "glusterfs-key-fixed"),
    ] {
        assert_eq!(
            bricks().preflight().change_refusal(&before, &after).map(|note| note.code).unwrap_or_default(),
            expected,
            "{:?}",
            after.storage
        );
    }
}

#[test]
fn a_host_that_is_renamed_in_the_file_keeps_its_brick() {
    let (before, after) = (cluster("name: b,", "name: old,"), cluster("", ""));
    assert_eq!(bricks().preflight().change_refusal(&before, &after), None);
    assert_eq!(starts(&after, "whole whole whole", None), "plain plain plain");
}

#[test]
fn a_changed_watcher_configuration_triggers_the_brick_watcher_unit() {
    let cluster = cluster("", "");
    let desired = bricks().desired(HostFacts { cluster: &cluster, host: &cluster.hosts[0], facts: &Facts::default() });
    let file = desired.iter().find(|resource| resource.key().ends_with(wire::storage::WATCH_CONFIG)).unwrap();
    let units: Vec<_> = file.triggers().iter().map(|trigger| trigger.unit.clone()).collect();
    assert_eq!(units, [wire::storage::BRICK_WATCH_UNIT]);
}
