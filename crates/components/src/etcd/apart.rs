//! Members of one file that are of two clusters: one was restored or recovered, and the other one was away meanwhile.

use model::{Host, HostName};
use wire::Note;
use wire::facts::EtcdMember;

use crate::component::Reports;

/// A host, and whom its member takes for the members.
pub(super) type Word<'a> = (&'a Host, &'a [EtcdMember]);

/// Members get new numbers in every cluster.
pub(super) fn same(one: &[EtcdMember], other: &[EtcdMember]) -> bool {
    one.iter().any(|member| other.iter().any(|o| o.id == member.id))
}

/// The words of those whose cluster has most of its voters running.
pub(super) fn with_quorum<'a>(words: &[Word<'a>]) -> Vec<Word<'a>> {
    let has_quorum = |(_, list): &&Word<'a>| {
        let voters = || list.iter().filter(|member| !member.learner);
        let runs = |m: &&EtcdMember| words.iter().any(|(host, own)| host.name.as_str() == m.name && same(own, list));
        voters().filter(runs).count() * 2 > voters().count()
    };
    words.iter().filter(has_quorum).copied().collect()
}

pub(super) fn two_clusters(one: &HostName, other: &HostName) -> Note {
    Note::new("etcd-two-clusters").with("one", one).with("other", other)
}

/// The same by what probes saw: two members take writes under two leaders, and one does not know the other.
pub(super) fn seen(component: &str, reports: &Reports) -> Option<(HostName, Note)> {
    let writes = reports.iter().filter_map(|(host, reports)| {
        let report = reports.iter().find(|r| r.component == component && r.ok && r.readings.contains_key("members"))?;
        Some((host, report.readings.get("leader")?, report.readings.get("members")?))
    });
    let writes: Vec<_> = writes.collect();
    writes.iter().find_map(|(one, leader, members)| {
        let unknown = |host: &HostName| members.split(' ').all(|name| name != host.as_str());
        let (other, ..) = writes.iter().find(|(other, led_by, _)| led_by != leader && unknown(other))?;
        Some(((*one).clone(), two_clusters(one, other)))
    })
}
