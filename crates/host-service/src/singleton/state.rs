//! The state that a lease controller saves for its probe, its unit's hooks and its next process.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, thread};

use failover::singleton::{AcquiredLease, Activity, ControllerStop};
use host_system::probes::unit;
use host_system::resources::file::write_flag;
use host_system::{Error, clock, json_file, shared_mount, systemd};
use ipnet::IpNet;
use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::singleton::{STANDBY, leader_role, lease_controller_unit};

use super::server::Unit;
use super::{address, release};
use crate::instance::runtime_file;

/// The age at which a saved state is stale. It exceeds a controller round in which every request times out.
const STALE_AGE: Duration = Duration::from_secs(8);
/// How long the start hook waits for etcd, the storage or the bricks. The lease controller keeps waiting afterwards.
const START_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct State {
    /// The lease controller's PID.
    pub process: u32,
    /// When the state was saved, as time since boot.
    pub at: Duration,
    pub term: Option<AcquiredLease>,
    #[serde(rename = "standing")]
    pub activity: Activity,
    /// The error of the last etcd request, or empty.
    pub etcd: String,
    /// The error from adding or removing the virtual IP.
    pub address: Option<String>,
}

impl State {
    pub fn read(service: &str) -> Option<Self> {
        json_file::read(runtime_file(service, "keeper"))
    }

    pub fn write(&self, service: &str) -> Result<(), Error> {
        write_flag(&runtime_file(service, "keeper"), &serde_json::to_string(self).unwrap_or_default())
    }
}

fn stop_request_file(service: &str) -> PathBuf {
    runtime_file(service, "ending")
}

/// Whether the lease controller's unit is being stopped or restarted.
pub(super) fn stop_request(service: &str) -> Option<ControllerStop> {
    let request = fs::read_to_string(stop_request_file(service)).ok()?;
    Some(if request == "restart" { ControllerStop::Restart } else { ControllerStop::Stop })
}

fn main_pid() -> Option<u32> {
    std::env::var("MAINPID")
        .ok()?
        .parse()
        .ok()
        .filter(|process: &u32| Path::new("/proc").join(process.to_string()).exists())
}

/// Waits until the server is healthy on this host, or another host holds the lease.
///
/// # Errors
/// When the server has failed on this host.
pub fn started(service: &str) -> Result<(), Error> {
    let started_at = clock::now();
    while let Some(process) = main_pid() {
        match State::read(service).filter(|state| state.process == process).map(|state| state.activity) {
            Some(Activity::Serves | Activity::Standby { holder: Some(_), .. }) => break,
            Some(Activity::Rests) => return Err(Error::Noted(Note::new("service-ended"))),
            Some(Activity::Changes) if shared_mount::probe().ok => {}
            _ if clock::now() >= started_at + START_TIMEOUT => break,
            _ => {}
        }
        thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Tells the lease controller to stop its server, and waits until the controller exits.
pub fn stopping(service: &str) -> Result<(), Error> {
    write_flag(
        &stop_request_file(service),
        if systemd::has_stop_job(&lease_controller_unit(service)) { "stop" } else { "restart" },
    )?;
    while main_pid().is_some() {
        thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Cleans up after a lease controller has exited.
///
/// # Errors
/// When the address cannot be released. The kernel then removes it when the lease expires.
pub fn stopped(service: &str, server: &str, vip: Option<IpNet>) -> Result<(), Error> {
    let _ = fs::remove_file(stop_request_file(service));
    let unit = Unit::new(service, server);
    unit.forbid_start();
    if !unit.has_exited() {
        unit.kill();
    }
    let vip_released = vip.map_or(Ok(()), address::release_vip);
    // systemd runs no `ExecStop` for a unit that is still starting.
    if State::read(service).is_some_and(|state| state.term.is_some())
        && systemd::has_stop_job(&lease_controller_unit(service))
    {
        let started_at = clock::now();
        while !unit.has_exited() && clock::now() < started_at + STALE_AGE {
            thread::sleep(POLL_INTERVAL);
        }
        if unit.has_exited() {
            release::release_after_controller_exit(service);
        }
    }
    vip_released
}

/// Passes if the server runs here and `probe_server` passes, or if this host could take over.
pub(crate) fn probe(service: &str, server: &str, probe_server: impl FnOnce() -> ProbeResult) -> ProbeResult {
    let controller_unit = lease_controller_unit(service);
    let unit_result = unit::probe_active(&controller_unit);
    // The lease controller's unit stays `activating` while its server starts.
    if !unit_result.ok && !host_system::processes::has_processes(&controller_unit) {
        return unit_result;
    }
    let note = |code| Note::new(code).with("service", service);
    let Some(state) = State::read(service).filter(|state| clock::now() < state.at + STALE_AGE) else {
        return ProbeResult::failed(note("once-keeper-silent").with("unit", controller_unit));
    };
    ProbeResult::failed(match (state.activity, state.address) {
        (Activity::Serves, Some(error)) => note("once-address-fails").with("error", error),
        (Activity::Serves | Activity::Changes, _) => {
            let result = probe_server();
            return if result.ok { result.with_reading(wire::LEADS, leader_role(service)) } else { result };
        }
        (Activity::Standby { holder, serves }, _) => {
            return ProbeResult::passed().with_reading(STANDBY, holder.filter(|_| serves).unwrap_or_default());
        }
        (Activity::Nowhere, _) => note("once-no-standby"),
        (Activity::NoEtcd, _) => note("once-no-etcd").with("error", state.etcd),
        (Activity::Rests, _) => note("once-failed").with("unit", server),
        (Activity::Fencing(bricks), _) => note("once-fencing").with("bricks", bricks.join(", ")),
    })
}
