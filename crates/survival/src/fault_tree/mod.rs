//! Fault trees in the terms of IEC 61025: a top event, gates and basic events.
//!
//! A tree is an arena: gates refer to their inputs by index, so gates and events can be shared. The fields are public
//! and unvalidated. [`FaultTree::check`] validates them, and [`crate::diagram::Analysis`] calls it first. Use
//! [`Builder`] to construct a tree. A house event is an [`Input::Constant`].

mod builder;
mod check;

pub use builder::Builder;
pub use check::TreeError;
pub(crate) use check::depth_first;

/// An index into [`FaultTree::events`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventId(pub usize);

/// An index into [`FaultTree::gates`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GateId(pub usize);

/// An independent failure.
#[derive(Clone, Debug, PartialEq)]
pub struct BasicEvent {
    /// Unique among the events of the tree.
    pub name: String,
    /// From 0 to 1. If it is unknown, cut sets can still be computed, but probabilities cannot.
    pub probability: Option<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Event(EventId),
    Gate(GateId),
    /// A house event, which is known to be true or false.
    Constant(bool),
}

impl From<EventId> for Input {
    fn from(event: EventId) -> Self {
        Self::Event(event)
    }
}

impl From<GateId> for Input {
    fn from(gate: GateId) -> Self {
        Self::Gate(gate)
    }
}

impl From<bool> for Input {
    fn from(constant: bool) -> Self {
        Self::Constant(constant)
    }
}

/// The condition under which a gate is true.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum GateKind {
    /// All inputs are true, or there is no input.
    And,
    /// At least one input is true.
    Or,
    /// At least this many inputs are true (K/N). An input that is listed twice counts twice.
    AtLeast(usize),
    /// At least `min` and at most `max` inputs are true.
    Cardinality { min: usize, max: usize },
    /// Its only input is false.
    Not,
    /// An odd number of inputs is true.
    Xor,
    /// At least one input is false.
    Nand,
    /// All inputs are false.
    Nor,
    /// Its two inputs are both true or both false.
    Iff,
    /// Its first input is false or its second is true.
    Imply,
}

impl GateKind {
    /// The required number of inputs, if it is fixed.
    pub fn arity(self) -> Option<usize> {
        match self {
            Self::Not => Some(1),
            Self::Iff | Self::Imply => Some(2),
            _ => None,
        }
    }

    /// The name in messages.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::And => "and",
            Self::Or => "or",
            Self::AtLeast(_) => "atleast",
            Self::Cardinality { .. } => "cardinality",
            Self::Not => "not",
            Self::Xor => "xor",
            Self::Nand => "nand",
            Self::Nor => "nor",
            Self::Iff => "iff",
            Self::Imply => "imply",
        }
    }
}

/// A combination of causes.
#[derive(Clone, Debug, PartialEq)]
pub struct Gate {
    /// Unique among the gates of the tree.
    pub name: String,
    pub kind: GateKind,
    pub inputs: Vec<Input>,
}

/// The causes of one top event.
#[derive(Clone, Debug, PartialEq)]
pub struct FaultTree {
    pub name: String,
    pub events: Vec<BasicEvent>,
    pub gates: Vec<Gate>,
    pub top: Input,
}

impl FaultTree {
    /// The same tree, given that some events have occurred (`true`) or are impossible (`false`). This answers what-if
    /// questions, such as the margin that remains after a failure. Events keep their IDs.
    pub fn given(&self, known: &[(EventId, bool)]) -> Self {
        let mut fixed = vec![None; self.events.len()];
        for (event, happened) in known {
            if let Some(slot) = fixed.get_mut(event.0) {
                *slot = Some(*happened);
            }
        }
        let mut tree = self.clone();
        let fix = |input: &mut Input| {
            if let Input::Event(event) = *input
                && let Some(Some(happened)) = fixed.get(event.0)
            {
                *input = Input::Constant(*happened);
            }
        };
        tree.gates.iter_mut().flat_map(|g| &mut g.inputs).for_each(fix);
        fix(&mut tree.top);
        tree
    }
}
