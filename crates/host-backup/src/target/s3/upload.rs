//! An object on its way up, and what became of those that never arrived.

use std::io::{self, Write};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use md5::{Digest, Md5};
use rusty_s3::S3Action;
use rusty_s3::actions::{CompleteMultipartUpload, CreateMultipartUpload};
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::super::Object;
use super::http::{Refused, element, in_one_namespace, text};
use super::{SIGNED_FOR, Store};

/// The first parts; later ones grow, for a store takes 10,000 of them: so 880 GB fit.
const PART: usize = 16 << 20;
/// After so many parts, parts are larger by another [`PART`].
const PARTS_OF_A_SIZE: usize = 1000;
/// No upload is under way for so long.
const LOST_S: i64 = 2 * 86_400;

pub(super) struct Writing<'a> {
    store: &'a Store,
    key: String,
    buffer: Vec<u8>,
    /// Once there is more than one part.
    upload: Option<String>,
    tags: Vec<String>,
    /// Bytes in the parts that were sent.
    sent: u64,
}

impl<'a> Writing<'a> {
    pub fn new(store: &'a Store, key: String) -> Self {
        Self { store, key, buffer: Vec::new(), upload: None, tags: Vec::new(), sent: 0 }
    }

    fn part_size(&self) -> usize {
        PART * (1 + self.tags.len() / PARTS_OF_A_SIZE)
    }

    /// Sends what is gathered as the next part.
    fn send(&mut self) -> io::Result<()> {
        let (store, credentials) = (self.store, Some(&self.store.credentials));
        let upload = match &self.upload {
            Some(upload) => upload.clone(),
            None => {
                let url = CreateMultipartUpload::new(store.bucket(), credentials, &self.key).sign(SIGNED_FOR);
                let body = store.answer(|| store.agent.post(url.as_str()).send_empty())?;
                let answer = CreateMultipartUpload::parse_response(&in_one_namespace(&body))
                    .map_err(|e| io::Error::other(format!("cannot parse the response: {e}")))?;
                self.upload.insert(answer.upload_id().to_owned()).clone()
            }
        };
        let number = u16::try_from(self.tags.len() + 1).map_err(|_| io::Error::other("the object is too large"))?;
        let response = store.put(store.bucket().upload_part(credentials, &self.key, number, &upload), &self.buffer)?;
        let tag = response.headers().get("etag").and_then(|t| t.to_str().ok());
        self.tags.push(tag.ok_or_else(|| io::Error::other("the response to a part upload has no ETag"))?.to_owned());
        self.sent += self.buffer.len() as u64;
        self.buffer.clear();
        Ok(())
    }

    /// Has the parts put together. That takes a store a while: it may say "200" first and then that it failed, or do it
    /// and its answer is lost; then the upload is gone, and the object is there.
    fn complete(&self, upload: &str) -> io::Result<()> {
        let store = self.store;
        let tags = self.tags.iter().map(String::as_str);
        let action = CompleteMultipartUpload::new(store.bucket(), Some(&store.credentials), &self.key, upload, tags);
        let (url, body) = (action.sign(SIGNED_FOR), action.body());
        let mut attempts = 0;
        store.retry(|| {
            attempts += 1;
            match store.check(store.agent.post(url.as_str()).send(body.as_str())).and_then(text) {
                Ok(answer) if answer.contains("<CompleteMultipartUploadResult") => Ok(()),
                Ok(answer) => Err(Refused::read(200, &answer).into()),
                Err(error) if error.kind() == io::ErrorKind::NotFound && attempts > 1 && self.arrived() => Ok(()),
                Err(error) => Err(error),
            }
        })
    }

    /// Whether the whole object is there.
    fn arrived(&self) -> bool {
        let store = self.store;
        let url = store.bucket().head_object(Some(&store.credentials), &self.key).sign(SIGNED_FOR);
        let length = store
            .attempt(|| store.agent.head(url.as_str()).call())
            .ok()
            .and_then(|r| r.headers().get("content-length")?.to_str().ok()?.parse().ok());
        length == Some(self.sent)
    }
}

impl Write for Writing<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.buffer.len() >= self.part_size() {
            self.send()?;
        }
        let taken = bytes.len().min(self.part_size() - self.buffer.len());
        self.buffer.extend_from_slice(&bytes[..taken]);
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Object for Writing<'_> {
    fn finish(mut self: Box<Self>) -> io::Result<()> {
        let Some(upload) = self.upload.clone() else {
            let (store, credentials) = (self.store, Some(&self.store.credentials));
            return store.put(store.bucket().put_object(credentials, &self.key), &self.buffer).map(|_| ());
        };
        if !self.buffer.is_empty() {
            self.send()?;
        }
        self.complete(&upload)?;
        self.upload = None;
        Ok(())
    }
}

impl Drop for Writing<'_> {
    fn drop(&mut self) {
        if let Some(upload) = &self.upload {
            let _ = self.store.abort(&self.key, upload);
        }
    }
}

impl Store {
    /// Puts an object or a part, with its sum: a bucket that keeps objects from being deleted takes none without.
    fn put<'a>(&'a self, mut action: impl S3Action<'a>, bytes: &[u8]) -> io::Result<super::Response> {
        let sum = STANDARD.encode(Md5::digest(bytes));
        action.headers_mut().insert("content-md5", sum.clone());
        let url = action.sign(SIGNED_FOR);
        self.attempt(|| self.agent.put(url.as_str()).header("content-md5", &sum).send(bytes))
    }

    fn abort(&self, key: &str, upload: &str) -> io::Result<()> {
        let action = self.bucket().abort_multipart_upload(Some(&self.credentials), key, upload);
        let url = action.sign(SIGNED_FOR);
        self.answer(|| self.agent.delete(url.as_str()).call()).map(|_| ())
    }

    /// Takes back uploads that were cut off long ago: a store keeps their parts, unseen and paid for. `own` says whether an
    /// object of that name is this host's to write.
    pub fn forget_lost(&self, own: &dyn Fn(&str) -> bool, now_s: i64) -> io::Result<()> {
        // The bucket itself, as an object without a name.
        let mut action = self.bucket().get_object(Some(&self.credentials), "");
        action.query_mut().insert("uploads", "");
        action.query_mut().insert("prefix", self.prefix.as_str());
        let url = action.sign(SIGNED_FOR);
        let body = self.answer(|| self.agent.get(url.as_str()).call())?;
        for upload in body.split("<Upload>").skip(1) {
            let part = |name| element(upload, name);
            let (Some(key), Some(id)) = (part("Key"), part("UploadId")) else { continue };
            let begun = part("Initiated").and_then(|t| OffsetDateTime::parse(t, &Rfc3339).ok());
            let lost = begun.is_some_and(|t| now_s - t.unix_timestamp() > LOST_S);
            if lost && key.strip_prefix(&self.prefix).is_some_and(own) {
                self.abort(key, id)?;
            }
        }
        Ok(())
    }
}
