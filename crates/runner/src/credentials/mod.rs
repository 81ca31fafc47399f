//! Generates, stores, rotates and redacts the cluster's secrets.

pub mod external_ca;
pub mod keyring;
pub mod redact;
pub mod rotation;
pub mod secrets;
