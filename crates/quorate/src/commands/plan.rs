//! `quorate plan`: what `apply` would change.

use std::process::ExitCode;

use components::kubernetes::authorities::Authorities;
use messages::Texts;
use model::Cluster;
use runner::apply::Planned;
use runner::{ApplyOptions, Fleet};
use survival::survey::{Question, survey};
use tokio::runtime::Runtime;

use crate::args::{FileArgs, PlanArgs, SelectArgs};
use crate::commands::apply::Aim;
use crate::commands::leave;
use crate::context::Context;
use crate::failure::Failure;
use crate::render::WARN;
use crate::{commands, exit, render};

/// What the file survives, in short, and what it changes of that.
pub fn survives(before: Option<&Cluster>, after: &Cluster, texts: &Texts) -> Result<(), Failure> {
    let calculate =
        |cluster| survey(cluster, &Question::default()).map_err(|e| Failure::plain(exit::FAILED, e.to_string()));
    let after = calculate(after)?;
    println!("\n{}", texts.plain("plan-survives"));
    render::survive::capabilities(&after, texts);
    if let Some(before) = before {
        render::survive::change(&calculate(before)?, &after, texts);
    }
    Ok(())
}

pub fn run(args: &PlanArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&args.file.file, texts)?;
    let whole = !args.json && args.output.is_none() && args.select.is_empty();
    match show(&context, args, texts) {
        Err(refusal) if whole && leave::only_drops_hosts(&refusal) => leave::plan(context, args, refusal, texts),
        other => other,
    }
}

/// The plan for a file, which need not have been saved yet.
pub fn show(context: &Context, args: &PlanArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    // Before connecting: it holds whether or not the hosts are there.
    if let Some(note) = commands::apply::later(&context.cluster, texts) {
        eprintln!("{WARN}!{WARN:#} {}", texts.note(&note));
    }
    let (runtime, planned) = make(context, args, Aim::default(), texts)?;
    if let Some(path) = &args.output {
        let bytes = serde_json::to_vec_pretty(&planned.plan).unwrap_or_default();
        runner::journal::write_private(path, &bytes)?;
    }
    if args.json {
        println!("{}", serde_json::to_string_pretty(&planned.plan).unwrap_or_default());
    } else {
        // The pager's Ctrl-C needs the runtime to listen.
        let listening = runtime.enter();
        let whole = render::plan::show(&context.cluster, &planned.plan, args.details, texts);
        drop(listening);
        let present = planned.facts.values().filter_map(|f| f.state.as_ref()).max_by_key(|s| s.version());
        let before = present.and_then(|state| model::parse(&state.file).ok());
        survives(before.as_ref(), &context.cluster, texts)?;
        if !whole {
            println!("\n{}", texts.get("plan-details", &[("file", render::next::argument(&args.file.file))]));
        }
        if !planned.plan.is_empty() && args.output.is_none() {
            render::next::step("next-plan", &args.file.file, texts);
        }
    }
    Ok(ExitCode::from(if planned.plan.absent.is_empty() { exit::DONE } else { exit::DEGRADED }))
}

/// Observes the hosts and plans; nothing is changed.
pub fn make(context: &Context, args: &PlanArgs, aim: Aim, texts: &Texts) -> Result<(Runtime, Planned), Failure> {
    dry_run(context, args, aim, texts, runner::apply::plan_only)
}

/// Runs a read-only `check` with the inputs that `apply` would have.
pub fn dry_run<T>(
    context: &Context,
    args: &PlanArgs,
    aim: Aim,
    texts: &Texts,
    check: impl AsyncFnOnce(&ApplyOptions, &mut Fleet) -> Result<T, runner::Error>,
) -> Result<(Runtime, T), Failure> {
    let mut options = options(context, args, aim, texts)?;
    let (runtime, mut fleet) = commands::apply::connect(context, &args.file, &mut options, texts)?;
    let planned =
        runtime.block_on(check(&options, &mut fleet)).map_err(|e| Failure::of_run(e, &context.text, texts))?;
    Ok((runtime, planned))
}

/// The inputs of a dry run, without the secrets that the file refers to.
pub fn options(context: &Context, args: &PlanArgs, aim: Aim, texts: &Texts) -> Result<ApplyOptions, Failure> {
    let mut cluster = context.cluster.clone();
    let engines = commands::engines::wanted(args.engines.as_deref(), &args.file.file, &mut cluster, texts)?;
    let (events, _) = tokio::sync::mpsc::unbounded_channel();
    let (_, stop) = tokio::sync::watch::channel(false);
    Ok(ApplyOptions {
        cluster,
        text: context.text.clone(),
        directory: context.directory.clone(),
        selection: commands::apply::selection(&args.select, &context.cluster)?,
        saved: None,
        from_generation: args.from_generation,
        recover_with: commands::apply::recovered(args.recover_with.as_deref(), &context.cluster)?,
        engines,
        upgrade: aim.upgrade,
        renew: aim.renew,
        passwords: aim.authorities.iter().flat_map(Authorities::given).collect(),
        holder: String::new(),
        hold: None,
        events,
        stop,
    })
}

/// A plan for a file, or for parts of it.
pub fn of_file(file: FileArgs, only: Vec<String>) -> PlanArgs {
    let select = SelectArgs { only, except: vec![], numbers: None };
    PlanArgs {
        file,
        select,
        details: false,
        engines: None,
        recover_with: None,
        output: None,
        from_generation: None,
        remove_hosts: false,
        json: false,
    }
}
