//! Detects members that are in different etcd clusters, because one was offline during a restore or a recovery.

use model::{Host, HostName};
use wire::Note;
use wire::facts::EtcdMember;
use wire::reading::{ETCD_LEADER, ETCD_MEMBERS};

use crate::component::Reports;

/// A host, and the member list that its etcd reports.
pub(super) type MemberList<'a> = (&'a Host, &'a [EtcdMember]);

/// Whether two lists belong to the same cluster. Member IDs differ between clusters.
pub(super) fn is_same_cluster(one: &[EtcdMember], other: &[EtcdMember]) -> bool {
    one.iter().any(|member| other.iter().any(|o| o.id == member.id))
}

/// The lists of those hosts whose cluster has a majority of its voters running.
pub(super) fn with_quorum<'a>(lists: &[MemberList<'a>]) -> Vec<MemberList<'a>> {
    let has_quorum = |(_, list): &&MemberList<'a>| {
        let voters = || list.iter().filter(|member| !member.learner);
        let runs = |m: &&EtcdMember| {
            lists.iter().any(|(host, own)| host.name.as_str() == m.name && is_same_cluster(own, list))
        };
        voters().filter(runs).count() * 2 > voters().count()
    };
    lists.iter().filter(has_quorum).copied().collect()
}

pub(super) fn split_brain_note(one: &HostName, other: &HostName) -> Note {
    Note::new("etcd-two-clusters").with("one", one).with("other", other)
}

/// Detects a split from probe reports: two members accept writes under different leaders, and one does not list the
/// other.
pub(super) fn detect_split(component: &str, reports: &Reports) -> Option<(HostName, Note)> {
    let writable = reports.iter().filter_map(|(host, reports)| {
        let report =
            reports.iter().find(|r| r.component == component && r.ok && r.readings.contains_key(ETCD_MEMBERS))?;
        Some((host, report.readings.get(ETCD_LEADER)?, report.readings.get(ETCD_MEMBERS)?))
    });
    let writable: Vec<_> = writable.collect();
    writable.iter().find_map(|(one, leader, members)| {
        let unknown = |host: &HostName| members.split(' ').all(|name| name != host.as_str());
        let (other, ..) = writable.iter().find(|(other, other_leader, _)| other_leader != leader && unknown(other))?;
        Some(((*one).clone(), split_brain_note(one, other)))
    })
}
