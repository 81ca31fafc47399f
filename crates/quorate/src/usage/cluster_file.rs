//! Selects the cluster file: by `--file` or the positional argument, else by `QUORATE_FILE`, else `cluster.yaml`.
//!
//! A command only declares an argument `file` with a default. This module adds the option, and makes the selected file
//! that argument's default. Commands on hosts have no such argument, so the variable cannot affect them.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command, value_parser};
use wire::Note;

use crate::args::CommaList;

pub const DEFAULT: &str = "cluster.yaml";
pub const HELP: &str = "The cluster file; defaults to $QUORATE_FILE, or else cluster.yaml";
const ARGUMENT: &str = "file";
const OPTION: &str = "cluster_file";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The command's own argument, given or by default.
    Argument,
    /// The argument of `logs` that otherwise names a component.
    Component,
    Option,
    Variable,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Selection {
    pub path: PathBuf,
    pub origin: Origin,
}

/// The value of `QUORATE_FILE`, unless it is empty.
pub fn variable() -> Option<PathBuf> {
    std::env::var_os("QUORATE_FILE").and_then(|value| path_in_variable(&value))
}

/// An environment file with Windows line ends leaves a carriage return in the value.
fn path_in_variable(value: &OsStr) -> Option<PathBuf> {
    let path = value.as_bytes().strip_suffix(b"\r").unwrap_or(value.as_bytes());
    (!path.is_empty()).then(|| OsStr::from_bytes(path).into())
}

fn is_file_argument(argument: &Arg) -> bool {
    argument.get_id() == ARGUMENT && !argument.get_default_values().is_empty()
}

fn takes_file(command: &Command) -> bool {
    command.get_arguments().any(is_file_argument) || command.get_subcommands().any(takes_file)
}

/// Adds `--file` to each command that takes a cluster file and to its parents, and hides the positional argument.
///
/// It is not a global option of clap, because `-f` means `--follow` in `logs` and `history`.
pub fn add_option(command: Command) -> Command {
    if !takes_file(&command) {
        return command;
    }
    let hide = |it: Arg| if is_file_argument(&it) && it.is_positional() { it.hide(true) } else { it };
    let command = command.mut_subcommands(add_option).mut_args(hide);
    if command.get_arguments().any(|it| it.get_long() == Some("file")) {
        return command;
    }
    let short = command.get_arguments().all(|it| it.get_short() != Some('f')).then_some('f');
    let option = Arg::new(OPTION).long("file").short(short).value_name("CLUSTER.YAML").help(HELP);
    command.arg(option.value_parser(value_parser!(PathBuf)))
}

/// Makes `path` the default cluster file of every command.
pub fn with_default(command: Command, path: &Path) -> Command {
    let set = |it: Arg| if is_file_argument(&it) { it.default_value(path.as_os_str().to_owned()) } else { it };
    command.mut_args(set).mut_subcommands(|command| with_default(command, path))
}

/// The cluster file of a command line; `None` if the command takes none.
pub fn select(
    definition: &Command,
    matches: &ArgMatches,
    variable: Option<PathBuf>,
) -> Result<Option<Selection>, Note> {
    let path = |matches: &ArgMatches, id| matches.try_get_one::<PathBuf>(id).ok().flatten().cloned();
    let options: Vec<_> = super::levels(matches).filter_map(|level| path(level, OPTION)).collect();
    let command = super::levels(matches).last().unwrap_or(matches);
    let Some(argument) = path(command, ARGUMENT) else {
        return if options.is_empty() { Ok(None) } else { Err(Note::new("file-option-unused")) };
    };
    let is_given = command.value_source(ARGUMENT) == Some(ValueSource::CommandLine);
    let component = match matches.subcommand() {
        Some(("logs", logs)) if !is_given => logs.get_one::<String>("component"),
        _ => None,
    };
    let fallback = variable.as_deref().unwrap_or(&argument);
    let component =
        component.filter(|it| is_path_of_logs(it) || (options.is_empty() && names_other_cluster(it, fallback)));
    let given = if is_given { Some(argument.clone()) } else { in_place_of_optional_argument(matches) };
    let given = given.or(component.map(PathBuf::from));
    if let Some(note) = misplaced_file(definition, matches, given.as_deref()) {
        return Err(note);
    }
    let mut named = given.iter().chain(&options);
    if let Some(first) = named.next()
        && let Some(second) = named.find(|it| !is_same_file(it, first))
    {
        return Err(Note::new("file-named-twice").with("first", first.display()).with("second", second.display()));
    }
    let (path, origin) = match (given, options.into_iter().next(), variable) {
        (Some(path), ..) if component.is_some() => (path, Origin::Component),
        (Some(path), ..) => (path, Origin::Argument),
        (None, Some(path), _) => (path, Origin::Option),
        (None, None, Some(path)) => (path, Origin::Variable),
        (None, None, None) => (argument, Origin::Argument),
    };
    Ok(Some(Selection { path, origin }))
}

/// A cluster file in the place of a name, with which the command would run on another cluster, or a second command in
/// the place of the `given` file.
fn misplaced_file(definition: &Command, matches: &ArgMatches, given: Option<&Path>) -> Option<Note> {
    let missing = given.filter(|it| *it != Path::new("-") && !it.exists());
    if let Some((name, inner)) = matches.subcommand() {
        return misplaced_file(definition.find_subcommand(name)?, inner, given).or_else(|| {
            let second = definition.find_subcommand(missing.filter(|_| inner.subcommand().is_none())?)?;
            Some(Note::new("file-is-command").with("first", name).with("second", second.get_name()))
        });
    }
    let is_yaml = |it: &str| has_extension(it, &["yaml", "yml"]) && !it.contains(' ');
    // A host or a service may be named like a cluster file without an extension, as in `service restart shop`.
    let has_content = |it: &str| (has_path_characters(it) || missing.is_some()) && read(Path::new(it)).is_some();
    definition.get_positionals().find_map(|argument| {
        let id = argument.get_id().as_str();
        let lists = matches.try_get_many::<CommaList>(id).ok().flatten().into_iter().flatten();
        let names = matches.try_get_many::<String>(id).ok().flatten().into_iter().flatten();
        let values: Vec<_> = names.chain(lists.flat_map(|list| &list.0)).collect();
        // A remote command may have any arguments, but does not start with an option.
        let is_command = argument.is_trailing_var_arg_set() && values.first().is_some_and(|it| !it.starts_with('-'));
        let values = values.into_iter().take(if is_command { 1 } else { usize::MAX });
        let is_file = |it: &&String| is_yaml(it) || (!is_command && has_content(it));
        let file = values.filter(|it| given != Some(Path::new(it))).find(is_file)?;
        let place = argument.get_value_names().and_then(<[_]>::first).map_or(id, |name| name.as_str());
        let follow = matches!(matches.try_get_one("follow"), Ok(Some(&true)));
        Some(Note::new("file-misplaced").with("file", file).with("place", place).with("follow", follow))
    })
}

/// A warning if `exec` passes an option that names another cluster file to the remote `command`, which ends `args`.
pub fn passed_to_remote_command(args: &[OsString], command: &[String], selected: &Path) -> Option<Note> {
    let before_separator = args.iter().take_while(|it| *it != "--");
    let words: Vec<_> = before_separator.skip(args.len().saturating_sub(command.len())).collect();
    let mut paths = words.iter().enumerate().filter_map(|(index, word)| match word.to_str()? {
        "--file" | "-f" => words.get(index + 1).map(Path::new),
        word => ["--file=", "-f=", "-f"].iter().find_map(|option| word.strip_prefix(option)).map(Path::new),
    });
    let file = paths.find(|it| !is_same_file(it, selected) && read(it).is_some())?;
    let file = report::shell::quote(&file.to_string_lossy());
    Some(Note::new("file-passed-to-host").with("file", file).with("selected", selected.display()))
}

fn is_same_file(first: &Path, second: &Path) -> bool {
    let resolve = |path: &Path| path.canonicalize().or_else(|_| std::path::absolute(path)).ok();
    resolve(first) == resolve(second)
}

/// The text of a cluster file, valid or not. A pipe is left unread, because it can be read only once.
fn read(path: &Path) -> Option<String> {
    let text = path.is_file().then(|| ops::files::read_cluster_file(path).ok())??;
    let has = |key, value| text.lines().any(|line| line.contains(key) && line.contains(value));
    (has("apiVersion", "quorate.dev/") && has("kind", "Cluster")).then_some(text)
}

/// Whether an argument of `logs` is a cluster file, and not also a component or service of the `fallback` cluster.
fn names_other_cluster(arg: &str, fallback: &Path) -> bool {
    let has_logs = |cluster| components::logs::select(&components::logs::sources(&cluster), Some(arg)).is_ok();
    read(Path::new(arg)).is_some() && !read(fallback).and_then(|text| model::parse(&text).ok()).is_some_and(has_logs)
}

fn has_extension(arg: &str, extensions: &[&str]) -> bool {
    Path::new(arg).extension().is_some_and(|it| extensions.iter().any(|extension| it.eq_ignore_ascii_case(extension)))
}

/// Where the positional argument before the cluster file is optional or a list, clap assigns the file to that argument.
fn in_place_of_optional_argument(matches: &ArgMatches) -> Option<PathBuf> {
    let path = match matches.subcommand()? {
        ("platform", platform) => {
            platform.subcommand_matches("restore")?.get_one::<String>("set").filter(|it| has_path_characters(it))
        }
        ("service", service) => {
            let mut names = service.subcommand()?.1.try_get_many::<String>("names").ok()??;
            names.next_back().filter(|it| has_path_characters(it))
        }
        _ => None,
    };
    path.map(PathBuf::from)
}

/// A file named like a component needs `./`.
fn is_path_of_logs(arg: &str) -> bool {
    let is_yaml = has_extension(arg, &["yaml", "yml", "json"]);
    is_yaml || arg == "-" || arg.starts_with('.') || (arg.contains('/') && !arg.starts_with("service/"))
}

/// The names of backup sets and services contain no dot or slash.
pub fn has_path_characters(arg: &str) -> bool {
    arg.contains(['.', '/'])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::usage::tests::resolve_line;

    #[test]
    fn an_argument_takes_precedence_over_the_variable_and_the_default() {
        for (line, without_variable, with_variable) in [
            ("status", DEFAULT, "env.yaml"),
            ("status cluster.yaml", DEFAULT, DEFAULT),
            ("status a.yaml", "a.yaml", "a.yaml"),
            ("status -f a.yaml", "a.yaml", "a.yaml"),
            ("status --file=a.yaml ./a.yaml", "./a.yaml", "./a.yaml"),
            ("-f a.yaml db status", "a.yaml", "a.yaml"),
            ("backup -f a.yaml verify db latest", "a.yaml", "a.yaml"),
            ("exec node1 tail -f b.yaml", DEFAULT, "env.yaml"),
            ("exec -f a.yaml node1", "a.yaml", "a.yaml"),
            ("-f a.yaml exec node1", "a.yaml", "a.yaml"),
            ("logs -f", DEFAULT, "env.yaml"),
            ("logs -f etcd", DEFAULT, "env.yaml"),
            ("logs -f a.yaml", "a.yaml", "a.yaml"),
            ("-f a.yaml logs -f etcd", "a.yaml", "a.yaml"),
            ("history -f --component b.yaml", DEFAULT, "env.yaml"),
            ("platform restore latest", DEFAULT, "env.yaml"),
            ("platform restore a.conf", "a.conf", "a.conf"),
            ("service stop web store", DEFAULT, "env.yaml"),
            ("service stop web a.yaml", "a.yaml", "a.yaml"),
            ("lab up -f a.yaml", "a.yaml", "a.yaml"),
        ] {
            for (variable, expected) in [(None, without_variable), (Some("env.yaml"), with_variable)] {
                let resolved = resolve_line(line, variable).unwrap();
                let selection = resolved.file.unwrap();
                assert_eq!(selection.path, Path::new(expected), "{line}");
                assert_eq!(selection.origin == Origin::Variable, expected == "env.yaml", "{line}");
                // The command itself receives the same file.
                assert!(format!("{:?}", resolved.cli).contains(&format!("{expected:?}")), "{line}: {:?}", resolved.cli);
            }
        }
    }

    #[test]
    fn a_second_misplaced_or_unused_file_is_refused() {
        for (line, code) in [
            ("status -f a.yaml b.yaml", "file-named-twice"),
            ("-f a.yaml status -f b.yaml", "file-named-twice"),
            ("-f a.yaml exec -f b.yaml node1", "file-named-twice"),
            ("logs b.yaml --file a.yaml", "file-named-twice"),
            ("service stop web b.yaml -f a.yaml", "file-named-twice"),
            ("backup restore etcd a.yaml --yes", "file-misplaced"),
            ("backup verify db A.YML", "file-misplaced"),
            ("service restart a.yaml", "file-misplaced"),
            ("node drain node1,a.yaml", "file-misplaced"),
            ("backup create db files", "file-is-command"),
            ("service stop a.yaml web", "file-misplaced"),
            ("service stop web a.yaml b.yaml", "file-misplaced"),
            ("logs a.yaml -f b.yaml", "file-misplaced"),
            ("exec node1 a.yaml -- hostname", "file-misplaced"),
            ("exec node1 -it -f a.yaml -- hostname", "file-misplaced"),
            ("-f a.yaml init", "file-option-unused"),
            ("-f a.yaml lab up 3", "file-option-unused"),
            ("-f a.yaml backup take", "file-option-unused"),
        ] {
            assert_eq!(resolve_line(line, None).err().as_deref(), Some(code), "{line}");
        }
    }

    #[test]
    fn the_variable_may_have_a_windows_line_end() {
        assert_eq!(["a.yaml\r", "\r", ""].map(|it| path_in_variable(it.as_ref())), [Some("a.yaml".into()), None, None]);
    }

    #[test]
    fn the_variable_does_not_affect_commands_without_a_cluster_file() {
        for line in ["init", "lab up 3", "engines build", "bundle create", "backup take", "backup files", "watchdog"] {
            let [unset, set] = [None, Some("env.yaml")].map(|variable| resolve_line(line, variable).unwrap());
            assert_eq!((set.file, format!("{:?}", set.cli)), (None, format!("{:?}", unset.cli)), "{line}");
        }
    }

    #[test]
    fn cluster_file_arguments_are_distinguished_from_component_names() {
        for file in ["shop.yaml", "service/a.yml", "-", "./etcd", "/dev/fd/63", "sites/shop"] {
            assert!(is_path_of_logs(file), "{file}");
        }
        for component in ["etcd", "service/shop", "shop", "mariadb.service"] {
            assert!(!is_path_of_logs(component), "{component}");
        }
    }
}
