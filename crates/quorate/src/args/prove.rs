//! Options of the commands that tell what a cluster does and survives.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::Args;
use clap_complete::engine::ArgValueCandidates;

use super::FileArgs;
use crate::usage::complete;

#[derive(Debug, Args)]
pub struct StatusArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Refresh every two seconds
    #[arg(long, short)]
    pub watch: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct DrillArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Inject this fault, such as 'kill host node2', 'stop etcd node1' or 'cut node1 from node2,node3'; + joins faults at
    /// the same time; may be given several times. Without it: every host and every component, one at a time
    #[arg(long, value_name = "FAULT")]
    pub fault: Vec<String>,
    /// 2: also let every pair of hosts fail at once
    #[arg(long, default_value_t = 1, value_name = "1|2", value_parser = clap::value_parser!(u8).range(1..=2))]
    pub order: u8,
    /// Only whole hosts, no single components
    #[arg(long)]
    pub hosts_only: bool,
    /// Also inject faults that are predicted to take a capability down
    #[arg(long)]
    pub expect_loss: bool,
    /// Hosts may be reset without warning
    #[arg(long)]
    pub allow_power: bool,
    /// The hosts are those of this lab: they are switched off and frozen from outside
    #[arg(long, value_name = "NAME")]
    pub lab: Option<String>,
    /// Test these predictions, saved by an earlier drill, instead of new ones
    #[arg(long, value_name = "PREDICTIONS.JSON", conflicts_with_all = ["fault", "order", "hosts_only"])]
    pub predictions: Option<PathBuf>,
    /// How often every test is made
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub rounds: u16,
    /// Inject random faults, one or two at a time, for so many minutes
    #[arg(long, value_name = "MINUTES", conflicts_with_all = ["fault", "order", "hosts_only", "predictions", "rounds"])]
    pub soak: Option<u32>,
    /// Use this seed: the same seed draws the same faults
    #[arg(long, value_name = "NUMBER", requires = "soak")]
    pub seed: Option<u64>,
    /// Seconds for which a fault lasts: 15 unless said otherwise, 20 with shared storage or a bootstrap pair in DNS
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(5..=600))]
    pub hold: Option<u64>,
    /// No client asks more often than this. A longer interval is less load, and gives less exact downtimes
    #[arg(long, default_value_t = 20, value_name = "MILLISECONDS", value_parser = clap::value_parser!(u64).range(20..=250))]
    pub interval: u64,
    /// Write a self-contained page for the browser
    #[arg(long, value_name = "FILE.HTML")]
    pub html: Option<PathBuf>,
    /// Do not ask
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
    /// List sets of up to so many failures (2); the smallest are listed in any case. With --open-psa, count no larger ones
    #[arg(long, value_name = "K", value_parser = clap::value_parser!(u8).range(1..=12))]
    pub order: Option<u8>,
    /// Write a self-contained page for the browser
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
}
