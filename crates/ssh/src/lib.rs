//! The SSH transport. Each host uses one connection, one channel, one `sudo` and one helper.
//!
//! [`Connector::connect`] authenticates the host by its pinned key ([`Trust`]) and the operator by key ([`Keys`]) or
//! password, directly or through a bastion. [`Session::start_helper`] uploads the binary if necessary and starts it as
//! the helper. The channel then carries length-delimited frames ([`HelperPipe`]), whose content the crate `wire`
//! defines. Higher layers count the round trips.
//!
//! Secrets never appear in a command line, and nothing is sent to a host whose key differs from the pinned one.

mod agent;
mod auth;
mod binary;
mod bootstrap;
mod build_id;
mod channel;
mod compression;
pub mod config;
mod connect;
mod error;
mod host_binaries;
mod host_key;
mod keep_open;
mod keyfile;
mod keys;
mod known_hosts;
mod pipe;
mod session;
mod target;
mod trust;
mod upload;
mod verifier;

pub use binary::Binary;
pub use build_id::BuildId;
pub use channel::{Exec, Exit, Stdin, Stdout};
pub use connect::Connector;
pub use error::{AgentStatus, Error, KeyFileReason, Phase, SudoReason, TriedCredentials};
pub use host_binaries::{HostBinaries, HostBinarySearch};
pub use host_key::HostKey;
pub use keys::{Identity, Keys, PassphraseProvider};
pub use pipe::{HelperPipe, HelperReceiver, HelperSender, MAX_FRAME_BYTES, Traffic};
pub use secret::Secret;
pub use session::Session;
pub use target::{Auth, Limits, Routing, Sudo, Target};
pub use trust::{OnUnknownKey, Trust};

pub use wire::HELPER_DIR;

/// The modification time that marks a verified helper, in seconds since 1970.
pub const HELPER_MTIME: u64 = 1_000_000_000;
