//! HTTP to a known address, without proxies, redirects or name lookups.

use std::io::{self, Read};
use std::net::SocketAddr;
use std::time::Duration;

use ureq::config::{AutoHeaderValue, Config, ConfigBuilder};
use ureq::http::Uri;
use ureq::typestate::AgentScope;
use ureq::unversioned::resolver::{ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{DefaultConnector, NextTimeout, TcpConnector};

/// The size of each connection's input and output buffers, which stay resident. The response headers must fit.
const BUFFER_BYTES: usize = 16 * 1024;

/// A plain HTTP `GET` request on a connection of its own.
#[derive(Clone, Copy, Debug)]
pub struct GetRequest<'a> {
    pub address: SocketAddr,
    /// The `Host` header.
    pub host: &'a str,
    pub path: &'a str,
    /// The timeout of the whole request, from connecting to the end of the body.
    pub timeout: Duration,
    /// The body is truncated after this many bytes.
    pub max_body: usize,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Response {
    pub status: u16,
    /// Invalid UTF-8 is replaced.
    pub body: String,
    pub truncated: bool,
}

impl GetRequest<'_> {
    /// Needs no TLS provider, thread or runtime, so it is cheap in a process that sends one request.
    ///
    /// # Errors
    /// `TimedOut` at the deadline, `InvalidData` if the server does not send an HTTP response, or the socket's error.
    pub fn send(self) -> io::Result<Response> {
        let config = direct_config(self.timeout).accept(AutoHeaderValue::None).build();
        let client = ureq::Agent::with_parts(config, TcpConnector::default(), FixedResolver(self.address));
        let request = client.get(format!("http://{}{}", self.address, self.path));
        let response = request.header("host", self.host).header("connection", "close").call().map_err(classify)?;
        let (status, mut body) = (response.status().as_u16(), Vec::new());
        let mut reader = response.into_body().into_reader().take(self.max_body as u64 + 1);
        reader.read_to_end(&mut body).map_err(|error| classify(error.into()))?;
        let truncated = body.len() > self.max_body;
        body.truncate(self.max_body);
        Ok(Response { status, body: String::from_utf8_lossy(&body).into_owned(), truncated })
    }
}

fn classify(error: ureq::Error) -> io::Error {
    match error {
        ureq::Error::Timeout(_) => io::ErrorKind::TimedOut.into(),
        ureq::Error::Io(error) if error.kind() != io::ErrorKind::UnexpectedEof => error,
        other => io::Error::new(io::ErrorKind::InvalidData, other),
    }
}

/// A configuration for direct requests, which ignores proxy variables and follows no redirects.
pub fn direct_config(timeout: Duration) -> ConfigBuilder<AgentScope> {
    ureq::Agent::config_builder()
        .proxy(None)
        .max_redirects(0)
        .http_status_as_error(false)
        .timeout_global(Some(timeout))
        .input_buffer_size(BUFFER_BYTES)
        .output_buffer_size(BUFFER_BYTES)
        .user_agent("quorate")
}

/// A client that accepts only IP addresses, and never resolves names.
pub fn client(config: Config) -> ureq::Agent {
    ureq::Agent::with_parts(config, DefaultConnector::default(), IpLiteralResolver)
}

/// A client that connects to one address, regardless of the URL's host.
pub(crate) fn client_at(address: SocketAddr, config: Config) -> ureq::Agent {
    ureq::Agent::with_parts(config, DefaultConnector::default(), FixedResolver(address))
}

#[derive(Debug)]
pub(crate) struct FixedResolver(pub SocketAddr);

impl Resolver for FixedResolver {
    fn resolve(&self, _uri: &Uri, _config: &Config, _limit: NextTimeout) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let mut found = self.empty();
        found.push(self.0);
        Ok(found)
    }
}

/// Parses the URL's authority as a socket address. ureq's resolver starts a thread per request even for an IP address,
/// which is 14 threads per second on an idle database host with replication.
#[derive(Debug)]
struct IpLiteralResolver;

impl Resolver for IpLiteralResolver {
    fn resolve(&self, uri: &Uri, _config: &Config, _limit: NextTimeout) -> Result<ResolvedSocketAddrs, ureq::Error> {
        let address = uri.authority().and_then(|a| a.as_str().parse().ok()).ok_or(ureq::Error::HostNotFound)?;
        let mut found = self.empty();
        found.push(address);
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn the_ip_literal_resolver_rejects_host_names() {
        let resolve =
            |uri: &str| IpLiteralResolver.resolve(&uri.parse().unwrap(), &Config::default(), NextTimeout::default());
        for (uri, address) in [("http://10.0.0.1:80/a", "10.0.0.1:80"), ("https://[fd00::1]:2379/v3", "[fd00::1]:2379")]
        {
            assert_eq!(resolve(uri).unwrap()[..], [address.parse().unwrap()]);
        }
        assert!(matches!(resolve("http://localhost:80/"), Err(ureq::Error::HostNotFound)));
    }

    /// The result of a request to a server that sends `answer`, and then one more byte every 20 ms if it `trickles`.
    fn get(answer: &'static str, trickles: bool) -> Result<Response, io::ErrorKind> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let server = std::thread::spawn(move || {
            let mut stream = listener.accept().unwrap().0;
            let lines = BufReader::new(&stream).lines().map(Result::unwrap);
            let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
            stream.write_all(answer.as_bytes()).unwrap();
            while trickles && stream.write_all(b".").is_ok() {
                std::thread::sleep(Duration::from_millis(20));
            }
            head
        });
        let max_body = if trickles { 1 << 20 } else { 8 };
        let response =
            GetRequest { address, host: "demo", path: "/a", timeout: Duration::from_secs(1), max_body }.send();
        let head = server.join().unwrap();
        assert!(head[0] == "GET /a HTTP/1.1" && head.iter().any(|line| line == "host: demo"), "{head:?}");
        response.map_err(|error| error.kind())
    }

    #[test]
    fn bodies_are_decoded_and_limited_and_redirects_are_not_followed() {
        for (answer, status, body, truncated) in [
            (
                "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\nde\r\n2\r\nmo\r\n0\r\n\r\n",
                200,
                "demo",
                false,
            ),
            ("HTTP/1.0 503 No\r\n\r\n12345678", 503, "12345678", false),
            ("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n123456789", 200, "12345678", true),
            ("HTTP/1.1 302 Found\r\nlocation: /b\r\ncontent-length: 0\r\n\r\n", 302, "", false),
        ] {
            assert_eq!(get(answer, false), Ok(Response { status, body: body.to_owned(), truncated }));
        }
    }

    #[test]
    fn a_slow_body_is_timed_out_and_a_non_http_reply_is_invalid_data() {
        assert_eq!(get("HTTP/1.1 200 OK\r\n\r\n", true), Err(io::ErrorKind::TimedOut));
        assert_eq!(get("", false), Err(io::ErrorKind::InvalidData));
        assert_eq!(get("SSH-2.0-OpenSSH\r\n", false), Err(io::ErrorKind::InvalidData));
    }
}
