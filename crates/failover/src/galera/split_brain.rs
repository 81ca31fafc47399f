//! Detects split brain: a second primary component, which `pc.bootstrap` or `galera_new_cluster` creates alongside a
//! running cluster.
//!
//! A small component is not an error by itself: members that leave gracefully reduce the quorum.

/// The size of the largest primary component among `peers` that shares no member with `own`.
///
/// A view lists its members' addresses, and an empty one for an arbitrator. A peer outside any primary component has an
/// empty view. An outdated view of the same component still overlaps.
pub fn largest_disjoint_component<'v>(own: &[String], peers: impl IntoIterator<Item = &'v [String]>) -> Option<usize> {
    let is_disjoint = |view: &&[String]| view.iter().all(|member| member.is_empty() || !own.contains(member));
    peers.into_iter().filter(|view| !own.is_empty() && !view.is_empty()).filter(is_disjoint).map(<[_]>::len).max()
}

/// The sizes of this member's primary component and of another one that is at least as large.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Split {
    pub own: usize,
    pub rival: usize,
}

/// A member's response to a split brain. Each response includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SplitResponse {
    None,
    /// Of two equal components, only an operator knows which one to keep.
    Report,
    /// Marks the data as diverged, so that it cannot rejoin. Used while the operator has paused automatic repairs.
    MarkForked,
    Resync,
}

/// Acts on a split only when two consecutive observations agree, because views change while they are collected.
#[derive(Debug, Default)]
pub struct SplitDetector {
    previous: Option<Split>,
}

impl SplitDetector {
    pub fn observe(&mut self, current: Option<Split>, paused: bool) -> SplitResponse {
        match std::mem::replace(&mut self.previous, current).filter(|previous| Some(*previous) == current) {
            None => SplitResponse::None,
            Some(split) if split.own == split.rival => SplitResponse::Report,
            Some(_) if paused => SplitResponse::MarkForked,
            Some(_) => {
                self.previous = None;
                SplitResponse::Resync
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_confirmed_split_brain_resyncs_only_the_smaller_component() {
        use SplitResponse::{MarkForked, None as Wait, Report, Resync};
        let (smaller, equal) = (Some(Split { own: 1, rival: 2 }), Some(Split { own: 1, rival: 1 }));
        for (case, paused, observed, expected) in [
            ("smaller", false, [smaller; 3], [Wait, Resync, Wait]),
            ("seen once", false, [smaller, None, smaller], [Wait; 3]),
            ("the sizes change", false, [equal, smaller, equal], [Wait; 3]),
            ("a tie", false, [equal; 3], [Wait, Report, Report]),
            ("a pause", true, [smaller; 3], [Wait, MarkForked, MarkForked]),
        ] {
            let mut detector = SplitDetector::default();
            assert_eq!(observed.map(|split| detector.observe(split, paused)), expected, "{case}");
        }
    }

    #[test]
    fn only_disjoint_primary_components_are_a_split_brain() {
        let view = |text: &str| Vec::from_iter(text.chars().map(|member| member.to_string().replace('_', "")));
        for (case, own, peers, expected) in [
            ("one cluster", "abc", ["abc", "abc"], None),
            ("the last survivor", "a", ["", ""], None),
            ("a peer's view is outdated", "a", ["ab", "abc"], None),
            ("this member was bootstrapped", "c", ["ab", "ab"], Some(2)),
            ("a peer was bootstrapped", "ab", ["ab", "c"], Some(1)),
            ("the arbitrator is with the peer", "b", ["a_", ""], Some(2)),
            ("this member is not primary", "", ["ab", "ab"], None),
        ] {
            assert_eq!(
                largest_disjoint_component(&view(own), peers.map(view).iter().map(Vec::as_slice)),
                expected,
                "{case}"
            );
        }
    }
}
