//! Records which hosts need the SSH configuration, so that later commands skip a timeout or a refused login.
//!
//! The file has one line for each such host: the cluster file's address and port, and the name to look up. It holds no
//! settings, and losing it is harmless.

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The name of the cache file, which is in the directory of the pinned host keys.
pub const ROUTES_FILE: &str = "ssh-routes";

/// Marks [`CachedRoute::Unproven`] in the file. It cannot be a host name or an address.
const UNPROVEN: &str = "?";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum CachedRoute {
    /// The settings for this name have worked.
    Alias(String),
    /// No route has worked yet, even if a key is pinned.
    Unproven,
}

type Entries = BTreeMap<SocketAddr, CachedRoute>;

#[derive(Debug)]
pub(crate) struct RouteCache {
    path: PathBuf,
    entries: Mutex<Entries>,
}

impl RouteCache {
    pub(crate) fn for_known_hosts(known_hosts: &Path) -> Self {
        let path = known_hosts.with_file_name(ROUTES_FILE);
        Self { entries: Mutex::new(read(&path)), path }
    }

    pub(crate) fn get(&self, host: SocketAddr) -> Option<CachedRoute> {
        self.lock().get(&host).cloned()
    }

    /// Whether the host's pinned key may come from a route of the SSH configuration.
    pub(crate) fn relies_on_config(&self, host: SocketAddr) -> bool {
        let entries = self.lock();
        entries.contains_key(&host) || entries.values().any(|route| matches!(route, CachedRoute::Alias(_)))
    }

    pub(crate) fn import(&self, other: &Self) {
        let entries = other.lock().clone();
        entries.into_iter().for_each(|(host, route)| self.set(host, Some(route)));
    }

    /// Records the host's route. `None` means that the cluster file's settings work.
    pub(crate) fn set(&self, host: SocketAddr, route: Option<CachedRoute>) {
        let mut entries = self.lock();
        if entries.get(&host) == route.as_ref() {
            return;
        }
        // Another process may have added hosts.
        entries.extend(read(&self.path));
        entries.remove(&host);
        entries.extend(route.map(|route| (host, route)));
        if let Err(error) = write(&self.path, &entries) {
            tracing::debug!(%error, "cannot record the SSH route");
        }
    }

    fn lock(&self) -> MutexGuard<'_, Entries> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn read(path: &Path) -> Entries {
    let entry = |line: &str| {
        let (host, alias) = line.split_once(' ')?;
        let route = if alias == UNPROVEN { CachedRoute::Unproven } else { CachedRoute::Alias(alias.to_owned()) };
        Some((host.parse::<SocketAddr>().ok()?, route))
    };
    fs::read_to_string(path).unwrap_or_default().lines().filter_map(entry).collect()
}

fn write(path: &Path, entries: &Entries) -> std::io::Result<()> {
    let line = |(host, route): (&SocketAddr, &CachedRoute)| match route {
        CachedRoute::Alias(alias) => format!("{host} {alias}\n"),
        CachedRoute::Unproven => format!("{host} {UNPROVEN}\n"),
    };
    // The directory may not exist yet. It will also hold the root CA key.
    path.parent().map_or(Ok(()), |directory| atomic_file::create_dir_all(directory, 0o777))?;
    atomic_file::write_unsynced(
        path,
        entries.iter().map(line).collect::<String>().as_bytes(),
        atomic_file::DEFAULT_MODE,
    )
}
