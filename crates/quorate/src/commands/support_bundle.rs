//! `quorate support-bundle`: one redacted archive for a bug report or a support case.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::support::BundleOptions;
use wire::Note;

use crate::args::SupportBundleArgs;
use crate::exit;
use crate::render::diagnostics as render;
use crate::terminal::{self, View};

pub async fn run(args: SupportBundleArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    let options = BundleOptions { output: args.output, since_ms: args.since, until_ms: args.until, lines: args.lines };
    let bundle = ops::support::create(&session, &file, &options, &|note: &Note| texts.note(note)).await?;
    render::bundle(&bundle, args.json, texts);
    Ok(ExitCode::from(if bundle.manifest.missing.is_empty() { exit::DONE } else { exit::DEGRADED }))
}
