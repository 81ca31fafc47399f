//! Checks that NFS locks are exclusive across hosts. Some servers grant every lock, and clustered servers may keep
//! separate locks on each node.
//!
//! Two hosts run the check at the same time, and communicate only through files. Each locks its own file, increments a
//! counter in it, and tries to lock the other's. Getting that lock proves nothing, because the file may be a leftover.
//! The lock was granted twice only if the counter keeps advancing afterwards.

use std::fs::{self, File, TryLockError};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::Duration;

use net::sanitize_line;
use retry::Retry;
use wire::storage::nfs::LockTestResult;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The content of a host's file while it holds the lock.
#[derive(Clone, Copy)]
struct LockState {
    /// Distinguishes one check from the next.
    run: i64,
    count: u64,
    /// The host has determined its result.
    done: bool,
}

impl LockState {
    fn write(self, file: &File) {
        let text = format!("{:20} {:20} {:5}\n", self.run, self.count, self.done);
        // If this fails, the partner's result is inconclusive.
        let _ = file.write_all_at(text.as_bytes(), 0).and_then(|()| file.sync_data());
    }

    fn read(path: &Path) -> Option<Self> {
        let text = fs::read_to_string(path).ok()?;
        let mut fields = text.split_whitespace();
        Some(Self {
            run: fields.next()?.parse().ok()?,
            count: fields.next()?.parse().ok()?,
            done: fields.next()?.parse().ok()?,
        })
    }
}

pub(super) fn check(own: &File, partner: Option<&Path>, timeout: Duration) -> LockTestResult {
    match own.try_lock() {
        Ok(()) => partner.map_or(LockTestResult::Granted, |partner| check_with_partner(own, partner, timeout)),
        Err(error) => LockTestResult::Refused(sanitize_line(&std::io::Error::from(error).to_string())),
    }
}

fn check_with_partner(own: &File, partner: &Path, timeout: Duration) -> LockTestResult {
    let (retry, run) = (Retry::new(timeout, POLL_INTERVAL), host_system::clock::now_ms());
    let mut found = None;
    // The partner's state when this host acquired the partner's lock.
    let mut at_acquisition: Option<LockState> = None;
    for count in 0.. {
        let partner_state = LockState::read(partner);
        // Wait for the partner's first write: before that it may not hold its lock yet, and would fail to get it.
        if let (None, Some(partner_state)) = (&found, partner_state) {
            if let Some(at_acquisition) =
                at_acquisition.filter(|at_acquisition| at_acquisition.run == partner_state.run)
            {
                // Require two more writes, because the next one may have been the partner's last.
                found = (partner_state.count > at_acquisition.count + 1).then_some(LockTestResult::Doubled);
            } else {
                match File::options().write(true).open(partner).map(|file| file.try_lock()) {
                    Ok(Err(TryLockError::WouldBlock)) => found = Some(LockTestResult::Exclusive),
                    Ok(Ok(())) => {
                        at_acquisition = LockState::read(partner).filter(|current| current.run == partner_state.run)
                    }
                    Ok(Err(TryLockError::Error(_))) | Err(_) => {}
                }
            }
        }
        LockState { run, count, done: found.is_some() }.write(own);
        if (found.is_some() && partner_state.is_none_or(|partner_state| partner_state.done)) || !retry.pause() {
            break;
        }
    }
    found.unwrap_or(LockTestResult::Granted)
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(30);

    /// The results of two hosts that each run `work` with their own file and the other's path.
    fn both(work: fn(&File, &Path) -> LockTestResult) -> [LockTestResult; 2] {
        let directory = tempfile::tempdir().unwrap();
        let [a, b] = ["a", "b"].map(|name| directory.path().join(name));
        let host = |own: &Path, other: &Path| {
            let found = work(&File::create(own).unwrap(), other);
            fs::remove_file(own).unwrap();
            found
        };
        std::thread::scope(|scope| {
            [scope.spawn(|| host(&a, &b)), scope.spawn(|| host(&b, &a))].map(|it| it.join().unwrap())
        })
    }

    #[test]
    fn exclusive_and_doubly_granted_locks_are_distinguished() {
        assert_eq!(
            both(|own, other| check(own, Some(other), TIMEOUT)),
            [LockTestResult::Exclusive, LockTestResult::Exclusive]
        );
        // To the partner, a lock that the server does not enforce looks like one that was never taken.
        assert_eq!(
            both(|own, other| check_with_partner(own, other, TIMEOUT)),
            [LockTestResult::Doubled, LockTestResult::Doubled]
        );
    }

    #[test]
    fn the_lock_test_is_inconclusive_without_a_running_second_host() {
        let directory = tempfile::tempdir().unwrap();
        let (own, other) = (tempfile::tempfile().unwrap(), directory.path().join("other"));
        assert_eq!(check(&own, Some(&other), 4 * POLL_INTERVAL), LockTestResult::Granted);
        LockState { run: 1, count: 7, done: false }.write(&File::create(&other).unwrap());
        assert_eq!(check(&own, Some(&other), 4 * POLL_INTERVAL), LockTestResult::Granted);
    }
}
