//! Access to the Kubernetes API and kubectl for a release.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use helm::errors::Secrets;
use host_system::command;
use net::kubernetes::Api;
use platforms::release::Kubernetes;
use secret::Secret;
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::ADMIN_CONFIG;

const KUBECTL_TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) struct Client {
    pub api: Api,
    /// The values to redact, because errors of Helm and kubectl can quote the objects that they sent.
    pub secrets: Secrets,
}

pub(crate) fn secret_file(secret: &Value, name: &str) -> Option<Vec<u8>> {
    STANDARD.decode(secret["data"][name].as_str()?).ok()
}

impl Client {
    pub fn new() -> Result<Self, Note> {
        Ok(Self { api: host_kubernetes::admin_client()?, secrets: Secrets::default() })
    }

    fn kubectl(&self, namespace: &str, arguments: &[&str], input: &Secret) -> Result<String, Note> {
        let binary = host_kubernetes::kubectl();
        let prefix = [binary.as_str(), "--kubeconfig", ADMIN_CONFIG, "--namespace", namespace];
        let argv: Vec<_> = prefix.iter().chain(arguments).map(|argument| (*argument).to_owned()).collect();
        let output = command::run_argv(&argv, Some(input), KUBECTL_TIMEOUT).map_err(|error| error.note())?;
        let failed = || {
            Note::new("platform-kubectl")
                .with("command", arguments[0])
                .with("said", self.secrets.redacted_excerpt(&output.stderr))
        };
        if output.success() { Ok(output.stdout.clone()) } else { Err(failed()) }
    }

    /// Runs kubectl on the objects. Objects without a namespace belong to `namespace`.
    fn for_objects(&self, namespace: &str, arguments: &[&str], objects: &[Value]) -> Result<(), Note> {
        let namespace_of = |object: &Value| object["metadata"]["namespace"].as_str().unwrap_or(namespace).to_owned();
        for group in objects.chunk_by(|a, b| namespace_of(a) == namespace_of(b)) {
            let list = json!({ "apiVersion": "v1", "kind": "List", "items": group });
            let arguments = [arguments, &["--filename", "-"]].concat();
            self.kubectl(&namespace_of(&group[0]), &arguments, &Secret::new(list.to_string()))?;
        }
        Ok(())
    }

    /// Applies server-side, which keeps the fields that the platform's operator has added.
    pub fn apply(&self, namespace: &str, objects: &[Value]) -> Result<(), Note> {
        self.for_objects(
            namespace,
            &["apply", "--server-side", "--force-conflicts", "--field-manager=quorate"],
            objects,
        )
    }

    pub fn exist(&self, namespace: &str, objects: &[Value]) -> bool {
        self.for_objects(namespace, &["get", "--output=name"], objects).is_ok()
    }

    pub fn await_crds(&self, crds: &[Value]) -> Result<(), Note> {
        self.for_objects("default", &["wait", "--for=condition=Established", "--timeout=60s"], crds)
    }
}

impl Kubernetes for Client {
    fn get(&self, path: &str) -> Result<Option<Value>, Note> {
        self.api.get(path)
    }

    fn merge(&self, path: &str, patch: &Value) -> Result<(), Note> {
        self.api.merge_patch(path, patch)
    }

    fn create(&self, collection: &str, object: &Value) -> Result<(), Note> {
        self.api.request("POST", collection, Some(("json", object)), &[409]).map(drop)
    }

    fn evict(&self, pod: &Value) -> Result<bool, Note> {
        let is_evicted = host_kubernetes::evict_pod(&self.api, pod)?;
        if is_evicted {
            let [namespace, name] = ["namespace", "name"].map(|key| pod["metadata"][key].as_str().unwrap_or_default());
            tracing::warn!("evicted the pod {namespace}/{name}, so that a node without a replica receives one");
        }
        Ok(is_evicted)
    }

    fn exec(&self, namespace: &str, target: &str, command: &[&str], input: &Secret) -> Result<String, Note> {
        self.kubectl(namespace, &[&["exec", "--stdin", target, "--"], command].concat(), input)
    }

    fn generate_ca(&self, common_name: &str) -> Result<(String, Secret), Note> {
        let ca = pki::kubernetes::new_ca(common_name, OffsetDateTime::now_utc());
        ca.map(|ca| (ca.certificate, ca.key)).map_err(|error| Note::new("certificate-not-issued").with("error", error))
    }
}
