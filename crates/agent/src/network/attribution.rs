//! Attributes faulty network paths to hosts, with hysteresis. No I/O.
//!
//! A faulty path does not show which end is at fault. A host is impaired if most of its paths are faulty, and two of the
//! peers on those paths have a clean path to each other.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::time::Duration;

use wire::network::{Impairment, NetworkReport, PathState};

/// How long a host stays marked as impaired after the last evidence. The time doubles with each recurrence.
const INITIAL_HOLD_TIME: Duration = Duration::from_secs(10);
const MAX_HOLD_TIME: Duration = Duration::from_secs(320);
/// The same kind of fault within this time is a recurrence.
const RECURRENCE_WINDOW: Duration = Duration::from_secs(600);

#[derive(Clone, Copy, Debug)]
struct ImpairmentMark {
    impairment: Impairment,
    confirmed_at: Duration,
    hold_time: Duration,
}

impl ImpairmentMark {
    fn is_active(&self, now: Duration) -> bool {
        now < self.confirmed_at + self.hold_time
    }
}

#[derive(Debug, Default)]
pub(super) struct ImpairmentMarks(BTreeMap<String, ImpairmentMark>);

impl ImpairmentMarks {
    /// The impaired hosts, given this host's measurements and its peers' recent ones.
    pub(super) fn update(
        &mut self,
        own: &NetworkReport,
        peers: &[&NetworkReport],
        now: Duration,
    ) -> BTreeMap<String, Impairment> {
        let hosts: BTreeSet<&String> = own.paths.keys().chain([&own.host]).collect();
        let measured = |from: &String, to: &String| {
            [own].iter().chain(peers).find(|report| report.host == *from)?.paths.get(to).copied()
        };
        let path = |a: &String, b: &String| measured(a, b).max(measured(b, a));
        for host in &hosts {
            let paths = hosts.iter().filter_map(|peer| Some((*peer, path(host, peer)?)));
            let paths: Vec<_> = paths.filter(|(_, state)| *state != PathState::Unreachable).collect();
            let (faulty_peers, faults): (Vec<_>, Vec<_>) =
                paths.iter().filter_map(|(peer, state)| Some((*peer, state.impairment()?))).unzip();
            let Some(impairment) = faults.into_iter().max().filter(|_| 2 * faulty_peers.len() > paths.len()) else {
                continue;
            };
            let has_witnesses =
                faulty_peers.iter().any(|a| faulty_peers.iter().any(|b| path(a, b) == Some(PathState::Clean)));
            let hold = match self.0.get(*host) {
                Some(mark) if mark.is_active(now) => mark.hold_time,
                _ if !has_witnesses => continue,
                Some(mark)
                    if now < mark.confirmed_at + RECURRENCE_WINDOW
                        && discriminant(&mark.impairment) == discriminant(&impairment) =>
                {
                    (2 * mark.hold_time).min(MAX_HOLD_TIME)
                }
                _ => INITIAL_HOLD_TIME,
            };
            self.0.insert((*host).clone(), ImpairmentMark { impairment, confirmed_at: now, hold_time: hold });
        }
        // Impaired hosts are taken out of service, so they must be a minority. If too many are marked, only those with
        // current evidence count.
        let marked = |applies: &dyn Fn(&ImpairmentMark) -> bool| {
            let marks = self.0.iter().filter(|(_, mark)| applies(mark));
            let marked: BTreeMap<_, _> = marks.map(|(host, mark)| (host.clone(), mark.impairment)).collect();
            (2 * marked.len() < hosts.len()).then_some(marked)
        };
        marked(&|mark| mark.is_active(now)).or_else(|| marked(&|mark| mark.confirmed_at == now)).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One word per host `a`, `b`, …, with its path to each host: `.` clean, `?` uncertain, `x` unreachable, `M` black hole.
    fn impaired(marks: &mut ImpairmentMarks, matrix: &str, second: u64) -> String {
        let path = |(peer, state): (char, char)| {
            let state = match state {
                '.' => PathState::Clean,
                '?' => PathState::Uncertain,
                'x' => PathState::Unreachable,
                'M' => PathState::Impaired(Impairment::Mtu),
                _ => return None,
            };
            Some((peer.to_string(), state))
        };
        let report = |(host, row): (char, &str)| NetworkReport {
            host: host.to_string(),
            paths: ('a'..).zip(row.chars()).filter_map(path).collect(),
            ..NetworkReport::default()
        };
        let reports: Vec<_> = ('a'..).zip(matrix.split(' ')).map(report).collect();
        marks.update(&reports[0], &Vec::from_iter(&reports[1..]), Duration::from_secs(second)).into_keys().collect()
    }

    #[test]
    fn a_host_is_impaired_only_if_two_of_its_peers_have_a_clean_path() {
        for (case, matrix, expected) in [
            ("healthy", "-.. .-. ..-", ""),
            ("inbound fault", "-.M .-M ..-", "c"),
            ("outbound fault", "-.. .-. MM-", "c"),
            ("this host", "-MM M-. ---", "a"),
            ("this host, but the peers are old agents", "-MM --- ---", ""),
            ("one path", "-.M .-. M.-", ""),
            ("two hosts", "-M M-", ""),
            ("the whole network", "-MM M-M MM-", ""),
            ("the whole network, detected unevenly", "-?M .-M MM-", ""),
            ("dead host", "-.x .-x ---", ""),
            ("two of five", "-..MM .-.MM ..-MM MMM-M MMMM-", "de"),
            ("between two equal racks", "-.MM .-MM MM-. MM.-", ""),
        ] {
            assert_eq!(impaired(&mut ImpairmentMarks::default(), matrix, 0), expected, "{case}");
        }
    }

    #[test]
    fn a_recurring_fault_doubles_the_hold_time() {
        let (healthy, faulty) = ("-.. .-. ..-", "-.M .-M ..-");
        let mut marks = ImpairmentMarks::default();
        for (second, matrix, expected, case) in [
            (0, faulty, "c", "first fault"),
            (9, "-xM --- .x-", "c", "a witness has died"),
            (18, healthy, "c", "hold"),
            (19, healthy, "", "recovered"),
            (30, faulty, "c", "relapse"),
            (49, healthy, "c", "doubled hold"),
            (50, healthy, "", "recovered again"),
            (700, faulty, "c", "much later"),
            (710, healthy, "", "the relapse is forgotten"),
            (720, faulty, "c", "another relapse"),
            (721, "-M. .-. .M-", "b", "two of three are never marked"),
        ] {
            assert_eq!(impaired(&mut marks, matrix, second), expected, "{case}");
        }
    }
}
