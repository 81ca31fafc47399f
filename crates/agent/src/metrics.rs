//! Renders the cached health check results as Prometheus metrics.

use std::collections::BTreeMap;
use std::fmt::{Display, Write};

use components::Gauge;
use components::agent_config::Metric;
use wire::database::pause;
use wire::maintenance::MaintenanceEntry;
use wire::{AWAITED, ProbeReport, reading};

use crate::board::{Board, ProbeRound};

/// The age at which a result is stale, in milliseconds. It is several times the duration of the slowest probe round.
pub const STALE_MS: u64 = 10_000;

/// A host in maintenance suppresses alerts for at most this long, in case the operator forgets to end it.
const MAINTENANCE_LIMIT_MS: i64 = 24 * 3600 * 1000;

pub fn render(board: &Board) -> String {
    let all = board.all_results();
    let fresh: Vec<&ProbeRound> =
        all.iter().filter(|(_, verdict, _)| verdict.age_ms <= STALE_MS).map(|(_, _, round)| round).collect();
    let reports: Vec<&ProbeReport> = fresh.iter().flat_map(|round| &round.reports).collect();
    let mut text = String::new();
    write_header(&mut text, "quorate_agent_info", "Host name, version and build ID of the agent.", "gauge");
    let labels = [("host", board.host()), ("version", env!("CARGO_PKG_VERSION")), ("build", board.build_id)];
    write_sample(&mut text, "quorate_agent_info", &labels, 1);
    write_header(&mut text, "quorate_verdict", "Whether this host passes the health check, by verdict.", "gauge");
    for (name, verdict, _) in &all {
        write_sample(&mut text, "quorate_verdict", &[("name", name)], u64::from(verdict.ok));
    }
    write_header(&mut text, "quorate_verdict_age_milliseconds", "Age of the latest health check, by verdict.", "gauge");
    for (name, verdict, _) in &all {
        write_sample(&mut text, "quorate_verdict_age_milliseconds", &[("name", name)], verdict.age_ms);
    }
    let not_installed =
        all.iter().flat_map(|(_, _, round)| &round.reports).filter(|r| r.readings.contains_key(AWAITED));
    for (index, report) in not_installed.enumerate() {
        if index == 0 {
            write_header(
                &mut text,
                "quorate_probe_awaited",
                "An externally installed service has never passed its probe on this host.",
                "gauge",
            );
        }
        write_sample(
            &mut text,
            "quorate_probe_awaited",
            &[("component", &report.component), ("name", &report.name)],
            1,
        );
    }
    for (metric, help) in
        [("quorate_probe_ok", "Whether the probe succeeded."), ("quorate_probe_milliseconds", "How long a probe took.")]
    {
        write_header(&mut text, metric, help, "gauge");
        for (_, verdict, round) in &all {
            // A probe that could not resolve its name has not tested the endpoint.
            let was_tested =
                |r: &&wire::ProbeReport| r.note.as_ref().is_none_or(|note| note.code != wire::balancer::UNRESOLVED);
            for report in round.reports.iter().filter(was_tested) {
                // A stale result must not look healthy.
                let is_healthy = report.ok && verdict.age_ms <= STALE_MS;
                let value = if metric == "quorate_probe_ok" { u64::from(is_healthy) } else { report.took_ms };
                write_sample(&mut text, metric, &[("component", &report.component), ("name", &report.name)], value);
            }
        }
        // A successful scrape proves that the agent responds.
        if metric == "quorate_probe_ok" {
            write_sample(&mut text, metric, &[("component", "agent"), ("name", "answers")], 1);
        }
    }
    let suppresses_alerts =
        |m: &MaintenanceEntry| m.quiet && host_system::clock::now_ms() - m.since_ms < MAINTENANCE_LIMIT_MS;
    for (index, host) in board.maintenance().hosts.into_iter().filter(suppresses_alerts).map(|m| m.host).enumerate() {
        if index == 0 {
            write_header(
                &mut text,
                "quorate_maintenance",
                "Hosts in maintenance, each reported for at most one day.",
                "gauge",
            );
        }
        write_sample(&mut text, "quorate_maintenance", &[("host", &host)], 1);
    }
    for &Gauge { name: metric, help, kind } in components::all().iter().flat_map(|c| c.descriptor().gauges) {
        let Some(value) = fresh.iter().find_map(|round| round.gauges.get(metric)) else { continue };
        write_header(&mut text, metric, help, kind);
        write_sample(&mut text, metric, &[], *value);
    }
    for (metric, help, value) in crate::resources::gauges() {
        write_header(&mut text, metric, help, "gauge");
        write_sample(&mut text, metric, &[], value);
    }
    write_warnings_and_singletons(&mut text, &reports);
    write_galera_group(&mut text, &reports);
    write_virtual_ips(&mut text, &reports);
    write_readings(&mut text, &reports, board.metrics());
    add_cluster_label(&text, board.cluster())
}

/// Appends the cluster's name as a label to every sample, so that clusters in one Prometheus are not confused. It is
/// applied to the whole text, so that no metric can lack it.
fn add_cluster_label(text: &str, cluster: &str) -> String {
    let mut labelled = String::with_capacity(text.len() * 2);
    for line in text.lines() {
        // Values are numbers: the last brace ends the labels.
        let (sample, value) = line.rsplit_once(' ').unwrap_or((line, ""));
        let _ = match (line.starts_with('#') || cluster.is_empty(), sample.strip_suffix('}')) {
            (true, _) => writeln!(labelled, "{line}"),
            (false, Some(labels)) => writeln!(labelled, "{labels},cluster=\"{}\"}} {value}", escape(cluster)),
            (false, None) => writeln!(labelled, "{sample}{{cluster=\"{}\"}} {value}", escape(cluster)),
        };
    }
    labelled
}

/// The name, help text and reading key of each metric that any component's probes can supply.
const COMMON_METRICS: [(&str, &str, &str); 7] = [
    (pause::METRIC, "Whether automatic database failover is paused.", pause::PAUSED),
    ("quorate_disk_size_bytes", "Size of the filesystem on which a component keeps its data.", "diskSize"),
    ("quorate_disk_free_bytes", "Free space on the filesystem that holds a component's data.", "diskFree"),
    ("quorate_disk_inodes", "Inodes of the filesystem that holds a component's data.", "inodes"),
    ("quorate_disk_free_inodes", "Free inodes on the filesystem that holds a component's data.", "inodesFree"),
    ("quorate_database_connections", "Connections in use on the local database.", "connections"),
    ("quorate_database_connections_limit", "Connection limit of the local database.", "connectionsLimit"),
];

/// Exports the probes' readings: the common metrics, and those that components declare.
fn write_readings(text: &mut String, reports: &[&ProbeReport], component_metrics: &[Metric]) {
    let common = COMMON_METRICS.iter().map(|(metric, help, reading)| (None, *metric, *help, *reading));
    let component_metrics =
        component_metrics.iter().map(|m| (Some(&m.component), m.name.as_str(), m.help.as_str(), m.reading.as_str()));
    for (component, metric, help, reading) in common.chain(component_metrics) {
        let read = |r: &&ProbeReport| {
            component.is_none_or(|c| *c == r.component).then_some(())?;
            Some((r.component.clone(), r.number::<u64>(reading)?))
        };
        // A series must be unique, and a gateway has one reading for each certificate.
        let mut lowest = BTreeMap::<String, u64>::new();
        for (component, value) in reports.iter().filter_map(read) {
            lowest.entry(component).and_modify(|known| *known = value.min(*known)).or_insert(value);
        }
        for (index, (component, value)) in lowest.into_iter().enumerate() {
            if index == 0 {
                write_header(text, metric, help, "gauge");
            }
            write_sample(text, metric, &[("component", &component)], value);
        }
    }
}

/// Exports the warnings of passing probes, the stopped services, and whether each singleton has a running instance.
fn write_warnings_and_singletons(text: &mut String, reports: &[&ProbeReport]) {
    let passed = reports.iter().filter(|r| r.ok && r.component != "endpoint");
    let metric = "quorate_probe_warning";
    write_header(text, metric, "A probe passes, but reports a problem that degrades the cluster.", "gauge");
    for (report, note) in passed.clone().filter_map(|r| Some((r, r.note.as_ref()?))) {
        write_sample(
            text,
            metric,
            &[("component", &report.component), ("name", &report.name), ("code", &note.code)],
            1,
        );
    }
    let metric = "quorate_service_stopped";
    write_header(text, metric, "An operator has stopped this host's instance of a service.", "gauge");
    let is_stopped = |r: &&&ProbeReport| r.note.as_ref().is_some_and(|note| note.code == wire::code::SERVICE_STOPPED);
    for report in reports.iter().filter(is_stopped) {
        write_sample(text, metric, &[("component", &report.component)], 1);
    }
    let metric = "quorate_service_active";
    write_header(text, metric, "Whether this host sees a running instance of a single-instance service.", "gauge");
    for report in passed.filter(|r| components::is_part(&r.component, components::SERVICE)) {
        if let Some(holder) = report.readings.get(wire::LEADS).or_else(|| report.readings.get(wire::singleton::STANDBY))
        {
            write_sample(text, metric, &[("component", &report.component)], u64::from(!holder.is_empty()));
        }
    }
}

/// Exports the Galera cluster's UUID as a label, so that a query can detect two UUIDs in one cluster.
fn write_galera_group(text: &mut String, reports: &[&ProbeReport]) {
    let uuid = |report: &ProbeReport| report.readings.get(reading::GALERA_UUID).cloned();
    if let Some(uuid) = reports.iter().copied().find_map(uuid) {
        let metric = "quorate_galera_group";
        write_header(text, metric, "The Galera group that this member belongs to.", "gauge");
        write_sample(text, metric, &[("uuid", &uuid)], 1);
    }
}

/// Exports the held virtual IPs by address, because hosts disagree about an endpoint's address while it is changed.
fn write_virtual_ips(text: &mut String, reports: &[&ProbeReport]) {
    let reports = reports.iter().filter(|r| r.name.starts_with("holds-"));
    let held: BTreeMap<_, _> =
        reports.filter_map(|r| Some((r.readings.get(reading::ADDRESS)?, r.flag(reading::HOLDS)?))).collect();
    let metric = "quorate_vip_held";
    write_header(text, metric, "Whether this host holds the virtual IP.", "gauge");
    for (address, held) in held {
        write_sample(text, metric, &[("address", address)], u64::from(held));
    }
}

fn write_header(text: &mut String, metric: &str, help: &str, kind: &str) {
    let _ = writeln!(text, "# HELP {metric} {help}\n# TYPE {metric} {kind}");
}

fn write_sample(text: &mut String, metric: &str, labels: &[(&str, &str)], value: impl Display) {
    let labels: Vec<_> = labels.iter().map(|(name, value)| format!("{name}=\"{}\"", escape(value))).collect();
    let labels = if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
    let _ = writeln!(text, "{metric}{labels} {value}");
}

fn escape(value: &str) -> String {
    value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::clock;

    #[test]
    fn health_results_are_rendered_in_prometheus_format() {
        let board = Board::new("node1");
        let report = ProbeReport {
            component: "galera".into(),
            name: "mem\"ber".into(),
            ok: true,
            note: None,
            readings: [].into(),
            took_ms: 7,
        };
        let gauges = [("quorate_galera_cluster_size", 3)].into();
        board.publish("database", ProbeRound { ok: true, reports: vec![report], gauges, ..ProbeRound::default() });
        let text = render(&board);
        assert!(text.contains("\nquorate_verdict{name=\"database\"} 1\n"), "{text}");
        assert!(text.contains("\nquorate_probe_ok{component=\"galera\",name=\"mem\\\"ber\"} 1\n"));
        assert!(text.contains("\nquorate_probe_milliseconds{component=\"galera\",name=\"mem\\\"ber\"} 7\n"));
        assert!(text.contains("\nquorate_galera_cluster_size 3\n"));
        assert!(!text.contains("quorate_writer_epoch"));
    }

    #[test]
    fn disk_and_connection_capacity_is_exported() {
        let board = Board::new("node1");
        let report = |component: &str, readings: &[(&str, &str)]| ProbeReport {
            component: component.into(),
            name: "x".into(),
            ok: true,
            note: None,
            readings: readings.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect(),
            took_ms: 1,
        };
        let reports = vec![
            report("etcd", &[("diskFree", "7"), ("diskSize", "70")]),
            report("galera", &[("diskFree", "8"), ("diskSize", "80")]),
            report("galera", &[("connections", "499"), ("connectionsLimit", "500")]),
        ];
        board.publish("others", ProbeRound { ok: true, reports, ..ProbeRound::default() });
        let text = render(&board);
        for line in [
            "quorate_disk_free_bytes{component=\"etcd\"} 7",
            "quorate_disk_size_bytes{component=\"galera\"} 80",
            "quorate_database_connections{component=\"galera\"} 499",
            "quorate_database_connections_limit{component=\"galera\"} 500",
        ] {
            assert!(text.contains(&format!("\n{line}\n")), "{line}: {text}");
        }
        assert_eq!(text.matches("# TYPE quorate_disk_free_bytes").count(), 1);
    }

    #[test]
    fn a_declared_metric_uses_only_its_components_readings() {
        let metric = Metric {
            component: "cache".into(),
            name: "quorate_cache_entries".into(),
            help: "Number of cached entries.".into(),
            reading: "entries".into(),
        };
        let board = Board::new("node1").with_metrics(&[metric]);
        let report = |component: &str, entries: &str| ProbeReport {
            component: component.into(),
            name: "x".into(),
            ok: true,
            note: None,
            readings: [("entries".to_owned(), entries.to_owned())].into(),
            took_ms: 1,
        };
        let reports = vec![report("cache", "7"), report("other", "8")];
        board.publish("others", ProbeRound { ok: true, reports, ..ProbeRound::default() });
        let text = render(&board);
        assert!(text.contains("# HELP quorate_cache_entries Number of cached entries.\n"), "{text}");
        assert!(text.contains("\nquorate_cache_entries{component=\"cache\"} 7\n"), "{text}");
        assert_eq!(text.matches("quorate_cache_entries{").count(), 1);
    }

    #[test]
    fn held_virtual_ips_are_exported() {
        let report = |name: &str, address: &str, holds: &str| ProbeReport {
            component: "vip".into(),
            name: name.into(),
            ok: true,
            note: None,
            readings: [("address", address), ("holds", holds)].map(|(k, v)| (k.to_owned(), v.to_owned())).into(),
            took_ms: 1,
        };
        let reports = vec![
            report("holds-platform", "10.0.0.100", "yes"),
            report("holds-database", "10.0.0.101", "no"),
            report("here", "10.0.0.11", "yes"),
        ];
        let board = Board::new("node1");
        board.publish("others", ProbeRound { reports, ..ProbeRound::default() });
        let text = render(&board);
        assert_eq!(
            text.lines().filter(|line| line.starts_with("quorate_vip_held")).collect::<Vec<_>>(),
            ["quorate_vip_held{address=\"10.0.0.100\"} 1", "quorate_vip_held{address=\"10.0.0.101\"} 0"]
        );
    }

    #[test]
    fn every_sample_has_a_cluster_label() {
        let board = Board::new("node1").with_cluster("demo");
        let gauges = [("quorate_galera_cluster_size", 3)].into();
        board.publish("database", ProbeRound { ok: true, gauges, ..ProbeRound::default() });
        let text = render(&board);
        let (comments, samples): (Vec<_>, Vec<_>) = text.lines().partition(|l| l.starts_with('#'));
        assert!(!comments.is_empty() && samples.len() > 4, "{text}");
        assert!(samples.iter().all(|l| l.contains("cluster=\"demo\"} ")), "{text}");
        assert!(samples.contains(&"quorate_galera_cluster_size{cluster=\"demo\"} 3"), "{text}");
        assert!(samples.contains(&"quorate_verdict{name=\"database\",cluster=\"demo\"} 1"), "{text}");
    }

    #[test]
    fn stale_results_are_not_exported_as_healthy() {
        let board = Board::new("node1");
        let report = ProbeReport {
            component: "galera".into(),
            name: "member".into(),
            ok: true,
            note: None,
            readings: [("uuid".to_owned(), "u".to_owned())].into(),
            took_ms: 7,
        };
        let round = ProbeRound {
            reports: vec![report],
            gauges: [("quorate_galera_primary", 1)].into(),
            ..ProbeRound::default()
        };
        board.publish("database", round.clone());
        let ok = "quorate_probe_ok{component=\"galera\",name=\"member\"}";
        let group = "quorate_galera_group{uuid=\"u\"} 1";
        let text = render(&board);
        assert!(text.contains(&format!("{ok} 1\n")) && text.contains(group), "{text}");
        board.publish_at("database", round, clock::now().saturating_sub(Duration::from_secs(11)));
        let text = render(&board);
        assert!(text.contains(&format!("{ok} 0\n")), "{text}");
        assert!(!text.contains(group) && !text.contains("quorate_galera_primary"), "{text}");
    }
}
