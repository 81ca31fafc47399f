//! `quorate plan`: shows the changes that `apply` would make.

use std::process::ExitCode;

use messages::Texts;
use model::HostName;
use ops::plan::Planned;
use ops::run::RunOptions;
use ops::{ClusterFile, Failure, Tolerance};

use crate::args::PlanArgs;
use crate::terminal::{self, View};
use crate::{exit, render};

pub async fn run(args: PlanArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open_for_review(&args.file, View::default(), texts)?;
    let (steps, recover_with) = (args.select.filter(), args.recover_with.map(HostName));
    let options = RunOptions {
        steps,
        recover_with,
        from_generation: args.from_generation,
        engines: args.engines,
        ..RunOptions::default()
    };
    let whole_file = (!args.json || args.remove_hosts) && args.output.is_none() && args.select.is_empty();
    let planned = match ops::plan::plan(&session, &file, &options).await {
        Err(refusal) if whole_file && ops::node::only_drops_hosts(&refusal) => {
            let Some(preview) = ops::node::preview_dropped(&session, &file, options).await? else {
                return Err(refusal);
            };
            render::preview::show(&preview, args.details, texts);
            // The command still fails unless the operator confirms the removal with `--remove-hosts`.
            if !args.remove_hosts {
                return Err(refusal);
            }
            render::result(&preview);
            return Ok(ExitCode::SUCCESS);
        }
        other => other?,
    };
    if let Some(path) = &args.output {
        ops::files::write_private(path, &serde_json::to_vec_pretty(&planned.plan).unwrap_or_default())?;
    }
    if args.json {
        render::json(&planned.plan);
    } else {
        show(&file, &planned, args.details, args.output.is_none(), texts)?;
    }
    Ok(exit_code(&planned))
}

pub fn show(file: &ClusterFile, planned: &Planned, details: bool, suggest: bool, texts: &Texts) -> Result<(), Failure> {
    let complete = render::plan::show(file.cluster.hosts.len(), &planned.plan, details, texts);
    render::preview::tolerance(&Tolerance::calculate(planned.applied.as_ref(), &file.cluster)?, texts);
    if !complete {
        println!("\n{}", texts.get("plan-details", &[("file", render::next_step::argument(&file.path))]));
    }
    if suggest && !planned.plan.is_empty() {
        render::next_step::step("next-plan", &file.path, texts);
    }
    Ok(())
}

pub fn exit_code(planned: &Planned) -> ExitCode {
    ExitCode::from(if planned.plan.absent.is_empty() { exit::DONE } else { exit::DEGRADED })
}
