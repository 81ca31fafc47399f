//! Compares the cluster state on the control hosts with the operator's file.
//!
//! No I/O. The hosts are authoritative: if they have state and this machine has none, the machine is new, not the
//! cluster. A file that is not based on the hosts' latest generation is refused.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use serde::{Deserialize, Serialize};
use wire::{ClusterState, Facts, Note, code};

/// The cluster revision on which this machine's file is based.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BaseRevision {
    /// The generation that this machine applied or adopted last.
    pub generation: u64,
}

/// How the operator's cluster file relates to the deployed one.
#[derive(Clone, Debug, PartialEq)]
pub enum Relation {
    /// No host has any state: a new cluster of generation 1.
    New,
    /// The file equals the hosts' latest generation.
    Same(ClusterState),
    /// The file is to become the next generation.
    Next(ClusterState),
}

/// Compares the file with the state on the control hosts.
///
/// `from_generation` is the generation on which the operator declares the file to be based.
pub fn compare_with_deployed(
    cluster: &Cluster,
    text: &str,
    facts: &BTreeMap<HostName, Facts>,
    base: Option<&BaseRevision>,
    from_generation: Option<u64>,
) -> Result<Relation, Note> {
    if let Some((host, other)) =
        facts.iter().find_map(|(h, f)| f.cluster.as_ref().filter(|c| **c != cluster.name).map(|c| (h, c)))
    {
        return Err(Note::new(code::HOST_OF_OTHER_CLUSTER).with("host", host).with("cluster", other));
    }
    let Some(state) = newest(facts).cloned() else {
        return match facts.iter().find(|(_, f)| f.cluster.is_some()) {
            // An unreachable control host may have the state. Without it, the cluster's certificates are lost too.
            Some((host, _)) => Err(Note::new(code::STATE_MISSING).with("host", host)),
            None => Ok(Relation::New),
        };
    };
    if state.file == text {
        return Ok(Relation::Same(state));
    }
    let known = from_generation.or(base.map(|m| m.generation));
    if known == Some(state.generation) || is_equivalent(text, &state.file) {
        return Ok(Relation::Next(state));
    }
    let note = Note::new(code::FILE_STALE)
        .with("generation", state.generation)
        .with("known", known.map_or_else(|| "-".to_owned(), |k| k.to_string()))
        .with("base", if known.is_some() { "known" } else { "unknown" })
        .with("diff", state.file);
    Err(match state.author {
        Some(author) => note.with("by", author.operator).with("at_ms", author.at_ms),
        None => note.with("by", "unknown"),
    })
}

/// Whether two files differ only in layout, comments and SSH logins, so that neither reverts a change of the other.
pub fn is_equivalent(one: &str, other: &str) -> bool {
    let (Ok(mut one), Ok(other)) = (model::parse(one), model::parse(other)) else { return false };
    one.hosts.iter_mut().zip(&other.hosts).for_each(|(host, other_host)| host.ssh.clone_from(&other_host.ssh));
    one == other
}

/// The state with the highest version. Ties go to the state that most hosts store: a run may store several states with
/// one version, and its last write may have reached only some hosts.
pub fn newest(facts: &BTreeMap<HostName, Facts>) -> Option<&ClusterState> {
    let states = || facts.values().filter_map(|f| f.state.as_ref());
    states().max_by_key(|state| (state.version(), states().filter(|other| other == state).count()))
}

/// The state hosts, which store the cluster state and the run lock: the control hosts, or all hosts if there are none.
pub fn state_hosts(cluster: &Cluster) -> Vec<HostName> {
    let control = cluster.with_role(model::Role::Control);
    let hosts = if control.is_empty() { cluster.hosts.iter().collect() } else { control };
    hosts.into_iter().map(|h| h.name.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use secret::Secret;
    use wire::state::ClusterSecrets;

    fn cluster() -> Cluster {
        model::parse(model::preset(model::Preset::ThreeNode)).unwrap()
    }

    fn state(generation: u64, file: &str) -> ClusterState {
        ClusterState {
            cluster: cluster().name,
            generation,
            file: file.into(),
            previous: None,
            author: None,
            secrets: ClusterSecrets {
                root_certificate: String::new(),
                intermediate_certificate: String::new(),
                intermediate_key: Secret::new(String::new()),
                next_authority: None,
                forgetting: false,
                exposed: std::collections::BTreeSet::new(),
                outside: None,
                passwords: BTreeMap::new(),
                backup: None,
            },
            engines: None,
            left: vec![],
            leaving: vec![],
            lost: vec![],
            moves: vec![],
            token: None,
        }
    }

    fn facts(states: &[Option<ClusterState>]) -> BTreeMap<HostName, Facts> {
        states
            .iter()
            .enumerate()
            .map(|(i, s)| {
                let cluster = s.as_ref().map(|s| s.cluster.clone());
                (HostName(format!("node{}", i + 1)), Facts { state: s.clone(), cluster, ..Facts::default() })
            })
            .collect()
    }

    #[test]
    fn hosts_without_state_form_a_new_cluster() {
        assert_eq!(compare_with_deployed(&cluster(), "f", &facts(&[None, None]), None, None), Ok(Relation::New));
    }

    #[test]
    fn a_machine_without_local_state_does_not_create_a_new_cluster() {
        let seen = facts(&[Some(state(3, "theirs")), None]);
        assert_eq!(compare_with_deployed(&cluster(), "mine", &seen, None, None).unwrap_err().code, "file-stale");
        assert!(matches!(compare_with_deployed(&cluster(), "theirs", &seen, None, None), Ok(Relation::Same(_))));
        assert!(matches!(compare_with_deployed(&cluster(), "mine", &seen, None, Some(3)), Ok(Relation::Next(_))));
    }

    #[test]
    fn a_file_of_an_older_generation_is_refused() {
        let seen = facts(&[Some(state(3, "new")), Some(state(2, "old"))]);
        let stale =
            compare_with_deployed(&cluster(), "mine", &seen, Some(&BaseRevision { generation: 2 }), None).unwrap_err();
        assert_eq!((stale.code.as_str(), stale.args["generation"].as_str()), ("file-stale", "3"));
        assert!(matches!(
            compare_with_deployed(&cluster(), "mine", &seen, Some(&BaseRevision { generation: 3 }), None),
            Ok(Relation::Next(_))
        ));
    }

    #[test]
    fn a_stale_file_error_includes_the_deployed_file_its_author_and_time() {
        let refusal = |author| {
            let seen = facts(&[Some(ClusterState { author, ..state(3, "theirs") })]);
            let note = compare_with_deployed(&cluster(), "mine", &seen, None, None).unwrap_err();
            ["diff", "by", "at_ms"].map(|name| note.args.get(name).cloned().unwrap_or_default())
        };
        let author = wire::state::Author { operator: "li@desk".into(), at_ms: 7000 };
        assert_eq!(refusal(Some(author)), ["theirs", "li@desk", "7000"]);
        assert_eq!(refusal(None), ["theirs", "unknown", ""], "earlier releases recorded no author");
    }

    #[test]
    fn only_a_new_revision_gets_the_time_of_its_commit_by_the_hosts_clocks() {
        let skew_ms = [("node1", 40), ("node2", -9000), ("node3", 50)].map(|(host, ms)| (host.into(), ms)).into();
        let seen = crate::observe::facts::FleetFacts { facts: facts(&[Some(state(3, "f"))]), skew_ms };
        for (generation, expected) in [(3, 1000), (4, 37_040)] {
            let author = Some(wire::state::Author { operator: "li@desk".into(), at_ms: 1000 });
            let mut planned = ClusterState { author, ..state(generation, "f") };
            crate::execution::commit::date_new_revision(&mut planned, &seen, 37_000);
            assert_eq!(planned.author.unwrap().at_ms, expected);
        }
    }

    #[test]
    fn the_highest_fencing_token_wins_among_states_of_one_generation() {
        let current = ClusterState { token: Some(20), ..state(3, "f") };
        for token in [None, Some(10)] {
            let stale = Some(ClusterState { token, ..state(3, "f") });
            assert_eq!(newest(&facts(&[Some(current.clone()), stale.clone(), stale])), Some(&current));
        }
    }

    #[test]
    fn the_majority_wins_among_states_of_one_version() {
        let majority = ClusterState { leaving: vec!["node4".into()], ..state(3, "f") };
        for position in 0..3 {
            let mut states = vec![Some(majority.clone()); 2];
            states.insert(position, Some(ClusterState { left: vec!["node4".into()], ..state(3, "f") }));
            assert_eq!(newest(&facts(&states)), Some(&majority), "{position}");
        }
    }

    #[test]
    fn a_host_of_another_cluster_is_refused() {
        let mut seen = facts(&[None]);
        seen.get_mut(&HostName::from("node1")).unwrap().cluster = Some("other".into());
        assert_eq!(
            compare_with_deployed(&cluster(), "f", &seen, None, None).unwrap_err().code,
            "host-of-other-cluster"
        );
    }

    #[test]
    fn another_ssh_key_file_and_line_endings_do_not_make_a_file_stale() {
        let applied = model::preset(model::Preset::ThreeNode);
        let seen = facts(&[Some(state(3, applied))]);
        let mine = applied.replace("id_ed25519", "mine").replace('\n', "\r\n");
        assert!(matches!(compare_with_deployed(&cluster(), &mine, &seen, None, None), Ok(Relation::Next(_))));
        let edited = mine.replace("galera: {}", "galera: { maxConnections: 333 }");
        assert_eq!(compare_with_deployed(&cluster(), &edited, &seen, None, None).unwrap_err().args["base"], "unknown");
    }
}
