//! A private view of the filesystem in which candidate files are at their final paths.
//!
//! Configurations include each other and name certificates by absolute path, and AppArmor confines some engines to
//! their own directories. So a validator cannot simply be given a copy. Candidates exist in memory only.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};

use super::Candidate;
use crate::chroot::{self, HostMount};

const SCRATCH_DIR: &str = "/tmp";
const NONE: Option<&str> = None;

/// Calls `work` on a thread with its own mount namespace, in the root of an engine image if one is given.
pub(super) fn with_files<T: Send>(
    files: &[Candidate],
    image: Option<&Path>,
    work: impl FnOnce() -> T + Send,
) -> io::Result<T> {
    let staged = || -> io::Result<T> {
        if !files.is_empty() {
            stage(files)?;
        }
        if let Some(image) = image {
            // keepalived checks that its script, the Quorate binary, exists.
            chroot::enter(image, HostMount::Directory(Path::new("/usr/local")))?;
        }
        Ok(work())
    };
    std::thread::scope(|scope| scope.spawn(staged).join()).map_err(|_| io::Error::other("the validation crashed"))?
}

fn stage(files: &[Candidate]) -> io::Result<()> {
    unshare(CloneFlags::CLONE_FS | CloneFlags::CLONE_NEWNS)?;
    mount(NONE, "/", NONE, MsFlags::MS_REC | MsFlags::MS_SLAVE, NONE)?;
    mount(Some("tmpfs"), SCRATCH_DIR, Some("tmpfs"), MsFlags::MS_NOSUID, NONE)?;
    for (number, file) in files.iter().enumerate() {
        let scratch = Path::new(SCRATCH_DIR).join(number.to_string());
        // A link is replaced, not followed. That of a masked unit leads to `/dev/null`.
        let mut ancestors = file.path.ancestors().skip(usize::from(file.path.is_symlink()));
        let existing = ancestors.find(|path| path.exists()).ok_or(io::ErrorKind::NotFound)?;
        // All writes go to the scratch mount, never through the final path.
        let copy = match file.path.strip_prefix(existing) {
            Ok(missing) if existing != file.path => {
                mirror(existing, &scratch, missing)?;
                scratch.join(missing)
            }
            _ => scratch.clone(),
        };
        fs::create_dir_all(copy.parent().unwrap_or(&scratch))?;
        fs::write(&copy, file.content.expose())?;
        fs::set_permissions(&copy, fs::Permissions::from_mode(file.mode))?;
        bind(&scratch, existing)?;
    }
    Ok(())
}

/// Fills `copy` with bind mounts of the entries of `directory`, except the first component of `omitted`.
fn mirror(directory: &Path, copy: &Path, omitted: &Path) -> io::Result<()> {
    fs::create_dir(copy)?;
    fs::set_permissions(copy, fs::Permissions::from_mode(0o755))?;
    for entry in fs::read_dir(directory)?.flatten().filter(|entry| !omitted.starts_with(entry.file_name())) {
        let (from, to) = (entry.path(), copy.join(entry.file_name()));
        let mirrored = entry.file_type().and_then(|kind| {
            if kind.is_symlink() {
                return symlink(fs::read_link(&from)?, &to);
            }
            let mount_point = if kind.is_dir() { fs::create_dir(&to) } else { File::create(&to).map(drop) };
            mount_point.and_then(|()| bind(&from, &to))
        });
        match mirrored {
            // A parallel step has renamed its temporary file.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            other => other?,
        }
    }
    Ok(())
}

fn bind(from: &Path, to: &Path) -> io::Result<()> {
    Ok(mount(Some(from), to, NONE, MsFlags::MS_BIND | MsFlags::MS_REC, NONE)?)
}
