//! Parses the command line, with help in the operator's language. The English text is in `cli` and `args`.
//! Translations are in the catalogue, keyed by command path and argument name.

pub mod cluster_file;
pub mod completion;
mod errors;
mod groups;
pub mod man;
pub mod suggested;
#[cfg(test)]
mod tests;
mod translate;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{ArgMatches, Command, CommandFactory, FromArgMatches, Subcommand};
use messages::Texts;
use ops::Failure;
use wire::Note;

use self::cluster_file::{Origin, Selection};
use crate::cli::{self, Cli};
use crate::linux::HostCommand;
use crate::render::{self, failure};
use crate::{exit, output};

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

/// The whole command line, in English.
pub fn definition() -> Command {
    cluster_file::add_option(Cli::command())
}

/// The whole command line, with its help in the operator's language.
pub fn command(texts: &Texts) -> Command {
    let command = definition();
    groups::by_task(if texts.is_english() { command } else { translate::translate(command, texts) }, texts)
}

pub struct Invocation {
    pub cli: Cli,
    pub file: Option<Selection>,
    /// An option such as `--list` makes the command read-only.
    pub is_read_only: bool,
    is_json: bool,
}

enum UsageError {
    /// Includes the requests for help and for the version.
    Syntax(clap::Error),
    ClusterFile(Note),
}

/// Parses the arguments, or prints the usage error or the requested help.
pub fn parse(args: &[OsString], texts: &Texts) -> Result<Invocation, ExitCode> {
    if let Some(invocation) = parse_host_command(args) {
        return Ok(invocation);
    }
    let result = resolve(command(texts), args, cluster_file::variable());
    warn_about_language(result.as_ref().map_or_else(|_| crate::args::language(args), |it| it.cli.lang.clone()), texts);
    if let Ok(Invocation { cli: Cli { command: cli::Command::Exec(exec), .. }, .. }) = &result
        && let Some(note) = cluster_file::passed_to_remote_command(args, &exec.command, &exec.file)
    {
        render::warning(&note, texts);
    }
    let is_json = match &result {
        Ok(invocation) => invocation.is_json,
        Err(UsageError::Syntax(error)) if !error.use_stderr() => {
            print!("{}", error.render().ansi());
            return Err(ExitCode::SUCCESS);
        }
        Err(_) => args
            .iter()
            .take_while(|arg| *arg != "--")
            .any(|arg| arg.to_string_lossy().split('=').next() == Some("--json")),
    };
    if is_json {
        output::reserve_for_json();
    }
    result.map_err(|error| {
        match error {
            UsageError::Syntax(error) => {
                let text = errors::explain(error, args, texts);
                eprint!("{text}");
                let plain = anstream::adapter::strip_str(&text).to_string();
                let problem = plain.split("\n\n").next().unwrap_or_default();
                let problem = problem.trim_start_matches(&texts.plain("label-error")).trim();
                failure::json(&Failure::input(Note::new("usage").with("problem", problem)), texts);
            }
            UsageError::ClusterFile(note) => failure::report(&Failure::input(note), texts),
        }
        ExitCode::from(exit::USAGE)
    })
}

/// Parses a valid hidden command for hosts. Building the whole command line and its help would leave more than a MiB
/// resident in every daemon.
fn parse_host_command(args: &[OsString]) -> Option<Invocation> {
    let matches = HostCommand::augment_subcommands(Command::new("quorate")).try_get_matches_from(args).ok()?;
    let command = HostCommand::from_arg_matches(&matches).ok().map(cli::Command::OnHost)?;
    Some(Invocation { cli: Cli { lang: None, command }, file: None, is_read_only: false, is_json: false })
}

/// An unknown language falls back to English, which the operator may not read, so the warning is in both languages.
fn warn_about_language(requested: Option<String>, texts: &Texts) {
    let is_unknown = |it: &String| !["en", "zh"].iter().any(|known| it.to_lowercase().starts_with(known));
    let Some(requested) = requested.filter(is_unknown) else { return };
    for language in ["en", "zh-CN"] {
        render::warning(&Note::new("language-unknown").with("value", &requested), &texts.in_language(language));
    }
}

/// `variable` is the value of `QUORATE_FILE`.
fn resolve(mut command: Command, args: &[OsString], variable: Option<PathBuf>) -> Result<Invocation, UsageError> {
    let mut matches = command.try_get_matches_from_mut(args).map_err(UsageError::Syntax)?;
    let file = cluster_file::select(&command, &matches, variable).map_err(UsageError::ClusterFile)?;
    if let Some(file) = file.as_ref().filter(|file| file.origin != Origin::Argument) {
        let command = cluster_file::with_default(definition(), &file.path);
        matches = command.try_get_matches_from(args).map_err(UsageError::Syntax)?;
    }
    let has_flag = |id| levels(&matches).any(|level| matches!(level.try_get_one(id), Ok(Some(&true))));
    let (is_json, is_read_only) = (has_flag("json"), has_flag("list") || has_flag("check"));
    let mut cli = Cli::from_arg_matches_mut(&mut matches).map_err(UsageError::Syntax)?;
    if let (cli::Command::Logs(logs), Some(Selection { origin: Origin::Component, .. })) = (&mut cli.command, &file) {
        logs.component = None;
    }
    Ok(Invocation { cli, file, is_read_only, is_json })
}

/// The arguments of the binary, and then those of each subcommand.
fn levels(matches: &ArgMatches) -> impl Iterator<Item = &ArgMatches> {
    std::iter::successors(Some(matches), |matches| Some(matches.subcommand()?.1))
}
