//! The platform's Helm release, which `apply` installs if the cluster file has `platform.install`.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::types::Cluster;
use crate::upstream::Version;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Install {
    pub helm: Version,
    /// The source of Helm: a mirror, or a directory on the hosts. `None`: the bootstrap pair, or else the official
    /// downloads.
    pub helm_from: Option<String>,
    /// `None`: the chart comes from the bootstrap pair, or else from the vendor.
    pub chart: Option<ChartLocation>,
    /// The checksum of the chart's archive, in lower case.
    pub sha256: Option<String>,
    pub values: Map<String, Value>,
    /// Paths as written. The files may contain secrets, and take precedence over `values`.
    pub values_files: Vec<PathBuf>,
    pub patches: Vec<ObjectPatch>,
    pub timeout_s: u64,
    /// `None` if the command does not change the Helm release, or if an input file is missing.
    #[serde(skip)]
    pub inputs: Option<InstallInputs>,
}

impl Install {
    /// The default version of Helm. Quorate needs the post-renderers of version 4, which also receive hooks.
    pub const DEFAULT_HELM_VERSION: Version = Version(4, 2, 0);
    pub const DEFAULT_TIMEOUT_S: u64 = 1800;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChartLocation {
    /// The URL of a repository with the vendor's chart.
    Repository(String),
    /// The URL of an archive.
    Archive(String),
    /// An archive or a directory on the operator's machine, as written.
    Local(PathBuf),
}

/// A JSON merge patch (RFC 7386) for the objects of a kind that the chart renders.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectPatch {
    pub kind: String,
    pub name: Option<String>,
    pub merge: Map<String, Value>,
}

/// The release's inputs that are not in the cluster file.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct InstallInputs {
    /// The documents of the values files, in order.
    pub values: Vec<BTreeMap<String, Value>>,
    /// A local chart, as a compressed archive.
    pub chart: Option<Vec<u8>>,
    /// The installed version, if it differs from the file's. It is set only after the upgrade checks have passed.
    pub upgrade_from: Option<String>,
}

/// Omits the values, which may be secrets.
impl fmt::Debug for InstallInputs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("InstallInputs").field("upgrade_from", &self.upgrade_from).finish_non_exhaustive()
    }
}

/// Parses a Helm or Kubernetes document as YAML 1.1. An empty document is `null`. The error is a line number.
pub fn parse_kubernetes_yaml(text: &str) -> Result<Value, usize> {
    if crate::yaml::is_blank(text) { Ok(Value::Null) } else { crate::yaml::read_foreign(text) }
}

impl Cluster {
    /// Set if `apply` installs the platform.
    pub fn install(&self) -> Option<&Install> {
        self.kubernetes.as_ref()?.install.as_ref()
    }
}
