//! The relay forwarder: a daemon between a replica and its source that gives the relay log group commit.
//!
//! MariaDB can flush its relay log after every event, but not only before an acknowledgement. It does write an event
//! before it acknowledges it, and keeps receiving afterwards. The forwarder therefore holds back whatever the replica
//! sends until one flush has covered all of it. If the forwarder fails, acknowledgements stop, so no write is at risk.

mod connection;
#[cfg(test)]
mod tests;

use std::io;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use components::RELAY_FORWARDER_ADDRESS as ADDRESS;
use components::server::{CERTIFICATE_DIR, CERTIFICATE_NAME};
use host_database::mariadb::DATA_DIR;
use host_database::replication::{RelayFlusher, forwarded_source};
use host_system::tls::TlsFiles;
use sd_notify::NotifyState;
use tokio::net::{TcpListener, TcpStream};

use crate::{Error, port};

/// systemd's watchdog expires after three seconds.
const WATCHDOG_INTERVAL: Duration = Duration::from_secs(1);
/// rustls would renew its key after 2^24 records. Two threads of the primary share the TLS session without a lock, so
/// they cannot handle that safely. The replica reconnects at once.
const MAX_RECORDS: usize = 1 << 23;
const BIND_RETRY_DELAY: Duration = Duration::from_secs(2);
const ACCEPT_RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// Runs until the process is terminated. The replica then reconnects, and resumes after its last received event.
pub fn run() -> Result<(), Error> {
    let start = || {
        let listener = port::inherited(ADDRESS).map_or_else(listen, Ok)?;
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(serve(listener))
    };
    start().map_err(|source| Error::Start { what: "the relay forwarder", source })
}

fn listen() -> io::Result<std::net::TcpListener> {
    let listener = std::net::TcpListener::bind(ADDRESS).map_err(|error| {
        // systemd restarts the forwarder almost at once.
        std::thread::sleep(BIND_RETRY_DELAY);
        io::Error::other(format!("cannot listen on {ADDRESS}: {error}"))
    })?;
    listener.set_nonblocking(true)?;
    port::store(&listener);
    Ok(listener)
}

async fn serve(listener: std::net::TcpListener) -> io::Result<()> {
    let listener = TcpListener::from_std(listener)?;
    let flusher = Arc::new(Mutex::new(RelayFlusher::new(DATA_DIR.as_ref())));
    let last_error = Arc::new(Mutex::new(String::new()));
    let mut watchdog = tokio::time::interval(WATCHDOG_INTERVAL);
    sd_notify::notify(&[NotifyState::Ready])?;
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            _ = watchdog.tick() => {
                let _ = sd_notify::notify(&[NotifyState::Watchdog]);
                // An asynchronous replica sends nothing, so no flush would close its purged logs.
                let flusher = Arc::clone(&flusher);
                tokio::task::spawn_blocking(move || flusher.try_lock().map(|mut it| it.close_deleted_files()).is_ok());
                continue;
            }
        };
        let Ok((replica, _)) = accepted else {
            tokio::time::sleep(ACCEPT_RETRY_INTERVAL).await;
            continue;
        };
        let (flusher, last_error) = (Arc::clone(&flusher), Arc::clone(&last_error));
        tokio::spawn(async move {
            let Err(error) = forward(replica, flusher).await else { return };
            // The replica retries every second.
            let mut last_error = last_error.lock().unwrap_or_else(PoisonError::into_inner);
            if *last_error != error.to_string() {
                tracing::warn!(%error, "the replica's connection to its source has ended");
                *last_error = error.to_string();
            }
        });
    }
}

async fn forward(replica: TcpStream, flusher: Arc<Mutex<RelayFlusher>>) -> io::Result<()> {
    let source = forwarded_source(DATA_DIR.as_ref()).ok_or_else(|| io::Error::other("no source is recorded"))?;
    let file = |name: String| Path::new(CERTIFICATE_DIR).join(name);
    let tls = TlsFiles {
        ca: file("ca.crt".to_owned()),
        certificate: file(format!("{CERTIFICATE_NAME}.crt")),
        key: file(format!("{CERTIFICATE_NAME}.key")),
    };
    let flush = move || {
        let flushed = flusher.lock().unwrap_or_else(PoisonError::into_inner).flush();
        flushed.map_err(|error| io::Error::other(format!("cannot flush the relay log: {error}")))
    };
    connection::forward(replica, source, &tls, MAX_RECORDS, flush).await
}
