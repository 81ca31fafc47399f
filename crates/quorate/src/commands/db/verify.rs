//! `quorate db verify`: compares the tables of every replica with the primary's, or of every Galera member with the
//! majority's.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::database::verify::{Verdict, verify};

use super::status::DbStatusArgs;
use crate::terminal::{self, View};
use crate::{exit, render};

pub async fn run(args: &DbStatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let comparison = verify(&session, &file).await?;
    if args.json {
        render::json(&comparison);
    } else {
        for (host, note) in comparison.notes() {
            println!("{host}: {}", texts.note(&note));
        }
    }
    Ok(ExitCode::from(match comparison.verdict() {
        Verdict::Identical => exit::DONE,
        Verdict::Incomplete => exit::FAILED,
        Verdict::Different => exit::DEGRADED,
    }))
}
