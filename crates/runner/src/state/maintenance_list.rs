//! Reads and writes the list of hosts in maintenance, of which every host stores a copy.

use std::time::Duration;

use model::HostName;
use wire::maintenance::{Maintenance, MaintenanceEntry};
use wire::{HostRecord, Note};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{self, Fleet, Replies};
use crate::observe::facts::now_ms;

pub(crate) const REQUEST_TIMEOUT: Duration = Duration::from_secs(8);

/// The hosts in maintenance, according to the latest list on any host.
pub async fn entries(fleet: &mut Fleet) -> Vec<MaintenanceEntry> {
    latest(fleet).await.hosts
}

pub(crate) async fn latest(fleet: &mut Fleet) -> Maintenance {
    latest_in(fleet.call_all(REQUEST_TIMEOUT, |_| Some(call::kept())).await)
}

/// Like [`entries`], but marks no host as absent, and so needs only a shared reference to the fleet.
pub(crate) async fn peek(fleet: &Fleet) -> Vec<MaintenanceEntry> {
    latest_in(fleet::call_each(&fleet.links, REQUEST_TIMEOUT, |_| Some(call::kept())).await).hosts
}

fn latest_in(answers: Replies<HostRecord>) -> Maintenance {
    Maintenance::latest(answers.into_values().flatten().map(|record| record.maintenance))
}

/// Stores the list on all reachable hosts. The others receive it when they return.
pub async fn store(fleet: &mut Fleet, hosts: &[MaintenanceEntry]) -> Result<(), Error> {
    // This machine's clock may be behind that of the machine that last changed the list.
    let changed_ms = now_ms().max(latest(fleet).await.changed_ms + 1);
    let list = Maintenance { changed_ms, hosts: hosts.to_vec() };
    let request = |host: &HostName| Some(call::maintenance(host.to_string(), list.clone()));
    for (host, answer) in fleet.call_all(REQUEST_TIMEOUT, request).await {
        if let Err(note) = answer {
            return Err(Error::AtHost { host, note });
        }
    }
    Ok(())
}

/// The remarks that `status` shows for these hosts.
pub fn remarks(hosts: &[MaintenanceEntry]) -> impl Iterator<Item = Note> {
    hosts.iter().map(|m| {
        let code = if m.quiet { "host-maintenance" } else { "host-drained" };
        Note::new(code).with("host", &m.host).with("by", &m.by).with("since", format_utc(m.since_ms))
    })
}

fn format_utc(ms: i64) -> String {
    let at = time::OffsetDateTime::from_unix_timestamp(ms / 1000).unwrap_or(time::OffsetDateTime::UNIX_EPOCH);
    let two_digits = |n: u8| format!("{n:02}");
    format!("{} {}:{} UTC", at.date(), two_digits(at.hour()), two_digits(at.minute()))
}
