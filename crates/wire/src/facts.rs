//! What a host is, as its helper reports it in one go.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::database::external::{ExternalFacts, ExternalServer, ExternalTrouble};
use crate::database::replication::Status;
use crate::disk::Disk;
use crate::firewall::{Opening, Refusal};
use crate::lock::LockHolder;
use crate::maintenance::Maintenance;
use crate::note::Note;
use crate::state::{ClusterState, JournalEntry, Progress};

/// A host as observed. Times are the host's own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Facts {
    pub protocol: u32,
    pub hostname: String,
    pub machine_id: String,
    pub boot_id: String,
    /// `ID` and `VERSION_ID` of /etc/os-release, such as `debian` and `12`.
    pub os: String,
    pub os_version: String,
    pub kernel: String,
    #[serde(default)]
    pub architecture: crate::Architecture,
    /// MiB.
    pub memory_mib: u64,
    /// MiB free on the filesystem of /var/lib.
    pub disk_free_mib: u64,
    /// Milliseconds since 1970 by the host's clock.
    pub clock_ms: i64,
    /// How long the host had worked on the request when it read that clock, in milliseconds.
    #[serde(default)]
    pub worked_ms: i64,
    pub interfaces: Vec<Interface>,
    /// The MTU of each interface, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub mtus: BTreeMap<String, u32>,
    /// `enforcing`, `permissive`, `disabled` or empty where there is none.
    pub selinux: String,
    /// TCP ports that something listens on → the process' name. A wildcard address is shown as such. Only for
    /// whoever asks about ports ([`FactQuery::Firewall`]).
    pub listening: Vec<Listening>,
    pub root: bool,
    /// Whether systemd is the host's init.
    pub systemd: bool,
    /// Answers to the queries of the request, by their key.
    pub answers: BTreeMap<String, Fact>,
    /// The cluster that this host belongs to, by its ownership manifest.
    pub cluster: Option<String>,
    /// What the manifest says Quorate made: resource keys.
    pub owned: Vec<String>,
    /// Of the units among them, those that Quorate has seen come up at least once.
    #[serde(default)]
    pub came_up: Vec<String>,
    /// The cluster's state as this host keeps it (control hosts only).
    pub state: Option<ClusterState>,
    pub lock: Option<LockHolder>,
    /// Highest fencing token this host has seen.
    pub token: u64,
    /// Steps whose intent was written and whose result was not.
    pub unfinished: Vec<JournalEntry>,
    #[serde(default)]
    pub progress: Progress,
    #[serde(default)]
    pub maintenance: Maintenance,
    /// Of [`crate::history::RECORDER_CONFIGURATION`], if the host has one.
    #[serde(default)]
    pub recorder_checksum: Option<u64>,
    /// Local accounts and groups by name.
    #[serde(default)]
    pub users: BTreeMap<String, crate::service::AccountId>,
    #[serde(default)]
    pub groups: BTreeMap<String, u32>,
    #[serde(default)]
    pub links: crate::engines::HostLinks,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interface {
    pub name: String,
    /// Addresses with their prefix lengths.
    pub addresses: Vec<(IpAddr, u8)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listening {
    pub address: IpAddr,
    pub port: u16,
    /// Empty when it could not be found out.
    pub process: String,
    /// The one that the process belongs to; empty likewise.
    #[serde(default)]
    pub unit: String,
}

/// One thing that a component wants to know of a host before it can say what the host must look like.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FactQuery {
    /// A unit's state.
    Unit(String),
    /// A small text file's content.
    File(PathBuf),
    /// Whether a path exists.
    Exists(PathBuf),
    /// A directory, and whose disk it is on.
    Directory(PathBuf),
    /// Which of these distribution packages are installed, in which version.
    Packages(Vec<String>),
    /// Which version of these packages the host has, or would install.
    Offered(Vec<String>),
    /// Fetches the lists of what the package sources offer again: what that said.
    PackageLists,
    /// What of the system runs in an older version than is installed, such as the kernel.
    Reboot,
    /// The time zones of the host and its database server.
    TimeZone,
    /// Galera's position: from the running server, or from the files of a stopped one.
    Galera,
    /// Where a member of a replicated database stands, by its files and by its agent.
    Replication,
    Kubernetes,
    /// The release of the platform with this identifier. Only a control host can answer.
    Platform(String),
    /// Where the pods of Kubernetes run.
    Placement(crate::placement::Source),
    /// The members that the local etcd knows, read over its client port.
    EtcdMembers {
        address: std::net::SocketAddr,
        ca: PathBuf,
        certificate: PathBuf,
        key: PathBuf,
    },
    /// Whether anything on the segment answers for an address (asked by ARP), from this interface's network.
    Answers(IpAddr),
    /// VRRP router identifiers heard on the segment within a little more than a second.
    Vrids,
    /// The same on the interface that has this address.
    VridsAt(IpAddr),
    /// Which of these openings the host's firewall refuses.
    Firewall(Vec<Opening>),
    /// The filesystem under a directory that an engine fills.
    Disk(PathBuf),
    /// What this program prints. An argument list, never a shell.
    Printed {
        run: Vec<String>,
        /// A file that is its standard input, such as one with a password.
        input: Option<PathBuf>,
    },
    /// Whether the installed database server would take these settings, which it is to have in this file.
    ServerSettings {
        path: PathBuf,
        content: String,
    },
    /// Whether another database server, or its option files, are in the way of ours.
    OtherServer {
        from_image: bool,
    },
    /// The options that the database server would inherit from option files that are not the cluster's.
    InheritedOptions,
    /// Whether a server that passes its present check would fail this one, or does not listen there.
    ServiceCheck {
        name: String,
        check: crate::service::Check,
        published: Vec<std::net::SocketAddr>,
    },
    /// Whether the kernel is of this version, as major and minor, or a later one, and has these modules.
    Kernel {
        oldest: (u32, u32),
        modules: Vec<String>,
    },
    /// What is in the directory of a brick of GlusterFS.
    Brick(PathBuf),
    /// Whether the shared storage would hide something there.
    MountPoint(PathBuf),
    /// What somebody else's NFS server does for this host.
    Export(crate::storage::nfs::Examination),
    /// What somebody else's web server answers at this URL, whoever has signed its certificate.
    Page(String),
    /// The same, of a server whose certificate this host trusts.
    TrustedPage(String),
    /// A database that somebody else keeps, as it is seen from this host, and these schemas in it.
    External {
        server: ExternalServer,
        schemas: Vec<String>,
    },
}

impl FactQuery {
    /// What a program prints that reads nothing.
    pub fn printed(run: Vec<String>) -> Self {
        Self::Printed { run, input: None }
    }

    /// The key under which [`Facts::answers`] holds the answer.
    pub fn key(&self) -> String {
        match self {
            Self::Unit(name) => format!("unit:{name}"),
            Self::File(path) => format!("file:{}", path.display()),
            Self::Exists(path) => format!("exists:{}", path.display()),
            Self::Directory(path) => format!("directory:{}", path.display()),
            Self::Packages(names) => format!("packages:{}", names.join(",")),
            Self::Offered(names) => format!("offered:{}", names.join(",")),
            Self::PackageLists => "packageLists".to_owned(),
            Self::TimeZone => "timeZone".to_owned(),
            Self::Reboot => "reboot".to_owned(),
            Self::Galera => "galera".to_owned(),
            Self::Kubernetes => "kubernetes".to_owned(),
            Self::Platform(_) => "platform".to_owned(),
            Self::Placement(_) => "placement".to_owned(),
            Self::Replication => "replication".to_owned(),
            Self::EtcdMembers { address, .. } => format!("etcdMembers:{address}"),
            Self::Answers(address) => format!("answers:{address}"),
            Self::Brick(path) => format!("brick:{}", path.display()),
            Self::MountPoint(path) => format!("mountPoint:{}", path.display()),
            Self::Export(_) => "export".to_owned(),
            Self::Page(url) => format!("page:{url}"),
            Self::TrustedPage(url) => format!("trustedPage:{url}"),
            Self::Vrids => "vrids".to_owned(),
            Self::VridsAt(address) => format!("vrids:{address}"),
            Self::Firewall(_) => "firewall".to_owned(),
            Self::Disk(path) => format!("disk:{}", path.display()),
            Self::Printed { run, .. } => format!("printed:{}", run.join(" ")),
            Self::ServerSettings { .. } => "serverSettings".to_owned(),
            Self::ServiceCheck { name, .. } => format!("serviceCheck:{name}"),
            Self::OtherServer { .. } => "otherServer".to_owned(),
            Self::InheritedOptions => "inheritedOptions".to_owned(),
            Self::Kernel { oldest: (major, minor), modules } => format!("kernel:{major}.{minor}:{}", modules.join(",")),
            Self::External { server, .. } => format!("external:{}", server.place()),
        }
    }
}

/// What was found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Fact {
    Unit(UnitFacts),
    /// `None`: there is no such file.
    File(Option<String>),
    Exists(bool),
    Directory(DirectoryFacts),
    /// Name → version.
    Packages(BTreeMap<String, String>),
    Brick(crate::storage::BrickFacts),
    /// `None`: the host has been told to mount it already, and its probe says how it is.
    Export(Option<crate::storage::nfs::Examined>),
    Galera(GaleraPosition),
    Kubernetes(Box<crate::kubernetes::NodeFacts>),
    Placement(crate::placement::Reading),
    Platform(Result<crate::platform::Installed, Note>),
    Replication(Box<ReplicaFacts>),
    /// Name → client URLs, empty for a member that never started. `Err` text when nobody answered.
    EtcdMembers(Result<Vec<EtcdMember>, String>),
    /// The hardware address that answered.
    Answers(Option<String>),
    Vrids(Vec<u8>),
    TimeZone(crate::database::time_zone::ZoneFacts),
    /// `None`: nothing is refused.
    Firewall(Option<Refusal>),
    /// `None`: there is no such directory yet.
    Disk(Option<Disk>),
    /// `Err`: it could not be run or ended with a failure; its last words.
    Printed(Result<String, String>),
    /// The status and the beginning of the body; `Err`: why there is no answer.
    Page(Result<(u16, String), String>),
    External(Result<Box<ExternalFacts>, ExternalTrouble>),
    /// Why not; `None` where it takes them, or is not installed yet.
    ServerSettings(Option<Note>),
    /// What keeps the component that asked from coming to this host.
    Obstacle(Option<Note>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DirectoryFacts {
    pub exists: bool,
    /// It is on the disk of the system or of the database, and would be lost with it.
    pub own_disk: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitFacts {
    pub exists: bool,
    pub enabled: bool,
    /// systemd's ActiveState.
    pub active: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EtcdMember {
    pub id: String,
    pub name: String,
    pub peer_urls: Vec<String>,
    pub client_urls: Vec<String>,
    /// Without a vote, until it has everything.
    #[serde(default)]
    pub learner: bool,
}

/// Where a Galera member stands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GaleraPosition {
    /// The server runs and answers.
    pub running: bool,
    /// The unit is active or activating (a member that waits for its peers answers nothing yet).
    pub unit_active: bool,
    /// It is in a primary component.
    pub primary: bool,
    pub cluster_size: usize,
    /// Cluster UUID; `None` when the directory has never been a member.
    pub uuid: Option<String>,
    /// Last committed transaction; `None` when only a recovery run can tell.
    pub seqno: Option<i64>,
    /// Galera has given its data up: another member's replace them, or were about to.
    #[serde(default)]
    pub given_up: bool,
    /// The data directory holds a database at all.
    pub initialised: bool,
    /// It has been part of a primary component at least once: its data are a cluster's.
    pub formed: bool,
    /// Databases of somebody's own beside the server's: data that a bootstrap must not overwrite.
    pub foreign_schemas: Vec<String>,
    /// How long the unit has been starting without coming up, in milliseconds: it waits for its peers.
    pub waiting_ms: u64,
    /// The member that the group has agreed to write to, as this one knows.
    #[serde(default)]
    pub writer: Option<String>,
    /// `wsrep_local_state_comment` of a running member, such as `Synced`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_state: Option<String>,
    /// The member is not running, and did not save its position when it ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub crashed: bool,
    /// The position that a crashed member recovered when it started, while it waits for its peers. It is only advice
    /// for the operator: a recovery stops the member, and reads `seqno` again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start_seqno: Option<i64>,
}

/// Where a member of a replicated database stands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaFacts {
    /// The data directory belongs to a replicated database that has been open: it was bootstrapped here, or follows it.
    pub data: bool,
    /// Databases of somebody's own beside the server's: data that must not be thrown away.
    pub foreign_schemas: Vec<String>,
    /// What the agent says; `None`: it does not answer.
    pub agent: Option<Status>,
    /// How far the log of a server goes that is down, as [`Status::furthest`] counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log: Option<u64>,
}

impl ReplicaFacts {
    /// How far this host's log goes; `None`: nobody can say.
    pub fn furthest(&self) -> Option<u64> {
        let seen = self.agent.as_ref().filter(|agent| agent.server.up).map(Status::furthest);
        seen.or(self.log)
    }
}
