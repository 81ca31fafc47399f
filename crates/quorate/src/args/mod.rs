//! The command line: its commands, and what all of them take.

mod deploy;
mod keep;
mod prove;

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};

use crate::commands::db::DbArgs;
use crate::commands::export::Export;
use crate::commands::lab::LabArgs;
use crate::commands::service::Hook;

pub use deploy::*;
pub use keep::*;
pub use prove::*;

/// Plans, deploys, tests and operates a highly available cluster from one file
#[derive(Debug, Parser)]
#[command(name = "quorate", version, max_term_width = 100)]
#[command(after_help = "Start with `quorate init -o cluster.yaml`; each command then names the next one.")]
pub struct Cli {
    /// Language of messages: en or zh-CN; from LANG otherwise
    #[arg(long, global = true, value_name = "LANGUAGE")]
    pub lang: Option<String>,
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Print a cluster file to begin with
    Init(InitArgs),
    /// Check a cluster file, and with --hosts whether the hosts are ready for it
    Check(CheckArgs),
    /// Calculate which failures a cluster file tolerates, and its availability
    Survive(SurviveArgs),
    /// Show what `apply` would change
    Plan(PlanArgs),
    /// Deploy the cluster, or change it to match the file
    Apply(ApplyArgs),
    /// Add, remove, replace, drain and reboot hosts
    Node(NodeArgs),
    /// Rolling upgrade of the engines from the hosts' package sources or an image, with the reboots that hosts need
    Upgrade(UpgradeArgs),
    /// Move work off hosts for maintenance, and back
    Maintenance(MaintenanceArgs),
    /// Show what works, how many more hosts may fail, and what is wrong
    Status(StatusArgs),
    /// Write the input of the platform's own installer, and say how to run it
    Handover(HandoverArgs),
    /// Inject faults into the running cluster, and compare what happens with what was predicted
    Drill(DrillArgs),
    /// Run a command as root on a host: `quorate exec node1 mariadb`, `quorate exec node1 etcdctl member list`
    Exec(ExecArgs),
    /// Operate the cluster's database: status, switchover, backup, restore
    Db(DbArgs),
    /// Save a snapshot of etcd, or restore one
    Snapshot(SnapshotArgs),
    /// Back the shared files up, and restore them
    #[command(subcommand)]
    Storage(crate::commands::storage::Work),
    /// Show generated passwords, and rotate secrets
    Secret(SecretArgs),
    /// Print Prometheus alerting rules for a cluster file
    Alerts(AlertsArgs),
    /// Print a kubeconfig with all rights in the cluster's Kubernetes
    Kubeconfig(crate::commands::kubeconfig::KubeconfigArgs),
    /// Keep this node's routes and certificates: what its unit runs
    #[command(hide = true)]
    KubeKeeper,
    /// Print what others need for their own systems
    #[command(subcommand)]
    Export(Export),
    /// Watch the cluster from a machine outside it, and send a message when no host answers any more
    Watch {
        /// The cluster file
        #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
        file: PathBuf,
    },
    /// Remove everything that `apply` made
    Destroy(DestroyArgs),
    /// Make an image with all engines, for hosts that install nothing
    Engines(EnginesArgs),
    /// Collect images, charts, files and packages for a site without internet
    #[command(subcommand)]
    Bundle(crate::commands::bundle::Work),
    /// Operate the bootstrap pair: push a bundle, switch to the standby and back
    #[command(subcommand)]
    Bootstrap(crate::commands::bootstrap::Work),
    /// Make test hosts on this machine, and inject faults from outside
    Lab(LabArgs),
    /// Print the JSON Schema of cluster files, for editors
    Schema,
    /// Print a script with which a shell completes commands, hosts and components
    Completions {
        #[arg(value_enum)]
        shell: Shell,
    },
    /// Write the manual pages, for those who make packages
    #[command(hide = true)]
    Man {
        /// Where to; made if it is not there
        directory: PathBuf,
    },
    /// Serve requests on a host
    #[command(hide = true)]
    Helper,
    /// Print this program's SHA-256, for the host that it was just sent to
    #[command(hide = true)]
    Checksum,
    /// Undo a fault of a drill on this host: what the host's own timer runs
    #[command(hide = true)]
    UndoFault { id: String },
    /// Answer the local verdicts on a host
    #[command(hide = true)]
    Agent {
        #[arg(long)]
        config: PathBuf,
    },
    /// Tell people what has failed
    #[command(hide = true)]
    Notify {
        #[arg(long)]
        config: PathBuf,
    },
    /// Look after this host's backups: what its timers run
    #[command(hide = true)]
    Backup {
        #[arg(value_enum)]
        work: BackupWork,
    },
    /// Bring the host's Galera member back after a full outage
    #[command(hide = true)]
    GaleraRecover {
        #[arg(long)]
        config: PathBuf,
    },
    /// Take a server out of the gateways, or into them: what a service's unit runs
    #[command(hide = true, subcommand)]
    Service(Hook),
    /// Ask the agent for a verdict
    #[command(hide = true)]
    Verdict { name: String },
}

/// Shells that can complete.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Shell {
    Bash,
    Zsh,
    Fish,
}

/// What a host's timers do for its backups.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum BackupWork {
    /// Back the shared files up, if that is due
    Files,
    /// Make a backup, if it is this host's turn
    Take,
    /// Bring binary logs over
    Ship,
    /// Take snapshots of etcd, if they are due
    Snapshots,
}

/// Which cluster, and how to get to its hosts.
#[derive(Clone, Debug, Args)]
pub struct FileArgs {
    /// The cluster file
    #[arg(value_name = "CLUSTER.YAML", default_value = "cluster.yaml")]
    pub file: PathBuf,
    /// Pin the SSH keys of hosts seen for the first time without asking
    #[arg(long)]
    pub accept_new_host_keys: bool,
}
