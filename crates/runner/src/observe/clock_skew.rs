//! Estimates the hosts' clock offsets without mistaking a slow reply for a wrong clock. No I/O.

use std::collections::BTreeMap;

use model::HostName;

/// The bounds of a host's clock minus this machine's, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Offset {
    lower_bound: i64,
    upper_bound: i64,
}

impl Offset {
    /// The bounds from one request. The host read `clock` at least `worked` ms after `sent`, and before `received`.
    pub(crate) fn new(sent: i64, worked: i64, clock: i64, received: i64) -> Self {
        let lower = clock.saturating_sub(received);
        Self { lower_bound: lower, upper_bound: clock.saturating_sub(sent).saturating_sub(worked).max(lower) }
    }
}

/// One offset for each host. The offsets are as close together as their bounds allow, so any difference is real skew.
pub(crate) fn estimate(offsets: &BTreeMap<HostName, Offset>) -> BTreeMap<HostName, i64> {
    let mut bounds: Vec<i64> = offsets.values().flat_map(|offset| [offset.lower_bound, offset.upper_bound]).collect();
    bounds.sort_unstable();
    // A median of the bounds minimizes the total distance to the intervals, and lies in all of them if any value does.
    let (lower, upper) = bounds.split_at(offsets.len());
    let common = lower.last().zip(upper.first()).map_or(0, |(low, high)| 0_i64.clamp(*low, *high));
    offsets.iter().map(|(host, offset)| (host.clone(), common.clamp(offset.lower_bound, offset.upper_bound))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each tuple has a host's true offset, request latency, processing time and reply latency, in milliseconds.
    fn estimates(hosts: &[(i64, i64, i64, i64)]) -> Vec<i64> {
        let offset = |(index, (offset, request, work, reply)): (usize, &(i64, i64, i64, i64))| {
            (HostName(format!("n{index}")), Offset::new(0, *work, request + work + offset, request + work + reply))
        };
        estimate(&hosts.iter().enumerate().map(offset).collect()).into_values().collect()
    }

    #[test]
    fn latency_is_not_reported_as_clock_skew() {
        assert_eq!(estimates(&[]), [0_i64; 0]);
        assert_eq!(estimates(&[(0, 1, 2400, 1), (0, 3000, 5, 1), (0, 100, 5, 100)]), [0, 0, 0]);
        let operator_is_wrong = estimates(&[(60_000, 1, 2400, 1), (60_000, 3000, 5, 1), (60_000, 1, 5, 900)]);
        assert_eq!(operator_is_wrong, [59_999; 3]);
    }

    #[test]
    fn clock_skew_is_detected_on_a_busy_host() {
        assert_eq!(estimates(&[(0, 1, 5, 1), (0, 1, 5, 1), (2500, 1, 3000, 1)]), [1, 1, 2499]);
        assert_eq!(estimates(&[(0, 1, 5, 1), (0, 1, 5, 1), (-2500, 1, 3000, 1)]), [-1, -1, -2499]);
    }
}
