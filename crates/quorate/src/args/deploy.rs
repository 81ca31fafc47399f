//! Options of the commands that deploy and destroy a cluster.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use clap_complete::engine::ArgValueCandidates;

use super::FileArgs;
use super::complete;

#[derive(Debug, Args)]
pub struct InitArgs {
    /// Cluster layout
    #[arg(long, value_enum, default_value = "three-node")]
    pub preset: PresetName,
    /// Write to this file instead of standard output; never overwrites
    #[arg(long, short)]
    pub output: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum PresetName {
    Single,
    ThreeNode,
    FiveNode,
    Kubernetes,
    Networks,
    Cloudpods,
    #[value(name = "rainbond-6")]
    Rainbond6,
    #[value(name = "rainbond-5.17")]
    Rainbond517,
    #[value(name = "rancher-2")]
    Rancher2,
}

#[derive(Debug, Args)]
pub struct HandoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Output directory; the files contain passwords and are readable only by you
    #[arg(short, long, value_name = "DIRECTORY", default_value = "handover")]
    pub output: PathBuf,
    /// Point the region records of an installed Rainbond at the endpoints instead of one host; writes no files
    #[arg(long, conflicts_with = "output")]
    pub update_region: bool,
    /// Skip the confirmation prompt
    #[arg(short, long, requires = "update_region")]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct CheckArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Also run read-only preflight checks on the hosts
    #[arg(long)]
    pub hosts: bool,
    /// Check against this engine image, or `packages`, as for `apply`
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Vec<PathBuf>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Debug, Args)]
pub struct SelectArgs {
    /// Limit the run to this component, host or step; may be repeated
    #[arg(long, value_name = "COMPONENT|HOST|STEP", add = ArgValueCandidates::new(complete::components_and_hosts))]
    pub only: Vec<String>,
    /// Skip this component, host or step, such as etcd/node3; may be repeated
    #[arg(long, value_name = "COMPONENT|HOST|STEP", add = ArgValueCandidates::new(complete::components_and_hosts))]
    pub except: Vec<String>,
    /// Limit the run to these step numbers from `plan`, such as 1,2 or 3+
    #[arg(short = 'j', value_name = "NUMBERS")]
    pub numbers: Option<String>,
}

impl SelectArgs {
    pub fn filter(&self) -> ops::run::StepFilter {
        ops::run::StepFilter { only: self.only.clone(), except: self.except.clone(), numbers: self.numbers.clone() }
    }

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
    /// Use this engine image, or `packages` for distribution packages; by default, hosts keep their current source.
    /// Repeat it for hosts of several architectures
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Vec<PathBuf>,
    /// Recover from this host's data after a full Galera outage or loss of etcd quorum. Discards writes held only by
    /// missing members: use only if they are permanently lost
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    /// Save the plan, for `apply --plan`
    #[arg(long, short, value_name = "PLAN.JSON")]
    pub output: Option<PathBuf>,
    /// Declare the configuration revision that the cluster file is based on
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// Remove hosts that are no longer in the cluster file
    #[arg(long, conflicts_with_all = ["output", "only", "except", "numbers", "recover_with"])]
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
    /// Apply this saved plan; fail if it is out of date
    #[arg(long, value_name = "PLAN.JSON")]
    pub plan: Option<PathBuf>,
    /// Show every change, with a diff for every file
    #[arg(long, short = 'v')]
    pub details: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Declare the configuration revision that the cluster file is based on
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// Recover from this host's data after a full Galera outage or loss of etcd quorum. Discards writes held only by
    /// missing members: use only if they are permanently lost
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    /// Use this engine image, or `packages` for distribution packages; by default, hosts keep their current source.
    /// Repeat it for hosts of several architectures
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Vec<PathBuf>,
    /// Use this bundle's engine image, if it has one, then push the bundle to the bootstrap pair
    #[arg(long, value_name = "BUNDLE", conflicts_with_all = ["engines", "plan", "only", "except", "numbers"])]
    pub from: Option<PathBuf>,
    /// Skip the backup before an upgrade of the platform or a Kubernetes minor version upgrade
    #[arg(long)]
    pub no_backup: bool,
    /// Remove hosts that are no longer in the cluster file
    #[arg(long, conflicts_with_all = ["plan", "only", "except", "numbers", "recover_with", "from"])]
    pub remove_hosts: bool,
    /// With --remove-hosts: skip CA rotation, so the removed hosts' certificates stay valid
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
    /// Build the image from Debian packages; requires a package source
    Build(EnginesBuildArgs),
    /// List the contents of an image
    Show {
        #[arg(value_name = "IMAGE", default_value = "quorate-engines.img")]
        image: PathBuf,
        /// List all packages, including libraries
        #[arg(long, conflicts_with = "json")]
        all: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, Args)]
pub struct EnginesBuildArgs {
    /// Output file; never overwritten. Defaults to quorate-engines.img, or with --arch to quorate-engines-ARCH.img
    #[arg(long, short, value_name = "IMAGE")]
    pub output: Option<PathBuf>,
    /// Architecture of the hosts: x86_64 or aarch64; defaults to this machine's
    #[arg(long, value_name = "ARCH")]
    pub arch: Option<wire::Architecture>,
    /// Include the extra packages that this cluster file needs: Kubernetes runtime, BIND, nfs-ganesha and service
    /// packages; may be repeated
    #[arg(long = "for", id = "for", value_name = "CLUSTER.YAML")]
    pub clusters: Vec<PathBuf>,
    /// Debian release of the packages: bookworm (12) or trixie (13)
    #[arg(long, default_value = "bookworm")]
    pub release: crate::linux::Release,
    /// The apt sources list to use, such as one for snapshot.debian.org; defaults to this machine's sources
    #[arg(long, value_name = "FILE")]
    pub sources: Option<PathBuf>,
    /// Signing key, generated if missing; defaults to ~/.local/state/quorate/engines.key
    #[arg(long, value_name = "FILE")]
    pub key: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct DestroyArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Skip the confirmation prompt by giving the cluster name
    #[arg(long, value_name = "CLUSTER")]
    pub yes: Option<String>,
    /// Also delete the etcd data, which is kept by default
    #[arg(long)]
    pub delete_data: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}
