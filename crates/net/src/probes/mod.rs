//! Probe results, the scheduler of probes, and the probes that need only the network.

mod balancer;
pub mod greeting;
pub mod health_check;
pub mod http;
mod http2;
pub mod nfs;
mod scheduler;

use std::collections::BTreeMap;
use std::time::Duration;

pub use scheduler::{ProbeScheduler, Prober};
use wire::{Note, Probe, ProbeKind, ProbeReport, code};

/// The timeout of one probe.
pub const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// A probe's outcome, without its name and duration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProbeResult {
    pub ok: bool,
    /// The reason for a failure, or a remark.
    pub note: Option<Note>,
    pub readings: BTreeMap<String, String>,
}

impl ProbeResult {
    pub fn passed() -> Self {
        Self { ok: true, ..Self::default() }
    }

    pub fn failed(note: Note) -> Self {
        Self { note: Some(note), ..Self::default() }
    }

    #[must_use]
    pub fn with_reading(mut self, name: &str, value: impl ToString) -> Self {
        self.readings.insert(name.to_owned(), value.to_string());
        self
    }

    pub fn into_report(self, probe: &Probe, took: Duration) -> ProbeReport {
        ProbeReport {
            component: probe.component.clone(),
            name: probe.name.clone(),
            ok: self.ok,
            note: self.note,
            readings: self.readings,
            took_ms: u64::try_from(took.as_millis()).unwrap_or(u64::MAX),
        }
    }
}

/// Runs the probes that need only the network, on any machine. Other kinds fail.
pub const NETWORK_PROBER: Prober =
    Prober { perform: perform_over_network, timed_out: |_| ProbeResult::failed(Note::new(code::PROBE_HANGS)) };

fn perform_over_network(kind: &ProbeKind) -> ProbeResult {
    match kind {
        ProbeKind::Http { address, path, contains } => http::probe_page(*address, path, contains),
        ProbeKind::Listens { address } => probe_tcp(*address),
        ProbeKind::Nfs { address } => {
            nfs::check_null_call(*address).map_or_else(ProbeResult::failed, |()| ProbeResult::passed())
        }
        ProbeKind::Balancer { address, sign, seldom: false } => balancer::probe(address, sign),
        ProbeKind::Balancer { address, sign, seldom: true } => balancer::probe_cached(address, sign),
        ProbeKind::Doors { doors } => balancer::report_open_ports(doors),
        ProbeKind::Agent { address } => http::probe_agent(*address),
        ProbeKind::SqlGreeting { address } => greeting::probe_greeting(*address),
        _ => {
            ProbeResult::failed(Note::new(code::HOST_ERROR).with("error", "this probe can only run on a cluster host"))
        }
    }
}

/// Checks that a TCP connection is accepted.
fn probe_tcp(address: std::net::SocketAddr) -> ProbeResult {
    match std::net::TcpStream::connect_timeout(&address, PROBE_TIMEOUT) {
        Ok(_) => ProbeResult::passed(),
        Err(error) => ProbeResult::failed(Note::new("port-silent").with("address", address).with("error", error)),
    }
}
