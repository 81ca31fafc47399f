//! Statistics over the rounds of a drill.

use serde::{Deserialize, Serialize};

/// The median and maximum of several rounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundStats {
    pub p50: u64,
    pub max: u64,
    pub rounds: usize,
}

impl RoundStats {
    /// `None` without rounds.
    pub fn of(rounds: &[u64]) -> Option<Self> {
        Some(Self { p50: percentile(rounds, 50)?, max: percentile(rounds, 100)?, rounds: rounds.len() })
    }
}

/// The nearest-rank percentile, or `None` if `values` is empty.
pub fn percentile(values: &[u64], percent: u8) -> Option<u64> {
    let mut sorted = values.to_vec();
    sorted.sort_unstable();
    let rank = (sorted.len() * usize::from(percent.min(100))).div_ceil(100);
    sorted.get(rank.saturating_sub(1)).copied()
}
