//! Lookalike and invisible characters.

use unicode_normalization::UnicodeNormalization;
use unicode_security::skeleton;

/// Characters that are invisible and never intended in a cluster file: zero-width characters, direction marks, fillers
/// and pasted byte order marks. Unicode calls them "default ignorable"; their confusable skeleton (UTS #39) is empty.
pub(crate) fn is_invisible(c: char) -> bool {
    !c.is_ascii() && skeleton(c.encode_utf8(&mut [0; 4])).next().is_none()
}

/// Whether this is a variation selector, which chooses a form of the preceding character.
pub(crate) fn is_variation_selector(c: char) -> bool {
    matches!(c, '\u{180b}'..='\u{180d}' | '\u{180f}' | '\u{fe00}'..='\u{fe0f}' | '\u{e0100}'..='\u{e01ef}')
}

/// Whether the text was saved or read in an encoding that lacks some of its characters. Different names can then become
/// identical.
pub(crate) fn has_lost_characters(text: &str) -> bool {
    // The last two are the UTF-8 bytes of U+FFFD, decoded as GBK and as Latin-1.
    ["??", "\u{fffd}", "锟斤拷", "ï¿½"].iter().any(|rest| text.contains(rest)) || text.starts_with('?')
}

/// Non-ASCII whitespace, which parsers do not treat as a space.
pub(crate) fn is_non_ascii_space(c: char) -> bool {
    c != ' ' && c.is_whitespace() && !c.is_ascii()
}

/// The ASCII equivalent of a full-width character, a curly quote or a dash.
pub fn ascii_equivalent(c: char) -> Option<char> {
    match c {
        _ if c.is_ascii() => Some(c),
        '“' | '”' | '„' | '‟' => Some('"'),
        '‘' | '’' | '‚' | '‛' => Some('\''),
        '–' | '—' | '−' | '‐' | '‑' => Some('-'),
        '、' => Some(','),
        '。' => Some('.'),
        '【' => Some('['),
        '】' => Some(']'),
        _ if is_non_ascii_space(c) => Some(' '),
        // The full-width forms of ASCII.
        '\u{ff01}'..='\u{ff5e}' => std::iter::once(c).nfkc().next(),
        _ => None,
    }
}

/// The ASCII letter that a Greek or Cyrillic one looks like.
pub(crate) fn ascii_lookalike(c: char) -> Option<char> {
    let mut confusable = skeleton(c.encode_utf8(&mut [0; 4])).collect::<Vec<_>>();
    let letter = confusable.pop().filter(|it| confusable.is_empty() && it.is_ascii_alphabetic());
    letter.filter(|_| matches!(c, '\u{370}'..='\u{52f}'))
}

/// The message keyword for a character that is easily mistaken for another one.
pub(crate) fn message_keyword(c: char) -> Option<&'static str> {
    Some(match c {
        _ if c.is_ascii() => return None,
        '：' => "wide-colon",
        '，' | '、' => "wide-comma",
        '－' => "wide-hyphen",
        '–' | '—' | '−' | '‐' | '‑' => "dash",
        '＂' | '＇' => "wide-quote",
        '“' | '”' | '„' | '‟' | '‘' | '’' | '‚' | '‛' => "curly-quote",
        '…' => "ellipsis",
        '\u{3000}' => "wide-space",
        '\u{a0}' | '\u{202f}' => "no-break-space",
        '\u{200e}' | '\u{200f}' | '\u{61c}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => "direction",
        _ if is_invisible(c) => "invisible",
        _ if is_non_ascii_space(c) => "odd-space",
        '０'..='９' | 'Ａ'..='Ｚ' | 'ａ'..='ｚ' => "wide-letter",
        _ if ascii_equivalent(c).is_some() => "wide-sign",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_width_characters_and_curly_quotes_map_to_ascii() {
        let plain: String = "：，－＂ａＺ９～／。“”‘–　".chars().filter_map(ascii_equivalent).collect();
        assert_eq!(plain, ":,-\"aZ9~/.\"\"'- ");
        assert_eq!("机柜é".chars().filter_map(ascii_equivalent).count(), 0);
    }

    #[test]
    fn every_normalized_character_has_a_message_keyword() {
        for c in '\u{80}'..'\u{ffff}' {
            assert_eq!(
                ascii_equivalent(c).is_some() || is_invisible(c) || c == '…',
                message_keyword(c).is_some(),
                "{c:?}"
            );
        }
    }
}
