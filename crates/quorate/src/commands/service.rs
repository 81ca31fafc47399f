//! `quorate service`: lists, restarts, stops and starts service instances.

use std::process::ExitCode;

use clap::{Args, Subcommand};
use clap_complete::engine::ArgValueCandidates;
use messages::Texts;
use model::HostName;
use ops::service::Switched;
use ops::{ClusterFile, Failure, Session, comma_separated};
use wire::text::printable;

use crate::args::complete;
use crate::args::{CommaList, FileArgs};
use crate::terminal::{self, View, block_on};
use crate::{exit, linux, render};

#[derive(Debug, Subcommand)]
pub enum Action {
    /// List each instance with its state, health, role and restart count
    List(ListArgs),
    /// Rolling restart: drain and restart one instance at a time, waiting for each to be healthy
    Restart(RestartArgs),
    /// Stop services on all their hosts, and keep them stopped until `service start`
    Stop(SwitchArgs),
    /// Start stopped services, and wait until they are healthy
    Start(SwitchArgs),
    #[command(flatten)]
    Hook(linux::ServiceHook),
}

#[derive(Debug, Args)]
pub struct ListArgs {
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    file: FileArgs,
}

#[derive(Debug, Args)]
pub struct RestartArgs {
    /// The service
    #[arg(add = ArgValueCandidates::new(complete::services))]
    name: String,
    /// Restart only the instances on these hosts, such as node1,node2
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    host: Option<CommaList>,
    /// Skip the confirmation prompt, even if the restart causes an outage
    #[arg(long, short)]
    yes: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    file: FileArgs,
}

// clap allows a positional argument after a list only behind `--`.
#[derive(Debug, Args)]
#[command(mut_arg("file", |file| file.last(true)))]
pub struct SwitchArgs {
    /// The services
    #[arg(required = true, value_name = "NAME", value_delimiter = ',', add = ArgValueCandidates::new(complete::services))]
    names: Vec<String>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    yes: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    file: FileArgs,
}

impl SwitchArgs {
    /// As in other commands, the last argument can be the cluster file. No service has a dot or a slash in its name.
    fn open(&self, texts: &Texts) -> Result<(Session, ClusterFile, &[String]), Failure> {
        let (file, names) = match self.names.split_last() {
            Some((last, names)) if last.contains(['.', '/']) => (FileArgs { file: last.into(), ..self.file }, names),
            _ => (self.file.clone(), &self.names[..]),
        };
        let (session, file) = terminal::open(&file, View { yes: self.yes, ..View::json(self.json) }, texts)?;
        Ok((session, file, names))
    }
}

pub fn run(action: &Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::List(args) => block_on(list(args, texts)),
        Action::Restart(args) => block_on(restart(args, texts)),
        Action::Stop(args) => block_on(stop(args, texts)),
        Action::Start(args) => block_on(start(args, texts)),
        Action::Hook(hook) => linux::run_service_hook(hook),
    }
}

async fn list(args: &ListArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let listing = ops::service::list(&session, &file).await?;
    if args.json {
        render::status::json(&listing, texts);
        return Ok(ExitCode::SUCCESS);
    }
    render::instances::show(&listing.instances, texts);
    // The other unreachable hosts are already in the table.
    for (host, why) in listing.unreachable.iter().filter(|(h, _)| listing.instances.iter().all(|it| it.host != **h)) {
        eprintln!("{host}: {}", printable(&texts.note(why)));
    }
    Ok(ExitCode::SUCCESS)
}

async fn restart(args: &RestartArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let hosts: Vec<_> = args.host.iter().flat_map(|hosts| &hosts.0).cloned().map(HostName).collect();
    let (session, file) = terminal::open(&args.file, View { yes: args.yes, ..View::json(args.json) }, texts)?;
    let done = ops::service::restart(&session, &file, &args.name, &hosts).await?;
    if args.json {
        render::status::json(&done, texts);
    } else {
        render::instances::show(&done.instances, texts);
    }
    let line = |id, hosts: &[HostName]| {
        println!("{}", texts.get(id, &[("service", args.name.clone()), ("hosts", comma_separated(hosts))]));
    };
    line("restart-done", &done.restarted);
    if !done.skipped.is_empty() {
        line("restart-skipped", &done.skipped);
    }
    Ok(ExitCode::from(if done.is_complete() { exit::DONE } else { exit::DEGRADED }))
}

async fn stop(args: &SwitchArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file, names) = args.open(texts)?;
    let done = ops::service::stop(&session, &file, names).await?;
    if args.json {
        render::status::json(&done, texts);
    }
    println!("{}", summary("service-stop-done", &done, texts));
    Ok(ExitCode::SUCCESS)
}

async fn start(args: &SwitchArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file, names) = args.open(texts)?;
    let done = ops::service::start(&session, &file, names).await?;
    if args.json {
        render::status::json(&done, texts);
    } else {
        render::instances::show(&done.instances, texts);
    }
    let is_partial = done.instances.iter().any(|instance| instance.state == planner::instances::UnitState::Unknown);
    println!("{}", summary(if is_partial { "service-start-partial" } else { "service-start-done" }, &done, texts));
    Ok(ExitCode::from(if ops::service::are_healthy(&done.instances) { exit::DONE } else { exit::DEGRADED }))
}

fn summary(id: &str, done: &Switched, texts: &Texts) -> String {
    texts.get(id, &[("services", done.services.join(", ")), ("names", done.services.join(" "))])
}
