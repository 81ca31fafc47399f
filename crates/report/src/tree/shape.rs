//! Prepares a fault tree for drawing: labels its gates, replaces repeated subtrees with references, and truncates it.

use std::collections::{BTreeSet, HashMap, HashSet};

use components::Capability;
use messages::Texts;
use survival::fault_tree::{EventId, FaultTree, GateId, GateKind, Input};
use survival::{CapabilityTree, Loss};

use crate::phrases;

/// A drawing with more nodes is unreadable.
const MAX_NODES: usize = 80;
/// The maximum number of inputs that are drawn for a gate. The others are counted.
const MAX_INPUTS: usize = 9;
/// This limit exceeds the nesting depth of any rule.
const MAX_DEPTH: usize = 12;

/// The ID of the synthetic gate for a top event that is not a gate.
const SYNTHETIC_GATE: GateId = GateId(usize::MAX);

#[derive(Clone, Debug, PartialEq)]
pub enum Symbol {
    Gate {
        gate: GateId,
        kind: GateKind,
        /// The number of inputs, including those that are not drawn.
        of: usize,
    },
    /// A basic event. `again` marks a repeated one.
    Event { again: bool },
    /// A gate that is drawn elsewhere.
    Transfer(GateId),
    /// An omitted subtree, or several omitted inputs.
    Undeveloped,
    /// A house event: a constant that is true or false.
    House(bool),
}

/// A node of the drawing, with its inputs.
#[derive(Clone, Debug, PartialEq)]
pub struct Node {
    pub label: String,
    pub symbol: Symbol,
    pub inputs: Vec<Node>,
}

pub struct Shape {
    pub top: Node,
    /// The gates that other places refer to, numbered from 1.
    pub references: HashMap<GateId, usize>,
    /// A description of the tree for screen readers.
    pub description: String,
    pub truncated: bool,
}

/// Selects and labels the nodes to draw.
pub fn shape(capability: Capability, tree: &CapabilityTree, texts: &Texts) -> Shape {
    let mut parent_counts = HashMap::new();
    for input in tree.tree.gates.iter().flat_map(|g| &g.inputs) {
        if let Input::Gate(gate) = input {
            *parent_counts.entry(*gate).or_insert(0) += 1;
        }
    }
    let build = |depth_limit| {
        let mut builder = ShapeBuilder {
            source: tree,
            texts,
            max_depth: depth_limit,
            parent_counts: &parent_counts,
            drawn: HashSet::new(),
            seen: HashSet::new(),
            nodes: 0,
            truncated: false,
        };
        let mut top = builder.node(tree.tree.top, 0);
        let label = texts.get("page-tree-top", &[("capability", phrases::capability(texts, capability))]);
        top = match top.symbol {
            Symbol::Gate { .. } => Node { label, ..top },
            // A single event is a cause of the top event, not the top event itself.
            _ => Node {
                label,
                symbol: Symbol::Gate { gate: SYNTHETIC_GATE, kind: GateKind::Or, of: 1 },
                inputs: vec![top],
            },
        };
        (top, builder.nodes, builder.truncated)
    };
    // The deepest drawing that is small enough.
    let mut chosen = build(1);
    for depth_limit in 2..=MAX_DEPTH {
        if !chosen.2 {
            break;
        }
        let next = build(depth_limit);
        if next.1 > MAX_NODES {
            break;
        }
        chosen = next;
    }
    let (top, _, truncated) = chosen;
    let mut references = HashMap::new();
    number_transfers(&top, &mut references);
    Shape { description: describe(&top), top, references, truncated }
}

struct ShapeBuilder<'a> {
    source: &'a CapabilityTree,
    texts: &'a Texts,
    max_depth: usize,
    /// The number of references to each gate.
    parent_counts: &'a HashMap<GateId, usize>,
    drawn: HashSet<GateId>,
    seen: HashSet<EventId>,
    nodes: usize,
    truncated: bool,
}

impl ShapeBuilder<'_> {
    fn node(&mut self, input: Input, depth: usize) -> Node {
        self.nodes += 1;
        let leaf = |label, sign| Node { label, symbol: sign, inputs: vec![] };
        match input {
            Input::Event(event) => {
                let again = !self.seen.insert(event);
                leaf(phrases::loss(self.texts, &self.source.loss_by_event[event.0]), Symbol::Event { again })
            }
            Input::Constant(happened) => {
                let id = if happened { "page-tree-happened" } else { "page-tree-impossible" };
                leaf(self.texts.plain(id), Symbol::House(happened))
            }
            Input::Gate(gate) => {
                let label = self.label(gate);
                if self.drawn.contains(&gate) {
                    return leaf(label, Symbol::Transfer(gate));
                }
                if depth >= self.max_depth {
                    self.truncated = true;
                    let events = events_below(&self.source.tree, gate).len().to_string();
                    let label = self.texts.get("page-tree-below", &[("what", label), ("count", events)]);
                    return leaf(label, Symbol::Undeveloped);
                }
                self.drawn.insert(gate);
                self.gate(gate, label, depth)
            }
        }
    }

    fn gate(&mut self, gate: GateId, label: String, depth: usize) -> Node {
        let kind = self.source.tree.gates[gate.0].kind;
        let all = self.inputs(gate);
        let shown = if all.len() > MAX_INPUTS { MAX_INPUTS - 1 } else { all.len() };
        let mut inputs: Vec<Node> = all.iter().take(shown).map(|i| self.node(*i, depth + 1)).collect();
        if shown < all.len() {
            self.truncated = true;
            self.nodes += 1;
            let rest = (all.len() - shown).to_string();
            let label = self.texts.get("page-tree-more", &[("count", rest)]);
            inputs.push(Node { label, symbol: Symbol::Undeveloped, inputs: vec![] });
        }
        Node { label, symbol: Symbol::Gate { gate, kind, of: all.len() }, inputs }
    }

    /// A gate's inputs. To save boxes, a nested AND or OR gate of the same kind is inlined if it has no other parent
    /// and does not represent a host.
    fn inputs(&self, gate: GateId) -> Vec<Input> {
        let definition = &self.source.tree.gates[gate.0];
        if !matches!(definition.kind, GateKind::And | GateKind::Or) {
            return definition.inputs.clone();
        }
        let mut found: Vec<Input> = Vec::new();
        let mut known: HashSet<Input> = HashSet::new();
        for input in &definition.inputs {
            let inner = match input {
                Input::Gate(inner)
                    if self.source.tree.gates[inner.0].kind == definition.kind && self.may_merge(*inner) =>
                {
                    self.inputs(*inner)
                }
                other => vec![*other],
            };
            for input in inner {
                if known.insert(input) {
                    found.push(input);
                }
            }
        }
        // Remove redundant inputs: `a or (a or b)` is `a or b`, and likewise for `and`.
        let implied: HashSet<Input> = found
            .iter()
            .filter_map(|i| match i {
                Input::Gate(inner) if self.source.tree.gates[inner.0].kind == definition.kind => Some(*inner),
                _ => None,
            })
            .flat_map(|inner| self.source.tree.gates[inner.0].inputs.iter().copied())
            .collect();
        found.retain(|i| !implied.contains(i));
        found
    }

    fn may_merge(&self, gate: GateId) -> bool {
        self.host_down(gate).is_none() && self.parent_counts.get(&gate).is_some_and(|n| *n == 1)
    }

    /// Derives a gate's label from its structure. Trees that are generated from rules have only a few patterns.
    fn label(&self, gate: GateId) -> String {
        let texts = self.texts;
        let definition = &self.source.tree.gates[gate.0];
        if let Some(host) = self.host_down(gate) {
            return texts.get("page-tree-host", &[("host", host)]);
        }
        if let Some((component, host)) = self.component_down(Input::Gate(gate)) {
            return texts.get("page-tree-component", &[("component", component), ("host", host)]);
        }
        let total = definition.inputs.len().to_string();
        let components: Option<BTreeSet<String>> =
            definition.inputs.iter().map(|i| self.component_down(*i).map(|(component, _)| component)).collect();
        let hosts: Option<BTreeSet<String>> =
            definition.inputs.iter().map(|i| self.component_down(*i).map(|(_, host)| host)).collect();
        let only = |set: Option<BTreeSet<String>>| set.filter(|s| s.len() == 1).and_then(|s| s.into_iter().next());
        if let (GateKind::And, Some(components)) = (definition.kind, self.common_components(&definition.inputs)) {
            let components = phrases::list(texts, &components, 4);
            return texts.get("page-tree-nowhere", &[("components", components), ("total", total)]);
        }
        match (definition.kind, only(components), only(hosts)) {
            (GateKind::And, Some(component), _) => {
                texts.get("page-tree-all-of", &[("component", component), ("total", total)])
            }
            (GateKind::AtLeast(k), Some(component), _) => {
                texts.get("page-tree-some-of", &[("component", component), ("total", total), ("k", k.to_string())])
            }
            (GateKind::Or, _, Some(host)) => texts.get("page-tree-on-host", &[("host", host)]),
            (GateKind::And, ..) => texts.get("page-tree-all", &[("total", total)]),
            (GateKind::Or, ..) => texts.get("page-tree-any", &[("total", total)]),
            (GateKind::AtLeast(k), ..) => texts.get("page-tree-some", &[("total", total), ("k", k.to_string())]),
            _ => definition.name.clone(),
        }
    }

    /// The components, if every input means that one of the same set of components is down on some host.
    fn common_components(&self, inputs: &[Input]) -> Option<Vec<String>> {
        let set = |input: &Input| -> Option<BTreeSet<String>> {
            let Input::Gate(gate) = input else { return None };
            let definition = &self.source.tree.gates[gate.0];
            let found = definition.inputs.iter().map(|i| self.component_down(*i).map(|(component, _)| component));
            (definition.kind == GateKind::Or).then(|| found.collect()).flatten()
        };
        let first = set(inputs.first()?)?;
        inputs.iter().all(|i| set(i).as_ref() == Some(&first)).then(|| first.into_iter().collect())
    }

    /// The host, if the gate means that it is lost for any reason.
    fn host_down(&self, gate: GateId) -> Option<String> {
        let definition = &self.source.tree.gates[gate.0];
        let [Input::Event(first), rest @ ..] = definition.inputs.as_slice() else { return None };
        let Loss::Host(host) = &self.source.loss_by_event[first.0] else { return None };
        let is_cause = |loss: &Loss| matches!(loss, Loss::Domain { .. } | Loss::Cut { .. });
        let cause = |i: &Input| matches!(i, Input::Event(e) if is_cause(&self.source.loss_by_event[e.0]));
        (definition.kind == GateKind::Or && rest.iter().all(cause)).then(|| host.to_string())
    }

    /// The component and its host, if the input means that the component is down for any reason.
    fn component_down(&self, input: Input) -> Option<(String, String)> {
        let event = match input {
            Input::Event(event) => event,
            Input::Gate(gate) => {
                let definition = &self.source.tree.gates[gate.0];
                let [Input::Event(own), host] = definition.inputs.as_slice() else { return None };
                let is_host = match host {
                    Input::Event(e) => matches!(self.source.loss_by_event[e.0], Loss::Host(_)),
                    Input::Gate(g) => self.host_down(*g).is_some(),
                    Input::Constant(_) => true,
                };
                if definition.kind != GateKind::Or || !is_host {
                    return None;
                }
                *own
            }
            Input::Constant(_) => return None,
        };
        match &self.source.loss_by_event[event.0] {
            Loss::Component { component, host } => Some((phrases::component(self.texts, component), host.to_string())),
            _ => None,
        }
    }
}

fn events_below(tree: &FaultTree, gate: GateId) -> HashSet<EventId> {
    let (mut events, mut gates, mut pending) = (HashSet::new(), HashSet::from([gate]), vec![gate]);
    while let Some(gate) = pending.pop() {
        for input in &tree.gates[gate.0].inputs {
            match input {
                Input::Event(event) => _ = events.insert(*event),
                Input::Gate(next) if gates.insert(*next) => pending.push(*next),
                _ => {}
            }
        }
    }
    events
}

/// Numbers the gates that are referred to, in the order of the references.
fn number_transfers(node: &Node, numbers: &mut HashMap<GateId, usize>) {
    if let Symbol::Transfer(gate) = node.symbol {
        let next = numbers.len() + 1;
        numbers.entry(gate).or_insert(next);
    }
    node.inputs.iter().for_each(|n| number_transfers(n, numbers));
}

/// Describes a subtree as text, such as "A: ≥ 2/3 (B; C: OR (D; E); F)".
fn describe(node: &Node) -> String {
    let Symbol::Gate { kind, of, .. } = node.symbol else { return node.label.clone() };
    let inputs: Vec<String> = node.inputs.iter().map(describe).collect();
    format!("{}: {} ({})", node.label, gate_label(kind, of), inputs.join("; "))
}

/// The label of a gate's symbol. As in the standard, it is not translated.
pub fn gate_label(kind: GateKind, input_count: usize) -> String {
    match kind {
        GateKind::And => "AND".to_owned(),
        GateKind::Or => "OR".to_owned(),
        GateKind::AtLeast(k) => format!("≥ {k}/{input_count}"),
        GateKind::Cardinality { min, max } => format!("{min}–{max}/{input_count}"),
        other => other.as_str().to_uppercase(),
    }
}
