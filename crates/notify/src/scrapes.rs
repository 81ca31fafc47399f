//! Bridges the scrapes that a notifier misses because its own link loses packets. It would blame healthy hosts. No I/O.

use std::collections::BTreeMap;

use model::HostName;

/// How long a response stands in for the missed ones. A host that has really failed is reported this much later.
const MAX_AGE_S: u64 = 30;

/// The latest response of each agent, with its time.
#[derive(Default)]
pub struct Scrapes(BTreeMap<HostName, (u64, String)>);

impl Scrapes {
    /// Records a round, and returns the responses to evaluate. `is_impaired` describes this host's own network.
    pub fn merge(
        &mut self,
        responses: impl Iterator<Item = (HostName, String)>,
        now_s: u64,
        is_impaired: bool,
    ) -> impl Iterator<Item = (HostName, String)> {
        self.0.retain(|_, (at_s, _)| is_impaired && now_s <= *at_s + MAX_AGE_S);
        self.0.extend(responses.map(|(host, text)| (host, (now_s, text))));
        self.0.iter().map(|(host, (_, text))| (host.clone(), text.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missed_scrape_is_bridged_only_briefly_and_only_on_an_impaired_host() {
        for (now_s, is_impaired, expected) in [(5, true, 1), (5, false, 0), (MAX_AGE_S + 1, true, 0)] {
            let mut scrapes = Scrapes::default();
            assert_eq!(scrapes.merge(std::iter::once(("node2".into(), String::new())), 0, false).count(), 1);
            assert_eq!(scrapes.merge(std::iter::empty(), now_s, is_impaired).count(), expected);
        }
    }
}
