//! Pushes a bundle to the bootstrap pair. Both hosts receive their missing blobs in parallel, verify every digest and
//! stage the generation. Only then do they activate (flip) it. A push is safe to interrupt: received data is kept, and
//! a host that has not flipped follows the other one automatically.

use bundle::{Bundle, Difference};
use futures_util::future::try_join_all;
use futures_util::{StreamExt, TryStreamExt, stream};
use model::{Cluster, EndpointKind, HostName};
use wire::registry::{Catalogue, Content, Digest, Generation, abbreviated_list};
use wire::{Note, code};

use super::decide::{self, PushRequest};
use super::hosts::{BULK_TIMEOUT, QUERY_TIMEOUT, absence_reason, member, pair, request, uploads};
use super::status::{Member, PairStatus, probe_pair, probe_pair_until};
use super::switch;
use crate::connection::call::{self, RegistryState};
use crate::connection::fleet;
use crate::connection::link::Link;
use crate::observe::facts::now_ms;
use crate::{Error, Fleet};

const CHUNK_SIZE: u64 = 1 << 20;
/// Several blobs are sent in parallel, so that a host hashes and syncs some while others are in transit.
const PARALLEL_BLOBS: usize = 8;

/// A planned push.
pub struct PreparedPush<'b> {
    pub generation: Generation,
    /// Whether the generation differs from the served one.
    pub is_new: bool,
    pub difference: Difference,
    /// Tags of uploaded images that will resolve to the bundle's images instead.
    pub shadowed_tags: Vec<String>,
    /// Hosts that the new generation returns to service although they lack uploads.
    pub hosts_missing_uploads: Vec<String>,
    bundle: Option<&'b Bundle>,
    catalogue: Catalogue,
    links: Vec<Link>,
}

/// A progress event of a push.
#[derive(Clone, Copy, Debug, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub enum PushEvent<'a> {
    /// The number of bytes that must be sent to a host.
    Lacks { host: &'a str, bytes: u64 },
    /// This many more bytes were sent.
    Sent(u64),
    #[serde(rename = "flipped")]
    Activated,
}

/// Plans a push or a rollback. `only` restricts it to one host of the pair.
///
/// # Errors
/// If the push is refused. Nothing was changed.
pub async fn prepare<'b>(
    cluster: &Cluster,
    fleet: &Fleet,
    push_request: PushRequest<'b, Bundle>,
    only: Option<&str>,
) -> Result<PreparedPush<'b>, Error> {
    let hosts = only.map_or_else(|| pair(cluster), |name| member(cluster, name).map(|host| vec![host]))?;
    let link = |host: &&model::Host| {
        let other = hosts
            .iter()
            .find(|other| fleet.links.contains_key(&other.name))
            .map_or("none", |other| other.name.as_str());
        let not_connected = || {
            Note::new("bootstrap-away")
                .with("host", &host.name)
                .with("other", other)
                .with_note("why", &absence_reason(fleet, host))
        };
        fleet.links.get(&host.name).cloned().ok_or_else(not_connected)
    };
    let links = hosts.iter().map(link).collect::<Result<Vec<_>, _>>()?;
    let (mut served, mut newest) = (None::<Generation>, 0);
    let mut without_uploads = Vec::new();
    for (host, answer) in fleet::call_each(&fleet.links, QUERY_TIMEOUT, |_| Some(call::registry_state())).await {
        match answer {
            Ok(RegistryState { generation, newest: known, misses_uploads, .. }) => {
                let on_host = generation.filter(|_| cluster.bootstrap_hosts().iter().any(|member| member.name == host));
                served = served.into_iter().chain(on_host).max_by_key(Generation::rank);
                newest = newest.max(known);
                if misses_uploads && links.iter().any(|link| link.host == host) {
                    without_uploads.push(host.to_string());
                }
            }
            Err(note) if links.iter().any(|link| link.host == host) => return Err(Error::AtHost { host, note }),
            _ => {}
        }
    }
    let misses_uploads = without_uploads.len() == links.len();
    let next = |push_request: PushRequest<'_, Content>| {
        decide::next_generation(served.as_ref(), newest, misses_uploads, push_request, now_ms())
    };
    let (bundle, generation) = match push_request {
        PushRequest::Bundle { bundle, older } => {
            (Some(bundle), next(PushRequest::Bundle { bundle: &bundle.content().0, older })?)
        }
        PushRequest::Rollback => (None, next(PushRequest::Rollback)?),
    };
    let is_new = served.as_ref() != Some(&generation);
    without_uploads.retain(|_| is_new);
    if is_new && served.is_some() && bundle.is_some() && only.is_none() {
        require_failback(cluster, fleet).await?;
    }
    let catalogue = match bundle {
        Some(bundle) => bundle.catalogue.clone(),
        None => catalogue_of(cluster, fleet, &generation).await.ok_or_else(|| Note::new("bootstrap-no-way-back"))?,
    };
    let before = match &served {
        Some(served) => catalogue_of(cluster, fleet, served).await,
        None => None,
    };
    let difference = Difference::between(&before.unwrap_or_default(), &catalogue);
    let uploads = uploads(cluster, fleet).await.unwrap_or_default();
    let differs = |name: &String, digest| catalogue.images.get(name).is_some_and(|image| image.manifest != digest);
    let shadowing = uploads.live().filter(|(name, upload)| differs(name, upload.image.manifest.clone()));
    let shadowed = shadowing.map(|(name, _)| name.clone()).collect();
    Ok(PreparedPush {
        generation,
        is_new,
        difference,
        shadowed_tags: shadowed,
        hosts_missing_uploads: without_uploads,
        bundle,
        catalogue,
        links,
    })
}

fn has_movable_endpoint(cluster: &Cluster) -> bool {
    cluster
        .bootstrap_pair_endpoint()
        .is_some_and(|endpoint| matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Dns { .. }))
}

/// Requires a failback to the primary before an upgrade (DCE-12).
async fn require_failback(cluster: &Cluster, fleet: &Fleet) -> Result<(), Note> {
    let seen = probe_pair(cluster, fleet).await?;
    match (seen.hosts.iter().find(|host| host.active && !host.primary), seen.hosts.first()) {
        (Some(standby), _) if has_movable_endpoint(cluster) => {
            Err(Note::new("bootstrap-upgrade-on-standby").with("standby", &standby.host))
        }
        // A primary that does not serve may need this push as its repair.
        (None, Some(primary)) if primary.ready && !primary.active => {
            Err(Note::new("bootstrap-upgrade-nowhere").with("name", &seen.name).with("primary", &primary.host))
        }
        _ => Ok(()),
    }
}

pub(super) async fn catalogue_of(cluster: &Cluster, fleet: &Fleet, generation: &Generation) -> Option<Catalogue> {
    for link in cluster.bootstrap_hosts().iter().filter_map(|host| fleet.links.get(&host.name)) {
        if let Ok(catalogue) =
            request(link, call::registry_catalogue(generation.content.catalogue.clone()), QUERY_TIMEOUT).await
        {
            return Some(catalogue);
        }
    }
    None
}

/// Executes the push, and then probes the pair from every host (DCE-13, DCE-14).
///
/// # Errors
/// If the push fails. The previous generation is still served, unless [`PushEvent::Activated`] was reported.
pub async fn execute(
    cluster: &Cluster,
    fleet: &Fleet,
    push: &PreparedPush<'_>,
    on_progress: &(dyn Fn(PushEvent<'_>) + Sync),
) -> Result<PairStatus, Error> {
    let PreparedPush { generation, links, .. } = push;
    wire::frame::raise_mmap_threshold();
    let mut blobs = push.catalogue.sizes.clone();
    blobs.insert(generation.content.catalogue.clone(), generation.content.catalogue_size);
    let lacking =
        try_join_all(links.iter().map(|link| request(link, call::registry_lacks(blobs.clone()), BULK_TIMEOUT))).await?;
    let source =
        BlobSource { bundle: push.bundle, catalogue: push.bundle.map(|bundle| bundle.content().1), generation };
    // Blobs that the bundle omits must exist on one of the hosts, possibly a reachable one that is not pushed to.
    let unavailable =
        blobs.keys().filter(|digest| !source.has(digest) && lacking.iter().all(|missing| missing.contains_key(digest)));
    let unavailable = push.catalogue.items_using(&unavailable.cloned().collect());
    if !unavailable.is_empty()
        && cluster.bootstrap_hosts().iter().filter(|host| fleet.links.contains_key(&host.name)).count() == links.len()
    {
        return Err(Note::new("bootstrap-left-out").with("names", abbreviated_list(&unavailable)).into());
    }
    // A loop, because the compiler cannot prove that the future is `Send` if a closure returns the transfers.
    let mut transfers = Vec::new();
    for (link, lacking) in links.iter().zip(&lacking) {
        let wanted: Vec<_> = lacking
            .iter()
            .filter(|(digest, _)| source.has(digest))
            .map(|(d, offset)| (d.clone(), blobs[d], *offset))
            .collect();
        on_progress(PushEvent::Lacks {
            host: link.host.as_str(),
            bytes: wanted.iter().map(|(_, size, offset)| size - offset).sum(),
        });
        transfers.push(source.send_all(link, wanted, on_progress));
    }
    try_join_all(transfers).await?;
    let needs_peer = links.iter().zip(&lacking).filter(|(_, lacking)| lacking.keys().any(|digest| !source.has(digest)));
    try_join_all(needs_peer.map(|(link, _)| request(link, call::registry_borrow(blobs.clone()), BULK_TIMEOUT))).await?;
    try_join_all(links.iter().map(|link| request(link, call::registry_stage(generation.clone()), BULK_TIMEOUT)))
        .await?;
    // Always flip the hosts in the same order, so that one of two concurrent pushes is refused before its first flip.
    let flip = |link| request(link, call::registry_flip(generation.clone()), BULK_TIMEOUT);
    let (first, second) = links.split_at(links.len().min(1));
    try_join_all(first.iter().map(flip)).await?;
    on_progress(PushEvent::Activated);
    // A host of the pair would stop serving if it learned the new generation number before its own flip. All other
    // hosts are notified immediately, because the second host may be lost.
    let notify = |later: bool| {
        let is_due = move |host: &HostName| second.iter().any(|link| link.host == *host) == later;
        fleet::call_each(&fleet.links, QUERY_TIMEOUT, move |host| {
            is_due(host).then_some(call::registry_pushed(generation.number))
        })
    };
    let (flipped, _) = tokio::join!(try_join_all(second.iter().map(flip)), notify(false));
    notify(true).await;
    flipped?;
    let is_pushed = |host: &&Member| links.iter().any(|link| link.host == host.host);
    let serves = |host: &Member| host.ready && host.generation.as_ref() == Some(generation);
    let seen = probe_pair_until(cluster, fleet, |seen| {
        seen.hosts.iter().filter(is_pushed).all(serves) && !seen.is_unavailable()
    })
    .await?;
    // After the first push, either host may hold the endpoint, so it is moved to the primary.
    let prefers_primary = generation.previous.is_none()
        && push.is_new
        && seen.hosts.iter().all(serves)
        && switch::manages_endpoint(cluster);
    match pair(cluster)?[..] {
        [primary, _] if prefers_primary && seen.hosts.iter().any(|host| host.active && !host.primary) => {
            switch::request_switch(cluster, fleet, primary).await
        }
        _ => Ok(seen),
    }
}

/// The blobs that this machine can send.
struct BlobSource<'a> {
    bundle: Option<&'a Bundle>,
    catalogue: Option<Vec<u8>>,
    generation: &'a Generation,
}

impl BlobSource<'_> {
    fn has(&self, digest: &Digest) -> bool {
        self.bundle.is_some_and(|bundle| bundle.contains_blob(digest) || *digest == self.generation.content.catalogue)
    }

    fn read_range(&self, digest: &Digest, offset: u64) -> Result<Vec<u8>, Note> {
        match (self.bundle, &self.catalogue) {
            (Some(bundle), _) if bundle.contains_blob(digest) => bundle.read_range(digest, offset, CHUNK_SIZE),
            (_, bytes) => Ok(bytes.iter().flatten().skip(offset as usize).take(CHUNK_SIZE as usize).copied().collect()),
        }
    }

    async fn send_all(
        &self,
        link: &Link,
        blobs: Vec<(Digest, u64, u64)>,
        on_progress: &(dyn Fn(PushEvent<'_>) + Sync),
    ) -> Result<(), Error> {
        stream::iter(blobs)
            .map(Ok)
            .try_for_each_concurrent(PARALLEL_BLOBS, |blob| self.send(link, blob, on_progress))
            .await
    }

    async fn send(
        &self,
        link: &Link,
        (digest, size, mut offset): (Digest, u64, u64),
        on_progress: &(dyn Fn(PushEvent<'_>) + Sync),
    ) -> Result<(), Error> {
        let mut resumed = offset > 0;
        loop {
            let put = call::registry_put(digest.clone(), size, offset, self.read_range(&digest, offset)?);
            match request(link, put, BULK_TIMEOUT).await {
                Ok((bytes, is_complete)) => {
                    on_progress(PushEvent::Sent(bytes.saturating_sub(offset)));
                    if is_complete {
                        return Ok(());
                    }
                    offset = bytes;
                }
                // The partial data on the host may have been corrupt, so start over. If that fails too, check the
                // bundle.
                Err(Error::AtHost { note, .. }) if note.code == code::BOOTSTRAP_BLOB_DIFFERS && resumed => {
                    (offset, resumed) = (0, false)
                }
                Err(Error::AtHost { host, note }) if note.code == code::BOOTSTRAP_BLOB_DIFFERS => {
                    self.bundle.map_or(Ok(()), |bundle| bundle.fail_if_damaged(&[digest].into()))?;
                    return Err(Error::AtHost { host, note });
                }
                Err(error) => return Err(error),
            }
        }
    }
}
