//! Tests uploads with two blob stores in temporary directories, and a client that writes to the first.

use std::cell::Cell;
use std::fs;
use std::time::SystemTime;

use base64::Engine;
use net::hash;
use net::registry::OFFER_PATH;
use serde_json::json;
use wire::registry::{Catalogue, Image, UPLOADS_FILE, Upload};

use super::*;
use crate::tests::{activate, next_generation, push, put};

struct Pair {
    _directories: [tempfile::TempDir; 2],
    stores: [BlobStore; 2],
    /// Makes replication to the second host fail.
    peer_fails: Cell<bool>,
}

impl Peer for Pair {
    fn require_available(&self) -> Result<(), Refusal> {
        Ok(())
    }

    fn offer(&self, changes: &Uploads, _account: &Account) -> Result<(), Refusal> {
        let accepted = !self.peer_fails.get()
            && self.request_to(1, "POST", OFFER_PATH, &[], &serde_json::to_vec(changes).unwrap()).status() == 204;
        if accepted { Ok(()) } else { Err(Refusal::peer_unavailable("second")) }
    }

    fn fetch_blobs(&self, store: &BlobStore, blobs: &BTreeMap<Digest, u64>) -> Result<(), Error> {
        blobs.keys().for_each(|digest| put(store, &fs::read(self.stores[0].blob(digest)).unwrap()));
        Ok(())
    }
}

fn manifest(layer: &[u8]) -> Vec<u8> {
    let blob = |bytes: &[u8]| json!({ "digest": hash::digest_bytes(bytes), "size": bytes.len() });
    json!({ "schemaVersion": 2, "config": blob(b"{}"), "layers": [blob(layer)] }).to_string().into()
}

fn header(response: &Response<Vec<u8>>, name: &str) -> String {
    response.headers()[name].to_str().unwrap().to_owned()
}

impl Pair {
    fn new() -> Self {
        let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let blob_stores = directories.each_ref().map(|directory| BlobStore::new(directory.path()));
        for store in &blob_stores {
            push(store, "first");
        }
        Self { _directories: directories, stores: blob_stores, peer_fails: Cell::new(false) }
    }

    fn send(&self, host: usize, request: ureq::http::request::Builder, body: &mut dyn Read) -> Response<Vec<u8>> {
        let registry = Registry { store: &self.stores[host], account: &Account::new("right"), peer: self, now_ms: 1 };
        registry.answer(request.body(body).unwrap())
    }

    fn request(method: &str, path: &str) -> ureq::http::request::Builder {
        let token = format!("Bearer {}", Account::new("right").token());
        Request::builder().method(method).uri(path).header("authorization", token)
    }

    fn request_to(
        &self,
        host: usize,
        method: &str,
        path: &str,
        headers: &[(&str, &str)],
        body: &[u8],
    ) -> Response<Vec<u8>> {
        let request = headers.iter().fold(Self::request(method, path), |it, (name, value)| it.header(*name, *value));
        self.send(host, request, &mut &*body)
    }

    fn status(&self, method: &str, path: &str, body: &[u8]) -> u16 {
        self.request_to(0, method, path, &[], body).status().as_u16()
    }

    fn upload(&self, reference: &str, layer: &[u8]) -> u16 {
        for blob in [b"{}", layer] {
            assert_eq!(
                self.status("POST", &format!("/v2/a/b/blobs/uploads/?digest={}", hash::digest_bytes(blob)), blob),
                201
            );
        }
        self.status("PUT", &format!("/v2/a/b/manifests/{reference}"), &manifest(layer))
    }

    /// The content of this link in each host's registry.
    fn linked(&self, path: &str) -> [Option<String>; 2] {
        let path = format!("current/registry/docker/registry/v2/repositories/a/b/_manifests/{path}/link");
        self.stores.each_ref().map(|store| fs::read_to_string(store.root.join(&path)).ok())
    }

    #[track_caller]
    fn assert_tag(&self, tag: &str, layer: Option<&[u8]>) {
        let digest = layer.map(|layer| hash::digest_bytes(&manifest(layer)).to_string());
        assert_eq!(self.linked(&format!("tags/{tag}/current")), [digest.clone(), digest]);
    }

    fn has_blob(&self, blob: &[u8]) -> [bool; 2] {
        self.stores.each_ref().map(|store| store.blob(&hash::digest_bytes(blob)).exists())
    }

    fn expire_holds(&self) {
        self.stores.iter().for_each(|store| store.remove_expired(SystemTime::now() + Duration::from_secs(86_400)));
    }
}

struct BrokenConnection;

impl Read for BrokenConnection {
    fn read(&mut self, _: &mut [u8]) -> std::io::Result<usize> {
        Err(std::io::ErrorKind::ConnectionReset.into())
    }
}

#[test]
fn a_chunked_upload_resumes_after_a_broken_connection() {
    let pair = Pair::new();
    let location = header(&pair.request_to(0, "POST", "/v2/a/blobs/uploads/", &[], b""), "location");
    assert_eq!(header(&pair.request_to(0, "PATCH", &location, &[("content-range", "0-2")], b"one"), "range"), "0-2");
    assert_eq!(pair.send(0, Pair::request("PATCH", &location), &mut b"tw".chain(BrokenConnection)).status(), 400);
    assert_eq!(header(&pair.request_to(0, "GET", &location, &[], b""), "range"), "0-4");
    let twice = pair.request_to(0, "PATCH", &location, &[("content-range", "3-5")], b"two");
    assert_eq!((twice.status().as_u16(), header(&twice, "range").as_str()), (416, "0-4"));
    let digest = hash::digest_bytes(b"onetwo");
    assert_eq!(pair.status("HEAD", &format!("/v2/a/blobs/{digest}"), b""), 404);
    assert_eq!(pair.status("PUT", &format!("{location}?x=1&digest=sha256%3A{}", digest.hex()), b"o"), 201);
    assert_eq!(header(&pair.request_to(0, "HEAD", &format!("/v2/a/blobs/{digest}"), &[], b""), "content-length"), "6");
    assert_eq!(pair.status("PATCH", &location, b"more"), 404);
    assert_eq!(pair.status("POST", &format!("/v2/b/blobs/uploads/?mount={digest}&from=a"), b""), 201);
    assert_eq!(pair.status("POST", &format!("/v2/a/blobs/uploads/?digest={digest}"), b"other"), 400);
    assert_eq!(fs::read(pair.stores[0].blob(&digest)).unwrap(), b"onetwo");
}

#[test]
fn uploads_are_atomic_across_hosts_and_survive_new_generations() {
    let pair = Pair::new();
    pair.peer_fails.set(true);
    assert_eq!(pair.upload("1", b"one"), 403);
    pair.assert_tag("1", None);
    pair.peer_fails.set(false);
    let staged = pair.stores.each_ref().map(|store| {
        let generation = next_generation(store, "files/a", "first");
        store.stage(&generation).map(|()| generation).unwrap()
    });
    assert_eq!(pair.upload("1", b"one"), 201);
    pair.assert_tag("1", Some(b"one"));
    pair.expire_holds();
    for (store, generation) in pair.stores.iter().zip(&staged) {
        activate(store, generation).unwrap();
    }
    pair.assert_tag("1", Some(b"one"));
    for (store, text) in pair.stores.iter().flat_map(|store| [(store, "second"), (store, "third")]) {
        push(store, text);
    }
    pair.assert_tag("1", Some(b"one"));
    assert_eq!((pair.has_blob(b"one"), pair.stores[0].uploads_digest()), ([true; 2], pair.stores[1].uploads_digest()));
}

#[test]
fn only_deleted_and_unreferenced_uploads_are_garbage_collected() {
    let pair = Pair::new();
    assert_eq!([pair.upload("1", b"one"), pair.upload("1", b"two"), pair.upload("2", b"first")], [201; 3]);
    assert_eq!(
        pair.status("POST", &format!("/v2/a/blobs/uploads/?digest={}", hash::digest_bytes(b"lone")), b"lone"),
        201
    );
    let location = header(&pair.request_to(0, "POST", "/v2/a/blobs/uploads/", &[], b""), "location");
    pair.stores[0].collect_garbage([].into());
    assert!(pair.has_blob(b"lone")[0], "its manifest may still come");
    put(&pair.stores[0], b"of a push");
    for layer in [&b"two"[..], b"first"] {
        let digest = hash::digest_bytes(&manifest(layer));
        assert_eq!([(); 2].map(|()| pair.status("DELETE", &format!("/v2/a/b/manifests/{digest}"), b"")), [202, 404]);
        assert_eq!(pair.linked(&format!("revisions/sha256/{}", digest.hex())), [None, None]);
    }
    pair.assert_tag("1", None);
    assert_eq!(pair.has_blob(b"two"), [true; 2], "a pull may be under way");
    pair.expire_holds();
    let blobs: [&[u8]; 6] = [b"one", b"{}", b"first", b"of a push", b"two", b"lone"];
    assert_eq!(blobs.map(|blob| pair.has_blob(blob)[0]), [true, true, true, true, false, false]);
    assert_eq!((pair.has_blob(b"two"), pair.status("GET", &location, b"")), ([false; 2], 404));
}

#[test]
fn an_upload_cannot_overwrite_a_bundle_tag() {
    let pair = Pair::new();
    assert_eq!(pair.upload("1", b"uploaded"), 201);
    let image = Image { manifest: hash::digest_bytes(&manifest(b"signed")), platforms: vec![], layers: vec![] };
    let catalogue = Catalogue { images: [("a/b:1".to_owned(), image)].into(), ..Catalogue::default() };
    let bytes = serde_json::to_vec(&catalogue).unwrap();
    for store in &pair.stores {
        let mut generation = next_generation(store, "files/a", "first");
        put(store, &bytes);
        (generation.content.catalogue, generation.content.catalogue_size) =
            (hash::digest_bytes(&bytes), bytes.len() as u64);
        store.stage(&generation).and_then(|()| activate(store, &generation)).unwrap();
    }
    assert_eq!([pair.upload("1", b"again"), pair.status("DELETE", "/v2/a/b/manifests/1", b"")], [403, 202]);
    pair.assert_tag("1", Some(b"signed"));
}

#[test]
fn a_damaged_upload_list_loses_no_blob_and_is_restored_from_the_peer() {
    let pair = Pair::new();
    assert_eq!(pair.upload("1", b"one"), 201);
    let [first, second] = &pair.stores;
    let list = fs::read_to_string(first.root.join(UPLOADS_FILE)).unwrap();
    fs::write(first.root.join(UPLOADS_FILE), list.replace("a/b:1", "a/b:3")).unwrap();
    pair.expire_holds();
    push(first, "second");
    assert_eq!((first.damaged(), pair.upload("2", b"two")), (vec![UPLOADS_FILE.to_owned()], 403));
    first.restore_uploads(&second.uploads().unwrap()).unwrap();
    pair.assert_tag("1", Some(b"one"));
    assert!(first.damaged().is_empty());
    first.remove(&hash::digest_bytes(b"one")).unwrap();
    assert_eq!(first.damaged()[0], "a/b:1");
}

#[test]
fn wrong_credentials_and_invalid_requests_are_rejected() {
    let pair = Pair::new();
    let basic = |login: &str| format!("Basic {}", base64::engine::general_purpose::STANDARD.encode(login));
    let token = |credentials: &str| {
        pair.send(0, Request::get("/quorate/token").header("authorization", credentials), &mut std::io::empty())
            .status()
    };
    for credentials in ["", "Bearer anonymous", "Bearer ", "Basic %", &basic("upload:wrong"), &basic("root:right")] {
        assert_eq!(token(credentials), 401, "{credentials}");
    }
    assert_eq!(token(&basic("upload:right")), 200);
    let forms = ["username=upload&password=right", "username=upload&password=wrong", "password=right"];
    let by_form = |form: &str| pair.send(0, Request::post("/quorate/token"), &mut form.as_bytes()).status().as_u16();
    assert_eq!(forms.map(by_form), [200, 401, 401]);
    assert_eq!(pair.upload("1", b"one"), 201);
    let valid = String::from_utf8(manifest(b"one")).unwrap();
    let index =
        json!({ "schemaVersion": 2, "manifests": [{ "digest": hash::digest_bytes(b"none"), "size": 4 }] }).to_string();
    let traversal = Uploads([("a/b:../../x".to_owned(), Upload { at_ms: 9, is: None })].into());
    let wrong = [
        ("PUT", "/v2/a/../../b/manifests/1", valid.clone(), 400),
        ("PUT", "/v2/a/manifests/..", valid.clone(), 400),
        ("PUT", &format!("/v2/a/manifests/{}", hash::digest_bytes(b"other")), valid.clone(), 400),
        ("PUT", "/v2/a/manifests/1", String::from_utf8(manifest(b"never sent")).unwrap(), 400),
        ("PUT", "/v2/a/manifests/1", valid.replace(":3}", ":4}"), 400),
        ("PUT", "/v2/a/manifests/1", valid.replace(":3}", r#":3,"urls":["https://example.com"]}"#), 400),
        ("PUT", "/v2/a/manifests/1", index, 400),
        ("PUT", "/v2/a/manifests/1", " ".repeat(5 << 20), 413),
        ("PATCH", "/v2/a/blobs/uploads/..", String::new(), 404),
        ("DELETE", &format!("/v2/a/blobs/{}", hash::digest_bytes(b"one")), String::new(), 405),
        ("POST", OFFER_PATH, serde_json::to_string(&traversal).unwrap(), 400),
    ];
    let before = pair.stores[0].uploads();
    for (method, path, body, status) in wrong {
        assert_eq!(pair.status(method, path, body.as_bytes()), status, "{method} {path} {body:.200}");
    }
    assert_eq!(pair.stores[0].uploads(), before);
}

#[test]
fn every_acknowledged_change_raises_the_revision_of_both_hosts() {
    let pair = Pair::new();
    let counts = || pair.stores.each_ref().map(|store| store.revision().uploads);
    assert_eq!((pair.upload("1", b"one"), counts()), (201, [1, 1]));
    assert_eq!((pair.status("DELETE", "/v2/a/b/manifests/1", b""), counts()), (202, [2, 2]));
    pair.peer_fails.set(true);
    assert_eq!((pair.upload("2", b"two"), counts()), (403, [2, 2]));

    // A merge alone does not raise the count, because the peer may be stale too.
    fs::remove_file(pair.stores[0].root.join(UPLOADS_FILE)).unwrap();
    pair.stores[0].restore_uploads(&pair.stores[1].uploads().unwrap()).unwrap();
    assert_eq!(counts(), [2, 2]);
    pair.stores[0].adopt_uploads_count(5).unwrap();
    pair.stores[1].adopt_uploads_count(1).unwrap();
    assert_eq!(counts(), [5, 2]);
}

#[test]
fn a_full_upload_list_rejects_new_tags_but_updates_existing_ones() {
    let pair = Pair::new();
    assert_eq!(pair.upload("1", b"one"), 201);
    let one = pair.stores[0].uploads().unwrap().0.remove("a/b:1").unwrap();
    let many = (2..protocol::MAX_NAMES).map(|n| (format!("a/b:{n}"), one.clone()));
    fs::remove_file(pair.stores[0].root.join("current")).unwrap();
    pair.stores[0].accept_uploads(&Uploads(many.collect())).unwrap();
    let generation = crate::blobs::entries(&pair.stores[0].root.join("generations")).next().unwrap();
    std::os::unix::fs::symlink(generation, pair.stores[0].root.join("current")).unwrap();
    assert_eq!([pair.upload("new", b"one"), pair.upload("1", b"one")], [403, 201]);
}
