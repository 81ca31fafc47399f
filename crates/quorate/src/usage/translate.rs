//! Inserts translations into the clap definitions. Text without a translation stays English, and a test reports it.

use clap::builder::{Resettable, StyledStr};
use clap::{Arg, Command};
use messages::Texts;

/// The earlier spellings of the backup commands share the translations of their options with the current ones.
const RENAMED: [(&str, &str); 6] = [
    ("help-db-backup", "help-backup-create-db"),
    ("help-db-restore", "help-backup-restore-db"),
    ("help-storage-backup", "help-backup-create-files"),
    ("help-storage-restore", "help-backup-restore-files"),
    ("help-snapshot-take", "help-backup-create-etcd"),
    ("help-snapshot-list", "help-backup-list-etcd"),
];

pub fn translate(mut command: Command, texts: &Texts) -> Command {
    // Also generates clap's own items: `--help`, `--version` and the `help` command.
    command.build();
    translate_command(command, "help", texts)
}

fn translate_command(command: Command, path: &str, texts: &Texts) -> Command {
    let template = format!(
        "{{before-help}}{{about-with-newline}}\n{}{{usage}}\n\n{{all-args}}{{after-help}}",
        texts.plain("usage-label")
    );
    let about = texts.find(path, &[]).map(StyledStr::from).or_else(|| command.get_about().cloned());
    let after = texts.find(&format!("{path}-after"), &[]).map(StyledStr::from);
    let after = after.or_else(|| command.get_after_help().cloned());
    command
        .about(Resettable::<StyledStr>::from(about))
        .after_help(Resettable::<StyledStr>::from(after))
        .help_template(template)
        .subcommand_help_heading(texts.plain("usage-commands"))
        .mut_args(|argument| translate_argument(argument, path, texts))
        .mut_subcommands(|command| {
            let name = command.get_name().to_owned();
            // The subcommands of `help` mirror the real commands.
            let path = match name.as_str() {
                "help" => "help-help".to_owned(),
                name => format!("{}-{name}", path.strip_suffix("-help").unwrap_or(path)),
            };
            translate_command(command, &path, texts)
        })
}

fn translate_argument(argument: Arg, path: &str, texts: &Texts) -> Arg {
    let heading = if argument.is_positional() { "usage-arguments" } else { "usage-options" };
    let mut help = find_translation(&argument, path, texts).or_else(|| argument.get_help().map(ToString::to_string));
    let shown = |values: Vec<String>| values.join(", ");
    let defaults = argument.get_default_values().iter().filter(|_| !argument.is_hide_default_value_set());
    let defaults: Vec<_> = defaults.map(|v| v.to_string_lossy().into_owned()).collect();
    let possible: Vec<_> =
        argument.get_possible_values().iter().filter(|v| !v.is_hide_set()).map(|v| v.get_name().to_owned()).collect();
    let takes_value = argument.get_action().takes_values();
    for (id, values) in [("usage-default", defaults), ("usage-possible", possible)] {
        if takes_value && !values.is_empty() {
            let added = texts.get(id, &[("values", shown(values))]);
            help = Some(help.map_or_else(|| added.clone(), |h| format!("{h} {added}")));
        }
    }
    argument
        .help_heading(texts.plain(heading))
        .hide_default_value(true)
        .hide_possible_values(true)
        .long_help(None::<&str>)
        .help(Resettable::<StyledStr>::from(help.map(StyledStr::from)))
}

/// The argument's own translation, or the one shared with a parent command.
fn find_translation(argument: &Arg, path: &str, texts: &Texts) -> Option<String> {
    let id = argument.get_id().as_str().replace('_', "-");
    let path = RENAMED.iter().find(|(old, _)| *old == path).map_or(path, |(_, new)| new);
    std::iter::successors(Some(path), |path| path.rsplit_once('-').map(|(parent, _)| parent))
        .find_map(|path| texts.find(&format!("{path}--{id}"), &[]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Collects the IDs of help texts that have no Chinese translation.
    fn collect_untranslated(command: &Command, path: &str, texts: &Texts, found: &mut Vec<String>) {
        if texts.find(path, &[]).is_none() {
            found.push(path.to_owned());
        }
        for argument in command.get_arguments().filter(|a| !a.is_hide_set() && a.get_help().is_some()) {
            if find_translation(argument, path, texts).is_none() {
                found.push(format!("{path}--{}", argument.get_id().as_str().replace('_', "-")));
            }
        }
        for command in command.get_subcommands().filter(|c| !c.is_hide_set()) {
            collect_untranslated(command, &format!("{path}-{}", command.get_name()), texts, found);
        }
    }

    #[test]
    fn all_help_is_translated() {
        let mut found = Vec::new();
        collect_untranslated(&crate::usage::definition(), "help", &Texts::choose(Some("zh-CN")), &mut found);
        assert!(found.is_empty(), "no Chinese help in locales/zh-CN/help.ftl for:\n{}", found.join("\n"));
    }
}
