//! The character sets in which a dump can be written.

use encoding_rs::{BIG5, GBK, UTF_8, WINDOWS_1252};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Charset {
    Utf8,
    Binary,
    Latin1,
    Gbk,
    Gb2312,
    Big5,
    /// Any other character set. Only ASCII text can be read in it.
    Other,
}

impl Charset {
    pub fn from_name(name: &[u8]) -> Self {
        const NAMES: [(&str, Charset); 8] = [
            ("binary", Charset::Binary),
            ("utf8mb4", Charset::Utf8),
            ("utf8mb3", Charset::Utf8),
            ("utf8", Charset::Utf8),
            ("latin1", Charset::Latin1),
            ("gbk", Charset::Gbk),
            ("gb2312", Charset::Gb2312),
            ("big5", Charset::Big5),
        ];
        let known = NAMES.iter().find(|(known, _)| name.eq_ignore_ascii_case(known.as_bytes()));
        known.map_or(Self::Other, |(_, charset)| *charset)
    }

    /// The prefix that gives a literal this character set.
    pub fn introducer(self) -> &'static [u8] {
        match self {
            Self::Utf8 | Self::Other => b"_utf8mb4 ",
            Self::Binary => b"_binary ",
            Self::Latin1 => b"_latin1 ",
            Self::Gbk => b"_gbk ",
            Self::Gb2312 => b"_gb2312 ",
            Self::Big5 => b"_big5 ",
        }
    }

    /// In these character sets, the second byte of a character can look like a backslash or a backtick.
    pub fn is_double_byte(self) -> bool {
        matches!(self, Self::Gbk | Self::Gb2312 | Self::Big5)
    }

    /// Whether the server reads the two bytes as one character.
    pub fn is_double_byte_char(self, first: u8, second: u8) -> bool {
        matches!(
            (self, first, second),
            (Self::Gbk, 0x81..=0xfe, 0x40..=0x7e | 0x80..=0xfe)
                | (Self::Gb2312, 0xa1..=0xf7, 0xa1..=0xfe)
                | (Self::Big5, 0xa1..=0xf9, 0x40..=0x7e | 0xa1..=0xfe)
        )
    }

    /// Whether the server accepts the bytes as a string of this character set.
    pub fn is_well_formed(self, mut bytes: &[u8]) -> bool {
        match self {
            Self::Binary | Self::Latin1 => true,
            // Servers also accept surrogates, which some old clients have stored.
            Self::Utf8 => loop {
                let Err(error) = str::from_utf8(bytes) else { return true };
                let [0xed, 0xa0..=0xbf, 0x80..=0xbf, rest @ ..] = &bytes[error.valid_up_to()..] else { return false };
                bytes = rest;
            },
            _ => loop {
                bytes = match bytes {
                    [] => return true,
                    [0..=0x7f, rest @ ..] => rest,
                    [first, second, rest @ ..] if self.is_double_byte_char(*first, *second) => rest,
                    _ => return false,
                };
            },
        }
    }

    /// A statement's text, and whether it was decoded without loss.
    pub fn decode(self, bytes: &[u8]) -> (String, bool) {
        let encoding = match self {
            Self::Utf8 | Self::Binary | Self::Other => UTF_8,
            // MySQL's latin1 is this code page.
            Self::Latin1 => WINDOWS_1252,
            Self::Gbk | Self::Gb2312 => GBK,
            Self::Big5 => BIG5,
        };
        let (text, has_errors) = encoding.decode_without_bom_handling(bytes);
        (text.into_owned(), !has_errors && (self != Self::Other || bytes.is_ascii()))
    }
}
