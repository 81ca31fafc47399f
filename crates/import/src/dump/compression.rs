//! Recognizes compression, and files that are not SQL dumps, by their first bytes.

use std::io::{self, Cursor, Read};

use wire::Note;

use super::utf16::{self, MalformedUtf16};

/// Long enough to include the signature of a tar archive.
const HEAD_BYTES: u64 = 512;
/// Accepts the output of `zstd --long=31`.
const ZSTD_WINDOW_LOG: u32 = 31;

/// The text of a dump that is plain, or compressed with gzip, zstd, xz or bzip2.
pub fn decompress<'r>(file: impl Read + 'r) -> Result<Box<dyn Read + 'r>, Note> {
    let (head, file) = peek(file)?;
    let text: Box<dyn Read + 'r> = match head.as_slice() {
        [0x1f, 0x8b, ..] => Box::new(flate2::read::MultiGzDecoder::new(file)),
        // pzstd starts with a skippable frame.
        [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => {
            let mut decoder = zstd::Decoder::new(file).map_err(|error| read_error(&error))?;
            decoder.window_log_max(ZSTD_WINDOW_LOG).map_err(|error| read_error(&error))?;
            Box::new(decoder)
        }
        [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Box::new(lzma_rust2::XzReader::new(io::BufReader::new(file), true)),
        [b'B', b'Z', b'h', b'1'..=b'9', ..] => Box::new(bzip2::read::MultiBzDecoder::new(file)),
        _ => Box::new(file),
    };
    let (head, text) = peek(text)?;
    require_text(&head)?;
    Ok(Box::new(text))
}

pub(super) fn read_error(error: &io::Error) -> Note {
    match error.kind() {
        io::ErrorKind::UnexpectedEof => Note::new("import-dump-cut-stream"),
        _ if error.get_ref().is_some_and(|cause| cause.is::<MalformedUtf16>()) => {
            Note::new("import-dump-utf16-damaged")
        }
        _ if error.raw_os_error().is_some() => Note::new("import-dump-unreadable").with("error", error),
        _ => Note::new("import-dump-damaged").with("error", error),
    }
}

/// The first bytes, and a reader that still starts with them.
pub(super) fn peek<R: Read>(mut source: R) -> Result<(Vec<u8>, impl Read + use<R>), Note> {
    let mut head = Vec::new();
    source.by_ref().take(HEAD_BYTES).read_to_end(&mut head).map_err(|error| read_error(&error))?;
    Ok((head.clone(), Cursor::new(head).chain(source)))
}

fn require_text(head: &[u8]) -> Result<(), Note> {
    let archive = |format: &str| Err(Note::new("import-dump-archive").with("format", format));
    match head {
        _ if utf16::detect(head).is_some() => Ok(()),
        [b'P', b'K', 3, 4, ..] => archive("zip"),
        [b'7', b'z', 0xbc, 0xaf, ..] => archive("7z"),
        [b'R', b'a', b'r', b'!', ..] => archive("rar"),
        [0x04, 0x22, 0x4d, 0x18, ..] => archive("lz4"),
        // Compressed twice.
        [0x1f, 0x8b, ..] => archive("gzip"),
        _ if head.get(257..262) == Some(b"ustar".as_slice()) => archive("tar"),
        // A short dump may have a binary string here, but not before its first quote.
        _ if head.iter().take_while(|byte| **byte != b'\'').any(|byte| matches!(byte, 0..=8 | 14..=25)) => {
            Err(Note::new("import-dump-binary"))
        }
        _ => Ok(()),
    }
}
