//! `quorate handover`: the input of the platform's own installer, once the foundation is healthy (R51-16).

mod files;

use std::io::IsTerminal;
use std::process::ExitCode;

use components::Site;
use messages::Texts;
use model::Cluster;
use planner::health::State;
use planner::preflight::{self, Finding, Severity};
use runner::Fleet;
use runner::platform::Regions;
use ssh::Limits;
use wire::Note;

use crate::args::HandoverArgs;
use crate::commands::{check, status};
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::render::GOOD;
use crate::{exit, render, running};

pub fn run(args: &HandoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&args.file.file, texts)?;
    if !context.cluster.platform.is_some_and(model::Platform::has_installer) {
        return Err(Failure::note(exit::USAGE, Note::new("handover-no-platform")));
    }
    running::is_applied(&context, &args.file, Limits::default(), texts)?;
    let (runtime, mut fleet) = context.connect(&args.file, Limits::default(), texts)?;
    let cluster = &context.cluster;
    let health = runtime.block_on(runner::status::status(cluster, &mut fleet, status::PROBES));
    if health.state != State::Healthy {
        render::status::show(&health, texts);
        let code = if health.state == State::Lost { exit::LOST } else { exit::DEGRADED };
        return Err(Failure::note(code, Note::new("handover-not-healthy")));
    }
    if args.update_region {
        return runtime.block_on(update_region(cluster, &mut fleet, args.yes, texts));
    }
    let passwords = runtime.block_on(runner::status::kept_secrets(&mut fleet))?.passwords;
    let changed = context.changed_passwords(&passwords);
    if !changed.is_empty() {
        return Err(Failure::note(
            exit::FAILED,
            Note::new("handover-password-changed").with("names", changed.join(", ")),
        ));
    }
    let besides = |host: &_| components::handover_queries(cluster, host);
    let (facts, clocks) = runtime.block_on(check::ask_hosts(cluster, &mut fleet, &passwords, besides));
    let site = Site { cluster, passwords: &passwords, facts: &facts };
    let handover = components::handover(site, &args.file.file.to_string_lossy()).map_err(|notes| {
        runner::Error::NotReady(
            notes.into_iter().map(|note| Finding { severity: Severity::Error, host: None, note }).collect(),
        )
    })?;
    let mut findings = preflight::preflight(cluster, &facts, &fleet.absent, &clocks);
    findings.retain(|finding| finding.severity != Severity::Info);
    if findings.iter().any(|finding| finding.severity == Severity::Error) {
        return Err(runner::Error::NotReady(findings).into());
    }
    files::write(&args.output, &handover.files)?;
    if !findings.is_empty() {
        render::findings(cluster, &findings, texts);
        println!();
    }
    let files: Vec<_> = handover.files.iter().map(|(name, _)| args.output.join(name).display().to_string()).collect();
    println!("{GOOD}✔{GOOD:#} {}", texts.get("handover-written", &[("files", files.join(", "))]));
    for (number, step) in (1..).zip(&handover.steps) {
        println!("\n{number}. {}", texts.note(step));
        render::lines(step);
    }
    Ok(ExitCode::SUCCESS)
}

async fn update_region(cluster: &Cluster, fleet: &mut Fleet, yes: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let (regions, tied) = Regions::tied(cluster, fleet).await?;
    if tied.is_empty() {
        println!("{}", texts.plain("region-nothing"));
        return Ok(ExitCode::SUCCESS);
    }
    for note in tied.iter().map(|tied| tied.note("region-tied")) {
        println!("{}", texts.note(&note));
        render::lines(&note);
    }
    if !(yes || (std::io::stdin().is_terminal() && context::ask_yes(&texts.plain("db-go-on")))) {
        return Err(Failure::note(exit::USAGE, Note::new("region-declined")));
    }
    for tied in &tied {
        regions.update(fleet, tied).await?;
    }
    println!("{GOOD}✔{GOOD:#} {}", texts.plain("region-updated"));
    Ok(ExitCode::SUCCESS)
}
