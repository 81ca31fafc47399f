//! `quorate service`: what a service's unit runs around its server, and the daemons of services that run once.

use std::process::ExitCode;
use std::time::Duration;

use clap::Subcommand;
use host_etcd::integrity;
use host_service::hooks;
use host_service::singleton::{fence, keeper, state};
use ipnet::IpNet;
use ops::Failure;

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

pub fn run(hook: &Hook) -> Result<ExitCode, Failure> {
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
        Hook::GaleraStarting => host_database::galera::choose_donors(),
    };
    done.map(|()| ExitCode::SUCCESS).map_err(|error| Failure::failed(error.note()))
}
