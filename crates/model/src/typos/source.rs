//! The normalised text of a file, with a mapping back to positions in the original.
//!
//! Only unambiguous cases are changed: invisible characters, non-ASCII spaces, and full-width forms of YAML punctuation
//! or ASCII words. Quoted text, block scalars and words within Chinese text are unchanged.

use std::borrow::Cow;

use super::character::{ascii_equivalent, is_invisible, is_non_ascii_space, is_variation_selector};
use crate::problem::Span;

/// A text that is normalised for parsing.
pub(crate) struct Source<'a> {
    pub text: Cow<'a, str>,
    original: &'a str,
    /// Pairs of offsets in `text` and `original`. From each pair to the next, both texts advance equally.
    offset_pairs: Vec<(usize, usize)>,
}

impl<'a> Source<'a> {
    pub(crate) fn new(original: &'a str) -> Self {
        let text = without_code_fences(original);
        if text.is_ascii() && !text.contains('\u{1a}') {
            return Self { text, original, offset_pairs: Vec::new() };
        }
        let mut normalizer = Normalizer::default();
        // Old Windows editors end a file with Ctrl-Z.
        let end = text.trim_end_matches(|c: char| c == '\u{1a}' || c.is_ascii_whitespace()).len();
        // Lines that are indented deeper than this belong to a block scalar.
        let mut block = None;
        for line in text[..end].split_inclusive('\n') {
            let indent = line.len() - line.trim_start_matches(' ').len();
            block = block.filter(|key| indent > *key || line.trim().is_empty());
            if block.is_some() {
                line.chars().for_each(|c| normalizer.put(c, Some(c)));
                continue;
            }
            let line_start = normalizer.text.len();
            normalizer.line(line);
            block = block_scalar_key_indent(&normalizer.text[line_start..]);
        }
        for c in text[end..].chars() {
            normalizer.put(c, (c != '\u{1a}').then_some(c));
        }
        Self { text: Cow::Owned(normalizer.text), original, offset_pairs: normalizer.offset_pairs }
    }

    /// Maps an offset in `text` to the original.
    pub(crate) fn original_offset(&self, at: usize) -> usize {
        let step = self.offset_pairs.partition_point(|(normalized, _)| *normalized <= at).checked_sub(1);
        let (normalized, original) = step.map_or((0, 0), |step| self.offset_pairs[step]);
        (original + (at - normalized)).min(self.original.len())
    }

    /// Maps a span in `text` to the original.
    pub(crate) fn span(&self, span: Span) -> Span {
        if self.offset_pairs.is_empty() {
            return span;
        }
        let offset = self.original_offset(span.offset);
        let end = self.original_offset(span.offset + span.len).max(offset);
        let column = self.original[..offset].rsplit('\n').next().unwrap_or_default().chars().count() + 1;
        // Past the last line, there is no text in which to count columns.
        let inside = span.offset < self.text.len();
        let column = if inside { u32::try_from(column).unwrap_or(u32::MAX) } else { span.column };
        Span { offset, len: end - offset, line: span.line, column }
    }
}

/// The indentation of the key, if the line opens a block scalar such as `: |`.
fn block_scalar_key_indent(line: &str) -> Option<usize> {
    let (key, style) = line.split(" #").next()?.trim_end().rsplit_once(": ")?;
    let style = style.trim_start().strip_prefix(['|', '>'])?;
    let opens = !key.trim_start().starts_with('#') && style.chars().all(|c| c.is_ascii_digit() || "+-".contains(c));
    opens.then(|| key.len() - key.trim_start_matches([' ', '-']).len())
}

/// Turns pasted Markdown code fences into comments of the same length.
fn without_code_fences(text: &str) -> Cow<'_, str> {
    let is_fence = |line: &str| line.starts_with("```");
    if !text.lines().any(is_fence) {
        return without_empty_documents(text);
    }
    let line = |line: &str| if is_fence(line) { line.replacen('`', "#", 1) } else { line.to_owned() };
    let text: String = text.split_inclusive('\n').map(line).collect();
    Cow::Owned(without_empty_documents(&text).into_owned())
}

/// Turns `---` lines into comments of the same length if the file has only one non-empty document.
fn without_empty_documents(text: &str) -> Cow<'_, str> {
    let is_marker = |line: &str| line.trim_end() == "---";
    if !text.lines().any(is_marker) {
        return Cow::Borrowed(text);
    }
    let is_blank = |line: &str| line.trim().is_empty() || line.starts_with('#') || line.trim_end() == "...";
    let lines: Vec<&str> = text.lines().collect();
    let non_empty_count =
        lines.split(|line| is_marker(line)).filter(|document| !document.iter().copied().all(is_blank)).count();
    if non_empty_count != 1 {
        return Cow::Borrowed(text);
    }
    let lines = text.split_inclusive('\n');
    Cow::Owned(
        lines.map(|line| if is_marker(line) { line.replacen("---", "#--", 1) } else { line.to_owned() }).collect(),
    )
}

#[derive(Default)]
struct Normalizer {
    text: String,
    /// The number of bytes consumed from the original.
    read: usize,
    offset_pairs: Vec<(usize, usize)>,
    /// The opening quote of the current string, which may span lines.
    quote: Option<char>,
    /// The open brackets and braces, and whether each was full-width.
    open_brackets: Vec<bool>,
    /// The offset at which the current entry's key would begin.
    key: Option<usize>,
    /// Whether a value may begin here.
    at_value_start: bool,
}

impl Normalizer {
    /// Consumes the character `c` and writes its replacement, if any.
    fn put(&mut self, c: char, replacement: Option<char>) {
        self.text.extend(replacement);
        self.read += c.len_utf8();
        if replacement.map_or(0, char::len_utf8) != c.len_utf8() {
            self.offset_pairs.push((self.text.len(), self.read));
        }
    }

    fn line(&mut self, line: &str) {
        let indent = line.len() - line.trim_start().len();
        let mut chars = line.char_indices();
        if self.quote.is_none() {
            self.begin_entry();
        }
        let mut before = ' ';
        // The end of the current word, and whether all its characters have an ASCII form.
        let mut word = (0, false);
        while let Some((at, c)) = chars.next() {
            let rest = &line[at + c.len_utf8()..];
            let next = rest.chars().find(|c| !is_invisible(*c)).unwrap_or('\n');
            if is_invisible(c) && !is_meaningful_joiner(c, before, next) {
                self.put(c, None);
                continue;
            }
            if let Some(quote) = self.quote {
                self.put(c, Some(c));
                if c == quote && !(quote == '"' && before == '\\') {
                    self.quote = None;
                }
                // A backslash that is itself escaped escapes nothing.
                before = if c == '\\' && before == '\\' { ' ' } else { c };
                continue;
            }
            // A full-width `＃` starts a comment only as the first character after the indentation.
            if before.is_whitespace() && (c == '#' || (c == '＃' && at == indent)) {
                self.put(c, Some('#'));
                rest.chars().for_each(|c| self.put(c, Some(c)));
                return;
            }
            if self.at_value_start
                && ascii_equivalent(c).is_some_and(|p| matches!(p, '"' | '\''))
                && !c.is_ascii()
                && let Some(inner) = quoted(rest)
            {
                self.put(c, Some('\''));
                for _ in 0..=inner.chars().count() {
                    let Some((_, c)) = chars.next() else { break };
                    let closing = ascii_equivalent(c).is_some_and(|p| matches!(p, '"' | '\''));
                    self.put(c, if closing { Some('\'') } else { (!is_invisible(c)).then_some(c) });
                }
                (self.at_value_start, before) = (false, '\'');
                continue;
            }
            if at >= word.0 {
                let length = line[at..].find(is_word_separator).unwrap_or(line.len() - at);
                word = (
                    at + length,
                    line[at..at + length].chars().all(|c| ascii_equivalent(c).is_some() || is_invisible(c)),
                );
            }
            let normalized =
                if at < indent { self.indent_replacement(c) } else { self.replacement(c, (before, next), word.1) };
            let normalized = normalized.unwrap_or(c);
            let needs_space = matches!(normalized, ':' | ',') && normalized != c && !next.is_whitespace();
            self.put(c, Some(normalized));
            if needs_space {
                self.text.push(' ');
                self.offset_pairs.push((self.text.len(), self.read));
            }
            self.advance(normalized, normalized != c, if needs_space { ' ' } else { next });
            before = normalized;
        }
    }

    fn begin_entry(&mut self) {
        (self.key, self.at_value_start) = (Some(self.text.len()), true);
    }

    /// Replaces a non-ASCII space in the indentation. A full-width space has an ambiguous width, so it is kept and
    /// reported later.
    fn indent_replacement(&self, c: char) -> Option<char> {
        (is_non_ascii_space(c) && c != '\u{3000}').then_some(' ')
    }

    /// The replacement for a character outside quotes, if it is unambiguous.
    fn replacement(&self, c: char, (before, next): (char, char), in_latin_word: bool) -> Option<char> {
        if c.is_ascii() {
            return None;
        }
        let ascii = ascii_equivalent(c)?;
        let latin = |c: char| ascii_equivalent(c).is_some();
        let word = |c: char| in_latin_word && ascii_equivalent(c).is_some_and(|c| c.is_ascii_alphanumeric());
        let is_unambiguous = match ascii {
            ' ' => latin(before) || latin(next),
            ':' => self.after_key(),
            ',' => !self.open_brackets.is_empty() && latin(before),
            '-' => (self.at_value_start && self.key.is_some() && next.is_whitespace()) || (word(before) && word(next)),
            '[' | '{' => self.at_value_start,
            ']' | '}' => self.open_brackets.last().is_some_and(|wide| *wide || latin(before)),
            '~' => self.at_value_start && ascii_equivalent(next) == Some('/'),
            '/' => in_latin_word && latin(before) && latin(next),
            '.' | '_' => word(before) && word(next),
            c if c.is_ascii_alphanumeric() => in_latin_word && latin(before) && latin(next),
            _ => false,
        };
        is_unambiguous.then_some(ascii)
    }

    /// Whether the current entry so far is an ASCII word, as every key is.
    fn after_key(&self) -> bool {
        let key = self.key.and_then(|key| self.text.get(key..)).unwrap_or_default().trim_start();
        !key.is_empty() && key.bytes().all(|b| b.is_ascii_alphanumeric())
    }

    /// Updates the syntactic state after a character.
    fn advance(&mut self, c: char, wide: bool, next: char) {
        let before_space = next.is_whitespace();
        match c {
            '"' | '\'' if self.at_value_start => (self.quote, self.at_value_start) = (Some(c), false),
            '[' | '{' if self.at_value_start => {
                self.open_brackets.push(wide);
                self.begin_entry();
            }
            ']' | '}' if self.open_brackets.pop().is_some() => self.at_value_start = false,
            ',' if !self.open_brackets.is_empty() => self.begin_entry(),
            '-' if self.at_value_start && self.key.is_some() && before_space => self.begin_entry(),
            ':' if before_space => (self.key, self.at_value_start) = (None, true),
            _ if c.is_whitespace() => {}
            _ => self.at_value_start = false,
        }
    }
}

fn is_word_separator(c: char) -> bool {
    ascii_equivalent(c).is_some_and(|c| c.is_ascii_whitespace() || ":,[]{}".contains(c))
}

/// Whether an invisible character joins letters of a script that needs it, such as Persian, or chooses a letter's form.
fn is_meaningful_joiner(c: char, before: char, next: char) -> bool {
    let joins = matches!(c, '\u{200c}' | '\u{200d}') && ascii_equivalent(next).is_none();
    (joins || is_variation_selector(c)) && ascii_equivalent(before).is_none()
}

/// The text up to the closing quote, if that quote ends the value.
fn quoted(rest: &str) -> Option<&str> {
    let is_quote = |c: char| ascii_equivalent(c).is_some_and(|p| matches!(p, '"' | '\''));
    let end = rest.find(is_quote)?;
    let next_char = rest[end..].chars().skip(1).find(|c| !is_invisible(*c) && !is_non_ascii_space(*c) && *c != ' ');
    next_char
        .is_none_or(|c| matches!(ascii_equivalent(c), Some('\n' | '\r' | ',' | ']' | '}' | ':' | '#')))
        .then_some(&rest[..end])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unambiguous_full_width_and_invisible_characters_are_normalized() {
        for (typed, expected) in [
            ("name: node1\u{200b}\n", "name: node1\n"),
            ("address: \u{200e}10.88.0.11\n", "address: 10.88.0.11\n"),
            ("address:\u{a0}10.88.0.11\u{a0}\n", "address: 10.88.0.11 \n"),
            ("\u{a0}\u{a0}name: a\n", "  name: a\n"),
            ("address：10.88.0.11\n", "address: 10.88.0.11\n"),
            ("  hosts：\n", "  hosts:\n"),
            ("    － name: node2\n", "    - name: node2\n"),
            ("-　name：node2\n", "- name: node2\n"),
            ("roles: [control，gateway、database]\n", "roles: [control, gateway, database]\n"),
            ("roles: 【control，gateway】\n", "roles: [control, gateway]\n"),
            ("failureDomain: ｛rack: 机柜｝\n", "failureDomain: {rack: 机柜}\n"),
            ("cidr: “10.88.0.0/24”\n", "cidr: '10.88.0.0/24'\n"),
            ("{ cidr: ‘10.88.0.0/24’, name: ＂lan＂ }\n", "{ cidr: '10.88.0.0/24', name: 'lan' }\n"),
            ("address: １０．８８。0.11\n", "address: 10.88.0.11\n"),
            ("keyFile: ～/.ssh/id\n", "keyFile: ~/.ssh/id\n"),
            ("　＃ 集群：“三台”\n", "　# 集群：“三台”\n"),
            ("kind: Cluster\n\u{1a}", "kind: Cluster\n"),
            ("name: n\u{fe00}o\u{34f}de\u{3164}1\n", "name: node1\n"),
            ("a: 1\n\u{feff}b: 2\n", "a: 1\nb: 2\n"),
            ("---\n---\na: 1\n---\n", "#--\n#--\na: 1\n#--\n"),
            ("```yaml\na: 1\n```\n", "#``yaml\na: 1\n#``\n"),
        ] {
            assert_eq!(Source::new(typed).text, expected, "{typed:?}");
        }
    }

    #[test]
    fn ambiguous_or_intended_non_ascii_text_is_not_normalized() {
        for text in [
            "prompt: 请输入密码：\n",
            "prompt: Password：\n",
            "prompt: \"a：b，c\u{3000}d ａ\"\n",
            "rack: 机柜，一\n",
            "rack: 第Ａ排\n",
            "export: /资料２０２４－０１\n",
            "env: { KEY: ＡＢｃ密码１２３ }\n",
            "# 集群：“三台”　主机\n",
            "　　name: a\n",
            "rack: “a” und “b”\n",
            "rack: می\u{200c}خواهم\n",
            "prompt: 葛\u{e0100}城\n",
            "a: 1\n---\nb: 2\n",
        ] {
            assert_eq!(Source::new(text).text, text);
        }
    }

    #[test]
    fn spans_map_back_to_the_original_text() {
        let typed = "name：\u{200b}nöde\u{200b}\naddress: “10.0.0.1”\n";
        let source = Source::new(typed);
        assert_eq!(source.text, "name: nöde\naddress: '10.0.0.1'\n");
        let back = |word: &str, line| {
            let offset = source.text.find(word).unwrap();
            let span = source.span(Span { offset, len: word.len(), line, column: 7 });
            (&typed[span.offset..span.offset + span.len], span.column)
        };
        assert_eq!(back("nöde", 1), ("nöde\u{200b}", 7));
        assert_eq!(back("'10.0.0.1'", 2), ("“10.0.0.1”", 10));
    }
}
