//! The hidden commands that start the helper and the daemons on hosts.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Subcommand;
use ops::Failure;
use wire::history::{Action, Event};

use crate::commands::watch::notification_texts;
use crate::output::init_logging;

#[derive(Debug, Subcommand)]
pub enum HostCommand {
    /// Keep this node's routes and certificates: what its unit runs
    #[command(hide = true)]
    KubeKeeper,
    /// Run the platform's release that the helper has prepared
    #[command(hide = true)]
    PlatformRelease,
    /// Patch the objects that Helm has rendered for that release
    #[command(hide = true)]
    PlatformPostRender,
    /// Restart hung proxies and remove stray virtual IPs on this host
    #[command(hide = true)]
    Watchdog,
    /// Hand this host's database roles over while it shuts down
    #[command(hide = true)]
    DatabaseHandover,
    /// Serve requests on a host
    #[command(hide = true)]
    Helper,
    /// Print this program's SHA-256, for the host that it was just sent to
    #[command(hide = true)]
    Checksum,
    /// Undo a fault of a drill on this host: what the host's own timer runs
    #[command(hide = true)]
    UndoFault { id: String },
    /// Answer the local verdicts on a host
    #[command(hide = true)]
    Agent {
        #[arg(long)]
        config: PathBuf,
    },
    /// Tell people what has failed
    #[command(hide = true)]
    Notify {
        #[arg(long)]
        config: PathBuf,
    },
    /// Serve the read-only console on a control host
    #[command(hide = true)]
    ConsoleServer {
        #[arg(long)]
        config: PathBuf,
    },
    /// Carry out a database import while this host is the writer
    #[command(hide = true)]
    ImportWorker,
    /// Bring the host's Galera member back after a full outage
    #[command(hide = true)]
    GaleraRecover {
        #[arg(long)]
        config: PathBuf,
    },
    /// Flush the replica's relay log before its acknowledgements reach the primary
    #[command(hide = true)]
    RelayForwarder,
    /// Add a run of `quorate exec` to this host's history
    #[command(hide = true)]
    RecordExec { operator: String, program: String },
    /// Ask the agent for a verdict
    #[command(hide = true)]
    Verdict { name: String },
}

pub fn run_on_host(command: HostCommand) -> Result<ExitCode, Failure> {
    match command {
        HostCommand::KubeKeeper => {
            init_logging();
            host_kubernetes::run_daemon(host::delegated::run);
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::PlatformRelease => {
            init_logging();
            host_platform::run().map(|()| ExitCode::SUCCESS).map_err(Failure::failed)
        }
        HostCommand::PlatformPostRender => {
            host_platform::post_render().map(|()| ExitCode::SUCCESS).map_err(Failure::failed)
        }
        HostCommand::Watchdog => {
            init_logging();
            host::watchdog::run()
        }
        HostCommand::DatabaseHandover => {
            agent::replication::before_shutdown().map_err(|e| Failure::failed(e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::Helper => Ok(host::helper::serve()),
        HostCommand::Checksum => {
            let hashed = std::fs::File::open("/proc/self/exe").and_then(|mut file| net::hash::digest_reader(&mut file));
            let (digest, _) = hashed.map_err(|e| Failure::failed(e.to_string()))?;
            println!("{}", digest.hex());
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::UndoFault { id } => Ok(host::faults::run_undo_command(&id)),
        HostCommand::Agent { config } => {
            init_logging();
            agent::run(&config, crate::build_id::ID).map_err(|e| Failure::failed(e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::ImportWorker => {
            init_logging();
            host_import::run_worker().map_err(|e| Failure::failed(e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::GaleraRecover { config } => {
            init_logging();
            agent::recover::run(&config).map_err(|e| Failure::failed(e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::RelayForwarder => {
            init_logging();
            agent::forwarder::run().map_err(|e| Failure::failed(e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        HostCommand::Notify { config } => {
            init_logging();
            run_notifier(&config)
        }
        HostCommand::ConsoleServer { config } => {
            init_logging();
            web_console::cluster::run(&config).map(|()| ExitCode::SUCCESS)
        }
        HostCommand::Verdict { name } => Ok(agent::query_verdict(&name)),
        HostCommand::RecordExec { operator, program } => record_exec(operator, program),
    }
}

fn record_exec(operator: String, program: String) -> Result<ExitCode, Failure> {
    let action = Action { id: String::new(), operator, address: None, command: program };
    host_system::history::append(Event::Exec(action)).map_err(|error| Failure::failed(error.to_string()))?;
    Ok(ExitCode::SUCCESS)
}

fn run_notifier(configuration: &Path) -> Result<ExitCode, Failure> {
    let failed = |error: notify::Error| Failure::failed(error.to_string());
    let config = notify::read_config(configuration).map_err(failed)?;
    let texts = notification_texts(&config.cluster);
    notify::run(&config, configuration, &|note| texts.note(note), host_system::progress::unfinished_run_age)
        .map_err(failed)?;
    Ok(ExitCode::SUCCESS)
}
