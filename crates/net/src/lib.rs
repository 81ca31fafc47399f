//! Network clients and probes, for hosts and for the operator's machine. Nothing here reads or changes a host's state.

pub mod agent_tls;
pub mod descriptors;
pub mod dns;
pub mod framed;
pub mod hash;
pub mod http;
mod knock;
pub mod kubernetes;
pub mod mtls;
pub mod oci;
pub mod probes;
pub mod registry;
pub mod rpc;
mod text;
pub mod web;

pub use knock::{Handshake, handshakes, probe_ports};
pub use text::{LONGEST_LINE, sanitize_line};
