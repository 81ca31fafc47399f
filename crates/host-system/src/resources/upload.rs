//! Files from the operator's machine: staged by their digests, then installed by a step.

use std::collections::BTreeSet;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom};
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use wire::registry::Digest;
use wire::upload::{CHUNK_BYTES, Entry, Upload, UploadReply, UploadRequest};
use wire::{Difference, Note};

use super::{change, file, from_changes};
use crate::store::{self, OriginalState, Store};
use crate::{Error, lock};

const INDEX_MODE: u32 = 0o600;

fn staging_directory(store: &Store) -> PathBuf {
    store.root().join("staged-files")
}

pub fn discard_staged(store: &Store) {
    let _ = fs::remove_dir_all(staging_directory(store));
}

/// The digest and size of a regular file. Anything else is an error, because opening a FIFO would block.
fn hash(path: &Path) -> Result<(Digest, u64), Error> {
    open(path).and_then(|mut file| net::hash::digest_reader(&mut file)).map_err(Error::file("cannot read", path))
}

fn open(path: &Path) -> io::Result<File> {
    if fs::metadata(path)?.is_file() { File::open(path) } else { Err(io::Error::other("not a regular file")) }
}

fn has_digest(path: &Path, digest: &Digest) -> bool {
    hash(path).is_ok_and(|(present, _)| present == *digest)
}

pub fn handle_request(store: &Store, request: UploadRequest) -> Result<UploadReply, Error> {
    match request {
        UploadRequest::Begin { token, files } => {
            lock::check_fencing_token(store, token)?;
            begin(store, files).map(UploadReply::Lacking)
        }
        UploadRequest::Put { token, digest, size, at, data } => {
            lock::check_fencing_token(store, token)?;
            let data = STANDARD.decode(data).map_err(|error| Error::Other(error.to_string()))?;
            put(store, &digest, size, at, &data).map(|()| UploadReply::Staged)
        }
        UploadRequest::Read { path, at } => {
            let mut data = Vec::new();
            let read = open(&path).and_then(|mut file| {
                file.seek(SeekFrom::Start(at))?;
                file.take(CHUNK_BYTES).read_to_end(&mut data)
            });
            read.map_err(Error::file("cannot read", &path))?;
            Ok(UploadReply::Chunk(STANDARD.encode(data)))
        }
    }
}

fn begin(store: &Store, files: Vec<(PathBuf, Digest)>) -> Result<Vec<Digest>, Error> {
    discard_staged(store);
    let directory = staging_directory(store);
    let created = fs::DirBuilder::new().mode(0o700).create(&directory);
    created.map_err(Error::file("cannot create the directory", &directory))?;
    let missing = files.into_iter().filter(|(path, digest)| !has_digest(path, digest));
    Ok(missing.map(|(_, digest)| digest).collect::<BTreeSet<_>>().into_iter().collect())
}

fn put(store: &Store, digest: &Digest, size: u64, offset: u64, data: &[u8]) -> Result<(), Error> {
    let complete = staging_directory(store).join(digest.hex());
    let partial = complete.with_extension("part");
    let file = OpenOptions::new().write(true).create(true).truncate(offset == 0).mode(0o600).open(&partial);
    file.and_then(|file| file.write_all_at(data, offset)).map_err(Error::file("cannot write", &partial))?;
    // The last chunk is detected by its offset, because the sender's file may have changed size since it was listed.
    if offset + CHUNK_BYTES < size {
        return Ok(());
    }
    if !has_digest(&partial, digest) {
        return Err(Error::Noted(Note::new("upload-differs")));
    }
    fs::rename(&partial, &complete).map_err(Error::file("cannot replace", &complete))
}

/// Compares an uploaded path with the host. Contents are never shown: they may be binary, or hold secrets.
pub fn observe(store: &Store, Upload { path, entry, .. }: &Upload) -> Result<Difference, Error> {
    let Some(metadata) = file::metadata(path)? else {
        return Ok(if *entry == Entry::Removed { Difference::None } else { Difference::Missing });
    };
    let compare = |wanted: (Digest, u64), owner: &str, group: &str, mode| {
        let describe = |(digest, size): &(Digest, u64)| format!("{:.12} ({size} B)", digest.hex());
        let present = hash(path)?;
        let content = (present != wanted).then(|| change("sha256", describe(&present), describe(&wanted)));
        Ok(from_changes(content.into_iter().chain(file::attribute_changes(&metadata, owner, group, mode)).collect()))
    };
    match entry {
        Entry::Directory if metadata.is_dir() => Ok(Difference::None),
        Entry::Directory => Err(Error::Other(format!("{} exists but is not a directory", path.display()))),
        Entry::File { digest, size, owner, group, mode } => compare((digest.clone(), *size), owner, group, *mode),
        Entry::Index(text) => {
            compare((net::hash::digest_bytes(text.as_bytes()), text.len() as u64), "root", "root", INDEX_MODE)
        }
        Entry::Removed => Ok(match original(store, path)? {
            OriginalState::Nothing if !metadata.is_dir() => from_changes(vec![change("exists", true, false)]),
            OriginalState::File { sha256, .. } if hash(path)?.0.hex() != sha256 => {
                from_changes(vec![change("original", false, true)])
            }
            _ => Difference::None,
        }),
    }
}

/// The state of a path before Quorate changed it. A file that Quorate never wrote must not be deleted.
fn original(store: &Store, path: &Path) -> Result<OriginalState, Error> {
    let key = format!("file:{}", path.display());
    let mut entries = store.manifest()?.into_iter().flat_map(|manifest| manifest.entries);
    Ok(entries.find(|entry| entry.key == key).map_or(OriginalState::Present, |entry| entry.before))
}

pub fn apply(store: &Store, cluster: &str, Upload { path, entry, .. }: &Upload) -> Result<(), Error> {
    match entry {
        Entry::Directory => file::apply_directory(store, cluster, path, "root", "root", 0o755),
        Entry::File { digest, owner, group, mode, .. } => {
            // Nothing was staged if only the owner or the mode changes.
            let from =
                if has_digest(path, digest) { path.clone() } else { staging_directory(store).join(digest.hex()) };
            let content = fs::read(&from).map_err(Error::file("cannot read", &from))?;
            file::apply(store, cluster, path, &content, owner, group, *mode)
        }
        Entry::Index(text) => file::apply(store, cluster, path, text.as_bytes(), "root", "root", INDEX_MODE),
        // The path stays in the manifest until the next pass, because a rollback may restore the file.
        Entry::Removed => match original(store, path)? {
            OriginalState::File { sha256, mode, owner, group } => {
                file::apply(store, cluster, path, &store.read_replaced(&sha256)?, &owner, &group, mode)
            }
            OriginalState::Nothing => store::remove_if_present(path),
            _ => Ok(()),
        },
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn only_missing_contents_are_staged_and_only_if_their_digest_matches() {
        let directory = tempfile::tempdir().unwrap();
        let (store, path) = (Store::new(directory.path()), directory.path().join("server"));
        fs::write(&path, b"\0old").unwrap();
        let (owner, group) = file::owner_of(&fs::metadata(&path).unwrap());
        let content = vec![0xff; CHUNK_BYTES as usize + 1];
        let (digest, size) = (net::hash::digest_bytes(&content), content.len() as u64);
        let upload = |mode| {
            let entry = Entry::File { digest: digest.clone(), size, owner: owner.clone(), group: group.clone(), mode };
            Upload { path: path.clone(), entry, touches: vec![] }
        };
        let missing = || begin(&store, vec![(path.clone(), digest.clone()); 2]).unwrap();
        let send = |content: &[u8]| {
            let mut chunks = content.chunks(CHUNK_BYTES as usize).zip(0..);
            chunks.try_for_each(|(chunk, number)| put(&store, &digest, size, number * CHUNK_BYTES, chunk))
        };

        assert_eq!(missing(), std::slice::from_ref(&digest));
        assert_eq!(send(&vec![0; content.len()]).unwrap_err().note().code, "upload-differs");
        assert!(apply(&store, "demo", &upload(0o755)).is_err());
        assert_eq!(fs::read(&path).unwrap(), b"\0old");
        send(&content).unwrap();
        apply(&store, "demo", &upload(0o755)).unwrap();
        assert_eq!(observe(&store, &upload(0o755)).unwrap(), Difference::None);

        assert_eq!(missing(), []);
        apply(&store, "demo", &upload(0o644)).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o644);
        assert!(fs::read(&path).unwrap() == content);

        // Removal restores replaced files, deletes created files, and leaves unmanaged files alone.
        let [created, foreign] = ["created", "foreign"].map(|name| directory.path().join(name));
        file::apply(&store, "demo", &created, b"", &owner, &group, 0o644).unwrap();
        fs::write(&foreign, b"theirs").unwrap();
        for (path, expected) in [(path.clone(), Some("\0old")), (created, None), (foreign, Some("theirs"))] {
            let removal = Upload { path: path.clone(), entry: Entry::Removed, touches: vec![] };
            apply(&store, "demo", &removal).unwrap();
            assert_eq!(fs::read_to_string(path).ok().as_deref(), expected);
            assert_eq!(observe(&store, &removal).unwrap(), Difference::None);
        }
    }
}
