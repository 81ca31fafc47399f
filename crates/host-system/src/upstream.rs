//! Detects the upstream releases that this host's units use.

use std::fs;
use std::path::{Path, PathBuf};

use wire::upstream::Project;

use crate::command;
use crate::resources::unit;

const ETCD_UNIT: &str = components::ETCD_UNITS[1];
const CONTAINERD_UNIT: &str = "containerd.service";

/// The running version, or else the unit's configured or last started version. `None` for a distribution package.
pub fn in_use(project: Project) -> Option<String> {
    let (unit, selected) = match project {
        Project::Etcd => (ETCD_UNIT, configured_etcd()),
        Project::Containerd => (CONTAINERD_UNIT, linked_version(project)),
        Project::Runc | Project::CniPlugins | Project::Helm => return linked_version(project),
    };
    if installed(project).is_empty() && selected.is_none() {
        return None;
    }
    main_program(unit).map_or(selected, |program| project.version_of(program.parent()?))
}

/// Whether a unit runs this version, or would at its next start. The two differ until a version change completes.
pub fn is_needed(project: Project, version: &str) -> bool {
    let references_version = |file: &str| {
        let text = fs::read_to_string(Path::new(unit::DIRECTORY).join(file));
        text.is_ok_and(|text| text.contains(&project.directory(version)))
    };
    [in_use(project), linked_version(project)].iter().flatten().any(|used| used == version)
        || references_version(ETCD_UNIT)
        || references_version(&format!("{CONTAINERD_UNIT}.d/quorate.conf"))
}

/// The versions that are unpacked on this host.
pub fn installed(project: Project) -> Vec<String> {
    let entries = fs::read_dir(wire::kubernetes::RELEASES).into_iter().flatten().flatten();
    entries.filter_map(|entry| project.version_of(&entry.path())).collect()
}

/// The target version of the project's symlink. For containerd, that is the version it was last started with.
fn linked_version(project: Project) -> Option<String> {
    project.version_of(&fs::read_link(project.link()).ok()?)
}

/// The version that the Kubernetes etcd runs from its next start on.
pub fn configured_etcd() -> Option<String> {
    let text = fs::read_to_string(Path::new(unit::DIRECTORY).join(ETCD_UNIT)).ok()?;
    let program = text.lines().find_map(|line| line.strip_prefix("ExecStart="))?;
    Project::Etcd.version_of(Path::new(program).parent()?)
}

fn main_program(unit: &str) -> Option<PathBuf> {
    let output =
        command::run("systemctl", &["show", "--property=MainPID", "--value", unit], command::DEFAULT_TIMEOUT).ok()?;
    let cmdline = fs::read_to_string(format!("/proc/{}/cmdline", output.stdout.trim().parse::<u32>().ok()?)).ok()?;
    // Until it executes the program, the process is a copy of systemd with a name in parentheses.
    cmdline.split('\0').next().filter(|program| program.starts_with('/')).map(PathBuf::from)
}
