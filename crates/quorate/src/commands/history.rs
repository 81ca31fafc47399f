//! `quorate history`: the timeline of the cluster, or its observed availability.

use std::process::ExitCode;

use clap::Args;
use messages::Texts;
use ops::Failure;
use ops::history::{Entry, Filter};
use wire::Note;

use crate::args::FileArgs;
use crate::args::time::parse_time;
use crate::render::history::Printer;
use crate::terminal::{self, View};
use crate::{output, render};

const DEFAULT_LINES: usize = 100;

#[derive(Debug, Args)]
pub struct HistoryArgs {
    #[command(flatten)]
    file: FileArgs,
    /// Start at this time, such as 2h, yesterday or "2026-11-20 03:00"
    #[arg(long, value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    since: Option<i64>,
    /// End at this time
    #[arg(long, value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    until: Option<i64>,
    /// Show only events of this host; can be repeated
    #[arg(long, value_delimiter = ',')]
    host: Vec<String>,
    /// Show only events of this component, capability or service; can be repeated
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    component: Vec<String>,
    /// Show the latest N events; defaults to 100, or to all with --since
    #[arg(long, short = 'n', value_name = "N")]
    lines: Option<usize>,
    /// Keep printing new events
    #[arg(long, short, conflicts_with = "until")]
    follow: bool,
    /// Compare observed downtime with the prediction of `survive`; defaults to the last 30 days
    #[arg(long, conflicts_with_all = ["host", "component", "lines", "follow"])]
    availability: bool,
    /// Print JSON; with --follow, one event per line
    #[arg(long)]
    json: bool,
}

pub async fn run(args: &HistoryArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    if args.since.zip(args.until).is_some_and(|(since_ms, until_ms)| since_ms >= until_ms) {
        return Err(Failure::input(Note::new("history-empty-period")));
    }
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let filter = Filter {
        since_ms: args.since,
        until_ms: args.until,
        hosts: args.host.iter().cloned().collect(),
        components: args.component.iter().cloned().collect(),
        limit: args.lines.or(args.since.is_none().then_some(DEFAULT_LINES)),
    };
    let mut printer = Printer::new(texts, &file.cluster);
    if args.availability {
        let report = ops::history::availability(&session, &file, &filter).await?;
        if args.json { render::json(&report) } else { render::availability::show(&report, texts) }
    } else if args.follow {
        let print = |entries: &[Entry]| {
            if args.json {
                printer.json_lines(entries)
            } else {
                printer.lines(entries, false)
            }
            !output::is_closed()
        };
        ops::history::follow(&session, &file, &filter, print).await?;
    } else {
        let report = ops::history::read(&session, &file, &filter).await?;
        if args.json { printer.json(&report) } else { printer.show(&report) }
    }
    Ok(ExitCode::SUCCESS)
}
