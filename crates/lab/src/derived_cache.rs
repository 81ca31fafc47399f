//! Cache entries that a script derives from a Debian root filesystem: host profiles, ARM root filesystems and kernels.

use std::fs;
use std::path::{Path, PathBuf};

use crate::command::run;
use crate::error::IoContext;
use crate::site::{create_dir, lock_dir};
use crate::{Architecture, Release, Result, Site, rootfs};

/// How a cache entry is built.
pub(crate) struct Recipe {
    /// A description for the log and for errors.
    pub(crate) operation: &'static str,
    pub(crate) release: Release,
    /// The architecture of the packages that the script downloads.
    pub(crate) architecture: Architecture,
    /// The root filesystem that the script reads.
    pub(crate) base: PathBuf,
    /// Run by mmdebstrap with three directories: an empty tree with the package lists, the base, and the entry to
    /// create.
    pub(crate) script: String,
}

impl Recipe {
    /// Builds `entry` unless the cache has it. It is renamed into place when it is complete.
    pub(crate) fn ensure(&self, site: &Site, entry: &Path) -> Result<()> {
        create_dir(&site.cache, 0o755)?;
        let _lock = lock_dir(&site.cache)?;
        if entry.is_dir() {
            return Ok(());
        }
        let work = site.cache.join("deriving");
        if work.exists() {
            fs::remove_dir_all(&work).doing("cannot remove the remains of an interrupted build", &work)?;
        }
        create_dir(&work, 0o755)?;
        tracing::info!(entry = %entry.display(), "{} (first use only)", self.operation);
        let sources = rootfs::write_sources(&work, self.release)?;
        let script = rootfs::write_script(&work, "derive.sh", &self.script)?;
        let new_entry = work.join("entry");
        let [script, base, output] = [&script, &self.base, &new_entry].map(|path| format!("'{}'", path.display()));
        let mut args = vec![
            "--variant=extract".to_owned(),
            format!("--architectures={}", self.architecture.debian_name()),
            // No foreign binary is executed, so no emulator is needed.
            "--skip=check/qemu".to_owned(),
            // The script's mounts disappear when it exits, even on failure.
            format!("--extract-hook=unshare --mount --propagation private {script} \"$1\" {base} {output}"),
        ];
        args.extend(rootfs::acquire_options().into_iter().map(|option| format!("--aptopt={option}")));
        args.push(self.release.suite().to_owned());
        args.extend([work.join("tree"), sources].map(|path| path.display().to_string()));
        let args: Vec<&str> = args.iter().map(String::as_str).collect();
        run(self.operation, "mmdebstrap", &args, &[])?;
        fs::rename(&new_entry, entry).doing("cannot move the result of the build to", entry)?;
        fs::remove_dir_all(&work).doing("cannot remove", &work)
    }
}
