//! Records which hosts are in maintenance, and moves etcd leadership away from this host if it is one of them.

use std::time::{Duration, Instant};

use host_etcd::{Access, Client, Trouble};
use host_system::Error;
use host_system::store::{Store, replace};
use wire::facts::EtcdMember;
use wire::maintenance::{FILE, Maintenance};

/// For etcd to change its leader.
const HAND_ON: Duration = Duration::from_secs(5);
/// For another member to say that it is there.
const ANSWER: Duration = Duration::from_millis(500);

/// Notes them. If this host is one of them, its etcd stops leading; what else it leads its agent gives to others.
pub fn note(store: &Store, me: &str, list: &Maintenance) -> Result<(), Error> {
    let text = serde_json::to_vec(list).unwrap_or_default();
    // The agent has an account of its own.
    replace(&store.root().join(FILE), &text, 0o644)?;
    for own in [host_etcd::own(), host_etcd::of_kubernetes()].iter().filter(|_| list.has(me)) {
        if let Err(trouble) = hand_on_etcd(own, list) {
            // The others elect one by themselves when it stops.
            tracing::warn!(?trouble, "cannot transfer etcd leadership away from this host");
        }
    }
    if let Err(why) = host_kubernetes::end_maintenance(me) {
        tracing::warn!(%why, "cannot uncordon the node; quorate-kube-keeper will retry");
    }
    Ok(())
}

fn hand_on_etcd(own: &Access, list: &Maintenance) -> Result<(), Trouble> {
    let Ok(client) = Client::new(own) else { return Ok(()) };
    let deadline = Instant::now() + HAND_ON;
    let status = client.status(deadline)?;
    if status.leader != status.member() {
        return Ok(());
    }
    let heir = heirs(client.members(deadline)?, list).find(|member| answers(own, member));
    heir.map_or(Ok(()), |heir| client.hand_on(&heir.id, deadline))
}

/// The members that may lead.
fn heirs(members: Vec<EtcdMember>, list: &Maintenance) -> impl Iterator<Item = EtcdMember> {
    members.into_iter().filter(|member| !list.has(&member.name) && !member.learner)
}

/// etcd takes no writes while it waits for a member that is gone to take the lead.
fn answers(own: &Access, member: &EtcdMember) -> bool {
    let endpoints = member.client_urls.iter().filter_map(|url| url.strip_prefix("https://")?.parse().ok()).collect();
    let client = Client::new(&Access { endpoints, ..own.clone() });
    client.and_then(|client| client.status(Instant::now() + ANSWER)).is_ok()
}

#[cfg(test)]
mod tests {
    use wire::maintenance::Maintained;

    use super::*;

    #[test]
    fn the_lead_of_etcd_goes_to_no_learner_and_to_no_host_that_is_drained_too() {
        let member = |(name, learner): (&str, bool)| EtcdMember { name: name.into(), learner, ..EtcdMember::default() };
        let members = [("node1", false), ("node2", false), ("node3", true), ("node4", false)].map(member);
        let drained = |host: &str| Maintained { host: host.into(), since_ms: 0, by: String::new(), quiet: false };
        let list = Maintenance { changed_ms: 1, hosts: ["node1", "node2"].map(drained).into() };
        assert_eq!(heirs(members.into(), &list).map(|heir| heir.name).collect::<Vec<_>>(), ["node4"]);
    }
}
