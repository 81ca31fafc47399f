//! Delays the steps that start units until the steps that set up an image's packages have finished. systemd then
//! reloads once instead of once for each engine, and the database's initialisation, which the whole run waits for, does
//! not compete with reloads for CPU.

use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use wire::Resource;

/// The longest delay of a step. It affects only speed, not correctness.
const WAIT_LIMIT: Duration = Duration::from_secs(3);

static SETUP_ENDED: Condvar = Condvar::new();

fn active_setups() -> MutexGuard<'static, usize> {
    static ACTIVE_SETUPS: Mutex<usize> = Mutex::new(0);
    ACTIVE_SETUPS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Held by a step that sets up a package. Steps that start units wait until it is dropped.
pub struct SetupGuard(());

impl Drop for SetupGuard {
    fn drop(&mut self) {
        *active_setups() -= 1;
        SETUP_ENDED.notify_all();
    }
}

/// Called before a step with these resources. Waits if the step has a unit, or returns a guard if it sets up a package.
pub fn wait_or_register(resources: &[Resource]) -> Option<SetupGuard> {
    if resources.iter().any(Resource::is_unit) {
        drop(SETUP_ENDED.wait_timeout_while(active_setups(), WAIT_LIMIT, |steps| *steps > 0));
        return None;
    }
    // Only on new hosts: where engines already run, nothing may delay a restart that the quorum guard has approved.
    let is_new = || crate::progress::generation().is_none();
    (resources.iter().any(|resource| matches!(resource, Resource::Package { image: Some(_), .. })) && is_new()).then(
        || {
            *active_setups() += 1;
            SetupGuard(())
        },
    )
}
