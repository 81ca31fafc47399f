//! Drives Kubernetes on this host: its release, certificates, control plane and node.

mod addons;
mod api;
mod api_connections;
mod ca;
mod control_plane;
mod credentials;
mod ctr;
mod daemon;
mod dns;
mod download;
mod drain;
mod encryption;
mod etcd_secret;
mod eviction;
mod facts;
mod fencing;
mod healthz;
mod heartbeat;
mod host_network;
mod images;
mod kubeconfigs;
mod labels;
mod lease;
mod locality;
mod manifests;
mod network_plugin;
mod node;
mod outdated_pods;
mod placement;
mod pod_network;
mod probe;
mod probe_pods;
mod quota;
mod readdress;
mod release;
mod reset;
mod restart;
mod roles;
mod rollout;
mod scheduler_probe;
mod secret_rewrite;
mod serving_certificates;
mod shims;
mod stale_mounts;
mod static_pod;
mod stop;
mod suspension;
mod tokens;
pub mod upstream;
mod volumes;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::Error;
use host_system::json_file::{read, read_required};
use host_system::store::replace;
use retry::Retry;
use serde::Serialize;
use wire::Note;
use wire::kubernetes::{Node, NodeOperation, SETTINGS};

pub use api::admin_client;
pub use control_plane::validate_configuration;
pub use daemon::run_daemon;
pub use download::open as download;
pub use drain::evict_pod;
pub use facts::facts;
pub use fencing::node::fence;
pub use images::pull_all as pull_images;
pub use kubeconfigs::answer as handle_kubeconfig_request;
pub use lease::Lease;
pub use locality::prefer_local_endpoints;
pub use node::{drain_for_maintenance, end_maintenance};
pub use placement::read as read_placement;
pub use probe::probe;
pub use release::kubectl;
pub use reset::reset;
pub use secret_rewrite::PurgeHistory;

/// State that persists between runs.
const KUBERNETES_STATE_DIR: &str = "/var/lib/quorate/kubernetes";
const MANIFESTS: &str = "/etc/kubernetes/manifests";
/// The ConfigMap that records the settings of the applied add-ons.
const ADDONS_RECORD: &str = "quorate-addons";
/// The routing protocol number that identifies Quorate's routes.
const ROUTE_PROTOCOL: &str = "113";
const NFT_TABLE: &str = "quorate_pods";
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

pub fn perform(work: &NodeOperation, purge_history: PurgeHistory) -> Result<(), Error> {
    match work {
        NodeOperation::Fetch { release, from } => release::fetch(release, from),
        NodeOperation::Enrol { issued, serving, rolling, .. } => {
            node::enrol(issued.as_ref().zip(serving.as_ref()), *rolling)
        }
        NodeOperation::Register { node, endpoint, roles, taints } => node::register(node, endpoint, *roles, taints),
        NodeOperation::Labels { node, wanted } => labels::apply(node, wanted),
        NodeOperation::Manifests { forget, update, .. } => manifests::apply(update.as_ref(), forget),
        NodeOperation::Master { master, write_key, .. } => control_plane::apply(master, write_key),
        NodeOperation::EncryptSecrets { key } => secret_rewrite::encrypt_secrets(key, purge_history),
        NodeOperation::Join { master } => control_plane::join(master),
        NodeOperation::Joined => control_plane::finish_join(),
        NodeOperation::AwaitControlPlane => control_plane::await_after_runtime_change(),
        NodeOperation::Kubelet { version, drain } => node::switch_kubelet_version(version, *drain),
        NodeOperation::Addons { addons, nodes, ready } => addons::apply(addons, nodes, *ready),
        NodeOperation::NetworkProbe { image } => probe_pods::install(image),
        NodeOperation::EtcdSecret => etcd_secret::issue_secret(),
        NodeOperation::StorageClass { name } => volumes::create_class(name),
        NodeOperation::NoStorageClass { name } => volumes::remove_class(name),
        NodeOperation::ForgetAuthorities => ca::unpublish_retired(&api::admin_client().map_err(Error::Noted)?),
        NodeOperation::TellPods => tokens::propagate(),
        NodeOperation::RestartPods => restart::restart_outdated(),
        NodeOperation::Unenrol { .. } => node::unenrol(),
        NodeOperation::Halt { .. } => stop::halt(),
        NodeOperation::Suspend { suspension, .. } => suspension::suspend(suspension),
        NodeOperation::Resume { .. } => suspension::resume(),
        NodeOperation::Readdress { master, .. } => readdress::readdress(master.as_ref()),
        NodeOperation::Leave { node } => drain::remove_node(node),
    }
}

fn settings() -> Result<Node, Error> {
    read_required(Path::new(SETTINGS))
}

/// This host's name in Kubernetes.
pub fn node_name() -> Result<String, Note> {
    settings().map(|node| node.name).map_err(|error| error.note())
}

fn state_file(name: &str) -> PathBuf {
    Path::new(KUBERNETES_STATE_DIR).join(name)
}

fn write<T: Serialize>(path: &Path, value: &T) -> Result<(), Error> {
    write_if_changed(path, &serde_json::to_vec_pretty(value).unwrap_or_default(), 0o644)
}

/// Replaces a file unless it already has this content. Creates its directory if necessary.
fn write_if_changed(path: &Path, bytes: &[u8], mode: u32) -> Result<(), Error> {
    if fs::read(path).is_ok_and(|present| present == bytes) {
        return Ok(());
    }
    create_directory(path.parent().unwrap_or(path))?;
    replace(path, bytes, mode)
}

fn create_directory(path: &Path) -> Result<(), Error> {
    fs::create_dir_all(path).map_err(Error::file("cannot create", path))
}

/// Atomically creates or replaces a symlink.
fn replace_symlink(path: &Path, target: &Path) -> Result<(), Error> {
    let temporary = path.with_extension("new");
    let _ = fs::remove_file(&temporary);
    let linked = std::os::unix::fs::symlink(target, &temporary).and_then(|()| fs::rename(&temporary, path));
    linked.map_err(Error::file("cannot link", path))
}

/// Retries until success. After `timeout`, fails with the last error.
fn retry_until<T>(timeout: Duration, attempt: impl FnMut() -> Result<T, Note>) -> Result<T, Error> {
    let timed_out = |why| Note::new("kubernetes-waited").with("seconds", timeout.as_secs()).with_note("why", &why);
    Retry::new(timeout, RETRY_INTERVAL).until_ok(attempt).map_err(timed_out).map_err(Error::Noted)
}
