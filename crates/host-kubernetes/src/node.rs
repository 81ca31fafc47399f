//! Manages this node's kubelet: first certificates, registration, upgrades and cordoning.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::Error;
use host_system::resources::unit::systemctl;
use net::kubernetes::Api;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{CA, CLIENT_CA, KUBELET, KUBELET_IDENTITY, Node, Roles, Taint};
use wire::resource::IssuedCertificate;

use super::api::{check_node_ready, kubelet_version, node_path};
use super::control_plane::{self, ControlPlaneRecord};
use super::drain::{API_TIMEOUT, drain_node, set_cordoned};
use super::{
    api, ca, healthz, read, release, replace_symlink, retry_until, serving_certificates, settings, state_file, stop,
    write, write_if_changed,
};

/// A kubelet certificate with less validity left is reissued. The kubelet normally renews it much earlier itself.
const RENEW_BEFORE: time::Duration = time::Duration::days(14);
const START_TIMEOUT: Duration = Duration::from_secs(180);
/// A virtual IP appears seconds after its first API server. An external load balancer can take a minute.
const REGISTER_TIMEOUT: Duration = Duration::from_secs(60);
/// The kubelet's default.
const MAX_PODS: &str = "110";
const UNCORDON_TIMEOUT: Duration = Duration::from_secs(2);

/// Why the node is cordoned. It is recorded first, so that an interrupted run can be resumed.
#[derive(Clone, Copy)]
pub(super) enum CordonReason {
    Upgrade,
    Maintenance,
}

/// The node's state before it was cordoned.
#[derive(Serialize, Deserialize)]
struct PriorState {
    cordoned: bool,
    ready: bool,
}

impl CordonReason {
    fn file(self) -> PathBuf {
        state_file(match self {
            Self::Upgrade => "upgrade.json",
            Self::Maintenance => "maintenance.json",
        })
    }

    fn other(self) -> Self {
        match self {
            Self::Upgrade => Self::Maintenance,
            Self::Maintenance => Self::Upgrade,
        }
    }

    pub fn is_active(self) -> bool {
        self.file().exists()
    }

    fn begin(self, api: &Api, node: &str) -> Result<PriorState, Error> {
        let before = match read(self.file()).or_else(|| read(self.other().file())) {
            Some(before) => before,
            None => {
                let seen = retry_until(API_TIMEOUT, || api.get(&node_path(node)))?;
                let cordoned = seen.as_ref().is_some_and(|it| it["spec"]["unschedulable"] == true);
                PriorState { cordoned, ready: check_node_ready(node, seen.as_ref()).is_ok() }
            }
        };
        write(&self.file(), &before).map(|()| before)
    }

    /// Uncordons the node, unless the operator had cordoned it or the other reason still applies.
    pub fn end(self, api: &Api, node: &str) -> Result<(), Note> {
        if read(self.file()).is_some_and(|before: PriorState| !before.cordoned) && !self.other().is_active() {
            set_cordoned(api, node, false)?;
        }
        let _ = fs::remove_file(self.file());
        Ok(())
    }

    /// Uncordons the node again if the drain fails.
    fn drain(self, api: &Api, node: &Node) -> Result<(), Error> {
        drain_node(api, &node.name, Duration::from_secs(node.drain_s)).inspect_err(|_| drop(self.end(api, &node.name)))
    }
}

pub(super) fn is_enrolled() -> bool {
    [(KUBELET_IDENTITY, CLIENT_CA), (serving_certificates::CURRENT_CERTIFICATE_LINK, CA)].into_iter().all(
        |(file, stem)| {
            let until = ca::valid_until_if_current(&fs::read_to_string(file).unwrap_or_default(), stem);
            until.is_some_and(|until| until - OffsetDateTime::now_utc() >= RENEW_BEFORE)
        },
    )
}

/// Installs the kubelet's client and serving certificates. With `rolling`, waits until the kubelet is healthy.
pub(super) fn enrol(
    certificates: Option<(&IssuedCertificate, &IssuedCertificate)>,
    rolling: bool,
) -> Result<(), Error> {
    let (client, server) =
        certificates.ok_or_else(|| Error::Other("the step is missing the certificate to install".to_owned()))?;
    // The kubelet requires a symlink, which it points to each new certificate.
    let file = Path::new(KUBELET_IDENTITY).with_file_name("kubelet-client-first.pem");
    write_if_changed(&file, format!("{}{}", client.chain, client.key.expose()).as_bytes(), 0o600)?;
    replace_symlink(Path::new(KUBELET_IDENTITY), &file)?;
    serving_certificates::install(server)?;
    if host_system::systemd::unit(KUBELET).active == "active" {
        systemctl("restart", KUBELET)?;
    }
    if rolling {
        retry_until(START_TIMEOUT, || healthz::check_kubelet(components::kubernetes::KUBELET_HEALTH))
    } else {
        Ok(())
    }
}

pub(super) fn unenrol() -> Result<(), Error> {
    match fs::remove_file(KUBELET_IDENTITY) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(Error::file("cannot remove", KUBELET_IDENTITY)(error))
        }
        _ => Ok(()),
    }
}

/// The Node object to register. A kubelet adds its labels to an existing node, but no taints. Until its first report it
/// admits pods based on this capacity, and it never retries a rejected static pod.
fn node_object(name: &str, roles: Roles, taints: &BTreeSet<Taint>) -> Value {
    let taints: Vec<_> =
        super::roles::taint(roles).into_iter().chain(taints.iter().map(|taint| json!(taint))).collect();
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    let capacity = json!({ "cpu": processors.to_string(), "memory": format!("{}Mi", host_system::kernel::memory_mib()), "pods": MAX_PODS });
    json!({
        "apiVersion": "v1", "kind": "Node", "metadata": { "name": name },
        "spec": { "taints": taints }, "status": { "capacity": capacity, "allocatable": capacity },
    })
}

pub(super) fn register(name: &str, endpoint: &str, roles: Roles, taints: &BTreeSet<Taint>) -> Result<(), Error> {
    let node = node_object(name, roles, taints);
    let api = api::node_client_at(endpoint).map_err(Error::Noted)?;
    let registered =
        retry_until(REGISTER_TIMEOUT, || api.request("POST", "/api/v1/nodes", Some(("json", &node)), &[409]));
    let note = |why: Error| Note::new("kubernetes-not-joined").with("endpoint", endpoint).with_note("why", &why.note());
    registered.map(drop).map_err(|why| Error::Noted(note(why)))
}

pub(super) fn switch_kubelet_version(version: &str, drain: bool) -> Result<(), Error> {
    let (node, api) = (settings()?, api::node_client(None).map_err(Error::Noted)?);
    let before = CordonReason::Upgrade.begin(&api, &node.name)?;
    if drain && before.ready {
        CordonReason::Upgrade.drain(&api, &node)?;
    }
    let previous = release::current().unwrap_or_default();
    release::activate(version)?;
    match ControlPlaneRecord::load() {
        Some(record) => restart_on_control_plane(&node, &record)?,
        None => systemctl("restart", KUBELET)?,
    }
    retry_until(START_TIMEOUT, || {
        let seen = api.get(&node_path(&node.name))?;
        let reported = seen.as_ref().and_then(kubelet_version).unwrap_or("-");
        // Custom builds append a suffix to the version.
        if reported.split(['+', '-']).next() != Some(version) {
            return Err(Note::new("kubernetes-kubelet-awaited").with("node", &node.name).with("version", reported));
        }
        if before.ready {
            check_node_ready(&node.name, seen.as_ref())?;
        }
        CordonReason::Upgrade.end(&api, &node.name)
    })?;
    release::keep_only(&[version, &previous]);
    Ok(())
}

/// Restarts the kubelet. One of another version may consider the containers changed, and kill them seconds after it
/// starts. So the API server is stopped gracefully first, and the step waits until the new kubelet has restarted it.
fn restart_on_control_plane(node: &Node, record: &ControlPlaneRecord) -> Result<(), Error> {
    let _lock = control_plane::lock_control_plane()?;
    let ready = |address: &SocketAddr| api::anonymous(*address, Duration::from_secs(5)).check_ready();
    retry_until(START_TIMEOUT, || node.other_masters.iter().map(ready).reduce(Result::or).unwrap_or(Ok(())))?;
    crate::heartbeat::stop_kubelet()?;
    let stopped = stop::stop_api_server();
    systemctl("start", KUBELET).and(stopped)?;
    retry_until(START_TIMEOUT, || ready(&record.master.address))
}

/// Drains this node, or only cordons it if it is not ready. The node daemon uncordons it after the maintenance.
pub fn drain_for_maintenance() -> Result<(), Error> {
    // A node that has never run has no pods.
    if release::current().is_none() {
        return Ok(());
    }
    let (node, api) = (settings()?, api::node_client(None).map_err(Error::Noted)?);
    if CordonReason::Maintenance.begin(&api, &node.name)?.ready {
        CordonReason::Maintenance.drain(&api, &node)
    } else {
        set_cordoned(&api, &node.name, true).map_err(Error::Noted)
    }
}

/// Uncordons without waiting for the node daemon, so that the next drained node's pods can move here at once.
pub fn end_maintenance(node: &str) -> Result<(), Note> {
    uncordon_after_maintenance(node, Some(UNCORDON_TIMEOUT))
}

pub(super) fn uncordon_after_maintenance(node: &str, timeout: Option<Duration>) -> Result<(), Note> {
    if maintenance_is_over(node) { CordonReason::Maintenance.end(&api::node_client(timeout)?, node) } else { Ok(()) }
}

/// Whether the host has left maintenance, but the node is not uncordoned yet.
pub(super) fn maintenance_is_over(node: &str) -> bool {
    CordonReason::Maintenance.is_active() && !host_system::maintenance::current_list().has(node)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_control_plane_node_has_capacity_and_a_taint() {
        let node = node_object("node2", Roles { master: true, worker: false }, &BTreeSet::new());
        let allocatable = |resource: &str| {
            node["status"]["allocatable"][resource].as_str().unwrap().trim_end_matches("Mi").parse::<u64>().unwrap()
        };
        assert!(allocatable("cpu") >= 1 && allocatable("memory") > 0 && allocatable("pods") > 3);
        assert_eq!(node["spec"]["taints"][0]["effect"], "NoSchedule");
        let worker_taints =
            |taints| node_object("node4", Roles { master: false, worker: true }, &taints)["spec"]["taints"].take();
        assert_eq!(worker_taints(BTreeSet::new()), json!([]));
        let taints = json!([{ "key": "a", "value": "b", "effect": "NoExecute" }]);
        assert_eq!(worker_taints(serde_json::from_value(taints.clone()).unwrap()), taints);
    }
}
