use std::io;
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use host_system::tls::TlsFiles;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;
use tokio_rustls::{TlsAcceptor, TlsConnector, client, server};

const PACKET: &[u8] = b"\x01\0\0\0x";
const MAX_RECORDS: usize = 4;
/// Long enough for bytes to arrive if they were wrongly passed on.
const QUIET: Duration = Duration::from_millis(100);

/// Certificates for 127.0.0.1 and 127.0.0.2 from one CA, and one for 127.0.0.1 from another CA.
fn certificates(directory: &std::path::Path) -> [TlsFiles; 3] {
    let write = |name: String, text: String| {
        std::fs::write(directory.join(&name), text).unwrap();
        directory.join(name)
    };
    let issuers = [(); 2].map(|()| {
        let mut params = rcgen::CertificateParams::default();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        rcgen::CertifiedIssuer::self_signed(params, rcgen::KeyPair::generate().unwrap()).unwrap()
    });
    [("127.0.0.1", 0), ("127.0.0.2", 0), ("127.0.0.1", 1)].map(|(address, issuer)| {
        let (params, key) = (rcgen::CertificateParams::new([address.to_owned()]), rcgen::KeyPair::generate().unwrap());
        TlsFiles {
            ca: write("ca".to_owned(), issuers[0].pem()),
            certificate: write(
                format!("{address}-{issuer}.crt"),
                params.unwrap().signed_by(&key, &issuers[issuer]).unwrap().pem(),
            ),
            key: write(format!("{address}-{issuer}.key"), key.serialize_pem()),
        }
    })
}

struct Peers {
    replica: client::TlsStream<TcpStream>,
    source: server::TlsStream<TcpStream>,
    /// Each flush takes one result from here.
    flushes: mpsc::Sender<io::Result<()>>,
    forwarder: JoinHandle<io::Result<()>>,
}

/// The arguments select from [`certificates`]. The forwarder has the first.
async fn connect(of_replica: usize, of_source: usize) -> io::Result<Peers> {
    let directory = tempfile::tempdir()?;
    let files = certificates(directory.path());
    let (near, far) = (TcpListener::bind("127.0.0.1:0").await?, TcpListener::bind("127.0.0.1:0").await?);
    let (near_address, far_address, own) = (near.local_addr()?, far.local_addr()?, files[0].clone());
    let (flushes, results) = mpsc::channel();
    let results = Arc::new(Mutex::new(results));
    let flush = move || results.lock().unwrap().recv().map_err(io::Error::other)?;
    let forwarder = tokio::spawn(async move {
        super::connection::forward(near.accept().await?.0, far_address, &own, MAX_RECORDS, flush).await
    });
    let replica = async {
        let mut stream = TcpStream::connect(near_address).await?;
        stream.read_exact(&mut [0; PACKET.len()]).await?;
        stream.write_all(PACKET).await?;
        let connector = TlsConnector::from(Arc::new(files[of_replica].skew_tolerant_client().unwrap()));
        connector.connect(near_address.ip().into(), stream).await
    };
    let source = async {
        let (mut stream, _) = far.accept().await?;
        stream.write_all(PACKET).await?;
        stream.read_exact(&mut [0; PACKET.len()]).await?;
        TlsAcceptor::from(Arc::new(files[of_source].skew_tolerant_server().unwrap())).accept(stream).await
    };
    let (replica, source) = tokio::try_join!(replica, source)?;
    Ok(Peers { replica, source, flushes, forwarder })
}

impl Peers {
    /// Sends each byte in a TLS record of its own, and waits until the forwarder has read them.
    async fn acknowledge(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.replica.write_all(&[*byte]).await.unwrap();
            self.replica.flush().await.unwrap();
        }
        // The forwarder prefers the replica's records to an event.
        self.source.write_all(b"event").await.unwrap();
        self.source.flush().await.unwrap();
        self.replica.read_exact(&mut [0; 5]).await.unwrap();
        assert!(tokio::time::timeout(QUIET, self.source.fill_buf()).await.is_err(), "passed on before a flush");
    }

    async fn next_record(&mut self) -> Vec<u8> {
        let record = self.source.fill_buf().await.map(<[u8]>::to_vec).unwrap_or_default();
        self.source.consume(record.len());
        record
    }
}

#[tokio::test]
async fn acknowledgements_wait_for_a_later_flush_and_share_it() {
    let mut peers = connect(0, 0).await.unwrap();
    peers.acknowledge(b"a").await;
    peers.acknowledge(b"bcd").await;
    peers.flushes.send(Ok(())).unwrap();
    assert_eq!(peers.next_record().await, b"a");
    // The first flush began before the others were sent.
    peers.acknowledge(b"").await;
    peers.flushes.send(Ok(())).unwrap();
    for expected in [b"b", b"c", b"d"] {
        assert_eq!(peers.next_record().await, expected);
    }
    assert_eq!(peers.next_record().await, b"", "the limit of records ends the connection");
}

#[tokio::test]
async fn a_failed_flush_closes_the_connection_without_an_acknowledgement() {
    let mut peers = connect(0, 0).await.unwrap();
    peers.acknowledge(b"a").await;
    peers.flushes.send(Err(io::Error::other("EIO"))).unwrap();
    assert_eq!(peers.next_record().await, b"");
    assert_eq!(peers.forwarder.await.unwrap().unwrap_err().to_string(), "EIO");
}

#[tokio::test]
async fn the_source_is_disconnected_with_the_replica_even_during_a_flush() {
    let mut peers = connect(0, 0).await.unwrap();
    peers.acknowledge(b"a").await;
    peers.replica.shutdown().await.unwrap();
    assert_eq!(peers.next_record().await, b"");
}

#[tokio::test]
async fn a_foreign_client_and_another_host_as_the_source_are_refused() {
    assert!(connect(2, 0).await.is_err());
    assert!(connect(0, 1).await.is_err());
}
