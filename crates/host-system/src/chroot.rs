//! Runs programs with the engine image as their root where systemd cannot: mounts that a unit creates under its own
//! root are not visible on the host.

use std::convert::Infallible;
use std::fs;
use std::io;
use std::os::unix::fs::{chroot, symlink};
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, setns, unshare};

use crate::{Error, command, image};

/// The new root is assembled over this directory: a mount that every host has and that no mount point needs to share.
const ROOT: &str = "/dev/shm";
const HOST_DIRECTORIES: [&str; 7] = ["/dev", "/etc", "/proc", "/run", "/sys", "/tmp", "/var"];

/// What a program needs from the host in addition to the standard directories.
#[derive(Clone, Copy, Debug)]
pub enum HostMount<'a> {
    Nothing,
    Directory(&'a Path),
    /// Mounts that the program creates here propagate to the host.
    MountPoint(&'a Path),
}

/// Enters the host's mount namespace if the unit has an image's `/usr`, so that a hook can run the host's programs.
pub fn leave() {
    if !Path::new("/").join(wire::engines::CONTENTS).exists() {
        return;
    }
    if let Err(error) = enter_host_mounts() {
        tracing::warn!(%error, "cannot leave the image: programs of the host will not be found");
    }
}

fn enter_host_mounts() -> io::Result<()> {
    // systemd ignores `MountAPIVFS=` for a command with the prefix `+`. The mount stays in that command's own namespace.
    if !Path::new("/proc/self").exists() {
        mount(Some("proc"), "/proc", Some("proc"), MsFlags::empty(), None::<&str>)?;
    }
    let host = fs::File::open("/proc/1/ns/mnt")?;
    unshare(CloneFlags::CLONE_FS)?;
    Ok(setns(host, CloneFlags::CLONE_NEWNS)?)
}

/// Replaces this process with a program of an image.
pub fn exec(image: &Path, needs: HostMount<'_>, program: &str, arguments: &[String]) -> Result<Infallible, Error> {
    enter(image, needs).map_err(Error::file("cannot enter the image", image))?;
    command::exec(program, arguments)
}

/// The new root is not a directory of the image, because removing that directory would detach the mounts inside it.
pub(crate) fn enter(image: &Path, needs: HostMount<'_>) -> io::Result<()> {
    let none = None::<&str>;
    let set = |path: &Path, propagation: MsFlags| mount(none, path, none, propagation, none);
    // Every mount starts as a peer of the host's. Only the one for `HostMount::MountPoint` stays shared.
    unshare(CloneFlags::CLONE_NEWNS)?;
    set(Path::new("/dev"), MsFlags::MS_REC | MsFlags::MS_SLAVE)?;
    mount(Some("tmpfs"), ROOT, Some("tmpfs"), MsFlags::MS_NOSUID, Some("mode=755"))?;
    set(Path::new(ROOT), MsFlags::MS_UNBINDABLE)?;
    let bind = |from: &Path, to: &Path, flags: MsFlags| -> io::Result<PathBuf> {
        let place = Path::new(ROOT).join(to.strip_prefix("/").unwrap_or(to));
        fs::create_dir_all(&place)?;
        mount(Some(from), &place, none, MsFlags::MS_BIND | flags, none)?;
        Ok(place)
    };
    let follow = |from: &Path, to: &Path| -> io::Result<()> {
        Ok(set(&bind(from, to, MsFlags::MS_REC)?, MsFlags::MS_REC | MsFlags::MS_SLAVE)?)
    };
    follow(&image.join("usr"), Path::new("/usr"))?;
    for name in image::INTO_USR {
        symlink(Path::new("usr").join(name), Path::new(ROOT).join(name))?;
    }
    HOST_DIRECTORIES.map(Path::new).into_iter().try_for_each(|path| follow(path, path))?;
    let inside = |path: &Path| Path::new(ROOT).join(path.strip_prefix("/").unwrap_or(path));
    // The image may be read-only, so only existing mount points are used.
    let linked = image::links::targets().into_iter().filter(|path| path.starts_with("/usr"));
    let hidden = wire::engines::LOADER_FILES.map(|file| (PathBuf::from("/dev/null"), inside(Path::new(file))));
    for (from, to) in linked.map(|path| (path.clone(), inside(&path))).chain(hidden) {
        if to.canonicalize().is_ok_and(|real| real.starts_with(ROOT)) {
            mount(Some(&from), &to, none, MsFlags::MS_BIND, none)?;
        }
    }
    // Resolves symlinks in host directories only. Elsewhere a link would lead out of this root, to the host's mounts.
    let place = |path: &Path| -> io::Result<PathBuf> {
        let is_there = HOST_DIRECTORIES.iter().any(|directory| path.starts_with(directory));
        if is_there { fs::canonicalize(path) } else { Ok(path.to_owned()) }
    };
    match needs {
        HostMount::Nothing => {}
        HostMount::Directory(path) => follow(path, &place(path)?)?,
        HostMount::MountPoint(path) => drop(bind(path, &place(path)?, MsFlags::empty())?),
    }
    chroot(ROOT)?;
    std::env::set_current_dir("/")
}
