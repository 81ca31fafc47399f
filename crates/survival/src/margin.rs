//! The margin: how many additional host failures a rule tolerates in the worst case.

use components::{Losses, Rule};
use model::HostName;
use serde::{Deserialize, Serialize};

use crate::formula::Formula;

/// Limits the reported fatal sets: the sets of hosts whose loss breaks the rule.
pub const MAX_FATAL_SETS: usize = 20;

/// The failure tolerance of a rule in the current state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Margin {
    /// Whether the rule holds now.
    pub works: bool,
    /// How many more hosts may fail in the worst case. 0 if a single failure breaks the rule or it is already broken,
    /// and `None` if it tolerates every failure that was tried.
    pub survives: Option<usize>,
    /// The smallest sets of additional hosts whose loss breaks the rule: at most [`MAX_FATAL_SETS`], in the given host
    /// order.
    pub smallest: Vec<Vec<HostName>>,
}

/// The margin of a rule. `up` returns whether a leaf holds now. Losing a host fails all its leaves.
///
/// Tries every set of up to `limit` of the `hosts`, smallest first, so the result is exact. The time is O(n^`limit`),
/// where n counts only hosts that can affect the result. Large groups of interchangeable hosts do not count.
pub fn margin(
    rule: &Rule,
    hosts: &[HostName],
    losses: Losses,
    up: &dyn Fn(&str, &HostName) -> bool,
    limit: usize,
) -> Margin {
    let mut formula = Formula::new(rule, hosts, losses, up);
    if !formula.holds() {
        return Margin { works: false, survives: Some(0), smallest: Vec::new() };
    }
    let candidates = formula.candidates(limit);
    for size in 1..=limit.min(candidates.len()) {
        let mut fatal = Vec::new();
        search(&mut formula, &candidates, size, &mut Vec::new(), &mut fatal);
        if !fatal.is_empty() {
            let to_names = |set: Vec<usize>| set.into_iter().map(|h| hosts[h].clone()).collect();
            return Margin {
                works: true,
                survives: Some(size - 1),
                smallest: fatal.into_iter().map(to_names).collect(),
            };
        }
    }
    Margin { works: true, survives: None, smallest: Vec::new() }
}

/// Collects the fatal sets that consist of `lost` and `remaining` additional `candidates`. No smaller set may be fatal.
fn search(
    formula: &mut Formula,
    candidates: &[usize],
    remaining: usize,
    lost: &mut Vec<usize>,
    fatal: &mut Vec<Vec<usize>>,
) {
    let Some(rest) = remaining.checked_sub(1) else {
        if !formula.holds() {
            fatal.push(lost.clone());
        }
        return;
    };
    for (index, &host) in candidates.iter().enumerate() {
        if fatal.len() >= MAX_FATAL_SETS || candidates.len() - index < remaining {
            return;
        }
        formula.lose(host);
        lost.push(host);
        search(formula, &candidates[index + 1..], rest, lost, fatal);
        lost.pop();
        formula.restore(host);
    }
}
