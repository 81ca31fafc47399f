//! The cluster's certificates.
//!
//! There are three levels: a root CA whose key stays offline with the operator, an intermediate CA on the control hosts
//! (a joining host must get a certificate without the operator's machine), and one leaf per host and engine. Every peer
//! trusts only the root and sends its leaf and intermediate, so a new intermediate needs no change on any host.
//!
//! Nothing here reads a clock or a file: the time comes in as an argument, certificates and keys as PEM.

mod authority;
mod chain;
mod error;
pub mod kubelet_request;
pub mod kubernetes;
mod leaf;
mod name;
mod read;
mod renewal;
mod supplied;
mod template;

pub use authority::{Intermediate, Root, new_intermediate, new_root, renew_intermediate, trust_anchor};
pub use chain::{client_problems, valid_until};
pub use error::Error;
pub use leaf::{distinguished_name, issue, issue_client, issue_server};
pub use read::{first_certificate, split_certificates};
pub use renewal::{Reason, intermediate_needs_renewal, key_matches, needs_renewal};
pub use supplied::{is_valid_for_name, parse_supplied};
