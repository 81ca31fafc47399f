//! `quorate export`: what the keepers of other systems need, from the cluster file alone.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Subcommand, ValueEnum};
use components::Balancer;

use crate::failure::Failure;
use crate::text::Texts;
use crate::{context, exit};

#[derive(Debug, Subcommand)]
pub enum Export {
    /// Print the configuration of a load balancer of yours, for the file's external endpoints
    Balancer {
        /// Which kind it is
        #[arg(long = "for", value_enum)]
        kind: Kind,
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

pub fn run(Export::Balancer { kind, file }: &Export, texts: &Texts) -> Result<ExitCode, Failure> {
    let kind = match kind {
        Kind::Haproxy => Balancer::Haproxy,
        Kind::Nginx => Balancer::Nginx,
        Kind::F5 => Balancer::F5,
    };
    let (cluster, _) = context::read(file, texts)?;
    print!("{}", components::export(&cluster, kind).map_err(|note| Failure::note(exit::USAGE, note))?);
    Ok(ExitCode::SUCCESS)
}
