//! `quorate upgrade`: a rolling upgrade of the engines from package sources or an image, with optional reboots.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::upgrade::UpgradeOptions;

use crate::args::UpgradeArgs;
use crate::render;
use crate::terminal::{self, View};

pub async fn run(args: UpgradeArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::yes(args.yes), texts)?;
    let UpgradeArgs { only, hosts, engines, reboot, no_backup, .. } = args;
    let hosts = hosts.map(|hosts| super::host_args::parse_names(&hosts.0, &file.path)).transpose()?;
    let options = UpgradeOptions { only, hosts, engines, reboot, no_backup };
    render::result(&ops::upgrade::upgrade(&session, &file, &options).await?);
    Ok(ExitCode::SUCCESS)
}
