//! The GlusterFS definitions that the CLI, the hosts and their units share: names, paths and a brick's facts. A brick's
//! *place* is its index in the volume.

pub mod nfs;
pub mod nfs_server;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::singleton::ReplicaSet;

/// This package also installs the brick server.
pub const PACKAGE: &str = "glusterfs-client";
pub const CLIENT_PROGRAM: &str = "/usr/sbin/glusterfs";
/// The command prefix that runs a GlusterFS program in the engine image.
pub const IMAGE_COMMAND_PREFIX: [&str; 3] = [crate::PROGRAM, "storage", "inside"];

pub const VOLUME: &str = "shared";
/// GlusterFS serves no directory without this ID, so a brick whose disk is missing does not start. [`PLACE_FILE`]
/// records which brick a directory is.
pub const VOLUME_ID: &str = "71756f72-6174-4573-8861-726564000001";
/// In a brick's directory: the data, and the file with the brick's identity.
pub const DATA: &str = "brick";
pub const PLACE_FILE: &str = "place";

/// The first port after glusterd's, and below the kernel's ephemeral range.
pub const PORT: u16 = 24009;

pub const BRICK_UNIT: &str = "quorate-brick.service";
pub const HEAL_UNIT: &str = "quorate-brick-heal.service";
pub const BRICK_WATCH_UNIT: &str = "quorate-brick-watch.service";
pub const MOUNT_UNIT: &str = "quorate-mount.service";
pub const MOUNT_WATCH_UNIT: &str = "quorate-mount-watch.service";

/// The configuration directories of a host's brick and of its client mount.
pub const BRICK_DIR: &str = "/etc/quorate/brick";
pub const MOUNT_DIR: &str = "/etc/quorate/mount";
/// In both directories: the client volume file, a [`WatcherConfig`], and the file stem of the certificate.
pub const CLIENT_VOLFILE: &str = "client.vol";
pub const WATCH_CONFIG: &str = "watch.json";
pub const CERTIFICATE: &str = "storage";
/// In [`BRICK_DIR`]: the volume file of its replica set without a quorum, used to notify the peers of a new brick.
pub const JOIN_VOLFILE: &str = "join.vol";
/// The mount's source name on its host, after `glusterfs:`.
pub const MOUNT_SOURCE: &str = "quorate/shared";
/// In [`MOUNT_DIR`]: the `/etc/hosts` lines with each [`brick_host_name`], and the marker of their block there.
pub const BRICK_HOSTS_FILE: &str = "hosts";
pub const NAMES_MARKER: &str = "shared storage";

/// While this file exists, the host does not mount the volume, even after a reboot. It contains [`STOPPED`] once the
/// volume is unmounted.
pub const MOUNT_HOLD_FILE: &str = "/var/lib/quorate/mount-held";
pub const STOPPED: &str = "stopped\n";

/// The name of the brick at this place, as clients and the other bricks' metadata use it.
pub fn subvolume(place: usize) -> String {
    format!("{VOLUME}-client-{place}")
}

/// In [`BRICK_DIR`]: the volume file with only the brick at this place, used to compare the local brick with it.
pub fn single_brick_volfile(place: usize) -> String {
    format!("{}.vol", subvolume(place))
}

/// The name under which mounts look up the brick at this place, in a domain for which no name server answers.
pub fn brick_host_name(place: usize) -> String {
    format!("brick-{}.quorate.invalid", place + 1)
}

/// The configuration of a brick's or a mount's watcher.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WatcherConfig {
    pub host: String,
    /// The hosts with a brick, indexed by place. Empty for external storage.
    pub bricks: Vec<String>,
    /// Set if there are several replica sets, in which case a write reaches only one of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sets: Vec<ReplicaSet>,
    pub directory: PathBuf,
    /// Milliseconds from one write through a mount to the next.
    pub every_ms: u64,
    /// The addresses of `bricks`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<IpAddr>,
    /// The places of the arbiters.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arbiters: Vec<usize>,
}

impl WatcherConfig {
    pub fn place_of(&self, host: &str) -> Option<usize> {
        self.bricks.iter().position(|brick| brick == host)
    }

    /// The place of this host's brick.
    pub fn place(&self) -> Option<usize> {
        self.place_of(&self.host)
    }

    /// The places of the other bricks in this host's replica set.
    pub fn peers(&self) -> Vec<usize> {
        let set = self.sets.iter().map(|set| &set.bricks).find(|bricks| bricks.contains(&self.host));
        let others = set.unwrap_or(&self.bricks).iter().filter(|host| **host != self.host);
        others.filter_map(|host| self.place_of(host)).collect()
    }

    pub fn hosts(&self, places: &[usize]) -> Vec<String> {
        places.iter().filter_map(|place| self.bricks.get(*place).cloned()).collect()
    }
}

/// How many bricks must accept a write in a replica set of this size.
pub fn quorum(bricks: usize) -> usize {
    if bricks == 2 { 1 } else { bricks / 2 + 1 }
}

/// Reading keys of a brick: the peers that it knows to be rolled back, and those that it cannot query, separated by
/// spaces.
pub const ROLLED_BACK: &str = "rolledBack";
pub const UNCHECKED: &str = "unchecked";
/// Reading keys of a brick: the number of paths whose copies differ, and the directories with data saved before a
/// repair.
pub const DIVERGENT: &str = "divergent";
pub const SAVED: &str = "saved";
/// Reading key of a mount: the hosts whose bricks have lost one of its file locks.
pub const LOST_LOCKS: &str = "lostLocks";

/// The observed state of a brick's directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BrickFacts {
    /// The content of [`PLACE_FILE`].
    pub place: Option<String>,
    /// The directory is initialised, so GlusterFS would serve it.
    pub prepared: bool,
    /// The brick contains files.
    pub filled: bool,
    /// How many earlier bricks have had this place.
    pub generation: u64,
    /// The latest generation that this brick knows for each place, by subvolume.
    pub generations: BTreeMap<String, u64>,
    /// It is on the disk of the system or of the database.
    pub system_disk: bool,
    /// The filesystem that should be mounted there, and is not.
    pub unmounted: Option<PathBuf>,
}

/// An empty brick to initialise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NewBrick {
    pub directory: PathBuf,
    /// The content to write to [`PLACE_FILE`].
    pub place: String,
    pub subvolume: String,
    /// See [`BrickFacts::generation`].
    pub generation: u64,
    /// The subvolumes that have the data. They must first record that this brick lacks all of it. Empty in a new
    /// volume.
    pub sources: Vec<String>,
}

/// An operation on a host when replica sets are added to the volume.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum VolumeExpansion {
    /// On a brick of a volume with one replica set: adds the directory attributes that several sets need.
    Mark { directory: PathBuf },
    /// Records the new sets in a brick's [`PLACE_FILE`], so that it is never served without them.
    Place { directory: PathBuf, place: String },
    /// Unmounts the volume, and creates [`MOUNT_HOLD_FILE`].
    Hold,
    /// Allows the volume to be mounted again.
    Release,
}

impl VolumeExpansion {
    /// The resource key that a plan shows.
    pub fn key(&self) -> String {
        match self {
            Self::Mark { directory } => format!("brickDirectories:{}", directory.display()),
            Self::Place { directory, .. } => format!("brickPlace:{}", directory.display()),
            Self::Hold => format!("mountHold:{VOLUME}"),
            Self::Release => format!("mountRelease:{VOLUME}"),
        }
    }
}
