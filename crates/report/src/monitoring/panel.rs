//! Grafana's panel types, thresholds and value mappings.

use messages::Texts;
use serde_json::{Map, Value, json};
use survival::alerts::restrict_to_cluster;

use super::query::MISSING;
use crate::Tone;

/// The name of the dashboard variable that selects the Prometheus data source.
pub(super) const DATA_SOURCE: &str = "datasource";

/// A value, with the tone and text that represent it.
pub(super) type State = (i64, Tone, String);

pub(super) struct Panel {
    kind: &'static str,
    title: String,
    description: String,
    /// Expression and legend.
    queries: Vec<(String, String)>,
    options: Value,
    defaults: Value,
    overrides: Vec<Value>,
    transformations: Vec<Value>,
}

impl Panel {
    /// The title is the message `id`, and the description is the message `ID.about`.
    fn new(kind: &'static str, id: &str, texts: &Texts, options: Value) -> Self {
        Self {
            kind,
            title: texts.plain(id),
            description: texts.plain(&format!("{id}.about")),
            queries: Vec::new(),
            options,
            // Grafana's default thresholds would show a missing value in green.
            defaults: json!({
                "color": { "mode": "thresholds" },
                "thresholds": thresholds(Tone::Plain, &[]),
                "mappings": mappings(&[], texts),
                "noValue": texts.plain("dashboard-no-data"),
            }),
            overrides: Vec::new(),
            transformations: Vec::new(),
        }
    }

    /// One tile for each series. `text` is Grafana's text mode: `value`, `name` or `value_and_name`.
    pub fn tiles(id: &str, text: &str, texts: &Texts) -> Self {
        let options = json!({
            "reduceOptions": { "calcs": ["last"], "values": false }, "orientation": "auto", "textMode": text,
            "colorMode": "background", "graphMode": "none", "justifyMode": "center",
        });
        Self::new("stat", id, texts, options)
    }

    /// One bar for each series, from 0 to 100 %.
    pub fn bars(id: &str, texts: &Texts) -> Self {
        let options = json!({
            "reduceOptions": { "calcs": ["last"], "values": false }, "orientation": "horizontal",
            "displayMode": "basic", "showUnfilled": true, "namePlacement": "left", "minVizHeight": 16,
        });
        Self::new("bargauge", id, texts, options).with("unit", "percent").with("min", 0).with("max", 100)
    }

    /// Values over time, with a dashed line where an alert fires. Missing samples leave a gap.
    pub fn graph(id: &str, unit: &str, limit: Option<f64>, texts: &Texts) -> Self {
        let options = json!({
            "legend": { "showLegend": true, "displayMode": "list", "placement": "bottom", "calcs": [] },
            "tooltip": { "mode": "multi", "sort": "desc" },
        });
        let steps: Vec<_> = limit.map(|limit| (limit, Tone::Warning)).into_iter().collect();
        Self::new("timeseries", id, texts, options)
            .with("color", json!({ "mode": "palette-classic" }))
            .with("custom", json!({ "spanNulls": false, "fillOpacity": 8, "thresholdsStyle": { "mode": "dashed" } }))
            .with("thresholds", thresholds(Tone::Plain, &steps))
            .with("unit", unit)
            .with("min", 0)
    }

    /// States over time.
    pub fn timeline(id: &str, texts: &Texts) -> Self {
        let options = json!({
            "mergeValues": true, "showValue": "auto", "alignValue": "center", "rowHeight": 0.8,
            "legend": { "showLegend": false, "displayMode": "list", "placement": "bottom", "calcs": [] },
            "tooltip": { "mode": "single", "sort": "none" },
        });
        // With colours from thresholds, Grafana would label the states with numeric ranges instead of the mappings.
        Self::new("state-timeline", id, texts, options)
            .with("color", json!({ "mode": "fixed", "fixedColor": colour(Tone::Plain) }))
            .with("custom", json!({ "spanNulls": false, "fillOpacity": 80, "lineWidth": 0 }))
    }

    /// One row for each series, and one column for each of the labels. The message `ID.empty` replaces an empty table.
    pub fn table(id: &str, labels: &[&str], texts: &Texts) -> Self {
        let heading = |label: &&str| ((*label).to_owned(), json!(texts.plain(&format!("dashboard-label-{label}"))));
        let order: Map<_, _> = labels.iter().zip(0..).map(|(label, n)| ((*label).to_owned(), json!(n))).collect();
        let mut panel = Self::new("table", id, texts, json!({ "showHeader": true, "cellHeight": "sm" }));
        panel.transformations.push(json!({ "id": "organize", "options": {
            "excludeByName": { "Time": true, "Value": true },
            "indexByName": order,
            "renameByName": labels.iter().map(heading).collect::<Map<_, _>>(),
        } }));
        // Grafana also puts `noValue` into empty cells.
        panel.overrides.push(json!({
            "matcher": { "id": "byType", "options": "string" }, "properties": [{ "id": "noValue", "value": "-" }],
        }));
        panel.with("noValue", texts.plain(&format!("{id}.empty"))).with("mappings", json!([]))
    }

    pub fn titled(self, title: String) -> Self {
        Self { title, ..self }
    }

    /// Sets a field option for all series.
    pub fn with(mut self, option: &str, value: impl Into<Value>) -> Self {
        self.defaults[option] = value.into();
        self
    }

    pub fn query(mut self, expression: impl Into<String>, legend: impl Into<String>) -> Self {
        self.queries.push((expression.into(), legend.into()));
        self
    }

    /// Sets a field option for the series of the latest query.
    pub fn with_override(mut self, option: &str, value: impl Into<Value>) -> Self {
        self.overrides.push(json!({
            "matcher": { "id": "byFrameRefID", "options": ref_id(self.queries.len()) },
            "properties": [{ "id": option, "value": value.into() }],
        }));
        self
    }

    pub fn to_json(&self, cluster: &str) -> Value {
        let source = json!({ "type": "prometheus", "uid": format!("${{{DATA_SOURCE}}}") });
        // A range query would keep showing the last value of a host that has died.
        let instant = !matches!(self.kind, "timeseries" | "state-timeline");
        let target = |((expression, legend), number): (&(String, String), usize)| {
            json!({
                "refId": ref_id(number), "datasource": source, "editorMode": "code",
                "expr": restrict_to_cluster(expression, cluster), "legendFormat": legend, "instant": instant, "range": !instant,
                "format": if self.kind == "table" { "table" } else { "time_series" },
            })
        };
        json!({
            "type": self.kind, "title": self.title, "description": self.description, "datasource": source,
            "targets": self.queries.iter().zip(1..).map(target).collect::<Vec<_>>(),
            "options": self.options,
            "fieldConfig": { "defaults": self.defaults, "overrides": self.overrides },
            "transformations": self.transformations,
        })
    }
}

fn ref_id(number: usize) -> String {
    format!("Q{number}")
}

fn colour(tone: Tone) -> &'static str {
    match tone {
        Tone::Good => "green",
        Tone::Warning => "orange",
        Tone::Bad => "red",
        Tone::Plain => "#6e7681",
    }
}

/// `base` applies below the first step, and each step from its value upwards.
pub(super) fn thresholds(base: Tone, steps: &[(f64, Tone)]) -> Value {
    let steps = steps.iter().map(|(value, tone)| json!({ "color": colour(*tone), "value": value }));
    let steps: Vec<_> = [json!({ "color": colour(base), "value": null })].into_iter().chain(steps).collect();
    json!({ "mode": "absolute", "steps": steps })
}

/// Shows each state by symbol, text and colour. [`MISSING`] reads "no data" unless it is one of the states.
pub(super) fn mappings(states: &[State], texts: &Texts) -> Value {
    let no_data = texts.plain("dashboard-no-data");
    let missing = [(MISSING, Tone::Bad, no_data.clone())];
    let entry = |(value, tone, text): &State| {
        (value.to_string(), json!({ "text": format!("{} {text}", tone.symbol()), "color": colour(*tone) }))
    };
    let absent = json!({ "match": "null+nan", "result": { "text": no_data, "color": colour(Tone::Plain) } });
    json!([
        { "type": "value", "options": missing.iter().chain(states).map(entry).collect::<Map<_, _>>() },
        { "type": "special", "options": absent },
    ])
}
