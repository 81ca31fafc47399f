//! Tests a depot in a temporary directory, at each stage of a push.

use std::collections::BTreeMap;
use std::fs;

use host_system::Error;
use net::hash;
use wire::registry::{Catalogue, Content, Generation};

use super::{Depot, scrub};

fn code(done: Result<impl Sized, Error>) -> String {
    done.err().map(|error| error.note().code).unwrap_or_default()
}

pub(super) fn put(depot: &Depot, bytes: &[u8]) {
    let size = bytes.len() as u64;
    assert_eq!(depot.receive(&hash::digest_bytes(bytes), size, 0, &mut &*bytes).unwrap(), (size, true));
}

/// The next generation, with one file. Its catalogue is stored, but the file is not.
pub(super) fn next(depot: &Depot, path: &str, text: &str) -> Generation {
    let digest = hash::digest_bytes(text.as_bytes());
    let (files, sizes) = ([(path.to_owned(), digest.clone())].into(), [(digest, text.len() as u64)].into());
    let bytes = serde_json::to_vec(&Catalogue { images: BTreeMap::new(), files, sizes }).unwrap();
    put(depot, &bytes);
    let (catalogue, catalogue_size) = (hash::digest_bytes(&bytes), bytes.len() as u64);
    let content = Content { bundle: "site".to_owned(), created_s: 0, catalogue, catalogue_size, samples: vec![] };
    let current = depot.current();
    let number = current.as_ref().map_or(1, |current| current.number + 1);
    Generation { number, pushed_ms: 0, content, previous: current.map(|current| current.content) }
}

pub(super) fn activate(depot: &Depot, generation: &Generation) -> Result<(), Error> {
    depot.activate(generation, |current| generation.number > current.number)
}

pub(super) fn push(depot: &Depot, text: &str) -> Generation {
    let generation = next(depot, "files/a", text);
    put(depot, text.as_bytes());
    depot.stage(&generation).and_then(|()| activate(depot, &generation)).unwrap();
    generation
}

fn served(depot: &Depot) -> Option<String> {
    fs::read_to_string(depot.root.join("current/www/files/a")).ok()
}

#[test]
fn a_partial_push_is_not_served_and_can_be_resumed() {
    let directory = tempfile::tempdir().unwrap();
    let depot = Depot::at(directory.path());
    push(&depot, "one");
    let (second, digest) = (next(&depot, "files/a", "second"), hash::digest_bytes(b"second"));
    assert_eq!(depot.receive(&digest, 6, 0, &mut &b"sec"[..]).unwrap(), (3, false));
    assert_eq!([code(depot.stage(&second)), code(activate(&depot, &second))], ["bootstrap-not-whole"; 2]);
    assert_eq!(depot.free_space(&depot.needs(&second.content).unwrap()).unwrap(), [(digest.clone(), 3)].into());
    assert_eq!(depot.receive(&digest, 6, 0, &mut &b"sec"[..]).unwrap(), (3, false), "a piece that came twice");
    assert_eq!(depot.receive(&digest, 6, 3, &mut &b"ond and more"[..]).unwrap(), (6, true));
    assert_eq!(code(activate(&depot, &second)), "bootstrap-not-whole", "it is not staged");
    depot.stage(&second).unwrap();
    assert_eq!(served(&depot).unwrap(), "one");
    for _ in 0..2 {
        activate(&depot, &second).unwrap();
        assert_eq!(served(&depot).unwrap(), "second");
    }
    assert_eq!(code(depot.receive(&hash::digest_bytes(b"right"), 5, 0, &mut &b"wrong"[..])), "bootstrap-blob-differs");
    put(&depot, b"right");
}

#[test]
fn of_two_pushes_at_once_one_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let depot = Depot::at(directory.path());
    let late = Generation { pushed_ms: 1, ..next(&depot, "files/a", "late") };
    put(&depot, b"late");
    depot.stage(&late).unwrap();
    push(&depot, "first");
    assert_eq!(
        (code(activate(&depot, &late)), served(&depot).unwrap()),
        ("bootstrap-overtaken".into(), "first".into())
    );
}

#[test]
fn two_generations_and_foreign_files_are_kept() {
    let directory = tempfile::tempdir().unwrap();
    let depot = Depot::at(directory.path());
    push(&depot, "one");
    let theirs = ["blobs/sha256/notes", "incoming/notes", "generations/notes"].map(|path| depot.root.join(path));
    theirs.iter().for_each(|path| fs::write(path, "").unwrap());
    push(&depot, "two");
    push(&depot, "three");
    assert_eq!(
        ["one", "two", "three"].map(|text| depot.blob(&hash::digest_bytes(text.as_bytes())).exists()),
        [false, true, true]
    );
    assert!(theirs.iter().all(|path| path.exists()));
    assert_eq!(code(depot.free_space(&[(hash::digest_bytes(b"huge"), u64::MAX)].into())), "bootstrap-no-room");
    assert_eq!(served(&depot).unwrap(), "three");
    let two = hash::digest_bytes(b"two");
    assert!(depot.only_in_previous(&[].into()).contains_key(&two), "the rollback copy is kept");
    assert!(!depot.only_in_previous(&[(two.clone(), 3)].into()).contains_key(&two));
}

#[test]
fn a_flipped_bit_is_found_and_not_served() {
    let directory = tempfile::tempdir().unwrap();
    let depot = Depot::at(directory.path());
    let generation = push(&depot, "one");
    fs::write(depot.blob(&hash::digest_bytes(b"one")), "ond").unwrap();
    scrub::pass(&depot, None, |_| ()).unwrap();
    assert_eq!((served(&depot), depot.damaged()), (None, vec!["files/a".to_owned()]));
    put(&depot, b"one");
    assert_eq!((served(&depot).unwrap(), depot.damaged().len()), ("one".to_owned(), 0));
    fs::remove_file(depot.root.join("current/www/files/a")).unwrap();
    scrub::pass(&depot, None, |_| ()).unwrap();
    assert_eq!(served(&depot).unwrap(), "one", "a link that was lost");
    fs::write(depot.blob(&generation.content.catalogue), "{}").unwrap();
    depot.collect_garbage([].into());
    assert_eq!((served(&depot).unwrap(), depot.damaged()), ("one".to_owned(), vec!["catalogue".to_owned()]));
}

#[test]
fn path_traversal_in_a_catalogue_is_rejected() {
    let directory = tempfile::tempdir().unwrap();
    let depot = Depot::at(directory.path());
    let generation = next(&depot, "files/../../../../out", "one");
    put(&depot, b"one");
    assert!(depot.stage(&generation).is_err() && !depot.root.join("out").is_symlink());
}
