//! The storage class over an NFS export, for the platforms that Helm installs.

use wire::Note;
use wire::nfs::Export;

use super::handover::word;

const CHART: &str = "nfs-subdir-external-provisioner";
/// The chart's own name for it, which Rainbond's guide wants too (R517-8).
pub(super) const CLASS: &str = "nfs-client";

/// As a mount command takes them.
pub(super) fn options(export: &Export) -> String {
    crate::storage::mount_options(export).join(",")
}

/// `path`: whether the export's is `known` or `guessed`.
pub(super) fn step(export: &Export, path: &str) -> Note {
    let install = format!(
        "helm install nfs {CHART}/{CHART} -n kube-system \\\n  --set-literal {} --set-literal {} --set {}",
        word(&format!("nfs.server={}", export.server)),
        word(&format!("nfs.path={}", export.path)),
        word(&format!("nfs.mountOptions={{{}}}", options(export))),
    );
    Note::new("handover-storage-class").with("chart", CHART).with("path", path).with("lines", install)
}
