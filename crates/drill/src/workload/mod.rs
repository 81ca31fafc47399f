//! The clients that use the cluster during a drill. Like applications, they write unique values, read them and request
//! pages through the stable endpoints. They record every response.
//!
//! Each client has its own thread with blocking calls, so a client that hangs delays no other. Clients that send at a
//! fixed rate, regardless of earlier operations, share one thread or spawn a bounded number of them. Operations that
//! miss their schedule are recorded as late or unsent.

mod coordination;
mod data;
mod database;
mod error;
mod pace;
mod platform;
mod pods;
mod probes;
mod recorder;
mod targets;

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use components::Capability;
pub use data::WorkloadData;
pub use error::Error;
pub use pace::Pace;
pub use platform::Platform;
use recorder::Recorder;
pub use targets::{Bootstrap, Coordination, Database, Discovery, HttpTarget, Kubernetes, Targets};
pub(crate) use targets::{bootstrap, kubernetes_api_address, service, storage, workers};

use crate::history::History;

/// The running clients.
pub struct Workload {
    recorder: Arc<Recorder>,
    threads: Vec<JoinHandle<()>>,
    pods_error: Option<Error>,
}

/// The history of a workload in which a client panicked. It lacks that client's later operations, so it cannot confirm
/// a prediction.
#[derive(Debug)]
pub struct IncompleteHistory(pub Box<History>);

/// The task of a client thread.
type ClientTask = Box<dyn FnOnce() + Send>;

impl Workload {
    /// Creates the drill's table and starts the clients of every target.
    ///
    /// `drill` names the table and the keys: lower-case letters, digits and hyphens, at most 40, and never used before
    /// in this cluster.
    ///
    /// # Errors
    /// If there is no target, the name or a certificate is invalid, the table cannot be created, or a thread cannot be
    /// started. No client runs in that case, and [`WorkloadData::clean_up`] removes anything that was created.
    pub fn start(drill: &str, targets: &Targets, pace: &Pace) -> Result<Self, Error> {
        let workload_data = WorkloadData::new(drill, targets)?;
        workload_data.prepare()?;
        let recorder = Arc::new(Recorder::new(drill));
        let mut work: Vec<ClientTask> = Vec::new();
        let mut pods_error = None;
        if let Some(target) = &targets.database {
            work.extend(database::clients(&recorder, target, workload_data.table(), pace));
        }
        if let Some(target) = &targets.coordination {
            work.extend(coordination::clients(&recorder, target, workload_data.prefix(), pace)?);
        }
        if let Some(target) = &targets.ingress {
            work.push(probes::clients(&recorder, ("platform", Capability::Ingress), target, pace)?);
        }
        if let Some((capability, target)) = &targets.service {
            // A service's page is more expensive to serve than a gateway's.
            let pace = pace.for_costly_probe(5);
            work.push(probes::clients(&recorder, ("service", *capability), target, &pace)?);
        }
        if !targets.storage.is_empty() {
            let pace = pace.for_costly_probe(10);
            work.push(probes::any_page_client(
                &recorder,
                ("storage-write", Capability::Storage),
                &targets.storage,
                &pace,
            )?);
        }
        if let Some(target) = &targets.bootstrap {
            let pace = pace.for_costly_probe(10);
            work.push(probes::bootstrap_client(&recorder, target, &pace)?);
        }
        if let Some(target) = &targets.kubernetes {
            let pace = pace.for_costly_probe(10);
            work.push(probes::kubernetes_client(&recorder, target, &pace)?);
            if !target.workers.is_empty() {
                match pods::deploy(target) {
                    Ok(pages) => work.push(probes::any_page_client(
                        &recorder,
                        ("pod-page", Capability::Workloads),
                        &pages,
                        &pace,
                    )?),
                    Err(error) => pods_error = Some(error),
                }
            }
        }
        if let Some(target) = &targets.platform {
            work.extend(platform::clients(&recorder, target, drill, pace));
        }
        let mut workload = Self { recorder, threads: Vec::new(), pods_error };
        for (number, work) in work.into_iter().enumerate() {
            let thread = std::thread::Builder::new().name(format!("workload-{number}"));
            // After an error, dropping `workload` stops the threads that have started.
            workload.threads.push(thread.spawn(work).map_err(Error::Thread)?);
        }
        Ok(workload)
    }

    /// Why no client uses the drill's pods. A firewall or an admission policy may block them in a healthy cluster, so
    /// the other clients run regardless.
    pub fn pods_error(&self) -> Option<&Error> {
        self.pods_error.as_ref()
    }

    /// Microseconds since the start, by the history's clock.
    pub fn now(&self) -> u64 {
        self.recorder.now()
    }

    /// Records an event, such as a fault, and returns its time on the history's clock.
    pub fn mark(&self, what: &str) -> u64 {
        self.recorder.mark(what)
    }

    /// Reduces the load of all clients, and marks that in the history. Returns false if they were already slow.
    pub fn slow_down(&self) -> bool {
        self.recorder.slow_down()
    }

    /// Reverts [`Self::slow_down`], and waits until every client has noticed.
    pub fn resume_pace(&self) {
        std::thread::sleep(self.recorder.resume_pace());
    }

    /// The history so far.
    pub fn snapshot(&self) -> History {
        self.recorder.snapshot()
    }

    /// The start time of the capability's last successful availability probe.
    pub fn last_success(&self, capability: Capability) -> Option<u64> {
        self.recorder.last_success(capability)
    }

    /// Whether the capability served an operation that was sent within this time.
    pub fn serves(&self, capability: Capability, within: Duration) -> bool {
        let within = u64::try_from(within.as_micros()).unwrap_or(u64::MAX);
        self.last_success(capability).is_some_and(|sent| self.now().saturating_sub(sent) <= within)
    }

    /// Stops all clients, waits for the operations in flight, and returns the history.
    ///
    /// # Errors
    /// If a client has panicked. The other clients are stopped regardless.
    pub fn stop(mut self) -> Result<History, IncompleteHistory> {
        self.recorder.stop();
        let panicked = self.threads.drain(..).map(JoinHandle::join).filter(Result::is_err).count();
        let history = self.recorder.snapshot();
        if panicked == 0 { Ok(history) } else { Err(IncompleteHistory(Box::new(history))) }
    }
}

impl Drop for Workload {
    fn drop(&mut self) {
        self.recorder.stop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_that_panics_makes_the_history_incomplete() {
        for panics in [false, true] {
            let threads = [panics, false].map(|panics| std::thread::spawn(move || assert!(!panics))).into();
            let workload = Workload { recorder: Arc::new(Recorder::new("d")), threads, pods_error: None };
            assert_eq!(workload.stop().is_err(), panics);
        }
    }
}
