//! `quorate db restore`: restores a backup into a scratch instance, to any moment that the binary logs reach, looks at
//! it, and, where asked, loads a schema or single tables of it into the live database.

use std::io::IsTerminal;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{ArgGroup, Args};
use messages::{Texts, clock};
use model::HostName;
use runner::backup::{For, host_for};
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, ListedBackup, Load, LoadTable, Piece, Until};

use super::backup::{Connected, odd};
use super::lead;
use crate::args::FileArgs;
use crate::failure::Failure;
use crate::render::backup as shown;
use crate::{context, exit};

/// What a table is called that is loaded beside the live one, unless `--as` says.
const BESIDE: &str = "_restored";
/// MariaDB's limit for names, in characters.
const MAX_NAME: usize = 64;

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("piece").args(["schema", "table"]))]
pub struct RestoreArgs {
    /// Backup name from `db backup --list`, or `latest` for the last one before the recovery target
    #[arg(value_name = "BACKUP")]
    pub backup: String,
    #[command(flatten)]
    pub file: FileArgs,
    /// Point-in-time recovery target: a UTC time such as '2026-11-20 14:05:00' (exclusive), the GTID of the last
    /// transaction to apply, or `latest`. Defaults to the time of the backup
    #[arg(long, value_name = "TIME|GTID")]
    pub until: Option<String>,
    /// Load this schema into the live database; may be repeated. Without it the live database is not changed
    #[arg(long, value_name = "NAME")]
    pub schema: Vec<String>,
    /// Load this table into its live schema as TABLE_restored; may be repeated
    #[arg(long, value_name = "SCHEMA.TABLE")]
    pub table: Vec<String>,
    /// Load the schema or table under this name, alongside the existing one
    #[arg(long = "as", value_name = "NAME", requires = "piece")]
    pub under: Option<String>,
    /// Overwrite the live schema or table, after taking a full backup
    #[arg(long, requires = "piece")]
    pub replace: bool,
    /// Backup key file, if neither the cluster nor this machine has the key
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

pub fn run(args: &RestoreArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let wrong = |code: &str, value: &str| Failure::note(exit::USAGE, Note::new(code).with("value", value));
    let until = match &args.until {
        None => Until::Backup,
        Some(text) => backup::parse_until(text).ok_or_else(|| wrong("backup-bad-moment", text))?,
    };
    let load = wanted(args).map_err(|note| Failure::note(exit::USAGE, note))?;
    let mut connected = Connected::to(&args.file, texts)?;
    let identity = connected.keys(args.key.as_deref())?;
    let backups = connected.list(texts)?.backups;
    let name = choose(&args.backup, &until, &backups).map_err(|note| Failure::note(exit::USAGE, note))?;
    if let Some(made) = backups.iter().map(|b| &b.record).find(|r| r.name == name && r.without_primary) {
        eprintln!("{}", texts.get("restore-may-lack", &[("backup", name.clone()), ("host", made.host.clone())]));
    }
    let lead = if load.is_some() { lead::needed(&mut connected, texts)? } else { None };
    // The live name of what is loaded.
    let mut loading = None;
    if let Some(load) = &load {
        let request = BackupRequest::CheckRestore {
            backup: name.clone(),
            until: until.clone(),
            identity: identity.clone(),
            load: load.clone(),
            lead: lead.is_some(),
        };
        precheck(&mut connected, lead.as_ref(), request)?;
        let id = match (&load.piece, load.replace) {
            (Piece::Tables(_), false) => "restore-load-tables-warning",
            (Piece::Tables(_), true) => "restore-replace-tables-warning",
            (_, false) => "restore-load-warning",
            (_, true) => "restore-replace-warning",
        };
        let (from, to) = names(load);
        loading = Some(to.clone());
        let arguments =
            [("schema", from), ("under", to), ("backup", name.clone()), ("until", recovery_target(&until, texts))];
        let mut warning = vec![texts.get(id, &arguments)];
        warning.extend(lead.as_ref().map(|h| texts.get("restore-lead-warning", &[("host", h.to_string())])));
        // What a program reads is JSON and nothing else.
        if args.json {
            eprintln!("{}", warning.join("\n"))
        } else {
            println!("{}", warning.join("\n"))
        }
        let agreed = args.yes || (std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("restore-question")));
        if !agreed {
            return Err(Failure::note(exit::USAGE, Note::new("restore-declined")));
        }
    }
    // What is loaded is loaded through the host that takes writes; what is only looked at spares it.
    let work = if load.is_some() { For::Writing } else { For::Copying };
    let request = BackupRequest::Restore { backup: name, until, identity, load, lead: lead.is_some() };
    let answer = match &lead {
        Some(host) => lead::ask(&connected, host, request, texts),
        None => connected.ask(work, request, texts),
    };
    let (host, reply) = answer.map_err(|failure| match &loading {
        Some(what) => failure.cut_off("restore-cut-off", what),
        None => failure.cut_off("restore-trial-cut-off", ""),
    })?;
    let BackupReply::Restored(restored) = reply else { return Err(odd(&host)) };
    if args.json {
        println!("{}", serde_json::to_string_pretty(&restored).unwrap_or_default());
    } else {
        shown::restored(&restored, texts);
    }
    Ok(ExitCode::from(exit::DONE))
}

/// Asks the host that will restore. [`Connected::ask`] would capture Ctrl-C, which must still work at the prompt.
fn precheck(connected: &mut Connected, lead: Option<&HostName>, request: BackupRequest) -> Result<(), Failure> {
    let link = match lead {
        Some(host) => connected.fleet.links.get(host).cloned().ok_or_else(|| odd(host))?,
        None => connected.runtime.block_on(host_for(&connected.context.cluster, &mut connected.fleet, For::Writing))?,
    };
    match connected.runtime.block_on(runner::backup::ask(&link, request, |_, _, _| ()))? {
        BackupReply::RestoreChecked => Ok(()),
        _ => Err(odd(&link.host)),
    }
}

/// What is loaded, by its names in the backup and in the live database.
fn names(load: &Load) -> (String, String) {
    let whole = load.piece.schemas().into_iter().map(|(schema, under)| (schema.to_owned(), under.to_owned()));
    let (from, to): (Vec<_>, Vec<_>) = match &load.piece {
        Piece::Tables(tables) => {
            let named = |t: &LoadTable| (format!("{}.{}", t.schema, t.table), format!("{}.{}", t.schema, t.under));
            tables.iter().map(named).unzip()
        }
        _ => whole.unzip(),
    };
    (from.join(", "), to.join(", "))
}

/// What is to be loaded, by the arguments.
fn wanted(args: &RestoreArgs) -> Result<Option<Load>, Note> {
    let wrong = |code: &str, value: &str| Note::new(code).with("value", value);
    let schema = |name: &str| {
        let system = model::SYSTEM_SCHEMAS.iter().chain([&model::OWN_SCHEMA]).any(|s| s.eq_ignore_ascii_case(name));
        let fine = model::is_database_name(name, MAX_NAME) && !system;
        if fine { Ok(name.to_owned()) } else { Err(wrong("backup-bad-schema", name)) }
    };
    if args.table.len().max(args.schema.len()) > 1 && args.under.is_some() {
        return Err(Note::new("backup-one-name"));
    }
    let mut schemas: Vec<String> = Vec::new();
    for name in &args.schema {
        if !schemas.contains(name) {
            schemas.push(schema(name)?);
        }
    }
    let piece = match schemas.as_slice() {
        [] => None,
        [name] => Some(Piece::Schema { schema: name.clone(), under: schema(args.under.as_ref().unwrap_or(name))? }),
        _ => Some(Piece::Schemas(schemas)),
    };
    if let Some(piece) = piece {
        return Ok(Some(Load { piece, replace: args.replace }));
    }
    let mut tables: Vec<LoadTable> = Vec::new();
    for text in &args.table {
        let (of, table) = parts(text).ok_or_else(|| wrong("backup-bad-table", text))?;
        let under = match &args.under {
            Some(name) => name.clone(),
            None if args.replace => table.clone(),
            None => format!("{table}{BESIDE}"),
        };
        if let Some(name) = [&table, &under].into_iter().find(|n| !model::is_database_name(n, MAX_NAME)) {
            return Err(wrong("backup-bad-table", name));
        }
        let one = LoadTable { schema: schema(&of)?, table, under };
        if !tables.contains(&one) {
            tables.push(one);
        }
    }
    Ok((!tables.is_empty()).then_some(Load { piece: Piece::Tables(tables), replace: args.replace }))
}

/// Schema and table of `schema.table`; a name with dots stands in backquotes, as in SQL.
fn parts(text: &str) -> Option<(String, String)> {
    let name = |text: &str| -> Option<(String, usize)> {
        let Some(quoted) = text.strip_prefix('`') else {
            let end = text.find('.').unwrap_or(text.len());
            return Some((text[..end].to_owned(), end));
        };
        let mut name = String::new();
        let mut characters = quoted.char_indices().peekable();
        while let Some((at, character)) = characters.next() {
            if character != '`' {
                name.push(character);
            } else if characters.next_if(|(_, next)| *next == '`').is_some() {
                name.push('`');
            } else {
                return Some((name, at + 2));
            }
        }
        None
    };
    let (schema, end) = name(text)?;
    let rest = text.get(end..)?.strip_prefix('.')?;
    let (table, end) = name(rest)?;
    (end == rest.len() && !schema.is_empty() && !table.is_empty()).then_some((schema, table))
}

/// Describes the parsed target, so that the operator notices a wrong time zone before confirming.
fn recovery_target(until: &Until, texts: &Texts) -> String {
    match until {
        Until::Backup => texts.plain("restore-as-backed-up"),
        Until::Latest => texts.plain("restore-target-latest"),
        Until::Time(at_s) => texts.get("restore-target-time", &[("time", clock(at_s.saturating_mul(1000)))]),
        Until::Gtid(gtid) => texts.get("restore-target-gtid", &[("gtid", gtid.clone())]),
    }
}

/// The backup of that name, or the one that `latest` means; otherwise why there is none.
fn choose(name: &str, until: &Until, backups: &[ListedBackup]) -> Result<String, Note> {
    let found = match name {
        "latest" => backup::latest(until, backups),
        _ => backups.iter().find(|b| b.record.name == name),
    };
    let first = backups.iter().filter(|b| b.failed.is_none()).map(|b| b.record.ended_s).min();
    found.map(|b| b.record.name.clone()).ok_or_else(|| match (name, first) {
        ("latest", Some(at_s)) => Note::new("backup-none-before").with("first", backup::written(at_s)),
        ("latest", None) => Note::new("backup-none-yet"),
        _ => Note::new("backup-none-such").with("backup", name),
    })
}

#[cfg(test)]
mod tests {
    use super::{Texts, parts, recovery_target};

    #[test]
    fn the_recovery_target_is_shown_in_utc_or_as_a_gtid() {
        for texts in ["en", "zh"].map(|language| Texts::choose(Some(language))) {
            for (typed, expected) in [
                ("2026-11-20 14:05:00", "2026-11-20 14:05:00 UTC"),
                ("2026-11-20T22:05:00+08:00", "2026-11-20 14:05:00 UTC"),
                ("0-1-15", "GTID 0-1-15"),
            ] {
                let shown = recovery_target(&backup::parse_until(typed).unwrap(), &texts);
                assert!(shown.contains(expected), "{shown}");
            }
        }
    }

    #[test]
    fn a_table_is_named_as_in_sql() {
        let both = |text| parts(text).map(|(schema, table)| format!("{schema}|{table}"));
        for (text, expected) in
            [("a.b", "a|b"), ("web-shop.订单", "web-shop|订单"), ("`a.b`.`c``d`", "a.b|c`d"), ("a.`b.c`", "a|b.c")]
        {
            assert_eq!(both(text).as_deref(), Some(expected));
        }
        for text in ["", "a", "a.", ".b", "a.b.c", "`a.b", "`a`b.c", "`a`"] {
            assert_eq!(both(text), None, "{text}");
        }
    }
}
