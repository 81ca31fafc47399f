//! Cluster time: the median of the hosts' clocks, so that one wrong clock does not affect the order of events.

use std::collections::BTreeMap;

/// Stores each host's clock (its vote) as an offset from the local uptime, which is never adjusted. The vote of an
/// unreachable host therefore stays valid, and a wrong clock does not win when a partition isolates its host.
#[derive(Debug)]
pub struct ClusterClock {
    offset_ms: i64,
    votes: BTreeMap<String, i64>,
}

impl ClusterClock {
    pub fn new(time_ms: i64, uptime_ms: i64) -> Self {
        Self { offset_ms: time_ms - uptime_ms, votes: BTreeMap::new() }
    }

    pub fn time_at(&self, uptime_ms: i64) -> i64 {
        uptime_ms + self.offset_ms
    }

    /// Records the time on a host's clock. This host votes too.
    pub fn vote(&mut self, host: &str, clock_ms: i64, uptime_ms: i64) {
        self.votes.insert(host.to_owned(), clock_ms.saturating_sub(uptime_ms));
    }

    /// Adopts a recorder's cluster time, on a host that is not a recorder.
    pub fn adopt(&mut self, time_ms: i64, uptime_ms: i64) {
        self.offset_ms = time_ms.saturating_sub(uptime_ms);
    }

    /// Sets the clock to the median, and returns whether there were enough votes.
    ///
    /// `tiebreaker` is the first recorder's cluster time and the local uptime at which it was read, or `None` on that
    /// recorder. It selects one of two middle votes, so that all recorders choose the same.
    pub fn sync_to_median(&mut self, hosts: &[&str], tiebreaker: Option<(i64, i64)>) -> bool {
        self.votes.retain(|host, _| hosts.contains(&host.as_str()));
        let mut votes: Vec<i64> = self.votes.values().copied().collect();
        votes.sort_unstable();
        if votes.is_empty() || votes.len() < hosts.len().min(2) {
            return false;
        }
        let preferred = tiebreaker.map_or(self.offset_ms, |(time_ms, uptime_ms)| time_ms.saturating_sub(uptime_ms));
        let middle = [votes[(votes.len() - 1) / 2], votes[votes.len() / 2]];
        self.offset_ms = middle[usize::from(middle[1].abs_diff(preferred) < middle[0].abs_diff(preferred))];
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: i64 = 3_600_000;

    #[test]
    fn a_skewed_clock_is_outvoted_even_after_other_hosts_become_unreachable() {
        let hosts = ["a", "b", "c"];
        let mut clock = ClusterClock::new(HOUR + 1000, 0);
        clock.vote("a", HOUR + 1000, 0);
        assert!(!clock.sync_to_median(&hosts, None));
        clock.vote("b", 1002, 0);
        clock.vote("c", 1000, 0);
        assert!(clock.sync_to_median(&hosts, None));
        assert_eq!(clock.time_at(500), 1502);
        clock.vote("a", -HOUR, 9000);
        clock.sync_to_median(&hosts, None);
        assert_eq!(clock.time_at(9000), 10_000);
    }

    #[test]
    fn two_hosts_use_the_first_hosts_clock_as_tiebreaker() {
        let mut clocks = [ClusterClock::new(0, 0), ClusterClock::new(HOUR, 0)];
        for (clock, tiebreaker) in clocks.iter_mut().zip([None, Some((0, 0))]) {
            clock.vote("a", 0, 0);
            clock.vote("b", HOUR, 0);
            clock.sync_to_median(&["a", "b"], tiebreaker);
            assert_eq!(clock.time_at(7), 7);
        }
    }
}
