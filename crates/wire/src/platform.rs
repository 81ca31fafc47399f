//! The platform's Helm release, and the HTTP exchanges with which Quorate logs in to it.

use std::collections::BTreeMap;

use secret::Secret;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The directory with Helm's archive and the chart among a bundle's files.
pub const FOLDER: &str = "platform";
/// The [aspect](crate::Change::aspect) of a change that installs another version of the platform.
pub const VERSION_ASPECT: &str = "version";
/// The prefix of the note codes of a failed release. A run does not retry the step, because Helm hooks would run again.
pub const FAILURE_PREFIX: &str = "release-";

/// The resource that installs or upgrades the platform.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Update {
    pub platform: String,
    pub version: String,
    pub timeout_s: u64,
    /// A [`Job`] as JSON. Set only when sent to a host, never in a plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub job: Option<Secret>,
}

impl Update {
    /// Extra time for downloads, image pulls and an earlier job, none of which count towards the operator's timeout.
    const PREPARATION_S: u64 = 3600;

    /// The time limit of its step.
    pub fn limit_s(&self) -> u64 {
        self.timeout_s + Self::PREPARATION_S
    }
}

/// Everything that a control host needs for a release. It has no `Debug`, because it contains secrets.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Job {
    pub release: Release,
    /// The same release without passwords and values files. Plans show a setting only if both have it.
    pub public: Release,
    /// The archive of a [`Source::Local`], in Base64.
    pub chart: Option<String>,
    pub helm: String,
    /// The only other version that the job may replace: its upgrade was checked and backed up.
    pub upgrade_from: Option<String>,
    /// Pointers to the Helm values that locate data and that the cluster file sets explicitly. Other such values must
    /// not change.
    pub confirmed: Vec<String>,
    pub timeout_s: u64,
    pub administrator: Account,
    pub monitor: Account,
}

/// The desired state of the platform. A control host records it, so fields that are added later need defaults.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Release {
    /// The platform's identifier, such as `rancher-2`.
    pub platform: String,
    pub version: String,
    /// The login URL, without a trailing slash.
    pub url: String,
    pub chart: Chart,
    pub values: Value,
    /// Objects that the chart lacks, with their namespaces. They are applied before the chart, and never deleted.
    pub objects: Vec<Value>,
    pub patches: Vec<Patch>,
    /// Input for the platform-specific steps on the host.
    pub settings: Value,
}

/// Where a chart comes from, and how it is verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Chart {
    pub source: Source,
    /// The chart's directory in an archive that has more, such as a source tree.
    pub directory: Option<String>,
    /// The SHA-256 of the archive.
    pub sha256: Option<String>,
    /// A digest of the chart's files, for archives that a server generates on demand.
    pub contents: Option<String>,
    /// The version that the chart must have, if the chart selects the platform's images.
    pub version: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Source {
    /// A Helm repository, whose index has the archive's location and checksum.
    Repository { url: String, name: String, version: String },
    /// Unless the chart has a digest, the checksum is read from the same URL with `.sha256` appended.
    Archive { url: String },
    /// Sent from the operator's machine, with this SHA-256.
    Local { sha256: String },
}

/// A JSON merge patch (RFC 7386) for rendered objects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Patch {
    pub kind: String,
    /// `None` selects all objects of the kind.
    pub name: Option<String>,
    pub merge: Value,
    /// Whether it is an error that no object matches.
    pub required: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub user: String,
    pub password: Secret,
}

/// The state of the release in Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Installed {
    /// The newest version that may have started, and migrated the data. `None` if there is no release.
    pub version: Option<String>,
    /// Quorate's last release ended with a successful login.
    pub complete: bool,
    /// The control host that is running a release now.
    pub running_on: Option<String>,
}

/// The probes of a platform that Quorate installs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Check {
    /// No release is running on this host. Otherwise, the note describes its current stage.
    Idle,
    /// The monitoring account can log in. `password_file` has its password. The Kubernetes node daemon attempts the
    /// logins, and this probe reads a recent result.
    Login { platform: String, url: String, password_file: std::path::PathBuf },
}

/// The note codes of [`Check::Login`].
pub mod login {
    /// The node daemon has no recent result.
    pub const UNCHECKED: &str = "platform-login-unchecked";
    /// Kubernetes has no record of a release.
    pub const NOT_INSTALLED: &str = "platform-login-not-installed";
    /// The requested attempt has not ended yet.
    pub const PENDING: &str = "platform-login-pending";
    /// The latest attempts failed, which is expected while a lost node's pods still receive requests. The probe passes.
    pub const UNSTEADY: &str = "platform-login-unsteady";
    /// Logins work, but a pod that they need is starting on this node. The probe passes.
    pub const STARTING: &str = "platform-login-starting";
    /// A pod that logins need has been starting for too long.
    pub const UNREADY: &str = "platform-login-unready";
    /// Logins fail, but the platform may still be starting.
    pub const FAILED: &str = "platform-login-failed";
    /// Logins have failed for longer than [`START_TIMEOUT_S`].
    pub const DOWN: &str = "platform-login-down";
    /// How long a platform may take to start once Kubernetes works.
    pub const START_TIMEOUT_S: u64 = 300;
}

/// A request to the platform. It has no `Debug`, because it may contain a password or a token.
#[derive(Clone)]
pub struct HttpRequest {
    pub method: &'static str,
    pub url: String,
    pub headers: BTreeMap<&'static str, String>,
    pub body: Option<String>,
}

#[derive(Clone, Default)]
pub struct HttpResponse {
    pub status: u16,
    /// With names in lower case. A name may occur several times.
    pub headers: Vec<(String, String)>,
    pub body: String,
}

impl HttpRequest {
    pub fn new(method: &'static str, url: impl Into<String>) -> Self {
        Self { method, url: url.into(), headers: BTreeMap::new(), body: None }
    }

    #[must_use]
    pub fn header(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.headers.insert(name, value.into());
        self
    }

    #[must_use]
    pub fn json(self, body: &Value) -> Self {
        Self { body: Some(body.to_string()), ..self.header("content-type", "application/json") }
    }
}

impl HttpResponse {
    pub fn header<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.headers.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// `null` if the body is not JSON.
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or_default()
    }
}
