//! The commands of the CLI.

mod examples;

use std::path::PathBuf;

use clap::{Parser, Subcommand};

use crate::args::*;
use crate::commands::db::DbArgs;
use crate::commands::export::Export;
use crate::linux::LabArgs;

/// Plans, deploys, tests and operates a highly available cluster from one file
#[derive(Debug, Parser)]
#[command(name = "quorate", version = crate::build_id::VERSION, max_term_width = 100)]
#[command(after_help = "Start with `quorate init -o cluster.yaml`; each command suggests the next step.
Run `quorate help COMMAND` for options and examples.")]
pub struct Cli {
    /// Message language: en or zh-CN; defaults to LANG
    #[arg(long, global = true, value_name = "LANGUAGE")]
    pub lang: Option<String>,
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Generate a cluster file from a preset
    #[command(after_help = examples::INIT)]
    Init(InitArgs),
    /// Design, deploy and operate the cluster in a browser
    #[command(after_help = crate::commands::console::EXAMPLES)]
    Console(crate::commands::console::ConsoleArgs),
    /// Validate a cluster file and, with --hosts, its hosts
    #[command(after_help = examples::CHECK)]
    Check(CheckArgs),
    /// Calculate failure tolerance and availability
    #[command(after_help = examples::SURVIVE)]
    Survive(SurviveArgs),
    /// Show what `apply` would change
    #[command(after_help = examples::PLAN)]
    Plan(PlanArgs),
    /// Deploy the cluster, or change it to match the file
    #[command(after_help = examples::APPLY)]
    Apply(ApplyArgs),
    /// Add, remove, replace, drain and reboot hosts
    #[command(after_help = examples::NODE)]
    Node(NodeArgs),
    /// Run a rolling upgrade of the engines, with optional reboots
    #[command(after_help = examples::UPGRADE)]
    Upgrade(UpgradeArgs),
    /// Put hosts into maintenance, or return them to service
    #[command(after_help = examples::MAINTENANCE)]
    Maintenance(MaintenanceArgs),
    /// List, restart, stop and start the instances of services
    #[command(subcommand, after_help = examples::SERVICE)]
    Service(crate::commands::service::Action),
    /// Show health, remaining failure tolerance and problems
    #[command(after_help = examples::STATUS)]
    Status(StatusArgs),
    /// Show what operators and the cluster did, and the observed availability
    #[command(after_help = examples::HISTORY)]
    History(crate::commands::history::HistoryArgs),
    /// Show the logs of all hosts, merged by time
    #[command(after_help = LOGS_EXAMPLES)]
    Logs(LogsArgs),
    /// Show and compare the applied cluster file and its revisions
    #[command(subcommand, after_help = CONFIG_EXAMPLES)]
    Config(ConfigAction),
    /// Collect status, history, configuration and logs in a redacted archive
    SupportBundle(SupportBundleArgs),
    /// Back up and restore the installed platform, and show its password
    #[command(subcommand)]
    Platform(crate::commands::platform::Action),
    /// Generate configuration and commands for a platform's installer
    Handover(HandoverArgs),
    /// Test failover by injecting faults into the running cluster
    #[command(after_help = examples::DRILL)]
    Drill(DrillArgs),
    /// Run a command as root on a host
    #[command(after_help = examples::EXEC)]
    Exec(ExecArgs),
    /// Manage the database: status, switchover, import
    #[command(after_help = examples::DB)]
    Db(DbArgs),
    /// Create, list, verify and restore backups of the database, files and etcd
    #[command(subcommand, after_help = crate::commands::backup::EXAMPLES)]
    Backup(crate::commands::backup::Action),
    /// Save an etcd snapshot to a local file, or restore one from it
    Snapshot(SnapshotArgs),
    /// Back up and restore the shared storage
    #[command(subcommand, hide = true)]
    Storage(crate::commands::storage::Action),
    /// Show generated passwords; rotate passwords, keys and CAs
    #[command(after_help = examples::SECRET)]
    Secret(SecretArgs),
    /// Print Prometheus alerting rules for a cluster file
    Alerts(AlertsArgs),
    /// Create, list or revoke kubeconfigs
    Kubeconfig(crate::commands::kubeconfig::KubeconfigArgs),
    /// Print configuration for Prometheus, Grafana, a load balancer or Kubernetes
    #[command(subcommand)]
    Export(Export),
    /// Monitor from outside, and notify if all hosts are unreachable
    Watch {
        /// The cluster file
        #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
        file: PathBuf,
    },
    /// Uninstall the cluster from all hosts
    Destroy(DestroyArgs),
    /// Build an engine image for hosts without a package source
    Engines(EnginesArgs),
    /// Bundle images, charts, files and packages for offline use
    #[command(subcommand)]
    Bundle(crate::commands::bundle::Action),
    /// Manage the bootstrap pair: push bundles, fail over, fail back
    #[command(subcommand)]
    Bootstrap(crate::commands::bootstrap::Action),
    /// Create local test hosts and inject faults
    Lab(LabArgs),
    /// Print the JSON Schema of cluster files, for editors
    Schema,
    /// Print a shell completion script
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
    #[command(flatten)]
    OnHost(crate::linux::HostCommand),
}
