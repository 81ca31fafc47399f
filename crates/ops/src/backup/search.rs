//! Searches the binary logs for `DROP` and `TRUNCATE`, to find the target of a point-in-time recovery.

use std::path::PathBuf;

use backup::search::MAX_MATCHES;
use runner::actions::backup::HostPurpose;
use ssh::Limits;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, SearchFilter, SearchResult};
use wire::text::printable;

use super::client::{BackupClient, not_configured, unexpected_reply};
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::Session;

/// MariaDB's limit for the name of a schema or a table.
const MAX_NAME_CHARS: usize = 64;

#[derive(Clone, Debug)]
pub struct SearchOptions {
    pub schema: Option<String>,
    /// `TABLE` or `SCHEMA.TABLE`. With `schema`, a dot is part of the table's name.
    pub table: Option<String>,
    /// Both ends of the period are inclusive.
    pub since_ms: Option<i64>,
    pub until_ms: Option<i64>,
    pub limit: usize,
    /// A file with the backup key, if neither the cluster nor this machine has it.
    pub key_file: Option<PathBuf>,
}

pub async fn search(session: &Session, file: &ClusterFile, options: &SearchOptions) -> Result<SearchResult, Failure> {
    let filter = filter(options).map_err(Failure::input)?;
    runner::actions::backup::backup_hosts(&file.cluster).map_err(not_configured)?;
    let fleet = session.connect_with(file, RequiredHosts::AnyHost, Limits::default()).await?;
    for (host, error) in &fleet.absent {
        session.report(Level::Warning, Note::new("search-host-skipped").with("host", host).with_note("error", error));
    }
    let mut client = BackupClient { session, file, fleet };
    let identity = client.keys(options.key_file.as_deref()).await?;
    // The writer has the latest statements in its current log. The archive can be read without any running server.
    let mut link = client.host_for(HostPurpose::Writing).await;
    for fallback in [HostPurpose::Copying, HostPurpose::Reading] {
        if link.is_err() {
            link = client.host_for(fallback).await;
        }
    }
    match client.request_on(link?, BackupRequest::Search { filter, identity }).await? {
        (_, BackupReply::Searched(result)) => Ok(result),
        (host, _) => Err(unexpected_reply(&host)),
    }
}

fn filter(options: &SearchOptions) -> Result<SearchFilter, Note> {
    if options.since_ms.zip(options.until_ms).is_some_and(|(since_ms, until_ms)| since_ms > until_ms) {
        return Err(Note::new("search-empty-period"));
    }
    if !(1..=MAX_MATCHES).contains(&options.limit) {
        return Err(Note::new("search-bad-limit").with("max", MAX_MATCHES));
    }
    if let Some(table) = options.table.as_ref().filter(|table| table.matches('.').count() > 1) {
        return Err(Note::new("search-bad-table").with("value", printable(table)));
    }
    let (schema, table) = match (&options.schema, options.table.as_ref().and_then(|table| table.split_once('.'))) {
        (None, Some((schema, table))) => (Some(schema.to_owned()), Some(table.to_owned())),
        (Some(given), Some((schema, table))) if given == schema => (Some(given.clone()), Some(table.to_owned())),
        _ => (options.schema.clone(), options.table.clone()),
    };
    // The command prints names in backticks, and operators copy them.
    let [schema, table] = [schema, table].map(|name| name.map(|name| name.trim_matches('`').to_owned()));
    if let Some(name) = schema.iter().chain(&table).find(|name| !(1..=MAX_NAME_CHARS).contains(&name.chars().count())) {
        return Err(Note::new("search-bad-name").with("value", printable(name)).with("max", MAX_NAME_CHARS));
    }
    // Binary log timestamps have a resolution of one second.
    let (since_s, before_s) = (options.since_ms.map(|ms| ms / 1000), options.until_ms.map(|ms| ms / 1000 + 1));
    Ok(SearchFilter { schema, table, since_s, before_s, limit: options.limit })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: SearchOptions =
        SearchOptions { schema: None, table: None, since_ms: None, until_ms: None, limit: 1, key_file: None };

    fn some(text: &str) -> Option<String> {
        Some(text.to_owned())
    }

    #[test]
    fn a_table_filter_may_be_qualified_with_its_schema() {
        for (schema, table, expected) in [
            (None, "shop.orders", (some("shop"), some("orders"))),
            (None, "`shop`.`orders`", (some("shop"), some("orders"))),
            (None, "orders", (None, some("orders"))),
            (some("shop"), "shop.orders", (some("shop"), some("orders"))),
            (some("shop"), "v1.orders", (some("shop"), some("v1.orders"))),
        ] {
            let filter = filter(&SearchOptions { schema, table: some(table), ..ALL }).unwrap();
            assert_eq!((filter.schema, filter.table), expected);
        }
    }

    #[test]
    fn invalid_options_are_refused() {
        for (options, code) in [
            (SearchOptions { table: some("a.b.c"), ..ALL }, "search-bad-table"),
            (SearchOptions { since_ms: Some(2000), until_ms: Some(1000), ..ALL }, "search-empty-period"),
            (SearchOptions { limit: 0, ..ALL }, "search-bad-limit"),
            (SearchOptions { limit: MAX_MATCHES + 1, ..ALL }, "search-bad-limit"),
            (SearchOptions { table: some("shop."), ..ALL }, "search-bad-name"),
            (SearchOptions { schema: Some("s".repeat(65)), ..ALL }, "search-bad-name"),
        ] {
            assert_eq!(filter(&options).unwrap_err().code, code, "{options:?}");
        }
    }

    #[test]
    fn the_period_includes_its_last_second() {
        let filter = filter(&SearchOptions { since_ms: Some(7000), until_ms: Some(7000), ..ALL }).unwrap();
        assert_eq!((filter.since_s, filter.before_s), (Some(7), Some(8)));
    }
}
