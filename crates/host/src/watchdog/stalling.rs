//! Reports units that are suspended repeatedly to the agent, which then moves their virtual IPs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use host_system::stalls::{self, StallDetector};
use host_system::{Error, clock, history, json_file};
use wire::Note;
use wire::watchdog::{STALLING_FILE, Stalling};

/// Longer than a watchdog round that waits for an unresponsive keepalived.
const REPORT_LIFETIME: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(super) struct StallingUnits {
    detectors: BTreeMap<String, StallDetector>,
    reported: BTreeSet<String>,
}

impl StallingUnits {
    pub fn update<'u>(&mut self, units: impl Iterator<Item = &'u String>) -> Result<(), Error> {
        let now = clock::now();
        let is_stalling = |unit: &&String| {
            self.detectors.entry((*unit).clone()).or_default().update(stalls::suspension(unit), now).is_some()
        };
        let units: BTreeSet<_> = units.filter(is_stalling).cloned().collect();
        for unit in units.difference(&self.reported) {
            history::record_repair(None, Note::new("history-stalling-unit").with("unit", unit));
        }
        if std::mem::replace(&mut self.reported, units.clone()).is_empty() && units.is_empty() {
            return Ok(());
        }
        json_file::publish(STALLING_FILE, &Stalling { units, until: now + REPORT_LIFETIME })
    }
}
