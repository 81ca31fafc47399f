//! Steps that start units let those finish that set packages of an image up. systemd then reads its units once instead of for
//! each engine, and the database's first data, for which the whole run waits, do not share the processors with that.

use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use wire::Resource;

/// Only speed depends on it.
const PATIENCE: Duration = Duration::from_secs(3);

static ENDED: Condvar = Condvar::new();

fn under_way() -> MutexGuard<'static, usize> {
    static STEPS: Mutex<usize> = Mutex::new(0);
    STEPS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A step that others wait for.
pub struct SettingUp(());

impl Drop for SettingUp {
    fn drop(&mut self) {
        *under_way() -= 1;
        ENDED.notify_all();
    }
}

/// Before a step with these resources.
pub fn join(resources: &[Resource]) -> Option<SettingUp> {
    if resources.iter().any(Resource::is_unit) {
        drop(ENDED.wait_timeout_while(under_way(), PATIENCE, |steps| *steps > 0));
        return None;
    }
    // Where engines run already, nothing may come between the guard's word and a restart.
    let is_new = || crate::progress::generation().is_none();
    (resources.iter().any(|resource| matches!(resource, Resource::Package { image: Some(_), .. })) && is_new()).then(
        || {
            *under_way() += 1;
            SettingUp(())
        },
    )
}
