//! The runs of the restore dialog: the search for a recovery target, and the restore with its services.

use messages::Texts;
use ops::Failure;
use ops::backup::{RestoreOptions, SearchOptions};
use report::{Line, Tone};
use wire::Note;
use wire::backup::{FoundStatement, Period, RestoreResult, SearchResult};
use wire::history::Outcome;
use wire::text::printable;

use super::workflow::{Context, is_unanswered, start_services};
use crate::api::{self, Block, SearchView, SearchedPeriod, StatementView};
use crate::error::messages;

pub struct RestoreRequest {
    pub options: RestoreOptions,
    /// The services to stop for the load.
    pub services: Vec<String>,
    pub start_again: bool,
}

/// Once the data is loaded, the run neither fails nor counts as cancelled: the operator would repeat the restore.
pub async fn restore(context: &Context, request: RestoreRequest) -> Result<Outcome, Failure> {
    let Context { session, file, run } = context;
    let RestoreRequest { options, services, start_again } = request;
    let restored = ops::backup::restore_stopping(session, file, &options, &services).await?;
    run.write(|transcript| transcript.add_lines(move |texts| restored_lines(&restored, texts)));
    if services.is_empty() {
        return Ok(Outcome::Succeeded);
    }
    if start_again {
        let failure = match start_services(context, &services).await {
            Ok(outcome) => return Ok(outcome),
            Err(failure) => failure,
        };
        if !is_unanswered(&failure) {
            let block = |message| Block::Message { tone: api::Tone::Bad, message };
            run.write(|it| it.add(move |texts| messages(&failure, texts).into_iter().map(block).collect()));
            return Ok(Outcome::Degraded);
        }
    }
    let reminder = ops::backup::services_stay_stopped(&services);
    run.write(|it| it.add_lines(move |texts| vec![Line::from_note(Tone::Warning, &reminder, texts)]));
    Ok(Outcome::Succeeded)
}

fn restored_lines(restored: &RestoreResult, texts: &Texts) -> Vec<Line> {
    let sizes = restored.schemas.iter().map(|schema| {
        let arguments = [("tables", schema.tables.to_string()), ("rows", schema.rows.to_string())];
        Line::new(Tone::Plain, "console-run-schema", &arguments, texts).with_subject(&schema.name)
    });
    sizes.chain(report::backup::restore_result(restored, texts)).collect()
}

pub async fn search(Context { session, file, run }: &Context, options: &SearchOptions) -> Result<(), Failure> {
    let result = ops::backup::search(session, file, options).await?;
    let (omissions, view) = (omissions(&result), search_view(result));
    run.write(|transcript| {
        transcript
            .add_lines(move |texts| omissions.iter().map(|it| Line::from_note(Tone::Warning, it, texts)).collect());
        transcript.add(move |_| vec![Block::Search { result: view.clone() }]);
    });
    Ok(())
}

/// Why statements may be missing from the result.
fn omissions(result: &SearchResult) -> Vec<Note> {
    let unreadable = Note::new("search-unreadable").with("count", result.unreadable);
    let causes = [(Note::new("search-not-archived"), &result.archive_error), (unreadable, &result.unreadable_error)];
    causes.into_iter().filter_map(|(note, error)| Some(note.with_note("error", error.as_ref()?))).collect()
}

fn search_view(SearchResult { statements, limited, searched, .. }: SearchResult) -> SearchView {
    let ms = |seconds: i64| seconds.saturating_mul(1000);
    let statement = |FoundStatement { at_s, gtid, statement, schemas, tables, until, backup, of_another }| {
        let statement = printable(&statement).into_owned();
        StatementView { at_ms: ms(at_s), gtid, statement, schemas, tables, until, backup, of_another }
    };
    let period = |Period { from_s, to_s }| SearchedPeriod { from_ms: ms(from_s), to_ms: ms(to_s) };
    let searched = searched.into_iter().map(period).collect();
    SearchView { statements: statements.into_iter().rev().map(statement).collect(), limited, searched }
}
