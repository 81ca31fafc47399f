//! Downloads of any size. Redirects are followed manually, because each hop has its own proxy and credentials.

use std::io;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use secret::Secret;
use ureq::Body;
use ureq::http::{Method, Request, Response};
use url::{Origin, Url};

use super::{ProxyRules, SystemResolver, TrustStore, redact_error_with_proxy, transport};

const MAX_REDIRECTS: usize = 10;

/// A user name and password, sent only to the origin (scheme, host and port) that they belong to.
#[derive(Clone)]
pub struct BasicLogin {
    origin: Origin,
    header: Secret,
}

impl BasicLogin {
    pub fn new(url: &Url, user: &[u8], password: &[u8]) -> Self {
        let header = Secret::new(format!("Basic {}", STANDARD.encode([user, b":", password].concat())));
        Self { origin: url.origin(), header }
    }

    /// Removes `user:password@` from a URL.
    pub fn take_from(url: &mut Url) -> Option<Self> {
        let [user, password] = [url.username(), url.password().unwrap_or_default()]
            .map(|text| percent_decode_str(text).collect::<Vec<_>>());
        url.set_password(None).and_then(|()| url.set_username("")).ok()?;
        (!user.is_empty() || !password.is_empty()).then(|| Self::new(url, &user, &password))
    }
}

#[derive(Clone)]
pub struct Downloader {
    agent: ureq::Agent,
    proxies: ProxyRules,
}

impl Downloader {
    /// `timeout` limits the wait for the connection and for the response headers, but not for the body.
    pub fn new(timeout: Duration, trust: TrustStore, proxies: ProxyRules) -> Self {
        let config = ureq::Agent::config_builder()
            .proxy(None)
            .max_redirects(0)
            .http_status_as_error(false)
            .timeout_connect(Some(timeout))
            .timeout_recv_response(Some(timeout))
            .user_agent("quorate");
        Self { agent: ureq::Agent::with_parts(config.build(), transport::connector(trust), SystemResolver), proxies }
    }

    /// Sends a request and follows redirects. An `authorization` entry in `headers` is not sent after a redirect,
    /// because the object stores behind registries reject it.
    pub fn request(
        &self,
        method: &Method,
        mut url: Url,
        headers: &[(&str, String)],
        mut login: Option<BasicLogin>,
    ) -> io::Result<Response<Body>> {
        for hop in 0..=MAX_REDIRECTS {
            login = BasicLogin::take_from(&mut url).or(login);
            let mut request = Request::builder().method(method).uri(url.as_str());
            for (name, value) in headers.iter().filter(|(name, _)| hop == 0 || *name != "authorization") {
                request = request.header(*name, value);
            }
            if let Some(login) = login.as_ref().filter(|login| login.origin == url.origin()) {
                request = request.header("authorization", login.header.expose());
            }
            let proxy = self.proxies.select(&url)?;
            let request = self.agent.configure_request(request.body(()).map_err(io::Error::other)?);
            let response = self
                .agent
                .run(request.proxy(proxy.clone()).build())
                .map_err(|error| redact_error_with_proxy(error, proxy.as_ref()))?;
            let location = response.headers().get("location").filter(|_| response.status().is_redirection());
            let Some(location) = location else { return Ok(response) };
            url = url
                .join(&String::from_utf8_lossy(location.as_bytes()))
                .map_err(|error| io::Error::other(format!("invalid redirect: {error}")))?;
        }
        Err(io::Error::other("too many redirects"))
    }
}
