//! The bootstrap pair: what its hosts keep, what they tell each other, and what the operator's program asks of them.
//!
//! A host keeps blobs by their digests. A [`Catalogue`] gives them names, and a [`Generation`] says which catalogue is served.

mod catalogue;
mod uploads;

use std::collections::BTreeMap;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

pub use catalogue::{CHARTS, Catalogue, Digest, FILES, Image, PACKAGES, engine_image, is_path, is_repository, is_tag};
pub use uploads::{Upload, Uploaded, Uploads};

use crate::note::Note;

/// Where a bootstrap host keeps what it serves.
pub const DIRECTORY: &str = "/var/lib/quorate-bootstrap";
/// What its keeper has found out since the boot.
pub const RUNTIME: &str = "/run/quorate-bootstrap";
/// In [`RUNTIME`]: the [`KeeperStatus`].
pub const STATUS: &str = "standing.json";
/// In [`RUNTIME`]: without it nginx serves nothing of the generation.
pub const SERVES: &str = "serves";
/// In [`RUNTIME`]: the name's line in a zone file, as the keeper has chosen it.
pub const RECORD: &str = "record";
/// In a generation's directory: the [`Generation`].
pub const GENERATION: &str = "generation.json";
/// In [`DIRECTORY`]: the [`Uploads`], behind a line with their digest.
pub const UPLOADS: &str = "uploads";
/// In [`RUNTIME`]: where the keeper takes uploads from nginx.
pub const UPLOAD_SOCKET: &str = "uploads.sock";
/// The one account that may upload, and the file with its password.
pub const UPLOADER: &str = "upload";
pub const UPLOAD_PASSWORD: &str = "/etc/quorate/bootstrap/upload-password";
/// The token of a client without an account.
pub const ANONYMOUS: &str = "anonymous";
/// The keeper's [`Settings`].
pub const SETTINGS: &str = "/etc/quorate/bootstrap/keeper.json";
/// The authority that every host knows the pair by.
pub const AUTHORITY: &str = "/etc/quorate/pki/ca.crt";
/// On a witness: the highest [`Revision`] that both bootstrap hosts have reached.
pub const WITNESS_RECORD: &str = "/var/lib/quorate/witness/revision.json";

/// The reading that names the host which answered.
pub const ANSWERED_BY: &str = "answeredBy";
/// The reading with the address of the pair for which a host's resolvers know no name.
pub const NAMELESS: &str = "nameless";
/// The reading with the number of the generation that is served.
pub const SERVED: &str = "generation";
/// The reading with the number of images and files that are not served, for they are damaged.
pub const DAMAGED: &str = "damaged";
/// The reading of the standby: for how many seconds the name has led to it; 0 while it does not.
pub const ON_STANDBY: &str = "standbySeconds";
/// The reading of any host: the newest generation that it was told of.
pub const PUSHED: &str = "pushed";
/// The same as a metric. A bootstrap host reads it from witnesses that run an earlier release.
pub const PUSHED_METRIC: &str = "quorate_bootstrap_pushed_generation";

/// What one bundle has brought.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Content {
    pub bundle: String,
    /// When the bundle was made, in seconds since 1970.
    pub created_s: i64,
    /// The catalogue is a blob like all others.
    pub catalogue: Digest,
    pub catalogue_size: u64,
    /// Paths of one thing of each kind, which probes fetch.
    pub samples: Vec<String>,
}

/// What the pair serves between two pushes. Numbers only grow: the way back is a new generation with the former content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Generation {
    pub number: u64,
    pub pushed_ms: i64,
    pub content: Content,
    pub previous: Option<Content>,
}

impl Generation {
    /// Which of two is the newer. Hosts that were each pushed to alone may have two of one number.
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

/// The host that the name is to lead to. Of two choices the later one counts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Choice {
    pub since_ms: i64,
    pub host: String,
}

/// What a keeper says of its host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct KeeperStatus {
    pub host: String,
    /// The newest generation that it knows of.
    pub newest: u64,
    /// Whether it has an older one, and so serves nothing.
    pub behind: bool,
    /// Why else it serves nothing.
    pub withheld: Option<Note>,
    /// Whether it leaves the name to the other host, which has all that this one cannot repair.
    pub yields: bool,
    /// The first few of the images and files that it cannot serve.
    pub damaged: Vec<String>,
    pub damaged_count: usize,
    pub peer_serves: bool,
    pub choice: Option<Choice>,
    /// Whether the name leads here although this is the standby.
    pub on_standby: bool,
    /// Why it does not get from the other host what it lacks.
    pub unmended: Option<Note>,
    /// Why the name could not be pointed.
    pub unpointed: Option<Note>,
    /// The digest of its [`Uploads`], if there were any.
    pub uploads: Option<Digest>,
    pub revision: Revision,
    /// The highest revision that both hosts are known to have reached.
    pub replicated: Revision,
}

/// Where clients come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    pub name: String,
    pub port: u16,
}

impl std::fmt::Display for Service {
    /// As it stands in addresses and in the names of images.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.port == 443 { f.write_str(&self.name) } else { write!(f, "{}:{}", self.name, self.port) }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub host: String,
    pub address: IpAddr,
}

/// How the name comes to a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Front {
    Vip(IpAddr),
    /// By updates to this DNS server, signed with the key in this file.
    Dns {
        server: IpAddr,
        ttl_s: u32,
        key: String,
    },
    /// By nothing that Quorate does.
    Outside,
}

/// What a keeper is told.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    pub service: Service,
    pub me: Member,
    pub peer: Option<Member>,
    pub primary: String,
    pub front: Front,
    /// Further hosts, which know the newest generation and uploads when the peer cannot be asked.
    pub witnesses: Vec<IpAddr>,
}

/// The hosts that a witness polls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WitnessSettings {
    pub service: Service,
    pub pair: Vec<IpAddr>,
}

/// What a probe looks at.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Check {
    /// One thing of each kind is fetched from this address, under the service's name.
    Serves { service: Service, address: IpAddr },
    /// The same, or it says that it is behind.
    Started { service: Service, address: IpAddr },
    /// The same from where this host's resolver leads. `by_dns`: not by `/etc/hosts`. `resolvers`: those that know the name.
    ByName { service: Service, by_dns: bool, resolvers: Vec<IpAddr> },
    /// This host's keeper knows of no damage, and the name is pointed.
    Whole,
    /// This host does not leave its virtual IP to the other one, by an order or for its damage.
    Stands,
    /// The newest generation that this host was told of: never a failure.
    Pushed,
}

/// What the operator's program asks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Ask {
    /// Of any host.
    Look,
    Catalogue(Digest),
    Uploads,
    /// Which of these blobs, with their sizes, it lacks; refused where there is no room for them.
    Lacks(BTreeMap<Digest, u64>),
    /// The next piece of a blob.
    Put {
        digest: Digest,
        size: u64,
        at: u64,
        /// Behind the JSON in its frame.
        #[serde(skip)]
        data: Vec<u8>,
    },
    /// Take these from the other host.
    Borrow(BTreeMap<Digest, u64>),
    /// Make all ready for a generation, and serve nothing of it yet.
    Stage(Generation),
    Flip(Generation),
    /// Of any host: note that this generation has been served.
    Pushed(u64),
    /// Hash every blob now.
    Verify,
    /// The name is to lead to this host; or the order is over.
    Order(Option<String>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Told {
    Holding {
        generation: Option<Box<Generation>>,
        newest: u64,
        /// How many manifests were uploaded, and the bytes of all that they need.
        uploaded: (usize, u64),
        /// It does not serve, because it lacks uploads that it cannot copy from its peer.
        #[serde(default)]
        misses_uploads: bool,
    },
    Catalogue(Catalogue),
    Uploads(Uploads),
    /// With the bytes that it has of each.
    Lacking(BTreeMap<Digest, u64>),
    /// Bytes of the blob that are there; `whole`: all, and their digest is right.
    Has {
        bytes: u64,
        whole: bool,
    },
    /// Images and files that cannot be served.
    Damaged(Vec<String>),
    Done,
}

/// A few of many names.
pub fn some_of(names: &[String]) -> String {
    const FEW: usize = 5;
    let more = (names.len() > FEW).then_some("…");
    names.iter().take(FEW).map(String::as_str).chain(more).collect::<Vec<_>>().join(", ")
}

/// The name under which an address is looked up.
pub fn reverse(address: IpAddr) -> String {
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
    fn addresses_are_written_backwards() {
        assert_eq!(reverse([10, 88, 0, 11].into()), "11.0.88.10.in-addr.arpa");
        assert_eq!(reverse("fd00::1a".parse().unwrap()), format!("a.1.{}0.0.d.f.ip6.arpa", "0.".repeat(26)));
    }
}
