//! The dashboard's section on the database.

use messages::Texts;
use model::{DatabaseMode, HostName};

use super::layout::Layout;
use super::overview::holder_tile;
use super::panel::{Panel, State, mappings};
use super::query::Queries;
use crate::Tone;

const CONNECTIONS_METRIC: &str = "quorate_database_connections";
const FLOW_CONTROL_METRIC: &str = "quorate_galera_flow_control_paused_nanoseconds_total";

pub(super) fn section(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let cluster = queries.cluster;
    let hosts: Vec<HostName> = cluster.database_members().iter().map(|host| host.name.clone()).collect();
    let graph = |id, unit, metric: &str, expression: &str| {
        Panel::graph(id, unit, queries.alert_threshold(metric), texts)
            .query(format!("max by (host) ({expression})"), "{{host}}")
    };
    let gauge = |id, unit, metric: &str| graph(id, unit, metric, metric);
    let members = |expression: &str, states: &[State]| {
        Panel::tiles("dashboard-database-members", "value_and_name", texts)
            .with("mappings", mappings(states, texts))
            .query(queries.or_missing(&format!("max by (host) ({expression})"), &hosts), "{{host}}")
    };
    let state = |value, tone, name: &str| (value, tone, texts.plain(&format!("dashboard-member-{name}")));
    let is_writer = format!("quorate_verdict{{name=\"{}\"}} == 1", model::DATABASE);
    let (mut tiles, mut graphs) = (Vec::new(), Vec::new());
    match cluster.database.as_ref().map(|database| &database.mode) {
        None | Some(DatabaseMode::External { .. }) => return,
        Some(DatabaseMode::Single) => tiles.push(holder_tile("dashboard-writer", &is_writer, texts)),
        Some(DatabaseMode::Galera(_)) => {
            tiles.push(holder_tile("dashboard-writer", &is_writer, texts));
            let states = [
                state(0, Tone::Bad, "not-primary"),
                state(1, Tone::Warning, "joining"),
                state(2, Tone::Warning, "donor"),
                state(3, Tone::Warning, "joined"),
                state(4, Tone::Good, "synced"),
            ];
            tiles.push(members("quorate_galera_local_state * quorate_galera_primary", &states));
            graphs.extend([
                gauge("dashboard-heartbeat", "ms", "quorate_canary_age_milliseconds"),
                graph(
                    "dashboard-flow-control",
                    "percentunit",
                    FLOW_CONTROL_METRIC,
                    &format!("rate({FLOW_CONTROL_METRIC}[5m]) / 1e9"),
                ),
                gauge("dashboard-receive-queue", "short", "quorate_galera_receive_queue"),
            ]);
        }
        Some(DatabaseMode::Replication(_)) => {
            tiles.push(holder_tile("dashboard-writer", "quorate_replication_primary == 1", texts));
            let states = [
                state(0, Tone::Bad, "not-following"),
                state(1, Tone::Good, "replica"),
                state(2, Tone::Good, "primary"),
            ];
            tiles.push(members("2 * quorate_replication_primary > 0 or quorate_replication_following", &states));
            graphs.push(gauge("dashboard-lag", "ms", "quorate_replication_lag_milliseconds"));
        }
    }
    let used = format!("100 * {CONNECTIONS_METRIC} / {CONNECTIONS_METRIC}_limit");
    graphs.push(graph("dashboard-connections", "percent", CONNECTIONS_METRIC, &used));
    layout.section(texts.plain("dashboard-section-database"));
    layout.line(4, tiles);
    layout.line(8, graphs);
}
