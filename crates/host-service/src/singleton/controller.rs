//! The lease controller of one singleton service: it observes, lets [`LeaseController`] decide, and runs the action.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use failover::singleton::{ControllerAction, ControllerFacts, Key, LEASE_TTL, LeaseController, Records};
use host_etcd::{Change, Compare, EtcdError, Txn, TxnOutcome};
use host_system::maintenance::current_list;
use host_system::{Error, clock, shared_mount};
use ipnet::IpNet;
use sd_notify::NotifyState;
use wire::singleton::MOUNT_FENCE_CONFIG;

use super::release::release;
use super::server::Unit;
use super::state::{self, State};
use super::{EtcdConnection, ROUND_INTERVAL, address, impairment, records};

/// The pause after an action. It is short, because another action may follow.
const FOLLOW_UP_INTERVAL: Duration = Duration::from_millis(100);

struct Driver<'a> {
    service: &'a str,
    connection: EtcdConnection,
    controller: LeaseController,
    unit: Unit<'a>,
    vip: Option<IpNet>,
    is_impaired: Arc<AtomicBool>,
}

/// Runs until its unit is stopped. `stop_timeout` is the time that the server may take to stop.
pub fn run_controller(service: &str, server: &str, stop_timeout: Duration, vip: Option<IpNet>) -> Result<(), Error> {
    host_system::systemd::disable_core_dumps();
    let link = EtcdConnection::new(MOUNT_FENCE_CONFIG.into())?;
    let previous_term = State::read(service).and_then(|state| state.term);
    let keeper = LeaseController::new(&link.site.host, stop_timeout, previous_term, clock::now());
    let mut driver = Driver {
        service,
        connection: link,
        controller: keeper,
        unit: Unit::new(service, server),
        vip,
        is_impaired: impairment::watch(),
    };
    let (mut announced, mut logged) = (None, None);
    loop {
        let _ = sd_notify::notify(&[NotifyState::Watchdog]);
        let records = driver.read();
        let order = driver.decide(records.as_ref().ok());
        // The address is added before the server starts, because the server may bind to it.
        let vip_result = match (vip, driver.controller.run_deadline()) {
            (Some(vip), Some(until)) => address::hold_vip(vip, &driver.connection.site, until, &mut announced),
            (Some(vip), None) => address::release_vip(vip).map(|()| announced = None),
            (None, _) => Ok(()),
        };
        if let Some(order) = order {
            driver.execute(order, records.as_ref().ok())?;
        }
        let activity = driver.controller.activity().clone();
        if logged.replace((activity.clone(), order)) != Some((activity.clone(), order)) {
            tracing::info!(?activity, ?order, "changed");
        }
        let (etcd, address) =
            (records.err().map(|e| e.to_string()).unwrap_or_default(), vip_result.err().map(|e| e.to_string()));
        let (process, at, term) = (std::process::id(), clock::now(), driver.controller.lease());
        State { process, at, term, activity, etcd, address }.write(service)?;
        match order {
            Some(ControllerAction::Exit) => return Ok(()),
            Some(_) => thread::sleep(FOLLOW_UP_INTERVAL),
            None => thread::sleep(ROUND_INTERVAL),
        }
    }
}

impl Driver<'_> {
    /// Renews the lease, and reads the service's keys.
    fn read(&mut self) -> Result<Records, EtcdError> {
        self.connection.refresh();
        let sent_at = clock::now();
        let renew = |term: failover::singleton::AcquiredLease| {
            self.connection.request(|etcd, deadline| etcd.renew_lease(term.lease, deadline))
        };
        let renewed = self.controller.lease().map(renew).transpose()? == Some(true);
        let range = self.connection.range()?;
        if renewed {
            self.controller.on_renewed(sent_at);
        }
        Ok(records(self.service, &range))
    }

    fn decide(&mut self, records: Option<&Records>) -> Option<ControllerAction> {
        // Skip the health check while etcd is unreachable, because the lease is expiring.
        let server = self.unit.observe(records.is_some() && self.controller.run_deadline().is_some());
        let storage = shared_mount::probe().ok;
        // Treat an impaired host like one in maintenance: it hands the service over, and runs it only if no other host
        // does.
        let maintenance = current_list().has(&self.connection.site.host) || self.is_impaired.load(Ordering::Relaxed);
        let isolated =
            records.is_some() && self.vip.is_some_and(|vip| address::is_isolated(vip, &self.connection.site));
        let (sets, ending) = (&self.connection.site.sets, state::stop_request(self.service));
        self.controller.step(ControllerFacts {
            now: clock::now(),
            records,
            sets,
            server,
            is_storage_writable: storage,
            maintenance,
            isolated,
            stop_reason: ending,
        })
    }

    fn execute(&mut self, order: ControllerAction, records: Option<&Records>) -> Result<(), Error> {
        let result = match order {
            ControllerAction::Start => return self.unit.start(),
            ControllerAction::Stop => {
                self.unit.stop();
                Ok(())
            }
            ControllerAction::Kill => {
                self.unit.kill();
                Ok(())
            }
            ControllerAction::Exit => Ok(()),
            ControllerAction::Claim => self.claim(),
            ControllerAction::PublishServing => self.publish_serving(),
            ControllerAction::Release => records.map_or(Ok(()), |records| self.release(records)),
        };
        // The next round shows whether the request took effect.
        if let Err(error) = result {
            tracing::warn!(trouble = %error, ?order, "etcd did not answer");
        }
        Ok(())
    }

    fn claim(&mut self) -> Result<(), EtcdError> {
        let (sent_at, site) = (clock::now(), &self.connection.site);
        let addresses: Vec<_> = address::brick_source_addresses(site).iter().map(ToString::to_string).collect();
        let value = format!("{} {}", self.unit.name, addresses.join(" ")).into();
        let runs = Change::Put { key: Key::Running(&site.host).path(self.service), value, lease: None };
        let (key, value) = (Key::Lease.path(self.service), site.host.clone().into());
        let lease = self.connection.request(|etcd, deadline| etcd.grant(LEASE_TTL.as_secs(), deadline))?;
        let txn = Txn {
            compares: vec![Compare::Created { key: key.clone(), revision: 0 }],
            changes: vec![Change::Put { key, value, lease: Some(lease) }, runs],
        };
        if let TxnOutcome::Committed(revision) = self.connection.request(|etcd, deadline| etcd.txn(&txn, deadline))? {
            self.controller.on_claimed(lease, revision, sent_at);
        }
        Ok(())
    }

    fn publish_serving(&mut self) -> Result<(), EtcdError> {
        let Some(term) = self.controller.lease() else { return Ok(()) };
        let txn = Txn {
            compares: vec![Compare::Modified { key: Key::Lease.path(self.service), revision: term.revision }],
            changes: vec![Change::Put { key: Key::Serving.path(self.service), value: vec![], lease: Some(term.lease) }],
        };
        self.connection.request(|etcd, deadline| etcd.txn(&txn, deadline)).map(drop)
    }

    fn release(&mut self, records: &Records) -> Result<(), EtcdError> {
        // The server must not start again once other hosts consider it stopped.
        self.unit.stop();
        if self.unit.has_exited() { release(&mut self.connection, self.service, records) } else { Ok(()) }
    }
}
