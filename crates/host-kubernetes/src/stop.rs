//! Stops the control plane or all pods of a node, without uninstalling anything.

use std::time::Duration;

use host_system::{Error, command};
use wire::Note;

use super::ctr::POD_GRACE;
use super::static_pod::PODS;
use super::{control_plane, ctr, release, retry_until};

/// Releases before 1.27 would wait a minute for their watches.
const API_SERVER_GRACE: Duration = Duration::from_secs(12);

/// The kubelet must be stopped. The API server gets time to report itself not ready, so that its clients leave first.
pub(super) fn stop_api_server() -> Result<(), Error> {
    let named =
        r#"labels."io.kubernetes.pod.namespace"==kube-system,labels."io.kubernetes.container.name"==kube-apiserver"#;
    let servers = ctr::best_effort(&["containers", "list", "--quiet", named]);
    let end = |signal: &str| {
        for id in servers.split_whitespace() {
            ctr::best_effort(&["tasks", "kill", "--signal", signal, id]);
        }
        retry_until(API_SERVER_GRACE, || {
            let runs =
                ctr::best_effort(&["tasks", "list", "--quiet"]).split_whitespace().any(|id| servers.contains(id));
            if runs { Err(Note::new("kubernetes-pods-stay")) } else { Ok(()) }
        })
    };
    end("SIGTERM").or_else(|_| end("SIGKILL"))
}

/// The users' pods keep running, except those with a fenced volume.
pub(super) fn halt() -> Result<(), Error> {
    if release::current().is_none() {
        return Ok(());
    }
    let _lock = control_plane::lock_control_plane()?;
    control_plane::ControlPlaneRecord::load().map(control_plane::ControlPlaneRecord::mark_stopped).transpose()?;
    crate::heartbeat::stop_kubelet()?;
    // The next run writes them again. An API server that started without the snapshot's encryption key would never become
    // ready, and a kubelet that has not reached the API cannot replace a pod.
    PODS.into_iter().try_for_each(|pod| host_system::store::remove_if_present(&control_plane::manifest(pod)))?;
    crate::fencing::restore::stop_writers()?;
    let own = r#"labels."io.kubernetes.pod.namespace"==kube-system,labels."io.cri-containerd.kind"==container"#;
    for id in ctr::best_effort(&["containers", "list", "--quiet", own]).split_whitespace() {
        ctr::best_effort(&["tasks", "kill", "--signal", "SIGKILL", id]);
    }
    Ok(())
}

/// Not `delete --force`, nor `--all`: they look into the devices cgroup, out of which systemd may have moved the process.
/// containerd deletes the tasks that end.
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

/// Sends SIGTERM to all containers, once the kubelet has stopped. Some may still run afterwards.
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

/// Kills all containers, once the kubelet has stopped.
pub(super) fn stop_pods() -> Result<(), Error> {
    // The shim of containerd 2 exits only if a pod's sandbox ends last.
    let containers = containers();
    kill_tasks(|id| containers.contains(id))?;
    kill_tasks(|_| true)
}
