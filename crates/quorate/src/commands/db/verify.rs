//! `quorate db verify`: compares the tables of every replica with the primary's, or of every Galera member with the
//! majority's.

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use components::Replicas;
use messages::Texts;
use model::{Cluster, DatabaseMode, HostName};
use ops::Failure;
use runner::Fleet;
use runner::database::{order, statuses, verify_members};
use wire::Note;
use wire::database::replication::{Ask, GALERA_ROWS_DIFFER, GALERA_ROWS_DISPUTED, ROWS_DIFFER, Verification};

use super::status::DbStatusArgs;
use crate::terminal::{self, View};
use crate::{exit, render};

const POLL: Duration = Duration::from_millis(500);
/// A busy agent may miss a status request without having failed.
const MAX_MISSED_POLLS: u32 = 5;

pub async fn run(args: &DbStatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let (cluster, fleet) = ops::database::connect(&session, &file).await?;
    match cluster.database.as_ref().map(|database| &database.mode) {
        Some(DatabaseMode::Replication(_)) => verify_replicas(&cluster, &fleet, args, texts).await,
        Some(DatabaseMode::Galera(_)) => Ok(verify_galera(&cluster, &fleet, args, texts).await),
        _ => Err(Failure::input(Note::new("db-verify-no-copies"))),
    }
}

async fn verify_galera(cluster: &Cluster, fleet: &Fleet, args: &DbStatusArgs, texts: &Texts) -> ExitCode {
    let results = verify_members(cluster, fleet).await;
    if args.json {
        render::json(&serde_json::json!({ "members": results }));
    } else {
        for (host, result) in &results {
            for note in describe(result, Note::new("galera-verify-identical"), Note::new(GALERA_ROWS_DIFFER)) {
                println!("{host}: {}", texts.note(&note));
            }
        }
    }
    exit_code(&results.values().map(Some).collect::<Vec<_>>())
}

async fn verify_replicas(
    cluster: &Cluster,
    fleet: &Fleet,
    args: &DbStatusArgs,
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    let (statuses, _) = statuses(cluster, fleet).await;
    let members = Replicas::new(cluster, &statuses);
    let primary = members.primary().ok_or_else(|| Failure::failed(members.missing_primary()))?;
    let replicas: Vec<_> = members.all().map(|(host, _)| host).filter(|host| *host != primary).collect();
    let reachable = |host: &HostName| statuses.contains_key(host);
    for host in replicas.iter().filter(|host| reachable(host)) {
        order(fleet, host, Ask::Verify {}).await?;
    }
    let mut results = BTreeMap::new();
    for host in replicas {
        results.insert(host, if reachable(host) { wait_for_result(cluster, fleet, host).await } else { None });
    }
    if args.json {
        let report = serde_json::json!({ "primary": primary, "replicas": results });
        render::json(&report);
    } else {
        for (host, result) in &results {
            let notes = match result {
                Some(result) => {
                    describe(result, Note::new("db-verify-identical"), Note::new(ROWS_DIFFER).with("host", host))
                }
                None => vec![Note::new("db-verify-unavailable")],
            };
            for note in notes {
                println!("{host}: {}", texts.note(&note));
            }
        }
    }
    Ok(exit_code(&results.values().map(Option::as_ref).collect::<Vec<_>>()))
}

fn exit_code(results: &[Option<&Verification>]) -> ExitCode {
    let differs = results.iter().flatten().any(|result| !result.different.is_empty() || !result.disputed.is_empty());
    let complete = results.iter().all(|r| r.is_some_and(|r| r.error.is_none() && r.skipped.is_empty()));
    ExitCode::from(match (differs, complete) {
        (true, _) => exit::DEGRADED,
        (false, false) => exit::FAILED,
        (false, true) => exit::DONE,
    })
}

async fn wait_for_result(cluster: &Cluster, fleet: &Fleet, host: &HostName) -> Option<Verification> {
    let mut missed = 0;
    while missed < MAX_MISSED_POLLS {
        tokio::time::sleep(POLL).await;
        match statuses(cluster, fleet).await.0.remove(host) {
            Some(status) if status.verifying => missed = 0,
            Some(status) => return status.verification,
            None => missed += 1,
        }
    }
    None
}

fn describe(result: &Verification, identical: Note, different: Note) -> Vec<Note> {
    let listing = |note: Note, tables: &[String]| (!tables.is_empty()).then(|| note.with("tables", tables.join(", ")));
    let has_started = result.identical > 0 || result.error.is_none();
    let mut notes = Vec::from_iter(has_started.then(|| identical.with("count", result.identical)));
    notes.extend(listing(different, &result.different));
    notes.extend(listing(Note::new(GALERA_ROWS_DISPUTED), &result.disputed));
    notes.extend(listing(Note::new("db-verify-skipped"), &result.skipped));
    notes.extend(result.error.as_ref().map(|error| Note::new("db-verify-failed").with_note("error", error)));
    notes
}
