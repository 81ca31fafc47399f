//! Copies the deployed engine image (the engines' binaries) from one host to others when the operator lacks its file.
//!
//! Hosts keep only the unpacked image, so the signature of the file cannot be checked again. A copy is checked against
//! the content digest in the cluster state instead, so any host can be the source: in a mixed cluster, the control
//! hosts may all have another architecture. Images of earlier releases have no such digest, and are copied only from a
//! host that stores the cluster state, and is already trusted with the CA key. A cluster file that pins a signer allows
//! no copy.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Seek, Write};
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::future::try_join_all;
use model::HostName;
use tokio_util::sync::CancellationToken;
use wire::Note;
use wire::engines::{Condition, Image};

use crate::Error;
use crate::connection::link::Link;
use crate::connection::{call, fleet};
use crate::images::upload::{CHUNK_TIMEOUT, QUERY_TIMEOUT, Upload};

pub(crate) struct ImageCopy {
    digest: String,
    content_digest: Option<String>,
    source: Link,
    targets: Vec<Link>,
}

impl ImageCopy {
    /// `None` if all of `hosts` have the image. Fails if some do not, and no host can supply it.
    pub async fn plan(
        links: &BTreeMap<HostName, Link>,
        hosts: &[HostName],
        image: &Image,
        signer: Option<&str>,
    ) -> Result<Option<Self>, Error> {
        let digest = image.digest.as_str();
        let answers = fleet::call_each(links, QUERY_TIMEOUT, |_| Some(call::image_held(digest.to_owned()))).await;
        let has_image = |host: &HostName| Some(answers.get(host)?.as_ref().ok()?.1);
        let is_target = |link: &&Link| hosts.contains(&link.host) && has_image(&link.host) == Some(false);
        let targets: Vec<_> = links.values().filter(is_target).cloned().collect();
        if targets.is_empty() {
            return Ok(None);
        }
        let records = fleet::call_each(links, QUERY_TIMEOUT, |host| has_image(host)?.then(call::kept)).await;
        let holders = fleet::successes(records).into_iter();
        let eligible = holders.filter(|(_, record)| record.state.is_some() || image.content_digest.is_some());
        let sources =
            eligible.map(|(host, record)| ((record.image != Some(Condition::Verified), record.state.is_none()), host));
        match sources.min().and_then(|(_, host)| links.get(&host)) {
            Some(_) if signer.is_some() => {
                Err(Note::new("engines-copy-unsigned").with("hosts", host_names(&targets)).into())
            }
            Some(source) => {
                let content_digest = image.content_digest.clone();
                Ok(Some(Self { digest: digest.to_owned(), content_digest, source: source.clone(), targets }))
            }
            None => Err(Note::new("engines-missing").with("hosts", host_names(&targets)).with("digest", digest).into()),
        }
    }

    /// The warning for the plan.
    pub fn note(&self) -> Note {
        Note::new("plan-engines-copied").with("source", &self.source.host).with("hosts", host_names(&self.targets))
    }

    /// Relays the image through a temporary file in `directory`.
    pub async fn run(&self, directory: &Path, stop: &CancellationToken) -> Result<(), Error> {
        let path = directory.join(crate::unique::name("engines") + ".part");
        let copied = self.relay(&path, stop).await;
        let _ = fs::remove_file(&path);
        if stop.is_cancelled() { Err(Note::new("engines-stopped").into()) } else { copied }
    }

    async fn relay(&self, path: &Path, stop: &CancellationToken) -> Result<(), Error> {
        let (checksum, size) = self.download(path, stop).await?;
        self.verify(path).await?;
        let upload = Upload { digest: &self.digest, checksum: &checksum, path, size };
        // An earlier, interrupted transfer may have been of another archive, so it is not resumed.
        let send = async |link: &Link| {
            let sent = upload.send_from(link, 0, stop).await;
            sent.map_err(|note| Note::new("engines-not-brought").with("host", &link.host).with_note("error", &note))
        };
        try_join_all(self.targets.iter().map(send)).await?;
        Ok(())
    }

    async fn verify(&self, path: &Path) -> Result<(), Note> {
        let Some(expected) = &self.content_digest else { return Ok(()) };
        let path = path.to_owned();
        let found = tokio::task::spawn_blocking(move || engine_image::content_digest_of_copy(&path)).await;
        match found {
            Ok(Ok(found)) if found == *expected => Ok(()),
            _ => Err(Note::new("engines-copy-modified").with("host", &self.source.host)),
        }
    }

    /// Returns the checksum and the size of the archive.
    async fn download(&self, path: &Path, stop: &CancellationToken) -> Result<(String, u64), Error> {
        let failed = |source| Error::File { what: "cannot write", path: path.to_owned(), source };
        let mut file = File::options().create(true).truncate(true).read(true).write(true).open(path).map_err(failed)?;
        let mut offset = 0;
        while !stop.is_cancelled() {
            let host = &self.source.host;
            let chunk = self.source.call(call::image_export(self.digest.clone(), offset), CHUNK_TIMEOUT).await;
            let chunk = chunk.map_err(|note| Error::AtHost { host: host.clone(), note })?;
            let chunk = STANDARD.decode(chunk).map_err(|_| Note::new("host-answer").with("host", host))?;
            if chunk.is_empty() {
                break;
            }
            file.write_all(&chunk).map_err(failed)?;
            offset += chunk.len() as u64;
        }
        let (checksum, size) = file.rewind().and_then(|()| net::hash::digest_reader(&mut file)).map_err(failed)?;
        Ok((checksum.hex().to_owned(), size))
    }
}

fn host_names(links: &[Link]) -> String {
    fleet::comma_separated(links.iter().map(|link| &link.host))
}
