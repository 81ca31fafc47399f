//! `quorate bootstrap`: the pair that serves a site, and `apply --from`, which begins one.

use std::cell::Cell;
use std::fs::File;
use std::io::IsTerminal;
use std::path::PathBuf;
use std::process::ExitCode;

use bundle::Bundle;
use clap::{Args, Subcommand};
use indicatif::{ProgressBar, ProgressStyle};
use messages::{Texts, clock};
use model::Cluster;
use runner::registry::{self as pair, Member, Step, Survey, Wish};
use ssh::Limits;
use wire::registry::{ENGINES, some_of};
use wire::{Note, code};

use crate::args::{ApplyArgs, FileArgs};
use crate::commands::{self, apply};
use crate::context::{self, Context, Who};
use crate::failure::Failure;
use crate::render::backup::size;
use crate::render::{self, BAD, GOOD, WARN};
use crate::{exit, running};

#[derive(Debug, Subcommand)]
pub enum Work {
    /// Show the content of both bootstrap hosts, which is active, and whether all hosts can fetch from it
    Status {
        #[command(flatten)]
        file: FileArgs,
        /// Verify the checksums of all content first
        #[arg(long)]
        verify: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Upload a bundle to both bootstrap hosts, and activate it when both copies are complete
    Push {
        #[arg(value_name = "BUNDLE")]
        bundle: PathBuf,
        #[command(flatten)]
        how: How,
        /// Allow a bundle older than the current one
        #[arg(long)]
        allow_older: bool,
    },
    /// Roll back the last push
    Rollback(How),
    /// List images uploaded by clients, including untagged ones
    Uploads {
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Switch the bootstrap endpoint to the standby
    Switch(FileArgs),
    /// Switch the bootstrap endpoint back to the primary
    Failback(FileArgs),
    /// Keep this host equal to the other one: what its unit runs
    #[command(hide = true)]
    Keep,
}

#[derive(Debug, Args)]
pub struct How {
    #[command(flatten)]
    file: FileArgs,
    /// Update only this host; the other one stops serving until it has synced
    #[arg(long, value_name = "HOST")]
    only: Option<String>,
    /// Skip the confirmation prompt for removed images and files
    #[arg(long, short)]
    yes: bool,
}

pub fn run(work: &Work, texts: &Texts) -> Result<ExitCode, Failure> {
    match work {
        Work::Status { file, verify, json } => status(file, *verify, *json, texts),
        Work::Push { bundle, how, allow_older } => {
            let context = load(&how.file, texts)?;
            let bundle = commands::bundle::open(bundle, signer(&context.cluster))?;
            push(context, Wish::Bundle { bundle: &bundle, older: *allow_older }, how, texts)
        }
        Work::Rollback(how) => push(load(&how.file, texts)?, Wish::Back, how, texts),
        Work::Uploads { file, json } => commands::uploads::list(load(file, texts)?, file, *json, texts),
        Work::Switch(file) => switch(file, 1, texts),
        Work::Failback(file) => switch(file, 0, texts),
        Work::Keep => {
            crate::log();
            host_registry::keeper::keep(agent::uploads::serve)
                .map(|()| ExitCode::SUCCESS)
                .map_err(|error| error.note().into())
        }
    }
}

fn load(file: &FileArgs, texts: &Texts) -> Result<Context, Failure> {
    let context = Context::load(&file.file, texts)?;
    pair::pair(&context.cluster).map_err(|note| Failure::note(exit::USAGE, note))?;
    Ok(context)
}

fn signer(cluster: &Cluster) -> Option<&str> {
    cluster.bootstrap.as_ref().map(|pair| pair.signer.as_str())
}

/// Applies the file with the bundle's engines, so that hosts need no package source, and pushes the bundle.
pub fn apply_from(mut args: ApplyArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = load(&args.file, texts)?;
    let bundle = commands::bundle::open(&args.from.take().unwrap_or_default(), signer(&context.cluster))?;
    args.engines = engines_of(&bundle, &context)?;
    let (how, engines) = (How { file: args.file.clone(), only: None, yes: args.yes }, args.engines.clone());
    // Nodes get their programs from the pair, so they come after the push.
    let nodes = context.cluster.kubernetes.as_ref().map(|_| ApplyArgs { engines: None, ..args.clone() });
    args.select.except.extend(components::after_the_push(&context.cluster).into_iter().map(str::to_owned));
    let aim = apply::Aim { first_part: nodes.is_some(), push_follows: true, ..apply::Aim::default() };
    let applied = apply::carry_out(args, aim, texts);
    let _ = engines.map(std::fs::remove_file);
    match applied? {
        None => Ok(ExitCode::from(exit::INTERRUPTED)),
        Some(report) if !report.complete() => Ok(apply::ended(&report)),
        Some(report) => match (push(context, Wish::Bundle { bundle: &bundle, older: false }, &how, texts)?, nodes) {
            (pushed, Some(nodes)) if [exit::DONE, exit::DEGRADED].map(ExitCode::from).contains(&pushed) => {
                apply::run(nodes, texts)
            }
            (pushed, _) => Ok(if pushed == ExitCode::SUCCESS { apply::ended(&report) } else { pushed }),
        },
    }
}

/// The image as a file of its own, checked.
fn engines_of(bundle: &Bundle, context: &Context) -> Result<Option<PathBuf>, Failure> {
    let Some((digest, mut blob)) = bundle.catalogue.files.get(ENGINES).and_then(|d| Some((d, bundle.blob(d)?))) else {
        return Ok(None);
    };
    let path = context.directory.join(ENGINES.rsplit('/').next().unwrap_or_default());
    let made = std::os::unix::fs::DirBuilderExt::mode(std::fs::DirBuilder::new().recursive(true), 0o700)
        .create(&context.directory);
    let copied = made
        .and_then(|()| File::create(&path))
        .and_then(|mut file| net::hash::through(&mut blob, &mut |piece| std::io::Write::write_all(&mut file, piece)));
    let (found, _) =
        copied.map_err(|error| Note::new("engines-failed").with("error", format!("{}: {error}", path.display())))?;
    if found != *digest {
        let _ = std::fs::remove_file(&path);
        bundle.damaged(&[digest.clone()].into()).map_err(|note| Failure::note(exit::USAGE, note))?;
    }
    Ok(Some(path))
}

fn push(context: Context, wish: Wish<'_, Bundle>, how: &How, texts: &Texts) -> Result<ExitCode, Failure> {
    let trusted = signer(&context.cluster).map(str::to_owned);
    let (context, runtime, fleet) = running::connect_to(Who::Any, context, &how.file, Limits::default(), texts)?;
    // The hosts' apt knows the signer that was applied.
    if signer(&context.cluster) != trusted.as_deref() {
        return Err(Failure::note(exit::USAGE, Note::new("bootstrap-not-applied")));
    }
    let prepared = runtime.block_on(pair::prepare(&context.cluster, &fleet, wish, how.only.as_deref()))?;
    let about =
        [("number", prepared.generation.number.to_string()), ("bundle", prepared.generation.content.bundle.clone())];
    println!("{}", texts.get(if prepared.is_new { "bootstrap-pushing" } else { "bootstrap-again" }, &about));
    if prepared.is_new {
        commands::bundle::difference(&prepared.difference, 10, texts);
    }
    if !prepared.hides.is_empty() {
        println!("{WARN}!{WARN:#} {}", texts.get("bootstrap-hides", &[("names", some_of(&prepared.hides))]));
    }
    for host in &prepared.without_uploads {
        println!("{WARN}!{WARN:#} {}", texts.get("bootstrap-without-uploads", &[("host", host.clone())]));
    }
    let agreed = || std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("bootstrap-question"));
    if !prepared.difference.removed.is_empty() && !how.yes && !agreed() {
        let note = Note::new("bootstrap-declined").with("names", some_of(&prepared.difference.removed));
        return Err(Failure::note(exit::USAGE, note));
    }
    let style = ProgressStyle::with_template("{bar:30} {binary_bytes}/{binary_total_bytes} {binary_bytes_per_sec}");
    let (bar, flipped) =
        (ProgressBar::new(0).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar())), Cell::new(false));
    let tell = |step: Step<'_>| match step {
        Step::Lacks { host, bytes } => {
            bar.suspend(|| {
                println!("{}", texts.get("bootstrap-lacks", &[("host", host.to_owned()), ("size", size(bytes))]))
            });
            bar.inc_length(bytes);
        }
        Step::Sent(bytes) => bar.inc(bytes),
        Step::Flipped => flipped.set(true),
    };
    let pushed = runtime.block_on(async {
        tokio::select! {
            pushed = pair::carry_out(&context.cluster, &fleet, &prepared, &tell) => Some(pushed),
            Ok(()) = tokio::signal::ctrl_c() => None,
        }
    });
    bar.finish_and_clear();
    let code = match pushed {
        Some(Ok(seen)) => return Ok(show(&seen, texts)),
        Some(Err(error)) => {
            Failure::from(error).print(texts);
            exit::FAILED
        }
        None => exit::INTERRUPTED,
    };
    let note = if flipped.get() { Note::new("bootstrap-half-flipped") } else { Note::new("bootstrap-push-stopped") };
    Err(Failure::note(code, note))
}

/// Which host takes a new address first, or goes on through the other's restart, is chance: a run ends with the primary (DCE-1).
pub fn after_run(context: &Context, file: &FileArgs, report: &mut runner::Report, texts: &Texts) {
    let just_now = |note: &Note| {
        let seconds = note.args.get("seconds").and_then(|seconds| seconds.parse::<u64>().ok());
        note.code == code::BOOTSTRAP_ON_STANDBY && seconds.unwrap_or(0) <= report.elapsed_ms.div_ceil(1000)
    };
    if report.complete()
        && !report.outcomes.is_empty()
        && report.health.remarks.iter().any(just_now)
        && let Ok((runtime, mut fleet)) = context.connect_to(Who::Any, file, Limits::default(), texts)
        && runtime.block_on(pair::bring_back(&context.cluster, &mut fleet))
    {
        report.health.remarks.retain(|note| note.code != code::BOOTSTRAP_ON_STANDBY);
        // Before the first push, the move is part of the deployment and affects no client.
        if !report.health.remarks.iter().any(|note| note.code == code::BOOTSTRAP_EMPTY) {
            eprintln!("{}", texts.plain("bootstrap-brought-back"));
        }
    }
}

/// `place`: of the host in the pair.
fn switch(file: &FileArgs, place: usize, texts: &Texts) -> Result<ExitCode, Failure> {
    let (context, runtime, mut fleet) =
        running::connect_to(Who::Any, load(file, texts)?, file, Limits::default(), texts)?;
    let to = pair::pair(&context.cluster)?.get(place).copied();
    let to = to.ok_or_else(|| Failure::note(exit::USAGE, Note::new("bootstrap-no-standby")))?;
    eprintln!("{}", texts.get("bootstrap-checking", &[("host", to.name.to_string())]));
    Ok(show(&runtime.block_on(pair::switch(&context.cluster, &mut fleet, to))?, texts))
}

fn status(file: &FileArgs, verify: bool, json: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let (context, runtime, fleet) =
        running::connect_to(Who::Any, load(file, texts)?, file, commands::status::LIMITS, texts)?;
    let mut found = Vec::new();
    for host in context.cluster.pair().into_iter().filter(|host| verify && fleet.links.contains_key(&host.name)) {
        let names = runtime.block_on(pair::verify(&fleet, host))?;
        let note = Note::new("bootstrap-damaged").with("count", names.len()).with("names", some_of(&names));
        found.extend((!names.is_empty()).then(|| (vec![host.name.clone()], note)));
    }
    let mut seen = runtime.block_on(pair::survey(&context.cluster, &fleet))?;
    found.retain(|fault| !seen.faults.contains(fault));
    seen.faults.extend(found);
    if !json {
        return Ok(show(&seen, texts));
    }
    let worded = |note: &Note| serde_json::json!({ "code": note.code, "args": note.args, "message": texts.note(note) });
    let mut all = serde_json::to_value(&seen).unwrap_or_default();
    all["faults"] =
        seen.faults.iter().map(|(hosts, note)| serde_json::json!({ "hosts": hosts, "note": worded(note) })).collect();
    all["remarks"] = seen.remarks.iter().map(worded).collect();
    println!("{}", serde_json::to_string_pretty(&all).unwrap_or_default());
    Ok(ended(&seen))
}

fn ended(seen: &Survey) -> ExitCode {
    ExitCode::from(match (seen.is_lost(), seen.faults.is_empty()) {
        (true, _) => exit::LOST,
        (false, false) => exit::DEGRADED,
        (false, true) => exit::DONE,
    })
}

fn show(seen: &Survey, texts: &Texts) -> ExitCode {
    let row = |host: &Member| {
        let state = match host {
            Member { reached: false, .. } => "bootstrap-is-away",
            Member { active: true, .. } => "bootstrap-is-active",
            Member { ready: true, .. } => "bootstrap-is-ready",
            _ => "bootstrap-is-unready",
        };
        let has = host.generation.iter().map(|generation| {
            let (number, bundle) = (generation.number.to_string(), generation.content.bundle.clone());
            texts.get(
                "bootstrap-has",
                &[("number", number), ("bundle", bundle), ("pushed", clock(generation.pushed_ms))],
            )
        });
        let about = [("count", host.uploaded.to_string()), ("size", size(host.uploaded_bytes))];
        let uploaded = (host.uploaded > 0).then(|| texts.get("bootstrap-uploaded", &about));
        let role = if host.primary { "bootstrap-primary" } else { "bootstrap-standby" };
        [host.host.to_string(), texts.plain(role), texts.plain(state)].into_iter().chain(has).chain(uploaded).collect()
    };
    render::table(&seen.hosts.iter().map(row).collect::<Vec<_>>()).iter().for_each(|line| println!("{line}"));
    let (style, sign) = if seen.served == seen.tried && !seen.is_lost() { (GOOD, '✔') } else { (BAD, '✘') };
    let counts = [("name", seen.name.clone()), ("served", seen.served.to_string()), ("tried", seen.tried.to_string())];
    println!("{style}{sign}{style:#} {}", texts.get("bootstrap-served", &counts));
    for (hosts, note) in &seen.faults {
        let hosts: Vec<_> = hosts.iter().map(ToString::to_string).collect();
        println!("{WARN}!{WARN:#} {}: {}", some_of(&hosts), texts.note(note));
    }
    seen.remarks.iter().for_each(|note| println!("{}", texts.note(note)));
    ended(seen)
}
