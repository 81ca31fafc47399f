//! Tolerance for hand-typed files: full-width characters from an input method, curly quotes pasted from a web page, and
//! invisible characters.
//!
//! [`source`] normalises the unambiguous cases before parsing. [`cause`] reports the rest as the cause of a problem, so
//! that no message contrasts two words that look the same. [`lookalike`] finds names that look the same.

pub(crate) mod cause;
pub(crate) mod character;
pub(crate) mod lookalike;
pub(crate) mod other_tool;
pub(crate) mod source;
