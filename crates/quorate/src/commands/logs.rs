//! `quorate logs`: the journals of all hosts, merged by time.

use std::ops::ControlFlow;
use std::process::ExitCode;

use messages::Texts;
use model::HostName;
use ops::Failure;
use ops::logs::LogFilter;
use wire::logs::Search;

use crate::args::LogsArgs;
use crate::render::diagnostics as render;
use crate::terminal::{self, View};
use crate::{exit, output};

pub async fn run(args: LogsArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let component = args.component;
    let hosts = args.host.into_iter().flat_map(|list| list.0).map(HostName).collect();
    let priority = args.priority.as_deref().map(ops::logs::parse_priority).transpose().map_err(Failure::input)?;
    let search = Search { text: args.grep, priority };
    let filter = LogFilter { component, hosts, since_ms: args.since, until_ms: args.until, search, lines: args.lines };
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    if args.follow {
        let print = |update| {
            render::update(&update, args.json, texts);
            if output::is_closed() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        ops::logs::follow(&session, &file, &filter, print).await?;
        return Ok(ExitCode::SUCCESS);
    }
    let logs = ops::logs::read(&session, &file, &filter).await?;
    render::logs(&logs, args.json, texts);
    let is_complete = logs.unreachable.is_empty() && logs.searched_since_ms.is_none();
    Ok(ExitCode::from(if is_complete { exit::DONE } else { exit::DEGRADED }))
}
