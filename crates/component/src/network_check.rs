//! Network checks that compare the results of all hosts to locate a fault.

use std::collections::{BTreeMap, BTreeSet};

use model::{Capability, HostName};
use wire::{FirewallRule, Note, Probe, ProbeReport};

/// A probe that runs on all hosts of a component in parallel. A failed report means that the result is unknown.
#[derive(Clone, Debug)]
pub struct NetworkCheck {
    /// The name of its line in `status`.
    pub name: &'static str,
    pub probe: Probe,
    /// Finds the faults. It must ignore traffic to hosts without a report, whose failure is reported elsewhere.
    pub evaluate: fn(&ReportByHost) -> NetworkCheckResult,
    /// The traffic that the probe depends on. A suspect host's firewall that blocks any of it is reported as the cause.
    pub required_traffic: Vec<FirewallRule>,
    /// The note code for such a firewall. Its arguments are `by`, `what` and `lines`.
    pub firewall_note_code: &'static str,
    /// The capability that a host with a fault cannot provide.
    pub capability: Capability,
    /// The hosts that provide it.
    pub providers: Vec<HostName>,
}

pub type ReportByHost = BTreeMap<HostName, ProbeReport>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NetworkCheckResult {
    /// Each host that was checked, with its fault.
    pub hosts: BTreeMap<HostName, Option<Note>>,
    /// The hosts whose firewall could cause the faults.
    pub suspects: BTreeSet<HostName>,
}
