//! Searches binary logs for statements that destroyed data, and finds a backup and recovery target just before each.

mod events;
mod statement;
#[cfg(test)]
mod tests;
mod tokens;

use std::collections::BTreeMap;
use std::io::{self, Write};

use wire::backup::{FoundStatement, ListedBackup, Period, RecoveryTarget, SearchFilter, SearchResult};

use self::events::{Query, Scanner, Transaction};
use self::statement::{Object, Scope, Statement};
use crate::replay_range::{Gtid, GtidPosition, is_past_target, position_text};
use crate::{Binlog, Ownership, select_binlogs};

/// Keeps the result well within one message from a host.
pub const MAX_MATCHES: usize = 1000;

/// Quorate's restores create and drop these schemas themselves.
const STAGING_SCHEMA_PREFIXES: [&str; 2] = ["quorate_loading_", "quorate_replaced_"];
/// The temporary triggers, views and events of restores and imports.
const INTERNAL_OBJECT_PREFIXES: [&str; 3] = ["quorate_guard_", "quorate_old_", "quorate_reset_zone"];

/// Identifies a statement across the logs of all hosts, and sorts by time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct MatchKey {
    at_s: i64,
    domain: u32,
    number: u64,
    statement: String,
    cluster: Option<String>,
}

struct Match {
    gtid: Gtid,
    before: GtidPosition,
    scope: Scope,
}

/// The latest matches. One more than the limit is kept, to know whether there are earlier ones.
type Matches = BTreeMap<MatchKey, Match>;

/// Keeps the highest GTID sequence number per domain, because a Galera member's logs are current only for its own local
/// domain. With a lower number, that member's backups would seem to be later than the statement.
fn add_match(matches: &mut Matches, key: MatchKey, Match { gtid, before, scope }: Match) {
    let known = &mut matches.entry(key).or_insert(Match { gtid, before: GtidPosition::new(), scope }).before;
    for (domain, last) in before {
        if known.get(&domain).is_none_or(|known| known.number < last.number) {
            known.insert(domain, last);
        }
    }
}

fn keep_latest(matches: &mut Matches, limit: usize) {
    while matches.len() > limit + 1 {
        matches.pop_first();
    }
}

/// The state of a search. Call [`Search::scan`] for each log of [`Search::order`] while [`Search::needs`] returns true.
pub struct Search<'s> {
    filter: &'s SearchFilter,
    ownership: Ownership<'s>,
    matches: Matches,
    searched: Vec<Period>,
}

impl<'s> Search<'s> {
    pub fn new(filter: &'s SearchFilter, ownership: Ownership<'s>) -> Self {
        Self { filter, ownership, matches: Matches::new(), searched: vec![] }
    }

    /// Sorts the logs, newest first. The logs of all hosts are read, because each may lack transactions that its server
    /// received by a state transfer (SST) or a clone.
    pub fn order(logs: &[Binlog]) -> Vec<&Binlog> {
        let mut ordered: Vec<_> = logs.iter().collect();
        ordered.sort_by_key(|log| std::cmp::Reverse((log.to_s, log.sequence)));
        ordered
    }

    /// Whether a log can change the result. Its start time is not a lower bound: a lagging server writes older
    /// transactions to its current log.
    pub fn needs(&self, log: &Binlog) -> bool {
        let oldest = self.matches.keys().next().filter(|_| self.matches.len() > self.limit()).map(|key| key.at_s);
        self.filter.since_s.max(oldest).is_none_or(|at_s| log.to_s >= at_s)
    }

    fn limit(&self) -> usize {
        self.filter.limit.min(MAX_MATCHES)
    }

    /// Searches the log that `read` writes. Its matches are kept only if that succeeds, because a log is authenticated
    /// at its end.
    pub fn scan<E: From<io::Error>>(
        &mut self,
        log: &Binlog,
        read: impl FnOnce(&mut dyn Write) -> Result<(), E>,
    ) -> Result<(), E> {
        let (filter, limit, mut found) = (self.filter, self.limit(), Matches::new());
        let cluster = log.cluster.as_deref().or(self.ownership.cluster);
        let mut scanner = Scanner::new(|query: Query<'_>| {
            if let Some(statement) = matching_statement(filter, &query) {
                let Transaction { at_s, gtid } = query.transaction;
                let cluster = cluster.map(str::to_owned);
                let (statement, scope) = (statement.text(), statement.scope());
                let key = MatchKey { at_s, domain: gtid.domain, number: gtid.number, statement, cluster };
                found.insert(key, Match { gtid, before: query.before.clone(), scope });
                keep_latest(&mut found, limit);
            }
        });
        read(&mut scanner)?;
        scanner.finish()?;
        for (key, found) in found {
            add_match(&mut self.matches, key, found);
        }
        keep_latest(&mut self.matches, limit);
        self.searched.push(Period { from_s: log.from_s, to_s: log.to_s });
        Ok(())
    }

    /// Builds the result. `backups` and `logs` are all those at the backup target.
    pub fn finish(mut self, backups: &[ListedBackup], logs: &[Binlog]) -> SearchResult {
        let limited = self.matches.len() > self.limit();
        if limited {
            self.matches.pop_first();
        }
        let ownership = self.ownership;
        let found = |(key, Match { gtid, before, scope }): (MatchKey, Match)| {
            let until = position_text(&before);
            FoundStatement {
                at_s: key.at_s,
                gtid: gtid.to_string(),
                backup: base_backup(&key, &RecoveryTarget::Gtid(until.clone()), ownership, backups, logs),
                until,
                of_another: key.cluster.as_deref() != ownership.cluster,
                statement: key.statement,
                schemas: scope.schemas,
                tables: scope.tables,
            }
        };
        let (statements, searched) = (self.matches.into_iter().map(found).collect(), merge_periods(self.searched));
        SearchResult { statements, limited, searched, ..SearchResult::default() }
    }
}

/// The statement, with only the objects that the filter selects.
fn matching_statement(filter: &SearchFilter, query: &Query<'_>) -> Option<Statement> {
    let at_s = query.transaction.at_s;
    if filter.since_s.is_some_and(|since_s| at_s < since_s) || filter.before_s.is_some_and(|end_s| at_s >= end_s) {
        return None;
    }
    let same = |one: &str, other: &str| one.to_lowercase() == other.to_lowercase();
    let selected = |object: &Object| {
        let in_schema = match &filter.schema {
            Some(schema) => same(schema, &object.schema),
            None => !STAGING_SCHEMA_PREFIXES.iter().any(|prefix| object.schema.starts_with(prefix)),
        };
        let is_internal = object
            .name
            .as_ref()
            .is_some_and(|name| INTERNAL_OBJECT_PREFIXES.iter().any(|prefix| name.starts_with(prefix)));
        // Dropping a schema drops every table in it.
        in_schema
            && !is_internal
            && filter.table.as_ref().zip(object.name.as_ref()).is_none_or(|(table, name)| same(table, name))
    };
    let mut statement = Statement::parse(query.sql, query.schema, query.quoting)?;
    statement.objects.retain(selected);
    (!statement.objects.is_empty()).then_some(statement)
}

/// The latest backup of the statement's cluster that precedes it, and whose logs reach it without a gap.
fn base_backup(
    key: &MatchKey,
    until: &RecoveryTarget,
    ownership: Ownership<'_>,
    backups: &[ListedBackup],
    logs: &[Binlog],
) -> Option<String> {
    let usable = |backup: &&ListedBackup| {
        let record = &backup.record;
        let precedes = record.ended_s <= key.at_s && !is_past_target(record, until);
        let same_cluster = record.cluster.as_deref().or(ownership.cluster) == key.cluster.as_deref();
        let reaches = || {
            let chain = select_binlogs(record, until, &ownership.logs_for(record, logs.to_vec())).unwrap_or_default();
            chain.last().is_some_and(|log| log.to_s >= key.at_s)
        };
        backup.failed.is_none() && same_cluster && precedes && reaches()
    };
    backups.iter().rev().find(usable).map(|backup| backup.record.name.clone())
}

fn merge_periods(mut periods: Vec<Period>) -> Vec<Period> {
    periods.sort_by_key(|period| period.from_s);
    periods.dedup_by(|next, merged| {
        let touches = next.from_s <= merged.to_s;
        if touches {
            merged.to_s = merged.to_s.max(next.to_s);
        }
        touches
    });
    periods
}
