//! `quorate secret`: hands out the passwords that were generated for accounts, and makes secrets again.

use std::process::ExitCode;

use messages::Texts;
use runner::Report;
use runner::renew::Renew;
use ssh::Limits;
use wire::{Note, code};

use crate::args::{FileArgs, RotateArgs, SecretAction, SecretArgs};
use crate::commands::apply::{self, Aim};
use crate::commands::authorities::{Cause, Replacement, no_foreign_member};
use crate::commands::plan;
use crate::context::Context;
use crate::failure::Failure;
use crate::render::{self, BOLD};
use crate::{exit, secret_sources};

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
        return Err(Failure::note(
            exit::USAGE,
            Note::new(code::SECRET_UNKNOWN).with("name", name).with("known", known),
        ));
    };
    println!("{}", password.expose());
    Ok(ExitCode::SUCCESS)
}

fn rotate(what: &RotateArgs, yes: bool, file: &FileArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let context = Context::load(&file.file, texts)?;
    let given = secret_sources::names(&context.cluster);
    if let Some(account) = what.account.iter().find(|account| given.contains(*account)) {
        return Err(Failure::note(exit::USAGE, Note::new("secret-given").with("name", account)));
    }
    let accounts = if what.all { runner::renew::generated(&context.cluster, &given) } else { what.account.clone() };
    let arguments = [("accounts", accounts.join(", "))];
    let passwords = (!accounts.is_empty()).then_some(Renew::Passwords(accounts));
    let backup_key = what.backup_key || (what.all && context.cluster.backups_to().is_some());
    let cause = Cause::Word { keep_outside: what.keep_outside && !what.all };
    let authorities = (what.all || what.authorities).then(|| Replacement::of(file, cause, texts)).transpose()?;
    if authorities.is_some() {
        no_foreign_member(file, texts)?;
    }
    let runs = [
        ("rotate-plan-passwords", passwords.clone()),
        ("rotate-plan-backup-key", backup_key.then_some(Renew::BackupKey)),
        ("rotate-plan-authorities", authorities.as_ref().map(Replacement::first_run)),
    ];
    let runs = runs.into_iter().filter_map(|(heading, renew)| Some((texts.get(heading, &arguments), renew?)));
    let has_steps = preview(&context, file, runs.collect(), texts)?;
    authorities.iter().for_each(|replacement| replacement.warn(texts));
    if has_steps || authorities.is_some() {
        apply::confirm(yes, texts)?;
    }

    if let Some(passwords) = passwords {
        everywhere(passwords, file, texts)?;
        println!("{}", texts.get("secret-rotated", &arguments));
    }
    if backup_key {
        everywhere(Renew::BackupKey, file, texts)?;
        println!("{}", texts.plain("secret-backup-key-rotated"));
    }
    authorities.map_or(Ok(ExitCode::SUCCESS), |replacement| replacement.carry_out(file, yes, texts))
}

/// Checks all runs, then shows their plans under their headings. Returns whether any plan has a step.
fn preview(context: &Context, file: &FileArgs, runs: Vec<(String, Renew)>, texts: &Texts) -> Result<bool, Failure> {
    let (args, several) = (plan::of_file(file.clone(), vec![]), runs.len() > 1);
    let mut plans = Vec::new();
    for (heading, renew) in runs {
        let (_, planned) =
            plan::dry_run(context, &args, Aim { renew, ..Aim::default() }, texts, async |options, fleet| {
                // Each run must reach every host before the next one starts.
                if several && !fleet.absent.is_empty() {
                    return Err(fleet.explain(Note::new("rotate-needs-all")).into());
                }
                runner::forecast::complete_run(options, fleet).await
            })?;
        plans.push((heading, planned));
    }
    for (heading, planned) in &plans {
        println!("{BOLD}{heading}{BOLD:#}");
        render::plan::show(&context.cluster, planned, false, texts);
        println!();
    }
    Ok(plans.iter().any(|(_, plan)| !plan.is_empty()))
}

/// Makes secrets again that one run brings to all hosts.
fn everywhere(renew: Renew, file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let aim = Aim { renew, shown: true, ..Aim::default() };
    let ended = apply::carry_out(apply::of_file(file.clone(), true), aim, texts)?;
    if ended.is_none() {
        return Err(Failure::note(exit::INTERRUPTED, Note::new("secret-as-before")));
    }
    if whole(ended) { Ok(()) } else { Err(Failure::note(exit::FAILED, Note::new("secret-not-everywhere"))) }
}

/// Whether every step was done on every host.
pub fn whole(report: Option<Report>) -> bool {
    report.is_some_and(|report| report.complete() && !report.cut_short && report.absent.is_empty())
}
