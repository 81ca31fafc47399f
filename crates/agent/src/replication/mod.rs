//! The replicated database: the driver that carries out on this host what the failover protocol decides.
//!
//! One thread runs the protocol: events come in over its [`Inbox`], actions go out to lanes that do one thing at a time
//! each: the store, the lease, reports, the door, the server. A kill waits for no lane. `watch` looks at etcd and at
//! the server, `canary` writes, `events` looks after scheduled events, `coordination` keeps etcd's leader
//! elsewhere, `socket` takes orders and questions, `show` puts what is known into words.

mod canary;
mod coordination;
mod door;
mod driver;
pub(crate) mod events;
pub(crate) mod failsafe;
mod lanes;
mod lease;
mod notices;
mod progress;
mod show;
mod socket;
mod store;
pub(crate) mod verifier;
mod watch;

use std::net::TcpListener;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::{Sender, SyncSender, channel};
use std::time::Duration;

use components::agent_config::{Replication, Vip};
use failover::{Event, Node};
use wire::Note;
use wire::database::replication::{Ask, Told};

pub use crate::board::Board;
use crate::{Error, worker};
use components::agent_config::Config;
pub use host_database::replication::before_shutdown;
use host_database::replication::{Gate, Settings, Site, Tasks};
use host_etcd::Access;
use host_system::tls::Trust;

/// Before what has to be there at the start is tried again.
const AGAIN: Duration = Duration::from_secs(1);

/// What reaches the protocol's thread.
enum Input {
    Event(Event),
    /// A claim ended; the lease that it has if it succeeded.
    Claimed {
        event: Event,
        lease: u64,
    },
    /// The leader key of this epoch now depends on another lease.
    LeaseReplaced {
        epoch: u64,
        lease: u64,
    },
    /// Work on the server ended; why, where it failed.
    Served {
        event: Event,
        error: Option<Note>,
    },
    /// A look, with how far the server is behind its source, and why it does not apply.
    ServerFacts {
        event: Event,
        lag: Option<Duration>,
        halted: Option<wire::Note>,
        /// Why heartbeats have not committed for a while.
        blocked: Option<Note>,
        /// A client has committed while the heartbeat waits for a lock.
        client_committed: bool,
    },
    /// A primary asks for a failsafe confirmation.
    Confirm(SyncSender<Option<Duration>>),
    Asked {
        ask: Ask,
        answer: SyncSender<Told>,
    },
}

/// The protocol's ear.
#[derive(Clone)]
struct Inbox(Sender<Input>);

impl Inbox {
    fn event(&self, event: Event) {
        self.put(Input::Event(event));
    }

    fn put(&self, input: Input) {
        // Whoever would hear it is gone only when the process ends.
        let _ = self.0.send(input);
    }
}

/// Starts this host's part, if it has one.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    let Some(replication) = config.replication.clone() else { return Ok(()) };
    let board = Arc::clone(board);
    worker::start("failover", move || run(&replication, &board))
}

fn run(config: &Replication, board: &Arc<Board>) {
    let (sender, inputs) = channel();
    let inbox = Inbox(sender);
    let site = site(config);
    let gate = Gate { port: config.port, replication_port: config.replication_port };
    // Nothing is decided before the gate stands.
    while let Err(error) = gate.prepare() {
        tracing::error!(%error, "cannot set up the database's nftables rules");
        std::thread::sleep(AGAIN);
    }
    if let Err(error) = host_database::replication::end_move(&vips(config), &gate) {
        tracing::warn!(%error, "cannot release the previous virtual IP; it will expire");
    }
    let kept = lease::kept();
    let node = Node::new(config.settings.clone(), kept.map(|held| held.lease)).with_promise(failsafe::stored_promise());
    let parts = driver::Parts { config, site, gate, inbox, board };
    match driver::Driver::start(parts, node, kept) {
        Ok(mut driver) => driver.run(&inputs),
        // Without its threads the agent is of no use; systemd starts it again.
        Err(error) => {
            tracing::error!(%error, "cannot start the replication controller");
            std::process::abort();
        }
    }
}

fn site(config: &Replication) -> Site {
    Site {
        me: config.settings.me.clone(),
        addresses: config.addresses.clone(),
        port: config.port,
        replication_port: config.replication_port,
        unit: config.unit.clone(),
        data_dir: config.data_dir.clone(),
    }
}

fn trust(config: &Replication) -> Trust {
    let Access { ca, certificate, key, .. } = config.etcd.clone();
    Trust { ca, certificate, key }
}

fn tasks(config: &Replication, site: Site, gate: Gate) -> Tasks {
    let certificates = PathBuf::from(components::server::CERTIFICATES);
    // Where the configuration names none, the first one is as good: nobody else is told it.
    let server_id = config.server_ids.get(&config.settings.me).copied().unwrap_or(1);
    let sync_relay_log = config.durability == model::Durability::ReplicaDisk;
    let settings = Settings { server_id, sync_relay_log };
    Tasks { site, gate, settings, certificates, copy_port: config.copy_port, trust: trust(config) }
}

fn vips(config: &Replication) -> Vec<host_system::vip::Vip> {
    let vip = |Vip { address, prefix, interface }| host_system::vip::Vip { address, prefix, interface };
    config.vip.iter().chain(&config.former_vips).cloned().map(vip).collect()
}

/// Gives copies of the data to the other database hosts, for ever.
fn give(config: &Replication, site: Site) -> Result<(), Error> {
    let trust = trust(config);
    let Some(own) = config.addresses.get(&site.me).copied() else { return Ok(()) };
    let port = config.copy_port;
    worker::start("copies", move || {
        let listener = loop {
            match TcpListener::bind((own, port)) {
                Ok(listener) => break listener,
                Err(error) => {
                    tracing::warn!(%error, port, "cannot listen for data copy requests yet");
                    std::thread::sleep(AGAIN);
                }
            }
        };
        for stream in listener.incoming() {
            let Ok(stream) = stream else {
                std::thread::sleep(AGAIN);
                continue;
            };
            let (trust, site) = (trust.clone(), site.clone());
            let giving = std::thread::Builder::new().name("copy".to_owned()).spawn(move || {
                if let Err(error) = host_database::replication::give(stream, &trust, &site) {
                    tracing::warn!(%error, "cannot send a data copy");
                }
            });
            if let Err(error) = giving {
                tracing::warn!(%error, "cannot send a data copy");
            }
        }
    })
}
