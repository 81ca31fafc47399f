//! Parses key files in any common format and encoding, and diagnoses the usual mistakes.

use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use russh::keys::{self, Certificate, PrivateKey, PublicKey, decode_secret_key};
use secret::Secret;

use crate::error::{AgentStatus, KeyFileReason};

#[derive(Debug)]
pub(crate) enum KeyFileContent {
    Public(PublicKey),
    Private(Box<PrivateKey>),
    /// An encrypted private key, with its public key if the format stores that unencrypted.
    Encrypted(Secret, Option<PublicKey>),
}

pub(crate) fn read(path: &Path) -> Result<KeyFileContent, KeyFileReason> {
    decode(&read_text(path)?)
}

/// Decrypts the text of [`KeyFileContent::Encrypted`]. This takes about a second of CPU by design.
pub(crate) fn decrypt(text: &Secret, passphrase: &Secret) -> Result<PrivateKey, KeyFileReason> {
    match decode_secret_key(text.expose(), Some(passphrase.expose())) {
        Ok(key) if !key.is_encrypted() => Ok(key),
        _ => Err(KeyFileReason::WrongPassphrase),
    }
}

/// Reads `PATH.pub`, if it exists.
pub(crate) fn read_public_key_file(path: &Path) -> Option<PublicKey> {
    parse_public_key(&read_text(&with_suffix(path, ".pub")).ok()?)
}

/// Reads `PATH-cert.pub`, if it certifies this key.
pub(crate) fn read_certificate_file(path: &Path, key: &PublicKey) -> Option<Certificate> {
    let text = read_text(&with_suffix(path, "-cert.pub")).ok()?;
    Certificate::from_openssh(text.trim()).ok().filter(|c| c.public_key() == key.key_data())
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

fn read_text(path: &Path) -> Result<String, KeyFileReason> {
    let bytes = std::fs::read(path).map_err(|e| match e.kind() {
        std::io::ErrorKind::NotFound => KeyFileReason::Missing,
        _ => KeyFileReason::Unreadable(e.to_string()),
    })?;
    textfile::decode(&bytes).map_err(|_| KeyFileReason::NotAKey)
}

fn decode(text: &str) -> Result<KeyFileContent, KeyFileReason> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    // PuTTY's MAC covers whitespace. In other formats, leading and trailing whitespace comes from an editor or an
    // email.
    let text = if text.trim_start().starts_with("PuTTY-User-Key-File-") {
        text.trim_start().to_owned()
    } else {
        text.lines().map(|line| format!("{}\n", line.trim())).collect()
    };
    let is_private = text.contains("PRIVATE KEY-----") || text.starts_with("PuTTY-User-Key-File-");
    if !is_private {
        let reason = if looks_public(&text) {
            KeyFileReason::PublicKey(AgentStatus::KeyNotLoaded)
        } else {
            KeyFileReason::NotAKey
        };
        return parse_public_key(&text).map(KeyFileContent::Public).ok_or(reason);
    }
    if text.contains("Proc-Type: 4,ENCRYPTED")
        && !(text.contains("BEGIN RSA PRIVATE KEY") && text.contains("DEK-Info: AES-128-CBC"))
    {
        return Err(KeyFileReason::OldEncryption);
    }
    match decode_secret_key(&text, None) {
        Ok(key) if !key.is_encrypted() => return Ok(KeyFileContent::Private(Box::new(key))),
        Ok(_) | Err(keys::Error::KeyIsEncrypted) => {}
        Err(_) if text.contains("ENCRYPTED") || text.contains("Encryption: aes") => {}
        Err(error) => return Err(KeyFileReason::Damaged(error.to_string())),
    }
    let public = embedded_public_key(&text);
    Ok(KeyFileContent::Encrypted(Secret::new(text), public))
}

/// OpenSSH's format stores the public key unencrypted.
fn embedded_public_key(text: &str) -> Option<PublicKey> {
    let body = text.split_once("-----BEGIN OPENSSH PRIVATE KEY-----")?.1.split_once("-----END")?.0;
    let body: String = body.split_whitespace().collect();
    Some(PrivateKey::from_bytes(&STANDARD.decode(body).ok()?).ok()?.public_key().clone())
}

/// Detects a damaged public key, or one in another format. Neither can be looked up in the agent.
fn looks_public(text: &str) -> bool {
    let kinds = ["ssh-", "ecdsa-sha2-", "sk-"];
    kinds.iter().any(|kind| text.trim_start().starts_with(kind)) || text.contains(" PUBLIC KEY-----")
}

/// Parses the first non-comment line as an OpenSSH public key.
fn parse_public_key(text: &str) -> Option<PublicKey> {
    let line = text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#'))?;
    let mut fields = line.split_whitespace();
    PublicKey::from_openssh(&format!("{} {}", fields.next()?, fields.next()?)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    const PUBLIC: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJdD7y3aLq454yWBdwLWbieU1ebz9/cu7/QEXn9OIeZJ me@here\n";

    #[rstest]
    #[case::empty("", KeyFileReason::NotAKey)]
    #[case::other("hello\n", KeyFileReason::NotAKey)]
    #[case::truncated("ssh-ed25519 AAAAC3Nza me\n", KeyFileReason::PublicKey(AgentStatus::KeyNotLoaded))]
    #[case::pem(
        "-----BEGIN PUBLIC KEY-----\nMCow\n-----END PUBLIC KEY-----\n",
        KeyFileReason::PublicKey(AgentStatus::KeyNotLoaded)
    )]
    #[case::certificate("-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n", KeyFileReason::NotAKey)]
    #[case::legacy_encryption(
        "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n-----END EC PRIVATE KEY-----\n",
        KeyFileReason::OldEncryption
    )]
    fn common_key_file_mistakes_are_diagnosed(#[case] text: &str, #[case] expected: KeyFileReason) {
        assert_eq!(decode(text).unwrap_err(), expected);
    }

    #[test]
    fn a_truncated_private_key_is_reported_as_damaged() {
        let text = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXkt\n-----END OPENSSH PRIVATE KEY-----\n";
        assert!(matches!(decode(text), Err(KeyFileReason::Damaged(_))));
    }

    #[test]
    fn a_public_key_is_recognized_despite_comments_and_line_endings() {
        for text in [PUBLIC.to_owned(), format!("# mine\r\n\r\n  {PUBLIC}"), PUBLIC.replace('\n', "\r")] {
            assert!(matches!(decode(&text), Ok(KeyFileContent::Public(_))), "{text:?}");
        }
    }
}
