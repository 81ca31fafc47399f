//! `quorate secret`: shows generated passwords, and rotates secrets.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::rotation::RotateOptions;

use crate::args::{RotateArgs, SecretAction, SecretArgs};
use crate::render;
use crate::terminal::{self, View};

pub async fn run(args: SecretArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        SecretAction::Show { name, file, json } => {
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            let secret = ops::secrets::show(&session, &file, &name).await?;
            if json {
                render::json(&serde_json::json!({ "name": name, "value": secret.expose() }));
            } else {
                println!("{}", secret.expose());
            }
        }
        SecretAction::Rotate {
            what: RotateArgs { account, backup_key, encryption_key, authorities, keep_outside, all },
            yes,
            file,
            ..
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
            render::result(&ops::rotation::rotate(&session, &file, &options).await?);
        }
    }
    Ok(ExitCode::SUCCESS)
}
