//! Forwarding for pods on a host where Docker has set the policy of iptables' FORWARD chain to DROP.
//!
//! The rules need not survive a reboot. Docker sets that policy only if it enables IP forwarding itself, and a
//! Kubernetes node enables it earlier during boot.

use wire::{FirewallRule, Traffic};

use super::frontends::{Frontend, MARK};
use super::{addresses, evaluate_tables, pod_rules, tables};
use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};

/// The arguments of iptables for each rule. They are appended, so that network policies are evaluated first.
pub fn rules(openings: &[FirewallRule]) -> Vec<String> {
    let rule = |matcher| format!("-A FORWARD {matcher} -m comment --comment {MARK} -j ACCEPT");
    pod_rules::iptables(openings).into_iter().map(rule).collect()
}

/// Adds the rules if Docker's policy blocks pod traffic, and returns whether it did.
pub fn open(openings: &[FirewallRule]) -> Result<bool, Error> {
    let forwarded: Vec<_> = openings.iter().filter(|it| matches!(it.what, Traffic::Pods(_))).cloned().collect();
    if forwarded.is_empty() {
        return Ok(false);
    }
    let mut tables = tables();
    tables.retain(|table| Frontend::of(table) == Frontend::Iptables);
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
pub fn close() -> Result<bool, Error> {
    let deletions = deletions();
    deletions.iter().try_for_each(|rule| iptables(rule))?;
    Ok(!deletions.is_empty())
}

fn deletions() -> Vec<String> {
    // A host without iptables has no such rules.
    let listed =
        command::succeed("iptables", &["-w", "-S", "FORWARD"], DEFAULT_TIMEOUT).map(|it| it.stdout).unwrap_or_default();
    let (listed, suffix) = (listed.replace('"', ""), format!("--comment {MARK} -j ACCEPT"));
    listed.lines().filter(|rule| rule.ends_with(&suffix)).map(|rule| rule.replacen("-A", "-D", 1)).collect()
}

fn iptables(arguments: &str) -> Result<(), Error> {
    let arguments: Vec<_> = std::iter::once("-w").chain(arguments.split(' ')).collect();
    command::succeed("iptables", &arguments, DEFAULT_TIMEOUT).map(drop)
}
