//! `quorate maintenance`, and `quorate node drain`.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::maintenance::Purpose;
use serde_json::json;

use crate::args::{FileArgs, LockArgs, MaintenanceAction, MaintenanceArgs};
use crate::render;
use crate::terminal::{self, View};

pub async fn run(args: &MaintenanceArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match &args.action {
        MaintenanceAction::Enter { hosts, force: true, yes, lock, file, .. } => {
            force_enter(&hosts.0, file, lock, *yes, texts).await?
        }
        MaintenanceAction::Enter { hosts, lock, file, .. } => enter(&hosts.0, file, lock, Purpose::Stop, texts).await?,
        MaintenanceAction::Exit { hosts, file, .. } => exit(&hosts.0, file, Purpose::Stop, texts).await?,
    }
    Ok(ExitCode::SUCCESS)
}

pub async fn enter(
    hosts: &[String],
    args: &FileArgs,
    lock: &LockArgs,
    purpose: Purpose,
    texts: &Texts,
) -> Result<(), Failure> {
    let names = super::host_args::parse_names(hosts, &args.file)?;
    let (session, file) = terminal::open(args, View::default(), texts)?;
    ops::maintenance::enter(&session.if_locked(lock.if_locked()), &file, &names, purpose).await?;
    render::result(&json!({ "hosts": names, "outage": [] }));
    let text = if purpose == Purpose::Stop { "maintenance-entered" } else { "node-drained" };
    println!("{}", texts.get(text, &[("hosts", hosts.join(", ")), ("word", hosts.join(","))]));
    Ok(())
}

async fn force_enter(
    hosts: &[String],
    args: &FileArgs,
    lock: &LockArgs,
    yes: bool,
    texts: &Texts,
) -> Result<(), Failure> {
    let names = super::host_args::parse_names(hosts, &args.file)?;
    let (session, file) = terminal::open(args, View::yes(yes), texts)?;
    let forced = ops::maintenance::force_enter(&session.if_locked(lock.if_locked()), &file, &names).await?;
    render::result(&json!({ "hosts": names, "outage": forced.outage }));
    let text = if forced.outage.is_empty() { "maintenance-entered" } else { "maintenance-forced" };
    let outage = texts.list(forced.outage.iter().map(|id| texts.subject(id)));
    println!("{}", texts.get(text, &[("hosts", hosts.join(", ")), ("word", hosts.join(",")), ("outage", outage)]));
    Ok(())
}

/// Ends both maintenance and drain. `purpose` only selects the messages.
pub async fn exit(hosts: &[String], args: &FileArgs, purpose: Purpose, texts: &Texts) -> Result<(), Failure> {
    let names = super::host_args::parse_names(hosts, &args.file)?;
    let (session, file) = terminal::open(args, View::default(), texts)?;
    let exited = ops::maintenance::exit(&session, &file, &names).await?;
    render::result(&exited);
    for (id, hosts) in exited.messages(&names, purpose) {
        println!("{}", texts.get(id, &[("hosts", hosts)]));
    }
    Ok(())
}
