//! What is on hosts and no file asks for any more: found in their manifests, taken back by steps of its own.
//!
//! Files go before anything is started beside them, units once the others run that take their place. What serves data
//! is never among it: a file that no longer wants it is refused ([`crate::preflight`]).

use std::collections::BTreeMap;

use components::{Component, LEFTOVERS, installed};
use model::HostName;
use wire::{Facts, Resource};

use crate::desired::Part;
use crate::plan::{ChangeKind, PlannedChange, Stage, Step};

/// Kinds of things that stay: data, what others may have come to use, and the openings of a firewall, without which nobody
/// would get in.
const STAYING: [&str; 10] = [
    "containerImage:",
    "schema:",
    "account:",
    "table:",
    "user:",
    "package:",
    "gate:",
    "address:",
    "openings:",
    "owner:",
];
/// Where units are described: what lies there goes with them.
const UNITS: &str = "/etc/systemd/system/";
/// Seconds: stopping units.
const LIMIT: u64 = 180;

/// What the manifests hold that no part asks for, as resource keys in the order in which they were made.
pub fn leftovers(parts: &[Part], facts: &BTreeMap<HostName, Facts>) -> BTreeMap<HostName, Vec<String>> {
    let mut leftovers = BTreeMap::new();
    let mut by_host: BTreeMap<&HostName, Vec<&Part>> = BTreeMap::new();
    parts.iter().for_each(|part| by_host.entry(&part.host).or_default().push(part));
    for (host, facts) in facts {
        let parts = by_host.remove(host).unwrap_or_default();
        let wanted: Vec<&Resource> = parts.iter().flat_map(|p| &p.resources).collect();
        let in_use = parts.iter().flat_map(|p| p.component.in_use(facts));
        let keys: Vec<String> = wanted.iter().map(|r| r.key()).chain(in_use).collect();
        // A host that is to have packages again keeps what the image needs until it has them.
        let from_image = wanted.iter().any(|r| matches!(r, Resource::Package { image: Some(_), .. }));
        let certificates: Vec<String> = wanted
            .iter()
            .filter_map(|r| match r {
                Resource::Certificate(c) => Some(format!("file:{}/", c.dir.display())),
                _ => None,
            })
            .collect();
        let left: Vec<String> = facts
            .owned
            .iter()
            .filter(|k| !keys.contains(k))
            .filter(|k| !certificates.iter().any(|c| k.starts_with(c)))
            .filter(|k| from_image || !installed::is_of_image(k))
            .filter(|k| !STAYING.iter().any(|p| k.starts_with(p)))
            .cloned()
            .collect();
        if !left.is_empty() {
            leftovers.insert(host.clone(), left);
        }
    }
    leftovers
}

/// The component whose data a left unit serves.
pub fn serving_data(key: &str) -> Option<&'static dyn Component> {
    let unit = key.strip_prefix("unit:")?;
    components::all().iter().copied().find(|c| c.data_unit() == Some(unit))
}

/// The steps that take them back.
pub fn steps(leftovers: &BTreeMap<HostName, Vec<String>>) -> Vec<Step> {
    let of_host = |(host, keys): (&HostName, &Vec<String>)| {
        let (late, early): (Vec<_>, Vec<_>) =
            keys.iter().filter(|k| serving_data(k).is_none()).cloned().partition(|k| goes_with_units(k));
        // Nothing may run while its files go; otherwise what was made last goes first.
        let (units, rest): (Vec<_>, Vec<_>) = late.into_iter().rev().partition(|k| k.starts_with("unit:"));
        let early: Vec<_> = early.into_iter().rev().collect();
        [(Stage::Configure, early), (Stage::Run, [units, rest].concat())].map(|(stage, keys)| step(host, stage, keys))
    };
    leftovers.iter().flat_map(of_host).filter(|s| !s.resources.is_empty()).collect()
}

fn goes_with_units(key: &str) -> bool {
    let path = key.split_once(':').map_or("", |(_, name)| name);
    key.starts_with("unit:") || key.starts_with("mountPoint:") || path.starts_with(UNITS)
}

fn step(host: &HostName, stage: Stage, keys: Vec<String>) -> Step {
    let change =
        |key: &String| PlannedChange { key: key.clone(), kind: ChangeKind::Remove, changes: vec![], drift: false };
    Step {
        id: format!("{LEFTOVERS}/{host}/{}", stage.id()),
        number: components::number(LEFTOVERS),
        component: LEFTOVERS.to_owned(),
        host: host.clone(),
        stage,
        changes: keys.iter().map(change).collect(),
        disturbs: keys.iter().any(|k| k.starts_with("unit:")),
        resources: keys.into_iter().map(|key| Resource::TakeBack { key }).collect(),
        needs: vec![],
        awaits: vec![],
        blocked: None,
        limit_s: LIMIT,
    }
}
