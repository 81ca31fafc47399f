//! `quorate export`: configuration for other systems, from the cluster file alone.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Subcommand, ValueEnum};
use components::Balancer;
use messages::Texts;
use ops::Failure;

use crate::{render, terminal};

#[derive(Debug, Subcommand)]
pub enum Export {
    /// Print a Prometheus configuration that scrapes the agents
    Prometheus(Common),
    /// Print Alertmanager's inhibition rules for the alerts
    Alertmanager(Common),
    /// Print a Grafana dashboard for the cluster
    Grafana(Common),
    /// Print a load balancer configuration for the external endpoints
    Balancer {
        /// Load balancer type
        #[arg(long = "for", value_enum)]
        kind: Kind,
        #[command(flatten)]
        common: Common,
    },
    /// Print a Kubernetes StorageClass for the NFS export
    StorageClass {
        /// StorageClass name
        #[arg(long, default_value = "shared")]
        name: String,
        #[command(flatten)]
        common: Common,
    },
}

#[derive(Debug, Args)]
pub struct Common {
    /// The cluster file
    #[arg(default_value = "cluster.yaml", value_name = "CLUSTER.YAML")]
    file: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Kind {
    Haproxy,
    Nginx,
    F5,
}

pub fn run(export: &Export, texts: &Texts) -> Result<ExitCode, Failure> {
    let (Export::Prometheus(common)
    | Export::Alertmanager(common)
    | Export::Grafana(common)
    | Export::Balancer { common, .. }
    | Export::StorageClass { common, .. }) = export;
    let cluster = terminal::load(&common.file, texts)?.cluster;
    let text = match export {
        Export::Prometheus(_) => Ok(report::monitoring::prometheus(&cluster, texts)),
        Export::Alertmanager(_) => Ok(report::monitoring::alertmanager(&cluster)),
        Export::Grafana(_) => {
            render::json(&report::monitoring::grafana(&cluster, texts));
            return Ok(ExitCode::SUCCESS);
        }
        Export::Balancer { kind: Kind::Haproxy, .. } => components::export(&cluster, Balancer::Haproxy),
        Export::Balancer { kind: Kind::Nginx, .. } => components::export(&cluster, Balancer::Nginx),
        Export::Balancer { kind: Kind::F5, .. } => components::export(&cluster, Balancer::F5),
        Export::StorageClass { name, .. } => components::storage_class(&cluster, name),
    };
    let text = text.map_err(Failure::input)?;
    if common.json {
        render::json(&serde_json::json!({ "text": text }));
    } else {
        print!("{text}");
    }
    Ok(ExitCode::SUCCESS)
}
