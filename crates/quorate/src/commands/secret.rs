//! `quorate secret`: hands out the passwords that were generated for accounts, and makes secrets anew.

use std::process::ExitCode;
use std::sync::atomic::Ordering;

use runner::Report;
use runner::renew::{Phase, Renew};
use ssh::Limits;
use wire::Note;

use crate::args::{FileArgs, RotateArgs, SecretAction, SecretArgs};
use crate::commands::apply::{self, Aim};
use crate::commands::status;
use crate::context::Context;
use crate::failure::Failure;
use crate::render::WARN;
use crate::text::Texts;
use crate::{exit, interrupt};

pub fn run(args: SecretArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        SecretAction::Show { name, file } => show(&name, &file, texts),
        SecretAction::Rotate { what, yes, file } => rotate(&what, yes, &file, texts),
    }
}

fn show(name: &str, file: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&file.file, texts)?;
    let (runtime, mut fleet) = context.connect(file, Limits::default(), texts)?;
    let secrets = runtime.block_on(runner::status::kept_secrets(&mut fleet))?;
    let Some(password) = secrets.passwords.get(name) else {
        let known = secrets.passwords.keys().cloned().collect::<Vec<_>>().join(", ");
        return Err(Failure::note(exit::USAGE, Note::new("secret-unknown").with("name", name).with("known", known)));
    };
    println!("{}", password.expose());
    Ok(ExitCode::SUCCESS)
}

/// What Quorate has made up for this file; what the operator gives is the operator's to change.
fn everything(file: &FileArgs, texts: &Texts) -> Result<RotateArgs, Failure> {
    let context = Context::load(&file.file, texts)?;
    let account = runner::renew::generated(&context.cluster, &context.passwords()?);
    Ok(RotateArgs { account, backup_key: context.cluster.backups_to().is_some(), authorities: true, all: false })
}

fn rotate(what: &RotateArgs, yes: bool, file: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    if what.all {
        return rotate(&everything(file, texts)?, yes, file, texts);
    }
    if !what.account.is_empty() {
        let given = Context::load(&file.file, texts)?.passwords()?;
        if let Some(account) = what.account.iter().find(|account| given.contains_key(*account)) {
            return Err(Failure::note(exit::USAGE, Note::new("secret-given").with("name", account)));
        }
        everywhere(Renew::Passwords(what.account.clone()), yes, file, texts)?;
        println!("{}", texts.get("secret-rotated", &[("accounts", what.account.join(", "))]));
    }
    if what.backup_key {
        everywhere(Renew::BackupKey, yes, file, texts)?;
        println!("{}", texts.plain("secret-backup-key-rotated"));
    }
    if !what.authorities {
        return Ok(ExitCode::SUCCESS);
    }
    warn_of_restarts(&Context::load(&file.file, texts)?.cluster, texts);
    replace_authorities(file, yes, texts)
}

/// Makes secrets anew that one run brings to all hosts.
fn everywhere(renew: Renew, yes: bool, file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let aim = Aim { renew, ..Aim::default() };
    let ended = apply::carry_out(apply::of_file(file.clone(), yes), aim, texts)?;
    if ended.is_none() {
        return Err(Failure::note(exit::INTERRUPTED, Note::new("secret-as-before")));
    }
    if whole(ended) { Ok(()) } else { Err(Failure::note(exit::FAILED, Note::new("secret-not-everywhere"))) }
}

/// Replaces the authorities, from wherever an earlier attempt was cut off.
pub fn replace_authorities(file: &FileArgs, yes: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&file.file, texts)?;
    let (runtime, mut fleet) = context.connect(file, Limits::default(), texts)?;
    let phase = Phase::of(&runtime.block_on(runner::status::kept_secrets(&mut fleet))?);
    drop((runtime, fleet));
    // What was begun is brought to all hosts before the next step.
    let steps = ["authority-announce", "authority-replace", "authority-forget"];
    let (left, mut next) = match phase {
        Phase::Settled => (&steps[..], Renew::Authorities),
        Phase::Announced => (&steps[..], Renew::Nothing),
        Phase::Replaced => (&steps[1..], Renew::Nothing),
    };
    let interrupted = interrupt::noted(texts.plain("authority-stopping"));
    for (done, step) in left.iter().enumerate() {
        if interrupted.load(Ordering::SeqCst) {
            return Err(Failure::note(exit::INTERRUPTED, Note::new("authority-unfinished")));
        }
        no_foreign_member(file, texts)?;
        println!("\n{}", texts.plain(step));
        let aim = Aim { renew: std::mem::replace(&mut next, Renew::Authorities), ..Aim::default() };
        let ended = apply::carry_out(apply::of_file(file.clone(), yes || done > 0), aim, texts)?;
        if !whole(ended) {
            return Err(Failure::note(exit::FAILED, Note::new("authority-unfinished")));
        }
    }
    println!("\n{}", texts.plain("authority-replaced"));
    warn_of_kubernetes(&context.cluster, texts);
    Ok(ExitCode::SUCCESS)
}

/// Such as a lost host that was switched on again: it would drop out of its group just when a member restarts.
fn no_foreign_member(file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let health = status::look(file, texts)?;
    let notes: Vec<_> =
        health.components.into_iter().flat_map(|component| component.notes).map(|(_, note)| note).collect();
    let told = |(code, argument): (&str, &str)| notes.iter().find(|note| note.code == code)?.args.get(argument);
    match [(wire::STRANGER, "address"), (wire::FOREIGN_MEMBER, "addresses")].into_iter().find_map(told) {
        Some(addresses) => {
            Err(Failure::note(exit::FAILED, Note::new("authority-foreign-member").with("addresses", addresses)))
        }
        None => Ok(()),
    }
}

/// What a new root costs beyond restarts that nobody notices.
pub fn warn_of_restarts(cluster: &model::Cluster, texts: &Texts) {
    let alone = cluster.database_members().len() == 1 || cluster.etcd_members().len() == 1;
    let costs = [
        (alone, "authority-pauses"),
        (cluster.glusterfs().is_some_and(|volume| volume.tls), "authority-locks"),
        (cluster.is_trusted_outside(), "authority-outside"),
    ];
    for (_, said) in costs.into_iter().filter(|(holds, _)| *holds) {
        println!("{WARN}!{WARN:#} {}", texts.plain(said));
    }
}

/// Wherever an operator could believe that a lost host opens nothing any more.
pub fn warn_of_kubernetes(cluster: &model::Cluster, texts: &Texts) {
    if cluster.kubernetes.is_some() {
        println!("{WARN}!{WARN:#} {}", texts.plain("kubernetes-authorities-stay"));
    }
}

/// Whether every step was done on every host.
fn whole(report: Option<Report>) -> bool {
    report.is_some_and(|report| report.complete() && report.absent.is_empty())
}
