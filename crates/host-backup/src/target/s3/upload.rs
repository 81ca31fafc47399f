//! Uploads an object, and aborts interrupted uploads.

use std::io::{self, Write};
use std::iter;
use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use md5::{Digest, Md5};
use rusty_s3::actions::{CompleteMultipartUpload, CreateMultipartUpload};
use rusty_s3::{Method, S3Action};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::super::Object;
use super::http::{ErrorResponse, element, normalize_namespace, read_body};
use super::{SIGNATURE_VALIDITY, Store};

/// The size of the first parts. S3 allows 10,000 parts, so later parts are larger, which allows objects of 880 GB.
const PART_BYTES: usize = 16 << 20;
/// The part size grows by [`PART_BYTES`] after every this many parts.
const PARTS_PER_SIZE: usize = 1000;
/// An unfinished upload of this age counts as abandoned.
const ABANDONED_AFTER_S: i64 = 2 * 86_400;

pub(super) struct Upload<'a> {
    store: &'a Store,
    key: String,
    buffer: Vec<u8>,
    /// The multipart upload ID, once there is more than one part.
    upload_id: Option<String>,
    etags: Vec<String>,
    sent_bytes: u64,
}

impl<'a> Upload<'a> {
    pub fn new(store: &'a Store, key: String) -> Self {
        Self { store, key, buffer: Vec::new(), upload_id: None, etags: Vec::new(), sent_bytes: 0 }
    }

    fn part_size(&self) -> usize {
        PART_BYTES * (1 + self.etags.len() / PARTS_PER_SIZE)
    }

    /// Sends the buffer as the next part.
    fn send_part(&mut self) -> io::Result<()> {
        let (store, credentials) = (self.store, Some(&self.store.credentials));
        let upload = match &self.upload_id {
            Some(upload) => upload.clone(),
            None => {
                let body = store.start_upload(&self.key)?;
                let answer = CreateMultipartUpload::parse_response(&normalize_namespace(&body))
                    .map_err(|e| io::Error::other(format!("cannot parse the response: {e}")))?;
                self.upload_id.insert(answer.upload_id().to_owned()).clone()
            }
        };
        let number = u16::try_from(self.etags.len() + 1).map_err(|_| io::Error::other("the object is too large"))?;
        let response = store.put(store.bucket().upload_part(credentials, &self.key, number, &upload), &self.buffer)?;
        let tag = response.headers().get("etag").and_then(|t| t.to_str().ok());
        self.etags.push(tag.ok_or_else(|| io::Error::other("the response to a part upload has no ETag"))?.to_owned());
        self.sent_bytes += self.buffer.len() as u64;
        self.buffer.clear();
        Ok(())
    }

    /// Completes the multipart upload, which takes a while. The store may send status 200 and then an error. Or it may
    /// succeed and the response is lost: a retry then finds no upload, but the object exists.
    fn complete(&self, upload: &str) -> io::Result<()> {
        let store = self.store;
        let tags = self.etags.iter().map(String::as_str);
        let action = CompleteMultipartUpload::new(store.bucket(), Some(&store.credentials), &self.key, upload, tags);
        let (url, body) = (action.sign(SIGNATURE_VALIDITY), action.body().map_err(io::Error::other)?);
        let mut attempts = 0;
        store.retry(|| {
            attempts += 1;
            match store.check_status(store.agent.post(url.as_str()).send(body.as_str())).and_then(read_body) {
                Ok(answer) if answer.contains("<CompleteMultipartUploadResult") => Ok(()),
                Ok(answer) => Err(ErrorResponse::parse(200, &answer).into()),
                Err(error) if error.kind() == io::ErrorKind::NotFound && attempts > 1 && self.is_stored() => Ok(()),
                Err(error) => Err(error),
            }
        })
    }

    /// Whether the store has the complete object.
    fn is_stored(&self) -> bool {
        let store = self.store;
        let url = store.bucket().head_object(Some(&store.credentials), &self.key).sign(SIGNATURE_VALIDITY);
        let length = store
            .request_with_retries(|| store.agent.head(url.as_str()).call())
            .ok()
            .and_then(|r| r.headers().get("content-length")?.to_str().ok()?.parse().ok());
        length == Some(self.sent_bytes)
    }
}

impl Write for Upload<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.buffer.len() >= self.part_size() {
            self.send_part()?;
        }
        let taken = bytes.len().min(self.part_size() - self.buffer.len());
        self.buffer.extend_from_slice(&bytes[..taken]);
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Object for Upload<'_> {
    fn finish(mut self: Box<Self>) -> io::Result<()> {
        let Some(upload) = self.upload_id.clone() else {
            let (store, credentials) = (self.store, Some(&self.store.credentials));
            return store.put(store.bucket().put_object(credentials, &self.key), &self.buffer).map(|_| ());
        };
        if !self.buffer.is_empty() {
            self.send_part()?;
        }
        self.complete(&upload)?;
        self.upload_id = None;
        Ok(())
    }
}

impl Drop for Upload<'_> {
    fn drop(&mut self) {
        if let Some(upload) = &self.upload_id {
            let _ = self.store.abort(&self.key, upload);
        }
    }
}

impl Store {
    /// Puts an object or a part with its MD5 digest, which a bucket with Object Lock requires.
    fn put<'a>(&'a self, mut action: impl S3Action<'a>, bytes: &[u8]) -> io::Result<super::Response> {
        let sum = STANDARD.encode(Md5::digest(bytes));
        action.headers_mut().insert("content-md5", sum.clone());
        let url = action.sign(SIGNATURE_VALIDITY);
        self.request_with_retries(|| self.agent.put(url.as_str()).header("content-md5", &sum).send(bytes))
    }

    /// Sends `?uploads` without a value, as S3 specifies. The library's action sends `?uploads=1`, which some stores reject.
    fn start_upload(&self, key: &str) -> io::Result<String> {
        let (bucket, credentials) = (self.bucket(), &self.credentials);
        let url = rusty_s3::signing::sign(
            &SystemTime::now().try_into().map_err(io::Error::other)?,
            Method::Post,
            bucket.object_url(key),
            credentials.key(),
            credentials.secret(),
            credentials.token(),
            bucket.region(),
            SIGNATURE_VALIDITY.as_secs(),
            iter::once(("uploads", "")),
            iter::empty(),
        );
        self.send(|| self.agent.post(url.as_str()).send_empty())
    }

    fn abort(&self, key: &str, upload: &str) -> io::Result<()> {
        let action = self.bucket().abort_multipart_upload(Some(&self.credentials), key, upload);
        let url = action.sign(SIGNATURE_VALIDITY);
        self.send(|| self.agent.delete(url.as_str()).call()).map(|_| ())
    }

    /// Aborts old interrupted uploads, whose parts are invisible but still billed. `is_own` reports whether this host
    /// writes the object of that name.
    pub fn abort_stale_uploads(&self, is_own: &dyn Fn(&str) -> bool, now_s: i64) -> io::Result<()> {
        // The bucket itself, as an object without a name.
        let mut action = self.bucket().get_object(Some(&self.credentials), "");
        action.query_mut().insert("uploads", "");
        action.query_mut().insert("prefix", self.prefix.as_str());
        let url = action.sign(SIGNATURE_VALIDITY);
        let body = self.send(|| self.agent.get(url.as_str()).call())?;
        for upload in body.split("<Upload>").skip(1) {
            let part = |name| element(upload, name);
            let (Some(key), Some(id)) = (part("Key"), part("UploadId")) else { continue };
            let initiated = part("Initiated").and_then(|t| OffsetDateTime::parse(t, &Rfc3339).ok());
            let is_abandoned = initiated.is_some_and(|t| now_s - t.unix_timestamp() > ABANDONED_AFTER_S);
            if is_abandoned && key.strip_prefix(&self.prefix).is_some_and(is_own) {
                self.abort(key, id)?;
            }
        }
        Ok(())
    }
}
