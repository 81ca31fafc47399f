//! Merges the entries of several hosts by time.

use std::collections::BTreeMap;

use model::HostName;
use wire::logs::LogEntry;

use super::LogLine;

/// Each host's entries keep their order, even if its clock was set back between them.
pub(super) fn by_time(hosts: BTreeMap<HostName, Vec<LogEntry>>) -> Vec<LogLine> {
    let mut keyed = Vec::new();
    for (host, entries) in hosts {
        // A clock that was set back was ahead before, so the later timestamps are the more credible ones.
        let mut earliest = i64::MAX;
        for entry in entries.into_iter().rev() {
            earliest = earliest.min(entry.at_ms);
            keyed.push((earliest, LogLine { host: host.clone(), entry }));
        }
    }
    keyed.reverse();
    keyed.sort_by(|(a_ms, a), (b_ms, b)| (a_ms, &a.host).cmp(&(b_ms, &b.host)));
    keyed.into_iter().map(|(_, line)| line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_interleaved_and_each_keeps_its_order() {
        for (a, b, expected) in [
            (&[1, 4, 5][..], &[2, 3, 6][..], "a0 b0 b1 a1 a2 b2"),
            (&[1, 1], &[1, 1], "a0 a1 b0 b1"),
            (&[1, 900, 3, 7], &[2, 5], "a0 b0 a1 a2 b1 a3"),
            (&[], &[2], "b0"),
        ] {
            let entries = |times: &[i64]| {
                let entry = |(index, at_ms): (usize, &i64)| {
                    let message = index.to_string();
                    LogEntry { at_ms: *at_ms, unit: String::new(), pid: None, priority: None, message }
                };
                times.iter().enumerate().map(entry).collect::<Vec<_>>()
            };
            let merged = by_time([("a".into(), entries(a)), ("b".into(), entries(b))].into());
            let merged: Vec<_> = merged.iter().map(|line| format!("{}{}", line.host, line.entry.message)).collect();
            assert_eq!(merged.join(" "), expected);
        }
    }
}
