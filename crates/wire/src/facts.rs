//! A host's observed state, which its helper reports in one reply.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::database::external::{ExternalError, ExternalFacts, ExternalServer};
use crate::database::replication::Status;
use crate::disk::Disk;
use crate::firewall::{BlockedTraffic, FirewallRule};
use crate::lock::LockHolder;
use crate::maintenance::Maintenance;
use crate::note::Note;
use crate::state::{ClusterState, JournalEntry, Progress};
use crate::version::VersionRecord;

/// A host as observed. Times are the host's own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Facts {
    /// `None` on a new host, and on one that only Quorate 0.1 has changed.
    #[serde(default)]
    pub version: Option<VersionRecord>,
    pub hostname: String,
    pub machine_id: String,
    pub boot_id: String,
    /// `ID` and `VERSION_ID` of /etc/os-release, such as `debian` and `12`.
    pub os: String,
    pub os_version: String,
    pub kernel: String,
    #[serde(default)]
    pub architecture: crate::Architecture,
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
    /// The listening TCP ports and their processes. A wildcard address is shown as such. Collected only if the request
    /// includes [`FactQuery::Firewall`].
    pub listening: Vec<ListeningSocket>,
    /// Whether the helper runs as root.
    pub root: bool,
    /// Whether systemd is the host's init.
    pub systemd: bool,
    /// Answers to the queries of the request, by their key.
    pub answers: BTreeMap<String, Fact>,
    /// The cluster that this host belongs to, by its ownership manifest.
    pub cluster: Option<String>,
    /// The keys of the resources in the manifest, which Quorate created.
    pub owned: Vec<String>,
    /// The units in `owned` that have started successfully at least once.
    #[serde(default)]
    pub came_up: Vec<String>,
    /// The cluster's state as this host keeps it (control hosts only).
    pub state: Option<ClusterState>,
    /// The holder of the run lock.
    pub lock: Option<LockHolder>,
    /// Highest fencing token this host has seen.
    pub token: u64,
    /// Steps that the journal shows as started, but not as finished.
    pub unfinished: Vec<JournalEntry>,
    #[serde(default)]
    pub progress: Progress,
    #[serde(default)]
    pub maintenance: Maintenance,
    /// The checksum of [`crate::history::RECORDER_CONFIGURATION`], if the host has one.
    #[serde(default)]
    pub recorder_checksum: Option<u64>,
    /// Local accounts and groups by name.
    #[serde(default)]
    pub users: BTreeMap<String, crate::service::AccountId>,
    #[serde(default)]
    pub groups: BTreeMap<String, u32>,
    /// The host files that units in the engine image need.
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
pub struct ListeningSocket {
    pub address: IpAddr,
    pub port: u16,
    /// Empty if unknown.
    pub process: String,
    /// The unit of the process. Empty if unknown.
    #[serde(default)]
    pub unit: String,
}

/// A query for host state that a component needs to determine the host's desired state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FactQuery {
    /// A unit's state.
    Unit(String),
    /// A small text file's content.
    File(PathBuf),
    /// Whether a path exists.
    Exists(PathBuf),
    /// Whether a directory exists, and whether it is on the system or database disk.
    Directory(PathBuf),
    /// Which of these distribution packages are installed, in which version.
    Packages(Vec<String>),
    /// The installed or candidate version of each of these packages.
    Offered(Vec<String>),
    /// Refreshes the package lists, and returns the output.
    PackageLists,
    /// The parts of the system, such as the kernel, that run an older version than the installed one.
    Reboot,
    /// The time zones of the host and its database server.
    TimeZone,
    /// Galera's position: from the running server, or from the files of a stopped one.
    Galera,
    /// The state of a replicated database's member, from its files and its agent.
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
    /// Whether any machine on the local segment answers an ARP request for this address.
    Answers(IpAddr),
    /// VRRP router identifiers heard on the segment within a little more than a second.
    Vrids,
    /// Like [`Self::Vrids`], on the interface that has this address.
    VridsAt(IpAddr),
    /// Which of this traffic the host's firewall blocks.
    Firewall(Vec<FirewallRule>),
    /// The filesystem of an engine's data directory.
    Disk(PathBuf),
    /// How long a flush takes on the filesystem that has, or will have, this directory.
    FlushTime(PathBuf),
    /// The output of this command. It is an argument list, and never runs in a shell.
    Printed {
        run: Vec<String>,
        /// A file that is its standard input, such as one with a password.
        input: Option<PathBuf>,
    },
    /// Whether the installed database server would accept these settings in this file.
    ServerSettings {
        path: PathBuf,
        content: String,
    },
    /// Whether another database server, or its option files, conflict with Quorate's server.
    OtherServer {
        from_image: bool,
    },
    /// The options that the database server would inherit from option files that are not the cluster's.
    InheritedOptions,
    /// Whether a service that passes its current health check would fail `check`, or does not listen on `published`.
    ServiceCheck {
        name: String,
        check: crate::service::Check,
        published: Vec<std::net::SocketAddr>,
    },
    /// Whether the kernel has at least this major and minor version, and these modules.
    Kernel {
        oldest: (u32, u32),
        modules: Vec<String>,
    },
    /// The contents of a GlusterFS brick's directory.
    Brick(PathBuf),
    /// Whether mounting the shared storage there would hide existing files.
    MountPoint(PathBuf),
    /// Tests an external NFS export from this host.
    Export(crate::storage::nfs::ExportCheck),
    /// The response of an external web server at this URL, without verifying its certificate.
    Page(String),
    /// Like [`Self::Page`], but this host must trust the server's certificate.
    TrustedPage(String),
    /// An external database and these schemas in it, as seen from this host.
    External {
        server: ExternalServer,
        schemas: Vec<String>,
    },
}

impl FactQuery {
    /// A query for the output of a command without input.
    pub fn command_output(run: Vec<String>) -> Self {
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
            Self::FlushTime(path) => format!("flushTime:{}", path.display()),
            Self::Printed { run, .. } => format!("printed:{}", run.join(" ")),
            Self::ServerSettings { .. } => "serverSettings".to_owned(),
            Self::ServiceCheck { name, .. } => format!("serviceCheck:{name}"),
            Self::OtherServer { .. } => "otherServer".to_owned(),
            Self::InheritedOptions => "inheritedOptions".to_owned(),
            Self::Kernel { oldest: (major, minor), modules } => format!("kernel:{major}.{minor}:{}", modules.join(",")),
            Self::External { server, .. } => format!("external:{}", server.host_port()),
        }
    }
}

/// The answer to a [`FactQuery`].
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
    /// `None` if the host is already configured to mount the export. Its probe then reports the state.
    Export(Option<crate::storage::nfs::ExportCheckResult>),
    Galera(GaleraPosition),
    Kubernetes(Box<crate::kubernetes::NodeFacts>),
    Placement(crate::placement::Reading),
    Platform(Result<crate::platform::Installed, Note>),
    Replication(Box<ReplicaFacts>),
    /// The members, with empty client URLs for one that never started. `Err` if no member answered.
    EtcdMembers(Result<Vec<EtcdMember>, String>),
    /// The MAC address that answered the ARP request.
    Answers(Option<String>),
    Vrids(Vec<u8>),
    TimeZone(crate::database::time_zone::ZoneFacts),
    /// `None` if the firewall blocks nothing that is needed.
    Firewall(Option<BlockedTraffic>),
    /// `None`: there is no such directory yet.
    Disk(Option<Disk>),
    /// `None` if it cannot be measured.
    FlushTime(Option<Duration>),
    /// `Err` holds the last output of a command that failed or could not be run.
    Printed(Result<String, String>),
    /// The status and the beginning of the body; `Err`: why there is no answer.
    Page(Result<(u16, String), String>),
    External(Result<Box<ExternalFacts>, ExternalError>),
    /// Why the server rejects the settings. `None` if it accepts them, or is not installed yet.
    ServerSettings(Option<Note>),
    /// Why the querying component cannot be deployed on this host.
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
    /// A non-voting member, until it has caught up.
    #[serde(default)]
    pub learner: bool,
}

/// The state and replication position of a Galera member.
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
    /// Last committed transaction; `None` when only a recovery run can determine it.
    pub seqno: Option<i64>,
    /// Galera has invalidated the local data: a state transfer from another member is replacing it, or was about to.
    #[serde(default)]
    pub given_up: bool,
    /// The data directory holds a database at all.
    pub initialised: bool,
    /// It has been in a primary component at least once, so its data belongs to a cluster.
    pub formed: bool,
    /// Schemas other than the system ones. A bootstrap must not overwrite them.
    pub foreign_schemas: Vec<String>,
    /// How long the unit has been starting without coming up, in milliseconds: it waits for its peers.
    pub waiting_ms: u64,
    /// The elected writer, as far as this member knows.
    #[serde(default)]
    pub writer: Option<String>,
    /// `wsrep_local_state_comment` of a running member, such as `Synced`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_state: Option<String>,
    /// The member is not running, and did not save its position when it ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub crashed: bool,
    /// The position that a crashed member recovered when it started, while it waits for its peers. It is informational
    /// only: a recovery stops the member, and reads `seqno` again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start_seqno: Option<i64>,
}

/// The state of a replicated database's member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReplicaFacts {
    /// The data directory belongs to a replicated database that has been in service, as its first primary or a replica.
    pub data: bool,
    /// Schemas other than the system ones. They must not be discarded.
    pub foreign_schemas: Vec<String>,
    /// The agent's status. `None` if the agent does not answer.
    pub agent: Option<Status>,
    /// The log position of a stopped server, in the unit of [`Status::log_position`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log: Option<u64>,
}

impl ReplicaFacts {
    /// This host's log position. `None` if it is unknown.
    pub fn log_position(&self) -> Option<u64> {
        let live_position = self.agent.as_ref().filter(|agent| agent.server.up).map(Status::log_position);
        live_position.or(self.log)
    }
}
