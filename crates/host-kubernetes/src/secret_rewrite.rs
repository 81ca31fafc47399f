//! Rewrites all Secrets, so that they are encrypted with the current key.

use host_system::Error;
use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;

use super::control_plane::ControlPlaneRecord;
use super::encryption::{API_TIMEOUT, KEY_CONFIG_MAP};
use super::{api, retry_until};

/// Secrets can have 1 MiB each, and a page must fit the client's response limit.
const PAGE_SIZE: usize = 40;
const WRITER_THREADS: usize = 4;

/// Removes old revisions from etcd's database files. The argument is true if Kubernetes uses the cluster's etcd instead
/// of its own.
pub type PurgeHistory = fn(bool) -> Result<(), Error>;

fn secret_paths(api: &Api) -> Result<Vec<Value>, Note> {
    api.list_in_pages("/api/v1/secrets", PAGE_SIZE, |secret| {
        let [namespace, name] = api::namespaced_name(&secret);
        json!(format!("/api/v1/namespaces/{namespace}/secrets/{name}"))
    })
}

/// Sends an empty patch. The API server then rewrites the Secret only if it is not encrypted with the current key.
fn rewrite(api: &Api, path: &str) -> Result<(), Error> {
    let patch = || api.request("PATCH", path, Some(("merge-patch+json", &json!({}))), &[404]).map(drop);
    retry_until(API_TIMEOUT, patch)
        .map_err(|why| Error::Noted(Note::new("kubernetes-secret-not-rewritten").with_note("why", &why.note())))
}

/// Every API server must already write with `key`.
pub(super) fn encrypt_secrets(key: &str, purge_history: PurgeHistory) -> Result<(), Error> {
    let record = ControlPlaneRecord::load().ok_or_else(|| Error::Noted(Note::new("kubernetes-master-missing")))?;
    let api = &api::admin_client().map_err(Error::Noted)?;
    let paths = retry_until(API_TIMEOUT, || secret_paths(api))?;
    std::thread::scope(|scope| {
        let rewrite_all = |part: &[Value]| part.iter().filter_map(Value::as_str).try_for_each(|it| rewrite(api, it));
        let parts = paths.chunks(paths.len().div_ceil(WRITER_THREADS).max(1));
        let writers: Vec<_> = parts.map(|part| scope.spawn(move || rewrite_all(part))).collect();
        writers.into_iter().try_for_each(|it| it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })?;
    purge_history(record.master.shares_etcd())?;
    retry_until(API_TIMEOUT, || api.write_config_map(KEY_CONFIG_MAP, key))
}
