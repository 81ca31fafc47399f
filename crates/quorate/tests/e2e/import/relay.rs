//! A TCP relay in front of the source. It passes on a limited number of bytes, and so holds an import at a known point.

use std::io::{self, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use super::LIMIT;
use crate::support::eventually;

pub struct Relay {
    address: SocketAddr,
    /// The bytes that the source may still send.
    allowance: Arc<AtomicI64>,
}

impl Relay {
    pub fn to(source: SocketAddr) -> Self {
        let listener = TcpListener::bind((source.ip(), 0)).unwrap();
        let link = Self { address: listener.local_addr().unwrap(), allowance: Arc::new(i64::MAX.into()) };
        let allowance = Arc::clone(&link.allowance);
        std::thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let allowance = Arc::clone(&allowance);
                std::thread::spawn(move || relay(&client, source, &allowance));
            }
        });
        link
    }

    /// The value of `--from`.
    pub fn origin(&self) -> String {
        format!("root@{}", self.address)
    }

    pub fn limit(&self, megabytes: i64) {
        self.allowance.store(megabytes << 20, Ordering::Relaxed);
    }

    pub fn remove_limit(&self) {
        self.allowance.store(i64::MAX, Ordering::Relaxed);
    }

    #[track_caller]
    pub fn wait_for_limit(&self) {
        eventually("the import reads from the source", LIMIT, || self.allowance.load(Ordering::Relaxed) <= 0);
    }
}

fn relay(client: &TcpStream, source: SocketAddr, allowance: &AtomicI64) -> io::Result<()> {
    let server = TcpStream::connect(source)?;
    let forward = |from: &TcpStream, to: &TcpStream, allowance: &AtomicI64| {
        let _ = copy(from, to, allowance);
        let _ = (from.shutdown(Shutdown::Both), to.shutdown(Shutdown::Both));
    };
    std::thread::scope(|scope| {
        scope.spawn(|| forward(client, &server, &i64::MAX.into()));
        forward(&server, client, allowance);
    });
    Ok(())
}

fn copy(mut from: &TcpStream, mut to: &TcpStream, allowance: &AtomicI64) -> io::Result<()> {
    to.set_nodelay(true)?;
    let mut buffer = vec![0; 1 << 16];
    loop {
        let length = from.read(&mut buffer)?;
        if length == 0 {
            return Ok(());
        }
        while allowance.load(Ordering::Relaxed) <= 0 {
            std::thread::sleep(Duration::from_millis(20));
        }
        allowance.fetch_sub(length.try_into().unwrap(), Ordering::Relaxed);
        to.write_all(&buffer[..length])?;
    }
}
