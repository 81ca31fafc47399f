//! Failure tolerance: the table of capabilities, single points of failure with their remedies, and network partitions.

use std::collections::BTreeMap;

use components::Capability;
use messages::Texts;
use model::Cluster;
use report::tolerance::{self, margin};
use report::{numbers, phrases};
use survival::Loss;
use survival::survey::{CapabilitySurvey, SinglePointOfFailure, Survey};

use super::{BAD, BOLD, DIM, GOOD, WARN, table};

/// The limit applies to each capability. The JSON lists more.
const MAX_SHOWN_CUT_SETS: usize = 4;

pub fn show(cluster: &Cluster, survey: &Survey, texts: &Texts) {
    println!(
        "{BOLD}{}{BOLD:#}  {}",
        survey.cluster,
        texts.get("survive-basis", &[("hosts", cluster.hosts.len().to_string())])
    );
    if !survey.without.is_empty() {
        let hosts = survey.without.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        println!("{WARN}{}{WARN:#}", texts.get("page-without", &[("hosts", hosts)]));
    }
    println!();
    capabilities(survey, texts);
    println!();
    for c in &survey.capabilities {
        smallest_cut_sets(c, texts);
    }
    println!();
    single_points(survey, texts);
    for note in &survey.split_brains {
        println!("{BAD}✘{BAD:#} {}", texts.note(note));
    }
    for note in &survey.data_loss_risks {
        println!("{WARN}!{WARN:#} {}", texts.note(note));
    }
    partitions(survey, texts);
}

/// Prints only the table of capabilities, as `plan` shows it.
pub fn capabilities(survey: &Survey, texts: &Texts) {
    let head = [
        "column-capability",
        "column-margin",
        "column-any-one",
        "column-any-two",
        "column-availability",
        "column-minutes",
    ];
    let mut rows = vec![head.map(|c| texts.plain(c)).to_vec()];
    let yes = |yes: bool| texts.plain(if yes { "page-yes" } else { "page-no" });
    for c in &survey.capabilities {
        rows.push(vec![
            phrases::capability(texts, c.capability),
            margin(c, texts),
            yes(c.survives_any_one),
            yes(c.survives_any_two),
            c.availability.map_or_else(|| "-".to_owned(), |a| numbers::percent(a.availability, a.nines)),
            c.availability.map_or_else(|| "-".to_owned(), |a| numbers::minutes(a.minutes_per_year)),
        ]);
    }
    for (index, line) in table(&rows).into_iter().enumerate() {
        match index.checked_sub(1).and_then(|p| survey.capabilities.get(p)) {
            None => println!("{BOLD}{line}{BOLD:#}"),
            Some(c) if !c.works => println!("{BAD}{line}{BAD:#}"),
            Some(c) if !c.survives_any_one => println!("{WARN}{line}{WARN:#}"),
            Some(_) => println!("{line}"),
        }
    }
}

/// Prints one line for each capability whose failure tolerance differs between two cluster files.
pub fn margin_changes(before: &Survey, after: &Survey, texts: &Texts) {
    for change in tolerance::compare(before, after, texts).into_iter().filter(|it| it.trend.is_ne()) {
        let shown = |margin: Option<String>| margin.unwrap_or_else(|| texts.plain("page-none"));
        let capability = phrases::capability(texts, change.capability);
        let arguments = [("capability", capability), ("before", shown(change.before)), ("after", shown(change.after))];
        let (style, symbol) = if change.trend.is_lt() { (BAD, '▼') } else { (GOOD, '▲') };
        println!("{style}{symbol}{style:#} {}", texts.get("plan-margin", &arguments));
    }
}

fn smallest_cut_sets(c: &CapabilitySurvey, texts: &Texts) {
    if !c.works {
        return;
    }
    let name = phrases::capability(texts, c.capability);
    let min_order = c.smallest.first().map(Vec::len);
    let sets: Vec<String> =
        c.smallest.iter().filter(|s| Some(s.len()) == min_order).map(|s| phrases::losses(texts, s)).collect();
    let (id, arguments) = if sets.is_empty() {
        ("survive-no-set", [("capability", name), ("sets", String::new())])
    } else {
        let id = if min_order == Some(1) { "survive-ends" } else { "survive-ends-together" };
        (id, [("capability", name), ("sets", phrases::list(texts, &sets, MAX_SHOWN_CUT_SETS))])
    };
    println!("{DIM}{}{DIM:#}", texts.get(id, &arguments));
}

fn single_points(survey: &Survey, texts: &Texts) {
    println!("{BOLD}{}{BOLD:#}", texts.plain("page-heading-single"));
    for note in &survey.single_parts {
        println!("{WARN}!{WARN:#} {}", texts.note(note));
    }
    if survey.single_points.is_empty() && survey.single_parts.is_empty() {
        println!("{GOOD}✔{GOOD:#} {}", texts.plain("page-single-none"));
        return;
    }
    // If hosts have already failed, the remedy is to bring them back.
    if !survey.without.is_empty() {
        println!("    {DIM}→ {}{DIM:#}", texts.plain("page-remedy-without"));
    }
    let mut by_loss: BTreeMap<&Loss, Vec<&SinglePointOfFailure>> = BTreeMap::new();
    for point in &survey.single_points {
        by_loss.entry(&point.loss).or_default().push(point);
    }
    for (loss, points) in by_loss {
        let capabilities: Vec<Capability> = points.iter().map(|p| p.capability).collect();
        let impact = texts.get("page-single-ends", &[("capabilities", phrases::capabilities(texts, capabilities))]);
        println!("{BAD}✘{BAD:#} {BOLD}{}{BOLD:#}{}{impact}", phrases::loss(texts, loss), texts.plain("page-colon"));
        if !survey.without.is_empty() {
            continue;
        }
        let components = points.iter().flat_map(|point| point.components.clone()).collect();
        for remedy in phrases::remedies(texts, loss, &components) {
            println!("    {DIM}→ {remedy}{DIM:#}");
        }
    }
}

/// The capabilities that remain on each side of each network partition.
fn partitions(survey: &Survey, texts: &Texts) {
    if survey.cuts.is_empty() {
        return;
    }
    println!("\n{BOLD}{}{BOLD:#}", texts.plain("page-heading-cuts"));
    for cut in &survey.cuts {
        let pick = |wanted: fn(&survival::CapabilityBySide) -> bool| {
            let names: Vec<String> = cut
                .capabilities
                .iter()
                .filter(|c| wanted(c))
                .map(|c| phrases::capability(texts, c.capability))
                .collect();
            if names.is_empty() { texts.plain("page-none") } else { phrases::list(texts, &names, names.len()) }
        };
        let arguments = [("cut", cut.name.clone()), ("near", pick(|c| c.near)), ("far", pick(|c| c.far))];
        println!("  {}", texts.get("survive-cut", &arguments));
    }
}
