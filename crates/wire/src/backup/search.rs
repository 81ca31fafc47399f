//! The search for destructive statements in the archived binary logs.

use serde::{Deserialize, Serialize};

use crate::Note;

/// Selects destructive statements in the binary logs. Names are compared without regard to case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SearchFilter {
    pub schema: Option<String>,
    pub table: Option<String>,
    /// Seconds since 1970, inclusive.
    pub since_s: Option<i64>,
    /// Seconds since 1970, exclusive.
    pub before_s: Option<i64>,
    /// Only this many of the latest matches are returned.
    pub limit: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SearchResult {
    /// Oldest first.
    pub statements: Vec<FoundStatement>,
    /// The limit was reached, so there may be earlier matches.
    pub limited: bool,
    /// The periods that the searched logs cover, oldest first.
    pub searched: Vec<Period>,
    /// The number of logs that are damaged, or that none of the keys decrypts.
    pub unreadable: usize,
    /// Why the first unreadable log could not be read.
    pub unreadable_error: Option<Note>,
    /// Why the server's current log could not be archived, and so was not searched.
    pub archive_error: Option<Note>,
}

/// Seconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Period {
    pub from_s: i64,
    pub to_s: i64,
}

/// A statement that destroyed data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FoundStatement {
    /// Seconds since 1970.
    pub at_s: i64,
    pub gtid: String,
    /// Rebuilt from keywords and names, so it contains no comments or values.
    pub statement: String,
    /// The schemas of the objects that `statement` names.
    #[serde(default)]
    pub schemas: Vec<String>,
    /// The affected tables, in the syntax of `--table`. Empty for other objects, and if `statement` is shortened.
    #[serde(default)]
    pub tables: Vec<String>,
    /// The value of `db restore --until` that stops immediately before the statement.
    pub until: String,
    /// The latest backup from which the logs reach that point.
    pub backup: Option<String>,
    /// Another cluster with the same name executed the statement.
    pub of_another: bool,
}
