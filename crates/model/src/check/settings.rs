//! Validation of the operator's database server settings. Settings that the cluster depends on are refused.

use std::collections::{BTreeMap, BTreeSet};

use super::Findings;
use crate::yaml::At;
use crate::{codes, raw};

/// Prefixes that MariaDB accepts on a setting's name.
const PREFIXES: [&str; 6] = ["loose_", "skip_", "disable_", "enable_", "maximum_", "autoset_"];

/// Changing these could lose acknowledged writes or block all writes.
const DURABILITY_SETTINGS: [&str; 8] = [
    "innodb_doublewrite",
    "innodb_flush_log_at_trx_commit",
    "innodb_force_recovery",
    "innodb_read_only",
    "read_only",
    "sync_binlog",
    "sync_relay_log",
    "sync_master_info",
];
/// Settings that Galera, replication and backups depend on, in addition to those with [`REPLICATION_PREFIXES`].
const REPLICATION_SETTINGS: [&str; 22] = [
    "auto_increment_increment",
    "auto_increment_offset",
    "binlog_do_db",
    "binlog_expire_logs_seconds",
    "binlog_format",
    "binlog_ignore_db",
    "binlog_row_image",
    "default_storage_engine",
    "expire_logs_days",
    "innodb_autoinc_lock_mode",
    "log_bin",
    "log_bin_index",
    "log_slave_updates",
    "max_binlog_size",
    "max_binlog_total_size",
    "server_id",
    "slave_connections_needed_for_purge",
    "slave_exec_mode",
    "slave_net_timeout",
    "slave_parallel_mode",
    "slave_skip_errors",
    "slave_start",
];
const REPLICATION_PREFIXES: [&str; 5] = ["gtid_", "relay_log", "replicate_", "rpl_", "wsrep_"];
/// Settings that agents, backups, units and clients need to reach the server and authenticate.
const CONNECTION_SETTINGS: [&str; 18] = [
    "basedir",
    "bind_address",
    "datadir",
    "extra_max_connections",
    "extra_port",
    "grant_tables",
    "ignore_db_dirs",
    "innodb_data_home_dir",
    "innodb_log_group_home_dir",
    "networking",
    "pid_file",
    "port",
    "socket",
    "ssl_ca",
    "ssl_cert",
    "ssl_key",
    "unix_socket",
    "user",
];
/// Settings that have their own cluster file key with Galera and replication.
const DEDICATED_KEYS: [(&str, &str); 2] =
    [("max_connections", "maxConnections"), ("innodb_buffer_pool_size", "bufferPoolMib")];

pub(super) fn check(raw: &raw::Database, found: &mut Findings) -> BTreeMap<String, String> {
    if let (Some(_), Some(setting)) = (&raw.external, raw.settings.values().next()) {
        found.add(codes::SETTINGS_EXTERNAL.at(setting.span));
    }
    let keys: &[_] = if raw.galera.is_some() || raw.replication.is_some() { &DEDICATED_KEYS } else { &[] };
    let settings: BTreeMap<_, _> = raw.settings.iter().map(|(name, value)| setting(name, value, keys, found)).collect();
    let mut names = BTreeSet::new();
    for (name, value) in raw.settings.iter().filter(|(name, _)| !names.insert(normalize(name))) {
        found.add(codes::DUPLICATE_KEY.at(value.span).arg("key", name));
    }
    // Point-in-time recovery cannot read encrypted binary logs.
    if raw.backup.is_some()
        && let Some((name, value)) =
            raw.settings.iter().find(|(name, _)| without_prefixes(&normalize(name)) == "encrypt_binlog")
    {
        found.add(codes::SETTING_RESERVED.at(value.span).arg("name", name).arg("why", "copies"));
    }
    settings
}

/// The server accepts both hyphens and underscores. Normalising the name exposes duplicates.
fn normalize(name: &str) -> String {
    name.to_ascii_lowercase().replace('-', "_")
}

fn setting(name: &str, value: &At<String>, keys: &[(&str, &str)], found: &mut Findings) -> (String, String) {
    let normalized = normalize(name);
    let text = value.value.trim();
    let is_valid_name = !normalized.is_empty() && normalized.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_');
    // A `#`, a quote or a line break would end the value early.
    if !is_valid_name || text.contains(|c: char| c.is_control() || "#\"'\\".contains(c)) {
        found.add(codes::BAD_SETTING.at(value.span).arg("name", name));
    } else if let Some(why) = reserved_reason(without_prefixes(&normalized)) {
        found.add(codes::SETTING_RESERVED.at(value.span).arg("name", name).arg("why", why));
    } else if let Some((_, key)) = keys.iter().find(|(setting, _)| *setting == without_prefixes(&normalized)) {
        found.add(codes::SETTING_HAS_KEY.at(value.span).arg("name", name).arg("key", key));
    }
    (normalized, text.to_owned())
}

fn without_prefixes(name: &str) -> &str {
    PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix)).map_or(name, without_prefixes)
}

/// A message keyword for the reason why a setting is reserved.
fn reserved_reason(name: &str) -> Option<&'static str> {
    if DURABILITY_SETTINGS.contains(&name) {
        Some("durable")
    } else if REPLICATION_SETTINGS.contains(&name) || REPLICATION_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
    {
        Some("copies")
    } else {
        CONNECTION_SETTINGS.contains(&name).then_some("reached")
    }
}
