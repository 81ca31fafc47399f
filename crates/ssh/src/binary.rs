//! A binary to upload to hosts, with its hash and compressed form. Each is computed at most once for all hosts.

use std::fmt::Write as _;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write as _};
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use ring::digest::{SHA256, digest};
use tokio::sync::OnceCell;

use crate::build_id::BuildId;
use crate::compression::Encoding;

/// An executable for the hosts; cheap to clone.
#[derive(Clone)]
pub struct Binary(Arc<Inner>);

struct Inner {
    content: Content,
    size: u64,
    summary: OnceLock<Summary>,
    gzip: OnceCell<Bytes>,
    zstd: OnceCell<Bytes>,
}

enum Content {
    Bytes(Bytes),
    /// Read only when a host lacks it.
    File {
        file: File,
        read: OnceLock<Bytes>,
        cache: Cache,
        /// Provides the marker name for finding the file's build ID.
        release: Option<BuildId>,
    },
}

/// The values that require reading the whole file.
struct Summary {
    sha256: String,
    build_id: Option<String>,
}

/// Stores a file's [`Summary`] for later runs, because hashing the file takes longer than logging in.
struct Cache {
    path: PathBuf,
    /// Changes when the file is modified or replaced.
    file_stamp: String,
}

impl Cache {
    fn read(&self) -> Option<Summary> {
        let text = fs::read_to_string(&self.path).ok()?;
        let mut words = text.strip_prefix(&self.file_stamp)?.strip_suffix('\n')?.split(' ').map(str::to_owned);
        Some(Summary { sha256: words.next().filter(|hash| hash.len() == 64)?, build_id: words.next() })
    }

    /// A write failure only slows down the next run.
    fn write(&self, summary: &Summary) {
        let build_id = summary.build_id.as_ref().map(|id| format!(" {id}")).unwrap_or_default();
        let text = format!("{}{}{build_id}\n", self.file_stamp, summary.sha256);
        let file = OpenOptions::new().create(true).truncate(true).write(true).mode(0o600).open(&self.path);
        let _ = file.and_then(|mut file| file.write_all(text.as_bytes()));
    }
}

impl Binary {
    pub fn new(bytes: impl Into<Bytes>) -> Self {
        let bytes = bytes.into();
        let size = bytes.len() as u64;
        Self(Arc::new(Inner {
            content: Content::Bytes(bytes),
            size,
            summary: OnceLock::new(),
            gzip: OnceCell::new(),
            zstd: OnceCell::new(),
        }))
    }

    /// The running binary, with its hash cached in the file `cache`. `None` except on Linux: hosts could not run it.
    pub fn current(cache: &Path) -> io::Result<Option<Self>> {
        if !cfg!(target_os = "linux") {
            return Ok(None);
        }
        // Not current_exe(): that path may hold another version by now.
        Self::open(File::open("/proc/self/exe")?, cache.to_owned(), None).map(Some)
    }

    pub(crate) fn open(file: File, cache: PathBuf, release: Option<BuildId>) -> io::Result<Self> {
        let m = file.metadata()?;
        let times = [m.mtime(), m.mtime_nsec(), m.ctime(), m.ctime_nsec()].map(|t| t.to_string()).join(" ");
        let cache = Cache { path: cache, file_stamp: format!("{} {} {} {times} ", m.dev(), m.ino(), m.size()) };
        let summary = cache.read().map_or_else(OnceLock::new, OnceLock::from);
        let content = Content::File { file, read: OnceLock::new(), cache, release };
        Ok(Self(Arc::new(Inner { content, size: m.size(), summary, gzip: OnceCell::new(), zstd: OnceCell::new() })))
    }

    /// The hexadecimal hash in the binary's file name on hosts. The first call takes a few milliseconds per MB.
    pub fn sha256(&self) -> &str {
        &self.summary().sha256
    }

    /// The embedded build ID, if the file was opened with a `release`.
    pub(crate) fn build_id(&self) -> Option<&str> {
        self.summary().build_id.as_deref()
    }

    fn summary(&self) -> &Summary {
        self.0.summary.get_or_init(|| {
            let mut summary = Summary { sha256: String::with_capacity(64), build_id: None };
            for byte in digest(&SHA256, self.bytes()).as_ref() {
                let _ = write!(summary.sha256, "{byte:02x}");
            }
            if let Content::File { cache, release, .. } = &self.0.content {
                summary.build_id = release.and_then(|release| release.find_in(self.bytes())).map(str::to_owned);
                // The result of a failed read must not outlive this run.
                if self.bytes().len() as u64 == self.0.size {
                    cache.write(&summary);
                }
            }
            summary
        })
    }

    /// Whether this is a Quorate binary, which can compute its own hash on the host.
    pub(crate) fn hashes_itself(&self) -> bool {
        matches!(self.0.content, Content::File { .. })
    }

    pub fn bytes(&self) -> &Bytes {
        match &self.0.content {
            Content::Bytes(bytes) => bytes,
            // A partial read fails the checksum on the host.
            Content::File { file, read, .. } => read.get_or_init(|| {
                let mut bytes = Vec::with_capacity(usize::try_from(self.0.size).unwrap_or(0));
                let mut file = file;
                let _ = file.read_to_end(&mut bytes);
                bytes.into()
            }),
        }
    }

    /// In bytes.
    pub fn size(&self) -> u64 {
        self.0.size
    }

    fn header(&self) -> Option<[u8; 64]> {
        match &self.0.content {
            Content::Bytes(bytes) => bytes.get(..64)?.try_into().ok(),
            Content::File { file, .. } => {
                let mut header = [0; 64];
                file.read_exact_at(&mut header, 0).ok().map(|()| header)
            }
        }
    }

    /// The architecture as `uname -m` prints it, if this is an ELF executable for a known one.
    pub fn architecture(&self) -> Option<&'static str> {
        let header = self.header()?;
        let (magic, rest) = header.split_at(4);
        if magic != b"\x7fELF" {
            return None;
        }
        let machine = [*rest.get(14)?, *rest.get(15)?];
        // e_ident[EI_DATA] (ELF specification): 1 is little-endian; e_machine follows at byte 18.
        let machine = if rest.get(1) == Some(&2) { u16::from_be_bytes(machine) } else { u16::from_le_bytes(machine) };
        match machine {
            62 => Some("x86_64"),
            183 => Some("aarch64"),
            243 => Some("riscv64"),
            22 => Some("s390x"),
            _ => None,
        }
    }

    /// Whether a 64-bit little-endian ELF file includes its section headers, which linkers write last.
    pub(crate) fn is_complete(&self) -> bool {
        let Some(header) = self.header() else { return false };
        let field = |at: usize, length: usize| {
            header.iter().skip(at).take(length).rev().fold(0, |value: u64, byte| (value << 8) | u64::from(*byte))
        };
        // e_shoff, e_shentsize and e_shnum.
        field(40, 8).saturating_add(field(58, 2) * field(60, 2)) <= self.0.size
    }

    /// The content in an encoding for the upload.
    pub(crate) async fn encoded(&self, encoding: Encoding) -> Bytes {
        let cached = match encoding {
            Encoding::Plain => return self.bytes().clone(),
            Encoding::Gzip => &self.0.gzip,
            Encoding::Zstd => &self.0.zstd,
        };
        let compress = || async {
            let binary = self.clone();
            let task = tokio::task::spawn_blocking(move || encoding.encode(binary.bytes()).map(Bytes::from));
            task.await.map_err(io::Error::other)?
        };
        // Writing to memory cannot fail. If the task is cancelled, the empty body fails the checksum on the host.
        cached.get_or_try_init(compress).await.cloned().unwrap_or_default()
    }
}

impl std::fmt::Debug for Binary {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Program").field("sha256", &self.sha256()).field("bytes", &self.0.size).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_has_a_hash_but_no_architecture() {
        let script = Binary::new(b"#!/bin/sh\n".as_slice());
        assert_eq!(script.sha256(), "a8076d3d28d21e02012b20eaf7dbf75409a6277134439025f282e368e3305abf");
        assert_eq!(script.architecture(), None);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn the_hash_is_cached_until_the_file_changes() {
        let directory = tempfile::tempdir().unwrap();
        let cache = directory.path().join("program");
        let own = Binary::current(&cache).unwrap().unwrap();
        assert_eq!(own.architecture(), Some(std::env::consts::ARCH));
        assert!(own.is_complete());
        let hash = own.sha256().to_owned();
        assert_eq!(hash, Binary::new(fs::read("/proc/self/exe").unwrap()).sha256());
        let cached_hash = |binary: &Binary| binary.0.summary.get().map(|summary| summary.sha256.clone());
        assert_eq!(cached_hash(&Binary::current(&cache).unwrap().unwrap()), Some(hash.clone()));
        let text = fs::read_to_string(&cache).unwrap();
        fs::write(&cache, text.replacen(' ', "1 ", 1)).unwrap();
        assert_eq!(cached_hash(&Binary::current(&cache).unwrap().unwrap()), None);
    }
}
