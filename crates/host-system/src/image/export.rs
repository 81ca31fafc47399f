//! Exports the unpacked engine image, so that a new host can be set up without the original image file.

use std::io::{self, PipeReader, Read, Write};
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::thread::{self, JoinHandle};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use wire::engines::directory;

use crate::Error;

const CHUNK_BYTES: u64 = 2 << 20;

/// The archive is streamed, because a temporary file could fill a disk that a database uses.
struct Export {
    reader: PipeReader,
    packer: JoinHandle<io::Result<()>>,
    offset: u64,
}

/// Returns the chunk at `offset` in Base64, or an empty string at the end. Chunks must be read in order.
pub fn export(digest: &str, offset: u64) -> Result<String, Error> {
    let root = directory(digest);
    next_chunk(&root, offset).map(|chunk| STANDARD.encode(chunk)).map_err(Error::file("cannot read", &root))
}

fn next_chunk(root: &Path, offset: u64) -> io::Result<Vec<u8>> {
    static CURRENT: Mutex<Option<Export>> = Mutex::new(None);
    let mut current = CURRENT.lock().unwrap_or_else(PoisonError::into_inner);
    if offset == 0 {
        let ((reader, writer), root) = (io::pipe()?, root.to_owned());
        *current = Some(Export { reader, packer: thread::spawn(move || pack(&root, writer)), offset: 0 });
    }
    let mut export = current.take().filter(|export| export.offset == offset).ok_or(io::ErrorKind::InvalidInput)?;
    let mut chunk = Vec::new();
    export.offset += (&mut export.reader).take(CHUNK_BYTES).read_to_end(&mut chunk)? as u64;
    if chunk.is_empty() {
        // A read error closes the pipe too, and must not be mistaken for the end of the archive.
        export.packer.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
    } else {
        *current = Some(export);
    }
    Ok(chunk)
}

fn pack(root: &Path, output: impl Write) -> io::Result<()> {
    let mut archive = tar::Builder::new(zstd::Encoder::new(output, zstd::DEFAULT_COMPRESSION_LEVEL)?);
    archive.follow_symlinks(false);
    archive.sparse(false);
    archive.append_dir_all("usr", root.join("usr"))?;
    archive.into_inner()?.finish().map(drop)
}
