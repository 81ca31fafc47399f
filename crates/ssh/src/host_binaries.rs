//! Chooses the binary for each host architecture: the running binary, or a `quorate-linux-ARCH` of the same release.

use std::fs::File;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use wire::{Architecture, Note, code};

use crate::binary::Binary;
use crate::build_id::BuildId;

/// Where to look for host binaries, and the release that they must belong to.
#[derive(Clone, Debug)]
pub struct HostBinarySearch {
    pub build_id: BuildId,
    /// In order of preference.
    pub directories: Vec<PathBuf>,
}

impl HostBinarySearch {
    /// `$QUORATE_HOST_BINARIES`, the directory of the running binary, and `../libexec/quorate`, which packages use.
    pub fn from_environment(build_id: BuildId) -> Self {
        let configured = std::env::var_os("QUORATE_HOST_BINARIES").filter(|path| !path.is_empty()).map(PathBuf::from);
        let running = running_path();
        let running_dir = running.as_deref().and_then(Path::parent);
        let packaged = running_dir.and_then(Path::parent).map(|prefix| prefix.join("libexec/quorate"));
        Self {
            build_id,
            directories: [configured, running_dir.map(Path::to_owned), packaged].into_iter().flatten().collect(),
        }
    }

    /// Returns the first usable file, or else the reason why the first existing one was refused.
    fn find(&self, architecture: &str, cache: &Path) -> Result<Binary, Note> {
        let mut refusal = None;
        for directory in &self.directories {
            let path = directory.join(format!("quorate-linux-{architecture}"));
            let checked = match File::open(&path) {
                Err(error) if error.kind() == ErrorKind::NotFound => continue,
                Err(error) => Err(unreadable(&error)),
                Ok(file) => self.check(file, architecture, cache),
            };
            match checked {
                Ok(binary) => return Ok(binary),
                Err(note) => refusal = refusal.or(Some(note.with("path", path.display()))),
            }
        }
        let directories: Vec<_> = self.directories.iter().map(|path| path.display().to_string()).collect();
        Err(refusal.unwrap_or_else(|| Note::new("ssh-host-binary-missing").with("directories", directories.join(", "))))
    }

    fn check(&self, file: File, architecture: &str, cache: &Path) -> Result<Binary, Note> {
        let metadata = file.metadata().map_err(|error| unreadable(&error))?;
        let cache = cache.join(format!("program-{architecture}"));
        let binary = Binary::open(file, cache, Some(self.build_id)).map_err(|error| unreadable(&error))?;
        if binary.architecture() != Some(architecture) || !binary.is_complete() {
            return Err(Note::new("ssh-host-binary-invalid").with("architecture", architecture));
        }
        // The file runs as root on the hosts, and the running binary may be in a shared directory such as /tmp.
        if !is_trusted_owner(metadata.uid()) || metadata.mode() & 0o002 != 0 {
            return Err(Note::new("ssh-host-binary-unprotected"));
        }
        let expected = self.build_id.as_str();
        match binary.build_id() {
            Some(found) if found == expected => Ok(binary),
            Some(found) => Err(Note::new("ssh-host-binary-release").with("found", found).with("expected", expected)),
            None => Err(Note::new("ssh-host-binary-unidentified").with("expected", expected)),
        }
    }
}

fn running_path() -> Option<PathBuf> {
    std::env::current_exe().ok().map(|path| path.canonicalize().unwrap_or(path))
}

/// Root, the operator, and the owner of the running binary can already run any code on the hosts.
fn is_trusted_owner(uid: u32) -> bool {
    let owns_running = || running_path().and_then(|path| path.metadata().ok()).is_some_and(|own| own.uid() == uid);
    uid == 0 || uid == rustix::process::geteuid().as_raw() || owns_running()
}

fn unreadable(error: &std::io::Error) -> Note {
    Note::new("ssh-host-binary-unreadable").with("error", error)
}

/// The binaries that this machine can send to hosts; cheap to clone.
#[derive(Clone)]
pub struct HostBinaries(Arc<Inner>);

struct Inner {
    own: Option<Binary>,
    search: Option<HostBinarySearch>,
    cache: PathBuf,
    /// The result of the search for each architecture that `own` does not cover.
    found: OnceLock<Vec<(&'static str, Result<Binary, Note>)>>,
}

impl HostBinaries {
    /// `own` is used for its architecture, and `search` finds the others. Hashes are cached in the directory `cache`.
    pub fn new(own: Option<Binary>, search: Option<HostBinarySearch>, cache: &Path) -> Self {
        Self(Arc::new(Inner { own, search, cache: cache.to_owned(), found: OnceLock::new() }))
    }

    /// Finds and hashes the binaries on a thread that may block. The other methods do so themselves if necessary.
    pub async fn load(&self) {
        let binaries = self.clone();
        let hash = move || binaries.available().map(|binary| binary.sha256().len()).sum::<usize>();
        let _ = tokio::task::spawn_blocking(hash).await;
    }

    /// All usable binaries. One without a known architecture, such as a script, is last and serves any host.
    pub(crate) fn available(&self) -> impl Iterator<Item = &Binary> {
        self.found().iter().filter_map(|(_, found)| found.as_ref().ok()).chain(&self.0.own)
    }

    /// The binary for a host on which `uname -m` prints `architecture`.
    pub(crate) fn select(&self, architecture: &str) -> Result<&Binary, Note> {
        if let Some(binary) = self.available().find(|p| p.architecture().is_none_or(|own| own == architecture)) {
            return Ok(binary);
        }
        Err(match self.found().iter().find(|(name, _)| *name == architecture) {
            Some((_, Err(reason))) => {
                Note::new(code::SSH_HOST_BINARY).with("architecture", architecture).with_note("error", reason)
            }
            _ => {
                let searched = self.found().iter().map(|(name, _)| *name);
                let supported: Vec<_> = self.own_architecture().into_iter().chain(searched).collect();
                Note::new("ssh-architecture").with("remote", architecture).with("program", supported.join(", "))
            }
        })
    }

    fn own_architecture(&self) -> Option<&'static str> {
        self.0.own.as_ref().and_then(Binary::architecture)
    }

    fn found(&self) -> &[(&'static str, Result<Binary, Note>)] {
        self.0.found.get_or_init(|| {
            let Some(search) = &self.0.search else { return Vec::new() };
            let others = Architecture::ALL
                .into_iter()
                .map(Architecture::name)
                .filter(|name| Some(*name) != self.own_architecture());
            others.map(|name| (name, search.find(name, &self.0.cache))).collect()
        })
    }
}

impl From<&Binary> for HostBinaries {
    fn from(only: &Binary) -> Self {
        Self::new(Some(only.clone()), None, Path::new(""))
    }
}

impl From<&Self> for HostBinaries {
    fn from(binaries: &Self) -> Self {
        binaries.clone()
    }
}

#[cfg(test)]
#[path = "host_binaries_tests.rs"]
mod tests;
