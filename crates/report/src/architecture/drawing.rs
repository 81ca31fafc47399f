//! Layout of the architecture diagram: endpoints on top, rows of cards below, and connectors in the gutters.

use std::collections::{BTreeMap, BTreeSet};

use maud::{Markup, html};
use messages::Texts;
use model::{Cluster, EndpointKind, HostName};

use super::candidates;
use crate::svg::{coord, ellipsize, path, text, wrap};

/// The number of colours and patterns for connectors.
const CONNECTOR_STYLES: usize = 4;

// Dimensions in pixels.
const CARD_WIDTH: f64 = 180.0;
const PAD: f64 = 10.0;
const LINE_HEIGHT: f64 = 15.0;
const CONNECTOR_SPACING: f64 = 9.0;
/// The vertical distance between connectors where they enter a card.
const STUB_SPACING: f64 = 15.0;
const MAX_WIDTH: f64 = 1200.0;

/// A box for one host, or a summary of several.
pub struct Card {
    pub title: String,
    pub lines: Vec<String>,
    /// The connector's label by endpoint index: the host's rank among the candidates, or the number of candidates.
    pub links: BTreeMap<usize, String>,
}

/// A group of cards. It is drawn with a frame if it has a label.
pub struct Group {
    pub label: Option<String>,
    pub cards: Vec<Card>,
}

/// Wraps a text to the width of a card.
pub fn card_lines(text: &str, max_lines: usize) -> Vec<String> {
    wrap(text, CARD_WIDTH - 2.0 * PAD, 11.0, max_lines)
}

pub struct Layout<'a> {
    cluster: &'a Cluster,
    /// Hosts that are assumed to be lost already.
    lost: &'a [HostName],
    /// External dependencies.
    external: &'a BTreeSet<String>,
    texts: &'a Texts,
    out: String,
    boxes: String,
}

/// A card with the position of its top left corner.
struct Placed<'g> {
    x: f64,
    y: f64,
    card: &'g Card,
}

fn card_height(card: &Card) -> f64 {
    let stubs = card.links.keys().next_back().map_or(0.0, |last| 26.0 + *last as f64 * STUB_SPACING);
    (card.lines.len() as f64 * LINE_HEIGHT + 32.0).max(stubs)
}

impl<'a> Layout<'a> {
    pub fn new(
        cluster: &'a Cluster,
        lost: &'a [HostName],
        dependencies: &'a BTreeSet<String>,
        texts: &'a Texts,
    ) -> Self {
        Self { cluster, lost, external: dependencies, texts, out: String::new(), boxes: String::new() }
    }

    fn add(&mut self, markup: Markup) {
        self.out.push_str(&markup.into_string());
    }

    /// The width of the space for connectors to the left of a column.
    fn gutter(&self) -> f64 {
        self.cluster.endpoints.len() as f64 * CONNECTOR_SPACING + 14.0
    }

    /// Returns the size of the drawing and its SVG content.
    pub fn draw(mut self, groups: &[Group]) -> ((f64, f64), String) {
        let gutter = self.gutter();
        let mut rows = Vec::new();
        let (mut top, mut right) = (self.endpoints(gutter), 0.0_f64);
        for row in self.rows_of(groups) {
            let (placed, size) = self.row(&row, gutter, top);
            rows.push((top, placed));
            top = size.1 + 16.0;
            right = right.max(size.0);
        }
        let ends = self.draw_connectors(&rows, gutter);
        let bottom = self.external_dependencies(gutter, top);
        let out = self.out + &self.boxes;
        let endpoints = self.cluster.endpoints.len().min(5) as f64 * (CARD_WIDTH + 12.0) + gutter;
        ((right.max(ends).max(endpoints).max(CARD_WIDTH + 2.0 * gutter) + 6.0, bottom), out)
    }

    fn group_width(&self, group: &Group) -> f64 {
        let frame = if group.label.is_some() { PAD } else { 0.0 };
        columns_of(group).len() as f64 * (CARD_WIDTH + self.gutter()) + frame
    }

    /// Splits the groups into rows of limited width.
    fn rows_of<'g>(&self, groups: &'g [Group]) -> Vec<Vec<&'g Group>> {
        let mut rows: Vec<Vec<&Group>> = vec![vec![]];
        let mut x = self.gutter();
        for group in groups {
            let total_width = self.group_width(group);
            if x > self.gutter() && x + total_width > MAX_WIDTH {
                rows.push(vec![]);
                x = self.gutter();
            }
            if let Some(row) = rows.last_mut() {
                row.push(group);
            }
            x += total_width + PAD;
        }
        rows
    }

    /// Draws a row of groups from `top` down. Returns the cards' positions, and the row's right and bottom edges.
    fn row<'g>(&mut self, groups: &[&'g Group], gutter: f64, top: f64) -> (Vec<Placed<'g>>, (f64, f64)) {
        let mut placed = Vec::new();
        // Leave space for connectors from above, if there are any.
        let linked = groups.iter().flat_map(|g| &g.cards).any(|c| !c.links.is_empty());
        let frame_top = top + if linked { gutter } else { 0.0 };
        let (mut x, mut row_bottom) = (gutter, frame_top);
        for group in groups {
            let cards_top = frame_top + if group.label.is_some() { 30.0 } else { 0.0 };
            let mut bottom = cards_top;
            for (column, cards) in columns_of(group).into_iter().enumerate() {
                let left = x + column as f64 * (CARD_WIDTH + gutter) + gutter;
                let mut y = cards_top;
                for card in cards {
                    self.card(card, left, y);
                    placed.push(Placed { x: left, y, card });
                    y += card_height(card) + PAD;
                }
                bottom = bottom.max(y);
            }
            let total_width = self.group_width(group);
            if let Some(label) = &group.label {
                self.add(html! {
                    rect x=(coord(x)) y=(coord(frame_top)) width=(coord(total_width)) height=(coord(bottom - frame_top)) rx="6"
                        class="group" {}
                });
                let label = ellipsize(label, total_width - 2.0 * PAD - gutter, 13.0);
                self.boxes.push_str(&text(x + gutter, frame_top + 20.0, "title halo", &label).into_string());
            }
            row_bottom = row_bottom.max(bottom);
            x += total_width + PAD;
        }
        (placed, (x, row_bottom))
    }

    /// Draws the endpoints, and returns their bottom edge.
    fn endpoints(&mut self, left: f64) -> f64 {
        let mut bottom = 6.0;
        for (e, endpoint) in self.cluster.endpoints.iter().enumerate() {
            let (x, y) = endpoint_position(e, left);
            let (class, address_label) = match &endpoint.kind {
                EndpointKind::Vip(vip) => ("top", format!("VIP {}", vip.address)),
                EndpointKind::External { address } => ("top dashed", address.clone()),
                EndpointKind::Dns { name } => ("top dashed", format!("DNS {name}")),
                EndpointKind::Host { host } => ("top", format!("{host}")),
            };
            let ports = endpoint.ports.iter().map(u16::to_string).collect::<Vec<_>>().join(", ");
            let through = endpoint.through.map(|t| format!(" · {}", t.as_str())).unwrap_or_default();
            let name = ellipsize(&endpoint.name, CARD_WIDTH - 2.0 * PAD - 36.0, 13.0);
            let wire = format!("M{} {}h24", coord(x + CARD_WIDTH - 34.0), coord(y + 17.0));
            self.boxes.push_str(
                &html! { g {
                    title { (endpoint.name) ": " (endpoint.names.join(", ")) }
                    rect x=(coord(x)) y=(coord(y)) width=(coord(CARD_WIDTH)) height="56" rx="8" class=(class) {}
                    (text(x + PAD, y + 21.0, "title", &name))
                    @if !candidates(endpoint).is_empty() { (path(&wire, &format!("wire wire{}", e % CONNECTOR_STYLES))) }
                    (text(x + PAD, y + 37.0, "small", &ellipsize(&format!("{address_label}{through}"), CARD_WIDTH - 2.0 * PAD, 11.0)))
                    (text(x + PAD, y + 50.0, "dim", &ellipsize(&format!(":{ports}"), CARD_WIDTH - 2.0 * PAD, 11.0)))
                } }
                .into_string(),
            );
            bottom = y + 56.0;
        }
        bottom
    }

    fn card(&mut self, card: &Card, x: f64, y: f64) {
        let lost = self.lost.iter().any(|h| h.as_str() == card.title);
        let mark =
            if lost { format!("✗ {} · {}", card.title, self.texts.plain("page-lost")) } else { card.title.clone() };
        let title = ellipsize(&mark, CARD_WIDTH - 2.0 * PAD, 13.0);
        self.boxes.push_str(
            &html! { g {
                title { (card.title) }
                rect x=(coord(x)) y=(coord(y)) width=(coord(CARD_WIDTH)) height=(coord(card_height(card))) rx="4"
                    class=(if lost { "box dashed happened" } else { "box" }) {}
                (text(x + PAD + 3.0, y + 20.0, "title", &title))
                @for (index, line) in card.lines.iter().enumerate() {
                    @let class = if line.starts_with('▸') { "small" } else { "dim" };
                    (text(x + PAD + 3.0, y + 36.0 + index as f64 * LINE_HEIGHT, class, line))
                }
            } }
            .into_string(),
        );
    }

    /// Draws the connectors from each endpoint along the top of each row and down to the cards. Returns their right
    /// edge.
    fn draw_connectors(&mut self, rows: &[(f64, Vec<Placed<'_>>)], gutter: f64) -> f64 {
        let mut right = 0.0_f64;
        for (e, _) in self.cluster.endpoints.iter().enumerate() {
            let (offset, class) = (e as f64 * CONNECTOR_SPACING, format!("wire wire{}", e % CONNECTOR_STYLES));
            let trunk = 6.0 + offset;
            let mut last_row = None;
            for (index, (top, cards)) in rows.iter().enumerate() {
                let linked: Vec<&Placed<'_>> = cards.iter().filter(|c| c.card.links.contains_key(&e)).collect();
                if linked.is_empty() {
                    continue;
                }
                let bus = top + 10.0 + offset;
                let lane = |c: &Placed<'_>| c.x - gutter + 6.0 + offset;
                let mut ends: Vec<f64> = linked.iter().map(|c| lane(c)).collect();
                if index == 0 {
                    let (x, y) = endpoint_position(e, gutter);
                    let drop = x + 24.0 + offset;
                    self.add(path(&format!("M{} {}V{}", coord(drop), coord(y + 56.0), coord(bus)), &class));
                    ends.push(drop);
                }
                if index > 0 {
                    last_row = Some(bus);
                    ends.push(trunk);
                }
                let (from, to) = ends.iter().fold((f64::MAX, f64::MIN), |(a, b), x| (a.min(*x), b.max(*x)));
                self.add(path(&format!("M{} {}H{}", coord(from), coord(bus), coord(to)), &class));
                right = right.max(to);
                for card in linked {
                    self.stub(card, e, lane(card), bus, &class);
                }
            }
            if let Some(last) = last_row {
                let (x, y) = endpoint_position(e, gutter);
                let (drop, first) = (x + 24.0 + offset, rows[0].0 + 10.0 + offset);
                self.add(path(
                    &format!("M{} {}V{}H{}V{}", coord(drop), coord(y + 56.0), coord(first), coord(trunk), coord(last)),
                    &class,
                ));
            }
        }
        right
    }

    fn stub(&mut self, placed: &Placed<'_>, e: usize, lane: f64, bus: f64, class: &str) {
        let y = placed.y + 14.0 + e as f64 * STUB_SPACING;
        let label = placed.card.links.get(&e).cloned().unwrap_or_default();
        let badge_width = 6.5 + 6.5 * label.len().max(1) as f64;
        self.add(path(&format!("M{} {}V{}H{}", coord(lane), coord(bus), coord(y), coord(placed.x)), class));
        self.boxes.push_str(
            &html! { g {
                title { (self.cluster.endpoints[e].name) " " (label) }
                rect x=(coord(placed.x - badge_width / 2.0)) y=(coord(y - 6.5)) width=(coord(badge_width)) height="13" rx="6.5"
                    class=(format!("dot{}", e % CONNECTOR_STYLES)) {}
                (text(placed.x, y + 3.2, "count middle", &label))
            } }
            .into_string(),
        );
    }

    /// Draws the external dependencies, and returns their bottom edge.
    fn external_dependencies(&mut self, left: f64, top: f64) -> f64 {
        let dependencies = self.external;
        if dependencies.is_empty() {
            return top;
        }
        self.boxes
            .push_str(&text(left, top + 12.0, "title", &self.texts.plain("page-architecture-outside")).into_string());
        let mut y = top + 22.0;
        for (index, dependency) in dependencies.iter().enumerate() {
            let (column, line) = ((index % 4) as f64, (index / 4) as f64);
            let (x, top) = (left + column * (CARD_WIDTH * 1.5 + 12.0), y + line * 36.0);
            self.boxes.push_str(
                &html! { g {
                    title { (dependency) }
                    rect x=(coord(x)) y=(coord(top)) width=(coord(CARD_WIDTH * 1.5)) height="28" rx="4" class="box dashed" {}
                    (text(x + PAD, top + 18.0, "small", &ellipsize(dependency, CARD_WIDTH * 1.5 - 2.0 * PAD, 11.0)))
                } }
                .into_string(),
            );
        }
        y += dependencies.len().div_ceil(4) as f64 * 36.0;
        y + 4.0
    }
}

/// The top left corner of an endpoint's box.
fn endpoint_position(e: usize, left: f64) -> (f64, f64) {
    (left + (e % 5) as f64 * (CARD_WIDTH + 12.0), 6.0 + (e / 5) as f64 * 66.0)
}

/// Splits a group with many cards into columns.
fn columns_of(group: &Group) -> Vec<Vec<&Card>> {
    let cards_per_column = match (&group.label, group.cards.len()) {
        (None, n) => n.div_ceil(5).max(1),
        (Some(_), 0..=4) => 4,
        (Some(_), n) => n.div_ceil(5).max(4),
    };
    group.cards.chunks(cards_per_column).map(|c| c.iter().collect()).collect()
}
