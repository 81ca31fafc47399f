//! Clients of a published service, and the server that the tests publish.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::sync::atomic::Ordering;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::support::StopSignal;

/// The `files` entry that contains the server's source.
pub fn server() -> String {
    let text: String =
        include_str!("../fixtures/server.py").lines().map(|line| format!("            {line}\n")).collect();
    format!("          /opt/web/server.py: |\n{text}")
}

fn send(address: &str, head: &str) -> io::Result<TcpStream> {
    let mut stream = TcpStream::connect_timeout(&address.parse().unwrap(), Duration::from_secs(1))?;
    stream.set_read_timeout(Some(Duration::from_secs(10)))?;
    stream.write_all(head.as_bytes())?;
    Ok(stream)
}

/// Returns the status and body, or 0 and the error if there is no response. `headers` has additional header lines.
pub fn http_request(address: &str, request: &str, headers: &str) -> (u16, String) {
    let mut page = String::new();
    let head = format!("{request} HTTP/1.1\r\nConnection: close\r\n{headers}\r\n\r\n");
    match send(address, &head).and_then(|mut stream| stream.read_to_string(&mut page)) {
        Ok(_) if page.len() > 12 => (page[9..12].parse().unwrap(), page.split_once("\r\n\r\n").unwrap().1.to_owned()),
        other => (0, format!("{other:?}")),
    }
}

pub const HOST: &str = "Host: platform.example.com";

/// The server's JSON report about itself and the request.
#[track_caller]
pub fn server_report(address: &str) -> serde_json::Value {
    let (status, body) = http_request(address, "GET /", &format!("{HOST}\r\nX-Forwarded-For: 192.0.2.1"));
    assert_eq!(status, 200, "{body}");
    serde_json::from_str(&body).unwrap()
}

/// 200 requests per second, each on a new connection, plus slow requests that are always in flight.
pub struct Load {
    stop: StopSignal,
    clients: Vec<JoinHandle<(usize, Vec<String>)>>,
}

impl Load {
    /// `method` matters: a gateway retries a GET, but never a POST.
    pub fn start(address: &str, method: &str) -> Self {
        Self::start_at(address, method, &["/", "/", "/", "/", "/slow", "/slow", "/slow"])
    }

    /// Starts one client per path.
    pub fn start_at(address: &str, method: &str, paths: &[&str]) -> Self {
        let stop = StopSignal::default();
        let client = |path: &str| {
            let (stop, address, request) = (stop.flag(), address.to_owned(), format!("{method} {path}"));
            std::thread::spawn(move || {
                let (begun, mut sent, mut failed) = (Instant::now(), 0, Vec::new());
                while !stop.load(Ordering::Relaxed) {
                    let (status, body) = http_request(&address, &request, HOST);
                    failed.extend((status != 200).then(|| format!("{:?} {request}: {status} {body}", begun.elapsed())));
                    sent += 1;
                    std::thread::sleep((Duration::from_millis(20) * sent).saturating_sub(begun.elapsed()));
                }
                (sent as usize, failed)
            })
        };
        let clients = paths.iter().copied().map(client).collect();
        Self { stop, clients }
    }

    #[track_caller]
    pub fn assert_none_failed(self) {
        drop(self.stop);
        let (sent, failed): (Vec<_>, Vec<_>) = self.clients.into_iter().map(|client| client.join().unwrap()).unzip();
        let (sent, failed): (usize, _) = (sent.iter().sum(), failed.concat());
        println!("{sent} requests");
        assert!(
            sent > 100 && failed.is_empty(),
            "{} of {sent}: {:#?}",
            failed.len(),
            failed.iter().take(9).collect::<Vec<_>>()
        );
    }
}

/// How long an idle WebSocket must stay open: one minute less than the gateway's timeout.
pub const IDLE: Duration = Duration::from_secs(14 * 60);

pub struct WebSocket {
    stream: TcpStream,
    /// The host that serves the connection.
    pub host: String,
}

impl WebSocket {
    pub fn open(address: &str) -> Self {
        let upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: cXVvcmF0ZSB0ZXN0IGtleQ==";
        let mut stream = send(address, &format!("GET /ws HTTP/1.1\r\n{HOST}\r\n{upgrade}\r\n\r\n")).unwrap();
        let (mut head, mut byte) = (String::new(), [0]);
        while !head.ends_with("\r\n\r\n") {
            stream.read_exact(&mut byte).unwrap();
            head.push(char::from(byte[0].to_ascii_lowercase()));
        }
        assert!(head.starts_with("http/1.1 101"), "{head}");
        Self { stream, host: head.lines().find_map(|line| line.strip_prefix("host: ")).unwrap().to_owned() }
    }

    /// The client's address.
    pub fn address(&self) -> std::net::SocketAddr {
        self.stream.local_addr().unwrap()
    }

    pub fn echoes(&mut self) -> bool {
        // A ping frame without a payload.
        let (ping, mut reply) = ([0x89, 0x80, 0, 0, 0, 0], [1; 6]);
        self.stream.write_all(&ping).and_then(|()| self.stream.read_exact(&mut reply)).is_ok() && reply == ping
    }
}
