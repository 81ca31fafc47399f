//! Encryption of Kubernetes Secrets at rest: the keys, and how far a control plane node has adopted them.

use std::collections::BTreeSet;

use secret::Secret;
use serde::{Deserialize, Serialize};

/// The [`Keyring`]'s name in [`crate::kubernetes::PKI`], among the cluster secrets, and in a snapshot's `.pki` file.
pub const KEYRING: &str = "encryption.key";
/// The API server flag that enables encryption.
pub const API_SERVER_FLAG: &str = "encryption-provider-config";
/// An encrypted value in etcd starts with this, followed by the key's name and a colon.
pub const STORED_PREFIX: &str = "k8s:enc:secretbox:v1:";
/// A key's name is this prefix and [`NAME_DIGITS`] random hexadecimal digits, so it is unique across clusters.
pub const NAME_PREFIX: &str = "quorate-";
pub const NAME_DIGITS: usize = 16;

/// Named keys in Base64. All Secrets are to be encrypted with the first; the others only decrypt.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Keyring(Vec<(String, Secret)>);

impl Keyring {
    pub fn single(name: String, key: Secret) -> Self {
        Self(vec![(name, key)])
    }

    /// Reads one `NAME KEY` pair per line, and skips lines that are not a valid pair.
    pub fn parse(text: &str) -> Self {
        let is_base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/".contains(&byte);
        let is_key = |key: &str| key.strip_suffix('=').is_some_and(|it| it.len() == 43 && it.bytes().all(is_base64));
        let pairs = text.lines().filter_map(|line| line.split_once(' '));
        let valid = pairs.filter(|(name, key)| is_key_name(name) && is_key(key));
        Self(valid.map(|(name, key)| (name.to_owned(), Secret::new(key.to_owned()))).collect())
    }

    pub fn text(&self) -> Secret {
        Secret::new(self.0.iter().map(|(name, key)| format!("{name} {}\n", key.expose())).collect())
    }

    pub fn current(&self) -> Option<&str> {
        self.0.first().map(|(name, _)| name.as_str())
    }

    pub fn get(&self, name: &str) -> Option<&Secret> {
        self.0.iter().find(|(key_name, _)| key_name == name).map(|(_, key)| key)
    }

    pub fn names(&self) -> BTreeSet<String> {
        self.0.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Appends the keys of `other` that are not present yet.
    pub fn merge(mut self, other: Self) -> Self {
        for (name, key) in other.0 {
            if self.get(&name).is_none() {
                self.0.push((name, key));
            }
        }
        self
    }

    pub fn filter(mut self, keep: impl Fn(&str) -> bool) -> Self {
        self.0.retain(|(name, _)| keep(name));
        self
    }
}

pub fn is_key_name(name: &str) -> bool {
    let digits = name.strip_prefix(NAME_PREFIX);
    digits.is_some_and(|digits| digits.len() == NAME_DIGITS && digits.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

/// How an API server stores the Secrets that it writes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum WriteKey {
    #[default]
    Plaintext,
    Named(String),
    /// For a new cluster, whose key has not reached any host when the plan is created.
    Current,
}

/// The encryption state of a control plane node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EncryptionFacts {
    /// The first key of the node's keyring.
    pub current: Option<String>,
    /// The key that its API server is configured to encrypt with.
    pub writes: Option<String>,
    /// The keys that its API server can decrypt with. Empty until the server has been seen running with them.
    pub reads: BTreeSet<String>,
}

impl EncryptionFacts {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(digit: char) -> String {
        format!("{NAME_PREFIX}{} {}=\n", digit.to_string().repeat(NAME_DIGITS), digit.to_string().repeat(43))
    }

    #[test]
    fn merging_keeps_the_current_key_and_invalid_lines_are_skipped() {
        let own = Keyring::parse(&(line('a') + &line('b')));
        let other = Keyring::parse(&format!("{}{}{}\n", line('c'), line('a'), &line('d')[..40]));
        assert_eq!(own.merge(other).text().expose(), line('a') + &line('b') + &line('c'));
        assert_eq!(Keyring::parse("").current(), None);
    }
}
