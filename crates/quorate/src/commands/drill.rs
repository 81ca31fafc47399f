//! `quorate drill`: injects faults into the running cluster, and compares their effects with the predictions.

use std::process::ExitCode;
use std::time::Duration;

use messages::Texts;
use ops::drill::{DrillOptions, DrillOutcome, Trials};
use ops::{Failure, files};

use crate::args::DrillArgs;
use crate::terminal::{self, View};
use crate::{exit, linux, render};

pub async fn run(args: &DrillArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    args.html.as_deref().map_or(Ok(()), files::check_html_destination)?;
    let (session, file) = terminal::open(&args.file, View { yes: args.yes, ..View::json(args.json) }, texts)?;
    let options = DrillOptions {
        lab: args.lab.as_deref().map(linux::open_lab).transpose()?,
        trials: trials(args)?,
        rounds: usize::from(args.rounds),
        allow_outage: args.expect_loss,
        allow_host_reset: args.allow_power,
        hold_s: args.hold,
        interval: Duration::from_millis(args.interval),
    };
    let DrillOutcome { report, directory, interrupted } = ops::drill::drill(&session, &file, options).await?;
    terminal::audit::record_stopped(interrupted);
    let html = args.html.clone().unwrap_or_else(|| directory.join("report.html"));
    files::write_html(&html, &report::drill::page(&report, texts))?;
    if args.json {
        render::json(&report);
    } else {
        render::drill::report(&report, texts);
        println!("{}", texts.get("survive-page", &[("path", html.display().to_string())]));
    }
    Ok(ExitCode::from(if report.passed() { exit::DONE } else { exit::FAILED }))
}

fn trials(args: &DrillArgs) -> Result<Trials, Failure> {
    Ok(match (&args.predictions, args.soak) {
        (Some(path), _) => Trials::Saved(files::read_json(path, "predictions-unreadable")?),
        (None, Some(minutes)) => {
            let seed = args.seed.unwrap_or_else(|| render::now_s().unsigned_abs());
            eprintln!("--soak {minutes} --seed {seed}");
            Trials::Soak { minutes, seed }
        }
        _ if args.fault.is_empty() => Trials::All { order: usize::from(args.order), hosts_only: args.hosts_only },
        _ => Trials::Named(args.fault.clone()),
    })
}
