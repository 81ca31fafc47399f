//! Reports an unfinished import in `quorate status`.

use net::probes::ProbeResult;
use wire::database::import::{ImportReply, ImportRequest, UNFINISHED};

/// Only the writer reports the import, because another member's copy of the import status may be stale.
pub(super) fn unfinished() -> ProbeResult {
    match host_import::handle_request(ImportRequest::Status, &|| false) {
        Ok(ImportReply::Status { status: Some(status), is_writer: true }) if !status.phase.is_finished() => {
            ProbeResult::passed().with_reading(UNFINISHED, &status.source)
        }
        _ => ProbeResult::passed(),
    }
}
