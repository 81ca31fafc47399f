//! Receives an image in chunks, then verifies, unpacks and tests it before any engine is stopped for it.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read, Seek};
use std::os::unix::fs::{FileExt, PermissionsExt, symlink};
use std::path::{Component, Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError, mpsc};

use net::hash;
use wire::Note;
use wire::engines::{BIND_MOUNTS, Condition, IMAGES_DIR, directory, space_error};

use super::{
    PACKAGE_IMAGES_FILE, USR_SYMLINKS, condition, create_public_dir, image_roots, remove_image, run_in_image,
    sync_filesystem, verity,
};
use crate::store::Store;
use crate::{Error, command, selinux};

/// Bytes unpacked between two flushes. The commits of a database on the same disk wait behind unflushed data.
const FLUSH_BYTES: u64 = 8 << 20;
const WRITE_BYTES: usize = 256 << 10;

/// Image data by digest, buffered while this host may not be changed yet. It is lost when this process exits.
fn early_chunks() -> MutexGuard<'static, BTreeMap<String, Vec<u8>>> {
    static EARLY_CHUNKS: Mutex<BTreeMap<String, Vec<u8>>> = Mutex::new(BTreeMap::new());
    EARLY_CHUNKS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Buffers the next chunk of an image in memory.
pub fn buffer_chunk(digest: &str, data: &[u8]) -> Result<(u64, bool), Error> {
    early_chunks().entry(digest.to_owned()).or_default().extend_from_slice(data);
    upload_progress(digest)
}

/// The number of bytes of an image received so far, and whether the image is ready.
pub fn upload_progress(digest: &str) -> Result<(u64, bool), Error> {
    let in_memory = early_chunks().get(digest).map(|bytes| bytes.len() as u64);
    let bytes = in_memory.unwrap_or_else(|| fs::metadata(partial_file(digest)).map_or(0, |m| m.len()));
    // While the `.new` directory exists, the image has not passed its start test.
    let is_tested = !directory(digest).with_extension("new").exists();
    Ok((bytes, is_tested && condition(&directory(digest)) != Condition::Unusable))
}

/// Stores the next chunk of an image of `size` bytes, and unpacks the image when it is complete.
pub fn receive(
    store: &Store,
    digest: &str,
    checksum: &str,
    size: u64,
    offset: u64,
    data: &[u8],
) -> Result<(u64, bool), Error> {
    if digest.len() != 64 || !digest.bytes().all(|b| b.is_ascii_hexdigit()) {
        return Err(Error::Other("the image has no digest".to_owned()));
    }
    let (path, bytes) = (partial_file(digest), offset + data.len() as u64);
    create_public_dir(Path::new(IMAGES_DIR))?;
    // The helper of an interrupted run may still be unpacking.
    let locked = File::open(IMAGES_DIR).and_then(|directory| directory.lock().map(|()| directory));
    let _guard = locked.map_err(Error::file("cannot lock", IMAGES_DIR))?;
    let (received, is_ready) = upload_progress(digest)?;
    if is_ready || received < offset {
        return Ok((received, is_ready));
    }
    let mut buffered = early_chunks().remove(digest).filter(|buffered| buffered.len() as u64 == offset);
    buffered.iter_mut().for_each(|buffered| buffered.extend_from_slice(data));
    let (offset, data) = buffered.as_deref().map_or((offset, data), |all| (0, all));
    if offset == 0
        && let Some(note) = space_error(size, free_bytes()?)
    {
        return Err(Error::Noted(note));
    }
    if offset == 0 && bytes == size {
        return verify_and_install(store, digest, checksum, io::Cursor::new(data)).map(|()| (bytes, true));
    }
    let write = || -> io::Result<File> {
        let file = File::options().create(true).truncate(false).read(true).write(true).open(&path)?;
        // Avoids a needless truncation: ext4 immediately flushes a file that was truncated to zero.
        if file.metadata()?.len() != offset {
            file.set_len(offset)?;
        }
        file.write_all_at(data, offset).map(|()| file)
    };
    let written = write().map_err(Error::file("cannot write", &path));
    if written.is_ok() && bytes < size {
        return Ok((bytes, false));
    }
    let installed = written.and_then(|file| verify_and_install(store, digest, checksum, file));
    // Removed whether it was complete, damaged or filled the disk. A retry starts from the beginning.
    let _ = fs::remove_file(&path);
    installed.map(|()| (bytes, true))
}

fn partial_file(digest: &str) -> PathBuf {
    directory(digest).with_extension("part")
}

fn free_bytes() -> Result<u64, Error> {
    let space = rustix::fs::statvfs(IMAGES_DIR).map_err(|e| Error::file("cannot inspect", IMAGES_DIR)(e.into()))?;
    Ok(space.f_bavail.saturating_mul(space.f_frsize))
}

/// Verifies the checksum, unpacks the image into a staging directory, and moves it into place.
fn verify_and_install(store: &Store, digest: &str, checksum: &str, mut file: impl Read + Seek) -> Result<(), Error> {
    let read = hash::digest_reader(&mut file).and_then(|(found, _)| file.rewind().map(|()| found));
    if read.map_err(Error::file("cannot read", partial_file(digest)))?.hex() != checksum {
        return Err(Error::Noted(Note::new("engines-damaged")));
    }
    let (root, staging) = (directory(digest), directory(digest).with_extension("new"));
    let _ = fs::remove_dir_all(&staging);
    // An image that is in use is being repaired. Engines may run in its root, so a failure must not remove it.
    let is_repair = roots_in_use(store)?.contains(&root);
    let install = || -> Result<(), Error> {
        let throttle = store.manifest()?.is_some();
        create_public_dir(&staging)?;
        unpack(file, &staging, throttle).map_err(Error::file("cannot unpack to", &staging))?;
        let _ = fs::remove_file(partial_file(digest));
        super::links::create_mount_points(&staging).map_err(Error::file("cannot create mount points in", &staging))?;
        selinux::relabel(&staging)?;
        install_unpacked(digest, &staging, throttle)
    };
    let installed = install();
    let _ = fs::remove_dir_all(&staging);
    if installed.is_err() && !is_repair {
        let _ = remove_image(&root);
    }
    // After a repair, the previous image is still the rollback target.
    installed.and_then(|()| if is_repair { Ok(()) } else { prune(store, digest) })
}

/// Mounts the image under dm-verity if a program can start from that mount, and otherwise uses the unpacked files.
fn install_unpacked(digest: &str, unpacked: &Path, throttle: bool) -> Result<(), Error> {
    let root = directory(digest);
    let (from, to) = (unpacked.join("usr"), root.join("usr"));
    let test_start = || run_in_image(digest, &["true".to_owned()]);
    create_skeleton(&root)?;
    let mounted = verity::mount(unpacked, &root, free_bytes()?, throttle);
    match mounted.and_then(|mounted| mounted.then(test_start).transpose()) {
        Ok(Some(())) if condition(&root) == Condition::Verified => return Ok(()),
        Ok(_) => {}
        Err(error) => {
            let why = format!("the image is kept without dm-verity: {error}");
            let _ =
                command::run("systemd-cat", &["--identifier=quorate-engines", "echo", &why], command::DEFAULT_TIMEOUT);
        }
    }
    sync_filesystem(unpacked).map_err(Error::file("cannot sync", unpacked))?;
    verity::remove(&root)?;
    let _ = fs::remove_dir_all(&to);
    fs::rename(&from, &to).map_err(Error::file("cannot move the image to", &root))?;
    test_start().map_err(|error| {
        let reason = if let Error::Command { outcome, message, .. } = error {
            format!("{outcome}: {message}")
        } else {
            error.to_string()
        };
        Error::Noted(Note::new("engines-do-not-run").with("directory", IMAGES_DIR).with("error", reason))
    })
}

/// Extracts the image. With `throttle`, it flushes regularly, so that writes do not outpace the disk of a running
/// cluster.
fn unpack(packed: impl Read, to: &Path, throttle: bool) -> io::Result<()> {
    let mut archive = tar::Archive::new(zstd::Decoder::new(packed)?);
    archive.set_preserve_mtime(false);
    std::thread::scope(|scope| {
        // Large files are synced in the background while the next ones are unpacked.
        let (written, large) = mpsc::channel::<File>();
        let flushing = scope.spawn(move || large.into_iter().try_for_each(|file| file.sync_data()));
        let (mut flushed, mut buffer, zeros) = (0, vec![0; WRITE_BYTES], vec![0; WRITE_BYTES]);
        for entry in archive.entries()? {
            let mut entry = entry?;
            if throttle && entry.raw_file_position() > flushed + FLUSH_BYTES {
                sync_filesystem(to)?;
                flushed = entry.raw_file_position();
            }
            if !entry.header().entry_type().is_file() || entry.size() < WRITE_BYTES as u64 {
                entry.unpack_in(to).map_err(root_cause)?;
                continue;
            }
            // The `tar` crate writes a few kilobytes at a time, and creates no sparse files.
            let file = File::create_new(entry_destination(to, &entry.path()?)?)?;
            for offset in (0..entry.size()).step_by(WRITE_BYTES) {
                let buffer = &mut buffer[..(entry.size() - offset).min(WRITE_BYTES as u64) as usize];
                entry.read_exact(buffer)?;
                if *buffer != *zeros {
                    file.write_all_at(buffer, offset)?;
                }
                if throttle && offset > 0 && offset.is_multiple_of(FLUSH_BYTES) {
                    file.sync_data()?;
                }
            }
            file.set_len(entry.size())?;
            file.set_permissions(fs::Permissions::from_mode(entry.header().mode()? & 0o755))?;
            let _ = written.send(file);
        }
        drop(written);
        flushing.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

/// The `tar` crate's own message has the file name, but not the cause.
fn root_cause(error: io::Error) -> io::Error {
    let causes = std::iter::successors(Some(&error as &dyn std::error::Error), |error| error.source());
    io::Error::new(error.kind(), causes.last().map(ToString::to_string).unwrap_or_default())
}

/// The destination of an archive entry. Fails if its name or a symlink leads out of `root`.
fn entry_destination(root: &Path, name: &Path) -> io::Result<PathBuf> {
    let path = root.join(name);
    let plain = name.components().all(|part| matches!(part, Component::Normal(_)));
    if plain && path.parent().unwrap_or(root).canonicalize()?.starts_with(root.canonicalize()?) {
        return Ok(path);
    }
    Err(io::Error::other(format!("{} lies outside the image", name.display())))
}

fn roots_in_use(store: &Store) -> Result<Vec<PathBuf>, Error> {
    let taken: BTreeMap<String, String> = store.read(PACKAGE_IMAGES_FILE)?.unwrap_or_default();
    Ok(taken.values().map(|digest| directory(digest)).collect())
}

/// Removes all images except the new one and those that the host's engines use, which are the rollback target.
fn prune(store: &Store, new: &str) -> Result<(), Error> {
    let kept = [roots_in_use(store)?, vec![directory(new)]].concat();
    image_roots(Path::new(IMAGES_DIR))
        .iter()
        .filter(|root| !kept.contains(root))
        .try_for_each(|root| remove_image(root))
}

/// Creates the mount points for the host's directories, and the symlinks into `/usr`.
fn create_skeleton(root: &Path) -> Result<(), Error> {
    create_public_dir(root)?;
    for path in BIND_MOUNTS.iter().chain(&["/dev", "/proc", "/sys", "/tmp"]) {
        let mount_point = root.join(path.trim_start_matches('/'));
        fs::create_dir_all(&mount_point).map_err(Error::file("cannot create the directory", &mount_point))?;
    }
    for name in USR_SYMLINKS {
        let link = root.join(name);
        if !link.is_symlink() {
            symlink(Path::new("usr").join(name), &link).map_err(Error::file("cannot link", &link))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unpack_handles_any_file_size_and_rejects_symlink_traversal() {
        for (size, byte, throttle) in
            [(1, 7, false), (WRITE_BYTES, 7, false), (2 * WRITE_BYTES, 0, false), (FLUSH_BYTES as usize + 1, 7, true)]
        {
            let (root, outside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
            let (mut archive, mut header, content) =
                (tar::Builder::new(vec![]), tar::Header::new_gnu(), vec![byte; size]);
            header.set_mode(0o4755);
            header.set_size(0);
            header.set_entry_type(tar::EntryType::Symlink);
            archive.append_link(&mut header, "link", outside.path()).unwrap();
            header.set_size(size as u64);
            header.set_entry_type(tar::EntryType::Regular);
            for name in ["file", "link/file"] {
                archive.append_data(&mut header, name, &content[..]).unwrap();
            }
            let packed = zstd::encode_all(&archive.into_inner().unwrap()[..], 1).unwrap();
            assert!(unpack(&packed[..], root.path(), throttle).is_err());
            let file = root.path().join("file");
            assert!(fs::read(&file).unwrap() == content && !outside.path().join("file").exists());
            assert_eq!(file.metadata().unwrap().permissions().mode() & 0o7777, 0o755);
        }
    }
}
