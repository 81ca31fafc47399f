//! Writes a bundle's archive. A blob's header is written after its content, when the digest is known. An interrupted
//! archive can therefore be resumed from its first incomplete blob.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};

use bundle::archive::{self, BLOCK_BYTES, Entry};
use bundle::parts::Parts;
use net::hash;
use wire::Note;
use wire::registry::Digest;

use crate::bundles::write_error;

pub struct Writer {
    parts: Parts,
    blobs: BTreeMap<Digest, Entry>,
    end: u64,
}

impl Writer {
    pub fn resume(parts: Parts) -> io::Result<Self> {
        let verify_entry = |entry: Entry| {
            let found = hash::digest_reader(&mut parts.read(entry.offset, entry.size)).ok()?.0;
            (entry.blob_digest()? == found).then_some((found, entry))
        };
        let blobs: BTreeMap<_, _> = archive::entries(&parts).map_while(|entry| verify_entry(entry.ok()?)).collect();
        let end = blobs.values().map(Entry::end).max().unwrap_or(0);
        parts.truncate(end)?;
        Ok(Self { parts, blobs, end })
    }

    pub fn is_empty(&self) -> bool {
        self.blobs.is_empty()
    }

    pub fn size(&self, digest: &Digest) -> Option<u64> {
        self.blobs.get(digest).map(|entry| entry.size)
    }

    /// Reads a small blob back.
    pub fn read(&self, digest: &Digest) -> Option<Vec<u8>> {
        self.blobs.get(digest).and_then(|entry| {
            archive::read_limited(net::oci::MAX_MANIFEST_BYTES, self.parts.read(entry.offset, entry.size)).ok()
        })
    }

    /// Adds the reader's content as a blob, unless it is a duplicate. The inner error is a read error, the outer one a
    /// write error.
    pub fn add(&mut self, reader: &mut dyn Read) -> Result<io::Result<(Digest, u64)>, Note> {
        let (mut offset, mut failed) = (self.end + BLOCK_BYTES, None);
        self.parts.write(self.end, &[0; BLOCK_BYTES as usize]).map_err(write_error)?;
        let read = hash::digest_with(reader, &mut |chunk| {
            self.parts.write(offset, chunk).inspect_err(|error| failed = Some(error.to_string()))?;
            offset += chunk.len() as u64;
            Ok(())
        });
        match (&read, failed) {
            (_, Some(error)) => return Err(write_error(io::Error::other(error))),
            (Ok((digest, size)), None) if !self.blobs.contains_key(digest) => {
                let entry = self.finish_entry(&archive::blob_path(digest), *size).map_err(write_error)?;
                self.blobs.insert(digest.clone(), entry);
            }
            _ => self.parts.truncate(self.end).map_err(write_error)?,
        }
        Ok(read)
    }

    /// Completes the entry whose content was written after `self.end`.
    fn finish_entry(&mut self, name: &str, size: u64) -> io::Result<Entry> {
        let entry =
            Entry { name: name.to_owned(), kind: tar::EntryType::Regular, offset: self.end + BLOCK_BYTES, size };
        let padding = usize::try_from(entry.end() - entry.offset - size).unwrap_or_default();
        self.parts.write(entry.offset + size, &vec![0; padding])?;
        self.parts.write(self.end, archive::header(name, size)?.as_bytes())?;
        self.end = entry.end();
        Ok(entry)
    }

    /// Drops the blobs that only an earlier recipe needed, and ends the archive with these files.
    pub fn finish(mut self, referenced: &BTreeSet<Digest>, files: &[(&str, &[u8])]) -> io::Result<Parts> {
        let kept = std::mem::take(&mut self.blobs).into_iter().filter(|(digest, _)| referenced.contains(digest));
        let mut kept: Vec<_> = kept.map(|(_, entry)| entry).collect();
        kept.sort_by_key(|entry| entry.offset);
        self.end = 0;
        for entry in kept {
            let mut offset = self.end + BLOCK_BYTES;
            if offset != entry.offset {
                hash::digest_with(&mut self.parts.read(entry.offset, entry.size), &mut |chunk| {
                    offset += chunk.len() as u64;
                    self.parts.write(offset - chunk.len() as u64, chunk)
                })?;
            }
            self.finish_entry(&entry.name, entry.size)?;
        }
        self.parts.truncate(self.end)?;
        for (name, bytes) in files {
            self.parts.write(self.end + BLOCK_BYTES, bytes)?;
            self.finish_entry(name, bytes.len() as u64)?;
        }
        self.parts.write(self.end, &[0; 2 * BLOCK_BYTES as usize])?;
        Ok(self.parts)
    }
}
