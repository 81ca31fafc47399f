//! Reads metrics, history, logs and backups over a watcher's open connections, without new SSH logins.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use model::{Cluster, HostName};
use runner::Fleet;
use runner::connection::call;
use wire::backup::BackupRequest;
use wire::{AGENT_PORT, Note};

use crate::backup::{self, BackupClient, Listing};
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::history::{Filter, Report, Timeline};
use crate::logs::{self, LogFilter, Logs};
use crate::session::Session;
use crate::support::{self, Bundle, BundleOptions};

const METRICS_TIMEOUT: Duration = Duration::from_secs(3);

/// The hosts that were reachable at one point in time. This value keeps their connections open.
#[derive(Clone)]
pub struct Hosts {
    pub(super) session: Session,
    pub(super) applied: ClusterFile,
    pub(crate) fleet: Fleet,
}

impl Hosts {
    /// The last applied cluster.
    pub fn cluster(&self) -> &Cluster {
        &self.applied.cluster
    }

    /// The Prometheus metrics of the agents that answer.
    pub async fn metrics(&self) -> BTreeMap<HostName, String> {
        let cluster = self.cluster();
        let request =
            |name: &HostName| Some(call::agent_metrics(SocketAddr::new(cluster.host(name)?.address, AGENT_PORT)));
        let replies = runner::connection::fleet::call_each(&self.fleet.links, METRICS_TIMEOUT, request).await;
        replies.into_iter().filter_map(|(host, reply)| Some((host, reply.ok()??))).collect()
    }

    pub async fn history(self, filter: &Filter) -> Result<Report<Timeline>, Failure> {
        crate::history::read_connected(&self.session, self.applied, self.fleet, filter).await
    }

    pub async fn logs(&self, filter: &LogFilter) -> Result<Logs, Failure> {
        logs::check_limits(filter.since_ms, filter.until_ms, filter.lines)?;
        let units = logs::select_units(&self.applied, filter)?;
        logs::read_units(&self.fleet, &units, filter).await
    }

    /// A support bundle and its archive. It opens connections of its own, so that it delays no other read.
    pub async fn support_bundle(
        &self,
        options: &BundleOptions,
        describe: &(dyn Fn(&Note) -> String + Sync),
    ) -> Result<(Bundle, Vec<u8>), Failure> {
        support::create_in_memory(&self.session, &self.applied, options, describe).await
    }

    /// Every kind of backup that the cluster is configured to take.
    pub async fn backups(self) -> Result<Listing, Failure> {
        let (cluster, mut listing) = (&self.applied.cluster, Listing::default());
        let mut client = BackupClient { session: &self.session, file: &self.applied, fleet: self.fleet };
        if !components::backup_access_hosts(cluster).is_empty() {
            listing = client.list().await?;
        }
        if !cluster.files_backup_hosts().is_empty() {
            listing.files = backup::files::request_listing(&mut client, BackupRequest::ListFiles).await?;
        }
        Ok(listing)
    }
}
