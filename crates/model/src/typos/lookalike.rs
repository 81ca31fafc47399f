//! Detection of names that look alike.

use std::collections::BTreeMap;

use unicode_normalization::UnicodeNormalization;
use unicode_security::skeleton;

use super::character::{ascii_equivalent, is_invisible};
use crate::suggest::distance;

/// Maps each name to its canonical spelling: the most frequent one, or the first in a tie.
pub(crate) fn canonical_spellings<'a>(names: impl IntoIterator<Item = &'a str>) -> BTreeMap<&'a str, &'a str> {
    let mut groups = Groups::default();
    for name in names {
        groups.add(name);
    }
    let mut spellings = BTreeMap::new();
    for group in groups.groups {
        let max_count = group.iter().map(|(_, count)| *count).max();
        let canonical = group.iter().find(|(_, count)| Some(*count) == max_count).map_or("", |(name, _)| *name);
        spellings.extend(group.into_iter().map(|(name, _)| (name, canonical)));
    }
    spellings
}

/// Groups of lookalike names, each name with its number of occurrences.
#[derive(Default)]
struct Groups<'a> {
    groups: Vec<Vec<(&'a str, usize)>>,
    /// Each name's group, and its index in that group.
    positions: BTreeMap<&'a str, (usize, usize)>,
    folded: BTreeMap<String, usize>,
    /// The folded names and their groups, by Unicode skeleton.
    by_skeleton: BTreeMap<String, Vec<(String, usize)>>,
}

impl<'a> Groups<'a> {
    fn add(&mut self, name: &'a str) {
        if let Some((group, index)) = self.positions.get(name) {
            self.groups[*group][*index].1 += 1;
            return;
        }
        let folded = folded(name);
        let group = self.folded.get(&folded).copied().unwrap_or_else(|| {
            let name_skeletons = skeletons(&folded);
            let lookalike = name_skeletons.iter().filter_map(|skeleton| self.by_skeleton.get(skeleton)).flatten();
            let lookalike =
                lookalike.filter(|(other, _)| differ_in_non_ascii(other, &folded)).map(|(_, group)| *group).next();
            let group = lookalike.unwrap_or(self.groups.len());
            for skeleton in name_skeletons {
                self.by_skeleton.entry(skeleton).or_default().push((folded.clone(), group));
            }
            self.folded.insert(folded, group);
            group
        });
        if group == self.groups.len() {
            self.groups.push(Vec::new());
        }
        self.positions.insert(name, (group, self.groups[group].len()));
        self.groups[group].push((name, 1));
    }
}

/// Normalises a name. It ignores letter case, character width, accent composition, punctuation at either end, invisible
/// characters, leading zeros, a space or hyphen between a word and its number, Chinese numerals, traditional
/// characters, and a trailing comment or entry that became part of the value.
fn folded(name: &str) -> String {
    let name = convert_chinese_numerals(strip_trailing_text(name));
    let visible = name.chars().filter(|c| !is_invisible(*c)).map(|c| ascii_equivalent(c).unwrap_or(c)).map(simplified);
    let text = visible.nfkc().collect::<String>().to_lowercase().nfkc().collect::<String>();
    let mut folded = String::with_capacity(text.len());
    let mut after_separator = false;
    let mut chars =
        text.trim_matches(|c: char| c.is_whitespace() || ".,;:!?\"'「」『』《》".contains(c)).chars().peekable();
    while let Some(c) = chars.next() {
        let starts_number =
            !folded.chars().next_back().is_some_and(|before| before.is_numeric() || before == '.') || after_separator;
        if c == '0' && starts_number && chars.peek().is_some_and(char::is_ascii_digit) {
            continue;
        }
        if c.is_whitespace() || matches!(c, '-' | '_') {
            after_separator = true;
            continue;
        }
        // `1-1` differs from `11`, and `a-b` from `ab`. Chinese words need no separator.
        let needs_separator =
            |before: char| (before.is_numeric() && c.is_numeric()) || (before.is_lowercase() && c.is_lowercase());
        if std::mem::take(&mut after_separator) && folded.chars().next_back().is_some_and(needs_separator) {
            folded.push(' ');
        }
        folded.push(c);
    }
    folded
}

/// The simplified Chinese form of the characters that are common in data centre location names.
fn simplified(c: char) -> char {
    const TRADITIONAL: &str = "機櫃樓層區號電間東網絡換組單數據災備華園廠棟倉側後邊線館";
    const SIMPLIFIED: &str = "机柜楼层区号电间东网络换组单数据灾备华园厂栋仓侧后边线馆";
    TRADITIONAL.chars().zip(SIMPLIFIED.chars()).find(|(traditional, _)| *traditional == c).map_or(c, |(_, s)| s)
}

/// Strips a comment after a full-width `＃`, or additional entries after a semicolon. `机柜 ＃1` is a name.
fn strip_trailing_text(name: &str) -> &str {
    let entries = name.split_once([';', '；']).filter(|(_, rest)| rest.contains([':', '：']));
    let is_comment = |(before, rest): &(&str, &str)| {
        before.ends_with(char::is_whitespace) && !rest.starts_with(|c: char| c.is_ascii_alphanumeric())
    };
    entries.or_else(|| name.split_once('＃').filter(is_comment)).map_or(name, |(name, _)| name)
}

/// Converts Chinese numerals below 100 to digits.
fn convert_chinese_numerals(name: &str) -> String {
    const DIGITS: &str = "〇一二三四五六七八九";
    let digit = |c: char| DIGITS.chars().zip('0'..='9').find(|(chinese, _)| *chinese == c).map(|(_, digit)| digit);
    let mut text = String::with_capacity(name.len());
    let (mut chars, mut after_digit) = (name.nfkc().peekable(), false);
    while let Some(c) = chars.next() {
        if c == '十' {
            text.extend((!after_digit).then_some('1'));
            text.extend(chars.peek().and_then(|next| digit(*next)).is_none().then_some('0'));
        } else {
            text.push(digit(c).unwrap_or(c));
        }
        after_digit = digit(c).is_some();
    }
    text
}

/// The Unicode skeletons (confusable forms) of the name in lower and upper case.
fn skeletons(folded: &str) -> [String; 2] {
    [skeleton(folded).collect(), skeleton(&folded.to_uppercase()).collect()]
}

/// Whether names with the same skeleton differ in non-ASCII characters. `l` and `1` also share a skeleton, but in rack
/// names that difference is intended.
fn differ_in_non_ascii(a: &str, b: &str) -> bool {
    let common_len = a.chars().zip(b.chars()).take_while(|(a, b)| a == b).map(|(c, _)| c.len_utf8()).sum::<usize>();
    let (a, b) = (&a[common_len..], &b[common_len..]);
    let common_len =
        a.chars().rev().zip(b.chars().rev()).take_while(|(a, b)| a == b).map(|(c, _)| c.len_utf8()).sum::<usize>();
    !a[..a.len() - common_len].is_ascii() || !b[..b.len() - common_len].is_ascii()
}

/// Whether one name is probably a typo of the other, such as `racks` for `rack`. Differences in numbers or in
/// single-letter words are significant.
pub(crate) fn is_typo(a: &str, b: &str) -> bool {
    let (a, b) = (folded(a), folded(b));
    let digits = |text: &str| text.chars().filter(|c| c.is_numeric()).collect::<String>();
    let words = |text: &str| {
        text.split(|c: char| !c.is_alphabetic()).filter(|w| !w.is_empty()).map(str::to_owned).collect::<Vec<_>>()
    };
    let is_similar = |a: &String, b: &String| {
        let letters = a.chars().count().min(b.chars().count());
        a == b || (letters >= 3 && distance(a, b).is_some_and(|d| d <= (letters / 3).min(2)))
    };
    let (words_a, words_b) = (words(&a), words(&b));
    digits(&a) == digits(&b)
        && words_a.len() == words_b.len()
        && words_a.iter().zip(&words_b).all(|(a, b)| is_similar(a, b))
}

#[cfg(test)]
mod tests {
    use super::{canonical_spellings, is_typo};

    fn are_lookalikes(a: &str, b: &str) -> bool {
        let spellings = canonical_spellings([a, b]);
        spellings[a] == spellings[b]
    }

    #[test]
    fn lookalike_names_are_grouped() {
        for (a, b) in [
            ("rack a", "rack\u{a0}a"),
            ("rack a", "Rack  A"),
            ("rack a", "rack-a"),
            ("rack 1", "rack1"),
            ("rack1", "ｒａｃｋ１"),
            ("rack1", "rack01"),
            ("1-1", "01-01"),
            ("rack1", "rack\u{200b}1"),
            ("rack1", "rack1\u{fe00}"),
            ("rack1", "ra\u{34f}ck1"),
            ("rack1", "rack1\u{3164}"),
            ("é", "e\u{301}"),
            ("“a”", "\"a\""),
            ("机柜一", "机柜\u{feff}一"),
            ("机柜一", "机柜一。"),
            ("机柜一", "机柜 一"),
            ("机柜一", "机柜⼀"),
            ("机柜一", "机柜1"),
            ("东区机柜1", "東區機櫃一"),
            ("十号柜", "10号柜"),
            ("机柜十二", "机柜12"),
            ("机柜二十", "机柜20"),
            ("机柜二十一", "机柜21"),
            ("a", "「a」"),
            ("a", "a ＃ 一楼"),
            ("a；room：x", "a；room：y"),
            ("机柜A", "机柜А"),
            ("rack1", "rасk1"),
            ("rack-H", "rack-Н"),
            ("rack o", "rack ο"),
        ] {
            assert!(are_lookalikes(a, b), "{a} {b}");
        }
        for (a, b) in [
            ("rack1", "rack2"),
            ("机柜一", "机柜二"),
            ("机柜十一", "机柜一"),
            ("机柜 ＃1", "机柜 ＃2"),
            ("1＃机柜", "1＃机房"),
            ("a-b", "ab"),
            ("1-1", "11"),
            ("e", "é"),
            ("rack1", "rackl"),
            ("机柜1", "机柜l"),
            ("rack 0", "rack o"),
        ] {
            assert!(!are_lookalikes(a, b), "{a} {b}");
        }
    }

    #[test]
    fn the_most_frequent_spelling_is_canonical() {
        let spellings = canonical_spellings(["Rack1", "rack1", "rack2", "rack1"]);
        assert_eq!((spellings["Rack1"], spellings["rack1"], spellings["rack2"]), ("rack1", "rack1", "rack2"));
    }

    #[test]
    fn typos_match_but_different_numbers_do_not() {
        for (a, b) in [("rack", "racks"), ("rack", "rcak"), ("cabinet", "cabnet"), ("rack", "Racks")] {
            assert!(is_typo(a, b), "{a} {b}");
        }
        for (a, b) in [("rack", "room"), ("row", "room"), ("feed-a", "feed-b"), ("psu1", "psu2"), ("机柜", "机房")]
        {
            assert!(!is_typo(a, b), "{a} {b}");
        }
    }
}
