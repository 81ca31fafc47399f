//! The probes of the bootstrap pair, on its hosts and on its clients.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use components::registry::resolvers::{RESOLV_CONF, RESOLVED_UPSTREAM, direct, effective};
use host_system::clock::now_ms;
use host_system::probes::hosts_file;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use net::{dns, web};
use wire::registry::{
    ANSWERED_BY, Check, DAMAGED, DaemonStatus, NO_REVERSE_DNS, ON_STANDBY, PUSHED, SERVED_GENERATION, Service,
    abbreviated_list,
};
use wire::transfer::Kind;
use wire::{Note, code};

use super::revision::{UPLOADS_BEHIND, UPLOADS_MISSING};
use super::{connect, newest_generation, requested_switchover, status};

/// The timeout of a reverse lookup. Without a record, an unreachable resolver delays the probe this long.
const REVERSE_LOOKUP_TIMEOUT: Duration = Duration::from_millis(500);
const CATCHING_UP: [&str; 3] = [code::BOOTSTRAP_BEHIND, UPLOADS_BEHIND, UPLOADS_MISSING];

pub fn probe(check: &Check) -> ProbeResult {
    match check {
        Check::Serves { service, address } => probe_serving(service, *address),
        Check::Started { service, address } => match probe_serving(service, *address) {
            result if result.note.as_ref().is_some_and(|note| CATCHING_UP.contains(&note.code.as_str())) => {
                ProbeResult::passed()
            }
            result => result,
        },
        Check::ByName { service, by_dns, resolvers } => probe_by_name(service, *by_dns, resolvers),
        Check::Whole => {
            status().map_or_else(|| ProbeResult::failed(Note::new(code::BOOTSTRAP_NO_DAEMON)), |s| probe_integrity(&s))
        }
        Check::Stands => {
            let must_switch_over = |status: &DaemonStatus| {
                status.peer_serves && requested_switchover().is_some_and(|host| host != status.host)
            };
            let yields = status().is_some_and(|status| status.yields || must_switch_over(&status));
            if yields { ProbeResult::failed(Note::new("bootstrap-yields")) } else { ProbeResult::passed() }
        }
        Check::Pushed => ProbeResult::passed().with_reading(PUSHED, newest_generation()),
    }
}

fn probe_serving(service: &Service, address: IpAddr) -> ProbeResult {
    match connect(service, address, PROBE_TIMEOUT).query_and_check() {
        Ok(seen) => ProbeResult::passed()
            .with_reading(SERVED_GENERATION, seen.generation_number())
            .with_reading(ANSWERED_BY, seen.status.host),
        Err(note) => ProbeResult::failed(note),
    }
}

fn probe_by_name(service: &Service, by_dns: bool, resolvers: &[IpAddr]) -> ProbeResult {
    let listed = |addresses: &[IpAddr]| addresses.iter().map(IpAddr::to_string).collect::<Vec<_>>().join(", ");
    let Some(found) = web::resolve(&service.name, service.port).first().copied() else {
        let note =
            if resolvers.is_empty() { Note::new("bootstrap-unresolved") } else { Note::new("bootstrap-unasked") };
        return ProbeResult::failed(note.with("name", &service.name).with("resolvers", listed(resolvers)));
    };
    let mut result = probe_serving(service, found.ip());
    let [resolv_conf, upstream] =
        [RESOLV_CONF, RESOLVED_UPSTREAM].map(|path| std::fs::read_to_string(path).unwrap_or_default());
    let in_use = effective(&resolv_conf, &upstream);
    let missing: Vec<_> = resolvers.iter().filter(|resolver| !in_use.contains(resolver)).copied().collect();
    if by_dns && hosts_file::is_listed(&service.name) {
        result.note = Some(Note::new("platform-name-pinned").with("name", &service.name));
    } else if result.ok && !missing.is_empty() && missing.len() < resolvers.len() {
        result.note = Some(Note::new("bootstrap-one-resolver").with("missing", listed(&missing)));
    } else if let [only] = in_use[..]
        && result.ok
        && by_dns
        // A local resolver forwards queries, and a single bootstrap host has no peer to list.
        && !only.is_loopback()
        && !resolvers.contains(&only)
    {
        result.note = Some(Note::new("bootstrap-only-resolver").with("resolver", only));
    }
    let servers: Vec<_> =
        direct(&resolv_conf).into_iter().map(|resolver| SocketAddr::new(resolver, dns::PORT)).collect();
    let lacks_reverse_dns = result.ok
        && by_dns
        && !servers.is_empty()
        && dns::reverse_lookup(&servers, found.ip(), REVERSE_LOOKUP_TIMEOUT).is_none();
    if lacks_reverse_dns { result.with_reading(NO_REVERSE_DNS, found.ip()) } else { result }
}

fn probe_integrity(status: &DaemonStatus) -> ProbeResult {
    let damaged = Note::new("bootstrap-damaged")
        .with("count", status.damaged_count)
        .with("names", abbreviated_list(&status.damaged));
    let result = match (status.damaged_count > 0, &status.unmended, &status.unpointed) {
        (true, Some(why), _) => {
            ProbeResult::failed(Note::new("bootstrap-unmended").with_note("what", &damaged).with_note("why", why))
        }
        (true, None, _) => ProbeResult::failed(damaged),
        (false, Some(why), _) if status.behind => ProbeResult::failed(why.clone()),
        (false, _, Some(why)) => ProbeResult::failed(why.clone()),
        (false, _, None) => ProbeResult::passed(),
    };
    let since = status.choice.as_ref().filter(|_| status.on_standby).map(|choice| choice.since_ms);
    let seconds = since.map_or(0, |since| ((now_ms() - since) / 1000).max(1));
    host_system::transfer::add_progress(result, Kind::RegistrySync)
        .with_reading(DAMAGED, status.damaged_count)
        .with_reading(ON_STANDBY, seconds)
}
