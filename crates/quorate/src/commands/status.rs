//! `quorate status`: health, remaining failure tolerance and problems.

use std::process::ExitCode;
use std::time::Duration;

use messages::Texts;
use ops::Failure;
use report::diagnosis::Diagnosis;

use crate::args::StatusArgs;
use crate::terminal::{self, View};
use crate::{exit, output, render};

const REFRESH_INTERVAL: Duration = Duration::from_secs(2);

pub async fn run(args: &StatusArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    loop {
        let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
        let (cluster, health) = ops::status::health_with_platform(&session, &file).await?;
        let diagnosis = Diagnosis::new(&cluster, &health, texts);
        if args.json {
            let mut document = serde_json::to_value(&health).unwrap_or_default();
            document["diagnosis"] = render::diagnosis::json(&diagnosis);
            render::status::json(&document, texts);
        } else {
            if args.watch {
                // Moves the cursor home and clears the screen.
                print!("\x1b[H\x1b[2J");
            }
            let detail = render::status::Detail { all_workloads: args.workloads, all_hosts: args.all_hosts };
            render::status::show_with(&health, Some(&diagnosis), detail, texts);
        }
        if !args.watch || output::is_closed() {
            return Ok(exit::of_state(health.state));
        }
        tokio::time::sleep(REFRESH_INTERVAL).await;
    }
}
