//! Server-level checks of the import source.

use wire::database::import::{TableId, Upstream};

use super::*;
use crate::check::missing_privileges;

const TABLE: &str = "CREATE TABLE `Orders` (`id` int PRIMARY KEY)";

fn with_variables(source_variables: &str, target_variables: &str) -> Plan {
    let (mut catalog, mut target) = (catalog("8.0.33", TABLE), target("11.8"));
    catalog.server.variables = variables(source_variables);
    target.variables.extend(variables(target_variables));
    plan(&catalog, &target, &Options::default())
}

#[test]
fn differing_server_settings_are_reported_with_a_fix() {
    let sql_mode = "sql_mode=ONLY_FULL_GROUP_BY,NO_ZERO_DATE;wait_timeout=9;max_allowed_packet=64";
    for (source, target, code, name, expected) in [
        (
            sql_mode,
            "wait_timeout=10;max_allowed_packet=16",
            "settings",
            "settings",
            "{ max_allowed_packet: 64, sql_mode: \"NO_ZERO_DATE,TIME_ROUND_FRACTIONAL\" }",
        ),
        ("utc_offsets=480 480;time_zone=SYSTEM", "utc_offsets=0 0", "time-zone", "zone", "Etc/GMT-8"),
        ("utc_offsets=60 120;time_zone=Europe/Berlin", "utc_offsets=60 60", "time-zone", "zone", "Europe/Berlin"),
        ("utc_offsets=-210 -150", "utc_offsets=0 0", "time-zone", "source", "UTC-03:30/UTC-02:30"),
        ("max_connections=2000", "max_connections=500", "connections", "source", "2000"),
        ("", "lower_case_table_names=1", "upper-case", "names", "shop.Orders"),
        ("log_bin=OFF;binlog_format=MIXED", "", "log-settings", "settings", "log_bin, binlog_format=ROW"),
        ("wsrep_on=ON;log_slave_updates=OFF", "", "log-settings", "settings", "log_slave_updates=ON"),
    ] {
        assert_eq!(argument(&with_variables(source, target), code, name), expected);
    }
    assert_eq!(codes(&with_variables("lower_case_table_names=1", ""), Severity::Warning), "case-sensitive");
}

#[test]
fn all_tables_are_deferred_if_the_binlog_cannot_be_followed() {
    let followed = with_variables("log_bin=ON;binlog_format=ROW;log_slave_updates=OFF", "").check;
    assert_eq!((followed.follows, followed.downtime_seconds, followed.findings), (true, Some(2), Vec::new()));
    let check = with_variables("binlog_transaction_compression=ON", "").check;
    assert_eq!((check.follows, check.downtime_seconds, check.deferred.len()), (false, Some(12), 1));

    let mut catalog = catalog("8.0.33", TABLE);
    catalog.server.grants = vec!["GRANT SELECT, RELOAD ON *.* TO a".into()];
    catalog.server.unlogged_schemas = vec!["shop".into()];
    catalog.server.upstreams = vec![Upstream { host: "peer".into(), server_id: "2".into(), is_receiving: true }];
    let limited = plan(&catalog, &target("11.8"), &Options::default());
    assert_eq!(codes(&limited, Severity::Warning), "cannot-stop-writes log-filter log-privileges replica");
    let sql = "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO 'importer'@'%';";
    assert_eq!(argument(&limited, "log-privileges", "sql"), sql);
    let once = plan(&catalog, &target("11.8"), &Options { once: true, ..Options::default() }).check;
    assert_eq!((once.follows, once.downtime_seconds, once.findings), (false, None, Vec::new()));
}

#[test]
fn short_binlog_retention_and_innodb_binlogs_cause_a_warning() {
    for (source, expected) in [
        ("binlog_expire_logs_seconds=2592000;expire_logs_days=0", ""),
        ("binlog_expire_logs_seconds=0;expire_logs_days=0;binlog_storage_engine=", ""),
        ("binlog_expire_logs_seconds=3600;expire_logs_days=0", "log-retention"),
        ("expire_logs_days=0.500000", "log-retention"),
        ("binlog_expire_logs_seconds=2592000;rds_log_retention_hours=0", "log-retention-rds"),
        ("rds_log_retention_hours=72", ""),
        ("binlog_storage_engine=InnoDB;expire_logs_days=0.5", "log-engine"),
    ] {
        let plan = with_variables(source, "");
        assert_eq!(codes(&plan, Severity::Warning), expected, "{source}");
        assert_eq!(plan.check.follows, expected != "log-engine", "{source}");
    }
}

#[test]
fn following_the_binlog_needs_a_lock_privilege_only_on_mysql() {
    for (version, grant, expected) in [
        ("8.0.33", "RELOAD ON *.*", true),
        ("8.0.33", "LOCK TABLES ON `shop`.*", true),
        ("8.0.33", "LOCK TABLES ON `blog`.*", false),
        ("10.11.6-MariaDB", "USAGE ON *.*", true),
    ] {
        let mut catalog = catalog(version, TABLE);
        catalog.server.grants = vec![
            "GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO a".into(),
            format!("GRANT {grant} TO a"),
        ];
        assert_eq!(plan(&catalog, &target("11.8"), &Options::default()).check.follows, expected, "{version} {grant}");
    }
}

#[test]
fn the_cluster_itself_and_unsupported_servers_are_refused() {
    let itself = "hostname=node1;port=3306;version=11.8.9-MariaDB";
    let member = "wsrep_on=ON;wsrep_cluster_address=gcomm://a,b";
    for (source, target, expected) in
        [(itself, itself, "same-cluster"), (member, member, "same-cluster"), (itself, "hostname=node1;port=3307", "")]
    {
        assert_eq!(codes(&with_variables(source, target), Severity::Error), expected);
    }
    for version in ["5.6.51", "26.1.0", "10.0.38-MariaDB", "8.0.11-TiDB-v7.5.0"] {
        assert_eq!(codes(&convert(version, TABLE, "11.8"), Severity::Error), "version");
    }
}

#[test]
fn unknown_reserved_existing_or_oversized_schemas_are_refused() {
    let select = |name: &str| Options { schemas: vec!["shop".into(), name.into()], ..Options::default() };
    let replace = Options { replace: true, ..Options::default() };
    let mut empty = target("11.8");
    empty.variables.extend(variables("log_bin=ON"));
    let occupied = TargetFacts { occupied_schemas: ["shop".to_owned()].into(), ..empty.clone() };
    let dependent_tables = vec![TableId { schema: "blog".into(), table: "posts".into() }];
    for (target, options, expected) in [
        (empty.clone(), select("Shop"), "unknown-schema"),
        (empty.clone(), select("quorate_import_1"), "reserved-schema"),
        (empty.clone(), select("__recycle_bin__"), "reserved-schema"),
        (occupied.clone(), Options::default(), "schema-exists"),
        (occupied.clone(), replace.clone(), ""),
        (TargetFacts { dependent_tables, ..occupied }, replace, "dependent-table"),
        (TargetFacts { free_bytes: Some(699 << 20), ..empty.clone() }, Options::default(), "disk-full"),
        (TargetFacts { free_bytes: Some(700 << 20), ..empty.clone() }, Options::default(), ""),
    ] {
        assert_eq!(codes(&plan(&catalog("8.0.33", TABLE), &target, &options), Severity::Error), expected);
    }
    assert_eq!(codes(&plan(&Catalog::default(), &empty, &Options::default()), Severity::Error), "no-schemas");
}

#[test]
fn missing_read_privileges_are_reported_as_grant_statements() {
    let reading = "GRANT SELECT, SHOW VIEW, EVENT, TRIGGER ON *.* TO a";
    let cases: [(&str, &[&str], &[&str]); 5] = [
        ("8.0.33", &[reading], &[]),
        ("5.7.20", &["GRANT SELECT ON *.* TO a"], &["SHOW VIEW, TRIGGER, EVENT ON `shop`.*"]),
        ("8.0.33", &[reading, "REVOKE SELECT ON `hidden`.* FROM a"], &["SELECT ON `hidden`.*"]),
        ("8.0.33", &["GRANT ALL PRIVILEGES ON `shop`.* TO a"], &["SHOW DATABASES ON *.*", "SHOW_ROUTINE ON *.*"]),
        ("10.11.6-MariaDB", &["GRANT ALL PRIVILEGES ON `s%`.* TO a"], &["SHOW DATABASES ON *.*", "SELECT ON mysql.*"]),
    ];
    for (version, grants, expected) in cases {
        let server =
            SourceServer { grants: grants.iter().map(|&it| it.into()).collect(), ..catalog(version, "").server };
        let missing =
            missing_privileges(&server, &["shop".into()], &Options { skip_accounts: true, ..Options::default() });
        assert_eq!(missing, expected.iter().map(|it| format!("GRANT {it} TO 'importer'@'%';")).collect::<Vec<_>>());
    }
}
