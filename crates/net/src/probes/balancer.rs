//! Probes an external load balancer as a client would use it.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};

use ureq::tls::{TlsConfig, TlsProvider};
use wire::Note;
use wire::balancer::{ANSWERED, Address, ExpectedResponse, OPEN, UNRESOLVED};

use super::{PROBE_TIMEOUT, ProbeResult, http, probe_tcp};
use crate::probes::greeting;

/// How long resolved addresses and an agent's successful probe are cached.
const CACHE_TTL: Duration = Duration::from_secs(10);
/// The timeout of a port check, and the time budget for discovering additional gateways.
const SHORT_TIMEOUT: Duration = Duration::from_millis(400);
/// The maximum number of requests per gateway. Other clients' requests also advance the balancer's rotation.
const REQUESTS_PER_GATEWAY: usize = 6;

pub(super) fn probe(address: &Address, expected: &ExpectedResponse) -> ProbeResult {
    let found = address.socket_addr().map_or_else(|| resolve_cached(&address.host), |at| vec![at.ip()]);
    let found: BTreeSet<_> = found.into_iter().map(|ip| SocketAddr::new(ip, address.port)).collect();
    let Some(first) = found.first().copied() else {
        return ProbeResult::failed(Note::new(UNRESOLVED).with("name", &address.host));
    };
    // Clients fall back to a name's next address.
    let port_states = (found.len() > 1).then(|| crate::probe_ports(&found, SHORT_TIMEOUT));
    let at = port_states.into_iter().flatten().find_map(|(at, open)| open.then_some(at)).unwrap_or(first);
    match expected {
        ExpectedResponse::Connection => probe_tcp(at),
        ExpectedResponse::KeptConnection => probe_idle_connection(at),
        ExpectedResponse::SqlGreeting => greeting::probe_greeting(at),
        ExpectedResponse::Page { site, path, tls, cluster, gateways } => {
            let address = &Address { host: site.clone(), port: address.port };
            PageProbe { address, socket_address: at, path, cluster }.probe(*tls, *gateways)
        }
    }
}

pub(super) fn probe_cached(address: &Address, expected: &ExpectedResponse) -> ProbeResult {
    static LAST_SUCCESS: Mutex<BTreeMap<String, Instant>> = Mutex::new(BTreeMap::new());
    let last_success = || LAST_SUCCESS.lock().unwrap_or_else(PoisonError::into_inner);
    if last_success().get(&address.to_string()).is_some_and(|at| at.elapsed() < CACHE_TTL) {
        return ProbeResult::passed();
    }
    let seen = probe(address, expected);
    last_success().extend(seen.ok.then(|| (address.to_string(), Instant::now())));
    seen
}

fn probe_idle_connection(at: SocketAddr) -> ProbeResult {
    let result = TcpStream::connect_timeout(&at, PROBE_TIMEOUT).and_then(|mut stream| {
        stream.set_read_timeout(Some(SHORT_TIMEOUT / 2))?;
        stream.read_exact(&mut [0])
    });
    match result {
        Err(error) if error.kind() != io::ErrorKind::WouldBlock => {
            ProbeResult::failed(Note::new("port-silent").with("address", at).with("error", error))
        }
        _ => ProbeResult::passed(),
    }
}

pub(super) fn report_open_ports(addresses: &[SocketAddr]) -> ProbeResult {
    let port_states = crate::probe_ports(&addresses.iter().copied().collect(), SHORT_TIMEOUT);
    let open: Vec<_> =
        port_states.into_iter().filter(|(_, open)| *open).map(|(address, _)| address.to_string()).collect();
    ProbeResult::passed().with_reading(OPEN, open.join(" "))
}

/// Resolves a name through a cache that is refreshed in the background. Only the first lookup blocks, because a slow or
/// failed resolver is not an outage of the balancer.
fn resolve_cached(name: &str) -> Vec<IpAddr> {
    #[derive(Default)]
    struct CacheEntry {
        queried_at: Option<Instant>,
        addresses: Option<Vec<IpAddr>>,
    }
    static CACHE: Mutex<BTreeMap<String, CacheEntry>> = Mutex::new(BTreeMap::new());
    static RESOLVED: Condvar = Condvar::new();
    let lock = || CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    let mut all = lock();
    let entry = all.entry(name.to_owned()).or_default();
    if entry.queried_at.is_none_or(|queried_at| queried_at.elapsed() > CACHE_TTL) {
        entry.queried_at = Some(Instant::now());
        let name = name.to_owned();
        std::thread::spawn(move || {
            if let Some(addresses) = crate::web::look_up(&name, CACHE_TTL) {
                let mut all = lock();
                let entry = &mut all.entry(name).or_default().addresses;
                *entry = entry.take().filter(|_| addresses.is_empty()).or(Some(addresses));
                RESOLVED.notify_all();
            }
        });
    }
    let addresses = |all: &BTreeMap<String, CacheEntry>| all.get(name)?.addresses.clone();
    let waited = RESOLVED.wait_timeout_while(all, PROBE_TIMEOUT, |all| addresses(all).is_none());
    addresses(&waited.unwrap_or_else(PoisonError::into_inner).0).unwrap_or_default()
}

struct PageProbe<'a> {
    address: &'a Address,
    socket_address: SocketAddr,
    path: &'a str,
    cluster: &'a str,
}

impl PageProbe<'_> {
    fn probe(&self, tls: bool, gateways: usize) -> ProbeResult {
        let start = Instant::now();
        let remaining = || PROBE_TIMEOUT.saturating_sub(start.elapsed());
        let first = match self.query_gateway(tls, remaining()) {
            // The balancer may terminate TLS.
            Err(note) if !tls => self.query_gateway(true, remaining()).map(|gateway| (true, gateway)).map_err(|_| note),
            answer => answer.map(|gateway| (tls, gateway)),
        };
        match first {
            Ok((tls, Some(gateway))) => {
                let mut answered = BTreeSet::from([gateway]);
                for _ in 1..gateways * REQUESTS_PER_GATEWAY {
                    if answered.len() < gateways && start.elapsed() < SHORT_TIMEOUT {
                        answered.extend(self.query_gateway(tls, SHORT_TIMEOUT).ok().flatten());
                    }
                }
                ProbeResult::passed().with_reading(ANSWERED, answered.into_iter().collect::<Vec<_>>().join(" "))
            }
            Ok((_, None)) => ProbeResult::passed(),
            Err(note) => ProbeResult::failed(note),
        }
    }

    /// The gateway that serves a new connection; `None` if the balancer redirects or requires authentication.
    fn query_gateway(&self, tls: bool, timeout: Duration) -> Result<Option<String>, Note> {
        let url = format!("{}://{}{}", if tls { "https" } else { "http" }, self.address, self.path);
        // The request has no secrets, so the certificate is not verified.
        let unverified = TlsConfig::builder().provider(TlsProvider::Rustls).disable_verification(true).build();
        let config = crate::http::direct_config(timeout).tls_config(unverified).build();
        let client = crate::http::client_at(self.socket_address, config);
        let note = |code: &str| Note::new(code).with("url", &url);
        let response = http::get_with(&client, &url);
        // The balancer may require a client certificate, or a server name that the cluster file does not have.
        let is_tolerated =
            |alert| alert != rustls::AlertDescription::UnrecognisedName || self.address.socket_addr().is_some();
        if response.as_ref().err().and_then(received_tls_alert).is_some_and(is_tolerated) {
            return Ok(None);
        }
        match response.map_err(|error| note("http-silent").with("error", error))? {
            (200, body) => match body.trim().split_once(' ') {
                Some((cluster, host)) if cluster == self.cluster => Ok(Some(crate::sanitize_line(host))),
                _ => Err(note("http-stranger").with("expected", self.cluster)),
            },
            (300..=399 | 401 | 403, _) => Ok(None),
            (status, _) => Err(note("http-status").with("status", status)),
        }
    }
}

/// The TLS alert that the server sent, if any.
fn received_tls_alert(error: &ureq::Error) -> Option<rustls::AlertDescription> {
    let ureq::Error::Io(error) = error else { return None };
    let rustls::Error::AlertReceived(alert) = error.get_ref()?.downcast_ref()? else { return None };
    Some(*alert)
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::net::TcpListener;

    use super::*;

    /// The probe's result for a server that cycles through these responses.
    fn outcome(answers: &'static [(u16, &'static str)]) -> String {
        outcome_over(false, answers)
    }

    fn outcome_over(tls: bool, answers: &'static [(u16, &'static str)]) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = Address { host: "lb.localhost".to_owned(), port: listener.local_addr().unwrap().port() };
        std::thread::spawn(move || {
            for (mut stream, (status, body)) in listener.incoming().flatten().zip(answers.iter().cycle()) {
                let _ = stream.read(&mut [0; 4096]);
                let answer =
                    format!("HTTP/1.1 {status} X\r\nlocation: /\r\ncontent-length: {}\r\n\r\n{body}", body.len());
                let _ = stream.write_all(answer.as_bytes());
            }
        });
        crate::crypto::install_provider();
        let page = ExpectedResponse::Page {
            site: "a".to_owned(),
            path: "/".to_owned(),
            tls,
            cluster: "demo".to_owned(),
            gateways: 2,
        };
        let mut seen = probe(&address, &page);
        seen.note.map(|note| note.code).or(seen.readings.remove(ANSWERED)).unwrap_or_default()
    }

    #[test]
    fn a_tls_handshake_failure_passes_but_an_unrecognized_name_fails() {
        crate::crypto::install_provider();
        // "Handshake failure" and "unrecognized name".
        for (alert, ok) in [(40, true), (112, false)] {
            let listener = TcpListener::bind("127.0.0.1:0").unwrap();
            let at = listener.local_addr().unwrap();
            std::thread::spawn(move || {
                let mut stream = listener.accept().unwrap().0;
                stream.write_all(&[21, 3, 3, 0, 2, 2, alert]).unwrap();
                io::copy(&mut stream, &mut io::sink())
            });
            let address = &Address { host: "a".to_owned(), port: at.port() };
            assert_eq!(PageProbe { address, socket_address: at, path: "/", cluster: "demo" }.probe(true, 1).ok, ok);
        }
    }

    #[test]
    fn requests_repeat_until_all_gateways_have_answered() {
        assert_eq!(outcome(&[(200, "demo a\n"), (200, "demo a\n"), (200, "demo b\n")]), "a b");
        assert_eq!(outcome(&[(200, "demo a\n")]), "a");
        assert_eq!(outcome(&[(200, "demo2 a\n")]), "http-stranger");
        assert_eq!(outcome(&[(503, "")]), "http-status");
        assert_eq!(outcome(&[(301, "")]), "", "it redirects to TLS itself");
        assert_eq!(outcome_over(true, &[(200, "demo a\n")]), "http-silent", "443 is passed on to 80");
    }
}
