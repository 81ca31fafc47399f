//! The program: one subcommand per file under `commands`, rendering under `render`, words under `locales`.

#[macro_use]
mod output;

mod args;
mod commands;
mod context;
#[path = "../../ops/src/failure.rs"]
mod failure;
#[path = "../../ops/src/files.rs"]
mod files;
mod interrupt;
#[path = "../../ops/src/secrets/source.rs"]
mod login;
mod render;
mod running;
#[path = "../../ops/src/secrets/mod.rs"]
mod secret_sources;
mod usage;

use std::process::ExitCode;

use messages::Texts;
use wire::Note;

use crate::args::{BackupWork, Cli, Command};
use crate::failure::Failure;

/// Exit codes that scripts may rely on.
pub mod exit {
    /// Done, or healthy.
    pub const DONE: u8 = 0;
    /// Something that was asked for did not get done.
    pub const FAILED: u8 = 1;
    /// Wrong input or usage.
    pub const USAGE: u8 = 2;
    /// Everything works, with less margin than the file provides.
    pub const DEGRADED: u8 = 3;
    /// A capability is down.
    pub const LOST: u8 = 4;
    /// Left at once after Ctrl-C, as shells count it.
    pub const INTERRUPTED: u8 = 130;
}

fn main() -> ExitCode {
    // keepalived asks once a second on every host: answered before anything else is set up.
    let words = usage::typed(std::env::args_os());
    if let [_, verdict, name] = words.as_slice()
        && verdict == "verdict"
    {
        return agent::ask(&name.to_string_lossy());
    }
    // The only provider compiled in; a second installation in the same process is no error.
    let _ = rustls::crypto::ring::default_provider().install_default();

    let texts = Texts::choose(usage::language(&words).as_deref());
    if usage::complete::answered(&texts) {
        return ExitCode::SUCCESS;
    }
    let (cli, file) = match usage::parse(&words, &texts) {
        Ok(understood) => understood,
        Err(code) => return code,
    };
    let texts = usage::suggested::naming(texts, file.as_deref());
    let changes_cluster = changes_cluster(&cli.command);
    let code = match run(cli, &texts) {
        Ok(code) => code,
        Err(failure) => {
            failure.print(&texts);
            if changes_cluster {
                render::report_if_unchanged(&texts);
            }
            ExitCode::from(failure.code)
        }
    };
    match output::mishap() {
        Some(error) => {
            let note = Note::new("output-incomplete").with("error", error);
            Failure::note(exit::FAILED, note).print(&texts);
            ExitCode::from(exit::FAILED)
        }
        None => code,
    }
}

/// Whether the operator needs to know, after a failure, if the command changed the cluster.
fn changes_cluster(command: &Command) -> bool {
    match command {
        Command::Apply(_)
        | Command::Node(_)
        | Command::Upgrade(_)
        | Command::Maintenance(_)
        | Command::Db(_)
        | Command::Snapshot(_)
        | Command::Secret(_)
        | Command::Destroy(_)
        | Command::Storage(commands::storage::Work::Restore(_)) => true,
        Command::Handover(args) => args.update_region,
        Command::Bootstrap(work) => !matches!(work, commands::bootstrap::Work::Keep),
        _ => false,
    }
}

fn run(cli: Cli, texts: &Texts) -> Result<ExitCode, Failure> {
    match cli.command {
        Command::Init(args) => commands::init::run(&args, texts),
        Command::Check(args) => commands::check::run(&args, texts),
        Command::Plan(args) => commands::plan::run(&args, texts),
        Command::Apply(args) if args.from.is_some() => commands::bootstrap::apply_from(args, texts),
        Command::Apply(args) => commands::apply::run(args, texts),
        Command::Status(args) => commands::status::run(&args, texts),
        Command::Drill(args) => commands::drill::run(&args, texts),
        Command::Survive(args) => commands::survive::run(&args, texts),
        Command::Exec(args) => commands::exec::run(&args, texts),
        Command::Db(args) => commands::db::run(args, texts),
        Command::Destroy(args) => commands::destroy::run(&args, texts),
        Command::Secret(args) => commands::secret::run(args, texts),
        Command::Alerts(args) => commands::alerts::run(&args, texts),
        Command::Export(what) => commands::export::run(&what, texts),
        Command::Service(hook) => {
            log();
            commands::service::run(&hook)
        }
        Command::Storage(work) => {
            log();
            commands::storage::run(&work, texts)
        }
        Command::Kubeconfig(args) => commands::kubeconfig::run(&args, texts),
        Command::KubeKeeper => {
            log();
            host_kubernetes::keep(host::delegated::run);
            Ok(ExitCode::SUCCESS)
        }
        Command::Watchdog => {
            log();
            host::watchdog::run()
        }
        Command::Schema => commands::schema::run(),
        Command::Completions { shell } => usage::complete::register(shell),
        Command::Man { directory } => usage::man::write(&directory),
        Command::Engines(args) => commands::engines::run(&args, texts),
        Command::Bundle(work) => commands::bundle::run(&work, texts),
        Command::Bootstrap(work) => commands::bootstrap::run(&work, texts),
        Command::Node(args) => commands::node::run(args, texts),
        Command::Upgrade(args) => commands::upgrade::run(args, texts),
        Command::Maintenance(args) => commands::maintenance::run(&args, texts),
        Command::Handover(args) => commands::handover::run(&args, texts),
        Command::Snapshot(args) => commands::snapshot::run(args.action, texts),
        Command::Lab(args) => commands::lab_with_file(args, texts),
        Command::Helper => Ok(host::helper::serve()),
        Command::Checksum => {
            let program = std::fs::read("/proc/self/exe").map(ssh::Program::new);
            println!("{}", program.map_err(|e| Failure::plain(exit::FAILED, e.to_string()))?.sha256());
            Ok(ExitCode::SUCCESS)
        }
        Command::UndoFault { id } => Ok(host::faults::undo_here(&id)),
        Command::Agent { config } => {
            log();
            agent::run(&config).map_err(|e| Failure::plain(exit::FAILED, e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        Command::Backup { work: BackupWork::Take } => Ok(host_backup::take_here()),
        Command::Backup { work: BackupWork::Files } => {
            Ok(host_backup::files_here(host_storage::glusterfs::peers::ensure_current))
        }
        Command::Backup { work: BackupWork::Snapshots } => Ok(host_backup::snapshots_here()),
        Command::Backup { work: BackupWork::Ship } => Ok(host_backup::ship_here()),
        Command::GaleraRecover { config } => {
            log();
            agent::recover::run(&config).map_err(|e| Failure::plain(exit::FAILED, e.to_string()))?;
            Ok(ExitCode::SUCCESS)
        }
        Command::Watch { file } => {
            log();
            commands::notify::watch(&file, texts)
        }
        Command::Notify { config } => {
            log();
            commands::notify::on_host(&config)
        }
        Command::Verdict { name } => Ok(agent::ask(&name)),
    }
}

/// Daemons log to the journal, which adds the time.
fn log() {
    let lines = tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).without_time().compact();
    lines.log_internal_errors(false).init();
}
