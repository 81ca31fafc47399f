//! The dashboard's sections on disks, certificates and backups.

use components::MOUNT;
use messages::Texts;
use wire::ProbeKind;
use wire::disk::LOW_SPACE_PERCENT;

use super::layout::{Layout, height_of_bars, height_of_tiles};
use super::overview::component_name;
use super::panel::{Panel, mappings, thresholds};
use super::query::Queries;
use crate::Tone;

const DAY_S: f64 = 86_400.0;

/// The title and the metric of each kind of certificate.
const CERTIFICATES: [(&str, &str); 4] = [
    ("dashboard-certificate-cluster", "quorate_certificate_seconds_left"),
    ("dashboard-certificate-gateway", "quorate_gateway_certificate_seconds"),
    ("dashboard-certificate-console", "quorate_console_certificate_seconds"),
    ("dashboard-certificate-kubernetes", "quorate_kubernetes_certificate_seconds_left"),
];

pub(super) fn disks(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let mut disks = queries.probed_hosts(|kind| matches!(kind, ProbeKind::Disk { .. }));
    // The probe of an external NFS mount also measures its free space.
    if queries.cluster.external_export().is_some() && !queries.members(MOUNT).is_empty() {
        disks.insert(MOUNT.to_owned(), queries.members(MOUNT).to_vec());
    }
    if disks.is_empty() {
        return;
    }
    let steps = [(1.0, Tone::Warning), (LOW_SPACE_PERCENT as f64, Tone::Good)];
    let mut current =
        Panel::bars("dashboard-disk-free", texts).with("thresholds", thresholds(Tone::Bad, &steps)).with("decimals", 0);
    let mut history = Panel::graph("dashboard-disk-history", "bytes", None, texts);
    for (component, hosts) in &disks {
        let [free, size] = ["free", "size"]
            .map(|name| format!("min by (host) (quorate_disk_{name}_bytes{{component=\"{component}\"}})"));
        let legend = format!("{{{{host}}}}: {}", component_name(component, texts));
        current = current.query(queries.or_missing(&format!("100 * {free} / {size}"), hosts), &legend);
        history = history.query(free, legend);
    }
    let heals = queries.cluster.glusterfs().map(|_| {
        Panel::graph("dashboard-heals", "short", None, texts)
            .query("max by (host) (quorate_storage_unhealed_files)", "{{host}}")
    });
    layout.section(texts.plain("dashboard-section-disks"));
    layout.line(height_of_bars(disks.values().map(Vec::len).sum()).max(8), [current, history].into_iter().chain(heals));
}

pub(super) fn certificates(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let probed = queries.probed_hosts(|kind| matches!(kind, ProbeKind::Certificates { .. } | ProbeKind::Expiry { .. }));
    let panel = |(id, metric): (&str, &str)| {
        let owner = components::all().iter().find(|c| c.descriptor().metrics.iter().any(|m| m.name == metric))?;
        let hosts = probed.get(owner.id())?;
        let steps = [(1.0, Tone::Warning), (queries.alert_threshold(metric)? / DAY_S, Tone::Good)];
        let panel = Panel::tiles(id, "value_and_name", texts)
            .with("unit", format!("suffix: {}", texts.plain("dashboard-days")))
            .with("decimals", 0)
            .with("thresholds", thresholds(Tone::Bad, &steps))
            .with("mappings", mappings(&[(0, Tone::Bad, texts.plain("dashboard-expired"))], texts));
        Some(panel.query(queries.or_missing(&format!("min by (host) ({metric}) / {DAY_S}"), hosts), "{{host}}"))
    };
    let panels: Vec<_> = CERTIFICATES.into_iter().filter_map(panel).collect();
    layout.section(texts.plain("dashboard-section-certificates"));
    layout.line(height_of_tiles(queries.cluster.hosts.len() * panels.len()), panels);
}

pub(super) fn backups(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let backups = queries.probed_hosts(|kind| {
        matches!(kind, ProbeKind::Backup { .. } | ProbeKind::FilesBackup { .. } | ProbeKind::Snapshots { .. })
    });
    let states = [
        (0, Tone::Bad, texts.plain("dashboard-backup-failing")),
        (1, Tone::Warning, texts.plain("dashboard-backup-warning")),
        (2, Tone::Good, texts.plain("dashboard-backup-current")),
    ];
    let mut panels = Vec::new();
    for (component, hosts) in &backups {
        let [passes, warns] =
            ["ok", "warning"].map(|name| format!("min by (host) (quorate_probe_{name}{{component=\"{component}\"}})"));
        let state = format!("{passes} == 0 or {warns} or 2 * {passes}");
        let panel = Panel::tiles("dashboard-backups", "value_and_name", texts).titled(component_name(component, texts));
        panels.push(
            panel.with("mappings", mappings(&states, texts)).query(queries.or_missing(&state, hosts), "{{host}}"),
        );
    }
    layout.section(texts.plain("dashboard-backups"));
    layout.line(height_of_tiles(backups.values().map(Vec::len).sum()), panels);
}
