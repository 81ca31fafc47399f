//! Primary-replica replication: the driver that executes the failover protocol's decisions on this host.
//!
//! One thread runs the protocol. It receives events through its [`Inbox`], and sends actions to executors: worker
//! threads that each execute one action at a time, for etcd, the lease, reports, the client port and the server.
//! Killing the server bypasses the executors. `polling` polls etcd and the server, `canary` writes heartbeats,
//! `scheduled_events` reconciles MariaDB's events, `etcd_leadership` keeps the etcd leader off the primary's host,
//! `socket` accepts local requests, and `status` derives the verdict, metrics and status.

mod canary;
mod client_port;
mod driver;
mod etcd_leadership;
mod executors;
pub(crate) mod failsafe;
mod forwarder_watch;
mod interventions;
mod lease;
mod polling;
mod progress;
pub(crate) mod scheduled_events;
mod socket;
mod status;
mod store;
pub(crate) mod verifier;

use std::net::TcpListener;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::{Sender, SyncSender, channel};
use std::time::Duration;

use components::agent_config::{Replication, Vip};
use failover::{Event, Node};
use wire::Note;
use wire::database::replication::{AgentReply, AgentRequest};

pub use crate::board::Board;
use crate::{Error, worker};
use components::agent_config::Config;
pub use host_database::replication::before_shutdown;
use host_database::replication::{Gate, ReplicationHost, Settings, TaskRunner};
use host_etcd::EtcdAccess;
use host_system::tls::TlsFiles;

/// The delay before a failed setup step or `accept` is retried.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// A message to the protocol's thread.
enum Input {
    Event(Event),
    /// An attempt to create the leader key has ended. `lease` is its etcd lease ID if it succeeded.
    Claimed {
        event: Event,
        lease: u64,
    },
    /// The leader key of this epoch is now attached to another lease.
    LeaseReplaced {
        epoch: u64,
        lease: u64,
    },
    /// A task on the server has ended, with the error if it failed.
    TaskEnded {
        event: Event,
        error: Option<Note>,
    },
    /// The result of a server probe, with the replication lag and the reason why the applier has stopped.
    ServerFacts {
        event: Event,
        lag: Option<Duration>,
        applier_error: Option<wire::Note>,
        /// Why heartbeats have not committed for a while.
        blocked: Option<Note>,
        /// A client has committed while the heartbeat waits for a lock.
        client_committed: bool,
    },
    /// A primary requests a failsafe confirmation.
    Confirm(SyncSender<Option<Duration>>),
    Request {
        request: AgentRequest,
        reply: SyncSender<AgentReply>,
    },
}

/// Sends inputs to the protocol's thread.
#[derive(Clone)]
struct Inbox(Sender<Input>);

impl Inbox {
    fn send_event(&self, event: Event) {
        self.send(Input::Event(event));
    }

    fn send(&self, input: Input) {
        // The receiver is dropped only when the process exits.
        let _ = self.0.send(input);
    }
}

/// Starts the failover driver, if replication is configured on this host.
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
    // The protocol must not start before the gate's nftables rules exist.
    while let Err(error) = gate.prepare() {
        tracing::error!(%error, "cannot set up the database's nftables rules");
        std::thread::sleep(RETRY_INTERVAL);
    }
    if let Err(error) = host_database::replication::finish_vip_change(&vips(config), &gate) {
        tracing::warn!(%error, "cannot release the previous virtual IP; it will expire");
    }
    let saved = lease::load();
    let node = Node::new(config.settings.clone(), saved.map(|held| held.lease))
        .with_promise(failsafe::stored_promise_expiry());
    let dependencies = driver::Dependencies { config, site, gate, inbox, board };
    match driver::Driver::start(dependencies, node, saved) {
        Ok(mut driver) => driver.run(&inputs),
        // The agent cannot work without its threads. systemd restarts it.
        Err(error) => {
            tracing::error!(%error, "cannot start the replication controller");
            std::process::abort();
        }
    }
}

fn site(config: &Replication) -> ReplicationHost {
    ReplicationHost {
        me: config.settings.me.clone(),
        addresses: config.addresses.clone(),
        port: config.port,
        replication_port: config.replication_port,
        unit: config.unit.clone(),
        data_dir: config.data_dir.clone(),
    }
}

fn tls_files(config: &Replication) -> TlsFiles {
    let EtcdAccess { ca, certificate, key, .. } = config.etcd.clone();
    TlsFiles { ca, certificate, key }
}

fn tasks(config: &Replication, site: ReplicationHost, gate: Gate) -> TaskRunner {
    let certificates = PathBuf::from(components::server::CERTIFICATE_DIR);
    // If no server ID is configured, 1 is safe, because no other host is assigned it.
    let server_id = config.server_ids.get(&config.settings.me).copied().unwrap_or(1);
    let sync_relay_log = config.durability == model::Durability::ReplicaDisk;
    let settings = Settings { server_id, sync_relay_log };
    TaskRunner { site, gate, settings, certificates, copy_port: config.copy_port, trust: tls_files(config) }
}

fn vips(config: &Replication) -> Vec<host_system::vip::Vip> {
    let vip = |Vip { address, prefix, interface }| host_system::vip::Vip { address, prefix, interface };
    config.vip.iter().chain(&config.former_vips).cloned().map(vip).collect()
}

/// Starts the thread that serves data copies to the other database hosts.
fn start_copy_server(config: &Replication, site: ReplicationHost) -> Result<(), Error> {
    let trust = tls_files(config);
    let Some(own_address) = config.addresses.get(&site.me).copied() else { return Ok(()) };
    let port = config.copy_port;
    worker::start("copies", move || {
        let listener = loop {
            match TcpListener::bind((own_address, port)) {
                Ok(listener) => break listener,
                Err(error) => {
                    tracing::warn!(%error, port, "cannot listen for data copy requests yet");
                    std::thread::sleep(RETRY_INTERVAL);
                }
            }
        };
        for stream in listener.incoming() {
            let Ok(stream) = stream else {
                std::thread::sleep(RETRY_INTERVAL);
                continue;
            };
            let (trust, site) = (trust.clone(), site.clone());
            let spawned = std::thread::Builder::new().name("copy".to_owned()).spawn(move || {
                if let Err(error) = host_database::replication::serve_clone(stream, &trust, &site) {
                    tracing::warn!(%error, "cannot send a data copy");
                }
            });
            if let Err(error) = spawned {
                tracing::warn!(%error, "cannot send a data copy");
            }
        }
    })
}
