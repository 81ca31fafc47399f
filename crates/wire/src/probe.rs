//! Health probes. They check that a function works, not only that a port is open.
//!
//! `status`, the verification after `apply`, the quorum guard and the agent's health checks share the same probes. A
//! *reading* is a named value in a probe's result.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::database::external::ExternalServer;
use crate::firewall::FirewallRule;
use crate::note::Note;

/// A named probe. It runs on a host of its component.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probe {
    /// The component's identifier, such as `etcd`.
    pub component: String,
    /// Unique within the component on its host.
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
    /// The local server is a synced member of a primary component with this many members.
    Galera {
        members: usize,
    },
    /// No variable of the local member keeps clients from writing there.
    GaleraWritable,
    /// Whether automatic database failover is paused. It always passes, and needs no agent.
    FailoverPause,
    /// The unit runs, and the members' agents report that a member in the primary component sees an arbitrator.
    Arbitrator {
        unit: String,
        agents: Vec<SocketAddr>,
    },
    /// The local server is the primary of a replicated database, or replicates from the current primary. Both the agent
    /// and the server are queried.
    Replication,
    /// The local standalone server accepts writes.
    Mariadb,
    /// An HTTP GET to `address` answers 200 and the body contains the text.
    Http {
        address: SocketAddr,
        path: String,
        contains: String,
    },
    /// A server listens at this address.
    Listens {
        address: SocketAddr,
    },
    /// An NFS 4 server answers a NULL call.
    Nfs {
        address: SocketAddr,
    },
    /// An external load balancer serves this port. With `seldom`, a success is cached for a while, because servers log
    /// every attempt.
    Balancer {
        address: crate::balancer::Address,
        sign: crate::balancer::ExpectedResponse,
        seldom: bool,
    },
    /// Reports which of these addresses are reachable ([`crate::balancer::OPEN`]). Never fails, because they belong to
    /// other hosts.
    Doors {
        doors: Vec<SocketAddr>,
    },
    /// An externally installed server listens at `address`, or is not installed yet ([`AWAITED`]). The file `seen`
    /// exists once it has listened; the probe creates it if `notes` is set. `ours` detects a Quorate server that still
    /// holds the port.
    Expected {
        address: SocketAddr,
        seen: PathBuf,
        notes: bool,
        ours: Box<ProbeKind>,
    },
    /// Warns if the file does not list the interface that has this address. Never fails, because the effect is unknown.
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
    /// Fails while this file holds a [`Note`]. A daemon keeps one there for as long as it has a problem.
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
    /// HAProxy reports on its socket that exactly one server of the backend accepts connections.
    HaproxyWriter {
        socket: PathBuf,
        backend: String,
    },
    /// HAProxy reports on its socket that at least one server of the backend accepts connections.
    HaproxyReader {
        socket: PathBuf,
        backend: String,
    },
    /// Reads from HAProxy's socket the backends in which no server accepts connections ([`EMPTY_BACKENDS`]). Never
    /// fails.
    HaproxyBackends {
        socket: PathBuf,
    },
    /// An external database accepts the account's login and its writes.
    External {
        server: ExternalServer,
        password_file: PathBuf,
    },
    /// The local MaxScale responds, and can use the writer.
    Maxscale {
        settings: crate::database::maxscale::MaxscaleSettings,
    },
    /// A MariaDB server greets at this address.
    SqlGreeting {
        address: SocketAddr,
    },
    /// The latest verified backup is at most two intervals old, the backup directory exists, and binary logs are
    /// archived on schedule.
    Backup {
        status: PathBuf,
        interval_s: u64,
        #[serde(default)]
        directory: Option<PathBuf>,
        #[serde(default)]
        binlogs_every_s: Option<u64>,
    },
    /// Like [`Self::Backup`], for a host that takes only etcd snapshots.
    Snapshots {
        directory: Option<PathBuf>,
    },
    /// Like [`Self::Backup`], for the shared files if no database is backed up.
    FilesBackup {
        interval_s: u64,
        directory: Option<PathBuf>,
    },
    /// The host's firewall allows all of these rules. Client ports that are open only to the cluster's hosts and `vips`
    /// are reported as readings ([`HOSTS_ONLY_PREFIX`]).
    Firewall {
        openings: Vec<FirewallRule>,
        #[serde(default)]
        vips: Vec<IpAddr>,
    },
    /// An engine's data directory has free space.
    Disk {
        directory: PathBuf,
    },
    /// Reads how many of the local MariaDB's connections are in use. Never fails, because open connections still work.
    Connections,
    /// Reads which of these schemas the local MariaDB lacks. Never fails, because it still serves the others.
    Schemas {
        names: Vec<String>,
    },
    /// Reads the leftovers of interrupted restores in the local MariaDB. Never fails.
    CutOffLoads,
    /// Reads whether an import into the local MariaDB is unfinished. Never fails.
    Import,
    /// Reads the UTC offsets of the local MariaDB. Never fails.
    TimeZone,
    /// `/etc/hosts` maps each of these names to its address, and to no other.
    Names {
        addresses: BTreeMap<String, IpAddr>,
    },
    /// `/etc/hosts` has this name, with any address.
    NameListed {
        name: String,
    },
    /// Reads whether this host holds the address. Never fails, because the holders are counted across all hosts.
    Holds {
        address: IpAddr,
    },
    /// This host has the address.
    Has {
        address: IpAddr,
    },
    /// IPVS has a real server for each of these virtual services.
    Director {
        services: Vec<SocketAddr>,
    },
    /// Reads the remaining validity of this certificate. Never fails, because a failover would not help: other hosts
    /// have the same expiry.
    Expiry {
        certificate: PathBuf,
    },
    /// Like [`Self::Expiry`], for the first to expire of the certificates with a key below these directories.
    Certificates {
        directories: Vec<PathBuf>,
    },
    /// The service's server passes [its own check](crate::service::Spec). An externally started server is [`AWAITED`]
    /// until it first passes; the probe records that in a file if `notes` is set.
    Service {
        name: String,
        notes: bool,
    },
    /// The fencing service of this GlusterFS brick is in sync with etcd. Reports the fenced hosts
    /// ([`crate::singleton::FENCED`]).
    Fence,
    /// The brick is being served. Reports the bricks that lack its writes ([`BEHIND`]).
    Brick,
    /// A write through the mount of the shared storage has just been acknowledged. Reports the disconnected bricks
    /// ([`BEHIND`]).
    Mount,
    /// The host's own NTP server is synchronised, and the host's clock agrees with most of the servers that answer,
    /// including `sources`.
    Clock {
        own: SocketAddr,
        sources: Vec<SocketAddr>,
    },
    /// A check of the bootstrap pair.
    Bootstrap(crate::registry::Check),
    Kubernetes(crate::kubernetes::Check),
    Platform(crate::platform::Check),
    /// The command succeeds and prints `text`: for engines that have their own client. It is an argument list, and
    /// never runs in a shell. Output lines of the form `name=value` become readings.
    Prints {
        run: Vec<String>,
        text: String,
        /// A file that is its standard input, such as one with a password.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        input: Option<PathBuf>,
    },
    /// According to its agent, this host has not given up any of the elections in `choices` for being unreachable.
    Reached {
        agent: SocketAddr,
        choices: Vec<String>,
        /// By election, the ports of an externally installed server on this host. If one does not answer, that server
        /// is the cause, not the network.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        theirs: BTreeMap<String, Vec<SocketAddr>>,
    },
}

impl ProbeKind {
    /// Whether its readings report the host's roles or addresses.
    pub fn reports_roles(&self) -> bool {
        matches!(
            self,
            Self::Reached { .. } | Self::Holds { .. } | Self::Etcd { .. } | Self::Service { .. } | Self::Prints { .. }
        )
    }

    /// Whether its readings can mark a component on other hosts as failed: through [`BEHIND`], or the absence of
    /// [`AWAITED`].
    pub fn affects_other_hosts(&self) -> bool {
        matches!(self, Self::Brick | Self::Mount | Self::Expected { .. } | Self::Service { .. })
    }
}

/// Reading key on a serving member: the expected members that have not joined yet.
pub const NOT_JOINED: &str = "notJoined";

/// The note code of a member whose cluster has a member that is not in the cluster file. `addresses` lists all members.
pub const FOREIGN_MEMBER: &str = "galera-cluster-large";
/// Like [`FOREIGN_MEMBER`], if the unexpected member's address is known.
pub const FOREIGN_MEMBER_AT_ADDRESS: &str = "galera-stranger";

/// The note code of a member that is being cloned. A run waits for it without a time limit.
pub const COPYING: &str = "replication-copying";
/// The note code of a brick that is healing, with its progress. A run waits as long as the progress changes.
pub const HEALING: &str = "brick-behind";

/// Reading key: a host's roles, separated by spaces: elections that it won, or components that have a leader.
pub const LEADS: &str = "leads";

/// Reading key: an externally installed server has never listened at this port.
pub const AWAITED: &str = "awaited";

/// Reading key: the unit is missing until the next `apply` installs it.
pub const NOT_INSTALLED: &str = "notInstalled";

/// Reading key: a gateway's backends without a working server, separated by spaces.
pub const EMPTY_BACKENDS: &str = "empty";

/// The prefix of a firewall reading, followed by a port that is open only to the cluster's hosts. The value is the
/// commands that open the port.
pub const HOSTS_ONLY_PREFIX: &str = "hostsOnly:";

/// Reading key: this member holds a copy of the data, but cannot detect whether it is current. Its peers report that
/// with [`BEHIND`].
pub const HOLDS_COPY: &str = "copy";

/// Reading key: the hosts whose [`HOLDS_COPY`] misses writes, separated by spaces.
pub const BEHIND: &str = "behind";

/// Reading key: this member blocks all others. Capabilities that depend on it are down, however many members are
/// healthy.
pub const BLOCKS_CLUSTER: &str = "holdsUp";
/// Reading key: this etcd member rejects writes, but still serves reads and renews leases.
pub const READ_ONLY: &str = "rejectsWrites";
/// The note code of a capability that works, but cannot fail over because coordination is [`READ_ONLY`].
pub const NO_FAILOVER: &str = "no-failover";
/// Reading key: this member keeps serving without etcd. Also the code of the capability's note.
pub const FAILSAFE: &str = "failsafe";
/// Reading key: comma-separated hosts, one of which must work for this member to take over.
pub const TAKEOVER_REQUIRES: &str = "byWayOf";
/// Reading key: this member is not a leader, but has a task that another member takes over when its host is drained.
pub const RELIEVABLE: &str = "relievable";

/// Reading key: the clock's NTP stratum.
pub const STRATUM: &str = "stratum";
/// Reading key: the seconds by which the clock is ahead.
pub const CLOCK_AHEAD: &str = "clockAhead";

/// Reading key: the probe had nothing to check. `status` omits the check instead of showing it as passed.
pub const NOT_APPLICABLE: &str = "notApplicable";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbeReport {
    pub component: String,
    pub name: String,
    pub ok: bool,
    /// The cause of a failure, or a warning. `None` if there is nothing to report.
    pub note: Option<Note>,
    /// Named values, such as `clusterSize` or `leader`.
    #[serde(default)]
    pub readings: BTreeMap<String, String>,
    /// How long the probe took, in milliseconds.
    pub took_ms: u64,
}
