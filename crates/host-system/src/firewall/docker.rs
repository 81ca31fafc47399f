//! Forwarding for pods on a host where Docker has set the policy of iptables' FORWARD chain to DROP.
//!
//! The rules need not survive a reboot. Docker sets that policy only if it enables IP forwarding itself, and a
//! Kubernetes node enables it earlier during boot.

use wire::{FirewallRule, Traffic};

use super::frontends::{Frontend, RULE_COMMENT};
use super::{active_tables, addresses, evaluate_tables, pod_rules};
use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};

/// The arguments of iptables for each rule. They are appended, so that network policies are evaluated first.
pub fn rules(openings: &[FirewallRule]) -> Vec<String> {
    let rule = |matcher| format!("-A FORWARD {matcher} -m comment --comment {RULE_COMMENT} -j ACCEPT");
    pod_rules::iptables(openings).into_iter().map(rule).collect()
}

/// Adds the rules if Docker's policy blocks pod traffic, and returns whether it did.
pub fn add_rules(openings: &[FirewallRule]) -> Result<bool, Error> {
    let forwarded: Vec<_> = openings.iter().filter(|it| matches!(it.what, Traffic::Pods(_))).cloned().collect();
    if forwarded.is_empty() {
        return Ok(false);
    }
    let mut tables = active_tables();
    tables.retain(|table| Frontend::detect(table) == Frontend::Iptables);
    let own = addresses(&crate::addresses::interfaces());
    if evaluate_tables(&tables, &own, &forwarded).is_none_or(|blocked| blocked.frontend != Frontend::Docker) {
        return Ok(false);
    }
    // The previous rules are deleted last, so that running pods are not interrupted.
    let previous = deletions();
    rules(&forwarded).iter().chain(&previous).try_for_each(|rule| iptables(rule))?;
    Ok(true)
}

/// Deletes the rules, and returns whether there were any.
pub fn remove_rules() -> Result<bool, Error> {
    let deletions = deletions();
    deletions.iter().try_for_each(|rule| iptables(rule))?;
    Ok(!deletions.is_empty())
}

fn deletions() -> Vec<String> {
    // A host without iptables has no such rules.
    let listed = command::run_checked("iptables", &["-w", "-S", "FORWARD"], DEFAULT_TIMEOUT)
        .map(|it| it.stdout)
        .unwrap_or_default();
    let (listed, suffix) = (listed.replace('"', ""), format!("--comment {RULE_COMMENT} -j ACCEPT"));
    listed.lines().filter(|rule| rule.ends_with(&suffix)).map(|rule| rule.replacen("-A", "-D", 1)).collect()
}

fn iptables(arguments: &str) -> Result<(), Error> {
    let arguments: Vec<_> = std::iter::once("-w").chain(arguments.split(' ')).collect();
    command::run_checked("iptables", &arguments, DEFAULT_TIMEOUT).map(drop)
}
