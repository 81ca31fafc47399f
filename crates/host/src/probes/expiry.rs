//! A certificate that Quorate cannot renew, for it is the operator's.

use std::path::Path;

use super::ProbeResult;

pub(super) fn left(certificate: &Path) -> ProbeResult {
    let until = std::fs::read_to_string(certificate).ok().and_then(|pem| pki::valid_until(&pem));
    let Some(until) = until else { return ProbeResult::good() };
    let left_s = (until.unix_timestamp() - crate::now_ms() / 1000).max(0);
    ProbeResult::good().reading("secondsLeft", left_s).reading("until", until.date())
}
