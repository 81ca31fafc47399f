//! Reads a secret from its source, and resolves the credentials for SSH.

use std::collections::BTreeSet;
use std::path::Path;

use model::{Cluster, Host, SecretSource, SshAuth};
use runner::connection::targets::Operator;
use secret::Secret;
use ssh::{Keys, Target};
use wire::{Note, code};

use crate::failure::Failure;
use crate::frontend::{SecretOrigin, SecretPrompt};
use crate::session::{Session, boxed};

/// The number of passphrase attempts, as in `ssh`.
const PASSPHRASE_ATTEMPTS: usize = 3;

/// Resolves the SSH targets and credentials of all hosts.
pub async fn ssh_targets(session: &Session, cluster: &Cluster) -> Result<Vec<Target>, Failure> {
    targets_of(session, &cluster.name, &cluster.hosts).await
}

/// Like [`ssh_targets`], for a host whose cluster is not known yet.
pub async fn ssh_target(session: &Session, host: &Host) -> Result<Target, Failure> {
    let target = targets_of(session, host.name.as_str(), std::slice::from_ref(host)).await?.pop();
    target.ok_or_else(|| Failure::input(Note::new("host-absent").with("host", &host.name)))
}

async fn targets_of(session: &Session, cluster: &str, hosts: &[Host]) -> Result<Vec<Target>, Failure> {
    let (mut keys, home) = (Keys::new(session.settings.ssh_agent.clone()).await, &session.settings.home);
    let mut login =
        SshCredentials { session: session.clone(), cluster: cluster.into(), hosts: hosts.to_vec(), prompted: vec![] };
    // Avoid a reference cycle: the action holds the targets, which hold this session.
    login.session.action = None;
    let targets = runner::connection::targets::targets(hosts, home, &mut keys, &mut login)?;
    Ok(boxed(|| runner::connection::ssh_config::attach(targets, hosts, home, keys, Box::new(login))).await?)
}

struct SshCredentials {
    session: Session,
    cluster: String,
    hosts: Vec<Host>,
    prompted: Vec<SecretSource>,
}

/// The cluster file keys of the SSH settings that use this source. One prompt serves all of them.
fn ssh_setting_names(hosts: &[Host], source: &SecretSource) -> String {
    let is_password = |auth: &SshAuth| matches!(auth, SshAuth::Password(password) if password == source);
    let keys = hosts.iter().flat_map(|host| {
        let (ssh, bastion) = (&host.ssh, host.ssh.bastion.as_ref());
        [
            ("ssh.passwordFrom", is_password(&ssh.auth)),
            ("ssh.passphraseFrom", ssh.passphrase.as_ref() == Some(source)),
            ("ssh.sudo.passwordFrom", ssh.sudo.as_ref().is_some_and(|sudo| sudo.password.as_ref() == Some(source))),
            ("ssh.sudo.passwordFrom", ssh.omitted.sudo_password.as_ref() == Some(source)),
            ("ssh.bastion.passwordFrom", bastion.is_some_and(|it| is_password(&it.auth))),
            ("ssh.bastion.passphraseFrom", bastion.is_some_and(|it| it.passphrase.as_ref() == Some(source))),
        ]
    });
    let keys: BTreeSet<_> = keys.filter_map(|(key, is_used)| is_used.then_some(key)).collect();
    Vec::from_iter(keys).join(", ")
}

impl Operator for SshCredentials {
    fn secret(&mut self, source: &SecretSource) -> Result<Secret, Note> {
        let repetition = self.prompted.iter().filter(|earlier| *earlier == source).count();
        self.prompted.push(source.clone());
        let key = ssh_setting_names(&self.hosts, source);
        read_secret(&self.session, source, SecretOrigin { cluster: &self.cluster, key: &key, repetition })
    }

    fn passphrase(&mut self, key: &Path, failed_attempts: usize) -> Result<Option<Secret>, Note> {
        if failed_attempts == PASSPHRASE_ATTEMPTS {
            return Ok(None);
        }
        // If the prompt fails, the error about the encrypted key explains the fix.
        let answer = self.session.frontend.secret(SecretPrompt::Passphrase { key, retry: failed_attempts > 0 });
        Ok(answer.ok().filter(|secret| !secret.expose().is_empty()))
    }
}

/// Reads a secret from an environment variable, a file or a prompt.
pub fn read_secret(session: &Session, source: &SecretSource, origin: SecretOrigin<'_>) -> Result<Secret, Note> {
    match source {
        SecretSource::Env(name) => match std::env::var(name) {
            Ok(text) if text.is_empty() => Err(Note::new(code::SECRET_ENV_EMPTY).with("name", name)),
            Ok(text) => Ok(Secret::new(text)),
            Err(_) => Err(Note::new(code::SECRET_ENV_MISSING).with("name", name)),
        },
        SecretSource::File(path) => {
            let path = runner::connection::targets::expand_home(path, &session.settings.home);
            let bytes = std::fs::read(&path)
                .map_err(|e| Note::new(code::SECRET_FILE_UNREADABLE).with("path", path.display()).with("error", e))?;
            first_line(&bytes).map_err(|note| note.with("path", path.display()))
        }
        SecretSource::Prompt(question) => session
            .frontend
            .secret(SecretPrompt::Question { text: question, origin })
            .map_err(|e| Note::new("secret-prompt-failed").with("question", question).with("error", e)),
    }
}

/// The first line of a secret's file, without a byte order mark or a line ending.
fn first_line(bytes: &[u8]) -> Result<Secret, Note> {
    let text = textfile::decode(bytes).map(Secret::new).map_err(|_| Note::new(code::SECRET_FILE_ENCODING))?;
    let line = text.expose().split(['\r', '\n']).next().unwrap_or_default();
    if line.trim().is_empty() {
        let what = if text.expose().trim().is_empty() { "file" } else { "line" };
        return Err(Note::new(code::SECRET_FILE_EMPTY).with("what", what));
    }
    Ok(Secret::new(line.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::first_line;

    #[test]
    fn password_files_are_read_regardless_of_encoding_bom_and_line_ending() {
        let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
        for bytes in [
            b" h\xc3\xa9 #1 ".to_vec(),
            b" h\xc3\xa9 #1 \nand a remark\n".to_vec(),
            b"\xef\xbb\xbf h\xc3\xa9 #1 \r\n".to_vec(),
            b" h\xc3\xa9 #1 \rnext".to_vec(),
            utf16("\u{feff} hé #1 \r\n"),
            utf16(" hé #1 "),
        ] {
            assert_eq!(first_line(&bytes).unwrap().expose(), " hé #1 ", "{bytes:?}");
        }
    }

    #[test]
    fn an_empty_or_undecodable_password_is_refused() {
        for (bytes, what) in
            [(&b""[..], "file"), (b"\xef\xbb\xbf\r\n", "file"), (b"\nhunter2\n", "line"), (b" \t\nx", "line")]
        {
            assert_eq!(first_line(bytes).unwrap_err().args["what"], what, "{bytes:?}");
        }
        assert_eq!(first_line(b"\xbc\xaf\n").unwrap_err().code, "secret-file-encoding");
    }
}
