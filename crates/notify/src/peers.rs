//! Asking the agents and the other notifiers, and answering those.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use net::http::Get;

use crate::ledger::Ledger;

const LIMIT: Duration = Duration::from_millis(1000);
const LONGEST: usize = 4 << 20;
/// So many are asked at the same time.
const THREADS: usize = 64;

/// The results in the order of the items.
pub fn side_by_side<I: Sync, R: Send>(items: &[I], work: impl Fn(&I) -> Option<R> + Sync) -> Vec<Option<R>> {
    let share = items.len().div_ceil(THREADS).max(1);
    std::thread::scope(|scope| {
        let threads: Vec<_> =
            items.chunks(share).map(|items| (items.len(), scope.spawn(|| items.iter().map(&work).collect()))).collect();
        let failed = |count| std::iter::repeat_with(|| None).take(count).collect::<Vec<_>>();
        threads.into_iter().flat_map(|(count, thread)| thread.join().unwrap_or_else(|_| failed(count))).collect()
    })
}

/// Everything that a server sends before it closes the connection.
fn read_all(address: SocketAddr) -> Option<String> {
    let mut stream = TcpStream::connect_timeout(&address, LIMIT).ok()?;
    let (deadline, mut answer, mut piece) = (Instant::now() + LIMIT, Vec::new(), [0; 8192]);
    while answer.len() < LONGEST {
        // No time left is an error here.
        stream.set_read_timeout(Some(deadline.saturating_duration_since(Instant::now()))).ok()?;
        match stream.read(&mut piece).ok()? {
            0 => return String::from_utf8(answer).ok(),
            read => answer.extend_from_slice(&piece[..read]),
        }
    }
    None
}

/// What an agent exports.
pub fn metrics(agent: SocketAddr) -> Option<String> {
    let request = Get { address: agent, host: "localhost", path: "/metrics", timeout: LIMIT, max_body: LONGEST };
    let response = request.send().ok().filter(|response| !response.truncated)?;
    Some(response.body).filter(|body| body.contains("quorate_agent_info"))
}

/// Another notifier's ledger.
pub fn ledger(notifier: SocketAddr) -> Option<Ledger> {
    serde_json::from_str(&read_all(notifier)?).ok()
}

/// Gives the ledger to whoever connects. Nothing is read, so nobody can add to it from outside.
pub fn serve(listener: &TcpListener, ledger: &Mutex<Ledger>) {
    for mut stream in listener.incoming().flatten() {
        let text = serde_json::to_vec(&*ledger.lock().unwrap_or_else(PoisonError::into_inner)).unwrap_or_default();
        // Who does not take it asks again.
        let _ = stream.set_write_timeout(Some(LIMIT)).and_then(|()| stream.write_all(&text));
    }
}
