//! The shared storage on a client host: one mount, and a watcher that probes it with writes.

use minijinja::context;
use model::{Cluster, Glusterfs, Host};
use wire::engines::Image;
use wire::storage::{
    BRICK_HOSTS_FILE, BRICK_UNIT, CLIENT_VOLFILE, MOUNT_DIR, MOUNT_SOURCE, MOUNT_UNIT, MOUNT_WATCH_UNIT, NAMES_MARKER,
};
use wire::{FactQuery, Fault, Note, Probe, ProbeKind, Resource, UnitEffect};

use super::volume::{self, ClientKind};
use super::{expansion, export, watcher};
use crate::component::*;
use crate::shared::addresses::HOSTS_FILE;
use crate::shared::ids::{self, MOUNT as ID};
use crate::shared::{capacity, placement, plain_file, render, running_unit, trigger};
use crate::singleton::config;

pub struct Mounts;
declare_component!(Mounts, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

/// The health check that tests whether a host can write to the shared storage.
pub const STORAGE_HEALTH_CHECK: HealthCheck = "storage";

/// With more mounts than this, the fault tree omits them all: their joint failure is negligible, and the tree would be
/// too large to calculate. `status` still reports them.
const MAX_MODELLED_MOUNTS: usize = 8;

const UNREACHABLE_BRICKS: Metric = Metric {
    name: "quorate_storage_unreached_bricks",
    help: "Number of bricks disconnected from this host's mount.",
    reading: "unreached",
};

fn mount_path<'c>(cluster: &'c Cluster, host: &Host) -> Option<&'c str> {
    cluster.storage.as_ref()?.mount_on(&host.name)
}

fn glusterfs_resources(at: HostFacts<'_>, volume: &Glusterfs, path: &str) -> Vec<Resource> {
    let values = context! {
        program => wire::PROGRAM, path, source => MOUNT_SOURCE, volfile => format!("{MOUNT_DIR}/{CLIENT_VOLFILE}"),
        watch => MOUNT_WATCH_UNIT, brick => BRICK_UNIT,
    };
    let unit = render(include_str!("quorate-mount.service.j2"), values);
    let client = volume::client_volume_file(at, &expansion::usable_volume(at, volume), MOUNT_DIR, ClientKind::Mount);
    let names = volume::hosts_lines(at.cluster, volume);
    // The client reads its certificates for each connection. Its volume file changes only with a Quorate upgrade. That
    // does not justify breaking open files, so the change waits for the next mount.
    let mut resources = volume::common_resources(at, volume, MOUNT_DIR, vec![]);
    resources.extend([
        plain_file(&format!("{MOUNT_DIR}/{CLIENT_VOLFILE}"), client, vec![]),
        Resource::Block { path: HOSTS_FILE.into(), marker: NAMES_MARKER.to_owned(), content: names.clone() },
        // Created after the /etc/hosts block, so reverted before it: the watcher restores the block from this copy.
        plain_file(&format!("{MOUNT_DIR}/{BRICK_HOSTS_FILE}"), names, trigger(MOUNT_UNIT, UnitEffect::Reload)),
        Resource::MountPoint { path: path.into() },
        watcher::unit(None),
        plain_file(&format!("/etc/systemd/system/{MOUNT_UNIT}"), unit, trigger(MOUNT_UNIT, UnitEffect::Restart)),
    ]);
    resources.extend(
        config::has_singletons(at.cluster)
            .then(|| plain_file(wire::singleton::MOUNT_FENCE_CONFIG, config::configuration(at), vec![])),
    );
    resources
}

/// Why a host cannot mount the shared storage.
fn mount_refusal(at: HostFacts<'_>) -> Option<Note> {
    let refused = export::findings(at).into_iter().find(|finding| finding.severity == Severity::Error);
    refused.map(|finding| finding.note).or_else(|| volume::missing_prerequisite(at))
}

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order {
        after: &[ids::IDENTITY, ids::AGENT],
        after_everywhere: &[ids::GLUSTERFS, ids::NFS],
        needs_bundle: true,
        ..Order::ANY
    },
    metrics: &[UNREACHABLE_BRICKS],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Mounts {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        placement::mount_hosts(cluster)
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let point = mount_path(cluster, host).map(|path| FactQuery::MountPoint(path.into()));
        let client = export::queries(cluster, host).unwrap_or_else(|| volume::queries().into());
        point
            .into_iter()
            .chain(client)
            .chain(cluster.glusterfs().into_iter().flat_map(|_| expansion::queries().map(Into::into)))
            .collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let mut resources =
            match (mount_path(at.cluster, at.host), at.cluster.glusterfs(), export::mounted_export(at.cluster)) {
                (Some(path), Some(volume), _) => glusterfs_resources(at, volume, path),
                (Some(path), _, Some(export)) => export::desired(at, &export, path),
                _ => return vec![],
            };
        resources.extend([MOUNT_WATCH_UNIT, MOUNT_UNIT].map(running_unit));
        resources
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, packages: &[Package]) -> Option<Vec<Resource>> {
        // A new image takes effect at the next mount.
        Some(volume::with_image_binaries(self.desired(at), image, packages, ""))
    }
}

impl Preflight for Mounts {
    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        export::findings(at)
    }
}

impl Membership for Mounts {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let cluster = view.cluster;
        let reachable = self
            .hosts(cluster)
            .into_iter()
            .filter_map(|host| Some(HostFacts { cluster, host, facts: view.facts.get(&host.name)? }));
        let mut membership = MembershipPlan::default();
        let before = view.facts.values().filter_map(|facts| facts.state.as_ref()).max_by_key(|state| state.generation);
        let before = before
            .filter(|_| placement::mount_host_names(cluster).next().is_some())
            .and_then(|state| model::parse(&state.file).ok());
        let is_same_export =
            before.as_ref().is_some_and(|before| export::mounted_export(before) == export::mounted_export(cluster));
        let mut moved = Vec::new();
        for at in reachable {
            membership.starts.extend(mount_refusal(at).map(|note| (at.host.name.clone(), Start::Refused(note))));
            let previous = before.as_ref().and_then(|before| mount_path(before, at.host));
            moved.extend(
                previous
                    .filter(|previous| !is_same_export || Some(*previous) != mount_path(cluster, at.host))
                    .map(|_| at.host.name.as_str()),
            );
        }
        membership
            .remarks
            .extend((!moved.is_empty()).then(|| Note::new("plan-remount").with("hosts", moved.join(", "))));
        let loses_mount = |host: &&Host| {
            mount_path(cluster, host).is_none() && before.iter().any(|previous| mount_path(previous, host).is_some())
        };
        let unmounted: Vec<_> = cluster.hosts.iter().filter(loses_mount).map(|host| host.name.as_str()).collect();
        membership
            .remarks
            .extend((!unmounted.is_empty()).then(|| Note::new("plan-unmount").with("hosts", unmounted.join(", "))));
        let source = |cluster: &Cluster| export::mounted_export(cluster).map(|export| export.source());
        let former = before.as_ref().and_then(source).filter(|former| Some(former) != source(cluster).as_ref());
        membership.remarks.extend(former.map(|former| Note::new("plan-export-left").with("export", former)));
        let has_grown = cluster.glusterfs().is_some_and(|volume| super::membership::has_outdated_labels(view, volume));
        expansion::decide(view, before.as_ref(), has_grown, &mut membership);
        membership
    }
}

impl FailureModel for Mounts {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let mounted: Vec<_> = self.hosts(cluster).iter().map(|host| Rule::up(ID, &host.name)).collect();
        (1..=MAX_MODELLED_MOUNTS)
            .contains(&mounted.len())
            .then_some((Capability::Storage, Rule::Any(mounted)))
            .into_iter()
            .collect()
    }

    fn failure_modes(&self, cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        let mut failures = unit_failures(MOUNT_UNIT, None);
        // The NFS client is in the kernel, so freezing the unit has no effect on it.
        failures.retain(|fault| export::mounted_export(cluster).is_none() || !matches!(fault, Fault::Freeze { .. }));
        failures
    }
}

impl Monitoring for Mounts {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![Probe { component: ID.to_owned(), name: "writes".to_owned(), kind: ProbeKind::Mount }]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(STORAGE_HEALTH_CHECK), probe)).collect()
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        if cluster.external_export().is_some() {
            return capacity::disk_alerts(ID);
        }
        let expression = format!("{} > 0", UNREACHABLE_BRICKS.name);
        cluster.glusterfs().map(|_| AlertRule::warning("brick-unreached", 60, expression)).into_iter().collect()
    }
}
