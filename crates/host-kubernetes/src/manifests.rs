//! Applies the operator's manifests with kubectl, server-side. Their text is never written to this host's disk.

use std::collections::BTreeMap;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use host_system::{Error, command};
use net::kubernetes::Api;
use retry::Retry;
use secret::Secret;
use serde_json::json;
use wire::Note;
use wire::kubernetes::{ManifestBatch, ManifestUpdate};

use super::{api, credentials, release, retry_until};

/// Stores the applied digests. It is a Secret, because a digest allows guessing a password in a manifest offline.
const DIGESTS_SECRET_PATH: &str = "/api/v1/namespaces/kube-system/secrets/quorate-manifests";
/// Allows CRDs to be established, and a manifest's webhooks to start.
const APPLY_TIMEOUT: Duration = Duration::from_secs(120);
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// Errors that do not depend on other objects, so that waiting cannot help.
const PERMANENT_ERRORS: [&str; 7] = [
    "is invalid",
    "failed to create typed patch",
    "(BadRequest)",
    "error parsing",
    "error decoding",
    "resource name may not be empty",
    "denied the request",
];

pub(super) fn applied(api: &Api) -> Result<BTreeMap<String, String>, Note> {
    let record = api.get(DIGESTS_SECRET_PATH)?.unwrap_or_default();
    Ok(serde_json::from_str(&api::secret_value(&record, "digests")).unwrap_or_default())
}

fn record(api: &Api, digests: &BTreeMap<String, String>) -> Result<(), Error> {
    let data = json!({ "digests": STANDARD.encode(json!(digests).to_string()) });
    let secret =
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "quorate-manifests" }, "data": data });
    retry_until(APPLY_TIMEOUT, || api.apply(DIGESTS_SECRET_PATH, &secret))
}

/// The error for a failed batch, and whether it is permanent.
fn rejection(batch: &ManifestBatch, stderr: &str) -> (Note, bool) {
    let permanent = PERMANENT_ERRORS.iter().find_map(|text| stderr.find(text));
    let note = if batch.confidential {
        Note::new("kubernetes-secret-rejected")
    } else {
        // Messages are truncated, so start at the line with the permanent error.
        let start = permanent.and_then(|at| stderr[..at].rfind('\n')).unwrap_or(0);
        Note::new("kubernetes-manifest-rejected").with("said", net::sanitize_line(&stderr[start..]))
    };
    (note.with("source", &batch.source), permanent.is_some())
}

/// Applies a batch once. Returns a transient error as `Ok(Some(_))`, and a permanent one as `Err`.
fn attempt(batch: &ManifestBatch, dry_run: bool) -> Result<Option<Note>, Error> {
    let kubectl = release::kubectl();
    let dry_run = if dry_run { "--dry-run=server" } else { "--dry-run=none" };
    let argv = [&kubectl, "apply", "--server-side", "--force-conflicts", "--field-manager=quorate", dry_run];
    let argv =
        argv.into_iter().chain(["--kubeconfig", credentials::ADMIN_KUBECONFIG, "--filename", "-"]).map(str::to_owned);
    let output = command::run_argv(&argv.collect::<Vec<_>>(), Some(&Secret::new(batch.text.clone())), APPLY_TIMEOUT)?;
    match (!output.success()).then(|| rejection(batch, &output.stderr)) {
        Some((note, true)) => Err(Error::Noted(note)),
        other => Ok(other.map(|(note, _)| note)),
    }
}

/// Applies the batches with retries. A failed batch does not block later ones, on which it may depend.
fn apply_all(batches: &[ManifestBatch]) -> Result<(), Error> {
    let (mut pending, mut retry) = (Vec::from_iter(batches), None);
    loop {
        let mut failed = Vec::new();
        for batch in pending {
            failed.extend(attempt(batch, false)?.map(|note| (batch, note)));
        }
        let Some((_, note)) = failed.first() else { return Ok(()) };
        if !retry.get_or_insert_with(|| Retry::new(APPLY_TIMEOUT, RETRY_INTERVAL)).pause() {
            return Err(Error::Noted(note.clone()));
        }
        pending = failed.into_iter().map(|(batch, _)| batch).collect();
    }
}

pub(super) fn apply(update: Option<&Secret>, forget: &[String]) -> Result<(), Error> {
    let update: Option<ManifestUpdate> = update.and_then(|text| serde_json::from_str(text.expose()).ok());
    let update = update.ok_or_else(|| Error::Other("the step is missing the manifests to apply".to_owned()))?;
    let api = api::admin_client().map_err(Error::Noted)?;
    let mut digests = retry_until(APPLY_TIMEOUT, || applied(&api))?;
    // The dry run ignores transient errors: objects in a new namespace or of a new CRD cannot be checked yet.
    update.batches.iter().try_for_each(|batch| attempt(batch, true).map(drop))?;
    // Forget the old digests first, so that reverting the manifests after a partial failure applies them again.
    digests.retain(|path, _| !forget.contains(path) && !update.digests.contains_key(path));
    record(&api, &digests)?;
    apply_all(&update.batches)?;
    digests.extend(update.digests);
    record(&api, &digests)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubectl_errors_are_permanent_or_transient_and_never_quote_a_secret() {
        let batch = |confidential| ManifestBatch { source: "a.yaml".to_owned(), confidential, text: String::new() };
        let missing = "Error from server (NotFound): namespaces \"a\" not found";
        let invalid =
            "Error from server: failed to create typed patch object: .stringData.pin: expected string, got 4711";
        assert!(!rejection(&batch(false), missing).1);
        let (note, permanent) = rejection(&batch(false), &format!("{missing}\n{invalid}"));
        assert_eq!((note.args["said"].as_str(), permanent), (invalid, true));
        assert!(!rejection(&batch(true), invalid).0.to_string().contains("4711"));
    }
}
