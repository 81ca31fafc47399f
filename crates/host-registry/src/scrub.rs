//! Rehashes blobs. A corrupt or unreadable blob is removed, so that it is not served and is fetched again.

use std::fs::File;
use std::os::unix::fs::MetadataExt;
use std::time::{Duration, Instant};

use net::hash;
use rustix::fs::{Advice, fadvise};
use rustix::io::Errno;
use wire::Note;

use super::blobs::BlobStore;

/// Hashes all blobs, or those changed since `since_s`. `throttle` receives the time spent on each chunk.
///
/// # Errors
/// When a damaged blob cannot be removed. A disk with errors is often remounted read-only.
pub(super) fn verify_blobs(
    store: &BlobStore,
    since_s: Option<i64>,
    mut throttle: impl FnMut(Duration),
) -> Result<(), Note> {
    for digest in store.stored_blobs() {
        let path = store.blob(&digest);
        let Ok(before) = path.metadata() else { continue };
        let Some(mut file) =
            since_s.is_none_or(|since| before.ctime() >= since).then(|| File::open(&path).ok()).flatten()
        else {
            continue;
        };
        // Read from the disk, not from the page cache.
        let _ = fadvise(&file, 0, None, Advice::DontNeed);
        let mut started = Instant::now();
        let found = hash::digest_with(&mut file, &mut |_| {
            throttle(started.elapsed());
            started = Instant::now();
            Ok(())
        });
        let damaged = match found {
            Ok((found, _)) => found != digest,
            Err(error) => [Errno::IO, Errno::BADMSG, Errno::UCLEAN].map(Some).contains(&Errno::from_io_error(&error)),
        };
        // The blob may have been replaced by an intact one meanwhile.
        if damaged && path.metadata().is_ok_and(|current| current.ino() == before.ino()) {
            tracing::warn!(%digest, "removing a damaged blob");
            let unremovable = |error| Note::new("bootstrap-unsound").with("path", path.display()).with("error", error);
            store.remove(&digest).map_err(unremovable)?;
        }
    }
    if since_s.is_none()
        && let Err(error) = store.relink()
    {
        tracing::warn!(%error, "the links of the generation could not be checked");
    }
    Ok(())
}
