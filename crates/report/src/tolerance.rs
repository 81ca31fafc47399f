//! Describes the calculated failure tolerance, and compares it between two cluster files.

use std::cmp::Ordering;
use std::collections::BTreeSet;

use components::Capability;
use messages::Texts;
use survival::survey::{CapabilitySurvey, Survey};

/// The number of hosts that may fail at once and, if it differs, the number that may fail one by one.
pub fn margin(c: &CapabilitySurvey, texts: &Texts) -> String {
    if !c.works {
        return texts.plain("state-lost");
    }
    let many = || texts.plain("margin-many");
    let shown = |m: Option<usize>| m.map_or_else(many, |m| m.to_string());
    if c.margin == c.margin_settled {
        return shown(c.margin);
    }
    texts.get("margin-and-settled", &[("now", shown(c.margin)), ("settled", shown(c.margin_settled))])
}

/// A capability's margin in two cluster files. `None` means that the file lacks the capability.
pub struct Comparison {
    pub capability: Capability,
    pub before: Option<String>,
    pub after: Option<String>,
    /// `Less` if the tolerance decreases.
    pub trend: Ordering,
}

/// Compares every capability that occurs in `before` or `after`.
pub fn compare(before: &Survey, after: &Survey, texts: &Texts) -> Vec<Comparison> {
    let all: BTreeSet<_> = before.capabilities.iter().chain(&after.capabilities).map(|c| c.capability).collect();
    let compare = |capability| {
        let [old, new] = [before, after].map(|survey| survey.capabilities.iter().find(|c| c.capability == capability));
        let rank = |c: &CapabilitySurvey| (c.works, [c.margin, c.margin_settled].map(|m| m.unwrap_or(usize::MAX)));
        let [before, after] = [old, new].map(|c| c.map(|c| margin(c, texts)));
        Comparison { capability, before, after, trend: new.map(rank).cmp(&old.map(rank)) }
    };
    all.into_iter().map(compare).collect()
}
