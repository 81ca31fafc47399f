//! Helm charts and their rendered objects. Hosts use this to install a platform, and `bundle create` to find images.
//!
//! Callers run Helm and open URLs themselves.

pub mod archive;
pub mod errors;
pub mod fetch;
pub mod objects;
pub mod values;
