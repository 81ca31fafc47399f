//! A Kubernetes StorageClass for the shared storage, from the cluster's own NFS export or an external one (R517-8).

use model::Cluster;
use serde_json::json;
use wire::Note;

use crate::shared::nfs::{for_containers, options};

/// The manifest for Kubernetes' NFS CSI driver.
///
/// # Errors
/// If the cluster file defines no export.
pub fn storage_class(cluster: &Cluster, name: &str) -> Result<String, Note> {
    let export = for_containers(cluster).ok_or_else(|| Note::new("storage-class-no-export"))?;
    // JSON is valid YAML, and quotes every string.
    let values = minijinja::context! {
        name => json!(name).to_string(), server => json!(export.server).to_string(),
        share => json!(export.path).to_string(), options => json!(options(&export)).to_string(),
    };
    Ok(crate::shared::render(include_str!("class.yaml.j2"), values))
}
