//! The write requests of the OCI distribution protocol, and their token endpoint.

use std::collections::BTreeMap;
use std::fs;
use std::io::Read;

use net::hash;
use net::oci::{self, Descriptor, MAX_INDEX_BYTES, MAX_MANIFEST_BYTES};
use net::registry::OFFER_PATH;
use serde_json::json;
use ureq::http::request::Parts;
use ureq::http::{Request, Response};
use wire::registry::{Digest, UPLOADER, UploadedImage, Uploads, is_repository, is_tag};
use wire::{Note, code};

use super::account::field;
use super::refusal::{Refusal, json_response};
use super::sessions::Session;
use super::{Account, Peer, list};
use crate::BlobStore;

/// The maximum number of tags and digests. Each upload rewrites the whole list.
pub(super) const MAX_NAMES: usize = 10_000;
/// The token endpoint to which nginx refers clients.
const TOKEN_PATH: &str = "/quorate/token";
const NOT_AN_IMAGE_MESSAGE: &str =
    "the manifest is neither an image nor an index of 1 to 64 images; BuildKit's cache needs `image-manifest=true`";
const MAX_FORM_BYTES: u64 = 16 << 10;

type HttpResult = Result<Response<Vec<u8>>, Refusal>;

pub(super) struct Registry<'r> {
    pub(super) store: &'r BlobStore,
    pub(super) account: &'r Account,
    pub(super) peer: &'r dyn Peer,
    pub(super) now_ms: i64,
}

fn respond(status: u16, headers: &[(&str, String)]) -> HttpResult {
    let response = headers.iter().fold(Response::builder().status(status), |it, (name, value)| it.header(*name, value));
    response.body(vec![]).map_err(Refusal::denied)
}

fn created_response(repository: &str, kind: &str, digest: &Digest) -> HttpResult {
    let location = format!("/v2/{repository}/{kind}/{digest}");
    respond(201, &[("location", location), ("docker-content-digest", digest.to_string())])
}

fn progress_response(status: u16, repository: &str, session: &Session<'_>) -> HttpResult {
    let (id, last) = (session.id.hex(), session.size().saturating_sub(1));
    let location = format!("/v2/{repository}/blobs/uploads/{id}");
    respond(status, &[("location", location), ("range", format!("0-{last}")), ("docker-upload-uuid", id.to_owned())])
}

fn parse_digest(text: &str) -> Result<Digest, Refusal> {
    let text = text.replace("%3A", ":").replace("%3a", ":");
    Digest::try_from(text).map_err(|why| Refusal::new(400, "DIGEST_INVALID", why))
}

fn header<'h>(head: &'h Parts, name: &str) -> Option<&'h str> {
    head.headers.get(name)?.to_str().ok()
}

fn parameter<'h>(head: &'h Parts, name: &str) -> Option<&'h str> {
    field(head.uri.query()?, name)
}

fn read_limited(body: &mut dyn Read, max_bytes: u64) -> Result<Vec<u8>, Refusal> {
    let mut bytes = Vec::new();
    body.take(max_bytes + 1).read_to_end(&mut bytes).map_err(|error| Refusal::new(400, "MANIFEST_INVALID", error))?;
    if bytes.len() as u64 > max_bytes {
        return Err(Refusal::new(
            413,
            "SIZE_INVALID",
            format!("the request body exceeds the limit of {} KiB", max_bytes >> 10),
        ));
    }
    Ok(bytes)
}

/// Splits a path into repository, resource kind and reference.
fn route(path: &str) -> Option<(&str, &'static str, &str)> {
    let (before, last) = path.strip_prefix("/v2/")?.rsplit_once('/')?;
    let match_kind = |kind| Some((before.strip_suffix(kind)?.strip_suffix('/')?, kind, last));
    ["blobs/uploads", "blobs", "manifests"].into_iter().find_map(match_kind)
}

impl Registry<'_> {
    pub(super) fn answer(&self, request: Request<&mut dyn Read>) -> Response<Vec<u8>> {
        let (head, body) = request.into_parts();
        self.serve(&head, body).unwrap_or_else(Response::from)
    }

    fn serve(&self, head: &Parts, body: &mut dyn Read) -> HttpResult {
        let (method, path) = (head.method.as_str(), head.uri.path());
        let is_authenticated = match (method, path) {
            ("POST", TOKEN_PATH) => {
                self.account.authenticates_form(&String::from_utf8_lossy(&read_limited(body, MAX_FORM_BYTES)?))
            }
            _ => header(head, "authorization").is_some_and(|credentials| self.account.authenticates(credentials)),
        };
        if !is_authenticated {
            let hint =
                format!("log in as `{UPLOADER}`; `quorate secret show bootstrap/{UPLOADER}` prints the password");
            return Err(Refusal::new(401, "UNAUTHORIZED", hint));
        }
        let token = self.account.token();
        match (method, path, route(path)) {
            (_, TOKEN_PATH, _) => Ok(json_response(&json!({ "token": token, "access_token": token }))),
            ("POST", OFFER_PATH, _) => self.accept_peer_uploads(body),
            (.., Some((repository, ..))) if !is_repository(repository) => {
                Err(Refusal::new(400, "NAME_INVALID", "a name may contain only lower-case letters, digits and `._-/`"))
            }
            ("HEAD", _, Some((_, "blobs", reference))) => self.head_blob(&parse_digest(reference)?),
            ("POST", _, Some((repository, "blobs/uploads", ""))) => self.begin_upload(repository, head, body),
            (_, _, Some((repository, "blobs/uploads", id))) => {
                continue_upload(repository, self.store.session(id)?, head, body)
            }
            ("PUT", _, Some((repository, "manifests", reference))) => {
                self.put_manifest(repository, reference, &read_limited(body, MAX_MANIFEST_BYTES)?)
            }
            ("DELETE", _, Some((repository, "manifests", reference))) => self.delete_manifest(repository, reference),
            _ => Err(Refusal::unsupported("blobs are removed automatically when their manifests are deleted")),
        }
    }

    /// Reports whether a blob exists in any repository, because an uploader may pull everything. Protects the blob from
    /// garbage collection, because the client will not upload it again.
    fn head_blob(&self, digest: &Digest) -> HttpResult {
        let size = || fs::metadata(self.store.blob(digest)).map(|file| file.len());
        let unknown = |_| Refusal::new(404, "BLOB_UNKNOWN", digest);
        size().map_err(unknown)?;
        self.store.hold([digest])?;
        let size = size().map_err(unknown)?;
        respond(200, &[("content-length", size.to_string()), ("docker-content-digest", digest.to_string())])
    }

    /// Rejects an upload before the client sends its data.
    fn require_writable(&self) -> Result<(), Refusal> {
        if self.store.current().is_none() {
            return Err(Refusal::denied("no bundle has been pushed yet: run `quorate bootstrap push`"));
        }
        self.peer.require_available()
    }

    fn begin_upload(&self, repository: &str, head: &Parts, body: &mut dyn Read) -> HttpResult {
        self.require_writable()?;
        if let Some(known) =
            parameter(head, "mount").and_then(|it| parse_digest(it).ok()).filter(|it| self.head_blob(it).is_ok())
        {
            return created_response(repository, "blobs", &known);
        }
        let session = self.store.begin_session(self.now_ms)?;
        match parameter(head, "digest") {
            Some(_) => continue_upload(repository, session, head, body),
            None => progress_response(202, repository, &session),
        }
    }

    /// The full name of a manifest, and its tag if it is referenced by one.
    fn manifest_name<'n>(repository: &str, reference: &'n str) -> Result<(String, Option<&'n str>), Refusal> {
        match is_tag(reference) {
            true => Ok((format!("{repository}:{reference}"), Some(reference))),
            false => Ok((format!("{repository}@{}", parse_digest(reference)?), None)),
        }
    }

    /// The digest of the bundle's image with this name.
    fn bundled(&self, name: &str) -> Result<Option<Digest>, Refusal> {
        let Some(current) = self.store.current() else { return Ok(None) };
        Ok(self.store.catalogue(&current.content.catalogue)?.images.remove(name).map(|image| image.manifest))
    }

    fn upload_list(&self) -> Result<Uploads, Refusal> {
        self.store
            .uploads()
            .ok_or_else(|| Refusal::denied("the list of uploads is damaged: run `quorate bootstrap status`"))
    }

    fn put_manifest(&self, repository: &str, reference: &str, bytes: &[u8]) -> HttpResult {
        self.require_writable()?;
        let ((name, tag), digest) = (Self::manifest_name(repository, reference)?, hash::digest_bytes(bytes));
        if tag.is_none() && parse_digest(reference)? != digest {
            return Err(Refusal::new(
                400,
                "DIGEST_INVALID",
                format!("digest mismatch: the manifest's digest is {digest}"),
            ));
        }
        if self.bundled(&name)?.is_some_and(|signed| signed != digest) {
            return Err(Refusal::denied(format!("{name} comes from the signed bundle: use another tag")));
        }
        let (uploaded, listed) = (self.complete_image(&digest, bytes)?, self.upload_list()?);
        let changes = listed.entries_to_add(repository, tag, &uploaded, self.now_ms);
        let names = listed.live().filter(|(name, _)| !changes.0.contains_key(*name)).count() + changes.0.len();
        // The peer must be able to read the whole list, even after one more upload.
        if names > MAX_NAMES || self.store.uploads_size() > MAX_INDEX_BYTES / 2 {
            return Err(Refusal::denied(format!("the list of uploads is full, with {} names: delete some", names - 1)));
        }
        self.store.hold(uploaded.sizes.keys())?;
        self.store.receive(&digest, bytes.len() as u64, 0, &mut &*bytes)?;
        self.publish(&changes)?;
        created_response(repository, "manifests", &digest)
    }

    /// The image of a manifest. Fails if a blob that it references is missing.
    fn complete_image(&self, manifest_digest: &Digest, bytes: &[u8]) -> Result<UploadedImage, Refusal> {
        const ABSENT: &str = "absent";
        let mut sizes = BTreeMap::new();
        let mut read = |manifest: &Descriptor| {
            sizes.insert(manifest.digest.clone(), manifest.size);
            if manifest.digest == *manifest_digest {
                return Ok(bytes.to_vec());
            }
            let file = fs::File::open(self.store.blob(&manifest.digest)).ok();
            let bytes = file.and_then(|mut file| read_limited(&mut file, MAX_MANIFEST_BYTES).ok());
            bytes.ok_or_else(|| Note::new(ABSENT).with("digest", &manifest.digest))
        };
        let walked =
            oci::walk_for(&Descriptor::new("", (manifest_digest.clone(), bytes.len() as u64)), None, &mut read);
        let (image, blobs) = walked.map_err(|note| {
            let details = note.args.values().cloned().collect::<Vec<_>>().join(" ");
            match note.code.as_str() {
                ABSENT => Refusal::new(400, "MANIFEST_BLOB_UNKNOWN", details),
                code::BUNDLE_FOREIGN => {
                    Refusal::new(400, "MANIFEST_INVALID", format!("the manifest references a foreign layer: {details}"))
                }
                _ => Refusal::new(400, "MANIFEST_INVALID", format!("{NOT_AN_IMAGE_MESSAGE} ({details})")),
            }
        })?;
        sizes.extend(blobs.into_iter().map(|blob| (blob.digest, blob.size)));
        match self.store.missing_blobs(&sizes).into_keys().find(|digest| digest != manifest_digest) {
            Some(digest) => Err(Refusal::new(
                400,
                "MANIFEST_BLOB_UNKNOWN",
                format!("blob {digest} is missing or differs from its declared size"),
            )),
            None => Ok(UploadedImage { image, sizes, tagged: false }),
        }
    }

    fn delete_manifest(&self, repository: &str, reference: &str) -> HttpResult {
        self.require_writable()?;
        let (name, _) = Self::manifest_name(repository, reference)?;
        let changes = self.upload_list()?.entries_to_delete(&name, self.now_ms);
        if changes.0.is_empty() {
            return Err(Refusal::new(
                404,
                "MANIFEST_UNKNOWN",
                "no such upload; a manifest that belongs to an index or a bundle cannot be deleted separately",
            ));
        }
        self.publish(&changes).and_then(|()| respond(202, &[]))
    }

    /// Publishes on the peer first: a rejected change is served nowhere, and an accepted one syncs back to this host.
    fn publish(&self, changes: &Uploads) -> Result<(), Refusal> {
        self.peer.offer(changes, self.account)?;
        Ok(self.store.accept_uploads(changes)?)
    }

    fn accept_peer_uploads(&self, body: &mut dyn Read) -> HttpResult {
        let changes = serde_json::from_slice(&read_limited(body, MAX_INDEX_BYTES)?).ok().filter(list::has_valid_names);
        let changes = changes.ok_or_else(|| Refusal::new(400, "MANIFEST_INVALID", "invalid list of uploads"))?;
        let blobs = changes.catalogue().sizes;
        self.store.hold(blobs.keys())?;
        self.store.require_upload_space(
            self.store.missing_blobs(&blobs).keys().map(|digest| blobs[digest]).fold(0, u64::saturating_add),
        )?;
        self.peer.fetch_blobs(self.store, &blobs)?;
        self.store.accept_uploads(&changes)?;
        respond(204, &[])
    }
}

/// Handles a request in an existing upload session.
fn continue_upload(repository: &str, mut session: Session<'_>, head: &Parts, body: &mut dyn Read) -> HttpResult {
    let first = |range: &str| range.trim_start_matches("bytes ").split('-').next()?.parse::<u64>().ok();
    match head.method.as_str() {
        "GET" | "HEAD" => progress_response(204, repository, &session),
        "DELETE" => {
            session.cancel();
            respond(204, &[])
        }
        _ if header(head, "content-range").is_some_and(|range| first(range) != Some(session.size())) => {
            progress_response(416, repository, &session)
        }
        "PATCH" => session.append(body).and_then(|()| progress_response(202, repository, &session)),
        _ => {
            let digest = parse_digest(parameter(head, "digest").unwrap_or_default())?;
            session.append(body)?;
            session.finish(&digest)?;
            created_response(repository, "blobs", &digest)
        }
    }
}
