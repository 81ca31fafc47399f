//! Validation of the database: its mode, hosts and schemas.

use std::collections::BTreeMap;

use super::hosts::{CheckedHost, count_after_replacements};
use super::names::{MAX_SCHEMA_CHARS, MAX_USER_CHARS, RESERVED_SCHEMAS, SYSTEM_USERS};
use super::{Findings, accounts, backup, fields, names, paths, quorum, settings, ssh};
use crate::charset::Charset;
use crate::database_tls::{DatabaseTls, DatabaseTlsMode};
use crate::problem::Problem;
use crate::types::{
    DATABASE_PORT, Database, DatabaseMode, Durability, Galera, HostName, OnReplicaLoss, Replication, Role, Schema,
    Timing, server_id,
};
use crate::yaml::At;
use crate::{codes, raw, suggest};

const DEFAULT_BUFFER_POOL_MIB: u32 = 256;
const DEFAULT_GCACHE_MIB: u32 = 128;
const DEFAULT_MAX_CONNECTIONS: u32 = 500;
/// Equals the agent's default.
const DEFAULT_MAX_LAG_S: u32 = 10;

pub(super) fn check(at: &At<raw::Database>, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<Database> {
    let raw = &at.value;
    let mode = mode(at, hosts, found);
    names::check_unique("schema", raw.schemas.iter().map(|s| &s.name), found);
    let owners = raw.schemas.iter().map(|s| s.user.as_ref().unwrap_or(&s.name));
    names::check_unique("databaseUser", owners.chain(raw.accounts.iter().map(|a| &a.value.user)), found);
    let schemas: Vec<Schema> = raw.schemas.iter().map(|s| schema(s, found)).collect();
    let accounts = accounts::check(&raw.accounts, &schemas, found);
    if let (Some(_), Some(account)) = (&raw.external, raw.accounts.first()) {
        found.add(codes::ACCOUNTS_EXTERNAL.at(account.span));
    }
    let backup = raw.backup.as_ref().and_then(|b| {
        if raw.external.is_some() {
            found.add(codes::BACKUP_EXTERNAL.at(b.span));
        }
        backup::check(&b.value, hosts, found)
    });
    let settings = settings::check(raw, found);
    let time_zone = raw.time_zone.as_ref().map(|at| super::time_zones::database_zone(at, found));
    if let Some(at) = raw.time_zone.as_ref().filter(|_| raw.external.is_some()) {
        found.add(codes::SETTINGS_EXTERNAL.at(at.span));
    }
    if time_zone.is_some() && settings.contains_key("default_time_zone") {
        found.warn("zone-twice", &[("key", "database.timeZone"), ("other", "settings.default_time_zone")]);
    }
    Some(Database { mode: mode?, schemas, accounts, backup, settings, time_zone })
}

fn mode(at: &At<raw::Database>, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<DatabaseMode> {
    let raw = &at.value;
    let modes: Vec<&str> = [
        ("single", raw.single.is_some()),
        ("galera", raw.galera.is_some()),
        ("external", raw.external.is_some()),
        ("replication", raw.replication.is_some()),
    ]
    .into_iter()
    .filter_map(|(key, is_set)| is_set.then_some(key))
    .collect();
    if modes.len() > 1 {
        found.add(codes::DATABASE_MODE_SEVERAL.at(at.span).arg("modes", modes.join(", ")));
        return None;
    }
    if let Some(replication) = &raw.replication {
        // One replica is synchronous, and a third member is a standby. More members would only replicate
        // asynchronously.
        let is_invalid_count = |count| !(2..=3).contains(&count);
        check_member_count(
            hosts,
            |all| all.len(),
            found,
            |count| is_invalid_count(count).then(|| codes::REPLICATION_COUNT.at(replication.span)),
        );
        refuse_duplicate_server_ids(hosts, found);
        Some(DatabaseMode::Replication(self::replication(&replication.value, found)))
    } else if let Some(single) = &raw.single {
        check_member_count(
            hosts,
            |all| all.len(),
            found,
            |count| (count != 1).then(|| codes::SINGLE_COUNT.at(single.span)),
        );
        Some(DatabaseMode::Single)
    } else if let Some(galera) = &raw.galera {
        let arbitrator = galera.value.arbitrator.as_ref();
        check_member_count(hosts, count_after_replacements, found, |count| match arbitrator {
            _ if count < 2 => Some(codes::GALERA_FEW.at(galera.span)),
            None if count.is_multiple_of(2) => {
                let finding = codes::GALERA_EVEN.at(galera.span).arg("need", quorum::majority(count));
                let finding = finding.arg("survives", quorum::tolerated_failures(count));
                Some(finding.arg("fewer", count - 1).arg("more", count + 1))
            }
            Some(at) if !count.is_multiple_of(2) => {
                let votes = count + 1;
                let finding = codes::ARBITRATOR_ODD.at(at.span).arg("votes", votes);
                let finding =
                    finding.arg("need", quorum::majority(votes)).arg("survives", quorum::tolerated_failures(votes));
                Some(finding.arg("without", quorum::tolerated_failures(count)))
            }
            _ => None,
        });
        let arbitrator = arbitrator.and_then(|at| self::arbitrator(at, hosts, found));
        Some(DatabaseMode::Galera(Galera { arbitrator, ..self::galera(&galera.value, found) }))
    } else if let Some(external) = &raw.external {
        Some(self::external(&external.value, found))
    } else {
        let empty = found.find_empty_key(at.span, &["galera", "replication", "single"]);
        found.add(codes::DATABASE_MODE_NONE.at(at.span).arg("empty", empty));
        None
    }
}

/// Checks the number of database hosts against the mode's requirement.
fn check_member_count(
    hosts: &[CheckedHost<'_>],
    count_members: fn(&[&CheckedHost<'_>]) -> usize,
    found: &mut Findings,
    validate: impl Fn(usize) -> Option<Problem>,
) {
    if hosts.iter().any(|h| h.has_invalid_roles) {
        return;
    }
    let members: Vec<_> = hosts.iter().filter(|h| h.roles.contains(&Role::Database)).collect();
    if let Some(mut finding) = validate(count_members(&members)) {
        for member in &members {
            finding = finding.related(member.raw.roles.span, member.name());
        }
        found.add(finding.arg("count", count_members(&members)));
    }
}

/// The arbitrator's host, which must exist and must not be a database host.
fn arbitrator(at: &At<String>, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<HostName> {
    let Some(host) = hosts.iter().find(|h| h.name() == at.value) else {
        let non_database = hosts.iter().filter(|h| !h.roles.contains(&Role::Database));
        let names: Vec<&str> = non_database.map(CheckedHost::name).collect();
        let finding = codes::ARBITRATOR_HOST.at(at.span).arg("name", &at.value);
        let nearest = suggest::nearest(&at.value, names.iter().copied()).unwrap_or("none");
        let expected = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
        found.add(finding.arg("nearest", nearest).arg("expected", expected));
        return None;
    };
    if host.roles.contains(&Role::Database) {
        let finding = codes::ARBITRATOR_DATA.at(at.span).related(host.raw.roles.span, host.name());
        found.add(finding.arg("name", &at.value));
        return None;
    }
    Some(HostName(at.value.clone()))
}

/// Refuses duplicate server IDs. Only IPv6 addresses can differ and still have the same last 32 bits.
fn refuse_duplicate_server_ids(hosts: &[CheckedHost<'_>], found: &mut Findings) {
    let mut seen: BTreeMap<u32, &CheckedHost<'_>> = BTreeMap::new();
    for host in hosts.iter().filter(|h| h.roles.contains(&Role::Database)) {
        let Some(address) = host.address else { continue };
        if let Some(other) = seen.insert(server_id(address), host)
            && other.address != host.address
        {
            let finding = codes::REPLICATION_SERVER_IDS.at(host.raw.address.span);
            let finding = finding.related(other.raw.address.span, other.name());
            found.add(finding.arg("host", host.name()).arg("other", other.name()));
        }
    }
}

fn replication(raw: &raw::Replication, found: &mut Findings) -> Replication {
    let mut number = |key, at: Option<&At<i64>>, default, min, max| {
        at.map_or(default, |at| found.number(key, at, min, max).unwrap_or(default))
    };
    let (buffer_pool_mib, max_connections, max_lag_s) = (
        number("bufferPoolMib", raw.buffer_pool_mib.as_ref(), DEFAULT_BUFFER_POOL_MIB, 32, 1 << 20),
        number("maxConnections", raw.max_connections.as_ref(), DEFAULT_MAX_CONNECTIONS, 10, 100_000),
        number("maxLagSeconds", raw.max_lag_seconds.as_ref(), DEFAULT_MAX_LAG_S, 1, 86_400),
    );
    let timing = fields::parse_keyword("timing", raw.timing.as_ref(), &Timing::ALL, Timing::as_str, found);
    let on_replica_loss = fields::parse_keyword(
        "onReplicaLoss",
        raw.on_replica_loss.as_ref(),
        &OnReplicaLoss::ALL,
        OnReplicaLoss::as_str,
        found,
    );
    let durability =
        fields::parse_keyword("durability", raw.durability.as_ref(), &Durability::ALL, Durability::as_str, found);
    Replication { buffer_pool_mib, max_connections, timing, on_replica_loss, durability, max_lag_s }
}

fn galera(raw: &raw::Galera, found: &mut Findings) -> Galera {
    let mut number = |key, at: Option<&At<i64>>, default, min, max| {
        at.map_or(default, |at| found.number(key, at, min, max).unwrap_or(default))
    };
    Galera {
        buffer_pool_mib: number("bufferPoolMib", raw.buffer_pool_mib.as_ref(), DEFAULT_BUFFER_POOL_MIB, 32, 1 << 20),
        gcache_mib: number("gcacheMib", raw.gcache_mib.as_ref(), DEFAULT_GCACHE_MIB, 16, 1 << 20),
        max_connections: number("maxConnections", raw.max_connections.as_ref(), DEFAULT_MAX_CONNECTIONS, 10, 100_000),
        applier_threads: raw.applier_threads.as_ref().and_then(|at| found.number("applierThreads", at, 1, 64)),
        arbitrator: None,
    }
}

fn external(raw: &raw::ExternalDatabase, found: &mut Findings) -> DatabaseMode {
    names::check_server(&raw.host, found);
    // The external server has its own naming rules, so refuse only empty names and control characters.
    if raw.user.value.is_empty() || raw.user.value.chars().any(char::is_control) {
        found.add(codes::BAD_DATABASE_USER.at(raw.user.span).arg("name", &raw.user.value));
    }
    ssh::refuse_password(raw.password.as_ref(), found);
    DatabaseMode::External {
        host: raw.host.value.clone(),
        port: raw.port.as_ref().and_then(|p| found.port(p)).unwrap_or(DATABASE_PORT),
        user: raw.user.value.clone(),
        tls: external_tls(raw, found),
        password_from: raw.password_from.as_ref().and_then(|p| ssh::password_source(p, found)),
    }
}

fn external_tls(raw: &raw::ExternalDatabase, found: &mut Findings) -> DatabaseTls {
    let mode = raw
        .tls
        .as_ref()
        .map(|at| fields::parse_keyword("tls", Some(at), &DatabaseTlsMode::ALL, DatabaseTlsMode::as_str, found));
    let tls = DatabaseTls::new(mode, raw.ca_file.as_ref().map(|at| paths::local_path(at, found)));
    // An unknown mode has been reported already.
    if let (None, Some(at), Some(mode)) = (&tls, &raw.tls, mode)
        && at.value == mode.as_str()
    {
        let why = if raw.ca_file.is_some() { "unused" } else { "missing" };
        found.add(codes::DATABASE_CA_FILE.at(at.span).arg("mode", &at.value).arg("why", why));
    }
    tls.unwrap_or_default()
}

fn schema(raw: &raw::Schema, found: &mut Findings) -> Schema {
    names::check_database_name(codes::BAD_DATABASE_NAME, &raw.name, MAX_SCHEMA_CHARS, found);
    if let Some(user) = &raw.user {
        names::check_database_name(codes::BAD_DATABASE_USER, user, MAX_USER_CHARS, found);
    }
    let user = raw.user.as_ref().unwrap_or(&raw.name);
    let reserved = |at: &At<String>, names: &[&str]| names.contains(&at.value.to_ascii_lowercase().as_str());
    if reserved(&raw.name, &RESERVED_SCHEMAS) {
        found.add(codes::RESERVED_DATABASE_NAME.at(raw.name.span).arg("name", &raw.name.value));
    } else if reserved(user, &SYSTEM_USERS) {
        found.add(codes::RESERVED_DATABASE_NAME.at(user.span).arg("name", &user.value));
    }
    ssh::refuse_password(raw.password.as_ref(), found);
    let charset = raw.charset.as_ref().map_or(Some(Charset::default()), |at| charset(at, found));
    if let (Some(charset), Some(at)) = (charset, &raw.collation)
        && !charset.has_collation(&at.value)
    {
        found.add(codes::BAD_COLLATION.at(at.span).arg("collation", &at.value).arg("charset", charset.as_str()));
    }
    Schema {
        name: raw.name.value.clone(),
        charset: charset.unwrap_or_default(),
        collation: raw.collation.as_ref().map(|c| c.value.clone()),
        held: raw.charset.is_some() || raw.collation.is_some(),
        user: user.value.clone(),
        password_from: raw.password_from.as_ref().and_then(|p| ssh::password_source(p, found)),
    }
}

fn charset(at: &At<String>, found: &mut Findings) -> Option<Charset> {
    // `utf8mb3` is an alias of `utf8`.
    let name = if at.value == "utf8mb3" { "utf8" } else { &at.value };
    let charset = Charset::from_name(name);
    if charset.is_none() {
        let expected: Vec<&str> = Charset::ALL.into_iter().map(Charset::as_str).collect();
        fields::report_unknown(codes::UNKNOWN_CHARSET, "charset", at, &expected, found);
    }
    charset
}
