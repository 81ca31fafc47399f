//! Propagates a rotated CA and signing key to pods. Kubernetes updates the mounted credentials, except for tokens in
//! Secrets. Pods read them only once, so they need a restart.

use std::collections::BTreeSet;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use host_system::Error;
use net::hash;
use net::kubernetes::Api;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use wire::Note;
use wire::kubernetes::{CA, FORMER_CAS, TOKEN_SIGNING_KEYS};
use wire::registry::abbreviated_list;

use super::api::{items, namespaced_name, secret_value};
use super::ca::{read, trusted};
use super::outdated_pods::{OutdatedPods, is_recreated, pods};
use super::{api, retry_until};

/// The ConfigMap with a [`TokenRollout`].
const ROLLOUT_CONFIG_MAP: &str = "quorate-tokens";
const SECRETS: &str = "/api/v1/secrets?fieldSelector=type%3Dkubernetes.io%2Fservice-account-token";
const ROOT_CA_CONFIG_MAPS: &str = "/api/v1/configmaps?fieldSelector=metadata.name%3Dkube-root-ca.crt";
/// `kubeadm join` uses it to discover the API servers.
const CLUSTER_INFO: &str = "/api/v1/namespaces/kube-public/configmaps/cluster-info";
const PROPAGATION_TIMEOUT: Duration = Duration::from_secs(300);

/// The progress of the propagation. It is stored in Kubernetes, so a snapshot restore reverts it with the tokens.
#[derive(Serialize, Deserialize)]
pub(super) struct TokenRollout {
    /// The [`fingerprint`] of the CA and signing keys that were propagated.
    stamp: String,
    pub outdated: Option<OutdatedPods>,
}

impl TokenRollout {
    pub fn read(api: &Api) -> Result<Option<Self>, Note> {
        Ok(api.read_config_map(ROLLOUT_CONFIG_MAP)?.and_then(|text| serde_json::from_str(&text).ok()))
    }

    pub fn write(&self, api: &Api) -> Result<(), Note> {
        api.write_config_map(ROLLOUT_CONFIG_MAP, &json!(self).to_string())
    }
}

fn fingerprint() -> String {
    hash::digest_bytes((trusted(CA) + &read(TOKEN_SIGNING_KEYS[1]).unwrap_or_default()).as_bytes()).hex().to_owned()
}

pub(super) fn is_due(rollout: Option<&TokenRollout>) -> bool {
    rollout.map_or_else(was_ca_rotated, |rollout| rollout.stamp != fingerprint())
}

/// Whether a rotation of the API servers' CA has ever begun.
pub(super) fn was_ca_rotated() -> bool {
    read(FORMER_CAS).is_some_and(|former| former.contains("-----BEGIN"))
}

/// Whether a token's key ID matches the first of these public keys.
fn is_signed_by(token: &str, keys: &str) -> bool {
    let key_id = || {
        let header: Value = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(token.split('.').next()?).ok()?).ok()?;
        let id = URL_SAFE_NO_PAD.decode(header["kid"].as_str()?).ok()?;
        Some(host_system::store::hex(&id))
    };
    let key = STANDARD.decode(keys.lines().skip(1).take_while(|line| !line.starts_with('-')).collect::<String>());
    key.is_ok_and(|key| key_id().as_deref() == Some(hash::digest_bytes(&key).hex()))
}

/// Has outdated tokens reissued. Returns the token Secrets once they and each namespace's CA ConfigMap are current.
fn refresh_token_secrets(api: &Api) -> Result<Vec<Value>, Note> {
    let (ca, keys) = (trusted(CA), read(TOKEN_SIGNING_KEYS[1]).unwrap_or_default());
    let (secrets, mut outdated) = (api.list(SECRETS)?, Vec::new());
    for secret in &secrets {
        let ([namespace, name], token) = (namespaced_name(secret), secret_value(secret, "token"));
        let signed = is_signed_by(&token, &keys);
        if !signed && !token.is_empty() {
            // The token controller replaces a missing token.
            let metadata = json!({ "resourceVersion": secret["metadata"]["resourceVersion"] });
            let (path, patch) = (
                format!("/api/v1/namespaces/{namespace}/secrets/{name}"),
                json!({ "metadata": metadata, "data": { "token": null } }),
            );
            api.request("PATCH", &path, Some(("merge-patch+json", &patch)), &[404, 409])?;
        }
        outdated.extend((!signed || secret_value(secret, "ca.crt") != ca).then(|| format!("{namespace}/{name}")));
    }
    let maps = api.list(ROOT_CA_CONFIG_MAPS)?;
    outdated.extend(maps.iter().filter(|map| map["data"]["ca.crt"] != *ca).map(|map| namespaced_name(map).join("/")));
    if outdated.is_empty() {
        Ok(secrets)
    } else {
        Err(Note::new("kubernetes-tokens-awaited").with("names", abbreviated_list(&outdated)))
    }
}

fn publish_for_kubeadm(api: &Api) -> Result<(), Note> {
    const KEY: &str = "certificate-authority-data: ";
    let Some(map) = api.get(CLUSTER_INFO)? else { return Ok(()) };
    let renewed = |line: &str| match line.split_once(KEY) {
        Some((indent, _)) => format!("{indent}{KEY}{}\n", STANDARD.encode(trusted(CA))),
        None => format!("{line}\n"),
    };
    let kubeconfig: String = map["data"]["kubeconfig"].as_str().unwrap_or_default().lines().map(renewed).collect();
    api.merge_patch(CLUSTER_INFO, &json!({ "data": { "kubeconfig": kubeconfig } }))
}

/// Users and groups that have a role beyond Kubernetes' defaults.
struct RoleHolders(BTreeSet<String>);

impl RoleHolders {
    fn from_bindings(bindings: &[Value]) -> Self {
        let is_custom = |binding: &&Value| binding["metadata"]["labels"]["kubernetes.io/bootstrapping"].is_null();
        let user = |binding: &Value, subject: &Value| {
            let (namespace, name) =
                (subject["namespace"].as_str().unwrap_or(namespaced_name(binding)[0]), subject["name"].as_str()?);
            let is_account = subject["kind"] == "ServiceAccount";
            Some(if is_account { format!("system:serviceaccount:{namespace}:{name}") } else { name.to_owned() })
        };
        let all = bindings.iter().filter(is_custom);
        Self(all.flat_map(|binding| items(&binding["subjects"]).filter_map(move |it| user(binding, it))).collect())
    }

    fn has(&self, namespace: &str, account: &Value) -> bool {
        let account = format!("system:serviceaccount:{namespace}:{}", account.as_str().unwrap_or("default"));
        // Ignore `system:authenticated`: network plugins and others grant it roles, which does not show that a pod uses
        // them.
        let groups = ["system:serviceaccounts", &format!("system:serviceaccounts:{namespace}")];
        self.0.contains(&account) || groups.iter().any(|group| self.0.contains(*group))
    }

    /// Whether a pod has a token with permissions. Most pods do not, and need no restart.
    fn uses_api(&self, pod: &Value, secrets: &[Value]) -> bool {
        let namespace = namespaced_name(pod)[0];
        let account = |volume: &Value| {
            if items(&volume["projected"]["sources"]).any(|source| source["serviceAccountToken"].is_object()) {
                return Some(&pod["spec"]["serviceAccountName"]);
            }
            let mounted = [namespace, volume["secret"]["secretName"].as_str()?];
            let secret = secrets.iter().find(|secret| namespaced_name(secret) == mounted)?;
            Some(&secret["metadata"]["annotations"]["kubernetes.io/service-account.name"])
        };
        items(&pod["spec"]["volumes"]).filter_map(account).any(|account| self.has(namespace, account))
    }
}

pub(super) fn propagate() -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    // The operator must delete pods that no controller recreates. They are reported once, before they lose API access.
    let is_first_phase =
        read(FORMER_CAS).is_some_and(|former| former.contains(pki::first_certificate(&trusted(CA)).trim()));
    retry_until(PROPAGATION_TIMEOUT, || {
        if !is_due(TokenRollout::read(&api)?.as_ref()) {
            return Ok(());
        }
        let secrets = refresh_token_secrets(&api)?;
        publish_for_kubeadm(&api)?;
        let bindings = |kind: &str| api.list(&format!("/apis/rbac.authorization.k8s.io/v1/{kind}bindings"));
        let role_holders = RoleHolders::from_bindings(&[bindings("clusterrole")?, bindings("role")?].concat());
        let is_affected = |pod: &Value| (is_first_phase || is_recreated(pod)) && role_holders.uses_api(pod, &secrets);
        TokenRollout { stamp: fingerprint(), outdated: OutdatedPods::collect(&pods(&api)?, is_affected) }.write(&api)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_pods_whose_token_has_rbac_roles_are_restarted() {
        let binding = |subject: Value| json!({ "metadata": { "namespace": "a" }, "subjects": [subject] });
        let mut default = binding(json!({ "kind": "Group", "name": "system:serviceaccounts" }));
        default["metadata"]["labels"] = json!({ "kubernetes.io/bootstrapping": "rbac-defaults" });
        let role_holders = RoleHolders::from_bindings(&[
            default,
            binding(json!({ "kind": "Group", "name": "system:authenticated" })),
            binding(json!({ "kind": "ServiceAccount", "name": "operator" })),
            binding(json!({ "kind": "Group", "name": "system:serviceaccounts:b" })),
            binding(json!({ "kind": "User", "name": "system:serviceaccount:c:named" })),
        ]);
        let annotations = json!({ "kubernetes.io/service-account.name": "operator" });
        let secrets = [json!({ "metadata": { "namespace": "a", "name": "token", "annotations": annotations } })];
        let projected = json!({ "projected": { "sources": [{ "serviceAccountToken": {} }] } });
        let secret = |name: &str| json!({ "secret": { "secretName": name } });
        for (namespace, account, volume, restarts) in [
            ("a", "operator", &projected, true),
            ("a", "default", &projected, false),
            ("c", "operator", &projected, false),
            ("b", "default", &projected, true),
            ("c", "named", &projected, true),
            ("a", "default", &secret("token"), true),
            ("a", "operator", &secret("password"), false),
        ] {
            let spec = json!({ "serviceAccountName": account, "volumes": [volume] });
            let pod = json!({ "metadata": { "namespace": namespace }, "spec": spec });
            assert_eq!(role_holders.uses_api(&pod, &secrets), restarts, "{pod}");
        }
    }
}
