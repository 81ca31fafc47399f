//! Features that depend on a host's keepalived version.

use model::Engines;
use wire::Fact;
use wire::query::{self, Query, Versions};

use crate::component::HostFacts;
use crate::shared::packages::version_numbers;

const PACKAGE: &str = "keepalived";

pub(super) fn query() -> Query<Versions> {
    query::packages(vec![PACKAGE.to_owned()])
}

/// Whether keepalived supports `down_timer_adverts`. If the package is not installed yet, this uses the candidate
/// version that preflight found.
pub(super) fn has_down_timer(at: HostFacts<'_>) -> bool {
    let lacks =
        |fact: &Fact| matches!(fact, Fact::Packages(all) if all.get(PACKAGE).is_some_and(|v| predates_down_timer(v)));
    matches!(at.cluster.engines, Some(Engines::Image { .. })) || !at.facts.answers.values().any(lacks)
}

/// A damaged engine image reports an empty version. Every image has a keepalived with the timer.
fn predates_down_timer(version: &str) -> bool {
    !version.is_empty() && version_numbers(version).lt([2, 2, 3])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_down_timer_needs_keepalived_2_2_3() {
        let versions = ["1:2.0.19-2", "1:2.1.5-0.2+deb11u1", "2.2.2-9", "2.2.3", "1:2.2.7-1+b2", "1:2.3.3-1"];
        assert_eq!(versions.map(predates_down_timer), [true, true, true, false, false, false]);
        assert!(!predates_down_timer(""), "repairing an image must not change the timers");
    }
}
