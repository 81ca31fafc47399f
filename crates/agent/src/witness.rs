//! On a witness host, polls the bootstrap pair so that [`host_registry::witness`] records the pair's latest uploads.

use std::time::Duration;

use crate::{Config, Error, worker};

const INTERVAL: Duration = Duration::from_secs(1);

pub fn start(config: &Config) -> Result<(), Error> {
    let Some(settings) = config.bootstrap_witness.clone() else { return Ok(()) };
    let error_message = "cannot record the uploads of the bootstrap pair";
    worker::repeat("witness", INTERVAL, error_message, move || host_registry::witness::observe(&settings))
}
