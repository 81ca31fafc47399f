//! `quorate secret`: shows generated passwords, and rotates secrets.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::rotate::RotateOptions;
use wire::{Note, code};

use crate::args::{RotateArgs, SecretAction, SecretArgs};
use crate::terminal::{self, View};

pub async fn run(args: SecretArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        SecretAction::Show { name, file } => {
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            let passwords =
                runner::observe::health::stored_secrets(&mut session.connect(&file).await?).await?.passwords;
            let Some(password) = passwords.get(&name) else {
                let known = passwords.keys().cloned().collect::<Vec<_>>().join(", ");
                return Err(Failure::input(Note::new(code::SECRET_UNKNOWN).with("name", name).with("known", known)));
            };
            println!("{}", password.expose());
        }
        SecretAction::Rotate {
            what: RotateArgs { account, backup_key, encryption_key, authorities, keep_outside, all },
            yes,
            file,
        } => {
            let (session, file) = terminal::open(&file, View::yes(yes), texts)?;
            let options = RotateOptions {
                all,
                accounts: account,
                backup_key,
                encryption_key,
                authorities,
                keep_outside,
                unattended: yes,
            };
            ops::rotate::rotate(&session, &file, &options).await?;
        }
    }
    Ok(ExitCode::SUCCESS)
}
