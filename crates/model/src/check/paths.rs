//! Validation of paths. Only `~/`, the operator's home directory, is expanded. Shell variables, URLs and Windows paths
//! are refused.

use std::path::PathBuf;

use super::Findings;
use super::fields::is_alphanumeric_or;
use crate::codes;
use crate::problem::Problem;
use crate::yaml::At;

/// Validates a path on the operator's machine.
pub(super) fn local_path(at: &At<String>, found: &mut Findings) -> PathBuf {
    let text = at.value.trim();
    // Accept `$HOME/` as a synonym of `~/`.
    let rest = ["$HOME/", "${HOME}/", "～/"].iter().find_map(|home| text.strip_prefix(home));
    let path = rest.map_or_else(|| text.to_owned(), |rest| format!("~/{rest}"));
    if let Some(problem) = syntax_problem(&path, at) {
        found.add(problem);
    } else if path.starts_with('~') && !path.starts_with("~/") {
        found.add(codes::PATH_HOME.at(at.span));
    }
    PathBuf::from(path)
}

/// The problem with a path's syntax, for both local and remote paths.
pub(super) fn syntax_problem(path: &str, at: &At<String>) -> Option<Problem> {
    // In double quotes the backslash of `D:\tools` has become a tab.
    let is_separator = |next: u8| matches!(next, b'\\' | b'/') || next.is_ascii_control();
    let drive =
        matches!(path.as_bytes(), [letter, b':', next, ..] if letter.is_ascii_alphabetic() && is_separator(*next));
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
        let punctuation = path.chars().next_back().filter(|c| matches!(c, ',' | ';' | '，' | '；' | '、' | '。'))?;
        Some(codes::STRAY_END.at(at.span).arg("sign", punctuation))
    }
}

/// An absolute path without special characters, which is safe in systemd unit files and Podman's options.
pub(super) fn is_safe_path(path: &str) -> bool {
    let name = |name: &str| is_alphanumeric_or(name, "._-+@") && name != "." && name != "..";
    path.strip_prefix('/').is_some_and(|rest| rest.split('/').all(name))
}
