//! HTTP clients for servers outside the cluster. They use the system's resolver and CAs, and keep secrets out of
//! errors.

mod download;
mod platform;
mod proxy;
pub mod retry;
mod transport;
mod trust;

use std::collections::BTreeSet;
use std::io::{self, Read};
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::time::Duration;

pub use download::{BasicLogin, Downloader};
pub use platform::exchange;
pub use proxy::ProxyRules;
pub(crate) use transport::connector;
pub(crate) use trust::server_name;
pub use trust::{TlsFailure, TrustStore};
use ureq::http::Uri;
use ureq::tls::{Certificate, PemItem, RootCerts, TlsConfig, TlsProvider, parse_pem};
use ureq::unversioned::resolver::{ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{DefaultConnector, NextTimeout};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The timeout for a platform's health page.
const PAGE_TIMEOUT: Duration = Duration::from_secs(2);

/// A client that follows no redirects and ignores the proxy variables.
pub fn client(response_timeout: Duration, total_timeout: Duration, proxy: Option<&str>) -> io::Result<ureq::Agent> {
    let config = ureq::Agent::config_builder()
        .proxy(proxy.map(ureq::Proxy::new).transpose().map_err(redact_error)?)
        .max_redirects(0)
        .http_status_as_error(false)
        .timeout_connect(Some(CONNECT_TIMEOUT))
        .timeout_global(Some(total_timeout))
        .timeout_recv_response(Some(response_timeout))
        .user_agent("quorate");
    Ok(ureq::Agent::with_parts(config.build(), transport::connector(TrustStore::new(&[])), SystemResolver))
}

/// A client that uses the system resolver.
pub(crate) fn resolving_client(config: ureq::config::Config) -> ureq::Agent {
    ureq::Agent::with_parts(config, DefaultConnector::default(), SystemResolver)
}

/// A body reader with an idle timeout, to detect a dead server. ureq only has a timeout for the whole body, which does
/// not suit downloads.
pub struct IdleTimeoutReader {
    chunks: Receiver<io::Result<Vec<u8>>>,
    chunk: io::Cursor<Vec<u8>>,
    idle_timeout: Duration,
}

impl IdleTimeoutReader {
    pub fn new(mut body: impl Read + Send + 'static, idle_timeout: Duration) -> Self {
        let (sender, pieces) = sync_channel(16);
        std::thread::spawn(move || {
            loop {
                let mut piece = vec![0; 128 << 10];
                let read = body.read(&mut piece).map(|count| piece.truncate(count));
                let ended = read.is_err() || piece.is_empty();
                if sender.send(read.map(|()| piece)).is_err() || ended {
                    return;
                }
            }
        });
        Self { chunks: pieces, chunk: io::Cursor::default(), idle_timeout }
    }
}

impl Read for IdleTimeoutReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.chunk.position() == self.chunk.get_ref().len() as u64 {
            self.chunk = io::Cursor::new(match self.chunks.recv_timeout(self.idle_timeout) {
                Ok(piece) => piece?,
                Err(RecvTimeoutError::Disconnected) => vec![],
                Err(RecvTimeoutError::Timeout) => {
                    return Err(io::Error::new(io::ErrorKind::TimedOut, "no answer in time"));
                }
            });
        }
        self.chunk.read(buffer)
    }
}

/// A TLS configuration that trusts only these CAs.
pub(crate) fn tls_config_with_roots(pem: &[u8]) -> TlsConfig {
    let as_certificate = |item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    };
    let roots: Vec<Certificate<'static>> = parse_pem(pem).filter_map(as_certificate).collect();
    TlsConfig::builder().provider(TlsProvider::Rustls).root_certs(RootCerts::new_with_certs(&roots)).build()
}

/// Returns a page's status and the start of its body. The certificate is not verified: platforms use self-signed ones,
/// and the request has no secrets.
pub fn fetch_page_unverified(url: &str) -> io::Result<(u16, String)> {
    let tls = TlsConfig::builder().provider(TlsProvider::Rustls).disable_verification(true).build();
    let config = crate::http::direct_config(PAGE_TIMEOUT).tls_config(tls).build();
    let response = resolving_client(config).get(url).call().map_err(|error| match error {
        ureq::Error::Io(error) => error,
        ureq::Error::Rustls(error) => io::Error::other(error),
        other => redact_error(other),
    });
    response.map(status_and_excerpt)
}

/// Like [`fetch_page_unverified`], but verifies the certificate against the system's CAs.
pub fn fetch_page_verified(url: &str) -> io::Result<(u16, String)> {
    client(CONNECT_TIMEOUT, 2 * CONNECT_TIMEOUT, None)?.get(url).call().map(status_and_excerpt).map_err(redact_error)
}

fn status_and_excerpt(mut response: ureq::http::Response<ureq::Body>) -> (u16, String) {
    let mut body = Vec::new();
    // Reads the body, because servers log a connection that closes during a response.
    let _ = response.body_mut().as_reader().take(1 << 16).read_to_end(&mut body);
    (response.status().as_u16(), crate::sanitize_line(&String::from_utf8_lossy(&body)))
}

/// Like [`redact_error`], but adds the proxy's address, because the proxy may be the cause.
pub fn redact_error_with_proxy(error: ureq::Error, proxy: Option<&ureq::Proxy>) -> io::Error {
    let error = redact_error(error);
    match proxy.filter(|_| TlsFailure::from_io_error(&error).is_none()) {
        Some(proxy) => io::Error::new(error.kind(), format!("proxy {}:{}: {error}", proxy.host(), proxy.port())),
        None => error,
    }
}

/// Converts an error without the URL, which may contain signatures and tokens.
pub fn redact_error(error: ureq::Error) -> io::Error {
    match error {
        ureq::Error::Io(error) => error,
        ureq::Error::Timeout(_) => io::Error::new(io::ErrorKind::TimedOut, "no answer in time"),
        ureq::Error::HostNotFound => io::Error::other("cannot resolve the host name"),
        ureq::Error::ConnectionFailed => io::Error::other("no connection"),
        ureq::Error::Rustls(error) => io::Error::other(TlsFailure(error)),
        other => io::Error::other(other.to_string().split("://").next().unwrap_or_default().to_owned()),
    }
}

/// Resolves a name with the system resolver; `None` on timeout. On Linux it runs `getent`, because the C library's
/// lookup loads code at run time, which a static binary must avoid.
pub fn look_up(host: &str, timeout: Duration) -> Option<Vec<IpAddr>> {
    // These names always mean the loopback address (RFC 6761).
    let host = if host.ends_with(".localhost") { "127.0.0.1" } else { host };
    if let Ok(address) = host.parse() {
        return Some(vec![address]);
    }
    let addresses: Vec<IpAddr> = if cfg!(target_os = "linux") {
        getent(host, timeout)?.lines().filter_map(|line| line.split_whitespace().next()?.parse().ok()).collect()
    } else {
        getaddrinfo(host, timeout)?
    };
    let mut seen = BTreeSet::new();
    Some(addresses.into_iter().filter(|address| seen.insert(*address)).take(8).collect())
}

/// For macOS, which has no `getent` and no static binaries.
#[allow(clippy::disallowed_methods, reason = "never called on Linux")]
fn getaddrinfo(host: &str, timeout: Duration) -> Option<Vec<IpAddr>> {
    let (host, (sender, found)) = (host.to_owned(), sync_channel(1));
    std::thread::spawn(move || {
        let sockets = (host.as_str(), 0).to_socket_addrs().into_iter().flatten();
        let _ = sender.send(sockets.map(|socket| socket.ip()).collect::<Vec<_>>());
    });
    found.recv_timeout(timeout).ok()
}

#[allow(clippy::disallowed_methods, reason = "the only way to the system's resolver from a static binary")]
fn getent(host: &str, timeout: Duration) -> Option<String> {
    let mut command = Command::new("getent");
    command.args(["ahosts", host]).env("LC_ALL", "C").stdin(Stdio::null()).stderr(Stdio::null());
    let mut child = command.stdout(Stdio::piped()).spawn().ok()?;
    let (pipe, (sender, output)) = (child.stdout.take(), sync_channel(1));
    std::thread::spawn(move || sender.send(pipe.and_then(|pipe| io::read_to_string(pipe).ok())));
    let printed = output.recv_timeout(timeout);
    let _ = child.kill();
    let _ = child.wait();
    printed.ok().flatten()
}

pub fn resolve(host: &str, port: u16) -> Vec<SocketAddr> {
    look_up(host, CONNECT_TIMEOUT).into_iter().flatten().map(|address| SocketAddr::new(address, port)).collect()
}

#[derive(Debug)]
struct SystemResolver;

impl Resolver for SystemResolver {
    fn resolve(
        &self,
        uri: &Uri,
        _config: &ureq::config::Config,
        _timeout: NextTimeout,
    ) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let port = uri.port_u16().unwrap_or(match uri.scheme_str() {
            Some("http") => 80,
            Some(scheme) if scheme.starts_with("socks") => 1080,
            _ => 443,
        });
        let mut found = self.empty();
        resolve(host, port).into_iter().for_each(|address| found.push(address));
        if found.is_empty() { Err(ureq::Error::HostNotFound) } else { Ok(found) }
    }
}
