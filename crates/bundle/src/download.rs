//! Getting one thing over HTTP: tried again where it breaks off, from where it has got to if its digest will tell.

use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;
use std::thread;
use std::time::Duration;

use ureq::Body;
use ureq::http::Response;
use wire::Note;

use crate::unwritable;

/// So long a server may say nothing.
pub const PATIENCE: Duration = Duration::from_secs(30);
/// In a row, without a further byte.
const TRIES: u32 = 3;

/// Asks with these further headers.
pub type Request<'r> = &'r mut dyn FnMut(&[(&str, String)]) -> Result<Response<Body>, Note>;

pub fn is_url(text: &str) -> bool {
    text.starts_with("https://") || text.starts_with("http://")
}

/// An address without the account and the query, in which secrets stand.
pub fn shown(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return url.to_owned() };
    let rest = rest.split(['?', '#']).next().unwrap_or_default();
    let (server, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    format!("{scheme}://{}{path}", server.rsplit('@').next().unwrap_or_default())
}

fn failed(error: impl ToString) -> Note {
    Note::new("bundle-download").with("error", error)
}

pub fn get(agent: &ureq::Agent, url: &str, headers: &[(&str, String)]) -> Result<Response<Body>, Note> {
    let request = headers.iter().fold(agent.get(url), |request, (name, value)| request.header(*name, value));
    request.call().map_err(|error| {
        let tls = match &error {
            ureq::Error::Io(error) if error.kind() == io::ErrorKind::InvalidData => error.to_string(),
            ureq::Error::Rustls(error) => error.to_string(),
            _ => return failed(host::web::plain(error)),
        };
        Note::new("bundle-download-tls").with("error", tls)
    })
}

/// Into a file. `resume`: what the file has is the beginning of the same thing.
pub fn to_file(request: Request<'_>, path: &Path, resume: bool, most: u64) -> Result<(), Note> {
    let mut file = File::options().create(true).append(true).open(path).map_err(unwritable)?;
    let length = |file: &File| file.metadata().map(|file| file.len()).map_err(unwritable);
    let (mut tries, mut furthest) = (0, 0);
    loop {
        let at = if resume { length(&file)? } else { 0 };
        let Err(note) = from(request, &mut file, at, most) else { return Ok(()) };
        let busy = note.args.get("status").is_some_and(|status| status.starts_with('5') || status == "429");
        let got = if resume { length(&file)? } else { 0 };
        tries = if got > furthest { 1 } else { tries + 1 };
        furthest = furthest.max(got);
        if tries >= TRIES || !(busy || note.code == "bundle-download") {
            return Err(note);
        }
        thread::sleep(Duration::from_millis(300) * tries);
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
        (host::web::Flowing::new(answer.into_body().into_reader(), PATIENCE), vec![0; 128 << 10]);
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
        assert_eq!(shown("https://me:p@ss@example.com/a@b/c.iso?token=x#y"), "https://example.com/a@b/c.iso");
    }
}
