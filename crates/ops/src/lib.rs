//! The operator workflows.
