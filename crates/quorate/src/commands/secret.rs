//! `quorate secret`: hands out the passwords that were generated for accounts, and makes secrets again.

use std::process::ExitCode;

use runner::Report;
use runner::renew::Renew;
use ssh::Limits;
use wire::Note;

use crate::args::{FileArgs, RotateArgs, SecretAction, SecretArgs};
use crate::commands::apply::{self, Aim};
use crate::commands::authorities::{Cause, Replacement};
use crate::context::Context;
use crate::exit;
use crate::failure::Failure;
use crate::text::Texts;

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
    let backup_key = context.cluster.backups_to().is_some();
    Ok(RotateArgs { account, backup_key, authorities: true, keep_outside: false, all: false })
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
    let replacement = Replacement::of(file, Cause::Word { keep_outside: what.keep_outside }, texts)?;
    replacement.warn(texts);
    replacement.carry_out(file, (yes, yes), texts)
}

/// Makes secrets again that one run brings to all hosts.
fn everywhere(renew: Renew, yes: bool, file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let aim = Aim { renew, ..Aim::default() };
    let ended = apply::carry_out(apply::of_file(file.clone(), yes), aim, texts)?;
    if ended.is_none() {
        return Err(Failure::note(exit::INTERRUPTED, Note::new("secret-as-before")));
    }
    if whole(ended) { Ok(()) } else { Err(Failure::note(exit::FAILED, Note::new("secret-not-everywhere"))) }
}

/// Whether every step was done on every host.
pub fn whole(report: Option<Report>) -> bool {
    report.is_some_and(|report| report.complete() && !report.cut_short && report.absent.is_empty())
}
