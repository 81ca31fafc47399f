//! The encryption keys that a Kubernetes snapshot needs. They are stored in its `.pki` file.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use secret::Secret;
use wire::Note;
use wire::encryption::{KEYRING, Keyring, NAME_DIGITS, NAME_PREFIX, STORED_PREFIX, is_key_name};

use super::kubernetes::{any_window, pki_path};
use crate::failure::Failure;

fn pki_files(text: &Secret) -> BTreeMap<String, Secret> {
    serde_json::from_str(text.expose()).unwrap_or_default()
}

/// Adds the keys to the text of a `.pki` file.
pub(super) fn with_keys(pki: &Secret, keys: &Keyring) -> Secret {
    let mut files = pki_files(pki);
    files.extend(keys.current().map(|_| (KEYRING.to_owned(), keys.text())));
    Secret::new(serde_json::to_string_pretty(&files).unwrap_or_default())
}

/// The keys in a `.pki` file. Empty if the file is missing or was written before encryption was enabled.
fn saved_keys(path: &Path) -> Keyring {
    let text = fs::read(path).ok().and_then(|bytes| textfile::decode(&bytes).ok()).unwrap_or_default();
    pki_files(&Secret::new(text)).get(KEYRING).map(|keys| Keyring::parse(keys.expose())).unwrap_or_default()
}

/// The names of the keys with which values in the snapshot are encrypted.
fn used_keys(snapshot: &Path) -> std::io::Result<BTreeSet<String>> {
    let mut names = BTreeSet::new();
    any_window(snapshot, STORED_PREFIX.len() + NAME_PREFIX.len() + NAME_DIGITS, |bytes| {
        let name = bytes.strip_prefix(STORED_PREFIX.as_bytes()).and_then(|name| str::from_utf8(name).ok());
        names.extend(name.filter(|name| is_key_name(name)).map(str::to_owned));
        false
    })?;
    Ok(names)
}

/// The keys that the snapshot uses and the cluster's `current` keyring lacks. Fails if the `.pki` file lacks one too.
pub(super) fn keys_to_import(snapshot: &Path, current: &Keyring) -> Result<Option<Keyring>, Failure> {
    let unreadable = |error: std::io::Error| {
        Failure::input(Note::new("snapshot-unreadable").with("path", snapshot.display()).with("error", error))
    };
    let needed = &used_keys(snapshot).map_err(unreadable)? - &current.names();
    let path = pki_path(snapshot);
    let imported = saved_keys(&path).filter(|name| needed.contains(name));
    let missing = Vec::from_iter(&needed - &imported.names());
    if !missing.is_empty() {
        let note = Note::new("kubernetes-snapshot-keys-missing").with("keys", missing.join(", "));
        return Err(Failure::input(note.with("path", path.display())));
    }
    Ok((!needed.is_empty()).then_some(imported))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(digit: &str) -> Keyring {
        Keyring::parse(&format!("{NAME_PREFIX}{} {}=", digit.repeat(NAME_DIGITS), digit.repeat(43)))
    }

    #[test]
    fn a_restore_imports_only_the_encryption_keys_that_the_cluster_lacks() {
        let directory = tempfile::tempdir().unwrap();
        let snapshot = directory.path().join("snapshot");
        let import = |own: Keyring| keys_to_import(&snapshot, &own).ok();
        fs::write(&snapshot, "k8s\0plaintext").unwrap();
        assert_eq!(import(key("b")), Some(None), "from before encryption");

        fs::write(&snapshot, format!("\0{STORED_PREFIX}{}:data", key("a").current().unwrap())).unwrap();
        assert_eq!(import(key("a")), Some(None), "the cluster has the key");
        assert_eq!(import(key("b")), None, "no .pki file");
        let pki = Secret::new(r#"{"ca.crt":"text"}"#.to_owned());
        for (saved, expected) in
            [(Keyring::default(), None), (key("c"), None), (key("c").merge(key("a")), Some(Some(key("a"))))]
        {
            fs::write(pki_path(&snapshot), with_keys(&pki, &saved).expose()).unwrap();
            assert_eq!(import(key("b")), expected);
        }
    }
}
