//! Quorate's record of its last release. It is stored in Kubernetes, so it still matches the release after an etcd
//! restore.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use net::kubernetes::Api;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Account, Release};

use crate::kubernetes::secret_file;

const SECRETS: &str = "/api/v1/namespaces/kube-system/secrets";
const FILE: &str = "record.json";

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Record {
    /// Its values include `inherited`.
    pub release: Release,
    /// `release` without passwords and values files.
    pub public: Release,
    /// The values of a manually installed release. They stay in effect unless the cluster file overrides them.
    pub inherited: Value,
    /// The account that the login probe uses.
    pub monitor: Account,
    /// The digest of the chart's files.
    pub chart: String,
    /// Helm's revision number, once a login has confirmed the release.
    pub completed: Option<u64>,
    /// Set while Helm runs, so a pending revision is known to be Quorate's own.
    pub helm_started: bool,
    /// The kinds and names of the objects that Quorate applied without Helm.
    pub applied: Vec<Value>,
}

fn name(platform: &str) -> String {
    format!("quorate-release-{platform}")
}

impl Record {
    pub fn load(api: &Api, platform: &str) -> Result<Option<Self>, Note> {
        let Some(secret) = api.get(&format!("{SECRETS}/{}", name(platform)))? else { return Ok(None) };
        let record = secret_file(&secret, FILE).and_then(|bytes| serde_json::from_slice(&bytes).ok());
        record.map(Some).ok_or_else(|| Note::new("platform-record").with("name", name(platform)))
    }

    pub fn store(&self, api: &Api) -> Result<(), Note> {
        let (name, data) = (name(&self.release.platform), STANDARD.encode(json!(self).to_string()));
        let secret =
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name }, "data": { FILE: data } });
        api.apply(&format!("{SECRETS}/{name}"), &secret)
    }
}
