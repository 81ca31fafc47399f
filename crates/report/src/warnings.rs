//! The wording of the warnings about a valid cluster file, shared by the CLI and the web console.

use std::collections::BTreeMap;

use components::Severity;
use messages::Texts;
use model::Cluster;

use crate::{Line, Tone};

/// The maximum number of warnings or problems of one kind that are shown.
pub const MAX_PER_KIND: usize = 5;
/// The maximum number of items that [`join_abbreviated`] shows.
const MAX_LISTED: usize = 10;

/// Likely mistakes in a valid file.
pub fn file_warnings(cluster: &Cluster, texts: &Texts) -> Vec<Line> {
    let mut warnings = Vec::new();
    let mut respelled: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
    for r in &cluster.respelled {
        respelled.entry((&r.written, &r.taken_for)).or_default().push(r.host.as_str());
    }
    if !respelled.is_empty() {
        let mut warning = Line::new(Tone::Warning, "failure-domains-respelled", &[], texts);
        for ((written, taken), hosts) in respelled.iter().take(MAX_PER_KIND) {
            let hosts = join_abbreviated(hosts.iter().map(|host| (*host).to_owned()));
            let arguments = [("written", (*written).to_owned()), ("taken", (*taken).to_owned()), ("hosts", hosts)];
            warning.text += &format!("\n    {}", texts.get("failure-domain-respelled", &arguments));
        }
        if let Some(count) = respelled.len().checked_sub(MAX_PER_KIND).filter(|more| *more > 0) {
            let arguments = [("count", count.to_string())];
            warning.text += &format!("\n    {}", texts.get("failure-domains-respelled-more", &arguments));
        }
        warnings.push(warning);
    }
    if let Some(why) = &cluster.kubernetes_lacks {
        warnings.push(Line::from_note(Tone::Warning, &wire::Note::new("kubernetes-lacks").with("why", why), texts));
    }
    warnings.extend(first_of_each_kind(&cluster.warnings, texts));
    let disjoint = cluster.disjoint_domain_kinds();
    if !disjoint.is_empty() {
        let kinds = join_abbreviated(disjoint.iter().map(|(kinds, host)| format!("{} ({host})", kinds.join(" + "))));
        warnings.push(Line::new(Tone::Warning, "failure-domain-kinds", &[("kinds", kinds)], texts));
    }
    warnings
}

/// The first few warnings of each kind, and the number of the others.
pub fn first_of_each_kind(all: &[model::FileWarning], texts: &Texts) -> Vec<Line> {
    let (mut warnings, mut counts) = (Vec::new(), BTreeMap::<String, usize>::new());
    for warning in all {
        let (id, arguments) = match warning {
            model::FileWarning::EmptyTls(endpoint) => ("tls-empty".to_owned(), vec![("endpoint", endpoint.clone())]),
            model::FileWarning::InvalidIpAddress(name) => ("no-address".to_owned(), vec![("name", name.clone())]),
            model::FileWarning::NoValue(key, line) => {
                ("no-value".to_owned(), vec![("key", key.clone()), ("line", line.to_string())])
            }
            model::FileWarning::Misread { kind, args } => (format!("misread-{kind}"), args.clone()),
        };
        let count = counts.entry(id.clone()).or_default();
        *count += 1;
        warnings.extend((*count <= MAX_PER_KIND).then(|| Line::new(Tone::Warning, &id, &arguments, texts)));
    }
    let more = all.len() - warnings.len();
    warnings.extend((more > 0).then(|| Line::new(Tone::Warning, "doubts-more", &[("count", more.to_string())], texts)));
    warnings
}

/// The components' preflight warnings that need no hosts.
pub fn component_warnings(cluster: &Cluster, texts: &Texts) -> Vec<Line> {
    let found = components::all().iter().flat_map(|component| component.preflight().file_findings(cluster));
    let warnings = found
        .filter(|(severity, _)| *severity != Severity::Info)
        .map(|(_, note)| Line::from_note(Tone::Warning, &note, texts));
    let conflicts = crate::versions::conflicts(cluster).into_iter().map(|(severity, host, note)| {
        let line = Line::from_note(Tone::Warning, &note, texts);
        if severity == Severity::Error {
            Line::new(Tone::Warning, "apply-would-refuse", &[("why", format!("{host}: {line}"))], texts)
        } else {
            line
        }
    });
    conflicts.chain(warnings).collect()
}

/// Joins the first few items, with an ellipsis if there are more.
pub fn join_abbreviated(items: impl ExactSizeIterator<Item = String>) -> String {
    let more = if items.len() > MAX_LISTED { ", …" } else { "" };
    items.take(MAX_LISTED).collect::<Vec<_>>().join(", ") + more
}
