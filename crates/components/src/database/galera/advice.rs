//! Advises the operator how to recover Galera after a full outage. The host is chosen by the code that `apply` and the
//! recovery daemon use, so the advice cannot contradict them.

use std::collections::BTreeMap;

use model::{Cluster, Host, HostName};
use serde::Serialize;
use wire::facts::GaleraPosition;
use wire::{Note, code};

use super::membership::{ReachableMembers, bootstrap_member, can_bootstrap, is_waiting, reachable_members};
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
    /// The risks of following the advice.
    pub risks: Vec<Note>,
}

/// The last committed write of a member, if it is known without stopping the member.
pub fn seqno(position: &GaleraPosition) -> Option<i64> {
    position.seqno.or(position.start_seqno)
}

/// The recovery advice; `None` while a reachable member is in a primary component. `unreachable` has the reason for
/// each member without facts.
pub fn recovery(view: ClusterFacts<'_>, unreachable: &BTreeMap<HostName, Note>) -> Option<Recovery> {
    // A recovery stops the waiting members, and then finds the positions that they started with.
    let positions: Vec<_> = reachable_members(view)
        .into_iter()
        .map(|(host, p)| (host, GaleraPosition { seqno: seqno(p), ..p.clone() }))
        .collect();
    let reached: Vec<_> = positions.iter().map(|(host, position)| (*host, position)).collect();
    if reached.iter().any(|(_, p)| p.primary) {
        return None;
    }
    let absent = view.unreachable_hosts(&mode::galera_members(view.cluster));
    // A host that refuses the login or has another host key is running, and its member may be serving clients.
    let refuses = |host: &&Host| unreachable.get(&host.name).is_some_and(|note| note.code == code::HOST_REFUSES);
    if let Some(hosts) = join_names(absent.iter().copied().filter(refuses)) {
        let advice = Note::new("galera-advice-refused").with("hosts", hosts);
        return Some(Recovery { most_advanced: None, recover_with: None, advice, risks: vec![] });
    }
    let absent = join_names(absent);
    let select = |wanted: &dyn Fn(&Host, &GaleraPosition) -> bool| {
        join_names(reached.iter().filter(|(host, p)| wanted(host, p)).map(|(host, _)| *host))
    };
    let is_unranked = |p: &GaleraPosition| can_bootstrap(p) && (p.uuid.is_none() || p.seqno.is_none());
    let empty = select(&|host, p| !p.formed && !p.given_up && view.has_ever_started(&host.name, UNIT));
    let unranked = select(&|_, p| is_unranked(p));
    let running = select(&|_, p| p.running);
    let mut risks =
        Vec::from_iter(running.as_ref().map(|hosts| Note::new("galera-risk-partition").with("hosts", hosts)));

    if absent.is_none() && empty.is_none() {
        // A plain `apply` does not stop a running member, and only a stopped one can bootstrap.
        let stop = running.map(|hosts| Note::new("galera-advice-stop").with("hosts", hosts));
        let advice = match bootstrap_member(view, &reached) {
            Ok(host) => {
                Some((stop.unwrap_or_else(|| Note::new("galera-advice-apply").with("host", &host)), Some(host)))
            }
            Err(_) if reached.iter().all(|(_, p)| !p.formed) => Some((Note::new("galera-advice-deploy"), None)),
            Err(_) if unranked.is_some() && reached.iter().all(|(_, p)| !is_unranked(p) || is_waiting(p)) => {
                Some((stop.unwrap_or_else(|| Note::new("galera-advice-compare")), None))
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
    let ranked: Vec<_> = reached.iter().copied().filter(|(_, p)| can_bootstrap(p) && !is_unranked(p)).collect();
    let (advice, host) = match forced_bootstrap_member(view, &ranked) {
        Ok(host) => (Note::new("galera-advice-recover-with").with("host", &host), Some(host)),
        Err(note) => (note, None),
    };
    risks.extend(host.as_ref().and_then(|host| etcd_risk(view.cluster, host)));
    Some(Recovery { most_advanced: host.clone(), recover_with: host, advice, risks })
}

/// `--recover-with` also selects the member from which etcd recovers a lost quorum, regardless of its etcd state.
fn etcd_risk(cluster: &Cluster, host: &HostName) -> Option<Note> {
    let members = cluster.etcd_members();
    let is_member = members.iter().any(|member| member.name == *host);
    let members = join_names(members)?;
    Some(if is_member {
        Note::new("galera-risk-etcd-forced").with("host", host)
    } else {
        Note::new("galera-risk-etcd-elsewhere").with("host", host).with("members", members)
    })
}

fn forced_bootstrap_member(view: ClusterFacts<'_>, ranked: &ReachableMembers<'_>) -> Result<HostName, Note> {
    if ranked.is_empty() { Err(Note::new("galera-advice-none")) } else { bootstrap_member(view, ranked) }
}

fn join_names<'h>(hosts: impl IntoIterator<Item = &'h Host>) -> Option<String> {
    let names: Vec<_> = hosts.into_iter().map(|host| host.name.as_str()).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

#[cfg(test)]
mod tests {
    use wire::{Fact, FactQuery, Facts};

    use super::super::membership::decide;
    use super::*;
    use crate::component::Start;

    /// Parses a member's state. A bare seqno is a stopped member. Prefixes: `w` waits for its peers, `r` runs without
    /// quorum, `o` belongs to another cluster.
    fn member(spec: &str) -> Option<GaleraPosition> {
        let seqno = spec.trim_start_matches(['w', 'r', 'o']).parse().ok();
        let stopped = GaleraPosition { formed: true, uuid: Some("u".into()), seqno, ..GaleraPosition::default() };
        Some(match spec {
            "absent" | "refuses" => return None,
            "empty" => GaleraPosition::default(),
            "discarded" => GaleraPosition { given_up: true, uuid: None, ..stopped },
            "primary" => GaleraPosition { running: true, unit_active: true, primary: true, ..stopped },
            _ if spec.starts_with('w') => {
                GaleraPosition { unit_active: true, seqno: None, start_seqno: seqno, waiting_ms: u64::MAX, ..stopped }
            }
            _ if spec.starts_with('r') => GaleraPosition { running: true, unit_active: true, ..stopped },
            _ if spec.starts_with('o') => GaleraPosition { uuid: Some("v".into()), ..stopped },
            _ => stopped,
        })
    }

    fn facts(cluster: &model::Cluster, members: &str) -> BTreeMap<HostName, Facts> {
        let host_facts = |(host, spec): (&Host, &str)| {
            let answers = [(FactQuery::Galera.key(), Fact::Galera(member(spec)?))].into();
            Some((host.name.clone(), Facts { answers, came_up: vec![UNIT.to_owned()], ..Facts::default() }))
        };
        cluster.hosts.iter().zip(members.split(' ')).filter_map(host_facts).collect()
    }

    #[test]
    fn recovery_advice_selects_the_most_advanced_member_and_lists_risks() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        for (members, expected) in [
            ("5 primary absent", ""),
            ("5 7 6", "advice-apply host=node2"),
            ("7 7 discarded", "advice-apply host=node1"),
            ("w5 w6 w7", "advice-apply host=node3"),
            ("5 w? 6", "advice-compare"),
            ("r5 r5 r5", "advice-stop hosts=node1, node2, node3; risk-partition hosts=node1, node2, node3"),
            ("5 r7 w6", "advice-stop hosts=node2; risk-partition hosts=node2"),
            ("r7 w? 6", "advice-stop hosts=node1; risk-partition hosts=node1"),
            ("5 refuses absent", "advice-refused hosts=node2"),
            ("primary refuses 5", ""),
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
            let reason = |(host, spec): (&Host, &str)| match spec {
                "absent" => Some((host.name.clone(), Note::new(code::HOST_UNREACHABLE))),
                "refuses" => Some((host.name.clone(), Note::new(code::HOST_REFUSES))),
                _ => None,
            };
            let unreachable = cluster.hosts.iter().zip(members.split(' ')).filter_map(reason).collect();
            let recovery =
                recovery(ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None }, &unreachable);
            let forced = recovery.as_ref().is_some_and(|it| it.recover_with.is_some());
            assert_eq!(forced, expected.starts_with("advice-recover-with"), "{members}");
            let notes = recovery.iter().flat_map(|it| std::iter::once(&it.advice).chain(&it.risks));
            let notes = notes.filter(|note| !note.code.starts_with("galera-risk-etcd"));
            let actual = notes.map(Note::to_string).collect::<Vec<_>>().join("; ");
            assert_eq!(actual.replace("galera-", ""), expected, "{members}");
        }
    }

    #[test]
    fn a_forced_galera_recovery_warns_about_its_effect_on_etcd() {
        let mut cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        cluster.hosts[0].roles.retain(|role| !matches!(role, model::Role::Control | model::Role::Etcd));
        for (members, expected) in [
            ("5 7 absent", Some("galera-risk-etcd-forced host=node2")),
            ("7 5 absent", Some("galera-risk-etcd-elsewhere host=node1 members=node2, node3")),
            ("5 7 6", None),
        ] {
            let facts = facts(&cluster, members);
            let view = ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None };
            let risks = recovery(view, &BTreeMap::new()).unwrap().risks;
            assert_eq!(risks.last().map(Note::to_string).as_deref(), expected, "{members}");
        }
    }

    #[test]
    fn following_the_advice_bootstraps_from_the_advised_host() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let specs = ["5", "7", "r5", "r7", "r?", "w5", "w7", "w?", "o9", "?", "empty", "discarded", "absent"];
        let mut followed = 0;
        for index in 0..specs.len().pow(3) {
            let mut states = [0, 1, 2].map(|digit| specs[index / specs.len().pow(digit) % specs.len()]);
            let members = states.join(" ");
            let view = ClusterFacts { cluster: &cluster, facts: &facts(&cluster, &members), recover_with: None };
            let Recovery { most_advanced, recover_with, advice, risks } = recovery(view, &BTreeMap::new()).unwrap();
            let Some(host) = most_advanced else { continue };
            let may_lose_writes = risks.iter().any(|risk| risk.code != "galera-risk-partition");
            assert_eq!(recover_with.is_some(), may_lose_writes, "{members}");

            // The operator stops the members listed in the advice. The first pass of `apply` stops those with
            // `Start::Prepare`.
            let mut stop = |stops: &dyn Fn(&HostName) -> bool| {
                for (_, state) in cluster.hosts.iter().zip(&mut states).filter(|(host, _)| stops(&host.name)) {
                    *state = state.trim_start_matches(['r', 'w']);
                }
                let facts = facts(&cluster, &states.join(" "));
                let view = ClusterFacts { cluster: &cluster, facts: &facts, recover_with: recover_with.as_ref() };
                let is_stopped =
                    reachable_members(view).iter().any(|(member, p)| member.name == host && !p.unit_active);
                (decide(view).starts, is_stopped)
            };
            let (first, _) =
                stop(&|name| advice.code == "galera-advice-stop" && advice.args["hosts"].contains(name.as_str()));
            let (starts, is_stopped) = stop(&|name| matches!(first.get(name), Some(Start::Prepare(_))));
            assert!(is_stopped, "a member that runs cannot bootstrap: {members}");
            assert!(matches!(&starts[&host], Start::WithFlags { flags, .. } if !flags.is_empty()), "{members}");
            followed += 1;
        }
        assert!(followed > 1000, "{followed}");
    }
}
