//! The platforms that `apply` installs with Helm. Each has one [`Definition`]; everything else is shared.
//!
//! The CLI turns the cluster file into a [`Job`](wire::platform::Job). A control host compares it with its record of
//! the last release, and runs it (`host-platform`). `docs/design/release.md` explains the stages.

mod changes;
mod cloudpods;
mod component;
mod definition;
pub mod difference;
mod health;
mod job;
mod rainbond;
mod rancher2;
mod spread;
mod workload;

use model::{Cluster, Version};
use serde_json::Value;

pub use self::changes::{is_administrator_secret, uses_secret};
pub use self::component::{Release, attach_job, helm_install};
pub use self::definition::{Configuration, Definition, Http, Kubernetes, Profile, Session};
pub use self::health::{LOGIN_RESULT_FILE, login_endpoint, url_host};
pub use self::job::{MONITOR_SECRET, MONITOR_USER, bundled_chart, job, preview};
pub use self::spread::{SpreadDeployment, spread};
pub use self::workload::WorkloadKind;

const ALL: &[&dyn Definition] =
    &[&cloudpods::Cloudpods, &rancher2::Rancher2, &rainbond::Rainbond::V5, &rainbond::Rainbond::V6];

/// The elements of a JSON array; empty for any other value.
fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The definition with this [`Profile::id`].
pub fn by_id(id: &str) -> Option<&'static dyn Definition> {
    ALL.iter().copied().find(|definition| definition.profile().id == id)
}

/// The platform's definition and version, if `apply` installs it.
pub fn definition_of(cluster: &Cluster) -> Option<(&'static dyn Definition, Version)> {
    let platform = cluster.install().and(cluster.platform)?;
    let ((major, minor), patch) = platform.version.zip(platform.patch)?;
    let definition = ALL.iter().copied().find(|definition| definition.matches(platform))?;
    Some((definition, Version(major, minor, patch)))
}
