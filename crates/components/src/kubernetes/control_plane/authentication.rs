//! Anonymous access and OIDC. Both use the structured authentication configuration, which excludes the equivalent flags.

use model::{Kubernetes, Oidc};
use serde_json::{Value, json};

use super::Pod;

/// The first release that can limit anonymous access to a list of paths without a feature gate.
const STRUCTURED_CONFIG_MIN_MINOR: u32 = 32;
/// The paths with anonymous access, because the kubelet's probes, the balancers and the agents have no credentials.
const HEALTH_PATHS: [&str; 3] = ["/healthz", "/livez", "/readyz"];
/// The algorithms that the structured configuration accepts. The flags default to RS256 alone.
const ALGORITHMS: &str = "RS256,RS384,RS512,ES256,ES384,ES512,PS256,PS384,PS512";

pub(super) fn configure(pod: &mut Pod, kubernetes: &Kubernetes) {
    let (args, oidc) = (&kubernetes.control_plane.api_server.args, kubernetes.control_plane.oidc.as_ref());
    if kubernetes.minor < STRUCTURED_CONFIG_MIN_MINOR {
        return oidc.into_iter().for_each(|oidc| oidc_flags(pod, oidc));
    }
    if args.contains_key("authentication-config") {
        return;
    }
    let version = if kubernetes.minor >= 34 { "v1" } else { "v1beta1" };
    let mut configuration = json!({
        "apiVersion": format!("apiserver.config.k8s.io/{version}"),
        "kind": "AuthenticationConfiguration",
        "jwt": Vec::from_iter(oidc.map(authenticator)),
    });
    if !args.contains_key("anonymous-auth") {
        let conditions = HEALTH_PATHS.map(|path| json!({ "path": path }));
        configuration["anonymous"] = json!({ "enabled": true, "conditions": conditions });
    }
    pod.file_flag("authentication-config", "authentication.json", format!("{configuration:#}\n"));
}

fn authenticator(oidc: &Oidc) -> Value {
    let mut issuer = json!({ "url": oidc.issuer, "audiences": [oidc.client_id] });
    if let Some(ca) = &oidc.ca {
        issuer["certificateAuthority"] = json!(ca);
    }
    let username = json!({ "claim": oidc.username_claim, "prefix": oidc.username_prefix });
    let groups = json!({ "claim": oidc.groups_claim, "prefix": oidc.groups_prefix });
    json!({ "issuer": issuer, "claimMappings": { "username": username, "groups": groups } })
}

fn oidc_flags(pod: &mut Pod, oidc: &Oidc) {
    pod.flag("oidc-issuer-url", &oidc.issuer);
    pod.flag("oidc-client-id", &oidc.client_id);
    pod.flag("oidc-signing-algs", ALGORITHMS);
    pod.flag("oidc-username-claim", &oidc.username_claim);
    // An empty value would select the issuer URL as the prefix.
    pod.flag("oidc-username-prefix", if oidc.username_prefix.is_empty() { "-" } else { &oidc.username_prefix });
    pod.flag("oidc-groups-claim", &oidc.groups_claim);
    pod.flag("oidc-groups-prefix", &oidc.groups_prefix);
    if let Some(ca) = &oidc.ca {
        pod.file_flag("oidc-ca-file", "oidc-ca.crt", ca.clone());
    }
}
