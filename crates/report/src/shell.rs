//! Words of commands that an operator copies into a shell.

/// Quotes a word unless every shell reads it literally.
pub fn quote(word: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "._-/+,:@%=".contains(c);
    // zsh expands a leading `=`.
    if !word.is_empty() && !word.starts_with('=') && word.chars().all(is_plain) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// The argument that selects a cluster file, unquoted; `None` for the default.
pub fn file_argument(file: &std::path::Path) -> Option<String> {
    match file.display().to_string() {
        name if name == "cluster.yaml" => None,
        // `-` alone is standard input. Any other name would be read as an option.
        name if name.starts_with('-') && name != "-" => Some(format!("./{name}")),
        name => Some(name),
    }
}
