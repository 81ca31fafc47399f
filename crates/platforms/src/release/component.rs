//! The component that installs Helm on the control hosts, and installs the platform in the last step of `apply`.

use std::collections::BTreeMap;

use model::{Cluster, Host};
use secret::Secret;
use wire::platform::Update;
use wire::upstream::{HELM_ORIGIN, Install, Project};
use wire::{Note, Resource};

use super::job::{MONITOR_SECRET, bundle_url, job, preview, secret_names};
use crate::component::*;
use crate::shared::ids::{self, RELEASE as ID};
use crate::shared::{addresses, secret_resource};

pub struct Release;
declare_component!(Release, DESCRIPTOR, [Preflight, FailureModel, Monitoring]);

/// The file with the monitoring account's password, which the login probe reads.
pub(super) const PASSWORD_FILE: &str = "/etc/quorate/platform-monitor-password";

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order { after: &[ids::KUBE_ADDONS], needs_bundle: true, ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

fn password_file() -> Resource {
    secret_resource(PASSWORD_FILE, "root", 0o600, MONITOR_SECRET, vec![], vec![])
}

/// The version and source of the Helm binary that the control hosts download.
pub fn helm_install(cluster: &Cluster) -> Option<Install> {
    let install = cluster.install()?;
    let from = install.helm_from.clone().or_else(|| bundle_url(cluster)).unwrap_or_else(|| HELM_ORIGIN.to_owned());
    let proxy = addresses::proxy(cluster, cluster.kubernetes.as_ref()?);
    Some(Install { project: Project::Helm, version: install.helm.to_string(), from, proxy })
}

/// Adds the installation job, which contains passwords, to a platform resource before the resource is sent to a host.
pub fn attach_job(mut resource: Resource, cluster: &Cluster, passwords: &BTreeMap<String, Secret>) -> Resource {
    if let Resource::Platform(update) = &mut resource {
        update.job = job(cluster, passwords).ok().and_then(|job| serde_json::to_string(&job).ok()).map(Secret::new);
    }
    resource
}

impl Component for Release {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if super::definition_of(cluster).is_some() { cluster.control_plane_nodes() } else { vec![] }
    }

    fn desired(&self, host_facts: HostFacts<'_>) -> Vec<Resource> {
        helm_install(host_facts.cluster).map(Resource::Release).into_iter().chain([password_file()]).collect()
    }

    fn cluster_resources(&self, view: ClusterFacts<'_>) -> Option<ClusterResources> {
        let install = view.cluster.install().filter(|install| install.inputs.is_some())?;
        let (definition, version) = super::definition_of(view.cluster)?;
        let executor = self.hosts(view.cluster).into_iter().find(|host| view.facts.contains_key(&host.name))?;
        let platform = definition.profile().id.to_owned();
        let update = Update { platform, version: version.to_string(), timeout_s: install.timeout_s, job: None };
        Some(ClusterResources { via_host: executor.name.clone(), resources: vec![Resource::Platform(update)] })
    }

    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        secret_names(cluster)
    }
}

impl Preflight for Release {
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        super::changes::data_move_refusal(before, after)
    }

    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        let why = super::definition_of(cluster).and_then(|_| preview(cluster).err());
        why.map(|why| (Severity::Error, Note::new("platform-install-lacks").with_note("why", &why)))
            .into_iter()
            .collect()
    }
}
