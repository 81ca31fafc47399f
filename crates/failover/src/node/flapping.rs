//! Keeps the synchronous role away from a replica that repeatedly delays commits.

use std::collections::BTreeMap;
use std::time::Duration;

/// Clients notice if a commit waits this long for an acknowledgement.
pub(super) const LONG_STALL: Duration = Duration::from_millis(500);
/// A replica that was dropped this often in a row is not tried again.
pub(super) const MAX_LOSSES: u32 = 3;
/// Incidents that are further apart are unrelated. A host is also avoided for this long after its last one.
const INCIDENT_WINDOW: Duration = Duration::from_secs(20);

/// Counts incidents per host, for as long as they keep recurring.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct IncidentCounter(BTreeMap<String, (u32, Duration)>);

impl IncidentCounter {
    pub(super) fn add(&mut self, now: Duration, host: &str) {
        self.0.insert(host.to_owned(), (self.count(now, host) + 1, now));
    }

    pub(super) fn count(&self, now: Duration, host: &str) -> u32 {
        self.0.get(host).filter(|(_, last)| now < *last + INCIDENT_WINDOW).map_or(0, |(count, _)| *count)
    }
}
