//! `quorate destroy`: takes back everything that `apply` made.

use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::process::ExitCode;

use messages::Texts;
use runner::destroy::Withdrawn;
use ssh::Limits;
use wire::Note;

use crate::args::DestroyArgs;
use crate::context::{self, Context};
use crate::exit;
use crate::failure::Failure;

/// A line for each kind of thing.
fn what_stays(kept: &[String], texts: &Texts) -> Vec<String> {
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

/// Says what each host gave back, but for what is printed as JSON; whether all did.
pub fn show(withdrawn: &Withdrawn, json: bool, texts: &Texts) -> bool {
    for (host, outcome) in withdrawn {
        match outcome {
            Ok((removed, kept)) if !json => {
                let arguments = [
                    ("host", host.to_string()),
                    ("removed", removed.len().to_string()),
                    ("kept", kept.len().to_string()),
                ];
                println!("{}", texts.get("destroy-host", &arguments));
                for line in what_stays(kept, texts) {
                    println!("    {line}");
                }
            }
            Ok(_) => {}
            Err(note) => eprintln!("{host}: {}", texts.note(note)),
        }
    }
    withdrawn.values().all(Result::is_ok)
}

pub fn run(args: &DestroyArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    // Elsewhere `--yes` takes nothing, and no cluster's name has a dot.
    if let Some(file) = args.yes.as_ref().filter(|given| given.contains('.')) {
        return Err(Failure::note(exit::USAGE, Note::new("destroy-yes-file").with("file", file)));
    }
    let context = Context::load(&args.file.file, texts)?;
    let name = &context.cluster.name;
    let typed = match &args.yes {
        Some(given) => given.clone(),
        None if std::io::stdin().is_terminal() => {
            context::ask(&texts.get("destroy-question", &[("cluster", name.clone())]))
        }
        None => String::new(),
    };
    if typed != *name {
        return Err(Failure::note(exit::USAGE, Note::new("destroy-declined").with("cluster", name)));
    }
    let (runtime, mut fleet) = context.connect(&args.file, Limits::default(), texts)?;
    let run = format!("destroy-{}", std::process::id());
    let withdrawn = runtime.block_on(runner::destroy::destroy(
        &context.cluster,
        &mut fleet,
        &context::holder(),
        &run,
        args.delete_data,
    ))?;
    let mut code = if fleet.absent.is_empty() { exit::DONE } else { exit::FAILED };
    if args.json {
        let shown: BTreeMap<_, _> = withdrawn
            .iter()
            .map(|(h, o)| {
                let value = match o {
                    Ok((removed, kept)) => serde_json::json!({ "removed": removed, "kept": kept }),
                    Err(note) => serde_json::json!({ "failed": note }),
                };
                (h.to_string(), value)
            })
            .collect();
        println!("{}", serde_json::to_string_pretty(&shown).unwrap_or_default());
    }
    if !show(&withdrawn, args.json, texts) {
        code = exit::FAILED;
    }
    for (host, note) in &fleet.absent {
        eprintln!("{host}: {}", crate::render::report::skipped_host(note, texts));
    }
    if code == exit::DONE {
        // A cluster of the same name, recreated, must not be taken for this one; its runs and root key stay.
        for file in ["memory.json", "known_hosts"] {
            let _ = std::fs::remove_file(context.directory.join(file));
        }
    }
    Ok(ExitCode::from(code))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_stays_is_told_by_kind() {
        let kept =
            ["package:nginx", "data:/var/lib/mysql", "directory:/etc/systemd/system", "package:haproxy", "file:/a"];
        let lines = what_stays(&kept.map(str::to_owned), &Texts::choose(Some("en")));
        assert_eq!(lines, ["data kept: /var/lib/mysql", "also kept: /a", "packages kept: haproxy, nginx"]);
    }
}
