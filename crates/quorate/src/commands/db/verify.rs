//! `quorate db verify`: compares the tables of every replica with the primary's, or of every Galera member with the
//! majority's.

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use components::Replicas;
use messages::Texts;
use model::{DatabaseMode, HostName};
use wire::Note;
use wire::database::replication::{Ask, GALERA_ROWS_DIFFER, GALERA_ROWS_DISPUTED, ROWS_DIFFER, Verification};

use super::Connected;
use super::status::DbStatusArgs;
use crate::exit;
use crate::failure::Failure;

const POLL: Duration = Duration::from_millis(500);
/// A busy agent may miss a status request without having failed.
const MAX_MISSED_POLLS: u32 = 5;

pub fn run(args: &DbStatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let connected = Connected::in_any_mode(&args.file, texts)?;
    match connected.mode() {
        Some(DatabaseMode::Replication(_)) => verify_replicas(&connected, args, texts),
        Some(DatabaseMode::Galera(_)) => Ok(verify_galera(&connected, args, texts)),
        _ => Err(Failure::note(exit::USAGE, Note::new("db-verify-no-copies"))),
    }
}

fn verify_galera(connected: &Connected, args: &DbStatusArgs, texts: &Texts) -> ExitCode {
    let Connected { context, runtime, fleet } = connected;
    let results = runtime.block_on(runner::database::verify_members(&context.cluster, fleet));
    if args.json {
        println!("{}", serde_json::to_string_pretty(&serde_json::json!({ "members": results })).unwrap_or_default());
    } else {
        for (host, result) in &results {
            for note in describe(result, Note::new("galera-verify-identical"), Note::new(GALERA_ROWS_DIFFER)) {
                println!("{host}: {}", texts.note(&note));
            }
        }
    }
    exit_code(&results.values().map(Some).collect::<Vec<_>>())
}

fn verify_replicas(connected: &Connected, args: &DbStatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (statuses, _) = connected.statuses();
    let members = Replicas::new(&connected.context.cluster, &statuses);
    let primary = members.primary().ok_or_else(|| Failure::note(exit::FAILED, Note::new("db-no-primary")))?;
    let replicas: Vec<_> = members.all().map(|(host, _)| host).filter(|host| *host != primary).collect();
    let reachable = |host: &HostName| statuses.contains_key(host);
    for host in replicas.iter().filter(|host| reachable(host)) {
        connected.order(host, Ask::Verify {})?;
    }
    let result = |host| reachable(host).then(|| wait_for_result(connected, host)).flatten();
    let results: BTreeMap<_, _> = replicas.into_iter().map(|host| (host, result(host))).collect();
    if args.json {
        let report = serde_json::json!({ "primary": primary, "replicas": results });
        println!("{}", serde_json::to_string_pretty(&report).unwrap_or_default());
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

fn wait_for_result(connected: &Connected, host: &HostName) -> Option<Verification> {
    let mut missed = 0;
    while missed < MAX_MISSED_POLLS {
        std::thread::sleep(POLL);
        match connected.statuses().0.remove(host) {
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
