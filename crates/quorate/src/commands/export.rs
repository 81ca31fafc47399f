//! `quorate export`: configuration for other systems, from the cluster file alone.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Subcommand, ValueEnum};
use components::Balancer;
use messages::Texts;
use ops::Failure;

use crate::terminal;

#[derive(Debug, Subcommand)]
pub enum Export {
    /// Print a Prometheus configuration that scrapes the agents
    Prometheus {
        /// The cluster file
        #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
        file: PathBuf,
    },
    /// Print a Grafana dashboard for the cluster
    Grafana {
        /// The cluster file
        #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
        file: PathBuf,
    },
    /// Print a load balancer configuration for the external endpoints
    Balancer {
        /// Load balancer type
        #[arg(long = "for", value_enum)]
        kind: Kind,
        /// The cluster file
        #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
        file: PathBuf,
    },
    /// Print a Kubernetes StorageClass for the NFS export
    StorageClass {
        /// StorageClass name
        #[arg(long, default_value = "shared")]
        name: String,
        /// The cluster file
        #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
        file: PathBuf,
    },
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Kind {
    Haproxy,
    Nginx,
    F5,
}

pub fn run(export: &Export, texts: &Texts) -> Result<ExitCode, Failure> {
    let (Export::Prometheus { file }
    | Export::Grafana { file }
    | Export::Balancer { file, .. }
    | Export::StorageClass { file, .. }) = export;
    let cluster = terminal::load(file, texts)?.cluster;
    let text = match export {
        Export::Prometheus { .. } => Ok(report::monitoring::prometheus(&cluster, texts)),
        Export::Grafana { .. } => Ok(format!("{:#}\n", report::monitoring::grafana(&cluster, texts))),
        Export::Balancer { kind: Kind::Haproxy, .. } => components::export(&cluster, Balancer::Haproxy),
        Export::Balancer { kind: Kind::Nginx, .. } => components::export(&cluster, Balancer::Nginx),
        Export::Balancer { kind: Kind::F5, .. } => components::export(&cluster, Balancer::F5),
        Export::StorageClass { name, .. } => components::storage_class(&cluster, name),
    };
    print!("{}", text.map_err(Failure::input)?);
    Ok(ExitCode::SUCCESS)
}
