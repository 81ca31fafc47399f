//! When a server may be stopped on purpose.
//!
//! A synchronous replica that is restarted can no longer be promoted. Writes wait for it, and if the primary fails before
//! another host is synchronous, nobody takes over. So the role moves first.

use std::time::Duration;

use super::{Node, Phase};
use crate::{EtcdFacts, Record, Report, Server};

/// For a report to be read here.
const UNDER_WAY: Duration = Duration::from_millis(500);

/// Why a host's server should not be stopped yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needed {
    /// It has the lead, or is taking it.
    Leads,
    /// It is synchronous, and another replica can take its place.
    UntilRelieved,
    /// It may be synchronous, and does not hear the primary: perhaps no other host has every acknowledged write.
    ToTakeOver,
}

impl Node {
    /// What this host's server is needed for.
    pub fn needed(&self, now: Duration) -> Option<Needed> {
        if !matches!(self.phase, Phase::Follow { .. }) {
            return Some(Needed::Leads);
        }
        if self.local().is_some_and(|local| local.server == Server::Stopped) {
            return None;
        }
        let Some(view) = self.view() else { return Some(Needed::ToTakeOver) };
        let record = view.known()?;
        let named = record.member(self.me());
        if named.is_none() && record.wanted.as_deref() != Some(self.me()) {
            return None;
        }
        if let Some(named) = named.filter(|_| !self.primary_lives(now, record, view)) {
            // A server that misses one look is the same one at the next.
            return self.up().is_none_or(|up| up.instance == named.instance).then_some(Needed::ToTakeOver);
        }
        // Whoever asked for it may have put it on the record since that was read.
        if view.leader.is_some() && !self.primary_lives(now, record, view) {
            return Some(Needed::ToTakeOver);
        }
        // Right after a switchover the others have not turned to the new primary yet.
        let follows = |report: &Report| report.source.is_some() && report.sql;
        let relieves = |host: &String| {
            self.heard_lately(now, host) && !self.rests(host, view) && view.report(host).is_some_and(follows)
        };
        let mut others = self.settings.hosts.iter().filter(|host| *host != self.me() && **host != record.primary.host);
        others.any(relieves).then_some(Needed::UntilRelieved)
    }

    /// A primary that has just died has its lease for seconds. So it must have spoken since this host was told to rest.
    fn primary_lives(&self, now: Duration, record: &Record, view: &EtcdFacts) -> bool {
        let primary = &record.primary.host;
        let spoke = |asked| self.heard.get(primary).is_some_and(|(_, heard)| *heard > asked + UNDER_WAY);
        let led = view.leader.as_ref().is_some_and(|leader| leader.epoch == record.epoch);
        led && self.heard_lately(now, primary) && self.orders.rest.is_none_or(spoke)
    }

    /// Whether a host may be stopped at any moment: it is in maintenance, or says so itself. A replica whose
    /// rows differ counts too: it cannot be promoted, so another one should be synchronous. So does one that is
    /// out of space or has a bad link.
    pub(super) fn rests(&self, host: &str, view: &EtcdFacts) -> bool {
        self.resting.contains(host)
            || self.impaired.contains(host)
            || view.report(host).is_some_and(|report| report.rests || report.rows_differ || report.out_of_space)
    }
}
