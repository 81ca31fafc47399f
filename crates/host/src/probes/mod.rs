//! Runs probes on this host, both for the helper (as root) and for the agent (as its own user).
//!
//! Each probe is a function in a `host-*` crate that returns a [`ProbeResult`]. [`ProbeScheduler`] runs and times them
//! and enforces their deadline, so no probe can delay a report.

mod external_port;
pub(crate) mod haproxy;
mod import;
mod ipvs;
mod pause;
mod reachability;

use host_backup::probe;
use host_database::mariadb::{connections, external_probe, schemas};
use host_database::{galera, mariadb, maxscale, replication};
use host_storage::glusterfs;
use host_system::probes::{address, clock, command_output, expiry, hosts_file, unit};
use net::probes::{NETWORK_PROBER, ProbeResult, ProbeScheduler, Prober};
use wire::{Note, Probe, ProbeKind, ProbeReport};

/// Runs every kind of probe on this host.
pub const PROBER: Prober = Prober { perform, timed_out };

/// Runs the probes once, in parallel. Returns their reports in the same order, within 1.5 s.
pub fn run_all(probes: &[Probe]) -> Vec<ProbeReport> {
    ProbeScheduler::new(PROBER, probes).run()
}

fn perform(kind: &ProbeKind) -> ProbeResult {
    if let Some(check) = delegated_login(kind) {
        return host_platform::latest_login(check);
    }
    match kind {
        ProbeKind::Unit { unit } => unit::probe_active(unit),
        ProbeKind::UnitIfInstalled { unit, configuration } => unit::probe_active_if_installed(unit, configuration),
        ProbeKind::Etcd { address, ca, certificate, key, members } => {
            host_etcd::member(*address, &host_etcd::EtcdAccess::for_member(*address, ca, certificate, key), members)
        }
        ProbeKind::Galera { members } => galera::probe_member(*members),
        ProbeKind::GaleraWritable => galera::probe_writer_eligibility(),
        ProbeKind::Arbitrator { unit, agents } => galera::probe_arbitrator(unit, agents),
        ProbeKind::Replication => replication::probe_member(),
        ProbeKind::FailoverPause => pause::probe(),
        ProbeKind::Mariadb => mariadb::probe_writable(),
        ProbeKind::Http { .. }
        | ProbeKind::Listens { .. }
        | ProbeKind::Nfs { .. }
        | ProbeKind::Balancer { .. }
        | ProbeKind::Doors { .. }
        | ProbeKind::Agent { .. }
        | ProbeKind::SqlGreeting { .. } => (NETWORK_PROBER.perform)(kind),
        ProbeKind::Expected { address, seen, notes, ours } => {
            external_port::probe_port(*address, seen, *notes, || perform(ours).ok || external_port::is_gateway(ours))
        }
        ProbeKind::Interface { address, named_in } => address::probe_interface(*address, named_in),
        ProbeKind::Link { address } => host_system::link::probe(*address),
        ProbeKind::NetworkQuality => host_system::network_quality::probe(),
        ProbeKind::Noted { path } | ProbeKind::Delegated { path, .. } => {
            host_system::json_file::read(path).map_or_else(ProbeResult::passed, ProbeResult::failed)
        }
        ProbeKind::HaproxyAlive { socket } => haproxy::probe_alive(socket),
        ProbeKind::HaproxyBackends { socket } => haproxy::probe_empty_backends(socket),
        ProbeKind::HaproxyWriter { socket, backend } => haproxy::probe_writer(socket, backend),
        ProbeKind::HaproxyReader { socket, backend } => haproxy::probe_reader(socket, backend),
        ProbeKind::Maxscale { settings } => maxscale::probe(settings),
        ProbeKind::External { server, password_file } => external_probe::probe_writable(server, password_file),
        ProbeKind::Backup { status, interval_s, directory, binlogs_every_s } => {
            probe::database_backups(status, *interval_s, directory.as_deref(), *binlogs_every_s)
        }
        ProbeKind::FilesBackup { interval_s, directory } => probe::files(*interval_s, directory.as_deref()),
        ProbeKind::Snapshots { directory } => probe::snapshots(directory.as_deref()),
        ProbeKind::Firewall { openings, vips } => host_system::firewall::probe_allowed(openings, vips),
        ProbeKind::Disk { directory } => host_system::disk::probe_free_space(directory),
        ProbeKind::Connections => connections::probe_usage(),
        ProbeKind::Schemas { names } => schemas::probe_existence(names),
        ProbeKind::TimeZone => mariadb::time_zone::probe(),
        ProbeKind::CutOffLoads => host_backup::probe_interrupted_loads(),
        ProbeKind::Import => import::unfinished(),
        ProbeKind::Names { addresses } => hosts_file::probe_hosts_file(addresses),
        ProbeKind::NameListed { name } if hosts_file::is_listed(&name.to_ascii_lowercase()) => ProbeResult::passed(),
        ProbeKind::NameListed { name } => ProbeResult::failed(Note::new("names-missing").with("names", name)),
        ProbeKind::Holds { address } => address::probe_address(*address),
        ProbeKind::Has { address } if address::has_address(*address) => ProbeResult::passed(),
        ProbeKind::Has { address } => ProbeResult::failed(Note::new("address-missing").with("address", address)),
        ProbeKind::Director { services } => ipvs::probe_real_servers(services),
        ProbeKind::Expiry { certificate } => expiry::probe_certificate(certificate),
        ProbeKind::Certificates { directories } => expiry::probe_earliest(directories),
        ProbeKind::Service { name, notes } => host_service::probe(name, *notes),
        ProbeKind::Fence => host_service::singleton::fence::probe(),
        ProbeKind::Brick => glusterfs::healing::probe(),
        ProbeKind::Mount => host_system::shared_mount::probe(),
        ProbeKind::Bootstrap(check) => host_registry::probe(check),
        ProbeKind::Kubernetes(check) => host_kubernetes::probe(check),
        ProbeKind::Platform(check) => host_platform::probe(check),
        ProbeKind::Clock { own, sources } => clock::probe_offset(*own, sources),
        ProbeKind::Prints { run, text, input } => command_output::probe_output(run, input.as_deref(), text),
        ProbeKind::Reached { agent, choices, theirs } => reachability::probe(*agent, choices, theirs),
    }
}

/// The result of a probe that timed out: a failure, unless the probe only waited for a slow tool.
fn timed_out(kind: &ProbeKind) -> ProbeResult {
    match kind {
        // Listing a large rule set takes seconds. If it blocks traffic, other probes fail and preflight reports the
        // rule.
        ProbeKind::Firewall { .. } => ProbeResult::passed().with_reading(wire::firewall::INSPECTED, "no"),
        // A hung database server or agent is reported by its own probe.
        ProbeKind::Import | ProbeKind::NetworkQuality => ProbeResult::passed(),
        ProbeKind::FailoverPause => pause::timed_out(),
        ProbeKind::Unit { unit } | ProbeKind::UnitIfInstalled { unit, .. } => unit::timed_out(unit),
        ProbeKind::Service { name, .. } => host_service::timed_out(name),
        _ => (NETWORK_PROBER.timed_out)(kind),
    }
}

/// The platform's login check, if `kind` delegates one. Unlike other delegated probes, it has its own schedule, and a
/// missing result is a failure.
pub(crate) fn delegated_login(kind: &ProbeKind) -> Option<&wire::platform::Check> {
    let ProbeKind::Delegated { kind, .. } = kind else { return None };
    if let ProbeKind::Platform(check) = &**kind { Some(check) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn probe(name: &str, address: &str) -> Probe {
        let kind = ProbeKind::Holds { address: address.parse().unwrap() };
        Probe { component: "vip".into(), name: name.into(), kind }
    }

    #[test]
    fn reports_keep_the_order_and_names_of_their_probes() {
        let mut rounds = ProbeScheduler::new(PROBER, &[probe("a", "127.0.0.1"), probe("b", "192.0.2.1")]);
        for _ in 0..2 {
            let reports = rounds.run();
            assert_eq!(reports.iter().map(|r| r.name.as_str()).collect::<Vec<_>>(), ["a", "b"]);
            assert_eq!(reports[0].readings["holds"], "yes");
            assert_eq!(reports[1].readings["holds"], "no");
            assert_eq!(reports[1].readings["address"], "192.0.2.1");
            assert!(reports.iter().all(|r| r.ok && r.component == "vip"));
        }
    }

    #[test]
    fn a_firewall_probe_timeout_is_not_a_failure() {
        let firewall = timed_out(&ProbeKind::Firewall { openings: vec![], vips: Default::default() });
        assert!(firewall.ok && firewall.note.is_none() && firewall.readings["inspected"] == "no");
        assert!(!timed_out(&ProbeKind::Unit { unit: "quorate-no-such.service".into() }).ok);
    }
}
