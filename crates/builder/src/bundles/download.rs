//! Getting one thing over HTTP: tried again where it breaks off, from where it has got to if its digest will tell.

use std::fs::File;
use std::io::{Read, Write};
use std::path::Path;
use std::thread;
use std::time::Duration;

use net::web::retry::Backoff;
use ureq::Body;
use ureq::http::Response;
use wire::{Note, code};

use crate::bundles::unwritable;

/// So long a server may say nothing.
pub const PATIENCE: Duration = Duration::from_secs(30);
/// How long a download is retried before its first byte. Afterwards the server exists, and may be restarting.
const FIRST_CONTACT: Duration = Duration::from_secs(1);

/// Asks with these further headers.
pub type Request<'r> = &'r mut dyn FnMut(&[(&str, String)]) -> Result<Response<Body>, Note>;

pub fn is_url(text: &str) -> bool {
    text.starts_with("https://") || text.starts_with("http://")
}

/// An address without the account and the query, in which secrets stand.
pub fn shown(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return url.to_owned() };
    // A password with an unescaped `/`, `?` or `#` makes the URL invalid, and looks like its path or query.
    let rest = if url::Url::parse(url).is_ok() { rest } else { rest.rsplit('@').next().unwrap_or_default() };
    let rest = rest.split(['?', '#']).next().unwrap_or_default();
    let (server, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    format!("{scheme}://{}{path}", server.rsplit('@').next().unwrap_or_default())
}

pub fn failed(error: impl ToString) -> Note {
    Note::new(code::BUNDLE_DOWNLOAD).with("error", error)
}

/// Into a file. `resume`: what the file has is the beginning of the same thing.
pub fn to_file(request: Request<'_>, path: &Path, resume: bool, most: u64) -> Result<(), Note> {
    let mut file = File::options().create(true).append(true).open(path).map_err(unwritable)?;
    let length = |file: &File| file.metadata().map(|file| file.len()).map_err(unwritable);
    let (mut backoff, mut furthest) = (Backoff::default(), 0);
    loop {
        let at = if resume { length(&file)? } else { 0 };
        let Err(note) = from(request, &mut file, at, most) else { return Ok(()) };
        let got = length(&file)?;
        if resume && got > furthest {
            backoff = Backoff::default();
        }
        furthest = furthest.max(got);
        match backoff.next_pause(if furthest > 0 { PATIENCE } else { FIRST_CONTACT }, None) {
            Some(pause) if note.code == code::BUNDLE_DOWNLOAD => thread::sleep(pause),
            _ => return Err(note),
        }
    }
}

fn from(request: Request<'_>, file: &mut File, at: u64, most: u64) -> Result<(), Note> {
    let range: Vec<_> = (at > 0).then(|| ("range", format!("bytes={at}-"))).into_iter().collect();
    let answer = request(&range)?;
    let mut at = match answer.status().as_u16() {
        206 if at > 0 => at,
        // All of it is here already.
        416 if at > 0 => return Ok(()),
        200 => file.set_len(0).map(|()| 0).map_err(unwritable)?,
        status => return Err(Note::new("bundle-download-status").with("status", status)),
    };
    let (mut body, mut piece) =
        (net::web::Flowing::new(answer.into_body().into_reader(), PATIENCE), vec![0; 128 << 10]);
    loop {
        let count = body.read(&mut piece).map_err(failed)?;
        if count == 0 {
            return Ok(());
        }
        at += count as u64;
        if at > most {
            return Err(Note::new("bundle-download-long").with("most", most));
        }
        file.write_all(&piece[..count]).map_err(unwritable)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_secret_of_an_address_is_shown() {
        assert_eq!(shown("https://me:p/s#s@example.com/c.iso"), "https://example.com/c.iso");
        assert_eq!(shown("https://me:p@ss@example.com/a@b/c.iso?token=x#y"), "https://example.com/a@b/c.iso");
    }
}
