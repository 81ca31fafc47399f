//! The monitoring daemon (watcher) that runs alongside each GlusterFS brick and each mount of the shared storage.

use minijinja::context;
use model::HostName;
use wire::storage::{BRICK_DIR, BRICK_WATCH_UNIT, MOUNT_WATCH_UNIT, WATCH_CONFIG};
use wire::{Resource, UnitEffect};

use crate::component::HostFacts;
use crate::shared::{agent_config, placement, plain_file, render, trigger};

/// The minimum average interval between write probes, across all mounts.
const MIN_WRITE_INTERVAL_MS: u64 = 50;

/// The configuration of the watcher in `dir`.
pub(super) fn configuration(at: HostFacts<'_>, dir: &str) -> Resource {
    let volume = at.cluster.glusterfs();
    let bricks = || volume.into_iter().flat_map(|volume| volume.bricks());
    let arbiters = volume.iter().flat_map(|volume| &volume.sets).filter_map(|set| set.arbiter.as_ref());
    let watch = wire::storage::WatcherConfig {
        host: at.host.name.to_string(),
        bricks: bricks().map(HostName::to_string).collect(),
        sets: volume.filter(|volume| volume.sets.len() > 1).map(placement::replica_sets).unwrap_or_default(),
        directory: volume.map(|volume| volume.directory.clone()).unwrap_or_default().into(),
        every_ms: (placement::mount_host_names(at.cluster).count() as u64 * MIN_WRITE_INTERVAL_MS).max(1000),
        addresses: bricks().filter_map(|host| Some(at.cluster.host(host)?.address)).collect(),
        arbiters: arbiters.filter_map(|arbiter| bricks().position(|host| host == arbiter)).collect(),
    };
    // The brick watcher of an earlier release keeps running after an upgrade, and would detect no rollback.
    let triggers = if dir == BRICK_DIR { trigger(BRICK_WATCH_UNIT, UnitEffect::Reload) } else { vec![] };
    plain_file(&format!("{dir}/{WATCH_CONFIG}"), agent_config::to_json(&watch), triggers)
}

/// The mount watcher's unit file. The watcher stops and restarts with the unit `part_of`.
pub(super) fn unit(part_of: Option<&str>) -> Resource {
    let unit =
        render(include_str!("watch.service.j2"), context! { program => wire::PROGRAM, what => "mount", part_of });
    plain_file(&format!("/etc/systemd/system/{MOUNT_WATCH_UNIT}"), unit, trigger(MOUNT_WATCH_UNIT, UnitEffect::Reload))
}
