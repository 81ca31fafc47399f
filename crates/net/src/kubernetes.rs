//! A minimal client of the Kubernetes API: JSON over HTTPS.

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use ureq::http::Request;
use wire::Note;

use crate::{http, mtls, sanitize_line, web};

const PAGE_ITEMS: usize = 500;
/// The maximum response size. It must fit a page of nodes, including their image lists.
const MAX_BODY: u64 = 64 << 20;
pub const SYSTEM_CONFIG_MAPS_PATH: &str = "/api/v1/namespaces/kube-system/configmaps";

#[derive(Clone)]
pub struct Api {
    agent: ureq::Agent,
    /// As `HOST:PORT`.
    address: String,
}

/// A response's status and body.
pub type RawResponse = (u16, String);

fn mtls_config(ca_pem: &[u8], identity: &[u8], timeout: Duration) -> Result<ureq::config::Config, Note> {
    let read = || {
        let (roots, chain) = (mtls::certificates(ca_pem)?, mtls::certificates(identity)?);
        Ok(mtls::client_config(&roots, &chain, mtls::private_key(identity, &chain)?, timeout))
    };
    read().map_err(|error: String| Note::new("kubernetes-certificate").with("error", error))
}

impl Api {
    /// Creates an mTLS client. `identity` is a PEM certificate with its key. `timeout` applies to each request.
    ///
    /// # Errors
    /// If a certificate or the key cannot be parsed.
    pub fn new(address: SocketAddr, ca_pem: &[u8], identity: &[u8], timeout: Duration) -> Result<Self, Note> {
        Ok(Self { agent: http::client(mtls_config(ca_pem, identity, timeout)?), address: address.to_string() })
    }

    /// Like [`Self::new`], for a `HOST:PORT` whose host may be a name.
    pub fn by_name(endpoint: &str, ca_pem: &[u8], identity: &[u8], timeout: Duration) -> Result<Self, Note> {
        Ok(Self { agent: web::resolving_client(mtls_config(ca_pem, identity, timeout)?), address: endpoint.to_owned() })
    }

    /// A client without a certificate, which may only check readiness.
    pub fn anonymous(address: SocketAddr, ca_pem: &[u8], timeout: Duration) -> Self {
        let agent = http::client(http::direct_config(timeout).tls_config(web::tls_config_with_roots(ca_pem)).build());
        Self { agent, address: address.to_string() }
    }

    pub fn send(&self, method: &str, path: &str, body: Option<(&str, &Value)>) -> Result<RawResponse, ureq::Error> {
        let request = Request::builder().method(method).uri(format!("https://{}{path}", self.address));
        let mut response = match body {
            Some((kind, value)) => {
                self.agent.run(request.header("content-type", format!("application/{kind}")).body(value.to_string())?)
            }
            None => self.agent.run(request.body(())?),
        }?;
        Ok((response.status().as_u16(), response.body_mut().with_config().limit(MAX_BODY).read_to_string()?))
    }

    pub fn unreachable_error(&self, error: &ureq::Error) -> Note {
        Note::new("kubernetes-silent").with("address", &self.address).with("error", error)
    }

    pub fn status_error(&self, path: &str, (status, text): &RawResponse) -> Note {
        let value: Value = serde_json::from_str(text).unwrap_or_default();
        let failed: Vec<_> = text.lines().filter_map(|line| line.strip_prefix("[-]")?.split(' ').next()).collect();
        let message = value["message"]
            .as_str()
            .map_or_else(|| if failed.is_empty() { text.clone() } else { failed.join(", ") }, str::to_owned);
        let note = Note::new("kubernetes-refuses")
            .with("address", &self.address)
            .with("path", path.split('?').next().unwrap_or(path));
        note.with("status", status).with("said", sanitize_line(&message))
    }

    /// Sends a request and parses the response. `None` if the status is one of the `expected` errors.
    pub fn request(
        &self,
        method: &str,
        path: &str,
        body: Option<(&str, &Value)>,
        expected: &[u16],
    ) -> Result<Option<Value>, Note> {
        match self.send(method, path, body).map_err(|error| self.unreachable_error(&error))? {
            (200..300, text) => Ok(Some(serde_json::from_str(&text).unwrap_or_default())),
            (status, _) if expected.contains(&status) => Ok(None),
            other => Err(self.status_error(path, &other)),
        }
    }

    pub fn get(&self, path: &str) -> Result<Option<Value>, Note> {
        self.request("GET", path, None, &[404])
    }

    pub fn list(&self, path: &str) -> Result<Vec<Value>, Note> {
        self.list_reduced(path, |item| item)
    }

    /// Lists objects page by page, and passes each one through `reduce`.
    pub fn list_reduced(&self, path: &str, reduce: fn(Value) -> Value) -> Result<Vec<Value>, Note> {
        self.list_in_pages(path, PAGE_ITEMS, reduce)
    }

    /// Like [`Self::list_reduced`], with `size` objects per page.
    pub fn list_in_pages(&self, path: &str, size: usize, reduce: fn(Value) -> Value) -> Result<Vec<Value>, Note> {
        let (mut all, mut continue_token) = (Vec::new(), String::new());
        loop {
            let separator = if path.contains('?') { '&' } else { '?' };
            let Some(mut page) = self.get(&format!("{path}{separator}limit={size}&continue={continue_token}"))? else {
                return Ok(all);
            };
            if let Some(Value::Array(items)) = page.get_mut("items").map(Value::take) {
                all.extend(items.into_iter().map(reduce));
            }
            match page["metadata"]["continue"].as_str().filter(|token| !token.is_empty()) {
                Some(token) => token.clone_into(&mut continue_token),
                None => return Ok(all),
            }
        }
    }

    pub fn check_ready(&self) -> Result<(), Note> {
        self.request("GET", "/readyz", None, &[]).map(drop)
    }

    pub fn merge_patch(&self, path: &str, patch: &Value) -> Result<(), Note> {
        self.request("PATCH", path, Some(("merge-patch+json", patch)), &[]).map(drop)
    }

    /// Creates or updates an object with server-side apply.
    pub fn apply(&self, path: &str, object: &Value) -> Result<(), Note> {
        let path = format!("{path}?fieldManager=quorate&force=true");
        self.request("PATCH", &path, Some(("apply-patch+yaml", object)), &[]).map(drop)
    }

    /// Writes a text into one of Quorate's ConfigMaps in `kube-system`.
    ///
    /// # Errors
    /// If the API server does not acknowledge the write.
    pub fn write_config_map(&self, name: &str, text: &str) -> Result<(), Note> {
        let map =
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": name }, "data": { "value": text } });
        self.apply(&format!("{SYSTEM_CONFIG_MAPS_PATH}/{name}"), &map)
    }

    pub fn read_config_map(&self, name: &str) -> Result<Option<String>, Note> {
        Ok(self
            .get(&format!("{SYSTEM_CONFIG_MAPS_PATH}/{name}"))?
            .and_then(|map| Some(map["data"]["value"].as_str()?.to_owned())))
    }
}
