//! Compares the source server with the target: identity, version, time zone and the settings that applications notice.

use std::collections::BTreeSet;

use wire::Note;
use wire::database::import::{Flavor, Severity, SourceServer};

use super::context::{Context, NAMED_TIME_ZONES, UTC_OFFSETS, major_minor};

/// Two sessions with equal values of all these are on the same server.
const IDENTITY_VARIABLES: &str = "bind_address datadir hostname port server_id server_uid version";
/// Settings that change the results of statements.
const BEHAVIOUR_VARIABLES: &str = "autocommit default_week_format div_precision_increment explicit_defaults_for_timestamp \
    innodb_ft_min_token_size lc_time_names transaction_isolation";
/// Settings that matter only if the target's value is lower.
const LIMIT_VARIABLES: &str = "group_concat_max_len innodb_lock_wait_timeout max_allowed_packet wait_timeout";
const OTHER_VARIABLES: &str = "activate_all_roles_on_login binlog_expire_logs_seconds binlog_format binlog_row_value_options \
    binlog_storage_engine binlog_transaction_compression event_scheduler expire_logs_days group_replication_group_name \
    log_bin log_bin_compress log_replica_updates log_slave_updates lower_case_table_names mandatory_roles \
    max_connections partial_revokes sql_mode ssl_ca time_zone tx_isolation wsrep_cluster_address wsrep_on";
/// The MySQL modes that are dropped. MariaDB lacks `TIME_TRUNCATE_FRACTIONAL`, rejects more queries than MySQL under
/// `ONLY_FULL_GROUP_BY`, and changes its parser under `ORACLE`.
const DROPPED_MYSQL_MODES: [&str; 3] = ["TIME_TRUNCATE_FRACTIONAL", "ONLY_FULL_GROUP_BY", "ORACLE"];
const ROUNDING_MODE: &str = "TIME_ROUND_FRACTIONAL";

/// The global variables that the check reads from both servers.
pub fn variable_names() -> impl Iterator<Item = &'static str> {
    [IDENTITY_VARIABLES, BEHAVIOUR_VARIABLES, LIMIT_VARIABLES, OTHER_VARIABLES]
        .into_iter()
        .flat_map(str::split_whitespace)
}

/// Whether the definitions of a running server of this kind can be read.
pub fn is_supported(server: &SourceServer) -> bool {
    let is_other_product = ["TiDB", "OceanBase", "Vitess"].iter().any(|name| server.version.contains(name));
    match server.flavor {
        Flavor::MySql => matches!(major_minor(&server.version), (5, 7) | (8 | 9, _)) && !is_other_product,
        Flavor::MariaDb => major_minor(&server.version) >= (10, 1),
    }
}

/// Returns false if the source is refused as a whole. The other checks are then skipped.
pub(super) fn check_server(context: &mut Context<'_>) -> bool {
    let source = context.source;
    if !source.is_live {
        return true;
    }
    let is_equal = |name: &str| context.source_variable(name) == context.target_variable(name);
    let is_shared = |name: &str| is_equal(name) && !context.target_variable(name).is_empty();
    let is_same_server = is_shared("hostname") && IDENTITY_VARIABLES.split(' ').all(is_equal);
    let is_member = context.source_variable("wsrep_on") == "ON" && is_shared("wsrep_cluster_address");
    let is_replica = is_shared("ssl_ca")
        && source.upstreams.iter().any(|upstream| upstream.server_id == context.target_variable("server_id"));
    if is_same_server || is_member || is_replica {
        context.report(Severity::Error, Note::new("import-check-same-cluster"));
        return false;
    }
    if !is_supported(source) {
        context.report(Severity::Error, Note::new("import-check-version").with("version", &source.version));
        return false;
    }
    if !source.is_encrypted {
        context.report(Severity::Warning, Note::new("import-check-unencrypted"));
    }
    true
}

/// Splits `sql_mode` into the modes that are kept and those that are dropped.
pub(super) fn split_sql_mode<'m>(context: &Context<'_>, modes: &'m str) -> (Vec<&'m str>, Vec<&'m str>) {
    let modes = modes.split(',').filter(|mode| !mode.is_empty() && !mode.starts_with("NOT_USED"));
    modes.partition(|mode| !(context.is_from_mysql() && DROPPED_MYSQL_MODES.contains(mode)))
}

pub(super) fn compare(context: &mut Context<'_>) {
    if !context.source.is_live {
        return;
    }
    let values = |name: &str| (context.source_variable(name), context.target_variable(name));
    let differs = |name: &&str| matches!(values(name), (source, target) if !source.is_empty() && source != target);
    let is_lower = |name: &&str| {
        let (source, target) = values(name);
        matches!((source.parse::<u64>(), target.parse::<u64>()), (Ok(source), Ok(target)) if target < source)
    };
    let changed = BEHAVIOUR_VARIABLES
        .split_whitespace()
        .filter(differs)
        .chain(LIMIT_VARIABLES.split_whitespace().filter(is_lower));
    let mut settings: Vec<String> = changed.map(|name| format!("{name}: {}", values(name).0)).collect();

    if changed_modes(context).is_some() {
        settings.push(format!("sql_mode: \"{}\"", recommended_sql_mode(context)));
    }

    let mut notes = Vec::new();
    if !settings.is_empty() {
        notes.push(Note::new("import-check-settings").with("settings", format!("{{ {} }}", settings.join(", "))));
    }
    if is_lower(&"max_connections") {
        let (source, target) = values("max_connections");
        notes.push(Note::new("import-check-connections").with("source", source).with("target", target));
    }
    if differs(&UTC_OFFSETS) {
        let (source, target) = values(UTC_OFFSETS);
        let note = Note::new("import-check-time-zone")
            .with("source", format_offsets(source))
            .with("target", format_offsets(target));
        notes.push(note.with("zone", zone_name(values("time_zone").0, source)));
    }
    if is_lower(&NAMED_TIME_ZONES) {
        notes.push(Note::new("import-check-time-zone-tables"));
    }
    for note in notes {
        context.report(Severity::Warning, note);
    }
}

/// Whether the source rounds fractional seconds, as MySQL does by default.
fn source_rounds(context: &Context<'_>) -> bool {
    context.is_from_mysql() && !context.source_variable("sql_mode").contains("TIME_TRUNCATE_FRACTIONAL")
}

pub(super) fn is_rounding_lost(context: &Context<'_>) -> bool {
    source_rounds(context) && !context.target_variable("sql_mode").contains(ROUNDING_MODE)
}

/// The modes of a running source, if they differ from the target's. Lost rounding is reported with the affected columns.
fn changed_modes<'a>(context: &Context<'a>) -> Option<Vec<&'a str>> {
    let (modes, _) = split_sql_mode(context, context.source_variable("sql_mode"));
    let mut target: Vec<&str> = context.target_variable("sql_mode").split(',').collect();
    target.retain(|mode| *mode != ROUNDING_MODE || !source_rounds(context));
    (context.source.is_live && client_visible_modes(&modes) != client_visible_modes(&target)).then_some(modes)
}

/// The `sql_mode` that all findings recommend, so that applying it resolves them all.
pub(super) fn recommended_sql_mode(context: &Context<'_>) -> String {
    let current = || context.target_variable("sql_mode").split(',').filter(|mode| !mode.is_empty()).collect();
    let mut modes = changed_modes(context).unwrap_or_else(current);
    if source_rounds(context) && !modes.contains(&ROUNDING_MODE) {
        modes.push(ROUNDING_MODE);
    }
    modes.join(",")
}

/// `modes` without those that affect only administration.
fn client_visible_modes<'m>(modes: &[&'m str]) -> BTreeSet<&'m str> {
    modes.iter().copied().filter(|mode| !["", "NO_AUTO_CREATE_USER", "NO_ENGINE_SUBSTITUTION"].contains(mode)).collect()
}

fn parse_offsets(offsets: &str) -> Vec<i32> {
    let mut minutes: Vec<i32> = offsets.split(' ').filter_map(|offset| offset.parse().ok()).collect();
    minutes.dedup();
    minutes
}

/// Formats offsets as `UTC+08:00`, or as `UTC+01:00/UTC+02:00` with daylight saving time.
fn format_offsets(offsets: &str) -> String {
    let show = |offset: i32| {
        format!("UTC{}{:02}:{:02}", if offset < 0 { '-' } else { '+' }, offset.abs() / 60, offset.abs() % 60)
    };
    parse_offsets(offsets).into_iter().map(show).collect::<Vec<_>>().join("/")
}

/// A value for `database.timeZone`, or a placeholder, because a server reports only an ambiguous abbreviation of its
/// host's time zone.
fn zone_name(time_zone: &str, offsets: &str) -> String {
    match parse_offsets(offsets)[..] {
        _ if time_zone.contains('/') => time_zone.to_owned(),
        [0] => "UTC".to_owned(),
        // `Etc/GMT` names have the opposite sign.
        [offset] if offset % 60 == 0 => format!("Etc/GMT{:+}", -offset / 60),
        _ => "REGION/CITY".to_owned(),
    }
}
