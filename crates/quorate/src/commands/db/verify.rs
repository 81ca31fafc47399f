//! `quorate db verify`: compares the tables of every replica with the primary's.

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use components::Replicas;
use model::HostName;
use wire::Note;
use wire::replication::{Ask, ROWS_DIFFER, Verification};

use super::Connected;
use super::status::DbStatusArgs;
use crate::exit;
use crate::failure::Failure;
use crate::text::Texts;

const POLL: Duration = Duration::from_millis(500);
/// A busy agent may miss a status request without having failed.
const MAX_MISSED_POLLS: u32 = 5;

pub fn run(args: &DbStatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let connected = Connected::to(&args.file, texts)?;
    let (statuses, _) = connected.statuses();
    let members = Replicas::new(&connected.context.cluster, &statuses);
    let primary = members.primary().ok_or_else(|| Failure::note(exit::FAILED, Note::new("db-no-primary")))?;
    let replicas: Vec<_> = members.all().map(|(host, _)| host).filter(|host| *host != primary).collect();
    let reachable = |host: &HostName| statuses.contains_key(host);
    for host in replicas.iter().filter(|host| reachable(host)) {
        connected.order(host, Ask::Verify {})?;
    }
    let result = |host| reachable(host).then(|| wait_for_result(&connected, host)).flatten();
    let results: BTreeMap<_, _> = replicas.into_iter().map(|host| (host, result(host))).collect();
    if args.json {
        let report = serde_json::json!({ "primary": primary, "replicas": results });
        println!("{}", serde_json::to_string_pretty(&report).unwrap_or_default());
    } else {
        for (host, result) in &results {
            for note in describe(host, result.as_ref()) {
                println!("{host}: {}", texts.note(&note));
            }
        }
    }
    let differs = results.values().flatten().any(|result| !result.different.is_empty());
    let complete = results.values().all(|r| r.as_ref().is_some_and(|r| r.error.is_none() && r.skipped.is_empty()));
    Ok(ExitCode::from(match (differs, complete) {
        (true, _) => exit::DEGRADED,
        (false, false) => exit::FAILED,
        (false, true) => exit::DONE,
    }))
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

fn describe(host: &HostName, result: Option<&Verification>) -> Vec<Note> {
    let Some(result) = result else { return vec![Note::new("db-verify-unavailable")] };
    let listing = |note: Note, tables: &[String]| (!tables.is_empty()).then(|| note.with("tables", tables.join(", ")));
    let mut notes = vec![Note::new("db-verify-identical").with("count", result.identical)];
    notes.extend(listing(Note::new(ROWS_DIFFER).with("host", host), &result.different));
    notes.extend(listing(Note::new("db-verify-skipped"), &result.skipped));
    notes.extend(result.error.as_ref().map(|error| Note::new("db-verify-failed").with_note("error", error)));
    notes
}
