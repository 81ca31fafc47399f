//! Locates the entries of a tar archive without unpacking it.

use std::io::{self, Read};

use tar::{EntryType, Header};
use wire::registry::Digest;

use crate::parts::Parts;

pub const BLOCK_BYTES: u64 = 512;
pub const LAYOUT: &str = "oci-layout";
pub const INDEX: &str = "index.json";
pub const SIGNATURE: &str = "signature.json";
const BLOBS: &str = "blobs/sha256/";

#[derive(Clone, Debug)]
pub struct Entry {
    pub name: String,
    pub kind: EntryType,
    /// The offset of its content.
    pub offset: u64,
    pub size: u64,
}

impl Entry {
    pub fn blob_digest(&self) -> Option<Digest> {
        Digest::from_hex(self.name.strip_prefix(BLOBS)?).filter(|_| self.kind.is_file())
    }

    /// The offset of the next header.
    pub fn end(&self) -> u64 {
        self.offset.saturating_add(self.size.checked_next_multiple_of(BLOCK_BYTES).unwrap_or(u64::MAX))
    }
}

pub fn blob_path(blob: &Digest) -> String {
    format!("{BLOBS}{}", blob.hex())
}

/// A reproducible header, without a time or an owner.
pub fn header(name: &str, size: u64) -> io::Result<Header> {
    let mut header = Header::new_gnu();
    header.set_path(name)?;
    header.set_size(size);
    header.set_mode(0o644);
    header.set_uid(0);
    header.set_gid(0);
    header.set_entry_type(EntryType::Regular);
    header.set_cksum();
    Ok(header)
}

/// The entry whose header is at this offset. `None` at the end of the archive.
pub(crate) fn entry(parts: &Parts, offset: u64) -> io::Result<Option<Entry>> {
    let mut header = Header::new_old();
    parts.read(offset, BLOCK_BYTES).read_exact(header.as_mut_bytes())?;
    if header.as_bytes().iter().all(|byte| *byte == 0) {
        return Ok(None);
    }
    let stored_checksum = header.cksum().ok();
    header.set_cksum();
    if stored_checksum != header.cksum().ok() {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let name = String::from_utf8_lossy(&header.path_bytes()).into_owned();
    let name = name.strip_prefix("./").unwrap_or(&name).to_owned();
    Ok(Some(Entry { name, kind: header.entry_type(), offset: offset + BLOCK_BYTES, size: header.entry_size()? }))
}

/// Iterates until the end, or until the first unreadable entry, whose offset is returned with the error.
pub fn entries(parts: &Parts) -> impl Iterator<Item = Result<Entry, (u64, io::Error)>> {
    let mut next = Some(0);
    std::iter::from_fn(move || {
        let offset = next.take()?;
        let found = entry(parts, offset).map_err(|error| (offset, error)).transpose()?;
        next = found.as_ref().ok().map(Entry::end);
        Some(found)
    })
}

/// Reads to the end. Fails if there are more than `max_bytes`.
pub fn read_limited(max_bytes: u64, reader: impl Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    reader.take(max_bytes + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > max_bytes {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("more than {} MiB", max_bytes >> 20)));
    }
    Ok(bytes)
}
