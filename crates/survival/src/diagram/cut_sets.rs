//! Computes minimal cut sets as implicit families, which can be counted by order and listed on demand.
//!
//! There are two algorithms. Rauzy's decomposition ("New algorithms for fault trees analysis", Reliability Engineering
//! and System Safety 40, 1993) works on the binary diagram: the cut sets with a variable are those of its high branch
//! that contain none of its low branch. The other works directly on the gates, and prunes sets above the requested
//! order. It suits coherent trees whose complete diagram would be far larger than their small cut sets.
//!
//! For a *non-coherent* tree, a cut set is a minimal set of events such that the top event occurs when exactly these
//! occur. Negated events are not listed (Rauzy, "Mathematical foundations of minimal cutsets", IEEE Transactions on
//! Reliability 50(4), 2001), and prime implicants are not computed.

use std::collections::HashMap;

use super::bdd::Edge;
use super::build::{Leaf, Module, inner_gates};
use super::graph::{Graph, Lit, Op};
use super::order::{Heuristic, Weights, leaves};
use super::store::NodeLimitReached;
use super::zbdd::{ANY_ORDER, EMPTY_FAMILY, Family, UNIT_FAMILY, Zbdd};

/// The minimal cut sets of a module, over its own variables.
#[derive(Clone, Debug)]
pub struct ModuleSets {
    /// Indexed by level.
    pub leaves: Vec<Leaf>,
    pub family: Family,
}

/// Computes one family per module from its diagram.
pub fn from_diagrams(
    modules: &[Module],
    order: Option<usize>,
    limit: usize,
) -> Result<Vec<ModuleSets>, NodeLimitReached> {
    let family = |module: &Module| match order {
        None => all_cut_sets(module, limit),
        Some(order) => cut_sets_up_to(module, order, limit),
    };
    modules.iter().map(|module| Ok(ModuleSets { leaves: module.leaves.clone(), family: family(module)? })).collect()
}

/// The cut sets of an edge's function, from those of plain nodes: a negated edge is true without any event.
fn edge_cut_sets(edge: u32, node_sets: impl Fn(usize) -> u32) -> u32 {
    let edge = Edge(edge);
    match (edge.is_negated(), edge.node()) {
        (true, _) => UNIT_FAMILY,
        (false, 0) => EMPTY_FAMILY,
        (false, node) => node_sets(node),
    }
}

fn all_cut_sets(module: &Module, limit: usize) -> Result<Family, NodeLimitReached> {
    let mut sets = Zbdd::new(limit);
    let mut families = vec![EMPTY_FAMILY; module.diagram.nodes.len()];
    for (index, node) in module.diagram.nodes.iter().enumerate().skip(1) {
        let low = edge_cut_sets(node.low, |n| families[n]);
        let high = edge_cut_sets(node.high, |n| families[n]);
        let high = sets.without(high, low)?;
        families[index] = sets.node(node.level, high, low)?;
    }
    let root = edge_cut_sets(module.diagram.root.0, |n| families[n]);
    Ok(sets.extract(root))
}

fn cut_sets_up_to(module: &Module, order: usize, limit: usize) -> Result<Family, NodeLimitReached> {
    let nodes = &module.diagram.nodes;
    // Compute the complete family if the order prunes nothing, or if a table per order would exceed the budget. Larger
    // sets are then dropped during counting.
    if order >= module.leaves.len() || nodes.len().saturating_mul(order + 1) > limit.saturating_mul(4) {
        return all_cut_sets(module, limit);
    }
    // Per node, the size of its smallest cut set.
    let mut min_size = vec![u32::MAX; nodes.len()];
    for (index, node) in nodes.iter().enumerate().skip(1) {
        let min_size_of = |edge: u32| match (Edge(edge).is_negated(), Edge(edge).node()) {
            (true, _) => 0,
            (false, inner) => min_size[inner],
        };
        min_size[index] = min_size_of(node.low).min(min_size_of(node.high).saturating_add(1));
    }
    // Per node, the remaining orders that are needed.
    let width = order + 1;
    let mut needed = vec![false; nodes.len().saturating_mul(width)];
    let mark_needed = |needed: &mut [bool], edge: u32, order: usize| {
        let (edge, index) = (Edge(edge), Edge(edge).node());
        if !edge.is_negated() && index > 0 && min_size[index] as usize <= order {
            needed[index * width + order] = true;
        }
    };
    mark_needed(&mut needed, module.diagram.root.0, order);
    for index in (1..nodes.len()).rev() {
        for order in 0..width {
            if needed[index * width + order] {
                mark_needed(&mut needed, nodes[index].low, order);
                if order > 0 {
                    mark_needed(&mut needed, nodes[index].high, order - 1);
                }
            }
        }
    }
    let mut sets = Zbdd::new(limit);
    let mut families = vec![EMPTY_FAMILY; nodes.len() * width];
    for (index, node) in nodes.iter().enumerate().skip(1) {
        for order in 0..width {
            if needed[index * width + order] {
                let low = edge_cut_sets(node.low, |n| families[n * width + order]);
                let high = if order == 0 {
                    EMPTY_FAMILY
                } else {
                    edge_cut_sets(node.high, |n| families[n * width + order - 1])
                };
                let high = sets.without(high, low)?;
                families[index * width + order] = sets.node(node.level, high, low)?;
            }
        }
    }
    let root = edge_cut_sets(module.diagram.root.0, |n| families[n * width + order]);
    Ok(sets.extract(root))
}

/// Computes the families directly from the gates of a coherent graph.
pub fn from_gates(
    graph: &Graph,
    modules: &[usize],
    order: usize,
    limit: usize,
) -> Result<Vec<ModuleSets>, NodeLimitReached> {
    let weights = Weights::new(graph);
    let negated = graph.negated();
    let order = u32::try_from(order).unwrap_or(ANY_ORDER).min(ANY_ORDER);
    let mut module_index = vec![None; graph.nodes.len()];
    let mut found = Vec::with_capacity(modules.len());
    for (index, root) in modules.iter().enumerate() {
        let levels = leaves(graph, *root, &weights, Heuristic::Grouped, |node| module_index[node].is_some());
        let mut sets = Zbdd::new(limit);
        let mut families: HashMap<usize, u32> = HashMap::new();
        let mut variables = Vec::with_capacity(levels.len());
        for (level, node) in levels.iter().enumerate() {
            families.insert(
                *node,
                if order == 0 { EMPTY_FAMILY } else { sets.node(level as u32, UNIT_FAMILY, EMPTY_FAMILY)? },
            );
            variables.push(match (graph.nodes[*node].op, module_index[*node]) {
                (Op::Event(event), _) => Leaf::Event(event),
                (_, inner) => Leaf::Module(inner.unwrap_or_default()),
            });
        }
        for node in inner_gates(graph, *root, &families) {
            let inputs = graph.nodes[node].inputs.iter().map(|input: &Lit| families.get(&input.node()).copied());
            let inputs: Vec<u32> = inputs.map(Option::unwrap_or_default).collect();
            let k = match graph.nodes[node].op {
                Op::AtLeast(k) => k as usize,
                _ => inputs.len(),
            };
            // Negation: fewer than k of n are true if at least n - k + 1 are false.
            let k = if negated[node] { inputs.len() + 1 - k } else { k };
            let family = at_least_cut_sets(&mut sets, k, inputs, order)?;
            families.insert(node, family);
        }
        let family = families.get(root).copied().unwrap_or(EMPTY_FAMILY);
        found.push(ModuleSets { leaves: variables, family: sets.extract(family) });
        module_index[*root] = Some(index);
    }
    Ok(found)
}

/// The cut sets of "at least `k` of the inputs", up to an order.
fn at_least_cut_sets(sets: &mut Zbdd, k: usize, mut inputs: Vec<u32>, order: u32) -> Result<u32, NodeLimitReached> {
    let sort_key = |sets: &Zbdd, family: u32| {
        let node = sets.store.nodes[family as usize];
        (node.level, sets.store.nodes[node.low as usize].level)
    };
    inputs.sort_by_key(|family| sort_key(sets, *family));
    let count = inputs.len();
    let mut row = vec![EMPTY_FAMILY; k + 1];
    row[0] = UNIT_FAMILY;
    // The largest number of inputs below that a set of the requested order can satisfy. Higher rows are empty.
    let mut reach = 0;
    for (above, input) in inputs.iter().enumerate().rev() {
        let min_j = k.saturating_sub(above).max(1);
        let max_j = k.min(count - above).min(reach + 1);
        for j in (min_j..=max_j).rev() {
            let with_input = sets.product(*input, row[j - 1], order)?;
            row[j] = sets.union(row[j], with_input)?;
        }
        // Rows below `min_j` are neither updated nor read again.
        while reach < k && row[reach + 1] != EMPTY_FAMILY {
            reach += 1;
        }
    }
    Ok(row[k])
}
