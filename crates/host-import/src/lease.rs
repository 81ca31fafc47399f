//! The lease that lets one process at a time change the staged data. Its heartbeat also stores the progress.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use host_database::mariadb::Session;
use host_system::Error;
use serde::de::IgnoredAny;
use wire::Note;
use wire::database::import::Phase;

use crate::control::Control;
use crate::record::{self, Holder, JOB, LEASE, Row, TABLE};
use crate::target::Target;

const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// A holder whose heartbeats have failed for this long stops working.
const VALIDITY: Duration = Duration::from_secs(15);
/// Another process takes over after this time without a heartbeat.
const EXPIRY: Duration = Duration::from_secs(30);
/// The time for cancelled work to end. A thread that waits for an unresponsive source never sees the cancellation.
const CANCEL_GRACE: Duration = Duration::from_secs(10);

/// Measures the age of another process's heartbeat on this host's own clock.
#[derive(Default)]
pub(crate) struct LeaseObserver(Option<(u64, Instant)>);

impl LeaseObserver {
    /// Whether the lease is free, expired or orphaned. `is_only_writer`: no other host can write, unlike in Galera.
    pub fn may_take(&mut self, lease: &Row<Option<Holder>>, host: &str, is_only_writer: bool, now: Instant) -> bool {
        let Some(holder) = &lease.value else { return true };
        let since = self.0.filter(|(version, _)| *version == lease.version).map_or(now, |(_, since)| since);
        self.0 = Some((lease.version, since));
        let is_gone = if holder.host == host { !holder.is_loader } else { is_only_writer };
        is_gone || now - since >= EXPIRY
    }
}

pub(crate) struct Lease {
    pub token: u64,
    control: Arc<Control>,
    heartbeat: Option<(Sender<()>, JoinHandle<()>)>,
}

impl Lease {
    /// Takes the lease that `ImportRequest::Begin` has reserved for loading a dump.
    pub fn for_load(target: &Target, id: &str) -> Result<Self, Error> {
        let mut session = target.writer()?;
        let job = record::require(record::read(&mut session, JOB)?, id)?;
        let is_reserved = |lease: &Row<Option<Holder>>| lease.version == 0 && lease.value.is_some();
        let lease = match record::read(&mut session, LEASE)?.filter(is_reserved) {
            Some(lease) if job.value.status.phase == Phase::Copying => Self::take(target, id, lease.version, true)?,
            _ => None,
        };
        lease.ok_or_else(|| Error::Noted(Note::new("import-job-aborted")))
    }

    /// Takes the lease, and starts its heartbeat. `None` if the lease was written after `version`.
    pub fn take(target: &Target, id: &str, version: u64, is_loader: bool) -> Result<Option<Self>, Error> {
        let (mut session, holder) = (target.writer()?, Holder::new(target, is_loader));
        let token = record::with_job(&mut session, |session, job| {
            let token = record::require(job, id)?.token + 1;
            let claim = format!("UPDATE {TABLE} SET token = {token} WHERE name = '{LEASE}' AND version = {version}");
            if session.execute(&claim)? == 0 {
                return Ok(None);
            }
            session.execute(&format!("UPDATE {TABLE} SET token = {token}"))?;
            record::write(session, token, LEASE, &holder).map(|()| Some(token))
        })?;
        Ok(token.map(|token| {
            let control = Arc::new(Control::default());
            let heartbeat = Heartbeat { target: target.clone(), token, holder, control: control.clone() };
            let (stop, stopped) = channel();
            let thread = std::thread::spawn(move || heartbeat.run(session, &stopped));
            Self { token, control, heartbeat: Some((stop, thread)) }
        }))
    }

    pub fn control(&self) -> Arc<Control> {
        self.control.clone()
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.heartbeat.take() {
            drop(stop);
            let _ = thread.join();
        }
    }
}

struct Heartbeat {
    target: Target,
    token: u64,
    holder: Holder,
    control: Arc<Control>,
}

impl Heartbeat {
    /// Renews the lease until stopped, even after a cancellation, because a statement may still be running.
    fn run(mut self, session: Session, stopped: &Receiver<()>) {
        let (mut session, mut renewed) = (Some(session), Instant::now());
        let mut cancelled = None;
        while stopped.recv_timeout(HEARTBEAT_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            let sent = Instant::now();
            match self.renew(&mut session) {
                Ok(()) => renewed = sent,
                Err(error) if renewed.elapsed() > VALIDITY => {
                    tracing::warn!(%error, "cannot renew the import's lease");
                    self.control.cancel();
                }
                Err(_) => {}
            }
            let is_stuck = self.control.is_cancelled() && cancelled.get_or_insert(sent).elapsed() > CANCEL_GRACE;
            if is_stuck && !self.holder.is_loader {
                tracing::warn!("the import does not react to its cancellation; exiting so that systemd restarts it");
                std::process::exit(1);
            }
        }
        // If this fails, the lease expires.
        if let Ok(mut session) = self.target.writer() {
            let _ = record::write(&mut session, self.token, LEASE, &None::<Holder>);
        }
    }

    /// Writes a heartbeat. Cancels the work if a command or another holder has raised the fencing token.
    fn renew(&mut self, persistent: &mut Option<Session>) -> Result<(), Error> {
        let mut session = persistent.take().map_or_else(|| self.target.writer(), Ok)?;
        if record::read::<IgnoredAny>(&mut session, JOB)?.is_none_or(|job| job.token != self.token) {
            self.control.cancel();
        }
        self.holder.progress = self.control.progress();
        record::write(&mut session, self.token, LEASE, &self.holder)?;
        *persistent = Some(session);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lease(host: &str, is_loader: bool, version: u64) -> Row<Option<Holder>> {
        let holder = Holder { host: host.to_owned(), is_loader, ..Holder::default() };
        Row { value: Some(holder), token: 1, version, age_seconds: 0 }
    }

    #[test]
    fn a_lease_is_taken_over_only_if_it_expired_or_its_holder_is_gone() {
        let start = Instant::now();
        for (host, is_loader, is_only_writer, is_gone) in
            [("a", false, false, true), ("a", true, true, false), ("b", false, true, true), ("b", false, false, false)]
        {
            let mut observer = LeaseObserver::default();
            let mut may_take =
                |version, now| observer.may_take(&lease(host, is_loader, version), "a", is_only_writer, now);
            assert_eq!(may_take(1, start), is_gone);
            assert_eq!(may_take(2, start + EXPIRY), is_gone);
            assert!(may_take(2, start + 2 * EXPIRY));
        }
    }
}
