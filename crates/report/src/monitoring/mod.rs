//! Configuration for Prometheus and Alertmanager, and a Grafana dashboard for one cluster.
//!
//! The dashboard depends on the job name and the `host` label of the scrape configuration. It uses Prometheus' own `up`
//! series to show hosts that export nothing, which would otherwise disappear from a panel.

mod alertmanager;
mod database;
mod layout;
mod overview;
mod panel;
mod query;
mod resources;
mod scrape;
mod tolerance;

use messages::Texts;
use model::Cluster;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

pub use self::alertmanager::alertmanager;
pub use self::scrape::prometheus;

use self::layout::Layout;
use self::query::Queries;

/// Grafana rejects longer dashboard uids.
const UID_LENGTH: usize = 40;

/// The dashboard in Grafana's JSON model. It has no `__inputs`, because file provisioning does not resolve them.
pub fn grafana(cluster: &Cluster, texts: &Texts) -> Value {
    let queries = Queries::new(cluster);
    let mut layout = Layout::new(&cluster.name);
    let sections = [
        overview::tolerance,
        overview::hosts,
        overview::virtual_ips,
        database::section,
        resources::disks,
        resources::certificates,
        resources::backups,
        overview::alerts,
    ];
    for section in sections {
        section(&mut layout, &queries, texts);
    }
    json!({
        "uid": uid(&cluster.name),
        "title": format!("Quorate / {}", cluster.name),
        "description": texts.plain("dashboard-description"),
        "tags": ["quorate"],
        "schemaVersion": 39,
        "editable": true,
        "graphTooltip": 1,
        "refresh": "10s",
        "time": { "from": "now-3h", "to": "now" },
        "timezone": "browser",
        "templating": { "list": [{
            "type": "datasource", "name": panel::DATA_SOURCE, "query": "prometheus", "refresh": 1,
            "label": texts.plain("dashboard-data-source"),
        }] },
        "panels": layout.into_panels(),
    })
}

/// Depends only on the cluster's name, so that a new export replaces the previous one and links keep working.
fn uid(cluster: &str) -> String {
    let uid = format!("quorate-{cluster}");
    if uid.len() <= UID_LENGTH {
        return uid;
    }
    let hash: String = Sha256::digest(cluster).iter().take(4).map(|byte| format!("{byte:02x}")).collect();
    uid.chars().take(UID_LENGTH - hash.len()).chain(hash.chars()).collect()
}
