//! The resource limits and errors of an analysis.

use thiserror::Error;

use crate::fault_tree::TreeError;

/// The limits of an analysis. Exceeding one is an error, instead of exhausting the machine's memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of nodes in one decision diagram. A node takes about 30 bytes, including the tables.
    pub nodes: usize,
    /// The maximum number of 16-byte counters that are stored at once while counting cut sets.
    pub counts: usize,
}

impl Default for Limits {
    /// Uses less than about 1 GB in the worst case. Typical trees need a few MB.
    fn default() -> Self {
        Self { nodes: 20_000_000, counts: 4_000_000 }
    }
}

/// Why an analysis failed.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum AnalysisError {
    #[error(transparent)]
    Tree(#[from] TreeError),
    #[error(
        "the decision diagram of `{tree}` needs more than {limit} nodes: {}",
        if *.by_order {
            "ask for cut sets of a smaller order, or allow more nodes"
        } else {
            "ask for the cut sets up to an order only, split the tree, or allow more nodes"
        }
    )]
    TooLarge { tree: String, limit: usize, by_order: bool },
    #[error(
        "the cut sets of `{tree}` have too many different orders to count them all: ask for the smallest orders only"
    )]
    TooManyOrders { tree: String },
    #[error("the basic event `{event}` has no probability, so the top event has none: give it one")]
    UnknownProbability { event: String },
}
