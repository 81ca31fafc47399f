//! Groups the commands in the top-level help by task, which clap cannot do itself.

use clap::Command;
use messages::Texts;

/// Catalogue key, English heading and commands. A command that is in no group is listed last.
const GROUPS: [(&str, &str, &[&str]); 6] = [
    ("deploy", "Plan and deploy", &["init", "console", "check", "survive", "plan", "apply", "config", "destroy"]),
    (
        "monitor",
        "Monitor and test",
        &["status", "history", "logs", "support-bundle", "alerts", "watch", "drill", "lab"],
    ),
    ("operate", "Operate", &["node", "maintenance", "service", "upgrade", "secret", "exec"]),
    ("data", "Database, backup and restore", &["db", "backup", "snapshot"]),
    ("integrate", "Platforms and integrations", &["platform", "handover", "kubeconfig", "export"]),
    ("offline", "Air-gapped installation", &["engines", "bundle", "bootstrap"]),
];

pub fn by_task(command: Command, texts: &Texts) -> Command {
    let style = *command.get_styles().get_header();
    let literal = *command.get_styles().get_literal();
    let text = |id: &str, english: &str| if texts.is_english() { english.to_owned() } else { texts.plain(id) };
    let heading = |id: &str, english: &str| format!("{style}{}:{style:#}\n", text(id, english));
    let row = |name: &str, about: String| format!("  {literal}{name:<15}{literal:#} {about}\n");
    let describe = |sub: &Command| row(sub.get_name(), sub.get_about().map(ToString::to_string).unwrap_or_default());

    let mut list = String::new();
    for (key, english, names) in GROUPS {
        list += &heading(&format!("usage-group-{key}"), english);
        list.extend(names.iter().filter_map(|name| command.find_subcommand(name)).map(describe));
        list.push('\n');
    }
    // clap adds `help` only when the command is built, so it gets its own row.
    let listed = |name: &str| name == "help" || GROUPS.iter().any(|(_, _, names)| names.contains(&name));
    list += &heading("usage-group-other", "Other");
    list.extend(command.get_subcommands().filter(|sub| !sub.is_hide_set() && !listed(sub.get_name())).map(describe));
    list += &row("help", text("help-help", "Print help for a command"));

    let (usage, options) = (text("usage-label", "{usage-heading} "), heading("usage-options", "Options"));
    command.help_template(format!(
        "{{about-with-newline}}\n{usage}{{usage}}\n\n{list}\n{options}{{options}}{{after-help}}"
    ))
}
