//! Upload sessions for blobs. The client sends the digest last. Received bytes are kept, so that an upload can resume.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};

use host_system::Error;
use net::hash;
use wire::registry::Digest;

use super::refusal::Refusal;
use crate::BlobStore;
use crate::blobs::{RESERVED_SPACE, create_directory};

/// Free space is checked after this many bytes.
const CHUNK_BYTES: u64 = 4 << 20;

/// Holds a file lock, so concurrent requests for a session are serialized.
pub(super) struct Session<'d> {
    pub(super) id: Digest,
    store: &'d BlobStore,
    file: File,
}

impl BlobStore {
    pub(super) fn sessions(&self) -> PathBuf {
        self.root.join("sessions")
    }

    /// Uploads leave a tenth of the disk free, because they run unattended and the system or etcd may share the disk.
    pub(super) fn require_upload_space(&self, bytes: u64) -> Result<(), Error> {
        let needed = host_system::disk::usage_of_mount(&self.root)
            .map_or(0, |disk| disk.size / 10)
            .max(RESERVED_SPACE)
            .saturating_add(bytes);
        if bytes == 0 || self.free_bytes() >= needed { Ok(()) } else { Err(self.no_space_error(needed)) }
    }

    pub(super) fn begin_session(&self, now_ms: i64) -> Result<Session<'_>, Refusal> {
        static BEGUN: AtomicU64 = AtomicU64::new(0);
        let number = BEGUN.fetch_add(1, Ordering::Relaxed);
        let id = hash::digest_bytes(format!("{now_ms} {} {number}", std::process::id()).as_bytes());
        let path = self.sessions().join(id.hex());
        create_directory(&self.sessions())
            .and_then(|()| File::create_new(&path))
            .map_err(Error::file("cannot write", &path))?;
        self.session(id.hex())
    }

    pub(super) fn session(&self, id: &str) -> Result<Session<'_>, Refusal> {
        let unknown = || {
            Refusal::new(
                404,
                "BLOB_UPLOAD_UNKNOWN",
                "this upload session has ended, or belongs to the other bootstrap host",
            )
        };
        let id = Digest::from_hex(id).ok_or_else(unknown)?;
        let path = self.sessions().join(id.hex());
        let file = File::options().read(true).append(true).open(&path).and_then(|file| file.lock().map(|()| file));
        // The previous request may have completed the upload.
        Ok(Session { id, store: self, file: file.ok().filter(|_| path.exists()).ok_or_else(unknown)? })
    }
}

impl Session<'_> {
    fn path(&self) -> PathBuf {
        self.store.sessions().join(self.id.hex())
    }

    pub(super) fn size(&self) -> u64 {
        self.file.metadata().map_or(0, |file| file.len())
    }

    /// Appends to the blob. Cancels an upload that does not fit, to free its disk space.
    pub(super) fn append(&mut self, reader: &mut dyn Read) -> Result<(), Refusal> {
        let mut chunk = Vec::new();
        loop {
            chunk.clear();
            let read = reader.take(CHUNK_BYTES).read_to_end(&mut chunk);
            let written = self
                .store
                .require_upload_space(chunk.len() as u64)
                .and_then(|()| self.file.write_all(&chunk).map_err(Error::file("cannot write", self.path())));
            if let Err(error) = written {
                self.cancel();
                // Drain the body, or a client that is still sending would see a broken connection instead of the error.
                let _ = self.file.set_len(0).and_then(|()| io::copy(reader, &mut io::sink()));
                return Err(error.into());
            }
            if read.map_err(|error| Refusal::new(400, "BLOB_UPLOAD_INVALID", error))? == 0 {
                return Ok(());
            }
        }
    }

    pub(super) fn finish(mut self, digest: &Digest) -> Result<(), Error> {
        let path = self.path();
        self.store.hold([digest])?;
        self.store.store_verified(&mut self.file, &path, digest).map(drop)
    }

    pub(super) fn cancel(&self) {
        let _ = fs::remove_file(self.path());
    }
}
