//! `quorate config`: the applied cluster file and its earlier revisions.

use std::io::IsTerminal;
use std::process::ExitCode;

use messages::Texts;
use model::{Bastion, SecretSource, Ssh, SshAuth, Sudo};
use ops::config::{Login, Revisions, Scope, Summary};
use ops::{Failure, Session};
use serde_json::json;
use wire::Note;
use wire::history::Outcome;
use wire::text::printable;

use crate::args::{ConfigAction, ConfigSource, parse_destination};
use crate::render::diagnostics::{print_json, unreachable_hosts, unreachable_json};
use crate::render::time::format_time;
use crate::render::{self, BAD, BOLD, DIM, GOOD};
use crate::terminal::{self, View};

pub async fn run(action: &ConfigAction, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        ConfigAction::Show { revision, source } => show(*revision, source, texts).await?,
        ConfigAction::Diff { from, to, source } => diff(*from, *to, source, texts).await?,
        ConfigAction::Revisions { source } => list(source, texts).await?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Reads the revisions. Also returns the text of the cluster file if it was read, because standard input can be read
/// only once.
async fn read(
    source: &ConfigSource,
    scope: Scope,
    texts: &Texts,
) -> Result<(Session, Revisions, Option<String>), Failure> {
    // Standard output may be redirected to a cluster file, so messages go to standard error as with `--json`.
    let view = View::json(true);
    let (session, revisions, text) = match &source.ssh {
        Some(destination) => {
            let login = login(destination, source, texts)?;
            let session = terminal::session(source.file.accept_new_host_keys, view, texts);
            let revisions = ops::config::read_via_host(&session, &login, scope).await?;
            (session, revisions, None)
        }
        None => {
            // `config show > cluster.yaml` has emptied the file before this process starts.
            let path = &source.file.file;
            if path.as_os_str() != "-" && !path.metadata().is_ok_and(|file| !file.is_file() || file.len() > 0) {
                return Err(Failure::input(Note::new("config-needs-source").with("path", path.display())));
            }
            let (session, file) = terminal::open(&source.file, view, texts)?;
            let revisions = ops::config::read(&session, &file, scope).await?;
            (session, revisions, Some(file.text))
        }
    };
    if !source.json && !revisions.unreachable.is_empty() {
        unreachable_hosts(&revisions.unreachable, texts);
        render::warning(&Note::new("config-incomplete"), texts);
    }
    Ok((session, revisions, text))
}

fn login(destination: &str, source: &ConfigSource, texts: &Texts) -> Result<Login, Failure> {
    // The text is not quoted in the error, because it may contain a password.
    let parse = |text, option: &str| {
        parse_destination(text)
            .ok_or_else(|| Failure::input(Note::new("config-bad-destination").with("option", option)))
    };
    let (user, socket) = parse(destination, "--ssh")?;
    let (omits_user, omits_port) = (user.is_none(), socket.port() == 22 && !destination.ends_with(":22"));
    let user = user.unwrap_or("root").to_owned();
    // The SSH configuration may replace an omitted user, so the prompt cannot name one.
    let account = if omits_user { socket.ip().to_string() } else { user.clone() };
    let prompt = |id: &str| SecretSource::Prompt(texts.get(id, &[("user", account.clone())]));
    let key = source.identity.clone().map_or(SshAuth::UsualKeys, SshAuth::KeyFile);
    let bastion = source.bastion.as_deref().map(|text| parse(text, "--bastion")).transpose()?;
    let sudo_password = source.ask_sudo_password.then(|| prompt("config-sudo-question"));
    let ssh = Ssh {
        omitted: model::OmittedLogin { user: omits_user, port: omits_port, sudo_password: sudo_password.clone() },
        bastion: bastion.map(|(bastion_user, socket)| Bastion {
            address: socket.ip().to_string(),
            user: bastion_user.unwrap_or(&user).to_owned(),
            port: socket.port(),
            auth: key.clone(),
            passphrase: None,
        }),
        auth: if source.ask_password { SshAuth::Password(prompt("config-password-question")) } else { key },
        sudo: (user != "root").then_some(Sudo { password: sudo_password }),
        port: socket.port(),
        passphrase: None,
        user,
    };
    Ok(Login { address: socket.ip(), ssh })
}

async fn show(generation: Option<u64>, source: &ConfigSource, texts: &Texts) -> Result<(), Failure> {
    let (session, revisions, _) = read(source, Scope::Files, texts).await?;
    let revision = revisions.get(generation)?;
    if source.json {
        print_json(&json!({
            "cluster": revisions.cluster, "revision": revisions.summary(revision), "file": revision.file,
            "unreachable": unreachable_json(&revisions.unreachable, texts),
        }));
        return Ok(());
    }
    if std::io::stdout().is_terminal() {
        revision.file.lines().for_each(|line| println!("{}", printable(line)));
    } else {
        print!("{}", revision.file);
    }
    ops::config::missing_ssh_key_warning(&session, revision).iter().for_each(|note| render::warning(note, texts));
    Ok(())
}

async fn diff(from: Option<u64>, to: Option<u64>, source: &ConfigSource, texts: &Texts) -> Result<(), Failure> {
    let path = &source.file.file;
    let local = (to.is_none() && source.ssh.is_some()).then(|| ops::files::read_cluster_file(path)).transpose()?;
    let (_, revisions, loaded) = read(source, Scope::Files, texts).await?;
    let label = |generation: u64| texts.get("config-revision", &[("generation", generation.to_string())]);
    let old = revisions.get(from)?;
    let (new_label, new) = match to {
        Some(generation) => (label(generation), revisions.get(to)?.file.clone()),
        None => (path.display().to_string(), local.or(loaded).unwrap_or_default()),
    };
    let difference = unified_diff(&old.file, &new, &label(old.generation), &new_label);
    if source.json {
        print_json(&json!({
            "from": old.generation, "to": to, "identical": difference.is_empty(), "diff": difference,
            "unreachable": unreachable_json(&revisions.unreachable, texts),
        }));
        return Ok(());
    }
    if difference.is_empty() {
        eprintln!("{}", texts.get("config-identical", &[("old", label(old.generation)), ("new", new_label)]));
    }
    for (index, line) in difference.lines().enumerate() {
        let style = match line.chars().next() {
            _ if index < 2 => BOLD,
            Some('+') => GOOD,
            Some('-') => BAD,
            Some('@') => DIM,
            _ => anstyle::Style::new(),
        };
        println!("{style}{}{style:#}", printable(line));
    }
    Ok(())
}

/// Empty if the texts differ only in line endings.
fn unified_diff(old: &str, new: &str, old_label: &str, new_label: &str) -> String {
    let (old, new) = (old.replace("\r\n", "\n"), new.replace("\r\n", "\n"));
    similar::TextDiff::from_lines(&old, &new).unified_diff().header(old_label, new_label).to_string()
}

async fn list(source: &ConfigSource, texts: &Texts) -> Result<(), Failure> {
    let (_, revisions, _) = read(source, Scope::FilesAndOutcomes, texts).await?;
    let summaries: Vec<_> = revisions.all().map(|revision| revisions.summary(revision)).collect();
    if source.json {
        let unreachable = unreachable_json(&revisions.unreachable, texts);
        print_json(&json!({ "cluster": revisions.cluster, "revisions": summaries, "unreachable": unreachable }));
        return Ok(());
    }
    let heading = ["config-column-revision", "config-column-time", "config-column-operator", "config-column-result"];
    let mut rows = vec![heading.map(|id| texts.plain(id)).to_vec()];
    rows.extend(summaries.iter().map(|summary| row(summary, texts)));
    render::table(&rows).iter().for_each(|line| println!("{line}"));
    Ok(())
}

fn row(summary: &Summary, texts: &Texts) -> Vec<String> {
    let (time, operator) = match &summary.author {
        Some(author) => (format_time(author.at_ms), printable(&author.operator).into_owned()),
        None => ("-".to_owned(), "-".to_owned()),
    };
    let result = match summary.outcome {
        Some(Outcome::Succeeded) => texts.plain("config-result-succeeded"),
        Some(Outcome::Degraded | Outcome::Down) => texts.plain("config-result-unhealthy"),
        Some(Outcome::Failed) => texts.plain("config-result-failed"),
        Some(Outcome::Interrupted) => texts.plain("config-result-interrupted"),
        None => "-".to_owned(),
    };
    let current = if summary.current { texts.plain("config-current") } else { String::new() };
    vec![summary.generation.to_string(), time, operator, result, current]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_revision_is_marked() {
        let texts = Texts::choose(Some("en"));
        let result = |outcome| row(&Summary { generation: 2, current: true, author: None, outcome }, &texts).remove(3);
        assert_eq!([Some(Outcome::Failed), None].map(result), [texts.plain("config-result-failed"), "-".to_owned()]);
    }

    #[test]
    fn the_diff_ignores_crlf_line_endings() {
        assert_eq!(unified_diff("a\nb\n", "a\r\nb\r\n", "old", "new"), "");
        assert_eq!(
            unified_diff("a\nb\n", "a\r\nc\r\n", "old", "new"),
            "--- old\n+++ new\n@@ -1,2 +1,2 @@\n a\n-b\n+c\n"
        );
    }
}
