//! Paths as people write them, with one rule for all: only `~/` stands for something, the operator's home directory. What a
//! shell, a browser or Windows would make of the rest names no file here.

use std::path::PathBuf;

use super::Findings;
use crate::codes;
use crate::problem::Problem;
use crate::yaml::At;

/// The path of a file on this machine.
pub(super) fn here(at: &At<String>, found: &mut Findings) -> PathBuf {
    let text = at.value.trim();
    // `$HOME/` is what the shell makes of `~/`.
    let rest = ["$HOME/", "${HOME}/", "～/"].iter().find_map(|home| text.strip_prefix(home));
    let path = rest.map_or_else(|| text.to_owned(), |rest| format!("~/{rest}"));
    if let Some(problem) = slip(&path, at) {
        found.add(problem);
    } else if path.starts_with('~') && !path.starts_with("~/") {
        found.add(codes::PATH_HOME.at(at.span));
    }
    PathBuf::from(path)
}

/// What is wrong with a path on any machine.
pub(super) fn slip(path: &str, at: &At<String>) -> Option<Problem> {
    // In double quotes the backslash of `D:\tools` has become a tab.
    let follows = |next: u8| matches!(next, b'\\' | b'/') || next.is_ascii_control();
    let drive = matches!(path.as_bytes(), [letter, b':', next, ..] if letter.is_ascii_alphabetic() && follows(*next));
    let variable = |part: &str| {
        part.starts_with('$') || part.contains("${") || part.starts_with('%') && (part.ends_with('%') || part == path)
    };
    if drive || path.starts_with("\\\\") || (path.contains('\\') && !path.contains('/')) {
        Some(codes::PATH_WINDOWS.at(at.span))
    } else if path.contains("://") {
        Some(codes::PATH_URL.at(at.span))
    } else if path.split('/').any(variable) {
        Some(codes::PATH_VARIABLE.at(at.span))
    } else {
        let sign = path.chars().next_back().filter(|c| matches!(c, ',' | ';' | '，' | '；' | '、' | '。'))?;
        Some(codes::STRAY_END.at(at.span).arg("sign", sign))
    }
}
