//! The clients that use a cluster while it is broken: they write unique values, read them and ask for pages as
//! applications do, through the stable endpoints, and write down everything that they were told.
//!
//! Each client has a thread of its own with blocking calls, so that one that hangs keeps no other one waiting; those
//! that must start over each few milliseconds, whatever became of the last one, share one thread or make one for each
//! operation, up to a bound. What a client could not do in time is in the history too, as late or as unsent.

mod coordination;
mod database;
mod error;
mod pace;
mod platform;
mod pods;
mod probes;
mod recorder;
mod targets;
mod traces;

use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Duration;

use components::Capability;
pub use error::Error;
pub use pace::Pace;
pub use platform::Platform;
use recorder::Recorder;
pub use targets::{Bootstrap, Coordination, Database, Found, Ingress, Kubernetes, Targets};
pub(crate) use targets::{api, bootstrap, service, storage, workers};
pub use traces::Traces;

use crate::history::History;

/// Clients at work, until they are stopped.
pub struct Workload {
    recorder: Arc<Recorder>,
    threads: Vec<JoinHandle<()>>,
    pods_error: Option<Error>,
}

/// A client's work, ready to start.
type Work = Box<dyn FnOnce() + Send>;

impl Workload {
    /// Makes the drill's table and starts the clients of every target.
    ///
    /// `drill` names the table and the keys: lower-case letters, digits and hyphens, at most 40, and never used before
    /// in this cluster.
    ///
    /// # Errors
    /// When there is nothing to use, a name or a certificate is not what it should be, the table cannot be made, or no
    /// thread can be started. Nothing runs then; [`Traces::clean_up`] takes back what was made.
    pub fn start(drill: &str, targets: &Targets, pace: &Pace) -> Result<Self, Error> {
        let traces = Traces::new(drill, targets)?;
        traces.prepare()?;
        let recorder = Arc::new(Recorder::new(drill));
        let mut work: Vec<Work> = Vec::new();
        let mut pods_error = None;
        if let Some(target) = &targets.database {
            work.extend(database::clients(&recorder, target, traces.table(), pace));
        }
        if let Some(target) = &targets.coordination {
            work.extend(coordination::clients(&recorder, target, traces.prefix(), pace)?);
        }
        if let Some(target) = &targets.ingress {
            work.push(probes::clients(&recorder, ("platform", Capability::Ingress), target, pace)?);
        }
        if let Some((capability, target)) = &targets.service {
            // A server's page costs more than a gateway's.
            let pace = pace.for_costly_probe(5);
            work.push(probes::clients(&recorder, ("service", *capability), target, &pace)?);
        }
        if !targets.storage.is_empty() {
            let pace = pace.for_costly_probe(10);
            work.push(probes::any(&recorder, ("storage-write", Capability::Storage), &targets.storage, &pace)?);
        }
        if let Some(target) = &targets.bootstrap {
            let pace = pace.for_costly_probe(10);
            work.push(probes::fetches(&recorder, target, &pace)?);
        }
        if let Some(target) = &targets.kubernetes {
            let pace = pace.for_costly_probe(10);
            work.push(probes::writes(&recorder, target, &pace)?);
            if !target.workers.is_empty() {
                match pods::deploy(target) {
                    Ok(pages) => work.push(probes::any(&recorder, ("pod-page", Capability::Workloads), &pages, &pace)?),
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
            // What was started before stops when `workload` is dropped.
            workload.threads.push(thread.spawn(work).map_err(Error::Thread)?);
        }
        Ok(workload)
    }

    /// Why no client uses the drill's pods. A firewall or an admission policy may prevent it in a healthy cluster, so the
    /// other clients run regardless.
    pub fn pods_error(&self) -> Option<&Error> {
        self.pods_error.as_ref()
    }

    /// Microseconds since the start, by the history's clock.
    pub fn now(&self) -> u64 {
        self.recorder.now()
    }

    /// Notes that something happens now, such as a fault; when that is, by the history's clock.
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

    /// Everything until now.
    pub fn snapshot(&self) -> History {
        self.recorder.snapshot()
    }

    /// When the last operation was sent that the capability served, of the clients that say whether it serves.
    pub fn last_good(&self, capability: Capability) -> Option<u64> {
        self.recorder.last_good(capability)
    }

    /// Whether the capability served an operation that was sent within this time.
    pub fn serves(&self, capability: Capability, within: Duration) -> bool {
        let within = u64::try_from(within.as_micros()).unwrap_or(u64::MAX);
        self.last_good(capability).is_some_and(|sent| self.now().saturating_sub(sent) <= within)
    }

    /// Stops all clients, waits for the operations that are on their way, and returns everything.
    pub fn stop(mut self) -> History {
        self.recorder.stop();
        for thread in self.threads.drain(..) {
            // A client that panicked has told what it did until then; its silence shows as a gap.
            let _ = thread.join();
        }
        self.recorder.snapshot()
    }
}

impl Drop for Workload {
    fn drop(&mut self) {
        self.recorder.stop();
    }
}
