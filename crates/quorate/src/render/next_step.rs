//! Suggests the next command to new users. Hints are printed only on a terminal.

use std::io::IsTerminal;
use std::path::Path;

use messages::Texts;
use report::shell;

use super::DIM;

/// Prints the hint after a successful command. `step` is its message ID.
pub fn step(step: &str, file: &Path, texts: &Texts) {
    if std::io::stderr().is_terminal() {
        eprintln!("{DIM}{}{DIM:#}", texts.get(step, &[("file", argument(file))]));
    }
}

/// The file as a quoted shell argument; empty for the default file.
pub fn argument(file: &Path) -> String {
    shell::file_argument(file).map(|name| format!(" {}", shell::quote(&name))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_arguments_are_shell_quoted() {
        let quoted = ["cluster.yaml", "a/b.yaml", "my file.yaml", "it's.yaml"].map(|f| argument(Path::new(f)));
        assert_eq!(quoted, ["", " a/b.yaml", " 'my file.yaml'", r" 'it'\''s.yaml'"]);
    }
}
