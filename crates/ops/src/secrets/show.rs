//! Reads a deployed password.

use secret::Secret;
use wire::{Note, code};

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::session::Session;

/// The password that the control hosts store under this name.
pub async fn show(session: &Session, file: &ClusterFile, name: &str) -> Result<Secret, Failure> {
    let mut passwords = runner::observe::health::stored_secrets(&mut session.connect(file).await?).await?.passwords;
    passwords.remove(name).ok_or_else(|| {
        let known = passwords.into_keys().collect::<Vec<_>>().join(", ");
        Failure::input(Note::new(code::SECRET_UNKNOWN).with("name", name).with("known", known))
    })
}
