//! How one sees that something works: a function performed, not a port that is open.
//!
//! The same probes serve `status`, the verification after `apply`, the quorum guard and the agent's verdicts.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::database::external::ExternalServer;
use crate::firewall::Opening;
use crate::note::Note;

/// A probe with its name; it runs on the host that the name's component is on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probe {
    /// The component's identifier, such as `etcd`.
    pub component: String,
    /// What is looked at, unique in its component on its host.
    pub name: String,
    pub kind: ProbeKind,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ProbeKind {
    /// The unit runs.
    Unit {
        unit: String,
    },
    /// The unit runs, or its configuration file does not exist yet ([`NOT_INSTALLED`]).
    UnitIfInstalled {
        unit: String,
        configuration: PathBuf,
    },
    /// The local member answers a linearizable read, which needs the quorum, and knows exactly these members.
    Etcd {
        address: SocketAddr,
        ca: PathBuf,
        certificate: PathBuf,
        key: PathBuf,
        members: Vec<String>,
    },
    /// The local server is a synced member of the primary component, of this many in all.
    Galera {
        members: usize,
    },
    /// No variable of the local member keeps clients from writing there.
    GaleraWritable,
    /// Whether automatic database failover is paused. It always passes, and needs no agent.
    FailoverPause,
    /// The unit runs, and a member that is in the primary component sees an arbitrator there, as the agents of the members
    /// tell.
    Arbitrator {
        unit: String,
        agents: Vec<SocketAddr>,
    },
    /// The local server is the primary of a replicated database, or follows the present one; asked of its agent and of
    /// itself.
    Replication,
    /// The local server, alone, takes writes.
    Mariadb,
    /// An HTTP GET to `address` answers 200 and the body contains the text.
    Http {
        address: SocketAddr,
        path: String,
        contains: String,
    },
    /// Somebody listens there.
    Listens {
        address: SocketAddr,
    },
    /// An NFS 4 server answers a NULL call.
    Nfs {
        address: SocketAddr,
    },
    /// Somebody else's load balancer serves this port. `seldom`: a success stands for a while, for servers log each try.
    Balancer {
        address: crate::balancer::Address,
        sign: crate::balancer::Sign,
        seldom: bool,
    },
    /// Which of these can be reached ([`crate::balancer::OPEN`]): never a failure, they are other hosts'.
    Doors {
        doors: Vec<SocketAddr>,
    },
    /// Somebody else's server listens there, or has not been installed yet ([`AWAITED`]): the file `seen` is there once it
    /// has listened. Who `notes` that makes the file. `ours` sees a server of Quorate's that has not left the port yet.
    Expected {
        address: SocketAddr,
        seen: PathBuf,
        notes: bool,
        ours: Box<ProbeKind>,
    },
    /// The interface that has this address is named in the file: never a failure, for that is not known.
    Interface {
        address: IpAddr,
        named_in: PathBuf,
    },
    /// The link that has this address carries traffic, according to the agent or else to the carrier.
    Link {
        address: IpAddr,
    },
    /// Reports packet loss, an MTU black hole or flapping that the local agent has measured.
    NetworkQuality,
    /// A daemon has left no [`Note`] in this file, as it does for as long as something is wrong.
    Noted {
        path: PathBuf,
    },
    /// A probe that is too expensive for the agent, or needs root. The Kubernetes node daemon runs it, and leaves a [`Note`] in
    /// the file while it fails.
    Delegated {
        path: PathBuf,
        kind: Box<ProbeKind>,
    },
    /// The agent on this host answers.
    Agent {
        address: SocketAddr,
    },
    /// HAProxy answers on its socket.
    HaproxyAlive {
        socket: PathBuf,
    },
    /// HAProxy's own view over its socket: exactly one server of the backend takes connections.
    HaproxyWriter {
        socket: PathBuf,
        backend: String,
    },
    /// HAProxy's own view over its socket: some server of the backend takes connections.
    HaproxyReader {
        socket: PathBuf,
        backend: String,
    },
    /// HAProxy's own view over its socket, of the backends in which no server takes connections ([`EMPTY`]): never a failure.
    HaproxyBackends {
        socket: PathBuf,
    },
    /// A database that somebody else keeps lets the account log in and takes writes; the file holds the password.
    External {
        server: ExternalServer,
        password_file: PathBuf,
    },
    /// A MariaDB server greets at this address.
    SqlGreeting {
        address: SocketAddr,
    },
    /// The latest backup that was restored for a trial is not older than twice the time between backups; the directory that
    /// they go to is there, and binary logs are brought there as often as they should.
    Backup {
        status: PathBuf,
        interval_s: u64,
        #[serde(default)]
        directory: Option<PathBuf>,
        #[serde(default)]
        binlogs_every_s: Option<u64>,
    },
    /// The same where a host takes snapshots of etcd alone.
    Snapshots {
        directory: Option<PathBuf>,
    },
    /// The same of the shared files, where no database is backed up.
    FilesBackup {
        interval_s: u64,
        directory: Option<PathBuf>,
    },
    /// The host's firewall refuses none of these. Ports for clients at which it lets nobody in but the cluster's hosts and
    /// these virtual IPs are readings ([`HOSTS_ONLY`]).
    Firewall {
        openings: Vec<Opening>,
        #[serde(default)]
        vips: Vec<IpAddr>,
    },
    /// There is room where an engine keeps its data.
    Disk {
        directory: PathBuf,
    },
    /// How many of the local MariaDB's connections are taken: never a failure, those that are open go on.
    Connections,
    /// Which of these schemas the local MariaDB lacks: never a failure, it serves the others.
    Schemas {
        names: Vec<String>,
    },
    /// What loads of backups left in the local MariaDB when they were cut off: never a failure.
    CutOffLoads,
    /// Reads whether an import into the local MariaDB is unfinished: never a failure.
    Import,
    /// Reads the UTC offsets of the local MariaDB: never a failure.
    TimeZone,
    /// `/etc/hosts` leads each of these names to its address, and to no other.
    Names {
        addresses: BTreeMap<String, IpAddr>,
    },
    /// `/etc/hosts` has this name, with any address.
    NameListed {
        name: String,
    },
    /// Whether this host holds the address: never a failure, the holders are counted over all hosts.
    Holds {
        address: IpAddr,
    },
    /// This host has the address.
    Has {
        address: IpAddr,
    },
    /// IPVS has a server behind each of these.
    Director {
        services: Vec<SocketAddr>,
    },
    /// How long the certificate in this file is valid yet: never a failure, another host has the same.
    Expiry {
        certificate: PathBuf,
    },
    /// The same for the first to expire of all certificates below these directories that have their key next to them.
    Certificates {
        directories: Vec<PathBuf>,
    },
    /// The service's server passes [its own check](crate::service::Spec). One that somebody else starts is [`AWAITED`] until
    /// it has once; who `notes` that makes a file.
    Service {
        name: String,
        notes: bool,
    },
    /// The brick's fence follows etcd. It names whom it refuses ([`crate::singleton::FENCED`]).
    Fence,
    /// The brick is served. It names those that lack what it has ([`BEHIND`]).
    Brick,
    /// A write through the mount of the shared storage has just been acknowledged. It names the bricks that it is not connected
    /// to ([`BEHIND`]).
    Mount,
    /// The host's own NTP server has a time, and the host's clock agrees with most of those that answer, these sources
    /// among them.
    Clock {
        own: SocketAddr,
        sources: Vec<SocketAddr>,
    },
    /// Something of the bootstrap pair.
    Bootstrap(crate::registry::Check),
    Kubernetes(crate::kubernetes::Check),
    Platform(crate::platform::Check),
    /// This program ends well and prints the text: for engines that bring a client of their own. An argument list, never a
    /// shell. Lines of the form `name=value` are readings.
    Prints {
        run: Vec<String>,
        text: String,
        /// A file that is its standard input, such as one with a password.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        input: Option<PathBuf>,
    },
    /// This host leaves none of these choices to another one because nobody reaches it; asked of its agent.
    Reached {
        agent: SocketAddr,
        choices: Vec<String>,
        /// By choice, ports of somebody else's server on this host. Where one is silent, that is why nobody gets through.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        theirs: BTreeMap<String, Vec<SocketAddr>>,
    },
}

impl ProbeKind {
    /// Whether its readings say what the host leads or holds.
    pub fn tells_who_leads(&self) -> bool {
        matches!(
            self,
            Self::Reached { .. } | Self::Holds { .. } | Self::Etcd { .. } | Self::Service { .. } | Self::Prints { .. }
        )
    }

    /// Whether its readings decide if a component counts on other hosts: by [`BEHIND`], or for lack of [`AWAITED`].
    pub fn tells_of_others(&self) -> bool {
        matches!(self, Self::Brick | Self::Mount | Self::Expected { .. } | Self::Service { .. })
    }
}

/// The reading of a member that serves: who is to belong to its cluster, and does not yet.
pub const NOT_JOINED: &str = "notJoined";

/// The note of a member that serves with one whom the file does not name; `addresses` are those of all.
pub const FOREIGN_MEMBER: &str = "galera-cluster-large";
/// The same where its address is known.
pub const STRANGER: &str = "galera-stranger";

/// The note of a member that gets a copy of all data: a run waits for it, however long that takes.
pub const COPYING: &str = "replication-copying";
/// The note of a copy that catches up, and says how far it is: a run waits for as long as that changes.
pub const HEALING: &str = "brick-behind";

/// The reading that names what a host leads, with spaces between: choices, or components that have a leader.
pub const LEADS: &str = "leads";

/// The reading of a port at which another installer's server has never listened.
pub const AWAITED: &str = "awaited";

/// The reading of a unit that the next `apply` installs.
pub const NOT_INSTALLED: &str = "notInstalled";

/// The reading of a gateway that names its backends without a server, with spaces between them.
pub const EMPTY: &str = "empty";

/// With a port behind it, the reading of a firewall that lets nobody in there but the cluster's hosts: the lines that open it.
pub const HOSTS_ONLY: &str = "hostsOnly:";

/// The reading of a member that cannot tell by itself whether its data are current: others do, by [`BEHIND`].
pub const COPY: &str = "copy";

/// The reading that names the hosts whose [`COPY`] misses writes, with spaces between them.
pub const BEHIND: &str = "behind";

/// The reading of a member that all others wait for: what rests on it does not work, however many are well.
pub const HOLDS_UP: &str = "holdsUp";
/// The reading of a coordination member that rejects writes, but still serves reads and renews leases.
pub const READ_ONLY: &str = "rejectsWrites";
/// The note of a capability that works, but cannot fail over because coordination is [`READ_ONLY`].
pub const NO_FAILOVER: &str = "no-failover";
/// The reading of a member that keeps serving without coordination, and the code of the capability's note.
pub const FAILSAFE: &str = "failsafe";
/// The reading of a member that takes over only by way of one of these hosts, with commas between them.
pub const BY_WAY_OF: &str = "byWayOf";
/// The reading of a member that leads nothing, and has a task that another one takes over when its host is drained.
pub const RELIEVABLE: &str = "relievable";

/// The reading of a clock: how many servers lie between it and a reference.
pub const STRATUM: &str = "stratum";
/// The same: by how many seconds it is ahead.
pub const CLOCK_AHEAD: &str = "clockAhead";

/// A reading of a probe that had nothing to check. `status` omits the check instead of showing it as passed.
pub const NOT_APPLICABLE: &str = "notApplicable";

/// What a probe saw.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeReport {
    pub component: String,
    pub name: String,
    pub ok: bool,
    /// Why not, or what is noteworthy; `None` when all is as it should be.
    pub note: Option<Note>,
    /// Readings for those who look closer, such as `clusterSize` or `leader`.
    #[serde(default)]
    pub readings: BTreeMap<String, String>,
    /// How long the probe took, in milliseconds.
    pub took_ms: u64,
}
