//! The few questions that Quorate has for an API server, as JSON over HTTPS.

use std::fs;
use std::net::SocketAddr;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use components::kubernetes::BALANCER;
use serde_json::{Value, json};
use ureq::http::Request;
use wire::Note;
use wire::kubernetes::{KUBELET_IDENTITY, PKI};

use super::credentials;
use crate::command::tame;
use crate::etcd::transport;
use crate::probes::http;
use crate::web;

/// For one question of a step.
const ANSWER: Duration = Duration::from_secs(10);
const PAGE: usize = 500;
/// A page of nodes, with the images that each lists.
const LONGEST: u64 = 64 << 20;
pub(super) const MAPS: &str = "/api/v1/namespaces/kube-system/configmaps";

#[derive(Clone)]
pub struct Api {
    agent: ureq::Agent,
    /// As `HOST:PORT`.
    address: String,
}

/// A status, and the text that came with it.
pub(super) type Answer = (u16, String);

fn authority() -> Vec<u8> {
    fs::read(format!("{PKI}/ca.crt")).unwrap_or_default()
}

fn kubelet_identity() -> Vec<u8> {
    fs::read(KUBELET_IDENTITY).unwrap_or_default()
}

fn proving(authority: &[u8], identity: &[u8], limit: Duration) -> Result<ureq::config::Config, Note> {
    let read = || {
        let (roots, chain) = (transport::certificates(authority)?, transport::certificates(identity)?);
        Ok(transport::settings(&roots, &chain, transport::private_key(identity)?, limit))
    };
    read().map_err(|error: String| Note::new("kubernetes-certificate").with("error", error))
}

impl Api {
    /// `identity`: a certificate and its key, as PEM. `limit`: for each question.
    ///
    /// # Errors
    /// When they cannot be read.
    pub fn new(address: SocketAddr, authority: &[u8], identity: &[u8], limit: Duration) -> Result<Self, Note> {
        Ok(Self { agent: http::client(proving(authority, identity, limit)?), address: address.to_string() })
    }

    /// Like [`Self::new`], for a `HOST:PORT` whose host may be a name.
    pub(super) fn by_name(endpoint: &str, authority: &[u8], identity: &[u8], limit: Duration) -> Result<Self, Note> {
        Ok(Self { agent: web::by_name(proving(authority, identity, limit)?), address: endpoint.to_owned() })
    }

    /// A client without a certificate, which may only check readiness.
    pub(super) fn anonymous(address: SocketAddr, authority: &[u8], limit: Duration) -> Self {
        let agent = http::client(http::straight(limit).tls_config(web::trusting(authority)).build());
        Self { agent, address: address.to_string() }
    }

    pub(super) fn send(&self, method: &str, path: &str, body: Option<(&str, &Value)>) -> Result<Answer, ureq::Error> {
        let request = Request::builder().method(method).uri(format!("https://{}{path}", self.address));
        let mut answer = match body {
            Some((kind, value)) => {
                self.agent.run(request.header("content-type", format!("application/{kind}")).body(value.to_string())?)
            }
            None => self.agent.run(request.body(())?),
        }?;
        Ok((answer.status().as_u16(), answer.body_mut().with_config().limit(LONGEST).read_to_string()?))
    }

    pub(super) fn silent(&self, error: &ureq::Error) -> Note {
        Note::new("kubernetes-silent").with("address", &self.address).with("error", error)
    }

    pub(super) fn refused(&self, path: &str, (status, text): &Answer) -> Note {
        let value: Value = serde_json::from_str(text).unwrap_or_default();
        let failed: Vec<_> = text.lines().filter_map(|line| line.strip_prefix("[-]")?.split(' ').next()).collect();
        let said = value["message"]
            .as_str()
            .map_or_else(|| if failed.is_empty() { text.clone() } else { failed.join(", ") }, str::to_owned);
        let note = Note::new("kubernetes-refuses")
            .with("address", &self.address)
            .with("path", path.split('?').next().unwrap_or(path));
        note.with("status", status).with("said", tame(&said))
    }

    /// `None`: it has answered with one of the statuses that are `expected` beside success.
    pub(super) fn ask(
        &self,
        method: &str,
        path: &str,
        body: Option<(&str, &Value)>,
        expected: &[u16],
    ) -> Result<Option<Value>, Note> {
        match self.send(method, path, body).map_err(|error| self.silent(&error))? {
            (200..300, text) => Ok(Some(serde_json::from_str(&text).unwrap_or_default())),
            (status, _) if expected.contains(&status) => Ok(None),
            other => Err(self.refused(path, &other)),
        }
    }

    pub(super) fn get(&self, path: &str) -> Result<Option<Value>, Note> {
        self.ask("GET", path, None, &[404])
    }

    pub(super) fn list(&self, path: &str) -> Result<Vec<Value>, Note> {
        self.list_as(path, |item| item)
    }

    /// Page by page, with no more of each than `keep` leaves.
    pub(super) fn list_as(&self, path: &str, keep: fn(Value) -> Value) -> Result<Vec<Value>, Note> {
        let (mut all, mut from) = (Vec::new(), String::new());
        loop {
            let sign = if path.contains('?') { '&' } else { '?' };
            let Some(mut page) = self.get(&format!("{path}{sign}limit={PAGE}&continue={from}"))? else {
                return Ok(all);
            };
            if let Some(Value::Array(items)) = page.get_mut("items").map(Value::take) {
                all.extend(items.into_iter().map(keep));
            }
            match page["metadata"]["continue"].as_str().filter(|token| !token.is_empty()) {
                Some(token) => token.clone_into(&mut from),
                None => return Ok(all),
            }
        }
    }

    pub(super) fn ready(&self) -> Result<(), Note> {
        self.ask("GET", "/readyz", None, &[]).map(drop)
    }

    pub(super) fn merge(&self, path: &str, patch: &Value) -> Result<(), Note> {
        self.ask("PATCH", path, Some(("merge-patch+json", patch)), &[]).map(drop)
    }

    /// Makes an object, or makes it so.
    pub(super) fn apply(&self, path: &str, object: &Value) -> Result<(), Note> {
        let path = format!("{path}?fieldManager=quorate&force=true");
        self.ask("PATCH", &path, Some(("apply-patch+yaml", object)), &[]).map(drop)
    }

    /// Writes a text into a ConfigMap of Quorate's in `kube-system`.
    ///
    /// # Errors
    /// When that is not acknowledged.
    pub fn write(&self, name: &str, text: &str) -> Result<(), Note> {
        let map =
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name }, "data": { "value": text } });
        self.apply(&format!("{MAPS}/{name}"), &map)
    }

    pub(super) fn written(&self, name: &str) -> Result<Option<String>, Note> {
        Ok(self.get(&format!("{MAPS}/{name}"))?.and_then(|map| Some(map["data"]["value"].as_str()?.to_owned())))
    }
}

/// As nobody, who may ask whether it is ready.
pub(super) fn anonymous(address: SocketAddr, limit: Duration) -> Api {
    Api::anonymous(address, &authority(), limit)
}

/// With all rights, on a master.
pub(super) fn admin(address: SocketAddr, limit: Duration) -> Result<Api, Note> {
    Api::new(address, &authority(), credentials::admin().expose().as_bytes(), limit)
}

/// The same at any master that is ready.
pub(super) fn any_master() -> Result<Api, Note> {
    admin(BALANCER, ANSWER)
}

/// With the rights of this node's kubelet, which cover the node and its pods.
pub(super) fn node(limit: Option<Duration>) -> Result<Api, Note> {
    Api::new(BALANCER, &authority(), &kubelet_identity(), limit.unwrap_or(ANSWER))
}

/// The same at the endpoint, which may have a name.
pub(super) fn node_at(endpoint: &str) -> Result<Api, Note> {
    Api::by_name(endpoint, &authority(), &kubelet_identity(), ANSWER)
}

pub(super) fn node_path(name: &str) -> String {
    format!("/api/v1/nodes/{name}")
}

/// `None`: the node is registered, and its kubelet has not reported yet.
pub(super) fn kubelet_version(node: &Value) -> Option<&str> {
    node["status"]["nodeInfo"]["kubeletVersion"].as_str().filter(|version| !version.is_empty())
}

/// That condition of a node or of a pod.
pub(super) fn readiness(object: &Value) -> Option<&Value> {
    items(&object["status"]["conditions"]).find(|it| it["type"] == "Ready")
}

/// Of a list that may be missing.
pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Namespace and name.
pub(super) fn name(object: &Value) -> [&str; 2] {
    ["namespace", "name"].map(|key| object["metadata"][key].as_str().unwrap_or_default())
}

/// A file in a Secret.
pub(super) fn file(secret: &Value, name: &str) -> String {
    let bytes = STANDARD.decode(secret["data"][name].as_str().unwrap_or_default()).unwrap_or_default();
    String::from_utf8(bytes).unwrap_or_default()
}

/// A node that is ready; or why it is not.
pub(super) fn is_ready(name: &str, node: Option<&Value>) -> Result<(), Note> {
    let Some(node) = node else { return Err(Note::new("kubernetes-unregistered").with("node", name)) };
    let ready = readiness(node);
    if ready.is_some_and(|it| it["status"] == "True") {
        return Ok(());
    }
    let said = ready.and_then(|it| it["message"].as_str()).unwrap_or("-");
    Err(Note::new("kubernetes-not-ready").with("node", name).with("said", tame(said)))
}
