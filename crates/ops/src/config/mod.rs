//! The applied cluster file and its earlier revisions, read from the control hosts.
//!
//! Reading never records a revision as the base of the operator's next edit. The local file may be older than the
//! viewed revision, and `apply` must still refuse it.

mod change;
mod discover;
mod hints;
mod outcomes;

use std::collections::BTreeMap;
use std::time::Duration;

use model::{Cluster, HostName};
use runner::Fleet;
use runner::connection::call;
use serde::Serialize;
use wire::history::Outcome;
use wire::state::{Author, Revision};
use wire::{ClusterState, Note, code};

pub use self::change::FileChange;
pub use self::discover::{Login, read_via_host};
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::session::Session;
use crate::settings::QUICK_LIMITS;

const STATE_TIMEOUT: Duration = Duration::from_secs(10);
/// The earlier revisions of a large cluster are several megabytes.
const REVISIONS_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, Serialize)]
pub struct Revisions {
    pub cluster: String,
    pub current: Revision,
    /// Newest first.
    pub earlier: Vec<Revision>,
    /// The control hosts that did not respond. They may have revisions that the others lack.
    pub unreachable: BTreeMap<HostName, Note>,
    /// By generation. Filled only for [`Scope::FilesAndOutcomes`].
    pub outcomes: BTreeMap<u64, Outcome>,
}

/// What to read. The outcomes need the history, which takes longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    Files,
    FilesAndOutcomes,
}

/// A revision without its text.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    pub generation: u64,
    pub current: bool,
    pub author: Option<Author>,
    /// The result of the command that stored it, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<Outcome>,
}

impl Revisions {
    /// Newest first.
    pub fn all(&self) -> impl Iterator<Item = &Revision> {
        std::iter::once(&self.current).chain(&self.earlier)
    }

    pub fn summary(&self, revision: &Revision) -> Summary {
        let Revision { generation, author, .. } = revision;
        let (current, outcome) = (*generation == self.current.generation, self.outcomes.get(generation).copied());
        Summary { generation: *generation, current, author: author.clone(), outcome }
    }

    /// `None` selects the current revision.
    pub fn get(&self, generation: Option<u64>) -> Result<&Revision, Failure> {
        let Some(generation) = generation else { return Ok(&self.current) };
        self.all().find(|revision| revision.generation == generation).ok_or_else(|| {
            let stored: Vec<_> = self.all().map(|revision| revision.generation.to_string()).collect();
            let note = Note::new("config-no-revision").with("generation", generation);
            Failure::input(note.with("stored", stored.join(", ")))
        })
    }
}

/// Reads the revisions from the cluster that `file` describes.
pub async fn read(session: &Session, file: &ClusterFile, scope: Scope) -> Result<Revisions, Failure> {
    let (_, mut fleet) = session.find_applied(file, RequiredHosts::AnyHost, QUICK_LIMITS, false).await?;
    let states = states(&mut fleet).await;
    if let Some((host, other)) = states.iter().find(|(_, state)| state.cluster != file.cluster.name) {
        let note = Note::new(code::HOST_OF_OTHER_CLUSTER).with("host", host).with("cluster", &other.cluster);
        return Err(Failure::input(note));
    }
    collect_scope(session, fleet, &states, scope).await
}

async fn collect_scope(
    session: &Session,
    mut fleet: Fleet,
    states: &BTreeMap<HostName, ClusterState>,
    scope: Scope,
) -> Result<Revisions, Failure> {
    let mut revisions = collect(&mut fleet, states).await?;
    if scope == Scope::FilesAndOutcomes {
        revisions.outcomes = outcomes::read(session, &revisions, fleet).await;
    }
    Ok(revisions)
}

/// Each host's copy of the cluster state. A host that cannot read its copy is marked as absent.
pub(crate) async fn states(fleet: &mut Fleet) -> BTreeMap<HostName, ClusterState> {
    let mut states = BTreeMap::new();
    for (host, record) in fleet.call_all(STATE_TIMEOUT, |_| Some(call::kept())).await {
        match record {
            Ok(record) => states.extend(record.state.map(|state| (host, state))),
            Err(why) => drop(fleet.absent.insert(host, why)),
        }
    }
    states
}

fn newest(states: &BTreeMap<HostName, ClusterState>) -> Option<&ClusterState> {
    states.values().max_by_key(|state| state.version())
}

/// Merges the stored revisions of all hosts in `states`, because a host that was offline or joined later lacks some.
pub(crate) async fn collect(
    fleet: &mut Fleet,
    states: &BTreeMap<HostName, ClusterState>,
) -> Result<Revisions, Failure> {
    let state = newest(states).ok_or_else(|| fleet.missing_state_error())?;
    let mut found: Vec<_> = states.values().map(ClusterState::revision).collect();
    let archives = fleet.call_all(REVISIONS_TIMEOUT, |host| states.contains_key(host).then(call::revisions)).await;
    let mut unreachable = fleet.absent.clone();
    for (host, archive) in archives {
        match archive {
            Ok(revisions) => found.extend(revisions),
            Err(why) => drop(unreachable.insert(host, why)),
        }
    }
    if let Ok(cluster) = model::parse(&state.file) {
        let state_hosts = runner::state::revision::state_hosts(&cluster);
        unreachable.retain(|host, _| state_hosts.contains(host));
    }
    let earlier = earlier(found, state.generation);
    Ok(Revisions {
        cluster: state.cluster.clone(),
        current: state.revision(),
        earlier,
        unreachable,
        outcomes: BTreeMap::new(),
    })
}

/// One revision of each generation before the current one, newest first.
fn earlier(mut found: Vec<Revision>, current: u64) -> Vec<Revision> {
    found.retain(|revision| revision.generation < current);
    found.sort_by_key(|revision| std::cmp::Reverse((revision.generation, revision.token)));
    found.dedup_by_key(|revision| revision.generation);
    found
}

/// Warns if a revision refers to an SSH key file that this machine lacks, as another operator's file often does.
pub fn missing_ssh_key_warning(session: &Session, revision: &Revision) -> Option<Note> {
    let Cluster { hosts, .. } = model::parse(&revision.file).ok()?;
    hosts.iter().find_map(|host| match &host.ssh.auth {
        model::SshAuth::KeyFile(path)
            if !runner::connection::targets::expand_home(path, &session.settings.home).exists() =>
        {
            Some(Note::new("config-key-missing").with("path", wire::text::printable(&path.to_string_lossy())))
        }
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn revision(generation: u64, token: Option<u64>, file: &str) -> Revision {
        Revision { generation, file: file.to_owned(), author: None, token }
    }

    #[test]
    fn revisions_from_all_hosts_are_deduplicated_by_generation() {
        let found = vec![
            revision(1, None, "released"),
            revision(3, Some(5), "reached a minority"),
            revision(4, Some(9), "current"),
            revision(3, Some(7), "committed"),
            revision(1, None, "released"),
        ];
        let earlier = earlier(found, 4);
        assert_eq!(earlier, [revision(3, Some(7), "committed"), revision(1, None, "released")]);

        let current = revision(4, Some(9), "current");
        let (unreachable, outcomes) = Default::default();
        let revisions = Revisions { cluster: "demo".into(), current, earlier, unreachable, outcomes };
        assert_eq!([None, Some(1)].map(|number| revisions.get(number).unwrap().generation), [4, 1]);
        assert_eq!(revisions.get(Some(2)).unwrap_err().note().unwrap().args["stored"], "4, 3, 1");
    }
}
