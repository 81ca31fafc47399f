//! The hosts that take backups, and the server settings that backups need.

use crate::common;

use components::HostFacts;
use model::{Cluster, Preset};
use wire::Resource;

const S3_TARGET: &str =
    "{ s3: { endpoint: 'https://s3', bucket: db-backups, accessKeyFrom: { env: A }, secretKeyFrom: { env: B } } }";

fn cluster(to: &str) -> Cluster {
    let backup = format!("    galera: {{}}\n    backup: {{ to: {to}, schedule: every 6h, binlogEvery: 10 }}\n    #");
    model::parse(&model::preset(Preset::ThreeNode).replacen("    galera: {}", &backup, 1)).unwrap()
}

/// Every file that a component writes on a host, and the keys of its other resources.
fn files(cluster: &Cluster, component: &str, host: usize) -> String {
    let host = &cluster.hosts[host];
    let facts = common::facts(host);
    let describe = |resource: Resource| match resource {
        Resource::File { path, content, .. } => format!("{}\n{content}", path.display()),
        other => other.key(),
    };
    let desired = components::by_id(component).unwrap().desired(HostFacts { cluster, host, facts: &facts });
    desired.into_iter().map(describe).collect::<Vec<_>>().join("\n")
}

#[test]
fn all_members_back_up_to_s3_but_only_one_to_a_directory() {
    let backup_hosts = |to: &str| -> Vec<String> {
        let cluster = cluster(to);
        components::by_id("backup").unwrap().hosts(&cluster).iter().map(|h| h.name.to_string()).collect()
    };
    assert_eq!(backup_hosts(S3_TARGET), ["node1", "node2", "node3"]);
    assert_eq!(backup_hosts("{ directory: { path: /mnt/backup } }"), ["node3"]);
    assert_eq!(backup_hosts("{ directory: { path: /mnt/backup, host: node2 } }"), ["node2"]);
}

#[test]
fn hosts_get_the_backup_schedule_and_a_credentials_file() {
    let cluster = cluster(S3_TARGET);
    let files = files(&cluster, "backup", 0);
    for expected in [
        "\nOnCalendar=*-*-* 00/6:00:00 UTC\n",
        "\nOnCalendar=*-*-* *:00/10:00 UTC\n",
        "\nExecStart=/usr/local/lib/quorate/quorate backup take\n",
        "file:/etc/quorate/backup/credentials.json",
        "\"intervalS\": 21600",
        "unit:quorate-backup.timer",
        "unit:quorate-binlogs.timer",
    ] {
        assert!(files.contains(expected), "{expected} in {files}");
    }
}

#[test]
fn the_binary_log_timer_uses_the_configured_interval() {
    let timer = |minutes: u32| {
        let mut cluster = cluster(S3_TARGET);
        cluster.database.as_mut().unwrap().backup.as_mut().unwrap().binlog_every = minutes;
        let files = files(&cluster, "backup", 0);
        let timer = files.split("quorate-binlogs.timer\n").nth(1).unwrap().to_owned();
        timer.lines().filter(|l| l.starts_with("On")).take(2).collect::<Vec<_>>().join(" ")
    };
    assert_eq!([5, 120].map(timer), ["OnCalendar=*-*-* *:00/5:00 UTC", "OnCalendar=*-*-* 00/2:00:00 UTC"]);
    // systemd rejects 00/24, and 45 or 90 minutes do not divide an hour.
    for uneven in [7, 45, 90, 1440] {
        assert_eq!(timer(uneven), format!("OnActiveSec={uneven}min OnUnitActiveSec={uneven}min"));
    }
}

#[test]
fn systemd_sandboxing_does_not_hide_the_backup_directory() {
    let hidden = |path: &str| {
        let files = files(&cluster(&format!("{{ directory: {{ path: {path} }} }}")), "backup", 2);
        ["\nProtectHome=yes\n", "\nPrivateTmp=yes\n"].map(|line| files.contains(line))
    };
    assert_eq!(hidden("/mnt/backup"), [true, true]);
    assert_eq!(
        (hidden("/home/backup"), hidden("/root/x"), hidden("/homes")),
        ([false, true], [false, true], [true, true])
    );
    assert_eq!(hidden("/var/tmp/backup"), [true, false]);
}

#[test]
fn backups_enable_binary_logs_with_stable_gtid_domains() {
    let with_backups = cluster(S3_TARGET);
    let galera_files = |host| files(&with_backups, "galera", host);
    assert!(
        galera_files(0).contains("wsrep_gtid_domain_id = 100\ngtid_domain_id = 173539539\n"),
        "{}",
        galera_files(0)
    );
    assert!(galera_files(2).contains("wsrep_gtid_domain_id = 100\ngtid_domain_id = 173539541\n"));
    // A member keeps its ID when others join or leave.
    let (galera, host) = (components::by_id("galera").unwrap(), &with_backups.hosts[0]);
    let present = galera
        .queries(&with_backups, host)
        .into_iter()
        .find(|query| matches!(query, wire::FactQuery::File(_)))
        .unwrap();
    let text = wire::Fact::File(Some("wsrep_gtid_domain_id = 100\ngtid_domain_id = 102\n".to_owned()));
    let facts = wire::Facts { answers: [(present.key(), text)].into(), ..wire::Facts::default() };
    let desired = galera.desired(components::HostFacts { cluster: &with_backups, host, facts: &facts });
    assert!(format!("{desired:?}").contains("\\ngtid_domain_id = 102\\n"));
    assert!(!files(&common::cluster(Preset::ThreeNode), "galera", 0).contains("log_bin"));
}

/// Flushing the binary log makes commits durable. From MariaDB 11.4, a server without replicas never purges it by
/// default.
#[test]
fn servers_with_a_binary_log_flush_and_purge_it() {
    let with_backup = |kind: &str| {
        let backup = format!("    {kind}\n    backup: {{ to: {S3_TARGET}, schedule: every 6h }}\n    #");
        move |example: &str, before: &str| model::parse(&example.replacen(before, &backup, 1)).unwrap()
    };
    let replication = include_str!("../../../examples/replication.yaml");
    let clusters = [
        ("galera", with_backup("galera: {}")(model::preset(Preset::ThreeNode), "    galera: {}")),
        ("mariadb", with_backup("single: {}")(model::preset(Preset::Single), "    single: {}")),
        ("replication", model::parse(replication).unwrap()),
    ];
    for (component, cluster) in clusters {
        let files = files(&cluster, component, 0);
        for line in ["log_bin = mariadb-bin", "sync_binlog = 1", "loose_slave_connections_needed_for_purge = 0"] {
            assert!(files.lines().any(|l| l == line), "{component}: {line} in {files}");
        }
    }
}

#[test]
fn removing_all_database_settings_empties_the_settings_file() {
    const KEY: &str = "file:/etc/mysql/mariadb.conf.d/95-quorate-settings.cnf";
    let settings_file = |settings: &str, owned: &[&str]| {
        let text = model::preset(Preset::ThreeNode).replacen(
            "    galera: {}",
            &format!("    {settings}\n    galera: {{}}"),
            1,
        );
        let cluster = model::parse(&text).unwrap();
        let host = &cluster.hosts[0];
        let mut facts = common::facts(host);
        facts.owned.extend(owned.iter().map(|o| (*o).to_owned()));
        let desired =
            components::by_id("galera").unwrap().desired(HostFacts { cluster: &cluster, host, facts: &facts });
        desired.into_iter().find_map(|r| match r {
            Resource::ServerSettings { content, .. } => Some(content.split_once("[mariadbd]\n").unwrap().1.to_owned()),
            _ => None,
        })
    };
    assert_eq!(settings_file("settings: {}", &[]), None);
    assert_eq!(settings_file("settings: {}", &[KEY]).as_deref(), Some(""), "removed settings no longer apply");
    let written = settings_file("settings: { Slow-Query-Log: ON, long_query_time: 0.5, tmp_table_size: 64M }", &[]);
    assert_eq!(written.as_deref(), Some("long_query_time = 0.5\nslow_query_log = ON\ntmp_table_size = 64M\n"));
}

#[test]
fn backup_timers_are_probed_by_status_but_not_by_agents() {
    let cluster = cluster(S3_TARGET);
    let (backup, host) = (components::by_id("backup").unwrap(), &cluster.hosts[0]);
    let unit = |probe: wire::Probe| match probe.kind {
        wire::ProbeKind::Unit { unit } => Some(unit),
        _ => None,
    };
    let probed: Vec<_> = backup.monitoring().probes(&cluster, host).into_iter().filter_map(unit).collect();
    assert_eq!(probed, ["quorate-backup.timer", "quorate-binlogs.timer"]);
    let watched: Vec<_> =
        backup.monitoring().agent_probes(&cluster, host).into_iter().map(|(_, probe)| probe.name).collect();
    assert_eq!(watched, ["fresh"]);
}
