//! CPU priority over pods for the services whose delay causes a failover.
//!
//! The kubelet's weight for the pods grows with the number of cores, and by default all system services together have a
//! weight of 100. Busy pods can then delay etcd until the database primary loses its lease.

use wire::Resource;

use crate::shared::images::WRITTEN;
use crate::shared::{directory, plain_file, units};

/// Not in `/etc`: the drop-in directories there belong to the units' own components.
const UNITS: &str = "/usr/local/lib/systemd/system";
const DROP_IN: &str = "10-quorate-cpu.conf";
const SLICE: &str = "system.slice";
/// Shows that systemd has read the drop-ins. A weight would not, because an administrator may override it.
const MARK: &str = "Description=System Slice with Quorate CPU weights";

/// The slice competes with the pods, and the services compete within the slice. A drop-in for a missing unit has no effect.
const WEIGHTS: [(&str, u16); 6] = [
    (units::AGENT, 2000),
    (units::ETCD, 2000),
    (units::KUBE_ETCD, 2000),
    (units::KEEPALIVED, 2000),
    // Lower, because queries can use any amount of CPU time.
    (units::MARIADB, 500),
    (SLICE, 400),
];

pub(super) fn resources() -> Vec<Resource> {
    let folder = |path: &str| directory(path, "root", "root", 0o755);
    let mut resources = vec![folder("/usr/local/lib/systemd"), folder(UNITS)];
    for (unit, weight) in WEIGHTS {
        let start = if unit == SLICE { format!("[Unit]\n{MARK}\n\n[Slice]") } else { "[Service]".to_owned() };
        let (path, content) = (format!("{UNITS}/{unit}.d"), format!("{WRITTEN}\n{start}\nCPUWeight={weight}\n"));
        resources.extend([folder(&path), plain_file(&format!("{path}/{DROP_IN}"), content, vec![])]);
    }
    // A reload applies the weights to running units.
    resources.push(Resource::Command {
        name: "systemd/cpu-weights".to_owned(),
        shows: ["systemctl", "show", "--property=Description", SLICE].map(str::to_owned).into(),
        wanted: MARK.to_owned(),
        sets: ["systemctl", "daemon-reload"].map(str::to_owned).into(),
        unsets: vec![],
        secret: None,
        value: None,
    });
    resources
}
