//! The Secrets in which Helm stores the revisions of a release.

use std::io::Write;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use net::kubernetes::Api;
use platforms::release::Profile;
use serde_json::{Value, json};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use wire::Note;

use crate::kubernetes::secret_file;

pub(crate) struct Revision {
    pub number: u64,
    /// Helm's release object: `info`, `chart`, and the user's values in `config`.
    pub release: Value,
    secret: Value,
}

fn secrets_path(profile: &Profile) -> String {
    format!("/api/v1/namespaces/{}/secrets", profile.namespace)
}

/// Helm encodes the compressed JSON in Base64 itself, and Kubernetes does so again.
fn decode(secret: &Value) -> Option<Value> {
    let compressed = STANDARD.decode(secret_file(secret, "release")?).ok()?;
    serde_json::from_reader(std::io::BufReader::new(GzDecoder::new(compressed.as_slice()))).ok()
}

fn encode(release: &Value) -> std::io::Result<String> {
    let mut compressed = GzEncoder::new(Vec::new(), Compression::default());
    compressed.write_all(release.to_string().as_bytes())?;
    Ok(STANDARD.encode(STANDARD.encode(compressed.finish()?)))
}

impl Revision {
    /// `None` if the release does not exist, or was uninstalled.
    pub fn latest(api: &Api, profile: &Profile) -> Result<Option<Self>, Note> {
        let secrets =
            api.list(&format!("{}?labelSelector=owner%3Dhelm,name%3D{}", secrets_path(profile), profile.release))?;
        let numbered = |secret: Value| Some((secret["metadata"]["labels"]["version"].as_str()?.parse().ok()?, secret));
        let Some((number, secret)) = secrets.into_iter().filter_map(numbered).max_by_key(|(number, _)| *number) else {
            return Ok(None);
        };
        let release = decode(&secret).ok_or_else(|| unreadable(&secret))?;
        Ok(Some(Self { number, release, secret }).filter(|revision| revision.status() != "uninstalled"))
    }

    pub fn status(&self) -> &str {
        self.release["info"]["status"].as_str().unwrap_or_default()
    }

    /// Helm refuses to change a release in this state.
    pub fn is_pending(&self) -> bool {
        self.status().starts_with("pending")
    }

    pub fn age(&self) -> time::Duration {
        let created = self.secret["metadata"]["creationTimestamp"].as_str().unwrap_or_default();
        OffsetDateTime::parse(created, &Rfc3339).map_or(time::Duration::MAX, |at| OffsetDateTime::now_utc() - at)
    }

    /// Marks an interrupted revision as failed, as Helm would have. Fails if the revision has changed since it was
    /// read.
    pub fn mark_failed(&self, api: &Api, profile: &Profile) -> Result<(), Note> {
        let (mut release, mut secret) = (self.release.clone(), self.secret.clone());
        helm::values::overlay(&mut release, &json!({ "info": { "status": "failed", "description": "Interrupted" } }));
        let data = encode(&release).map_err(|_| unreadable(&secret))?;
        let change = json!({ "metadata": { "labels": { "status": "failed" } }, "data": { "release": data } });
        helm::values::overlay(&mut secret, &change);
        let path = format!("{}/{}", secrets_path(profile), name(&secret));
        api.request("PUT", &path, Some(("json", &secret)), &[]).map(drop)
    }
}

fn name(secret: &Value) -> &str {
    secret["metadata"]["name"].as_str().unwrap_or_default()
}

fn unreadable(secret: &Value) -> Note {
    Note::new("platform-helm-record").with("name", name(secret))
}
