//! Converts the cluster file's SSH settings into transport targets, and reads the secrets that they refer to.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use model::{DEFAULT_SSH_KEY, Host, SecretSource, SshAuth};
use secret::Secret;
use ssh::{Auth, Keys, Routing, Sudo, Target};
use wire::{Note, code};

use crate::Error;

/// Supplies secrets from the operator's machine, or by prompting the operator.
pub trait Operator {
    /// Reads a secret from its source. Called once for each distinct source.
    fn secret(&mut self, source: &SecretSource) -> Result<Secret, Note>;

    /// Prompts for the passphrase of a key that has no passphrase source in the cluster file. `None` stops the retries.
    fn passphrase(&mut self, key: &Path, failed_attempts: usize) -> Result<Option<Secret>, Note>;
}

/// The SSH targets of these hosts, in the same order. Each key is read and decrypted once.
///
/// [`crate::connection::ssh_config::attach`] adds their fallback, and reports an unusable default key.
pub fn targets(
    hosts: &[Host],
    home: &Path,
    keys: &mut Keys,
    operator: &mut dyn Operator,
) -> Result<Vec<Target>, Error> {
    let mut builder = TargetBuilder { home, keys, operator, secret_cache: Vec::new() };
    hosts.iter().map(|host| builder.target(host)).collect()
}

struct TargetBuilder<'a> {
    home: &'a Path,
    keys: &'a mut Keys,
    operator: &'a mut dyn Operator,
    secret_cache: Vec<(SecretSource, Secret)>,
}

impl TargetBuilder<'_> {
    fn target(&mut self, host: &Host) -> Result<Target, Error> {
        let sudo = match &host.ssh.sudo {
            None => None,
            Some(sudo) => Some(match &sudo.password {
                None => Sudo::NoPassword,
                Some(source) => Sudo::Password(self.secret(source)?),
            }),
        };
        let bastion = match &host.ssh.bastion {
            None => None,
            Some(bastion) => {
                let address: IpAddr = bastion.address.parse().map_err(|_| {
                    Note::new(code::BASTION_ADDRESS).with("host", &host.name).with("address", &bastion.address)
                })?;
                Some(Box::new(Target {
                    host: bastion.address.clone(),
                    address,
                    port: bastion.port,
                    user: bastion.user.clone(),
                    auth: self.auth(&bastion.auth, bastion.passphrase.as_ref())?,
                    sudo: None,
                    bastion: None,
                    routing: Routing::default(),
                }))
            }
        };
        let auth = match self.auth(&host.ssh.auth, host.ssh.passphrase.as_ref()) {
            Err(Error::Ssh(error @ ssh::Error::KeyFile { .. })) if host.ssh.auth == SshAuth::UsualKeys => {
                Auth::Unavailable(Box::new(error))
            }
            other => other?,
        };
        Ok(Target {
            host: host.name.to_string(),
            address: host.ssh_address(),
            port: host.ssh.port,
            user: host.ssh.user.clone(),
            auth,
            sudo,
            bastion,
            routing: Routing::default(),
        })
    }

    fn secret(&mut self, source: &SecretSource) -> Result<Secret, Note> {
        if let Some((_, secret)) = self.secret_cache.iter().find(|(s, _)| s == source) {
            return Ok(secret.clone());
        }
        let secret = self.operator.secret(source)?;
        self.secret_cache.push((source.clone(), secret.clone()));
        Ok(secret)
    }

    fn auth(&mut self, auth: &SshAuth, source: Option<&SecretSource>) -> Result<Auth, Error> {
        if let SshAuth::Password(source) = auth {
            return Ok(Auth::Password(self.secret(source)?));
        }
        let operator = &mut *self.operator;
        let mut ask_passphrase =
            |key: &Path, failed_attempts: usize| passphrase(operator, source, key, failed_attempts);
        Ok(Auth::Keys(match auth {
            SshAuth::KeyFile(path) => self.keys.load_file(&expand_home(path, self.home), &mut ask_passphrase)?,
            _ => self.keys.default_keys(&expand_home(Path::new(DEFAULT_SSH_KEY), self.home), &mut ask_passphrase)?,
        }))
    }
}

/// The next passphrase to try, from the cluster file's `source` or else from the operator.
pub(crate) fn passphrase(
    operator: &mut dyn Operator,
    source: Option<&SecretSource>,
    key: &Path,
    failed_attempts: usize,
) -> Result<Option<Secret>, Note> {
    match source {
        // Only a prompt is retried: a variable or a file would return the same value.
        Some(source) if failed_attempts == 0 || (failed_attempts < 3 && matches!(source, SecretSource::Prompt(_))) => {
            operator.secret(source).map(Some)
        }
        Some(_) => Ok(None),
        None => operator.passphrase(key, failed_attempts),
    }
}

/// Expands a leading `~/` to the operator's home directory.
pub fn expand_home(path: &Path, home: &Path) -> PathBuf {
    path.strip_prefix("~").map_or_else(|_| path.to_owned(), |rest| home.join(rest))
}
