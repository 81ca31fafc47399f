//! This host's copy of the list of hosts in maintenance.

use std::path::Path;

use wire::STATE_DIR;
use wire::maintenance::{FILE, Maintenance};

use crate::{Error, json_file};

/// The only directory that every agent can write to.
const AGENT_DIR: &str = wire::history::DIRECTORY;

/// The newer of the list that the operator wrote here and the one that the agent learned from other hosts.
pub fn current_list() -> Maintenance {
    newest_in([AGENT_DIR, STATE_DIR].map(Path::new))
}

/// Makes a list from another host visible to all callers of [`current_list`].
pub fn save_learned(list: &Maintenance) -> Result<(), Error> {
    json_file::publish(Path::new(AGENT_DIR).join(FILE), list)
}

fn newest_in(directories: [&Path; 2]) -> Maintenance {
    Maintenance::latest(directories.into_iter().filter_map(|directory| json_file::read(directory.join(FILE))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_maintenance_file_takes_precedence() {
        let (agent, operator) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        for (writer, changed_ms, expected) in [(&operator, 1, 1), (&agent, 2, 2), (&operator, 4, 4), (&agent, 3, 4)] {
            json_file::publish(writer.path().join(FILE), &Maintenance { changed_ms, hosts: vec![] }).unwrap();
            assert_eq!(newest_in([agent.path(), operator.path()]).changed_ms, expected);
        }
    }
}
