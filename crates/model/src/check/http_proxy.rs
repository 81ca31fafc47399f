//! The HTTP proxy for an S3 store or for webhooks.

use super::Findings;
use super::urls::{is_proxy, redact_credentials, warn_if_loopback};
use crate::codes;
use crate::yaml::At;

pub(super) fn check(key: &str, at: Option<&At<String>>, found: &mut Findings) -> Option<String> {
    let at = at?;
    let url = at.value.trim().trim_end_matches('/');
    if !is_proxy(url) {
        found.add(codes::BAD_HTTP_PROXY.at(at.span).arg("value", redact_credentials(url)));
    }
    warn_if_loopback(key, url, found);
    Some(url.to_owned())
}
