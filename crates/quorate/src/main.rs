//! The binary. A command parses its arguments (`cli`, `args`), calls a workflow of the `ops` crate (`commands`), and renders its
//! events and result (`terminal`, `render`). `linux` has the lab, and the hidden commands that run on hosts.

#[macro_use]
mod output;

mod args;
mod build_id;
mod cli;
mod commands;
mod exit;
#[cfg_attr(not(target_os = "linux"), path = "linux/unavailable.rs")]
mod linux;
mod render;
mod terminal;
mod usage;

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use wire::Note;

use crate::args::{NodeAction, SecretAction, SnapshotAction};
use crate::cli::{Cli, Command};
use crate::commands::db::DbAction;
use crate::commands::{backup, bootstrap, service};
use crate::output::init_logging;
use crate::terminal::block_on;

fn main() -> ExitCode {
    // keepalived runs `quorate verdict` once a second on every host, so handle it before any other setup.
    let argv = usage::normalize_dashes(std::env::args_os());
    if let Some(code) = linux::try_run_verdict(&argv) {
        return code;
    }
    // This is the only crypto provider compiled in. Installing it twice is harmless.
    net::crypto::install_provider();
    if let Some(code) = linux::serve_helper(&argv) {
        return code;
    }

    let texts = Texts::choose(args::language(&argv).as_deref());
    if usage::completion::try_complete(&texts) {
        return ExitCode::SUCCESS;
    }
    let usage::Invocation { cli, file, is_read_only, .. } = match usage::parse(&argv, &texts) {
        Ok(parsed) => parsed,
        Err(code) => return code,
    };
    if file.as_ref().is_some_and(|file| file.origin == usage::cluster_file::Origin::Variable) {
        terminal::announce_cluster_file();
    }
    let texts = usage::suggested::with_cluster_file(texts, file.as_ref().map(|file| file.path.as_path()));
    let changes_cluster = !is_read_only && changes_cluster(&cli.command);
    // After `destroy` there is no history, and connecting again would leave files on the hosts.
    if !matches!(cli.command, Command::Destroy(_)) {
        terminal::audit::begin(&argv);
    }
    let code = match run(cli, &texts) {
        Ok(code) => code,
        Err(failure) => {
            render::failure::report(&failure, &texts);
            if changes_cluster {
                render::report_if_unchanged(&texts);
            }
            exit::of_failure(failure.kind)
        }
    };
    terminal::audit::finish(code);
    match output::write_error() {
        Some(error) => {
            let note = Note::new("output-incomplete").with("error", error);
            render::failure::show(&Failure::failed(note), &texts);
            ExitCode::from(exit::FAILED)
        }
        None => code,
    }
}

/// Whether the command can change the cluster. If it fails before any change, the operator is told so.
fn changes_cluster(command: &Command) -> bool {
    match command {
        Command::Apply(_)
        | Command::Upgrade(_)
        | Command::Maintenance(_)
        | Command::Destroy(_)
        | Command::Platform(commands::platform::Action::Restore(_))
        | Command::Service(service::Action::Restart(_) | service::Action::Stop(_) | service::Action::Start(_))
        | Command::Backup(backup::Action::Create(_) | backup::Action::Restore(_))
        | Command::Storage(commands::storage::Action::Legacy(backup::legacy::Storage::Restore(_))) => true,
        Command::Handover(args) => args.update_region,
        Command::Kubeconfig(args) => args.changes_cluster(),
        Command::Node(args) => !matches!(args.action, NodeAction::List { .. } | NodeAction::OkToStop { .. }),
        Command::Db(args) => !matches!(args.action, DbAction::Status(_) | DbAction::Verify(_) | DbAction::Search(_)),
        Command::Secret(args) => !matches!(args.action, SecretAction::Show { .. }),
        Command::Snapshot(args) => !matches!(
            args.action,
            SnapshotAction::Save { .. } | SnapshotAction::Legacy(backup::legacy::Snapshot::List(_))
        ),
        Command::Bootstrap(action) => !matches!(
            action,
            bootstrap::Action::Status { .. } | bootstrap::Action::Uploads { .. } | bootstrap::Action::Hook(_)
        ),
        _ => false,
    }
}

fn run(cli: Cli, texts: &Texts) -> Result<ExitCode, Failure> {
    match cli.command {
        Command::Init(args) => commands::init::run(&args, texts),
        Command::Console(args) => block_on(commands::console::run(args, texts)),
        Command::Check(args) => commands::check::run(&args, texts),
        Command::Plan(args) => block_on(commands::plan::run(args, texts)),
        Command::Apply(args) => block_on(commands::apply::run(args, texts)),
        Command::Status(args) => block_on(commands::status::run(&args, texts)),
        Command::History(args) => block_on(commands::history::run(&args, texts)),
        Command::Logs(args) => block_on(commands::logs::run(args, texts)),
        Command::Config(action) => block_on(commands::config::run(&action, texts)),
        Command::SupportBundle(args) => block_on(commands::support_bundle::run(args, texts)),
        Command::Drill(args) => block_on(commands::drill::run(&args, texts)),
        Command::Survive(args) => commands::survive::run(&args, texts),
        Command::Exec(args) => block_on(commands::exec::run(&args, texts)),
        Command::Db(args) => commands::db::run(args, texts),
        Command::Backup(action) => backup::run(action, texts),
        Command::Destroy(args) => block_on(commands::destroy::run(&args, texts)),
        Command::Secret(args) => block_on(commands::secret::run(args, texts)),
        Command::Alerts(args) => commands::alerts::run(&args, texts),
        Command::Export(export) => commands::export::run(&export, texts),
        Command::Service(action) => service::run(&action, texts),
        Command::Storage(action) => {
            init_logging();
            commands::storage::run(action, texts)
        }
        Command::Kubeconfig(args) => block_on(commands::kubeconfig::run(&args, texts)),
        Command::Schema => commands::schema::run(),
        Command::Completions { shell } => usage::completion::register(shell),
        Command::Man { directory } => usage::man::write(&directory),
        Command::Engines(args) => commands::engines::run(&args, texts),
        Command::Bundle(action) => commands::bundle::run(&action, texts),
        Command::Bootstrap(action) => bootstrap::run(&action, texts),
        Command::Node(args) => block_on(commands::node::run(args, texts)),
        Command::Upgrade(args) => block_on(commands::upgrade::run(args, texts)),
        Command::Maintenance(args) => block_on(commands::maintenance::run(&args, texts)),
        Command::Platform(action) => block_on(commands::platform::run(action, texts)),
        Command::Handover(args) => block_on(commands::handover::run(&args, texts)),
        Command::Snapshot(args) => commands::snapshot::run(args.action, texts),
        Command::Lab(args) => linux::run_lab(args, texts),
        Command::Watch { file } => {
            init_logging();
            commands::watch::watch(&file, texts)
        }
        Command::OnHost(command) => linux::run_on_host(command),
    }
}
