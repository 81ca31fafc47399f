//! Layout of a fault tree. The inputs of the top event are spread across the page. Lower levels are stacked vertically,
//! which keeps wide trees legible.

use maud::html;
use survival::fault_tree::GateKind;

use super::shape::{Node, Shape, Symbol, gate_label};
use crate::svg::{coord, ellipsize, path, text, width, wrap};

// Dimensions in pixels.
const BOX_WIDTH: f64 = 196.0;
const INDENT: f64 = 34.0;
const GAP: f64 = 10.0;
const LINE_HEIGHT: f64 = 15.0;
const FONT_SIZE: f64 = 12.0;
/// The space for a gate's symbol below its box.
const GATE_HEIGHT: f64 = 34.0;
const LEAF_HEIGHT: f64 = 30.0;
/// The maximum total width of the top event's inputs.
const MAX_WIDTH: f64 = 1180.0;

/// Returns the size of the drawing and its SVG content.
pub fn draw(shape: &Shape) -> ((f64, f64), String) {
    let mut pen = Pen { shape, out: String::new() };
    let margin = 6.0;
    let total_width: f64 = shape.top.inputs.iter().map(|n| extent(n).0 + GAP).sum();
    let size = if shape.top.inputs.len() > 1 && total_width <= MAX_WIDTH {
        pen.draw_side_by_side(&shape.top, margin, margin, total_width - GAP)
    } else if shape.top.inputs.len() > 1 {
        pen.columns(&shape.top, margin, margin)
    } else {
        pen.draw_stacked(&shape.top, margin, margin, true);
        extent(&shape.top)
    };
    ((size.0 + 2.0 * margin, size.1 + 2.0 * margin), pen.out)
}

fn lines(node: &Node) -> Vec<String> {
    wrap(&node.label, BOX_WIDTH - 16.0, FONT_SIZE, 3)
}

fn box_height(node: &Node) -> f64 {
    lines(node).len() as f64 * LINE_HEIGHT + 10.0
}

/// The width and height of a node's subtree.
fn extent(node: &Node) -> (f64, f64) {
    match node.symbol {
        Symbol::Gate { .. } => {
            let below: Vec<(f64, f64)> = node.inputs.iter().map(extent).collect();
            let total_width = below.iter().map(|(w, _)| INDENT + w).fold(BOX_WIDTH, f64::max);
            (total_width, box_height(node) + GATE_HEIGHT + below.iter().map(|(_, h)| h + GAP).sum::<f64>())
        }
        _ => (BOX_WIDTH, leaf_height(node)),
    }
}

fn leaf_height(node: &Node) -> f64 {
    (leaf_lines(node).len() as f64 * LINE_HEIGHT).max(LEAF_HEIGHT - 6.0)
}

fn leaf_lines(node: &Node) -> Vec<String> {
    wrap(&node.label, BOX_WIDTH - 30.0, FONT_SIZE, 3)
}

/// Splits the nodes, in order, into as many columns of similar height as fit the page.
fn in_columns(nodes: &[Node]) -> Vec<Vec<&Node>> {
    let column_width = nodes.iter().map(|n| extent(n).0).fold(BOX_WIDTH, f64::max) + INDENT + GAP;
    let max_columns = ((MAX_WIDTH / column_width) as usize).clamp(1, nodes.len().max(1));
    let highest = nodes.iter().map(|n| extent(n).1).fold(0.0, f64::max);
    let total: f64 = nodes.iter().map(|n| extent(n).1 + GAP).sum();
    let mut limit = (total / max_columns as f64).max(highest + GAP);
    loop {
        let mut columns: Vec<(f64, Vec<&Node>)> = vec![(0.0, vec![])];
        for node in nodes {
            let node_height = extent(node).1 + GAP;
            if columns.last().is_some_and(|(filled, column)| !column.is_empty() && filled + node_height > limit) {
                columns.push((0.0, vec![]));
            }
            if let Some((filled, column)) = columns.last_mut() {
                *filled += node_height;
                column.push(node);
            }
        }
        if columns.len() <= max_columns {
            return columns.into_iter().map(|(_, column)| column).collect();
        }
        limit *= 1.05;
    }
}

struct Pen<'a> {
    shape: &'a Shape,
    out: String,
}

impl Pen<'_> {
    fn add(&mut self, markup: maud::Markup) {
        self.out.push_str(&markup.into_string());
    }

    /// Draws the top event centred above its inputs.
    fn draw_side_by_side(&mut self, top: &Node, x: f64, y: f64, total_width: f64) -> (f64, f64) {
        let total_width = total_width.max(BOX_WIDTH);
        let middle = x + total_width / 2.0;
        self.gate_box(top, middle - BOX_WIDTH / 2.0, y, true);
        self.gate_symbol(top, middle, y + box_height(top) + 6.0);
        let bus = y + box_height(top) + GATE_HEIGHT + 4.0;
        let inputs = bus + 14.0;
        self.add(path(&format!("M{} {}V{}", coord(middle), coord(bus - 5.0), coord(bus)), "line"));
        let (mut next_x, mut max_height) = (x, 0.0_f64);
        let (mut first, mut last) = (None, middle);
        for node in &top.inputs {
            let (w, h) = extent(node);
            // A line enters a box or a leaf's symbol from above.
            let entry =
                if matches!(node.symbol, Symbol::Gate { .. }) { next_x + BOX_WIDTH / 2.0 } else { next_x + 12.0 };
            self.add(path(&format!("M{} {}V{}", coord(entry), coord(bus), coord(inputs)), "line"));
            self.draw_stacked(node, next_x, inputs, false);
            first = first.or(Some(entry));
            last = entry;
            max_height = max_height.max(h);
            next_x += w + GAP;
        }
        let from = first.unwrap_or(middle).min(middle);
        self.add(path(&format!("M{} {}H{}", coord(from), coord(bus), coord(last.max(middle))), "line"));
        (total_width, inputs + max_height - y)
    }

    /// Draws the top event above several columns of inputs.
    fn columns(&mut self, top: &Node, x: f64, y: f64) -> (f64, f64) {
        let columns = in_columns(&top.inputs);
        let column_width = top.inputs.iter().map(|n| extent(n).0).fold(BOX_WIDTH, f64::max) + INDENT + GAP;
        self.gate_box(top, x, y, true);
        self.gate_symbol(top, x + 18.0, y + box_height(top) + 6.0);
        let bus = y + box_height(top) + GATE_HEIGHT + 4.0;
        let last = x + 18.0 + (columns.len() as f64 - 1.0) * column_width;
        self.add(path(&format!("M{} {}V{}H{}", coord(x + 18.0), coord(bus - 5.0), coord(bus), coord(last)), "line"));
        let mut max_height = 0.0_f64;
        for (index, nodes) in columns.iter().enumerate() {
            let left = x + index as f64 * column_width;
            let (mut next_y, mut end) = (bus + 14.0, bus);
            for node in nodes {
                end = self.branch(node, left, next_y);
                next_y += extent(node).1 + GAP;
            }
            self.add(path(&format!("M{} {}V{}", coord(left + 18.0), coord(bus), coord(end)), "line"));
            max_height = max_height.max(next_y);
        }
        (columns.len() as f64 * column_width - GAP, max_height - y)
    }

    /// Draws a node to the right of a vertical line, and connects it. Returns the y coordinate of the junction.
    fn branch(&mut self, node: &Node, x: f64, y: f64) -> f64 {
        let entry = match node.symbol {
            Symbol::Gate { .. } => y + box_height(node) / 2.0,
            _ => y + leaf_height(node) / 2.0,
        };
        self.add(path(&format!("M{} {}H{}", coord(x + 18.0), coord(entry), coord(x + INDENT)), "line"));
        self.draw_stacked(node, x + INDENT, y, false);
        entry
    }

    /// Draws a node with its inputs stacked below it.
    fn draw_stacked(&mut self, node: &Node, x: f64, y: f64, top: bool) {
        if !matches!(node.symbol, Symbol::Gate { .. }) {
            return self.leaf(node, x, y);
        }
        let stem = x + 18.0;
        let mut next_y = y + box_height(node) + GATE_HEIGHT;
        let start = next_y - 5.0;
        let mut end = start;
        for input in &node.inputs {
            end = self.branch(input, x, next_y);
            next_y += extent(input).1 + GAP;
        }
        self.add(path(&format!("M{} {}V{}", coord(stem), coord(start), coord(end)), "line"));
        self.gate_box(node, x, y, top);
        self.gate_symbol(node, stem, y + box_height(node) + 6.0);
    }

    fn gate_box(&mut self, node: &Node, x: f64, y: f64, top: bool) {
        let class = if top { "top" } else { "box" };
        let reference = match node.symbol {
            Symbol::Gate { gate, .. } => self.shape.references.get(&gate).map(|n| format!("T{n}")),
            _ => None,
        };
        let node_height = box_height(node);
        self.add(html! {
            g {
                title { (node.label) }
                rect x=(coord(x)) y=(coord(y)) width=(coord(BOX_WIDTH)) height=(coord(node_height)) rx="2" class=(class) {}
                @for (index, line) in lines(node).iter().enumerate() {
                    @let class = if top { "title middle" } else { "middle" };
                    (text(x + BOX_WIDTH / 2.0, y + 5.0 + FONT_SIZE + index as f64 * LINE_HEIGHT, class, line))
                }
            }
        });
        if let Some(reference) = reference {
            // The transfer symbol, which marks the target of a reference.
            let (right, middle) = (x + BOX_WIDTH, y + node_height + 14.0);
            self.add(html! { g {
                (path(&format!("M{} {}l8 13h-16z", coord(right - 14.0), coord(middle - 9.0)), "box"))
                (text(right - 26.0, middle + 3.0, "small end", &reference))
            } });
        }
    }

    /// Draws a gate's symbol and label below its box.
    fn gate_symbol(&mut self, node: &Node, x: f64, y: f64) {
        let Symbol::Gate { kind, of, .. } = node.symbol else { return };
        self.add(path(&format!("M{} {}v6", coord(x), coord(y - 6.0)), "line"));
        let label = gate_label(kind, of);
        self.out.push_str(&match kind {
            GateKind::And => and_gate(x - 13.0, y),
            GateKind::Or => or_gate(x - 13.0, y),
            GateKind::AtLeast(k) => vote_gate(x, y, &format!("{k}/{of}")),
            _ => vote_gate(x, y, ""),
        });
        self.add(text(x + 22.0, y + 15.0, "dim", &label));
    }

    fn leaf(&mut self, node: &Node, x: f64, y: f64) {
        let (x, middle) = (x + 12.0, y + leaf_height(node) / 2.0);
        let symbol = match &node.symbol {
            Symbol::Event { again } => circle(x, middle, if *again { "event dashed" } else { "event" }),
            Symbol::Transfer(_) => triangle(x, middle),
            Symbol::House(happened) => house(x, middle, *happened),
            Symbol::Gate { .. } | Symbol::Undeveloped => diamond(x, middle),
        };
        let reference = match node.symbol {
            Symbol::Transfer(gate) => self.shape.references.get(&gate).map(|n| format!("T{n}")),
            _ => None,
        };
        let lines = leaf_lines(node);
        let first = middle - (lines.len() as f64 - 1.0) * LINE_HEIGHT / 2.0 + 4.0;
        self.add(html! {
            g {
                title { (node.label) }
                (maud::PreEscaped(symbol))
                @for (index, line) in lines.iter().enumerate() {
                    @let first_line = reference.as_ref().filter(|_| index == 0);
                    @let prefix = first_line.map(|r| format!("{r} · ")).unwrap_or_default();
                    @let line = ellipsize(&format!("{prefix}{line}"), BOX_WIDTH - 30.0 + width(&prefix, FONT_SIZE), FONT_SIZE);
                    (text(x + 16.0, first + index as f64 * LINE_HEIGHT, "", &line))
                }
            }
        });
    }
}

pub fn and_gate(x: f64, y: f64) -> String {
    path(&format!("M{} {}v-11a13 12 0 0 1 26 0v11z", coord(x), coord(y + 23.0)), "gate").into_string()
}

pub fn or_gate(x: f64, y: f64) -> String {
    path(&format!("M{} {}q1 -16 13 -23q12 7 13 23q-13 -7 -26 0z", coord(x), coord(y + 23.0)), "gate").into_string()
}

pub fn vote_gate(x: f64, y: f64, label: &str) -> String {
    let shape = path(&format!("M{} {}l7 -11.5h16l7 11.5l-7 11.5h-16z", coord(x - 15.0), coord(y + 11.5)), "gate");
    html! { (shape) (text(x, y + 15.5, "small middle", label)) }.into_string()
}

pub fn circle(x: f64, y: f64, class: &str) -> String {
    html! { circle cx=(coord(x)) cy=(coord(y)) r="9" class=(class) {} }.into_string()
}

pub fn triangle(x: f64, y: f64) -> String {
    path(&format!("M{} {}l10 18h-20z", coord(x), coord(y - 10.0)), "event").into_string()
}

pub fn diamond(x: f64, y: f64) -> String {
    path(&format!("M{} {}l11 10l-11 10l-11 -10z", coord(x), coord(y - 10.0)), "event").into_string()
}

pub fn house(x: f64, y: f64, happened: bool) -> String {
    let class = if happened { "event happened" } else { "event" };
    path(&format!("M{} {}v-9l9 -8l9 8v9z", coord(x - 9.0), coord(y + 9.0)), class).into_string()
}
