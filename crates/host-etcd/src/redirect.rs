//! An HTTP CONNECT proxy on loopback, through which etcd reaches peers that it still knows by a former address.
//!
//! It only relays bytes between the members' peer ports. TLS stays end to end, so it grants no access.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(3);
const MAX_HEADER_BYTES: u64 = 8192;

/// Serves until this process ends. `routes` maps each permitted destination to the address that is connected instead.
pub(crate) fn start(routes: BTreeMap<SocketAddr, SocketAddr>) -> io::Result<SocketAddr> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let (address, routes) = (listener.local_addr()?, Arc::new(routes));
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let routes = Arc::clone(&routes);
            // etcd retries a failed connection.
            thread::spawn(move || relay(&client, &routes));
        }
    });
    Ok(address)
}

/// Reads the CONNECT request's destination. Buffering is safe: the client sends no more until it gets the response.
fn destination(client: &TcpStream) -> io::Result<Option<SocketAddr>> {
    client.set_read_timeout(Some(TIMEOUT))?;
    let lines = BufReader::new(client.take(MAX_HEADER_BYTES)).lines();
    let header: Vec<String> =
        lines.take_while(|line| !line.as_ref().is_ok_and(String::is_empty)).collect::<io::Result<_>>()?;
    client.set_read_timeout(None)?;
    Ok(header.first().and_then(|line| line.strip_prefix("CONNECT ")?.split(' ').next()?.parse().ok()))
}

fn relay(mut client: &TcpStream, routes: &BTreeMap<SocketAddr, SocketAddr>) -> io::Result<()> {
    let Some(address) = destination(client)?.and_then(|requested| routes.get(&requested)) else {
        return client.write_all(b"HTTP/1.1 403 Forbidden\r\n\r\n");
    };
    let peer = TcpStream::connect_timeout(address, TIMEOUT)?;
    client.set_nodelay(true)?;
    peer.set_nodelay(true)?;
    client.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
    let forward = |mut from: &TcpStream, mut to: &TcpStream| {
        let _ = io::copy(&mut from, &mut to);
        let _ = to.shutdown(Shutdown::Both);
    };
    thread::scope(|scope| {
        scope.spawn(|| forward(client, &peer));
        forward(&peer, client);
    });
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn connect(proxy: SocketAddr, to: SocketAddr) -> (TcpStream, [u8; 19]) {
        let (mut stream, mut status) = (TcpStream::connect(proxy).unwrap(), [0; 19]);
        stream.write_all(format!("CONNECT {to} HTTP/1.1\r\nHost: {to}\r\n\r\n").as_bytes()).unwrap();
        stream.read_exact(&mut status).unwrap();
        (stream, status)
    }

    #[test]
    fn the_proxy_forwards_a_former_address_and_rejects_unlisted_ones() {
        let [former, peer] = [(); 2].map(|()| TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap());
        let [former_address, address] = [&former, &peer].map(|listener| listener.local_addr().unwrap());
        let proxy = start([(former_address, address)].into()).unwrap();

        let (mut client, status) = connect(proxy, former_address);
        assert_eq!(&status, b"HTTP/1.1 200 OK\r\n\r\n");
        let (mut server, mut request, mut response) = (peer.accept().unwrap().0, [0; 4], String::new());
        client.write_all(b"ping").unwrap();
        server.read_exact(&mut request).unwrap();
        server.write_all(b"pong").unwrap();
        drop(server);
        client.read_to_string(&mut response).unwrap();
        assert_eq!((&request, response.as_str()), (b"ping", "pong"));

        assert!(connect(proxy, address).1.starts_with(b"HTTP/1.1 403"));
    }
}
