//! The way from one virtual IP to another without a moment in which clients find nobody: the new address serves before any
//! name points to it, and the old one goes when no name does any more.

use std::net::IpAddr;

use components::VipRoles;
use model::{Cluster, Endpoint, EndpointKind, Host, Owner, Through, Vip};
use wire::{Probe, Progress};

use crate::select::Selection;

/// The file before the one of this generation, for as long as no host has been brought to that one whole.
pub fn not_left<'p>(
    previous: Option<&str>,
    generation: u64,
    mut hosts: impl Iterator<Item = &'p Progress>,
) -> Option<Cluster> {
    model::parse(previous.filter(|_| hosts.all(|p| p.generation != Some(generation)))?).ok()
}

/// The cluster between the file that was applied last and this one: endpoints whose virtual IP changes answer at both
/// addresses, and names still point to the old one. `None` where no address moves.
pub fn between(before: &Cluster, after: &Cluster) -> Option<Cluster> {
    let mut taken: Vec<u8> = after.vips().map(|(_, vip)| vip.vrid).collect();
    let mut former = Vec::new();
    for (endpoint, vip) in before.vips() {
        let Some(now) = after.endpoint(&endpoint.name) else { continue };
        let moves = matches!(&now.kind, EndpointKind::Vip(new) if new.address != vip.address);
        // What the platform makes of a second address is not known.
        let ours = [endpoint, now].iter().all(|e| e.ports_by == Owner::Quorate);
        // The pair has one name and one port: nobody would be served at the old address.
        let renamed = endpoint.pair && components::registry::service(before) != components::registry::service(after);
        let serves_both = ours && !renamed && now.through.is_none_or(Through::serves_several_addresses);
        if !moves || !serves_both || wanted(after, vip.address) || !keeps_health_check((before, endpoint), (after, now))
        {
            continue;
        }
        // Also those that are none of the new one's: with another set of peers keepalived starts over, and lets go first.
        let had_link = |host: &Host| components::link_to(before, &host.name, vip.address).is_some();
        let can_hold = |host: &Host| !had_link(host) || after.service_link(host, vip.address).is_some();
        let candidates: Vec<_> =
            vip.candidates.iter().filter(|c| after.host(c).is_some_and(can_hold)).cloned().collect();
        // The same identifier, so that who holds the address goes on holding it; unless the new one has that.
        let free = std::iter::once(vip.vrid).chain((1..=u8::MAX).rev()).find(|id| !taken.contains(id));
        let (Some(vrid), false) = (free, candidates.is_empty()) else { continue };
        taken.push(vrid);
        let kind = EndpointKind::Vip(Vip { vrid, candidates, ..vip.clone() });
        former.push(Endpoint { kind, ports: endpoint.ports.clone(), former: true, ..now.clone() });
    }
    (!former.is_empty()).then(|| {
        let mut cluster = after.clone();
        cluster.endpoints.extend(former);
        cluster
    })
}

/// Whether an agent that still has the old configuration can approve the new address. Agents may be updated only after
/// that address answers, so the run would otherwise wait for it in vain.
fn keeps_health_check((before, was): (&Cluster, &Endpoint), (after, now): (&Cluster, &Endpoint)) -> bool {
    let (EndpointKind::Vip(old), EndpointKind::Vip(new)) = (&was.kind, &now.kind) else { return false };
    let has_proxy = |cluster: &Cluster| cluster.endpoints.iter().any(|e| e.proxied);
    let has_tls = |e: &Endpoint, port: &u16| e.tls.as_ref().is_some_and(|tls| tls.ports.contains(port));
    let on_gateway = now.proxied || now.name == model::PLATFORM;
    let same_gateway = has_proxy(before) == has_proxy(after)
        && was.ports.iter().all(|port| now.ports.contains(port) && has_tls(was, port) == has_tls(now, port));
    was.through == now.through
        && old.candidates.iter().any(|host| new.candidates.contains(host))
        && (!on_gateway || same_gateway)
}

/// Whether something else is to have the address.
fn wanted(cluster: &Cluster, address: IpAddr) -> bool {
    cluster.is_vip(address) || cluster.hosts.iter().flat_map(Host::own_addresses).any(|own| own == address)
}

/// What tells on a host whether clients are served at the former addresses.
pub fn probes_of_former(between: &Cluster, host: &Host) -> Vec<Probe> {
    let of_former = |probe: &Probe| {
        let mut tags = between.endpoints.iter().filter(|e| e.former).map(Endpoint::tag);
        tags.any(|tag| probe.name == format!("holds-{tag}") || probe.name.starts_with(&format!("reach-{tag}-")))
    };
    crate::health::probes(between, host).into_iter().filter(of_former).collect()
}

/// What makes both addresses answer: nothing else is done before the names move.
pub fn first(between: &Cluster) -> Selection {
    of(between, |addresses| addresses.serves)
}

/// What makes names point to the new addresses, and balancers take nobody in at the former ones.
pub fn last(between: &Cluster) -> Selection {
    of(between, |addresses| addresses.redirects)
}

fn of(between: &Cluster, part: fn(&VipRoles) -> bool) -> Selection {
    let only = components::all().iter().filter(|c| part(&c.disruption().vip_roles(between))).map(|c| c.id().to_owned());
    Selection { only: only.collect(), ..Selection::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster(replace: &[(&str, &str)]) -> Cluster {
        let text = replace.iter().fold(model::preset(model::Preset::ThreeNode).to_owned(), |t, (a, b)| t.replace(a, b));
        model::parse(&text).unwrap()
    }

    #[test]
    fn both_addresses_answer_while_one_takes_the_others_place() {
        let (before, after) = (cluster(&[]), cluster(&[("10.88.0.101", "10.88.0.111")]));
        assert_eq!(between(&before, &before), None);
        let between = between(&before, &after).unwrap();
        let of = |cluster: &Cluster| {
            let vips = cluster.vips().filter(|(e, _)| e.name == model::DATABASE);
            vips.map(|(e, vip)| (e.tag(), vip.address.to_string(), vip.vrid)).collect::<Vec<_>>()
        };
        let [old, new] = [&before, &after].map(|c| of(c).remove(0));
        assert_eq!(of(&between), [new, ("database-former".to_owned(), old.1, old.2)]);
        assert_eq!(first(&between).only, ["kernel", "balancer", "gateway", "vip"]);
        assert_eq!(last(&between).only, ["names", "balancer", "gateway"]);
    }

    #[test]
    fn addresses_that_change_places_are_not_held_twice() {
        let swapped = cluster(&[("10.88.0.101", "x"), ("10.88.0.100", "10.88.0.101"), ("x", "10.88.0.100")]);
        assert_eq!(between(&cluster(&[]), &swapped), None);
    }

    #[test]
    fn the_primary_of_a_replicated_database_holds_both_by_its_agent() {
        let text = include_str!("../../../examples/replication.yaml");
        let before = model::parse(text).unwrap();
        let (_, vip) = before.vips().find(|(e, _)| e.name == model::DATABASE).unwrap();
        let after = model::parse(&text.replace(&vip.address.to_string(), "10.88.0.222")).unwrap();
        let between = between(&before, &after).unwrap();
        assert!(first(&between).only.contains(&"agent".to_owned()));
        let asked: Vec<_> = probes_of_former(&between, &between.hosts[0]).into_iter().map(|p| p.name).collect();
        assert_eq!(asked, ["reach-database-former-3306", "holds-database-former"]);
    }
}
