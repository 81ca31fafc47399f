//! `quorate node`: adds, removes and maintains hosts.

use std::path::PathBuf;
use std::process::ExitCode;

use messages::Texts;
use ops::maintenance::Purpose;
use ops::node::{NewHost, RemoveOptions};
use ops::run::RunOptions;
use ops::{Failure, comma_separated};
use serde_json::json;
use wire::Note;

use super::{destroy, host_args, maintenance, plan};
use crate::args::{FileArgs, NodeAction, NodeArgs, RemovalArgs};
use crate::terminal::{self, View};
use crate::{exit, render};

pub async fn run(args: NodeArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        NodeAction::Add { hosts, roles, file, .. } => return add(&hosts.0, &roles.0, &file, texts).await,
        NodeAction::Readdress(args) => return super::readdress_rename::readdress(args, texts).await,
        NodeAction::Rename(args) => return super::readdress_rename::rename(args, texts).await,
        NodeAction::Clean(args) => return destroy::clean(&args, texts).await,
        NodeAction::Remove(args) => {
            let hosts = host_args::parse_names(&args.hosts.0, &args.removal.file.file)?;
            let (session, file) = terminal::open(&args.removal.file, View::yes(args.removal.yes), texts)?;
            let removed = ops::node::remove(&session, &file, &hosts, options(&args.removal, vec![])).await?;
            render::result(&removed);
            return Ok(exit::of_removal(&removed));
        }
        NodeAction::Replace { host, successor, engines, removal } => {
            let (session, file) = terminal::open(&removal.file, View::yes(removal.yes), texts)?;
            let (host, successor) = (model::HostName(host), NewHost::parse(&successor)?);
            let removed = ops::node::replace(&session, &file, &host, &successor, options(&removal, engines)).await?;
            render::result(&removed);
            return Ok(exit::of_removal(&removed));
        }
        NodeAction::List { json, file } => {
            let (session, file) = terminal::open(&file, View::json(json), texts)?;
            let health = ops::status::health(&session, &file).await?;
            if json {
                render::status::json(&health.hosts, texts);
            } else {
                render::status::hosts(&health, texts);
            }
        }
        NodeAction::Drain { hosts, lock, file, .. } => {
            maintenance::enter(&hosts.0, &file, &lock, Purpose::Drain, texts).await?
        }
        NodeAction::Undrain { hosts, file, .. } => maintenance::exit(&hosts.0, &file, Purpose::Drain, texts).await?,
        NodeAction::Fence { host, yes, file, .. } => {
            let (session, file) = terminal::open(&file, View::yes(yes), texts)?;
            ops::node::fence(&session, &file, &host.as_str().into()).await?;
            render::result(&json!({ "host": host }));
        }
        NodeAction::Reboot { hosts, yes, file, .. } => {
            let hosts = host_args::parse_names(&hosts.0, &file.file)?;
            let (session, file) = terminal::open(&file, View::yes(yes), texts)?;
            let health = ops::reboot::reboot(&session, &file, &hosts).await?;
            render::result(&json!({ "hosts": hosts, "health": health }));
        }
        NodeAction::OkToStop { hosts, file, .. } => {
            let hosts = host_args::parse_names(&hosts.0, &file.file)?;
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            let impact = ops::maintenance::ok_to_stop(&session, &file, &hosts).await?;
            let notes = Vec::from_iter(impact.notes.iter().map(|note| render::note_json(note, texts)));
            render::result(&json!({ "hosts": hosts, "impact": notes }));
            let verdict = if impact.notes.is_empty() { "node-ok-to-stop" } else { "node-ok-to-stop-with-impact" };
            println!("{}", texts.get(verdict, &[("hosts", comma_separated(&hosts))]));
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn options(args: &RemovalArgs, engines: Vec<PathBuf>) -> RemoveOptions {
    let RemovalArgs { lost, delete_data, keep_authorities, from_generation, yes, .. } = *args;
    let run = RunOptions { from_generation, engines, ..RunOptions::default() };
    RemoveOptions { lost, delete_data, skip_ca_rotation: keep_authorities, unattended: yes, run }
}

async fn add(specs: &[String], roles: &[String], args: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let roles = ops::node::parse_roles(roles)?;
    if let Some(second) = args.file.to_str().filter(|arg| NewHost::parse(arg).is_ok() && !args.file.exists()) {
        return Err(Failure::input(Note::new("node-commas").with("first", specs.join(",")).with("second", second)));
    }
    let (session, file) = terminal::open(args, View::default(), texts)?;
    let hosts = specs.iter().map(|host| NewHost::parse(host)).collect::<Result<Vec<_>, _>>()?;
    let (next, planned) = ops::node::add(&session, &file, &hosts, &roles).await?;
    plan::show(&next, &planned, false, true, texts)?;
    render::result(&planned.plan);
    eprintln!("{}", texts.get("node-added", &[("path", file.path.display().to_string())]));
    Ok(plan::exit_code(&planned))
}
