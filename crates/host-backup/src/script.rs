//! Scripts that recreate views and stored programs, in any schema and any number of times.
//!
//! Definitions are in the character set of the client that created them, so a script holds each byte as the character of
//! that number, and the `mariadb` client runs it.

use std::io::{self, Read};
use std::process::Stdio;

use host_database::mariadb::{Session, SessionError, applier_zone, qualified, quote};
use host_database::swap::stale_triggers;
use host_system::Error;
use host_system::command::ChildProcess;
use import::lexer::{self, Token};
use wire::sql::quoted_string;

use super::live_server::LOCK_WAIT_S;
use super::schema::{SchemaScope, charset_clause, charset_of};

/// The prefix of the lines that set the schema collation with which the following programs were created.
const ALTER_SCHEMA_PREFIX: &str = "ALTER DATABASE ";
/// The client's errors for a definition that no retry can create: an unknown column, a syntax error, a missing table,
/// an unknown function or an invalid view.
const REJECTIONS: [&str; 6] =
    ["ERROR 1054 ", "ERROR 1064 ", "ERROR 1146 ", "ERROR 1305 ", "ERROR 1356 ", "ERROR 1630 "];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OnRejection {
    Fail,
    /// The other objects are still created.
    Continue,
}

/// A trigger, routine or event, with the settings that it keeps.
struct Program {
    statement: Vec<u8>,
    sql_mode: String,
    time_zone: Option<String>,
    client_charset: String,
    connection_collation: String,
    schema_collation: String,
}

impl Program {
    fn read(session: &mut Session, schema: &str, (kind, name): &(String, String)) -> Result<Self, SessionError> {
        let query = format!("SHOW CREATE {kind} {}", qualified(schema, name));
        // Before MariaDB 11.4, only the Oracle mode supports packages.
        let mode = if kind.starts_with("PACKAGE") { "'ORACLE'" } else { "''" };
        let settings = [("character_set_results", "binary"), ("sql_mode", mode)];
        let mut columns = session.with_settings(&settings, |session| session.first_as_bytes(&query))?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let time_zone = (kind == "EVENT" && columns.len() > 2).then(|| text(&columns.remove(2)));
        let [_, sql_mode, statement, client, connection, schema_collation_bytes, ..] = columns.as_slice() else {
            return Err(SessionError::unexpected(format!("{query} returned no definition")));
        };
        Ok(Self {
            statement: statement.clone(),
            sql_mode: text(sql_mode),
            time_zone,
            client_charset: text(client),
            connection_collation: text(connection),
            schema_collation: text(schema_collation_bytes),
        })
    }

    fn script(&self, (kind, name): &(String, String)) -> String {
        let Self { sql_mode, client_charset, connection_collation, schema_collation, .. } = self;
        let charset = schema_collation.split('_').next().unwrap_or_default();
        // `run` supplies the schema's name.
        let mut script = format!(
            "{ALTER_SCHEMA_PREFIX}x CHARACTER SET {charset} COLLATE {schema_collation} ;\nSET NAMES utf8mb4;\n"
        );
        let statement = match kind.as_str() {
            "TRIGGER" => strip_trigger_schema(&self.statement, sql_mode),
            _ => bytes_to_script(&self.statement),
        };
        let statement = if matches!(kind.as_str(), "TRIGGER" | "EVENT") {
            script += &format!("DROP {kind} IF EXISTS {};\n", bytes_to_script(quote(name).as_bytes()));
            statement
        } else {
            // Dropping a routine would revoke its grants, and clients would miss it for a moment.
            statement.replacen("CREATE ", "CREATE OR REPLACE ", 1)
        };
        let zone = self.time_zone.as_deref().map(|zone| format!(", time_zone = {}", quoted_string(zone)));
        script += &format!(
            "SET sql_mode = '{sql_mode}', character_set_client = {client_charset}, \
             collation_connection = {connection_collation}{};\n",
            zone.unwrap_or_default()
        );
        // The definition may end with a line comment.
        script + &format!("DELIMITER ;;\n{statement}\n;;\nDELIMITER ;\n")
    }
}

/// Dumps triggers, routines or events without `mariadb-dump`, which breaks definitions that contain comments.
pub(super) fn dump_programs(session: &mut Session, schema: &str, names: &[(String, String)]) -> Result<String, Error> {
    names.iter().map(|name| Ok(Program::read(session, schema, name)?.script(name))).collect()
}

/// Dumps views. `mariadb-dump` creates placeholders first, so they can depend on each other in any order.
pub(super) fn dump_views(scope: &SchemaScope<'_>, names: &[(String, String)]) -> Result<String, Error> {
    let socket = format!("--socket={}", scope.socket);
    let mut arguments = vec![
        "--no-defaults",
        "--user=root",
        "--default-character-set=utf8mb4",
        &socket,
        "--single-transaction",
        "--skip-comments",
        // A replica keeps the time zone of the last statement that used one, and computes virtual columns in it.
        "--skip-tz-utc",
        "--no-data",
        "--skip-triggers",
        "--",
        scope.schema,
    ];
    arguments.extend(names.iter().map(|(_, name)| name.as_str()));
    let mut dump = ChildProcess::start("mariadb-dump", &arguments, &[], Stdio::null(), Stdio::piped())?;
    let mut bytes = Vec::new();
    if let Some(mut output) = dump.stdout() {
        output.read_to_end(&mut bytes).map_err(Error::file("cannot read from", scope.socket))?;
    }
    dump.wait_checked()?;
    Ok(strip_view_schema(&bytes_to_script(&bytes), scope.schema))
}

fn bytes_to_script(bytes: &[u8]) -> String {
    bytes.iter().copied().map(char::from).collect()
}

fn script_identifier(schema: &str) -> String {
    bytes_to_script(quote(schema).as_bytes())
}

/// Removes the schema from a trigger's name and table. The server keeps the original text, and a copy must not refer to
/// the original schema.
fn strip_trigger_schema(statement: &[u8], sql_mode: &str) -> String {
    let strip = |sql: &str| {
        let code: Vec<_> = lexer::tokens(sql).in_mode(sql_mode).filter(Token::is_code).collect();
        let find = |word: &str, from: usize| {
            let is_keyword =
                |at: &usize| code[*at].is(word) && !["=", "@", "."].iter().any(|symbol| code[at - 1].is(symbol));
            (from..code.len()).find(is_keyword)
        };
        let keyword = find("TRIGGER", 1)?;
        let name = keyword + if code.get(keyword + 1)?.is("IF") { 4 } else { 1 };
        let mut sql = sql.to_owned();
        for first in [find("ON", name + 1)? + 1, name] {
            if code.get(first + 1)?.is(".") {
                sql.replace_range(code[first].start..code[first + 1].end(), "");
            }
        }
        Some(sql)
    };
    let stripped = match str::from_utf8(statement) {
        Ok(sql) => strip(sql).map(|sql| bytes_to_script(sql.as_bytes())),
        Err(_) => strip(&bytes_to_script(statement)),
    };
    stripped.unwrap_or_else(|| bytes_to_script(statement))
}

/// Removes the view's own schema from table and column names, except in string literals. Otherwise the view could not
/// be created in another schema. The server includes the schema only if the view's definer no longer exists.
fn strip_view_schema(script: &str, schema: &str) -> String {
    let schema_prefix = format!("{}.`", script_identifier(schema));
    let mut output = String::with_capacity(script.len());
    let (mut rest, mut in_literal, mut escaped) = (script, false, false);
    while let Some(c) = rest.chars().next() {
        if !in_literal && rest.starts_with(&schema_prefix) {
            output.push('`');
            rest = &rest[schema_prefix.len()..];
            continue;
        }
        in_literal ^= c == '\'' && !escaped;
        escaped = in_literal && c == '\\' && !escaped;
        output.push(c);
        rest = &rest[c.len_utf8()..];
    }
    output
}

/// Points the script's `ALTER DATABASE` lines at `schema`, and omits those that would change nothing. `options` are the
/// schema's current ones. Lines within a definition are left unchanged.
fn retarget_script(script: &str, schema: &str, options: &str) -> String {
    let (mut in_definition, mut current) = (false, options.to_owned());
    let line = |line: &str| {
        match line.trim_end() {
            "DELIMITER ;;" => in_definition = true,
            "DELIMITER ;" => in_definition = false,
            _ => {}
        }
        match line
            .strip_prefix(ALTER_SCHEMA_PREFIX)
            .and_then(|rest| rest.rfind(" CHARACTER SET ").map(|at| &rest[at..]))
        {
            Some(rest) if !in_definition => {
                let wanted = rest.trim_end_matches([' ', ';', '\n']);
                if std::mem::replace(&mut current, wanted.to_owned()) == wanted {
                    return String::new();
                }
                format!("SET NAMES utf8mb4;\n{ALTER_SCHEMA_PREFIX}{}{rest}", script_identifier(schema))
            }
            _ => line.to_owned(),
        }
    };
    script.split_inclusive('\n').map(line).collect()
}

/// Runs a script, and preserves the schema's character set and collation. `session` must be on the server at `socket`.
pub(super) fn run(
    session: &mut Session,
    socket: &str,
    schema: &str,
    script: &str,
    on_rejection: OnRejection,
) -> Result<(), Error> {
    if script.is_empty() {
        return Ok(());
    }
    let original_charset = charset_of(session, schema)?;
    let options = original_charset.as_ref().map(charset_clause).unwrap_or_default();
    let script = retarget_script(script, schema, &options);
    let mut result = run_resuming(socket, schema, &script);
    if let Err(error) = &result
        && on_rejection == OnRejection::Continue
        && REJECTIONS.iter().any(|rejection| error.to_string().contains(rejection))
    {
        tracing::warn!(%error, schema, "cannot recreate an object; continuing without it");
        drop(run_client(socket, schema, &script, &["--force"]));
        result = Ok(());
    }
    if original_charset.is_some() && charset_of(session, schema)? != original_charset {
        session.execute(&format!("ALTER DATABASE {}{options}", quote(schema)))?;
    }
    if script.contains("time_zone") {
        applier_zone::reset(session)?;
    }
    result
}

fn run_resuming(socket: &str, schema: &str, mut script: &str) -> Result<(), Error> {
    let mut failures = 0;
    loop {
        let Err(error) = run_client(socket, schema, script, &[]) else { return Ok(()) };
        let Some(rest) = after_stale_triggers(script, &error.to_string()) else { return Err(error) };
        failures = if rest.len() == script.len() { failures + 1 } else { 1 };
        if failures == stale_triggers::ATTEMPTS {
            return Err(error);
        }
        stale_triggers::pause_after(failures);
        script = rest;
    }
}

/// The rest of a script, from the trigger that failed because of [`stale_triggers`]. The other members have that trigger,
/// so recreating the earlier ones would change their order there.
fn after_stale_triggers<'s>(script: &'s str, error: &str) -> Option<&'s str> {
    let (line, message) = error.split_once("ERROR 1064 (42000) at line ")?.1.split_once(':')?;
    let (mut offset, mut start) = (0, 0);
    for line in script.split_inclusive('\n').take(line.parse().ok()?) {
        offset += line.len();
        if line == "DELIMITER ;\n" {
            start = offset;
        }
    }
    stale_triggers::is_other_trigger_error(message).then(|| &script[start..])
}

fn run_client(socket: &str, schema: &str, script: &str, options: &[&str]) -> Result<(), Error> {
    let bytes: Vec<u8> = script.chars().filter_map(|c| u8::try_from(u32::from(c)).ok()).collect();
    let address = format!("--socket={socket}");
    let common_options =
        ["--no-defaults", "--user=root", "--default-character-set=utf8mb4", "--binary-mode", "--comments"];
    let init_command = format!("--init-command=SET SESSION lock_wait_timeout = {LOCK_WAIT_S}");
    let arguments = [&common_options, options, &[&address, &init_command, "--", schema]].concat();
    let mut client = ChildProcess::start("mariadb", &arguments, &[], Stdio::piped(), Stdio::null())?;
    let written = client.stdin().map_or(Ok(0), |mut input| io::copy(&mut bytes.as_slice(), &mut input));
    client.wait_checked()?;
    written.map(drop).map_err(Error::file("cannot load data with", socket))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_view_is_stripped_of_its_own_schema() {
        let script =
            "select `商店`.`t`.`id` AS `id`,'`商店`.`t` isn\\'t `商店`.`x`' AS `s` from (`t` join `other`.`u`)";
        let script: String = script.bytes().map(char::from).collect();
        let shown: Vec<u8> =
            strip_view_schema(&script, "商店").chars().map(|c| u8::try_from(u32::from(c)).unwrap()).collect();
        let expected = "select `t`.`id` AS `id`,'`商店`.`t` isn\\'t `商店`.`x`' AS `s` from (`t` join `other`.`u`)";
        assert_eq!(String::from_utf8(shown).unwrap(), expected);
    }

    #[test]
    fn the_schema_is_stripped_from_a_trigger_header_but_not_its_body() {
        for (header, expected) in [
            ("TRIGGER shop.t BEFORE INSERT ON shop.orders", "TRIGGER t BEFORE INSERT ON orders"),
            ("trigger `商 店`.`on` after delete on `商 店`.`表`", "trigger `on` after delete on `表`"),
            (
                "TRIGGER IF NOT EXISTS a.t /* ON x.y */ AFTER UPDATE ON u",
                "TRIGGER IF NOT EXISTS t /* ON x.y */ AFTER UPDATE ON u",
            ),
        ] {
            let whole = |header| format!("CREATE DEFINER=`trigger`@`%` {header} FOR EACH ROW DELETE FROM shop.log");
            assert_eq!(strip_trigger_schema(whole(header).as_bytes(), ""), bytes_to_script(whole(expected).as_bytes()));
        }
    }

    #[test]
    fn a_script_resumes_at_the_trigger_with_a_stale_trigger_error() {
        let trigger = |name| format!("SET sql_mode = '';\nDELIMITER ;;\nCREATE TRIGGER {name}\n;;\nDELIMITER ;\n");
        let script = ["a", "b", "c"].map(trigger).concat();
        let rest = |line, message| {
            after_stale_triggers(&script, &format!("`mariadb` failed: ERROR 1064 (42000) at line {line}: {message}"))
        };
        let stale = "Unknown trigger has an error in its body: 'Query was empty'";
        assert_eq!(rest(3, stale), Some(script.as_str()));
        assert_eq!(rest(8, stale), Some(["b", "c"].map(trigger).concat().as_str()));
        assert_eq!(rest(8, "You have an error in your SQL syntax"), None);
    }

    #[test]
    fn alter_database_lines_are_retargeted_only_outside_definitions() {
        let (latin1, utf8) = (" CHARACTER SET latin1 COLLATE latin1_bin", " CHARACTER SET utf8mb4 COLLATE utf8mb4_bin");
        let body = format!("DELIMITER ;;\nCREATE PROCEDURE `p`()\nALTER DATABASE `other`{latin1} ;;\nDELIMITER ;\n");
        let change = |schema: &str, options| format!("ALTER DATABASE {schema}{options} ;\n");
        let script = [change("`shop`", utf8), change("`shop`", latin1), body.clone(), change("x", latin1)].concat();
        let expected = format!("SET NAMES utf8mb4;\n{}{body}", change(&script_identifier("商店"), latin1));
        assert_eq!(retarget_script(&script, "商店", utf8), expected);
    }
}
