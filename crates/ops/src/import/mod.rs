//! Imports another MySQL or MariaDB server, or a dump, into the cluster's database.
//!
//! A worker on the writer does the work, and keeps its state in the database. These workflows check, send commands and
//! wait, so they can be interrupted and repeated at any time. Only the rows of a dump come from this machine.

mod abort;
mod client;
mod cutover;
mod describe;
mod dump;
mod monitor;
mod source;
mod start;
mod watch;

use model::Cluster;
use serde::Serialize;
use wire::database::import::Status;

pub use self::abort::abort;
use self::client::Client;
pub(crate) use self::client::{call, unfinished};
pub use self::cutover::{CutoverOptions, cutover};
pub use self::describe::{deferred_tables, is_worker_alive, summary};
pub use self::source::{ServerAddress, Source};
pub use self::start::{ImportOptions, check, import};
pub use self::watch::resume_hint;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
pub use crate::preview::ImportCheck;
use crate::session::Session;

/// An import that is complete, or waits for its cutover.
#[derive(Debug, Serialize)]
pub struct Imported {
    #[serde(flatten)]
    pub status: Status,
    pub endpoint: Option<Endpoint>,
    /// Whether the cluster file configures database backups.
    #[serde(skip)]
    pub has_backups: bool,
}

/// The database endpoint for applications.
#[derive(Debug, Serialize)]
pub struct Endpoint {
    /// Resolves on the cluster's hosts.
    pub name: String,
    pub address: String,
    pub port: u16,
}

impl Imported {
    fn new(cluster: &Cluster, status: Status) -> Self {
        let endpoint = cluster.endpoint(model::DATABASE).map(|endpoint| Endpoint {
            name: components::endpoint_name(cluster, &endpoint.name),
            address: components::endpoint_address(cluster, endpoint),
            port: endpoint.ports.first().copied().unwrap_or(model::DATABASE_PORT),
        });
        Self { status, endpoint, has_backups: runner::actions::backup::backup_hosts(cluster).is_ok() }
    }
}

/// The current or the last import. Without a writer, the status comes from another database member.
pub async fn status(session: &Session, file: &ClusterFile) -> Result<Option<Status>, Failure> {
    Client::connect_to_read(session, file).await?.read_status().await
}
