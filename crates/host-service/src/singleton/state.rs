//! What a keeper leaves for its probe, for the hooks of its unit, and for the next keeper.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, thread};

use failover::singleton::{Activity, Ending, Term};
use host_system::probes::unit;
use host_system::resources::file::write_flag;
use host_system::{Error, clock, json_file, shared_mount, systemd};
use ipnet::IpNet;
use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::singleton::{STANDBY, keeper, lead};

use super::server::Unit;
use super::{address, release};
use crate::instance::runtime;

/// Longer than a round in which every question runs out of time.
const STALE: Duration = Duration::from_secs(8);
/// So long a keeper's start waits for etcd, the storage or the bricks. It goes on waiting by itself.
const PATIENCE: Duration = Duration::from_secs(10);
const PAUSE: Duration = Duration::from_millis(50);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct State {
    pub process: u32,
    pub at: Duration,
    pub term: Option<Term>,
    #[serde(rename = "standing")]
    pub activity: Activity,
    /// Why etcd did not answer.
    pub etcd: String,
    /// Why the address is not held.
    pub address: Option<String>,
}

impl State {
    pub fn read(service: &str) -> Option<Self> {
        json_file::read(runtime(service, "keeper"))
    }

    pub fn write(&self, service: &str) -> Result<(), Error> {
        write_flag(&runtime(service, "keeper"), &serde_json::to_string(self).unwrap_or_default())
    }
}

fn ending_file(service: &str) -> PathBuf {
    runtime(service, "ending")
}

/// What the keeper's unit was told.
pub(super) fn ending(service: &str) -> Option<Ending> {
    let told = fs::read_to_string(ending_file(service)).ok()?;
    Some(if told == "restart" { Ending::Restart } else { Ending::Stop })
}

fn main_process() -> Option<u32> {
    std::env::var("MAINPID")
        .ok()?
        .parse()
        .ok()
        .filter(|process: &u32| Path::new("/proc").join(process.to_string()).exists())
}

/// Waits until the server works here, or is another host's business.
///
/// # Errors
/// When it has failed here.
pub fn started(service: &str) -> Result<(), Error> {
    let begun = clock::now();
    while let Some(process) = main_process() {
        match State::read(service).filter(|state| state.process == process).map(|state| state.activity) {
            Some(Activity::Serves | Activity::Standby { holder: Some(_), .. }) => break,
            Some(Activity::Rests) => return Err(Error::Noted(Note::new("service-ended"))),
            Some(Activity::Changes) if shared_mount::probe().ok => {}
            _ if clock::now() >= begun + PATIENCE => break,
            _ => {}
        }
        thread::sleep(PAUSE);
    }
    Ok(())
}

/// Has the keeper stop its server, and waits for its end.
///
/// # Errors
/// When it cannot be told.
pub fn stopping(service: &str) -> Result<(), Error> {
    write_flag(&ending_file(service), if systemd::told_to_stop(&keeper(service)) { "stop" } else { "restart" })?;
    while main_process().is_some() {
        thread::sleep(PAUSE);
    }
    Ok(())
}

/// Ends what a keeper has left.
///
/// # Errors
/// When the address cannot be given up; the kernel ends it with the lease.
pub fn stopped(service: &str, server: &str, vip: Option<IpNet>) -> Result<(), Error> {
    let _ = fs::remove_file(ending_file(service));
    let unit = Unit::new(service, server);
    unit.forbid();
    if !unit.is_gone() {
        unit.kill();
    }
    let left = vip.map_or(Ok(()), address::leave);
    // systemd runs no `ExecStop` for one that is still starting.
    if State::read(service).is_some_and(|state| state.term.is_some()) && systemd::told_to_stop(&keeper(service)) {
        let begun = clock::now();
        while !unit.is_gone() && clock::now() < begun + STALE {
            thread::sleep(PAUSE);
        }
        if unit.is_gone() {
            release::after_keeper(service);
        }
    }
    left
}

/// Whether the server works here, as `judged` says, or this host could take over.
pub(crate) fn probe(service: &str, server: &str, judged: impl FnOnce() -> ProbeResult) -> ProbeResult {
    let own = keeper(service);
    let runs = unit::active(&own);
    // Its own start lasts as long as its server's.
    if !runs.ok && !host_system::processes::runs(&own) {
        return runs;
    }
    let note = |code| Note::new(code).with("service", service);
    let Some(state) = State::read(service).filter(|state| clock::now() < state.at + STALE) else {
        return ProbeResult::bad(note("once-keeper-silent").with("unit", own));
    };
    ProbeResult::bad(match (state.activity, state.address) {
        (Activity::Serves, Some(error)) => note("once-address-fails").with("error", error),
        (Activity::Serves | Activity::Changes, _) => {
            let seen = judged();
            return if seen.ok { seen.reading(wire::LEADS, lead(service)) } else { seen };
        }
        (Activity::Standby { holder, serves }, _) => {
            return ProbeResult::good().reading(STANDBY, holder.filter(|_| serves).unwrap_or_default());
        }
        (Activity::Nowhere, _) => note("once-no-standby"),
        (Activity::NoEtcd, _) => note("once-no-etcd").with("error", state.etcd),
        (Activity::Rests, _) => note("once-failed").with("unit", server),
        (Activity::Fencing(bricks), _) => note("once-fencing").with("bricks", bricks.join(", ")),
    })
}
