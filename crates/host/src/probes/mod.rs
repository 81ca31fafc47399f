//! The probes: functions performed on this host, by the helper (as root) and by the agent (as its own user) alike.
//!
//! Each is one function that returns a [`ProbeResult`]; running, timing and bounding them is done in [`Rounds`], so no probe can
//! keep a report waiting.

mod backups;
mod balancer;
mod clock;
mod director;
mod expected;
mod expiry;
pub(crate) mod haproxy;
mod holds;
pub(crate) mod http;
pub(crate) mod names;
mod prints;
mod reached;
mod rounds;
pub(crate) mod unit;

use std::collections::BTreeMap;
use std::time::Duration;

use wire::{Note, Probe, ProbeKind, ProbeReport, code};

use crate::mariadb::{connections, external_probe, greeting, schemas};
use crate::{etcd, galera, glusterfs, mariadb, replication};

pub use holds::holds;
pub use rounds::{Prober, Rounds};

/// What a probe may take by itself.
pub(crate) const LIMIT: Duration = Duration::from_secs(1);

/// What a probe saw, before it is named and timed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProbeResult {
    pub ok: bool,
    /// Why not, or what is noteworthy.
    pub note: Option<Note>,
    pub readings: BTreeMap<String, String>,
}

impl ProbeResult {
    /// All is as it should be.
    pub fn good() -> Self {
        Self { ok: true, ..Self::default() }
    }

    /// It does not work, and why.
    pub fn bad(note: Note) -> Self {
        Self { note: Some(note), ..Self::default() }
    }

    /// The same with one more reading.
    #[must_use]
    pub fn reading(mut self, name: &str, value: impl ToString) -> Self {
        self.readings.insert(name.to_owned(), value.to_string());
        self
    }
}

/// Runs every kind of probe on this host.
pub const PROBER: Prober = Prober { perform, timed_out };

/// Runs the probes that need only the network, on any machine. Other kinds fail.
pub const NETWORK: Prober =
    Prober { perform: perform_over_network, timed_out: |_| ProbeResult::bad(Note::new(code::PROBE_HANGS)) };

fn perform_over_network(kind: &ProbeKind) -> ProbeResult {
    match kind {
        ProbeKind::Http { address, path, contains } => http::answers(*address, path, contains),
        ProbeKind::Listens { address } => listens(*address),
        ProbeKind::Balancer { address, sign, seldom: false } => balancer::serves(address, sign),
        ProbeKind::Balancer { address, sign, seldom: true } => balancer::served_lately(address, sign),
        ProbeKind::Doors { doors } => balancer::doors(doors),
        ProbeKind::Agent { address } => http::agent(*address),
        ProbeKind::SqlGreeting { address } => greeting::greets(*address),
        _ => ProbeResult::bad(Note::new(code::HOST_ERROR).with("error", "this probe can only run on a cluster host")),
    }
}

/// Runs probes side by side, once; the reports come in the probes' order, all within 1.5 s.
pub fn run_all(probes: &[Probe]) -> Vec<ProbeReport> {
    Rounds::new(PROBER, probes).run()
}

/// Whether a connection is accepted.
fn listens(address: std::net::SocketAddr) -> ProbeResult {
    match std::net::TcpStream::connect_timeout(&address, LIMIT) {
        Ok(_) => ProbeResult::good(),
        Err(error) => ProbeResult::bad(Note::new("port-silent").with("address", address).with("error", error)),
    }
}

fn noted(path: &std::path::Path) -> ProbeResult {
    let note = std::fs::read(path).ok().and_then(|text| serde_json::from_slice(&text).ok());
    note.map_or_else(ProbeResult::good, ProbeResult::bad)
}

fn perform(kind: &ProbeKind) -> ProbeResult {
    match kind {
        ProbeKind::Unit { unit } => unit::active(unit),
        ProbeKind::UnitIfInstalled { unit, configuration } => unit::active_if_installed(unit, configuration),
        ProbeKind::Etcd { address, ca, certificate, key, members } => {
            etcd::member(*address, &etcd::Access::one(*address, ca, certificate, key), members)
        }
        ProbeKind::Galera { members } => galera::member(*members),
        ProbeKind::GaleraWritable => galera::could_write(),
        ProbeKind::Arbitrator { unit, agents } => galera::counted(unit, agents),
        ProbeKind::Replication => replication::member(),
        ProbeKind::Mariadb => mariadb::writable(),
        ProbeKind::Http { .. }
        | ProbeKind::Listens { .. }
        | ProbeKind::Balancer { .. }
        | ProbeKind::Doors { .. }
        | ProbeKind::Agent { .. }
        | ProbeKind::SqlGreeting { .. } => (NETWORK.perform)(kind),
        ProbeKind::Expected { address, seen, notes, ours } => {
            expected::listens(*address, seen, *notes, || perform(ours).ok || expected::is_gateway(ours))
        }
        ProbeKind::Interface { address, named_in } => holds::interface(*address, named_in),
        ProbeKind::Noted { path } | ProbeKind::Delegated { path, .. } => noted(path),
        ProbeKind::HaproxyAlive { socket } => haproxy::alive(socket),
        ProbeKind::HaproxyBackends { socket } => haproxy::empty(socket),
        ProbeKind::HaproxyWriter { socket, backend } => haproxy::writer(socket, backend),
        ProbeKind::HaproxyReader { socket, backend } => haproxy::reader(socket, backend),
        ProbeKind::External { server, password_file } => external_probe::writable(server, password_file),
        ProbeKind::Backup { status, interval_s, directory, binlogs_every_s } => {
            backups::fresh(status, *interval_s, directory.as_deref(), *binlogs_every_s)
        }
        ProbeKind::FilesBackup { interval_s, directory } => backups::files(*interval_s, directory.as_deref()),
        ProbeKind::Snapshots { directory } => backups::snapshots(directory.as_deref()),
        ProbeKind::Firewall { openings, vips } => crate::firewall::lets_in(openings, vips),
        ProbeKind::Disk { directory } => crate::disk::has_room(directory),
        ProbeKind::Connections => connections::taken(),
        ProbeKind::Schemas { names } => schemas::there(names),
        ProbeKind::TimeZone => mariadb::time_zone::probe(),
        ProbeKind::CutOffLoads => crate::backup::loads_cut_off(),
        ProbeKind::Names { addresses } => names::lead_to(addresses),
        ProbeKind::NameListed { name } if names::is_listed(&name.to_ascii_lowercase()) => ProbeResult::good(),
        ProbeKind::NameListed { name } => ProbeResult::bad(Note::new("names-missing").with("names", name)),
        ProbeKind::Holds { address } => holds::address(*address),
        ProbeKind::Has { address } if holds(*address) => ProbeResult::good(),
        ProbeKind::Has { address } => ProbeResult::bad(Note::new("address-missing").with("address", address)),
        ProbeKind::Director { services } => director::forwards(services),
        ProbeKind::Expiry { certificate } => expiry::left(certificate),
        ProbeKind::Certificates { directories } => expiry::earliest(directories),
        ProbeKind::Service { name, notes } => crate::service::probe(name, *notes),
        ProbeKind::Fence => crate::once::fence::probe(),
        ProbeKind::Brick => glusterfs::healing::probe(),
        ProbeKind::Mount => crate::storage::writing::probe(),
        ProbeKind::Bootstrap(check) => crate::bootstrap::probe(check),
        ProbeKind::Kubernetes(check) => crate::kubernetes::probe(check),
        ProbeKind::Clock { own, sources } => clock::agrees(*own, sources),
        ProbeKind::Prints { run, text, input } => prints::expected(run, input.as_deref(), text),
        ProbeKind::Reached { agent, choices, theirs } => reached::here(*agent, choices, theirs),
    }
}

/// The result of a probe that missed the deadline. That is a failure, unless only a slow tool was waited for.
fn timed_out(kind: &ProbeKind) -> ProbeResult {
    match kind {
        // Listing a large rule set takes seconds. If it blocks traffic, other probes fail, and preflight names the rule.
        ProbeKind::Firewall { .. } => ProbeResult::good().reading("inspected", "no"),
        ProbeKind::Unit { unit } | ProbeKind::UnitIfInstalled { unit, .. } if unit::invocation(unit).is_some() => {
            ProbeResult::good()
        }
        _ => (NETWORK.timed_out)(kind),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn probe(name: &str, address: &str) -> Probe {
        let kind = ProbeKind::Holds { address: address.parse().unwrap() };
        Probe { component: "vip".into(), name: name.into(), kind }
    }

    #[test]
    fn reports_come_in_the_order_of_the_probes_and_are_named_like_them() {
        let mut rounds = Rounds::new(PROBER, &[probe("a", "127.0.0.1"), probe("b", "192.0.2.1")]);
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
    fn a_slow_firewall_listing_is_no_failure() {
        let firewall = timed_out(&ProbeKind::Firewall { openings: vec![], vips: Default::default() });
        assert!(firewall.ok && firewall.note.is_none() && firewall.readings["inspected"] == "no");
        assert!(!timed_out(&ProbeKind::Unit { unit: "quorate-no-such.service".into() }).ok);
    }
}
