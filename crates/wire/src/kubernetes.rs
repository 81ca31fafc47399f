//! Kubernetes on a host: where its things lie, what is done there, and what is seen of it.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::encryption::{EncryptionFacts, WriteKey};
pub use crate::kubernetes_nodes::{
    AccessGrant, AccessRequest, ManifestBatch, ManifestUpdate, NodeLabels, ObservedLabels, Taint,
};
use crate::resource::Issued;

/// The programs of each release, under its version.
pub const RELEASES: &str = "/usr/local/lib/quorate-kubernetes";
/// In [`RELEASES`]: a link to the one whose kubelet runs.
pub const CURRENT: &str = "current";
/// What Quorate fetches of a release.
pub const PROGRAMS: [&str; 3] = ["kubeadm", "kubelet", "kubectl"];
/// Debian's packages that a node needs.
pub const PACKAGES: [&str; 7] =
    ["ca-certificates", "containerd", "containernetworking-plugins", "conntrack", "iproute2", "iptables", "nftables"];
/// In a bundle's files: the folder with its releases.
pub const FOLDER: &str = "kubernetes";
/// The image of every pod's sandbox. One for all releases, so that no upgrade restarts containerd.
pub const PAUSE: &str = "pause:3.9";
/// The registry accounts, in Docker's format. The kubelet looks for them here.
pub const REGISTRY_ACCOUNTS: &str = "/var/lib/kubelet/config.json";

/// A [`Node`] as JSON.
pub const SETTINGS: &str = "/etc/quorate/kubernetes/node.json";
pub const PKI: &str = "/etc/kubernetes/pki";
/// The API server's generated files, and the operator's `files` with one directory per component.
pub const GENERATED_FILES: &str = "/etc/kubernetes/generated";
pub const OPERATOR_FILES: &str = "/etc/kubernetes/files";
pub const ENCRYPTION_CONFIG: &str = "/etc/kubernetes/generated/encryption.json";
pub const AUDIT_LOGS: &str = "/var/log/kubernetes/audit";
pub const KUBELET: &str = "kubelet.service";
pub const KEEPER: &str = "quorate-kube-keeper.service";
/// The kubeconfigs of a node's kubelet, and of root on a master; kubeadm has them there too.
pub const KUBELET_CONFIG: &str = "/etc/kubernetes/kubelet.conf";
pub const ADMIN_CONFIG: &str = "/etc/kubernetes/admin.conf";
/// The kubelet's certificate and key, which it renews itself.
pub const KUBELET_IDENTITY: &str = "/var/lib/kubelet/pki/kubelet-client-current.pem";
/// The reading of a node that is ready: what its kubelet has told Kubernetes.
pub const KUBELET_VERSION: &str = "kubeletVersion";
pub const BRIDGE: &str = "quorate0";
/// The certificates of Kubernetes' etcd.
pub const ETCD_CERTIFICATES: &str = "/etc/quorate/kube-etcd";

/// The readings of [`Check::Quota`], in bytes; and the share in percent from which it is told.
pub const ETCD_SIZE: &str = "etcdSize";
pub const ETCD_QUOTA: &str = "etcdQuota";
pub const ETCD_TIGHT: u64 = 80;

/// The stems of the authorities' files in [`PKI`]. Certificate and key are secrets of the cluster ([`secret`]). While one is
/// replaced, its file has two certificates; new ones come from the first.
pub const AUTHORITIES: [&str; 4] = [CA, CLIENT_CA, FRONT_PROXY_CA, ETCD_CA];
/// Of the API servers. The key for tokens is replaced with it, for pods rest on both.
pub const CA: &str = "ca";
/// In [`PKI`]: the certificates of those that it had before, and of the one that is going.
pub const FORMER: &str = "ca.former";
/// Of their clients, and of the kubelets'. Until it is first replaced it is a copy of [`CA`].
pub const CLIENT_CA: &str = "client-ca";
pub const FRONT_PROXY_CA: &str = "front-proxy-ca";
pub const ETCD_CA: &str = "etcd-ca";
/// The key that signs the tokens of service accounts, and its public half. While it is replaced, another one follows that.
pub const SIGNING: [&str; 2] = ["sa.key", "sa.pub"];
/// Those files in [`PKI`] that the contents of its etcd rest on: tokens are signed by them, and pods are told to trust them.
pub const WITH_SNAPSHOTS: [&str; 8] = [
    "ca.crt",
    "ca.key",
    "client-ca.crt",
    "client-ca.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    SIGNING[0],
    SIGNING[1],
];
/// In [`PKI`]: what signs the kubelets' requests, with its key. The controller manager takes no file with two authorities.
pub const CLIENT_SIGNER: &str = "client-signer.pem";
/// In [`PKI`]: the same for the kubelets' serving certificates, which come from [`CA`].
pub const SERVER_SIGNER: &str = "server-signer.pem";
/// Namespace and name of the Secret with which Rainbond reaches Kubernetes' etcd (R517-10).
pub const ETCD_SECRET: [&str; 2] = ["rbd-system", "rbd-etcd-secret"];
/// The group of those who got a kubeconfig from Quorate. Unlike `system:masters`, its rights can be taken away.
pub const ADMINS: &str = "quorate:admins";

/// Readings of [`Check::PodNetwork`], each a list of nodes separated by spaces: the peers that answered, those that did not,
/// and, if a DNS query failed, the nodes of the DNS servers.
pub const PEERS_REACHED: &str = "peersReached";
pub const PEERS_UNREACHED: &str = "peersUnreached";
pub const DNS_UNANSWERED: &str = "dnsUnanswered";
/// A reading of [`Check::PodNetwork`] on a node that is ready, but whose probe pod is not.
pub const NO_PROBE_POD: &str = "noProbePod";
/// A reading of [`Check::NoBlockedPods`]: some of [`ApiFacts::unfenced_claims`], if there are any.
pub const UNFENCED_CLAIMS: &str = "unfencedClaims";

/// Of the storage class; and the directory of the shared storage that has its volumes.
pub const PROVISIONER: &str = "quorate.dev/shared-storage";
pub const VOLUMES: &str = "kube-volumes";

/// The name among the cluster's secrets of a file in [`PKI`].
pub fn secret(file: &str) -> String {
    format!("kubernetes/{file}")
}

/// A file in [`PKI`], wherever `read` has it from. Earlier versions had one authority for servers and clients.
pub fn pki_file<T>(name: &str, read: impl Fn(&str) -> Option<T>) -> Option<T> {
    read(name).or_else(|| read(&format!("{CA}{}", name.strip_prefix(CLIENT_CA)?)))
}

/// Of a version such as `v1.30.3`.
pub fn minor(version: &str) -> Option<u32> {
    version.split('.').nth(1)?.parse().ok()
}

/// Where a program lies among releases, as Kubernetes publishes them.
pub fn program(version: &str, architecture: &str, name: &str) -> String {
    format!("{version}/bin/linux/{architecture}/{name}")
}

/// The arguments that make kubeadm list a release's images.
pub fn lists_images<'a>(version: &'a str, repository: &'a str) -> [&'a str; 7] {
    ["config", "images", "list", "--kubernetes-version", version, "--image-repository", repository]
}

/// Of that list, those that a master needs, or any other node.
pub fn images(listed: &str, repository: &str, master: bool) -> Vec<String> {
    let needed = |image: &&str| match image.rsplit('/').next().and_then(|last| last.split(':').next()) {
        Some("etcd" | "pause") => false,
        Some("kube-apiserver" | "kube-controller-manager" | "kube-scheduler") => master,
        _ => true,
    };
    listed.split_whitespace().filter(needed).map(str::to_owned).chain([format!("{repository}/{PAUSE}")]).collect()
}

/// The other name of CoreDNS' image. kubeadm knows it in its own default registry alone, and mirrors have it too.
pub fn nested(image: &str) -> Option<String> {
    let (repository, tag) =
        image.rsplit_once("/coredns:").filter(|(repository, _)| !repository.ends_with("/coredns"))?;
    Some(format!("{repository}/coredns/coredns:{tag}"))
}

/// What a node is told of itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Node {
    pub name: String,
    pub drain_s: u64,
    /// With the bridge: the addresses of all pods.
    pub pods: Option<String>,
    /// With the bridge: those of the other nodes' pods, each with its node.
    pub routes: BTreeMap<String, IpAddr>,
    /// On a master: the API servers of the others.
    pub other_masters: Vec<SocketAddr>,
    /// On a control plane node: the address of each node, for which its kubelet may request a serving certificate.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub kubelets: BTreeMap<String, IpAddr>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy: Option<Proxy>,
    /// With a storage class: where the shared storage is mounted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<String>,
}

/// The way to programs and images outside.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proxy {
    pub url: String,
    /// Domains with all names in them, addresses and networks that are reached without it.
    pub except: Vec<String>,
}

impl Proxy {
    /// As Go's programs are told of it.
    pub fn environment(&self) -> [String; 3] {
        let Self { url, except } = self;
        [format!("HTTP_PROXY={url}"), format!("HTTPS_PROXY={url}"), format!("NO_PROXY={}", except.join(","))]
    }
}

/// What a node is to have of a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Release {
    pub version: String,
    pub repository: String,
    pub master: bool,
}

/// All that a master's control plane is made of: where any of it changes, it restarts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Master {
    pub cluster: String,
    pub version: String,
    /// kubeadm's configuration.
    pub kubeadm: String,
    #[serde(default, skip_serializing_if = "FailoverTiming::is_default")]
    pub failover: FailoverTiming,
    /// Its own API server.
    pub address: SocketAddr,
    /// Where clients come, as `HOST:PORT`.
    pub endpoint: String,
    /// Names and addresses of the API server.
    pub subjects: Vec<String>,
    /// The same of etcd's member, whose common name is the first. None where that is of the cluster's etcd.
    pub etcd_subjects: Vec<String>,
    /// The files that flags refer to, by path. They are written and rolled back together with the manifests.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub files: BTreeMap<String, String>,
    /// The operator's host paths that the pods mount.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<String>,
}

impl Master {
    pub fn shares_etcd(&self) -> bool {
        self.etcd_subjects.is_empty()
    }
}

/// How soon the pods of a lost node are replaced. The default describes a cluster from an earlier release.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailoverTiming {
    /// `None`: Kubernetes' defaults.
    pub seconds: Option<u64>,
    /// The cluster was created with fast failover, which then applies without a key in the cluster file.
    pub fast_by_default: bool,
}

impl FailoverTiming {
    fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// What exists once in the cluster: kube-proxy, CoreDNS, the network plugin, rights.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Addons {
    /// The lines of kubeadm's configuration that they depend on.
    pub kubeadm: String,
    pub manifest: Option<String>,
}

/// What a node is to Kubernetes, by its labels and its taint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roles {
    pub master: bool,
    pub worker: bool,
}

/// Something that is done on a node. Each looks first how far an earlier attempt came.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Work {
    /// Programs and images come; nothing that runs takes them up.
    Fetch { release: Release, from: String },
    /// The kubelet gets a client certificate and a serving certificate.
    Enrol {
        node: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<IpAddr>,
        /// Nodes restart their kubelets one at a time.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        rolling: bool,
        /// Filled in like `issued`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        serving: Option<Issued>,
        /// Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issued: Option<Issued>,
    },
    /// A new node makes itself known at the endpoint, `HOST:PORT`, before its kubelet starts.
    Register {
        node: String,
        endpoint: String,
        roles: Roles,
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        taints: BTreeSet<Taint>,
    },
    /// Through a control plane node: a node gets these labels and taints instead of those that were last applied.
    Labels { node: String, wanted: NodeLabels },
    /// Through a control plane node: applies manifests, by their paths in the cluster file.
    Manifests {
        apply: Vec<String>,
        /// No longer in the cluster file. Their objects stay.
        forget: Vec<String>,
        /// A [`ManifestUpdate`] as JSON. Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        update: Option<Secret>,
    },
    /// The control plane comes to run so. `restarts`: one runs already.
    Master {
        master: Master,
        restarts: bool,
        #[serde(default)]
        write_key: WriteKey,
    },
    /// Through a control plane node: rewrites all Secrets with this key, and purges their old versions from etcd.
    EncryptSecrets { key: String },
    /// A further master of a new cluster gets its control plane, and becomes a node. Its API server is not waited for.
    Join { master: Master },
    /// That one comes to be ready.
    Joined,
    /// The kubelet changes to this version.
    Kubelet { version: String, drain: bool },
    /// Through a master. `ready`: the nodes are waited for, so that CoreDNS' pods spread over them.
    Addons { addons: Addons, nodes: BTreeMap<String, Roles>, ready: bool },
    /// Through a control plane node: every node runs an idle pod of this image, for [`Check::PodNetwork`].
    NetworkProbe { image: String },
    /// Through a master: the Secret [`ETCD_SECRET`] gets a certificate for Kubernetes' etcd.
    EtcdSecret,
    /// Through a master: there is a class of [`PROVISIONER`] with this name.
    StorageClass { name: String },
    /// Through a master: one that was made so is removed. Its volumes stay.
    NoStorageClass { name: String },
    /// Through a master: the servers in pods are told of no authority that the masters do not accept.
    ForgetAuthorities,
    /// Through a master: what pods are given to speak to the API comes to be of its present authority and key.
    TellPods,
    /// Through a master: the pods that have read something before it was replaced are recreated.
    RestartPods,
    /// The kubelet gives up its certificate, whose authority is about to be replaced.
    Unenrol { node: String },
    /// The kubelet and Kubernetes' own pods end, until the next run: what they have seen of its etcd will be untrue.
    Halt { node: String },
    /// Through a master: a node is drained and forgotten.
    Leave { node: String },
}

impl Work {
    /// As a plan shows it.
    pub fn key(&self) -> String {
        match self {
            Self::Fetch { release, .. } => format!("kubernetesRelease:{}", release.version),
            Self::Enrol { node, .. } => format!("kubeletCertificate:{node}"),
            Self::Register { node, .. } => format!("kubernetesNode:{node}"),
            Self::Labels { node, .. } => format!("kubernetesLabelsAndTaints:{node}"),
            Self::Manifests { apply, forget, .. } => {
                format!("kubernetesManifests:{}", [&apply[..], forget].concat().join(","))
            }
            Self::Master { master, .. } | Self::Join { master } => format!("controlPlane:{}", master.version),
            Self::EncryptSecrets { key } => format!("kubernetesEncryption:{key}"),
            Self::Joined => "controlPlaneReady:own".to_owned(),
            Self::Kubelet { version, .. } => format!("kubelet:{version}"),
            Self::Addons { .. } => "kubernetesAddons:kube-system".to_owned(),
            Self::NetworkProbe { .. } => "kubernetesNetworkProbe:kube-system".to_owned(),
            Self::EtcdSecret => format!("kubernetesSecret:{}", ETCD_SECRET.join("/")),
            Self::StorageClass { name } => format!("kubernetesStorageClass:{name}"),
            Self::NoStorageClass { name } => format!("kubernetesStorageClassEnd:{name}"),
            Self::ForgetAuthorities => "kubernetesFormerAuthorities:kube-system".to_owned(),
            Self::TellPods => "kubernetesTokens:all".to_owned(),
            Self::RestartPods => "kubernetesOutdatedPods:all".to_owned(),
            Self::Unenrol { node } => format!("kubeletCertificateEnd:{node}"),
            Self::Halt { node } => format!("kubernetesHalt:{node}"),
            Self::Leave { node } => format!("kubernetesLeave:{node}"),
        }
    }
}

/// What a host has of Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeFacts {
    /// A file of a Kubernetes that somebody else has set up.
    pub foreign: Option<String>,
    /// The name that it has as a node.
    pub name: Option<String>,
    pub releases: Vec<Release>,
    /// The versions of etcd and containerd, if they run from upstream releases.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub upstream: BTreeMap<crate::upstream::Project, String>,
    /// The version that the kubelet's unit runs.
    pub kubelet: Option<String>,
    pub kubelet_runs: bool,
    /// A change of that version was begun and not ended.
    pub switching: bool,
    /// The kubelet's certificates are good for a while.
    pub enrolled: bool,
    /// The kubelet was set up by an earlier release, and serves a certificate that cannot be verified.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub self_signed: bool,
    /// What the control plane was last written as.
    pub master: Option<Master>,
    /// It was seen to run so, its manifests are unchanged and no certificate is due.
    pub whole: bool,
    #[serde(default, skip_serializing_if = "EncryptionFacts::is_empty")]
    pub encryption: EncryptionFacts,
    /// Equal on masters that have the same authorities.
    #[serde(default)]
    pub authorities: String,
    /// Its API servers have had another authority, or are getting one.
    #[serde(default)]
    pub replaced: bool,
    /// On a master whose API server answers.
    pub cluster: Option<ApiFacts>,
}

/// What Kubernetes says of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ApiFacts {
    pub addons: Option<Addons>,
    pub roles: BTreeMap<String, Roles>,
    /// By node, for all registered nodes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, ObservedLabels>,
    /// The digests of the applied manifests, by their paths in the cluster file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub manifests: BTreeMap<String, String>,
    /// [`ETCD_SECRET`] is good, or the operator's own.
    #[serde(default)]
    pub etcd_secret: bool,
    /// The DaemonSet of [`Work::NetworkProbe`] does not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_network_probe: bool,
    /// By name, each with its provisioner.
    #[serde(default)]
    pub storage_classes: BTreeMap<String, String>,
    /// Those of them that Quorate has made.
    #[serde(default)]
    pub own_classes: BTreeSet<String>,
    /// The volumes of [`PROVISIONER`], by the path at which they expect the shared storage.
    #[serde(default)]
    pub volumes: BTreeMap<String, Vec<String>>,
    /// The claims, as `NAMESPACE/NAME`, of `ReadWriteOnce` volumes that an earlier release created without fencing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unfenced_claims: Vec<String>,
    /// Servers in pods are still told to accept an authority that has gone.
    #[serde(default)]
    pub former_authorities: bool,
    /// The key with which all Secrets were last rewritten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encrypted_with: Option<String>,
    /// [`Work::TellPods`] is due.
    #[serde(default)]
    pub untold_pods: bool,
    /// [`Work::RestartPods`] is due.
    #[serde(default)]
    pub outdated_pods: bool,
    /// By version, the nodes whose kubelet has it.
    pub kubelets: BTreeMap<String, BTreeSet<String>>,
}

/// How one sees that a part of it works.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Check {
    /// The API server is ready, or has waited for etcd no longer than an election takes. For any account.
    Serves { address: SocketAddr },
    /// It is ready, and takes a write.
    Writes { address: SocketAddr },
    /// The scheduler or the controller manager calls itself healthy.
    Healthy { program: String, port: u16 },
    /// The kubelet does.
    Kubelet { address: SocketAddr },
    /// The kubelet has been healthy for some seconds without a restart.
    KubeletStable { address: SocketAddr },
    /// How much of its quota etcd has used, by its metrics at this address. Never a failure.
    Quota { address: SocketAddr },
    /// A pod with this image is given a node. It is deleted at once.
    Schedules { image: String },
    /// A pod of CoreDNS is ready.
    Resolves,
    /// This node's probe pod reaches those of other nodes, and resolves a name. The addresses are those of the DNS and API
    /// Services. Not ok if the pods cannot be listed; without readings if this node has no probe pod.
    PodNetwork { dns: SocketAddr, api: SocketAddr },
    /// This storage class is there, and no claim waits long for a volume.
    Binds { class: String },
    /// No pod waits for a lost node to be fenced, or for a volume that another node holds.
    NoBlockedPods,
    /// Kubernetes calls this node ready, as far as it can be asked.
    Ready,
    /// The API answers at the address of its service, so kube-proxy has done its work on this node.
    Service { address: SocketAddr },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_gets_the_images_that_it_runs() {
        let listed =
            "m:5000/kube-apiserver:v1\nm:5000/kube-proxy:v1\nm:5000/coredns:v2\nm:5000/pause:3.2\nm:5000/etcd:3\n";
        let of_worker = images(listed, "m:5000", false);
        assert_eq!(of_worker, ["m:5000/kube-proxy:v1", "m:5000/coredns:v2", "m:5000/pause:3.9"]);
        assert_eq!(images(listed, "m:5000", true).len(), 4);
        let others: Vec<_> = of_worker.iter().filter_map(|image| nested(image)).collect();
        assert_eq!((others.as_slice(), nested(&others[0])), (&["m:5000/coredns/coredns:v2".to_owned()][..], None));
    }
}
