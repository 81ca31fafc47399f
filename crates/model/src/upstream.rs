//! The versions of etcd and the container runtime that Kubernetes nodes install from upstream releases.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Components without a version here come from the distribution or the engine image.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upstream {
    /// The version of the dedicated Kubernetes etcd.
    pub etcd: Option<Version>,
    pub runtime: Option<RuntimeVersions>,
    /// A mirror, or a directory on the hosts. `None`: the bootstrap pair, or else the official downloads.
    pub from: Option<String>,
}

impl Upstream {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// These versions are set together, because distributions package containerd with its runc.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuntimeVersions {
    pub containerd: Version,
    pub runc: Version,
    pub cni_plugins: Version,
}

/// Major, minor and patch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Version(pub u32, pub u32, pub u32);

impl Version {
    /// Accepts `2.1.9` and `v2.1.9`.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let numbers = text.strip_prefix('v').unwrap_or(text).split('.').map(|number| number.parse().ok());
        let [major, minor, patch] = numbers.collect::<Option<Vec<u32>>>()?[..] else { return None };
        Some(Self(major, minor, patch))
    }

    /// The upstream part of a package's version, such as `1.6.20~ds1-1`.
    pub fn from_package_version(text: &str) -> Option<Self> {
        let text = text.split_once(':').map_or(text, |(_epoch, rest)| rest);
        Self::parse(text.split(|c: char| !c.is_ascii_digit() && c != '.').next()?)
    }

    /// Major and minor.
    pub fn series(self) -> (u32, u32) {
        (self.0, self.1)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.0, self.1, self.2)
    }
}
