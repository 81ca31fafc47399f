//! User authentication with keys, certificates or a password.

use std::path::Path;

use russh::client::{AuthResult, Handle, KeyboardInteractiveAuthResponse as Interactive};
use russh::keys::agent::AgentIdentity;
use russh::keys::signature::Signer as _;
use russh::keys::ssh_encoding::Encode;
use russh::keys::{Algorithm, Certificate, HashAlg, PrivateKey, PrivateKeyWithHashAlg};
use russh::{AgentAuthError, MethodKind, MethodSet, Signer};
use secret::Secret;
use wire::Note;

use crate::agent::{AgentSigner, PendingSignatures};
use crate::error::{Error, TriedCredentials, external_note};
use crate::keys::{Identity, Key};
use crate::target::{Auth, Target};
use crate::verifier::Verifier;

/// Logs in with the target's credentials. `pending` counts the pending ssh-agent signatures.
pub(crate) async fn log_in(
    handle: &mut Handle<Verifier>,
    target: &Target,
    pending: &PendingSignatures,
) -> Result<(), Error> {
    let host = || target.host.clone();
    let lost = |error: russh::Error| Error::Lost { host: host(), reason: external_note(error) };
    let (result, tried) = match &target.auth {
        Auth::Keys(keys) => {
            let result = offer_keys(handle, target, keys, pending).await?;
            let mut names: Vec<_> = keys.iter().map(|key| key.name.clone()).collect();
            names.dedup();
            (result, TriedCredentials::Keys(names))
        }
        Auth::Password(password) => {
            let result = handle.authenticate_password(&target.user, password.expose()).await.map_err(lost)?;
            let result = match result {
                AuthResult::Failure { remaining_methods, partial_success: false }
                    if remaining_methods.contains(&MethodKind::KeyboardInteractive) =>
                {
                    keyboard_interactive(handle, &target.user, password).await.map_err(lost)?
                }
                other => other,
            };
            (result, TriedCredentials::Password)
        }
        Auth::Unavailable(error) => return Err(Error::clone(error)),
    };
    match result {
        AuthResult::Success => Ok(()),
        // russh reports a connection that closed during the login as a refusal with no remaining methods.
        AuthResult::Failure { remaining_methods, .. } if remaining_methods.is_empty() && handle.is_closed() => {
            Err(Error::Lost { host: host(), reason: Note::new("ssh-login-cut").with("user", &target.user) })
        }
        AuthResult::Failure { remaining_methods, partial_success: partial } => Err(Error::AuthRefused {
            host: host(),
            user: target.user.clone(),
            tried,
            methods_left: remaining_methods.iter().map(|m| <&str>::from(m).to_owned()).collect(),
            partial,
        }),
    }
}

/// Offers the keys in order until the server accepts one or requires another method.
async fn offer_keys(
    handle: &mut Handle<Verifier>,
    target: &Target,
    keys: &[Identity],
    pending: &PendingSignatures,
) -> Result<AuthResult, Error> {
    let host = || target.host.clone();
    let lost = |error: russh::Error| Error::Lost { host: host(), reason: external_note(error) };
    let user = &target.user;
    let mut last = AuthResult::Failure { remaining_methods: MethodSet::empty(), partial_success: false };
    let mut signing_error = None;
    for identity in keys {
        let result = match &identity.key {
            Key::File(key) => {
                let hash = rsa_hash(handle, &key.algorithm()).await;
                let key = PrivateKeyWithHashAlg::new(key.clone(), hash);
                Ok(handle.authenticate_publickey(user, key).await.map_err(lost)?)
            }
            Key::Certified(key, certificate) => {
                let hash = rsa_hash(handle, &key.algorithm()).await;
                handle.authenticate_certificate_with(user, (**certificate).clone(), hash, &mut FileSigner(key)).await
            }
            Key::Agent(socket, identity_in_agent, certificate) => {
                log_in_with_agent(handle, user, socket, identity_in_agent, certificate.as_deref(), pending).await
            }
        };
        last = match result {
            Ok(result) => result,
            Err(AgentAuthError::Send(error)) => return Err(Error::Lost { host: host(), reason: external_note(error) }),
            Err(AgentAuthError::Key(error)) => {
                let (key, reason) = (identity.name.clone(), external_note(error));
                signing_error.get_or_insert(Error::SigningFailed { host: host(), key, reason });
                continue;
            }
        };
        match &last {
            AuthResult::Failure { remaining_methods, partial_success: false }
                if remaining_methods.contains(&MethodKind::PublicKey) => {}
            _ => return Ok(last),
        }
    }
    // A signing failure takes precedence over refusals, because the server would have accepted that key.
    signing_error.map_or(Ok(last), Err)
}

async fn log_in_with_agent(
    handle: &mut Handle<Verifier>,
    user: &str,
    socket: &Path,
    identity: &AgentIdentity,
    certificate: Option<&Certificate>,
    pending: &PendingSignatures,
) -> Result<AuthResult, AgentAuthError> {
    let mut agent =
        AgentSigner::connect(socket, identity.clone(), handle, pending.clone()).await.map_err(AgentAuthError::Key)?;
    let hash = rsa_hash(handle, &identity.public_key().algorithm()).await;
    match certificate {
        Some(certificate) => handle.authenticate_certificate_with(user, certificate.clone(), hash, &mut agent).await,
        None => handle.authenticate_publickey_with(user, identity.public_key().into_owned(), hash, &mut agent).await,
    }
}

/// Signs for a certificate. russh's own method offers RSA certificates with SHA-1, which OpenSSH refuses since 8.8.
struct FileSigner<'a>(&'a PrivateKey);

impl Signer for FileSigner<'_> {
    type Error = AgentAuthError;

    async fn auth_sign(
        &mut self,
        _offered: &AgentIdentity,
        hash: Option<HashAlg>,
        mut data: Vec<u8>,
    ) -> Result<Vec<u8>, AgentAuthError> {
        let signature = match self.0.key_data().rsa() {
            Some(rsa) => (rsa, hash).try_sign(&data),
            None => self.0.try_sign(&data),
        };
        let signature = signature.map_err(|error| russh::keys::Error::SshKey(error.into()))?;
        signature.encode_prefixed(&mut data).map_err(russh::keys::Error::from)?;
        Ok(data)
    }
}

/// Defaults to SHA-256, which even servers too old to advertise their algorithms support. SHA-1 is never offered.
async fn rsa_hash(handle: &Handle<Verifier>, algorithm: &Algorithm) -> Option<HashAlg> {
    if !matches!(algorithm, Algorithm::Rsa { .. }) {
        return None;
    }
    match handle.best_supported_rsa_hash().await {
        Ok(Some(Some(hash))) => Some(hash),
        _ => Some(HashAlg::Sha256),
    }
}

/// Answers the password prompt of a PAM conversation. A second round means a wrong password or a second factor.
async fn keyboard_interactive(
    handle: &mut Handle<Verifier>,
    user: &str,
    password: &Secret,
) -> Result<AuthResult, russh::Error> {
    let mut response = handle.authenticate_keyboard_interactive_start(user, None).await?;
    let mut answered = false;
    loop {
        match response {
            Interactive::Success => return Ok(AuthResult::Success),
            Interactive::Failure { remaining_methods, partial_success } => {
                return Ok(AuthResult::Failure { remaining_methods, partial_success });
            }
            Interactive::InfoRequest { prompts, .. } => {
                if answered && !prompts.is_empty() {
                    return Ok(AuthResult::Failure {
                        remaining_methods: MethodSet::from([MethodKind::KeyboardInteractive].as_slice()),
                        partial_success: true,
                    });
                }
                answered |= !prompts.is_empty();
                let answers = prompts
                    .iter()
                    .map(|prompt| if prompt.echo { String::new() } else { password.expose().to_owned() })
                    .collect();
                response = handle.authenticate_keyboard_interactive_respond(answers).await?;
            }
        }
    }
}
