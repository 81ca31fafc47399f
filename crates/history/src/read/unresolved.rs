//! The failures that are still open at the end of a timeline.

use std::collections::BTreeMap;

use super::entry::{Entry, Kind};
use super::incidents::condition;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailedItem {
    Host(String),
    Member {
        component: String,
        host: String,
    },
    /// A capability, or `service/NAME`.
    CapabilityOrService(String),
}

/// When each failure began. `entries` must be in order, and not filtered by host or component.
pub fn unresolved(entries: &[Entry]) -> BTreeMap<FailedItem, i64> {
    let mut open = BTreeMap::new();
    for entry in entries {
        let Some((key, begins)) = condition(entry) else { continue };
        let failed = match key {
            (Kind::HostUnreachable, Some(host), _) => FailedItem::Host(host.to_owned()),
            (Kind::MemberFailed, Some(host), Some(id)) => {
                FailedItem::Member { component: id.to_owned(), host: host.to_owned() }
            }
            (Kind::OutageStarted, _, Some(id)) => FailedItem::CapabilityOrService(id.to_owned()),
            _ => continue,
        };
        if begins {
            open.insert(failed, entry.at_ms);
        } else {
            open.remove(&failed);
        }
    }
    open
}
