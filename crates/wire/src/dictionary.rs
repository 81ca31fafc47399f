//! Compresses requests against the host list that the host already has.
//!
//! Each host's resources and probes list all other hosts, in `/etc/hosts` and as firewall sources. Sending those lists
//! to every host would be quadratic. The CLI and the helper therefore derive the same zstd dictionary from the cluster's
//! block in `/etc/hosts`. The helper announces its ID, and the CLI compresses only if the IDs are equal. The
//! dictionary's content affects the size of a request, but never its meaning.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read, Write};
use std::net::IpAddr;
use std::sync::Arc;

use xxhash_rust::xxh64::xxh64;
use zstd::stream::{read::Decoder, write::Encoder};

use crate::frame::MAX_FRAME;

/// The first byte of a zstd frame. An uncompressed request begins with `{`.
pub const COMPRESSED_MARKER: u8 = 0x28;
/// Lower levels lose their place in a long list of similar addresses.
const LEVEL: i32 = 9;

/// A zstd dictionary; cheap to clone.
#[derive(Clone, Debug)]
pub struct Dictionary {
    id: u64,
    content: Arc<[u8]>,
}

impl Dictionary {
    /// Renders the hosts in the forms in which requests contain them.
    pub fn from_hosts_block(block: &str) -> Self {
        let entry = |line| {
            let mut words = str::split_whitespace(line);
            let address: IpAddr = words.next()?.parse().ok()?;
            Some((words.next()?, address))
        };
        let by_name: BTreeMap<&str, IpAddr> = block.lines().filter_map(entry).collect();
        let addresses: BTreeSet<_> = by_name.values().collect();
        // Serializing strings and addresses cannot fail.
        let content = serde_json::to_vec(&(block, &by_name, addresses)).unwrap_or_default();
        Self { id: xxh64(&content, 0), content: content.into() }
    }

    pub fn id(&self) -> u64 {
        self.id
    }

    pub(crate) fn compress(&self, json: &[u8]) -> io::Result<Vec<u8>> {
        let mut encoder = Encoder::with_ref_prefix(Vec::new(), LEVEL, &self.content)?;
        // The size keeps zstd's buffers small, and the checksum detects a different dictionary with the same ID.
        encoder.set_pledged_src_size(Some(json.len() as u64))?;
        encoder.include_checksum(true)?;
        encoder.write_all(json)?;
        encoder.finish()
    }

    /// Stops after one byte more than [`MAX_FRAME`], which decoding then refuses.
    pub fn decompress(&self, frame: &[u8]) -> io::Result<Vec<u8>> {
        let mut json = Vec::new();
        Decoder::with_ref_prefix(frame, &self.content)?.take(MAX_FRAME as u64 + 1).read_to_end(&mut json)?;
        Ok(json)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BLOCK: &str = "# The hosts of the cluster.\n10.0.0.1 node1.demo node1\nfd00::2 node2.demo node2\n";

    #[test]
    fn a_request_is_restored_only_with_the_same_dictionary() {
        let (dictionary, json) = (Dictionary::from_hosts_block(BLOCK), serde_json::to_vec(BLOCK).unwrap());
        let frame = dictionary.compress(&json).unwrap();
        assert_eq!(frame[0], COMPRESSED_MARKER);
        assert_eq!(Dictionary::from_hosts_block(BLOCK).decompress(&frame).unwrap(), json);

        let edited = Dictionary::from_hosts_block(&BLOCK.replace("10.0.0.1", "10.0.0.9"));
        assert_ne!(edited.id(), dictionary.id());
        assert!(edited.decompress(&frame).is_err());
        assert!(dictionary.decompress(&frame[..frame.len() - 1]).is_err());
    }

    #[test]
    fn decompression_stops_at_the_frame_limit() {
        let dictionary = Dictionary::from_hosts_block("");
        let frame = dictionary.compress(&vec![b' '; MAX_FRAME + 100]).unwrap();
        assert_eq!(dictionary.decompress(&frame).unwrap().len(), MAX_FRAME + 1);
    }
}
