//! Quorate's state on a host: the ownership manifest, pending restarts and reloads, and the cluster state.
//!
//! All files are under [`wire::STATE_DIR`], readable only by root. They are replaced atomically and synced, so a crash
//! leaves either the old or the new version.

mod state_file;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use wire::state::Revision;
use wire::{ClusterState, UnitEffect};

use crate::Error;

/// The directory with one `GENERATION.json` for each earlier revision of the cluster file.
const REVISIONS: &str = "revisions";
const MAX_REVISIONS: usize = 20;
/// The total size of the earlier revisions, which are sent in one reply.
const MAX_REVISION_BYTES: u64 = 16 << 20;

/// The resources that Quorate created or changed on this host, in order.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Manifest {
    pub cluster: String,
    pub entries: Vec<Entry>,
    /// Units that have started at least once. An engine that has started has been a member of its group.
    #[serde(default)]
    pub came_up: BTreeSet<String>,
}

/// One resource that Quorate created or changed, and its original state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// [`wire::Resource::key`].
    pub key: String,
    pub before: OriginalState,
    /// The fingerprint of the desired state that was last applied.
    #[serde(default)]
    pub left: Option<String>,
}

/// The state of a resource before Quorate first changed it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum OriginalState {
    Nothing,
    /// A file; its content is kept under `replaced/<sha256>`.
    File {
        sha256: String,
        mode: u32,
        owner: String,
        group: String,
    },
    Directory {
        mode: u32,
        owner: String,
        group: String,
    },
    Unit {
        enabled: bool,
        active: bool,
    },
    Value {
        text: String,
    },
    /// A setting made with an engine's own command. Running `run` reverts it.
    Unset {
        run: Vec<String>,
    },
    /// The resource already existed, so reverting leaves it in place.
    Present,
}

/// The state directory of this host.
#[derive(Clone, Debug)]
pub struct Store {
    root: PathBuf,
    /// Steps on one host run in parallel, so each read-modify-write of a file holds this lock.
    mutex: Arc<Mutex<()>>,
}

/// Holds the store's lock until it is dropped.
pub struct StoreGuard<'a> {
    _processes: Option<fs::File>,
    _threads: MutexGuard<'a, ()>,
}

impl Store {
    /// The directory need not exist yet.
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self { root: root.into(), mutex: Arc::default() }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Locks the store against other threads and processes, because each run has its own helper. A missing directory
    /// needs no lock: it contains the helper binaries, so no other helper can be running.
    pub fn lock(&self) -> StoreGuard<'_> {
        let _threads = self.mutex.lock().unwrap_or_else(PoisonError::into_inner);
        let _processes = fs::File::open(&self.root).and_then(|root| root.lock().map(|()| root)).ok();
        StoreGuard { _processes, _threads }
    }

    /// Removes the directory under the store's lock, so that no renewal of the run lock interferes. A mount point is
    /// only emptied.
    pub fn remove(&self) -> Result<(), Error> {
        let _guard = self.lock();
        let is_empty = || fs::read_dir(&self.root).is_ok_and(|mut entries| entries.next().is_none());
        match fs::remove_dir_all(&self.root) {
            Err(error) if error.kind() == std::io::ErrorKind::ResourceBusy && is_empty() => Ok(()),
            removed => removed.map_err(Error::file("cannot remove", &self.root)),
        }
    }

    pub fn manifest(&self) -> Result<Option<Manifest>, Error> {
        self.read("manifest.json")
    }

    /// Records a resource's original state before its first change. Later calls keep the first record.
    pub fn record_original(
        &self,
        cluster: &str,
        key: &str,
        before: impl FnOnce() -> Result<OriginalState, Error>,
    ) -> Result<(), Error> {
        let _guard = self.lock();
        let mut manifest =
            self.manifest()?.unwrap_or_else(|| Manifest { cluster: cluster.to_owned(), ..Manifest::default() });
        if manifest.entries.iter().any(|e| e.key == key) {
            return Ok(());
        }
        manifest.entries.push(Entry { key: key.to_owned(), before: before()?, left: None });
        self.write("manifest.json", &manifest)
    }

    /// Records the fingerprints of the applied desired state, by resource key.
    pub fn record_fingerprints(&self, mut fingerprints: BTreeMap<String, String>) -> Result<(), Error> {
        let _guard = self.lock();
        let Some(mut manifest) = self.manifest()? else { return Ok(()) };
        let mut changed = false;
        for entry in &mut manifest.entries {
            let fingerprint = fingerprints.remove(&entry.key).filter(|f| entry.left.as_ref() != Some(f));
            if fingerprint.is_some() {
                entry.left = fingerprint;
                changed = true;
            }
        }
        if changed { self.write("manifest.json", &manifest) } else { Ok(()) }
    }

    /// Whether a resource is in the manifest.
    pub fn owns(&self, key: &str) -> Result<bool, Error> {
        Ok(self.manifest()?.is_some_and(|m| m.entries.iter().any(|e| e.key == key)))
    }

    /// Removes a resource from the manifest after it was reverted.
    pub fn remove_from_manifest(&self, key: &str) -> Result<(), Error> {
        let _guard = self.lock();
        let Some(mut manifest) = self.manifest()? else { return Ok(()) };
        manifest.entries.retain(|e| e.key != key);
        manifest.came_up.retain(|unit| key != format!("unit:{unit}"));
        self.write("manifest.json", &manifest)
    }

    /// Saves a replaced file's content, and returns the name that it is stored under.
    pub fn save_replaced(&self, content: &[u8]) -> Result<String, Error> {
        let name = hex(&Sha256::digest(content));
        self.write_bytes(&format!("replaced/{name}"), content)?;
        Ok(name)
    }

    pub fn read_replaced(&self, name: &str) -> Result<Vec<u8>, Error> {
        let path = self.root.join("replaced").join(name);
        fs::read(&path).map_err(Error::file("cannot read", path))
    }

    /// The pending restart or reload of each unit.
    pub fn pending_effects(&self) -> Result<BTreeMap<String, UnitEffect>, Error> {
        Ok(self.read("debts.json")?.unwrap_or_default())
    }

    /// Records a pending restart or reload before a file changes. A restart takes precedence over a reload.
    pub fn add_pending_effect(&self, unit: &str, effect: UnitEffect) -> Result<(), Error> {
        let _guard = self.lock();
        let mut effects = self.pending_effects()?;
        let pending = effects.entry(unit.to_owned()).or_insert(effect);
        *pending = (*pending).max(effect);
        self.write("debts.json", &effects)
    }

    /// Records that the unit has started with its current configuration, and clears its pending restart or reload.
    pub fn record_started(&self, unit: &str) -> Result<(), Error> {
        {
            let _guard = self.lock();
            if let Some(mut manifest) = self.manifest()?
                && manifest.came_up.insert(unit.to_owned())
            {
                self.write("manifest.json", &manifest)?;
            }
        }
        self.clear_pending_effect(unit)
    }

    pub fn clear_pending_effect(&self, unit: &str) -> Result<(), Error> {
        let _guard = self.lock();
        let mut effects = self.pending_effects()?;
        if effects.remove(unit).is_some() { self.write("debts.json", &effects) } else { Ok(()) }
    }

    pub fn state(&self) -> Result<Option<ClusterState>, Error> {
        Ok(state_file::load(self)?.map(|(state, _)| state))
    }

    /// Rewrites a state of an earlier format in the current one.
    pub(crate) fn migrate_state(&self) -> Result<(), Error> {
        let _guard = self.lock();
        match state_file::load(self)? {
            Some((state, false)) => state_file::save(self, &state),
            _ => Ok(()),
        }
    }

    /// Stores the state, and archives the revision that it replaces.
    pub fn set_state(&self, state: &ClusterState) -> Result<(), Error> {
        let _guard = self.lock();
        let replaced = self.state().ok().flatten().filter(|present| present.generation < state.generation);
        state_file::save(self, state)?;
        // The archive is only for reference: it must not fail a commit, or use disk space that a commit needs.
        let _ = replaced.map(|replaced| self.archive(&replaced.revision()));
        Ok(())
    }

    /// The earlier revisions, newest first. A damaged one is skipped.
    pub fn revisions(&self) -> Vec<Revision> {
        self.revision_files().iter().filter_map(|name| self.read(name).ok().flatten()).collect()
    }

    fn archive(&self, revision: &Revision) -> Result<(), Error> {
        self.write(&format!("{REVISIONS}/{}.json", revision.generation), revision)?;
        let mut bytes = 0;
        for (newer, name) in self.revision_files().iter().enumerate() {
            let path = self.root.join(name);
            bytes += fs::metadata(&path).map_or(0, |file| file.len());
            if newer >= MAX_REVISIONS || bytes > MAX_REVISION_BYTES {
                remove_if_present(&path)?;
            }
        }
        Ok(())
    }

    /// Newest first.
    fn revision_files(&self) -> Vec<String> {
        let generation = |entry: fs::DirEntry| entry.file_name().to_str()?.strip_suffix(".json")?.parse().ok();
        let entries = fs::read_dir(self.root.join(REVISIONS)).into_iter().flatten().flatten();
        let generations: BTreeSet<u64> = entries.filter_map(generation).collect();
        generations.iter().rev().map(|generation| format!("{REVISIONS}/{generation}.json")).collect()
    }

    pub fn read<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, Error> {
        let path = self.root.join(name);
        match fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes).map(Some).map_err(|e| damaged(&path, &e)),
            Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(None),
            Err(e) => Err(Error::File { what: "cannot read", path, source: e }),
        }
    }

    pub fn write<T: Serialize>(&self, name: &str, value: &T) -> Result<(), Error> {
        let bytes = serde_json::to_vec_pretty(value).map_err(|e| Error::Other(e.to_string()))?;
        self.write_bytes(name, &bytes)
    }

    fn write_bytes(&self, name: &str, bytes: &[u8]) -> Result<(), Error> {
        let path = self.root.join(name);
        if let Some(parent) = path.parent() {
            atomic_file::create_dir_all(parent, 0o777).map_err(Error::file("cannot create the directory", parent))?;
            fs::set_permissions(&self.root, fs::Permissions::from_mode(0o711))
                .map_err(Error::file("cannot protect", &self.root))?;
        }
        replace(&path, bytes, 0o600)
    }
}

fn damaged(path: &Path, error: &serde_json::Error) -> Error {
    Error::Other(format!("{} is damaged: {error}", path.display()))
}

/// Replaces a file atomically: writes and syncs a temporary file, renames it, and syncs the directory.
pub fn replace(path: &Path, bytes: &[u8], mode: u32) -> Result<(), Error> {
    replace_with(path, bytes, mode, |_| Ok(()))
}

/// Like [`replace`], but calls `finish` on the file before the rename, for example to set its owner.
pub fn replace_with(
    path: &Path,
    bytes: &[u8],
    mode: u32,
    finish: impl FnOnce(&fs::File) -> Result<(), Error>,
) -> Result<(), Error> {
    // The file stays private until it is complete, and then gets its mode regardless of the umask.
    let replacement = atomic_file::Replacement::with_content(path, bytes, atomic_file::PRIVATE_MODE)
        .map_err(Error::file("cannot write", path))?;
    let file = replacement.file();
    file.set_permissions(fs::Permissions::from_mode(mode)).map_err(Error::file("cannot protect", path))?;
    crate::selinux::copy_label(path, file);
    finish(file)?;
    replacement.commit().map_err(Error::file("cannot replace", path))
}

/// Removes a file. A missing file is not an error.
pub fn remove_if_present(path: &Path) -> Result<(), Error> {
    match fs::remove_file(path) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(Error::file("cannot remove", path)(e)),
        _ => Ok(()),
    }
}

/// Lower-case hexadecimal.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|b| format!("{b:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn store() -> (PathBuf, Store) {
        let dir = std::env::temp_dir().join(format!(
            "quorate-store-{}-{:?}",
            std::process::id(),
            std::thread::current().id()
        ));
        let _ = fs::remove_dir_all(&dir);
        (dir.clone(), Store::new(dir))
    }

    #[test]
    fn the_first_record_of_the_original_state_is_kept() {
        let (dir, store) = store();
        store.record_original("demo", "file:/x", || Ok(OriginalState::Nothing)).unwrap();
        store.record_original("demo", "file:/x", || Ok(OriginalState::Present)).unwrap();
        assert_eq!(
            store.manifest().unwrap().unwrap().entries,
            vec![Entry { key: "file:/x".into(), before: OriginalState::Nothing, left: None }]
        );
        fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn a_pending_restart_overrides_a_reload_until_cleared() {
        let (dir, store) = store();
        store.add_pending_effect("a.service", UnitEffect::Restart).unwrap();
        store.add_pending_effect("a.service", UnitEffect::Reload).unwrap();
        assert_eq!(store.pending_effects().unwrap()["a.service"], UnitEffect::Restart);
        store.clear_pending_effect("a.service").unwrap();
        assert!(store.pending_effects().unwrap().is_empty());
        fs::remove_dir_all(dir).unwrap();
    }

    fn state(generation: u64) -> ClusterState {
        let secrets = serde_json::json!({
            "rootCertificate": "", "intermediateCertificate": "", "intermediateKey": "", "passwords": {},
        });
        let file = format!("file {generation}");
        let state =
            serde_json::json!({ "cluster": "demo", "generation": generation, "file": file, "secrets": secrets });
        serde_json::from_value(state).unwrap()
    }

    #[test]
    fn the_newest_replaced_revisions_are_archived() {
        let (dir, store) = store();
        let archived = || store.revisions().iter().map(|revision| revision.generation).collect::<Vec<_>>();
        store.set_state(&state(1)).unwrap();
        store.set_state(&state(1)).unwrap();
        assert!(archived().is_empty());
        (2..=25).for_each(|generation| store.set_state(&state(generation)).unwrap());
        assert_eq!(archived(), (5..=24).rev().collect::<Vec<_>>());
        assert_eq!(store.revisions()[0], state(24).revision());

        // A damaged file is skipped, and counts towards the size limit.
        fs::File::create(dir.join("revisions/23.json")).unwrap().set_len(MAX_REVISION_BYTES).unwrap();
        assert_eq!(archived()[..2], [24, 22]);
        store.set_state(&state(26)).unwrap();
        assert_eq!(archived(), [25, 24]);
        fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn state_is_stored_even_if_the_revision_archive_is_unwritable() {
        let (dir, store) = store();
        store.set_state(&state(1)).unwrap();
        fs::write(dir.join(REVISIONS), "").unwrap();
        store.set_state(&state(2)).unwrap();
        assert_eq!(store.state().unwrap(), Some(state(2)));
        fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn a_format_1_state_is_migrated_and_then_refused_by_its_readers() {
        let (dir, store) = store();
        store.write("state.json", &state(3)).unwrap();
        assert_eq!(store.state().unwrap(), Some(state(3)));
        crate::version::record(&store).unwrap();
        assert_eq!(store.state().unwrap(), Some(state(3)));
        let refusal = store.read::<ClusterState>("state.json").unwrap_err().to_string();
        assert!(refusal.contains("needs quorate 0.2.0 or later"), "{refusal}");
        fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn a_format_1_manifest_is_still_readable() {
        let text = include_str!("../../wire/fixtures/format-1/node3.manifest.json");
        let manifest: Manifest = serde_json::from_str(text).unwrap();
        assert_eq!(manifest.cluster, "demo");
        assert!(manifest.entries.len() > 40 && manifest.came_up.contains("mariadb.service"));
    }
}
