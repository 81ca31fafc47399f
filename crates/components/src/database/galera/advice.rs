//! Advises the operator how to recover Galera after a full outage. The host is chosen by the code that `apply` and the
//! recovery daemon use, so the advice cannot contradict them.

use model::{Host, HostName};
use serde::Serialize;
use wire::Note;
use wire::facts::GaleraPosition;

use super::membership::{Reached, can_lead, leader, reached, waits};
use crate::component::ClusterFacts;
use crate::database::mode;
use crate::database::server::UNIT;

/// How to start a cluster that has no primary component among its reachable members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Recovery {
    /// The reachable member with the latest writes, if that can be determined.
    pub most_advanced: Option<HostName>,
    /// The host for `apply --recover-with`. `None` if that flag is unnecessary, or no host can be recommended.
    pub recover_with: Option<HostName>,
    pub advice: Note,
    /// What following the advice may lose.
    pub risks: Vec<Note>,
}

/// The last committed write of a member, as far as it can be known without stopping it.
pub fn seqno(position: &GaleraPosition) -> Option<i64> {
    position.seqno.or(position.start_seqno)
}

/// `None` while a reachable member is in a primary component.
pub fn recovery(view: ClusterFacts<'_>) -> Option<Recovery> {
    // A recovery stops the waiting members, and then finds the positions that they started with.
    let positions: Vec<_> =
        reached(view).into_iter().map(|(host, p)| (host, GaleraPosition { seqno: seqno(p), ..p.clone() })).collect();
    let reached: Vec<_> = positions.iter().map(|(host, position)| (*host, position)).collect();
    if reached.iter().any(|(_, p)| p.primary) {
        return None;
    }
    let absent = names(view.absent(&mode::galera_members(view.cluster)));
    let select = |wanted: &dyn Fn(&Host, &GaleraPosition) -> bool| {
        names(reached.iter().filter(|(host, p)| wanted(host, p)).map(|(host, _)| *host))
    };
    let is_unranked = |p: &GaleraPosition| can_lead(p) && (p.uuid.is_none() || p.seqno.is_none());
    let empty = select(&|host, p| !p.formed && !p.given_up && view.came_up(&host.name, UNIT));
    let unranked = select(&|_, p| is_unranked(p));
    let partitioned = select(&|_, p| p.running).map(|hosts| Note::new("galera-risk-partition").with("hosts", hosts));
    let mut risks = Vec::from_iter(partitioned);

    if absent.is_none() && empty.is_none() {
        let advice = match leader(view, &reached) {
            Ok(host) => Some((Note::new("galera-advice-apply").with("host", &host), Some(host))),
            Err(_) if reached.iter().all(|(_, p)| !p.formed) => Some((Note::new("galera-advice-deploy"), None)),
            Err(_) if unranked.is_some() && reached.iter().all(|(_, p)| !is_unranked(p) || waits(p)) => {
                Some((Note::new("galera-advice-compare"), None))
            }
            Err(_) => None,
        };
        if let Some((advice, most_advanced)) = advice {
            return Some(Recovery { most_advanced, recover_with: None, advice, risks });
        }
    }

    risks.extend(absent.map(|hosts| Note::new("galera-risk-unreachable").with("hosts", hosts)));
    risks.extend(empty.map(|hosts| Note::new("galera-risk-empty").with("hosts", hosts)));
    risks.extend(unranked.map(|hosts| Note::new("galera-risk-unranked").with("hosts", hosts)));
    let ranked: Vec<_> = reached.iter().copied().filter(|(_, p)| can_lead(p) && !is_unranked(p)).collect();
    let (advice, host) = match forced_leader(view, &ranked) {
        Ok(host) => (Note::new("galera-advice-recover-with").with("host", &host), Some(host)),
        Err(note) => (note, None),
    };
    Some(Recovery { most_advanced: host.clone(), recover_with: host, advice, risks })
}

fn forced_leader(view: ClusterFacts<'_>, ranked: &Reached<'_>) -> Result<HostName, Note> {
    if ranked.is_empty() { Err(Note::new("galera-advice-none")) } else { leader(view, ranked) }
}

fn names<'h>(hosts: impl IntoIterator<Item = &'h Host>) -> Option<String> {
    let names: Vec<_> = hosts.into_iter().map(|host| host.name.as_str()).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use wire::{Fact, FactQuery, Facts};

    use super::super::membership::decide;
    use super::*;
    use crate::component::Start;

    /// A seqno is a stopped member; `w` in front makes it wait for its peers, `r` run without quorum, and `o` belong to
    /// another cluster.
    fn member(word: &str) -> Option<GaleraPosition> {
        let seqno = word.trim_start_matches(['w', 'r', 'o']).parse().ok();
        let stopped = GaleraPosition { formed: true, uuid: Some("u".into()), seqno, ..GaleraPosition::default() };
        Some(match word {
            "absent" => return None,
            "empty" => GaleraPosition::default(),
            "discarded" => GaleraPosition { given_up: true, uuid: None, ..stopped },
            "primary" => GaleraPosition { running: true, unit_active: true, primary: true, ..stopped },
            _ if word.starts_with('w') => {
                GaleraPosition { unit_active: true, seqno: None, start_seqno: seqno, ..stopped }
            }
            _ if word.starts_with('r') => GaleraPosition { running: true, unit_active: true, ..stopped },
            _ if word.starts_with('o') => GaleraPosition { uuid: Some("v".into()), ..stopped },
            _ => stopped,
        })
    }

    fn facts(cluster: &model::Cluster, members: &str) -> BTreeMap<HostName, Facts> {
        let of = |(host, word): (&Host, &str)| {
            let answers = [(FactQuery::Galera.key(), Fact::Galera(member(word)?))].into();
            Some((host.name.clone(), Facts { answers, came_up: vec![UNIT.to_owned()], ..Facts::default() }))
        };
        cluster.hosts.iter().zip(members.split(' ')).filter_map(of).collect()
    }

    #[test]
    fn the_advice_names_the_most_advanced_member_and_every_risk() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        for (members, expected) in [
            ("5 primary absent", ""),
            ("5 7 6", "advice-apply host=node2"),
            ("7 7 discarded", "advice-apply host=node1"),
            ("w5 w6 w7", "advice-apply host=node3"),
            ("5 w? 6", "advice-compare"),
            ("r5 r5 r5", "advice-apply host=node1; risk-partition hosts=node1, node2, node3"),
            ("5 7 absent", "advice-recover-with host=node2; risk-unreachable hosts=node3"),
            ("w5 w7 absent", "advice-recover-with host=node2; risk-unreachable hosts=node3"),
            ("empty 7 8", "advice-recover-with host=node3; risk-empty hosts=node1"),
            ("5 ? 4", "advice-recover-with host=node1; risk-unranked hosts=node2"),
            (
                "r5 absent absent",
                "advice-recover-with host=node1; risk-partition hosts=node1; risk-unreachable hosts=node2, node3",
            ),
            ("5 o9 5", "several-clusters uuids=node1 u, node2 v, node3 u"),
            ("discarded empty absent", "advice-none; risk-unreachable hosts=node3; risk-empty hosts=node2"),
            ("absent absent absent", "advice-none; risk-unreachable hosts=node1, node2, node3"),
        ] {
            let facts = facts(&cluster, members);
            let recovery = recovery(ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None });
            let notes = recovery.iter().flat_map(|it| std::iter::once(&it.advice).chain(&it.risks));
            let said = notes.map(Note::to_string).collect::<Vec<_>>().join("; ");
            assert_eq!(said.replace("galera-", ""), expected, "{members}");
        }
    }

    #[test]
    fn following_the_advice_bootstraps_from_the_advised_host() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let words = ["5", "7", "o9", "?", "empty", "discarded", "absent"];
        let mut followed = 0;
        for index in 0..words.len().pow(3) {
            let members = [0, 1, 2].map(|place| words[index / words.len().pow(place) % words.len()]).join(" ");
            let facts = facts(&cluster, &members);
            let view = ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None };
            let Recovery { most_advanced, recover_with, risks, .. } = recovery(view).unwrap();
            let Some(host) = most_advanced else { continue };
            assert_eq!(recover_with.is_some(), !risks.is_empty(), "{members}");
            let starts = decide(ClusterFacts { recover_with: recover_with.as_ref(), ..view }).starts;
            assert!(matches!(&starts[&host], Start::With { flags, .. } if !flags.is_empty()), "{members}");
            followed += 1;
        }
        assert!(followed > 100, "{followed}");
    }
}
