//! Recognizes a second primary component, which `pc.bootstrap` or `galera_new_cluster` creates beside a running cluster.
//!
//! A small component is not wrong by itself: members that leave gracefully reduce the quorum.

/// The size of the largest primary component among `peers` that shares no member with `own`.
///
/// A view lists its members' addresses, and an empty one for an arbitrator. A peer outside any primary component has an
/// empty view. An outdated view of the same component still overlaps.
pub fn rival_size<'v>(own: &[String], peers: impl IntoIterator<Item = &'v [String]>) -> Option<usize> {
    let is_disjoint = |view: &&[String]| view.iter().all(|member| member.is_empty() || !own.contains(member));
    peers.into_iter().filter(|view| !own.is_empty() && !view.is_empty()).filter(is_disjoint).map(<[_]>::len).max()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_disjoint_primary_components_are_rivals() {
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
            assert_eq!(rival_size(&view(own), peers.map(view).iter().map(Vec::as_slice)), expected, "{case}");
        }
    }
}
