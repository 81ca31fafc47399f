//! Changes a virtual IP without an outage: the new address serves before any host name resolves to it, and the old one
//! is released after no name resolves to it.

use std::net::IpAddr;

use components::VipRoles;
use model::{BalancerKind, Cluster, Endpoint, EndpointKind, Host, Owner, Vip};
use wire::{Probe, Progress};

use crate::select::Selection;

/// The previous cluster file, as long as no host has completed this generation.
pub fn previous_if_unfinished<'p>(
    previous: Option<&str>,
    generation: u64,
    mut hosts: impl Iterator<Item = &'p Progress>,
) -> Option<Cluster> {
    model::parse(previous.filter(|_| hosts.all(|p| p.generation != Some(generation)))?).ok()
}

/// The intermediate cluster between `before` and `after`: endpoints whose virtual IP changes serve at both addresses,
/// and names still point to the old one. `None` if no address needs this overlap.
pub fn overlap_cluster(before: &Cluster, after: &Cluster) -> Option<Cluster> {
    let mut taken: Vec<u8> = after.vips().map(|(_, vip)| vip.vrid).collect();
    let mut former = Vec::new();
    for (endpoint, vip) in before.vips() {
        let Some(current) = after.endpoint(&endpoint.name) else { continue };
        let moves = matches!(&current.kind, EndpointKind::Vip(new) if new.address != vip.address);
        // It is unknown how the platform would handle a second address.
        let owns_ports = [endpoint, current].iter().all(|e| e.ports_by == Owner::Quorate);
        // The bootstrap pair has one name and one port, so the old address could not serve clients.
        let renamed = endpoint.pair && components::registry::service(before) != components::registry::service(after);
        let serves_both = owns_ports && !renamed && current.through.is_none_or(BalancerKind::serves_several_addresses);
        if !moves
            || !serves_both
            || is_assigned(after, vip.address)
            || !keeps_health_check((before, endpoint), (after, current))
        {
            continue;
        }
        // Also keep hosts that are not candidates of the new address: if its peers change, keepalived starts over and
        // first releases the address.
        let had_link = |host: &Host| components::link_leaf_for_vip(before, &host.name, vip.address).is_some();
        let can_hold = |host: &Host| !had_link(host) || after.service_link(host, vip.address).is_some();
        let candidates: Vec<_> =
            vip.candidates.iter().filter(|c| after.host(c).is_some_and(can_hold)).cloned().collect();
        // Keep the VRID so that the current holder keeps the address, unless a virtual IP of the new file uses it.
        let free = std::iter::once(vip.vrid).chain((1..=u8::MAX).rev()).find(|id| !taken.contains(id));
        let (Some(vrid), false) = (free, candidates.is_empty()) else { continue };
        taken.push(vrid);
        let kind = EndpointKind::Vip(Vip { vrid, candidates, ..vip.clone() });
        former.push(Endpoint { kind, ports: endpoint.ports.clone(), former: true, ..current.clone() });
    }
    (!former.is_empty()).then(|| {
        let mut cluster = after.clone();
        cluster.endpoints.extend(former);
        cluster
    })
}

/// Whether an agent that still has the old configuration can approve the new address. Agents may be updated only after
/// that address answers, so the run would otherwise wait for it in vain.
fn keeps_health_check((before, previous): (&Cluster, &Endpoint), (after, current): (&Cluster, &Endpoint)) -> bool {
    let (EndpointKind::Vip(old), EndpointKind::Vip(new)) = (&previous.kind, &current.kind) else { return false };
    let has_proxy = |cluster: &Cluster| cluster.endpoints.iter().any(|e| e.proxied);
    let has_tls = |e: &Endpoint, port: &u16| e.tls.as_ref().is_some_and(|tls| tls.ports.contains(port));
    let on_gateway = current.proxied || current.name == model::PLATFORM;
    let same_gateway = has_proxy(before) == has_proxy(after)
        && previous
            .ports
            .iter()
            .all(|port| current.ports.contains(port) && has_tls(previous, port) == has_tls(current, port));
    previous.through == current.through
        && old.candidates.iter().any(|host| new.candidates.contains(host))
        && (!on_gateway || same_gateway)
}

/// Whether the cluster assigns the address to a virtual IP or to a host.
fn is_assigned(cluster: &Cluster, address: IpAddr) -> bool {
    cluster.is_vip(address) || cluster.hosts.iter().flat_map(Host::own_addresses).any(|own| own == address)
}

/// A host's probes of the old addresses.
pub fn old_vip_probes(overlap: &Cluster, host: &Host) -> Vec<Probe> {
    let is_former = |probe: &Probe| {
        let mut tags = overlap.endpoints.iter().filter(|e| e.former).map(Endpoint::tag);
        tags.any(|tag| probe.name == format!("holds-{tag}") || probe.name.starts_with(&format!("reach-{tag}-")))
    };
    crate::health::probes(overlap, host).into_iter().filter(is_former).collect()
}

/// Selects the steps that make both addresses serve. Nothing else runs before the names change.
pub fn overlap_steps(overlap: &Cluster) -> Selection {
    select_by_role(overlap, |addresses| addresses.serves)
}

/// Selects the steps that point names to the new addresses, and stop balancers from accepting clients at the old ones.
pub fn redirect_steps(overlap: &Cluster) -> Selection {
    select_by_role(overlap, |addresses| addresses.redirects)
}

fn select_by_role(overlap: &Cluster, has_role: fn(&VipRoles) -> bool) -> Selection {
    let only =
        components::all().iter().filter(|c| has_role(&c.disruption().vip_roles(overlap))).map(|c| c.id().to_owned());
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
    fn both_addresses_serve_while_a_virtual_ip_changes() {
        let (before, after) = (cluster(&[]), cluster(&[("10.88.0.101", "10.88.0.111")]));
        assert_eq!(overlap_cluster(&before, &before), None);
        let overlap = overlap_cluster(&before, &after).unwrap();
        let database_vips = |cluster: &Cluster| {
            let vips = cluster.vips().filter(|(e, _)| e.name == model::DATABASE);
            vips.map(|(e, vip)| (e.tag(), vip.address.to_string(), vip.vrid)).collect::<Vec<_>>()
        };
        let [old, new] = [&before, &after].map(|c| database_vips(c).remove(0));
        assert_eq!(database_vips(&overlap), [new, ("database-former".to_owned(), old.1, old.2)]);
        assert_eq!(overlap_steps(&overlap).only, ["kernel", "balancer", "gateway", "vip"]);
        assert_eq!(redirect_steps(&overlap).only, ["names", "balancer", "gateway"]);
    }

    #[test]
    fn swapping_two_vips_has_no_overlap_phase() {
        let swapped = cluster(&[("10.88.0.101", "x"), ("10.88.0.100", "10.88.0.101"), ("x", "10.88.0.100")]);
        assert_eq!(overlap_cluster(&cluster(&[]), &swapped), None);
    }

    #[test]
    fn a_vip_change_with_replication_updates_the_agent_and_probes_the_old_vip() {
        let text = include_str!("../../../examples/replication.yaml");
        let before = model::parse(text).unwrap();
        let (_, vip) = before.vips().find(|(e, _)| e.name == model::DATABASE).unwrap();
        let after = model::parse(&text.replace(&vip.address.to_string(), "10.88.0.222")).unwrap();
        let overlap = overlap_cluster(&before, &after).unwrap();
        assert!(overlap_steps(&overlap).only.contains(&"agent".to_owned()));
        let probe_names: Vec<_> = old_vip_probes(&overlap, &overlap.hosts[0]).into_iter().map(|p| p.name).collect();
        assert_eq!(probe_names, ["reach-database-former-3306", "holds-database-former"]);
    }
}
