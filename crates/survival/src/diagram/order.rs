//! Variable ordering for one module, which determines the size of its decision diagram.
//!
//! Every order is a depth-first traversal, which keeps related events together. They differ in which input of a gate
//! comes first. No heuristic is best for every tree, so [`super::build`] tries them with growing budgets.

use super::graph::{Graph, Op};

/// Which input of a gate is visited first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Heuristic {
    /// Groups inputs with a common cause, and puts the cause first: hosts by rack, regardless of their listed order.
    Grouped,
    /// The written order, because authors tend to put related inputs together.
    Written,
    /// The most shared inputs first, so that common causes are above their dependents.
    SharedFirst,
    /// Small subtrees first.
    SmallFirst,
    /// Large subtrees first.
    LargeFirst,
}

impl Heuristic {
    pub const ALL: [Self; 5] = [Self::Grouped, Self::SharedFirst, Self::Written, Self::SmallFirst, Self::LargeFirst];
}

/// The statistics by which the heuristics sort, per node of the graph.
pub struct Weights {
    uses: Vec<u32>,
    /// Leaves of the subtree, counted as often as they occur.
    size: Vec<u64>,
    /// The use count and index of the most shared node in the subtree, including its root.
    cause: Vec<(u32, usize)>,
}

impl Weights {
    pub fn new(graph: &Graph) -> Self {
        let mut size = vec![1u64; graph.nodes.len()];
        for (index, node) in graph.nodes.iter().enumerate() {
            if !node.inputs.is_empty() {
                size[index] = node.inputs.iter().fold(0, |sum: u64, input| sum.saturating_add(size[input.node()]));
            }
        }
        let uses = graph.uses();
        let mut cause: Vec<(u32, usize)> =
            uses.iter().copied().enumerate().map(|(index, uses)| (uses, index)).collect();
        for (index, node) in graph.nodes.iter().enumerate() {
            for input in &node.inputs {
                if cause[input.node()].0 > cause[index].0 {
                    cause[index] = cause[input.node()];
                }
            }
        }
        Self { uses, size, cause }
    }
}

/// The variable order of a module, from the top of its diagram down. Events are always leaves, and `is_leaf` identifies
/// submodules.
pub fn leaves(
    graph: &Graph,
    root: usize,
    weights: &Weights,
    heuristic: Heuristic,
    is_leaf: impl Fn(usize) -> bool,
) -> Vec<usize> {
    let mut seen = std::collections::HashSet::new();
    let mut order = Vec::new();
    let mut stack = vec![root];
    let mut inputs: Vec<usize> = Vec::new();
    while let Some(node) = stack.pop() {
        if !seen.insert(node) {
            continue;
        }
        if matches!(graph.nodes[node].op, Op::Event(_)) || (node != root && is_leaf(node)) {
            order.push(node);
            continue;
        }
        inputs.clear();
        inputs.extend(graph.nodes[node].inputs.iter().map(|input| input.node()));
        match heuristic {
            Heuristic::Written => {}
            Heuristic::Grouped => inputs.sort_by_key(|n| {
                let (uses, cause) = weights.cause[*n];
                let group = if uses > 1 { cause } else { usize::MAX };
                (group, std::cmp::Reverse(weights.uses[*n]))
            }),
            Heuristic::SharedFirst => inputs.sort_by_key(|n| std::cmp::Reverse(weights.uses[*n])),
            Heuristic::SmallFirst => inputs.sort_by_key(|n| weights.size[*n]),
            Heuristic::LargeFirst => inputs.sort_by_key(|n| std::cmp::Reverse(weights.size[*n])),
        }
        stack.extend(inputs.iter().rev());
    }
    order
}
