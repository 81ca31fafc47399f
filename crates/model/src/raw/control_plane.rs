//! The settings of the Kubernetes control plane in the cluster file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::Scalar;
use crate::yaml::At;

/// Additional settings for a component of the Kubernetes control plane.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct KubeComponent {
    /// Command-line flags, without the leading dashes. They override the defaults.
    ///
    /// Default: none
    /// Example: `{ v: 2 }`
    #[serde(default)]
    #[schemars(with = "BTreeMap<String, Scalar>")]
    pub args: BTreeMap<String, At<String>>,
    /// Map from a file name to its content. The pod sees the files in `/etc/kubernetes/files/COMPONENT`, where
    /// COMPONENT is `kube-apiserver`, `kube-controller-manager` or `kube-scheduler`. Not for secrets.
    ///
    /// Default: none
    /// Example: `{ config.yaml: "…" }`
    #[serde(default)]
    pub files: BTreeMap<String, At<String>>,
    /// Existing paths on the control plane nodes to mount read-only in the pod.
    ///
    /// Default: none
    /// Example: `[/etc/webhook]`
    #[serde(default)]
    pub mounts: Vec<At<String>>,
}

/// The audit log of the Kubernetes API.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Audit {
    /// Whether the API servers write an audit log.
    ///
    /// Default: `true`
    /// Example: `false`
    pub enabled: Option<At<bool>>,
    /// The text of a Kubernetes audit policy, which replaces the default policy.
    ///
    /// Default: metadata of changes and of access to Secrets and pods
    /// Example: `"apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]"`
    pub policy: Option<At<String>>,
}

/// An OpenID Connect (OIDC) provider whose ID tokens the Kubernetes API accepts.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Oidc {
    /// HTTPS URL of the provider, exactly as in the `iss` claim.
    ///
    /// Example: `https://login.example.com/realms/ops`
    pub issuer: At<String>,
    /// The client ID, which tokens must have as their audience.
    ///
    /// Example: `kubernetes`
    pub client_id: At<String>,
    /// The claim with the user name.
    ///
    /// Default: `sub`
    /// Example: `email`
    pub username_claim: Option<At<String>>,
    /// Prefix of user names in role bindings. May be empty.
    ///
    /// Default: `oidc:`
    /// Example: `"corp:"`
    pub username_prefix: Option<At<String>>,
    /// The claim with the user's groups.
    ///
    /// Default: `groups`
    /// Example: `roles`
    pub groups_claim: Option<At<String>>,
    /// Prefix of group names in role bindings. If it is empty, the provider can grant `system:masters`.
    ///
    /// Default: `oidc:`
    /// Example: `"corp:"`
    pub groups_prefix: Option<At<String>>,
    /// The CA certificates of the provider, as PEM text.
    ///
    /// Default: the host's trust store
    /// Example: `"-----BEGIN CERTIFICATE-----…"`
    pub ca: Option<At<String>>,
}
