//! Compares the tables of every replica with the primary's, or of every Galera member with the majority's. A single
//! server is checked only for damage.

use std::collections::BTreeMap;
use std::time::Duration;

use components::Replicas;
use model::{Cluster, DatabaseMode, HostName};
use runner::Fleet;
use runner::actions::database::{send_command, statuses, verify_members};
use serde::Serialize;
use wire::Note;
use wire::database::replication::{
    AgentRequest, GALERA_ROWS_DIFFER, GALERA_ROWS_DISPUTED, ROWS_DIFFER, TableComparison,
};

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::session::{Session, boxed};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A busy agent may miss a status request without having failed.
const MAX_MISSED_POLLS: u32 = 5;

#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum Comparison {
    /// A replica that was not compared has no result.
    Replication {
        primary: HostName,
        replicas: BTreeMap<HostName, Option<TableComparison>>,
    },
    Galera {
        members: BTreeMap<HostName, TableComparison>,
    },
    Single {
        members: BTreeMap<HostName, TableComparison>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Identical,
    /// No difference was found, but a table or a host was not compared.
    Incomplete,
    Different,
}

impl Comparison {
    pub fn verdict(&self) -> Verdict {
        let results = self.results();
        let differs = |result: &TableComparison| {
            !result.different.is_empty() || !result.disputed.is_empty() || !result.damaged.is_empty()
        };
        let is_complete = |result: &TableComparison| result.error.is_none() && result.skipped.is_empty();
        if results.iter().any(|(_, result)| result.is_some_and(differs)) {
            Verdict::Different
        } else if results.iter().all(|(_, result)| result.is_some_and(is_complete)) {
            Verdict::Identical
        } else {
            Verdict::Incomplete
        }
    }

    /// The findings for each host, with the repair for each difference.
    pub fn notes(&self) -> Vec<(&HostName, Note)> {
        let describe = |host: &HostName, result: Option<&TableComparison>| match (self, result) {
            (_, None) => vec![Note::new("db-verify-unavailable")],
            (Self::Replication { .. }, Some(result)) => {
                describe(result, Note::new("db-verify-identical"), Note::new(ROWS_DIFFER).with("host", host))
            }
            (Self::Galera { .. }, Some(result)) => {
                describe(result, Note::new("galera-verify-identical"), Note::new(GALERA_ROWS_DIFFER))
            }
            (Self::Single { .. }, Some(result)) => {
                describe(result, Note::new("db-verify-inspected"), Note::new(ROWS_DIFFER).with("host", host))
            }
        };
        let mut notes = Vec::new();
        for (host, result) in self.results() {
            notes.extend(describe(host, result).into_iter().map(|note| (host, note)));
            if matches!(self, Self::Galera { .. }) && result.is_some_and(|result| !result.different.is_empty()) {
                notes.push((host, Note::new("galera-verify-repair").with("host", host)));
            }
        }
        notes
    }

    fn results(&self) -> Vec<(&HostName, Option<&TableComparison>)> {
        match self {
            Self::Replication { replicas, .. } => replicas.iter().map(|(host, it)| (host, it.as_ref())).collect(),
            Self::Galera { members } | Self::Single { members } => {
                members.iter().map(|(host, it)| (host, Some(it))).collect()
            }
        }
    }
}

/// Compares the tables while the database serves clients. Changes no rows.
pub async fn verify(session: &Session, file: &ClusterFile) -> Result<Comparison, Failure> {
    let (cluster, fleet) = boxed(|| super::connect(session, file)).await?;
    match cluster.database.as_ref().map(|database| &database.mode) {
        Some(DatabaseMode::Replication(_)) => verify_replicas(&cluster, &fleet).await,
        Some(DatabaseMode::Galera(_)) => Ok(Comparison::Galera { members: verify_members(&cluster, &fleet).await }),
        Some(DatabaseMode::Single) => Ok(Comparison::Single { members: verify_members(&cluster, &fleet).await }),
        _ => Err(Failure::input(Note::new("db-verify-no-copies"))),
    }
}

async fn verify_replicas(cluster: &Cluster, fleet: &Fleet) -> Result<Comparison, Failure> {
    let (statuses, _) = statuses(cluster, fleet).await;
    let members = Replicas::new(cluster, &statuses);
    let primary = members.primary().ok_or_else(|| Failure::failed(members.missing_primary_error()))?;
    let hosts: Vec<_> = members.all().map(|(host, _)| host).filter(|host| *host != primary).collect();
    for &host in &hosts {
        if statuses.contains_key(host) {
            send_command(fleet, host, AgentRequest::Verify {}).await?;
        }
    }
    let mut replicas = BTreeMap::new();
    for host in hosts {
        let result = if statuses.contains_key(host) { wait_for_result(cluster, fleet, host).await } else { None };
        replicas.insert(host.clone(), result);
    }
    Ok(Comparison::Replication { primary: primary.clone(), replicas })
}

async fn wait_for_result(cluster: &Cluster, fleet: &Fleet, host: &HostName) -> Option<TableComparison> {
    let mut missed = 0;
    while missed < MAX_MISSED_POLLS {
        tokio::time::sleep(POLL_INTERVAL).await;
        match statuses(cluster, fleet).await.0.remove(host) {
            Some(status) if status.verifying => missed = 0,
            Some(status) => return status.verification,
            None => missed += 1,
        }
    }
    None
}

fn describe(result: &TableComparison, identical: Note, different: Note) -> Vec<Note> {
    let listing = |note: Note, tables: &[String]| (!tables.is_empty()).then(|| note.with("tables", tables.join(", ")));
    let has_started = result.identical > 0 || result.error.is_none();
    let mut notes = Vec::from_iter(has_started.then(|| identical.with("count", result.identical)));
    notes.extend(listing(different, &result.different));
    notes.extend(listing(Note::new(GALERA_ROWS_DISPUTED), &result.disputed));
    for (table, columns) in &result.columns {
        notes.push(Note::new("db-verify-columns").with("table", table).with("columns", columns.join(", ")));
    }
    notes.extend(result.damaged.iter().chain(&result.warnings).cloned());
    notes.extend(listing(Note::new("db-verify-skipped"), &result.skipped));
    notes.extend(result.error.as_ref().map(|error| Note::new("db-verify-failed").with_note("error", error)));
    notes
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn with_difference() -> TableComparison {
        TableComparison { different: vec!["shop.orders".to_owned()], ..TableComparison::default() }
    }

    fn replicas(results: [Option<TableComparison>; 2]) -> Comparison {
        let replicas = ["node2", "node3"].map(HostName::from).into_iter().zip(results).collect();
        Comparison::Replication { primary: "node1".into(), replicas }
    }

    #[test]
    fn a_difference_takes_precedence_over_a_missing_result() {
        let identical = || Some(TableComparison::default());
        let skipped = TableComparison { skipped: vec!["shop.log".to_owned()], ..TableComparison::default() };
        for (results, expected) in [
            ([identical(), identical()], Verdict::Identical),
            ([identical(), None], Verdict::Incomplete),
            ([identical(), Some(skipped)], Verdict::Incomplete),
            ([Some(with_difference()), None], Verdict::Different),
        ] {
            assert_eq!(replicas(results).verdict(), expected);
        }
    }

    #[test]
    fn a_diverged_galera_member_gets_its_repair_commands() {
        let members = [("node1".into(), TableComparison::default()), ("node2".into(), with_difference())].into();
        let comparison = Comparison::Galera { members };
        let notes = comparison.notes();
        let codes: Vec<_> = notes.iter().map(|(host, note)| (host.as_str(), note.code.as_str())).collect();
        let identical = "galera-verify-identical";
        assert_eq!(
            codes,
            [
                ("node1", identical),
                ("node2", identical),
                ("node2", GALERA_ROWS_DIFFER),
                ("node2", "galera-verify-repair")
            ]
        );
    }

    #[test]
    fn comparison_json_is_backward_compatible() {
        let result = json!({ "identical": 0, "different": ["shop.orders"], "skipped": [], "error": null });
        assert_eq!(
            json!(replicas([Some(with_difference()), None])),
            json!({ "primary": "node1", "replicas": { "node2": result, "node3": null } })
        );
        let galera = Comparison::Galera { members: [("node1".into(), with_difference())].into() };
        assert_eq!(json!(galera), json!({ "members": { "node1": result } }));
    }
}
