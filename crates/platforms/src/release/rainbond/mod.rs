//! Rainbond 5.17 and 6. Their charts create RbdComponents, from which Rainbond's operator creates the workloads.

mod console;
mod rollout;
mod settings;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use model::{Cluster, Platform, PlatformKind, Version};
use serde_json::Value;
use wire::Note;
use wire::platform::{Account, Chart, Job, Release, Source};

use super::{Configuration, Definition, Http, Kubernetes, Profile, Session, items};
use crate::installer::RAINBOND_CONSOLE_PORT;
use crate::rainbond::NAMESPACE;
use crate::rainbond6::{CONSOLE, REGISTRY};
use crate::shared::addresses;
use crate::site::Site;
use crate::{rainbond, rainbond6};

const COMPONENT_KIND: &str = "RbdComponent";
const CLUSTER_KIND: &str = "RainbondCluster";
/// The default of `Cluster.rainbondImageRepository`. Rainbond also hard-codes it for images that have no Helm value.
const VENDOR_REPOSITORY: &str = "registry.cn-hangzhou.aliyuncs.com/goodrain";

const PROFILE_5: Profile = Profile {
    id: "rainbond-5",
    title: "Rainbond",
    release: "rainbond",
    namespace: NAMESPACE,
    // The only hooks are the environment checks of 5.17, which are Jobs without state.
    stateful_hooks: &[],
    data_value_pointers: &[
        "/Cluster/regionDatabase/enable",
        "/Cluster/regionDatabase/host",
        "/Cluster/regionDatabase/port",
        "/Cluster/regionDatabase/name",
        "/Cluster/uiDatabase/enable",
        "/Cluster/uiDatabase/host",
        "/Cluster/uiDatabase/port",
        "/Cluster/uiDatabase/name",
        "/Cluster/imageHub/enable",
        "/Cluster/imageHub/domain",
        "/Cluster/imageHub/namespace",
        // The chart of version 6 does not have these.
        "/Cluster/etcd/enable",
        "/Cluster/RWX/enable",
        settings::V5_STORAGE_CLASS_POINTER,
    ],
    administrator: "admin",
    admin_secret_name: "platform/admin-password",
};
const PROFILE_6: Profile = Profile { id: "rainbond-6", ..PROFILE_5 };

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Rainbond {
    V5,
    V6,
}

/// The images of an RbdComponent. Rainbond 6's gateway joins two of them with `@`.
fn component_images(component: &Value) -> Vec<&str> {
    let image = component["spec"]["image"].as_str().unwrap_or_default();
    match image.split_once('@') {
        Some((first, second)) if !second.starts_with("sha256:") => vec![first, second],
        _ => Vec::from_iter(Some(image).filter(|image| !image.is_empty())),
    }
}

impl Definition for Rainbond {
    fn profile(&self) -> &'static Profile {
        match self {
            Self::V5 => &PROFILE_5,
            Self::V6 => &PROFILE_6,
        }
    }

    fn matches(&self, platform: Platform) -> bool {
        platform.kind == PlatformKind::Rainbond && platform.is_rainbond_6() == (*self == Self::V6)
    }

    fn chart(&self, version: Version) -> Chart {
        let (url, name) = match self {
            Self::V5 => (rainbond::CHART_REPO_URL, "rainbond-cluster"),
            Self::V6 => (rainbond6::CHART_REPO_URL, "rainbond"),
        };
        let source = Source::Repository { url: url.to_owned(), name: name.to_owned(), version: version.to_string() };
        Chart { source, directory: None, sha256: None, contents: None, version: Some(version.to_string()) }
    }

    fn url(&self, cluster: &Cluster) -> Result<String, Note> {
        let missing = || Note::new("handover-needs-endpoint").with("endpoint", model::PLATFORM);
        let address = addresses::address(cluster, cluster.endpoint(model::PLATFORM).ok_or_else(missing)?);
        Ok(format!("http://{address}:{RAINBOND_CONSOLE_PORT}"))
    }

    fn configure(&self, site: Site<'_>, version: Version) -> Result<Configuration, Note> {
        match self {
            Self::V5 => settings::configure_5(site, version),
            Self::V6 => settings::configure_6(site, version),
        }
    }

    fn hidden_images(&self, release: &Release, objects: &[&Value]) -> BTreeSet<String> {
        let of_kind = |kind: &'static str| objects.iter().filter(move |object| object["kind"] == kind);
        // The chart of 5.17 always has this component, but the operator starts it only without a storage class.
        let started = of_kind(COMPONENT_KIND).filter(|component| component["metadata"]["name"] != "nfs-provisioner");
        let mut images: BTreeSet<_> = started.flat_map(|it| component_images(it)).map(str::to_owned).collect();
        let repository = of_kind(CLUSTER_KIND).find_map(|cluster| cluster["spec"]["rainbondImageRepository"].as_str());
        let repository = repository.unwrap_or(VENDOR_REPOSITORY);
        if *self == Self::V6 {
            // For the Job that edits /etc/hosts, and for local volumes.
            images.insert(format!("{repository}/alpine:3"));
        }
        // Only users' applications need these images. A site with its own repository may have no access to the
        // vendor's.
        if repository == VENDOR_REPOSITORY {
            images.insert(format!("{repository}/buildkit:v0.12.0"));
            let sidecars = ["rbd-init-probe", "rbd-mesh-data-panel"].into_iter().filter(|_| *self == Self::V5);
            images.extend(sidecars.map(|name| format!("{repository}/{name}:v{}-release", release.version)));
        }
        images
    }

    fn single_parts(&self, cluster: &Cluster) -> Vec<&'static str> {
        let is_local = rainbond::storage_class(cluster).is_none();
        let parts: &[_] = match self {
            // Each console pod of 5.17 signs logins with its own key.
            Self::V5 => &[(CONSOLE, true), ("rbd-eventlog", true), ("rbd-monitor", true), ("rbd-resource-proxy", true)],
            // The queue of version 6 is in its pod's memory.
            Self::V6 => &[
                ("local-path-provisioner", true),
                ("minio", true),
                ("rbd-monitor", true),
                ("rbd-mq", true),
                (CONSOLE, is_local),
                (REGISTRY, is_local && rainbond::has_built_in_registry(cluster)),
            ],
        };
        parts.iter().filter(|(_, is_single)| *is_single).map(|(name, _)| *name).collect()
    }

    fn login_needs(&self, part: &str, _version: Option<Version>) -> bool {
        part == CONSOLE
    }

    fn installed_version(&self, release: &Value, kubernetes: &dyn Kubernetes) -> Result<Option<Version>, Note> {
        let chart = release["chart"]["metadata"]["version"].as_str().and_then(Version::parse);
        Ok(rollout::running_version(kubernetes)?.or(chart))
    }

    /// Within a major version, the vendor's upgrade only replaces images, and the components migrate their schemas.
    fn check_upgrade(&self, from: Version, to: Version) -> Result<(), Note> {
        if from.0 == to.0 { Ok(()) } else { Err(Note::new("rainbond-upgrade-major").with("from", from).with("to", to)) }
    }

    fn prepare(&self, release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        if *self == Self::V6 {
            rollout::create_enterprise_id(kubernetes)?;
        }
        rollout::create_claims(release, kubernetes)
    }

    fn converge(&self, release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        rollout::converge(release, kubernetes)
    }

    fn create_accounts(&self, job: &Job, kubernetes: &dyn Kubernetes, http: Http<'_>) -> Result<(), Note> {
        console::create_accounts(&job.release.url, [&job.administrator, &job.monitor], kubernetes, http)
    }

    fn log_in(&self, http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note> {
        console::log_in(http, url, account)
    }

    fn log_out(&self, http: Http<'_>, url: &str, session: &Session) -> Result<(), Note> {
        console::log_out(http, url, session)
    }

    fn write(&self, http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note> {
        console::write(http, url, session, text)
    }

    fn read(&self, http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note> {
        console::read(http, url, session)
    }
}
