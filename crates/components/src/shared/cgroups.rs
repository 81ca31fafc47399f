//! The cgroup controllers that a host's kernel offers: some are built without one, or are booted with it switched off.

use wire::{Fact, FactQuery, Note};

use crate::component::At;

/// Of cgroup v2, and of v1.
pub(crate) fn queries() -> [FactQuery; 2] {
    ["/sys/fs/cgroup/cgroup.controllers", "/proc/cgroups"].map(|path| FactQuery::File(path.into()))
}

/// Names those that `program` needs and the host lacks.
pub(crate) fn lacking(at: At<'_>, needed: &[&str], program: &str) -> Option<Note> {
    let offered = offered(queries().map(|query| at.fact(&query)))?;
    let missing: Vec<_> = needed.iter().copied().filter(|name| !offered.contains(name)).collect();
    let note = Note::new("preflight-cgroups").with("program", program).with("controllers", missing.join(", "));
    (!missing.is_empty()).then_some(note)
}

fn offered(files: [Option<&Fact>; 2]) -> Option<Vec<&str>> {
    match files {
        [Some(Fact::File(Some(names))), _] => Some(names.split_whitespace().collect()),
        [_, Some(Fact::File(Some(table)))] => {
            Some(table.lines().filter_map(|line| line.strip_suffix("\t1")?.split('\t').next()).collect())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unified_hierarchy_counts_where_there_is_one() {
        let table = "#subsys_name\thierarchy\tnum_cgroups\tenabled\ncpu\t2\t1\t1\nmemory\t0\t1\t0\n";
        let [v2, v1, none] = [Some("io pids\n"), Some(table), None].map(|text| Fact::File(text.map(str::to_owned)));
        assert_eq!(offered([Some(&v2), Some(&v1)]).unwrap(), ["io", "pids"]);
        assert_eq!(offered([Some(&none), Some(&v1)]).unwrap(), ["cpu"]);
        assert_eq!(offered([Some(&none), None]), None);
    }
}
