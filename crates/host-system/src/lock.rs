//! This host's part of the run lock: it grants the lock to at most one run at a time, with increasing fencing tokens.

mod file;

use serde::{Deserialize, Serialize};
use wire::lock::LOCK_TTL_MS;
use wire::{LockGrant, LockHolder, LockRequest, Note, code};

use crate::Error;
use crate::clock::now_ms;
use crate::store::Store;

/// The persisted state of the lock.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct LockState {
    /// The highest token ever seen here.
    token: u64,
    grant: Option<Grant>,
    /// See [`file`]. Not a field of the file: it selects the file's format.
    #[serde(skip)]
    restricted: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Grant {
    token: u64,
    holder: String,
    run: String,
    since_ms: i64,
    /// On `CLOCK_BOOTTIME`, which is monotonic and counts suspended time. Invalid after a reboot.
    renewed_ms: u64,
    boot_id: String,
}

/// A monotonic time, and the boot that it belongs to.
#[derive(Clone, Debug, PartialEq)]
pub struct BootTime {
    pub ms: u64,
    pub boot_id: String,
}

impl BootTime {
    pub fn now() -> Self {
        let t = rustix::time::clock_gettime(rustix::time::ClockId::Boottime);
        let ms = u64::try_from(t.tv_sec).unwrap_or(0) * 1000 + u64::try_from(t.tv_nsec).unwrap_or(0) / 1_000_000;
        let boot_id = std::fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default().trim().to_owned();
        Self { ms, boot_id }
    }
}

impl LockState {
    /// The unexpired grant, unless a later token has superseded it. A superseded run can neither act nor renew. If its
    /// grant counted, two killed runs with one host each would keep a new run from getting a majority.
    fn active_grant(&self, now: &BootTime) -> Option<&Grant> {
        self.grant.as_ref().filter(|grant| grant.token == self.token && grant.remaining_ms(now) > 0)
    }
}

impl Grant {
    fn remaining_ms(&self, now: &BootTime) -> i64 {
        if self.boot_id != now.boot_id {
            return 0;
        }
        let end = self.renewed_ms.saturating_add(LOCK_TTL_MS);
        i64::try_from(end).unwrap_or(i64::MAX) - i64::try_from(now.ms).unwrap_or(i64::MAX)
    }

    fn to_holder(&self, now: &BootTime) -> LockHolder {
        LockHolder {
            token: self.token,
            holder: self.holder.clone(),
            run: self.run.clone(),
            since_ms: self.since_ms,
            left_ms: self.remaining_ms(now),
        }
    }
}

/// The highest token seen, and the current holder.
pub fn read_status(store: &Store) -> Result<(u64, Option<LockHolder>), Error> {
    let state = file::load(store)?;
    let now = BootTime::now();
    Ok((state.token, state.active_grant(&now).map(|g| g.to_holder(&now))))
}

pub fn request(store: &Store, request: &LockRequest) -> Result<LockGrant, Error> {
    let _guard = store.lock();
    let mut state = file::load(store)?;
    let before = state.clone();
    let grant = apply_request(&mut state, request, &BootTime::now(), now_ms());
    if state != before {
        file::save(store, state)?;
    }
    Ok(grant)
}

/// Rejects an action whose token is older than the newest that this host has seen. A newer token fences all older runs
/// on this host, even if this host did not grant it the lock.
pub fn check_fencing_token(store: &Store, token: u64) -> Result<(), Error> {
    let _guard = store.lock();
    let mut state = file::load(store)?;
    if state.token == 0 {
        // Every run records its token here before it acts, so Quorate has since been uninstalled from this host.
        return Err(Error::Noted(Note::new(code::LOCK_LOST).with("token", token).with("seen", 0).with("holder", "-")));
    }
    if token > state.token {
        state.token = token;
        return file::save(store, state);
    }
    if token == state.token {
        return Ok(());
    }
    let holder = state.grant.map_or_else(String::new, |g| g.holder);
    Err(Error::Noted(Note::new(code::LOCK_LOST).with("token", token).with("seen", state.token).with("holder", holder)))
}

fn apply_request(state: &mut LockState, request: &LockRequest, now: &BootTime, clock_ms: i64) -> LockGrant {
    match request {
        LockRequest::Acquire { token, holder, run, control } => {
            if let Some(grant) = state.active_grant(now)
                && grant.run != *run
            {
                return LockGrant::Refused(grant.to_holder(now));
            }
            if *token <= state.token && state.grant.as_ref().is_none_or(|g| g.run != *run) {
                return LockGrant::Refused(LockHolder {
                    token: state.token,
                    holder: String::new(),
                    run: String::new(),
                    since_ms: clock_ms,
                    left_ms: 0,
                });
            }
            state.token = state.token.max(*token);
            state.grant = control.then(|| Grant {
                token: *token,
                holder: holder.clone(),
                run: run.clone(),
                since_ms: clock_ms,
                renewed_ms: now.ms,
                boot_id: now.boot_id.clone(),
            });
            LockGrant::Granted
        }
        LockRequest::Renew { token } => match &mut state.grant {
            Some(grant) if grant.token == *token && state.token == *token => {
                grant.renewed_ms = now.ms;
                grant.boot_id.clone_from(&now.boot_id);
                LockGrant::Granted
            }
            // Every run records its token before it renews, so Quorate has since been uninstalled from this host. A
            // late renewal must not recreate any state.
            _ if state.token == 0 => LockGrant::Granted,
            // Not a control host, or rebooted: it is enough that no higher token has been seen.
            _ if state.token <= *token => {
                state.token = *token;
                LockGrant::Granted
            }
            grant => LockGrant::Refused(grant.as_ref().map_or(
                LockHolder {
                    token: state.token,
                    holder: String::new(),
                    run: String::new(),
                    since_ms: clock_ms,
                    left_ms: 0,
                },
                |g| g.to_holder(now),
            )),
        },
        LockRequest::Release { token } => {
            if state.grant.as_ref().is_some_and(|g| g.token == *token) {
                state.grant = None;
            }
            LockGrant::Granted
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: u64) -> BootTime {
        BootTime { ms, boot_id: "b".into() }
    }

    fn acquire(token: u64, run: &str) -> LockRequest {
        LockRequest::Acquire { token, holder: format!("holder of {run}"), run: run.into(), control: true }
    }

    #[test]
    fn a_second_run_is_refused_until_the_first_runs_lock_expires() {
        let mut state = LockState::default();
        assert_eq!(apply_request(&mut state, &acquire(1, "one"), &at(0), 0), LockGrant::Granted);
        assert!(
            matches!(apply_request(&mut state, &acquire(2, "two"), &at(1000), 0), LockGrant::Refused(h) if h.run == "one")
        );
        assert_eq!(apply_request(&mut state, &LockRequest::Renew { token: 1 }, &at(15_000), 0), LockGrant::Granted);
        assert!(matches!(apply_request(&mut state, &acquire(2, "two"), &at(30_000), 0), LockGrant::Refused(_)));
        assert_eq!(apply_request(&mut state, &acquire(2, "two"), &at(35_001), 0), LockGrant::Granted);
        assert!(matches!(
            apply_request(&mut state, &LockRequest::Renew { token: 1 }, &at(35_002), 0),
            LockGrant::Refused(_)
        ));
        assert_eq!(state.token, 2);
    }

    #[test]
    fn a_lock_with_a_superseded_fencing_token_does_not_block_a_new_run() {
        let mut state = LockState::default();
        apply_request(&mut state, &acquire(1, "killed"), &at(0), 0);
        assert!(matches!(apply_request(&mut state, &acquire(2, "two"), &at(1000), 0), LockGrant::Refused(_)));
        // The other hosts granted the lock to the second run, whose renewal now arrives here.
        assert_eq!(apply_request(&mut state, &LockRequest::Renew { token: 2 }, &at(1100), 0), LockGrant::Granted);
        assert!(matches!(apply_request(&mut state, &acquire(2, "same token"), &at(1200), 0), LockGrant::Refused(_)));
        assert_eq!(apply_request(&mut state, &acquire(3, "three"), &at(9000), 0), LockGrant::Granted);
    }

    #[test]
    fn only_one_concurrent_lock_request_is_granted() {
        let runs = ["a", "b", "c", "d"];
        for _ in 0..20 {
            let (directory, start) = (tempfile::tempdir().unwrap(), std::sync::Barrier::new(runs.len()));
            let try_acquire = |run| {
                let store = Store::new(directory.path());
                start.wait();
                request(&store, &acquire(1, run)).unwrap()
            };
            let grants =
                std::thread::scope(|s| runs.map(|run| s.spawn(move || try_acquire(run))).map(|t| t.join().unwrap()));
            assert_eq!(grants.iter().filter(|grant| **grant == LockGrant::Granted).count(), 1, "{grants:?}");
        }
    }

    #[test]
    fn lock_renewals_neither_block_nor_undo_removing_the_state_directory() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::new(directory.path().join("state"));
        for round in 0..40 {
            request(&store, &acquire(1, "destroy")).unwrap();
            // A renewal in the same millisecond writes nothing.
            std::thread::sleep(std::time::Duration::from_millis(2));
            std::thread::scope(|s| {
                s.spawn(|| request(&store, &LockRequest::Renew { token: 1 }).unwrap());
                std::thread::sleep(std::time::Duration::from_micros(round * 20));
                store.remove().unwrap();
            });
            assert!(!store.root().exists());
        }
    }

    #[test]
    fn a_reboot_expires_the_grant_but_keeps_the_fencing_token() {
        let mut state = LockState::default();
        apply_request(&mut state, &acquire(5, "one"), &at(0), 0);
        let rebooted = BootTime { ms: 10, boot_id: "c".into() };
        assert!(matches!(apply_request(&mut state, &acquire(5, "two"), &rebooted, 0), LockGrant::Refused(_)));
        assert_eq!(apply_request(&mut state, &acquire(6, "two"), &rebooted, 0), LockGrant::Granted);
    }

    #[test]
    fn a_newer_token_fences_older_runs() {
        let dir = std::env::temp_dir().join(format!("quorate-lock-{}", std::process::id()));
        let _ = std::fs::remove_dir_all(&dir);
        let store = Store::new(&dir);
        assert_eq!(request(&store, &acquire(5, "one")).unwrap(), LockGrant::Granted);
        assert!(matches!(request(&store, &acquire(6, "two")).unwrap(), LockGrant::Refused(h) if h.run == "one"));
        check_fencing_token(&store, 5).unwrap();
        // A majority of the other hosts granted the lock to the second run.
        check_fencing_token(&store, 6).unwrap();
        assert!(check_fencing_token(&store, 5).is_err());
        std::fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn a_late_renewal_leaves_no_state_on_an_uninstalled_host() {
        let mut state = LockState::default();
        assert_eq!(apply_request(&mut state, &LockRequest::Renew { token: 7 }, &at(0), 0), LockGrant::Granted);
        assert_eq!(state, LockState::default());
    }

    #[test]
    fn a_released_lock_can_be_acquired_immediately() {
        let mut state = LockState::default();
        apply_request(&mut state, &acquire(1, "one"), &at(0), 0);
        apply_request(&mut state, &LockRequest::Release { token: 1 }, &at(1), 0);
        assert_eq!(apply_request(&mut state, &acquire(2, "two"), &at(2), 0), LockGrant::Granted);
    }
}
