//! The simplified tree, without constants, duplicates and redundant gates.
//!
//! A directed acyclic graph of AND, K/N and XOR gates over signed edges. OR is a negated AND of negations, so that
//! structurally equal subtrees become one node however they were written, and nested gates of one kind merge. Nodes are
//! in topological order.

use std::collections::HashMap;
use std::ops::Not;

use crate::fault_tree::{EventId, FaultTree, GateKind, Input, TreeError};

/// A literal: a node or its negation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lit(u32);

impl Lit {
    pub const FALSE: Self = Self(0);
    pub const TRUE: Self = Self(1);

    pub fn positive(node: usize) -> Self {
        Self((node as u32) << 1)
    }

    pub fn node(self) -> usize {
        (self.0 >> 1) as usize
    }

    pub fn is_negated(self) -> bool {
        self.0 & 1 == 1
    }

    pub fn negated_if(self, negate: bool) -> Self {
        Self(self.0 ^ u32::from(negate))
    }
}

impl Not for Lit {
    type Output = Self;

    fn not(self) -> Self {
        self.negated_if(true)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// The constant false, which is always node 0.
    False,
    Event(EventId),
    And,
    AtLeast(u32),
    /// Has two inputs, neither of them negated.
    Xor,
}

#[derive(Clone, Debug)]
pub struct Node {
    pub op: Op,
    pub inputs: Box<[Lit]>,
}

#[derive(Debug)]
pub struct Graph {
    pub nodes: Vec<Node>,
    pub top: Lit,
    /// Deduplicates nodes by operation and sorted inputs.
    unique_table: HashMap<(Op, Box<[Lit]>), Lit>,
}

impl Graph {
    /// Simplifies a tree that [`FaultTree::check`] accepts.
    ///
    /// # Errors
    /// If the tree has a cycle.
    pub fn new(tree: &FaultTree) -> Result<Self, TreeError> {
        let mut graph = Self::empty();
        let mut gates = vec![Lit::FALSE; tree.gates.len()];
        let top_gate = match tree.top {
            Input::Gate(gate) => Some(gate),
            _ => None,
        };
        let lit = |graph: &mut Self, gates: &[Lit], input: &Input| match *input {
            Input::Constant(value) => Lit::FALSE.negated_if(value),
            Input::Gate(gate) => gates[gate.0],
            Input::Event(event) => graph.node(Op::Event(event), Box::default()),
        };
        for gate in tree.evaluation_order(top_gate.into_iter())? {
            let gate_inputs = tree.gates[gate.0].inputs.iter();
            let inputs: Vec<Lit> = gate_inputs.map(|input| lit(&mut graph, &gates, input)).collect();
            gates[gate.0] = graph.gate(tree.gates[gate.0].kind, inputs);
        }
        graph.top = lit(&mut graph, &gates, &tree.top);
        Ok(graph.merged())
    }

    fn empty() -> Self {
        let nodes = vec![Node { op: Op::False, inputs: Box::default() }];
        Self { nodes, top: Lit::FALSE, unique_table: HashMap::new() }
    }

    fn gate(&mut self, kind: GateKind, inputs: Vec<Lit>) -> Lit {
        match kind {
            GateKind::And => self.and(inputs),
            GateKind::Nand => !self.and(inputs),
            GateKind::Or => self.or(inputs),
            GateKind::Nor | GateKind::Not => !self.or(inputs),
            GateKind::AtLeast(k) => self.at_least(k, inputs),
            GateKind::Cardinality { min, max } => {
                let enough = self.at_least(min, inputs.clone());
                let too_many = self.at_least(max.saturating_add(1), inputs);
                self.and(vec![enough, !too_many])
            }
            GateKind::Xor => inputs.into_iter().fold(Lit::FALSE, |sum, input| self.xor(sum, input)),
            GateKind::Iff => !inputs.into_iter().fold(Lit::FALSE, |sum, input| self.xor(sum, input)),
            GateKind::Imply => match inputs[..] {
                [premise, conclusion] => self.or(vec![!premise, conclusion]),
                _ => Lit::TRUE,
            },
        }
    }

    fn node(&mut self, op: Op, inputs: Box<[Lit]>) -> Lit {
        let mut sorted = inputs.clone();
        sorted.sort_unstable();
        let fresh = Lit::positive(self.nodes.len());
        let lit = *self.unique_table.entry((op, sorted)).or_insert(fresh);
        if lit == fresh {
            self.nodes.push(Node { op, inputs });
        }
        lit
    }

    fn or(&mut self, mut inputs: Vec<Lit>) -> Lit {
        inputs.iter_mut().for_each(|input| *input = !*input);
        !self.and(inputs)
    }

    fn and(&mut self, inputs: Vec<Lit>) -> Lit {
        let mut sorted = inputs.clone();
        sorted.sort_unstable();
        sorted.dedup();
        // A node and its negation are neighbours.
        if sorted.first() == Some(&Lit::FALSE) || sorted.windows(2).any(|pair| pair[0] == !pair[1]) {
            return Lit::FALSE;
        }
        let mut inputs = inputs;
        if sorted.len() < inputs.len() || sorted.first() == Some(&Lit::TRUE) {
            // Preserve the input order, from which the variable order is derived.
            let mut wanted: std::collections::HashSet<Lit> = sorted.into_iter().collect();
            wanted.remove(&Lit::TRUE);
            inputs.retain(|input| wanted.remove(input));
        }
        match inputs[..] {
            [] => Lit::TRUE,
            [only] => only,
            _ => self.node(Op::And, inputs.into_boxed_slice()),
        }
    }

    fn at_least(&mut self, k: usize, mut inputs: Vec<Lit>) -> Lit {
        let true_inputs = inputs.iter().filter(|input| **input == Lit::TRUE).count();
        inputs.retain(|input| input.node() != 0);
        let k = k.saturating_sub(true_inputs);
        match k {
            0 => Lit::TRUE,
            _ if k > inputs.len() => Lit::FALSE,
            1 => self.or(inputs),
            _ if k == inputs.len() => self.and(inputs),
            _ => self.node(Op::AtLeast(k as u32), inputs.into_boxed_slice()),
        }
    }

    fn xor(&mut self, a: Lit, b: Lit) -> Lit {
        let negate = a.is_negated() != b.is_negated();
        let (a, b) = (a.negated_if(a.is_negated()), b.negated_if(b.is_negated()));
        let plain = match (a, b) {
            _ if a == b => Lit::FALSE,
            (Lit::FALSE, other) | (other, Lit::FALSE) => other,
            _ => self.node(Op::Xor, Box::new([a, b])),
        };
        plain.negated_if(negate)
    }

    /// Removes nodes that the top does not depend on, and flattens nested conjunctions that have a single use.
    fn merged(self) -> Self {
        let uses = self.uses();
        let is_mergeable =
            |input: Lit| !input.is_negated() && uses[input.node()] == 1 && self.nodes[input.node()].op == Op::And;
        let mut absorbed = vec![false; self.nodes.len()];
        for node in self.nodes.iter().enumerate().filter(|(index, node)| uses[*index] > 0 && node.op == Op::And) {
            node.1.inputs.iter().filter(|input| is_mergeable(**input)).for_each(|input| absorbed[input.node()] = true);
        }
        let mut merged = Self::empty();
        let mut new_lits = vec![Lit::FALSE; self.nodes.len()];
        let translate = |new_lits: &[Lit], input: Lit| new_lits[input.node()].negated_if(input.is_negated());
        for (index, node) in
            self.nodes.iter().enumerate().skip(1).filter(|(index, _)| uses[*index] > 0 && !absorbed[*index])
        {
            let mut inputs = Vec::with_capacity(node.inputs.len());
            // An explicit stack, because a chain of conjunctions may be deeper than the call stack allows.
            let mut stack: Vec<Lit> = node.inputs.iter().rev().copied().collect();
            while let Some(input) = stack.pop() {
                if node.op == Op::And && is_mergeable(input) {
                    stack.extend(self.nodes[input.node()].inputs.iter().rev());
                } else {
                    inputs.push(translate(&new_lits, input));
                }
            }
            new_lits[index] = match node.op {
                Op::False => Lit::FALSE,
                Op::Event(_) => merged.node(node.op, Box::default()),
                Op::And => merged.and(inputs),
                Op::AtLeast(k) => merged.at_least(k as usize, inputs),
                Op::Xor => inputs.into_iter().fold(Lit::FALSE, |sum, input| merged.xor(sum, input)),
            };
        }
        merged.top = translate(&new_lits, self.top);
        merged.unique_table = HashMap::new();
        merged
    }

    /// Per node, the number of incoming edges that are reachable from the top. The top has one more.
    pub fn uses(&self) -> Vec<u32> {
        let mut uses = vec![0u32; self.nodes.len()];
        uses[self.top.node()] = 1;
        for index in (1..self.nodes.len()).rev().filter(|index| *index <= self.top.node()) {
            if uses[index] > 0 {
                self.nodes[index].inputs.iter().for_each(|input| uses[input.node()] += 1);
            }
        }
        uses
    }

    /// Per node, whether a path from the top reaches it with positive and with negative polarity.
    fn polarities(&self) -> Vec<[bool; 2]> {
        let mut reached = vec![[false; 2]; self.nodes.len()];
        reached[self.top.node()][usize::from(self.top.is_negated())] = true;
        for (index, node) in self.nodes.iter().enumerate().rev() {
            let [plain, negated] = reached[index];
            let both = node.op == Op::Xor && (plain || negated);
            for input in &node.inputs {
                let sign = usize::from(input.is_negated());
                reached[input.node()][sign] |= plain || both;
                reached[input.node()][1 - sign] |= negated || both;
            }
        }
        reached
    }

    /// Whether negations cancel out on every path from the top to an event.
    pub fn is_coherent(&self) -> bool {
        let reached = self.polarities();
        !self.nodes.iter().zip(&reached).any(|(node, [_, negated])| *negated && matches!(node.op, Op::Event(_)))
    }

    /// Per node of a coherent graph, whether its polarity is negative. No node has both polarities.
    pub fn negated(&self) -> Vec<bool> {
        self.polarities().into_iter().map(|[_, negated]| negated).collect()
    }
}
