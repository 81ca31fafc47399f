//! Capabilities: the user-visible functions to which failure rules, `status` and services refer.

use serde::{Deserialize, Serialize};

/// A function that users depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Capability {
    /// The console and the API respond.
    Control,
    /// etcd accepts a write.
    Coordination,
    /// A write is acknowledged.
    Database,
    /// A replica within the lag limit serves reads, or the primary if there is none.
    Reads,
    /// Applications are reachable through the gateway.
    Ingress,
    /// Images, charts, files and packages are served.
    Artifacts,
    /// A shared file can be written.
    Storage,
    /// The shared storage is reachable over NFS.
    Export,
    /// Running workloads continue to run.
    Workloads,
    /// A user can log in to the platform that `apply` installs.
    #[schemars(skip)]
    Platform,
}

impl Capability {
    /// The capabilities that a service in the cluster file may declare.
    pub const FOR_SERVICES: [Self; 9] = [
        Self::Control,
        Self::Coordination,
        Self::Database,
        Self::Reads,
        Self::Ingress,
        Self::Artifacts,
        Self::Storage,
        Self::Export,
        Self::Workloads,
    ];

    /// The identifier in files, messages and JSON.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Control => "control",
            Self::Coordination => "coordination",
            Self::Database => "database",
            Self::Reads => "reads",
            Self::Ingress => "ingress",
            Self::Artifacts => "artifacts",
            Self::Storage => "storage",
            Self::Export => "export",
            Self::Workloads => "workloads",
            Self::Platform => "platform",
        }
    }

    pub fn from_id(id: &str) -> Option<Self> {
        Self::FOR_SERVICES.into_iter().chain([Self::Platform]).find(|c| c.id() == id)
    }
}
