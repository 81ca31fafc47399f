//! Runs binaries with the engine image as their root. systemd's `RootDirectory=` is unsuitable if they create mounts,
//! because those would not be visible on the host.

use std::convert::Infallible;
use std::fs;
use std::io;
use std::os::unix::fs::{chroot, symlink};
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, setns, unshare};

use crate::{Error, command, image};

/// The new root is assembled over this directory. It is a mount on every host, and need not propagate mounts.
const ROOT: &str = "/dev/shm";
const HOST_DIRECTORIES: [&str; 7] = ["/dev", "/etc", "/proc", "/run", "/sys", "/tmp", "/var"];

/// The host path that a binary needs in addition to the standard directories.
#[derive(Clone, Copy, Debug)]
pub enum HostMount<'a> {
    Nothing,
    Directory(&'a Path),
    /// Mounts that the program creates here propagate to the host.
    MountPoint(&'a Path),
}

/// Enters the host's mount namespace if the unit has an image's `/usr`, so that a hook can run the host's binaries.
pub fn leave() {
    if !Path::new("/").join(wire::engines::PACKAGE_LIST_FILE).exists() {
        return;
    }
    if let Err(error) = enter_host_mounts() {
        tracing::warn!(%error, "cannot leave the image: programs of the host will not be found");
    }
}

fn enter_host_mounts() -> io::Result<()> {
    // systemd ignores `MountAPIVFS=` for a command with the prefix `+`. This mount is private to that command.
    if !Path::new("/proc/self").exists() {
        mount(Some("proc"), "/proc", Some("proc"), MsFlags::empty(), None::<&str>)?;
    }
    let host = fs::File::open("/proc/1/ns/mnt")?;
    unshare(CloneFlags::CLONE_FS)?;
    Ok(setns(host, CloneFlags::CLONE_NEWNS)?)
}

/// Replaces this process with a binary of an image.
pub fn exec(image: &Path, host_mount: HostMount<'_>, program: &str, arguments: &[String]) -> Result<Infallible, Error> {
    enter(image, host_mount).map_err(Error::file("cannot enter the image", image))?;
    command::exec(program, arguments)
}

/// Changes the root to a tmpfs with the image's `/usr`. The root is not a directory of the image, because removing that
/// directory would detach the mounts inside it.
pub(crate) fn enter(image: &Path, host_mount: HostMount<'_>) -> io::Result<()> {
    let none = None::<&str>;
    let set_propagation = |path: &Path, propagation: MsFlags| mount(none, path, none, propagation, none);
    // Every mount starts as a peer of the host's. Only the one for `HostMount::MountPoint` stays shared.
    unshare(CloneFlags::CLONE_NEWNS)?;
    set_propagation(Path::new("/dev"), MsFlags::MS_REC | MsFlags::MS_SLAVE)?;
    mount(Some("tmpfs"), ROOT, Some("tmpfs"), MsFlags::MS_NOSUID, Some("mode=755"))?;
    set_propagation(Path::new(ROOT), MsFlags::MS_UNBINDABLE)?;
    let bind = |from: &Path, to: &Path, flags: MsFlags| -> io::Result<PathBuf> {
        let target = Path::new(ROOT).join(to.strip_prefix("/").unwrap_or(to));
        fs::create_dir_all(&target)?;
        mount(Some(from), &target, none, MsFlags::MS_BIND | flags, none)?;
        Ok(target)
    };
    let bind_as_slave = |from: &Path, to: &Path| -> io::Result<()> {
        Ok(set_propagation(&bind(from, to, MsFlags::MS_REC)?, MsFlags::MS_REC | MsFlags::MS_SLAVE)?)
    };
    bind_as_slave(&image.join("usr"), Path::new("/usr"))?;
    for name in image::USR_SYMLINKS {
        symlink(Path::new("usr").join(name), Path::new(ROOT).join(name))?;
    }
    HOST_DIRECTORIES.map(Path::new).into_iter().try_for_each(|path| bind_as_slave(path, path))?;
    let inside = |path: &Path| Path::new(ROOT).join(path.strip_prefix("/").unwrap_or(path));
    // The image may be read-only, so only existing mount points are used.
    let linked = image::links::hidden_targets().into_iter().filter(|path| path.starts_with("/usr"));
    let hidden = wire::engines::LOADER_FILES.map(|file| (PathBuf::from("/dev/null"), inside(Path::new(file))));
    for (from, to) in linked.map(|path| (path.clone(), inside(&path))).chain(hidden) {
        if to.canonicalize().is_ok_and(|real| real.starts_with(ROOT)) {
            mount(Some(&from), &to, none, MsFlags::MS_BIND, none)?;
        }
    }
    // Resolves symlinks in host directories only. Elsewhere a link would lead out of this root, to the host's mounts.
    let resolve = |path: &Path| -> io::Result<PathBuf> {
        let is_in_host_directory = HOST_DIRECTORIES.iter().any(|directory| path.starts_with(directory));
        if is_in_host_directory { fs::canonicalize(path) } else { Ok(path.to_owned()) }
    };
    match host_mount {
        HostMount::Nothing => {}
        HostMount::Directory(path) => bind_as_slave(path, &resolve(path)?)?,
        HostMount::MountPoint(path) => drop(bind(path, &resolve(path)?, MsFlags::empty())?),
    }
    chroot(ROOT)?;
    std::env::set_current_dir("/")
}
