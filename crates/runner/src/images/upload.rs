//! Uploads an engine image to one host in chunks.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::Duration;

use engine_image::ImageFile;
use tokio_util::sync::CancellationToken;
use wire::Note;

use crate::connection::call;
use crate::connection::link::Link;

const CHUNK_SIZE: u64 = 4 << 20;
/// The reply to the last chunk arrives only after the image is unpacked.
pub(crate) const CHUNK_TIMEOUT: Duration = Duration::from_secs(600);
pub(crate) const QUERY_TIMEOUT: Duration = Duration::from_secs(10);

/// A local file that unpacks to the image with this digest.
pub(crate) struct Upload<'a> {
    pub digest: &'a str,
    pub checksum: &'a str,
    pub path: &'a Path,
    pub size: u64,
}

impl<'a> Upload<'a> {
    pub fn from_file(file: &'a ImageFile) -> Self {
        let digest = &file.image.digest;
        Self { digest, checksum: digest, path: &file.path, size: file.bytes }
    }

    pub async fn send_from(&self, link: &Link, mut offset: u64, stop: &CancellationToken) -> Result<(), Note> {
        let mut is_complete = false;
        while !is_complete && !stop.is_cancelled() {
            (offset, is_complete) = self.send_chunk(link, offset, false).await?;
        }
        Ok(())
    }

    pub async fn send_chunk(&self, link: &Link, offset: u64, ahead: bool) -> Result<(u64, bool), Note> {
        let mut data = vec![0; self.size.saturating_sub(offset).min(CHUNK_SIZE) as usize];
        File::open(self.path).and_then(|file| file.read_exact_at(&mut data, offset)).map_err(|error| {
            Note::new("engines-failed").with("error", format!("cannot read {}: {error}", self.path.display()))
        })?;
        let (digest, checksum) = (self.digest.to_owned(), self.checksum.to_owned());
        link.call(call::image_put(digest, checksum, self.size, offset, ahead, data), CHUNK_TIMEOUT).await
    }
}
