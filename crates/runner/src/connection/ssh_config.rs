//! Lets targets fall back to the operator's `~/.ssh/config`, and supplies the credentials that a fallback needs.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures_util::future::try_join_all;
use model::{Host, SecretSource, SshAuth};
use secret::Secret;
use ssh::config::{Config, Fallback, KeyRequest, LocalMachine, Omitted};
use ssh::{Identity, Keys, Sudo, Target};
use wire::Note;

use crate::Error;
use crate::connection::targets::{Operator, passphrase};

const RESOLVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Adds the fallback to the targets of `hosts`. Fails if a target has no key and the SSH configuration provides none.
pub async fn attach(
    mut targets: Vec<Target>,
    hosts: &[Host],
    home: &Path,
    keys: Keys,
    operator: Box<dyn Operator + Send>,
) -> Result<Vec<Target>, Error> {
    if let Some(config) = Config::find(home).map(Arc::new) {
        let shared = Arc::new(Mutex::new(Credentials {
            keys,
            operator,
            prompted_keys: BTreeSet::new(),
            sudo_passwords: Vec::new(),
        }));
        for (target, host) in targets.iter_mut().zip(hosts) {
            let login = &host.ssh;
            let omitted =
                Omitted { user: login.omitted.user, port: login.omitted.port, key: login.auth == SshAuth::UsualKeys };
            let local = Arc::new(HostCredentials { login: login.clone(), shared: Arc::clone(&shared) });
            let member = (target.host.clone(), host.address);
            target.routing.fallback = Some(Fallback::new(Arc::clone(&config), omitted, member, local));
        }
    }
    try_join_all(targets.iter().map(Target::require_key)).await?;
    Ok(targets)
}

/// Shared by all hosts, so that the operator is asked one question at a time, and each only once.
struct Credentials {
    keys: Keys,
    operator: Box<dyn Operator + Send>,
    /// The key files whose passphrase was already requested.
    prompted_keys: BTreeSet<PathBuf>,
    sudo_passwords: Vec<(SecretSource, Result<Secret, Note>)>,
}

struct HostCredentials {
    login: model::Ssh,
    shared: Arc<Mutex<Credentials>>,
}

impl LocalMachine for HostCredentials {
    fn keys(&self, request: KeyRequest) -> Result<Vec<Identity>, ssh::Error> {
        let mut shared = self.shared.lock().unwrap_or_else(PoisonError::into_inner);
        let Credentials { keys, operator, prompted_keys: asked, .. } = &mut *shared;
        let source = self.login.passphrase.as_ref().filter(|_| self.login.auth == SshAuth::UsualKeys);
        let is_allowed = request.may_prompt || source.is_some_and(|source| !is_prompt(source));
        let mut ask_passphrase = |key: &Path, failed_attempts: usize| {
            if !is_allowed || (failed_attempts == 0 && !asked.insert(key.to_owned())) {
                return Ok(None);
            }
            passphrase(operator.as_mut(), source, key, failed_attempts)
        };
        keys.load_usable(request, &mut ask_passphrase)
    }

    fn sudo(&self, may_prompt: bool) -> Result<Sudo, ssh::Error> {
        let Some(source) = &self.login.omitted.sudo_password else { return Ok(Sudo::NoPassword) };
        let mut shared = self.shared.lock().unwrap_or_else(PoisonError::into_inner);
        let known =
            shared.sudo_passwords.iter().find(|(known, _)| known == source).map(|(_, password)| password.clone());
        let password = match known {
            Some(password) => password,
            None if is_prompt(source) && !may_prompt => return Ok(Sudo::NoPassword),
            None => {
                let password = shared.operator.secret(source);
                shared.sudo_passwords.push((source.clone(), password.clone()));
                password
            }
        };
        password.map(Sudo::Password).map_err(ssh::Error::Input)
    }

    fn resolve(&self, name: &str) -> Vec<IpAddr> {
        net::web::look_up(name, RESOLVE_TIMEOUT).unwrap_or_default()
    }
}

fn is_prompt(source: &SecretSource) -> bool {
    matches!(source, SecretSource::Prompt(_))
}
