//! Schemas, accounts and privileges inside the local database, over its socket as root: no password is involved.

use std::collections::BTreeSet;

use host_system::Error;
use host_system::resources::{change, from_changes};
use host_system::store::{OriginalState, Store, hex};
use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};
use sha1::{Digest, Sha1};
use wire::sql::quoted_string;
use wire::{Difference, Grant, SqlAuth};

use super::{SOCKET, SYSTEM_SCHEMAS, first, flatten_row, quote, rows};

fn connect() -> Result<Option<Conn>, Error> {
    if !std::path::Path::new(SOCKET).exists() {
        return Ok(None);
    }
    let options = OptsBuilder::new()
        .socket(Some(SOCKET))
        .user(Some("root"))
        .prefer_socket(true)
        .read_timeout(Some(std::time::Duration::from_secs(10)))
        .write_timeout(Some(std::time::Duration::from_secs(10)));
    match Conn::new(options) {
        Ok(mut connection) => {
            // String literals rely on backslash escapes. A server that rejects this statement rejects the later ones
            // too.
            let _ = connection
                .query_drop("SET SESSION sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION', autocommit = 1");
            Ok(Some(connection))
        }
        Err(mysql::Error::IoError(_) | mysql::Error::DriverError(_)) => Ok(None),
        Err(e) => Err(Error::Sql(e.to_string())),
    }
}

fn require_connection() -> Result<Conn, Error> {
    connect()?.ok_or_else(|| Error::Sql(format!("the database is not responding at {SOCKET}")))
}

fn sql_error(e: mysql::Error) -> Error {
    Error::Sql(match e {
        mysql::Error::CodecError(e) => e.to_string(),
        other => other.to_string(),
    })
}

/// Normalizes the name of a character set or collation: `utf8mb3` and `utf8` are aliases.
fn canonical_charset(charset: &str) -> String {
    charset.strip_prefix("utf8mb3").map_or_else(|| charset.to_owned(), |rest| format!("utf8{rest}"))
}

pub fn observe_schema(
    name: &str,
    charset: &str,
    collation: Option<&str>,
    is_enforced: bool,
) -> Result<Difference, Error> {
    let Some(mut connection) = connect()? else { return Ok(Difference::Missing) };
    let query = "SELECT default_character_set_name, default_collation_name FROM information_schema.schemata \
                 WHERE schema_name = ?";
    let row: Option<(String, String)> = flatten_row(connection.exec_first_opt(query, (name,))).map_err(sql_error)?;
    let Some((present, present_collation)) = row else { return Ok(Difference::Missing) };
    let mut changes = Vec::new();
    if canonical_charset(&present) != canonical_charset(charset) {
        changes.push(change("charset", present, charset));
    }
    if let Some(collation) = collation
        && canonical_charset(&present_collation) != canonical_charset(collation)
    {
        changes.push(change("collation", present_collation, collation));
    }
    Ok(if is_enforced || changes.is_empty() { from_changes(changes) } else { Difference::Left(changes) })
}

pub(crate) fn create_schema_statement(name: &str, charset: &str, collation: Option<&str>) -> String {
    format!("CREATE DATABASE IF NOT EXISTS {} {}", quote(name), character_set(charset, collation))
}

fn character_set(charset: &str, collation: Option<&str>) -> String {
    let collate = collation.map(|c| format!(" COLLATE {}", canonical_charset(c))).unwrap_or_default();
    format!("CHARACTER SET {charset}{collate}")
}

pub fn apply_schema(
    store: &Store,
    cluster: &str,
    name: &str,
    charset: &str,
    collation: Option<&str>,
) -> Result<(), Error> {
    store.record_original(cluster, &format!("schema:{name}"), || Ok(OriginalState::Nothing))?;
    let mut connection = require_connection()?;
    connection.query_drop(create_schema_statement(name, charset, collation)).map_err(sql_error)?;
    // In an existing schema, this affects only tables that are created later.
    let alter = format!("ALTER DATABASE {} {}", quote(name), character_set(charset, collation));
    connection.query_drop(alter).map_err(sql_error)
}

pub fn observe_writer_table() -> Result<Difference, Error> {
    let Some(mut connection) = connect()? else { return Ok(Difference::Missing) };
    match first::<u8>(&mut connection, "SELECT id FROM quorate.writer WHERE id = 1") {
        Ok(Some(_)) => Ok(Difference::None),
        Ok(None) | Err(mysql::Error::MySqlError(_)) => Ok(Difference::Missing),
        Err(e) => Err(sql_error(e)),
    }
}

pub fn apply_writer_table(store: &Store, cluster: &str) -> Result<(), Error> {
    store.record_original(cluster, "table:quorate.writer", || Ok(OriginalState::Nothing))?;
    let mut connection = require_connection()?;
    writer_table_statements(0).into_iter().try_for_each(|statement| connection.query_drop(statement)).map_err(sql_error)
}

/// The statements that create the table and its row, with no writer in this epoch.
pub(crate) fn writer_table_statements(epoch: u64) -> [String; 2] {
    let create = "CREATE TABLE IF NOT EXISTS quorate.writer (\
        id TINYINT UNSIGNED NOT NULL PRIMARY KEY CHECK (id = 1), host VARCHAR(64) NOT NULL, \
        epoch BIGINT UNSIGNED NOT NULL, beat BIGINT UNSIGNED NOT NULL) ENGINE=InnoDB";
    [create.to_owned(), format!("INSERT IGNORE INTO quorate.writer VALUES (1, '', {epoch}, 0)")]
}

/// The `ssl_type` of an account that requires a certificate from the server's CA.
const SSL_TYPE_X509: &str = "2";
/// The `ssl_type` of an account that requires a certificate with a given subject.
const SSL_TYPE_SPECIFIED: &str = "3";

/// The stored form of a password for `mysql_native_password`: `*` and SHA1(SHA1(password)).
pub fn native_hash(password: &str) -> String {
    format!("*{}", hex(&Sha1::digest(Sha1::digest(password.as_bytes()))).to_uppercase())
}

fn auth_clause(auth: &SqlAuth) -> Result<(String, String), Error> {
    match auth {
        SqlAuth::Socket => Ok(("unix_socket".to_owned(), String::new())),
        SqlAuth::Certificate | SqlAuth::Subject(_) => Ok(("mysql_native_password".to_owned(), String::new())),
        SqlAuth::Password { value: Some(password), .. } => {
            Ok(("mysql_native_password".to_owned(), native_hash(password.expose())))
        }
        SqlAuth::Password { name, value: None } => {
            Err(Error::Other(format!("the step is missing the password of the account {name}")))
        }
    }
}

/// A grant's object, quoted. In `schema.*` the schema is a pattern: `_` and `%` are literal only when escaped. A
/// schema's name may have dots.
fn quote_grant_object(on: &str) -> String {
    match on.rsplit_once('.') {
        Some(("*", "*")) => "*.*".to_owned(),
        Some((schema, "*")) => {
            let escaped = schema.replace('\\', "\\\\").replace('_', "\\_").replace('%', "\\%");
            format!("{}.*", quote(&escaped))
        }
        Some((schema, table)) => format!("{}.{}", quote(schema), quote(table)),
        None => quote(on),
    }
}

/// Normalizes a grant to `(privileges, object)`.
fn canonical_grant(privileges: &str, on: &str) -> (BTreeSet<String>, String) {
    let on = on.replace(['`', '\\'], "").to_lowercase();
    (privileges.split(',').map(|p| canonical_privilege(&p.trim().to_uppercase())).collect(), on)
}

/// Maps a privilege alias to the name that MariaDB shows.
fn canonical_privilege(privilege: &str) -> String {
    match privilege {
        "ALL" => "ALL PRIVILEGES",
        "REPLICATION CLIENT" => "BINLOG MONITOR",
        other => other,
    }
    .to_owned()
}

/// An account's grants, with each object as the server prints it. With `within`, omits grants on schemas other than
/// these and the server's own, because Quorate does not manage them.
fn existing_grants(
    connection: &mut Conn,
    account: &str,
    within: Option<&[String]>,
) -> Result<Vec<ExistingGrant>, Error> {
    let lines: Vec<String> = rows(connection, &format!("SHOW GRANTS FOR {account}")).map_err(sql_error)?;
    let parse = |line: &String| {
        let on = line.split_once(" ON ")?.1.split_once(" TO ")?.0.to_owned();
        let is_managed = within.is_none_or(|schemas| is_managed_grant(&on, schemas));
        is_managed.then_some(ExistingGrant { grant: parse_grant(line)?, on })
    };
    Ok(lines.iter().filter_map(parse).collect())
}

struct ExistingGrant {
    grant: (BTreeSet<String>, String),
    on: String,
}

/// Whether a grant is global, or covers a system schema or one of `schemas`. `on` is in the server's format: `*.*`,
/// `` `pattern`.* ``, `` `schema`.`table` `` or `` PROCEDURE `schema`.`name` ``.
fn is_managed_grant(on: &str, schemas: &[String]) -> bool {
    let Some((_, quoted)) = on.split_once('`') else { return true };
    let Some((schema, rest)) = quoted.replace("``", "\u{0}").split_once('`').map(|(s, r)| (s.to_owned(), r.to_owned()))
    else {
        return true;
    };
    let schema = schema.replace('\u{0}', "`");
    let covers = |name: &str| if rest == ".*" { matches_like(&schema, name) } else { schema == name };
    SYSTEM_SCHEMAS
        .into_iter()
        .chain([components::server::OWN_SCHEMA])
        .chain(schemas.iter().map(String::as_str))
        .any(covers)
}

/// Whether a name matches an SQL `LIKE` pattern.
fn matches_like(pattern: &str, name: &str) -> bool {
    let mut symbols = pattern.chars();
    match symbols.next() {
        None => name.is_empty(),
        Some('%') => {
            name.char_indices().map(|(i, _)| i).chain([name.len()]).any(|i| matches_like(symbols.as_str(), &name[i..]))
        }
        Some(symbol) => {
            let mut characters = name.chars();
            let Some(character) = characters.next() else { return false };
            let is_match = match symbol {
                '_' => true,
                '\\' => symbols.next() == Some(character),
                symbol => symbol == character,
            };
            is_match && matches_like(symbols.as_str(), characters.as_str())
        }
    }
}

/// Parses a line of `SHOW GRANTS`. `None` for the `USAGE` line, which only describes the account's authentication.
pub(crate) fn parse_grant(line: &str) -> Option<(BTreeSet<String>, String)> {
    let (privileges, rest) = line.strip_prefix("GRANT ")?.split_once(" ON ")?;
    let (on, to) = rest.split_once(" TO ")?;
    let option = if to.ends_with(" WITH GRANT OPTION") { ", GRANT OPTION" } else { "" };
    (privileges != "USAGE").then(|| canonical_grant(&format!("{privileges}{option}"), on))
}

pub fn observe_account(
    user: &str,
    host: &str,
    auth: &SqlAuth,
    grants: &[Grant],
    within: Option<&[String]>,
) -> Result<Difference, Error> {
    let Some(mut connection) = connect()? else { return Ok(Difference::Missing) };
    let query = "SELECT COALESCE(JSON_VALUE(Priv, '$.plugin'), ''), \
                 COALESCE(JSON_VALUE(Priv, '$.authentication_string'), ''), COALESCE(JSON_VALUE(Priv, '$.ssl_type'), ''), \
                 COALESCE(JSON_VALUE(Priv, '$.x509_subject'), '') FROM mysql.global_priv WHERE User = ? AND Host = ?";
    let row: Option<(String, String, String, String)> =
        flatten_row(connection.exec_first_opt(query, (user, host))).map_err(sql_error)?;
    let Some((plugin, hash, tls, subject)) = row else { return Ok(Difference::Missing) };
    let mut changes = Vec::new();
    let has_requirement = match auth {
        SqlAuth::Certificate => tls == SSL_TYPE_X509,
        SqlAuth::Subject(wanted) => tls == SSL_TYPE_SPECIFIED && subject == *wanted,
        SqlAuth::Socket | SqlAuth::Password { .. } => true,
    };
    if (plugin, hash) != auth_clause(auth)? || !has_requirement {
        // Neither hash is shown, because it would allow guessing the password.
        changes.push(change("authentication", "another", "the cluster's"));
    }
    let account = format!("{}@{}", quoted_string(user), quoted_string(host));
    let wanted: BTreeSet<_> = grants.iter().map(|g| canonical_grant(&g.privileges, &g.on)).collect();
    let present = existing_grants(&mut connection, &account, within)?;
    let present: BTreeSet<_> = present.into_iter().map(|p| p.grant).collect();
    if present != wanted {
        let format_grants = |grants: &BTreeSet<(BTreeSet<String>, String)>| {
            let lines: Vec<_> = grants
                .iter()
                .map(|(p, on)| format!("{} ON {on}", p.iter().cloned().collect::<Vec<_>>().join(", ")))
                .collect();
            lines.join("; ")
        };
        changes.push(change("privileges", format_grants(&present), format_grants(&wanted)));
    }
    Ok(from_changes(changes))
}

pub fn apply_account(
    store: &Store,
    cluster: &str,
    user: &str,
    host: &str,
    auth: &SqlAuth,
    (grants, within): (&[Grant], Option<&[String]>),
) -> Result<(), Error> {
    store.record_original(cluster, &format!("account:{user}@{host}"), || Ok(OriginalState::Nothing))?;
    let (plugin, hash) = auth_clause(auth)?;
    let account = format!("{}@{}", quoted_string(user), quoted_string(host));
    let using = if hash.is_empty() { String::new() } else { format!(" USING {}", quoted_string(&hash)) };
    // `REQUIRE` is part of the same statement, so that the account never exists without it.
    let requires = match auth {
        SqlAuth::Certificate => " REQUIRE X509".to_owned(),
        SqlAuth::Subject(subject) => format!(" REQUIRE SUBJECT {}", quoted_string(subject)),
        SqlAuth::Socket | SqlAuth::Password { .. } => String::new(),
    };
    let mut connection = require_connection()?;
    // Only the hash ever reaches the server: neither its logs nor the replication stream see the password.
    for verb in ["CREATE USER IF NOT EXISTS", "ALTER USER"] {
        connection
            .query_drop(format!("{verb} {account} IDENTIFIED VIA {plugin}{using}{requires}"))
            .map_err(sql_error)?;
    }
    let wanted: BTreeSet<_> = grants.iter().map(|g| canonical_grant(&g.privileges, &g.on)).collect();
    let present = existing_grants(&mut connection, &account, within)?;
    for ExistingGrant { on, .. } in present.iter().filter(|p| !wanted.contains(&p.grant)) {
        connection.query_drop(format!("REVOKE ALL PRIVILEGES ON {on} FROM {account}")).map_err(sql_error)?;
        // Fails if the account has no `GRANT OPTION`.
        let _ = connection.query_drop(format!("REVOKE GRANT OPTION ON {on} FROM {account}"));
    }
    let existing: BTreeSet<_> = present.into_iter().map(|p| p.grant).collect();
    for grant in grants.iter().filter(|g| !existing.contains(&canonical_grant(&g.privileges, &g.on))) {
        apply_grant(&mut connection, grant, &account).map_err(sql_error)?;
    }
    Ok(())
}

/// Grants the privileges. If an application or a restore has not created the table yet, the server accepts the grant
/// only with `CREATE`, which is then revoked.
fn apply_grant(connection: &mut Conn, grant: &Grant, account: &str) -> Result<(), mysql::Error> {
    if let Some(pattern) = grant.on.strip_suffix(".*").filter(|_| grant.privileges == Grant::ALL_WITH_GRANT_OPTION) {
        return connection
            .query_drop(format!("GRANT ALL PRIVILEGES ON {}.* TO {account} WITH GRANT OPTION", quote(pattern)));
    }
    let (on, privileges) = (quote_grant_object(&grant.on), &grant.privileges);
    let creates = canonical_grant(privileges, "").0.iter().any(|p| p == "CREATE" || p == "ALL PRIVILEGES");
    if let Some(table) = grant.on.rsplit_once('.').filter(|(_, table)| *table != "*" && !creates) {
        let query = "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?";
        if flatten_row::<u8>(connection.exec_first_opt(query, table))?.is_none() {
            connection.query_drop(format!("GRANT {privileges}, CREATE ON {on} TO {account}"))?;
            return connection.query_drop(format!("REVOKE CREATE ON {on} FROM {account}"));
        }
    }
    connection.query_drop(format!("GRANT {privileges} ON {on} TO {account}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_password_hash_matches_mariadb() {
        // The result of MariaDB's `PASSWORD('secret')`.
        assert_eq!(native_hash("secret"), "*14E65567ABDB5135D0CFD9A70B3032C179A49EE7");
    }

    #[test]
    fn grants_are_normalized_for_case_order_and_aliases() {
        let line = "GRANT SELECT, UPDATE ON `quorate`.`writer` TO `quorate`@`localhost`";
        assert_eq!(parse_grant(line), Some(canonical_grant("update,select", "quorate.writer")));
        let line = "GRANT PROCESS, BINLOG MONITOR ON *.* TO `monitor`@`%` IDENTIFIED BY PASSWORD '*x'";
        assert_eq!(parse_grant(line), Some(canonical_grant("Replication Client, PROCESS", "*.*")));
        assert_eq!(canonical_grant("ALL", "a.*"), canonical_grant("ALL PRIVILEGES", "a.*"));
        assert_eq!(parse_grant("GRANT USAGE ON *.* TO `a`@`%` IDENTIFIED BY PASSWORD '*x'"), None);
    }

    #[test]
    fn wildcards_in_a_granted_schema_name_are_escaped() {
        assert_eq!(quote_grant_object("my_app.*"), "`my\\_app`.*");
        assert_eq!(quote_grant_object("quorate.writer"), "`quorate`.`writer`");
        assert_eq!(canonical_grant("select", "`my\\_app`.*").1, "my_app.*");
    }

    #[test]
    fn grants_support_schema_names_with_special_characters() {
        assert_eq!([quote_grant_object("web-shop.*"), quote_grant_object("a.b.*")], ["`web-shop`.*", "`a.b`.*"]);
        let line = "GRANT ALL PRIVILEGES ON `商店`.* TO `shop`@`%`";
        assert_eq!(parse_grant(line), Some(canonical_grant("ALL PRIVILEGES", "商店.*")));
    }

    #[test]
    fn grants_on_unmanaged_schemas_are_ignored() {
        let schemas = ["web_shop".to_owned(), "a`b".to_owned()];
        for managed in
            ["*.*", r"`web\_shop`.*", "`web%`.*", "`%`.*", "`mysql`.`db`", "`a``b`.*", "PROCEDURE `web_shop`.`p`"]
        {
            assert!(is_managed_grant(managed, &schemas), "{managed}");
        }
        for unmanaged in ["`商店`.*", "`web-shop2`.*", r"`web\_`.*", "`webXshop`.`t`", "FUNCTION `other`.`f`"] {
            assert!(!is_managed_grant(unmanaged, &schemas), "{unmanaged}");
        }
    }

    #[test]
    fn utf8mb3_is_normalized_to_utf8() {
        assert_eq!(
            [canonical_charset("utf8mb3_bin"), canonical_charset("utf8mb4"), canonical_charset("utf8")],
            ["utf8_bin", "utf8mb4", "utf8"]
        );
        let statement = create_schema_statement("a", "utf8", Some("utf8mb3_general_ci"));
        assert_eq!(statement, "CREATE DATABASE IF NOT EXISTS `a` CHARACTER SET utf8 COLLATE utf8_general_ci");
    }

    #[test]
    fn backticks_in_names_are_escaped() {
        assert_eq!(quote("a`b"), "`a``b`");
    }
}
