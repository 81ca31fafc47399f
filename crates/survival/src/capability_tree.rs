//! Converts a capability's rule into a fault tree.
//!
//! A rule describes success and a tree describes failure, so each gate becomes its dual (all → or, any → and, at least
//! k of n → at least n−k+1). A component on a host is down if it has failed, its host has failed, or one of the host's
//! failure domains has failed or is partitioned. These events are shared: a host is one basic event for all its
//! components, and a rack is one for all its hosts.

use std::collections::HashMap;

use components::{Losses, Rule};
use model::{Cluster, Host, HostName};

use crate::fault_tree::{Builder, FaultTree, Input, TreeError};
use crate::loss::Loss;
use crate::rates;

/// Which basic events a tree has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Granularity {
    /// Only hosts, as in `status`.
    Hosts,
    /// Hosts, failure domains and external dependencies.
    Domains,
    /// Components on hosts as well.
    Everything,
}

/// A capability's fault tree, with the loss that each basic event represents.
pub struct CapabilityTree {
    pub tree: FaultTree,
    /// Indexed by event ID.
    pub loss_by_event: Vec<Loss>,
}

/// Builds the tree of a rule, assuming that the hosts in `failed_hosts` have already failed.
///
/// # Errors
/// If the tree fails its check, which cannot happen for a rule of a validated cluster.
pub fn capability_tree(
    cluster: &Cluster,
    name: &str,
    rule: &Rule,
    failed_hosts: &[HostName],
    losses: Losses,
    granularity: Granularity,
) -> Result<CapabilityTree, TreeError> {
    // A host that has already failed is a constant (a house event).
    let hosts = failed_hosts.iter().map(|h| (h.clone(), Input::Constant(true))).collect();
    let by_name = cluster.hosts.iter().map(|h| (&h.name, h)).collect();
    let mut tree_builder = TreeBuilder {
        cluster,
        by_name,
        losses,
        granularity,
        builder: Builder::new(name),
        event_losses: Vec::new(),
        host_failures: hosts,
    };
    let top = tree_builder.failure(rule);
    let tree = tree_builder.builder.finish(top)?;
    Ok(CapabilityTree { tree, loss_by_event: tree_builder.event_losses })
}

struct TreeBuilder<'a> {
    cluster: &'a Cluster,
    by_name: HashMap<&'a HostName, &'a Host>,
    losses: Losses,
    granularity: Granularity,
    builder: Builder,
    event_losses: Vec<Loss>,
    /// The input that is true when a host is down for any reason.
    host_failures: HashMap<HostName, Input>,
}

impl TreeBuilder<'_> {
    /// The input that is true when the rule does not hold.
    fn failure(&mut self, rule: &Rule) -> Input {
        if let Some((needs, children)) = rule.threshold(self.losses) {
            let inputs: Vec<Input> = children.iter().map(|r| self.failure(r)).collect();
            return match (inputs.len(), needs) {
                (_, 0) => Input::Constant(false),
                (n, needs) if needs > n => Input::Constant(true),
                (n, needs) if needs == n => self.builder.or(inputs),
                (_, 1) => self.builder.and(inputs),
                (n, needs) => self.builder.at_least(n - needs + 1, inputs),
            };
        }
        match rule {
            Rule::Up { component, host } => self.component_failure(component, host),
            Rule::Outside(dependency) if self.granularity != Granularity::Hosts => {
                self.event(Loss::Outside(dependency.clone()))
            }
            _ => Input::Constant(false),
        }
    }

    fn component_failure(&mut self, component: &str, host: &HostName) -> Input {
        let lost = self.host_failure(host);
        if self.granularity != Granularity::Everything {
            return lost;
        }
        let own = self.event(Loss::Component { component: component.to_owned(), host: host.clone() });
        self.builder.or([own, lost])
    }

    fn host_failure(&mut self, name: &HostName) -> Input {
        if let Some(known) = self.host_failures.get(name) {
            return *known;
        }
        let mut causes = vec![self.event(Loss::Host(name.clone()))];
        if self.granularity != Granularity::Hosts
            && let Some(host) = self.by_name.get(name).copied()
        {
            for (kind, name) in &host.failure_domain {
                let (kind, name) = (kind.clone(), name.clone());
                causes.push(self.event(Loss::Domain { kind: kind.clone(), name: name.clone() }));
                causes.push(self.event(Loss::Cut { kind, name }));
            }
        }
        let lost = if let [only] = causes.as_slice() { *only } else { self.builder.or(causes) };
        self.host_failures.insert(name.clone(), lost);
        lost
    }

    fn event(&mut self, loss: Loss) -> Input {
        let host = match &loss {
            Loss::Host(name) => self.by_name.get(name).copied(),
            _ => None,
        };
        let probability = rates::rate_with_host(self.cluster, &loss, host).unavailability();
        let input = self.builder.event(loss.to_string(), probability);
        if let Input::Event(id) = input
            && id.0 == self.event_losses.len()
        {
            self.event_losses.push(loss);
        }
        input
    }
}
