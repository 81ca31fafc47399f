//! A client for an S3-compatible store, using signed requests over HTTP (Signature Version 4).
//!
//! Objects are uploaded in parts and downloaded in ranges, so that every request is short and can be retried. One part
//! at a time is in memory. Comments name the stores that differ from Amazon S3, and how.

mod download;
mod http;
#[cfg(test)]
mod tests;
mod upload;

use std::fmt;
use std::io::{self, Read};
use std::sync::OnceLock;
use std::time::Duration;

use host_system::Error;
use rusty_s3::actions::ListObjectsV2;
use rusty_s3::{Bucket, S3Action, UrlStyle};
use wire::Note;
use wire::backup::Credentials;

use super::Object;
use download::Download;
use http::{ErrorResponse, RESPONSE_TIMEOUT, Response, RetryPolicy, normalize_namespace, read_body};
use upload::Upload;

/// How long a signed request is valid. This is longer than any request takes.
const SIGNATURE_VALIDITY: Duration = Duration::from_secs(900);
/// The error codes of stores that require virtual-hosted URLs: Alibaba's OSS, and Tencent's COS for buckets since 2024.
const VIRTUAL_HOST_REQUIRED: [&str; 2] = ["SecondLevelDomainForbidden", "PathStyleDomainForbidden"];

pub struct Store {
    /// The bucket with path-style URLs and, if possible, with virtual-hosted ones.
    path_style: Bucket,
    virtual_hosted: Option<Bucket>,
    /// The style that the store accepts, detected on first use.
    url_style: OnceLock<UrlStyle>,
    credentials: rusty_s3::Credentials,
    /// The key prefix, with a trailing slash.
    prefix: String,
    agent: ureq::Agent,
    retries: RetryPolicy,
}

impl Store {
    pub fn new(
        endpoint: &str,
        bucket: &str,
        prefix: String,
        region: &str,
        proxy: Option<&str>,
        credentials: &Credentials,
    ) -> Result<Self, Error> {
        let (Some(access), Some(secret)) = (&credentials.access_key, &credentials.secret_key) else {
            return Err(Error::Noted(Note::new("backup-no-credentials")));
        };
        let invalid = |e: &dyn fmt::Display| Error::Other(format!("{endpoint} is not a valid S3 endpoint: {e}"));
        let with_style = |style| {
            let url = endpoint.parse().map_err(|e| invalid(&e))?;
            Bucket::new(url, style, bucket.to_owned(), region.to_owned()).map_err(|e| invalid(&e))
        };
        Ok(Self {
            path_style: with_style(UrlStyle::Path)?,
            virtual_hosted: with_style(UrlStyle::VirtualHost).ok(),
            url_style: OnceLock::new(),
            credentials: rusty_s3::Credentials::new(access.expose(), secret.expose()),
            prefix,
            agent: net::web::client(RESPONSE_TIMEOUT, RESPONSE_TIMEOUT * 4, proxy).map_err(|e| invalid(&e))?,
            retries: RetryPolicy::default(),
        })
    }

    /// The bucket in the URL style that the store accepts. Most accept path style, which needs no DNS name or
    /// certificate for the bucket. The others reject it with a specific error code.
    fn bucket(&self) -> &Bucket {
        let style = self.url_style.get_or_init(|| {
            let mut action = ListObjectsV2::new(&self.path_style, Some(&self.credentials));
            action.with_max_keys(1);
            let url = action.sign(SIGNATURE_VALIDITY);
            // The actual request reports any other error.
            let error = self.request_with_retries(|| self.agent.get(url.as_str()).call()).err();
            let code = error.as_ref().and_then(ErrorResponse::from_io).map(|r| r.code.as_str());
            if code.is_some_and(|c| VIRTUAL_HOST_REQUIRED.contains(&c)) {
                UrlStyle::VirtualHost
            } else {
                UrlStyle::Path
            }
        });
        match (style, &self.virtual_hosted) {
            (UrlStyle::VirtualHost, Some(hosted)) => hosted,
            _ => &self.path_style,
        }
    }

    fn key(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }

    pub fn list(&self, prefix: &str) -> io::Result<Vec<String>> {
        let (mut names, mut token) = (Vec::new(), None::<String>);
        loop {
            let mut action = ListObjectsV2::new(self.bucket(), Some(&self.credentials));
            action.with_prefix(self.key(prefix));
            if let Some(token) = token.take() {
                action.with_continuation_token(token);
            }
            let url = action.sign(SIGNATURE_VALIDITY);
            let body = self.send(|| self.agent.get(url.as_str()).call())?;
            let page = ListObjectsV2::parse_response(&normalize_namespace(&body))
                .map_err(|e| io::Error::other(format!("cannot parse the bucket listing: {e}")))?;
            names.extend(page.contents.iter().filter_map(|o| o.key.strip_prefix(&self.prefix)).map(str::to_owned));
            token = page.next_continuation_token;
            if token.is_none() {
                return Ok(names);
            }
        }
    }

    pub fn read(&self, name: &str) -> io::Result<Box<dyn Read + '_>> {
        Ok(Box::new(Download::start(self, self.key(name))?))
    }

    pub fn write(&self, name: &str) -> io::Result<Box<dyn Object + '_>> {
        Ok(Box::new(Upload::new(self, self.key(name))))
    }

    pub fn remove(&self, name: &str) -> io::Result<()> {
        let key = self.key(name);
        let url = self.bucket().delete_object(Some(&self.credentials), &key).sign(SIGNATURE_VALIDITY);
        match self.send(|| self.agent.delete(url.as_str()).call()) {
            // Amazon succeeds if the object does not exist; Google returns 404.
            Err(e) if ErrorResponse::from_io(&e).is_some_and(|r| r.status == 404 && r.code != "NoSuchBucket") => Ok(()),
            outcome => outcome.map(|_| ()),
        }
    }

    /// Sends a request with retries, and returns the response body.
    fn send(&self, request: impl Fn() -> Result<Response, ureq::Error>) -> io::Result<String> {
        self.retry(|| read_body(self.check_status(request())?))
    }
}

impl fmt::Display for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.path_style.base_url().as_str().trim_end_matches('/'), self.prefix.trim_end_matches('/'))
    }
}
