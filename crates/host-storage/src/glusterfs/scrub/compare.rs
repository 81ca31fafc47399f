//! Reads the same path from each brick of the replica set.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use net::hash;
use rustix::fs::{Advice, Mode, OFlags, fadvise, lgetxattr};
use rustix::io::Errno;
use wire::registry::Digest;
use wire::storage::{DATA, WatcherConfig, subvolume};

use super::verdict::{Replica, Replicas, Verdict, classify, unreadable};
use crate::glusterfs::INTERNAL_PREFIX;
use crate::glusterfs::gfid_links;
use crate::glusterfs::temporary_mount::TemporaryMount;

#[derive(PartialEq)]
pub(super) enum Comparison {
    /// Includes a path that a brick lacks, which the comparison of the parent directory detects.
    Equal,
    /// The path is being written or healed.
    Busy,
    Different(Replicas),
}

pub(super) struct MountedSet {
    pub config: WatcherConfig,
    pub own_position: usize,
    pub data: PathBuf,
    pub mount_dir: PathBuf,
    peers: BTreeMap<usize, TemporaryMount>,
}

fn is_internal(directory: &Path, name: &OsStr) -> bool {
    directory.as_os_str().is_empty() && (name.to_string_lossy().starts_with(INTERNAL_PREFIX) || name == "lost+found")
}

/// Visits every path of a brick, relative to its root.
pub(super) fn walk(data: &Path, mut visit: impl FnMut(&Path, &Metadata) -> io::Result<()>) -> io::Result<()> {
    let mut pending = vec![PathBuf::new()];
    while let Some(path) = pending.pop() {
        // Clients may delete files during the walk.
        let Ok(metadata) = fs::symlink_metadata(data.join(&path)) else { continue };
        visit(&path, &metadata)?;
        if metadata.is_dir() {
            let names = fs::read_dir(data.join(&path)).into_iter().flatten().flatten().map(|entry| entry.file_name());
            pending.extend(names.filter(|name| !is_internal(&path, name)).map(|name| path.join(name)));
        }
    }
    Ok(())
}

/// Whether GlusterFS has recorded an unfinished write or a pending heal on this copy.
pub(super) fn has_pending(watch: &WatcherConfig, file: &Path) -> io::Result<bool> {
    for name in watch.peers().into_iter().chain(watch.place()).map(subvolume).chain(["dirty".to_owned()]) {
        let mut counters = [0; 12];
        match lgetxattr(file, format!("trusted.afr.{name}"), &mut counters) {
            Ok(_) if counters != [0; 12] => return Ok(true),
            Ok(_) | Err(Errno::NODATA) => {}
            Err(errno) => return Err(errno.into()),
        }
    }
    Ok(false)
}

/// The file's GFID hard link, if that is intact.
pub(super) fn intact_gfid_link(data: &Path, file: &Path) -> Option<PathBuf> {
    let handle = data.join(INTERNAL_PREFIX).join(gfid_links::gfid_path(file)?);
    (fs::symlink_metadata(&handle).ok()?.ino() == fs::symlink_metadata(file).ok()?.ino()).then_some(handle)
}

fn digest(file: &Path) -> io::Result<Digest> {
    // A client may have replaced the file with a symlink or a FIFO.
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let mut file = File::from(rustix::fs::open(file, flags, Mode::empty())?);
    let hashed = hash::digest_reader(&mut file);
    let _ = fadvise(&file, 0, None, Advice::DontNeed);
    match hashed {
        // A bad sector marks this copy as damaged, and must not abort the scan.
        Err(error) if Errno::from_io_error(&error) == Some(Errno::IO) => Ok(unreadable()),
        hashed => hashed.map(|(digest, _)| digest),
    }
}

impl MountedSet {
    /// Mounts the other bricks. `user` names a subdirectory for the mount points, so that concurrent callers do not
    /// collide.
    pub fn mount(watch: &WatcherConfig, user: &str) -> io::Result<Self> {
        let points = Path::new("/run/quorate-brick/scrub").join(user);
        let mount = |position| Ok((position, TemporaryMount::of_brick(position, &points.join(subvolume(position)))?));
        let peers: Result<BTreeMap<_, _>, String> = watch.peers().into_iter().map(mount).collect();
        let peers = peers.map_err(io::Error::other)?;
        peers
            .iter()
            .try_for_each(|(position, peer)| peer.wait_for(&[subvolume(*position)]))
            .map_err(io::Error::other)?;
        let (own, data) = (watch.place().ok_or(ErrorKind::NotFound)?, fs::canonicalize(watch.directory.join(DATA))?);
        Ok(Self { config: watch.clone(), own_position: own, data, mount_dir: points, peers })
    }

    /// Fails if a brick is disconnected.
    pub fn compare(&self, path: &Path) -> io::Result<Comparison> {
        self.compare_copies(path).or_else(|error| {
            let reached =
                self.peers.iter().try_for_each(|(position, peer)| peer.check_connected(&[subvolume(*position)]));
            reached.map_err(io::Error::other)?;
            if [ErrorKind::NotFound, ErrorKind::NotADirectory].contains(&error.kind()) {
                return Ok(Comparison::Equal);
            }
            tracing::warn!(%error, ?path, "cannot compare the copies");
            Ok(Comparison::Busy)
        })
    }

    fn compare_copies(&self, path: &Path) -> io::Result<Comparison> {
        let local = self.data.join(path);
        // Do not follow symlinks: clients control them, and repairs run as root.
        if let Some(parent) = local.parent()
            && fs::canonicalize(parent)? != parent
        {
            return Ok(Comparison::Equal);
        }
        let changed = || fs::symlink_metadata(&local).map(|it| (it.ino(), it.ctime(), it.ctime_nsec()));
        let roots = || {
            self.peers.iter().map(|(position, peer)| (*position, &peer.point)).chain([(self.own_position, &self.data)])
        };
        let before = changed()?;
        let replicas = roots().map(|(position, root)| Ok((position, self.read(position, root, path)?)));
        let replicas = replicas.collect::<io::Result<Replicas>>()?;
        if classify(&replicas[&self.own_position], &replicas, false) == Verdict::Equal {
            return Ok(Comparison::Equal);
        }
        for file in roots().flat_map(|(_, root)| path.ancestors().take(2).map(move |path| root.join(path))) {
            if has_pending(&self.config, &file)? {
                return Ok(Comparison::Busy);
            }
        }
        Ok(if changed()? == before { Comparison::Different(replicas) } else { Comparison::Busy })
    }

    fn read(&self, position: usize, root: &Path, path: &Path) -> io::Result<Replica> {
        let file = root.join(path);
        let metadata = fs::symlink_metadata(&file)?;
        if metadata.is_dir() {
            let names = fs::read_dir(&file)?.map(|entry| Ok(entry?.file_name()));
            let mut names = names.collect::<io::Result<BTreeSet<_>>>()?;
            names.retain(|name| !is_internal(path, name));
            return Ok(Replica { names: Some(names), ..Replica::default() });
        }
        let inode = if position == self.own_position { self.local_inode(&file) } else { Some(metadata.ino()) };
        let has_content = metadata.is_file() && !self.config.arbiters.contains(&position);
        Ok(Replica { names: None, inode, digest: has_content.then(|| digest(&file)).transpose()? })
    }

    fn local_inode(&self, file: &Path) -> Option<u64> {
        intact_gfid_link(&self.data, file)?;
        inode_from_gfid(file)
    }

    /// Whether the local entry is not the one that the other bricks have under its name.
    pub fn is_replaced(&self, path: &Path) -> bool {
        let own = inode_from_gfid(&self.data.join(path));
        let has_same =
            |peer: &TemporaryMount| fs::symlink_metadata(peer.point.join(path)).is_ok_and(|it| Some(it.ino()) == own);
        !self.peers.values().any(has_same)
    }
}

/// A mount reports the second half of the GFID as the inode number.
fn inode_from_gfid(file: &Path) -> Option<u64> {
    let mut id = [0; 16];
    lgetxattr(file, "trusted.gfid", &mut id).ok()?;
    id.last_chunk().copied().map(u64::from_be_bytes)
}
