//! Derives a dump's origin and completeness from its header and trailer comments.

use wire::Note;
use wire::database::import::{Flavor, SourceServer};

use super::printable;

const HEADERS: [&str; 3] = ["-- MySQL dump ", "-- MariaDB dump ", "-- Dump created by MySQL pump"];
const TRAILERS: [&str; 2] = ["-- Dump completed", "-- Dump end time"];

#[derive(Debug, Default)]
pub(super) struct Framing {
    /// Whether the last header was followed by its trailer; `None` without a header.
    has_trailer: Option<bool>,
    version: String,
    mentions_mariadb: bool,
    /// The schema name in the header.
    pub database: Option<String>,
    has_routines: bool,
    has_events: bool,
    pub is_in_transaction: bool,
}

impl Framing {
    pub fn read_comment(&mut self, text: &str) -> Result<(), Note> {
        let value = |label: &str| Some(printable(text.split_once(label)?.1.trim().chars().take(100)));
        if HEADERS.iter().any(|header| text.starts_with(header)) {
            // Several dumps may be concatenated.
            if self.has_trailer.replace(false) == Some(false) {
                return Err(Note::new("import-dump-no-trailer"));
            }
        } else if TRAILERS.iter().any(|trailer| text.starts_with(trailer)) {
            self.has_trailer = self.has_trailer.map(|_| true);
        } else if text.starts_with("-- Server version") {
            self.version = value("version:").or_else(|| value("version")).unwrap_or_default();
        } else if let Some(version) = exporter_version(text) {
            self.version = printable(version.chars().take(100));
        } else if text.starts_with("-- Host:") {
            self.database = value("Database:").filter(|name| !name.is_empty());
        }
        self.mentions_mariadb |= text.contains("MariaDB") || text.starts_with("/*M!");
        self.has_routines |= text.starts_with("-- Dumping routines");
        self.has_events |= text.starts_with("-- Dumping events");
        Ok(())
    }

    /// Whether the dump is known to be complete. Fails if it is known to be truncated.
    pub fn is_complete(&self, are_settings_restored: Option<bool>) -> Result<bool, Note> {
        if self.has_trailer == Some(false) {
            return Err(Note::new("import-dump-no-trailer"));
        }
        if are_settings_restored == Some(false) || self.is_in_transaction {
            return Err(Note::new("import-dump-no-end"));
        }
        Ok(self.has_trailer.or(are_settings_restored).is_some())
    }

    /// The mysqldump options that were not used, so that objects are missing from the dump.
    pub fn missing_options(&self) -> Vec<&'static str> {
        let options = [("--routines", self.has_routines), ("--events", self.has_events)];
        let missing = options.into_iter().filter(|(_, is_used)| self.has_trailer.is_some() && !is_used);
        missing.map(|(option, _)| option).collect()
    }

    pub fn server(&self) -> SourceServer {
        let is_mariadb = if self.version.is_empty() { self.mentions_mariadb } else { self.version.contains("MariaDB") };
        let flavor = if is_mariadb { Flavor::MariaDb } else { Flavor::MySql };
        SourceServer { flavor, version: self.version.clone(), ..SourceServer::default() }
    }
}

/// The server's version in the header of Adminer, Navicat or SQLyog.
fn exporter_version(comment: &str) -> Option<String> {
    let after = |label: &str| Some(comment.split_once(label)?.1.split_whitespace());
    let version = if comment.starts_with("-- Adminer ") {
        after("Adminer")?.nth(2)?.to_owned()
    } else if comment.contains("SQLyog") {
        after("MySQL - ")?.next()?.to_owned()
    } else {
        // A number such as 80033. Navicat reports MariaDB servers as MySQL too.
        let number: u32 = after("Source Server Version")?.nth(1)?.parse().ok()?;
        let flavor = if number >= 100_000 { "-MariaDB" } else { "" };
        format!("{}.{}.{}{flavor}", number / 10_000, number / 100 % 100, number % 100)
    };
    version.starts_with(|first: char| first.is_ascii_digit()).then_some(version)
}
