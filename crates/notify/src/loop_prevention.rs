//! Suppresses useless or looping notifications about delivery failures. No I/O.

use model::{Channel, Cluster};

use crate::alarms::Alarms;
use crate::ledger::Ledger;

const UNDELIVERED_ALERT: &str = "QuorateNotifyUndelivered";

/// Removes the alarm about undelivered messages if it must not cause another message.
pub fn suppress(alarms: &mut Alarms, cluster: &Cluster, ledger: &Ledger) {
    let channels = cluster.notify.iter().flat_map(|notify| &notify.channels);
    let destinations: usize = channels.map(|c| if let Channel::Email(email) = c { email.to.len() } else { 1 }).sum();
    // A single destination would get the alarm only after it has recovered. A channel that accepts the alarm but
    // rejects its resolved notification, as a keyword filter can, would cause an endless loop of both.
    if destinations < 2 || ledger.last_only_cleared(UNDELIVERED_ALERT) {
        alarms.remove(UNDELIVERED_ALERT);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::alarms::Evaluator;
    use crate::ledger::{Event, State};
    use crate::promql::Metrics;

    const HOOK: &str = "webhook: { urlFrom: { env: URL } }";

    /// Whether a failing delivery is an alarm, given the alerts of the earlier events.
    fn is_reported(channels: &str, history: &[&[&str]]) -> bool {
        let file = format!("{}  notify: {{ {channels} }}\n", model::preset(model::Preset::Single));
        let cluster = model::parse(&file).unwrap();
        let (mut ledger, mut metrics) = (Ledger::default(), Metrics::default());
        for alerts in history {
            let alerts = alerts.iter().map(|name| (*name).to_owned()).collect();
            ledger.add(Event::now("node1", State::Degraded, alerts, vec![], BTreeSet::new()));
        }
        metrics.record([("node1".into(), "quorate_probe_ok{component=\"notify\",name=\"delivers\"} 0".to_owned())], 0);
        let mut alarms = Evaluator::new(&cluster, BTreeSet::new()).unwrap().alarms(&metrics, false);
        suppress(&mut alarms, &cluster, &ledger);
        alarms.contains_key(UNDELIVERED_ALERT)
    }

    fn email(to: &str) -> String {
        format!("email: {{ server: mail.example.com, from: q@example.com, to: [{to}] }}")
    }

    #[test]
    fn a_failed_delivery_is_reported_only_if_there_is_another_destination() {
        assert!(!is_reported(HOOK, &[]));
        assert!(!is_reported(&email("a@example.com"), &[]));
        assert!(is_reported(&email("a@example.com, b@example.com"), &[]));
        assert!(is_reported(&format!("{HOOK}, {}", email("a@example.com")), &[]));
    }

    #[test]
    fn a_rejected_resolved_notification_does_not_refire_the_delivery_alert() {
        let cases: [(&[&[&str]], bool); 6] = [
            (&[&[], &[UNDELIVERED_ALERT]], true),
            (&[&[UNDELIVERED_ALERT], &[]], false),
            (&[&[UNDELIVERED_ALERT, "Disk"], &["Disk"]], false),
            (&[&[UNDELIVERED_ALERT, "Disk"], &[]], true),
            (&[&[UNDELIVERED_ALERT], &[], &["Disk"]], true),
            // The test message for a new URL.
            (&[&[UNDELIVERED_ALERT], &[], &[]], true),
        ];
        let channels = format!("{HOOK}, {}", email("a@example.com"));
        for (history, expected) in cases {
            assert_eq!(is_reported(&channels, history), expected, "{history:?}");
        }
    }
}
