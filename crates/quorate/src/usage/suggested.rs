//! Adds a non-default cluster file to the commands that messages suggest, so that a copied command targets the same
//! cluster.

use std::path::Path;

use messages::Texts;

use super::cluster_file;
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

/// Adds `option` to each command in the text that takes a cluster file and names none.
fn append_file(text: &str, option: &str) -> String {
    let mut pieces = text.split(COMMAND_PREFIX);
    let mut result = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        result.push_str(COMMAND_PREFIX);
        match piece.split_once('`') {
            Some((args, rest)) if takes_file(args) => match args.strip_prefix("exec") {
                // The end of the line belongs to the command on the host.
                Some(remote) => result.extend(["exec", option, remote, "`", rest]),
                None => result.extend([args, option, "`", rest]),
            },
            _ => result.push_str(piece),
        }
    }
    result
}

/// Whether the command would take its cluster file from the environment.
fn takes_file(args: &str) -> bool {
    let mut definition = super::definition();
    let Ok(matches) = definition.try_get_matches_from_mut(words(&format!("quorate {args}"))) else { return false };
    let selection = cluster_file::select(&definition, &matches, Some(PLACEHOLDER.into()));
    selection.is_ok_and(|file| file.is_some_and(|file| file.path == Path::new(PLACEHOLDER)))
}

/// Splits a command line at the spaces outside quotes.
pub(super) fn words(line: &str) -> Vec<String> {
    let mut quote = None;
    let words = line.split(move |c: char| {
        if c == '\'' || c == '"' {
            quote = if quote == Some(c) { None } else { quote.or(Some(c)) };
        }
        c == ' ' && quote.is_none()
    });
    words.filter(|word| !word.is_empty()).map(|word| word.trim_matches(['\'', '"']).to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggested_commands_without_a_cluster_file_get_it_appended() {
        for (text, expected) in [
            ("run `quorate apply`, then look", "run `quorate apply --file shop.yaml`, then look"),
            ("`quorate apply --recover-with HOST`", "`quorate apply --recover-with HOST --file shop.yaml`"),
            (
                "`quorate db reinit node3` 或 `quorate status`",
                "`quorate db reinit node3 --file shop.yaml` 或 `quorate status --file shop.yaml`",
            ),
            ("`quorate node remove node3`", "`quorate node remove node3 --file shop.yaml`"),
            ("`quorate status other.yaml`", "`quorate status other.yaml`"),
            ("`quorate status -f other.yaml`", "`quorate status -f other.yaml`"),
            ("`quorate logs --since '1 hour ago'`", "`quorate logs --since '1 hour ago' --file shop.yaml`"),
            ("`quorate exec node1 tail -f x`", "`quorate exec --file shop.yaml node1 tail -f x`"),
            ("`quorate schema` and `etcdctl`", "`quorate schema` and `etcdctl`"),
            ("`quorate apply", "`quorate apply"),
        ] {
            assert_eq!(append_file(text, " --file shop.yaml"), expected);
        }
    }
}
