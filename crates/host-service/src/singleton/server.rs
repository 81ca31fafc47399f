//! Controls the server's unit for the lease controller. No call blocks on the unit, because the lease must be renewed.

use std::fs;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use failover::singleton::ServerState;
use host_system::probes::unit::probe_active;
use host_system::resources::file::write_flag;
use host_system::resources::unit::{is_stopped, systemctl};
use host_system::{Error, command, processes};
use wire::singleton::permit_file;

use crate::instance;

const SYSTEMCTL_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) struct Unit<'a> {
    service: &'a str,
    pub name: &'a str,
    start: Option<JoinHandle<()>>,
}

impl<'a> Unit<'a> {
    pub fn new(service: &'a str, name: &'a str) -> Self {
        Self { service, name, start: None }
    }

    pub fn has_exited(&self) -> bool {
        !self.is_starting() && !processes::has_processes(self.name) && is_stopped(self.name)
    }

    fn is_starting(&self) -> bool {
        self.start.as_ref().is_some_and(|start| !start.is_finished())
    }

    /// The server's state. With `check` false, the health check is skipped, and a running server counts as unhealthy.
    pub fn observe(&self, check: bool) -> ServerState {
        if self.is_starting() {
            return ServerState::Starting;
        }
        if processes::has_processes(self.name) && probe_active(self.name).ok {
            return if check && instance::is_healthy(self.service) {
                ServerState::Healthy
            } else {
                ServerState::Unhealthy
            };
        }
        if self.has_exited() {
            return ServerState::Stopped;
        }
        // A package's unit may leave processes behind.
        if is_stopped(self.name) {
            self.run_systemctl(&["kill", "--signal=KILL"]);
        }
        ServerState::Unhealthy
    }

    pub fn start(&mut self) -> Result<(), Error> {
        write_flag(&permit_file(self.service), "")?;
        let name = self.name.to_owned();
        self.start = Some(thread::spawn(move || {
            if systemctl("start", &name).is_err() {
                tracing::warn!("{name} did not start");
            }
        }));
        Ok(())
    }

    /// Removes the file that permits a start. This also blocks a start that is already queued.
    pub fn forbid_start(&self) {
        let _ = fs::remove_file(permit_file(self.service));
    }

    pub fn stop(&self) {
        self.forbid_start();
        self.run_systemctl(&["stop", "--no-block"]);
    }

    pub fn kill(&self) {
        self.forbid_start();
        self.run_systemctl(&["kill", "--signal=KILL"]);
        self.run_systemctl(&["stop", "--no-block"]);
    }

    /// Ignores errors, because the next round observes the result.
    fn run_systemctl(&self, arguments: &[&str]) {
        let _ = command::run("systemctl", &[arguments, &[self.name]].concat(), SYSTEMCTL_TIMEOUT);
    }
}
