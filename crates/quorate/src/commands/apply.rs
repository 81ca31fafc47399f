//! `quorate apply`: changes the hosts to match the cluster file.

use std::path::Path;
use std::process::ExitCode;

use messages::Texts;
use model::HostName;
use ops::apply::Outcome;
use ops::node::RemoveOptions;
use ops::run::Report;
use ops::run::RunOptions;
use ops::run::{PauseLocation, PausePoint};
use ops::{ClusterFile, Failure, files};
use wire::code;
use wire::message::Breakpoint;

use crate::args::ApplyArgs;
use crate::terminal::{self, View};
use crate::{exit, render};

pub async fn run(args: ApplyArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) =
        terminal::open_for_review(&args.file, View { yes: args.yes, json: args.json, details: args.details }, texts)?;
    let run = RunOptions {
        steps: args.select.filter(),
        saved_plan: args.plan.as_deref().map(|path| files::read_json(path, "plan-unreadable")).transpose()?,
        from_generation: args.from_generation,
        recover_with: args.recover_with.map(HostName),
        engines: args.engines,
        no_backup: args.no_backup,
        pause_point: args.hold_at.as_deref().map(parse_hold_at).transpose()?,
    };
    let outcome = if let Some(bundle) = &args.from {
        ops::apply::apply_from_bundle(&session, &file, bundle, &run).await?
    } else if args.remove_hosts {
        let (keep_authorities, unattended) = (args.keep_authorities, args.yes);
        let options = RemoveOptions { skip_ca_rotation: keep_authorities, unattended, run, ..RemoveOptions::default() };
        ops::apply::apply_removing_hosts(&session, &file, options).await?
    } else {
        ops::apply::apply(&session, &file, &run).await?
    };
    match &outcome {
        Outcome::Applied(report) | Outcome::Pushed(report, _) => render::result(report),
        Outcome::Removed(removed) => render::result(removed),
        Outcome::Cancelled => render::failure::interrupted_json(texts),
    }
    Ok(match outcome {
        Outcome::Applied(report) => {
            if !args.json && report.is_complete() && !report.outcomes.is_empty() {
                suggest_next(&report, &file.path, texts);
            }
            if !args.json && report.is_complete() {
                describe_console(&file, texts);
            }
            exit::of_run(&report)
        }
        Outcome::Cancelled => {
            render::report_if_unchanged(texts);
            ExitCode::from(exit::INTERRUPTED)
        }
        Outcome::Removed(removed) => exit::of_removal(&removed),
        Outcome::Pushed(report, survey) if exit::of_registry(&survey) == ExitCode::SUCCESS => exit::of_run(&report),
        Outcome::Pushed(_, survey) => exit::of_registry(&survey),
    })
}

fn suggest_next(report: &Report, file: &Path, texts: &Texts) {
    render::next_step::step("next-apply", file, texts);
    let manages_kubernetes = report.health.components.iter().any(|c| c.component == components::kubernetes::ID);
    let is_first_deploy =
        report.generation == 1 && report.health.capabilities.iter().any(|c| c.capability == model::Capability::Control);
    if is_first_deploy && manages_kubernetes {
        render::next_step::step("next-kubeconfig", file, texts);
    }
    if (is_first_deploy && !manages_kubernetes)
        || report.health.remarks.iter().any(|note| note.code == code::PLATFORM_AWAITED)
    {
        render::next_step::step("next-handover", file, texts);
    }
}

fn describe_console(file: &ClusterFile, texts: &Texts) {
    let lines = report::console::access(&file.cluster, &file.path, texts);
    for (index, line) in lines.iter().enumerate() {
        println!("{}{line}", if index == 0 { "" } else { "  " });
    }
}

pub(super) fn parse_hold_at(text: &str) -> Result<PausePoint, Failure> {
    let (step, point) = text.rsplit_once(':').unwrap_or((text, ""));
    let point = match point {
        "operator" => PauseLocation::Operator,
        "before-action" => PauseLocation::Helper(Breakpoint::BeforeAction),
        "before-result" => PauseLocation::Helper(Breakpoint::BeforeResult),
        _ => return Err(Failure::input(format!("`{text}` is not STEP:POINT"))),
    };
    Ok(PausePoint { step: step.to_owned(), point })
}
