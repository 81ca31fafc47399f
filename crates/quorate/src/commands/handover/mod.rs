//! `quorate handover`: generates the input for the platform's installer once the cluster is healthy (R51-16).

mod files;

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::handover::PreparedHandover;
use serde_json::json;

use crate::args::HandoverArgs;
use crate::render;
use crate::render::GOOD;
use crate::terminal::{self, View};

pub async fn run(args: &HandoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::yes(args.yes), texts)?;
    if args.update_region {
        let updated = ops::handover::update_regions(&session, &file).await?;
        render::result(&json!({ "updatedRegions": updated }));
        match updated {
            0 => println!("{}", texts.plain("region-nothing")),
            _ => println!("{GOOD}✔{GOOD:#} {}", texts.plain("region-updated")),
        }
        return Ok(ExitCode::SUCCESS);
    }
    let PreparedHandover { handover, findings } = ops::handover::prepare(&session, &file).await?;
    files::write(&args.output, &handover.files)?;
    if !findings.is_empty() {
        render::findings(&file.cluster, &findings, texts);
        println!();
    }
    let files: Vec<_> = handover.files.iter().map(|(name, _)| args.output.join(name).display().to_string()).collect();
    let steps = Vec::from_iter(handover.steps.iter().map(|step| render::note_json(step, texts)));
    render::result(&json!({ "files": files, "steps": steps, "findings": render::findings_json(&findings, texts) }));
    println!("{GOOD}✔{GOOD:#} {}", texts.get("handover-written", &[("files", files.join(", "))]));
    for (number, step) in (1..).zip(&handover.steps) {
        println!("\n{number}. {}", texts.note(step));
        render::print_commands(step);
    }
    Ok(ExitCode::SUCCESS)
}
