//! HTTP for the keeper of a bootstrap host, which takes uploads from nginx at a socket. What they mean is
//! [`host_registry::uploads`]' to say.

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

/// A request's body as it comes, for a thread that may wait.
struct Waiting {
    body: Body,
    rest: Bytes,
    runtime: Handle,
}

impl Read for Waiting {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.rest.is_empty() {
            let next = std::future::poll_fn(|context| Pin::new(&mut self.body).poll_frame(context));
            let Some(frame) = self.runtime.block_on(next) else { return Ok(0) };
            self.rest = frame.map_err(io::Error::other)?.into_data().unwrap_or_default();
        }
        let piece = self.rest.split_to(buffer.len().min(self.rest.len()));
        buffer[..piece.len()].copy_from_slice(&piece);
        Ok(piece.len())
    }
}

async fn answer(request: Request) -> Response {
    let (head, body) = request.into_parts();
    let mut body = Waiting { body, rest: Bytes::new(), runtime: Handle::current() };
    let work = move || host_registry::uploads::answer(Request::from_parts(head, &mut body as &mut dyn Read));
    match tokio::task::spawn_blocking(work).await {
        Ok(answer) => answer.map(Body::from),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

/// Serves until the process ends.
///
/// # Errors
/// When there can be no socket.
pub fn serve() -> io::Result<()> {
    let path = Path::new(RUNTIME).join(UPLOAD_SOCKET);
    let _ = fs::remove_file(&path);
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
        let listener = tokio::net::UnixListener::bind(&path)?;
        // For nginx's workers. Nobody gets further without the password than over the network.
        fs::set_permissions(&path, Permissions::from_mode(0o666))?;
        axum::serve(listener, axum::Router::new().fallback(answer)).await
    })
}
