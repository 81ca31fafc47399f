//! Leftovers: resources in a host's manifest that are no longer desired, and the steps that remove them.
//!
//! Files are removed before other units start, and units after their replacements run. A unit that serves data is never
//! removed: a cluster file that drops it is refused ([`crate::preflight`]).

use std::collections::BTreeMap;

use components::{Component, LEFTOVERS, installed};
use model::HostName;
use wire::{Facts, Resource};

use crate::desired::DesiredPart;
use crate::plan::{ChangeKind, PlannedChange, Stage, Step};

/// Resource kinds that are never removed: data, anything that other software may now use, and firewall rules, whose
/// removal would block access.
const RETAINED_KINDS: [&str; 10] = [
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
/// Files in this directory are removed together with the units.
const UNIT_DIRECTORY: &str = "/etc/systemd/system/";
/// Time to stop units.
const STEP_TIMEOUT_S: u64 = 180;

/// The keys of the resources in each host's manifest that no component desires, in creation order.
pub fn leftovers(parts: &[DesiredPart], facts: &BTreeMap<HostName, Facts>) -> BTreeMap<HostName, Vec<String>> {
    let mut leftovers = BTreeMap::new();
    let mut by_host: BTreeMap<&HostName, Vec<&DesiredPart>> = BTreeMap::new();
    parts.iter().for_each(|part| by_host.entry(&part.host).or_default().push(part));
    for (host, facts) in facts {
        let parts = by_host.remove(host).unwrap_or_default();
        let desired: Vec<&Resource> = parts.iter().flat_map(|p| &p.resources).collect();
        let in_use = parts.iter().flat_map(|p| p.component.in_use(facts));
        let keys: Vec<String> = desired.iter().map(|r| r.key()).chain(in_use).collect();
        // A host that returns to packages keeps the image's resources until the packages are installed.
        let from_image = desired.iter().any(|r| matches!(r, Resource::Package { image: Some(_), .. }));
        let certificates: Vec<String> = desired
            .iter()
            .filter_map(|r| match r {
                Resource::Certificate(c) => Some(format!("file:{}/", c.dir.display())),
                _ => None,
            })
            .collect();
        let obsolete: Vec<String> = facts
            .owned
            .iter()
            .filter(|k| !keys.contains(k))
            .filter(|k| !certificates.iter().any(|c| k.starts_with(c)))
            .filter(|k| from_image || !installed::is_image_resource(k))
            .filter(|k| !RETAINED_KINDS.iter().any(|p| k.starts_with(p)))
            .cloned()
            .collect();
        if !obsolete.is_empty() {
            leftovers.insert(host.clone(), obsolete);
        }
    }
    leftovers
}

/// The component whose data a leftover unit serves.
pub fn data_owner(key: &str) -> Option<&'static dyn Component> {
    let unit = key.strip_prefix("unit:")?;
    components::all().iter().copied().find(|c| c.data_unit() == Some(unit))
}

/// The steps that remove the leftovers.
pub fn steps(leftovers: &BTreeMap<HostName, Vec<String>>) -> Vec<Step> {
    let host_steps = |(host, keys): (&HostName, &Vec<String>)| {
        let (late, early): (Vec<_>, Vec<_>) =
            keys.iter().filter(|k| data_owner(k).is_none()).cloned().partition(|k| is_removed_with_units(k));
        // Stop units before their files are removed. Otherwise, remove in reverse creation order.
        let (units, rest): (Vec<_>, Vec<_>) = late.into_iter().rev().partition(|k| k.starts_with("unit:"));
        let early: Vec<_> = early.into_iter().rev().collect();
        [(Stage::Configure, early), (Stage::Run, [units, rest].concat())].map(|(stage, keys)| step(host, stage, keys))
    };
    leftovers.iter().flat_map(host_steps).filter(|s| !s.resources.is_empty()).collect()
}

fn is_removed_with_units(key: &str) -> bool {
    let path = key.split_once(':').map_or("", |(_, name)| name);
    key.starts_with("unit:") || key.starts_with("mountPoint:") || path.starts_with(UNIT_DIRECTORY)
}

fn step(host: &HostName, stage: Stage, keys: Vec<String>) -> Step {
    let change =
        |key: &String| PlannedChange { key: key.clone(), kind: ChangeKind::Remove, changes: vec![], drift: false };
    Step {
        id: format!("{LEFTOVERS}/{host}/{}", stage.id()),
        number: components::component_number(LEFTOVERS),
        component: LEFTOVERS.to_owned(),
        host: host.clone(),
        stage,
        changes: keys.iter().map(change).collect(),
        disturbs: keys.iter().any(|k| k.starts_with("unit:")),
        resources: keys.into_iter().map(|key| Resource::TakeBack { key }).collect(),
        needs: vec![],
        awaits: vec![],
        blocked: None,
        limit_s: STEP_TIMEOUT_S,
    }
}
