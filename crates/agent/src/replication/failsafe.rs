//! Exchanges the confirmations that let a primary keep serving while etcd is unavailable. A member that confirms
//! promises not to take over for some time.
//!
//! Only the response is signed. A forged request can obtain a promise only from a member that cannot reach etcd, and
//! that member could not be promoted anyway.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::OnceLock;
use std::sync::mpsc::{Sender, channel, sync_channel};
use std::time::Duration;

use failover::{Event, Node};
use host_database::replication::ReplicationHost;
use host_system::{clock, json_file};

use super::{Inbox, Input};
use crate::{Error, client, worker};

pub const ROUTE: &str = "/failsafe";
/// Stores the expiry of this host's promise, as a time since boot.
const PROMISE_FILE: &str = "/run/quorate/database-promise.json";
const REPLY_TIMEOUT: Duration = Duration::from_millis(400);

static DRIVER_INBOX: OnceLock<Inbox> = OnceLock::new();

/// Handles a primary's request for confirmation, and returns how long the confirmation is valid.
pub fn confirm() -> Option<Duration> {
    let (reply_tx, reply_rx) = sync_channel(1);
    DRIVER_INBOX.get()?.send(Input::Confirm(reply_tx));
    reply_rx.recv_timeout(REPLY_TIMEOUT).ok()?
}

/// The expiry of the promise that an earlier agent process gave.
pub(super) fn stored_promise_expiry() -> Duration {
    json_file::read(PROMISE_FILE).unwrap_or_default()
}

pub(super) fn give_promise(node: &mut Node) -> Option<Duration> {
    let valid_for = node.confirm_primary(clock::now())?;
    json_file::publish(PROMISE_FILE, &node.promised_until()).ok().and(Some(valid_for))
}

/// Starts a thread that requests confirmations from all other members each time the returned sender is signalled.
pub(super) fn start(site: ReplicationHost, inbox: Inbox) -> Result<Sender<()>, Error> {
    let _ = DRIVER_INBOX.set(inbox.clone());
    let (sender, requests) = channel();
    worker::start("failsafe", move || {
        for () in requests {
            let sent = clock::now();
            let confirmed: BTreeMap<_, _> = std::thread::scope(|scope| {
                let others = site.addresses.iter().filter(|(host, _)| **host != site.me);
                let spawn_request = |address| {
                    scope.spawn(move || client::get_signed(SocketAddr::new(address, wire::AGENT_PORT), ROUTE))
                };
                let pending: Vec<_> = others.map(|(host, address)| (host, spawn_request(*address))).collect();
                pending.into_iter().filter_map(|(host, handle)| Some((host.clone(), handle.join().ok()??))).collect()
            });
            inbox.send_event(Event::PeersAnswered { sent, confirmed });
        }
    })?;
    Ok(sender)
}
