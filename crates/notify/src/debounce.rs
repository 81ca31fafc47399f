//! Debounces alarms: decides when a change is worth a notification. No I/O.

use std::collections::{BTreeMap, BTreeSet};

use crate::alarms::Alarms;
use crate::rules::HoldTimers;

/// Seconds without any change before a recovery is reported, because components recover one by one.
const STEADY_S: u64 = 30;
/// Seconds after which a recovery is reported between short-lived alarms, such as those of a rolling restart.
const ROLLING_S: u64 = 60;
/// Seconds after which a recovery is reported even though another alarm keeps flapping.
const CLEARED_S: u64 = 300;

#[derive(Debug, Default)]
pub struct Debouncer {
    /// The time since which each alarm has been eligible for its own notification.
    due: HoldTimers<String, u64>,
    /// The start time of each firing alarm.
    firing: HoldTimers<String, u64>,
    /// The time at which each reported alarm cleared.
    cleared_at_s: BTreeMap<String, u64>,
    /// Alarms that last fired without a line in a notification. Their end is reported only once all alarms clear.
    without_line: BTreeSet<String>,
    /// The current alarms, and the time at which that set last changed.
    steady: (BTreeSet<String>, u64),
}

impl Debouncer {
    /// Whether a notification is due. `notified` are the alarms in the last one. A notification lists all firing
    /// alarms, even those still within their hold time, so these do not cause another notification.
    pub fn should_notify(&mut self, alarms: &Alarms, notified: &BTreeSet<String>, now_s: u64) -> bool {
        self.firing.update(alarms.keys().cloned(), now_s);
        self.due.update(alarms.iter().filter(|(_, alarm)| alarm.hold_s.is_some()).map(|(name, _)| name.clone()), now_s);
        self.cleared_at_s.retain(|name, _| notified.contains(name) && !alarms.contains_key(name));
        self.without_line.retain(|name| notified.contains(name) && !alarms.contains_key(name));
        if !alarms.keys().eq(&self.steady.0) {
            self.steady = (alarms.keys().cloned().collect(), now_s);
        }
        let unlisted = alarms.iter().filter(|(_, alarm)| alarm.hold_s.is_none() && !alarm.has_line());
        self.without_line.extend(unlisted.map(|(name, _)| name.clone()));
        let transient = self.firing.iter().any(|(_, since_s)| now_s - since_s < STEADY_S);
        let mut is_due = self.due.iter().any(|(name, since_s)| {
            !notified.contains(name) && alarms[name].hold_s.is_some_and(|hold_s| now_s - since_s >= hold_s)
        });
        for name in
            notified.difference(&self.steady.0).filter(|name| alarms.is_empty() || !self.without_line.contains(*name))
        {
            let clear_s = now_s - *self.cleared_at_s.entry(name.clone()).or_insert(now_s);
            is_due |= now_s - self.steady.1 >= STEADY_S || (clear_s >= ROLLING_S && !transient) || clear_s >= CLEARED_S;
        }
        is_due
    }
}
