//! GlusterFS bricks. Each host of a replica set stores all the set's files; an arbiter stores only their names.

use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, Host, HostName, ReplicaSet};
use wire::engines::Image;
use wire::storage::{
    BRICK_DIR, BRICK_UNIT, BRICK_WATCH_UNIT, CERTIFICATE, CLIENT_VOLFILE, DATA, DIVERGENT, HEAL_UNIT, JOIN_VOLFILE,
    LOST_LOCKS, PORT, ROLLED_BACK, SAVED, UNCHECKED, VOLUME, single_brick_volfile,
};
use wire::{BEHIND, FactQuery, Fault, Note, Probe, ProbeKind, ProbeReport, Resource, UnitEffect, UnitTrigger, reading};

use super::membership;
use super::volume::{self, ClientKind};
use crate::component::*;
use crate::shared::ids::{self, GLUSTERFS as ID, MOUNT};
use crate::shared::{capacity, placement, plain_file, probe, render};

pub struct Bricks;
declare_component!(Bricks, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

const METRICS: &[Metric] = &[
    Metric {
        name: "quorate_storage_unhealed_files",
        help: "Number of files with a pending heal from this brick to another brick.",
        reading: reading::UNHEALED,
    },
    Metric {
        name: "quorate_storage_split_brain_files",
        help: "Number of files in split-brain.",
        reading: "splitBrain",
    },
    Metric {
        name: "quorate_storage_divergent_files",
        help: "Number of files and directories whose replicas differ although no heal is pending.",
        reading: DIVERGENT,
    },
    Metric {
        name: "quorate_storage_stale_bricks",
        help: "Number of peer bricks known to have lost acknowledged writes.",
        reading: "staleBricks",
    },
];

/// Whether any brick's probe result lists the host under the key `reading`.
fn is_listed(reports: &Reports, reading: &str, host: &HostName) -> bool {
    let lists = reports.values().flatten().filter(|r| r.component == ID).filter_map(|r| r.readings.get(reading));
    lists.flat_map(|list| list.split(' ')).any(|name| name == host.as_str())
}

fn listener_probe(host: &Host) -> Probe {
    probe(ID, "listens", ProbeKind::Listens { address: SocketAddr::new(host.address, PORT) })
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[volume::PACKAGE],
    order: Order {
        // The agent's step installs the binary that the units run.
        after: &[ids::IDENTITY, ids::AGENT],
        needs_bundle: true,
        ..Order::ANY
    },
    refusals_are_per_host: true,
    processes: &["glusterfsd"],
    metrics: METRICS,
    ..Descriptor::stateful::<Bricks>(ID, Rollout::OneByOne, BRICK_UNIT)
};

impl Component for Bricks {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        placement::brick_hosts(cluster)
    }

    fn queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        cluster
            .glusterfs()
            .map(|volume| membership::query(volume).into())
            .into_iter()
            .chain(volume::queries())
            .collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(volume) = at.cluster.glusterfs() else { return vec![] };
        let unit_trigger = |unit: &str, effect| UnitTrigger { unit: unit.to_owned(), effect };
        // A reload restarts the self-heal daemon, which clients do not notice. The daemon must learn of a new brick
        // even while no other brick may be restarted.
        let (restart, reload) =
            (unit_trigger(BRICK_UNIT, UnitEffect::Restart), unit_trigger(HEAL_UNIT, UnitEffect::Reload));
        let watch = unit_trigger(BRICK_WATCH_UNIT, UnitEffect::Reload);
        let brick = context! {
            data => format!("{}/{DATA}", volume.directory), address => at.host.address.to_string(), certificate => CERTIFICATE,
            arbiter => volume.sets.iter().any(|set| set.arbiter.as_ref() == Some(&at.host.name)),
            networks => at.cluster.cluster_networks().map(|network| network.cidr.to_string()).collect::<Vec<_>>(),
        };
        let file = |name: &str, content, touches| plain_file(&format!("{BRICK_DIR}/{name}"), content, touches);
        let client = |kind| volume::client_volume_file(at, volume, BRICK_DIR, kind);
        let mut resources = volume::common_resources(at, volume, BRICK_DIR, vec![restart.clone(), reload.clone()]);
        resources.extend([
            file(
                "brick.vol",
                volume::render_volume_file(include_str!("brick.vol.j2"), at, volume, BRICK_DIR, brick),
                vec![restart.clone()],
            ),
            file("heal.vol", client(ClientKind::Heal), vec![reload.clone()]),
            file(JOIN_VOLFILE, client(ClientKind::Join), vec![]),
            file(CLIENT_VOLFILE, client(ClientKind::Files), vec![]),
        ]);
        let set = volume::brick_position(volume, &at.host.name).into_iter().flat_map(|(set, _)| set.bricks());
        let others = set.filter(|host| **host != at.host.name).filter_map(|host| volume::brick_position(volume, host));
        resources.extend(others.map(|(_, position)| {
            file(&single_brick_volfile(position), client(ClientKind::SingleBrick(position)), vec![])
        }));
        let values = context! {
            program => wire::PROGRAM, dir => BRICK_DIR, directory => volume.directory.as_str(), volume => VOLUME,
            brick => BRICK_UNIT, what => "brick", part_of => None::<&str>,
        };
        let units = [
            (restart, include_str!("quorate-brick.service.j2")),
            (reload, include_str!("quorate-brick-heal.service.j2")),
            (watch, include_str!("watch.service.j2")),
        ];
        resources.extend(units.iter().map(|(trigger, template)| {
            plain_file(
                &format!("/etc/systemd/system/{}", trigger.unit),
                render(template, values.clone()),
                vec![trigger.clone()],
            )
        }));
        resources.extend(units.map(|(trigger, _)| Resource::Unit { name: trigger.unit, enabled: true, active: true }));
        resources
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, packages: &[Package]) -> Option<Vec<Resource>> {
        // The digest in the unit files restarts the units when the image changes.
        Some(volume::with_image_binaries(self.desired(at), image, packages, &format!("\n# Image {}\n", image.digest)))
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(PORT, Caller::Peers)]
    }
}

impl Preflight for Bricks {
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        membership::change_refusal(before, after)
    }
}

impl Membership for Bricks {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        membership::decide(view)
    }

    fn liveness_probe(&self, _cluster: &Cluster, lost: &Host) -> Option<Probe> {
        // Peers would heal the lost host instead of its successor, because both have the same position in the volume.
        Some(listener_probe(lost))
    }
}

impl FailureModel for Bricks {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // New files are hashed to a set by name, so every set must be writable. Two replicas without an arbiter
        // continue with either one, at the cost of a split brain in a partition.
        let writable = |set: &ReplicaSet| {
            let up = set.bricks().map(|host| Rule::up(ID, host)).collect();
            (Capability::Storage, if placement::brick_quorum(set) == 1 { Rule::Any(up) } else { Rule::majority(up) })
        };
        cluster.glusterfs().iter().flat_map(|volume| &volume.sets).map(writable).collect()
    }

    fn split_brains(&self, cluster: &Cluster) -> Vec<Note> {
        let between = |set: &ReplicaSet| match set.bricks().collect::<Vec<_>>()[..] {
            [one, other] => Some(Note::new("glusterfs-may-split").with("one", one).with("other", other)),
            _ => None,
        };
        cluster.glusterfs().iter().flat_map(|volume| &volume.sets).filter_map(between).collect()
    }

    fn failure_modes(&self, cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(BRICK_UNIT, cluster.glusterfs().map(|volume| volume.directory.as_str()))
    }
}

impl Monitoring for Bricks {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let disk = cluster.glusterfs().map(|volume| capacity::disk_probe(ID, &volume.directory));
        std::iter::once(probe(ID, "brick", ProbeKind::Brick)).chain(disk).collect()
    }

    fn readiness_probes(&self, _cluster: &Cluster, host: &Host) -> Vec<Probe> {
        // Healing can take very long, so it is checked before the next disruptive step instead.
        vec![listener_probe(host)]
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        if cluster.glusterfs().is_none() {
            return vec![];
        }
        let any = |metric: &Metric| format!("{} > 0", metric.name);
        let own = [
            AlertRule::warning("healing", 600, any(&METRICS[0])),
            AlertRule::critical("split-brain", 5, any(&METRICS[1])),
            AlertRule::critical("divergent", 5, any(&METRICS[2])),
            AlertRule::critical("stale", 60, any(&METRICS[3])),
        ];
        capacity::disk_alerts(ID).into_iter().chain(own).collect()
    }

    fn cross_host_faults(&self, _cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        let brick_fault = |(host, own): (&HostName, &Vec<ProbeReport>)| {
            // A failed brick reports its own fault.
            own.iter().any(|r| r.component == ID).then_some(())?;
            own.iter().filter(|r| r.component == ID).all(|r| r.ok).then_some(())?;
            let lists_host = |r: &ProbeReport| r.list(BEHIND).any(|h| h == host.as_str());
            let reported_by = |component: &'static str| {
                let all = reports.iter().flat_map(|(other, reports)| reports.iter().map(move |r| (other, r)));
                all.filter(move |(_, r)| r.component == component && lists_host(r))
            };
            let cut_off: Vec<_> = reported_by(MOUNT).map(|(other, _)| other.as_str()).collect();
            let files = reported_by(ID).filter_map(|(_, r)| r.number::<u64>(reading::UNHEALED)).max();
            let note = match files {
                _ if is_listed(reports, ROLLED_BACK, host) => Note::new("brick-stale-serving"),
                _ if !cut_off.is_empty() => {
                    Note::new("brick-unreached").with("hosts", cut_off.join(", ")).with("port", PORT)
                }
                Some(files) => Note::new(wire::HEALING).with("files", files),
                None => return None,
            };
            Some((host.clone(), note))
        };
        reports.iter().filter_map(brick_fault).collect()
    }

    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let mut remarks = Vec::new();
        for (host, own) in reports {
            let lost = own.iter().filter(|r| r.component == MOUNT).find_map(|r| r.readings.get(LOST_LOCKS));
            if let Some(bricks) = lost.filter(|bricks| !bricks.is_empty())
                && let Some(path) = cluster.storage.as_ref().and_then(|storage| storage.mount_on(host))
            {
                remarks.push(Note::new("mount-lock-lost").with("host", host).with("bricks", bricks).with("path", path));
            }
            let Some(brick) = own.iter().find(|r| r.component == ID && r.name == "brick") else { continue };
            let saved = brick.readings.get(SAVED).filter(|paths| !paths.is_empty());
            remarks.extend(saved.map(|paths| Note::new("brick-data-saved").with("host", host).with("paths", paths)));
            if brick.ok && is_listed(reports, UNCHECKED, host) {
                remarks.push(Note::new("brick-unchecked").with("host", host).with("port", wire::AGENT_PORT));
            }
        }
        remarks
    }
}
