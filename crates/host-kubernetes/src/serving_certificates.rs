//! Kubelet serving certificates: installs a node's first one, and approves the CSRs for later ones.

use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use host_system::Error;
use serde_json::{Value, json};
use wire::Note;
use wire::kubernetes::{KUBELET_IDENTITY, Node};
use wire::resource::IssuedCertificate;

use super::api::{items, namespaced_name};
use super::control_plane::ControlPlaneRecord;
use super::{api, replace_symlink, write_if_changed};

/// The kubelet points this link to each certificate that it receives.
pub(super) const CURRENT_CERTIFICATE_LINK: &str = "/var/lib/kubelet/pki/kubelet-server-current.pem";
const CSR_API_PATH: &str = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const SIGNER: &str = "kubernetes.io/kubelet-serving";

pub(super) fn is_self_signed() -> bool {
    Path::new(KUBELET_IDENTITY).exists() && !Path::new(CURRENT_CERTIFICATE_LINK).exists()
}

pub(super) fn install(issued: &IssuedCertificate) -> Result<(), Error> {
    let current = Path::new(CURRENT_CERTIFICATE_LINK);
    let file = current.with_file_name("kubelet-server-first.pem");
    write_if_changed(&file, format!("{}{}", issued.chain, issued.key.expose()).as_bytes(), 0o600)?;
    replace_symlink(current, &file)?;
    // A kubelet configured by an earlier release reads these files. It must present the new certificate before the API
    // servers start to verify it, but the kubelet is reconfigured after them.
    let self_signed = ["kubelet.crt", "kubelet.key"].map(|name| current.with_file_name(name));
    self_signed.iter().filter(|path| path.exists()).try_for_each(|path| replace_symlink(path, current))
}

/// Whether a node in the cluster file requested this certificate for itself. The API server sets `username`.
fn is_legitimate(request: &Value, node: &Node) -> bool {
    let spec = &request["spec"];
    let requester =
        spec["username"].as_str().and_then(|user| node.kubelets.get_key_value(user.strip_prefix("system:node:")?));
    let pem = STANDARD.decode(spec["request"].as_str().unwrap_or_default()).unwrap_or_default();
    spec["signerName"] == SIGNER
        && items(&spec["groups"]).any(|group| group == "system:nodes")
        && requester.is_some_and(|(name, address)| pki::kubelet_request::has_only_own_names(&pem, name, *address))
}

/// Approves legitimate CSRs. Others stay pending, for an administrator or another approver.
pub(super) fn approve_requests(node: &Node) -> Result<(), Note> {
    if node.kubelets.is_empty() || ControlPlaneRecord::load().is_none() {
        return Ok(());
    }
    let api = api::admin_client()?;
    for mut request in api.list(&format!("{CSR_API_PATH}?fieldSelector=spec.signerName%3D{SIGNER}"))? {
        if items(&request["status"]["conditions"]).next().is_some() || !is_legitimate(&request, node) {
            continue;
        }
        let path = format!("{CSR_API_PATH}/{}/approval", namespaced_name(&request)[1]);
        let message = "The names and addresses match the cluster file.";
        request["status"] = json!({ "conditions": [{ "type": "Approved", "status": "True", "reason": "QuorateApprove", "message": message }] });
        // A conflict means that another control plane node was faster.
        if api.request("PUT", &path, Some(("json", &request)), &[404, 409])?.is_some() {
            tracing::info!("approved a serving certificate for {}", request["spec"]["username"]);
        }
    }
    Ok(())
}
