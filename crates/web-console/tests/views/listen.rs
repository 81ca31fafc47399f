//! The listener of the console on the control hosts.

use std::net::Ipv4Addr;
use std::sync::Arc;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::rustls::{ServerConfig, server::ResolvesServerCertUsingSni};
use web_console::listen::serve;

#[tokio::test]
async fn plain_http_on_a_tls_port_gets_a_hint_to_use_https() {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
    let builder = ServerConfig::builder_with_provider(net::crypto::provider());
    let builder = builder.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let tls = Arc::new(builder.with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()))).into();
    tokio::spawn(serve(listener, axum::Router::new(), Some(tls)));

    client.write_all(b"GET /marker HTTP/1.1\r\nHost: marker\r\n\r\n").await.unwrap();
    let mut response = String::new();
    client.read_to_string(&mut response).await.unwrap();
    assert!(response.starts_with("HTTP/1.1 400 Bad Request\r\n"), "{response}");
    assert!(response.contains("\r\n\r\nThis port requires HTTPS.") && !response.contains("marker"), "{response}");
}
