//! Calculates the failure tolerance of capabilities: margins, fault trees, availability and alert rules. No I/O.

pub mod alerts;
mod capability_tree;
pub mod diagram;
pub mod fault_tree;
mod formula;
pub mod inhibition;
mod loss;
mod margin;
pub mod open_psa;
pub mod rates;
mod sides;
pub mod survey;

pub use capability_tree::{CapabilityTree, Granularity, capability_tree};
pub use loss::{Loss, LossSet};
pub use margin::{MAX_FATAL_SETS, Margin, margin};
pub use sides::{CapabilityBySide, PartitionOutcome, domain_partitions, sides};
