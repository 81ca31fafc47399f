//! The availability timeline of a trial: one lane per capability, with the drill's actions and the longest outage.

use components::Capability;
use drill::{Span, Timeline, TrialReport};
use maud::{Markup, PreEscaped, html};
use messages::Texts;

use super::prediction::{describe_observation, describe_prediction, predicted_and_observed};
use crate::svg::{self, coord, ellipsize, path, text, width};
use crate::{numbers, phrases};

// Dimensions in pixels.
const LEFT_MARGIN: f64 = 190.0;
const PLOT_WIDTH: f64 = 860.0;
const RIGHT_MARGIN: f64 = 20.0;
const HEADER_HEIGHT: f64 = 34.0;
const LANE_HEIGHT: f64 = 46.0;
/// The minimum width of a span, which keeps it visible.
const MIN_SPAN_WIDTH: f64 = 2.5;
/// The maximum number of spans of one kind in a lane. The longest ones are drawn.
const MAX_SPANS: usize = 400;

pub fn timeline(index: usize, trial: &TrialReport, texts: &Texts) -> Markup {
    let timeline = &trial.timeline;
    let total_height = HEADER_HEIGHT + timeline.capabilities.len() as f64 * LANE_HEIGHT + 26.0;
    let mut out = String::new();
    let mut description = Vec::new();
    axis(timeline, total_height, &mut out);
    for (lane, (capability, spans)) in timeline.capabilities.iter().enumerate() {
        let y = HEADER_HEIGHT + lane as f64 * LANE_HEIGHT;
        out.push_str(&draw_lane(trial, *capability, spans, y, texts).into_string());
        description.push(describe_lane(trial, *capability, spans, texts));
    }
    marks(timeline, total_height, texts, &mut out);
    let title = texts.get("page-timeline-title", &[("trial", trial.prediction.trial.name.clone())]);
    svg::drawing(
        &format!("timeline-{}", index + 1),
        (LEFT_MARGIN + PLOT_WIDTH + RIGHT_MARGIN, total_height),
        &title,
        &description.join(" "),
        &out,
    )
}

fn x_position(timeline: &Timeline, ms: f64) -> f64 {
    LEFT_MARGIN + (ms / timeline.ended_ms).clamp(0.0, 1.0) * PLOT_WIDTH
}

/// Draws the time axis, with at most 12 intervals.
fn axis(timeline: &Timeline, total_height: f64, out: &mut String) {
    const STEPS: [f64; 14] = [0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 15.0, 30.0, 60.0, 120.0, 300.0, 600.0, 1800.0];
    let seconds = timeline.ended_ms / 1000.0;
    let step = STEPS.into_iter().find(|s| seconds / s <= 12.0).unwrap_or(seconds / 12.0);
    for count in 0..=12_u32 {
        let second = f64::from(count) * step;
        if second > seconds {
            break;
        }
        let x = x_position(timeline, second * 1000.0);
        out.push_str(
            &html! {
                (path(&format!("M{} {}V{}", coord(x), coord(HEADER_HEIGHT - 2.0), coord(total_height - 22.0)), "axis"))
                (text(x, total_height - 8.0, "dim middle", &format!("{} s", coord(second))))
            }
            .into_string(),
        );
    }
}

fn draw_lane(trial: &TrialReport, capability: Capability, spans: &[Span], y: f64, texts: &Texts) -> Markup {
    let timeline = &trial.timeline;
    let (predicted, seen) = predicted_and_observed(trial, capability);
    let name = ellipsize(&phrases::capability(texts, capability), LEFT_MARGIN - 14.0, 13.0);
    let description = match seen {
        Some(seen) => {
            format!("{} → {}", describe_prediction(predicted, texts), describe_observation(seen.observed, texts))
        }
        None => describe_prediction(predicted, texts),
    };
    let middle = y + LANE_HEIGHT / 2.0;
    html! {
        g {
            (text(0.0, middle - 3.0, "title", &name))
            (text(0.0, middle + 13.0, "dim", &ellipsize(&description, LEFT_MARGIN - 10.0, 11.0)))
            rect x=(coord(LEFT_MARGIN)) y=(coord(middle - 3.0)) width=(coord(PLOT_WIDTH)) height="6" class="lane" {}
            // Draw the available spans first, so that they do not cover a short outage.
            @for span in visible_spans(spans, true) { (bar(timeline, &span, middle, 10.0)) }
            @for span in visible_spans(spans, false) { (bar(timeline, &span, middle, 24.0)) }
            @if let Some(gap) = longest_outage(spans) {
                @let label = numbers::milliseconds(seen.and_then(|s| s.gap_ms).unwrap_or(gap.to_ms - gap.from_ms));
                @let (from, to) = (x_position(timeline, gap.from_ms), x_position(timeline, gap.to_ms));
                @let inside = to - from > width(&label, 12.0) + 12.0;
                @let right = to + width(&label, 12.0) + 8.0 < LEFT_MARGIN + PLOT_WIDTH;
                @if inside { (text((from + to) / 2.0, middle + 4.0, "inside middle", &label)) }
                @else if right { (text(to + 5.0, middle - 8.0, "gap halo", &label)) }
                @else { (text(from - 5.0, middle - 8.0, "gap halo end", &label)) }
            }
        }
    }
}

fn bar(timeline: &Timeline, span: &Span, middle: f64, bar_height: f64) -> Markup {
    let x = x_position(timeline, span.from_ms);
    let bar_width = (x_position(timeline, span.to_ms) - x).max(MIN_SPAN_WIDTH);
    let class = if span.good { "span-good" } else { "span-bad" };
    html! {
        rect x=(coord(x)) y=(coord(middle - bar_height / 2.0)) width=(coord(bar_width)) height=(coord(bar_height)) class=(class) {
            title { (numbers::milliseconds(span.from_ms)) " – " (numbers::milliseconds(span.to_ms)) }
        }
    }
}

/// The longest [`MAX_SPANS`] spans of availability (`good`) or of downtime.
fn visible_spans(spans: &[Span], good: bool) -> Vec<Span> {
    let mut matching: Vec<Span> = spans.iter().filter(|s| s.good == good).copied().collect();
    if matching.len() > MAX_SPANS {
        matching.sort_by(|a, b| (b.to_ms - b.from_ms).total_cmp(&(a.to_ms - a.from_ms)));
        matching.truncate(MAX_SPANS);
    }
    matching
}

fn longest_outage(spans: &[Span]) -> Option<&Span> {
    spans.iter().filter(|s| !s.good).max_by(|a, b| (a.to_ms - a.from_ms).total_cmp(&(b.to_ms - b.from_ms)))
}

/// Draws the drill's actions above the lanes.
fn marks(timeline: &Timeline, total_height: f64, texts: &Texts, out: &mut String) {
    let mut next_free_x = f64::MIN;
    for (ms, action) in &timeline.marks {
        let label = match action.as_str() {
            "inject" => texts.plain("page-mark-inject"),
            "undo" => texts.plain("page-mark-undo"),
            "slow" => texts.plain("page-mark-slow"),
            "whole" => texts.plain("page-mark-whole"),
            other => other.to_owned(),
        };
        let x = x_position(timeline, *ms);
        let label_width = width(&label, 12.0);
        // Shift labels that would overlap.
        let start =
            x.max(next_free_x).min(LEFT_MARGIN + PLOT_WIDTH + RIGHT_MARGIN - label_width - 2.0).max(LEFT_MARGIN);
        next_free_x = start + label_width + 10.0;
        out.push_str(
            &html! {
                g {
                    title { (label) " " (numbers::milliseconds(*ms)) }
                    (path(&format!("M{} 22V{}", coord(x), coord(total_height - 22.0)), "mark"))
                    (path(&format!("M{} 20l4 7h-8z", coord(x)), "mark-head"))
                    (text(start, 14.0, "", &label))
                }
            }
            .into_string(),
        );
    }
}

fn describe_lane(trial: &TrialReport, capability: Capability, spans: &[Span], texts: &Texts) -> String {
    let (predicted, seen) = predicted_and_observed(trial, capability);
    let arguments = [
        ("capability", phrases::capability(texts, capability)),
        ("predicted", describe_prediction(predicted, texts)),
        ("observed", seen.map_or("–".to_owned(), |s| describe_observation(s.observed, texts))),
        ("gap", longest_outage(spans).map_or("0 ms".to_owned(), |s| numbers::milliseconds(s.to_ms - s.from_ms))),
    ];
    texts.get("page-timeline-words", &arguments)
}

pub fn legend(texts: &Texts) -> Markup {
    let bar = |bar_height: u32, class: &str| {
        html! { rect x="0" y=(13 - bar_height / 2) width="26" height=(bar_height) class=(class) {} }.into_string()
    };
    let symbols = [
        (bar(10, "span-good"), "page-legend-good"),
        (bar(24, "span-bad"), "page-legend-bad"),
        (bar(6, "lane"), "page-legend-none"),
    ];
    html! {
        p class="legend" {
            @for (symbol, label) in symbols {
                span {
                    svg xmlns="http://www.w3.org/2000/svg" width="26" height="26" viewBox="0 0 26 26" aria-hidden="true" {
                        (PreEscaped(symbol))
                    }
                    (texts.plain(label))
                }
            }
        }
    }
}
