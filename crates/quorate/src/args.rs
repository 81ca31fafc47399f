//! The command line.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};
use clap_complete::engine::ArgValueCandidates;

use crate::commands::db::DbArgs;
use crate::commands::export::Export;
use crate::commands::lab::LabArgs;
use crate::commands::service::Hook;
use crate::usage::complete;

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
    /// Bring the hosts to what the file says
    Apply(ApplyArgs),
    /// Take hosts into the cluster, and out of it
    Node(NodeArgs),
    /// Bring newer engines from the hosts' package sources, and reboot hosts that need it, one after another
    Upgrade(UpgradeArgs),
    /// Keep hosts free of what others can do while somebody works on them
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
    /// Save etcd's data in a file, or go back to what a file has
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

#[derive(Debug, Args)]
pub struct InitArgs {
    #[arg(long, value_enum, default_value = "three-node")]
    pub preset: PresetName,
    /// Write the file here instead of printing it; an existing file is left alone
    #[arg(long, short)]
    pub output: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum PresetName {
    Single,
    ThreeNode,
    FiveNode,
    Kubernetes,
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

#[derive(Debug, Args)]
pub struct HandoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Where the installer's files go; they hold passwords, and you alone can read them
    #[arg(short, long, value_name = "DIRECTORY", default_value = "handover")]
    pub output: PathBuf,
    /// After Rainbond is installed: point its region records at the endpoints instead of one host; writes no files
    #[arg(long, conflicts_with = "output")]
    pub update_region: bool,
    /// Do not ask
    #[arg(short, long, requires = "update_region")]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct CheckArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Check the hosts too; nothing is changed on them
    #[arg(long)]
    pub hosts: bool,
    /// Check for this image of the engines, or for `packages`, as `apply` takes it
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Clone, Debug, Args)]
pub struct SelectArgs {
    /// Only this component, host or step; may be given several times
    #[arg(long, value_name = "COMPONENT|HOST|STEP", add = ArgValueCandidates::new(complete::parts))]
    pub only: Vec<String>,
    /// Everything but this component, host or step, such as etcd/node3; may be given several times
    #[arg(long, value_name = "COMPONENT|HOST|STEP", add = ArgValueCandidates::new(complete::parts))]
    pub except: Vec<String>,
    /// Only the steps of these numbers, such as 1,2 or 3+; `plan` shows the numbers
    #[arg(short = 'j', value_name = "NUMBERS")]
    pub numbers: Option<String>,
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
    /// Give the hosts their engines from this image, or from `packages` again; without it they keep what they have
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Option<PathBuf>,
    /// After a full outage of Galera, or when most members of etcd are gone, let the data of this host count, whatever the
    /// other members may have: only if they are lost for good
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    /// Save the plan, for `apply --plan`
    #[arg(long, short, value_name = "PLAN.JSON")]
    pub output: Option<PathBuf>,
    /// The file is based on this configuration revision of the cluster
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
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
    /// Carry out exactly this saved plan, or nothing
    #[arg(long, value_name = "PLAN.JSON")]
    pub plan: Option<PathBuf>,
    /// Show every change, with a diff for every file
    #[arg(long, short = 'v')]
    pub details: bool,
    /// Do not ask
    #[arg(long, short)]
    pub yes: bool,
    /// The file is based on this configuration revision of the cluster
    #[arg(long, value_name = "N")]
    pub from_generation: Option<u64>,
    /// After a full outage of Galera, or when most members of etcd are gone, let the data of this host count, whatever the
    /// other members may have: only if they are lost for good
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub recover_with: Option<String>,
    /// Give the hosts their engines from this image, or from `packages` again; without it they keep what they have
    #[arg(long, value_name = "IMAGE|packages")]
    pub engines: Option<PathBuf>,
    /// Take the engines from this bundle, if it has them, and push it to the bootstrap pair afterwards
    #[arg(long, value_name = "BUNDLE", conflicts_with_all = ["engines", "plan", "json", "only", "except", "numbers"])]
    pub from: Option<PathBuf>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
    /// Stand still at STEP:operator, STEP:before-action or STEP:before-result, to be killed from outside
    #[arg(long, hide = true, value_name = "STEP:POINT")]
    pub hold_at: Option<String>,
}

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
    /// Only this component, such as etcd; may be given several times
    #[arg(long, value_name = "COMPONENT", add = ArgValueCandidates::new(complete::parts))]
    pub only: Vec<String>,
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
    /// With --lost: leave the authorities as they are; the certificates of lost hosts go on being accepted
    #[arg(long, requires = "lost")]
    pub keep_authorities: bool,
    /// Do not ask
    #[arg(long, short)]
    pub yes: bool,
}

#[derive(Debug, Args)]
pub struct EnginesArgs {
    #[command(subcommand)]
    pub action: EnginesAction,
}

#[derive(Debug, Subcommand)]
pub enum EnginesAction {
    /// Make the image from Debian's packages, on a machine that has a package source
    Build {
        /// Where to; an existing file is left alone
        #[arg(long, short, value_name = "IMAGE", default_value = "quorate-engines.img")]
        output: PathBuf,
        /// The Debian release that the packages are of: bookworm (12) or trixie (13)
        #[arg(long, default_value = "bookworm")]
        release: lab::Release,
        /// An apt source list to take them from, such as a dated one of snapshot.debian.org; this machine's own by default
        #[arg(long, value_name = "FILE")]
        sources: Option<PathBuf>,
        /// The key that signs the image; made where there is none. By default ~/.local/state/quorate/engines.key
        #[arg(long, value_name = "FILE")]
        key: Option<PathBuf>,
    },
    /// List what is in an image
    Show {
        #[arg(value_name = "IMAGE", default_value = "quorate-engines.img")]
        image: PathBuf,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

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
    /// Seconds for which a fault lasts: 15 unless said otherwise, 20 with shared storage
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(5..=600))]
    pub hold: Option<u64>,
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

#[derive(Debug, Args)]
pub struct DestroyArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Do not ask; the cluster's name must be given instead
    #[arg(long, value_name = "CLUSTER")]
    pub yes: Option<String>,
    /// Delete etcd's data as well; without it, data stay on the hosts
    #[arg(long)]
    pub delete_data: bool,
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
