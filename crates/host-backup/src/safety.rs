//! The backup that is made before a live schema is given up. If nothing comes of that, it goes again: a failed try leaves
//! nothing behind.

use backup::BackupName;
use secret::Secret;

use host_system::Error;
use wire::backup::Restored;

use super::catch_up::{Has, catch_up};
use super::context::Context;
use super::{live, now_s, staged, take};

/// What was given up on purpose is missed within a month, or never.
const HELD_S: i64 = 30 * 86_400;

pub(super) struct Safety<'c> {
    context: &'c Context,
    pub name: BackupName,
    held: bool,
}

impl<'c> Safety<'c> {
    /// Made, and restored for a trial with the key of its own cluster, which is among these.
    pub fn take(context: &'c Context, keys: &Secret) -> Result<Self, Error> {
        if catch_up()? != Has::All {
            return Err(Error::Noted(wire::Note::new("backup-replica-behind")));
        }
        let (name, _) = take::take_one(context, Has::All, Some(now_s() + HELD_S))?;
        let safety = Self { context, name, held: false };
        take::verify(context, &safety.name.to_string(), keys)?;
        Ok(safety)
    }
}

/// Holds it where something was given up for which it stands, or may be: not where a load failed and took everything back.
pub(super) fn settle(safety: Option<&mut Safety<'_>>, loaded: &Result<Restored, Error>) {
    if let Some(safety) = safety {
        safety.held = match loaded {
            Ok(restored) => !restored.ended,
            Err(_) => !matches!(live::session().map(|mut s| staged::left(&mut s)), Ok(Ok(left)) if left.is_empty()),
        };
    }
}

impl Drop for Safety<'_> {
    fn drop(&mut self) {
        if !self.held
            && let Err(error) = take::remove(self.context, &self.name)
        {
            tracing::warn!(%error, "cannot remove an unneeded safety backup");
        }
    }
}
