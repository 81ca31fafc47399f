//! Scrapes the agents, and exchanges ledgers with the other notifiers.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use net::http::GetRequest;

use crate::ledger::Ledger;

const TIMEOUT: Duration = Duration::from_millis(1000);
const MAX_RESPONSE_BYTES: usize = 4 << 20;
/// The maximum number of parallel requests.
const THREADS: usize = 64;

/// Runs `work` on the items in parallel. The results are in the order of the items.
pub fn parallel_map<I: Sync, R: Send>(items: &[I], work: impl Fn(&I) -> Option<R> + Sync) -> Vec<Option<R>> {
    let chunk_size = items.len().div_ceil(THREADS).max(1);
    std::thread::scope(|scope| {
        let threads: Vec<_> = items
            .chunks(chunk_size)
            .map(|items| (items.len(), scope.spawn(|| items.iter().map(&work).collect())))
            .collect();
        let failed = |count| std::iter::repeat_with(|| None).take(count).collect::<Vec<_>>();
        threads.into_iter().flat_map(|(count, thread)| thread.join().unwrap_or_else(|_| failed(count))).collect()
    })
}

/// Reads from a server until it closes the connection.
fn read_all(address: SocketAddr) -> Option<String> {
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT).ok()?;
    let (deadline, mut response, mut buffer) = (Instant::now() + TIMEOUT, Vec::new(), [0; 8192]);
    while response.len() < MAX_RESPONSE_BYTES {
        // A timeout of zero is an error, which enforces the deadline.
        stream.set_read_timeout(Some(deadline.saturating_duration_since(Instant::now()))).ok()?;
        match stream.read(&mut buffer).ok()? {
            0 => return String::from_utf8(response).ok(),
            read => response.extend_from_slice(&buffer[..read]),
        }
    }
    None
}

pub fn scrape_metrics(agent: SocketAddr) -> Option<String> {
    let request = GetRequest {
        address: agent,
        host: "localhost",
        path: "/metrics",
        timeout: TIMEOUT,
        max_body: MAX_RESPONSE_BYTES,
    };
    let response = request.send().ok().filter(|response| !response.truncated)?;
    Some(response.body).filter(|body| body.contains("quorate_agent_info"))
}

pub fn fetch_ledger(notifier: SocketAddr) -> Option<Ledger> {
    serde_json::from_str(&read_all(notifier)?).ok()
}

/// Sends the ledger to every client. It reads nothing, so clients cannot inject events.
pub fn serve(listener: &TcpListener, ledger: &Mutex<Ledger>) {
    for mut stream in listener.incoming().flatten() {
        let text = serde_json::to_vec(&*ledger.lock().unwrap_or_else(PoisonError::into_inner)).unwrap_or_default();
        // After a failed write, the peer retries in its next round.
        let _ = stream.set_write_timeout(Some(TIMEOUT)).and_then(|()| stream.write_all(&text));
    }
}
