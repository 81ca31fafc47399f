//! Services that run once, on a host: the keeper that carries out what [`failover::singleton`] decides, and the fence at a brick.

mod address;
pub mod fence;
mod impairment;
pub mod keeper;
pub mod release;
mod server;
pub mod state;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use components::OnceSite;
use failover::singleton::Records;
use host_etcd::{Answering, Client, Range, Trouble};
use host_system::Error;
use host_system::json_file::{configured, read};

/// From one look to the next.
const ROUND: Duration = Duration::from_millis(400);
/// For one question: long enough to try three members.
const ASK: Duration = Duration::from_millis(1600);

/// The way to etcd of a daemon that outlives its members and certificates.
struct Link {
    path: PathBuf,
    site: OnceSite,
    client: Option<Client>,
    answering: Answering,
}

impl Link {
    fn new(path: PathBuf) -> Result<Self, Error> {
        Ok(Self { site: configured(&path)?, path, client: None, answering: Answering::default() })
    }

    /// Takes up what it is told now. The file goes before the unit, where a service leaves.
    fn refresh(&mut self) {
        if let Some(site) = read::<OnceSite>(&self.path) {
            if site.etcd != self.site.etcd {
                self.client = None;
            }
            self.site = site;
        }
    }

    fn ask<A>(&mut self, question: impl FnOnce(&Client, Instant) -> Result<A, Trouble>) -> Result<A, Trouble> {
        let client = self.client.take().map_or_else(|| Client::beside(&self.site.etcd, &self.answering), Ok)?;
        let answer = question(&client, Instant::now() + ASK)?;
        // After a failure the certificates are read again.
        self.client = Some(client);
        Ok(answer)
    }

    fn range(&mut self) -> Result<Range, Trouble> {
        self.ask(|etcd, deadline| etcd.range(wire::singleton::PREFIX, deadline))
    }
}

fn records(service: &str, range: &Range) -> Records {
    Records::read(service, range.entries.iter().map(|e| (e.key.as_str(), e.value.as_slice(), e.mod_revision)))
}
