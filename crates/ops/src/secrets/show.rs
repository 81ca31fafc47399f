//! Reads a deployed password, and the root CA certificate.

use runner::Fleet;
use runner::observe::health::stored_secrets;
use secret::Secret;
use wire::{Note, code};

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::session::Session;
use crate::watch::Hosts;

/// The password that the control hosts store under this name.
pub async fn show(session: &Session, file: &ClusterFile, name: &str) -> Result<Secret, Failure> {
    stored_password(session.connect(file).await?, name).await
}

async fn stored_password(mut fleet: Fleet, name: &str) -> Result<Secret, Failure> {
    let mut passwords = stored_secrets(&mut fleet).await?.passwords;
    passwords.remove(name).ok_or_else(|| {
        let known = passwords.into_keys().collect::<Vec<_>>().join(", ");
        Failure::input(Note::new(code::SECRET_UNKNOWN).with("name", name).with("known", known))
    })
}

impl Hosts {
    /// Like [`show`], over open connections.
    pub async fn password(self, name: &str) -> Result<Secret, Failure> {
        stored_password(self.fleet, name).await
    }

    /// The root certificates that clients must trust, as PEM. A root that was kept for external clients comes first.
    pub async fn root_certificates(mut self) -> Result<String, Failure> {
        let secrets = stored_secrets(&mut self.fleet).await?;
        Ok(secrets.outside.map(|outside| outside.root).unwrap_or_default() + &secrets.root_certificate)
    }
}
