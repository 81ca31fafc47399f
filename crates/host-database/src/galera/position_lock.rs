//! Serializes recovery runs (`mariadbd --wsrep-recover`) and starts of the member. Each opens the data directory
//! exclusively, so whichever came second would fail.
//!
//! A run holds the lock, and checks under it that the unit is stopped. A start only waits until the lock is free: its unit
//! is activating by then, so no further run begins.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::Instant;

pub(super) struct PositionLock(PathBuf);

impl PositionLock {
    pub fn local() -> Self {
        Self(Path::new(wire::RUNTIME_DIR).join("galera-position.lock"))
    }

    /// `None` if the lock cannot be taken, which must prevent neither a start nor a recovery.
    fn acquire(&self) -> Option<File> {
        File::create(&self.0).and_then(|file| file.lock().map(|()| file)).ok()
    }

    /// Calls `run` under the lock, unless the member was started during the wait for it.
    pub fn while_stopped<T>(&self, is_stopped: impl FnOnce() -> bool, run: impl FnOnce() -> Option<T>) -> Option<T> {
        let _guard = self.acquire();
        is_stopped().then(run).flatten()
    }

    /// Waits for the end of a current run.
    pub fn wait(&self) {
        drop(self.acquire());
    }

    /// Waits, and adds the wait to the bootstrap flag's mtime, because the unit discards a flag that is a minute old.
    pub fn wait_with_flag(&self, flag: &Path) {
        let started = Instant::now();
        self.wait();
        let _ = File::open(flag).and_then(|file| file.set_modified(file.metadata()?.modified()? + started.elapsed()));
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::sync::mpsc;
    use std::thread;
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_start_waits_for_the_active_recovery_run_and_cancels_a_queued_one() {
        let directory = tempfile::tempdir().unwrap();
        let (lock, flag) = (PositionLock(directory.path().join("lock")), directory.path().join("flag"));
        let written = File::create(&flag).unwrap().metadata().unwrap().modified().unwrap();
        let (activating, finished) = (AtomicBool::new(false), AtomicBool::new(false));
        let is_stopped = || !activating.load(Ordering::SeqCst);
        let (began, has_begun) = mpsc::channel();
        let run = || {
            began.send(()).unwrap();
            thread::sleep(Duration::from_millis(200));
            activating.store(true, Ordering::SeqCst);
            finished.store(true, Ordering::SeqCst);
            Some(7)
        };
        thread::scope(|scope| {
            let current = scope.spawn(|| lock.while_stopped(is_stopped, run));
            has_begun.recv().unwrap();
            let queued = scope.spawn(|| lock.while_stopped(is_stopped, || Some(8)));
            lock.wait_with_flag(&flag);
            assert!(finished.load(Ordering::SeqCst));
            assert_eq!((current.join().unwrap(), queued.join().unwrap()), (Some(7), None));
        });
        assert!(flag.metadata().unwrap().modified().unwrap() > written);
    }
}
