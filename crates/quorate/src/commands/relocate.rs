//! `quorate node readdress` and `quorate node rename`.

use std::process::ExitCode;

use clap::Args;
use clap_complete::engine::ArgValueCandidates;
use messages::Texts;
use model::HostName;
use ops::Failure;
use ops::node::RelocateOptions;
use ops::run::RunOptions;

use crate::args::FileArgs;
use crate::exit;
use crate::terminal::{self, View};
use crate::usage::complete;

#[derive(Debug, Args)]
pub struct ReaddressArgs {
    /// Continue without these hosts if they are unreachable or reinstalled; rerun the command when they return
    #[arg(long, value_name = "HOST", value_delimiter = ',', add = ArgValueCandidates::new(complete::hosts))]
    without: Vec<String>,
    /// With --without: restart Galera from this host's data. Discards writes held only by the missing members
    #[arg(long, value_name = "HOST", requires = "without", add = ArgValueCandidates::new(complete::hosts))]
    recover_with: Option<String>,
    #[command(flatten)]
    common: CommonArgs,
}

#[derive(Debug, Args)]
pub struct RenameArgs {
    /// The host's current name
    #[arg(add = ArgValueCandidates::new(complete::hosts))]
    host: String,
    /// Its new name
    name: String,
    #[command(flatten)]
    common: CommonArgs,
}

#[derive(Debug, Args)]
struct CommonArgs {
    /// Stop hosts that still serve, even if that causes an outage
    #[arg(long)]
    force: bool,
    /// Declare the configuration revision that the cluster file is based on
    #[arg(long, value_name = "N")]
    from_generation: Option<u64>,
    /// Show every change, with a diff for every file
    #[arg(long, short = 'v')]
    details: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    yes: bool,
    /// Pause at STEP:operator, STEP:before-action or STEP:before-result, for tests
    #[arg(long, hide = true, value_name = "STEP:POINT")]
    hold_at: Option<String>,
    #[command(flatten)]
    file: FileArgs,
}

impl CommonArgs {
    fn options(&self) -> Result<RelocateOptions, Failure> {
        let hold = self.hold_at.as_deref().map(super::apply::hold).transpose()?;
        let run = RunOptions { from_generation: self.from_generation, hold, ..RunOptions::default() };
        Ok(RelocateOptions { without: vec![], force: self.force, run })
    }

    fn view(&self) -> View {
        View { details: self.details, ..View::yes(self.yes) }
    }
}

pub async fn readdress(args: ReaddressArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let mut options = args.common.options()?;
    options.without = args.without.into_iter().map(HostName).collect();
    options.run.recover_with = args.recover_with.map(HostName);
    let (session, file) = terminal::open(&args.common.file, args.common.view(), texts)?;
    Ok(exit::of_run(&ops::node::readdress(&session, &file, &options).await?))
}

pub async fn rename(args: RenameArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let options = args.common.options()?;
    let (session, file) = terminal::open(&args.common.file, args.common.view(), texts)?;
    let (host, name) = (HostName(args.host), HostName(args.name));
    Ok(exit::of_run(&ops::node::rename(&session, &file, (&host, &name), &options).await?))
}
