//! Reads and writes fault trees in the Open-PSA Model Exchange Format (MEF 2.0d).
//!
//! A model may span several files. The reader supports fault trees with components, all connectives, house events,
//! basic events, parameters, expressions and common-cause groups, with the name and visibility rules of the SCRAM tool.
//! It skips event trees, alignments and their related elements with a note. An unsupported element that would change
//! the result is an error.

mod common_cause;
mod error;
mod expression;
mod formula;
mod names;
mod read;
mod source;
mod write;

pub use error::{OpenPsaError, Problem};
pub use read::{Model, Options, Top, read};
pub use source::{MAX_BYTES, Source};
pub use write::write;
