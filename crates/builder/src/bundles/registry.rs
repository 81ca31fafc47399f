//! A client for one repository of a registry. It authenticates after each 401 challenge, because tokens expire.

use std::collections::BTreeMap;
use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use secret::Secret;
use serde_json::Value;
use ureq::Body;
use ureq::http::{Method, Response};
use url::form_urlencoded;
use wire::Note;
use wire::registry::Digest;

use crate::bundles::client::Client;
use crate::bundles::reference::{DOCKER_HUB, Reference};

pub struct Repository<'c> {
    client: &'c Client<'c>,
    url: String,
    registry: String,
    scope: String,
    /// Appended to each request for a manifest or blob.
    query: String,
    /// The encoded credentials for Basic authentication.
    credentials: Option<Secret>,
    authorization: Option<Secret>,
}

/// The credentials that `docker login` or `podman login` has saved.
fn saved_credentials(logins: &[PathBuf], registry: &str) -> Option<Secret> {
    let matches_registry = |key: &str| {
        let server = key.rsplit("://").next().unwrap_or_default().split('/').next().unwrap_or_default();
        server == registry
            || (registry == DOCKER_HUB
                && ["index.", "registry-1."].iter().any(|alias| server.strip_prefix(alias) == Some(DOCKER_HUB)))
    };
    logins.iter().find_map(|path| {
        let saved: Value = serde_json::from_slice(&std::fs::read(path).ok()?).ok()?;
        let mut accounts = saved.get("auths")?.as_object()?.iter().filter(|(key, _)| matches_registry(key));
        let auth = accounts.find_map(|(_, entry)| {
            entry.get("auth")?.as_str().filter(|auth| !auth.is_empty() && STANDARD.decode(auth).is_ok())
        })?;
        Some(Secret::new(auth.to_owned()))
    })
}

/// Parses a `WWW-Authenticate` header into its scheme and parameters. Quoted values may contain commas.
fn parse_challenge(header: &str) -> (String, BTreeMap<String, String>) {
    let (scheme, mut rest) = header.trim().split_once(' ').unwrap_or((header, ""));
    let mut parameters = BTreeMap::new();
    while let Some((name, remainder)) = rest.split_once('=') {
        let (value, after) = match remainder.strip_prefix('"') {
            Some(quoted) => quoted.split_once('"').unwrap_or((quoted, "")),
            None => remainder.split_once(',').unwrap_or((remainder, "")),
        };
        parameters.insert(name.trim_matches([',', ' ']).to_ascii_lowercase(), value.to_owned());
        rest = after;
    }
    (scheme.to_ascii_lowercase(), parameters)
}

impl<'c> Repository<'c> {
    pub fn new(client: &'c Client<'c>, reference: &Reference, is_plain_http: bool, logins: &[PathBuf]) -> Self {
        Self {
            client,
            url: format!(
                "{}://{}/v2/{}",
                if is_plain_http { "http" } else { "https" },
                reference.server(),
                reference.repository
            ),
            registry: reference.registry.clone(),
            scope: format!("repository:{}:pull", reference.repository),
            query: String::new(),
            credentials: saved_credentials(logins, &reference.registry),
            authorization: None,
        }
    }

    /// Sends the upstream registry's name with each request, as containerd does. A mirror of several registries needs
    /// it.
    pub fn with_upstream(self, upstream: &str) -> Self {
        let query = form_urlencoded::Serializer::new(String::new()).append_pair("ns", upstream).finish();
        Self { query: format!("?{query}"), ..self }
    }

    /// Requests a path that is relative to the repository, such as `manifests/1.0`.
    pub fn get(&mut self, path: &str, headers: &[(&str, String)]) -> Result<Response<Body>, Note> {
        self.request(&Method::GET, path, headers)
    }

    /// The digest that a tag points to, by a HEAD request. `None` if the registry does not report it.
    pub fn digest_of(&mut self, tag: &str) -> Option<Digest> {
        let response = self.request(&Method::HEAD, &format!("manifests/{tag}"), &[]).ok()?;
        let digest = response.headers().get("docker-content-digest").filter(|_| response.status() == 200)?;
        Digest::try_from(digest.to_str().ok()?.to_owned()).ok()
    }

    fn request(&mut self, method: &Method, path: &str, headers: &[(&str, String)]) -> Result<Response<Body>, Note> {
        let mut response = self.send(method, path, headers)?;
        if response.status() == 401 {
            let header = response.headers().get("www-authenticate").and_then(|value| value.to_str().ok());
            self.authorization = Some(self.log_in(header.unwrap_or_default())?);
            response = self.send(method, path, headers)?;
        }
        if [401, 403].contains(&response.status().as_u16()) { Err(self.access_denied_error()) } else { Ok(response) }
    }

    fn send(&self, method: &Method, path: &str, headers: &[(&str, String)]) -> Result<Response<Body>, Note> {
        let mut headers = headers.to_vec();
        headers.push(("accept", format!("{}, */*;q=0.1", net::registry::Client::ACCEPT)));
        headers.extend(self.authorization.as_ref().map(|value| ("authorization", value.expose().to_owned())));
        self.client.request(method, &format!("{}/{path}{}", self.url, self.query), &headers)
    }

    fn access_denied_error(&self) -> Note {
        let account = if self.credentials.is_some() { "yes" } else { "no" };
        Note::new("bundle-denied").with("registry", &self.registry).with("account", account)
    }

    fn log_in(&self, header: &str) -> Result<Secret, Note> {
        let basic = self.credentials.as_ref().map(|account| format!("Basic {}", account.expose()));
        let (scheme, mut parameters) = parse_challenge(header);
        if scheme != "bearer" {
            return basic.map(Secret::new).ok_or_else(|| self.access_denied_error());
        }
        // Never send a password over plain HTTP, unless the registry itself uses it.
        let realm =
            parameters.remove("realm").filter(|realm| realm.starts_with("https://") || self.url.starts_with("http://"));
        let realm = realm.ok_or_else(|| self.access_denied_error())?;
        let escaped = |text: &str| utf8_percent_encode(text, NON_ALPHANUMERIC).to_string();
        let service =
            parameters.get("service").map(|service| format!("&service={}", escaped(service))).unwrap_or_default();
        let url =
            format!("{realm}{}scope={}{service}", if realm.contains('?') { '&' } else { '?' }, escaped(&self.scope));
        let headers: Vec<_> = basic.map(|value| ("authorization", value)).into_iter().collect();
        let response: Value = self.client.get(&url, &headers)?.body_mut().read_json().unwrap_or_default();
        let token = ["token", "access_token"].into_iter().find_map(|key| response.get(key)?.as_str());
        token.map(|token| Secret::new(format!("Bearer {token}"))).ok_or_else(|| self.access_denied_error())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_www_authenticate_header_with_quoted_commas_is_parsed() {
        let (scheme, parameters) =
            parse_challenge(r#"Bearer realm="https://a.example/t?x=1", Service=hub,scope="repository:a:pull,push""#);
        let parameters: Vec<_> = parameters.iter().map(|(name, value)| format!("{name} {value}")).collect();
        assert_eq!(scheme, "bearer");
        assert_eq!(parameters, ["realm https://a.example/t?x=1", "scope repository:a:pull,push", "service hub"]);
    }
}
