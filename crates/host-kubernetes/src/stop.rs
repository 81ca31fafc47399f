//! Stops the control plane or all pods of a node, without uninstalling anything.

use std::time::Duration;

use host_system::{Error, command};
use wire::Note;

use super::ctr::POD_GRACE;
use super::static_pod::PODS;
use super::{control_plane, ctr, release, retry_until, shims};

/// Before Kubernetes 1.27, the API server would wait a minute for open watches.
const API_SERVER_GRACE: Duration = Duration::from_secs(12);

/// Gives the API server time to report itself not ready, so that clients disconnect. The kubelet must be stopped.
pub(super) fn stop_api_server() -> Result<(), Error> {
    let filter =
        r#"labels."io.kubernetes.pod.namespace"==kube-system,labels."io.kubernetes.container.name"==kube-apiserver"#;
    let servers = ctr::best_effort(&["containers", "list", "--quiet", filter]);
    let stop_with = |signal: &str| {
        for id in servers.split_whitespace() {
            ctr::best_effort(&["tasks", "kill", "--signal", signal, id]);
        }
        retry_until(API_SERVER_GRACE, || {
            let is_running =
                ctr::best_effort(&["tasks", "list", "--quiet"]).split_whitespace().any(|id| servers.contains(id));
            if is_running { Err(Note::new("kubernetes-pods-stay")) } else { Ok(()) }
        })
    };
    stop_with("SIGTERM").or_else(|_| stop_with("SIGKILL"))
}

/// Stops the kubelet and the control plane. User pods keep running, except those with a fenced volume.
pub(super) fn halt() -> Result<(), Error> {
    if release::current().is_none() {
        return Ok(());
    }
    let _lock = control_plane::lock_control_plane()?;
    control_plane::ControlPlaneRecord::load().map(control_plane::ControlPlaneRecord::mark_stopped).transpose()?;
    crate::heartbeat::stop_kubelet()?;
    // Remove the manifests; the next run rewrites them. An API server that started without a restored snapshot's
    // encryption key would never become ready, and a kubelet that has not reached the API cannot replace a pod.
    PODS.into_iter().try_for_each(|pod| host_system::store::remove_if_present(&control_plane::manifest(pod)))?;
    crate::fencing::restore::stop_writers()?;
    let filter = r#"labels."io.kubernetes.pod.namespace"==kube-system,labels."io.cri-containerd.kind"==container"#;
    for id in ctr::best_effort(&["containers", "list", "--quiet", filter]).split_whitespace() {
        ctr::best_effort(&["tasks", "kill", "--signal", "SIGKILL", id]);
    }
    Ok(())
}

/// Avoids `delete --force` and `--all`: they read the devices cgroup, from which systemd may have moved the process.
/// containerd deletes exited tasks itself.
fn kill_tasks(selected: impl Fn(&str) -> bool) -> Result<(), Error> {
    retry_until(command::DEFAULT_TIMEOUT, || {
        let tasks = ctr::best_effort(&["tasks", "list", "--quiet"]);
        let tasks: Vec<_> = tasks.split_whitespace().filter(|id| selected(id)).collect();
        for id in &tasks {
            ctr::best_effort(&["tasks", "kill", "--signal", "SIGKILL", id]);
        }
        if tasks.is_empty() { Ok(()) } else { Err(Note::new("kubernetes-pods-stay")) }
    })
}

/// The IDs of all containers except the pods' sandboxes.
fn containers() -> String {
    ctr::best_effort(&["containers", "list", "--quiet", r#"labels."io.cri-containerd.kind"==container"#])
}

/// Sends SIGTERM to all containers, and waits for the grace period. The kubelet must be stopped.
pub(super) fn terminate_containers() {
    let containers = containers();
    let running = || -> Vec<String> {
        let tasks = ctr::best_effort(&["tasks", "list", "--quiet"]);
        tasks.split_whitespace().filter(|id| containers.contains(*id)).map(str::to_owned).collect()
    };
    for id in running() {
        ctr::best_effort(&["tasks", "kill", "--signal", "SIGTERM", &id]);
    }
    let exited = || if running().is_empty() { Ok(()) } else { Err(Note::new("kubernetes-pods-stay")) };
    let _ = retry_until(POD_GRACE, exited);
}

/// Kills all containers. The kubelet must be stopped.
pub(super) fn stop_pods() -> Result<(), Error> {
    // The shim of containerd 2 exits only if a pod's sandbox ends last.
    let containers = containers();
    kill_tasks(|id| containers.contains(id))?;
    kill_tasks(|_| true)?;
    shims::kill_lost_containers()
}
