//! Options of the commands that change and keep a cluster that runs.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use clap_complete::engine::ArgValueCandidates;

use super::FileArgs;
use crate::usage::complete;

#[derive(Debug, Args)]
pub struct ExecArgs {
    /// The cluster file
    #[arg(long, short, value_name = "CLUSTER.YAML", default_value = "cluster.yaml")]
    pub file: PathBuf,
    #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub host: String,
    /// The command with its arguments; a shell without one. The engines' programs are found, and etcdctl has its certificate
    #[arg(value_name = "COMMAND", trailing_var_arg = true, allow_hyphen_values = true)]
    pub command: Vec<String>,
}

/// Words with commas between them.
#[derive(Clone, Debug)]
pub struct Listed(pub Vec<String>);

impl std::str::FromStr for Listed {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let words: Vec<_> =
            text.split([',', '，', '、']).map(str::trim).filter(|w| !w.is_empty()).map(str::to_owned).collect();
        if words.is_empty() { Err(format!("`{text}` names nothing")) } else { Ok(Self(words)) }
    }
}

#[derive(Debug, Args)]
pub struct NodeArgs {
    #[command(subcommand)]
    pub action: NodeAction,
}

#[derive(Debug, Subcommand)]
pub enum NodeAction {
    /// Write hosts into the cluster file, and show what `apply` would do
    Add {
        /// Their names and addresses, such as node4=10.88.0.14,node5=10.88.0.15
        #[arg(value_name = "NAME=ADDRESS")]
        hosts: Listed,
        /// What they are for, such as control,gateway,database
        #[arg(long, value_name = "ROLE")]
        roles: Listed,
        #[command(flatten)]
        file: FileArgs,
    },
    /// List the hosts, with what each leads
    List {
        /// Print JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        file: FileArgs,
    },
    /// Have others take over what hosts lead, and keep it there until `undrain`
    Drain {
        /// Their names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: Listed,
        #[command(flatten)]
        file: FileArgs,
    },
    /// Reboot hosts, one after another: others take over before, and everything works again before the next
    Reboot {
        /// Their names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: Listed,
        /// Do not ask
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        file: FileArgs,
    },
    /// Let hosts lead again
    Undrain {
        /// Their names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: Listed,
        #[command(flatten)]
        file: FileArgs,
    },
    /// Ask whether hosts can be switched off now without a loss of service: exit code 0, or 1 with what would be lost
    OkToStop {
        /// Their names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: Listed,
        #[command(flatten)]
        file: FileArgs,
    },
    /// Take hosts out of the running cluster and of its file: what they lead passes to others, and what `apply` made there
    /// goes
    Remove(RemoveArgs),
    /// Take back what the cluster left on a host that is none of its any more, such as a lost one that came back
    Clean(CleanArgs),
    /// Take a host out, and let another one do its work under a name and address of its own
    Replace {
        /// The host that goes
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        host: String,
        /// The new host, such as node7=10.88.0.17
        #[arg(value_name = "NAME=ADDRESS")]
        successor: String,
        /// The image with the engines for the new host, where the file names none
        #[arg(long, value_name = "IMAGE")]
        engines: Option<std::path::PathBuf>,
        #[command(flatten)]
        going: GoingArgs,
    },
}

#[derive(Debug, Args)]
pub struct CleanArgs {
    /// Its name and address, such as node3=10.88.0.13
    #[arg(value_name = "NAME=ADDRESS")]
    pub host: String,
    #[command(flatten)]
    pub file: FileArgs,
    /// Delete etcd's data there as well; without it, data stay on the host
    #[arg(long)]
    pub delete_data: bool,
    /// Do not ask
    #[arg(long, short)]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct UpgradeArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Only this engine or component, such as etcd or mariadb; may be given several times
    #[arg(long, visible_alias = "engine", value_name = "COMPONENT", add = ArgValueCandidates::new(complete::parts))]
    pub only: Vec<String>,
    /// Only on these hosts, such as node1,node2; the reboots too
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub hosts: Option<Listed>,
    /// Take the newer engines from this image, in the place of the one that the file names
    #[arg(long, value_name = "IMAGE")]
    pub engines: Option<std::path::PathBuf>,
    /// Reboot the hosts that run an older kernel or C library than they have
    #[arg(long)]
    pub reboot: bool,
    /// Make no backup of the database before
    #[arg(long)]
    pub no_backup: bool,
    /// Do not ask
    #[arg(long, short)]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct MaintenanceArgs {
    #[command(subcommand)]
    pub action: MaintenanceAction,
}

#[derive(Debug, Subcommand)]
pub enum MaintenanceAction {
    /// Have others take over what hosts lead, so that they can be stopped; alerts about missing members wait, for a day at
    /// most. Refused where something would be lost
    Enter {
        /// Their names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: Listed,
        #[command(flatten)]
        file: FileArgs,
    },
    /// The hosts are back: they may lead again, and alerts wait no longer
    Exit {
        /// Their names, such as node4,node5
        #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
        hosts: Listed,
        #[command(flatten)]
        file: FileArgs,
    },
}

#[derive(Debug, Args)]
pub struct SnapshotArgs {
    #[command(subcommand)]
    pub action: SnapshotAction,
}

#[derive(Debug, Subcommand)]
pub enum SnapshotAction {
    /// List the snapshots that lie beside the backups
    List {
        #[command(flatten)]
        file: FileArgs,
        /// Those of Kubernetes' etcd, not of the cluster's own
        #[arg(long)]
        kubernetes: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Put a snapshot of each etcd beside the backups now
    Take {
        #[command(flatten)]
        file: FileArgs,
    },
    /// Save etcd's data in a file that etcd's own tools read too
    Save {
        /// The file, which must not exist yet
        #[arg(value_name = "FILE")]
        to: PathBuf,
        #[command(flatten)]
        file: FileArgs,
        /// Those of a snapshot beside the backups, as `snapshot list` names it, or `latest`, and not those of now
        #[arg(long, value_name = "SNAPSHOT")]
        backup: Option<String>,
        /// A file with the key that opens the backups, where neither the cluster nor this machine has it
        #[arg(long, value_name = "FILE", requires = "backup")]
        key: Option<PathBuf>,
        /// Those of Kubernetes' etcd, not of the cluster's own
        #[arg(long)]
        kubernetes: bool,
    },
    /// Have all members of etcd go back to a snapshot. Databases keep what they have
    Restore {
        /// The snapshot: a file of `quorate snapshot save`, or of any etcd
        #[arg(value_name = "FILE")]
        from: PathBuf,
        #[command(flatten)]
        file: FileArgs,
        /// Kubernetes' etcd, not the cluster's own. Its control plane and its kubelets restart
        #[arg(long)]
        kubernetes: bool,
        /// Give up what etcd has now; it is set aside on the hosts
        #[arg(long)]
        replace: bool,
        /// Do not ask
        #[arg(long, short)]
        yes: bool,
    },
}

#[derive(Debug, Args)]
pub struct RemoveArgs {
    /// Their names, such as node4,node5
    #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub hosts: Listed,
    #[command(flatten)]
    pub going: GoingArgs,
}

/// How hosts leave.
#[derive(Debug, Args)]
pub struct GoingArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Those that do not answer are gone for good, and will never be switched on again as they are
    #[arg(long)]
    pub lost: bool,
    /// Delete etcd's data there as well; without it, data stay on the hosts
    #[arg(long)]
    pub delete_data: bool,
    /// Leave the authorities as they are; the certificates of these hosts go on being accepted
    #[arg(long)]
    pub keep_authorities: bool,
    /// The file is based on this configuration revision of the cluster
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// Do not ask
    #[arg(long, short)]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct SecretArgs {
    #[command(subcommand)]
    pub action: SecretAction,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
pub struct RotateArgs {
    /// A database account, or service/NAME/SECRET, that gets a new password; may be given several times
    #[arg(long, value_name = "NAME")]
    pub account: Vec<String>,
    /// Encrypt backups to a new key from now on; the old one is kept, and still opens those made before
    #[arg(long)]
    pub backup_key: bool,
    /// Replace the authorities: certificates from before are refused afterwards. The members of etcd and Galera
    /// restart, one at a time
    #[arg(long)]
    pub authorities: bool,
    /// With --authorities: the gateways and the bootstrap pair keep their root, so clients outside need no new root
    #[arg(long, requires = "authorities")]
    pub keep_outside: bool,
    /// All of these: every generated password, the backups' key and the authorities
    #[arg(long, conflicts_with_all = ["account", "backup_key", "authorities", "keep_outside"])]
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
    },
    /// Replace passwords, the key of the backups, or the authorities that all certificates come from, while the cluster runs
    Rotate {
        #[command(flatten)]
        what: RotateArgs,
        /// Do not ask
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        file: FileArgs,
    },
}
