//! Uploads the engine image to the hosts that lack it, before any host is changed.

use std::collections::BTreeMap;
use std::path::Path;

use engine_image::ImageFile;
use futures_util::FutureExt;
use futures_util::future::join_all;
use model::HostName;
use planner::Plan;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use wire::engines::{Image, ImageSet};
use wire::{Facts, Note, Resource};

use crate::Error;
use crate::connection::fleet::Fleet;
use crate::connection::link::Link;
use crate::connection::{call, fleet};
use crate::images::copy::ImageCopy;
use crate::images::upload::{CHUNK_TIMEOUT, QUERY_TIMEOUT, Upload};
use crate::observe::facts::FACTS_TIMEOUT;
use crate::observe::health;

/// The source from which hosts install their engines.
#[derive(Clone, Debug)]
pub enum Source {
    /// The distribution's packages.
    Packages,
    /// Hosts of an architecture that has no file in `files` keep the cluster's image.
    Images {
        /// At most one for each architecture.
        files: Vec<ImageFile>,
        /// An error for each image that the cluster file names and that is not on this machine.
        missing: Vec<Note>,
    },
}

/// The image files on this machine.
pub fn files(source: Option<&Source>) -> &[ImageFile] {
    match source {
        Some(Source::Images { files, .. }) => files,
        _ => &[],
    }
}

/// The errors for the image files that are not on this machine.
pub fn missing_file_errors(source: Option<&Source>) -> &[Note] {
    match source {
        Some(Source::Images { missing, .. }) => missing,
        _ => &[],
    }
}

/// Pairs each host with the local image file for its architecture. Hosts without such a file are omitted.
pub(crate) fn assign_images<'a>(
    links: &BTreeMap<HostName, Link>,
    facts: &BTreeMap<HostName, Facts>,
    source: Option<&'a Source>,
) -> Vec<(Link, &'a ImageFile)> {
    let file_for = |link: &Link| {
        let architecture = facts.get(&link.host)?.architecture;
        Some((link.clone(), files(source).iter().find(|file| file.image.architecture == architecture)?))
    };
    links.values().filter_map(file_for).collect()
}

/// The most bytes that a host buffers in memory during preflight.
const MAX_EARLY_UPLOAD_BYTES: u64 = 100 << 20;

/// Uploads the files in parallel to all hosts that lack them, and resumes interrupted uploads. A failure on any host
/// ends the run. If an upload is needed, `on_start` is called with the size of the largest file.
pub(crate) async fn upload_images(
    assigned: &[(Link, &ImageFile)],
    stop: &CancellationToken,
    on_start: impl FnOnce(u64),
) -> Result<(), Error> {
    let mut queries = Vec::new();
    for (link, file) in assigned {
        queries.push(upload_status(link, file));
    }
    let answers = join_all(queries).await;
    let (mut tasks, mut largest) = (JoinSet::new(), None);
    for ((link, file), answer) in assigned.iter().zip(answers) {
        if !matches!(answer, Ok((_, true))) {
            largest = largest.max(Some(file.bytes));
            let (link, file, stop) = (link.clone(), ImageFile::clone(file), stop.clone());
            tasks.spawn(async move { (link.host.clone(), send(&link, &file, &stop).await) });
        }
    }
    if let Some(bytes) = largest {
        on_start(bytes);
    }
    while let Some(joined) = tasks.join_next().await {
        if stop.is_cancelled() {
            return Err(Error::Noted(Note::new("engines-stopped")));
        }
        if let Ok((host, Err(note))) = joined {
            return Err(Error::Noted(Note::new("engines-not-brought").with("host", host).with_note("error", &note)));
        }
    }
    Ok(())
}

/// Plans host-to-host copies of the images that this machine cannot upload. Fails if no host can supply an image.
pub(crate) async fn plan_image_copies(
    links: &BTreeMap<HostName, Link>,
    plan: &Plan,
    images: Option<&ImageSet>,
    source: Option<&Source>,
    signer: Option<&str>,
) -> Result<Vec<ImageCopy>, Error> {
    let mut hosts_by_digest: BTreeMap<&str, Vec<HostName>> = BTreeMap::new();
    for step in &plan.steps {
        for resource in &step.resources {
            if let Resource::Package { image: Some(digest), .. } = resource
                && step.changes.iter().any(|change| change.key == resource.key())
            {
                hosts_by_digest.entry(digest.as_str()).or_default().push(step.host.clone());
            }
        }
    }
    let mut copies = Vec::new();
    for image in images_without_file(images, source) {
        if let Some(hosts) = hosts_by_digest.get(image.digest.as_str()) {
            copies.extend(ImageCopy::plan(links, hosts, image, signer).await?);
        }
    }
    Ok(copies)
}

/// The images of the architectures for which this machine has no file.
fn images_without_file<'a>(images: Option<&'a ImageSet>, source: Option<&Source>) -> Vec<&'a Image> {
    let has_file = |image: &Image| files(source).iter().any(|file| file.image.architecture == image.architecture);
    images.into_iter().flat_map(ImageSet::images).filter(|image| !has_file(image)).collect()
}

/// Provides `hosts` with the cluster's engine image before anything depends on them.
pub async fn provide_images(
    fleet: &mut Fleet,
    hosts: &[HostName],
    source: Option<&Source>,
    signer: Option<&str>,
    directory: &Path,
) -> Result<(), Error> {
    if matches!(source, Some(Source::Packages)) {
        return Ok(());
    }
    let stop = CancellationToken::new();
    let mut facts = BTreeMap::new();
    let answers =
        fleet::call_each(&fleet.links, FACTS_TIMEOUT, |host| hosts.contains(host).then(|| call::facts(vec![]))).await;
    for (host, answer) in answers {
        facts.insert(host.clone(), answer.map_err(|note| Error::AtHost { host, note })?);
    }
    upload_images(&assign_images(&fleet.links, &facts, source), &stop, |_| ()).await?;
    let stored = health::stored_state_and_progress(fleet, QUERY_TIMEOUT).await.0.and_then(|state| state.engines);
    for image in images_without_file(stored.as_ref(), source) {
        let targets = facts.iter().filter(|(_, facts)| facts.architecture == image.architecture);
        let targets: Vec<_> = targets.map(|(host, _)| host.clone()).collect();
        if let Some(copy) = ImageCopy::plan(&fleet.links, &targets, image, signer).await? {
            copy.run(directory, &stop).await?;
        }
    }
    Ok(())
}

/// Starts the uploads during `preflight`, which mostly waits. Hosts that have no part of their image buffer its
/// beginning in memory, so a refusal leaves nothing on them.
pub(crate) async fn upload_during_preflight<T>(
    assigned: Vec<(Link, &ImageFile)>,
    preflight: impl Future<Output = T>,
) -> T {
    let (end, ended) = watch::channel(false);
    let mut uploads = Vec::new();
    for (link, file) in &assigned {
        uploads.push(send_ahead(link, file, &ended));
    }
    // Upload errors are ignored here. They are reported when the rest is sent.
    tokio::join!(
        preflight.inspect(|_| {
            end.send_replace(true);
        }),
        join_all(uploads)
    )
    .0
}

async fn send_ahead(link: &Link, file: &ImageFile, ended: &watch::Receiver<bool>) -> Result<(), Note> {
    let mut offset = 0;
    let has_nothing = upload_status(link, file).await? == (0, false);
    while has_nothing && offset < file.bytes.min(MAX_EARLY_UPLOAD_BYTES) && !*ended.borrow() {
        (offset, _) = Upload::from_file(file).send_chunk(link, offset, true).await?;
    }
    Ok(())
}

async fn send(link: &Link, file: &ImageFile, stop: &CancellationToken) -> Result<(), Note> {
    match upload_status(link, file).await? {
        (_, true) => Ok(()),
        (offset, false) => {
            Upload::from_file(file).send_from(link, if offset > file.bytes { 0 } else { offset }, stop).await
        }
    }
}

async fn upload_status(link: &Link, file: &ImageFile) -> Result<(u64, bool), Note> {
    link.call(call::image_held(file.image.digest.clone()), CHUNK_TIMEOUT).await
}
