//! The hidden subcommands of `backup`, `service`, `storage` and `bootstrap`, which units run on hosts.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::Subcommand;
use host_etcd::integrity;
use host_service::hooks;
use host_service::singleton::{controller, fence, state};
use host_storage::glusterfs::{admission, binaries, client, healing, hosts_file, refill, scrub};
use host_storage::{mount_point, mount_watcher, nfs};
use ipnet::IpNet;
use ops::Failure;

use crate::output::init_logging;

/// The timers of a host's backups. Each does its work only if that is due.
#[derive(Debug, Subcommand)]
pub enum BackupHook {
    #[command(hide = true)]
    Take,
    #[command(hide = true)]
    Ship,
    #[command(hide = true)]
    Files,
    #[command(hide = true)]
    Snapshots,
}

pub fn run_backup_hook(hook: &BackupHook) -> ExitCode {
    match hook {
        BackupHook::Take => host_backup::run_backup_timer(),
        BackupHook::Ship => host_backup::run_archive_timer(),
        BackupHook::Files => host_backup::run_files_timer(host_storage::glusterfs::peers::ensure_current),
        BackupHook::Snapshots => host_backup::run_snapshot_timer(),
    }
}

#[derive(Debug, Subcommand)]
pub enum ServiceHook {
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

pub fn run_service_hook(hook: &ServiceHook) -> Result<ExitCode, Failure> {
    init_logging();
    let result = match hook {
        ServiceHook::Starting { name } => hooks::starting(name),
        ServiceHook::Started { name } => hooks::started(name),
        ServiceHook::Stopping { name, seconds, ports } => hooks::stopping(name, ports, Duration::from_secs(*seconds)),
        ServiceHook::Keep { name, server, seconds, vip } => {
            controller::run_controller(name, server, Duration::from_secs(*seconds), *vip)
        }
        ServiceHook::KeeperStarted { name } => state::started(name),
        ServiceHook::KeeperStopping { name } => state::stopping(name),
        ServiceHook::KeeperStopped { name, server, vip } => state::stopped(name, server, *vip),
        ServiceHook::FenceStarting => fence::restore_rules(),
        ServiceHook::Fence => fence::watch(),
        ServiceHook::EtcdStarting { unit } => integrity::pre_start(unit),
        ServiceHook::EtcdStopped { unit } => integrity::post_stop(unit),
        ServiceHook::EtcdMonitor { unit } => integrity::monitor(unit),
        ServiceHook::GaleraStarting => host_database::galera::pre_start(),
    };
    result.map(|()| ExitCode::SUCCESS).map_err(|error| Failure::failed(error.note()))
}

#[derive(Debug, Subcommand)]
pub enum StorageHook {
    #[command(hide = true)]
    BrickStarting { directory: PathBuf },
    #[command(hide = true)]
    Inside {
        program: String,
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    #[command(hide = true)]
    WatchBrick,
    // Operators run these four on a storage host.
    #[command(hide = true)]
    AcceptBrick,
    #[command(hide = true)]
    RefillBrick,
    #[command(hide = true)]
    VerifyBrick,
    #[command(hide = true)]
    KeepCopy { path: PathBuf },
    #[command(hide = true)]
    MountStarting { path: PathBuf },
    #[command(hide = true)]
    MountStarted,
    #[command(hide = true)]
    MountReloading { client: i32 },
    #[command(hide = true)]
    MountStopped,
    #[command(hide = true)]
    Examine { examination: String },
    #[command(hide = true)]
    KeepExport { path: PathBuf },
    #[command(hide = true)]
    ExportTried,
    #[command(hide = true)]
    WatchMount,
    #[command(hide = true)]
    ServeExport { configuration: PathBuf, mount: PathBuf },
    #[command(hide = true)]
    ServeNfs,
    #[command(hide = true)]
    Wait,
}

pub fn run_storage_hook(hook: &StorageHook) -> Result<(), Failure> {
    let failed = |error: host_system::Error| Failure::failed(error.note());
    match hook {
        StorageHook::BrickStarting { directory } => admission::check_start(directory).map_err(failed)?,
        StorageHook::Inside { program, arguments } => {
            match binaries::exec_in_image(program, arguments).map_err(failed)? {}
        }
        StorageHook::WatchBrick => healing::watch().map_err(failed)?,
        StorageHook::AcceptBrick => refill::accept().map_err(failed)?,
        StorageHook::RefillBrick => refill::request().map_err(failed)?,
        StorageHook::VerifyBrick => scrub::verify().map_err(failed)?,
        StorageHook::KeepCopy { path } => scrub::keep_copy(path).map_err(failed)?,
        StorageHook::MountStarting { path } => client::prepare_mount(path).map_err(failed)?,
        StorageHook::MountStarted => client::await_mount(),
        StorageHook::MountReloading { client } => hosts_file::disconnect_replaced_bricks(*client).map_err(failed)?,
        StorageHook::MountStopped => mount_point::unmount(),
        StorageHook::Examine { examination } => {
            println!("{}", nfs::export_check::handle_request(examination).map_err(failed)?)
        }
        StorageHook::KeepExport { path } => nfs::mount::maintain(path).map_err(failed)?,
        StorageHook::ExportTried => nfs::mount::await_first_attempt(),
        StorageHook::WatchMount => {
            mount_watcher::watch(host_service::singleton::release::try_release_abandoned).map_err(failed)?
        }
        StorageHook::ServeExport { configuration, mount } => {
            host_storage::ganesha::serve(configuration, mount).map_err(failed)?
        }
        StorageHook::ServeNfs => host_storage::ganesha::server::serve().map_err(failed)?,
        StorageHook::Wait => mount_watcher::wait(),
    }
    Ok(())
}

#[derive(Debug, Subcommand)]
pub enum BootstrapHook {
    /// Keep this host equal to the other one: what its unit runs
    #[command(hide = true)]
    Keep,
}

pub fn run_bootstrap_hook(BootstrapHook::Keep: &BootstrapHook) -> Result<ExitCode, Failure> {
    init_logging();
    host_registry::daemon::run_daemon(agent::uploads::serve).map_err(|error| error.note())?;
    Ok(ExitCode::SUCCESS)
}
