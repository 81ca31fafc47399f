//! `quorate service`: lists and restarts service instances. Its hidden subcommands are the hooks and daemons that units
//! run on the hosts.

use std::process::ExitCode;
use std::time::Duration;

use clap::{Args, Subcommand};
use clap_complete::engine::ArgValueCandidates;
use host_etcd::integrity;
use host_service::hooks;
use host_service::singleton::{fence, keeper, state};
use ipnet::IpNet;
use messages::Texts;
use model::HostName;
use ops::{Failure, comma_separated};
use planner::instances::InstanceHealth;
use wire::text::printable;

use crate::args::{FileArgs, Listed};
use crate::terminal::{self, View, block_on};
use crate::usage::complete;
use crate::{exit, output, render};

#[derive(Debug, Subcommand)]
pub enum Action {
    /// List each instance with its state, health, role and restart count
    List(ListArgs),
    /// Rolling restart: drain and restart one instance at a time, waiting for each to be healthy
    Restart(RestartArgs),
    #[command(flatten)]
    Hook(Hook),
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
    host: Option<Listed>,
    /// Skip the confirmation prompt, even if the restart causes an outage
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    file: FileArgs,
}

#[derive(Debug, Subcommand)]
pub enum Hook {
    #[command(hide = true)]
    Starting { name: String },
    #[command(hide = true)]
    Started { name: String },
    #[command(hide = true)]
    Stopping { name: String, seconds: u64, ports: Vec<u16> },
    #[command(hide = true)]
    Keep { name: String, server: String, seconds: u64, vip: Option<IpNet> },
    #[command(hide = true)]
    KeeperStarted { name: String },
    #[command(hide = true)]
    KeeperStopping { name: String },
    #[command(hide = true)]
    KeeperStopped { name: String, server: String, vip: Option<IpNet> },
    #[command(hide = true)]
    FenceStarting,
    #[command(hide = true)]
    Fence,
    #[command(hide = true)]
    EtcdStarting { unit: String },
    #[command(hide = true)]
    EtcdStopped { unit: String },
    #[command(hide = true)]
    EtcdMonitor { unit: String },
    #[command(hide = true)]
    GaleraStarting,
}

pub fn run(action: &Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::List(args) => block_on(list(args, texts)),
        Action::Restart(args) => block_on(restart(args, texts)),
        Action::Hook(hook) => run_hook(hook),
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
    // The table has the others.
    for (host, why) in listing.unreachable.iter().filter(|(h, _)| listing.instances.iter().all(|it| it.host != **h)) {
        eprintln!("{host}: {}", printable(&texts.note(why)));
    }
    Ok(ExitCode::SUCCESS)
}

async fn restart(args: &RestartArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let hosts: Vec<_> = args.host.iter().flat_map(|hosts| &hosts.0).cloned().map(HostName).collect();
    let (session, file) = terminal::open(&args.file, View::yes(args.yes), texts)?;
    let done = ops::service::restart(&session, &file, &args.name, &hosts).await?;
    render::instances::show(&done.instances, texts);
    let line = |id, hosts: &[HostName]| {
        println!("{}", texts.get(id, &[("service", args.name.clone()), ("hosts", comma_separated(hosts))]));
    };
    line("restart-done", &done.restarted);
    if !done.skipped.is_empty() {
        line("restart-skipped", &done.skipped);
    }
    let healthy = done.instances.iter().all(|instance| instance.health == InstanceHealth::Healthy);
    Ok(ExitCode::from(if healthy && done.skipped.is_empty() { exit::DONE } else { exit::DEGRADED }))
}

fn run_hook(hook: &Hook) -> Result<ExitCode, Failure> {
    output::log();
    let done = match hook {
        Hook::Starting { name } => hooks::starting(name),
        Hook::Started { name } => hooks::started(name),
        Hook::Stopping { name, seconds, ports } => hooks::stopping(name, ports, Duration::from_secs(*seconds)),
        Hook::Keep { name, server, seconds, vip } => keeper::keep(name, server, Duration::from_secs(*seconds), *vip),
        Hook::KeeperStarted { name } => state::started(name),
        Hook::KeeperStopping { name } => state::stopping(name),
        Hook::KeeperStopped { name, server, vip } => state::stopped(name, server, *vip),
        Hook::FenceStarting => fence::starting(),
        Hook::Fence => fence::watch(),
        Hook::EtcdStarting { unit } => integrity::starting(unit),
        Hook::EtcdStopped { unit } => integrity::stopped(unit),
        Hook::EtcdMonitor { unit } => integrity::monitor(unit),
        Hook::GaleraStarting => host_database::galera::starting(),
    };
    done.map(|()| ExitCode::SUCCESS).map_err(|error| Failure::failed(error.note()))
}
