//! A certificate that Quorate cannot renew, for it is the operator's.

use std::path::Path;

use wire::Note;

use super::ProbeResult;

/// Time enough to order another one.
const DAYS: i64 = 14;

pub(super) fn left(certificate: &Path) -> ProbeResult {
    let until = std::fs::read_to_string(certificate).ok().and_then(|pem| pki::valid_until(&pem));
    let Some(until) = until else { return ProbeResult::good() };
    let left_s = (until.unix_timestamp() - crate::now_ms() / 1000).max(0);
    let note = (left_s < DAYS * 86_400).then(|| Note::new("tls-ends").with("until", until.date()));
    ProbeResult { note, ..ProbeResult::good() }.reading("secondsLeft", left_s)
}
