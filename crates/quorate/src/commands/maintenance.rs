//! Hosts that somebody works on: `quorate maintenance`, and `quorate node drain`.

use std::process::ExitCode;
use std::time::Duration;

use messages::Texts;
use model::{BackupTo, Cluster, HostName};
use runner::Fleet;
use runner::maintenance::{led, listed, note, spare, until_free};
use ssh::Limits;
use tokio::runtime::Runtime;
use wire::Note;
use wire::maintenance::Maintained;

use crate::args::{FileArgs, MaintenanceAction, MaintenanceArgs};
use crate::commands::node::{known, one_word};
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::{exit, render, running};

/// For agents to see that they are to leave, and for others to take over.
const LIMIT: Duration = Duration::from_secs(30);

pub fn run(args: &MaintenanceArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match &args.action {
        MaintenanceAction::Enter { hosts, file } => enter(&hosts.0, file, true, texts),
        MaintenanceAction::Exit { hosts, file } => leave(&hosts.0, file, true, texts),
    }
}

/// The cluster, and those of its hosts that are meant.
struct Reached {
    context: Context,
    runtime: Runtime,
    fleet: Fleet,
    names: Vec<HostName>,
}

fn reach(hosts: &[String], file: &FileArgs, ends: bool, texts: &Texts) -> Result<Reached, Failure> {
    one_word(hosts, &file.file)?;
    let context = Context::load(&file.file, texts)?;
    let (context, runtime, mut fleet) = running::connect(context, file, Limits::default(), texts)?;
    let names: Vec<HostName> = hosts.iter().map(|name| HostName::from(name.as_str())).collect();
    // An earlier release has left hosts in maintenance that it removed.
    let resting = if ends { runtime.block_on(listed(&mut fleet)) } else { vec![] };
    let others: Vec<_> = names.iter().filter(|name| resting.iter().all(|m| m.host != name.0)).cloned().collect();
    known(&context.cluster, &others)?;
    if let Some(why) = fleet.absent.values().next().filter(|_| fleet.links.is_empty()) {
        return Err(Failure::note(exit::FAILED, Note::new("maintenance-nobody").with_note("why", &cause(why))));
    }
    Ok(Reached { context, runtime, fleet, names })
}

/// Has others take over what these hosts lead, for as long as nobody says otherwise. `quiet`: they will be stopped, so this is
/// refused where something would be lost, and alerts about missing members wait.
pub fn enter(hosts: &[String], file: &FileArgs, quiet: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    free(hosts, file, quiet, texts)?;
    let text = if quiet { "maintenance-entered" } else { "node-drained" };
    println!("{}", texts.get(text, &[("hosts", hosts.join(", ")), ("word", hosts.join(","))]));
    Ok(ExitCode::SUCCESS)
}

/// The same without a word.
pub fn free(hosts: &[String], file: &FileArgs, quiet: bool, texts: &Texts) -> Result<(), Failure> {
    let Reached { context, runtime, mut fleet, names } = reach(hosts, file, false, texts)?;
    let left = runtime.block_on(async {
        let former = listed(&mut fleet).await;
        let mut maintained: Vec<_> = former.iter().filter(|m| !hosts.contains(&m.host)).cloned().collect();
        if quiet {
            spare(&context.cluster, &names, &mut fleet).await?;
        } else {
            runner::remove::drainable(&context.cluster, &names, &mut fleet).await?;
        }
        let since_ms = runner::observe::now_ms();
        let new = |host: &String| Maintained { host: host.clone(), since_ms, by: context::operator(), quiet };
        maintained.extend(hosts.iter().map(new));
        if !quiet && context.cluster.hosts.iter().all(|host| maintained.iter().any(|m| m.host == host.name.0)) {
            return Err(Note::new("drain-nobody-left").into());
        }
        let before = led(&context.cluster, &mut fleet).await;
        note(&mut fleet, &maintained).await?;
        if let Err(why) = runner::maintenance::drain(&context.cluster, &names, &mut fleet).await {
            // A host that still has its pods must not look as if it may be stopped.
            note(&mut fleet, &former).await?;
            return Err(why);
        }
        Ok::<_, runner::Error>(until_free(&context.cluster, &mut fleet, &names, &before, LIMIT).await)
    })?;
    if let Some((host, led)) = left.first_key_value() {
        let what: Vec<_> = led.iter().map(|choice| render::status::lead(choice, texts)).collect();
        let note = Note::new("maintenance-still-leads").with("host", host).with("what", what.join(", "));
        let note =
            note.with("ends", if quiet { "maintenance exit" } else { "node undrain" }).with("hosts", hosts.join(","));
        return Err(Failure::note(exit::FAILED, note));
    }
    if let Some((host, why)) = names.iter().find_map(|host| fleet.absent.get_key_value(host)) {
        let note = Note::new("maintenance-unseen").with("host", host).with_note("why", &cause(why));
        return Err(Failure::note(exit::DEGRADED, note));
    }
    for vip in runner::maintenance::of_platform(&context.cluster) {
        eprintln!("{}", texts.get("maintenance-platform", &[("vip", vip.to_string())]));
    }
    if quiet {
        warn_of_backups(&context.cluster, &names, texts);
    }
    Ok(())
}

/// No capability needs them, so no refusal names them.
pub fn warn_of_backups(cluster: &Cluster, stopped: &[HostName], texts: &Texts) {
    if let Some(BackupTo::Directory { host, .. }) = cluster.backups_to()
        && stopped.contains(host)
    {
        eprintln!("{}", texts.get("stop-has-backups", &[("host", host.to_string())]));
    }
}

/// Why a host was not reached, without the advice that goes with it elsewhere.
fn cause(absent: &Note) -> Note {
    absent.inner("error").unwrap_or_else(|| absent.clone())
}

/// Lets them lead again; nothing moves back by that. `quiet`: the operator spoke of maintenance, not of a drain.
pub fn leave(hosts: &[String], file: &FileArgs, quiet: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let Ended { listed, silent } = end(hosts, file, texts)?;
    let (were, others): (Vec<_>, Vec<_>) =
        hosts.iter().cloned().partition(|host| listed.iter().any(|m| m.host == *host));
    let too = listed.into_iter().filter(|m| m.quiet && !quiet && hosts.contains(&m.host)).map(|m| m.host).collect();
    for (text, hosts) in [("maintenance-left", were), ("maintenance-ended-too", too), ("maintenance-was-not", others)] {
        if !hosts.is_empty() {
            println!("{}", texts.get(text, &[("hosts", hosts.join(", "))]));
        }
    }
    if !silent.is_empty() {
        println!("{}", texts.get("maintenance-told-later", &[("hosts", silent.join(", "))]));
    }
    Ok(ExitCode::SUCCESS)
}

/// What an end of maintenance came upon.
pub struct Ended {
    /// Who was in maintenance or drained.
    pub listed: Vec<Maintained>,
    /// Those of the hosts that hear of it later.
    pub silent: Vec<String>,
}

/// The same without a word.
pub fn end(hosts: &[String], file: &FileArgs, texts: &Texts) -> Result<Ended, Failure> {
    let Reached { runtime, mut fleet, names, .. } = reach(hosts, file, true, texts)?;
    let listed = runtime.block_on(async {
        let before = listed(&mut fleet).await;
        let maintained: Vec<_> = before.iter().filter(|m| !hosts.contains(&m.host)).cloned().collect();
        note(&mut fleet, &maintained).await?;
        Ok::<_, runner::Error>(before)
    })?;
    let silent = names.iter().filter(|name| fleet.absent.contains_key(name)).map(ToString::to_string).collect();
    Ok(Ended { listed, silent })
}
