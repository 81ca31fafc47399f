//! HTTP/2 health checks: a ping, and one call of the gRPC health service. The caller sets the timeout.

use std::io;

use bytes::Bytes;
use futures_util::FutureExt;
use h2::client::SendRequest;
use h2::{Ping, PingPong, Reason};
use tokio::io::{AsyncRead, AsyncWrite};

/// Large enough for all data that a check sends.
const SEND_QUEUE_BYTES: usize = 16 * 1024;

pub(super) trait Stream: AsyncRead + AsyncWrite + Unpin {}
impl<T: AsyncRead + AsyncWrite + Unpin> Stream for T {}

pub(super) async fn ping(stream: &mut dyn Stream) -> io::Result<()> {
    with_connection(stream, async |_, mut pings| pings.ping(Ping::opaque()).await.map(drop)).await
}

/// The serving status of `service`, or `None` if the call has failed. Only a successful call has a message, so the
/// response headers are not checked.
pub(super) async fn health(
    stream: &mut dyn Stream,
    tls: bool,
    authority: &str,
    service: &str,
) -> io::Result<Option<u8>> {
    let scheme = if tls { "https" } else { "http" };
    let request = http::Request::post(format!("{scheme}://{authority}/grpc.health.v1.Health/Check"))
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .header("user-agent", "quorate")
        .body(())
        .map_err(io::Error::other)?;
    // An uncompressed `HealthCheckRequest`, whose first field is the name.
    let message = [&[0x0a][..], &varint(service.len()), service.as_bytes()].concat();
    let body = [&[0][..], &(message.len() as u32).to_be_bytes(), &message].concat();
    let mut received = Vec::new();
    with_connection(stream, async |client, _| match unary_call(client, request, body, &mut received).await {
        // A stream reset ends the call, but is not a connection failure.
        Err(error) if error.is_reset() => Ok(()),
        result => result,
    })
    .await?;
    Ok(match received[..] {
        [0, _, _, _, _, 0x08, status, ..] => Some(status),
        // Protocol Buffers omit the default, `UNKNOWN`.
        [0, 0, 0, 0, 0] => Some(0),
        _ => None,
    })
}

/// Appends the response body to `received`. The flow control window is never extended, which limits it to 64 KiB.
async fn unary_call(
    mut client: SendRequest<Bytes>,
    request: http::Request<()>,
    body: Vec<u8>,
    received: &mut Vec<u8>,
) -> Result<(), h2::Error> {
    let (response, mut sender) = client.send_request(request, false)?;
    sender.send_data(body.into(), true)?;
    let mut chunks = response.await?.into_body();
    while let Some(chunk) = chunks.data().await {
        received.extend(chunk?);
    }
    Ok(())
}

/// Runs `call` on a new HTTP/2 connection, and ends the connection with `GOAWAY`.
async fn with_connection<T>(
    stream: &mut dyn Stream,
    call: impl AsyncFnOnce(SendRequest<Bytes>, PingPong) -> Result<T, h2::Error>,
) -> io::Result<T> {
    // Writes pass through a queue, and their errors are ignored. An HTTP/1 server responds and closes, and `h2` would
    // report its own failed `GOAWAY` instead of the invalid response.
    let (reader, mut writer) = tokio::io::split(stream);
    let (queue, mut queued) = tokio::io::duplex(SEND_QUEUE_BYTES);
    let session = async {
        let (client, mut connection) = h2::client::handshake(tokio::io::join(reader, queue)).await?;
        let pings = connection.ping_pong().ok_or(Reason::INTERNAL_ERROR)?;
        let mut call = std::pin::pin!(call(client.clone(), pings));
        tokio::select! {
            biased;
            result = &mut call => {
                // Once all client handles are dropped, polling the connection queues its `GOAWAY`.
                drop(client);
                let _ = connection.now_or_never();
                result
            }
            closed = &mut connection => match call.now_or_never() {
                // The response arrived together with the end of the connection.
                Some(result) => result,
                // After a graceful close, only the client handle has the error.
                None => Err(closed.and(client.ready().await).err().unwrap_or(Reason::NO_ERROR.into())),
            },
        }
    };
    let (result, _) = tokio::join!(session, tokio::io::copy(&mut queued, &mut writer));
    result.map_err(to_io_error)
}

/// `InvalidData` if the server violates the protocol, and `ConnectionAborted` if it sends `GOAWAY`.
fn to_io_error(error: h2::Error) -> io::Error {
    let is_violation = error.is_library();
    match error.into_io() {
        // This is how `h2` reports the end of the input.
        Some(error) if error.kind() == io::ErrorKind::BrokenPipe => io::ErrorKind::UnexpectedEof.into(),
        Some(error) => error,
        None if is_violation => io::ErrorKind::InvalidData.into(),
        None => io::ErrorKind::ConnectionAborted.into(),
    }
}

/// Seven bits per byte, lowest first, as in Protocol Buffers.
fn varint(mut number: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
    bytes
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::{TcpListener, TcpStream};

    use super::*;

    /// The client's and the server's end of a loopback connection.
    async fn socket_pair() -> (TcpStream, TcpStream) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        (client, listener.accept().await.unwrap().0)
    }

    /// Connects to an HTTP/2 server that responds with these `DATA` frames.
    async fn grpc_server(chunks: Vec<&'static [u8]>) -> TcpStream {
        let (client, server) = socket_pair().await;
        tokio::spawn(async move {
            let mut connection = h2::server::handshake(server).await.unwrap();
            while let Some(Ok((request, mut respond))) = connection.accept().await {
                assert_eq!(request.uri(), "http://web.test/grpc.health.v1.Health/Check");
                let mut body = respond.send_response(http::Response::new(()), false).unwrap();
                for chunk in &chunks {
                    body.send_data(Bytes::from_static(chunk), false).unwrap();
                }
                body.send_trailers(http::HeaderMap::new()).unwrap();
            }
        });
        client
    }

    /// Connects to a server that responds with these bytes and closes.
    async fn raw_server(response: Vec<u8>) -> TcpStream {
        let (client, mut server) = socket_pair().await;
        tokio::spawn(async move {
            assert_ne!(server.read(&mut [0; 4096]).await.unwrap(), 0);
            server.write_all(&response).await.unwrap();
        });
        client
    }

    async fn status(mut stream: TcpStream) -> Result<Option<u8>, io::ErrorKind> {
        health(&mut stream, false, "web.test", "").await.map_err(|error| error.kind())
    }

    #[tokio::test]
    async fn the_grpc_serving_status_is_parsed_from_the_response() {
        for (chunks, expected) in [
            (vec![&[0, 0, 0, 0, 2, 8, 1][..]], Some(1)),
            (vec![&[0, 0, 0, 0, 2, 8, 2]], Some(2)),
            (vec![&[0; 5]], Some(0)),
            (vec![], None),
            (vec![b"404 page not found"], None),
        ] {
            assert_eq!(status(grpc_server(chunks.clone()).await).await, Ok(expected), "{chunks:?}");
        }
        assert_eq!([varint(0), varint(127), varint(255)], [vec![0], vec![127], vec![0xff, 1]]);
    }

    /// The frames are built by hand, because the `h2` server cannot pad them.
    #[tokio::test]
    async fn padding_is_skipped_and_goaway_aborts_the_call() {
        let frame = |kind, flags, stream, payload: &[u8]| {
            [&[0, 0, payload.len() as u8, kind, flags, 0, 0, 0, stream], payload].concat()
        };
        let (settings, goaway) = (frame(4, 0, 0, &[]), frame(7, 0, 0, &[0; 8]));
        let (status_200, trailers) = (frame(1, 4, 1, &[0x88]), frame(1, 5, 1, &[]));
        let (padded, rest) = (frame(0, 8, 1, &[2, 0, 0, 0, 0, 0]), frame(0, 0, 1, &[0, 2, 8, 1]));
        let response = [settings.clone(), status_200, padded, rest, trailers].concat();
        assert_eq!(status(raw_server(response).await).await, Ok(Some(1)));
        let response = [settings, goaway].concat();
        assert_eq!(status(raw_server(response).await).await, Err(io::ErrorKind::ConnectionAborted));
    }

    #[tokio::test]
    async fn only_an_http2_server_passes_the_ping() {
        ping(&mut grpc_server(Vec::new()).await).await.unwrap();
        for (response, expected) in
            [("HTTP/1.1 400 Bad Request\r\n\r\n", io::ErrorKind::InvalidData), ("", io::ErrorKind::UnexpectedEof)]
        {
            assert_eq!(ping(&mut raw_server(response.into()).await).await.unwrap_err().kind(), expected);
        }
    }
}
