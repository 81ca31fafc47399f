//! Checks the flags, files, audit policy and OIDC settings of the Kubernetes control plane.
//!
//! Which flags and values exist depends on the release, so the components themselves validate them during the rollout.

use serde::Deserialize;

use super::urls::redact_credentials;
use super::{Findings, backend_tls};
use crate::control_plane::{Audit, ComponentSettings, ControlPlane, Oidc};
use crate::kubernetes::Kubernetes;
use crate::typos::character;
use crate::yaml::{self, At};
use crate::{codes, raw};

const API_SERVER: &str = "apiServer";
const CONTROLLER_MANAGER: &str = "controllerManager";
/// A pod sees its `files` in the subdirectory named after its component.
const FILES_DIR: &str = "/etc/kubernetes/files/";
const SSH_PORT: u16 = 22;
const DEFAULT_OIDC_PREFIX: &str = "oidc:";
/// Mounts in or above these paths would hide files that the pods need.
const MANAGED_PATHS: [&str; 3] = ["/etc/kubernetes", "/etc/quorate", "/var/log/kubernetes"];

/// The flags that Quorate sets itself, by the keyword of their error message. A trailing `*` matches any suffix.
const RESERVED_FLAGS: [(&str, &[&str]); 8] = [
    ("audit", &["audit-policy-file"]),
    ("address", &["advertise-address", "secure-port"]),
    ("etcd", &["etcd-servers*", "etcd-cafile", "etcd-certfile", "etcd-keyfile", "etcd-prefix", "storage-backend"]),
    ("encryption", &["encryption-provider-config*"]),
    ("network", &["service-cluster-ip-range", "cluster-cidr", "allocate-node-cidrs"]),
    ("oidc", &["oidc-*"]),
    ("leader", &["leader-elect"]),
    (
        "certificates",
        &[
            "client-ca-file",
            "root-ca-file",
            "requestheader-client-ca-file",
            "proxy-client-*",
            "kubelet-client-*",
            "kubelet-certificate-authority",
            "service-account-key-file",
            "service-account-signing-key-file",
            "service-account-private-key-file",
            "cluster-signing-cert-file",
            "cluster-signing-key-file",
            "cluster-signing-kube*",
            "cluster-signing-legacy-*",
            "kubeconfig",
            "authentication-kubeconfig",
            "authorization-kubeconfig",
            "master",
        ],
    ),
];

pub(super) fn check(raw: &raw::Platform, found: &mut Findings) -> ControlPlane {
    let mut component = |key: &str, raw: Option<&At<raw::KubeComponent>>| {
        raw.map(|at| settings(key, &at.value, found)).unwrap_or_default()
    };
    let api_server = component(API_SERVER, raw.api_server.as_ref());
    let controller_manager = component(CONTROLLER_MANAGER, raw.controller_manager.as_ref());
    let scheduler = component("scheduler", raw.scheduler.as_ref());
    let own_authentication = raw.api_server.as_ref().and_then(|at| at.value.args.get("authentication-config"));
    if let Some(at) = own_authentication.filter(|_| raw.oidc.is_some()) {
        let finding = codes::KUBERNETES_FLAG.at(at.span).arg("key", API_SERVER).arg("flag", "authentication-config");
        found.add(finding.arg("why", "authentication"));
    }
    if raw.network_plugin.as_ref().is_none_or(|at| at.value.trim() == "bridge") {
        let args = raw.controller_manager.iter().flat_map(|at| &at.value.args);
        for (flag, at) in args.filter(|(flag, _)| flag.starts_with("node-cidr-mask-size")) {
            let finding = codes::KUBERNETES_FLAG.at(at.span).arg("key", CONTROLLER_MANAGER).arg("flag", flag);
            found.add(finding.arg("why", "bridge"));
        }
    }
    ControlPlane {
        api_server,
        controller_manager,
        scheduler,
        audit: raw.audit.as_ref().map(|at| audit(&at.value, found)).unwrap_or_default(),
        oidc: raw.oidc.as_ref().map(|at| oidc(&at.value, found)),
    }
}

/// A message keyword for the reason why a flag cannot have this value.
fn refusal(key: &str, flag: &str, value: &str) -> Option<&'static str> {
    let is_name = flag.starts_with(|c: char| c.is_ascii_lowercase())
        && flag.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    let has_mode = |mode: &&str| value.split(',').any(|listed| listed == *mode);
    let matches = |pattern: &&str| pattern.strip_suffix('*').map_or(*pattern == flag, |start| flag.starts_with(start));
    match flag {
        _ if !is_name => Some("name"),
        _ if value.contains(char::is_control) => Some("line"),
        "anonymous-auth" if value != "true" => Some("anonymous"),
        "authorization-mode" if !["Node", "RBAC"].iter().all(has_mode) => Some("authorization"),
        // Prometheus can only scrape the other two components on an address other than loopback.
        "bind-address" if !["0.0.0.0", "::"].contains(&value) && (key == API_SERVER || value != "127.0.0.1") => {
            Some("bind")
        }
        "service-node-port-range" if covers_ssh_or_api_port(value) => Some("ports"),
        "node-eviction-rate" | "secondary-node-eviction-rate" if !is_safe_eviction_rate(value) => Some("eviction"),
        "tls-cert-file" | "tls-private-key-file" if key == API_SERVER => Some("certificates"),
        _ => RESERVED_FLAGS.iter().find(|(_, patterns)| patterns.iter().any(matches)).map(|(why, _)| *why),
    }
}

/// Refuses a rate of 1. To suspend eviction, Kubernetes installs a rate limiter that reports that rate, and replaces it
/// only if the configured rate differs as a 32-bit float. Hexadecimal floats are also refused.
fn is_safe_eviction_rate(value: &str) -> bool {
    value.parse::<f32>().is_ok_and(|rate| rate.to_bits() != 1.0_f32.to_bits())
}

fn covers_ssh_or_api_port(range: &str) -> bool {
    let bounds = range.split_once('-').and_then(|(low, high)| low.parse::<u16>().ok().zip(high.parse::<u16>().ok()));
    bounds.is_some_and(|(low, high)| [SSH_PORT, Kubernetes::PORT].iter().any(|port| (low..=high).contains(port)))
}

/// Whether a flag's value refers to a path in `FILES_DIR` that the component's pod does not have.
fn refers_to_missing_file(key: &str, raw: &raw::KubeComponent, value: &str) -> bool {
    let directory = match key {
        API_SERVER => "kube-apiserver/",
        CONTROLLER_MANAGER => "kube-controller-manager/",
        _ => "kube-scheduler/",
    };
    let mut paths = value.split([',', ':']).filter_map(|part| part.strip_prefix(FILES_DIR));
    paths.any(|path| path.strip_prefix(directory).is_none_or(|name| !raw.files.contains_key(name)))
}

fn is_file_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.len() <= 100
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
}

fn is_mountable(path: &str) -> bool {
    let is_normal = |rest: &str| rest.split('/').all(|part| !["", ".", ".."].contains(&part));
    let contains = |outer: &str, inner: &str| std::path::Path::new(inner).starts_with(outer);
    path.strip_prefix('/').is_some_and(is_normal)
        && !path.contains(|c: char| c.is_control() || c == ':')
        && !MANAGED_PATHS.iter().any(|managed| contains(managed, path) || contains(path, managed))
}

fn report_invalid(key: &str, at: &At<String>, shown: &str, found: &mut Findings) {
    found.add(codes::KUBERNETES_VALUE.at(at.span).arg("key", key).arg("value", shown));
}

fn settings(key: &str, raw: &raw::KubeComponent, found: &mut Findings) -> ComponentSettings {
    let mut settings = ComponentSettings::default();
    for (flag, at) in &raw.args {
        let missing_file = refers_to_missing_file(key, raw, &at.value).then_some("file");
        if let Some(lookalike) = at.value.chars().find(|c| character::message_keyword(*c).is_some()) {
            report_invalid("args", at, &lookalike.to_string(), found);
        } else if let Some(why) = refusal(key, flag, &at.value).or(missing_file) {
            found.add(codes::KUBERNETES_FLAG.at(at.span).arg("key", key).arg("flag", flag).arg("why", why));
        }
        settings.args.insert(flag.clone(), at.value.clone());
    }
    for (name, at) in &raw.files {
        if !is_file_name(name) {
            report_invalid("files", at, name, found);
        }
        settings.files.insert(name.clone(), at.value.clone());
    }
    for at in &raw.mounts {
        let path = at.value.trim_end_matches('/').to_owned();
        if !is_mountable(&path) {
            report_invalid("mounts", at, &at.value, found);
        } else if !settings.mounts.contains(&path) {
            settings.mounts.push(path);
        }
    }
    settings
}

fn audit(raw: &raw::Audit, found: &mut Findings) -> Audit {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Policy {
        api_version: String,
        kind: String,
        rules: Vec<Rule>,
    }
    #[derive(Deserialize)]
    struct Rule {
        level: String,
    }
    let has_level = |rule: &Rule| ["None", "Metadata", "Request", "RequestResponse"].contains(&rule.level.as_str());
    let is_valid = |it: Policy| {
        it.api_version == "audit.k8s.io/v1"
            && it.kind == "Policy"
            && !it.rules.is_empty()
            && it.rules.iter().all(has_level)
    };
    let is_policy = |text: &str| yaml::read::<Policy>(text).is_ok_and(is_valid);
    if let Some(at) = raw.policy.as_ref().filter(|at| !is_policy(&at.value)) {
        report_invalid("policy", at, at.value.lines().next().unwrap_or_default(), found);
    }
    match &raw.policy {
        _ if raw.enabled.as_ref().is_some_and(|at| !at.value) => Audit::Disabled,
        Some(at) => Audit::Policy(at.value.clone()),
        None => Audit::DefaultPolicy,
    }
}

fn oidc(raw: &raw::Oidc, found: &mut Findings) -> Oidc {
    let is_token = |text: &str| !text.is_empty() && !text.contains(|c: char| c.is_whitespace() || c.is_control());
    let is_issuer = |text: &str| {
        text.strip_prefix("https://").is_some_and(is_token)
            && !text.contains(['@', '?', '#'])
            && !text.contains("/.well-known/openid-configuration")
    };
    // Older releases read `-` as "no prefix".
    let is_prefix = |text: &str| text.is_empty() || (is_token(text) && text != "-" && !text.starts_with("system:"));
    let mut read = |key: &str, at: Option<&At<String>>, default: &str, is_valid: &dyn Fn(&str) -> bool| {
        let Some(at) = at else { return default.to_owned() };
        if !is_valid(&at.value) {
            report_invalid(key, at, &redact_credentials(&at.value), found);
        }
        at.value.clone()
    };
    let oidc = Oidc {
        issuer: read("issuer", Some(&raw.issuer), "", &is_issuer),
        client_id: read("clientId", Some(&raw.client_id), "", &is_token),
        username_claim: read("usernameClaim", raw.username_claim.as_ref(), "sub", &is_token),
        username_prefix: read("usernamePrefix", raw.username_prefix.as_ref(), DEFAULT_OIDC_PREFIX, &is_prefix),
        groups_claim: read("groupsClaim", raw.groups_claim.as_ref(), "groups", &is_token),
        groups_prefix: read("groupsPrefix", raw.groups_prefix.as_ref(), DEFAULT_OIDC_PREFIX, &is_prefix),
        ca: raw.ca.as_ref().map(|at| at.value.clone()),
    };
    if let Some(at) = raw.ca.as_ref().filter(|at| backend_tls::certificates(&at.value).is_none()) {
        // The value may be a private key.
        report_invalid("ca", at, "…", found);
    }
    oidc
}
