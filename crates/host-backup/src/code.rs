//! What a schema has besides its tables: routines, views, triggers and events. None of it can be moved to another schema,
//! so it is written down as the scripts that make it again, by the same program that backups of such things are made with
//! everywhere. A script may run any number of times.

use std::collections::BTreeSet;
use std::io::{self, Read};
use std::process::Stdio;

use host_database::mariadb::{SOCKET, Session, Trouble, literal, quote};
use host_system::Error;
use host_system::command::Running;
use serde::{Deserialize, Serialize};

use super::change::{END_S, character_set};
use super::live;
use super::load::charset_of;

/// In the order in which they are made: writes need triggers at once, views may call functions, and events begin to act.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Kind {
    Triggers,
    Routines,
    Views,
    Events,
}

impl Kind {
    const ALL: [Self; 4] = [Self::Triggers, Self::Routines, Self::Views, Self::Events];
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Part {
    /// As in SQL: `VIEW` and its name.
    names: BTreeSet<(String, String)>,
    /// The tables of the triggers. Releases up to 5afc82c0 did not record them.
    #[serde(default)]
    tables: BTreeSet<String>,
    /// The script's bytes, each as the character of its number: texts of old clients need not be UTF-8.
    script: String,
}

/// Of one schema, or of some of its tables, whose triggers these are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Code(Vec<(Kind, Part)>);

/// Where it is read: a server by its socket, one schema there, of which all or the triggers of some tables.
pub(super) struct Place<'a> {
    pub socket: &'a str,
    pub schema: &'a str,
    pub tables: Option<&'a [String]>,
}

impl Code {
    /// Each round is created in all schemas before the next begins. Writes are allowed before the last.
    pub const ROUNDS: [&[Kind]; 3] = [&[Kind::Triggers, Kind::Routines], &[Kind::Views], &[Kind::Events]];

    /// Reads it. The views that refer to what is not there cannot be recreated by anybody: their names.
    pub fn read(session: &mut Session, place: &Place<'_>) -> Result<(Self, Vec<String>), Error> {
        let mut parts = Vec::new();
        let mut unsound = Vec::new();
        for kind in Kind::ALL {
            if place.tables.is_some() && kind != Kind::Triggers {
                continue;
            }
            let mut names = names(session, kind, place)?;
            if kind == Kind::Views {
                for view in names.clone() {
                    let query = format!("SHOW FIELDS FROM {}.{}", quote(place.schema), quote(&view.1));
                    match session.change(&query) {
                        Err(silent @ Trouble::Silent(_)) => return Err(silent.into()),
                        Err(_) => {
                            names.remove(&view);
                            unsound.push(view.1);
                        }
                        Ok(_) => {}
                    }
                }
            }
            let script = if names.is_empty() { String::new() } else { script(kind, place, &names)? };
            let tables = if kind == Kind::Triggers { trigger_tables(session, place)? } else { BTreeSet::new() };
            parts.push((kind, Part { names, tables, script }));
        }
        Ok((Self(parts), unsound))
    }

    fn part(&self, kind: Kind) -> Part {
        self.0.iter().find(|(k, _)| *k == kind).map(|(_, part)| part.clone()).unwrap_or_default()
    }

    /// A table with triggers cannot leave its schema.
    pub fn drop_triggers(&self, session: &mut Session, schema: &str) -> Result<(), Error> {
        self.part(Kind::Triggers).names.iter().try_for_each(|trigger| drop_in(session, schema, trigger))
    }

    /// A trigger in the schema, as its name and its table, that has the name of one of these but is on none of `tables`.
    pub fn conflicting_trigger(
        &self,
        session: &mut Session,
        schema: &str,
        tables: &[String],
    ) -> Result<Option<(String, String)>, Error> {
        let query =
            "SELECT trigger_name, event_object_table FROM information_schema.triggers WHERE event_object_schema";
        let live: Vec<(String, String)> = session.rows(&format!("{query} = {}", literal(schema)))?;
        let names = self.part(Kind::Triggers).names;
        Ok(live.into_iter().find(|(name, table)| !tables.contains(table) && names.iter().any(|(_, own)| own == name)))
    }

    pub fn has_triggers_on(&self, table: &str) -> bool {
        self.0.iter().any(|(_, part)| part.tables.contains(table))
    }

    /// Whether a schema with the one lacks something of the other until that was made: always, where there are triggers,
    /// for they go with their tables.
    pub fn differs(&self, wanted: &Self) -> bool {
        Kind::ALL.into_iter().any(|kind| self.part(kind) != wanted.part(kind))
            || !self.part(Kind::Triggers).names.is_empty()
    }

    /// Makes a schema that has `self` have `wanted`, without what it had of `known` alone. What is the same in both stays
    /// untouched, so nobody misses it for a moment; what somebody else made stays too. Only of these kinds.
    pub fn become_in(
        &self,
        session: &mut Session,
        (schema, kinds): (&str, &[Kind]),
        wanted: &Self,
        known: &Self,
    ) -> Result<(), Error> {
        let mut scripts = Vec::new();
        for kind in kinds.iter().copied() {
            let (now, then) = (self.part(kind), wanted.part(kind));
            if now == then {
                continue;
            }
            let known = known.part(kind).names;
            for gone in now.names.difference(&then.names).filter(|name| known.contains(name)) {
                drop_in(session, schema, gone)?;
            }
            scripts.push(then.script);
        }
        run(schema, &scripts.concat())
    }

    /// Makes what a schema that has `self` lacks of `wanted`.
    pub fn complete_in(&self, schema: &str, wanted: &Self) -> Result<(), Error> {
        let lacking = |kind: &Kind| !wanted.part(*kind).names.is_subset(&self.part(*kind).names);
        let scripts: Vec<String> = Kind::ALL.into_iter().filter(lacking).map(|k| wanted.part(k).script).collect();
        run(schema, &scripts.concat())
    }

    /// The same without its triggers, as when their tables have left.
    pub fn without_triggers(mut self) -> Self {
        self.0.retain(|(kind, _)| *kind != Kind::Triggers);
        self
    }
}

/// Packages are known only to a session that speaks as Oracle's.
fn drop_in(session: &mut Session, schema: &str, one: &(String, String)) -> Result<(), Error> {
    if !one.0.starts_with("PACKAGE") {
        session.change(&drop_statement(schema, one))?;
        return Ok(());
    }
    session.change("SET @mode = @@SESSION.sql_mode, SESSION sql_mode = 'ORACLE'")?;
    let dropped = session.change(&drop_statement(schema, one));
    session.change("SET SESSION sql_mode = @mode")?;
    dropped?;
    Ok(())
}

fn drop_statement(schema: &str, (kind, name): &(String, String)) -> String {
    format!("DROP {kind} IF EXISTS {}.{}", quote(schema), quote(name))
}

fn names(session: &mut Session, kind: Kind, place: &Place<'_>) -> Result<BTreeSet<(String, String)>, Error> {
    let schema = literal(place.schema);
    let query = match kind {
        Kind::Routines => {
            format!(
                "SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = {schema}"
            )
        }
        Kind::Views => format!("SELECT 'VIEW', table_name FROM information_schema.views WHERE table_schema = {schema}"),
        Kind::Triggers => {
            let of = place.tables.map(|tables| tables.iter().map(|t| literal(t)).collect::<Vec<_>>().join(","));
            let of = of.map(|of| format!(" AND event_object_table IN ({of})")).unwrap_or_default();
            format!(
                "SELECT 'TRIGGER', trigger_name FROM information_schema.triggers WHERE trigger_schema = {schema}{of}"
            )
        }
        Kind::Events => {
            format!("SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = {schema}")
        }
    };
    Ok(session.rows::<(String, String)>(&query)?.into_iter().collect())
}

fn trigger_tables(session: &mut Session, place: &Place<'_>) -> Result<BTreeSet<String>, Error> {
    let query = "SELECT event_object_table FROM information_schema.triggers WHERE event_object_schema";
    let tables: Vec<String> = session.column(&format!("{query} = {}", literal(place.schema)))?;
    Ok(tables.into_iter().filter(|table| place.tables.is_none_or(|selected| selected.contains(table))).collect())
}

fn script(kind: Kind, place: &Place<'_>, names: &BTreeSet<(String, String)>) -> Result<String, Error> {
    let socket = format!("--socket={}", place.socket);
    let mut arguments = vec![
        "--no-defaults",
        "--user=root",
        "--default-character-set=utf8mb4",
        &socket,
        "--single-transaction",
        "--skip-comments",
        // A replica keeps the zone of the last statement that used one, and computes virtual columns in it.
        "--skip-tz-utc",
        "--no-data",
    ];
    arguments.extend(match kind {
        Kind::Routines => ["--no-create-info", "--skip-triggers", "--routines"].as_slice(),
        Kind::Views => &["--skip-triggers"],
        Kind::Triggers => &["--no-create-info", "--triggers", "--add-drop-trigger"],
        Kind::Events => &["--no-create-info", "--skip-triggers", "--events"],
    });
    arguments.extend(["--", place.schema]);
    match kind {
        Kind::Views => arguments.extend(names.iter().map(|(_, name)| name.as_str())),
        _ => arguments.extend(place.tables.into_iter().flatten().map(String::as_str)),
    }
    let mut dump = Running::start("mariadb-dump", &arguments, &[], Stdio::null(), Stdio::piped())?;
    let mut bytes = Vec::new();
    if let Some(mut output) = dump.stdout() {
        output.read_to_end(&mut bytes).map_err(Error::file("cannot read from", place.socket))?;
    }
    dump.end()?;
    let script: String = bytes.into_iter().map(char::from).collect();
    Ok(if kind == Kind::Views { unqualified(&script, place.schema) } else { script })
}

/// A view's script without the name of its own schema before tables and columns. The server leaves that out by itself, but not
/// where the account that made the view is gone; in another schema the view could not be made. Texts stay as they are.
fn unqualified(script: &str, schema: &str) -> String {
    let own = format!("{}.`", in_script(schema));
    let mut shown = String::with_capacity(script.len());
    let (mut rest, mut text, mut escaped) = (script, false, false);
    while let Some(c) = rest.chars().next() {
        if !text && rest.starts_with(&own) {
            shown.push('`');
            rest = &rest[own.len()..];
            continue;
        }
        text ^= c == '\'' && !escaped;
        escaped = text && c == '\\' && !escaped;
        shown.push(c);
        rest = &rest[c.len_utf8()..];
    }
    shown
}

/// How a script begins a line by which it changes a schema's character set: for the time in which something is made that had
/// another one.
const CHANGES_SCHEMA: &str = "ALTER DATABASE ";

/// A schema's name as a script has it: each byte a character.
fn in_script(schema: &str) -> String {
    quote(schema).bytes().map(char::from).collect()
}

/// A script for another schema than the one that it was made from: such lines name that one. What stands within a body,
/// between two other delimiters, is not the script's own.
fn of_schema(script: &str, schema: &str) -> String {
    let mut within = false;
    let line = |line: &str| {
        match line.trim_end() {
            "DELIMITER ;;" => within = true,
            "DELIMITER ;" => within = false,
            _ => {}
        }
        match line.strip_prefix(CHANGES_SCHEMA).and_then(|rest| rest.rfind(" CHARACTER SET ").map(|at| &rest[at..])) {
            Some(rest) if !within => format!("{CHANGES_SCHEMA}{}{rest}", in_script(schema)),
            _ => line.to_owned(),
        }
    };
    script.split_inclusive('\n').map(line).collect()
}

/// Has the live server's own client run a script: it knows where a statement of such a script ends.
fn run(schema: &str, script: &str) -> Result<(), Error> {
    if script.is_empty() {
        return Ok(());
    }
    let mut script = format!("SET SESSION lock_wait_timeout = {END_S};\n{}", of_schema(script, schema));
    if script.contains(CHANGES_SCHEMA) {
        // Its own character set and collation stay what they are.
        if let Some(own) = charset_of(&mut live::session()?, schema)? {
            script.push_str(&format!("{CHANGES_SCHEMA}{}{};\n", in_script(schema), character_set(&own)));
        }
    }
    let bytes: Vec<u8> = script.chars().filter_map(|c| u8::try_from(u32::from(c)).ok()).collect();
    let socket = format!("--socket={SOCKET}");
    let arguments =
        ["--no-defaults", "--user=root", "--default-character-set=utf8mb4", &socket, "--binary-mode", "--", schema];
    let mut client = Running::start("mariadb", &arguments, &[], Stdio::piped(), Stdio::null())?;
    let written = client.stdin().map_or(Ok(0), |mut input| io::copy(&mut bytes.as_slice(), &mut input));
    client.end()?;
    written.map(|_| ()).map_err(Error::file("cannot load data with", SOCKET))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_view_names_its_own_schema_nowhere() {
        let script =
            "select `商店`.`t`.`id` AS `id`,'`商店`.`t` isn\\'t `商店`.`x`' AS `s` from (`t` join `other`.`u`)";
        let script: String = script.bytes().map(char::from).collect();
        let shown: Vec<u8> =
            unqualified(&script, "商店").chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
        let expected = "select `t`.`id` AS `id`,'`商店`.`t` isn\\'t `商店`.`x`' AS `s` from (`t` join `other`.`u`)";
        assert_eq!(String::from_utf8(shown).unwrap(), expected);
    }

    #[test]
    fn a_script_changes_the_schema_that_it_runs_in_and_no_other() {
        let script = "\
ALTER DATABASE `shop` CHARACTER SET latin1 COLLATE latin1_swedish_ci ;
DELIMITER ;;
CREATE PROCEDURE `p`()
ALTER DATABASE `other` CHARACTER SET latin1 COLLATE latin1_bin ;;
DELIMITER ;
ALTER DATABASE `shop` CHARACTER SET utf8mb4 COLLATE utf8mb4_bin ;
";
        let expected = script.replace("`shop`", "`shop_old`");
        assert_eq!(of_schema(script, "shop_old"), expected);
        let bytes: Vec<u8> = of_schema(script, "商店").chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
        assert!(String::from_utf8(bytes).unwrap().starts_with("ALTER DATABASE `商店` CHARACTER SET latin1"));
    }
}
