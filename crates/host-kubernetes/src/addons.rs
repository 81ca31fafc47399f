//! Cluster-wide add-ons and node roles, applied through this control plane node.

use std::collections::BTreeMap;
use std::io::Read;
use std::time::Duration;

use host_system::{Error, command};
use net::kubernetes::Api;
use serde_json::json;
use wire::Note;
use wire::kubernetes::{ADMINS, Addons, ControlPlaneNode, Roles};

use super::api::node_path;
use super::control_plane::ControlPlaneRecord;
use super::dns::{DNS_SERVICE_PATH, check_dns, spread_dns};
use super::network_plugin::require_ready;
use super::roles::set_roles;
use super::{ADDONS_RECORD, api, credentials, download, release, retry_until, state_file, write_if_changed};

const TIMEOUT: Duration = Duration::from_secs(240);
/// Calico's manifest, including its CRDs, has 3 MiB.
const MAX_MANIFEST_BYTES: u64 = 64 << 20;

fn bind_admins(api: &Api) -> Result<(), Note> {
    let group = "rbac.authorization.k8s.io";
    let binding = json!({
        "apiVersion": format!("{group}/v1"), "kind": "ClusterRoleBinding", "metadata": { "name": ADMINS },
        "roleRef": { "apiGroup": group, "kind": "ClusterRole", "name": "cluster-admin" },
        "subjects": [{ "apiGroup": group, "kind": "Group", "name": ADMINS }],
    });
    api.apply(&format!("/apis/{group}/v1/clusterrolebindings/{ADMINS}"), &binding)
}

/// Runs a command against the API endpoint, with retries because the endpoint may be failing over.
fn run(program: &str, args: &[&str]) -> Result<(), Error> {
    let args = [args, &["--kubeconfig", credentials::ADMIN_KUBECONFIG]].concat();
    retry_until(TIMEOUT / 4, || command::run_checked(program, &args, TIMEOUT).map(drop).map_err(|error| error.note()))
}

/// Whether kubeadm failed on a CoreDNS version that it does not know, such as one that the operator upgraded or that a
/// newer snapshot restored. That CoreDNS works, and the failure would block every later run.
fn is_newer_coredns(failure: &Note) -> bool {
    let text = failure.to_string();
    text.contains("start version '") || text.contains("cannot migrate up to '")
}

fn install_network_plugin(version: &str, url: &str) -> Result<(), Error> {
    let (mut text, file) = (Vec::new(), state_file("network.yaml"));
    download::open(url)
        .and_then(|it| it.take(MAX_MANIFEST_BYTES).read_to_end(&mut text))
        .map_err(download::fetch_error(url))?;
    write_if_changed(&file, &text, 0o600)?;
    let kubectl = release::version_dir(version).join("kubectl");
    run(
        &kubectl.to_string_lossy(),
        &["apply", "--server-side", "--force-conflicts", "--filename", &file.to_string_lossy()],
    )
}

pub(super) fn apply(addons: &Addons, nodes: &BTreeMap<String, Roles>, ready: bool) -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    let apply_roles =
        || retry_until(TIMEOUT, || nodes.iter().try_for_each(|(name, roles)| set_roles(&api, name, *roles)));
    let record = serde_json::to_string(addons).unwrap_or_default();
    let before = retry_until(TIMEOUT, || api.read_config_map(ADDONS_RECORD))?;
    if before.as_ref() == Some(&record) {
        return apply_roles().map(|()| spread_dns(&api, ready));
    }
    // Require that this node already has the new configuration: an older kubeadm would downgrade the add-ons.
    let contains_addon_config =
        |node: &ControlPlaneNode| addons.kubeadm.lines().all(|line| node.kubeadm.lines().any(|it| it == line));
    let node = ControlPlaneRecord::load().map(|written| written.master).filter(contains_addon_config);
    let node = node.ok_or_else(|| Error::Noted(Note::new("kubernetes-master-first")))?;
    let file = state_file("kubeadm.yaml");
    write_if_changed(&file, node.kubeadm.as_bytes(), 0o644)?;
    let phase = |args: &[&str]| {
        run(
            &release::kubeadm(&node.version),
            &[&["init", "phase"], args, &["--config", &file.to_string_lossy()]].concat(),
        )
    };
    retry_until(TIMEOUT, || bind_admins(&api))?;
    phase(&["addon", "kube-proxy"])?;
    retry_until(TIMEOUT, || restart_proxies(&api, before.as_deref(), addons))?;
    apply_roles()?;
    let install_pod_addons = || {
        if let Some(url) = &addons.manifest {
            install_network_plugin(&node.version, url)?;
        }
        if ready {
            retry_until(TIMEOUT, || {
                nodes.keys().try_for_each(|name| require_ready(&api, name, api.get(&node_path(name))?.as_ref()))
            })?;
        }
        // kubeadm replaces the Service, so save this field.
        let distribution =
            retry_until(TIMEOUT, || api.get(DNS_SERVICE_PATH))?.unwrap_or_default()["spec"]["trafficDistribution"]
                .clone();
        match phase(&["addon", "coredns"]) {
            Err(error) if is_newer_coredns(&error.note()) => {
                tracing::warn!("keeping a CoreDNS that is newer than kubeadm's")
            }
            result => result?,
        }
        if !distribution.is_null() {
            retry_until(TIMEOUT, || {
                api.merge_patch(DNS_SERVICE_PATH, &json!({ "spec": { "trafficDistribution": distribution } }))
            })?;
        }
        if ready { retry_until(TIMEOUT, || check_dns(&api)) } else { Ok(()) }
    };
    std::thread::scope(|scope| {
        // No pod needs these phases. The token phase also allows kubelets to renew their certificates.
        let other_phases = scope.spawn(|| {
            phase(&["upload-config", "all"]).and_then(|()| phase(&["bootstrap-token", "--skip-token-print"]))
        });
        install_pod_addons().and(other_phases.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })?;
    retry_until(TIMEOUT, || api.write_config_map(ADDONS_RECORD, &record))
}

/// Restarts kube-proxy if the API endpoint has changed, because it reads the endpoint only at startup. `before` is the
/// previous add-on record.
fn restart_proxies(api: &Api, before: Option<&str>, addons: &Addons) -> Result<(), Note> {
    let endpoint = |addons: &Addons| {
        addons.kubeadm.lines().find(|line| line.starts_with("controlPlaneEndpoint:")).map(str::to_owned)
    };
    let before: Option<Addons> = before.and_then(|text| serde_json::from_str(text).ok());
    if before.is_none_or(|before| endpoint(&before) == endpoint(addons)) {
        return Ok(());
    }
    api.request("DELETE", "/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-proxy", None, &[]).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_unknown_coredns_version_is_ignored() {
        let is_ignored = |output| is_newer_coredns(&Note::new(wire::code::HOST_ERROR).with("error", output));
        assert!(is_ignored(
            "unable to get list of changes to the configuration.: start version '1.14.7' not supported"
        ));
        assert!(!is_ignored("unable to fetch CoreDNS current installed version and ConfigMap.: connection refused"));
    }
}
