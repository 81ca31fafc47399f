//! Compression, truncation and chunked input.

use std::io::{self, Read, Write};

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::dump::read_with_window;

const TRUNCATION_CODES: [&str; 4] = ["cut-stream", "cut-statement", "no-trailer", "no-end"];

type Compress = fn(&[u8]) -> io::Result<Vec<u8>>;

/// Each half of the text is a stream of its own, as parallel compressors write them.
pub(super) fn compressed(text: &[u8]) -> [Vec<u8>; 4] {
    let formats: [Compress; 4] = [
        |text| {
            let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
            encoder.write_all(text).and_then(|()| encoder.finish())
        },
        |text| zstd::encode_all(text, 1),
        |text| {
            let mut encoder = lzma_rust2::XzWriter::new(Vec::new(), lzma_rust2::XzOptions::with_preset(0))?;
            encoder.write_all(text).and_then(|()| encoder.finish())
        },
        |text| {
            let mut encoder = bzip2::write::BzEncoder::new(Vec::new(), bzip2::Compression::fast());
            encoder.write_all(text).and_then(|()| encoder.finish())
        },
    ];
    let (first, second) = text.split_at(text.len() / 2);
    formats.map(|compress| [compress(first).unwrap(), compress(second).unwrap()].concat())
}

#[test]
fn compression_is_detected_and_truncated_streams_are_refused() {
    for file in compressed(MYSQLDUMP.as_bytes()) {
        assert_eq!(read_ok(&file), read_ok(MYSQLDUMP));
        assert_eq!(refusal(&file[..file.len() - 1]).0, "cut-stream");
        for length in (8..file.len()).step_by(37) {
            let (problem, _) = refusal(&file[..length]);
            // A part of the second stream's signature is indistinguishable from trailing garbage.
            assert!(
                TRUNCATION_CODES.contains(&problem.as_str()) || problem == "damaged",
                "{problem} at {length} of {:x?}",
                &file[..4]
            );
        }
    }
}

#[test]
fn archives_and_binary_damaged_or_empty_files_are_refused() {
    let tar = [b"dump.sql".as_slice(), &[0; 249], b"ustar"].concat();
    let [compressed_tar, ..] = compressed(&tar);
    for (file, problem) in [
        (b"\xff\xfe\0\0-\0\0\0".to_vec(), "binary"),
        (b"PK\x03\x04".to_vec(), "archive"),
        (tar, "archive"),
        (compressed_tar, "archive"),
        (b"XBSTCK01\0P".to_vec(), "binary"),
        (b"\x1f\x8b not a gzip header".to_vec(), "damaged"),
        (Vec::new(), "empty"),
    ] {
        assert_eq!(refusal(file), (problem.to_owned(), None));
    }
}

#[test]
fn every_truncation_of_a_complete_dump_is_reported() {
    let after = |file: &str, text: &str| file.rfind(text).unwrap() + text.len();
    let without_comments: String = MYSQLDUMP.split_inclusive('\n').filter(|line| !line.starts_with("--")).collect();
    let restoration = "=@OLD_CHARACTER_SET_CLIENT */;";
    for (file, start, end) in [
        (MYSQLDUMP, "-- MySQL dump ", "-- Dump completed"),
        (without_comments.as_str(), "=@@CHARACTER_SET_CLIENT */;", restoration),
        (PHPMYADMIN, "START TRANSACTION;", restoration),
    ] {
        assert!(!warnings(&read_ok(file).0).contains(&"completeness-unknown".to_owned()));
        for length in 0..after(file, end) {
            let (problem, _) = refusal(&file.as_bytes()[..length]);
            assert!(
                length < after(file, start) || TRUNCATION_CODES.contains(&problem.as_str()),
                "{problem} at {length}"
            );
        }
    }
}

#[test]
fn a_truncated_dump_followed_by_a_complete_dump_is_refused() {
    let cut = &MYSQLDUMP[..MYSQLDUMP.find("DROP TABLE").unwrap()];
    assert_eq!(refusal(format!("{cut}{MYSQLDUMP}")).0, "no-trailer");
}

/// Returns its bytes in chunks of the given sizes.
pub(super) struct Chunked<'a, I>(pub &'a [u8], pub I);

impl<I: Iterator<Item = usize>> Read for Chunked<'_, I> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.1.next().unwrap().min(buffer.len());
        self.0.read(&mut buffer[..length])
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn the_result_does_not_depend_on_chunk_or_buffer_size(
        is_mysqldump: bool,
        edits in prop::collection::vec((any::<prop::sample::Index>(), prop::sample::select(b"'\"`\\;/*-(), \n\xd5".to_vec())), 0..3),
        window in 1..600_usize,
        sizes in prop::collection::vec(1..90_usize, 1..8),
    ) {
        let mut file = if is_mysqldump { MYSQLDUMP } else { PHPMYADMIN }.as_bytes().to_vec();
        for (index, byte) in edits {
            *index.get_mut(&mut file) = byte;
        }
        let (mut whole, mut divided) = (Vec::new(), Vec::new());
        let expected = read(&mut file.as_slice(), &shop_selection(), &mut |batch| whole.push(batch));
        let mut chunked = Chunked(&file, sizes.into_iter().cycle());
        prop_assert_eq!(read_with_window(&mut chunked, &shop_selection(), &mut |batch| divided.push(batch), window), expected);
        prop_assert_eq!(divided, whole);
    }
}
