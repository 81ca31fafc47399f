//! The daemon on each host: it answers what only the host itself can say — may this host's database be written, is
//! its gateway serving — for HAProxy and keepalived, within microseconds and failing safe.
//!
//! Background threads look (`database`, `checks`) and put what they saw on the [`board`]; the [`server`] only reads
//! the board, and an answer that has grown old is a "no". [`election`] decides, without I/O, which database may be
//! written. [`ask`] is the other end, for keepalived's scripts. `history` records what happens, and failover does not depend on it.

mod ask;
mod board;
mod checks;
mod choice;
mod client;
mod config;
mod database;
pub mod election;
mod grants;
mod history;
mod links;
mod maintenance;
mod metrics;
mod network;
mod port;
mod quarantine;
mod reach;
pub mod recover;
pub mod replication;
mod routes;
mod server;
mod servers;
mod split_brain;
pub mod uploads;
mod witness;
mod worker;

use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use ask::ask;
pub use board::{Answer, Board, Verdict};
pub use components::agent_config::Config;
use host_system::clock;
pub use routes::router;

/// Where a host's agent finds its configuration.
pub const CONFIG: &str = "agent.json";

/// Why the agent cannot run.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("cannot read the agent's configuration {}: {source}; `quorate apply` writes it", path.display())]
    Read { path: PathBuf, source: std::io::Error },
    #[error("the agent's configuration {} is damaged: {source}; `quorate apply` writes it again", path.display())]
    Damaged { path: PathBuf, source: serde_json::Error },
    #[error("the agent cannot start {what}: {source}")]
    Start { what: &'static str, source: std::io::Error },
}

/// Runs the daemon until it is told to stop (SIGTERM or SIGINT). Blocks.
pub fn run(config_path: &Path) -> Result<(), Error> {
    let config = Arc::new(config::load::<Config>(config_path)?);
    let kept = port::kept(config.listen);
    let board = Board::new(&config.host).of_cluster(&config.cluster).showing(&config.metrics);
    let board = Arc::new(board.asked(config.verdicts.keys().cloned()));
    if let Some(reserve) = config.reserve.clone() {
        host_database::mariadb::keep_reserve(reserve);
    }
    let repairs = host_system::history::queue_repairs();
    maintenance::start(&board)?;
    database::start(&config, &board)?;
    for (name, probes) in &config.verdicts {
        // As long as the process: the thread that looks never ends.
        checks::start(name.clone().leak(), probes, checks::VERDICT, &board)?;
    }
    checks::start("others", &config.others, checks::METRIC, &board)?;
    links::start(&config, &board)?;
    network::start(&config, &board)?;
    reach::start(&config, &board)?;
    witness::start(&config)?;
    let history = history::start(&config, &board, repairs);
    // Its answers come from memory: one thread is enough, and nothing that could hang runs on it.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|source| Error::Start { what: "its server", source })?;
    for link in config.links.iter().filter(|link| link.network.is_some()) {
        let address = (link.address, config.listen.port()).into();
        runtime.spawn(server::serve_peers(address, link.allowed.clone(), routes::of_links(Arc::clone(&board))));
    }
    let served = runtime.block_on(server::serve(config.listen, kept, router(board), history));
    // What still hangs in a call must not keep the process.
    runtime.shutdown_background();
    served.map_err(|source| Error::Start { what: "its signal handlers", source })
}
