//! The built front end. `scripts/web` writes it to `assets/`, so that building the binary needs no Node.js.

use axum::http::{Method, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use include_dir::{Dir, include_dir};

use crate::error::ApiError;

static ASSETS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/assets");

/// Serves a static file, or `index.html` for a route of the single-page application.
pub async fn serve(method: Method, uri: Uri) -> Response {
    let path = uri.path().trim_start_matches('/');
    // The names of these files contain a hash of their content.
    let is_immutable = path.starts_with("static/");
    let is_page = !is_immutable && !crate::guard::is_api(&uri);
    let Some(file) = ASSETS.get_file(path).or_else(|| ASSETS.get_file("index.html").filter(|_| is_page)) else {
        return ApiError::not_found().into_response();
    };
    if method != Method::GET && method != Method::HEAD {
        return (StatusCode::METHOD_NOT_ALLOWED, [(header::ALLOW, "GET, HEAD")]).into_response();
    }
    let content_type = match file.path().extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("svg") => "image/svg+xml",
        Some("woff2") => "font/woff2",
        _ => "text/plain; charset=utf-8",
    };
    let cache = if is_immutable { "max-age=31536000, immutable" } else { "no-cache" };
    ([(header::CONTENT_TYPE, content_type), (header::CACHE_CONTROL, cache)], file.contents()).into_response()
}
