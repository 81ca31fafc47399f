//! Limits how many hosts begin the same work at once.
//!
//! Every host probes the same virtual IPs and downloads from the same sources, and the hosts may share a hypervisor.
//! Hundreds of concurrent requests would time out. Small clusters never wait here.

use std::pin::pin;
use std::time::Duration;

use tokio::sync::Semaphore;
use tokio::time::timeout;

const MAX_CONCURRENT_TASKS: usize = 24;

/// Runs [`MAX_CONCURRENT_TASKS`] tasks at a time. A slow task releases its slot and continues, because it may depend on
/// a queued task.
pub(crate) struct Throttle {
    slots: Semaphore,
    slot_time: Duration,
}

impl Throttle {
    pub(crate) fn for_probes(hosts: usize) -> Self {
        Self::new(hosts, Duration::from_secs(1), Duration::from_secs(10))
    }

    /// Each component has its own throttle, so that the members of a quorum never queue behind other steps.
    pub(crate) fn for_steps(hosts: usize) -> Self {
        Self::new(hosts, Duration::from_secs(20), Duration::from_secs(300))
    }

    /// Shortens `slot_time` so that the last task starts within `longest_wait`.
    fn new(tasks: usize, slot_time: Duration, longest_wait: Duration) -> Self {
        let batches = u32::try_from(tasks / MAX_CONCURRENT_TASKS).unwrap_or(u32::MAX).max(1);
        Self { slots: Semaphore::new(MAX_CONCURRENT_TASKS), slot_time: slot_time.min(longest_wait / batches) }
    }

    pub(crate) async fn run<T>(&self, task: impl Future<Output = T>) -> T {
        let slot = self.slots.acquire().await;
        let mut task = pin!(task);
        if let Ok(result) = timeout(self.slot_time, &mut task).await {
            return result;
        }
        drop(slot);
        task.await
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use futures_util::future::join_all;
    use tokio::sync::Barrier;

    use super::*;

    const LONG: Duration = Duration::from_secs(60);

    async fn count_running(running: &Cell<usize>, peak: &Cell<usize>) {
        running.set(running.get() + 1);
        peak.set(running.get().max(peak.get()));
        tokio::time::sleep(Duration::from_millis(10)).await;
        running.set(running.get() - 1);
    }

    #[tokio::test]
    async fn concurrent_tasks_are_limited() {
        for (tasks, expected) in [(3, 3), (MAX_CONCURRENT_TASKS, MAX_CONCURRENT_TASKS), (200, MAX_CONCURRENT_TASKS)] {
            let (window, running, peak) = (Throttle::new(tasks, LONG, LONG), Cell::new(0), Cell::new(0));
            join_all((0..tasks).map(|_| window.run(count_running(&running, &peak)))).await;
            assert_eq!(peak.get(), expected, "{tasks}");
        }
    }

    #[tokio::test]
    async fn interdependent_tasks_do_not_deadlock() {
        let (window, barrier) = (Throttle::new(100, Duration::from_millis(10), LONG), Barrier::new(100));
        let all = join_all((0..100).map(|_| window.run(barrier.wait())));
        assert!(timeout(LONG, all).await.is_ok());
    }

    #[test]
    fn the_throttle_slot_time_shrinks_in_large_clusters() {
        for (hosts, millis) in [(0, 1000), (200, 1000), (960, 250), (9600, 25)] {
            assert_eq!(Throttle::for_probes(hosts).slot_time, Duration::from_millis(millis), "{hosts}");
        }
    }
}
