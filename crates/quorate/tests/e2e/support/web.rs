//! Clients of a published service, and the server that the tests publish.

use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::sync::atomic::Ordering;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::support::StopSignal;

/// The entry of `files` with the server's text.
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

/// Status and body; 0 with the error where there is no answer. `more`: further lines of the head.
pub fn ask(address: &str, request: &str, more: &str) -> (u16, String) {
    let mut page = String::new();
    let head = format!("{request} HTTP/1.1\r\nConnection: close\r\n{more}\r\n\r\n");
    match send(address, &head).and_then(|mut stream| stream.read_to_string(&mut page)) {
        Ok(_) if page.len() > 12 => (page[9..12].parse().unwrap(), page.split_once("\r\n\r\n").unwrap().1.to_owned()),
        other => (0, format!("{other:?}")),
    }
}

pub const HOST: &str = "Host: platform.example.com";

/// What the server tells of itself and of the request.
#[track_caller]
pub fn told(address: &str) -> serde_json::Value {
    let (status, body) = ask(address, "GET /", &format!("{HOST}\r\nX-Forwarded-For: 192.0.2.1"));
    assert_eq!(status, 200, "{body}");
    serde_json::from_str(&body).unwrap()
}

/// 200 requests a second, each over a connection of its own, and slow ones that are under way all the time.
pub struct Load {
    stop: StopSignal,
    clients: Vec<JoinHandle<(usize, Vec<String>)>>,
}

impl Load {
    /// `method`: a gateway asks again for a GET, and never for a POST.
    pub fn start(address: &str, method: &str) -> Self {
        Self::start_at(address, method, &["/", "/", "/", "/", "/slow", "/slow", "/slow"])
    }

    /// A client for each of these paths.
    pub fn start_at(address: &str, method: &str, paths: &[&str]) -> Self {
        let stop = StopSignal::default();
        let client = |path: &str| {
            let (stop, address, request) = (stop.flag(), address.to_owned(), format!("{method} {path}"));
            std::thread::spawn(move || {
                let (begun, mut asked, mut failed) = (Instant::now(), 0, Vec::new());
                while !stop.load(Ordering::Relaxed) {
                    let (status, body) = ask(&address, &request, HOST);
                    failed.extend((status != 200).then(|| format!("{:?} {request}: {status} {body}", begun.elapsed())));
                    asked += 1;
                    std::thread::sleep((Duration::from_millis(20) * asked).saturating_sub(begun.elapsed()));
                }
                (asked as usize, failed)
            })
        };
        let clients = paths.iter().copied().map(client).collect();
        Self { stop, clients }
    }

    #[track_caller]
    pub fn assert_none_failed(self) {
        drop(self.stop);
        let (asked, failed): (Vec<_>, Vec<_>) = self.clients.into_iter().map(|client| client.join().unwrap()).unzip();
        let (asked, failed): (usize, _) = (asked.iter().sum(), failed.concat());
        println!("{asked} requests");
        assert!(
            asked > 100 && failed.is_empty(),
            "{} of {asked}: {:#?}",
            failed.len(),
            failed.iter().take(9).collect::<Vec<_>>()
        );
    }
}

/// For so long a WebSocket must live without a word: a minute less than the gateway's limit.
pub const IDLE: Duration = Duration::from_secs(14 * 60);

pub struct WebSocket {
    stream: TcpStream,
    /// The one that serves it.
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

    /// The client's.
    pub fn address(&self) -> std::net::SocketAddr {
        self.stream.local_addr().unwrap()
    }

    pub fn echoes(&mut self) -> bool {
        // A ping without a text.
        let (ping, mut back) = ([0x89, 0x80, 0, 0, 0, 0], [1; 6]);
        self.stream.write_all(&ping).and_then(|()| self.stream.read_exact(&mut back)).is_ok() && back == ping
    }
}
