//! Reads an object in ranges, each of which can be retried.

use std::io::{self, Read};

use rusty_s3::S3Action;
use ureq::BodyReader;

use super::http::{ErrorResponse, Response};
use super::{SIGNATURE_VALIDITY, Store};

pub(super) const RANGE_BYTES: u64 = 16 << 20;

pub(super) struct Download<'a> {
    store: &'a Store,
    key: String,
    offset: u64,
    /// The object's size, known after the first range. Later ranges must not exceed it, or Alibaba's OSS returns the
    /// whole object.
    size: Option<u64>,
    /// The rest of the response of a store that ignored the range.
    stream: Option<BodyReader<'static>>,
    buffer: io::Cursor<Vec<u8>>,
}

impl<'a> Download<'a> {
    /// Fetches the first range, so that a missing object is reported at once.
    pub fn start(store: &'a Store, key: String) -> io::Result<Self> {
        let mut download = Self { store, key, offset: 0, size: None, stream: None, buffer: io::Cursor::default() };
        download.refill().map(|()| download)
    }

    fn refill(&mut self) -> io::Result<()> {
        let store = self.store;
        let bytes = store.retry(|| self.fetch())?;
        self.offset += bytes.len() as u64;
        if bytes.is_empty() {
            self.size = Some(self.offset);
        }
        self.buffer = io::Cursor::new(bytes);
        Ok(())
    }

    /// Returns no bytes at the end of the object.
    fn fetch(&mut self) -> io::Result<Vec<u8>> {
        let mut stream = match self.stream.take() {
            Some(stream) => stream,
            None => match self.request() {
                Err(error)
                    if self.size.is_none() && ErrorResponse::from_io(&error).is_some_and(|r| r.status == 416) =>
                {
                    return Ok(Vec::new());
                }
                Ok(response) if response.status() == 206 => return self.read_partial(response),
                full_response => {
                    let mut stream = full_response?.into_body().into_reader();
                    if io::copy(&mut stream.by_ref().take(self.offset), &mut io::sink())? < self.offset {
                        return Err(io::ErrorKind::UnexpectedEof.into());
                    }
                    stream
                }
            },
        };
        let mut bytes = Vec::new();
        stream.by_ref().take(RANGE_BYTES).read_to_end(&mut bytes)?;
        self.stream = Some(stream);
        Ok(bytes)
    }

    fn request(&self) -> io::Result<Response> {
        let store = self.store;
        let url = store.bucket().get_object(Some(&store.credentials), &self.key).sign(SIGNATURE_VALIDITY);
        let end = (self.offset + RANGE_BYTES).min(self.size.unwrap_or(u64::MAX));
        store.check_status(
            store.agent.get(url.as_str()).header("range", format!("bytes={}-{}", self.offset, end - 1)).call(),
        )
    }

    fn read_partial(&mut self, response: Response) -> io::Result<Vec<u8>> {
        let range = response.headers().get("content-range").and_then(|value| content_range(value.to_str().ok()?));
        let (start, size) = range.unwrap_or((self.offset, None));
        if start != self.offset || self.size.zip(size).is_some_and(|(before, now)| before != now) {
            return Err(io::Error::other(
                "the store returned the wrong range, or the object changed during the download",
            ));
        }
        self.size = self.size.or(size);
        let mut bytes = Vec::new();
        response.into_body().into_reader().take(RANGE_BYTES).read_to_end(&mut bytes)?;
        if bytes.is_empty() && self.size.is_some_and(|size| self.offset < size) {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(bytes)
    }
}

/// The start and the object size in `bytes 0-99/1234`. The size may be `*`.
fn content_range(header: &str) -> Option<(u64, Option<u64>)> {
    let (range, size) = header.strip_prefix("bytes ")?.split_once('/')?;
    Some((range.split_once('-')?.0.parse().ok()?, size.parse().ok()))
}

impl Read for Download<'_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        loop {
            let read = self.buffer.read(out)?;
            if read > 0 || out.is_empty() || self.size.is_some_and(|size| self.offset >= size) {
                return Ok(read);
            }
            self.refill()?;
        }
    }
}
