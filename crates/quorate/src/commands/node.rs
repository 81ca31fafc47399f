//! `quorate node`: hosts that come into the cluster and leave it.
//!
//! The cluster file is changed in place. Whoever changes it by hand gets the same from `apply`.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use messages::Texts;
use model::{Cluster, DatabaseMode, HostName, Role};
use runner::maintenance::spare;
use runner::remove::keeps_its_group;
use ssh::Limits;
use wire::Note;

use crate::args::{FileArgs, GoingArgs, NodeAction, NodeArgs, RemoveArgs};
use crate::commands::{clean, engines, leave, maintenance, plan, status, upgrade};
use crate::context::Context;
use crate::failure::Failure;
use crate::render::WARN;
use crate::render::file::Refused;
use crate::{exit, files, render, running};

/// How a single server is written; with a second one it becomes the first of a group.
const SINGLE: &str = "single: {}";

pub fn run(args: NodeArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        NodeAction::Add { hosts, roles, file } => add(&hosts.0, &roles.0, file, texts),
        NodeAction::List { json, file } => list(json, &file, texts),
        NodeAction::Drain { hosts, file } => maintenance::enter(&hosts.0, &file, false, texts),
        NodeAction::Reboot { hosts, yes, file } => {
            one_word(&hosts.0, &file.file)?;
            upgrade::reboot(&hosts.0, &file, yes, texts)
        }
        NodeAction::Undrain { hosts, file } => maintenance::leave(&hosts.0, &file, false, texts),
        NodeAction::OkToStop { hosts, file } => ok_to_stop(&hosts.0, &file, texts),
        NodeAction::Remove(args) => take_out(args, texts),
        NodeAction::Clean(args) => clean::run(&args, texts),
        NodeAction::Replace { host, successor, engines, going } => replace(&host, &successor, engines, going, texts),
    }
}

fn list(json: bool, file: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let health = status::look(file, texts)?;
    if json {
        println!("{}", render::status::hosts_json(&health, texts));
    } else {
        render::status::hosts(&health, texts);
    }
    Ok(ExitCode::SUCCESS)
}

fn add(hosts: &[String], roles: &[String], file: FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let usage = |note: Note| Failure::note(exit::USAGE, note);
    let role = |word: &String| {
        let words = || Role::ALL.map(Role::word).join(", ");
        Role::from_word(word).ok_or_else(|| usage(Note::new("node-role").with("role", word).with("roles", words())))
    };
    let roles = roles.iter().map(role).collect::<Result<Vec<_>, _>>()?;
    if let Some(second) = file.file.to_str().filter(|word| named(word).is_ok() && !file.file.exists()) {
        return Err(usage(Note::new("node-commas").with("first", hosts.join(",")).with("second", second)));
    }
    let context = Context::load(&file.file, texts)?;
    let (cluster, before) = (&context.cluster, context.text.clone());
    let mut text = before.clone();
    for host in hosts {
        let (name, address) = named(host)?;
        if cluster.host(&name.into()).is_some() {
            return Err(usage(Note::new("node-there-already").with("host", name)));
        }
        let changed = model::edit::with_host(&text, name, address, &roles);
        text = changed.ok_or_else(|| by_hand(&file.file))?;
    }
    let single = matches!(cluster.database.as_ref().map(|d| &d.mode), Some(DatabaseMode::Single));
    if single && roles.contains(&Role::Database) && text.matches(SINGLE).count() == 1 {
        println!("{}", texts.plain("node-to-galera"));
        text = text.replace(SINGLE, "galera: {}");
    }
    let path = file.file.clone();
    let after = checked(&path, &text, texts)?;
    // The file changes last: a slip in an address is corrected by typing the command again.
    let planned = plan::show(&context.with_file(after, text.clone(), false), &plan::of_file(file, vec![]), texts);
    if planned.is_ok() {
        rewrite(&path, &before, &text, "nothing")?;
    }
    let said = if planned.is_ok() { "node-added" } else { "node-not-added" };
    eprintln!("{}", texts.get(said, &[("path", path.display().to_string())]));
    planned
}

/// `done`: what has happened on the hosts by now, for whoever has saved the file meanwhile.
pub fn rewrite(path: &Path, former: &str, text: &str, done: &str) -> Result<(), Failure> {
    if files::replace(path, former, text)? { Ok(()) } else { Err(saved_meanwhile(path, done)) }
}

pub fn saved_meanwhile(path: &Path, done: &str) -> Failure {
    Failure::note(exit::FAILED, Note::new("node-file-changed").with("path", path.display()).with("done", done))
}

/// Such as `node4=10.88.0.14`.
pub fn named(host: &str) -> Result<(&str, IpAddr), Failure> {
    let parts = host.split_once(['=', '＝']).map(|(name, address)| (name.trim(), address.trim()));
    // The file's own check says more of a name that it can be given.
    let fits = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || "-._".contains(c));
    let named = parts.filter(|(name, _)| fits(name)).and_then(|(name, address)| Some((name, address.parse().ok()?)));
    // What cannot be seen is spelt out.
    named.ok_or_else(|| Failure::note(exit::USAGE, Note::new("node-address").with("host", host.escape_debug())))
}

/// Several names stand in one word, before the file: the second of two would be taken for it, and it for the only one.
pub fn one_word(hosts: &[String], path: &Path) -> Result<(), Failure> {
    if let Some(file) = hosts.iter().find(|host| Path::new(host).extension().is_some() && Path::new(host).exists()) {
        return Err(Failure::note(exit::USAGE, Note::new("node-not-named").with("file", file)));
    }
    if path.exists() || path.extension().is_some() {
        return Ok(());
    }
    let note = Note::new("node-commas").with("first", hosts.join(",")).with("second", path.display());
    Err(Failure::note(exit::USAGE, note))
}

fn ok_to_stop(hosts: &[String], file: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    one_word(hosts, &file.file)?;
    let context = Context::load(&file.file, texts)?;
    let (context, runtime, mut fleet) = running::connect(context, file, Limits::default(), texts)?;
    let hosts: Vec<HostName> = hosts.iter().map(|name| HostName::from(name.as_str())).collect();
    known(&context.cluster, &hosts)?;
    if let Some(off) = hosts.iter().find(|host| fleet.absent.contains_key(host)) {
        return Err(Failure::note(exit::FAILED, Note::new("stop-is-off").with("host", off)));
    }
    runtime.block_on(spare(&context.cluster, &hosts, &mut fleet))?;
    let names: Vec<_> = hosts.iter().map(HostName::as_str).collect();
    println!("{}", texts.get("node-ok-to-stop", &[("hosts", names.join(", "))]));
    maintenance::warn_of_backups(&context.cluster, &hosts, texts);
    Ok(ExitCode::SUCCESS)
}

/// Refuses names that no host of the cluster has.
pub fn known(cluster: &Cluster, names: &[HostName]) -> Result<(), Failure> {
    let Some(unknown) = names.iter().find(|name| cluster.host(name).is_none()) else { return Ok(()) };
    let hosts: Vec<_> = cluster.hosts.iter().map(|h| h.name.as_str()).collect();
    let note = Note::new("node-unknown").with("host", unknown).with("hosts", hosts.join(", "));
    Err(Failure::note(exit::USAGE, note))
}

fn take_out(args: RemoveArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let path = &args.going.file.file;
    one_word(&args.hosts.0, path)?;
    let context = Context::load(path, texts)?;
    let names: Vec<&str> = args.hosts.0.iter().map(String::as_str).collect();
    let text = model::edit::without_hosts(&context.text, &names).ok_or_else(|| by_hand(path))?;
    if let Err(refused) = checked(path, &text, texts) {
        let stay = context.cluster.database_members().into_iter().filter(|h| !names.contains(&h.name.as_str()));
        keeps_its_group(&context.cluster, stay.count()).map_err(|note| Failure::note(exit::USAGE, note))?;
        eprintln!("{WARN}!{WARN:#} {}\n", texts.get("node-remove-refused", &[("hosts", names.join(","))]));
        return Err(refused);
    }
    leave::by_name(context, &names, text, (args.going, None), texts)
}

fn replace(
    host: &str,
    successor: &str,
    image: Option<PathBuf>,
    going: GoingArgs,
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    let path = &going.file.file;
    let context = Context::load(path, texts)?;
    let (name, address) = named(successor)?;
    if context.cluster.host(&host.into()).is_none() && context.cluster.host(&name.into()).is_some() {
        let note = Note::new("node-replaced-already").with("host", host).with("successor", name);
        return Err(Failure::note(exit::USAGE, note));
    }
    if let Err(unknown) = known(&context.cluster, &[HostName::from(host)]) {
        return Err(leave::of_successor(context, host, &going.file, texts).unwrap_or(unknown));
    }
    let written =
        context.cluster.successor(&host.into()).is_some_and(|h| h.name.as_str() == name && h.address == address);
    let text = match written {
        true => model::edit::without_hosts(&context.text, &[host]),
        false => model::edit::with_successor(&context.text, host, name, address),
    };
    let text = text.ok_or_else(|| by_hand(path))?;
    let mut after = checked(path, &text, texts)?;
    if image.is_some() {
        engines::wanted(image.as_deref(), path, &mut after, texts)?;
    }
    if let Some(through) = after.host(&name.into()).and_then(|successor| successor.external_address) {
        let note = Note::new("node-successor-reached").with("host", name).with("address", through);
        eprintln!("{WARN}!{WARN:#} {}", texts.note(&note));
    }
    let new = context.clone().with_file(after, text.clone(), false);
    leave::could_join(&new, &[name.into()], &going.file, texts)?;
    leave::by_name(context, &[host], text, (going, image), texts)
}

fn by_hand(path: &Path) -> Failure {
    Failure::note(exit::USAGE, Note::new("node-by-hand").with("path", path.display()))
}

/// The file as it would be, or what would be wrong with it: then it is left as it is.
pub fn checked(path: &Path, text: &str, texts: &Texts) -> Result<Cluster, Failure> {
    let shown = || texts.get("node-file-then", &[("path", path.display().to_string())]);
    model::parse(text)
        .map_err(|problems| Failure::file(Refused { path: shown().into(), text: text.to_owned(), problems }))
}
