//! The shared storage as Kubernetes mounts it: by NFS, from the cluster's own export or somebody else's (R517-8).

use model::Cluster;
use serde_json::json;
use wire::Note;
use wire::storage::nfs::Export;

pub(crate) fn for_containers(cluster: &Cluster) -> Option<Export> {
    let own = cluster.service_vips().find(|(service, _)| service.is_export());
    let own = own.map(|(_, vip)| super::export::of_ganesha(vip.to_string()));
    own.or_else(|| super::export::of(cluster))
}

/// What a platform mounts it with.
pub(crate) fn options(export: &Export) -> Vec<String> {
    [format!("vers={}", export.version), "noatime".to_owned()].iter().chain(&export.options).cloned().collect()
}

/// A manifest for Kubernetes' own driver for NFS.
///
/// # Errors
/// When the file has no export.
pub fn storage_class(cluster: &Cluster, name: &str) -> Result<String, Note> {
    let export = for_containers(cluster).ok_or_else(|| Note::new("storage-class-no-export"))?;
    // JSON is YAML, and keeps text text.
    let values = minijinja::context! {
        name => json!(name).to_string(), server => json!(export.server).to_string(),
        share => json!(export.path).to_string(), options => json!(options(&export)).to_string(),
    };
    Ok(crate::shared::render(include_str!("class.yaml.j2"), values))
}
