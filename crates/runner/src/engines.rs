//! Brings an image of the engines to the hosts that lack it, before anything is changed on any of them.

use std::collections::BTreeMap;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::time::Duration;

use engines::Carried;
use futures_util::FutureExt;
use futures_util::future::join_all;
use model::HostName;
use planner::Plan;
use tokio::sync::watch;
use tokio::task::JoinSet;
use wire::{Note, Reply, Request, Resource};

use crate::fleet::Fleet;
use crate::link::Link;
use crate::{Error, fleet, status};

/// Where hosts are to have their engines from.
#[derive(Clone, Debug)]
pub enum Source {
    /// The distribution's packages.
    Packages,
    Image(Carried),
    /// An image that the file names and that is not on this machine, with what was wrong: hosts that have it do without.
    Elsewhere(Note),
}

/// What is sent at once.
const PIECE: u64 = 4 << 20;
/// What a host keeps in memory at most.
const AHEAD: u64 = 100 << 20;
/// For one piece; the last one is answered when the image is unpacked.
const LIMIT: Duration = Duration::from_secs(600);
/// For an answer that needs no work.
const LOOK: Duration = Duration::from_secs(10);

/// Sends it to all hosts that lack it at the same time, each from where it was cut off. Any host that cannot take it ends the
/// run. `tell` is called if there are any.
pub async fn bring(
    links: &BTreeMap<HostName, Link>,
    carried: &Carried,
    stop: &watch::Receiver<bool>,
    tell: impl FnOnce(),
) -> Result<(), Error> {
    let digest = || carried.image.digest.clone();
    let answers = fleet::ask(links, LIMIT, |_| Some(Request::EnginesHeld { digest: digest() })).await;
    let whole = |answer: Result<Reply, Note>| answer.and_then(held).is_ok_and(|(_, whole)| whole);
    if answers.into_values().all(whole) {
        return Ok(());
    }
    tell();
    let mut tasks = JoinSet::new();
    for link in links.values() {
        let (link, carried, stop) = (link.clone(), carried.clone(), stop.clone());
        tasks.spawn(async move { (link.host.clone(), send(&link, &carried, &stop).await) });
    }
    while let Some(joined) = tasks.join_next().await {
        if *stop.borrow() {
            return Err(Error::Noted(Note::new("engines-stopped")));
        }
        if let Ok((host, Err(note))) = joined {
            return Err(Error::Noted(Note::new("engines-not-brought").with("host", host).with_note("error", &note)));
        }
    }
    Ok(())
}

/// Refuses a plan by which hosts get their engines from an image that they lack, where this machine cannot send it.
pub async fn at_hand(links: &BTreeMap<HostName, Link>, plan: &Plan, source: Option<&Source>) -> Result<(), Error> {
    if matches!(source, Some(Source::Image(_))) {
        return Ok(());
    }
    let mut wanting = BTreeMap::new();
    for (step, resource) in plan.steps.iter().flat_map(|step| step.resources.iter().map(move |r| (step, r))) {
        if let Resource::Package { image: Some(digest), .. } = resource
            && step.changes.iter().any(|change| change.key == resource.key())
        {
            wanting.insert(step.host.clone(), digest.clone());
        }
    }
    lacking(links, &wanting).await
}

/// Gives a host the engines of this cluster before anything depends on it, or says why it cannot have them.
pub async fn equip(fleet: &mut Fleet, host: &HostName, source: Option<&Source>) -> Result<(), Error> {
    let links: BTreeMap<_, _> = fleet.links.get(host).map(|link| (host.clone(), link.clone())).into_iter().collect();
    match source {
        Some(Source::Packages) => Ok(()),
        Some(Source::Image(carried)) => {
            let (_going_on, stop) = watch::channel(false);
            bring(&links, carried, &stop, || ()).await
        }
        _ => {
            let image = status::kept(fleet, LOOK).await.0.and_then(|state| state.engines);
            lacking(&links, &image.map(|image| (host.clone(), image.digest)).into_iter().collect()).await
        }
    }
}

async fn lacking(links: &BTreeMap<HostName, Link>, wanting: &BTreeMap<HostName, String>) -> Result<(), Error> {
    let Some(digest) = wanting.values().next() else { return Ok(()) };
    let ask = |host: &HostName| Some(Request::EnginesHeld { digest: wanting.get(host)?.clone() });
    let answers = fleet::ask(links, LOOK, ask).await;
    let lacks = |answer: Result<Reply, Note>| answer.and_then(held).is_ok_and(|(_, whole)| !whole);
    let hosts: Vec<_> = answers.into_iter().filter(|(_, a)| lacks(a.clone())).map(|(host, _)| host.0).collect();
    if hosts.is_empty() {
        return Ok(());
    }
    Err(Note::new("engines-missing").with("hosts", hosts.join(", ")).with("digest", digest).into())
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
            (at, _) = send_piece(link, carried, at, true).await?;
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

async fn send(link: &Link, carried: &Carried, stop: &watch::Receiver<bool>) -> Result<(), Note> {
    let (mut at, mut whole) = held_by(link, carried).await?;
    if at > carried.bytes {
        at = 0;
    }
    while !whole && !*stop.borrow() {
        (at, whole) = send_piece(link, carried, at, false).await?;
    }
    Ok(())
}

async fn held_by(link: &Link, carried: &Carried) -> Result<(u64, bool), Note> {
    held(link.request(Request::EnginesHeld { digest: carried.image.digest.clone() }, LIMIT).await?)
}

async fn send_piece(link: &Link, carried: &Carried, at: u64, ahead: bool) -> Result<(u64, bool), Note> {
    let mut data = vec![0; carried.bytes.saturating_sub(at).min(PIECE) as usize];
    File::open(&carried.path).and_then(|file| file.read_exact_at(&mut data, at)).map_err(|error| {
        Note::new("engines-failed").with("error", format!("cannot read {}: {error}", carried.path.display()))
    })?;
    let request = Request::Engines { digest: carried.image.digest.clone(), size: carried.bytes, at, ahead, data };
    held(link.request(request, LIMIT).await?)
}

fn held(reply: Reply) -> Result<(u64, bool), Note> {
    match reply {
        Reply::Engines { bytes, whole } => Ok((bytes, whole)),
        _ => Err(Note::new("engines-failed").with("error", "the helper gave another answer")),
    }
}
