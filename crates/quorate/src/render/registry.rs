//! The bootstrap pair, and the difference between two bundles.

use bundle::Difference;
use messages::{Texts, clock};
use ops::registry::{Member, Survey};
use wire::registry::abbreviated_list;

use super::backup::size;
use super::{BAD, GOOD, WARN, table};

pub fn survey(seen: &Survey, texts: &Texts) {
    let row = |host: &Member| {
        let state = match host {
            Member { reached: false, .. } => "bootstrap-is-away",
            Member { active: true, .. } => "bootstrap-is-active",
            Member { ready: true, .. } => "bootstrap-is-ready",
            _ => "bootstrap-is-unready",
        };
        let has = host.generation.iter().map(|generation| {
            let (number, bundle) = (generation.number.to_string(), generation.content.bundle.clone());
            texts.get(
                "bootstrap-has",
                &[("number", number), ("bundle", bundle), ("pushed", clock(generation.pushed_ms))],
            )
        });
        let about = [("count", host.uploaded.to_string()), ("size", size(host.uploaded_bytes))];
        let uploaded = (host.uploaded > 0).then(|| texts.get("bootstrap-uploaded", &about));
        let role = if host.primary { "bootstrap-primary" } else { "bootstrap-standby" };
        [host.host.to_string(), texts.plain(role), texts.plain(state)].into_iter().chain(has).chain(uploaded).collect()
    };
    table(&seen.hosts.iter().map(row).collect::<Vec<_>>()).iter().for_each(|line| println!("{line}"));
    let (style, sign) = if seen.served == seen.tried && !seen.is_lost() { (GOOD, '✔') } else { (BAD, '✘') };
    let counts = [("name", seen.name.clone()), ("served", seen.served.to_string()), ("tried", seen.tried.to_string())];
    println!("{style}{sign}{style:#} {}", texts.get("bootstrap-served", &counts));
    for (hosts, note) in &seen.faults {
        let hosts: Vec<_> = hosts.iter().map(ToString::to_string).collect();
        println!("{WARN}!{WARN:#} {}: {}", abbreviated_list(&hosts), texts.note(note));
    }
    seen.remarks.iter().for_each(|note| println!("{}", texts.note(note)));
}

/// Lists at most `most` names of each kind.
pub fn difference(found: &Difference, most: usize, texts: &Texts) {
    for (sign, names) in [('+', &found.added), ('~', &found.changed), ('-', &found.removed)] {
        names.iter().take(most).for_each(|name| println!("{sign} {name}"));
        if names.len() > most {
            println!("{sign} …");
        }
    }
    let counts = [("added", &found.added), ("changed", &found.changed), ("removed", &found.removed)];
    let mut arguments = counts.map(|(kind, names)| (kind, names.len().to_string())).to_vec();
    arguments.push(("size", size(found.bytes)));
    println!("{}", texts.get("bundle-difference", &arguments));
}
