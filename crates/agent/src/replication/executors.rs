//! The threads that execute the failover protocol's actions on etcd and on the database server, each one at a time.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::mpsc::{RecvTimeoutError, Sender, SyncSender, channel, sync_channel};
use std::time::Duration;

use failover::{Event, RecordUpdate, Report, Role, Task, TaskOutcome};
use host_database::replication::{TaskRunner, allow_start};
use host_etcd::EndpointPreference;
use host_system::clock;
use wire::Note;
use wire::database::replication::ROLE_FILE;

use super::lease::HeldLease;
use super::polling::PollTimer;
use super::store::Store;
use super::{Inbox, Input, Replication};
use crate::{Error, worker};

/// The retry interval for applying the durability setting.
const RECONFIGURE_INTERVAL: Duration = Duration::from_secs(2);
/// Prevents a busy loop, because the protocol retries some failed tasks immediately.
const FAILURE_DELAY: Duration = Duration::from_millis(100);

/// A change in etcd to the leader key, or to the record of which hosts may become the primary.
pub enum StoreRequest {
    Claim { record: u64 },
    UpdateRecord(RecordUpdate),
    Release { epoch: u64, lease: Option<u64> },
    Depose { epoch: u64, unchanged: BTreeMap<String, u64> },
}

/// This host's report for etcd, with the revisions that its compare-and-swap expects.
pub struct ReportUpdate {
    pub report: Report,
    pub report_revision: u64,
    pub record_revision: Option<u64>,
}

pub fn start_store_executor(
    config: &Replication,
    endpoint_order: &EndpointPreference,
    inbox: &Inbox,
    etcd_timer: &PollTimer,
) -> Result<Sender<StoreRequest>, Error> {
    let (sender, work) = channel();
    let (mut store, inbox, etcd_timer) =
        (Store::new(config.etcd.clone(), endpoint_order), inbox.clone(), etcd_timer.clone());
    let (me, ttl) = (config.settings.me.clone(), config.settings.timing.ttl);
    worker::start("store", move || {
        while let Ok(work) = work.recv() {
            match work {
                StoreRequest::Claim { record } => {
                    // Taken before the request is sent, so that the local deadline cannot outlast the lease in etcd.
                    let sent = clock::now();
                    let claim = store.claim(&me, record, ttl);
                    let event = Event::Claimed { stored: claim.outcome, sent };
                    inbox.send(Input::Claimed { event, lease: claim.lease });
                }
                StoreRequest::UpdateRecord(update) => {
                    let stored = store.update_record(&update);
                    inbox.send_event(Event::RecordUpdated(stored));
                }
                StoreRequest::Release { epoch, lease } => {
                    store.release(epoch, lease);
                    inbox.send_event(Event::Released);
                }
                StoreRequest::Depose { epoch, unchanged } => {
                    store.depose(epoch, &unchanged);
                    inbox.send_event(Event::Released);
                }
            }
            etcd_timer.wake();
        }
    })?;
    Ok(sender)
}

pub fn start_renewal_executor(
    config: &Replication,
    endpoint_order: &EndpointPreference,
    inbox: &Inbox,
) -> Result<Sender<HeldLease>, Error> {
    let (sender, leases) = channel::<HeldLease>();
    let (mut store, inbox) = (Store::new(config.etcd.clone(), endpoint_order), inbox.clone());
    // One renewal must leave enough time for another before the fence deadline.
    let limit = config.settings.timing.fence / 2;
    let (me, ttl) = (config.settings.me.clone(), config.settings.timing.ttl);
    worker::start("lease", move || {
        while let Ok(HeldLease { lease: failover::Lease { epoch, .. }, id }) = leases.recv() {
            let sent = clock::now();
            match store.renew(id, limit) {
                Ok(Duration::ZERO) => inbox.send_event(Event::RenewalFailed { gone: true }),
                Ok(granted) if granted >= ttl => inbox.send_event(Event::Renewed { sent }),
                // The lease was granted with a shorter TTL, and would expire before this host fences itself.
                Ok(_) => match store.replace_lease(&me, epoch, ttl) {
                    Some(lease) => {
                        inbox.send(Input::LeaseReplaced { epoch, lease });
                        inbox.send_event(Event::Renewed { sent });
                    }
                    None => inbox.send_event(Event::RenewalFailed { gone: false }),
                },
                Err(error) => {
                    tracing::warn!(trouble = %error, "cannot renew the primary lease");
                    inbox.send_event(Event::RenewalFailed { gone: error.is_not_found() });
                }
            }
        }
    })?;
    Ok(sender)
}

pub fn start_report_executor(
    config: &Replication,
    endpoint_order: &EndpointPreference,
    inbox: &Inbox,
) -> Result<Sender<ReportUpdate>, Error> {
    let (sender, reports) = channel::<ReportUpdate>();
    let (mut store, inbox, me) =
        (Store::new(config.etcd.clone(), endpoint_order), inbox.clone(), config.settings.me.clone());
    worker::start("reports", move || {
        while let Ok(ReportUpdate { report, report_revision: seen, record_revision: record }) = reports.recv() {
            let stored = store.put_report(&me, &report, seen, record);
            inbox.send_event(Event::ReportPublished(stored));
        }
    })?;
    Ok(sender)
}

pub fn start_task_executor(runner: TaskRunner, inbox: &Inbox, probe_timer: &PollTimer) -> Result<Sender<Task>, Error> {
    let (sender, tasks) = channel::<Task>();
    let (inbox, probe_timer) = (inbox.clone(), probe_timer.clone());
    worker::start("server", move || {
        // This runs on the task thread, so that it cannot interleave with a task that changes the replica's role.
        let mut configured = false;
        loop {
            configured = configured
                || runner
                    .apply_durability()
                    .inspect_err(|error| tracing::warn!(%error, "cannot apply the durability setting yet"))
                    .is_ok();
            let task = match tasks.recv_timeout(RECONFIGURE_INTERVAL) {
                Ok(task) => task,
                Err(RecvTimeoutError::Timeout) => continue,
                Err(RecvTimeoutError::Disconnected) => return,
            };
            let (ended, error) = run_task(&task, |task| runner.run(task));
            inbox.send(Input::TaskEnded { event: Event::TaskEnded { task, ended }, error });
            probe_timer.wake();
        }
    })?;
    Ok(sender)
}

fn run_task(task: &Task, run: impl FnOnce(&Task) -> Result<(), host_system::Error>) -> (TaskOutcome, Option<Note>) {
    let started = clock::now();
    let result = run(task);
    let took_ms = clock::now().saturating_sub(started).as_millis();
    let Err(error) = result else {
        tracing::info!(?task, took_ms, "database task completed");
        return (TaskOutcome::Done, None);
    };
    tracing::warn!(?task, %error, took_ms, "database task failed");
    std::thread::sleep(FAILURE_DELAY);
    let is_recovery = matches!(error, host_system::Error::RecoveryFailed(_));
    (if is_recovery { TaskOutcome::RecoveryFailed } else { TaskOutcome::Failed }, Some(error.note()))
}

/// Lets an operator start the server while failover is paused.
pub fn start_manual_start_executor() -> Result<SyncSender<Role>, Error> {
    let (sender, roles) = sync_channel(0);
    worker::start("manual-start", move || {
        for role in roles.iter().filter(|_| !Path::new(ROLE_FILE).exists()) {
            if let Err(error) = allow_start(role) {
                tracing::warn!(%error, "cannot allow a manual start of the database server");
            }
        }
    })?;
    Ok(sender)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_task_returns_only_after_the_failure_delay() {
        let (task, since) = (Task::SetSemiSyncPrimary(true), clock::now());
        let (ended, error) = run_task(&task, |_| Err(host_system::Error::Sql("access denied".into())));
        assert!(clock::now() >= since + FAILURE_DELAY);
        assert!(ended == TaskOutcome::Failed && error.is_some());
        assert_eq!(run_task(&task, |_| Ok(())), (TaskOutcome::Done, None));
    }
}
