//! Detects a last primary whose data was rolled back, as after the restore of a disk snapshot.
//!
//! Such a data directory keeps its identity. But a primary syncs its log before sending it, so an intact primary always
//! has everything that its replicas have received. If a rolled-back primary served, the replicas would be rebuilt from
//! its old data.

use super::Node;
use crate::{EtcdFacts, Position};

impl Node {
    /// The best replica that has transactions which this host has lost. `None` unless this is a rolled-back primary.
    pub fn replica_with_lost_writes(&self) -> Option<&str> {
        let (view, status) = (self.view()?, self.server_status()?);
        let record = view.current_record().filter(|record| record.primary.host == self.me() && !status.writable)?;
        if record.log_broken_at.or(self.log_broken_at).is_some() {
            // Only its log was reset. Its tables are the best copy.
            return None;
        }
        let ahead = self.settings.hosts.iter().filter(|host| *host != self.me()).filter_map(|host| {
            let report = view.report(host).filter(|report| report.lineage == Some(record.lineage))?;
            let lost = status.written.behind(&report.watermark);
            // Reports lag, so the synchronous replica is preferred to one that merely reported later.
            (lost > 0).then_some((record.member(host).is_some(), lost, host.as_str()))
        });
        ahead.max().map(|(.., host)| host)
    }

    /// The last position that this host received from the primary. See [`crate::Report::watermark`].
    pub(super) fn watermark(&self, view: &EtcdFacts) -> Position {
        let lineage = self.lineage();
        let primary =
            view.current_record().filter(|record| Some(record.lineage) == lineage).map(|record| &record.primary.host);
        let source = self.server_status().and_then(|status| status.source.as_ref());
        match source.filter(|s| Some(&s.host) == primary && s.io_running && !s.diverged && !s.received.is_empty()) {
            Some(source) => source.received.clone(),
            None => {
                let previous = view.report(self.me()).filter(|report| report.lineage == lineage);
                previous.map(|report| report.watermark.clone()).unwrap_or_default()
            }
        }
    }
}
