//! Schedules the comparison of a replica's tables with the primary's, or of a Galera member's with its peers'.

use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use wire::database::replication::{Status, TableComparison};

use crate::{Error, worker};

const MIN_INTERVAL: Duration = Duration::from_secs(300);
const MAX_INTERVAL: Duration = Duration::from_secs(24 * 3600);
/// The pause after a comparison is this multiple of its duration, so a large database is compared less often.
const PAUSE_FACTOR: u32 = 200;
/// A disputed result may only mean that a member was rebooting, but it degrades the cluster until the next comparison.
const DISPUTED_PAUSE_FACTOR: u32 = 5;

#[derive(Default)]
pub struct Verifier {
    state: Mutex<State>,
    wake: Condvar,
}

#[derive(Default)]
struct State {
    request_count: u64,
    /// The number of requests that had arrived when the latest finished comparison started.
    served_requests: u64,
    latest: Option<TableComparison>,
}

impl Verifier {
    pub fn start(compare: impl Fn() -> Option<TableComparison> + Send + 'static) -> Result<Arc<Self>, Error> {
        let shared = Arc::new(Self::default());
        let verifier = Arc::clone(&shared);
        worker::start("verify", move || {
            let mut interval = MIN_INTERVAL;
            loop {
                let requests = verifier.wait(interval);
                let started = Instant::now();
                let result = compare();
                let is_disputed = result.as_ref().is_some_and(|result| !result.disputed.is_empty());
                let factor = if is_disputed { DISPUTED_PAUSE_FACTOR } else { PAUSE_FACTOR };
                interval = (started.elapsed() * factor).clamp(MIN_INTERVAL, MAX_INTERVAL);
                if let Some(result) = &result {
                    tracing::info!(?result, "compared the tables");
                }
                let mut state = verifier.lock();
                (state.served_requests, state.latest) = (requests, result);
            }
        })?;
        Ok(shared)
    }

    pub fn request(&self) {
        self.lock().request_count += 1;
        self.wake.notify_one();
    }

    pub fn add_to(&self, status: Status) -> Status {
        let state = self.lock();
        Status { verifying: state.request_count != state.served_requests, verification: state.latest.clone(), ..status }
    }

    /// Waits for a request or for the end of the interval, and returns the number of requests so far.
    fn wait(&self, interval: Duration) -> u64 {
        let woken =
            self.wake.wait_timeout_while(self.lock(), interval, |state| state.request_count == state.served_requests);
        woken.unwrap_or_else(PoisonError::into_inner).0.request_count
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
