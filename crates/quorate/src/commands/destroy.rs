//! `quorate destroy` and `quorate node clean`: uninstall everything that `apply` created.

use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::destroy::UninstallResults;
use wire::Note;

use crate::args::{CleanArgs, DestroyArgs};
use crate::terminal::{self, View, prompt};
use crate::{exit, render};

/// One line for each kind of resource that was kept.
fn kept_lines(kept: &[String], texts: &Texts) -> Vec<String> {
    let mut kinds: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for key in kept.iter().filter(|key| !key.starts_with("directory:/etc/systemd")) {
        let (kind, name) = key.split_once(':').unwrap_or(("", key));
        let kind = if ["data", "directory", "package", "user"].contains(&kind) { kind } else { "other" };
        kinds.entry(kind).or_default().push(name);
    }
    let line = |(kind, mut names): (&str, Vec<&str>)| {
        names.sort_unstable();
        texts.get("destroy-kept", &[("kind", kind.to_owned()), ("names", names.join(", "))])
    };
    kinds.into_iter().map(line).collect()
}

/// Prints each host's result, or with `json` only the errors. Returns whether all hosts succeeded.
fn show(results: &UninstallResults, json: bool, texts: &Texts) -> bool {
    for (host, outcome) in results {
        match outcome {
            Ok((removed, kept)) if !json => {
                let arguments = [
                    ("host", host.to_string()),
                    ("removed", removed.len().to_string()),
                    ("kept", kept.len().to_string()),
                ];
                println!("{}", texts.get("destroy-host", &arguments));
                for line in kept_lines(kept, texts) {
                    println!("    {line}");
                }
            }
            Ok(_) => {}
            Err(note) => eprintln!("{host}: {}", texts.note(note)),
        }
    }
    results.values().all(Result::is_ok)
}

fn to_json(results: &UninstallResults) -> serde_json::Value {
    let outcomes = results.iter().map(|(host, outcome)| match outcome {
        Ok((removed, kept)) => (host.to_string(), serde_json::json!({ "removed": removed, "kept": kept })),
        Err(note) => (host.to_string(), serde_json::json!({ "failed": note })),
    });
    outcomes.collect()
}

pub async fn run(args: &DestroyArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    // In other commands `--yes` takes no value. Cluster names contain no dot, so this is a file name.
    if let Some(file) = args.yes.as_ref().filter(|given| given.contains('.')) {
        return Err(Failure::input(Note::new("destroy-yes-file").with("file", report::shell::quote(file))));
    }
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let name = &file.cluster.name;
    let confirmation = match &args.yes {
        Some(given) => given.clone(),
        None if std::io::stdin().is_terminal() => {
            prompt::ask(&texts.get("destroy-question", &[("cluster", name.clone())]))
        }
        None => String::new(),
    };
    let destroyed = ops::destroy::destroy(&session, &file, &confirmation, args.delete_data).await?;
    render::result(&to_json(&destroyed.hosts));
    show(&destroyed.hosts, args.json, texts);
    for (host, note) in &destroyed.unreachable {
        eprintln!("{}", report::run::skipped_host_needing("destroy", host, note, texts));
    }
    Ok(ExitCode::from(if destroyed.is_complete() { exit::DONE } else { exit::FAILED }))
}

pub async fn clean(args: &CleanArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let host = ops::node::NewHost::parse(&args.host)?;
    let (session, file) = terminal::open(&args.file, View::yes(args.yes), texts)?;
    let results = ops::destroy::clean(&session, &file, &host, args.delete_data).await?;
    render::result(&to_json(&results));
    if results.is_empty() {
        let arguments = [("host", host.name.0), ("cluster", file.cluster.name.clone())];
        println!("{}", texts.get("node-clean-nothing", &arguments));
        if args.delete_data {
            let path = components::etcd_data(&file.cluster).to_owned();
            println!("{}", texts.get("node-clean-data-stay", &[("path", path)]));
        }
    }
    Ok(ExitCode::from(if show(&results, args.json, texts) { exit::DONE } else { exit::FAILED }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kept_resources_are_grouped_by_kind() {
        let kept =
            ["package:nginx", "data:/var/lib/mysql", "directory:/etc/systemd/system", "package:haproxy", "file:/a"];
        let lines = kept_lines(&kept.map(str::to_owned), &Texts::choose(Some("en")));
        assert_eq!(lines, ["data kept: /var/lib/mysql", "also kept: /a", "packages kept: haproxy, nginx"]);
    }
}
