//! Creates the planned definitions on a scratch server, so that the pre-import check reports every definition that the
//! cluster would reject.

use std::fs::File;
use std::path::Path;
use std::time::Duration;

use host_database::mariadb::scratch::{Instance, LaunchOptions};
use host_database::mariadb::{STORAGE_FORMAT_SETTINGS, Session, SessionError, code};
use host_system::{Error, disk};
use import::Plan;
use wire::Note;
use wire::database::import::{Finding, Severity};

use crate::staging::Staging;
use crate::staging::rehearse::{Cause, Rejection};
use crate::target::Target;

/// The cluster's settings that decide whether a definition is valid. Not every version has all of them.
const SETTINGS: &str = "character_set_collations character_set_server collation_server default_storage_engine \
    innodb_default_row_format innodb_file_per_table innodb_page_size innodb_strict_mode lower_case_table_names old_mode \
    sql_mode time_zone";
/// Minimal buffers suffice, because the tables stay empty.
const SMALL_SERVER_OPTIONS: [&str; 6] = [
    "--aria-pagecache-buffer-size=4M",
    "--innodb-buffer-pool-size=32M",
    "--innodb-log-buffer-size=2M",
    "--innodb-log-file-size=16M",
    "--key-buffer-size=1M",
    "--loose-debug-no-sync",
];
/// Disk space for the system tables, plus a reserve for the live server, which may use the same disk.
const BASE_BYTES: u64 = 320 << 20;
const TABLE_BYTES: u64 = 128 << 10;
/// A separate lock, because the state directory's lock would block other commands during the rehearsal.
const LOCK: &str = "/run/quorate-rehearsal.lock";
const ROW_TOO_LARGE: u16 = 1118;
const GENERATED_EXPRESSION: u16 = 1901;

/// Tests the definitions on a new scratch server. An unusable server is only a warning, because staging tests again.
pub(crate) fn rehearse_locally(target: &Target, plan: &Plan) -> Vec<Finding> {
    if plan.check.tables + plan.check.objects == 0 {
        return Vec::new();
    }
    with_scratch_server(target, plan).unwrap_or_else(|error| {
        let note = Note::new("import-check-not-rehearsed").with_note("error", &error.note());
        vec![Finding { severity: Severity::Warning, note }]
    })
}

fn with_scratch_server(target: &Target, plan: &Plan) -> Result<Vec<Finding>, Error> {
    let directory = Path::new(wire::STATE_DIR);
    // Serialize concurrent checks, because each removes the previous instance.
    let lock_file = File::create(LOCK).map_err(Error::file("cannot create", LOCK))?;
    lock_file.lock().map_err(Error::file("cannot lock", LOCK))?;
    let instance = Instance::claim("rehearsal")?;
    let needed = BASE_BYTES + plan.check.tables as u64 * TABLE_BYTES;
    if disk::usage_of_mount(directory).is_some_and(|disk| disk.free < needed) {
        let note = Note::new("import-check-scratch-space").with("directory", directory.display());
        return Err(Error::Noted(note.with("needed", needed >> 20)));
    }
    instance.create_directories()?;

    let settings = settings(&mut target.reader()?)?;
    let options = |is_wanted: fn(&str) -> bool| -> Vec<String> {
        let wanted = settings.iter().filter(|(name, _)| is_wanted(name));
        SMALL_SERVER_OPTIONS
            .map(str::to_owned)
            .into_iter()
            .chain(wanted.map(|(name, value)| format!("--{name}={value}")))
            .collect()
    };
    instance.start(LaunchOptions {
        properties: &[
            "Description=Scratch server for the check of an import".to_owned(),
            // Stops the server even if this process is killed.
            "RuntimeMaxSec=1h".to_owned(),
            instance.init_property(&options(|name| STORAGE_FORMAT_SETTINGS.contains(&name))),
        ],
        options: &options(|_| true),
        timeout: Duration::from_secs(10),
        failure: Note::new("import-check-scratch-failed"),
    })?;
    rehearse(&Target { socket: instance.socket(), host: target.host.clone() }, plan)
}

/// The values of [`SETTINGS`], with their command-line option names.
fn settings(session: &mut Session) -> Result<Vec<(String, String)>, SessionError> {
    let names = SETTINGS.split_whitespace().collect::<Vec<_>>().join("', '");
    let rows: Vec<(String, String)> =
        session.rows(&format!("SHOW GLOBAL VARIABLES WHERE Variable_name IN ('{names}')"))?;
    let option = |(name, value): (String, String)| match name.as_str() {
        "time_zone" => (!is_named_zone(&value)).then(|| ("default_time_zone".to_owned(), value)),
        _ => Some((name, value)),
    };
    Ok(rows.into_iter().filter_map(option).collect())
}

/// A scratch server has no time zone tables, so it uses its default zone in place of a named one.
fn is_named_zone(zone: &str) -> bool {
    zone != "SYSTEM" && !zone.starts_with(['+', '-'])
}

/// Creates the definitions on `scratch`, and reports the rejected ones. Nothing is dropped, so discard the server.
pub fn rehearse(scratch: &Target, plan: &Plan) -> Result<Vec<Finding>, Error> {
    let mut plan = plan.clone();
    for schema in &mut plan.schemas {
        let tables = schema.tables.iter_mut().map(|table| &mut table.time_zone);
        for zone in tables.chain(schema.objects.iter_mut().map(|object| &mut object.time_zone)) {
            zone.take_if(|zone| is_named_zone(zone));
        }
    }
    let rejections = Staging::new("0", &plan).try_definitions(&mut scratch.bulk_writer()?, &plan)?;
    Ok(findings(&plan, rejections))
}

fn findings(plan: &Plan, rejections: Vec<Rejection>) -> Vec<Finding> {
    // Do not report objects that fail only because they depend on a rejected one.
    let has_root_cause = rejections.iter().any(|it| matches!(it.cause, Cause::Invalid { .. } | Cause::Explained(_)));
    let finding = |Rejection { kind, name, cause }| {
        let rejected = |error: String, remedy: Note| {
            let note = Note::new("import-check-rejected").with("kind", kind).with("name", &name);
            (Severity::Error, note.with("error", error).with_note("remedy", &remedy))
        };
        let (severity, note) = match cause {
            _ if plan.refuses(&name) => return None,
            Cause::Dangling(_) | Cause::Missing(_) if has_root_cause => return None,
            Cause::Dangling(error) => {
                (Severity::Warning, Note::new("import-check-dangling-view").with("name", &name).with("error", error))
            }
            Cause::Missing(error) => rejected(error, remedy(None)),
            Cause::Invalid { code, error } => rejected(error, remedy(code)),
            Cause::Explained(note) => (Severity::Error, note),
        };
        Some(Finding { severity, note })
    };
    rejections.into_iter().filter_map(finding).collect()
}

fn remedy(code: Option<u16>) -> Note {
    match code {
        Some(ROW_TOO_LARGE) => Note::new("import-check-remedy-row-size"),
        Some(GENERATED_EXPRESSION) => Note::new("import-check-remedy-generated"),
        Some(code::SYNTAX) => Note::new("import-check-remedy-syntax"),
        _ => Note::new("import-check-remedy-other"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_root_cause_rejections_are_reported() {
        let rejection = |name: &str, cause| Rejection { kind: "VIEW", name: name.to_owned(), cause };
        let invalid = |name| rejection(name, Cause::Invalid { code: Some(code::SYNTAX), error: String::new() });
        let dangling = || rejection("shop.v", Cause::Dangling(String::new()));
        let missing = || rejection("shop.g", Cause::Missing(String::new()));
        let plan = Plan { refused: ["shop.known".to_owned()].into(), ..Plan::default() };
        for (rejections, expected) in [
            (vec![invalid("shop.a"), invalid("shop.b"), dangling(), missing()], "Error shop.a, Error shop.b"),
            (vec![invalid("shop.known"), dangling()], ""),
            (vec![dangling(), missing()], "Warning shop.v, Error shop.g"),
        ] {
            let describe = |it: Finding| format!("{:?} {}", it.severity, it.note.args["name"]);
            assert_eq!(findings(&plan, rejections).into_iter().map(describe).collect::<Vec<_>>().join(", "), expected);
        }
    }
}
