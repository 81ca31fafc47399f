//! firewalld policies for pod traffic.
//!
//! Since firewalld 1.0, a trusted source zone does not allow connections from other nodes to pods, so policies are used.
//! Releases before 0.9 have no policies, but their trusted zone covers both directions.

use std::collections::BTreeSet;

use wire::{FirewallRule, Traffic};

use super::frontends::{RuleLocation, runtime_and_permanent};
use super::pod_rules;
use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};

/// A policy's name and egress zone.
type Policy = (&'static str, &'static str);

const FORWARD: Policy = ("quorate-pods", "ANY");
const INPUT: Policy = ("quorate-pods-in", "HOST");

/// The rich rules of a policy, or the sources of the trusted zone.
#[derive(Debug)]
struct Settings {
    policy: Option<Policy>,
    values: Vec<String>,
}

impl Settings {
    fn scope(&self) -> String {
        self.policy.map_or_else(|| "--zone=trusted".to_owned(), |(name, _)| format!("--policy={name}"))
    }

    fn option(&self, verb: &str) -> String {
        format!("--{verb}-{}", if self.policy.is_some() { "rich-rule" } else { "source" })
    }

    /// Changes both the permanent and the runtime configuration.
    fn change(&self, verb: &str) -> Result<(), Error> {
        if self.values.is_empty() {
            return Ok(());
        }
        let changes = self.values.iter().map(|value| format!("{}={value}", self.option(verb)));
        let arguments: Vec<_> = ["--permanent".to_owned(), self.scope()].into_iter().chain(changes).collect();
        let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
        firewall_cmd(&arguments).and_then(|()| firewall_cmd(&arguments[1..]))
    }
}

fn settings(openings: &[FirewallRule], place: &RuleLocation) -> Vec<Settings> {
    let accept = |source: &str, to: &str| format!("rule family=\"ipv4\" source address=\"{source}\"{to} accept");
    let (mut forward, mut input, mut sources) = (Vec::new(), Vec::new(), Vec::new());
    for (pods, nodes) in pod_rules::networks(openings) {
        forward.push(accept(pods, ""));
        forward.extend(nodes.iter().map(|node| accept(&node.to_string(), &format!(" destination address=\"{pods}\""))));
        sources.push(pods.clone());
    }
    for opening in openings {
        if let Traffic::PodsToHost(pods) = &opening.what {
            input.push(accept(pods, ""));
            sources.push(pods.clone());
        }
    }
    sources.dedup();
    let all =
        if place.lacks_policies { vec![(None, sources)] } else { vec![(Some(FORWARD), forward), (Some(INPUT), input)] };
    all.into_iter()
        .filter(|(_, values)| !values.is_empty())
        .map(|(policy, values)| Settings { policy, values })
        .collect()
}

/// Whether these rules need policies, but this firewalld is too old to support them.
pub fn are_unsupported(openings: &[FirewallRule]) -> bool {
    let is_unknown_option = |output: command::Output| output.stderr.contains("unrecognized arguments");
    pod_rules::networks(openings).next().is_some()
        && command::run("firewall-cmd", &["--get-policies"], DEFAULT_TIMEOUT).is_ok_and(is_unknown_option)
}

/// The commands for an operator. They reload firewalld only if a policy is new, because only a reload activates it.
pub fn allow_commands(openings: &[FirewallRule], place: &RuleLocation) -> Vec<String> {
    let all = settings(openings, place);
    let mut lines = Vec::new();
    for (name, egress) in all.iter().filter_map(|settings| settings.policy) {
        if !place.loaded_policies.contains(name) {
            lines.push(format!("firewall-cmd --permanent --new-policy={name}"));
            lines.push(format!("firewall-cmd --permanent --policy={name} --add-ingress-zone=ANY"));
            lines.push(format!("firewall-cmd --permanent --policy={name} --add-egress-zone={egress}"));
        }
    }
    if !lines.is_empty() {
        lines.push("firewall-cmd --reload".to_owned());
    }
    for settings in &all {
        let addition = |value| format!("{} {}='{value}'", settings.scope(), settings.option("add"));
        lines.extend(settings.values.iter().flat_map(|value| runtime_and_permanent(&addition(value))));
    }
    lines
}

/// The policies for these rules that are both active and permanent.
pub fn loaded(openings: &[FirewallRule], place: &RuleLocation) -> BTreeSet<String> {
    let policies = settings(openings, place).into_iter().filter_map(|settings| settings.policy);
    policies.filter(|policy| is_active(*policy) && exists(policy.0)).map(|(name, _)| name.to_owned()).collect()
}

fn is_active((name, egress): Policy) -> bool {
    firewall_cmd(&[&format!("--policy={name}"), &format!("--query-egress-zone={egress}")]).is_ok()
}

pub fn add_rules(openings: &[FirewallRule], place: &RuleLocation) -> Result<(), Error> {
    let all = settings(openings, place);
    let mut is_loaded = true;
    for (name, egress) in all.iter().filter_map(|settings| settings.policy) {
        let scope = format!("--policy={name}");
        if !exists(name) {
            firewall_cmd(&["--permanent", &format!("--new-policy={name}")])?;
        }
        firewall_cmd(&["--permanent", &scope, "--add-ingress-zone=ANY"])?;
        firewall_cmd(&["--permanent", &scope, &format!("--add-egress-zone={egress}")])?;
        is_loaded &= is_active((name, egress));
    }
    // A reload discards the operator's runtime-only rules, but nothing else activates a new policy.
    if !is_loaded {
        firewall_cmd(&["--reload"])?;
    }
    all.iter().try_for_each(|settings| settings.change("add"))
}

/// Removes the rules that are no longer wanted. A deleted policy stays loaded, without rules, until the next reload.
pub fn remove_stale_rules(
    before: (&[FirewallRule], &RuleLocation),
    now: Option<(&[FirewallRule], &RuleLocation)>,
) -> Result<(), Error> {
    let wanted = now.map(|(openings, place)| settings(openings, place)).unwrap_or_default();
    for mut stale in settings(before.0, before.1) {
        if stale.policy.is_some_and(|(name, _)| !exists(name)) {
            continue;
        }
        let kept = wanted.iter().find(|settings| settings.policy == stale.policy);
        stale.values.retain(|value| kept.is_none_or(|kept| !kept.values.contains(value)));
        stale.change("remove")?;
        if let (Some((name, _)), None) = (stale.policy, kept) {
            firewall_cmd(&["--permanent", &format!("--delete-policy={name}")])?;
        }
    }
    Ok(())
}

fn exists(policy: &str) -> bool {
    firewall_cmd(&["--permanent", &format!("--info-policy={policy}")]).is_ok()
}

fn firewall_cmd(arguments: &[&str]) -> Result<(), Error> {
    command::run_checked("firewall-cmd", arguments, DEFAULT_TIMEOUT).map(drop)
}
