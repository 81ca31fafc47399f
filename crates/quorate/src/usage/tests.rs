//! The grammar as a whole: the options that all commands share, and the command lines of earlier releases.

use std::path::Path;

use clap::Arg;

use super::suggested::words;
use super::*;
use crate::args::SnapshotAction;
use crate::cli::Command as Parsed;
use crate::commands::db::DbAction;
use crate::commands::{backup, storage};

/// An error is the code of its note, or clap's text.
pub fn resolve_line(line: &str, variable: Option<&str>) -> Result<Invocation, String> {
    let args: Vec<_> = words(&format!("quorate {line}")).into_iter().map(OsString::from).collect();
    resolve(definition(), &args, variable.map(PathBuf::from)).map_err(|error| match error {
        UsageError::Syntax(error) => error.to_string(),
        UsageError::ClusterFile(note) => note.code,
    })
}

#[track_caller]
fn parsed(line: &str) -> Invocation {
    resolve_line(line, None).unwrap_or_else(|error| panic!("{line}: {error}"))
}

/// The operator's commands, including the earlier spellings.
fn leaves(command: &Command, path: &str) -> Vec<(String, Command)> {
    if !command.has_subcommands() {
        let is_internal = command.is_hide_set() && command.get_arguments().all(|it| it.get_id() != "cluster_file");
        return Vec::from_iter((!is_internal).then(|| (path.trim().to_owned(), command.clone())));
    }
    command.get_subcommands().flat_map(|it| leaves(it, &format!("{path} {}", it.get_name()))).collect()
}

fn has_option(command: &Command, long: &str) -> bool {
    command.get_arguments().any(|it| it.get_long() == Some(long))
}

/// A command line with all required arguments.
fn shortest_line(path: &str, command: &Command) -> String {
    let choices = Vec::from_iter(command.get_groups().filter(|it| it.is_required_set()).map(|it| it.get_args().next()));
    let is_needed = |it: &&Arg| it.is_required_set() || choices.contains(&Some(it.get_id()));
    let written = |it: &Arg| {
        let name = it.get_long().map(|long| format!(" --{long}")).unwrap_or_default();
        let value = it.get_possible_values().first().map_or("1", |value| value.get_name()).to_owned();
        if it.get_action().takes_values() { format!("{name} {value}") } else { name }
    };
    format!("{path}{}", String::from_iter(command.get_arguments().filter(is_needed).map(written)))
}

#[test]
fn every_command_with_a_result_takes_json() {
    let prints_a_file = ["init", "schema", "completions"];
    let runs_until_stopped = ["console", "watch"];
    let relays_output = ["exec", "lab exec"];
    let has_no_result =
        ["lab kill", "lab start", "lab pause", "lab resume", "lab cut", "lab inject", "lab heal", "lab down"];
    let exceptions = [&prints_a_file[..], &runs_until_stopped, &relays_output, &has_no_result].concat();
    for (path, command) in leaves(&definition(), "").into_iter().filter(|(path, _)| path != "lab") {
        let is_exception = exceptions.iter().any(|it| format!("{path} ").starts_with(&format!("{it} ")));
        assert_eq!(has_option(&command, "json"), !is_exception, "{path}");
        if !is_exception && !path.starts_with("lab ") {
            assert!(parsed(&format!("{} --json", shortest_line(&path, &command))).is_json, "{path}");
        }
    }
}

#[test]
fn every_command_that_changes_a_cluster_takes_yes() {
    // `changes_cluster` covers these only with some options, or not at all.
    let also_changing = ["handover", "kubeconfig", "drill", "platform backup", "storage backup"];
    for (path, command) in leaves(&definition(), "").into_iter().filter(|(path, _)| !path.starts_with("lab")) {
        let changes = crate::changes_cluster(&parsed(&shortest_line(&path, &command)).cli.command);
        let expected = changes || also_changing.contains(&path.as_str());
        assert_eq!(has_option(&command, "yes"), expected, "{path}");
    }
}

#[test]
fn the_help_shows_the_file_option_instead_of_the_positional_argument() {
    for (path, mut command) in leaves(&definition(), "") {
        let takes_file = command.get_arguments().any(|it| it.get_id() == "file");
        assert_eq!(has_option(&command, "file"), takes_file, "{path}");
        assert!(!command.render_help().to_string().contains("[CLUSTER.YAML]"), "{path}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn the_command_lines_of_the_first_reference_keep_their_operation_and_file() {
    let check = |operation: &str, line: &str, file: Option<&str>| {
        let Invocation { cli, file: selected, .. } = parsed(line);
        assert_eq!(selected.as_ref().map(|it| it.path.as_path()), file.map(Path::new), "{line}");
        assert!(file.is_none_or(|file| format!("{cli:?}").contains(file)), "{line}: {cli:?}");
        let matches = definition().get_matches_from(words(&format!("quorate {line}")));
        assert_eq!(Vec::from_iter(levels(&matches).filter_map(ArgMatches::subcommand_name)).join(" "), operation);
    };
    let lines = include_str!("../../tests/format_1/reference.txt").lines().filter(|line| !line.starts_with('#'));
    let (examples, commands): (Vec<_>, Vec<_>) = lines.partition(|line| line.starts_with("quorate "));
    let mut defaults = Vec::new();
    for command in commands {
        let [operation, arguments, options] = Vec::from_iter(command.split('|').map(str::trim))[..] else { panic!() };
        let default = arguments.contains('[').then_some("cluster.yaml");
        let (without_file, with_file) = (arguments.split('[').next().unwrap(), arguments.replace(['[', ']'], ""));
        for (options, arguments) in options.split(';').flat_map(|it| [(it, without_file), (it, &with_file)]) {
            let line = format!("{operation} --lang en {arguments} {options}");
            check(operation, &line, line.contains("shop.yaml").then_some("shop.yaml").or(default));
        }
        defaults.push((operation, default));
    }
    assert_eq!((defaults.len(), examples.len()), (86, 33));
    for line in examples.iter().filter_map(|line| line.strip_prefix("quorate ")) {
        let (operation, default) =
            defaults.iter().find(|(it, _)| format!("{line} ").starts_with(&format!("{it} "))).unwrap();
        check(operation, line, line.contains("shop.yaml").then_some("shop.yaml").or(*default));
    }
}

#[test]
fn earlier_spellings_of_the_backup_commands_keep_their_meaning() {
    let action = |line: &str| -> String {
        let action: backup::Action = match parsed(line).cli.command {
            Parsed::Backup(action) => action,
            Parsed::Db(crate::commands::db::DbArgs { action: DbAction::Legacy(old) }) => old.into(),
            Parsed::Storage(storage::Action::Legacy(old)) => old.into(),
            Parsed::Snapshot(crate::args::SnapshotArgs { action: SnapshotAction::Legacy(old) }) => old.into(),
            other => panic!("{line}: {other:?}"),
        };
        format!("{action:?}")
    };
    for (old, new) in [
        ("db backup a.yaml --no-verify", "create db -f a.yaml --no-verify"),
        ("db backup list", "create db -f list"),
        ("db backup --list --json", "list db --json"),
        ("db restore latest --until 0-1-5 --key k --yes", "verify db latest --until 0-1-5 --key k"),
        ("db restore b a.yaml --schema s --as t", "restore db b --schema s --as t -f a.yaml"),
        ("db restore b --table s.t --replace -y", "restore db b --table s.t --replace -y"),
        ("storage backup", "create files"),
        ("storage backup --list", "list files"),
        ("storage restore latest --path p --as d", "restore files latest --path p --as d --yes"),
        ("snapshot take --kubernetes", "create etcd --kubernetes"),
        ("snapshot list --kubernetes a.yaml", "list etcd --kubernetes -f a.yaml"),
    ] {
        assert_eq!(action(old), action(&format!("backup {new}")), "{old}");
    }
}

#[test]
fn verify_cannot_load_data_and_restore_must() {
    for line in
        ["verify db latest --schema a", "verify etcd latest --replace", "restore db latest --yes", "restore etcd"]
    {
        assert!(resolve_line(&format!("backup {line}"), None).is_err(), "{line}");
    }
}

#[test]
#[cfg(target_os = "linux")]
fn the_timers_of_deployed_hosts_keep_their_commands() {
    for timer in ["take", "ship", "files", "snapshots"] {
        assert!(matches!(parsed(&format!("backup {timer}")).cli.command, Parsed::Backup(backup::Action::Hook(_))));
    }
}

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
    let shown = |line: &str| normalize_dashes(split_args(line).into_iter()).join(" ".as_ref()).into_string().unwrap();
    assert_eq!(shown("quorate status —json ––watch –f a ——lang=en"), "quorate status --json --watch -f a --lang=en");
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
        assert!(definition().try_get_matches_from(words(&example)).is_ok(), "{example}");
    }
}

#[test]
fn clap_definitions_are_valid_in_both_languages() {
    for language in ["en", "zh-CN"] {
        command(&Texts::choose(Some(language))).debug_assert();
    }
}

#[test]
#[cfg(target_os = "linux")]
fn only_a_valid_host_command_bypasses_the_full_parser() {
    for (line, expected) in [
        ("agent --config /a.json", true),
        ("relay-forwarder", true),
        ("agent", false),
        ("agent --help", false),
        ("status", false),
        ("--version", false),
        ("", false),
    ] {
        let args: Vec<_> = ["quorate"].into_iter().chain(line.split_whitespace()).map(Into::into).collect();
        assert_eq!(super::parse_host_command(&args).is_some(), expected, "{line}");
    }
}
