//! Carries the confirmations with which a primary keeps serving without etcd.
//!
//! Only the response is signed. A forged request binds a member that has lost etcd, and could not be promoted anyway.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::OnceLock;
use std::sync::mpsc::{Sender, channel, sync_channel};
use std::time::Duration;

use failover::{Event, Node};
use host_database::replication::Site;
use host_system::{clock, json_file};

use super::{Inbox, Input};
use crate::{Error, client, worker};

pub const ROUTE: &str = "/failsafe";
/// The end of this host's promise, on the clock of this boot.
const PROMISE_FILE: &str = "/run/quorate/database-promise.json";
const REPLY_TIMEOUT: Duration = Duration::from_millis(400);

static DRIVER: OnceLock<Inbox> = OnceLock::new();

/// Answers a primary's request.
pub fn confirm() -> Option<Duration> {
    let (answer, answered) = sync_channel(1);
    DRIVER.get()?.put(Input::Confirm(answer));
    answered.recv_timeout(REPLY_TIMEOUT).ok()?
}

/// The promise of an earlier agent process.
pub(super) fn stored_promise() -> Duration {
    json_file::read(PROMISE_FILE).unwrap_or_default()
}

pub(super) fn promise(node: &mut Node) -> Option<Duration> {
    let valid_for = node.confirm_primary(clock::now())?;
    json_file::publish(PROMISE_FILE, &node.promised_until()).ok().and(Some(valid_for))
}

/// Each message queries all other members in parallel.
pub(super) fn start(site: Site, inbox: Inbox) -> Result<Sender<()>, Error> {
    let _ = DRIVER.set(inbox.clone());
    let (sender, requests) = channel();
    worker::start("failsafe", move || {
        for () in requests {
            let sent = clock::now();
            let confirmed: BTreeMap<_, _> = std::thread::scope(|scope| {
                let others = site.addresses.iter().filter(|(host, _)| **host != site.me);
                let ask = |address| {
                    scope.spawn(move || client::get_signed(SocketAddr::new(address, wire::AGENT_PORT), ROUTE))
                };
                let asked: Vec<_> = others.map(|(host, address)| (host, ask(*address))).collect();
                asked.into_iter().filter_map(|(host, answer)| Some((host.clone(), answer.join().ok()??))).collect()
            });
            inbox.event(Event::PeersAnswered { sent, confirmed });
        }
    })?;
    Ok(sender)
}
