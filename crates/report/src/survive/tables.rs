//! The tables of failure tolerance, minimal cut sets, network partitions, availability and importance.

use maud::{Markup, html};
use messages::Texts;
use survival::Loss;
use survival::survey::{CapabilitySurvey, LossImportance, Survey};

use crate::{Column, Tone, badge, columns, numbers, phrases, table};

/// The maximum number of cut sets that are listed for a capability.
const MAX_SETS: usize = 40;
/// The same limit within a table cell.
const MAX_SETS_IN_CELL: usize = 3;
/// The maximum number of network partitions that are listed.
const MAX_PARTITIONS: usize = 40;

fn yes_no_badge(value: bool, texts: &Texts) -> Markup {
    if value { badge(Tone::Good, &texts.plain("page-yes")) } else { badge(Tone::Bad, &texts.plain("page-no")) }
}

/// One row per capability.
pub fn capabilities(survey: &Survey, texts: &Texts) -> Markup {
    let ids = [
        "page-capability",
        "page-margin#",
        "page-margin-settled#",
        "page-any-one",
        "page-any-two",
        "page-smallest",
        "page-availability#",
        "page-nines#",
        "page-minutes#",
        "page-cut-sets#",
    ];
    let rows: Vec<Markup> = survey.capabilities.iter().map(|c| capability(c, texts)).collect();
    html! {
        (table(&texts.plain("page-capabilities-caption"), &columns(&ids, texts), &rows))
        ul class="quiet" {
            li { (texts.plain("page-margin-words")) }
            li { (texts.plain("page-cut-sets-words")) }
        }
    }
}

fn capability(c: &CapabilitySurvey, texts: &Texts) -> Markup {
    let margin = |margin: Option<usize>| match margin {
        _ if !c.works => texts.plain("page-lost"),
        Some(margin) => margin.to_string(),
        None => texts.plain("page-margin-many"),
    };
    let sets = describe_cut_sets(c, texts);
    let order = |index: usize| texts.get("page-order", &[("order", (index + 1).to_string())]);
    html! {
        th scope="row" {
            (phrases::capability(texts, c.capability))
            @if !c.works { " " (badge(Tone::Bad, &texts.plain("page-lost"))) }
        }
        td class="number" { (margin(c.margin)) }
        td class="number" { (margin(c.margin_settled)) }
        td { (yes_no_badge(c.survives_any_one, texts)) }
        td { (yes_no_badge(c.survives_any_two, texts)) }
        td class="name" {
            @for set in sets.iter().take(MAX_SETS_IN_CELL) { div { (set) } }
            @if sets.len() > MAX_SETS_IN_CELL {
                a href=(format!("#losses-of-{}", c.capability.id())) {
                    (texts.get("page-more", &[("count", (sets.len() - MAX_SETS_IN_CELL).to_string())]))
                }
            }
            @if sets.is_empty() { (texts.plain("page-none")) }
        }
        @if let Some(a) = c.availability {
            td class="number" { (numbers::percent(a.availability, a.nines)) }
            td class="number" { (numbers::nines(a.nines)) }
            td class="number" { (numbers::minutes(a.minutes_per_year)) }
        } @else {
            td class="number" colspan="3" { (texts.plain("page-too-large")) }
        }
        td class="number" {
            @for (index, count) in c.cut_sets.iter().enumerate() { div { (order(index)) (texts.plain("page-colon")) (numbers::group_digits(count)) } }
            @if c.cut_sets.is_empty() { "–" }
        }
    }
}

/// Describes the cut sets, smallest first. Within one size, sets of host failures come first.
fn describe_cut_sets(c: &CapabilitySurvey, texts: &Texts) -> Vec<String> {
    let mut sets: Vec<&Vec<Loss>> = c.smallest.iter().collect();
    let others = |set: &Vec<Loss>| set.iter().filter(|l| !matches!(l, Loss::Host(_) | Loss::Outside(_))).count();
    sets.sort_by_key(|set| (set.len(), others(set)));
    sets.into_iter().map(|set| phrases::losses(texts, set)).collect()
}

/// The smallest cut sets of every capability.
pub fn smallest_cut_sets(survey: &Survey, texts: &Texts) -> Markup {
    html! {
        p { (texts.plain("page-losses-intro")) }
        @for c in &survey.capabilities {
            h3 id=(format!("losses-of-{}", c.capability.id())) { (phrases::capability(texts, c.capability)) }
            @if c.smallest.is_empty() { p { (texts.plain("page-none-listed")) } }
            ul class="sets" {
                @for set in describe_cut_sets(c, texts).iter().take(MAX_SETS) { li { (set) } }
            }
            @if c.smallest.len() > MAX_SETS {
                p class="quiet" { (texts.get("page-more", &[("count", (c.smallest.len() - MAX_SETS).to_string())])) }
            }
        }
    }
}

/// The capabilities that work on each side of a network partition.
pub fn partitions(survey: &Survey, texts: &Texts) -> Markup {
    let Some(first) = survey.cuts.first() else { return html! {} };
    let mut columns = columns(&["page-cut-off", "page-cut-hosts"], texts);
    columns.extend(
        first.capabilities.iter().map(|c| Column { name: phrases::capability(texts, c.capability), numeric: false }),
    );
    let rows: Vec<Markup> = survey
        .cuts
        .iter()
        .take(MAX_PARTITIONS)
        .map(|cut| {
            let near: Vec<String> = cut.near.iter().map(ToString::to_string).collect();
            html! {
                th scope="row" { (cut.name) }
                td class="name" { (phrases::list(texts, &near, 6)) }
                @for c in &cut.capabilities { td { (partition_badge(c.near, c.far, texts)) } }
            }
        })
        .collect();
    html! {
        p { (texts.plain("page-cuts-intro")) }
        @if !survey.without.is_empty() { p { (texts.plain("page-cuts-whole")) } }
        (table(&texts.plain("page-cuts-caption"), &columns, &rows))
        @if survey.cuts.len() > MAX_PARTITIONS {
            p class="quiet" { (texts.get("page-more", &[("count", (survey.cuts.len() - MAX_PARTITIONS).to_string())])) }
        }
    }
}

fn partition_badge(near: bool, far: bool, texts: &Texts) -> Markup {
    let (tone, id) = match (near, far) {
        (false, true) => (Tone::Good, "page-side-far"),
        (true, false) => (Tone::Warning, "page-side-near"),
        (true, true) => (Tone::Plain, "page-side-both"),
        (false, false) => (Tone::Bad, "page-side-none"),
    };
    badge(tone, &texts.plain(id))
}

/// The most important basic events of each capability.
pub fn importance(survey: &Survey, texts: &Texts) -> Markup {
    let ids = ["page-event", "page-fussell-vesely#", "page-birnbaum#", "page-raw#", "page-rrw#"];
    html! {
        p { (texts.plain("page-importance-intro")) }
        div class="importance" {
            @for c in survey.capabilities.iter().filter(|c| !c.importance.is_empty()) {
                (table(&phrases::capability(texts, c.capability), &columns(&ids, texts),
                    &c.importance.iter().map(|i| importance_row(i, texts)).collect::<Vec<_>>()))
            }
        }
    }
}

fn importance_row(importance: &LossImportance, texts: &Texts) -> Markup {
    let loss: &Loss = &importance.loss;
    html! {
        th scope="row" { (phrases::loss(texts, loss)) }
        td class="number" { (numbers::significant(importance.fussell_vesely)) }
        td class="number" { (numbers::significant(importance.birnbaum)) }
        td class="number" { (numbers::significant(importance.raw)) }
        td class="number" { (importance.rrw.map_or("∞".to_owned(), numbers::significant)) }
    }
}
