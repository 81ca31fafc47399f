//! Selects the host that takes a backup: preferably a member that is serving, up to date and not the writer.

use std::collections::BTreeMap;
use std::time::Duration;

/// The state that a backup host reports about itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BackupCandidate {
    /// The server is running and has the data.
    pub is_serving: bool,
    /// The server is the writer or the primary.
    pub is_writer: bool,
    /// The server is a replica that may never catch up, or its data may have diverged.
    pub is_behind: bool,
}

/// The delay between successive hosts. It is long enough for the previous host to record that it has started.
const STAGGER: Duration = Duration::from_secs(60);

/// Selects one of the reachable hosts to take a backup now. `None` if none of them is serving.
pub fn select_host(hosts: &[String], candidates: &BTreeMap<String, BackupCandidate>) -> Option<String> {
    let waits = hosts.iter().filter_map(|host| Some((start_delay(hosts, host, *candidates.get(host)?)?, host)));
    waits.min_by_key(|(wait, _)| *wait).map(|(_, host)| host.clone())
}

/// How long a host waits after the scheduled time. Hosts start in the order of `hosts`, except that the writer follows
/// the others, and hosts that are behind come last. `None` if the host is not serving.
pub fn start_delay(hosts: &[String], host: &str, state: BackupCandidate) -> Option<Duration> {
    let rank = hosts.iter().position(|m| m == host)?;
    let rank = match state {
        _ if hosts.len() == 1 => 0,
        BackupCandidate { is_writer: true, .. } => hosts.len(),
        BackupCandidate { is_behind: true, .. } => hosts.len() + 1 + rank,
        _ => rank,
    };
    state.is_serving.then(|| STAGGER.saturating_mul(rank.try_into().unwrap_or(u32::MAX)))
}

/// Whether a scheduled backup is still needed: none has started within the last half interval.
pub fn is_due(now_s: i64, interval_s: u64, start_times: impl IntoIterator<Item = i64>) -> bool {
    let half = i64::try_from(interval_s / 2).unwrap_or(i64::MAX);
    start_times.into_iter().all(|at_s| now_s - at_s >= half)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hosts() -> Vec<String> {
        ["a", "b", "c"].map(str::to_owned).into()
    }

    fn state(serves: bool, writes: bool) -> BackupCandidate {
        BackupCandidate { is_serving: serves, is_writer: writes, is_behind: false }
    }

    #[test]
    fn the_writer_is_chosen_only_if_no_other_member_serves() {
        let choose = |all: [(bool, bool); 3]| {
            let candidate = |(m, (s, w)): (String, (bool, bool))| (m, state(s, w));
            select_host(&hosts(), &hosts().into_iter().zip(all).map(candidate).collect())
        };
        assert_eq!(choose([(true, true), (true, false), (true, false)]).as_deref(), Some("b"));
        assert_eq!(choose([(true, true), (false, false), (true, false)]).as_deref(), Some("c"));
        assert_eq!(choose([(false, false), (true, true), (false, false)]).as_deref(), Some("b"));
        assert_eq!(choose([(false, false); 3]), None);
    }

    #[test]
    fn the_writer_is_preferred_to_a_lagging_replica() {
        let behind = BackupCandidate { is_behind: true, ..state(true, false) };
        let choose =
            |all: [BackupCandidate; 3]| select_host(&hosts(), &hosts().into_iter().zip(all).collect()).unwrap();
        assert_eq!(choose([behind, state(true, true), state(true, false)]), "c");
        assert_eq!(choose([behind, state(true, true), behind]), "b");
        assert_eq!(
            choose([behind, BackupCandidate { is_writer: true, ..behind }, behind]),
            "b",
            "every Galera member is outvoted"
        );
        assert_eq!(choose([state(false, false), behind, behind]), "b");
    }

    #[test]
    fn start_delays_follow_the_host_order_with_the_writer_last() {
        let wait = |host, serves, writes| start_delay(&hosts(), host, state(serves, writes)).map(|d| d.as_secs());
        assert_eq!((wait("a", true, false), wait("b", true, false)), (Some(0), Some(60)));
        assert_eq!((wait("a", true, true), wait("c", false, false)), (Some(180), None));
        assert_eq!(start_delay(&hosts()[..1], "a", state(true, true)), Some(Duration::ZERO));
    }

    #[test]
    fn no_backup_is_due_if_one_started_within_half_the_interval() {
        assert!(is_due(10_000, 3600, [8000]));
        assert!(!is_due(10_000, 3600, [8000, 9000]));
        assert!(is_due(10_000, 3600, []));
    }
}
