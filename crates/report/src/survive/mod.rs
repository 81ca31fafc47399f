//! The HTML report of a cluster's failure tolerance, for decision makers and auditors.

mod assumptions;
mod summary;
mod tables;

use components::Capability;
use maud::{Markup, html};
use messages::Texts;
use model::Cluster;
use survival::CapabilityTree;
use survival::survey::Survey;

use super::{architecture, document, phrases, section, tree};

/// Renders the failure tolerance analysis. `trees` are drawn in order; a capability without one appears only in the
/// tables.
pub fn page(cluster: &Cluster, survey: &Survey, trees: &[(Capability, CapabilityTree)], texts: &Texts) -> String {
    let title = texts.get("page-survive-title", &[("cluster", survey.cluster.clone())]);
    let tree_drawings = html! {
        p { (texts.plain("page-trees-intro")) }
        (tree::legend(texts))
        @for (capability, fault_tree) in trees {
            h3 id=(format!("tree-of-{}", capability.id())) { (phrases::capability(texts, *capability)) }
            (tree::tree(*capability, fault_tree, texts))
        }
    };
    let single_points_section = html! {
        @if !survey.single_points.is_empty() || survey.single_parts.is_empty() { (summary::single_points(survey, texts)) }
        @for note in &survey.single_parts { p { (texts.note(note)) } }
        @for note in survey.split_brains.iter().chain(&survey.data_loss_risks) { p { strong { (texts.note(note)) } } }
    };
    let mut sections: Vec<(&str, &str, Markup)> = vec![
        ("single", "page-heading-single", single_points_section),
        ("capabilities", "page-heading-capabilities", tables::capabilities(survey, texts)),
        (
            "architecture-section",
            "page-heading-architecture",
            architecture::architecture(cluster, &survey.without, texts),
        ),
        ("losses", "page-heading-losses", tables::smallest_cut_sets(survey, texts)),
    ];
    if !survey.cuts.is_empty() {
        sections.push(("cuts", "page-heading-cuts", tables::partitions(survey, texts)));
    }
    if !trees.is_empty() {
        sections.push(("trees", "page-heading-trees", tree_drawings));
    }
    sections.push(("importance", "page-heading-importance", tables::importance(survey, texts)));
    sections.push(("basis", "page-heading-basis", assumptions::assumptions(cluster, texts)));
    let content = html! {
        header {
            h1 { (title) }
            p class="quiet" {
                (texts.get("page-survive-subtitle", &[("hosts", cluster.hosts.len().to_string())]))
            }
        }
        (summary::verdict(survey, texts))
        nav aria-label=(texts.plain("page-contents")) {
            ul { @for (id, heading, _) in &sections { li { a href=(format!("#{id}")) { (texts.plain(heading)) } } } }
        }
        @for (id, heading, content) in &sections { (section(id, &texts.plain(heading), content)) }
    };
    document(&title, &content, texts)
}
