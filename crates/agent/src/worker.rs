//! Background threads that run for the lifetime of the agent.

use std::fmt::Display;
use std::thread;
use std::time::Duration;

use crate::Error;

/// Starts a thread that aborts the process if it panics, so that systemd restarts the agent. An agent without the
/// thread would fail its health checks indefinitely.
pub fn start(name: &'static str, work: impl FnOnce() + Send + 'static) -> Result<(), Error> {
    struct AbortOnPanic;
    impl Drop for AbortOnPanic {
        fn drop(&mut self) {
            if thread::panicking() {
                std::process::abort();
            }
        }
    }
    thread::Builder::new()
        .name(name.to_owned())
        .spawn(move || {
            let _guard = AbortOnPanic;
            work();
        })
        .map(drop)
        .map_err(|source| Error::Start { what: name, source })
}

/// Starts a thread that runs `round` with pauses of `interval`. Only the first of consecutive errors is logged.
pub fn repeat<E: Display>(
    name: &'static str,
    interval: Duration,
    error_message: &'static str,
    round: impl Fn() -> Result<(), E> + Send + 'static,
) -> Result<(), Error> {
    start(name, move || {
        let mut was_failing = false;
        loop {
            let error = round().err();
            if let Some(error) = error.as_ref().filter(|_| !was_failing) {
                tracing::warn!(%error, "{error_message}");
            }
            was_failing = error.is_some();
            thread::sleep(interval);
        }
    })
}
