//! Checks that the hosts can use an external database.
//!
//! Each host that needs it probes it separately, because account permissions and latency differ between hosts.

use components::{HostFacts, external_facts};
use model::{Cluster, DatabaseMode, DatabaseTls, Host, PlatformKind, Schema};
use wire::{ExternalError, ExternalFacts, Grant, Note, SchemaFacts};

use super::{Check, Severity};
use components::external_version::{Family, Server, Support, platform_support};

/// The round trip of a trivial statement in microseconds: a warning above the first value, an error above the second. A
/// console page or a controller's change runs tens of statements in sequence, and a hundred take 0.5 s and 2 s at these
/// limits. A LAN's round trip is below 1 ms, and that between sites in one city about 2 ms.
const ROUND_TRIP_LIMITS_US: (u64, u64) = (5_000, 20_000);

/// The privileges that an application needs to run its schema migrations.
const MIGRATION_PRIVILEGES: [&str; 9] =
    ["SELECT", "INSERT", "UPDATE", "DELETE", "CREATE", "ALTER", "DROP", "INDEX", "REFERENCES"];

pub(super) fn check(check: &mut Check<'_>) {
    let cluster = check.cluster;
    for (host, facts) in check.hosts() {
        match external_facts(HostFacts { cluster, host, facts }) {
            Some(Ok(seen)) => check_server(check, host, seen),
            Some(Err(failure)) => check.add_for_host(Severity::Error, host, connection_note(cluster, failure)),
            None => {}
        }
    }
}

fn address_and_user(cluster: &Cluster) -> (String, &str) {
    match cluster.database.as_ref().map(|d| &d.mode) {
        Some(DatabaseMode::External { host, port, user, .. }) => (format!("{host}:{port}"), user.as_str()),
        _ => (String::new(), ""),
    }
}

/// A note with the database's address and user.
fn server_note(cluster: &Cluster, code: &str) -> Note {
    let (address, user) = address_and_user(cluster);
    Note::new(code).with("database", address).with("user", user)
}

fn connection_note(cluster: &Cluster, failure: &ExternalError) -> Note {
    let (code, error) = match failure {
        ExternalError::Unreachable(error) => ("preflight-external-unreachable", error),
        ExternalError::Denied(error) => (super::EXTERNAL_DENIED, error),
        ExternalError::NotFromHere(error) => ("preflight-external-not-from-here", error),
        ExternalError::Refused(error) => ("preflight-external-refuses", error),
        ExternalError::TlsHandshake(_)
        | ExternalError::Certificate { .. }
        | ExternalError::TlsNotOffered
        | ExternalError::AuthPlugin(_) => {
            let (address, user) = address_and_user(cluster);
            return failure.note(&address, user);
        }
    };
    server_note(cluster, code).with("error", error)
}

fn check_server(check: &mut Check<'_>, host: &Host, seen: &ExternalFacts) {
    let cluster = check.cluster;
    let tenths = (seen.round_trip_us + 50) / 100;
    let note = |code: &str, limit: u64| {
        server_note(cluster, code).with("took", format!("{}.{}", tenths / 10, tenths % 10)).with("limit", limit / 1000)
    };
    match seen.round_trip_us {
        us if us > ROUND_TRIP_LIMITS_US.1 => {
            check.add_for_host(Severity::Error, host, note("preflight-external-far", ROUND_TRIP_LIMITS_US.1));
        }
        us if us > ROUND_TRIP_LIMITS_US.0 => {
            check.add_for_host(Severity::Warning, host, note("preflight-external-distant", ROUND_TRIP_LIMITS_US.0));
        }
        _ => {}
    }
    let mode = cluster.database.as_ref().map(|database| &database.mode);
    if matches!(mode, Some(DatabaseMode::External { tls: DatabaseTls::Disabled, .. })) {
        check.add_once(Severity::Info, server_note(cluster, "preflight-external-tls-disabled"));
    } else if !seen.encrypted {
        check.add_once(Severity::Warning, server_note(cluster, "preflight-external-plain"));
    }
    if seen.read_only {
        check.add_once(Severity::Error, server_note(cluster, "preflight-external-read-only"));
    }
    check_version(check, seen);
    for desired in cluster.database.iter().flat_map(|d| &d.schemas) {
        check_schema(check, seen, desired);
    }
}

fn check_version(check: &mut Check<'_>, seen: &ExternalFacts) {
    let cluster = check.cluster;
    let platform = cluster.platform;
    let note = |code: &str| {
        let kind = platform.map_or("none", |p| p.kind.as_str());
        let version = platform.and_then(|p| p.version).map(|(major, minor)| format!("{major}.{minor}"));
        let note = server_note(cluster, code).with("version", &seen.version).with("platform", kind);
        note.with("platform-version", version.unwrap_or_default())
    };
    let support = Server::parse(&seen.version, &seen.comment).map(|server| platform_support(platform, server));
    match support {
        Some(Support::Allowed) => {}
        Some(Support::Refused(supported)) => {
            check.add_once(Severity::Error, note("preflight-external-version").with("named", supported));
        }
        Some(Support::Undocumented(supported)) => {
            check.add_once(Severity::Warning, note("preflight-external-unnamed").with("named", supported));
        }
        Some(Support::DependsOnVersion) => check.add_once(Severity::Warning, note("preflight-external-depends")),
        None => check.add_once(Severity::Warning, note("preflight-external-unknown")),
    }
}

fn check_schema(check: &mut Check<'_>, seen: &ExternalFacts, desired: &Schema) {
    let cluster = check.cluster;
    let note = |code: &str| {
        let note = server_note(cluster, code).with("schema", &desired.name).with("charset", desired.charset.as_str());
        note.with("collate", desired.collation.as_ref().map(|c| format!(" COLLATE {c}")).unwrap_or_default())
    };
    match seen.schemas.get(&desired.name) {
        None if !has_privilege(seen, &desired.name, "CREATE") => {
            check.add_once(Severity::Error, note("preflight-external-schema-missing"));
            return;
        }
        None => check.add_once(Severity::Info, note("preflight-external-schema-created")),
        Some(found) => {
            if !charset_matches(found, desired) {
                let note = note("preflight-external-charset");
                let note = note.with("found", &found.charset).with("collation", &found.collation);
                check.add_once(Severity::Error, note);
            }
            if !["CREATE", "INSERT"].iter().all(|p| has_privilege(seen, &desired.name, p)) {
                check.add_once(Severity::Error, note("preflight-external-schema-denied"));
                return;
            }
        }
    }
    check_migration_privileges(check, seen, &desired.name);
}

fn check_migration_privileges(check: &mut Check<'_>, seen: &ExternalFacts, schema: &str) {
    // MariaDB creates foreign keys without REFERENCES.
    let is_mysql = Server::parse(&seen.version, &seen.comment).is_some_and(|server| server.family == Family::MySql);
    let needed = MIGRATION_PRIVILEGES.into_iter().filter(|privilege| is_mysql || *privilege != "REFERENCES");
    let missing: Vec<_> = needed
        .filter(|privilege| {
            !grants_include(&seen.grants, schema, privilege) || grants_include(&seen.revokes, schema, privilege)
        })
        .collect();
    if missing.is_empty() {
        return;
    }
    // Only an installation that is certain to fail is refused. Privileges are often reduced after the installation,
    // and not every server lists the privileges of roles.
    let installs_rainbond = check.cluster.platform.is_some_and(|platform| platform.kind == PlatformKind::Rainbond)
        && check.facts.values().all(|facts| facts.state.is_none());
    let essential = missing.iter().any(|privilege| !["DELETE", "DROP"].contains(privilege));
    let severity = if installs_rainbond && essential && !seen.roles { Severity::Error } else { Severity::Warning };
    let note = server_note(check.cluster, "preflight-external-privileges").with("schema", schema);
    check.add_once(severity, note.with("privileges", missing.join(", ")));
}

/// Whether a schema has the character set that the file specifies, and its collation if it specifies one.
fn charset_matches(found: &SchemaFacts, desired: &Schema) -> bool {
    // `utf8` and `utf8mb3` are two names for the same character set.
    let normalize = |text: &str| text.strip_prefix("utf8mb3").map_or_else(|| text.to_owned(), |r| format!("utf8{r}"));
    normalize(&found.charset) == desired.charset.as_str()
        && desired.collation.as_ref().is_none_or(|c| normalize(c) == normalize(&found.collation))
}

/// Whether the account has this privilege on the whole schema. Roles are not inspected, and are assumed to grant it.
fn has_privilege(seen: &ExternalFacts, schema: &str, privilege: &str) -> bool {
    seen.roles || grants_include(&seen.grants, schema, privilege)
}

fn grants_include(grants: &[Grant], schema: &str, privilege: &str) -> bool {
    let allows = |grant: &Grant| {
        grant.privileges.split(',').map(str::trim).any(|p| p == privilege || p == "ALL PRIVILEGES" || p == "ALL")
    };
    let covers = |grant: &Grant| match grant.on.split_once('.') {
        Some(("*", "*")) => true,
        Some((pattern, "*")) => like(pattern, &schema.to_lowercase()),
        _ => false,
    };
    grants.iter().any(|g| allows(g) && covers(g))
}

/// SQL's `LIKE`: `%` matches any text. `_` matches only itself, because the grants arrive without the backslashes that
/// distinguish a literal `_` from the wildcard.
fn like(pattern: &str, text: &str) -> bool {
    match pattern.split_once('%') {
        None => pattern == text,
        Some((head, rest)) => text
            .strip_prefix(head)
            .is_some_and(|left| (0..=left.len()).any(|at| left.is_char_boundary(at) && like(rest, &left[at..]))),
    }
}
