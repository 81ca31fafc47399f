//! The cgroup controllers of a host's kernel. A controller can be compiled out or disabled at boot.

use wire::{FactQuery, Note, query};

use crate::HostFacts;

/// For cgroup v2 and v1.
const CONTROLLER_FILES: [&str; 2] = ["/sys/fs/cgroup/cgroup.controllers", "/proc/cgroups"];

pub fn queries() -> [FactQuery; 2] {
    CONTROLLER_FILES.map(|path| query::file(path).into())
}

/// Reports the controllers that `program` needs and the host lacks.
pub fn missing_controllers_note(at: HostFacts<'_>, needed: &[&str], program: &str) -> Option<Note> {
    let available_controllers =
        available_controllers(CONTROLLER_FILES.map(|path| at.fact(&query::file(path))?.as_deref()))?;
    let missing: Vec<_> = needed.iter().copied().filter(|name| !available_controllers.contains(name)).collect();
    let note = Note::new("preflight-cgroups").with("program", program).with("controllers", missing.join(", "));
    (!missing.is_empty()).then_some(note)
}

fn available_controllers(files: [Option<&str>; 2]) -> Option<Vec<&str>> {
    match files {
        [Some(names), _] => Some(names.split_whitespace().collect()),
        [_, Some(table)] => {
            Some(table.lines().filter_map(|line| line.strip_suffix("\t1")?.split('\t').next()).collect())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cgroup_v2_takes_precedence() {
        let table = "#subsys_name\thierarchy\tnum_cgroups\tenabled\ncpu\t2\t1\t1\nmemory\t0\t1\t0\n";
        assert_eq!(available_controllers([Some("io pids\n"), Some(table)]).unwrap(), ["io", "pids"]);
        assert_eq!(available_controllers([None, Some(table)]).unwrap(), ["cpu"]);
        assert_eq!(available_controllers([None, None]), None);
    }
}
