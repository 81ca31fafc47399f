//! Finds the result of the command that stored a revision. The history does not name revisions, so the two are matched
//! by operator and time.

use std::collections::BTreeMap;

use runner::Fleet;
use wire::history::{Event, Outcome, Record};
use wire::state::Author;

use super::Revisions;
use crate::session::Session;

/// A command is recorded just before its first change, which may be the commit, so its start may follow the revision's
/// time by this much.
const START_DELAY_MS: i64 = 5000;

/// The known results, by generation. The revisions are listed even if the history cannot be read.
pub(super) async fn read(session: &Session, revisions: &Revisions, fleet: Fleet) -> BTreeMap<u64, Outcome> {
    let authors = || revisions.all().filter_map(|revision| Some((revision.generation, revision.author.as_ref()?)));
    let since_ms = authors().map(|(_, author)| author.at_ms).min();
    let (Some(since_ms), Ok(cluster)) = (since_ms, model::parse(&revisions.current.file)) else {
        return BTreeMap::new();
    };
    let records = crate::history::action_records(session, cluster, fleet, since_ms).await.unwrap_or_default();
    authors().filter_map(|(generation, author)| Some((generation, outcome_of(author, &records)?))).collect()
}

/// Of the author's commands that were running at the revision's time, takes the one that started closest to it.
fn outcome_of(author: &Author, records: &[Record]) -> Option<Outcome> {
    let operator = author.operator.split(" (pid ").next()?;
    let ends: BTreeMap<_, _> = records
        .iter()
        .filter_map(|record| match &record.event {
            Event::ActionEnded { action, outcome } => Some((&action.id, (record.at_ms, *outcome))),
            _ => None,
        })
        .collect();
    let (_, end) = records
        .iter()
        .filter_map(|record| match &record.event {
            Event::ActionStarted(action) if action.operator == operator => Some((record.at_ms, ends.get(&action.id))),
            _ => None,
        })
        .filter(|(start_ms, end)| {
            start_ms - START_DELAY_MS <= author.at_ms && end.is_none_or(|(end_ms, _)| *end_ms >= author.at_ms)
        })
        .min_by_key(|(start_ms, _)| start_ms.abs_diff(author.at_ms))?;
    end.map(|(_, outcome)| *outcome)
}

#[cfg(test)]
mod tests {
    use wire::history::Action;

    use super::*;

    #[test]
    fn a_revision_has_the_result_of_its_authors_command_at_that_time() {
        let mut records = Vec::new();
        for (operator, start_s, end) in [
            ("li@desk", 100, Some((120, Outcome::Failed))),
            ("li@desk", 122, Some((124, Outcome::Succeeded))),
            ("li@desk", 200, None),
            ("li@desk", 204, Some((400, Outcome::Degraded))),
            ("ann@desk", 299, Some((301, Outcome::Succeeded))),
            ("li@desk", 536, Some((540, Outcome::Succeeded))),
        ] {
            let action =
                Action { id: start_s.to_string(), operator: operator.into(), address: None, command: "".into() };
            let record = |at_s: i64, event| Record { at_ms: at_s * 1000, host: "node1".into(), event };
            records.push(record(start_s, Event::ActionStarted(action.clone())));
            records.extend(end.map(|(at_s, outcome)| record(at_s, Event::ActionEnded { action, outcome })));
        }
        for (case, at_s, expected) in [
            ("before the history", 10, None),
            ("failed", 99, Some(Outcome::Failed)),
            ("just after another command", 121, Some(Outcome::Succeeded)),
            ("killed", 200, None),
            ("a later phase, during another operator's command", 300, Some(Outcome::Degraded)),
            ("an earlier release recorded the time of planning", 500, None),
        ] {
            let author = Author { operator: "li@desk (pid 7)".into(), at_ms: at_s * 1000 };
            assert_eq!(outcome_of(&author, &records), expected, "{case}");
        }
    }
}
