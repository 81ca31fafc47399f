//! The daemon on each host. It answers the health checks of HAProxy and keepalived, such as whether this host's
//! database is the writer or its gateway is serving. It replies within microseconds and fails safe.
//!
//! Background threads (`database`, `checks`) run the probes and publish the results on the [`board`]. The [`server`]
//! only reads the board, and a stale result fails the check. [`election`] elects the Galera writer, without I/O.
//! [`query_verdict`] is the client for keepalived's scripts. `history` records events, and failover does not depend on
//! it.

mod agent_check;
mod board;
mod candidacy;
mod checks;
mod client;
mod config;
mod database;
pub mod election;
pub mod forwarder;
mod grants;
mod history;
mod lazy_session;
mod links;
mod maintenance;
mod maxscale;
mod metrics;
mod network;
mod port;
mod quarantine;
mod reach;
pub mod recover;
pub mod replication;
mod resources;
mod routes;
mod server;
mod split_brain;
pub mod uploads;
mod verdict_query;
mod witness;
mod worker;

use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use board::{Board, ProbeRound, Verdict};
pub use components::agent_config::Config;
use host_system::clock;
pub use routes::router;
pub use verdict_query::query_verdict;

/// The name of the agent's configuration file.
pub const CONFIG_FILE: &str = "agent.json";

/// Why the agent cannot run.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot read the agent's configuration {}: {source}; `quorate apply` writes it", path.display())]
    Read { path: PathBuf, source: std::io::Error },
    #[error("the agent's configuration {} is damaged: {source}; `quorate apply` writes it again", path.display())]
    InvalidConfig { path: PathBuf, source: serde_json::Error },
    #[error("the agent cannot start {what}: {source}")]
    Start { what: &'static str, source: std::io::Error },
}

/// Runs the daemon, and blocks until SIGTERM or SIGINT.
pub fn run(config_path: &Path, build_id: &'static str) -> Result<(), Error> {
    let config = Arc::new(config::load::<Config>(config_path)?);
    let inherited = port::inherited(config.listen);
    let board = Board::new(&config.host).with_cluster(&config.cluster).with_metrics(&config.metrics);
    let board = Arc::new(board.with_build_id(build_id).with_verdicts(config.verdicts.keys().cloned()));
    if let Some(reserve) = config.reserve.clone() {
        host_database::mariadb::set_reserved_login(reserve);
    }
    let repairs = host_system::history::queue_repairs();
    maintenance::start(&board)?;
    database::start(&config, &board)?;
    for (name, probes) in &config.verdicts {
        // The name is leaked because the probe thread runs until the process exits.
        checks::start(name.clone().leak(), probes, checks::VERDICT_INTERVALS, &board)?;
    }
    checks::start("others", &config.others, checks::METRIC_INTERVALS, &board)?;
    links::start(&config, &board)?;
    network::start(&config, &board)?;
    reach::start(&config, &board)?;
    witness::start(&config)?;
    maxscale::start(&config)?;
    let history = history::start(&config, &board, repairs);
    // The server replies from memory, so one thread is enough. Nothing that could hang runs on it.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|source| Error::Start { what: "its server", source })?;
    for link in config.links.iter().filter(|link| link.network.is_some()) {
        let address = (link.address, config.listen.port()).into();
        runtime.spawn(server::serve_peers(
            address,
            link.allowed.clone(),
            routes::service_network_router(Arc::clone(&board)),
        ));
    }
    let served = runtime.block_on(server::serve(config.listen, inherited, router(board), history));
    // A blocked task must not keep the process from exiting.
    runtime.shutdown_background();
    served.map_err(|source| Error::Start { what: "its signal handlers", source })
}
