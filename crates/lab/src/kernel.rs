//! Caches Debian's kernel for emulated hosts, and the overlay layer that it needs on top of the root filesystem.
//!
//! Containers need neither, so they are not built into the root filesystem, and are fetched only for labs with an
//! emulated host.

use std::path::{Path, PathBuf};

use crate::derived_cache::Recipe;
use crate::{Architecture, Release, Result, Site, rootfs};

const UNPACK_SCRIPT: &str = include_str!("kernel.sh");

/// A kernel, and its overlay layer.
#[derive(Clone, Debug)]
pub struct Kernel {
    pub image: PathBuf,
    pub layer: PathBuf,
}

/// Returns the cached kernel, and fetches it if necessary. `root` is a root filesystem of this machine's architecture.
/// If the kernel's architecture differs, `root` must be the `bare` variant of [`rootfs::ensure`].
pub fn ensure(site: &Site, root: &Path, release: Release, architecture: Architecture) -> Result<Kernel> {
    let entry =
        site.cache.join(format!("kernel-{}", rootfs::recipe_hash(release, architecture.debian_name(), UNPACK_SCRIPT)));
    let doing = "fetching the kernel of emulated hosts";
    Recipe { operation: doing, release, architecture, base: root.to_owned(), script: UNPACK_SCRIPT.to_owned() }
        .ensure(site, &entry)?;
    Ok(Kernel { image: entry.join("vmlinuz"), layer: entry.join("layer") })
}
