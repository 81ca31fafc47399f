//! Builds one decision diagram per module of the simplified graph.

use std::collections::HashMap;

use super::bdd::{Bdd, CompactBdd, Edge};
use super::graph::{Graph, Lit, Op};
use super::order::{Heuristic, Weights, leaves};
use super::store::NodeLimitReached;
use crate::fault_tree::EventId;

/// The event or submodule that a variable of a module's diagram represents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leaf {
    Event(EventId),
    /// An index into the list of modules, in which a module follows those that it contains.
    Module(usize),
}

/// An independent subtree and its decision diagram.
#[derive(Clone, Debug)]
pub struct Module {
    /// Indexed by level.
    pub leaves: Vec<Leaf>,
    /// The root is never negated, so that as a variable of the parent module it is false when no event occurs. If
    /// `negated` is set, the module's function is the negation of the root.
    pub diagram: CompactBdd,
    pub negated: bool,
}

/// Variable orders are tried in rounds with growing budgets, given as divisors of the node limit. This keeps the cost
/// of a very bad order low.
const BUDGET_DIVISORS: [usize; 4] = [1000, 100, 10, 1];

/// Above this number of inputs, the order in which they are combined affects the running time.
const LARGE_GATE_INPUTS: usize = 1000;

/// The smallest node budget that is worth trying.
const MIN_BUDGET: usize = 20_000;

/// One diagram per module of `modules`, which are in the order of [`super::modules::modules`].
pub fn diagrams(graph: &Graph, modules: &[usize], limit: usize) -> Result<Vec<Module>, NodeLimitReached> {
    let weights = Weights::new(graph);
    let mut module_index = vec![None; graph.nodes.len()];
    let mut built: Vec<Module> = Vec::with_capacity(modules.len());
    for (index, root) in modules.iter().enumerate() {
        let module = with_best_order(graph, *root, &weights, &module_index, &built, limit)?;
        built.push(module);
        module_index[*root] = Some(index);
    }
    Ok(built)
}

fn with_best_order(
    graph: &Graph,
    root: usize,
    weights: &Weights,
    module_index: &[Option<usize>],
    built: &[Module],
    limit: usize,
) -> Result<Module, NodeLimitReached> {
    let mut orders: Vec<Vec<usize>> = Vec::new();
    for heuristic in Heuristic::ALL {
        let order = leaves(graph, root, weights, heuristic, |node| module_index[node].is_some());
        if !orders.contains(&order) {
            orders.push(order);
        }
    }
    let mut last_budget = 0;
    for divisor in BUDGET_DIVISORS {
        let budget = (limit / divisor).max(MIN_BUDGET).min(limit);
        if budget == last_budget {
            continue;
        }
        last_budget = budget;
        let mut attempts = Vec::with_capacity(orders.len());
        for order in orders {
            match build_module(graph, root, &order, module_index, built, budget) {
                Ok(module) => return Ok(module),
                Err(progress) => attempts.push((progress, order)),
            }
        }
        // Keep the better half for the next round, best first.
        attempts.sort_by_key(|(progress, _)| *progress);
        attempts.truncate(attempts.len().div_ceil(2));
        orders = attempts.into_iter().map(|(_, order)| order).collect();
    }
    Err(NodeLimitReached)
}

/// The progress of a failed variable order. Smaller sorts as better. All orders process the gates in the same sequence.
type Progress = (std::cmp::Reverse<usize>, usize);

/// Builds a module with one variable order. On failure, returns the number of completed gates and the node count after
/// the last of them.
fn build_module(
    graph: &Graph,
    root: usize,
    order: &[usize],
    module_index: &[Option<usize>],
    built: &[Module],
    budget: usize,
) -> Result<Module, Progress> {
    let mut bdd = Bdd::new(budget);
    let mut edges = HashMap::new();
    let mut variables = Vec::with_capacity(order.len());
    for (level, node) in order.iter().enumerate() {
        let mut edge = bdd.make_node(level as u32, Edge::TRUE, Edge::FALSE).map_err(|_| Progress::default())?;
        variables.push(match (graph.nodes[*node].op, module_index[*node]) {
            (Op::Event(event), _) => Leaf::Event(event),
            (_, inner) => {
                let inner = inner.unwrap_or_default();
                edge = edge.negated_if(built[inner].negated);
                Leaf::Module(inner)
            }
        });
        edges.insert(*node, edge);
    }
    let mut nodes = 0;
    for (done, node) in inner_gates(graph, root, &edges).into_iter().enumerate() {
        let edge = build_gate(&mut bdd, graph, node, &edges).map_err(|_| (std::cmp::Reverse(done), nodes))?;
        edges.insert(node, edge);
        nodes = bdd.store.nodes.len();
    }
    let edge = edge_of_literal(&edges, Lit::positive(root));
    let negated = edge.is_negated();
    Ok(Module { leaves: variables, diagram: bdd.extract(edge.negated_if(negated)), negated })
}

fn build_gate(
    bdd: &mut Bdd,
    graph: &Graph,
    node: usize,
    edges: &HashMap<usize, Edge>,
) -> Result<Edge, NodeLimitReached> {
    let mut inputs: Vec<Edge> = graph.nodes[node].inputs.iter().map(|input| edge_of_literal(edges, *input)).collect();
    match (graph.nodes[node].op, &inputs[..]) {
        (Op::Xor, [a, b]) => bdd.xor(*a, *b),
        (Op::AtLeast(k), _) => at_least(bdd, k as usize, inputs),
        _ => {
            // Combine from the bottom up, so that each step adds nodes above the existing ones. Inputs with a common
            // cause start with the same variable, and their own variables follow the input order, so the last input
            // goes first. Small gates keep their original order, because another one may change the last digit of a
            // result.
            if inputs.len() > LARGE_GATE_INPUTS {
                inputs.reverse();
            }
            inputs.sort_by_key(|edge| std::cmp::Reverse(bdd.level(*edge)));
            inputs.into_iter().try_fold(Edge::TRUE, |all, input| bdd.and(input, all))
        }
    }
}

fn edge_of_literal(edges: &HashMap<usize, Edge>, lit: Lit) -> Edge {
    edges.get(&lit.node()).copied().unwrap_or(Edge::FALSE).negated_if(lit.is_negated())
}

/// The gates of a module in topological order, which is the order of their indexes.
pub fn inner_gates<T>(graph: &Graph, root: usize, leaves: &HashMap<usize, T>) -> Vec<usize> {
    let mut seen = std::collections::HashSet::from([root]);
    let mut stack = vec![root];
    let mut gates = Vec::new();
    while let Some(node) = stack.pop() {
        if leaves.contains_key(&node) {
            continue;
        }
        gates.push(node);
        stack.extend(graph.nodes[node].inputs.iter().map(|input| input.node()).filter(|child| seen.insert(*child)));
    }
    gates.sort_unstable();
    gates
}

/// At least `k` of the inputs. Computes one row of functions "at least j of the inputs below" per input, from the
/// bottom up.
fn at_least(bdd: &mut Bdd, k: usize, mut inputs: Vec<Edge>) -> Result<Edge, NodeLimitReached> {
    inputs.sort_by_key(|edge| {
        let low = Edge(bdd.store.nodes[edge.node()].low);
        (bdd.level(*edge), bdd.level(low))
    });
    let count = inputs.len();
    let mut row = vec![Edge::FALSE; k + 1];
    row[0] = Edge::TRUE;
    for (above, input) in inputs.iter().enumerate().rev() {
        // Earlier inputs contribute at most `above`, and this and the later ones at most `count - above`.
        let min_j = k.saturating_sub(above).max(1);
        for j in (min_j..=k.min(count - above)).rev() {
            row[j] = bdd.monotone_choice(*input, row[j - 1], row[j])?;
        }
    }
    Ok(row[k])
}
