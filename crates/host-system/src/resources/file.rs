//! Whole files and directories, with owner and mode.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;

use nix::unistd::{Gid, Uid};
use secret::Secret;
use wire::Difference;
use wire::service::SecretPiece;

use super::{change, from_changes};
use crate::store::{self, OriginalState, Store};
use crate::{Error, accounts};

/// Contents above this size are compared but not shown.
const MAX_SHOWN_BYTES: usize = 256 << 10;

/// `owner:group` of a path, by name where there is one.
pub fn owner_of(metadata: &fs::Metadata) -> (String, String) {
    let owner = accounts::name_of(accounts::PASSWD_FILE, metadata.uid());
    let group = accounts::name_of(accounts::GROUP_FILE, metadata.gid());
    (owner.unwrap_or_else(|| metadata.uid().to_string()), group.unwrap_or_else(|| metadata.gid().to_string()))
}

/// Sets the owner and group of an open file.
pub fn set_owner(file: &fs::File, owner: &str, group: &str) -> Result<(), Error> {
    let (uid, gid) = ids(owner, group)?;
    nix::unistd::fchown(file, Some(uid), Some(gid))
        .map_err(|e| Error::Other(format!("cannot change a file's owner to {owner}:{group}: {e}")))
}

fn ids(owner: &str, group: &str) -> Result<(Uid, Gid), Error> {
    let id = |file: &str, name: &str| name.parse().ok().or_else(|| accounts::id_of(file, name));
    let uid = id(accounts::PASSWD_FILE, owner)
        .ok_or_else(|| Error::Other(format!("the account {owner} does not exist on this host")))?;
    let gid = id(accounts::GROUP_FILE, group)
        .ok_or_else(|| Error::Other(format!("the group {group} does not exist on this host")))?;
    Ok((Uid::from_raw(uid), Gid::from_raw(gid)))
}

pub fn observe(path: &Path, content: &str, owner: &str, group: &str, mode: u32) -> Result<Difference, Error> {
    let Some(metadata) = metadata(path)? else { return Ok(Difference::Missing) };
    let present = fs::read(path).map_err(Error::file("cannot read", path))?;
    let mut changes = Vec::new();
    if present != content.as_bytes() {
        let shown = if present.len() > MAX_SHOWN_BYTES {
            format!("({} bytes)\n", present.len())
        } else {
            String::from_utf8_lossy(&present).into_owned()
        };
        changes.push(change("content", shown, content));
    }
    changes.extend(attribute_changes(&metadata, owner, group, mode));
    Ok(from_changes(changes))
}

/// Compares a file that contains a secret. The diff shows only text that is also in the cluster file.
pub fn observe_secret(
    path: &Path,
    (secret, pieces): (Option<&Secret>, &[SecretPiece]),
    owner: &str,
    group: &str,
    mode: u32,
) -> Result<Difference, Error> {
    let Some(metadata) = metadata(path)? else { return Ok(Difference::Missing) };
    let present = fs::read(path).map_err(Error::file("cannot read", path))?;
    let present = String::from_utf8(present).ok().map(Secret::new);
    let mut changes = Vec::new();
    if present.as_ref() != secret {
        let shown = present.as_ref().zip(secret).and_then(|(present, wanted)| mask_for_diff(present, wanted, pieces));
        let (before, after) = shown.unwrap_or_else(|| ("another".to_owned(), "the cluster's".to_owned()));
        changes.push(change("content", before, after));
    }
    changes.extend(attribute_changes(&metadata, owner, group, mode));
    Ok(from_changes(changes))
}

/// The current and the desired text, masked. Obsolete lines are hidden, because they may contain an old secret.
fn mask_for_diff(present: &Secret, wanted: &Secret, pieces: &[SecretPiece]) -> Option<(String, String)> {
    let after: String =
        pieces.iter().map(|piece| if let SecretPiece::Text(text) = piece { text } else { "***" }).collect();
    let (lines, shown) = (wanted.expose().lines(), after.lines());
    if pieces.is_empty() || lines.clone().count() != shown.clone().count() {
        return None;
    }
    let known: BTreeMap<&str, &str> = lines.zip(shown).collect();
    let before =
        present.expose().lines().flat_map(|line| [known.get(line).copied().unwrap_or("(not shown)"), "\n"]).collect();
    Some((before, after))
}

pub fn observe_directory(path: &Path, owner: &str, group: &str, mode: u32) -> Result<Difference, Error> {
    let Some(metadata) = metadata(path)? else { return Ok(Difference::Missing) };
    if !metadata.is_dir() {
        return Err(Error::Other(format!("{} exists but is not a directory", path.display())));
    }
    Ok(from_changes(attribute_changes(&metadata, owner, group, mode)))
}

/// Compares only the owner and mode, not the content.
pub(crate) fn observe_attributes(path: &Path, owner: &str, mode: u32) -> Result<Difference, Error> {
    let Some(metadata) = metadata(path)? else { return Ok(Difference::Missing) };
    let (_, group) = owner_of(&metadata);
    Ok(from_changes(attribute_changes(&metadata, owner, &group, mode)))
}

pub(super) fn metadata(path: &Path) -> Result<Option<fs::Metadata>, Error> {
    match fs::metadata(path) {
        Ok(metadata) => Ok(Some(metadata)),
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(e) => Err(Error::file("cannot inspect", path)(e)),
    }
}

pub(super) fn attribute_changes(metadata: &fs::Metadata, owner: &str, group: &str, mode: u32) -> Vec<wire::Change> {
    let mut changes = Vec::new();
    let (current_owner, current_group) = owner_of(metadata);
    if (current_owner.as_str(), current_group.as_str()) != (owner, group) {
        changes.push(change("owner", format!("{current_owner}:{current_group}"), format!("{owner}:{group}")));
    }
    let current_mode = metadata.mode() & 0o7777;
    if current_mode != mode {
        changes.push(change("mode", format!("{current_mode:04o}"), format!("{mode:04o}")));
    }
    changes
}

pub fn apply(
    store: &Store,
    cluster: &str,
    path: &Path,
    content: &[u8],
    owner: &str,
    group: &str,
    mode: u32,
) -> Result<(), Error> {
    record_original(store, cluster, &format!("file:{}", path.display()), path)?;
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(Error::file("cannot create the directory", parent))?;
    }
    store::replace_with(path, content, mode, |file| set_owner(file, owner, group))
}

/// Records the original state of a path in the manifest, and saves its content.
pub(crate) fn record_original(store: &Store, cluster: &str, key: &str, path: &Path) -> Result<(), Error> {
    store.record_original(cluster, key, || {
        let Some(metadata) = metadata(path)? else { return Ok(OriginalState::Nothing) };
        let (owner, group) = owner_of(&metadata);
        let sha256 = store.save_replaced(&fs::read(path).map_err(Error::file("cannot read", path))?)?;
        Ok(OriginalState::File { sha256, mode: metadata.mode() & 0o7777, owner, group })
    })
}

pub fn apply_directory(
    store: &Store,
    cluster: &str,
    path: &Path,
    owner: &str,
    group: &str,
    mode: u32,
) -> Result<(), Error> {
    store.record_original(cluster, &format!("directory:{}", path.display()), || {
        Ok(match metadata(path)? {
            None => OriginalState::Nothing,
            Some(metadata) => {
                let (owner, group) = owner_of(&metadata);
                OriginalState::Directory { mode: metadata.mode() & 0o7777, owner, group }
            }
        })
    })?;
    fs::create_dir_all(path).map_err(Error::file("cannot create the directory", path))?;
    set_attributes(path, owner, group, mode)
}

pub fn set_attributes(path: &Path, owner: &str, group: &str, mode: u32) -> Result<(), Error> {
    let directory = fs::File::open(path).map_err(Error::file("cannot open", path))?;
    set_owner(&directory, owner, group)?;
    fs::set_permissions(path, fs::Permissions::from_mode(mode)).map_err(Error::file("cannot protect", path))
}

pub fn write_flag(path: &Path, content: &str) -> Result<(), Error> {
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(Error::file("cannot create the directory", parent))?;
    }
    store::replace(path, content.as_bytes(), 0o644)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_diff_redacts_current_and_previous_secrets() {
        let secret = |text: &str| Secret::new(text.to_owned());
        let pieces = [
            SecretPiece::Text("a\nkey=".into()),
            SecretPiece::Secret("key".into(), wire::service::Escape::None),
            SecretPiece::Text("\nb\n".into()),
        ];
        let before = |present| mask_for_diff(&secret(present), &secret("a\nkey=new\nb\n"), &pieces).unwrap();
        assert_eq!(before("a\nkey=old\n"), ("a\n(not shown)\n".to_owned(), "a\nkey=***\nb\n".to_owned()));
        assert_eq!(before("key=new\n").0, "key=***\n");
        assert_eq!(mask_for_diff(&secret("old"), &secret("new"), &[]), None);
    }
}
