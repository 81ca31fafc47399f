//! The commands with which an operator allows blocked traffic.

use wire::FirewallRule;

use super::frontends::{Frontend, Place, insertions, iptables, now_and_permanently, rules_by_zone, ufw};
use super::{docker, policies};

impl Frontend {
    /// The commands for nftables last only until its rules are reloaded.
    pub fn lines(self, openings: &[FirewallRule], place: &Place) -> Vec<String> {
        match self {
            Self::Nftables => insertions(openings, place).iter().map(|rule| format!("nft '{rule}'")).collect(),
            Self::Ufw => ufw(openings).iter().map(|rule| format!("ufw {}", rule.join(" "))).collect(),
            Self::Firewalld => {
                let rules = rules_by_zone(openings, place).into_iter().flat_map(|(zone, rules)| {
                    let zone = zone.map(|z| format!(" --zone={z}")).unwrap_or_default();
                    rules
                        .into_iter()
                        .flat_map(move |rule| now_and_permanently(&format!("{zone} --add-rich-rule='{rule}'")))
                });
                policies::lines(openings, place).into_iter().chain(rules).collect()
            }
            Self::Iptables => iptables(openings),
            Self::Docker => docker::rules(openings).iter().map(|rule| format!("iptables {rule}")).collect(),
        }
    }
}
