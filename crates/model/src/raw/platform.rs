//! The platform and availability, as they are written.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::backup::{BackupTo, Keep};
use crate::platform::PlatformKind;
use crate::yaml::At;

/// The platform that runs on the control hosts.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Platform {
    /// cloudpods, rainbond, rancher (1.6), dce or kubernetes. The first four have installers of their own: Quorate builds
    /// what they stand on, and never deploys them.
    #[schemars(with = "PlatformKind")]
    pub kind: At<String>,
    /// Its version, such as 5.17 or 3.11.9: what it asks of its database, and its installer's input, depend on it.
    pub version: Option<At<String>>,
    /// For dce: where its installer finds what it installs, on each bootstrap host.
    pub offline: Option<At<Offline>>,
    /// For rainbond 5.17, and cloudpods from 3.11 on: the version of a Kubernetes that Quorate deploys for it, such as 1.27.16;
    /// the keys for kubernetes then hold for that one. Default: its installer brings one.
    pub kubernetes: Option<At<String>>,
    /// For kubernetes: an https address, or a directory on the hosts, with VERSION/bin/linux/ARCHITECTURE/kubeadm and so on.
    /// Default: the bootstrap pair, or without one Kubernetes' own downloads.
    pub programs: Option<At<String>>,
    /// For kubernetes: where its images are, as kubeadm's key of this name. Default: Kubernetes' own registry.
    pub image_repository: Option<At<String>>,
    /// For kubernetes: bridge (default), none, or a manifest to apply, by its https address or its path on the masters.
    pub network_plugin: Option<At<String>>,
    /// For kubernetes: the addresses of pods, /8 to /22. Default: 10.244.0.0/16.
    pub pod_network: Option<At<String>>,
    /// For kubernetes: the addresses of services, /12 to /24. Default: 10.96.0.0/16.
    pub service_network: Option<At<String>>,
    /// For kubernetes: how long a drain waits for disruption budgets and for pods to end. Default: 300.
    #[schemars(range(min = 1, max = 900))]
    pub drain_seconds: Option<At<i64>>,
    /// For kubernetes: the name of a StorageClass whose volumes are directories of the shared storage.
    pub storage_class: Option<At<String>>,
    /// For rainbond on Quorate's Kubernetes: whether each worker has Kubernetes' etcd at 127.0.0.1:2379; with grpc, by etcd's
    /// grpc-proxy.
    #[schemars(with = "Option<EtcdProxy>")]
    pub etcd_proxy: Option<At<String>>,
    /// For kubernetes: the HTTP proxy through which nodes fetch programs and images, as `http://HOST:PORT`.
    pub proxy: Option<At<String>>,
    /// For kubernetes: domains, addresses and networks that nodes reach without the proxy, beside the cluster's own.
    pub no_proxy: Option<At<Vec<At<String>>>>,
    /// For kubernetes: by registry, such as docker.io, the address of a mirror that nodes ask first.
    pub registry_mirrors: Option<At<BTreeMap<String, At<String>>>>,
    /// For kubernetes: own (default), an etcd for it alone; or shared, the cluster's. It cannot change later.
    pub etcd: Option<At<String>>,
    /// For kubernetes: where snapshots of its etcd go every hour. With database.backup they go there, without this key.
    pub backup: Option<At<Snapshots>>,
}

/// Snapshots of Kubernetes' etcd, with its authorities. They are encrypted; the key is kept by the control hosts and by you.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Snapshots {
    /// Where they are kept: exactly one of directory and s3.
    pub to: At<BackupTo>,
    /// How many stay, beside all of the latest day.
    pub keep: Option<Keep>,
}

/// Where DCE's installer finds what it installs, on each bootstrap host.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Offline {
    /// The unpacked offline package, with dce5-installer in it.
    pub directory: At<String>,
    /// The ISO image of the hosts' distribution.
    pub iso: At<String>,
    /// DCE's archive of packages for that distribution (os-pkgs).
    pub packages: At<String>,
}

/// How often something fails and how long that lasts.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Availability {
    /// Mean time between failures, in hours.
    #[schemars(extend("exclusiveMinimum" = 0))]
    pub mtbf_hours: At<f64>,
    /// Mean time until repair, in hours; shorter than between failures.
    #[schemars(extend("exclusiveMinimum" = 0))]
    pub mttr_hours: At<f64>,
}

/// How often things of each kind fail and how long that lasts.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Availabilities {
    /// A host; a host may say otherwise for itself.
    pub host: Option<Availability>,
    /// A component on a host.
    pub component: Option<Availability>,
    /// A failure domain with all its hosts.
    pub domain: Option<Availability>,
    /// The way to a failure domain.
    pub cut: Option<Availability>,
    /// Something that somebody else keeps.
    pub outside: Option<Availability>,
}

/// A flag, or the word grpc.
#[derive(JsonSchema)]
#[serde(untagged)]
#[expect(dead_code, reason = "for the schema alone: the file's text is what counts")]
enum EtcdProxy {
    Flag(bool),
    Kind(#[schemars(regex(pattern = "^grpc$"))] String),
}
