//! Two connectors that ureq lacks: TLS with a custom verifier, and plain HTTP through a proxy without a tunnel.

use std::fmt;
use std::io::{self, Read, Write};
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls::{ClientConnection, StreamOwned};
use ureq::unversioned::transport::{
    Buffers, ConnectProxyConnector, ConnectionDetails, Connector, Either, LazyBuffers, NextTimeout, SocksConnector,
    TcpConnector, Transport, TransportAdapter,
};
use ureq::{Error, ProxyProtocol};

use super::trust::{TlsFailure, TrustStore, server_name};

pub(crate) fn connector(trust: TrustStore) -> impl Connector {
    ForwardConnector
        .chain(SocksConnector::default())
        .chain(ConnectProxyConnector::default())
        .chain(TcpConnector::default())
        .chain(TlsConnector(Arc::new(trust)))
}

#[derive(Debug)]
struct TlsConnector(Arc<TrustStore>);

impl<In: Transport> Connector<In> for TlsConnector {
    type Out = Either<In, TlsTransport>;

    fn connect(&self, details: &ConnectionDetails<'_>, chained: Option<In>) -> Result<Option<Self::Out>, Error> {
        let transport = match chained {
            Some(transport) if details.needs_tls() => transport,
            other => return Ok(other.map(Either::A)),
        };
        let config = Arc::new(Arc::clone(&self.0).client_config()?);
        let mut connection = ClientConnection::new(config, server_name(details.uri.host().unwrap_or_default())?)?;
        let mut socket = TransportAdapter::new(transport.boxed(), Arc::clone(&details.current_time));
        socket.set_timeout(details.timeout);
        connection.complete_io(&mut socket).map_err(|error| match error.downcast::<rustls::Error>() {
            Ok(error) => io::Error::other(TlsFailure(error)),
            Err(error) => error,
        })?;
        let buffers = LazyBuffers::new(details.config.input_buffer_size(), details.config.output_buffer_size());
        Ok(Some(Either::B(TlsTransport { buffers, stream: StreamOwned::new(connection, socket) })))
    }
}

struct TlsTransport {
    buffers: LazyBuffers,
    stream: StreamOwned<ClientConnection, TransportAdapter>,
}

impl fmt::Debug for TlsTransport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TlsTransport").finish_non_exhaustive()
    }
}

impl Transport for TlsTransport {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        self.stream.sock.set_timeout(timeout);
        Ok(self.stream.write_all(&self.buffers.output()[..amount])?)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        self.stream.sock.set_timeout(timeout);
        let amount = self.stream.read(self.buffers.input_append_buf())?;
        self.buffers.input_appended(amount);
        Ok(amount > 0)
    }

    fn is_open(&mut self) -> bool {
        self.stream.sock.get_mut().is_open()
    }

    fn is_tls(&self) -> bool {
        true
    }
}

/// Sends `http://` requests to the proxy in absolute form (RFC 9112, section 3.2.2). ureq would use CONNECT, which
/// Squid by default allows only to port 443.
#[derive(Debug)]
struct ForwardConnector;

impl Connector for ForwardConnector {
    type Out = ForwardTransport;

    fn connect(&self, details: &ConnectionDetails<'_>, _: Option<()>) -> Result<Option<Self::Out>, Error> {
        let proxy = details
            .config
            .proxy()
            .filter(|proxy| matches!(proxy.protocol(), ProxyProtocol::Http | ProxyProtocol::Https));
        let Some(proxy) = proxy.filter(|_| !details.needs_tls()) else { return Ok(None) };
        let inner = (details.run_connector)(&ConnectionDetails {
            uri: proxy.uri(),
            addrs: details.resolver.resolve(proxy.uri(), details.config, details.timeout)?,
            config: &ureq::Agent::config_builder().proxy(None).build(),
            current_time: Arc::clone(&details.current_time),
            run_connector: Arc::clone(&details.run_connector),
            register_shutdown: Arc::clone(&details.register_shutdown),
            ..*details
        })?;
        let server = details.uri.authority().and_then(|authority| authority.as_str().rsplit('@').next());
        let login = proxy.username().map(|user| format!("{user}:{}", proxy.password().unwrap_or_default()));
        let header = login.map(|login| format!("proxy-authorization: Basic {}\r\n", STANDARD.encode(login)));
        Ok(Some(ForwardTransport {
            inner,
            server: server.map(str::to_owned),
            login_header: secret::Secret::new(header.unwrap_or_default()),
        }))
    }
}

#[derive(Debug)]
struct ForwardTransport {
    inner: Box<dyn Transport>,
    /// Taken when the request line is sent.
    server: Option<String>,
    login_header: secret::Secret,
}

impl Transport for ForwardTransport {
    fn buffers(&mut self) -> &mut dyn Buffers {
        self.inner.buffers()
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        let Some(server) = self.server.take() else { return self.inner.transmit_output(amount, timeout) };
        let output = self.inner.buffers().output();
        let capacity = output.len();
        // ureq transmits the head, which is text, separately from the body.
        let head = String::from_utf8_lossy(&output[..amount]).replacen(' ', &format!(" http://{server}"), 1).replacen(
            "\r\n",
            &format!("\r\n{}", self.login_header.expose()),
            1,
        );
        for chunk in head.as_bytes().chunks(capacity) {
            self.inner.buffers().output()[..chunk.len()].copy_from_slice(chunk);
            self.inner.transmit_output(chunk.len(), timeout)?;
        }
        Ok(())
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        self.inner.await_input(timeout)
    }

    /// Keeps the connection out of the pool, because only its first request is rewritten.
    fn is_open(&mut self) -> bool {
        false
    }
}
