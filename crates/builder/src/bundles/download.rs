//! Downloads one file over HTTP, with retries. It resumes at the last offset if a digest can verify the result.

use std::fs::File;
use std::io::{Read, Write};
use std::path::Path;
use std::thread;
use std::time::Duration;

use net::web::retry::Backoff;
use ureq::Body;
use ureq::http::Response;
use wire::{Note, code};

use crate::bundles::write_error;

/// How long a server may be unresponsive.
pub const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a download is retried before its first byte. After that byte, the server is known to exist and may be
/// restarting, so retries continue for longer.
const FIRST_BYTE_TIMEOUT: Duration = Duration::from_secs(1);

/// Sends the request with these additional headers.
pub type Request<'r> = &'r mut dyn FnMut(&[(&str, String)]) -> Result<Response<Body>, Note>;

pub fn is_url(text: &str) -> bool {
    text.starts_with("https://") || text.starts_with("http://")
}

/// The URL without its credentials and query, which may contain secrets.
pub fn redact_url(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return url.to_owned() };
    // A password with an unescaped `/`, `?` or `#` makes the URL invalid, and looks like its path or query.
    let rest = if url::Url::parse(url).is_ok() { rest } else { rest.rsplit('@').next().unwrap_or_default() };
    let rest = rest.split(['?', '#']).next().unwrap_or_default();
    let (server, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    format!("{scheme}://{}{path}", server.rsplit('@').next().unwrap_or_default())
}

pub fn download_error(error: impl ToString) -> Note {
    Note::new(code::BUNDLE_DOWNLOAD).with("error", error)
}

/// Downloads to `path`. With `resume`, the file's existing content is treated as the beginning of this download.
pub fn to_file(request: Request<'_>, path: &Path, resume: bool, max_bytes: u64) -> Result<(), Note> {
    let mut file = File::options().create(true).append(true).open(path).map_err(write_error)?;
    let length = |file: &File| file.metadata().map(|file| file.len()).map_err(write_error);
    let (mut backoff, mut furthest) = (Backoff::default(), 0);
    loop {
        let offset = if resume { length(&file)? } else { 0 };
        let Err(note) = download_from(request, &mut file, offset, max_bytes) else { return Ok(()) };
        let received = length(&file)?;
        if resume && received > furthest {
            backoff = Backoff::default();
        }
        furthest = furthest.max(received);
        match backoff.next_pause(if furthest > 0 { RESPONSE_TIMEOUT } else { FIRST_BYTE_TIMEOUT }, None) {
            Some(pause) if note.code == code::BUNDLE_DOWNLOAD => thread::sleep(pause),
            _ => return Err(note),
        }
    }
}

fn download_from(request: Request<'_>, file: &mut File, offset: u64, max_bytes: u64) -> Result<(), Note> {
    let range: Vec<_> = (offset > 0).then(|| ("range", format!("bytes={offset}-"))).into_iter().collect();
    let response = request(&range)?;
    let mut offset = match response.status().as_u16() {
        206 if offset > 0 => offset,
        // The file is already complete.
        416 if offset > 0 => return Ok(()),
        200 => file.set_len(0).map(|()| 0).map_err(write_error)?,
        status => return Err(Note::new("bundle-download-status").with("status", status)),
    };
    let (mut body, mut chunk) =
        (net::web::IdleTimeoutReader::new(response.into_body().into_reader(), RESPONSE_TIMEOUT), vec![0; 128 << 10]);
    loop {
        let count = body.read(&mut chunk).map_err(download_error)?;
        if count == 0 {
            return Ok(());
        }
        offset += count as u64;
        if offset > max_bytes {
            return Err(Note::new("bundle-download-long").with("most", max_bytes));
        }
        file.write_all(&chunk[..count]).map_err(write_error)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_and_queries_are_redacted_from_urls() {
        assert_eq!(redact_url("https://me:p/s#s@example.com/c.iso"), "https://example.com/c.iso");
        assert_eq!(redact_url("https://me:p@ss@example.com/a@b/c.iso?token=x#y"), "https://example.com/a@b/c.iso");
    }
}
