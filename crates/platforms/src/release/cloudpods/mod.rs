//! Cloudpods' multi-cloud edition. Its chart installs an operator, which runs the services of one OnecloudCluster.

mod api;
mod etcd;
mod read_replicas;
mod rollout;
mod services;
mod settings;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use model::{Cluster, Platform, PlatformKind, Version};
use serde_json::Value;
use wire::Note;
use wire::platform::{Account, Chart, Job, Release, Source};

use super::{Configuration, Definition, Http, Kubernetes, Profile, Session, SpreadDeployment, items};
use crate::cloudpods_chart::NAMESPACE;
use crate::shared::addresses;
use crate::site::Site;

pub(super) struct Cloudpods;

const KIND: &str = "OnecloudCluster";
/// The API path of the OnecloudCluster.
const CLUSTER_PATH: &str = "/apis/onecloud.yunion.io/v1alpha1/namespaces/onecloud/onecloudclusters/default-cloudpods";

const PROFILE: Profile = Profile {
    id: "cloudpods",
    title: "Cloudpods",
    release: "default",
    namespace: NAMESPACE,
    stateful_hooks: &[KIND],
    data_value_pointers: &[
        "/cluster/mysql/host",
        "/cluster/mysql/port",
        "/cluster/mysql/statefulset/enabled",
        "/cluster/storageClass",
    ],
    administrator: "admin",
    admin_secret_name: "platform/admin-password",
};

/// The digest of `charts/cloudpods` at each of ocboot's tags. GitHub generates the archives on demand.
fn chart_digest(version: Version) -> Option<&'static str> {
    match version {
        Version(3, 11, 9) => Some("87c52f39d8e4e71e8006b919fbebc990e979488885a0d96888c8668e31db9d08"),
        Version(3, 11, 10) => Some("9051f51d3a51dfee2bc96b2dbcd596131d255f70adb8b68546d5c6bd82dfb763"),
        Version(3, 11, 11..=13) => Some("2cddfe9a025410f1214c19dc0794e6941207cfe3942521fe745955a02a04c339"),
        Version(3, 11, 14) => Some("69461591d3c54aca6987c63ee06fb94ed1fb096e209418fb6795f9f528adcb6b"),
        Version(4, 0, 2..=3) => Some("570a9831e963e8526b755e1b65c520959905326ac56e4b91563127e26329676d"),
        _ => None,
    }
}

fn pending(object: &str) -> Note {
    Note::new("platform-cloudpods-pending").with("object", object)
}

/// Reads an object that the release or the operator creates.
fn require(kubernetes: &dyn Kubernetes, path: &str) -> Result<Value, Note> {
    kubernetes.get(path)?.ok_or_else(|| pending(path.rsplit('/').next().unwrap_or(path)))
}

fn deployment_path(name: &str) -> String {
    format!("/apis/apps/v1/namespaces/{NAMESPACE}/deployments/{name}")
}

fn service_path(name: &str) -> String {
    format!("/api/v1/namespaces/{NAMESPACE}/services/{name}")
}

impl Definition for Cloudpods {
    fn profile(&self) -> &'static Profile {
        &PROFILE
    }

    fn matches(&self, platform: Platform) -> bool {
        platform.kind == PlatformKind::Cloudpods
    }

    fn chart(&self, version: Version) -> Chart {
        let url = format!("https://github.com/yunionio/ocboot/archive/refs/tags/v{version}.tar.gz");
        let (directory, contents) = (Some("charts/cloudpods".to_owned()), chart_digest(version).map(str::to_owned));
        Chart { source: Source::Archive { url }, directory, sha256: None, contents, version: None }
    }

    fn url(&self, cluster: &Cluster) -> Result<String, Note> {
        let missing = || Note::new("handover-needs-endpoint").with("endpoint", model::CONTROL);
        Ok(format!("https://{}", addresses::address(cluster, cluster.endpoint(model::CONTROL).ok_or_else(missing)?)))
    }

    fn configure(&self, site: Site<'_>, version: Version) -> Result<Configuration, Note> {
        settings::configure(site, version)
    }

    fn hidden_images(&self, _release: &Release, objects: &[&Value]) -> BTreeSet<String> {
        let clusters = objects.iter().filter(|object| object["kind"] == KIND);
        // The local-path provisioner creates each volume with a pod from this template.
        let helpers = objects.iter().filter_map(|object| object["data"]["helperPod.yaml"].as_str());
        let helpers = helpers.flat_map(str::lines).filter_map(|line| line.trim().strip_prefix("image: "));
        clusters.flat_map(|object| services::images(&object["spec"])).chain(helpers.map(str::to_owned)).collect()
    }

    fn single_parts(&self, cluster: &Cluster) -> Vec<&'static str> {
        let patches = cluster.install().into_iter().flat_map(|install| &install.patches);
        let specs: Vec<_> =
            patches.filter(|patch| patch.kind == KIND).filter_map(|patch| patch.merge.get("spec")).collect();
        let is_replicated = |key: &str| services::REPLICATED.contains(&key) && cluster.workers().len() > 1;
        let is_disabled = |key: &str| specs.iter().any(|spec| spec[key]["disable"] == true);
        let single = services::ALL.iter().filter(|service| !is_replicated(service.key) && !is_disabled(service.key));
        single.map(|service| service.deployment).chain([services::OPERATOR]).collect()
    }

    fn login_needs(&self, part: &str, version: Option<Version>) -> bool {
        let has_read_replicas = version.is_none_or(|version| version >= read_replicas::MIN_VERSION);
        let region = if has_read_replicas { read_replicas::DEPLOYMENT } else { read_replicas::REGION };
        part == region || services::replicated().any(|service| service.deployment == part)
    }

    fn installed_version(&self, _release: &Value, kubernetes: &dyn Kubernetes) -> Result<Option<Version>, Note> {
        // The vendor's upgrade procedure edits this field, and leaves Helm's values as they are.
        Ok(kubernetes.get(CLUSTER_PATH)?.and_then(|object| services::version(&object["spec"])))
    }

    fn check_upgrade(&self, from: Version, to: Version) -> Result<(), Note> {
        // 4.0 follows 3.11.
        let next = if (from.0, from.1) == (3, 11) { (4, 0) } else { (from.0, from.1 + 1) };
        let skips = || Note::new("platform-upgrade-skips").with("from", from).with("to", to);
        if (to.0, to.1) <= next { Ok(()) } else { Err(skips()) }
    }

    fn prepare(&self, release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        etcd::label_nodes(release, kubernetes)?;
        read_replicas::pause_for_upgrade(release, kubernetes)
    }

    fn converge(&self, release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        rollout::converge(release, kubernetes)
    }

    fn replicas(&self) -> Vec<SpreadDeployment> {
        rollout::replicas()
    }

    fn stuck_pods(&self, kubernetes: &dyn Kubernetes) -> Result<Vec<String>, Note> {
        etcd::members_without_quorum(kubernetes)
    }

    fn create_accounts(&self, job: &Job, kubernetes: &dyn Kubernetes, http: Http<'_>) -> Result<(), Note> {
        api::create_accounts(&job.administrator, &job.monitor, kubernetes, http)
    }

    fn log_in(&self, http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note> {
        api::log_in(http, url, account)
    }

    fn log_out(&self, http: Http<'_>, url: &str, session: &Session) -> Result<(), Note> {
        api::log_out(http, url, session)
    }

    fn write(&self, http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note> {
        api::write(http, url, session, text)
    }

    fn read(&self, http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note> {
        api::read(http, url, session)
    }
}
