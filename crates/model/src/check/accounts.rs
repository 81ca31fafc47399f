//! Validation of database accounts and their privileges.
//!
//! A global privilege also covers the system tables and every other schema. Global privileges that modify data or
//! administer the server are always refused: an application could use them to write to a server that the cluster has
//! made read-only, or to break replication.

use std::net::Ipv4Addr;

use super::fields::report_unknown;
use super::names::{MAX_SCHEMA_CHARS, MAX_USER_CHARS, RESERVED_SCHEMAS, SYSTEM_USERS};
use super::{Findings, names, ssh};
use crate::types::{Account, AccountGrant, Schema};
use crate::yaml::At;
use crate::{codes, raw};

/// Privileges that apply to a table, and therefore also to a schema.
const TABLE_PRIVILEGES: [&str; 12] = [
    "SELECT",
    "INSERT",
    "UPDATE",
    "DELETE",
    "CREATE",
    "DROP",
    "REFERENCES",
    "INDEX",
    "ALTER",
    "CREATE VIEW",
    "SHOW VIEW",
    "TRIGGER",
];
/// Privileges that apply to a schema but not to a table.
const SCHEMA_PRIVILEGES: [&str; 6] =
    ["CREATE TEMPORARY TABLES", "LOCK TABLES", "EXECUTE", "CREATE ROUTINE", "ALTER ROUTINE", "EVENT"];
/// Global privileges that modify no data, for monitoring, exporters and replicas.
const SERVER_PRIVILEGES: [&str; 7] = [
    "PROCESS",
    "RELOAD",
    "SHOW DATABASES",
    "REPLICATION CLIENT",
    "BINLOG MONITOR",
    "SLAVE MONITOR",
    "REPLICATION SLAVE",
];
/// The schema privileges that may also be granted globally.
const GLOBAL_READ_PRIVILEGES: [&str; 5] = ["SELECT", "SHOW VIEW", "LOCK TABLES", "EVENT", "TRIGGER"];
/// The spellings of the `ALL` privilege.
const ALL_PRIVILEGES: [&str; 2] = ["ALL", "ALL PRIVILEGES"];
/// Administrative privileges, which are reserved for Quorate.
///
/// Source: MariaDB's and MySQL's lists of privileges. SUPER and READ ONLY ADMIN write to a server in spite of
/// `read_only`; FILE reads the server's keys; the others change accounts or replication.
const ADMIN_PRIVILEGES: [&str; 17] = [
    "SUPER",
    "READ ONLY ADMIN",
    "READ_ONLY ADMIN",
    "GRANT OPTION",
    "CREATE USER",
    "SET USER",
    "SHUTDOWN",
    "FILE",
    "CREATE TABLESPACE",
    "BINLOG ADMIN",
    "BINLOG REPLAY",
    "CONNECTION ADMIN",
    "FEDERATED ADMIN",
    "REPLICATION SLAVE ADMIN",
    "REPLICATION MASTER ADMIN",
    "PROXY",
    "SYSTEM_VARIABLES_ADMIN",
];
/// Maximum length of the host part of an account.
const MAX_HOST_LEN: usize = 255;

/// The scope of a grant.
#[derive(Clone, Copy, PartialEq, Eq)]
enum GrantLevel {
    Server,
    Schema,
    Table,
}

pub(super) fn check(raw: &[At<raw::Account>], schemas: &[Schema], found: &mut Findings) -> Vec<Account> {
    raw.iter().map(|a| account(&a.value, schemas, found)).collect()
}

fn account(raw: &raw::Account, schemas: &[Schema], found: &mut Findings) -> Account {
    names::check_database_name(codes::BAD_DATABASE_USER, &raw.user, MAX_USER_CHARS, found);
    if SYSTEM_USERS.contains(&raw.user.value.to_ascii_lowercase().as_str()) {
        found.add(codes::RESERVED_DATABASE_NAME.at(raw.user.span).arg("name", &raw.user.value));
    }
    ssh::refuse_password(raw.password.as_ref(), found);
    let hosts = raw.hosts.as_ref().map_or_else(
        || vec!["%".to_owned()],
        |list| {
            if list.value.is_empty() {
                found.add(codes::BAD_ACCOUNT_HOST.at(list.span).arg("host", ""));
            }
            list.value.iter().map(|h| check_host(h, found)).collect()
        },
    );
    Account {
        user: raw.user.value.clone(),
        password_from: raw.password_from.as_ref().and_then(|p| ssh::password_source(p, found)),
        hosts,
        grants: raw.grants.iter().map(|g| grant(g, schemas, found)).collect(),
    }
}

/// Validates an account's host (a name, address, pattern or network), and returns the form that the server matches.
fn check_host(at: &At<String>, found: &mut Findings) -> String {
    let is_valid = (1..=MAX_HOST_LEN).contains(&at.value.len())
        && at.value.bytes().all(|b| b.is_ascii_alphanumeric() || b".-_:%/".contains(&b));
    let host = match at.value.split_once('/') {
        Some((base, mask)) => to_netmask_form(base, mask),
        None => Some(at.value.clone()),
    };
    host.filter(|_| is_valid).unwrap_or_else(|| {
        found.add(codes::BAD_ACCOUNT_HOST.at(at.span).arg("host", &at.value));
        at.value.clone()
    })
}

/// Converts a network to the dotted netmask form. Servers treat a prefix length, an IPv6 network or an address with
/// host bits as a host name, which matches no client.
fn to_netmask_form(base: &str, mask: &str) -> Option<String> {
    let base = u32::from(base.parse::<Ipv4Addr>().ok()?);
    let mask = match mask.parse::<u32>() {
        Ok(length) => u32::MAX.checked_shl(32_u32.checked_sub(length)?)?,
        Err(_) => u32::from(mask.parse::<Ipv4Addr>().ok()?),
    };
    let is_valid = mask != 0 && mask.leading_ones() + mask.trailing_zeros() == 32;
    is_valid.then(|| format!("{}/{}", Ipv4Addr::from(base & mask), Ipv4Addr::from(mask)))
}

fn grant(raw: &raw::Grant, schemas: &[Schema], found: &mut Findings) -> AccountGrant {
    let level = grant_level(&raw.on, schemas, found);
    if raw.privileges.value.is_empty() {
        found.add(codes::PRIVILEGES_MISSING.at(raw.privileges.span).arg("on", &raw.on.value));
    }
    let is_system_schema = schema_of(&raw.on.value).is_some_and(|s| RESERVED_SCHEMAS.contains(&s));
    let privileges = raw
        .privileges
        .value
        .iter()
        .map(|p| check_privilege(p, level, is_system_schema, &raw.on.value, found))
        .collect();
    AccountGrant { privileges, on: raw.on.value.clone() }
}

fn schema_of(on: &str) -> Option<&str> {
    on.rsplit_once('.').map(|(schema, _)| schema)
}

/// The scope of a grant; `None` if it is malformed, which is reported.
fn grant_level(on: &At<String>, schemas: &[Schema], found: &mut Findings) -> Option<GrantLevel> {
    let is_name = |text: &str| text != "*" && names::is_database_name(text, MAX_SCHEMA_CHARS);
    // A schema name may contain dots, so the last dot separates the table.
    let level = match on.value.rsplit_once('.') {
        Some(("*", "*")) => return Some(GrantLevel::Server),
        Some((schema, "*")) if is_name(schema) => GrantLevel::Schema,
        Some((schema, table)) if is_name(schema) && is_name(table) => GrantLevel::Table,
        _ => {
            found.add(codes::BAD_GRANT_OBJECT.at(on.span).arg("on", &on.value));
            return None;
        }
    };
    let schema = schema_of(&on.value).unwrap_or_default();
    if !RESERVED_SCHEMAS.contains(&schema) && !schemas.iter().any(|s| s.name == schema) {
        let known: Vec<&str> = schemas.iter().map(|s| s.name.as_str()).collect();
        let name = At { value: schema.to_owned(), span: on.span };
        report_unknown(codes::UNKNOWN_SCHEMA, "name", &name, &known, found);
    }
    Some(level)
}

/// Validates a privilege, and returns it in upper case.
fn check_privilege(
    at: &At<String>,
    level: Option<GrantLevel>,
    is_system_schema: bool,
    on: &str,
    found: &mut Findings,
) -> String {
    let name = at.value.trim().to_ascii_uppercase();
    let is_all = ALL_PRIVILEGES.contains(&name.as_str());
    let is_global = level == Some(GrantLevel::Server);
    let is_in = |list: &[&str]| list.contains(&name.as_str());
    if is_in(&ADMIN_PRIVILEGES) || (is_all && is_global) {
        found.add(codes::PRIVILEGE_ADMINISTERS.at(at.span).arg("privilege", &name));
    } else if !is_all && !is_in(&TABLE_PRIVILEGES) && !is_in(&SCHEMA_PRIVILEGES) && !is_in(&SERVER_PRIVILEGES) {
        let all = [&ALL_PRIVILEGES[..1], &TABLE_PRIVILEGES, &SCHEMA_PRIVILEGES, &SERVER_PRIVILEGES].concat();
        report_unknown(codes::UNKNOWN_PRIVILEGE, "privilege", at, &all, found);
    } else if is_system_schema && name != "SELECT" {
        let finding = codes::PRIVILEGE_ON_SYSTEM.at(at.span).arg("privilege", &name);
        found.add(finding.arg("on", on));
    } else {
        let is_allowed = match level {
            Some(GrantLevel::Server) => is_in(&SERVER_PRIVILEGES) || is_in(&GLOBAL_READ_PRIVILEGES),
            Some(GrantLevel::Schema) => !is_in(&SERVER_PRIVILEGES),
            Some(GrantLevel::Table) => is_all || is_in(&TABLE_PRIVILEGES),
            None => true,
        };
        if !is_allowed {
            found.add(codes::PRIVILEGE_LEVEL.at(at.span).arg("privilege", &name).arg("on", on));
        }
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn account_networks_are_converted_to_netmask_form() {
        let convert = |host: &str| host.split_once('/').and_then(|(base, mask)| to_netmask_form(base, mask));
        for (host, expected) in [
            ("10.0.0.0/24", Some("10.0.0.0/255.255.255.0")),
            ("10.0.0.7/24", Some("10.0.0.0/255.255.255.0")),
            ("10.0.0.7/32", Some("10.0.0.7/255.255.255.255")),
            ("128.0.0.0/1", Some("128.0.0.0/128.0.0.0")),
            ("10.1.0.0/255.255.0.0", Some("10.1.0.0/255.255.0.0")),
            ("0.0.0.0/0", None),
            ("10.0.0.0/33", None),
            ("10.0.0.0/255.0.255.0", None),
            ("fd00::/64", None),
            ("db.example.com/24", None),
            ("10.0.0.0/", None),
        ] {
            assert_eq!(convert(host).as_deref(), expected, "{host}");
        }
    }
}
