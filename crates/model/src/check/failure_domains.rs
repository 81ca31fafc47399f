//! Merges different spellings of a failure domain, which is a kind and a name, such as `rack: a`. Two names for one
//! rack would overstate the failure tolerance.

use std::collections::BTreeMap;

use super::Findings;
use crate::codes;
use crate::raw;
use crate::types::{HostName, LookalikeDomain};
use crate::typos::character::has_lost_characters;
use crate::typos::lookalike::{canonical_spellings, is_typo};

/// Typo detection compares all pairs of kinds, so it is skipped above this unrealistic number.
const MAX_KINDS: usize = 50;

pub(super) fn check(host: &raw::Host, found: &mut Findings) {
    for (kind, name) in &host.failure_domain {
        if let Some(garbled) = [kind, &name.value].into_iter().find(|text| has_lost_characters(text)) {
            found.add(codes::LOST_CHARACTERS.at(name.span).arg("name", garbled));
        } else if let Some(invalid) = [kind, &name.value].into_iter().find(|text| !is_domain(text)) {
            found.add(codes::BAD_DOMAIN.at(name.span).arg("name", invalid));
        }
    }
}

fn is_domain(name: &str) -> bool {
    (1..=63).contains(&name.chars().count()) && !name.chars().any(char::is_control) && name.trim() == name
}

/// Each host's failure domains with normalised spellings, and the list of spellings that were changed.
pub(super) fn normalize(hosts: &[&raw::Host]) -> (Vec<BTreeMap<String, String>>, Vec<LookalikeDomain>) {
    let kinds = canonical_kinds(hosts);
    let kind = |written: &String| kinds.get(written.as_str()).copied().unwrap_or_default();
    // If one host has both spellings, they are distinct kinds.
    let kind_on = |host: &raw::Host, written: &String| {
        let twice = host.failure_domain.keys().filter(|other| kind(other) == kind(written)).count() > 1;
        if twice { written.clone() } else { kind(written).to_owned() }
    };
    let mut names: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for host in hosts {
        for (written, name) in &host.failure_domain {
            names.entry(kind_on(host, written)).or_default().push(&name.value);
        }
    }
    let names: BTreeMap<_, _> = names.into_iter().map(|(kind, names)| (kind, canonical_spellings(names))).collect();
    let mut respelled = Vec::new();
    let normalize = |host: &&raw::Host| {
        let domains = host.failure_domain.iter().map(|(written_kind, written)| {
            let kind = kind_on(host, written_kind);
            let name =
                names.get(&kind).and_then(|n| n.get(written.value.as_str())).copied().unwrap_or_default().to_owned();
            if (&kind, &name) != (written_kind, &written.value) {
                respelled.push(LookalikeDomain {
                    host: HostName(host.name.value.clone()),
                    written: format!("{written_kind}: {}", written.value),
                    taken_for: format!("{kind}: {name}"),
                });
            }
            (kind, name)
        });
        domains.collect()
    };
    (hosts.iter().map(normalize).collect(), respelled)
}

/// Maps each kind as written to its canonical spelling. A kind is a typo if it resembles a more common kind and no host
/// has both.
fn canonical_kinds<'a>(hosts: &[&'a raw::Host]) -> BTreeMap<&'a str, &'a str> {
    let mut kinds = canonical_spellings(hosts.iter().flat_map(|host| host.failure_domain.keys()).map(String::as_str));
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for written in hosts.iter().flat_map(|host| host.failure_domain.keys()) {
        *counts.entry(kinds[written.as_str()]).or_default() += 1;
    }
    if counts.len() > MAX_KINDS {
        return kinds;
    }
    let first = |kind: &str| hosts.iter().position(|h| h.failure_domain.keys().any(|k| kinds[k.as_str()] == kind));
    let mut by_frequency: Vec<&str> = counts.keys().copied().collect();
    by_frequency.sort_by_key(|kind| (std::cmp::Reverse(counts[kind]), first(kind)));
    let share_a_host = |a: &str, b: &str| {
        let has = |host: &raw::Host, kind: &str| host.failure_domain.keys().any(|k| kinds[k.as_str()] == kind);
        hosts.iter().any(|host| has(host, a) && has(host, b))
    };
    let mut corrections: BTreeMap<&str, &str> = BTreeMap::new();
    for (index, kind) in by_frequency.iter().enumerate() {
        let other = by_frequency[..index]
            .iter()
            .find(|other| !corrections.contains_key(*other) && is_typo(kind, other) && !share_a_host(kind, other));
        corrections.extend(other.map(|other| (*kind, *other)));
    }
    for kind in kinds.values_mut() {
        *kind = corrections.get(kind).copied().unwrap_or(kind);
    }
    kinds
}
