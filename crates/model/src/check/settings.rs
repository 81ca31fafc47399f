//! The operator's own settings of the database servers: everything but what the cluster rests on.

use std::collections::{BTreeMap, BTreeSet};

use super::Findings;
use crate::yaml::At;
use crate::{codes, raw};

/// Words that MariaDB takes in front of a setting's name.
const PREFIXES: [&str; 6] = ["loose_", "skip_", "disable_", "enable_", "maximum_", "autoset_"];

/// With other values acknowledged writes could be lost, or none be taken.
const DURABLE: [&str; 8] = [
    "innodb_doublewrite",
    "innodb_flush_log_at_trx_commit",
    "innodb_force_recovery",
    "innodb_read_only",
    "read_only",
    "sync_binlog",
    "sync_relay_log",
    "sync_master_info",
];
/// What members, replicas and backups rest on, beside everything that begins with one of [`COPIES_ALL`].
const COPIES: [&str; 22] = [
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
const COPIES_ALL: [&str; 5] = ["gtid_", "relay_log", "replicate_", "rpl_", "wsrep_"];
/// How agents, backups, units and clients find the server, and prove who they are.
const REACHED: [&str; 18] = [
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
/// What the cluster file has keys for, where the database is replicated.
const KEYS: [(&str, &str); 2] = [("max_connections", "maxConnections"), ("innodb_buffer_pool_size", "bufferPoolMib")];

pub(super) fn check(raw: &raw::Database, found: &mut Findings) -> BTreeMap<String, String> {
    if let (Some(_), Some(setting)) = (&raw.external, raw.settings.values().next()) {
        found.add(codes::SETTINGS_EXTERNAL.at(setting.span));
    }
    let keys: &[_] = if raw.galera.is_some() || raw.replication.is_some() { &KEYS } else { &[] };
    let settings: BTreeMap<_, _> = raw.settings.iter().map(|(name, value)| setting(name, value, keys, found)).collect();
    let mut names = BTreeSet::new();
    for (name, value) in raw.settings.iter().filter(|(name, _)| !names.insert(written(name))) {
        found.add(codes::DUPLICATE_KEY.at(value.span).arg("key", name));
    }
    // Encrypted logs cannot be read by whoever restores to a moment.
    if raw.backup.is_some()
        && let Some((name, value)) = raw.settings.iter().find(|(name, _)| meant(&written(name)) == "encrypt_binlog")
    {
        found.add(codes::SETTING_RESERVED.at(value.span).arg("name", name).arg("why", "copies"));
    }
    settings
}

/// The server takes both spellings, and so does the file: written in one, no setting is there twice.
fn written(name: &str) -> String {
    name.to_ascii_lowercase().replace('-', "_")
}

fn setting(name: &str, value: &At<String>, keys: &[(&str, &str)], found: &mut Findings) -> (String, String) {
    let written = written(name);
    let text = value.value.trim();
    let named = !written.is_empty() && written.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_');
    // A comment, a quote or another line would end the value before its end.
    if !named || text.contains(|c: char| c.is_control() || "#\"'\\".contains(c)) {
        found.add(codes::BAD_SETTING.at(value.span).arg("name", name));
    } else if let Some(why) = reserved(meant(&written)) {
        found.add(codes::SETTING_RESERVED.at(value.span).arg("name", name).arg("why", why));
    } else if let Some((_, key)) = keys.iter().find(|(setting, _)| *setting == meant(&written)) {
        found.add(codes::SETTING_HAS_KEY.at(value.span).arg("name", name).arg("key", key));
    }
    (written, text.to_owned())
}

/// The setting's name without what may stand in front of it.
fn meant(name: &str) -> &str {
    PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix)).map_or(name, meant)
}

/// Why a setting is not the operator's, as a word that the texts know.
fn reserved(name: &str) -> Option<&'static str> {
    if DURABLE.contains(&name) {
        Some("durable")
    } else if COPIES.contains(&name) || COPIES_ALL.iter().any(|prefix| name.starts_with(prefix)) {
        Some("copies")
    } else {
        REACHED.contains(&name).then_some("reached")
    }
}
