//! The operator's settings for the Kubernetes API server, controller manager and scheduler.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ControlPlane {
    pub api_server: ComponentSettings,
    pub controller_manager: ComponentSettings,
    pub scheduler: ComponentSettings,
    pub audit: Audit,
    pub oidc: Option<Oidc>,
}

impl ControlPlane {
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComponentSettings {
    /// By flag name, without the leading dashes.
    pub args: BTreeMap<String, String>,
    /// Contents by file name.
    pub files: BTreeMap<String, String>,
    /// Host paths that are mounted read-only at the same path in the pod.
    pub mounts: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audit {
    #[default]
    DefaultPolicy,
    Policy(String),
    Disabled,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Oidc {
    pub issuer: String,
    pub client_id: String,
    pub username_claim: String,
    pub username_prefix: String,
    pub groups_claim: String,
    pub groups_prefix: String,
    /// PEM. `None` selects the host's trust store.
    pub ca: Option<String>,
}
