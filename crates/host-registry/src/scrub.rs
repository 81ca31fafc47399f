//! Rehashes blobs. One that is corrupt or unreadable is removed, so that it is not served and is fetched again.

use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::time::{Duration, Instant};

use net::hash;
use rustix::fs::{Advice, fadvise};
use rustix::io::Errno;
use wire::Note;

use super::blobs::Depot;

/// Hashes all blobs, or those changed since `since_s`. `rest` receives the duration of each chunk, for throttling.
///
/// # Errors
/// When a damaged blob cannot be removed. A disk with errors is often remounted read-only.
pub(super) fn pass(depot: &Depot, since_s: Option<i64>, mut rest: impl FnMut(Duration)) -> Result<(), Note> {
    for digest in depot.stored_blobs() {
        let path = depot.blob(&digest);
        let Ok(before) = path.metadata() else { continue };
        let Some(mut file) =
            since_s.is_none_or(|since| before.ctime() >= since).then(|| File::open(&path).ok()).flatten()
        else {
            continue;
        };
        // Read from the disk, not from the page cache.
        let _ = fadvise(&file, 0, None, Advice::DontNeed);
        let mut begun = Instant::now();
        let found = hash::digest_with(&mut file, &mut |_| {
            rest(begun.elapsed());
            begun = Instant::now();
            Ok(())
        });
        let damaged = match found {
            Ok((found, _)) => found != digest,
            Err(error) => [Errno::IO, Errno::BADMSG, Errno::UCLEAN].map(Some).contains(&Errno::from_io_error(&error)),
        };
        // It may have been replaced by a good one meanwhile.
        if damaged && path.metadata().is_ok_and(|now| now.ino() == before.ino()) {
            tracing::warn!(%digest, "removing a damaged blob");
            let stays = |error| Note::new("bootstrap-unsound").with("path", path.display()).with("error", error);
            depot.remove(&digest).map_err(stays)?;
        }
    }
    if since_s.is_none()
        && let Err(error) = depot.relink()
    {
        tracing::warn!(%error, "the links of the generation could not be checked");
    }
    Ok(())
}
