//! `quorate db search`: finds DROP and TRUNCATE statements, and prints the restore command that stops before each.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use messages::{Texts, format_utc};
use ops::Failure;
use ops::backup::SearchOptions;
use wire::Note;
use wire::backup::{FoundStatement, SearchResult};
use wire::text::printable;

use crate::args::FileArgs;
use crate::args::time::parse_time;
use crate::render::{BOLD, DIM};
use crate::terminal::{self, View};
use crate::{exit, render};

#[derive(Debug, Args)]
pub struct SearchArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Only statements that affect this schema
    #[arg(long, value_name = "NAME")]
    pub schema: Option<String>,
    /// Only statements that affect this table, including a DROP DATABASE
    #[arg(long, value_name = "[SCHEMA.]TABLE")]
    pub table: Option<String>,
    /// Start at this time, such as 1h, '2 hours ago', yesterday or '2026-11-20 14:05' (UTC)
    #[arg(long, value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    pub since: Option<i64>,
    /// End at this time
    #[arg(long, value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    pub until: Option<i64>,
    /// Show at most this many of the latest matches, up to 1000
    #[arg(long, value_name = "COUNT", default_value_t = 20)]
    pub limit: usize,
    /// Backup key file, if neither the cluster nor this machine has the key
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

pub async fn run(args: &SearchArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let options = SearchOptions {
        schema: args.schema.clone(),
        table: args.table.clone(),
        since_ms: args.since,
        until_ms: args.until,
        limit: args.limit,
        key_file: args.key.clone(),
    };
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let result = ops::backup::search(&session, &file, &options).await?;
    if args.json {
        render::json(&result);
    } else {
        show(&result, texts);
    }
    let unreadable = Note::new("search-unreadable").with("count", result.unreadable);
    let omissions = [(Note::new("search-not-archived"), &result.archive_error), (unreadable, &result.unreadable_error)];
    let mut code = exit::DONE;
    for (note, error) in omissions {
        if let Some(error) = error {
            render::warning(&note.with("error", printable(&texts.note(error))), texts);
            code = exit::FAILED;
        }
    }
    Ok(ExitCode::from(code))
}

fn show(result: &SearchResult, texts: &Texts) {
    result.statements.iter().for_each(|statement| show_statement(statement, texts));
    let count = result.statements.len();
    println!("{}", texts.plain(if count == 0 { "search-none" } else { "search-next" }));
    if result.limited {
        println!("{}", texts.get("search-limited", &[("count", count.to_string())]));
    }
    for period in &result.searched {
        let arguments = [("from", time(period.from_s)), ("to", time(period.to_s))];
        println!("{DIM}{}{DIM:#}", texts.get("search-period", &arguments));
    }
    if result.searched.is_empty() {
        println!("{}", texts.plain("search-no-logs"));
    }
}

fn show_statement(found: &FoundStatement, texts: &Texts) {
    let origin = if found.of_another { format!("  ({})", texts.plain("search-of-another")) } else { String::new() };
    println!("{}  GTID {}{origin}", time(found.at_s), printable(&found.gtid));
    println!("  {BOLD}{}{BOLD:#}", printable(&found.statement));
    let until = ("until", found.until.clone());
    let restore = match &found.backup {
        Some(backup) => texts.get("search-restore", &[("backup", backup.clone()), until]),
        None => texts.get("search-no-backup", &[until]),
    };
    println!("  {}\n", printable(&restore));
}

fn time(at_s: i64) -> String {
    format_utc(at_s.saturating_mul(1000))
}
