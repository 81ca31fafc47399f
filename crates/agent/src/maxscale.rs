//! Keeps the local MaxScale in sync with the writer election.

use std::time::Duration;

use crate::{Config, Error, worker};

/// The same interval as HAProxy's health checks.
const INTERVAL: Duration = Duration::from_millis(500);

pub fn start(config: &Config) -> Result<(), Error> {
    let Some(settings) = config.maxscale.clone() else { return Ok(()) };
    worker::repeat("maxscale", INTERVAL, "cannot update MaxScale", move || {
        host_database::maxscale::follow_election(&settings)
    })
}
