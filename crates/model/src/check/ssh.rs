//! Validation of SSH settings, with per-host overrides, and of secret sources.

use std::path::PathBuf;

use super::{Findings, names, paths};
use crate::codes;
use crate::problem::Span;
use crate::raw::{self, DiscardedSecret};
use crate::types::{Bastion, OmittedLogin, SecretSource, Ssh, SshAuth, Sudo};
use crate::typos::character;
use crate::yaml::At;

const SSH_PORT: u16 = 22;

/// One `ssh:` mapping of the file. Omitted settings are `None`.
#[derive(Clone, Default)]
pub(super) struct Layer {
    user: Option<String>,
    port: Option<u16>,
    auth: Option<SshAuth>,
    passphrase: Option<SecretSource>,
    sudo: Option<Sudo>,
    bastion: Option<BastionLayer>,
}

#[derive(Clone)]
struct BastionLayer {
    address: String,
    user: Option<String>,
    port: Option<u16>,
    auth: Option<SshAuth>,
    passphrase: Option<SecretSource>,
}

impl Layer {
    /// Validates one mapping. Its problems are reported once, however many hosts inherit from it.
    pub(super) fn read(raw: &raw::Ssh, found: &mut Findings) -> Self {
        refuse_password(raw.password.as_ref(), found);
        refuse_passphrase(raw.passphrase.as_ref(), found);
        Self {
            user: raw.user.as_ref().map(|u| user(u, found)),
            port: raw.port.as_ref().and_then(|p| found.port(p)),
            auth: auth(raw.key_file.as_ref(), raw.password_from.as_ref(), found),
            passphrase: passphrase(raw.passphrase_from.as_ref(), raw.password_from.as_ref(), found),
            sudo: raw.sudo.as_ref().map(|s| {
                refuse_password(s.password.as_ref(), found);
                Sudo { password: s.password_from.as_ref().and_then(|p| password_source(p, found)) }
            }),
            bastion: raw.bastion.as_ref().map(|b| {
                refuse_password(b.password.as_ref(), found);
                refuse_passphrase(b.passphrase.as_ref(), found);
                names::check_server(&b.address, found);
                BastionLayer {
                    address: b.address.value.clone(),
                    user: b.user.as_ref().map(|u| user(u, found)),
                    port: b.port.as_ref().and_then(|p| found.port(p)),
                    auth: auth(b.key_file.as_ref(), b.password_from.as_ref(), found),
                    passphrase: passphrase(b.passphrase_from.as_ref(), b.password_from.as_ref(), found),
                }
            }),
        }
    }

    /// Takes the settings that this layer omits from `lower`. A bastion counts as one setting.
    pub(super) fn merge_over(self, lower: &Self) -> Self {
        let lower = lower.clone();
        Self {
            user: self.user.or(lower.user),
            port: self.port.or(lower.port),
            // A passphrase belongs to its key.
            passphrase: self.passphrase.or(lower.passphrase.filter(|_| self.auth.is_none())),
            auth: self.auth.or(lower.auth),
            sudo: self.sudo.or(lower.sudo),
            bastion: self.bastion.or(lower.bastion),
        }
    }

    /// Applies the defaults for settings that no layer has.
    pub(super) fn finish(self) -> Ssh {
        let omitted = OmittedLogin {
            user: self.user.is_none(),
            port: self.port.is_none(),
            sudo_password: self.sudo.as_ref().and_then(|sudo| sudo.password.clone()),
        };
        let user = self.user.unwrap_or_else(|| "root".to_owned());
        let (auth, passphrase) = (self.auth.unwrap_or(SshAuth::UsualKeys), self.passphrase);
        let bastion = self.bastion.map(|b| Bastion {
            address: b.address,
            user: b.user.unwrap_or_else(|| user.clone()),
            port: b.port.unwrap_or(SSH_PORT),
            passphrase: b.passphrase.or_else(|| passphrase.clone().filter(|_| b.auth.is_none())),
            // A key may be offered to any host, but a password must be sent only to the host that it is for.
            auth: b.auth.unwrap_or_else(|| match &auth {
                SshAuth::UsualKeys | SshAuth::KeyFile(_) => auth.clone(),
                SshAuth::Password(_) => SshAuth::UsualKeys,
            }),
        });
        let sudo = (user != "root").then(|| self.sudo.unwrap_or(Sudo { password: None }));
        Ssh { port: self.port.unwrap_or(SSH_PORT), user, auth, passphrase, sudo, bastion, omitted }
    }
}

fn user(at: &At<String>, found: &mut Findings) -> String {
    // useradd refuses these names too, and sudo would read a leading hyphen as an option.
    let is_valid = !at.value.is_empty()
        && at.value.len() <= 256
        && !at.value.starts_with('-')
        && !at
            .value
            .chars()
            .map(|c| character::ascii_equivalent(c).unwrap_or(c))
            .any(|c| c.is_control() || c.is_whitespace() || ":/@,;\"'#{".contains(c));
    if !is_valid {
        found.add(codes::BAD_USER.at(at.span));
    }
    at.value.clone()
}

fn auth(
    key_file: Option<&At<String>>,
    password_from: Option<&At<raw::SecretSource>>,
    found: &mut Findings,
) -> Option<SshAuth> {
    if let (Some(key), Some(password)) = (key_file, password_from) {
        found.add(codes::AUTH_TWICE.at(password.span).related(key.span, "keyFile"));
    }
    let key = key_file.map(|k| SshAuth::KeyFile(self::key_file(k, found)));
    let password = password_from.and_then(|p| password_source(p, found)).map(SshAuth::Password);
    key.or(password)
}

/// Validates a key's passphrase source, which is refused together with password authentication.
fn passphrase(
    from: Option<&At<raw::SecretSource>>,
    password: Option<&At<raw::SecretSource>>,
    found: &mut Findings,
) -> Option<SecretSource> {
    let from = from?;
    if let Some(password) = password {
        found.add(codes::PASSPHRASE_WITHOUT_KEY.at(from.span).related(password.span, "passwordFrom"));
    }
    secret_source("passphraseFrom", from, found)
}

fn key_file(at: &At<String>, found: &mut Findings) -> PathBuf {
    let text = at.value.trim();
    let public = ["ssh-", "ecdsa-", "sk-ssh-", "sk-ecdsa-"].iter().any(|p| text.starts_with(p));
    if text.is_empty() {
        found.add(codes::KEY_EMPTY.at(at.span));
    } else if text.starts_with("-----BEGIN") || (public && text.contains(' ')) {
        found.add(codes::KEY_INLINE.at(at.span));
    } else {
        return paths::local_path(at, found);
    }
    PathBuf::new()
}

/// Validates a `passwordFrom` source. A finding never repeats the value, which may be the secret itself.
pub(super) fn password_source(at: &At<raw::SecretSource>, found: &mut Findings) -> Option<SecretSource> {
    secret_source("passwordFrom", at, found)
}

pub(super) fn secret_source(name: &str, at: &At<raw::SecretSource>, found: &mut Findings) -> Option<SecretSource> {
    let from = match &at.value {
        raw::SecretSource::Plain => {
            found.add(plaintext_problem(name, at.span));
            return None;
        }
        raw::SecretSource::From(from) => from,
    };
    let given = [("env", &from.env), ("file", &from.file), ("prompt", &from.prompt)];
    let mut given = given.into_iter().filter_map(|(key, value)| Some((key, value.as_ref()?)));
    let (Some((key, value)), None) = (given.next(), given.next()) else {
        let keys = [("env", &from.env), ("file", &from.file), ("prompt", &from.prompt)];
        let keys: Vec<&str> = keys.into_iter().filter(|(_, v)| v.is_some()).map(|(k, _)| k).collect();
        let keys = if keys.is_empty() { "none".to_owned() } else { keys.join(", ") };
        found.add(codes::SECRET_SOURCE.at(at.span).arg("found", keys));
        return None;
    };
    if value.value.is_empty() {
        found.add(codes::SECRET_EMPTY.at(value.span).arg("key", key));
        return None;
    }
    let text = value.value.clone();
    match key {
        "env" if !is_env_name(&text) => {
            found.add(codes::SECRET_ENV.at(value.span));
            None
        }
        "env" => Some(SecretSource::Env(text)),
        "file" => Some(SecretSource::File(paths::local_path(value, found))),
        _ => Some(SecretSource::Prompt(text)),
    }
}

pub(super) fn is_env_name(text: &str) -> bool {
    text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_') && !text.starts_with(|c: char| c.is_ascii_digit())
}

fn refuse_passphrase(at: Option<&At<DiscardedSecret>>, found: &mut Findings) {
    refuse_plaintext("passphrase", at, found);
}

/// Refuses a `password:` key.
pub(super) fn refuse_password(at: Option<&At<DiscardedSecret>>, found: &mut Findings) {
    refuse_plaintext("password", at, found);
}

fn refuse_plaintext(key: &str, at: Option<&At<DiscardedSecret>>, found: &mut Findings) {
    let empty = |at: &At<DiscardedSecret>| {
        let line = found.text.lines().nth(at.span.line as usize - 1).unwrap_or_default();
        let value = line.split_once(&format!("{key}:")).map(|(_, rest)| rest.split(" # ").next().unwrap_or(rest));
        value.is_some_and(|rest| ["", "~", "null"].contains(&rest.trim()))
    };
    if let Some(at) = at.filter(|at| !empty(at)) {
        found.add(plaintext_problem(key, at.span));
    }
}

fn plaintext_problem(key: &str, mut span: Span) -> crate::problem::Problem {
    // The spanned text is shown with the message, so use an empty span that does not cover the secret.
    span.len = 0;
    codes::PLAIN_PASSWORD.at(span).arg("key", key)
}
