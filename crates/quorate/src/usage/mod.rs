//! Parses the command line, with help in the operator's language. The English text is in `cli` and `args`.
//! Translations are in the catalogue, keyed by command path and argument name.

pub mod completion;
mod errors;
mod groups;
pub mod man;
pub mod suggested;
mod translate;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::error::ErrorKind;
use clap::{ArgMatches, Command, CommandFactory, FromArgMatches};
use messages::Texts;

use crate::cli::Cli;
use crate::exit;

/// Restores the hyphens before an option, which word processors and input methods turn into dashes.
pub fn normalize_dashes(args: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut accepts_options = true;
    let normalize = |arg: OsString| {
        accepts_options &= arg != "--";
        let name = arg.to_str().map(|w| w.trim_start_matches(['–', '—', '－', '-']));
        let is_option = |name: &&str| {
            let arg = name.split('=').next().unwrap_or_default();
            accepts_options && !arg.is_empty() && arg.bytes().all(|b| b.is_ascii_lowercase() || b == b'-')
        };
        match name.filter(is_option) {
            Some(name) if !arg.to_string_lossy().starts_with(|c: char| c.is_ascii()) => {
                OsString::from(format!("{}{name}", if name.len() == 1 { "-" } else { "--" }))
            }
            _ => arg,
        }
    };
    args.map(normalize).collect()
}

/// The whole command line, with its help in the operator's language.
pub fn command(texts: &Texts) -> Command {
    let command = Cli::command();
    groups::by_task(if texts.is_english() { command } else { translate::translate(command, texts) }, texts)
}

/// Parses the arguments, or prints the usage error or the requested help. Also returns the cluster file that they name.
pub fn parse(args: &[OsString], texts: &Texts) -> Result<(Cli, Option<PathBuf>), ExitCode> {
    let mut command = command(texts);
    let matches = command.try_get_matches_from_mut(args);
    let to_cli = |mut m: ArgMatches| {
        let file = suggested::file(&m);
        Ok((Cli::from_arg_matches_mut(&mut m)?, file))
    };
    matches.and_then(to_cli).map_err(|error: clap::Error| {
        match error.kind() {
            ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => print!("{}", error.render().ansi()),
            _ => eprint!("{}", errors::format_error(&error, texts)),
        }
        ExitCode::from(if error.use_stderr() { exit::USAGE } else { exit::DONE })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split_args(line: &str) -> Vec<OsString> {
        line.split(' ').map(OsString::from).collect()
    }

    #[test]
    fn the_lang_option_is_read_before_clap_parses_the_arguments() {
        for (line, expected) in [
            ("quorate plan", None),
            ("quorate --lang zh plan", Some("zh")),
            ("quorate plan x.yaml --lang=en", Some("en")),
            ("quorate lab exec node1 -- locale --lang zh", None),
            ("quorate --lang", None),
        ] {
            assert_eq!(crate::args::language(&split_args(line)).as_deref(), expected, "{line}");
        }
    }

    #[test]
    fn unicode_dashes_before_an_option_become_hyphens() {
        let shown =
            |line: &str| normalize_dashes(split_args(line).into_iter()).join(" ".as_ref()).into_string().unwrap();
        assert_eq!(
            shown("quorate status —json ––watch –f a ——lang=en"),
            "quorate status --json --watch -f a --lang=en"
        );
        for line in [
            "quorate plan -f ——集群.yaml",
            "quorate plan —a.yaml",
            "quorate check --json -",
            "quorate lab exec node1 -- echo —x",
        ] {
            assert_eq!(shown(line), line);
        }
    }

    #[test]
    fn examples_parse_and_are_the_same_in_both_languages() {
        let [english, chinese] = ["en", "zh-CN"].map(|language| {
            let command = command(&Texts::choose(Some(language)));
            let help: Vec<_> =
                command.get_subcommands().filter_map(Command::get_after_help).map(ToString::to_string).collect();
            help.join("\n").lines().filter(|line| line.starts_with("  quorate ")).map(str::to_owned).collect::<Vec<_>>()
        });
        assert!(!english.is_empty());
        assert_eq!(english, chinese);
        for example in english {
            let parts = example.split('\'').enumerate();
            let words =
                parts.flat_map(|(at, part)| if at % 2 == 1 { vec![part] } else { part.split_whitespace().collect() });
            assert!(Cli::command().try_get_matches_from(words).is_ok(), "{example}");
        }
    }

    #[test]
    fn clap_definitions_are_valid_in_both_languages() {
        for language in ["en", "zh-CN"] {
            command(&Texts::choose(Some(language))).debug_assert();
        }
    }
}
