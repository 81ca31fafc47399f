//! Options of `node readdress` and `node rename`.

use clap::Args;
use clap_complete::engine::ArgValueCandidates;

use super::{FileArgs, complete};

#[derive(Debug, Args)]
pub struct ReaddressArgs {
    /// Continue without these hosts if they are unreachable or reinstalled; rerun the command when they return
    #[arg(long, value_name = "HOST", value_delimiter = ',', add = ArgValueCandidates::new(complete::hosts))]
    pub without: Vec<String>,
    /// With --without: restart Galera from this host's data. Discards writes held only by the missing members
    #[arg(long, value_name = "HOST", requires = "without", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    #[command(flatten)]
    pub common: RelocateArgs,
}

#[derive(Debug, Args)]
pub struct RenameArgs {
    /// The host's current name
    #[arg(add = ArgValueCandidates::new(complete::hosts))]
    pub host: String,
    /// Its new name
    pub name: String,
    #[command(flatten)]
    pub common: RelocateArgs,
}

#[derive(Debug, Args)]
pub struct RelocateArgs {
    /// Stop hosts that still serve, even if that causes an outage
    #[arg(long)]
    pub force: bool,
    /// Declare the configuration revision that the cluster file is based on
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// Show every change, with a diff for every file
    #[arg(long, short = 'v')]
    pub details: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Pause at STEP:operator, STEP:before-action or STEP:before-result, for tests
    #[arg(long, hide = true, value_name = "STEP:POINT")]
    pub hold_at: Option<String>,
    #[command(flatten)]
    pub file: FileArgs,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}
