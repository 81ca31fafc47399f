//! Appends a non-default cluster file to the commands that messages suggest, so that a copied command targets the same
//! cluster.

use std::path::{Path, PathBuf};

use clap::{ArgMatches, CommandFactory};
use messages::Texts;

use crate::cli::Cli;
use crate::render::next_step::argument;

const COMMAND_PREFIX: &str = "`quorate ";
/// A placeholder for the file, which matches no real argument.
const PLACEHOLDER: &str = "\u{1}";

/// Returns texts whose suggested commands name this cluster file.
pub fn with_cluster_file(texts: Texts, file: Option<&Path>) -> Texts {
    match file.map(argument).filter(|file| !file.is_empty()) {
        Some(file) => texts.with_rewrite(move |text| append_file(text, &file)),
        None => texts,
    }
}

/// Appends `file` to each command in the text that accepts a cluster file as its last argument and has none.
fn append_file(text: &str, file: &str) -> String {
    let mut pieces = text.split(COMMAND_PREFIX);
    let mut result = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        result.push_str(COMMAND_PREFIX);
        match piece.split_once('`') {
            Some((args, rest)) if takes_file(args) => result.extend([args, file, "`", rest]),
            _ => result.push_str(piece),
        }
    }
    result
}

/// Whether one more argument would be the command's cluster file.
fn takes_file(args: &str) -> bool {
    let line = ["quorate"].into_iter().chain(args.split_whitespace()).chain([PLACEHOLDER]);
    Cli::command().try_get_matches_from(line).is_ok_and(|matches| file(&matches) == Some(PLACEHOLDER.into()))
}

/// The cluster file that a command line names.
pub fn file(matches: &ArgMatches) -> Option<PathBuf> {
    let mut matches = matches;
    while let Some((_, sub_matches)) = matches.subcommand() {
        matches = sub_matches;
    }
    matches.try_get_one::<PathBuf>("file").ok().flatten().cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggested_commands_without_a_cluster_file_get_it_appended() {
        for (text, expected) in [
            ("run `quorate apply`, then look", "run `quorate apply shop.yaml`, then look"),
            ("`quorate apply --recover-with HOST`", "`quorate apply --recover-with HOST shop.yaml`"),
            (
                "`quorate db reinit node3` 或 `quorate status`",
                "`quorate db reinit node3 shop.yaml` 或 `quorate status shop.yaml`",
            ),
            ("`quorate node remove node3`", "`quorate node remove node3 shop.yaml`"),
            ("`quorate status other.yaml`", "`quorate status other.yaml`"),
            ("`quorate schema` and `etcdctl`", "`quorate schema` and `etcdctl`"),
            ("`quorate apply", "`quorate apply"),
        ] {
            assert_eq!(append_file(text, " shop.yaml"), expected);
        }
    }
}
