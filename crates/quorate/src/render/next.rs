//! The next command, for those who use the program for the first time: said on a terminal, never where a script reads.

use std::io::IsTerminal;
use std::path::Path;

use messages::Texts;
use report::shell;

use super::DIM;

/// Says what comes after a command that went well; `step` names the text.
pub fn step(step: &str, file: &Path, texts: &Texts) {
    if std::io::stderr().is_terminal() {
        eprintln!("{DIM}{}{DIM:#}", texts.get(step, &[("file", argument(file))]));
    }
}

/// The file as it must be typed; nothing for the one that commands take by themselves.
pub fn argument(file: &Path) -> String {
    shell::file_argument(file).map(|name| format!(" {}", shell::quote(&name))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_named_as_a_shell_reads_them() {
        let said = ["cluster.yaml", "a/b.yaml", "my file.yaml", "it's.yaml"].map(|f| argument(Path::new(f)));
        assert_eq!(said, ["", " a/b.yaml", " 'my file.yaml'", r" 'it'\''s.yaml'"]);
    }
}
