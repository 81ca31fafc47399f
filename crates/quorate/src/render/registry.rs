//! The status of the bootstrap pair, and the difference between two bundles.

use bundle::Difference;
use messages::{Texts, format_utc};
use ops::registry::{Member, PairStatus};
use wire::registry::abbreviated_list;

use super::backup::format_size;
use super::{BAD, GOOD, WARN, table};

pub fn show_status(survey: &PairStatus, texts: &Texts) {
    let row = |host: &Member| {
        let state = match host {
            Member { reached: false, .. } => "bootstrap-is-away",
            Member { active: true, .. } => "bootstrap-is-active",
            Member { ready: true, .. } => "bootstrap-is-ready",
            _ => "bootstrap-is-unready",
        };
        let generations = host.generation.iter().map(|generation| {
            let (number, bundle) = (generation.number.to_string(), generation.content.bundle.clone());
            texts.get(
                "bootstrap-has",
                &[("number", number), ("bundle", bundle), ("pushed", format_utc(generation.pushed_ms))],
            )
        });
        let upload_counts = [("count", host.uploaded.to_string()), ("size", format_size(host.uploaded_bytes))];
        let uploaded = (host.uploaded > 0).then(|| texts.get("bootstrap-uploaded", &upload_counts));
        let role = if host.primary { "bootstrap-primary" } else { "bootstrap-standby" };
        [host.host.to_string(), texts.plain(role), texts.plain(state)]
            .into_iter()
            .chain(generations)
            .chain(uploaded)
            .collect()
    };
    table(&survey.hosts.iter().map(row).collect::<Vec<_>>()).iter().for_each(|line| println!("{line}"));
    let (style, symbol) =
        if survey.served == survey.tried && !survey.is_unavailable() { (GOOD, '✔') } else { (BAD, '✘') };
    let counts =
        [("name", survey.name.clone()), ("served", survey.served.to_string()), ("tried", survey.tried.to_string())];
    println!("{style}{symbol}{style:#} {}", texts.get("bootstrap-served", &counts));
    for (hosts, note) in &survey.faults {
        let hosts: Vec<_> = hosts.iter().map(ToString::to_string).collect();
        println!("{WARN}!{WARN:#} {}: {}", abbreviated_list(&hosts), texts.note(note));
    }
    survey.remarks.iter().for_each(|note| println!("{}", texts.note(note)));
}

/// Lists at most `limit` names of each kind.
pub fn difference(difference: &Difference, limit: usize, texts: &Texts) {
    for (symbol, names) in [('+', &difference.added), ('~', &difference.changed), ('-', &difference.removed)] {
        names.iter().take(limit).for_each(|name| println!("{symbol} {name}"));
        if names.len() > limit {
            println!("{symbol} …");
        }
    }
    let counts = [("added", &difference.added), ("changed", &difference.changed), ("removed", &difference.removed)];
    let mut arguments = counts.map(|(kind, names)| (kind, names.len().to_string())).to_vec();
    arguments.push(("size", format_size(difference.bytes)));
    println!("{}", texts.get("bundle-difference", &arguments));
}
