//! Kubernetes on a host: its files, its desired configuration, the operations on it, and its observed state.

mod check;
mod facts;
mod names;
mod nodes;
mod operations;
mod pki;
mod release;
mod settings;
mod suspension;

pub use check::{
    Check, DNS_UNANSWERED, ETCD_QUOTA, ETCD_QUOTA_WARNING_PERCENT, ETCD_SIZE, EVICTION_WITHHELD, KUBELET_VERSION,
    NO_PROBE_POD, PEERS_REACHED, PEERS_UNREACHED, UNFENCED_CLAIMS,
};
pub use facts::{ApiFacts, NodeFacts};
pub use names::{
    ADMIN_CONFIG, ADMINS, AUDIT_LOGS, BRIDGE, ENCRYPTION_CONFIG, ETCD_CERTIFICATES, ETCD_SECRET, GENERATED_FILES,
    KUBELET, KUBELET_CONFIG, KUBELET_IDENTITY, NODE_DAEMON_UNIT, OPERATOR_FILES, PROVISIONER, REGISTRY_ACCOUNTS,
    SETTINGS, VOLUMES,
};
pub use nodes::{AccessGrant, AccessRequest, ManifestBatch, ManifestUpdate, NodeLabels, ObservedLabels, Taint};
pub use operations::NodeOperation;
pub use pki::{
    CA, CA_STEMS, CLIENT_CA, CLIENT_SIGNER, ETCD_CA, FORMER_CAS, FRONT_PROXY_CA, PKI, SERVER_SIGNER,
    SNAPSHOT_PKI_FILES, TOKEN_SIGNING_KEYS, pki_file, secret_name,
};
pub use release::{
    BINARIES, BUNDLE_DIR, CURRENT, PACKAGES, PAUSE_IMAGE, RELEASES, Release, binary_path, images,
    list_images_arguments, minor, nested_coredns_image,
};
pub use settings::{Addons, ControlPlaneNode, FailoverTiming, Node, Proxy, Roles};
pub use suspension::{SUSPENSION_DROP_IN, Suspension};
