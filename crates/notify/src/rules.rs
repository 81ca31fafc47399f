//! Evaluates a cluster's alert rules, for the notifier and for the web console. No I/O.
//!
//! Each caller applies its own hold times and reports alerts in its own way.

use std::collections::BTreeMap;

use model::Cluster;
use survival::alerts::{Alert, ReadingAlert, alerts, reading_alerts};

use crate::Error;
use crate::promql::{self, Expr, Metrics, Vector};

/// One of the rules that `quorate alerts` exports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rule {
    Members(Alert),
    Reading(ReadingAlert),
}

impl Rule {
    pub fn all(cluster: &Cluster) -> impl Iterator<Item = Self> + use<> {
        alerts(cluster).into_iter().map(Self::Members).chain(reading_alerts(cluster).into_iter().map(Self::Reading))
    }

    pub fn name(&self) -> String {
        match self {
            Self::Members(alert) => alert.name(),
            Self::Reading(alert) => alert.name(),
        }
    }

    /// The PromQL that Prometheus evaluates. Maintenance silences it for some rules.
    pub fn expression(&self) -> String {
        match self {
            Self::Members(alert) => alert.expression(),
            Self::Reading(alert) => alert.expression(),
        }
    }

    /// Like [`Self::expression`], but regardless of maintenance.
    pub fn condition(&self) -> String {
        match self {
            Self::Members(alert) => alert.condition(),
            Self::Reading(alert) => alert.rule.expression.clone(),
        }
    }

    pub fn hold_s(&self) -> u64 {
        match self {
            Self::Members(alert) => alert.hold_s,
            Self::Reading(alert) => alert.rule.hold_s,
        }
    }
}

/// Parsed rules, in the order of [`Rule::all`].
pub struct RuleSet {
    pub(crate) parsed: Vec<(Rule, Expr)>,
}

impl RuleSet {
    /// Parses the cluster's rules. `promql_of` is [`Rule::expression`] or [`Rule::condition`]. A rule that does not
    /// parse is omitted, and returned as an error.
    pub fn parse(cluster: &Cluster, promql_of: fn(&Rule) -> String) -> (Self, Vec<Error>) {
        let (mut parsed, mut errors) = (Vec::new(), Vec::new());
        for rule in Rule::all(cluster) {
            let text = promql_of(&rule);
            match promql::parse(&text) {
                Some(expr) => parsed.push((rule, expr)),
                None => errors.push(Error::Expression(text)),
            }
        }
        (Self { parsed }, errors)
    }

    pub fn rules(&self) -> impl Iterator<Item = &Rule> {
        self.parsed.iter().map(|(rule, _)| rule)
    }

    /// Each rule, with the series for which its expression is true now.
    pub fn evaluate(&self, metrics: &Metrics) -> impl Iterator<Item = (&Rule, Vector)> {
        self.parsed.iter().map(|(rule, expr)| (rule, metrics.query(expr)))
    }
}

/// The time since which each condition has been continuously true. `T` is a point in time.
#[derive(Debug)]
pub struct HoldTimers<K, T>(BTreeMap<K, T>);

impl<K, T> Default for HoldTimers<K, T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<K: Ord, T: Copy> HoldTimers<K, T> {
    /// Starts a timer for each new key in `holding`, and drops the timers of all other keys.
    pub fn update(&mut self, holding: impl IntoIterator<Item = K>, now: T) {
        let with_start = |key| {
            let since = self.0.get(&key).copied().unwrap_or(now);
            (key, since)
        };
        self.0 = holding.into_iter().map(with_start).collect();
    }

    pub fn iter(&self) -> impl Iterator<Item = (&K, T)> {
        self.0.iter().map(|(key, since)| (key, *since))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_that_does_not_parse_is_an_error_and_the_others_remain() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let break_one = |rule: &Rule| if rule.name() == "QuorateEtcdLost" { "a >".into() } else { rule.expression() };
        let (set, errors) = RuleSet::parse(&cluster, break_one);
        assert!(matches!(&errors[..], [Error::Expression(text)] if text == "a >"), "{errors:?}");
        assert_eq!(set.rules().count(), Rule::all(&cluster).count() - 1);
    }

    #[test]
    fn maintenance_silences_only_the_loss_of_the_hosts_in_maintenance() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let (set, _) = RuleSet::parse(&cluster, Rule::expression);
        // One character for each host: its gateway works (+) or has failed (-), or the host is unreachable (x).
        for (hosts, maintenance, expected) in [
            ("++x", "node3", &[][..]),
            ("++-", "node3", &[]),
            ("+x+", "node3", &["QuorateGatewayReduced"]),
            ("+-+", "node3", &["QuorateGatewayReduced"]),
            ("+xx", "node3", &["QuorateGatewayReduced", "QuorateGatewayNoMargin"]),
            ("++x", "worker1", &["QuorateGatewayReduced"]),
        ] {
            let responding = cluster.hosts.iter().zip(hosts.chars()).filter(|(_, state)| *state != 'x');
            let response = |(host, state): (&model::Host, char)| {
                let text = format!(
                    "quorate_agent_info{{host=\"{}\"}} 1\nquorate_maintenance{{host=\"{maintenance}\"}} 1\n\
                     quorate_probe_ok{{component=\"gateway\"}} {}",
                    host.name,
                    u8::from(state == '+')
                );
                (host.name.clone(), text)
            };
            let mut metrics = Metrics::default();
            metrics.record(responding.map(response), 0);
            let firing = set.evaluate(&metrics).filter(|(_, series)| !series.is_empty()).map(|(rule, _)| rule.name());
            let firing: Vec<_> = firing.filter(|name| name.starts_with("QuorateGateway")).collect();
            assert_eq!(firing, expected, "{hosts}");
        }
    }

    #[test]
    fn an_interruption_restarts_a_hold_timer() {
        let mut timers = HoldTimers::default();
        for (now, holding) in [(1, "ab"), (2, "a"), (3, "ab")] {
            timers.update(holding.chars(), now);
        }
        assert_eq!(Vec::from_iter(timers.iter()), [(&'a', 1), (&'b', 3)]);
    }
}
