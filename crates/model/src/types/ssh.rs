//! SSH logins, and the sources of secrets.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

pub const DEFAULT_SSH_KEY: &str = "~/.ssh/id_ed25519";

/// SSH login settings, with all defaults applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ssh {
    pub user: String,
    pub port: u16,
    pub auth: SshAuth,
    /// The source of the key's passphrase. With `None`, the operator is prompted if necessary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passphrase: Option<SecretSource>,
    /// Whether commands go through `sudo`; `None` when the user is root.
    pub sudo: Option<Sudo>,
    pub bastion: Option<Bastion>,
    #[serde(skip)]
    pub omitted: OmittedLogin,
}

/// The login settings that the cluster file omits, so that the operator's `~/.ssh/config` can supply them.
///
/// All values compare equal, so that writing a default explicitly does not make two clusters differ.
#[derive(Clone, Debug, Default)]
pub struct OmittedLogin {
    pub user: bool,
    pub port: bool,
    /// The sudo password, used if `~/.ssh/config` supplies a user other than root.
    pub sudo_password: Option<SecretSource>,
}

impl PartialEq for OmittedLogin {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for OmittedLogin {}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SshAuth {
    /// The default keys, as `ssh` would offer them: [`DEFAULT_SSH_KEY`] and the keys in ssh-agent.
    UsualKeys,
    /// This key and no other; `~/` means the operator's home directory.
    KeyFile(PathBuf),
    Password(SecretSource),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Sudo {
    /// `None`: sudo asks for no password (NOPASSWD).
    pub password: Option<SecretSource>,
}

/// An SSH jump host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Bastion {
    pub address: String,
    pub user: String,
    pub port: u16,
    pub auth: SshAuth,
    /// See [`Ssh::passphrase`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passphrase: Option<SecretSource>,
}

/// Where a secret comes from; never the secret itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum SecretSource {
    /// An environment variable of the operator's shell.
    Env(String),
    /// A file on the operator's machine, its first line.
    File(PathBuf),
    /// Ask at the terminal, with this text.
    Prompt(String),
}
