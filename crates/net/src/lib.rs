//! Network clients and probes, for hosts and for the operator's machine. Nothing here reads or changes a host's state.

pub mod agent_tls;
pub mod crypto;
pub mod dns;
pub mod framed;
pub mod hash;
pub mod http;
pub mod kubernetes;
pub mod mtls;
pub mod oci;
pub mod open_files;
mod port_probe;
pub mod probes;
pub mod registry;
pub mod rpc;
mod text;
pub mod web;

pub use port_probe::{Handshake, handshakes, probe_ports};
pub use text::{MAX_LINE_CHARS, sanitize_line};
