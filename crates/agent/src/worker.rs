//! Background threads that run for the lifetime of the agent.

use std::thread;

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
