//! Keeps the etcd leader off the database primary's host. If both failed together, a promotion would have to wait for
//! an etcd election.
//!
//! Only the primary transfers etcd leadership, and no host claims it, so it moves once and does not flap. A transfer
//! briefly stalls etcd, so it happens only after the cluster has been healthy for a while.

use std::time::Duration;

/// How long a host must have been the primary, with a synchronous replica, before a transfer.
const SETTLE_DELAY: Duration = Duration::from_secs(4);
/// How many Raft log entries the successor may lack. With more, etcd would wait for it.
const LAG_LIMIT: u64 = 100;

/// The status of an etcd member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EtcdMemberStatus {
    pub id: String,
    /// The ID of the leader that it follows, or its own ID if it is the leader.
    pub leader: String,
    /// Its Raft log index.
    pub index: u64,
    /// Whether its host runs a database server.
    pub has_database: bool,
    /// Whether its host is drained, is in maintenance, or has an impaired network.
    pub is_avoided: bool,
}

/// The member to which this host should transfer etcd leadership. `primary_for`: how long this host has been the
/// primary with a synchronous replica. `others`: all other configured members, with `None` for an unreachable one.
pub fn successor<'o>(
    primary_for: Option<Duration>,
    own: &EtcdMemberStatus,
    others: &'o [Option<EtcdMemberStatus>],
) -> Option<&'o str> {
    if own.id != own.leader || primary_for.is_none_or(|since| since < SETTLE_DELAY) {
        return None;
    }
    let others: Vec<&EtcdMemberStatus> = others.iter().map(Option::as_ref).collect::<Option<_>>()?;
    if others.iter().any(|other| other.leader != own.id) {
        return None;
    }
    let ready = others.into_iter().filter(|other| !other.is_avoided && other.index + LAG_LIMIT >= own.index);
    // A database host may become the primary and need another transfer. Ties follow the order of the cluster file.
    ready.min_by_key(|other| other.has_database).map(|other| other.id.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(id: &str, index: u64, database: bool) -> EtcdMemberStatus {
        EtcdMemberStatus { id: id.into(), leader: "1".into(), index, has_database: database, is_avoided: false }
    }

    const SETTLED: Option<Duration> = Some(SETTLE_DELAY);

    #[test]
    fn etcd_leadership_moves_to_a_host_without_a_database() {
        let own = member("1", 500, true);
        let chosen = |others: &[Option<EtcdMemberStatus>]| successor(SETTLED, &own, others).map(str::to_owned);
        let (database, other) = (|| Some(member("2", 500, true)), || Some(member("3", 500, false)));
        assert_eq!(chosen(&[database(), other()]).as_deref(), Some("3"));
        assert_eq!(chosen(&[database(), Some(member("4", 500, true))]).as_deref(), Some("2"));
        // etcd would wait for a lagging member.
        assert_eq!(chosen(&[database(), Some(member("3", 399, false))]).as_deref(), Some("2"));
        assert_eq!(chosen(&[Some(member("2", 399, true))]), None);
        assert_eq!(chosen(&[]), None);
    }

    #[test]
    fn etcd_leadership_never_moves_to_a_drained_host() {
        let own = member("1", 500, true);
        let drained = || Some(EtcdMemberStatus { is_avoided: true, ..member("2", 500, false) });
        assert_eq!(successor(SETTLED, &own, &[drained(), Some(member("3", 500, true))]), Some("3"));
        assert_eq!(successor(SETTLED, &own, &[drained()]), None);
    }

    #[test]
    fn etcd_leadership_stays_until_the_cluster_is_healthy_and_settled() {
        let own = member("1", 500, true);
        let others = [Some(member("2", 500, true)), Some(member("3", 500, false))];
        assert_eq!(successor(None, &own, &others), None);
        assert_eq!(successor(Some(SETTLE_DELAY / 2), &own, &others), None);
        assert_eq!(successor(SETTLED, &own, &[others[0].clone(), None]), None);
        // During an election, the members disagree about the leader.
        let elsewhere = EtcdMemberStatus { leader: "3".into(), ..member("3", 500, false) };
        assert_eq!(successor(SETTLED, &own, &[others[0].clone(), Some(elsewhere)]), None);
    }

    #[test]
    fn an_etcd_follower_does_not_transfer_leadership() {
        let others = [Some(member("1", 500, false)), Some(member("3", 500, false))];
        assert_eq!(successor(SETTLED, &member("2", 500, true), &others), None);
        assert_eq!(successor(SETTLED, &EtcdMemberStatus::default(), &[]), None);
    }
}
