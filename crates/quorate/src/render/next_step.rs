//! Suggests the next command to new users. Hints are printed only on a terminal.

use std::io::IsTerminal;
use std::path::Path;

use messages::Texts;
use report::shell;

use super::DIM;
use crate::usage::cluster_file;

/// Prints the hint after a successful command. `step` is its message ID.
pub fn step(step: &str, file: &Path, texts: &Texts) {
    hint(&texts.get(step, &[("file", argument(file))]));
}

pub fn hint(text: &str) {
    if std::io::stderr().is_terminal() {
        eprintln!("{DIM}{text}{DIM:#}");
    }
}

/// The option that selects the cluster file; empty if a command would use that file anyway.
pub fn argument(file: &Path) -> String {
    // The variable may have been set for this command only, so a suggestion never relies on it.
    let name =
        shell::file_argument(file).or_else(|| cluster_file::variable().map(|_| cluster_file::DEFAULT.to_owned()));
    name.map(|name| format!(" --file {}", shell::quote(&name))).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_arguments_are_shell_quoted() {
        let quoted = ["cluster.yaml", "a/b.yaml", "my file.yaml", "it's.yaml"].map(|f| argument(Path::new(f)));
        assert_eq!(quoted, ["", " --file a/b.yaml", " --file 'my file.yaml'", r" --file 'it'\''s.yaml'"]);
    }
}
