//! Polls the bootstrap pair on a witness host, so that [`host_registry::witness`] records its uploads.

use std::thread::sleep;
use std::time::Duration;

use crate::{Config, Error, worker};

const INTERVAL: Duration = Duration::from_secs(1);

pub fn start(config: &Config) -> Result<(), Error> {
    let Some(settings) = config.bootstrap_witness.clone() else { return Ok(()) };
    worker::start("witness", move || {
        let mut was_failing = false;
        loop {
            let error = host_registry::witness::observe(&settings).err();
            if let Some(error) = error.as_ref().filter(|_| !was_failing) {
                tracing::warn!(%error, "cannot record the uploads of the bootstrap pair");
            }
            was_failing = error.is_some();
            sleep(INTERVAL);
        }
    })
}
