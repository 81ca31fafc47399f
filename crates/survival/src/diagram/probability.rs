//! Exact probabilities and importance measures on the diagrams.
//!
//! Each node stores both its probability and that of its negation, each as a sum of products of positive numbers.
//! Computing the negation as 1 − p would lose precision when failures are rare.

use super::bdd::Edge;
use super::build::{Leaf, Module};
use crate::fault_tree::EventId;

/// A probability and its complement.
#[derive(Clone, Copy, Debug)]
pub struct Probability {
    pub yes: f64,
    pub no: f64,
}

impl Probability {
    pub fn new(probability: f64) -> Self {
        Self { yes: probability, no: 1.0 - probability }
    }

    fn negated_if(self, negate: bool) -> Self {
        if negate { Self { yes: self.no, no: self.yes } } else { self }
    }
}

/// The importance measures of an event. P is the probability of the top event, and p that of this event. P₁ and P₀ are
/// the probabilities of the top event when this event is certain and impossible. The formulas are those of
/// NUREG/CR-3385 (Vesely and others 1983) and of SCRAM's report, where `fussell_vesely` is called CIF and `diagnosis`
/// DIF.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Importance {
    pub event: EventId,
    /// The event's own p.
    pub probability: f64,
    /// Birnbaum's marginal importance: P₁ − P₀, the probability that the event is critical.
    pub birnbaum: f64,
    /// Fussell-Vesely importance: p (P₁ − P₀) / P = (P − P₀) / P, the share of P that eliminating the event removes.
    pub fussell_vesely: f64,
    /// The diagnosis factor: p P₁ / P, the probability that the event has happened when the top has.
    pub diagnosis: f64,
    /// Risk achievement worth: P₁ / P.
    pub raw: f64,
    /// Risk reduction worth: P / P₀; infinite where the top cannot happen without the event.
    pub rrw: f64,
}

/// The probabilities of all nodes and of each module's root. `event` returns those of the basic events.
fn evaluate(modules: &[Module], event: &dyn Fn(EventId) -> Probability) -> (Vec<Vec<Probability>>, Vec<Probability>) {
    let mut roots: Vec<Probability> = Vec::with_capacity(modules.len());
    let mut nodes = Vec::with_capacity(modules.len());
    for module in modules {
        let mut node_chances = Vec::with_capacity(module.diagram.nodes.len());
        node_chances.push(Probability { yes: 0.0, no: 1.0 });
        for node in &module.diagram.nodes[1..] {
            let variable = leaf_probability(module.leaves[node.level as usize], event, &roots);
            let (high, low) = (edge_probability(&node_chances, node.high), edge_probability(&node_chances, node.low));
            node_chances.push(Probability {
                yes: variable.yes * high.yes + variable.no * low.yes,
                no: variable.yes * high.no + variable.no * low.no,
            });
        }
        roots.push(edge_probability(&node_chances, module.diagram.root.0));
        nodes.push(node_chances);
    }
    (nodes, roots)
}

fn leaf_probability(leaf: Leaf, event: &dyn Fn(EventId) -> Probability, roots: &[Probability]) -> Probability {
    match leaf {
        Leaf::Event(id) => event(id),
        Leaf::Module(module) => roots[module],
    }
}

fn edge_probability(node_chances: &[Probability], edge: u32) -> Probability {
    let edge = Edge(edge);
    node_chances[edge.node()].negated_if(edge.is_negated())
}

/// The probability of the last module's root.
pub fn top(modules: &[Module], event: &dyn Fn(EventId) -> Probability) -> Probability {
    evaluate(modules, event).1.pop().unwrap_or(Probability { yes: 0.0, no: 1.0 })
}

/// Below this share of P, P₁ and P₀ are recomputed, because the difference would suffer catastrophic cancellation.
const CANCELLATION_THRESHOLD: f64 = 1e-6;

/// The importance of every event that the top depends on, sorted by event. If `negated`, the top is the negation of the
/// last module's root. Needs one upward and one downward pass, regardless of the number of events.
pub fn importance(modules: &[Module], negated: bool, event: &dyn Fn(EventId) -> Probability) -> Vec<Importance> {
    let Some(last) = modules.len().checked_sub(1) else { return Vec::new() };
    let (nodes, roots) = evaluate(modules, event);
    let total = roots[last].negated_if(negated).yes;
    // The derivatives of the top's probability with respect to that of each module and each event.
    let mut by_module = vec![0.0; modules.len()];
    by_module[last] = if negated { -1.0 } else { 1.0 };
    let mut found = Vec::new();
    for (index, module) in modules.iter().enumerate().rev() {
        let node_chances = &nodes[index];
        let mut by_node = vec![0.0; node_chances.len()];
        let mut by_level = vec![0.0; module.leaves.len()];
        let root = module.diagram.root;
        by_node[root.node()] = if root.is_negated() { -by_module[index] } else { by_module[index] };
        for (number, node) in module.diagram.nodes.iter().enumerate().skip(1).rev() {
            let weight: f64 = by_node[number];
            let level = node.level as usize;
            let variable = leaf_probability(module.leaves[level], event, &roots);
            by_level[level] +=
                weight * (edge_probability(node_chances, node.high).yes - edge_probability(node_chances, node.low).yes);
            for (edge, share) in [(Edge(node.high), variable.yes), (Edge(node.low), variable.no)] {
                by_node[edge.node()] += if edge.is_negated() { -weight * share } else { weight * share };
            }
        }
        for (variable, derivative) in module.leaves.iter().zip(by_level) {
            match *variable {
                Leaf::Module(inner) => by_module[inner] += derivative,
                Leaf::Event(id) => found.push((id, derivative)),
            }
        }
    }
    found.sort_by_key(|(id, _)| *id);
    let given = |id, happened: bool| {
        let known = |other| if other == id { Probability::new(f64::from(u8::from(happened))) } else { event(other) };
        top(modules, &known).negated_if(negated).yes
    };
    let measures = |(id, birnbaum): (EventId, f64)| {
        let chance = event(id);
        let with_event = total + chance.no * birnbaum;
        let with_event = if with_event < total * CANCELLATION_THRESHOLD { given(id, true) } else { with_event };
        let without_event = total - chance.yes * birnbaum;
        let without_event =
            if without_event < total * CANCELLATION_THRESHOLD { given(id, false) } else { without_event };
        let share = |part: f64| if total > 0.0 { part / total } else { 0.0 };
        Importance {
            event: id,
            probability: chance.yes,
            birnbaum,
            fussell_vesely: share(chance.yes * birnbaum),
            diagnosis: share(chance.yes * with_event),
            raw: share(with_event),
            rrw: if without_event > 0.0 {
                total / without_event
            } else if total > 0.0 {
                f64::INFINITY
            } else {
                1.0
            },
        }
    };
    found.into_iter().map(measures).collect()
}

impl Probability {
    /// The probability, or its complement if `negated`.
    pub fn probability(self, negated: bool) -> f64 {
        self.negated_if(negated).yes
    }
}
