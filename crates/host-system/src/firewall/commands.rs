//! The commands with which an operator allows blocked traffic.

use wire::FirewallRule;

use super::frontends::{
    Frontend, RuleLocation, iptables_commands, nft_insert_commands, rules_by_zone, runtime_and_permanent, ufw_rules,
};
use super::{docker, policies};

impl Frontend {
    /// The commands that allow this traffic. With nftables, their effect lasts only until the rules are reloaded.
    pub fn allow_commands(self, openings: &[FirewallRule], place: &RuleLocation) -> Vec<String> {
        match self {
            Self::Nftables => nft_insert_commands(openings, place).iter().map(|rule| format!("nft '{rule}'")).collect(),
            Self::Ufw => ufw_rules(openings).iter().map(|rule| format!("ufw {}", rule.join(" "))).collect(),
            Self::Firewalld => {
                let rules = rules_by_zone(openings, place).into_iter().flat_map(|(zone, rules)| {
                    let zone = zone.map(|z| format!(" --zone={z}")).unwrap_or_default();
                    rules
                        .into_iter()
                        .flat_map(move |rule| runtime_and_permanent(&format!("{zone} --add-rich-rule='{rule}'")))
                });
                policies::allow_commands(openings, place).into_iter().chain(rules).collect()
            }
            Self::Iptables => iptables_commands(openings),
            Self::Docker => docker::rules(openings).iter().map(|rule| format!("iptables {rule}")).collect(),
        }
    }
}
