//! Options of the commands that operate a running cluster.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use clap_complete::engine::ArgValueCandidates;

use super::complete;
use super::{FileArgs, LockArgs, NoPrompt};
use crate::commands::backup::legacy;
use crate::usage::cluster_file;

#[derive(Debug, Args)]
pub struct ExecArgs {
    #[arg(long, short, value_name = "CLUSTER.YAML", help = cluster_file::HELP)]
    #[arg(default_value = cluster_file::DEFAULT, hide_default_value = true)]
    pub file: PathBuf,
    #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub host: String,
    /// Command and arguments; defaults to a shell. A single argument with spaces is run by sh. Engine binaries are on
    /// PATH, and etcdctl has its client certificate
    #[arg(value_name = "COMMAND", trailing_var_arg = true, allow_hyphen_values = true)]
    pub command: Vec<String>,
}

/// A comma-separated list.
#[derive(Clone, Debug)]
pub struct CommaList(pub Vec<String>);

impl std::str::FromStr for CommaList {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let items: Vec<_> =
            text.split([',', '，', '、']).map(str::trim).filter(|w| !w.is_empty()).map(str::to_owned).collect();
        if items.is_empty() { Err(format!("`{text}` is an empty list")) } else { Ok(Self(items)) }
    }
}

#[derive(Debug, Args)]
pub struct NodeArgs {
    #[command(subcommand)]
    pub action: NodeAction,
}

#[derive(Debug, Subcommand)]
pub enum NodeAction {
    /// Add hosts to the cluster file and show the plan
    Add {
        /// Host names and addresses, such as node4=10.88.0.14,node5=10.88.0.15; append +ADDRESS for a service address and @ADDRESS for SSH
        #[arg(value_name = "NAME=ADDRESS")]
        hosts: CommaList,
        /// Roles, such as control,gateway,database
        #[arg(long, value_name = "ROLE")]
        roles: CommaList,
        #[command(flatten)]
        file: FileArgs,
        #[command(flatten)]
        no_prompt: NoPrompt,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Move the cluster to the host addresses in the file, keeping all data
    Readdress(super::ReaddressArgs),
    /// Rename a host, keeping its data
    Rename(super::RenameArgs),
    /// List the hosts and their active roles
    List {
        /// Print JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        file: FileArgs,
    },
    /// Move active roles (virtual IPs, database primary, etcd leader) off hosts until `undrain`
    Drain {
        /// Host names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: CommaList,
        #[command(flatten)]
        lock: LockArgs,
        #[command(flatten)]
        file: FileArgs,
        #[command(flatten)]
        no_prompt: NoPrompt,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Rolling reboot: drain and reboot one host at a time, waiting for each to rejoin
    Reboot {
        /// Host names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: CommaList,
        /// Skip the confirmation prompt
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Allow drained hosts to take active roles again
    Undrain {
        /// Host names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: CommaList,
        #[command(flatten)]
        file: FileArgs,
        #[command(flatten)]
        no_prompt: NoPrompt,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Confirm that a Kubernetes node is powered off, so that its pods and volumes move to other nodes
    Fence {
        /// The node that is powered off
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        host: String,
        /// Skip the confirmation prompt
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Check whether hosts can be stopped without an outage: exit with 0 if so, otherwise with 1 and the impact
    OkToStop {
        /// Host names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: CommaList,
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Drain hosts, uninstall their components, and remove them from the cluster and its file
    Remove(RemoveArgs),
    /// Uninstall the cluster's components from a former member, such as a lost host that came back
    Clean(CleanArgs),
    /// Replace a host with a new one that has its own name and address
    Replace {
        /// The host to replace
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        host: String,
        /// The new host, such as node7=10.88.0.17; append +ADDRESS for a service address and @ADDRESS for SSH
        #[arg(value_name = "NAME=ADDRESS")]
        successor: String,
        /// Engine image for the new host, if the cluster file does not specify one
        #[arg(long, value_name = "IMAGE")]
        engines: Vec<std::path::PathBuf>,
        #[command(flatten)]
        removal: RemovalArgs,
    },
}

#[derive(Debug, Args)]
pub struct CleanArgs {
    /// Host name and address, such as node3=10.88.0.13
    #[arg(value_name = "NAME=ADDRESS")]
    pub host: String,
    #[command(flatten)]
    pub file: FileArgs,
    /// Also delete the etcd data, which is kept by default
    #[arg(long)]
    pub delete_data: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct UpgradeArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Upgrade only this engine or component, such as etcd or mariadb; may be repeated
    #[arg(long, visible_alias = "engine", value_name = "COMPONENT", add = ArgValueCandidates::new(complete::components_and_hosts))]
    pub only: Vec<String>,
    /// Upgrade and reboot only these hosts, such as node1,node2
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub hosts: Option<CommaList>,
    /// Upgrade to this engine image instead of the one in the cluster file; repeat it for each architecture
    #[arg(long, value_name = "IMAGE")]
    pub engines: Vec<std::path::PathBuf>,
    /// Reboot hosts that have a pending kernel or C library update
    #[arg(long)]
    pub reboot: bool,
    /// Skip the pre-upgrade database backup
    #[arg(long)]
    pub no_backup: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct MaintenanceArgs {
    #[command(subcommand)]
    pub action: MaintenanceAction,
}

#[derive(Debug, Subcommand)]
pub enum MaintenanceAction {
    /// Drain hosts so that they can be stopped, and silence member-down alerts for up to a day. Fails if stopping them
    /// would cause an outage, unless you pass --force
    Enter {
        /// Host names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: CommaList,
        /// List the services and capabilities that will go down, and proceed after confirmation. Does not apply if
        /// replicated data would lose its quorum
        #[arg(long)]
        force: bool,
        /// Skip the confirmation prompt
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        lock: LockArgs,
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Return hosts to service and re-enable their alerts
    Exit {
        /// Host names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: CommaList,
        #[command(flatten)]
        file: FileArgs,
        #[command(flatten)]
        no_prompt: NoPrompt,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, Args)]
pub struct SnapshotArgs {
    #[command(subcommand)]
    pub action: SnapshotAction,
}

#[derive(Debug, Subcommand)]
pub enum SnapshotAction {
    #[command(flatten)]
    Legacy(legacy::Snapshot),
    /// Save a snapshot to a local file in the standard etcd format
    Save {
        /// Output file; must not exist
        #[arg(value_name = "FILE")]
        to: PathBuf,
        #[command(flatten)]
        file: FileArgs,
        /// Download this stored snapshot (a name from `backup list etcd`, or `latest`) instead of taking a new one
        #[arg(long, value_name = "SNAPSHOT")]
        backup: Option<String>,
        /// Backup key file, if neither the cluster nor this machine has the key
        #[arg(long, value_name = "FILE", requires = "backup")]
        key: Option<PathBuf>,
        /// Use the Kubernetes etcd instead of the cluster's coordination etcd
        #[arg(long)]
        kubernetes: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Restore all etcd members from a snapshot file; database contents are not affected
    Restore {
        /// Snapshot file from `quorate snapshot save` or etcdctl
        #[arg(value_name = "FILE")]
        from: PathBuf,
        #[command(flatten)]
        file: FileArgs,
        /// Restore the Kubernetes etcd instead of the coordination etcd; restarts the control plane and the kubelets
        #[arg(long)]
        kubernetes: bool,
        /// Replace the current etcd data, which is moved aside on the hosts
        #[arg(long)]
        replace: bool,
        /// Skip the confirmation prompt
        #[arg(long, short)]
        yes: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, Args)]
pub struct RemoveArgs {
    /// Host names, such as node4,node5
    #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub hosts: CommaList,
    #[command(flatten)]
    pub removal: RemovalArgs,
}

/// How hosts leave.
#[derive(Debug, Args)]
pub struct RemovalArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Treat unreachable hosts as permanently lost; they must be wiped before they are powered on again
    #[arg(long)]
    pub lost: bool,
    /// Also delete the etcd data, which is kept by default
    #[arg(long)]
    pub delete_data: bool,
    /// Skip CA rotation, so the removed hosts' certificates stay valid
    #[arg(long)]
    pub keep_authorities: bool,
    /// Declare the configuration revision that the cluster file is based on
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct SecretArgs {
    #[command(subcommand)]
    pub action: SecretAction,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
pub struct RotateArgs {
    /// Rotate the password of this database account, or service/NAME/SECRET; may be repeated
    #[arg(long, value_name = "NAME")]
    pub account: Vec<String>,
    /// Rotate the backup encryption key; the old key is kept for existing backups
    #[arg(long)]
    pub backup_key: bool,
    /// Rotate the key that encrypts Kubernetes Secrets. Restarts the control plane three times, one node at a time
    #[arg(long)]
    pub encryption_key: bool,
    /// Rotate the certificate authorities (CAs), invalidating all old certificates. Restarts etcd and Galera members
    /// one at a time
    #[arg(long)]
    pub authorities: bool,
    /// With --authorities: keep the root CA of the gateways and the bootstrap pair, so external clients are not
    /// affected
    #[arg(long, requires = "authorities")]
    pub keep_outside: bool,
    /// Rotate all generated passwords, the backup key, the Kubernetes encryption key and the CAs
    #[arg(long, conflicts_with_all = ["account", "backup_key", "encryption_key", "authorities", "keep_outside"])]
    pub all: bool,
}

#[derive(Debug, Subcommand)]
pub enum SecretAction {
    /// Print the password of a database account, or the secret service/NAME/SECRET
    Show {
        /// The account
        name: String,
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Rotate passwords, the backup key or the certificate authorities (CAs) of a running cluster
    Rotate {
        #[command(flatten)]
        what: RotateArgs,
        /// Skip the confirmation prompt
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}
