//! The image as a root for programs that systemd cannot run in it: what a unit with a root of its own mounts, no host sees.

use std::convert::Infallible;
use std::fs;
use std::io;
use std::os::unix::fs::{chroot, symlink};
use std::path::{Path, PathBuf};

use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, setns, unshare};

use crate::{Error, command, image};

/// The root is put together above this directory, on a mount that every host has and that no mount point needs to share.
const ROOT: &str = "/dev/shm";
const OF_HOST: [&str; 7] = ["/dev", "/etc", "/proc", "/run", "/sys", "/tmp", "/var"];

/// What a program needs of the host beside its usual directories.
#[derive(Clone, Copy, Debug)]
pub enum Needs<'a> {
    Nothing,
    Directory(&'a Path),
    /// What it mounts there is mounted on the host.
    MountPoint(&'a Path),
}

/// Gives a hook the host's own programs back, where its unit has the `/usr` of an image.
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

/// Becomes a program of an image.
pub fn exec(image: &Path, needs: Needs<'_>, program: &str, arguments: &[String]) -> Result<Infallible, Error> {
    enter(image, needs).map_err(Error::file("cannot enter the image", image))?;
    command::exec(program, arguments)
}

/// The root is no directory of the image: when that is removed, the kernel takes away what is mounted in it.
pub(crate) fn enter(image: &Path, needs: Needs<'_>) -> io::Result<()> {
    let none = None::<&str>;
    let set = |path: &Path, propagation: MsFlags| mount(none, path, none, propagation, none);
    // Every mount is still a peer of the host's. Only the mount point's stays so.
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
    OF_HOST.map(Path::new).into_iter().try_for_each(|path| follow(path, path))?;
    let inside = |path: &Path| Path::new(ROOT).join(path.strip_prefix("/").unwrap_or(path));
    // The image may be read-only, so only existing mount points are used.
    let linked = image::links::targets().into_iter().filter(|path| path.starts_with("/usr"));
    let hidden = wire::engines::LOADER_FILES.map(|file| (PathBuf::from("/dev/null"), inside(Path::new(file))));
    for (from, to) in linked.map(|path| (path.clone(), inside(&path))).chain(hidden) {
        if to.canonicalize().is_ok_and(|real| real.starts_with(ROOT)) {
            mount(Some(&from), &to, none, MsFlags::MS_BIND, none)?;
        }
    }
    // Under the name by which the program knows it; a link would lead out of this root, to where mounts are the host's.
    let place = |path: &Path| -> io::Result<PathBuf> {
        let is_there = OF_HOST.iter().any(|directory| path.starts_with(directory));
        if is_there { fs::canonicalize(path) } else { Ok(path.to_owned()) }
    };
    match needs {
        Needs::Nothing => {}
        Needs::Directory(path) => follow(path, &place(path)?)?,
        Needs::MountPoint(path) => drop(bind(path, &place(path)?, MsFlags::empty())?),
    }
    chroot(ROOT)?;
    std::env::set_current_dir("/")
}
