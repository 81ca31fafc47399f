//! Decodes text files in UTF-8 or UTF-16 ("Unicode" on Windows), with or without a byte order mark. All of the
//! operator's files are decoded here. No I/O.

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::Encoding;

/// Why a file's bytes are not text.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The probable encoding, and the first line (from 1) that is not UTF-8.
    #[error("line {line} is not in UTF-8 but probably in {encoding}: save the file as UTF-8")]
    OtherEncoding { line: usize, encoding: &'static str },
    /// Converting the whole file would corrupt the lines that are already UTF-8.
    #[error("line {line} is probably in {encoding}, and other lines are in UTF-8: type that line again")]
    Mixed { line: usize, encoding: &'static str },
    #[error("line {line} ends in the middle of a character: the file is truncated, so copy or save it again")]
    Truncated { line: usize },
    #[error("it is a binary or compressed file, not text")]
    Binary,
    #[error("it holds UTF-16 that ends in the middle of a character, or is damaged")]
    DamagedUtf16,
    #[error("it declares the encoding {encoding}, which is not known: save it as UTF-8")]
    UnknownEncoding { encoding: String },
    #[error("it declares the encoding {encoding}, but line {line} is not valid in that encoding: save it as UTF-8")]
    WrongEncoding { line: usize, encoding: &'static str },
}

/// Decodes the text and strips its byte order mark. UTF-16 is recognised by that mark or by its zero bytes.
///
/// # Errors
/// If the bytes are in another encoding. They are not converted, because a wrong guess would change the text.
pub fn decode(bytes: &[u8]) -> Result<String, DecodeError> {
    if let [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] = bytes {
        return Err(DecodeError::OtherEncoding { line: 1, encoding: "UTF-32" });
    }
    if let Some(order) = detect_utf16(bytes) {
        return from_utf16(bytes, order);
    }
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    match std::str::from_utf8(bytes) {
        Ok(text) => Ok(text.to_owned()),
        // Report truncation only after valid non-ASCII text: otherwise, the last bytes may be in another encoding.
        Err(error) if error.error_len().is_none() && !bytes[..error.valid_up_to()].is_ascii() => {
            Err(DecodeError::Truncated { line: line_number(bytes, error.valid_up_to()) })
        }
        Err(_) if bytes.contains(&0) => Err(DecodeError::Binary),
        Err(error) => Err(other_encoding(bytes, line_number(bytes, error.valid_up_to()))),
    }
}

/// Encodes `text` with the encoding and byte order mark that [`decode`] detects in `original`.
pub fn encode_like(original: &[u8], text: &str) -> Vec<u8> {
    let marks: [&[u8]; 3] = [b"\xef\xbb\xbf", b"\xff\xfe", b"\xfe\xff"];
    let mut bytes = marks.into_iter().find(|mark| original.starts_with(mark)).unwrap_or_default().to_vec();
    match detect_utf16(original) {
        Some(ByteOrder::Little) => bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes)),
        Some(ByteOrder::Big) => bytes.extend(text.encode_utf16().flat_map(u16::to_be_bytes)),
        None => bytes.extend(text.bytes()),
    }
    bytes
}

fn other_encoding(bytes: &[u8], line: usize) -> DecodeError {
    /// Fewer bytes of another encoding may be valid UTF-8 by chance.
    const MIN_CONCLUSIVE_BYTES: usize = 12;
    let (valid, other): (Vec<_>, Vec<_>) =
        bytes.split_inclusive(|b| *b == b'\n').partition(|l| str::from_utf8(l).is_ok());
    if valid.iter().any(|line| line.iter().filter(|b| !b.is_ascii()).count() >= MIN_CONCLUSIVE_BYTES) {
        DecodeError::Mixed { line, encoding: guess_encoding(&other.concat()).name() }
    } else {
        DecodeError::OtherEncoding { line, encoding: guess_encoding(bytes).name() }
    }
}

/// The text of an XML document, which may declare its encoding.
///
/// # Errors
/// As [`decode`], or if the declared encoding is unknown or wrong.
pub fn decode_xml(bytes: &[u8]) -> Result<String, DecodeError> {
    let Some(label) = declared_encoding(bytes).filter(|_| detect_utf16(bytes).is_none()) else { return decode(bytes) };
    let Some(encoding) = Encoding::for_label(label) else {
        return Err(DecodeError::UnknownEncoding { encoding: String::from_utf8_lossy(label).into_owned() });
    };
    // The declaration was readable as ASCII, so a declared UTF-16 is wrong.
    if [encoding_rs::UTF_8, encoding_rs::UTF_16LE, encoding_rs::UTF_16BE].contains(&encoding) {
        return decode(bytes);
    }
    if let Some(text) = encoding.decode_without_bom_handling_and_without_replacement(bytes) {
        return Ok(text.into_owned());
    }
    let mut text = String::with_capacity(bytes.len() * 3);
    let mut decoder = encoding.new_decoder_without_bom_handling();
    let (_, read) = decoder.decode_to_string_without_replacement(bytes, &mut text, true);
    Err(DecodeError::WrongEncoding { line: line_number(bytes, read), encoding: encoding.name() })
}

fn declared_encoding(bytes: &[u8]) -> Option<&[u8]> {
    let start = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    let end = start.iter().take(200).position(|b| *b == b'>')?;
    let declaration = start[..end].strip_prefix(b"<?xml")?;
    let at = declaration.windows(8).position(|w| w == b"encoding")? + 8;
    let value = declaration[at..].trim_ascii_start().strip_prefix(b"=")?.trim_ascii_start();
    let (quote, value) = value.split_first()?;
    value.split(|b| b == quote).next()
}

fn line_number(bytes: &[u8], offset: usize) -> usize {
    bytes.iter().take(offset).filter(|b| **b == b'\n').count() + 1
}

/// Whether the text has only a few non-ASCII characters, all common in GBK. The detector often misreads such text as
/// Korean.
fn is_short_gbk(bytes: &[u8]) -> bool {
    let is_common = |run: &[u8]| run.chunks(2).all(|pair| matches!(pair, [0xa1..=0xa3 | 0xb0..=0xd7, 0xa1..=0xfe]));
    bytes.iter().filter(|b| !b.is_ascii()).count() <= 40 && bytes.split(u8::is_ascii).all(is_common)
}

fn guess_encoding(bytes: &[u8]) -> &'static Encoding {
    if is_short_gbk(bytes) {
        return encoding_rs::GBK;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(None, Utf8Detection::Deny)
}

#[derive(Clone, Copy)]
enum ByteOrder {
    Little,
    Big,
}

fn detect_utf16(bytes: &[u8]) -> Option<ByteOrder> {
    match bytes {
        [0xff, 0xfe, ..] => Some(ByteOrder::Little),
        [0xfe, 0xff, ..] => Some(ByteOrder::Big),
        // Without a byte order mark, UTF-16 is recognized only if the first character is ASCII, as in all expected
        // files.
        [1..=0x7f, 0, ..] => Some(ByteOrder::Little),
        [0, 1..=0x7f, ..] => Some(ByteOrder::Big),
        _ => None,
    }
}

fn from_utf16(bytes: &[u8], order: ByteOrder) -> Result<String, DecodeError> {
    let (pairs, rest) = bytes.as_chunks::<2>();
    if !rest.is_empty() {
        return Err(DecodeError::DamagedUtf16);
    }
    let units = pairs.iter().map(|pair| match order {
        ByteOrder::Little => u16::from_le_bytes(*pair),
        ByteOrder::Big => u16::from_be_bytes(*pair),
    });
    let text: String = char::decode_utf16(units).collect::<Result<_, _>>().map_err(|_| DecodeError::DamagedUtf16)?;
    Ok(text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn utf8_and_utf16_round_trip_with_and_without_a_bom() {
        let text = "name: 集群\nhosts: []\n";
        let little: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        let with = |mark: &[u8], rest: &[u8]| [mark, rest].concat();
        for bytes in [
            text.as_bytes().to_vec(),
            with(b"\xef\xbb\xbf", text.as_bytes()),
            little.clone(),
            big.clone(),
            with(b"\xff\xfe", &little),
            with(b"\xfe\xff", &big),
        ] {
            assert_eq!(decode(&bytes).as_deref(), Ok(text));
            assert_eq!(encode_like(&bytes, text), bytes);
        }
    }

    #[test]
    fn decoding_errors_report_the_encoding_and_line() {
        let other = |encoding: &'static Encoding, text: &str| decode(&encoding.encode(text).0);
        let text = "name: demo\n# 集群文件：三台主机，每台都运行数据库\n";
        assert_eq!(other(encoding_rs::GBK, text), Err(DecodeError::OtherEncoding { line: 2, encoding: "GBK" }));
        let pasted = [text.as_bytes(), &encoding_rs::GBK.encode(text).0].concat();
        assert_eq!(decode(&pasted), Err(DecodeError::Mixed { line: 4, encoding: "GBK" }));
        let text = "name: demo\n\n# 叢集檔案：三台主機，每台都執行資料庫\n";
        assert_eq!(other(encoding_rs::BIG5, text), Err(DecodeError::OtherEncoding { line: 3, encoding: "Big5" }));
        assert_eq!(decode(b"\xff\xfe\0\0a\0\0\0"), Err(DecodeError::OtherEncoding { line: 1, encoding: "UTF-32" }));
        assert_eq!(decode(b"\xff\xfea"), Err(DecodeError::DamagedUtf16));
        assert_eq!(decode(b"\x1f\x8b\x08\x00\x00\x00"), Err(DecodeError::Binary));
        assert_eq!(decode("a: 1\n# 集群".as_bytes().split_last().unwrap().1), Err(DecodeError::Truncated { line: 2 }));
        assert_eq!(decode(b""), Ok(String::new()));
    }

    #[test]
    fn short_gbk_text_is_not_detected_as_korean() {
        for word in ["密码", "测试", "副本数", "管理员：公司"] {
            let text = format!("a: 1 # {word}\n");
            let decoded = decode(&encoding_rs::GBK.encode(&text).0);
            assert_eq!(decoded, Err(DecodeError::OtherEncoding { line: 1, encoding: "GBK" }), "{word}");
        }
    }

    #[test]
    fn xml_is_decoded_with_its_declared_encoding() {
        let xml = |label: &str| format!("<?xml version='1.0' encoding='{label}'?>\n<a>水泵</a>\n");
        let text = xml("gb2312");
        assert_eq!(decode_xml(&encoding_rs::GBK.encode(&text).0).as_deref(), Ok(text.as_str()));
        let text = xml("UTF-16");
        let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(decode_xml(&bytes).as_deref(), Ok(text.as_str()));
        assert_eq!(decode_xml(xml("utf-8").as_bytes()).as_deref(), Ok(xml("utf-8").as_str()));
        let unknown = DecodeError::UnknownEncoding { encoding: "klingon".to_owned() };
        assert_eq!(decode_xml(xml("klingon").as_bytes()), Err(unknown));
        let wrong = b"<?xml version='1.0' encoding='GBK'?>\n<a>\xff\xff</a>";
        assert_eq!(decode_xml(wrong), Err(DecodeError::WrongEncoding { line: 2, encoding: "GBK" }));
        assert_eq!(decode_xml(b"<a/>").as_deref(), Ok("<a/>"));
    }
}
