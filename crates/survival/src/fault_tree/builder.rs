//! Builds a tree bottom-up. A gate's inputs exist before the gate, so there are no cycles.

use std::collections::HashMap;

use super::{BasicEvent, EventId, FaultTree, Gate, GateId, GateKind, Input, TreeError};

/// Collects events and gates. [`Builder::finish`] returns the tree.
#[derive(Debug, Default)]
pub struct Builder {
    name: String,
    events: Vec<BasicEvent>,
    by_name: HashMap<String, EventId>,
    gates: Vec<Gate>,
    /// Deduplicates anonymous gates by kind and inputs.
    anonymous_gates: HashMap<(GateKind, Vec<Input>), Input>,
    /// The first event that was added with two different probabilities.
    conflict: Option<TreeError>,
}

impl Builder {
    pub fn new(name: impl Into<String>) -> Self {
        Self { name: name.into(), ..Self::default() }
    }

    /// Finds or adds the event with this name. Its probability is 0 to 1, or `None` if unknown. [`Builder::finish`]
    /// rejects other values, and two probabilities for one name.
    pub fn event(&mut self, name: impl Into<String>, probability: impl Into<Option<f64>>) -> Input {
        let (name, probability) = (name.into(), probability.into());
        if let Some(known) = self.by_name.get(&name) {
            if self.events[known.0].probability != probability && self.conflict.is_none() {
                self.conflict = Some(TreeError::DuplicateEvent { event: name });
            }
            return Input::Event(*known);
        }
        let id = EventId(self.events.len());
        self.by_name.insert(name.clone(), id);
        self.events.push(BasicEvent { name, probability });
        Input::Event(id)
    }

    pub fn gate(&mut self, name: impl Into<String>, kind: GateKind, inputs: impl IntoIterator<Item = Input>) -> Input {
        let id = GateId(self.gates.len());
        self.gates.push(Gate { name: name.into(), kind, inputs: inputs.into_iter().collect() });
        Input::Gate(id)
    }

    pub fn and(&mut self, inputs: impl IntoIterator<Item = Input>) -> Input {
        self.anonymous(GateKind::And, inputs)
    }

    pub fn or(&mut self, inputs: impl IntoIterator<Item = Input>) -> Input {
        self.anonymous(GateKind::Or, inputs)
    }

    /// A gate that is true if at least `k` inputs are true.
    pub fn at_least(&mut self, k: usize, inputs: impl IntoIterator<Item = Input>) -> Input {
        self.anonymous(GateKind::AtLeast(k), inputs)
    }

    fn anonymous(&mut self, kind: GateKind, inputs: impl IntoIterator<Item = Input>) -> Input {
        let key = (kind, inputs.into_iter().collect::<Vec<_>>());
        if let Some(known) = self.anonymous_gates.get(&key) {
            return *known;
        }
        let gate = self.gate(format!("{} {}", kind.as_str(), self.gates.len() + 1), kind, key.1.iter().copied());
        self.anonymous_gates.insert(key, gate);
        gate
    }

    /// Validates and returns the tree with this top event.
    ///
    /// # Errors
    /// If [`FaultTree::check`] fails, or an event was added with two probabilities.
    pub fn finish(self, top: Input) -> Result<FaultTree, TreeError> {
        if let Some(conflict) = self.conflict {
            return Err(conflict);
        }
        let tree = FaultTree { name: self.name, events: self.events, gates: self.gates, top };
        tree.check()?;
        Ok(tree)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_shared_by_several_gates_is_stored_once() {
        let mut tree = Builder::new("database");
        let rack = tree.event("rack a", 1e-4);
        let down = ["db1", "db2", "db3"].map(|host| tree.event(host, 1e-3)).map(|host| tree.or([host, rack]));
        let top = tree.at_least(2, down);
        assert_eq!(tree.finish(top).unwrap().events.len(), 4);
    }
}
