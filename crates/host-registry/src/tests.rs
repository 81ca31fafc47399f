//! Tests a blob store in a temporary directory, at each stage of a push.

use std::collections::BTreeMap;
use std::fs;

use host_system::Error;
use net::hash;
use wire::registry::{Catalogue, Content, Generation};

use super::{BlobStore, scrub};

fn error_code(result: Result<impl Sized, Error>) -> String {
    result.err().map(|error| error.note().code).unwrap_or_default()
}

pub(super) fn put(store: &BlobStore, bytes: &[u8]) {
    let size = bytes.len() as u64;
    assert_eq!(store.receive(&hash::digest_bytes(bytes), size, 0, &mut &*bytes).unwrap(), (size, true));
}

/// The next generation, with one file. Its catalogue is stored, but the file is not.
pub(super) fn next_generation(store: &BlobStore, path: &str, text: &str) -> Generation {
    let digest = hash::digest_bytes(text.as_bytes());
    let (files, sizes) = ([(path.to_owned(), digest.clone())].into(), [(digest, text.len() as u64)].into());
    let bytes = serde_json::to_vec(&Catalogue { images: BTreeMap::new(), files, sizes }).unwrap();
    put(store, &bytes);
    let (catalogue, catalogue_size) = (hash::digest_bytes(&bytes), bytes.len() as u64);
    let content = Content { bundle: "site".to_owned(), created_s: 0, catalogue, catalogue_size, samples: vec![] };
    let current = store.current();
    let number = current.as_ref().map_or(1, |current| current.number + 1);
    Generation { number, pushed_ms: 0, content, previous: current.map(|current| current.content) }
}

pub(super) fn activate(store: &BlobStore, generation: &Generation) -> Result<(), Error> {
    store.activate(generation, |current| generation.number > current.number)
}

pub(super) fn push(store: &BlobStore, text: &str) -> Generation {
    let generation = next_generation(store, "files/a", text);
    put(store, text.as_bytes());
    store.stage(&generation).and_then(|()| activate(store, &generation)).unwrap();
    generation
}

fn served(store: &BlobStore) -> Option<String> {
    fs::read_to_string(store.root.join("current/www/files/a")).ok()
}

#[test]
fn a_partial_push_is_not_served_and_can_be_resumed() {
    let directory = tempfile::tempdir().unwrap();
    let store = BlobStore::new(directory.path());
    push(&store, "one");
    let (second, digest) = (next_generation(&store, "files/a", "second"), hash::digest_bytes(b"second"));
    assert_eq!(store.receive(&digest, 6, 0, &mut &b"sec"[..]).unwrap(), (3, false));
    assert_eq!([error_code(store.stage(&second)), error_code(activate(&store, &second))], ["bootstrap-not-whole"; 2]);
    assert_eq!(
        store.reclaim_space(&store.required_blobs(&second.content).unwrap()).unwrap(),
        [(digest.clone(), 3)].into()
    );
    assert_eq!(store.receive(&digest, 6, 0, &mut &b"sec"[..]).unwrap(), (3, false), "a piece that came twice");
    assert_eq!(store.receive(&digest, 6, 3, &mut &b"ond and more"[..]).unwrap(), (6, true));
    assert_eq!(error_code(activate(&store, &second)), "bootstrap-not-whole", "it is not staged");
    store.stage(&second).unwrap();
    assert_eq!(served(&store).unwrap(), "one");
    for _ in 0..2 {
        activate(&store, &second).unwrap();
        assert_eq!(served(&store).unwrap(), "second");
    }
    assert_eq!(
        error_code(store.receive(&hash::digest_bytes(b"right"), 5, 0, &mut &b"wrong"[..])),
        "bootstrap-blob-differs"
    );
    put(&store, b"right");
}

#[test]
fn the_second_of_two_concurrent_pushes_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let store = BlobStore::new(directory.path());
    let late = Generation { pushed_ms: 1, ..next_generation(&store, "files/a", "late") };
    put(&store, b"late");
    store.stage(&late).unwrap();
    push(&store, "first");
    assert_eq!(
        (error_code(activate(&store, &late)), served(&store).unwrap()),
        ("bootstrap-overtaken".into(), "first".into())
    );
}

#[test]
fn garbage_collection_keeps_two_generations_and_foreign_files() {
    let directory = tempfile::tempdir().unwrap();
    let store = BlobStore::new(directory.path());
    push(&store, "one");
    let foreign = ["blobs/sha256/notes", "incoming/notes", "generations/notes"].map(|path| store.root.join(path));
    foreign.iter().for_each(|path| fs::write(path, "").unwrap());
    push(&store, "two");
    push(&store, "three");
    assert_eq!(
        ["one", "two", "three"].map(|text| store.blob(&hash::digest_bytes(text.as_bytes())).exists()),
        [false, true, true]
    );
    assert!(foreign.iter().all(|path| path.exists()));
    assert_eq!(error_code(store.reclaim_space(&[(hash::digest_bytes(b"huge"), u64::MAX)].into())), "bootstrap-no-room");
    assert_eq!(served(&store).unwrap(), "three");
    let two = hash::digest_bytes(b"two");
    assert!(store.only_in_previous(&[].into()).contains_key(&two), "the rollback copy is kept");
    assert!(!store.only_in_previous(&[(two.clone(), 3)].into()).contains_key(&two));
}

#[test]
fn a_corrupt_blob_is_detected_and_not_served() {
    let directory = tempfile::tempdir().unwrap();
    let store = BlobStore::new(directory.path());
    let generation = push(&store, "one");
    fs::write(store.blob(&hash::digest_bytes(b"one")), "ond").unwrap();
    scrub::verify_blobs(&store, None, |_| ()).unwrap();
    assert_eq!((served(&store), store.damaged()), (None, vec!["files/a".to_owned()]));
    put(&store, b"one");
    assert_eq!((served(&store).unwrap(), store.damaged().len()), ("one".to_owned(), 0));
    fs::remove_file(store.root.join("current/www/files/a")).unwrap();
    scrub::verify_blobs(&store, None, |_| ()).unwrap();
    assert_eq!(served(&store).unwrap(), "one", "a link that was lost");
    fs::write(store.blob(&generation.content.catalogue), "{}").unwrap();
    store.collect_garbage([].into());
    assert_eq!((served(&store).unwrap(), store.damaged()), ("one".to_owned(), vec!["catalogue".to_owned()]));
}

#[test]
fn path_traversal_in_a_catalogue_is_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let store = BlobStore::new(directory.path());
    let generation = next_generation(&store, "files/../../../../out", "one");
    put(&store, b"one");
    assert!(store.stage(&generation).is_err() && !store.root.join("out").is_symlink());
}
