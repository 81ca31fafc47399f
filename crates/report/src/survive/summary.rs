//! The summary of failure tolerance, and the single points of failure with their remedies.

use std::collections::{BTreeMap, BTreeSet};

use components::Capability;
use maud::{Markup, html};
use messages::Texts;
use survival::Loss;
use survival::survey::{CapabilitySurvey, SinglePointOfFailure, Survey};

use crate::{Tone, phrases};

/// The maximum number of single points of failure that are listed.
const MAX_SINGLE_POINTS: usize = 60;

/// The summary at the top of the page.
pub fn verdict(survey: &Survey, texts: &Texts) -> Markup {
    let select = |predicate: &dyn Fn(&CapabilitySurvey) -> bool| -> Vec<Capability> {
        survey.capabilities.iter().filter(|c| predicate(c)).map(|c| c.capability).collect()
    };
    let lost = select(&|c| !c.works);
    let survive_none = select(&|c| c.works && !c.survives_any_one);
    let survive_one = select(&|c| c.works && c.survives_any_one && !c.survives_any_two);
    let survive_two = select(&|c| c.works && c.survives_any_two);
    let (tone, headline) = if survey.capabilities.is_empty() {
        (Tone::Warning, "page-verdict-empty")
    } else if !lost.is_empty() {
        (Tone::Bad, "page-verdict-lost")
    } else if !survive_none.is_empty() {
        (Tone::Bad, "page-verdict-none")
    } else if !survey.single_points.is_empty() {
        (Tone::Warning, "page-verdict-other")
    } else if survive_one.is_empty() {
        (Tone::Good, "page-verdict-two")
    } else {
        (Tone::Good, "page-verdict-one")
    };
    let lines = [
        ("page-verdict-lost-line", lost),
        ("page-verdict-none-line", survive_none),
        ("page-verdict-one-line", survive_one),
        ("page-verdict-two-line", survive_two),
    ];
    let without: Vec<String> = survey.without.iter().map(ToString::to_string).collect();
    html! {
        div class=(format!("verdict {}", tone.class())) {
            p { span aria-hidden="true" { (tone.symbol()) } " " (texts.plain(headline)) }
            @if !without.is_empty() {
                p { strong { (texts.get("page-without", &[("hosts", phrases::list(texts, &without, 12))])) } }
            }
            ul {
                @for (line, capabilities) in lines.into_iter().filter(|(_, capabilities)| !capabilities.is_empty()) {
                    li { (texts.get(line, &[("capabilities", phrases::capabilities(texts, capabilities))])) }
                }
                @if !survey.single_points.is_empty() {
                    li { (texts.get("page-verdict-single", &[("count", by_loss(survey).len().to_string())])) }
                }
            }
        }
    }
}

/// Groups the single points of failure by the failing element.
fn by_loss(survey: &Survey) -> BTreeMap<&Loss, Vec<&SinglePointOfFailure>> {
    let mut found: BTreeMap<&Loss, Vec<&SinglePointOfFailure>> = BTreeMap::new();
    for point in &survey.single_points {
        found.entry(&point.loss).or_default().push(point);
    }
    found
}

pub fn single_points(survey: &Survey, texts: &Texts) -> Markup {
    let points = by_loss(survey);
    if points.is_empty() {
        return html! { p { (super::super::badge(Tone::Good, &texts.plain("page-single-none"))) } };
    }
    let rest = points.len().saturating_sub(MAX_SINGLE_POINTS);
    html! {
        p { (texts.plain("page-single-intro")) }
        // If hosts are already lost, the remedy is to bring them back.
        @if !survey.without.is_empty() { div class="remedy" { (texts.plain("page-remedy-without")) } }
        ol {
            @for (loss, points) in points.iter().take(MAX_SINGLE_POINTS) {
                li {
                    strong { (phrases::loss(texts, loss)) } (texts.plain("page-colon"))
                    @let affected = phrases::capabilities(texts, points.iter().map(|p| p.capability));
                    (texts.get("page-single-ends", &[("capabilities", affected)]))
                    @let components = components(points);
                    @if !components.is_empty() {
                        " " (texts.get("page-single-runs", &[("components", names(&components, texts))]))
                    }
                    @if survey.without.is_empty() {
                        @for remedy in phrases::remedies(texts, loss, &components) { div class="remedy" { (remedy) } }
                    }
                }
            }
        }
        @if rest > 0 { p class="quiet" { (texts.get("page-more", &[("count", rest.to_string())])) } }
    }
}

fn components(points: &[&SinglePointOfFailure]) -> BTreeSet<String> {
    points.iter().flat_map(|p| &p.components).cloned().collect()
}

fn names(components: &BTreeSet<String>, texts: &Texts) -> String {
    let names: Vec<_> = components.iter().map(|c| phrases::component(texts, c)).collect();
    phrases::list(texts, &names, names.len())
}
