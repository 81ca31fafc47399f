//! Checks the platform's workload as a register: it stores only the latest value, so each write is compared with the
//! reads that follow it.

use super::writes::WriteIndex;
use super::{Findings, LostWrite, REGISTER_CAPABILITY, ReadAnomaly, Unread, highest};
use crate::history::{History, OperationKind, Outcome, Value};

/// A write is lost if the last read before the next acknowledged write misses it. Earlier reads that miss it are stale.
/// One thread writes and reads, so the operations do not overlap.
pub(super) fn check(history: &History, write_index: &WriteIndex<'_>, has_ended: bool, findings: &mut Findings) {
    let mut operations: Vec<_> =
        history.operations_of(REGISTER_CAPABILITY).map(|(_, it)| it).filter(|it| it.succeeded()).collect();
    operations.sort_by_key(|it| it.sent);
    let groups: Vec<_> = operations.chunk_by(|_, next| next.written_value().is_none()).collect();
    for (index, group) in groups.iter().enumerate() {
        let Some((write, value)) = group.first().and_then(|it| Some((*it, it.written_value()?))) else { continue };
        let (mut misses, mut last_missed) = (Vec::new(), None);
        for read in group.iter() {
            let OperationKind::Highest { saw, .. } = &read.act else { continue };
            let saw = highest(saw, value.writer);
            let anomaly = |value| ReadAnomaly {
                capability: REGISTER_CAPABILITY,
                reader: read.client,
                sent: read.sent,
                by: None,
                value,
                saw,
            };
            let seen = Value { sequence: saw, ..value };
            let source = write_index.get(seen).filter(|it| it.sent <= read.ended);
            if saw > 0 && source.is_none() {
                findings.phantoms.push(anomaly(seen));
            }
            // A write without a response may take effect after a later one, and replace it.
            let missed = saw < value.sequence && !source.is_some_and(|it| matches!(it.outcome, Outcome::Unknown(_)));
            misses.extend(missed.then(|| anomaly(value)));
            last_missed = Some(missed);
        }
        let is_complete = has_ended || index + 1 < groups.len();
        match last_missed {
            Some(true) if is_complete => {
                let (acknowledged, missing_in) = (write.ended, vec![None]);
                findings.lost.push(LostWrite {
                    capability: REGISTER_CAPABILITY,
                    value,
                    acknowledged,
                    by: None,
                    missing_in,
                });
            }
            None if is_complete => {
                let reason = format!("value {} was not read back", value.sequence);
                findings.unread.push(Unread { capability: REGISTER_CAPABILITY, host: None, reason });
            }
            _ => findings.stale.append(&mut misses),
        }
    }
}
