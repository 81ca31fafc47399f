//! The dashboard's sections on failure tolerance, hosts, components, virtual IPs and alerts.

use components::REDUCED_GROUP_CODE;
use messages::Texts;
use serde_json::Value;
use survival::alerts::{Alert, Level};

use super::layout::{Layout, height_of_bars, height_of_tiles};
use super::panel::{Panel, mappings, thresholds};
use super::query::{Queries, count};
use super::tolerance::{DOWN, MAX_TOLERANCE, tolerances};
use crate::{Tone, phrases};

pub(super) fn tolerance(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let mut tiles = Vec::new();
    let mut history = Panel::timeline("dashboard-tolerance-history", texts);
    for row in tolerances(queries) {
        let name = texts.subject(&row.subject.id());
        let tile = Panel::tiles("dashboard-tolerance", "value", texts).titled(name.clone());
        let Some(expression) = row.expression else {
            tiles.push(tile);
            continue;
        };
        let states = tolerance_states(row.full, texts);
        tiles.push(tile.with("mappings", states.clone()).query(&expression, &name));
        history = history.query(expression, name).with_override("mappings", states);
    }
    let height = height_of_bars(tiles.len());
    layout.section(texts.plain("dashboard-tolerance"));
    layout.line(4, tiles);
    layout.line(height, [history]);
}

fn tolerance_states(full: Option<usize>, texts: &Texts) -> Value {
    let mut states = vec![(DOWN, Tone::Bad, texts.plain("state-lost"))];
    for remaining in 0..=full.unwrap_or(MAX_TOLERANCE) {
        let (tone, text) = match full {
            None => (Tone::Plain, texts.plain("margin-external")),
            Some(0) => (Tone::Plain, texts.plain("dashboard-no-redundancy")),
            Some(full) if remaining == full => (Tone::Good, remaining.to_string()),
            Some(full) => {
                (Tone::Warning, texts.get("margin-of", &[("now", remaining.to_string()), ("full", full.to_string())]))
            }
        };
        states.push((remaining as i64, tone, text));
    }
    mappings(&states, texts)
}

pub(super) fn hosts(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let up = queries.up();
    // A missing Galera member or an unreachable endpoint is not the fault of the host that reports it.
    let failures = format!(
        "quorate_probe_ok{{component!=\"endpoint\"}} == 0 or quorate_probe_warning{{code!=\"{REDUCED_GROUP_CODE}\"}}"
    );
    // The first operand of `or` that has the host determines its state.
    let state = format!(
        "{up} == 0 or 2 * group by (host) (quorate_maintenance) or group by (host) ({failures}) \
         or 3 * group by (host) (quorate_agent_info) or 0 * {up}"
    );
    let states = [
        (0, Tone::Bad, texts.plain("state-unreachable")),
        (1, Tone::Warning, texts.plain("state-degraded")),
        (2, Tone::Plain, texts.plain("state-maintenance")),
        (3, Tone::Good, texts.plain("state-healthy")),
    ];
    let hosts = Panel::tiles("dashboard-hosts", "value_and_name", texts).with("mappings", mappings(&states, texts));
    layout.section(texts.plain("dashboard-section-hosts"));
    layout.line(height_of_tiles(queries.cluster.hosts.len()), [hosts.query(state, "{{host}}")]);

    let mut members = Panel::tiles("dashboard-members", "value_and_name", texts).with("decimals", 0);
    let components: Vec<&[Alert]> = queries.member_alerts.chunk_by(|a, b| a.component == b.component).collect();
    for alerts in &components {
        let Some(Alert { component, hosts, total, .. }) = alerts.first() else { continue };
        let needed = alerts.iter().find(|alert| alert.level == Level::Lost).map_or(0, |alert| alert.below);
        let mut steps = vec![(*total as f64, Tone::Good)];
        if needed < *total {
            steps.insert(0, (needed as f64, Tone::Warning));
        }
        let working = queries.while_scraped(&count(&queries.working(component, hosts)));
        members = members
            .query(working, component_name(component, texts))
            .with_override("unit", format!("suffix:/{total}"))
            .with_override("thresholds", thresholds(Tone::Bad, &steps));
    }
    layout.line(height_of_tiles(components.len()), [members]);
}

pub(super) fn component_name(id: &str, texts: &Texts) -> String {
    if id.contains('/') { texts.subject(id) } else { phrases::component(texts, id) }
}

pub(super) fn virtual_ips(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let mut tiles = Vec::new();
    let mut history = Panel::timeline("dashboard-vip-history", texts)
        .with("mappings", mappings(&[(1, Tone::Good, texts.plain("dashboard-vip-held"))], texts));
    for (endpoint, vip) in queries.cluster.vips() {
        let holds = format!("quorate_vip_held{{address=\"{}\"}} == 1", vip.address);
        tiles.push(holder_tile("dashboard-vip", &holds, texts).titled(format!("{} ({})", endpoint.name, vip.address)));
        history = history.query(format!("group by (host) ({holds})"), format!("{}: {{{{host}}}}", endpoint.name));
    }
    if !tiles.is_empty() {
        let height = height_of_bars(2 * tiles.len());
        layout.section(texts.plain("dashboard-vip"));
        layout.line(4, tiles);
        layout.line(height, [history]);
    }
}

/// A tile with the hosts for which a condition holds. There should be exactly one; the value is their number.
pub(super) fn holder_tile(id: &str, condition: &str, texts: &Texts) -> Panel {
    let none = format!("{} {}", Tone::Bad.symbol(), texts.plain("dashboard-no-host"));
    let expression = format!(
        "group by (host) ({condition}) * scalar(count({condition})) \
         or on () label_replace(vector(0), \"host\", \"{none}\", \"\", \"\")"
    );
    Panel::tiles(id, "name", texts)
        .with("thresholds", thresholds(Tone::Bad, &[(1.0, Tone::Good), (2.0, Tone::Bad)]))
        .query(expression, "{{host}}")
}

pub(super) fn alerts(layout: &mut Layout<'_>, queries: &Queries<'_>, texts: &Texts) {
    let firing = format!("ALERTS{{alertstate=\"firing\",cluster=\"{}\"}}", queries.cluster.name);
    let table = |id, labels: &[&str], expression: &str| {
        Panel::table(id, labels, texts).query(format!("group by ({}) ({expression})", labels.join(", ")), "")
    };
    let failing = "quorate_probe_ok == 0 or quorate_probe_warning";
    let panels = [
        table("dashboard-alerts", &["alertname", "severity", "host"], &firing),
        table("dashboard-probes", &["host", "component", "name", "code"], failing),
    ];
    layout.section(texts.plain("dashboard-section-alerts"));
    layout.line(8, panels);
}
