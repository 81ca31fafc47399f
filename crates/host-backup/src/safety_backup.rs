//! The safety backup that is taken before live data is replaced. It is deleted if nothing was replaced, so a failed
//! attempt leaves nothing behind.

use backup::BackupName;
use secret::Secret;

use host_system::Error;
use wire::backup::RestoreResult;

use super::catch_up::{Completeness, catch_up};
use super::context::Context;
use super::{live_server, now_s, staged, take};

/// If deliberately replaced data is needed again at all, it is needed within a month.
const RETENTION_S: i64 = 30 * 86_400;

pub(super) struct SafetyBackup<'c> {
    context: &'c Context,
    pub name: BackupName,
    should_keep: bool,
}

impl<'c> SafetyBackup<'c> {
    /// Takes the backup and verifies it. `keys` must include this cluster's key.
    pub fn take(context: &'c Context, keys: &Secret) -> Result<Self, Error> {
        if catch_up()? != Completeness::All {
            return Err(Error::Noted(wire::Note::new("backup-replica-behind")));
        }
        let (name, _) = take::take_unverified(context, Completeness::All, Some(now_s() + RETENTION_S))?;
        let safety = Self { context, name, should_keep: false };
        take::verify(context, &safety.name.to_string(), keys)?;
        Ok(safety)
    }
}

/// Keeps the backup if data was or may have been replaced, but not if the load failed and was fully rolled back.
pub(super) fn retain_if_needed(safety: Option<&mut SafetyBackup<'_>>, loaded: &Result<RestoreResult, Error>) {
    if let Some(safety) = safety {
        safety.should_keep = match loaded {
            Ok(restored) => !restored.ended,
            Err(_) => {
                !matches!(live_server::session().map(|mut s| staged::list_loads(&mut s)), Ok(Ok(loads)) if loads.is_empty())
            }
        };
    }
}

impl Drop for SafetyBackup<'_> {
    fn drop(&mut self) {
        if !self.should_keep
            && let Err(error) = take::remove(self.context, &self.name)
        {
            tracing::warn!(%error, "cannot remove an unneeded safety backup");
        }
    }
}
