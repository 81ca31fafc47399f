//! Selects a part of a plan: `--only etcd`, `--only node2`, `--only etcd/node2`, `--only etcd/node2/run`, `--except
//! etcd/node2`, `-j 1,2`, `-j 3+`.

use std::borrow::Cow;
use std::collections::BTreeMap;

use model::HostName;
use wire::{Note, Resource};

use crate::plan::{Plan, Stage, Step};

/// A filter for the steps of a plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// Components, hosts, components on hosts, or step identifiers; empty means all.
    pub only: Vec<String>,
    /// Steps to exclude, in the same format as `only`.
    pub except: Vec<String>,
    /// Inclusive ranges of component numbers; empty means all.
    pub numbers: Vec<(usize, usize)>,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a selection of steps: write numbers as 3, ranges as 2-4 or 3+, several with commas")]
pub struct SelectionError(pub String);

/// Parses the argument of `-j`, such as `1,2`, `3` or `3+`.
pub fn parse_numbers(text: &str) -> Result<Vec<(usize, usize)>, SelectionError> {
    let error = || SelectionError(text.to_owned());
    text.split(',')
        .map(|part| {
            let part = part.trim();
            let number = |s: &str| s.parse::<usize>().ok().filter(|n| *n > 0).ok_or_else(error);
            if let Some(from) = part.strip_suffix('+') {
                return Ok((number(from)?, usize::MAX));
            }
            match part.split_once('-') {
                Some((from, to)) => {
                    let (from, to) = (number(from)?, number(to)?);
                    if from <= to { Ok((from, to)) } else { Err(error()) }
                }
                None => Ok((number(part)?, number(part)?)),
            }
        })
        .collect()
}

/// Keeps only the selected steps. An excluded dependency counts as done, but its own dependencies are inherited, so a
/// rolling change stays sequential when a host in the middle is excluded.
pub fn select(mut plan: Plan, selection: &Selection) -> Plan {
    let mut inherited: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let needs_all_hosts = |step: &Step| step.resources.iter().any(Resource::requires_all_hosts);
    if plan.steps.iter().any(|step| needs_all_hosts(step) && !wants(selection, step)) {
        let rest = plan.steps.iter_mut().filter(|step| needs_all_hosts(step));
        rest.for_each(|step| step.blocked = Some(Note::new("growth-selected")));
    }
    plan.steps.retain_mut(|step| {
        let mut needs: Vec<String> = Vec::new();
        for need in std::mem::take(&mut step.needs) {
            match inherited.get(&need) {
                Some(transitive) => needs.extend(transitive.iter().cloned()),
                None => needs.push(need),
            }
        }
        needs.sort_unstable();
        needs.dedup();
        if wants(selection, step) {
            step.needs = needs;
            return true;
        }
        inherited.insert(step.id.clone(), needs);
        false
    });
    // Drop the remarks about excluded steps.
    let steps = &plan.steps;
    plan.remarks.retain(|note| note.args.get("step").is_none_or(|id| steps.iter().any(|s| s.id == *id)));
    plan
}

/// Replaces a component that has no steps with the one that deploys it.
fn step_name(name: &str) -> Cow<'_, str> {
    let descriptor = components::by_leaf(name).map(|component| component.descriptor());
    descriptor.and_then(|it| Some(name.replacen(it.id, it.deployed_with?, 1))).map_or(name.into(), Cow::Owned)
}

fn wants(selection: &Selection, step: &Step) -> bool {
    selection.wants(&step.component, &step.host, step.stage)
}

impl Selection {
    /// Whether a component is to be run on a host.
    pub fn covers(&self, component: &str, host: &HostName) -> bool {
        self.wants(component, host, Stage::Run)
    }

    fn wants(&self, component: &str, host: &HostName, stage: Stage) -> bool {
        let on_host = format!("{component}/{host}");
        let step = format!("{on_host}/{}", stage.id());
        let matches =
            |name: &String| name == host.as_str() || [component, &on_host, &step].contains(&&*step_name(name));
        let number = components::component_number(component);
        let is_included = self.only.is_empty() || self.only.iter().any(matches);
        let is_in_range = self.numbers.is_empty() || self.numbers.iter().any(|(a, b)| (*a..=*b).contains(&number));
        is_included && is_in_range && !self.except.iter().any(matches)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_watchdog_selects_the_steps_that_deploy_it() {
        let covers = |only: &str, component| {
            Selection { only: vec![only.to_owned()], ..Selection::default() }.covers(component, &"node1".into())
        };
        assert!(covers("watchdog", "agent") && covers("watchdog/node1", "agent"));
        assert!(!covers("watchdog", "etcd") && !covers("watchdog/node2", "agent"));
        let by_host = Selection { only: vec!["watchdog".to_owned()], ..Selection::default() };
        assert!(by_host.covers("etcd", &"watchdog".into()));
    }

    #[test]
    fn step_number_lists_and_ranges_are_parsed() {
        assert_eq!(parse_numbers("1,2").unwrap(), vec![(1, 1), (2, 2)]);
        assert_eq!(parse_numbers("3+").unwrap(), vec![(3, usize::MAX)]);
        assert_eq!(parse_numbers("2-4, 7").unwrap(), vec![(2, 4), (7, 7)]);
        for invalid in ["", "0", "x", "3++", "1,,2", "-", "4-2"] {
            assert!(parse_numbers(invalid).is_err(), "{invalid}");
        }
    }
}
