//! Decodes UTF-16, which PowerShell writes for `mysqldump > FILE`, as a stream.

use std::io::{self, BufRead, BufReader, Read};
use std::{error, fmt};

use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_16BE, UTF_16LE};

const BUFFER_BYTES: usize = 64 << 10;
const SAMPLE_CHARACTERS: usize = 12;

/// Recognizes UTF-16 by its byte order mark, or by the zero bytes of its first characters.
pub(super) fn detect(head: &[u8]) -> Option<&'static Encoding> {
    match head {
        // UTF-32.
        [0xff, 0xfe, 0, 0, ..] => None,
        [0xff, 0xfe, ..] | [1..=0x7f, 0, 1..=0x7f, 0, ..] => Some(UTF_16LE),
        [0xfe, 0xff, ..] | [0, 1..=0x7f, 0, 1..=0x7f, ..] => Some(UTF_16BE),
        _ => None,
    }
}

#[derive(Debug)]
pub(super) struct MalformedUtf16;

impl fmt::Display for MalformedUtf16 {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("malformed UTF-16")
    }
}

impl error::Error for MalformedUtf16 {}

/// Yields the text in UTF-8.
pub(super) struct Utf16Reader<R> {
    source: BufReader<R>,
    decoder: Decoder,
    text: String,
    /// The number of bytes of `text` that have been read.
    consumed: usize,
    has_ended: bool,
    /// Reported after the text before it, so that the error has the right line.
    is_malformed: bool,
    /// The first characters outside ASCII.
    pub sample: Option<String>,
}

impl<R: Read> Utf16Reader<R> {
    pub fn new(source: R, encoding: &'static Encoding) -> Self {
        Self {
            source: BufReader::with_capacity(BUFFER_BYTES, source),
            decoder: encoding.new_decoder_with_bom_removal(),
            text: String::with_capacity(BUFFER_BYTES),
            consumed: 0,
            has_ended: false,
            is_malformed: false,
            sample: None,
        }
    }

    fn decode(&mut self) -> io::Result<()> {
        if self.is_malformed {
            return Err(io::Error::other(MalformedUtf16));
        }
        let bytes = self.source.fill_buf()?;
        let is_last = bytes.is_empty();
        self.text.clear();
        let (result, length) = self.decoder.decode_to_string_without_replacement(bytes, &mut self.text, is_last);
        self.source.consume(length);
        self.consumed = 0;
        self.is_malformed = matches!(result, DecoderResult::Malformed(..));
        self.has_ended = is_last && !self.is_malformed;
        if self.sample.is_none() && !self.text.is_ascii() {
            let run = self.text.chars().skip_while(char::is_ascii).take_while(|c| !c.is_ascii());
            self.sample = Some(super::printable(run.take(SAMPLE_CHARACTERS)));
        }
        Ok(())
    }
}

impl<R: Read> Read for Utf16Reader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.consumed == self.text.len() && !self.has_ended {
            self.decode()?;
        }
        let length = (&self.text.as_bytes()[self.consumed..]).read(buffer)?;
        self.consumed += length;
        Ok(length)
    }
}
