//! Places panels on Grafana's grid.

use serde_json::{Value, json};

use super::panel::Panel;

const COLUMNS: usize = 24;
const PANELS_PER_LINE: usize = 6;

pub(super) struct Layout<'c> {
    cluster: &'c str,
    panels: Vec<Value>,
    /// The title of the current section, until its first panel is placed.
    title: Option<String>,
    y: usize,
}

impl<'c> Layout<'c> {
    pub fn new(cluster: &'c str) -> Self {
        Self { cluster, panels: Vec::new(), title: None, y: 0 }
    }

    /// Starts a section. It is omitted if no panel follows.
    pub fn section(&mut self, title: String) {
        self.title = Some(title);
    }

    /// Spreads panels evenly over the full width, in as many lines as they need.
    pub fn line(&mut self, height: usize, panels: impl IntoIterator<Item = Panel>) {
        let panels: Vec<Panel> = panels.into_iter().collect();
        if panels.is_empty() {
            return;
        }
        if let Some(title) = self.title.take() {
            self.place(json!({ "type": "row", "title": title, "collapsed": false, "panels": [] }), 0, COLUMNS, 1);
            self.y += 1;
        }
        let lines = panels.len().div_ceil(PANELS_PER_LINE);
        for line in panels.chunks(panels.len().div_ceil(lines)) {
            let edge = |index: usize| index * COLUMNS / line.len();
            for (index, panel) in line.iter().enumerate() {
                self.place(panel.to_json(self.cluster), edge(index), edge(index + 1) - edge(index), height);
            }
            self.y += height;
        }
    }

    pub fn into_panels(self) -> Vec<Value> {
        self.panels
    }

    fn place(&mut self, mut panel: Value, x: usize, width: usize, height: usize) {
        panel["id"] = (self.panels.len() + 1).into();
        panel["gridPos"] = json!({ "x": x, "y": self.y, "w": width, "h": height });
        self.panels.push(panel);
    }
}

/// The height of a full-width panel with this many tiles.
pub(super) fn height_of_tiles(tiles: usize) -> usize {
    (2 + 2 * tiles.div_ceil(8)).clamp(4, 20)
}

/// The height of a panel with this many bars or timelines.
pub(super) fn height_of_bars(bars: usize) -> usize {
    (3 + bars).clamp(5, 20)
}
