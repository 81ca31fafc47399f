//! Tracks the session variables that affect how a dump is interpreted. No `SET` is executed.

use std::collections::BTreeMap;

use super::charset::Charset;
use super::cursor::Cursor;
use super::syntax::{CharsetOrigin, Syntax};

/// A dump that saves this variable at its start restores it at its end.
const SAVED_CHARSET_VARIABLE: &str = "old_character_set_client";
/// Modes that include `ANSI_QUOTES`.
const ANSI_MODES: [&str; 7] = ["ANSI_QUOTES", "ANSI", "ORACLE", "POSTGRESQL", "MSSQL", "DB2", "MAXDB"];

/// The dump's session variables. A variable is `None` while it has the server's default value.
#[derive(Debug, Default)]
pub(super) struct Settings {
    pub syntax: Syntax,
    pub sql_mode: Option<String>,
    pub time_zone: Option<String>,
    pub collation: Option<String>,
    charset: Option<String>,
    user_variables: BTreeMap<String, Option<String>>,
    /// Whether the dump has restored the settings that it saved; `None` if it has saved none.
    pub is_restored: Option<bool>,
}

impl Settings {
    /// Applies the assignments of a `SET` statement. `None` if one has an unknown effect.
    pub fn apply(&mut self, assignments: Cursor<'_, '_>) -> Option<()> {
        assignments.list().into_iter().try_for_each(|assignment| self.assign(assignment))?;
        let modes: Vec<_> = self.sql_mode.iter().flat_map(|modes| modes.split(',')).collect();
        self.syntax.has_escapes = !modes.contains(&"NO_BACKSLASH_ESCAPES");
        self.syntax.has_ansi_quotes = modes.iter().any(|mode| ANSI_MODES.contains(mode));
        if self.syntax.charset_origin != CharsetOrigin::Utf16 {
            (self.syntax.charset, self.syntax.charset_origin) = match &self.charset {
                Some(name) => (Charset::from_name(name.as_bytes()), CharsetOrigin::Declared),
                None => (Charset::Utf8, CharsetOrigin::Assumed),
            };
        }
        Some(())
    }

    /// `mysqldump --compact` writes times in UTC, and omits the `SET TIME_ZONE` statement.
    pub fn is_compact_mysqldump(&self) -> bool {
        self.is_restored.is_none() && self.user_variables.contains_key("saved_cs_client")
    }

    /// The time zone in which TIMESTAMP literals are written; `None` for the server's.
    pub fn effective_time_zone(&self) -> Option<String> {
        self.time_zone.clone().or_else(|| self.is_compact_mysqldump().then(|| "+00:00".to_owned()))
    }

    /// The current character set if it is lossy, and the name prefix of the wider Unicode character sets.
    pub fn lossy_charset(&self) -> Option<(&str, &'static str)> {
        let name = self.charset.as_deref()?;
        match Charset::from_name(name.as_bytes()) {
            Charset::Binary => None,
            Charset::Utf8 => (!name.eq_ignore_ascii_case("utf8mb4")).then_some((name, "utf8mb4")),
            _ => Some((name, "utf8")),
        }
    }

    fn assign(&mut self, mut rest: Cursor<'_, '_>) -> Option<()> {
        if rest.eat_any(&["NAMES", "CHARACTER SET", "CHARSET"]) {
            self.charset = if rest.eat("DEFAULT") { None } else { Some(rest.name()?) };
            self.collation = if rest.eat("COLLATE") { Some(rest.name()?) } else { None };
            return Some(());
        }
        if rest.is_at_any(&["GLOBAL", "@ @ GLOBAL", "TRANSACTION", "SESSION TRANSACTION"]) {
            return Some(());
        }
        let is_system = eat_session_scope(&mut rest) || !rest.eat("@");
        let name = rest.name()?.to_ascii_lowercase();
        if !rest.eat_any(&["=", ": ="]) {
            return None;
        }
        let value = self.evaluate(rest);
        if !is_system {
            if name == SAVED_CHARSET_VARIABLE {
                self.is_restored = Some(false);
            }
            self.user_variables.insert(name, value.ok().flatten());
            return Some(());
        }
        match name.as_str() {
            "sql_mode" => self.sql_mode = value.ok()?.map(|modes| modes.to_ascii_uppercase()),
            "time_zone" => self.time_zone = value.ok()?,
            "collation_connection" => self.collation = value.ok()?,
            "character_set_client" => {
                self.charset = value.ok()?;
                if rest.0.iter().any(|token| token.is(SAVED_CHARSET_VARIABLE)) {
                    self.is_restored = Some(true);
                }
            }
            // History rows would be imported as current rows.
            "system_versioning_insert_history" if matches!(&value, Ok(Some(on)) if on != "0") => {
                return None;
            }
            _ => {}
        }
        Some(())
    }

    fn evaluate(&self, mut rest: Cursor<'_, '_>) -> Result<Option<String>, UnknownValue> {
        // HeidiSQL restores a variable with a fallback.
        if rest.eat("IFNULL") {
            rest = *rest.group().ok_or(UnknownValue)?.list().first().ok_or(UnknownValue)?;
        }
        let is_system = eat_session_scope(&mut rest);
        let is_user = !is_system && rest.eat("@");
        let is_default = rest.is_at("DEFAULT");
        let word = rest.name().filter(|_| rest.0.is_empty()).ok_or(UnknownValue)?;
        Ok(match word.to_ascii_lowercase().as_str() {
            name if is_user => self.user_variables.get(name).cloned().flatten(),
            _ if !is_system => (!is_default).then_some(word),
            "sql_mode" => self.sql_mode.clone(),
            "time_zone" => self.time_zone.clone(),
            "collation_connection" => self.collation.clone(),
            "character_set_client" => self.charset.clone(),
            _ => None,
        })
    }
}

/// An expression that only a server can evaluate.
struct UnknownValue;

fn eat_session_scope(rest: &mut Cursor<'_, '_>) -> bool {
    rest.eat_any(&["@ @ SESSION .", "@ @ LOCAL .", "@ @", "SESSION", "LOCAL"])
}
