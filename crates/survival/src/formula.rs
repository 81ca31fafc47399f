//! An availability rule compiled for incremental evaluation as hosts fail and recover.
//!
//! Every inner node counts its children that hold, and holds while the count reaches its threshold. `all`, `any` and
//! `at_least` differ in the threshold alone. Rules are monotone, so a loss can only make nodes stop holding, and a
//! change propagates only up to the first node that does not flip.

use std::collections::BTreeMap;

use components::{Losses, Rule};
use model::HostName;

struct Node {
    /// `None` at the top.
    parent: Option<usize>,
    /// How many children must hold.
    threshold: usize,
    /// How many children hold.
    true_children: usize,
}

/// A rule over the hosts that can be lost.
pub struct Formula {
    nodes: Vec<Node>,
    /// For each host, the parents of its leaves that hold.
    leaves: Vec<Vec<usize>>,
}

impl Formula {
    /// Compiles a rule for the current state. `up` is called once per leaf.
    pub fn new(rule: &Rule, hosts: &[HostName], losses: Losses, up: &dyn Fn(&str, &HostName) -> bool) -> Self {
        // A node above the rule, so that a rule of a single leaf needs no special case.
        let top = Node { parent: None, threshold: 1, true_children: 0 };
        let mut formula = Self { nodes: vec![top], leaves: vec![Vec::new(); hosts.len()] };
        let host_index = hosts.iter().enumerate().map(|(index, host)| (host, index)).collect();
        if formula.add(rule, 0, &host_index, losses, up) {
            formula.nodes[0].true_children = 1;
        }
        formula
    }

    /// Adds a rule below a node, and returns whether it holds.
    fn add(
        &mut self,
        rule: &Rule,
        parent: usize,
        host_index: &BTreeMap<&HostName, usize>,
        losses: Losses,
        up: &dyn Fn(&str, &HostName) -> bool,
    ) -> bool {
        if let Rule::Up { component, host } = rule {
            let holds = up(component, host);
            if let (true, Some(index)) = (holds, host_index.get(host)) {
                self.leaves[*index].push(parent);
            }
            return holds;
        }
        // External dependencies are assumed to work.
        let Some((needs, rules)) = rule.threshold(losses) else { return true };
        let node = self.nodes.len();
        self.nodes.push(Node { parent: Some(parent), threshold: needs, true_children: 0 });
        let holding = rules.iter().filter(|r| self.add(r, node, host_index, losses, up)).count();
        self.nodes[node].true_children = holding;
        holding >= needs
    }

    /// Whether the rule holds.
    pub fn holds(&self) -> bool {
        self.nodes[0].true_children > 0
    }

    /// The hosts whose loss can contribute to a failure while at most `limit` are lost.
    ///
    /// If a node has more spare children than `limit` hosts can take down, it always holds, so its leaves cannot
    /// matter. This removes the workers from "any of a thousand workers".
    pub fn candidates(&self, limit: usize) -> Vec<usize> {
        let path = |leaf: &usize| std::iter::successors(Some(*leaf), |node| self.nodes[*node].parent);
        let mut max_leaves = vec![0_usize; self.nodes.len()];
        for leaves in &self.leaves {
            let mut below: BTreeMap<usize, usize> = BTreeMap::new();
            leaves.iter().flat_map(path).for_each(|node| *below.entry(node).or_default() += 1);
            for (node, count) in below {
                max_leaves[node] = max_leaves[node].max(count);
            }
        }
        let can_fail = |node: usize| {
            let spare = self.nodes[node].true_children.checked_sub(self.nodes[node].threshold);
            spare.is_some_and(|spare| spare < max_leaves[node].saturating_mul(limit))
        };
        (0..self.leaves.len()).filter(|host| self.leaves[*host].iter().any(|leaf| path(leaf).all(can_fail))).collect()
    }

    /// Marks all leaves of the host as failed.
    pub fn lose(&mut self, host: usize) {
        for &leaf in &self.leaves[host] {
            let mut at = Some(leaf);
            while let Some(node) = at.map(|at| &mut self.nodes[at]) {
                node.true_children -= 1;
                at = if node.true_children + 1 == node.threshold { node.parent } else { None };
            }
        }
    }

    /// Undoes [`Self::lose`]. The host must be lost.
    pub fn restore(&mut self, host: usize) {
        for &leaf in &self.leaves[host] {
            let mut at = Some(leaf);
            while let Some(node) = at.map(|at| &mut self.nodes[at]) {
                node.true_children += 1;
                at = if node.true_children == node.threshold { node.parent } else { None };
            }
        }
    }
}
