//! CPU priority over pods for the services whose delay causes a failover.
//!
//! The kubelet's weight for the pods grows with the number of cores, and by default all system services together have a
//! weight of 100. Busy pods can then delay etcd until the database primary loses its lease.

use wire::{LOCAL_UNITS, Resource};

use crate::registry::REGISTRY_UNIT;
use crate::shared::images::MANAGED_HEADER;
use crate::shared::{directory, plain_file, units};

const DROP_IN: &str = "10-quorate-cpu.conf";

/// The `CPUWeight` of each unit. The slices compete with the pods, and the services within their slice. A drop-in for a
/// missing unit has no effect.
const WEIGHTS: [(&str, u16); 9] = [
    (units::AGENT, 2000),
    (units::ETCD, 2000),
    (units::KUBE_ETCD, 2000),
    (units::KEEPALIVED, 2000),
    // After a host is lost, the load peaks when the rescheduled pods pull their images.
    (units::BOOTSTRAP, 1000),
    (REGISTRY_UNIT, 1000),
    // Lower, because queries can use any amount of CPU time.
    (units::MARIADB, 500),
    ("system.slice", 400),
    // The helper runs in a login session, whose share must not shrink.
    ("user.slice", 200),
];

pub(super) fn resources() -> Vec<Resource> {
    let unit_resources = |(unit, weight): (&str, u16)| {
        let section = if unit.ends_with(".slice") { "Slice" } else { "Service" };
        let content = format!("{MANAGED_HEADER}\n[{section}]\nCPUWeight={weight}\n");
        // Not in `/etc`: the drop-in directories there belong to the units' own components.
        let drop_in_dir = format!("{LOCAL_UNITS}/{unit}.d");
        [
            directory(&drop_in_dir, "root", "root", 0o755),
            plain_file(&format!("{drop_in_dir}/{DROP_IN}"), content, vec![]),
        ]
    };
    WEIGHTS.into_iter().flat_map(unit_resources).collect()
}
