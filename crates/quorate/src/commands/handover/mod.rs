//! `quorate handover`: the input of the platform's own installer, once the foundation is healthy (R51-16).

mod files;

use std::io::IsTerminal;
use std::process::ExitCode;

use components::Site;
use messages::Texts;
use model::Cluster;
use ops::Failure;
use planner::health::State;
use planner::preflight::{self, Finding, Severity};
use runner::Fleet;
use runner::platform::Regions;
use wire::Note;

use crate::args::HandoverArgs;
use crate::commands::check;
use crate::render;
use crate::render::GOOD;
use crate::terminal::{self, View, prompt};

pub async fn run(args: &HandoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::default(), texts)?;
    if !file.cluster.platform.is_some_and(model::Platform::has_installer) {
        return Err(Failure::input(Note::new("handover-no-platform")));
    }
    session.require_applied(&file).await?;
    let mut fleet = session.connect(&file).await?;
    let cluster = &file.cluster;
    let health = runner::status::status(cluster, &mut fleet, ops::status::PROBES).await;
    if health.state != State::Healthy {
        render::status::show(&health, texts);
        let kind = if health.state == State::Lost { ops::Kind::Lost } else { ops::Kind::Degraded };
        return Err(Failure::new(kind, Note::new("handover-not-healthy")));
    }
    if args.update_region {
        return update_region(cluster, &mut fleet, args.yes, texts).await;
    }
    let passwords = runner::status::kept_secrets(&mut fleet).await?.passwords;
    let changed = ops::secrets::changed_passwords(&session, cluster, &passwords);
    if !changed.is_empty() {
        return Err(Failure::failed(Note::new("handover-password-changed").with("names", changed.join(", "))));
    }
    let besides = |host: &_| components::handover_queries(cluster, host);
    let (facts, clocks) = check::ask_hosts(cluster, &mut fleet, &passwords, besides).await;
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
    if !(yes || (std::io::stdin().is_terminal() && prompt::is_yes(&prompt::ask(&texts.plain("db-go-on"))))) {
        return Err(Failure::input(Note::new("region-declined")));
    }
    for tied in &tied {
        regions.update(fleet, tied).await?;
    }
    println!("{GOOD}✔{GOOD:#} {}", texts.plain("region-updated"));
    Ok(ExitCode::SUCCESS)
}
