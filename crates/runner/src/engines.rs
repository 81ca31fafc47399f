//! Brings an image of the engines to the hosts that lack it, before anything is changed on any of them.

use std::collections::BTreeMap;
use std::path::Path;

use engine_image::Carried;
use futures_util::FutureExt;
use futures_util::future::join_all;
use model::HostName;
use planner::Plan;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use wire::{Note, Resource};

use crate::fleet::Fleet;
use crate::image_copy::ImageCopy;
use crate::image_upload::{LIMIT, LOOK, Upload};
use crate::link::Link;
use crate::{Error, call, fleet, status};

/// Where hosts are to have their engines from.
#[derive(Clone, Debug)]
pub enum Source {
    /// The distribution's packages.
    Packages,
    Image(Carried),
    /// An image that the file names and that is not on this machine, with what was wrong: hosts that have it do without.
    Elsewhere(Note),
}

/// What a host keeps in memory at most.
const AHEAD: u64 = 100 << 20;

/// Sends it to all hosts that lack it at the same time, each from where it was cut off. Any host that cannot take it ends the
/// run. `tell` is called if there are any.
pub async fn bring(
    links: &BTreeMap<HostName, Link>,
    carried: &Carried,
    stop: &CancellationToken,
    tell: impl FnOnce(),
) -> Result<(), Error> {
    let digest = || carried.image.digest.clone();
    let answers = fleet::ask(links, LIMIT, |_| Some(call::image_held(digest()))).await;
    if answers.values().all(|answer| matches!(answer, Ok((_, true)))) {
        return Ok(());
    }
    tell();
    let mut tasks = JoinSet::new();
    for link in links.values() {
        let (link, carried, stop) = (link.clone(), carried.clone(), stop.clone());
        tasks.spawn(async move { (link.host.clone(), send(&link, &carried, &stop).await) });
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

/// The copy between hosts that a plan needs, if this machine cannot send the image. Fails if no host can supply it either.
pub(crate) async fn at_hand(
    links: &BTreeMap<HostName, Link>,
    plan: &Plan,
    source: Option<&Source>,
    signer: Option<&str>,
) -> Result<Option<ImageCopy>, Error> {
    if matches!(source, Some(Source::Image(_))) {
        return Ok(None);
    }
    let mut wanting = BTreeMap::new();
    for (step, resource) in plan.steps.iter().flat_map(|step| step.resources.iter().map(move |r| (step, r))) {
        if let Resource::Package { image: Some(digest), .. } = resource
            && step.changes.iter().any(|change| change.key == resource.key())
        {
            wanting.insert(step.host.clone(), digest.clone());
        }
    }
    let Some(digest) = wanting.values().next() else { return Ok(None) };
    ImageCopy::plan(links, &Vec::from_iter(wanting.keys().cloned()), digest, signer).await
}

/// Gives hosts the engines of this cluster before anything depends on them, or says why they cannot have them.
pub async fn equip(
    fleet: &mut Fleet,
    hosts: &[HostName],
    source: Option<&Source>,
    signer: Option<&str>,
    directory: &Path,
) -> Result<(), Error> {
    let stop = CancellationToken::new();
    match source {
        Some(Source::Packages) => Ok(()),
        Some(Source::Image(carried)) => {
            let mut links = fleet.links.clone();
            links.retain(|host, _| hosts.contains(host));
            bring(&links, carried, &stop, || ()).await
        }
        _ => {
            let Some(image) = status::kept(fleet, LOOK).await.0.and_then(|state| state.engines) else { return Ok(()) };
            let Some(copy) = ImageCopy::plan(&fleet.links, hosts, &image.digest, signer).await? else { return Ok(()) };
            copy.run(directory, &stop).await
        }
    }
}

/// Uses the time of a preflight, which mostly listens: hosts that have nothing of the image take its beginning into memory, so
/// that a refusal leaves nothing on them.
pub async fn ahead_of<T>(
    links: BTreeMap<HostName, Link>,
    source: Option<&Source>,
    preflight: impl Future<Output = T>,
) -> T {
    let Some(Source::Image(carried)) = source else { return preflight.await };
    let (end, ended) = watch::channel(false);
    let send = async |link: &Link| -> Result<(), Note> {
        let mut at = 0;
        let has_nothing = held_by(link, carried).await? == (0, false);
        while has_nothing && at < carried.bytes.min(AHEAD) && !*ended.borrow() {
            (at, _) = Upload::of(carried).send_piece(link, at, true).await?;
        }
        Ok(())
    };
    // What goes wrong here is said when the rest is sent.
    tokio::join!(
        preflight.inspect(|_| {
            end.send_replace(true);
        }),
        join_all(links.values().map(send))
    )
    .0
}

async fn send(link: &Link, carried: &Carried, stop: &CancellationToken) -> Result<(), Note> {
    match held_by(link, carried).await? {
        (_, true) => Ok(()),
        (at, false) => Upload::of(carried).send_from(link, if at > carried.bytes { 0 } else { at }, stop).await,
    }
}

async fn held_by(link: &Link, carried: &Carried) -> Result<(u64, bool), Note> {
    link.call(call::image_held(carried.image.digest.clone()), LIMIT).await
}
