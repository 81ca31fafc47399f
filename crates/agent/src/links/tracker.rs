//! Decides whether a network link of this host is down. No I/O.
//!
//! Unanswered probes are inconclusive: the peers may be down, or a firewall may block the probes. A link with a carrier
//! is therefore down only if this host reaches no peer on it, while two other hosts reach each other on the same
//! network.

use std::time::Duration;

use wire::link::{LinkFailure, LinkState};

/// How long evidence must last before the verdict changes. A loss of carrier takes effect immediately.
const CONFIRMATION_DELAY: Duration = Duration::from_secs(2);
/// A switch port with spanning tree has a carrier for 30 s before it forwards. A host that rejoined earlier would miss the
/// holder's advertisements, and become a second holder.
const FORWARDING_DELAY: Duration = Duration::from_secs(45);
/// How long a link must be unconfirmed before that is reported.
const UNCONFIRMED_REPORT_DELAY: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Evidence {
    Down(LinkFailure),
    /// A peer with a working interface is unreachable, and either link may be at fault.
    Unconfirmed,
    /// The link carries traffic, or no other host is better connected.
    Up,
}

/// Tracks whether one link is down, with hysteresis.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    failure: Option<LinkFailure>,
    /// The latest evidence, and when it began.
    evidence: Option<(Evidence, Duration)>,
}

impl Tracker {
    pub(super) fn failure(&self) -> Option<LinkFailure> {
        self.failure
    }

    /// Adds a verdict to the `observed` link state. `reported` has the link states of the peers that responded.
    pub(super) fn update(&mut self, me: &str, observed: LinkState, reported: &[LinkState], now: Duration) -> LinkState {
        let peers: Vec<_> = reported.iter().filter(|peer| peer.network == observed.network).collect();
        let peer_is_up = peers.iter().any(|peer| peer.carrier && peer.failure.is_none());
        let evidence = if !observed.carrier {
            // If the cluster network fails as a whole, the virtual IPs on service networks stay where they are.
            if observed.network.is_some() || peer_is_up { Evidence::Down(LinkFailure::NoCarrier) } else { Evidence::Up }
        } else if !observed.reaches.is_empty() || peers.iter().any(|peer| peer.reaches.contains(me)) {
            Evidence::Up
        } else if peers.iter().any(|peer| !peer.reaches.is_empty()) {
            Evidence::Down(LinkFailure::NoTraffic)
        } else if peer_is_up {
            Evidence::Unconfirmed
        } else {
            Evidence::Up
        };
        let since = self.evidence.filter(|(earlier, _)| *earlier == evidence).map_or(now, |(_, since)| since);
        self.evidence = Some((evidence, since));
        let lasted = now.saturating_sub(since);
        self.failure = match evidence {
            Evidence::Down(failure) if failure == LinkFailure::NoCarrier || lasted >= CONFIRMATION_DELAY => {
                Some(failure)
            }
            Evidence::Up if lasted >= CONFIRMATION_DELAY => None,
            Evidence::Unconfirmed => self.failure.filter(|_| lasted < FORWARDING_DELAY).map(|_| LinkFailure::NoTraffic),
            Evidence::Down(_) | Evidence::Up => self.failure,
        };
        LinkState {
            failure: self.failure,
            isolated: self.failure.is_some() && evidence != Evidence::Up && peer_is_up,
            unconfirmed: evidence == Evidence::Unconfirmed && lasted >= UNCONFIRMED_REPORT_DELAY,
            ..observed
        }
    }
}

#[cfg(test)]
mod tests {
    use super::LinkFailure::{NoCarrier, NoTraffic};
    use super::*;

    const SERVICE: Option<&str> = Some("service");

    /// A link that reaches the hosts with these one-letter names. `-` means no carrier.
    fn link(network: Option<&str>, reaches: &str) -> LinkState {
        LinkState {
            reaches: reaches.chars().filter(char::is_ascii_alphabetic).map(String::from).collect(),
            ..LinkState::from_carrier(network.map(str::to_owned), [10, 0, 0, 1].into(), reaches != "-")
        }
    }

    fn step(tracker: &mut Tracker, network: Option<&str>, (own, peers): (&str, &[&str]), second: u64) -> LinkState {
        let reported: Vec<_> = peers.iter().map(|peer| link(network, peer)).collect();
        tracker.update("a", link(network, own), &reported, Duration::from_secs(second))
    }

    #[test]
    fn a_link_is_down_only_if_the_fault_is_attributable_to_this_host() {
        let cases: [(&str, Option<&str>, &str, &[&str], _); 10] = [
            ("healthy", SERVICE, "bc", &[], (None, false, false)),
            ("cable pulled", SERVICE, "-", &["c", "b"], (Some(NoCarrier), true, false)),
            ("service switch off", SERVICE, "-", &["-", "-"], (Some(NoCarrier), false, false)),
            ("silent loss", SERVICE, "", &["c", "b"], (Some(NoTraffic), true, false)),
            ("outbound probes blocked", SERVICE, "", &["ac", "ab"], (None, false, false)),
            ("last survivor", SERVICE, "", &[], (None, false, false)),
            ("the only peer has no carrier", SERVICE, "", &["-"], (None, false, false)),
            ("two hosts, or probes blocked everywhere", SERVICE, "", &[""], (None, false, true)),
            ("cluster cable pulled", None, "-", &[""], (Some(NoCarrier), true, false)),
            ("cluster switch off", None, "-", &["-", "-"], (None, false, false)),
        ];
        for (case, network, own, peers, expected) in cases {
            let mut tracker = Tracker::default();
            step(&mut tracker, network, (own, peers), 0);
            let state = step(&mut tracker, network, (own, peers), 5);
            assert_eq!((state.failure, state.isolated, state.unconfirmed), expected, "{case}");
        }
    }

    #[test]
    fn a_link_recovers_only_when_it_passes_traffic_again() {
        let steps: [(u64, &str, &[&str], _); 10] = [
            (0, "", &["c"], None),
            (1, "b", &[], None),
            (2, "", &["c"], None),
            (4, "", &["c"], Some(NoTraffic)),
            (5, "b", &[], Some(NoTraffic)),
            (7, "b", &[], None),
            (8, "-", &[""], Some(NoCarrier)),
            // The switch port does not forward yet.
            (9, "", &[""], Some(NoTraffic)),
            (40, "", &[""], Some(NoTraffic)),
            // The probes may be blocked permanently.
            (54, "", &[""], None),
        ];
        let mut tracker = Tracker::default();
        for (second, own, peers, expected) in steps {
            assert_eq!(step(&mut tracker, SERVICE, (own, peers), second).failure, expected, "at {second} s");
        }
    }
}
