//! Health checks of a service that speaks TLS or HTTP/2.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncWriteExt, copy, sink};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout_at};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use wire::Note;
use wire::service::{Exchange, Tls};

use super::http2::{self, Stream};
use super::{PROBE_TIMEOUT, http};
use crate::http::{FixedResolver, direct_config};
use crate::web::{self, TlsFailure, TrustStore};

/// The time to wait for the server to close its side.
const LINGER: Duration = Duration::from_millis(50);
const H2: &[u8] = b"h2";
/// `HealthCheckResponse.ServingStatus`.
const SERVING: u8 = 1;

/// Runs the health check. Takes at most [`PROBE_TIMEOUT`].
///
/// It blocks on a runtime of its own, so async code must call it through `spawn_blocking`.
pub fn check_session(address: SocketAddr, tls: Option<&Tls>, exchange: &Exchange) -> Result<(), Note> {
    let name = tls.and_then(|tls| tls.server_name.as_deref());
    let failed = |error: io::Error| match TlsFailure::from_io_error(&error) {
        Some(failure) => {
            let note = Note::new("service-tls-failed").with("address", address).with("cause", failure.cause());
            note.with("error", &failure.0)
        }
        None if error.kind() == io::ErrorKind::InvalidData => Note::new("service-not-http2").with("address", address),
        None => Note::new("service-page-silent").with("url", address).with("error", error),
    };
    match (exchange, tls) {
        (Exchange::Http { path, host }, None) => http::check_health(address, path, host.as_deref()),
        (Exchange::Http { path, host }, Some(tls)) => {
            let connector = web::connector(TrustStore::for_backend(&tls.trust));
            let client =
                ureq::Agent::with_parts(direct_config(PROBE_TIMEOUT).build(), connector, FixedResolver(address));
            let authority = name.map_or_else(|| address.to_string(), |name| format!("{name}:{}", address.port()));
            let url = format!("https://{authority}{path}");
            http::status(&client, &url, host.as_deref())
                .map_err(web::redact_error)
                .map_err(failed)
                .and_then(|status| http::check_status(&url, status))
        }
        (Exchange::Handshake, _) => with_stream(address, tls, None, async |_| Ok(())).map_err(failed),
        (Exchange::Ping, _) => {
            with_stream(address, tls, Some(H2), async |stream| http2::ping(stream).await).map_err(failed)
        }
        (Exchange::Grpc { service, host }, _) => {
            let authority = host.as_deref().or(name).map_or_else(|| address.to_string(), str::to_owned);
            let call = async |stream: &mut dyn Stream| http2::health(stream, tls.is_some(), &authority, service).await;
            match with_stream(address, tls, Some(H2), call).map_err(failed)? {
                Some(SERVING) => Ok(()),
                Some(_) => Err(Note::new("service-grpc-not-serving").with("address", address)),
                None => Err(Note::new("service-grpc-no-status").with("address", address).with("name", service)),
            }
        }
    }
}

/// Connects, optionally with TLS, runs `exchange`, and closes gracefully, because servers log an abrupt close. One
/// deadline covers all steps, so that a slow server cannot prolong the check.
fn with_stream<T>(
    address: SocketAddr,
    tls: Option<&Tls>,
    protocol: Option<&[u8]>,
    exchange: impl AsyncFnOnce(&mut dyn Stream) -> io::Result<T>,
) -> io::Result<T> {
    let deadline = Instant::now() + PROBE_TIMEOUT;
    let socket = std::net::TcpStream::connect_timeout(&address, PROBE_TIMEOUT)?;
    socket.set_nodelay(true)?;
    socket.set_nonblocking(true)?;
    tokio::runtime::Builder::new_current_thread().enable_io().enable_time().build()?.block_on(async {
        let mut socket = TcpStream::from_std(socket)?;
        let session = async {
            let Some(tls) = tls else { return exchange(&mut socket).await };
            let mut stream = tls_handshake(&mut socket, address, tls, protocol).await?;
            let result = exchange(&mut stream).await;
            let _ = stream.shutdown().await;
            result
        };
        let result = timeout_at(deadline, session).await;
        // Closing with unread data, such as TLS session tickets, would reset the connection.
        let _ = socket.shutdown().await;
        let _ = timeout_at(deadline.min(Instant::now() + LINGER), copy(&mut socket, &mut sink())).await;
        result?
    })
}

async fn tls_handshake<'s>(
    socket: &'s mut TcpStream,
    address: SocketAddr,
    tls: &Tls,
    protocol: Option<&[u8]>,
) -> io::Result<TlsStream<&'s mut TcpStream>> {
    let rejected = |error| io::Error::other(TlsFailure(error));
    let mut config = Arc::new(TrustStore::for_backend(&tls.trust)).client_config().map_err(rejected)?;
    config.alpn_protocols.extend(protocol.map(<[u8]>::to_vec));
    // An address is not sent as SNI.
    let name = web::server_name(&tls.server_name.clone().unwrap_or_else(|| address.ip().to_string()));
    let stream = TlsConnector::from(Arc::new(config)).connect(name.map_err(rejected)?, socket).await;
    stream.map_err(|error| error.downcast().map_or_else(|other| other, rejected))
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpListener;

    use rustls::StreamOwned;
    use rustls::pki_types::PrivateKeyDer;
    use wire::service::Trust;

    use super::*;

    /// An HTTPS server with a self-signed certificate for `web.test`, and that certificate.
    fn server() -> (SocketAddr, String) {
        let key = rcgen::KeyPair::generate().unwrap();
        let certificate = rcgen::CertificateParams::new(["web.test".to_owned()]).unwrap().self_signed(&key).unwrap();
        let config = rustls::ServerConfig::builder_with_provider(crate::crypto::provider())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![certificate.der().clone()], PrivateKeyDer::Pkcs8(key.serialize_der().into()));
        let (config, listener) = (Arc::new(config.unwrap()), TcpListener::bind("127.0.0.1:0").unwrap());
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            for socket in listener.incoming().flatten() {
                let mut stream = StreamOwned::new(rustls::ServerConnection::new(Arc::clone(&config)).unwrap(), socket);
                if stream.read(&mut [0; 4096]).is_ok_and(|count| count > 0) {
                    let _ = stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n");
                }
            }
        });
        (address, certificate.pem())
    }

    #[test]
    fn the_certificate_is_verified_unless_that_is_disabled() {
        let ((address, own), (_, other)) = (server(), server());
        for (name, trust, expected) in [
            (Some("web.test"), Trust::Ca(own.clone()), None),
            (Some("other.test"), Trust::Ca(own), Some("name")),
            (Some("web.test"), Trust::Ca(other), Some("untrusted")),
            (Some("web.test"), Trust::System, Some("untrusted")),
            (None, Trust::Any, None),
        ] {
            let tls = Tls { server_name: name.map(str::to_owned), trust };
            for exchange in [Exchange::Handshake, Exchange::Http { path: "/".to_owned(), host: None }] {
                let cause = check_session(address, Some(&tls), &exchange).err().map(|note| note.args["cause"].clone());
                assert_eq!(cause.as_deref(), expected, "{name:?} {exchange:?}");
            }
        }
    }

    #[tokio::test]
    async fn check_session_works_inside_spawn_blocking() {
        let tls = Tls { server_name: None, trust: Trust::Any };
        let check = move || check_session(server().0, Some(&tls), &Exchange::Handshake);
        assert_eq!(tokio::task::spawn_blocking(check).await.unwrap(), Ok(()));
    }

    #[test]
    fn an_http1_server_and_a_frozen_one_fail_the_ping() {
        let tls = Tls { server_name: None, trust: Trust::Any };
        assert_eq!(check_session(server().0, Some(&tls), &Exchange::Ping).unwrap_err().code, "service-not-http2");
        let frozen = TcpListener::bind("127.0.0.1:0").unwrap();
        for tls in [None, Some(&tls)] {
            let note = check_session(frozen.local_addr().unwrap(), tls, &Exchange::Ping).unwrap_err();
            assert_eq!(note.code, "service-page-silent");
        }
    }
}
