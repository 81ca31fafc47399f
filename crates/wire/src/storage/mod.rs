//! What the operator's program, the hosts and their units must agree on of GlusterFS: names, places, and what a brick tells of
//! itself.

pub mod nfs;
pub mod nfs_server;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::singleton::ReplicaSet;

/// Brings the bricks' program too.
pub const PACKAGE: &str = "glusterfs-client";
pub const CLIENT_PROGRAM: &str = "/usr/sbin/glusterfs";
/// Before one of GlusterFS's programs: runs it in the image of the engines.
pub const INSIDE: [&str; 3] = [crate::PROGRAM, "storage", "inside"];

pub const VOLUME: &str = "shared";
/// GlusterFS serves no directory without it, so a brick whose disk is missing does not start. Whose brick it is stands in
/// [`PLACE`].
pub const VOLUME_ID: &str = "71756f72-6174-4573-8861-726564000001";
/// In a brick's directory: the files, and whose they are.
pub const DATA: &str = "brick";
pub const PLACE: &str = "place";

/// The first after those of glusterd, and below those that the kernel gives to connections.
pub const PORT: u16 = 24009;

pub const BRICK_UNIT: &str = "quorate-brick.service";
pub const HEAL_UNIT: &str = "quorate-brick-heal.service";
pub const BRICK_WATCH_UNIT: &str = "quorate-brick-watch.service";
pub const MOUNT_UNIT: &str = "quorate-mount.service";
pub const MOUNT_WATCH_UNIT: &str = "quorate-mount-watch.service";

/// A host's configuration as a brick, and as a client.
pub const BRICK_DIR: &str = "/etc/quorate/brick";
pub const MOUNT_DIR: &str = "/etc/quorate/mount";
/// In both: the volume as clients see it, a [`Watch`], and the stem of the certificate.
pub const CLIENT: &str = "client.vol";
pub const WATCH: &str = "watch.json";
pub const CERTIFICATE: &str = "storage";
/// In a brick's: its replica set without a quorum, through which the others are told that this brick is new.
pub const JOIN: &str = "join.vol";
/// What a mount is called among those of its host, behind `glusterfs:`.
pub const SOURCE: &str = "quorate/shared";
/// In a mount's: the lines of /etc/hosts with the [`name`] of each brick, and what marks them there.
pub const NAMES: &str = "hosts";
pub const NAMES_MARKER: &str = "shared storage";

/// While this file is there the host does not mount the volume, also after a boot. It has [`STOPPED`] once the mount has ended.
pub const HELD: &str = "/var/lib/quorate/mount-held";
pub const STOPPED: &str = "stopped\n";

/// The name by which the brick at this place is known to clients, and in what other bricks note of it.
pub fn subvolume(place: usize) -> String {
    format!("{VOLUME}-client-{place}")
}

/// In a brick's configuration: the volume file for the brick at this place alone, with which its own is compared.
pub fn alone(place: usize) -> String {
    format!("{}.vol", subvolume(place))
}

/// The name under which mounts look up the brick at this place, in a domain for which no name server answers.
pub fn name(place: usize) -> String {
    format!("brick-{}.quorate.invalid", place + 1)
}

/// What the watcher of a brick or a mount is told.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Watch {
    pub host: String,
    /// The hosts with a brick, by their places; none where the storage is somebody else's.
    pub bricks: Vec<String>,
    /// Where there are several replica sets: a write reaches only one of them.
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

impl Watch {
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

/// Readings of a brick: the peers that it knows to be rolled back, and those that it cannot query, separated by spaces.
pub const ROLLED_BACK: &str = "rolledBack";
pub const UNCHECKED: &str = "unchecked";
/// Readings of a brick: the number of paths whose copies differ, and the directories with data saved before a repair.
pub const DIVERGENT: &str = "divergent";
pub const SAVED: &str = "saved";
/// Reading of a mount: the hosts whose bricks have lost one of its file locks.
pub const LOST_LOCKS: &str = "lostLocks";

/// What is in a brick's directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BrickFacts {
    /// What stands in [`PLACE`].
    pub place: Option<String>,
    /// GlusterFS would serve it.
    pub prepared: bool,
    /// There are files in it.
    pub filled: bool,
    /// How many bricks have had its place before it.
    pub generation: u64,
    /// The same of the latest brick that it knows of at each place, by subvolume.
    pub generations: BTreeMap<String, u64>,
    /// It is on the disk of the system or of the database.
    pub system_disk: bool,
    /// The filesystem that should be mounted there, and is not.
    pub unmounted: Option<PathBuf>,
}

/// An empty brick that is to be served.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NewBrick {
    pub directory: PathBuf,
    /// For [`PLACE`].
    pub place: String,
    pub subvolume: String,
    /// See [`BrickFacts::generation`].
    pub generation: u64,
    /// The subvolumes that have the files, and must note first that this one lacks them all; none in a new volume.
    pub sources: Vec<String>,
}

/// What a host does when the volume gets further replica sets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Growth {
    /// A brick of the only set gives its directories the attributes that a volume of several sets goes by.
    Mark { directory: PathBuf },
    /// A brick's [`PLACE`] is told of them, so that it is never served without them.
    Place { directory: PathBuf, place: String },
    /// The mount ends, and is [`HELD`].
    Hold,
    /// It may start again.
    Release,
}

impl Growth {
    /// As a plan shows it.
    pub fn key(&self) -> String {
        match self {
            Self::Mark { directory } => format!("brickDirectories:{}", directory.display()),
            Self::Place { directory, .. } => format!("brickPlace:{}", directory.display()),
            Self::Hold => format!("mountHold:{VOLUME}"),
            Self::Release => format!("mountRelease:{VOLUME}"),
        }
    }
}
