//! Selects and applies the encoding in which a binary is uploaded.

use std::io::{self, Write};
use std::num::NonZero;
use std::thread;
use std::time::Duration;

use flate2::write::GzEncoder;

/// Within one site, the round-trip time is below a millisecond, but it appears longer while this machine is busy.
const LAN_ROUND_TRIP: Duration = Duration::from_millis(20);
/// Smaller parts would compress noticeably worse.
const MIN_PART_BYTES: usize = 8 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    Plain,
    Gzip,
    Zstd,
}

impl Encoding {
    /// zstd costs less CPU time than the SSH encryption that it saves. gzip is slower than a fast network.
    pub(crate) fn select(host_has_zstd: bool, round_trip: Option<Duration>) -> Self {
        match round_trip {
            _ if host_has_zstd => Self::Zstd,
            Some(time) if time < LAN_ROUND_TRIP => Self::Plain,
            _ => Self::Gzip,
        }
    }

    /// The name that the bootstrap script reads.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Gzip => "gzip",
            Self::Zstd => "zstd",
        }
    }

    /// Encodes parts of the input in parallel. Both decompressors accept concatenated streams.
    pub(crate) fn encode(self, bytes: &[u8]) -> io::Result<Vec<u8>> {
        let threads = thread::available_parallelism().map_or(1, NonZero::get);
        let parts = bytes.chunks(bytes.len().div_ceil(threads).max(MIN_PART_BYTES));
        thread::scope(|scope| {
            let workers: Vec<_> = parts.map(|part| scope.spawn(move || self.encode_part(part))).collect();
            let encoded = workers.into_iter().map(|worker| worker.join().map_err(|_| io::ErrorKind::Other)?);
            Ok(encoded.collect::<io::Result<Vec<_>>>()?.concat())
        })
    }

    /// Higher compression levels cost more time than they save.
    fn encode_part(self, part: &[u8]) -> io::Result<Vec<u8>> {
        match self {
            Self::Plain => Ok(part.to_vec()),
            Self::Gzip => {
                let mut encoder = GzEncoder::new(Vec::with_capacity(part.len() / 2), flate2::Compression::fast());
                encoder.write_all(part)?;
                encoder.finish()
            }
            Self::Zstd => zstd::bulk::compress(part, zstd::DEFAULT_COMPRESSION_LEVEL),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case(true, Some(1), Encoding::Zstd)]
    #[case(true, None, Encoding::Zstd)]
    #[case(false, Some(1), Encoding::Plain)]
    #[case(false, Some(50), Encoding::Gzip)]
    #[case::behind_a_bastion(false, None, Encoding::Gzip)]
    fn the_encoding_depends_on_the_host(#[case] has_zstd: bool, #[case] ms: Option<u64>, #[case] expected: Encoding) {
        assert_eq!(Encoding::select(has_zstd, ms.map(Duration::from_millis)), expected);
    }

    #[test]
    fn the_parts_are_decompressed_in_order() {
        let bytes: Vec<u8> = (0..MIN_PART_BYTES + 1000).map(|at| u8::try_from(at / 100 % 251).unwrap()).collect();
        assert!(zstd::decode_all(&*Encoding::Zstd.encode(&bytes).unwrap()).unwrap() == bytes);
        let mut decoded = Vec::new();
        flate2::read::MultiGzDecoder::new(&*Encoding::Gzip.encode(&bytes).unwrap()).read_to_end(&mut decoded).unwrap();
        assert!(decoded == bytes);
    }
}
