//! Resources that bricks and mounts share: the GlusterFS package, the certificate and the volume files.

use minijinja::{Value, context};
use model::{Cluster, Glusterfs, HostName, ReplicaSet};
use wire::engines::Image;
use wire::query::{self, Query};
use wire::storage::{
    CERTIFICATE, CLIENT_PROGRAM, IMAGE_COMMAND_PREFIX, PORT, VOLUME, VOLUME_ID, brick_host_name, subvolume,
};
use wire::{FactQuery, Note, Resource, UnitTrigger};

use super::watcher;
use crate::component::{HostFacts, Package};
use crate::shared::{credentials, directory, images, placement, render};

pub(super) const PACKAGE: Package =
    Package { directories: "d /var/log/glusterfs 0755 root root\n", ..Package::plain(wire::storage::PACKAGE) };
/// Seconds after which clients give up on an unresponsive brick. The default of 42 stalls all writers for a minute.
const PING_TIMEOUT_S: u32 = 5;

fn client_query() -> Query<bool> {
    query::exists(CLIENT_PROGRAM)
}

fn fuse_query() -> Query<bool> {
    query::exists("/dev/fuse")
}

pub(super) fn queries() -> [FactQuery; 2] {
    [client_query().into(), fuse_query().into()]
}

/// Why GlusterFS cannot run on a host.
pub(super) fn missing_prerequisite(at: HostFacts<'_>) -> Option<Note> {
    (at.fact(&fuse_query()) == Some(&false)).then(|| Note::new("glusterfs-no-fuse"))
}

/// Makes the units run the engine image's binaries if the host has none of its own. `remark` is appended to the unit
/// files.
pub(super) fn with_image_binaries(
    resources: Vec<Resource>,
    image: &Image,
    packages: &[Package],
    remark: &str,
) -> Vec<Resource> {
    if !resources.contains(&Resource::package(PACKAGE.name)) {
        return resources;
    }
    let (host_command, in_image_command) = (
        format!("ExecStart={CLIENT_PROGRAM}"),
        format!("ExecStart={} {CLIENT_PROGRAM}", IMAGE_COMMAND_PREFIX.join(" ")),
    );
    // These commands enter the image and bind-mount the host's files themselves.
    let mut resources = images::with_image(resources, image, &wire::engines::HostLinks::default(), packages);
    for resource in &mut resources {
        if let Resource::File { content, .. } = resource
            && content.contains(&host_command)
        {
            *content = content.replace(&host_command, &in_image_command) + remark;
        }
    }
    resources
}

/// The replica set of a host's brick, and the brick's position in the volume.
pub(super) fn brick_position<'v>(volume: &'v Glusterfs, host: &HostName) -> Option<(&'v ReplicaSet, usize)> {
    let place = volume.bricks().position(|brick| brick == host)?;
    Some((volume.sets.get(place / volume.sets.first()?.bricks().count())?, place))
}

/// The resources that both bricks and mounts need in `dir`.
pub(super) fn common_resources(
    at: HostFacts<'_>,
    volume: &Glusterfs,
    dir: &str,
    triggers: Vec<UnitTrigger>,
) -> Vec<Resource> {
    let certificate = || {
        credentials::certificate(at, (dir, CERTIFICATE), "root", format!("{}.{CERTIFICATE}", at.host.name), triggers)
    };
    // A host keeps its own GlusterFS even if there is an image, because switching would break every open file.
    let has_own = at.fact(&client_query()) == Some(&true) && !PACKAGE.is_from_image(&at.facts.owned);
    let package = (!has_own).then(|| Resource::package(PACKAGE.name));
    let mut resources: Vec<_> = package.into_iter().collect();
    resources.push(directory(dir, "root", "root", 0o755));
    resources.extend(volume.tls.then(certificate).map(Resource::Certificate));
    resources.push(watcher::configuration(at, dir));
    resources
}

/// Renders a volume file for a host whose certificate is in `dir`.
pub(super) fn render_volume_file(
    template: &str,
    at: HostFacts<'_>,
    volume: &Glusterfs,
    dir: &str,
    more: Value,
) -> String {
    let family = if at.host.address.is_ipv6() { "inet6" } else { "inet" };
    let transport =
        render(include_str!("transport.vol.j2"), context! { tls => volume.tls, dir, name => CERTIFICATE, family });
    let node = brick_position(volume, &at.host.name).map(|(_, place)| format!("{}{place:012x}", &VOLUME_ID[..24]));
    let transport = transport.trim_end();
    let values = context! { volume => VOLUME, id => VOLUME_ID, port => PORT, tls => volume.tls, transport, node, more };
    render(template, values)
}

/// The purpose of a client volume file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ClientKind {
    Files,
    /// Like `Files`, but addresses bricks by name ([`hosts_lines`]), because a brick's host can be replaced while the
    /// volume is mounted.
    Mount,
    /// The self-heal daemon of this host's replica set.
    Heal,
    /// Notifies the peers of a new brick. See [`wire::storage::JOIN_VOLFILE`].
    Join,
    /// Connects only to the brick at this position.
    SingleBrick(usize),
}

pub(super) fn client_volume_file(at: HostFacts<'_>, volume: &Glusterfs, dir: &str, kind: ClientKind) -> String {
    let brick = |(position, host): (usize, &HostName)| {
        let (host, address) = match kind {
            ClientKind::Mount => (None, brick_host_name(position)),
            _ => (Some(host.as_str()), at.cluster.host(host)?.address.to_string()),
        };
        Some(context! { name => subvolume(position), host, address })
    };
    let alone = if let ClientKind::SingleBrick(position) = kind { Some(position) } else { None };
    let replicate = |number: usize| format!("{VOLUME}-replicate-{number}");
    let set = |(number, set): (usize, &ReplicaSet)| {
        let places = number * set.bricks().count()..;
        let wanted = |(position, _): &(usize, &HostName)| alone.is_none_or(|alone| alone == *position);
        let bricks: Vec<_> = places.zip(set.bricks()).filter(wanted).filter_map(brick).collect();
        context! { name => replicate(number), bricks, arbiter => set.arbiter.is_some(), quorum => placement::brick_quorum(set) }
    };
    let (heal, join) = (kind == ClientKind::Heal, kind == ClientKind::Join);
    let whole = matches!(kind, ClientKind::Files | ClientKind::Mount);
    let own = volume.sets.iter().position(|set| set.bricks().any(|b| *b == at.host.name)).filter(|_| !whole);
    let wanted = |(number, _): &(usize, &ReplicaSet)| own.is_none_or(|own| own == *number);
    let sets: Vec<_> = volume.sets.iter().enumerate().filter(wanted).map(set).collect();
    let top = alone.map(subvolume).or(own.map(replicate)).unwrap_or_else(|| format!("{VOLUME}-md-cache"));
    let more = context! { sets, heal, join, whole, top, alone => alone.is_some(), ping_timeout => PING_TIMEOUT_S };
    render_volume_file(include_str!("client.vol.j2"), at, volume, dir, more)
}

/// Lines for /etc/hosts.
pub(super) fn hosts_lines(cluster: &Cluster, volume: &Glusterfs) -> String {
    let line = |(place, host)| Some(format!("{} {}\n", cluster.host(host)?.address, brick_host_name(place)));
    volume.bricks().enumerate().filter_map(line).collect()
}

pub(super) fn join_names<'h>(hosts: impl Iterator<Item = &'h HostName>) -> String {
    hosts.map(HostName::as_str).collect::<Vec<_>>().join(", ")
}
