//! The HTTP server of the bootstrap synchronisation daemon. It receives uploads from nginx on a Unix socket, and passes
//! them to [`host_registry::uploads`].

use std::fs::{self, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::pin::Pin;

use axum::body::{Body, Bytes, HttpBody};
use axum::extract::Request;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use tokio::runtime::Handle;
use wire::registry::{RUNTIME, UPLOAD_SOCKET};

/// Streams a request's body to a thread that may block.
struct BlockingBody {
    body: Body,
    unread: Bytes,
    runtime: Handle,
}

impl Read for BlockingBody {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.unread.is_empty() {
            let next = std::future::poll_fn(|context| Pin::new(&mut self.body).poll_frame(context));
            let Some(frame) = self.runtime.block_on(next) else { return Ok(0) };
            self.unread = frame.map_err(io::Error::other)?.into_data().unwrap_or_default();
        }
        let chunk = self.unread.split_to(buffer.len().min(self.unread.len()));
        buffer[..chunk.len()].copy_from_slice(&chunk);
        Ok(chunk.len())
    }
}

async fn handle_request(request: Request) -> Response {
    let (head, body) = request.into_parts();
    let mut body = BlockingBody { body, unread: Bytes::new(), runtime: Handle::current() };
    let work = move || host_registry::uploads::handle_request(Request::from_parts(head, &mut body as &mut dyn Read));
    match tokio::task::spawn_blocking(work).await {
        Ok(response) => response.map(Body::from),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

/// Serves until the process exits. Fails if the socket cannot be created.
pub fn serve() -> io::Result<()> {
    let path = Path::new(RUNTIME).join(UPLOAD_SOCKET);
    let _ = fs::remove_file(&path);
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
        let listener = tokio::net::UnixListener::bind(&path)?;
        // nginx's workers need access. Without the password, the socket allows nothing that the network does not.
        fs::set_permissions(&path, Permissions::from_mode(0o666))?;
        axum::serve(listener, axum::Router::new().fallback(handle_request)).await
    })
}
