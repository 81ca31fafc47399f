//! `quorate secret`: shows generated passwords, and rotates secrets.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::rotation::RotateOptions;

use crate::args::{RotateArgs, SecretAction, SecretArgs};
use crate::terminal::{self, View};

pub async fn run(args: SecretArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        SecretAction::Show { name, file } => {
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            println!("{}", ops::secrets::show(&session, &file, &name).await?.expose());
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
                cas: authorities,
                keep_external_root: keep_outside,
                unattended: yes,
            };
            ops::rotation::rotate(&session, &file, &options).await?;
        }
    }
    Ok(ExitCode::SUCCESS)
}
