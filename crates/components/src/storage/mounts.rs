//! The shared storage as the programs of a host see it: one mount, and a watcher that writes through it.

use minijinja::context;
use model::{Cluster, Host};
use wire::storage::{BRICK_UNIT, CLIENT, MOUNT_DIR, MOUNT_UNIT, MOUNT_WATCH_UNIT, SOCKET, VOLUME};
use wire::{FactQuery, Fault, Note, Probe, ProbeKind, Resource, Touch, UnitEffect};

use super::bricks;
use super::volume::{self, Client};
use crate::component::{
    At, ClusterFacts, Component, Membership, Metric, Rollout, Start, Verdict, Watch, unit_failures,
};
use crate::files::plain_file;
use crate::render::render;
use crate::rule::{Capability, Rule};

pub struct Mounts;

pub const ID: &str = "mount";
/// Whether a shared file can be written on a host.
pub const VERDICT: Verdict = "storage";

/// That more mounts than these all fail by themselves changes no figure, and would make the fault tree of a large cluster too
/// large to calculate. `status` sees it all the same.
const COUNTED: usize = 8;

const UNREACHED: Metric = Metric {
    name: "quorate_storage_unreached_bricks",
    help: "Bricks that this host's mount is not connected to.",
    reading: "unreached",
};

fn path<'c>(cluster: &'c Cluster, host: &Host) -> Option<&'c str> {
    cluster.glusterfs()?.mount_on(&host.name)
}

impl Component for Mounts {
    fn id(&self) -> &'static str {
        ID
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        let mounts = cluster.glusterfs().into_iter().flat_map(|volume| &volume.mounts);
        volume::hosts(cluster, mounts.flat_map(|mount| &mount.hosts))
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let point = path(cluster, host).map(|path| FactQuery::MountPoint(path.into()));
        point.into_iter().chain([volume::installed(), volume::fuse()]).collect()
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let (Some(volume), Some(path)) = (at.cluster.glusterfs(), path(at.cluster, at.host)) else { return vec![] };
        let touch = |unit: &str, effect| vec![Touch { unit: unit.to_owned(), effect }];
        let values = context! {
            program => wire::PROGRAM, path, volume => VOLUME, socket => SOCKET, watch => MOUNT_WATCH_UNIT, brick => BRICK_UNIT,
            what => "mount",
        };
        let unit = |name: &str, template, effect| {
            plain_file(&format!("/etc/systemd/system/{name}"), render(template, values.clone()), touch(name, effect))
        };
        let client = volume::client(at, volume, MOUNT_DIR, Client::Files);
        let mut resources = volume::basics(at, volume, MOUNT_DIR, touch(MOUNT_UNIT, UnitEffect::Reload));
        resources.extend([
            plain_file(&format!("{MOUNT_DIR}/{CLIENT}"), client, touch(MOUNT_UNIT, UnitEffect::Reload)),
            Resource::MountPoint { path: path.into() },
            unit(MOUNT_WATCH_UNIT, include_str!("watch.service.j2"), UnitEffect::Reload),
            unit(MOUNT_UNIT, include_str!("quorate-mount.service.j2"), UnitEffect::Restart),
        ]);
        let runs = |name: &str| Resource::Unit { name: name.to_owned(), enabled: true, active: true };
        resources.extend([MOUNT_WATCH_UNIT, MOUNT_UNIT].map(runs));
        resources
    }

    fn after(&self) -> &'static [&'static str] {
        &["identity", "agent"]
    }

    fn after_everywhere(&self) -> &'static [&'static str] {
        &[bricks::ID]
    }

    fn membership(&self, view: ClusterFacts<'_>) -> Membership {
        let cluster = view.cluster;
        let reached = self
            .hosts(cluster)
            .into_iter()
            .filter_map(|host| Some(At { cluster, host, facts: view.facts.get(&host.name)? }));
        let mut membership = Membership::default();
        let before = view.facts.values().filter_map(|facts| facts.state.as_ref()).max_by_key(|state| state.generation);
        let before = before.filter(|_| cluster.glusterfs().is_some()).and_then(|state| model::parse(&state.file).ok());
        let mut moved = Vec::new();
        for at in reached {
            membership.starts.extend(volume::lacks(at).map(|note| (at.host.name.clone(), Start::Refused(note))));
            let was = before.as_ref().and_then(|before| path(before, at.host));
            moved.extend(was.filter(|was| Some(*was) != path(cluster, at.host)).map(|_| at.host.name.as_str()));
        }
        membership
            .remarks
            .extend((!moved.is_empty()).then(|| Note::new("plan-remount").with("hosts", moved.join(", "))));
        membership
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let mounted: Vec<_> = self.hosts(cluster).iter().map(|host| Rule::up(ID, &host.name)).collect();
        (1..=COUNTED)
            .contains(&mounted.len())
            .then_some((Capability::Storage, Rule::Any(mounted)))
            .into_iter()
            .collect()
    }

    fn failures(&self, _cluster: &Cluster, _host: &Host) -> Vec<Fault> {
        unit_failures(MOUNT_UNIT, None)
    }

    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![Probe { component: ID.to_owned(), name: "writes".to_owned(), kind: ProbeKind::Mount }]
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<Verdict>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(VERDICT), probe)).collect()
    }

    fn metrics(&self) -> &'static [Metric] {
        &[UNREACHED]
    }

    fn watches(&self, cluster: &Cluster) -> Vec<Watch> {
        let expression = format!("{} > 0", UNREACHED.name);
        cluster
            .glusterfs()
            .map(|_| Watch { name: "brick-unreached", expression, hold_s: 60, critical: false })
            .into_iter()
            .collect()
    }
}
