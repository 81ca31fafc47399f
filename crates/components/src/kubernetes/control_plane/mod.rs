//! The flags, volumes and files of the three control plane pods: secure defaults, then the operator's settings.

mod audit;
mod authentication;

use std::collections::BTreeMap;

use model::{ComponentSettings, Kubernetes};
use serde::Serialize;
use wire::encryption;
use wire::kubernetes::{
    CA, CLIENT_CA, CLIENT_SIGNER, ENCRYPTION_CONFIG, FailoverTiming, GENERATED_FILES, OPERATOR_FILES, PKI,
    SERVER_SIGNER,
};

use super::failover;
use super::kubelet_certificates::VERIFY_FLAG;

/// The TLS 1.2 suites with forward secrecy and authenticated encryption, by the names that every release accepts.
pub(super) const CIPHER_SUITES: [&str; 6] = [
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
];

/// An entry of kubeadm's `extraVolumes`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Volume {
    name: String,
    host_path: String,
    mount_path: String,
    read_only: bool,
}

#[derive(Default)]
pub(super) struct Pod {
    /// The component's key in kubeadm's configuration.
    pub key: &'static str,
    pub flags: BTreeMap<String, String>,
    pub volumes: Vec<Volume>,
    /// File contents by path.
    pub files: BTreeMap<String, String>,
}

impl Pod {
    fn new(key: &'static str) -> Self {
        let mut pod = Self { key, ..Self::default() };
        pod.flag("profiling", "false");
        pod.flag("tls-min-version", "VersionTLS12");
        pod.flag("tls-cipher-suites", CIPHER_SUITES.join(","));
        pod
    }

    /// Sets a flag, replacing an earlier value.
    pub fn flag(&mut self, name: &str, value: impl ToString) {
        self.flags.insert(name.to_owned(), value.to_string());
    }

    /// Generates a file for the API server, and sets a flag to its path.
    fn file_flag(&mut self, flag: &str, name: &str, content: String) {
        let path = format!("{GENERATED_FILES}/{name}");
        self.flag(flag, &path);
        self.files.insert(path, content);
    }

    fn mount(&mut self, path: &str, read_only: bool) {
        let name = format!("quorate-{}", self.volumes.len());
        self.volumes.push(Volume { name, host_path: path.to_owned(), mount_path: path.to_owned(), read_only });
    }

    fn customize(mut self, component: &str, settings: &ComponentSettings) -> Self {
        self.flags.extend(settings.args.clone());
        let directory = format!("{OPERATOR_FILES}/{component}");
        self.files.extend(settings.files.iter().map(|(name, text)| (format!("{directory}/{name}"), text.clone())));
        for path in settings.mounts.iter().chain((!settings.files.is_empty()).then_some(&directory)) {
            self.mount(path, true);
        }
        self
    }
}

pub(super) fn pods(kubernetes: &Kubernetes, verifies_kubelets: bool, timing: FailoverTiming) -> [Pod; 3] {
    let settings = &kubernetes.control_plane;
    let mut server =
        api_server(kubernetes, verifies_kubelets, timing).customize("kube-apiserver", &settings.api_server);
    // The flag would otherwise replace kubeadm's default, which confines each kubelet to its own node and pods.
    let lists = |flag: &str| server.flags.get(flag).map(|list| list.split(',').any(|it| it == "NodeRestriction"));
    if lists("enable-admission-plugins") == Some(false) && lists("disable-admission-plugins") != Some(true) {
        server.flags.entry("enable-admission-plugins".to_owned()).and_modify(|list| {
            *list = format!("NodeRestriction,{list}").trim_end_matches(',').to_owned();
        });
    }
    [
        server,
        controller_manager(timing).customize("kube-controller-manager", &settings.controller_manager),
        Pod::new("scheduler").customize("kube-scheduler", &settings.scheduler),
    ]
}

fn api_server(kubernetes: &Kubernetes, verifies_kubelets: bool, timing: FailoverTiming) -> Pod {
    let mut pod = Pod::new("apiServer");
    pod.flag("client-ca-file", format!("{PKI}/{CLIENT_CA}.crt"));
    if verifies_kubelets {
        pod.flag(VERIFY_FLAG, format!("{PKI}/{CA}.crt"));
    }
    // The API server reports not ready for this long before it exits, so that traffic moves away first.
    pod.flag("shutdown-delay-duration", "5s");
    if kubernetes.minor >= 27 {
        pod.flag("shutdown-watch-termination-grace-period", "2s");
    }
    pod.flag(encryption::API_SERVER_FLAG, ENCRYPTION_CONFIG);
    pod.mount(GENERATED_FILES, true);
    audit::configure(&mut pod, kubernetes);
    authentication::configure(&mut pod, kubernetes);
    failover::api_server_flags(timing).into_iter().for_each(|(name, value)| pod.flag(name, value));
    pod
}

fn controller_manager(timing: FailoverTiming) -> Pod {
    let mut pod = Pod::new("controllerManager");
    pod.flag("client-ca-file", format!("{PKI}/{CLIENT_CA}.crt"));
    for suffix in ["cert-file", "key-file"] {
        // Flags for individual signers are accepted only if kubeadm's flags for all signers are empty.
        pod.flag(&format!("cluster-signing-{suffix}"), "");
        pod.flag(&format!("cluster-signing-kubelet-serving-{suffix}"), format!("{PKI}/{SERVER_SIGNER}"));
        for signer in ["kubelet-client", "kube-apiserver-client", "legacy-unknown"] {
            pod.flag(&format!("cluster-signing-{signer}-{suffix}"), format!("{PKI}/{CLIENT_SIGNER}"));
        }
    }
    pod.flag("terminated-pod-gc-threshold", 1000);
    failover::controller_manager_flags(timing).into_iter().for_each(|(name, value)| pod.flag(name, value));
    pod
}
