//! Options of the commands that make a cluster, and take it away.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use clap_complete::engine::ArgValueCandidates;

use super::FileArgs;
use crate::usage::complete;

#[derive(Debug, Args)]
pub struct InitArgs {
    #[arg(long, value_enum, default_value = "three-node")]
    pub preset: PresetName,
    /// Write the file here instead of printing it; an existing file is left alone
    #[arg(long, short)]
    pub output: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum PresetName {
    Single,
    ThreeNode,
    FiveNode,
    Kubernetes,
}

#[derive(Debug, Args)]
pub struct HandoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Where the installer's files go; they hold passwords, and you alone can read them
    #[arg(short, long, value_name = "DIRECTORY", default_value = "handover")]
    pub output: PathBuf,
    /// After Rainbond is installed: point its region records at the endpoints instead of one host; writes no files
    #[arg(long, conflicts_with = "output")]
    pub update_region: bool,
    /// Do not ask
    #[arg(short, long, requires = "update_region")]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct CheckArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Check the hosts too; nothing is changed on them
    #[arg(long)]
    pub hosts: bool,
    /// Check for this image of the engines, or for `packages`, as `apply` takes it
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Debug, Args)]
pub struct SelectArgs {
    /// Only this component, host or step; may be given several times
    #[arg(long, value_name = "COMPONENT|HOST|STEP", add = ArgValueCandidates::new(complete::parts))]
    pub only: Vec<String>,
    /// Everything but this component, host or step, such as etcd/node3; may be given several times
    #[arg(long, value_name = "COMPONENT|HOST|STEP", add = ArgValueCandidates::new(complete::parts))]
    pub except: Vec<String>,
    /// Only the steps of these numbers, such as 1,2 or 3+; `plan` shows the numbers
    #[arg(short = 'j', value_name = "NUMBERS")]
    pub numbers: Option<String>,
}

impl SelectArgs {
    pub fn is_empty(&self) -> bool {
        self.only.is_empty() && self.except.is_empty() && self.numbers.is_none()
    }
}

#[derive(Debug, Args)]
pub struct PlanArgs {
    #[command(flatten)]
    pub file: FileArgs,
    #[command(flatten)]
    pub select: SelectArgs,
    /// Show every change, with a diff for every file
    #[arg(long, short = 'v')]
    pub details: bool,
    /// Give the hosts their engines from this image, or from `packages` again; without it they keep what they have
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Option<PathBuf>,
    /// After a full outage of Galera, or when most members of etcd are gone, let the data of this host count, whatever
    /// missing members may have: only if they are lost for good
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    /// Save the plan, for `apply --plan`
    #[arg(long, short, value_name = "PLAN.JSON")]
    pub output: Option<PathBuf>,
    /// The file is based on this configuration revision of the cluster
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// Hosts that the file no longer names are meant to leave the cluster
    #[arg(long, conflicts_with_all = ["output", "json", "only", "except", "numbers", "recover_with"])]
    pub remove_hosts: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Debug, Args)]
pub struct ApplyArgs {
    #[command(flatten)]
    pub file: FileArgs,
    #[command(flatten)]
    pub select: SelectArgs,
    /// Carry out exactly this saved plan, or nothing
    #[arg(long, value_name = "PLAN.JSON")]
    pub plan: Option<PathBuf>,
    /// Show every change, with a diff for every file
    #[arg(long, short = 'v')]
    pub details: bool,
    /// Do not ask
    #[arg(long, short)]
    pub yes: bool,
    /// The file is based on this configuration revision of the cluster
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// After a full outage of Galera, or when most members of etcd are gone, let the data of this host count, whatever
    /// missing members may have: only if they are lost for good
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    /// Give the hosts their engines from this image, or from `packages` again; without it they keep what they have
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Option<PathBuf>,
    /// Take the engines from this bundle, if it has them, and push it to the bootstrap pair afterwards
    #[arg(long, value_name = "BUNDLE", conflicts_with_all = ["engines", "plan", "json", "only", "except", "numbers"])]
    pub from: Option<PathBuf>,
    /// Take no snapshot before Kubernetes goes to its next minor version
    #[arg(long)]
    pub no_backup: bool,
    /// Hosts that the file no longer names are meant to leave the cluster
    #[arg(long, conflicts_with_all = ["plan", "json", "only", "except", "numbers", "recover_with", "from"])]
    pub remove_hosts: bool,
    /// With --remove-hosts: leave the authorities as they are; the certificates of those hosts go on being accepted
    #[arg(long, requires = "remove_hosts")]
    pub keep_authorities: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
    /// Stand still at STEP:operator, STEP:before-action or STEP:before-result, to be killed from outside
    #[arg(long, hide = true, value_name = "STEP:POINT")]
    pub hold_at: Option<String>,
}

#[derive(Debug, Args)]
pub struct EnginesArgs {
    #[command(subcommand)]
    pub action: EnginesAction,
}

#[derive(Debug, Subcommand)]
pub enum EnginesAction {
    /// Make the image from Debian's packages, on a machine that has a package source
    Build {
        /// Where to; an existing file is left alone
        #[arg(long, short, value_name = "IMAGE", default_value = "quorate-engines.img")]
        output: PathBuf,
        /// Add what this cluster file needs besides: Kubernetes' runtime, BIND, nfs-ganesha, its services' packages. May be repeated
        #[arg(long = "for", id = "for", value_name = "CLUSTER.YAML")]
        clusters: Vec<PathBuf>,
        /// The Debian release that the packages are of: bookworm (12) or trixie (13)
        #[arg(long, default_value = "bookworm")]
        release: lab::Release,
        /// An apt source list to take them from, such as a dated one of snapshot.debian.org; this machine's own by default
        #[arg(long, value_name = "FILE")]
        sources: Option<PathBuf>,
        /// The key that signs the image; made where there is none. By default ~/.local/state/quorate/engines.key
        #[arg(long, value_name = "FILE")]
        key: Option<PathBuf>,
    },
    /// List what is in an image
    Show {
        #[arg(value_name = "IMAGE", default_value = "quorate-engines.img")]
        image: PathBuf,
        /// List every package that it was made of, libraries too
        #[arg(long, conflicts_with = "json")]
        all: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, Args)]
pub struct DestroyArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Do not ask; the cluster's name must be given instead
    #[arg(long, value_name = "CLUSTER")]
    pub yes: Option<String>,
    /// Delete etcd's data as well; without it, data stay on the hosts
    #[arg(long)]
    pub delete_data: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}
