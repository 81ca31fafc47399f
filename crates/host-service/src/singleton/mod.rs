//! Singleton services: the lease controller, which executes the decisions of [`failover::singleton`], and fencing on
//! the GlusterFS bricks.

mod address;
pub mod controller;
pub mod fence;
mod impairment;
pub mod release;
mod server;
pub mod state;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use components::SingletonConfig;
use failover::singleton::Records;
use host_etcd::{Client, EndpointPreference, EtcdError, Range};
use host_system::Error;
use host_system::json_file::{read, read_required};

const ROUND_INTERVAL: Duration = Duration::from_millis(400);
/// Timeout of one request: long enough to try three etcd members.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(1600);

/// The etcd connection of a daemon that outlives changes of members and certificates.
struct EtcdConnection {
    path: PathBuf,
    site: SingletonConfig,
    client: Option<Client>,
    preference: EndpointPreference,
}

impl EtcdConnection {
    fn new(path: PathBuf) -> Result<Self, Error> {
        Ok(Self { site: read_required(&path)?, path, client: None, preference: EndpointPreference::default() })
    }

    /// Reloads the configuration. A missing file is ignored, because removing a service deletes it before the unit.
    fn refresh(&mut self) {
        if let Some(site) = read::<SingletonConfig>(&self.path) {
            if site.etcd != self.site.etcd {
                self.client = None;
            }
            self.site = site;
        }
    }

    fn request<A>(&mut self, operation: impl FnOnce(&Client, Instant) -> Result<A, EtcdError>) -> Result<A, EtcdError> {
        let client =
            self.client.take().map_or_else(|| Client::with_preference(&self.site.etcd, &self.preference), Ok)?;
        let response = operation(&client, Instant::now() + REQUEST_TIMEOUT)?;
        // Keep the client only on success, so that a failure reloads the certificates.
        self.client = Some(client);
        Ok(response)
    }

    fn range(&mut self) -> Result<Range, EtcdError> {
        self.request(|etcd, deadline| etcd.range(wire::singleton::ETCD_KEY_PREFIX, deadline))
    }
}

fn records(service: &str, range: &Range) -> Records {
    Records::parse(service, range.entries.iter().map(|e| (e.key.as_str(), e.value.as_slice(), e.mod_revision)))
}
