//! Finds the typo that caused a problem, if the problem itself does not identify it.

use std::cell::OnceCell;

use super::character::{ascii_equivalent, ascii_lookalike, message_keyword};
use crate::problem::{Problem, Span};
use crate::{codes, keys, template, yaml};

/// Problems that a typo in the file's structure can cause, possibly at another position.
const STRUCTURAL_ERROR_CODES: [&str; 5] = ["yaml-syntax", "wrong-type", "unknown-key", "missing-key", "yaml-alias"];

/// The prefixes of unexpanded template placeholders.
const PLACEHOLDERS: [&str; 2] = ["${", "{{"];

/// Finds root causes in one file's text, which is indexed once for all problems.
pub(crate) struct RootCauseFinder<'a> {
    text: &'a str,
    lines: Lines<'a>,
    /// The first line that is indented with non-ASCII whitespace.
    non_ascii_indent: OnceCell<Option<Problem>>,
}

impl<'a> RootCauseFinder<'a> {
    pub(crate) fn new(text: &'a str) -> Self {
        Self { text, lines: Lines::new(text), non_ascii_indent: OnceCell::new() }
    }

    /// Returns the root cause of a problem, or the problem itself.
    pub(crate) fn root_cause(&self, problem: Problem) -> Problem {
        if let Some(found) = find_typo_in_value(&problem, self.text) {
            return found;
        }
        if !STRUCTURAL_ERROR_CODES.contains(&problem.code) {
            return problem;
        }
        let lines = &self.lines;
        let at = problem.span.line as usize;
        if let Some(found) = lines
            .find_merge_conflict()
            .or_else(|| find_misplaced_key(lines, &problem))
            .or_else(|| find_misplaced_spec_key(lines, &problem))
        {
            return found;
        }
        // Without its hyphen, a service reads as a mapping of services by name.
        let first_service = lines
            .previous_non_blank(at)
            .and_then(|line| lines.get(line))
            .is_some_and(|line| line.trim() == "services:");
        if first_service
            && problem.code == "wrong-type"
            && lines.get(at).is_some_and(|line| line.trim().starts_with("name:"))
        {
            return problem.arg("expected", "list");
        }
        // The parser notices a typo on its own line or on the next non-blank one.
        let nearby_lines = || lines.non_blank(at).into_iter().chain(lines.previous_non_blank(at));
        let hyphen = || nearby_lines().find_map(|line| missing_space_after_hyphen(lines, line));
        let colon = || nearby_lines().find_map(|line| missing_space_after_colon(lines, line));
        if problem.code != "yaml-syntax" {
            let indent = self.non_ascii_indent.get_or_init(|| lines.find_invalid_indent(None));
            let placeholder = || find_placeholder(lines, at);
            let found =
                indent.clone().or_else(|| find_misaligned_key(lines, &problem)).or_else(hyphen).or_else(placeholder);
            return found.or_else(|| missing_space_after_colon(lines, at)).unwrap_or(problem);
        }
        None.or_else(|| lines.find_invalid_indent(Some(at)))
            .or_else(hyphen)
            .or_else(|| find_placeholder(lines, at))
            .or_else(|| {
                nearby_lines()
                    .find_map(|line| find_invalid_escape(lines, line).or_else(|| find_reserved_indicator(lines, line)))
            })
            .or_else(|| nearby_lines().find_map(|line| find_lookalike_character(lines, line)))
            .or_else(|| nearby_lines().find_map(|line| find_unclosed_quote(lines, line)))
            .or_else(colon)
            .unwrap_or(problem)
    }
}

/// Finds a stray separator, a placeholder or a lookalike character in an invalid value.
fn find_typo_in_value(problem: &Problem, text: &str) -> Option<Problem> {
    let written = text.get(problem.span.offset..problem.span.offset + problem.span.len)?;
    // Trailing commas are often left over when a flow collection is rewritten with one entry per line.
    if !STRUCTURAL_ERROR_CODES.contains(&problem.code)
        && let Some(separator) = written.chars().next_back().filter(|c| matches!(c, ',' | ';'))
    {
        return Some(codes::STRAY_END.at(problem.span).arg("sign", separator));
    }
    if !STRUCTURAL_ERROR_CODES.contains(&problem.code) && PLACEHOLDERS.iter().any(|prefix| written.contains(prefix)) {
        return (problem.code != codes::PATH_VARIABLE.id).then(|| codes::PLACEHOLDER.at(problem.span));
    }
    // A word in another script is not a typo, but one foreign letter in an ASCII word is.
    if !written.chars().any(|c| ascii_equivalent(c).is_some_and(|c| c.is_ascii_alphanumeric())) {
        return None;
    }
    let suggests = problem.args.contains_key("nearest");
    let is_suspicious = |c: char| message_keyword(c).is_some() || (suggests && !c.is_ascii());
    let c = problem
        .args
        .values()
        .filter(|value| written.contains(value.as_str()))
        .find_map(|v| v.chars().find(|c| is_suspicious(*c)))?;
    let at = written.find(c).unwrap_or(0);
    let before = yaml::saturating_u32(written[..at].chars().count());
    let span = Span { offset: problem.span.offset + at, len: 0, column: problem.span.column + before, ..problem.span };
    Some(unexpected_character_problem(c, span))
}

fn unexpected_character_problem(c: char, span: Span) -> Problem {
    let suggestion = match ascii_equivalent(c) {
        Some(' ') => "space".to_owned(),
        Some(c) => c.to_string(),
        None => ascii_lookalike(c).map_or_else(|| "none".to_owned(), String::from),
    };
    let found = codes::ODD_CHARACTER.at(Span { len: c.len_utf8(), ..span });
    found
        .arg("character", message_keyword(c).unwrap_or("other"))
        .arg("code", format!("U+{:04X}", u32::from(c)))
        .arg("meant", suggestion)
}

/// The lines of a text with their offsets.
struct Lines<'a>(Vec<(usize, &'a str)>);

impl<'a> Lines<'a> {
    fn new(text: &'a str) -> Self {
        let mut offset = 0;
        let line = |line: &'a str| {
            offset += line.len();
            (offset - line.len(), line.trim_end_matches(['\n', '\r']))
        };
        Self(text.split_inclusive('\n').map(line).collect())
    }

    /// A line without its comment, or `None` if that leaves it blank. Lines count from 1.
    fn get(&self, number: usize) -> Option<&'a str> {
        let line = self.0.get(number.checked_sub(1)?)?.1;
        let line = if line.trim_start().starts_with('#') { "" } else { line.split(" #").next().unwrap_or_default() };
        (!line.trim().is_empty()).then_some(line)
    }

    fn non_blank(&self, number: usize) -> Option<usize> {
        self.get(number).map(|_| number)
    }

    fn previous_non_blank(&self, number: usize) -> Option<usize> {
        (1..number.min(self.0.len() + 1)).rev().find(|line| self.get(*line).is_some())
    }

    /// The first Git conflict marker.
    fn find_merge_conflict(&self) -> Option<Problem> {
        let is_marker = |(_, line): &(usize, &str)| line.starts_with("<<<<<<< ") || line.starts_with(">>>>>>> ");
        let at = self.0.iter().position(is_marker)?;
        Some(codes::MERGE_CONFLICT.at(Span { len: 7, ..self.span_at(at + 1, 0) }))
    }

    fn span_at(&self, number: usize, at: usize) -> Span {
        let (offset, line) = self.0.get(number - 1).copied().unwrap_or_default();
        let column = line[..at].chars().count() + 1;
        Span { offset: offset + at, len: 0, line: yaml::saturating_u32(number), column: yaml::saturating_u32(column) }
    }

    /// The first line that is indented with anything but spaces. A tab counts only up to the line after `error_line`,
    /// because it is valid inside braces.
    fn find_invalid_indent(&self, error_line: Option<usize>) -> Option<Problem> {
        (1..=self.0.len()).find_map(|number| {
            let line = self.get(number)?;
            let (at, c) = line.char_indices().find(|(_, c)| *c != ' ')?;
            match c {
                '\t' if error_line.is_some_and(|at| number <= at + 1) => {
                    Some(codes::YAML_TAB.at(Span { len: 1, ..self.span_at(number, at) }))
                }
                _ if c.is_whitespace() && !c.is_ascii() => {
                    Some(unexpected_character_problem(c, self.span_at(number, at)))
                }
                _ => None,
            }
        })
    }
}

/// An unindented key that belongs under another key. The parser reports it as unknown, or as missing from its parent.
fn find_misplaced_key(lines: &Lines<'_>, problem: &Problem) -> Option<Problem> {
    let key = problem.args.get("key")?;
    let found = |span, parent_key: &str| Some(codes::MISPLACED_KEY.at(span).arg("key", key).arg("under", parent_key));
    if problem.code == "unknown-key" && problem.span.column == 1 && keys::is_spec_key(key) {
        return found(problem.span, "spec");
    }
    if problem.code != "missing-key" || problem.span.column == 1 {
        return None;
    }
    let is_key = |line: &str| line.strip_prefix(key.as_str()).is_some_and(|rest| rest.starts_with(':'));
    let at = lines.0.iter().position(|(_, line)| is_key(line))?;
    let indented = |line: &str| line.len() - line.trim_start().len();
    let above = (1..problem.span.line as usize).rev().filter_map(|number| lines.get(number));
    let above = above.filter(|line| !line.trim_start().starts_with("- "));
    let parent = above.into_iter().find(|line| indented(line) + 1 < problem.span.column as usize)?;
    found(Span { len: key.len(), ..lines.span_at(at + 1, 0) }, parent.trim().split_once(':')?.0)
}

/// A key right under `spec` that belongs under the database or the platform.
fn find_misplaced_spec_key(lines: &Lines<'_>, problem: &Problem) -> Option<Problem> {
    let (key, value) = lines.get(problem.span.line as usize)?.split_once(':')?;
    let is_under_spec = problem.args.get("expected").is_some_and(|known| known.split(", ").any(|it| it == "platform"));
    let belongs = match key.trim() {
        "backup" => problem.code == "unknown-key" && is_under_spec,
        "etcd" => problem.code == "wrong-type" && matches!(value.split_whitespace().next(), Some("shared" | "own")),
        _ => false,
    };
    belongs.then(|| codes::KEY_OF_ANOTHER.at(problem.span).arg("key", key.trim()))
}

/// An unexpanded template placeholder, or an unquoted service variable.
fn find_placeholder(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    let line = lines.get(number)?;
    let in_services = || lines.0.iter().take(number).any(|(_, line)| line.trim_start().starts_with("services:"));
    let braces = line.match_indices("{{").map(|(at, _)| at);
    let mut variables = braces.filter(|at| template::starts_with_variable(&line[at + 2..])).peekable();
    if variables.peek().is_some() && in_services() {
        let unquoted =
            |at: &usize| ['"', '\''].iter().all(|quote| line[..*at].matches(*quote).count().is_multiple_of(2));
        return variables
            .find(unquoted)
            .map(|at| codes::UNQUOTED_VARIABLE.at(Span { len: 2, ..lines.span_at(number, at) }));
    }
    let at = PLACEHOLDERS.iter().filter_map(|prefix| line.find(prefix)).min()?;
    Some(codes::PLACEHOLDER.at(Span { len: 2, ..lines.span_at(number, at) }))
}

/// A supposedly missing key that is indented slightly differently from its siblings, so that it ends their mapping or
/// belongs to another one.
fn find_misaligned_key(lines: &Lines<'_>, problem: &Problem) -> Option<Problem> {
    let key = problem.args.get("key").filter(|_| problem.code == "missing-key")?;
    let column = problem.span.column as usize - 1;
    let first = problem.span.line as usize;
    let non_blank = (first + 1..=lines.0.len()).filter_map(|number| Some((number, lines.get(number)?)));
    let indent = |line: &str| line.len() - line.trim_start().len();
    // Stop at the next list entry or the end of the list, which have their own keys.
    let entry_lines =
        non_blank.take_while(|(_, line)| indent(line) + 2 > column && !line.trim_start().starts_with("- "));
    let is_key = |line: &str| line.trim_start().strip_prefix(key.as_str()).is_some_and(|rest| rest.starts_with(':'));
    let (number, line) = entry_lines.into_iter().find(|(_, line)| is_key(line))?;
    let at = indent(line);
    (at != column)
        .then(|| codes::YAML_SYNTAX.at(Span { len: key.len(), ..lines.span_at(number, at) }).arg("detail", "indent"))
}

/// `-control` instead of `- control`.
fn missing_space_after_hyphen(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    let line = lines.get(number)?;
    let at = line.len() - line.trim_start().len();
    let rest = line[at..].strip_prefix('-')?;
    rest.starts_with(|c: char| c.is_alphabetic() || matches!(c, '"' | '\'' | '{' | '['))
        .then(|| codes::YAML_HYPHEN.at(Span { len: 1, ..lines.span_at(number, at) }))
}

/// `{rack:a}` instead of `{rack: a}`.
fn missing_space_after_colon(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    let line = lines.get(number)?;
    let mut open = Vec::new();
    for (at, c) in line.char_indices() {
        match c {
            '"' | '\'' => return None,
            '{' | '[' => open.push(c),
            '}' | ']' => drop(open.pop()),
            _ => {}
        }
        if !matches!(c, '{' | ',') || open.last() != Some(&'{') {
            continue;
        }
        let entry = line[at + 1..].trim_start();
        let rest = entry.trim_start_matches(|c: char| c.is_ascii_alphanumeric());
        let value = rest.strip_prefix(':').filter(|_| rest.len() < entry.len());
        if value.is_some_and(|value| value.starts_with(char::is_alphanumeric)) {
            let span = Span { len: 1, ..lines.span_at(number, line.len() - rest.len()) };
            return Some(codes::YAML_SYNTAX.at(span).arg("detail", "colon"));
        }
    }
    None
}

/// A quote that is not closed on its line, so that the parser includes the following lines in the value.
fn find_unclosed_quote(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    lines.get(number)?;
    // A `#` inside quotes does not start a comment.
    let line = lines.0.get(number - 1)?.1;
    line.match_indices(": ").find_map(|(colon, _)| {
        let value = line[colon + 2..].trim_start();
        let quote = value.chars().next().filter(|c| matches!(c, '"' | '\''))?;
        let span = Span { len: 1, ..lines.span_at(number, line.len() - value.len()) };
        (line.matches(quote).count() == 1).then(|| codes::YAML_SYNTAX.at(span).arg("detail", "quote-open"))
    })
}

/// A backslash in double quotes that is not a valid YAML escape, as in a Windows path.
fn find_invalid_escape(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    let line = lines.get(number)?;
    let mut quoted = false;
    let mut chars = line.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '"' => quoted = !quoted,
            '\\' if quoted => {
                let digits =
                    |count: usize| line[at + 2..].chars().take(count).filter(char::is_ascii_hexdigit).count() == count;
                let is_valid_escape = match chars.next().map(|(_, c)| c) {
                    Some('x') => digits(2),
                    Some('u') => digits(4),
                    Some('U') => digits(8),
                    Some(c) => "0abt\tnvfre \"/\\N_LP".contains(c),
                    None => true,
                };
                if !is_valid_escape {
                    return Some(codes::YAML_BACKSLASH.at(Span { len: 1, ..lines.span_at(number, at) }));
                }
            }
            _ => {}
        }
    }
    None
}

/// A value that begins with a character that YAML reserves.
fn find_reserved_indicator(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    let line = lines.get(number)?;
    let values = line.match_indices(": ").map(|(at, _)| at + 2).chain(line.find("- ").map(|at| at + 2));
    values.into_iter().find_map(|from| {
        let at = line.len() - line[from..].trim_start().len();
        let c = line[at..].chars().next().filter(|c| matches!(c, '%' | '@' | '`'))?;
        Some(codes::YAML_SIGN.at(Span { len: 1, ..lines.span_at(number, at) }).arg("sign", c))
    })
}

/// A lookalike or invisible character in place of a key, YAML punctuation or an ASCII word.
fn find_lookalike_character(lines: &Lines<'_>, number: usize) -> Option<Problem> {
    let line = lines.get(number)?;
    let mut before = ' ';
    // Full-width punctuation after a non-ASCII character is not a typo.
    let (at, c) = line.char_indices().find(|(_, c)| {
        let is_suspicious = message_keyword(*c).is_some() && ascii_equivalent(before).is_some();
        before = *c;
        is_suspicious
    })?;
    Some(unexpected_character_problem(c, lines.span_at(number, at)))
}
