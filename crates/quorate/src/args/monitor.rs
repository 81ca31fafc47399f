//! Options of the commands that show and test a cluster's health and failure tolerance.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::Args;
use clap_complete::engine::ArgValueCandidates;
use ops::drill::DrillOptions;

use super::FileArgs;
use super::complete;

#[derive(Debug, Args)]
pub struct StatusArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Refresh every two seconds
    #[arg(long, short)]
    pub watch: bool,
    /// List the failure tolerance of every workload on Kubernetes
    #[arg(long)]
    pub workloads: bool,
    /// List every host; clusters of more than 20 hosts otherwise summarise healthy ones
    #[arg(long)]
    pub all_hosts: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct DrillArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Inject this fault, such as 'kill host node2', 'stop etcd node1' or 'cut node1 from node2,node3'; join
    /// simultaneous faults with +; may be repeated. Defaults to every host and component, one at a time
    #[arg(long, value_name = "FAULT")]
    pub fault: Vec<String>,
    /// Number of simultaneous host failures; 2 also tests every pair of hosts
    #[arg(long, default_value_t = 1, value_name = "1|2", value_parser = clap::value_parser!(u8).range(1..=2))]
    pub order: u8,
    /// Test only host failures, not component failures
    #[arg(long)]
    pub hosts_only: bool,
    /// Also inject faults that are predicted to take a capability down
    #[arg(long)]
    pub expect_loss: bool,
    /// Allow hard resets of hosts
    #[arg(long)]
    pub allow_power: bool,
    /// The lab that runs the hosts; allows powering them off and pausing them
    #[arg(long, value_name = "NAME")]
    pub lab: Option<String>,
    /// Test these predictions, saved by an earlier drill, instead of new ones
    #[arg(long, value_name = "PREDICTIONS.JSON", conflicts_with_all = ["fault", "order", "hosts_only"])]
    pub predictions: Option<PathBuf>,
    /// Number of times to run each test
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub rounds: u16,
    /// Inject random faults, one or two at a time, for this many minutes
    #[arg(long, value_name = "MINUTES", conflicts_with_all = ["fault", "order", "hosts_only", "predictions", "rounds"])]
    pub soak: Option<u32>,
    /// Random seed, to repeat a sequence of faults
    #[arg(long, value_name = "NUMBER", requires = "soak")]
    pub seed: Option<u64>,
    /// Duration of each fault; defaults to 15, or 20 with shared storage or a DNS-based bootstrap pair, or 30 with partial faults;
    /// at least 60 with `platform.install`
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(5..=600))]
    pub hold: Option<u64>,
    /// Minimum interval between test requests; a longer interval lowers both the load and the precision of downtimes
    #[arg(long, default_value_t = DrillOptions::DEFAULT_INTERVAL_MS, value_name = "MILLISECONDS", value_parser = clap::value_parser!(u64).range(20..=250))]
    pub interval: u64,
    /// Write a self-contained HTML report
    #[arg(long, value_name = "FILE.HTML")]
    pub html: Option<PathBuf>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct SurviveArgs {
    /// The cluster file
    #[arg(value_name = "CLUSTER.YAML", default_value = "cluster.yaml")]
    pub file: PathBuf,
    /// Assume that these hosts have failed already
    #[arg(long, value_name = "HOST[,HOST]", add = ArgValueCandidates::new(complete::hosts))]
    pub without: Vec<String>,
    /// List cut sets of up to K failures (default 2); the smallest are always listed. With --open-psa, also limits the
    /// count
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u8).range(1..=12))]
    pub order: Option<u8>,
    /// Write a self-contained HTML report
    #[arg(long, value_name = "FILE.HTML")]
    pub html: Option<PathBuf>,
    /// Without a file: print the cluster's fault trees in the Open-PSA format. With files: analyse that model instead
    #[arg(long, value_name = "MODEL.XML", num_args = 0..=1, default_missing_value = "", conflicts_with = "html")]
    pub open_psa: Vec<OsString>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct AlertsArgs {
    /// The cluster file
    #[arg(value_name = "CLUSTER.YAML", default_value = "cluster.yaml")]
    pub file: PathBuf,
    /// Print JSON; the rules are JSON in any case
    #[arg(long)]
    pub json: bool,
}
