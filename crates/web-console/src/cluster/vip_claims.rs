//! Discards a dead host's claim to a virtual IP. Its last report stays in use until a poll times out, and by then
//! another host may report the same address.

use std::collections::BTreeMap;
use std::sync::Arc;

use model::HostName;
use tokio::time::Instant;
use wire::reading;

use super::agents::{PollResult, PollResults};

#[derive(Default)]
pub struct VipClaims {
    /// For each probe of a virtual IP, when each of its holders was first seen to hold it.
    since: BTreeMap<String, BTreeMap<HostName, Instant>>,
}

impl VipClaims {
    /// A claim counts only if it was received after the newest holder appeared. In a real conflict, the next poll
    /// therefore restores it.
    pub fn discard_superseded(&mut self, contacts: &mut PollResults) {
        let previous = std::mem::take(&mut self.since);
        for (host, contact) in contacts.iter() {
            let PollResult::Answered(overview, received) = contact else { continue };
            for report in overview.snapshot.iter().flat_map(|it| &it.reports).filter(|it| it.holds_vip()) {
                let since = previous.get(&report.name).and_then(|holders| holders.get(host)).unwrap_or(received);
                self.since.entry(report.name.clone()).or_default().insert(host.clone(), *since);
            }
        }
        for (probe, holders) in &self.since {
            for host in holders.keys() {
                if let Some(PollResult::Answered(overview, received)) = contacts.get_mut(host)
                    && holders.values().any(|since| *since > *received)
                {
                    let reports = Arc::make_mut(overview).snapshot.iter_mut().flat_map(|it| &mut it.reports);
                    for report in reports.filter(|it| it.name == *probe) {
                        report.readings.insert(reading::HOLDS.to_owned(), reading::yes_or_no(false).to_owned());
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use history::protocol::Overview;
    use history::record::Snapshot;
    use wire::ProbeReport;

    use super::*;

    fn claim(received: Instant) -> PollResult {
        let (component, name) = ("vip".to_owned(), "holds-platform".to_owned());
        let readings = [(reading::HOLDS.to_owned(), "yes".to_owned())].into();
        let reports = vec![ProbeReport { component, name, ok: true, note: None, readings, took_ms: 0 }];
        let overview = Overview {
            time_ms: 0,
            log: Default::default(),
            snapshot: Some(Snapshot { reports, writer: false }),
            maintenance: Default::default(),
            as_client: vec![],
            observed_until_ms: None,
            applied: None,
        };
        PollResult::Answered(Arc::new(overview), received)
    }

    #[test]
    fn a_second_holder_counts_only_if_it_has_answered_since_the_takeover() {
        let (start, mut claims) = (Instant::now(), VipClaims::default());
        for (answered_s, expected) in [
            (&[("a", 0)][..], "a"),
            (&[("a", 0), ("b", 1)], "b"),
            (&[("a", 0), ("b", 2)], "b"),
            (&[("a", 3), ("b", 4)], "ab"),
        ] {
            let mut contacts: PollResults =
                answered_s.iter().map(|(host, s)| ((*host).into(), claim(start + Duration::from_secs(*s)))).collect();
            claims.discard_superseded(&mut contacts);
            contacts.retain(|_, it| it.overview().unwrap().snapshot.as_ref().unwrap().reports[0].holds_vip());
            assert_eq!(contacts.keys().map(HostName::as_str).collect::<String>(), expected);
        }
    }
}
