//! The bootstrap pair, two hosts that serve images and files to an air-gapped cluster: their data, the status that they
//! exchange, and the CLI's requests to them.
//!
//! A host keeps blobs by their digests. A [`Catalogue`] gives them names, and a [`Generation`] selects the served one.

mod catalogue;
mod uploads;

use std::collections::BTreeMap;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

pub use catalogue::{
    CHARTS_PREFIX, Catalogue, Digest, FILES_PREFIX, Image, PACKAGES_PREFIX, engine_image, is_repository, is_safe_path,
    is_tag,
};
pub use uploads::{Upload, UploadedImage, Uploads};

use crate::note::Note;

/// A bootstrap host's content store.
pub const DIRECTORY: &str = "/var/lib/quorate-bootstrap";
/// The bootstrap daemon's runtime state, which does not survive a reboot.
pub const RUNTIME: &str = "/run/quorate-bootstrap";
/// In [`RUNTIME`]: the [`DaemonStatus`].
pub const STATUS_FILENAME: &str = "standing.json";
/// In [`RUNTIME`]: a flag file. nginx serves the generation only while it exists.
pub const SERVING_FLAG: &str = "serves";
/// In [`RUNTIME`]: the zone file record for the service name, as the bootstrap daemon has selected it.
pub const DNS_RECORD_FILE: &str = "record";
/// In a generation's directory: the [`Generation`].
pub const GENERATION_FILENAME: &str = "generation.json";
/// In [`DIRECTORY`]: the [`Uploads`], preceded by a line with their digest.
pub const UPLOADS_FILE: &str = "uploads";
/// In [`RUNTIME`]: the socket on which the bootstrap daemon receives uploads from nginx.
pub const UPLOAD_SOCKET: &str = "uploads.sock";
/// The one account that may upload, and the file with its password.
pub const UPLOADER: &str = "upload";
pub const UPLOAD_PASSWORD_FILE: &str = "/etc/quorate/bootstrap/upload-password";
/// The token of a client without an account.
pub const ANONYMOUS: &str = "anonymous";
/// The bootstrap daemon's [`Settings`].
pub const SETTINGS: &str = "/etc/quorate/bootstrap/keeper.json";
/// The CA with which every host verifies the pair.
pub const CA_FILE: &str = "/etc/quorate/pki/ca.crt";
/// On a witness (a third host that polls the pair): the highest [`Revision`] that both bootstrap hosts have reached.
pub const WITNESS_RECORD: &str = "/var/lib/quorate/witness/revision.json";

/// Reading key: the host that answered.
pub const ANSWERED_BY: &str = "answeredBy";
/// Reading key: the pair's address, if the host's resolvers have no reverse record for it.
pub const NO_REVERSE_DNS: &str = "nameless";
/// Reading key: the number of the generation that is served.
pub const SERVED_GENERATION: &str = "generation";
/// Reading key: the number of images and files that are not served because they are damaged.
pub const DAMAGED: &str = "damaged";
/// Reading key on the standby: for how many seconds the service name has pointed to it, or 0 if it does not.
pub const ON_STANDBY: &str = "standbySeconds";
/// Reading key on any host: the newest generation that it was notified of.
pub const PUSHED: &str = "pushed";
/// The metric of [`PUSHED`]. A bootstrap host reads it from witnesses that run an earlier release.
pub const PUSHED_METRIC: &str = "quorate_bootstrap_pushed_generation";

/// The content of one bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Content {
    pub bundle: String,
    /// When the bundle was built, in seconds since 1970.
    pub created_s: i64,
    /// The digest of the blob that holds the [`Catalogue`].
    pub catalogue: Digest,
    pub catalogue_size: u64,
    /// The path of one item of each kind, which probes fetch.
    pub samples: Vec<String>,
}

/// One revision of the served content. Numbers only increase: a rollback is a new generation with the previous content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Generation {
    pub number: u64,
    pub pushed_ms: i64,
    pub content: Content,
    pub previous: Option<Content>,
}

impl Generation {
    /// The sort key; the greater is newer. Separate pushes may create two generations with the same number.
    pub fn rank(&self) -> (u64, i64) {
        (self.number, self.pushed_ms)
    }
}

/// How far a host's content has advanced. The generation is compared first, so a new one overrides lost uploads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Revision {
    pub generation: u64,
    /// Increases with every upload and deletion.
    pub uploads: u64,
}

/// The host that the service name should point to. The later selection wins.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ActiveSelection {
    pub since_ms: i64,
    pub host: String,
}

/// The status that a bootstrap daemon reports for its host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct DaemonStatus {
    pub host: String,
    /// The newest generation that it knows of.
    pub newest: u64,
    /// Whether its generation is older than `newest`, so that it serves nothing.
    pub behind: bool,
    /// Any other reason why it serves nothing.
    pub withheld: Option<Note>,
    /// Whether it yields the service name to its peer, which has the content that is damaged here.
    pub yields: bool,
    /// The first few of the images and files that it cannot serve.
    pub damaged: Vec<String>,
    pub damaged_count: usize,
    pub peer_serves: bool,
    pub choice: Option<ActiveSelection>,
    /// Whether the service name points to this host although it is the standby.
    pub on_standby: bool,
    /// Why it cannot copy the missing content from its peer.
    pub unmended: Option<Note>,
    /// Why the service name could not be pointed at the selected host.
    pub unpointed: Option<Note>,
    /// The digest of its [`Uploads`], if there were any.
    pub uploads: Option<Digest>,
    pub revision: Revision,
    /// The highest revision that both hosts are known to have reached.
    pub replicated: Revision,
}

/// The name and port that clients connect to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    pub name: String,
    pub port: u16,
}

impl std::fmt::Display for Service {
    /// The form used in URLs and image names.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.port == 443 { f.write_str(&self.name) } else { write!(f, "{}:{}", self.name, self.port) }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub host: String,
    pub address: IpAddr,
}

/// How the service name is routed to the active host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum NameRouting {
    Vip(IpAddr),
    /// By updates to this DNS server, signed with the key in this file.
    Dns {
        server: IpAddr,
        ttl_s: u32,
        key: String,
    },
    /// By a mechanism that Quorate does not manage.
    Outside,
}

/// The configuration of the bootstrap daemon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    pub service: Service,
    pub me: Member,
    pub peer: Option<Member>,
    pub primary: String,
    pub front: NameRouting,
    /// Additional hosts that know the newest generation and upload count while the peer is unreachable.
    pub witnesses: Vec<IpAddr>,
}

/// The hosts that a witness polls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WitnessSettings {
    pub service: Service,
    pub pair: Vec<IpAddr>,
}

/// A probe of the bootstrap pair.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Check {
    /// Fetches one item of each kind from this address, using the service name.
    Serves { service: Service, address: IpAddr },
    /// Like [`Self::Serves`], but also passes if the host reports that it is catching up.
    Started { service: Service, address: IpAddr },
    /// Like [`Self::Serves`], at the address that this host resolves. `by_dns`: the name must come from DNS, not
    /// `/etc/hosts`. `resolvers`: the DNS servers that know the name.
    ByName { service: Service, by_dns: bool, resolvers: Vec<IpAddr> },
    /// This host's bootstrap daemon reports no damage, and no failure to route the service name to the active host.
    Whole,
    /// This host does not yield its virtual IP to its peer, whether on request or because of damage.
    Stands,
    /// Reads the newest generation that this host was notified of. Never fails.
    Pushed,
}

/// A request from the CLI.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BootstrapRequest {
    /// Report the host's generation and uploads. Any host answers.
    Look,
    Catalogue(Digest),
    Uploads,
    /// Report which of these blobs, given with their sizes, are missing. Refused if they do not fit on the disk.
    Lacks(BTreeMap<Digest, u64>),
    /// The next chunk of a blob.
    Put {
        digest: Digest,
        size: u64,
        at: u64,
        /// Sent after the JSON, in the same frame.
        #[serde(skip)]
        data: Vec<u8>,
    },
    /// Copy these blobs from the peer.
    Borrow(BTreeMap<Digest, u64>),
    /// Prepare a generation without serving it yet.
    Stage(Generation),
    /// Start serving this generation.
    Flip(Generation),
    /// On any host: record that this generation has been served.
    Pushed(u64),
    /// Hash every blob now.
    Verify,
    /// Request that the service name points to this host. `None` ends the request.
    Order(Option<String>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BootstrapReply {
    /// The host's generation and uploads.
    Holding {
        generation: Option<Box<Generation>>,
        newest: u64,
        /// The number of uploaded manifests, and the total size of their blobs.
        uploaded: (usize, u64),
        /// It does not serve, because it lacks uploads that it cannot copy from its peer.
        #[serde(default)]
        misses_uploads: bool,
    },
    Catalogue(Catalogue),
    Uploads(Uploads),
    /// The missing blobs, with the bytes already received of each.
    Lacking(BTreeMap<Digest, u64>),
    /// The bytes received of the blob. `whole`: it is complete, and its digest matches.
    Has {
        bytes: u64,
        whole: bool,
    },
    /// Images and files that cannot be served.
    Damaged(Vec<String>),
    Done,
}

/// The first few names, for a message.
pub fn abbreviated_list(names: &[String]) -> String {
    const MAX_NAMES: usize = 5;
    let more = (names.len() > MAX_NAMES).then_some("…");
    names.iter().take(MAX_NAMES).map(String::as_str).chain(more).collect::<Vec<_>>().join(", ")
}

/// The name for a reverse DNS lookup of an address.
pub fn ptr_name(address: IpAddr) -> String {
    match address {
        IpAddr::V4(v4) => v4.octets().iter().rev().map(|part| format!("{part}.")).collect::<String>() + "in-addr.arpa",
        IpAddr::V6(v6) => {
            let nibbles = v6.octets().into_iter().rev().map(|byte| format!("{:x}.{:x}.", byte & 15, byte >> 4));
            nibbles.collect::<String>() + "ip6.arpa"
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ptr_names_are_built_for_ipv4_and_ipv6() {
        assert_eq!(ptr_name([10, 88, 0, 11].into()), "11.0.88.10.in-addr.arpa");
        assert_eq!(ptr_name("fd00::1a".parse().unwrap()), format!("a.1.{}0.0.d.f.ip6.arpa", "0.".repeat(26)));
    }
}
