//! The `platform` and `availability` sections of the cluster file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

use super::backup::{BackupTo, Keep};
use super::{Audit, KubeComponent, Oidc};
use crate::platform::PlatformKind;
use crate::yaml::At;

/// The platform that runs on the control hosts.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Platform {
    /// `cloudpods`, `rainbond`, `rancher` (1.6 unless `version` is set), `dce` (5) or `kubernetes`. Cloudpods, Rainbond
    /// and Rancher 1.6 need a database: `spec.database`, or a service with the capability `database`.
    ///
    /// Example: `rainbond`
    #[schemars(with = "PlatformKind")]
    pub kind: At<String>,
    /// Platform version, which determines the database requirements and the installer configuration. Rainbond 5.1 on
    /// several hosts needs an external or a highly available database.
    ///
    /// Example: `5.17`
    pub version: Option<At<String>>,
    /// For `dce`: paths of the installation media on each bootstrap host.
    pub offline: Option<At<Offline>>,
    /// For `rainbond` 5.17 and 6, `cloudpods` 3.11 or later, and `rancher` 2: the Kubernetes version that Quorate
    /// deploys. The Kubernetes keys then apply to it.
    ///
    /// Default: installed by the platform
    /// Example: `1.27.16`
    /// See: docs/deploy/kubernetes.md#install-rainbond docs/deploy/kubernetes.md#install-cloudpods
    pub kubernetes: Option<At<String>>,
    /// With the `kubernetes` key and a full `version`: `apply` installs and upgrades the platform with Helm.
    ///
    /// Default: `handover` prepares a manual installation
    /// Example: `{}`
    /// See: docs/platforms/platform-install.md
    pub install: Option<At<super::Install>>,
    /// For `kubernetes`: HTTPS URL or host directory with the binaries, such as `v1.34.3/bin/linux/amd64/kubeadm`, each
    /// with a `.sha256` file.
    ///
    /// Default: the bootstrap pair, otherwise the official downloads
    /// Example: `https://mirror.example.com/release`
    pub programs: Option<At<String>>,
    /// For `kubernetes`: versions of etcd, containerd, runc and the CNI plugins to install from their upstream releases.
    ///
    /// Default: the distribution's packages or the engine image
    /// See: docs/deploy/kubernetes.md#choose-a-version
    pub upstream: Option<At<super::Upstream>>,
    /// For `kubernetes`: repository of the Kubernetes images.
    ///
    /// Default: the official registry
    /// Example: `registry.example.com/kubernetes`
    pub image_repository: Option<At<String>>,
    /// For `kubernetes`: `bridge`, `none`, or a manifest.
    ///
    /// Default: `bridge`
    /// Example: `/root/calico.yaml`
    /// See: docs/deploy/kubernetes.md#choose-a-network-plugin-cni
    pub network_plugin: Option<At<String>>,
    /// For `kubernetes`: pod CIDR, /8 to /22.
    ///
    /// Default: `10.244.0.0/16`
    /// Example: `172.20.0.0/16`
    pub pod_network: Option<At<String>>,
    /// For `kubernetes`: service CIDR, /12 to /24.
    ///
    /// Default: `10.96.0.0/16`
    /// Example: `172.21.0.0/16`
    pub service_network: Option<At<String>>,
    /// For `kubernetes`: drain timeout, 1 to 900.
    ///
    /// Default: `300`
    /// Example: `600`
    /// See: docs/deploy/kubernetes.md#add-drain-or-remove-a-node
    #[schemars(range(min = 1, max = 900))]
    pub drain_seconds: Option<At<i64>>,
    /// For `kubernetes`: time within which the pods of a lost node are replaced, 60 to 900. Without this key, clusters from
    /// earlier releases keep about six minutes.
    ///
    /// Default: `60`
    /// Example: `120`
    /// See: docs/deploy/kubernetes.md#handle-a-node-failure
    #[schemars(range(min = 60, max = 900))]
    pub failover_seconds: Option<At<i64>>,
    /// For `kubernetes`: name of a StorageClass with volumes on the shared storage. Unless `storage.mounts` is set, all
    /// nodes mount the storage.
    ///
    /// Default: none
    /// Example: `shared`
    /// See: docs/deploy/kubernetes.md#provision-persistent-volumes
    pub storage_class: Option<At<String>>,
    /// For `kubernetes`: fields of the KubeletConfiguration, for all nodes.
    ///
    /// Default: none
    /// Example: `{ maxPods: 200 }`
    /// See: docs/deploy/kubernetes-configuration.md#configure-the-kubelets
    pub kubelet: Option<At<BTreeMap<String, At<serde_json::Value>>>>,
    /// For `kubernetes`: manifest files or directories that `apply` installs, relative to the cluster file.
    ///
    /// Default: none
    /// Example: `[manifests]`
    /// See: docs/deploy/kubernetes-configuration.md#apply-manifests-with-the-cluster
    pub manifests: Option<At<Vec<At<String>>>>,
    /// For `rainbond` 5.17 with `kubernetes`: exposes the Kubernetes etcd at 127.0.0.1:2379 on workers. The value `grpc`
    /// uses etcd's grpc-proxy.
    ///
    /// Default: `false`
    /// Example: `true`
    /// See: docs/deploy/kubernetes.md#enable-the-etcd-proxy-on-workers
    #[schemars(with = "Option<EtcdProxy>")]
    pub etcd_proxy: Option<At<String>>,
    /// For `kubernetes`: HTTP proxy for binaries and images, without credentials.
    ///
    /// Default: none
    /// Example: `http://proxy.example.com:3128`
    pub proxy: Option<At<String>>,
    /// For `kubernetes`: domains, addresses and networks that bypass the proxy, in addition to those of the cluster.
    ///
    /// Default: none
    /// Example: `[example.com]`
    pub no_proxy: Option<At<Vec<At<String>>>>,
    /// For `kubernetes`: map from a registry to the mirror that nodes try first.
    ///
    /// Default: none
    /// Example: `{ docker.io: 'https://mirror.example.com' }`
    pub registry_mirrors: Option<At<BTreeMap<String, At<String>>>>,
    /// For `kubernetes`: registries that need an account, a private CA or plain HTTP.
    ///
    /// Default: none
    /// See: docs/deploy/kubernetes.md#use-a-private-registry
    pub registries: Option<At<Vec<super::ImageRegistry>>>,
    /// For `kubernetes`: `own` for a dedicated etcd, or `shared` for the cluster's etcd. Cannot be changed later.
    ///
    /// Default: `own`
    /// Example: `shared`
    /// See: docs/deploy/kubernetes.md#choose-a-dedicated-or-shared-etcd
    pub etcd: Option<At<String>>,
    /// For `kubernetes`: flags and files of kube-apiserver.
    ///
    /// Default: none
    /// See: docs/deploy/kubernetes-security.md#set-control-plane-flags
    pub api_server: Option<At<KubeComponent>>,
    /// For `kubernetes`: flags and files of kube-controller-manager.
    ///
    /// Default: none
    pub controller_manager: Option<At<KubeComponent>>,
    /// For `kubernetes`: flags and files of kube-scheduler.
    ///
    /// Default: none
    pub scheduler: Option<At<KubeComponent>>,
    /// For `kubernetes`: the audit log.
    ///
    /// Default: enabled
    /// See: docs/deploy/kubernetes-security.md#read-and-configure-the-audit-log
    pub audit: Option<At<Audit>>,
    /// For `kubernetes`: authentication with OpenID Connect (OIDC).
    ///
    /// Default: none
    /// See: docs/deploy/kubernetes-security.md#authenticate-users-with-oidc
    pub oidc: Option<At<Oidc>>,
    /// For `kubernetes` without `database.backup`: destination of snapshots. Takes `to` and `keep` as in
    /// `database.backup`. A directory's `host` must be a control plane node.
    ///
    /// Default: none
    /// See: docs/deploy/kubernetes.md#back-up-and-restore-kubernetes
    pub backup: Option<At<Snapshots>>,
}

/// Hourly encrypted snapshots of the Kubernetes etcd and CAs. The key is stored on the control hosts and on your
/// machine.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Snapshots {
    /// Backup destination. Set exactly one of `directory` and `s3`.
    pub to: At<BackupTo>,
    /// Retention policy. All snapshots of the latest day are also kept.
    pub keep: Option<Keep>,
}

/// Paths of the DCE installation media on each bootstrap host.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Offline {
    /// The unpacked offline package.
    ///
    /// Example: `/home/offline`
    pub directory: At<String>,
    /// The ISO image of the hosts' distribution.
    ///
    /// Example: `/home/system.iso`
    pub iso: At<String>,
    /// DCE's archive of packages for that distribution.
    ///
    /// Example: `/home/os-pkgs.tar.gz`
    pub packages: At<String>,
}

/// A failure rate and a repair time.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Availability {
    /// Mean time between failures (MTBF), in hours.
    #[schemars(extend("exclusiveMinimum" = 0))]
    pub mtbf_hours: At<f64>,
    /// Mean time to repair (MTTR), in hours; must be less than `mtbfHours`.
    #[schemars(extend("exclusiveMinimum" = 0))]
    pub mttr_hours: At<f64>,
}

/// Failure rates and repair times for each kind of failure.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Availabilities {
    /// Failure rate and repair time of a host.
    ///
    /// Default: `{ mtbfHours: 3139, mttrHours: 4 }`
    pub host: Option<Availability>,
    /// Failure rate and repair time of a component on a host.
    ///
    /// Default: `{ mtbfHours: 4380, mttrHours: 0.5 }`
    pub component: Option<Availability>,
    /// Failure rate and repair time of a failure domain with all its hosts.
    ///
    /// Default: `{ mtbfHours: 89352, mttrHours: 4 }`
    pub domain: Option<Availability>,
    /// Failure rate and repair time of the network to a failure domain.
    ///
    /// Default: `{ mtbfHours: 43800, mttrHours: 1 }`
    pub cut: Option<Availability>,
    /// Failure rate and repair time of an external service.
    ///
    /// Default: `{ mtbfHours: 999, mttrHours: 1 }`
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
