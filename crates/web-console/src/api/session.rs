//! Signing in.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum Mode {
    /// `quorate console`, with the operator's SSH access.
    Operator,
    /// The read-only console on a control host.
    Cluster,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SignIn {
    /// The token of a sign-in link, or the cluster's console password.
    pub secret: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SignedIn {
    /// For the header `Authorization: Bearer TOKEN`.
    pub token: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SessionInfo {
    pub mode: Mode,
    pub version: String,
    /// The host that answered, or the operator as `USER@MACHINE`.
    pub served_by: String,
    /// The absolute path of the cluster file; only in the operator's console.
    pub file: Option<String>,
}
