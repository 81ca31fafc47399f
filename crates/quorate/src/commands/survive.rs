//! `quorate survive`: calculates failure tolerance from the cluster file alone, or analyses Open-PSA fault trees.

use std::path::Path;
use std::process::ExitCode;

use components::Losses;
use messages::Texts;
use model::{Cluster, HostName};
use ops::{Failure, files};
use serde::Serialize;
use survival::diagram::{Analysis, Limits};
use survival::open_psa::{Options, Source};
use survival::survey::{SurveyOptions, survey};
use survival::{CapabilityTree, Granularity, capability_tree};
use wire::Note;

use crate::args::SurviveArgs;
use crate::{exit, render, terminal};

const MAX_CUT_SETS: usize = 200;
/// The default maximum order of the listed cut sets.
const DEFAULT_ORDER: usize = 2;

pub fn run(args: &SurviveArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let models: Vec<&Path> = args.open_psa.iter().filter(|p| !p.is_empty()).map(Path::new).collect();
    if !models.is_empty() {
        return open_psa(&models, args, texts);
    }
    let cluster = terminal::load(&args.file, texts)?.cluster;
    let without = parse_hosts(&cluster, &args.without)?;
    if !args.open_psa.is_empty() {
        let trees = trees(&cluster, &without)?;
        let trees: Vec<_> = trees.iter().map(|(_, t)| &t.tree).collect();
        let text = survival::open_psa::write(&trees);
        if args.json {
            render::json(&serde_json::json!({ "text": text }))
        } else {
            print!("{text}")
        }
        return Ok(ExitCode::SUCCESS);
    }
    let order = args.order.map(usize::from);
    let options = SurveyOptions {
        order: order.unwrap_or(DEFAULT_ORDER),
        max_cut_sets: MAX_CUT_SETS,
        failed_hosts: without.clone(),
    };
    let survey = survey(&cluster, &options).map_err(failed)?;
    if let Some(path) = &args.html {
        let page = report::survive::page(&cluster, &survey, &trees(&cluster, &without)?, texts);
        files::write_html(path, &page)?;
    }
    if args.json {
        render::json(&survey);
    } else {
        render::survive::show(&cluster, &survey, texts);
        if let Some(path) = &args.html {
            println!("\n{}", texts.get("survive-page", &[("path", path.display().to_string())]));
        }
    }
    let lost = survey.capabilities.iter().any(|c| !c.works);
    Ok(ExitCode::from(if lost { exit::LOST } else { exit::DONE }))
}

fn failed(error: impl std::fmt::Display) -> Failure {
    Failure::failed(error.to_string())
}

fn parse_hosts(cluster: &Cluster, lists: &[String]) -> Result<Vec<HostName>, Failure> {
    let names = lists.iter().flat_map(|list| list.split([',', '，', '、'])).map(str::trim);
    let mut names: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
    if names.is_empty() && !lists.is_empty() {
        // An empty shell variable must not mean that no host has failed.
        names.push("");
    }
    names
        .into_iter()
        .map(|name| match cluster.host(&name.into()) {
            Some(host) => Ok(host.name.clone()),
            None => {
                let known = cluster.hosts.iter().map(|h| h.name.as_str()).collect::<Vec<_>>().join(", ");
                Err(Failure::input(Note::new("unknown-host").with("host", name).with("hosts", known)))
            }
        })
        .collect()
}

/// Every capability's tree, with all basic events.
fn trees(cluster: &Cluster, without: &[HostName]) -> Result<Vec<(components::Capability, CapabilityTree)>, Failure> {
    components::capabilities(cluster)
        .into_iter()
        .map(|(capability, rule)| {
            let is_up = |_: &str, host: &HostName| !without.contains(host);
            // As in `survey`, a group that has lost its quorum cannot shrink its membership.
            let rule = if rule.holds(Losses::AtOnce, &is_up) { rule.as_settled(&is_up) } else { rule };
            let (losses, granularity) = (Losses::AtOnce, Granularity::Everything);
            let tree =
                capability_tree(cluster, capability.id(), &rule, without, losses, granularity).map_err(failed)?;
            Ok((capability, tree))
        })
        .collect()
}

/// The result for one top event of a model.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct TopReport {
    fault_tree: String,
    gate: String,
    coherent: bool,
    /// The number of cut sets of each order, from 0. They are strings, because they may exceed a JSON number.
    cut_sets: Vec<String>,
    /// Whether cut sets above the requested order may exist.
    limited: bool,
    total: String,
    /// `None` where an event has no probability, or the diagram is too large.
    probability: Option<f64>,
    smallest: Vec<Vec<String>>,
}

fn open_psa(models: &[&Path], args: &SurviveArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let read = |path: &&Path| Ok((path.display().to_string(), files::read_open_psa(path)?));
    let contents = models.iter().map(read).collect::<Result<Vec<_>, Failure>>()?;
    let sources: Vec<Source<'_>> = contents.iter().map(|(name, text)| Source { name, text }).collect();
    let model =
        survival::open_psa::read(&sources, Options::default()).map_err(|error| Failure::input(error.to_string()))?;
    let order = args.order.map(usize::from);
    let mut reports = Vec::new();
    for top in &model.tops {
        let tree = model.fault_tree(top);
        let mut analysis = Analysis::new(&tree, Limits::default()).map_err(failed)?;
        let counts = analysis.cut_set_counts(order).map_err(failed)?;
        let sets = analysis.cut_sets(order.or(Some(DEFAULT_ORDER)), MAX_CUT_SETS).map_err(failed)?;
        reports.push(TopReport {
            fault_tree: top.fault_tree.clone(),
            gate: top.gate.clone(),
            coherent: analysis.is_coherent(),
            total: counts.total().to_string(),
            cut_sets: counts.by_order.iter().map(u128::to_string).collect(),
            limited: counts.limited,
            probability: analysis.probability().ok(),
            smallest: sets
                .into_iter()
                .map(|set| set.into_iter().map(|e| tree.events[e.0].name.clone()).collect())
                .collect(),
        });
    }
    if args.json {
        render::json(&reports);
        return Ok(ExitCode::SUCCESS);
    }
    for note in &model.notes {
        eprintln!("{note}");
    }
    for report in &reports {
        let orders: Vec<String> = report
            .cut_sets
            .iter()
            .enumerate()
            .filter(|(_, count)| *count != "0")
            .map(|(order, count)| format!("{order}: {count}"))
            .collect();
        let arguments = [
            ("tree", report.fault_tree.clone()),
            ("gate", report.gate.clone()),
            ("total", report.total.clone()),
            ("orders", orders.join(", ")),
            ("probability", report.probability.map_or_else(|| "-".to_owned(), |p| format!("{p:e}"))),
        ];
        println!("{}", texts.get(if report.limited { "open-psa-limited" } else { "open-psa-top" }, &arguments));
    }
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::parse_hosts;

    #[test]
    fn host_lists_accept_common_separators() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let parse = |lists: &[&str]| {
            let lists: Vec<String> = lists.iter().map(|list| (*list).to_owned()).collect();
            parse_hosts(&cluster, &lists).ok().map(|found| found.into_iter().map(|h| h.0).collect::<Vec<_>>())
        };
        let both = Some(vec!["node1".to_owned(), "node2".to_owned()]);
        for lists in
            [&["node1,node2"][..], &["node1, node2"], &["node1，node2"], &["node1,node2,"], &["node1", "node2"]]
        {
            assert_eq!(parse(lists), both, "{lists:?}");
        }
        assert_eq!(parse(&[]), Some(vec![]));
        // An empty shell variable is an error.
        assert_eq!((parse(&[""]), parse(&["node9"])), (None, None));
    }
}
