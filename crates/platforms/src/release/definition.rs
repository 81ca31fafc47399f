//! The trait that each platform implements, so that `apply` can install, upgrade and probe it with shared code.

use std::collections::BTreeSet;

use helm::objects::{Object, container_images, qualify_image_name};
use model::{Cluster, Platform, Version};
use secret::Secret;
use serde_json::Value;
use wire::Note;
use wire::platform::{Account, Chart, HttpRequest, HttpResponse, Job, Patch, Release};

use super::SpreadDeployment;
use crate::site::Site;

/// The constant properties of a platform.
pub struct Profile {
    /// Stored in the cluster, so it must not change.
    pub id: &'static str,
    /// The product's name.
    pub title: &'static str,
    /// The name and namespace of the Helm release. They match the output of `quorate handover`, so that `apply` can
    /// adopt a manually installed release.
    pub release: &'static str,
    pub namespace: &'static str,
    /// Kubernetes kinds that the chart creates as Helm hooks although they hold state. Quorate updates them in place,
    /// outside Helm.
    pub stateful_hooks: &'static [&'static str],
    /// JSON pointers to the values that select where data is stored. An existing release is adopted only if they stay
    /// the same.
    pub data_value_pointers: &'static [&'static str],
    /// The first administrator's user name, and the name of its password among the cluster's secrets.
    pub administrator: &'static str,
    pub admin_secret_name: &'static str,
}

/// Quorate's settings for a chart. The cluster file's values and patches are applied on top. See [`Release`] for the
/// fields.
#[derive(Default)]
pub struct Configuration {
    pub values: Value,
    pub objects: Vec<Value>,
    pub patches: Vec<Patch>,
    pub settings: Value,
}

/// Sends a request without following redirects. It fails only if there is no response.
pub type Http<'a> = &'a dyn Fn(&HttpRequest) -> Result<HttpResponse, Note>;

/// A Kubernetes API client with cluster-admin rights.
pub trait Kubernetes {
    /// `None` if the object or collection at this API path does not exist.
    fn get(&self, path: &str) -> Result<Option<Value>, Note>;
    /// Sends a JSON merge patch.
    fn merge(&self, path: &str, patch: &Value) -> Result<(), Note>;
    /// Creates an object in this collection, unless one with its name exists.
    fn create(&self, collection: &str, object: &Value) -> Result<(), Note>;
    /// Evicts a pod. Returns `false` if a disruption budget refuses.
    fn evict(&self, pod: &Value) -> Result<bool, Note>;
    /// Runs a command in a pod of `target`, such as `deployment/web`, and returns its output. Pass secrets in `input`.
    fn exec(&self, namespace: &str, target: &str, command: &[&str], input: &Secret) -> Result<String, Note>;
    /// Generates a CA, and returns its certificate and key as PEM.
    fn generate_ca(&self, common_name: &str) -> Result<(String, Secret), Note>;
}

pub struct Session {
    /// A token or a cookie, in the definition's own format.
    pub token: Secret,
    /// The platform's identifier of the user, if the definition needs it.
    pub user_id: String,
}

/// The behaviour that is specific to one platform. Methods that take [`Kubernetes`] or [`Http`] have no other effects,
/// and must be idempotent: an interrupted release starts again from the beginning, possibly on another host.
pub trait Definition: Sync {
    fn profile(&self) -> &'static Profile;

    fn matches(&self, platform: Platform) -> bool;

    /// The vendor's chart.
    fn chart(&self, version: Version) -> Chart;

    /// Where users log in, without a trailing slash. Hosts must be able to resolve it.
    fn url(&self, cluster: &Cluster) -> Result<String, Note>;

    /// Builds the chart settings for high availability. Fails if the cluster file lacks a required key. `site` has no
    /// facts, and its passwords may be placeholders.
    fn configure(&self, site: Site<'_>, version: Version) -> Result<Configuration, Note>;

    /// The images that the platform starts but that no container in the chart's `objects` references.
    fn hidden_images(&self, release: &Release, objects: &[&Value]) -> BTreeSet<String>;

    /// The names of the workloads that cannot be replicated in this cluster.
    fn single_parts(&self, cluster: &Cluster) -> Vec<&'static str>;

    /// Whether logins fail without this workload, in `version` or by default the latest. Drills expect logins to work
    /// only if none of [`Self::single_parts`] is needed.
    fn login_needs(&self, part: &str, version: Option<Version>) -> bool;

    /// The deployed version, even if it was changed manually. `release` is Helm's latest revision, as stored.
    fn installed_version(&self, release: &Value, kubernetes: &dyn Kubernetes) -> Result<Option<Version>, Note>;

    /// Refuses an upgrade that the vendor does not support. `to` is newer than `from`.
    fn check_upgrade(&self, from: Version, to: Version) -> Result<(), Note> {
        let is_next = from.0 == to.0 && to.1 <= from.1 + 1;
        if is_next { Ok(()) } else { Err(Note::new("platform-upgrade-skips").with("from", from).with("to", to)) }
    }

    /// Runs before Helm, once the namespace exists. Creates the objects that must be generated only once.
    fn prepare(&self, _release: &Release, _kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        Ok(())
    }

    /// Retried after Helm until it succeeds, which means that the platform's operator has reconciled the release. It
    /// may add replicas once the first one has migrated the database. The caller then waits for the namespace's
    /// workloads.
    fn converge(&self, release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note>;

    /// The Deployments that the node daemons rebalance to one pod per node, in this order.
    fn replicas(&self) -> Vec<SpreadDeployment> {
        Vec::new()
    }

    /// The pods that hold no data and that keep the platform from repairing itself. The node daemons delete them.
    fn stuck_pods(&self, _kubernetes: &dyn Kubernetes) -> Result<Vec<String>, Note> {
        Ok(Vec::new())
    }

    /// Creates the administrator if the platform has none, replaces default passwords, and sets the monitoring
    /// account's password. Keeps a password that a user has chosen. Retried until it succeeds.
    fn create_accounts(&self, job: &Job, kubernetes: &dyn Kubernetes, http: Http<'_>) -> Result<(), Note>;

    /// Logs in as a browser does, and fails unless the session is usable.
    fn log_in(&self, http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note>;

    fn log_out(&self, http: Http<'_>, url: &str, session: &Session) -> Result<(), Note>;

    /// Stores a short alphanumeric text in the user's account, replacing the previous text. Used to test writes.
    fn write(&self, http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note>;

    /// Returns the text last stored by [`Self::write`].
    fn read(&self, http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note>;
}

impl dyn Definition + '_ {
    /// All images of a release, with their full names. `objects` are the chart's rendered objects, after patching.
    pub fn images(&self, release: &Release, objects: &[Object]) -> BTreeSet<String> {
        let installed = objects.iter().filter(|object| object.is_installed()).map(|object| &object.value);
        let objects: Vec<_> = installed.chain(&release.objects).collect();
        let hidden = self.hidden_images(release, &objects);
        container_images(objects).iter().chain(&hidden).map(|image| qualify_image_name(image)).collect()
    }

    /// Refuses a change of version that could damage the data.
    pub fn check_version_change(&self, from: Version, to: Version) -> Result<(), Note> {
        if to < from {
            return Err(Note::new("platform-downgrade").with("from", from).with("to", to));
        }
        self.check_upgrade(from, to)
    }
}
