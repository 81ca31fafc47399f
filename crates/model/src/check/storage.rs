//! Shared storage: one kind, the hosts that it needs, and where it is mounted.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::fields::{check_format, len_i64, refuse_keys_requiring};
use super::hosts::{self, CheckedHost};
use super::paths::is_safe_path;
use super::{Findings, fields, names};
use crate::kubernetes::Kubernetes;
use crate::platform::{Platform, PlatformKind};
use crate::problem::Problem;
use crate::service::{Program, Service};
use crate::storage::{Export, Glusterfs, Mount, NfsServer, NfsVersion, ReplicaSet, Storage};
use crate::types::{HostName, Role};
use crate::yaml::At;
use crate::{codes, raw, reserved};

/// More GlusterFS replicas would slow down every write without adding safety.
const MAX_REPLICAS: i64 = 9;
const DEFAULT_BRICK_DIR: &str = "/srv/glusterfs";
const DEFAULT_NFS_DIR: &str = "/srv/nfs";
/// Directories that a host needs to boot, or that Quorate needs before any storage is mounted.
const RESERVED_DIRS: [&str; 14] = [
    "/bin",
    "/boot",
    "/dev",
    "/etc",
    "/lib",
    "/proc",
    "/run",
    "/sbin",
    "/sys",
    "/tmp",
    "/usr",
    reserved::DATABASE_DATA_DIR,
    "/var/lib/quorate",
    "/var/tmp",
];
/// Maximum number of hosts that are considered for each arbiter.
const MAX_ARBITER_CANDIDATES: usize = 64;

/// Validates the `storage` section. With `for_pods`, the default mount also covers the Kubernetes nodes.
pub(super) fn check(
    at: &At<raw::Storage>,
    hosts: &[CheckedHost<'_>],
    platform: Option<Platform>,
    for_pods: bool,
    found: &mut Findings,
) -> Option<Storage> {
    let raw = &at.value;
    let kinds =
        [("glusterfs", raw.glusterfs.is_some()), ("nfs", raw.nfs.is_some()), ("external", raw.external.is_some())];
    let configured: Vec<&str> = kinds.into_iter().filter_map(|(key, is_set)| is_set.then_some(key)).collect();
    if configured.len() > 1 {
        found.add(codes::STORAGE_KIND_SEVERAL.at(at.span).arg("kinds", configured.join(", ")));
        return None;
    }
    if raw.glusterfs.is_none() && raw.nfs.is_none() && raw.external.as_ref().is_none_or(|at| at.value.export.is_none())
    {
        let needed = if raw.external.is_some() { "export" } else { "glusterfs" };
        refuse_keys_requiring(needed, [("mounts", raw.mounts.as_ref().map(|at| at.span))], found);
    }
    let nfs_mounts = |found: &mut Findings| match &raw.mounts {
        Some(at) => mounts(at, None, hosts, found),
        None => vec![default_mount(hosts, platform, for_pods, &Role::ALL)],
    };
    if let Some(At { value: external, .. }) = &raw.external {
        names::check_server(&external.address, found);
        let export = export(external, found).map(|export| Export { mounts: nfs_mounts(found), ..export });
        return Some(Storage::External { address: external.address.value.clone(), export });
    }
    if let Some(glusterfs) = &raw.glusterfs {
        let volume = self::glusterfs(glusterfs, hosts, found)?;
        let mounts = match &raw.mounts {
            Some(at) => mounts(at, Some(&volume.directory), hosts, found),
            None => vec![default_mount(hosts, platform, for_pods, &[Role::Storage])],
        };
        return Some(Storage::Glusterfs(Glusterfs { mounts, ..volume }));
    }
    let Some(nfs) = &raw.nfs else {
        let empty = found.find_empty_key(at.span, &["glusterfs", "nfs"]);
        found.add(codes::STORAGE_KIND_NONE.at(at.span).arg("empty", empty));
        return None;
    };
    let members = storage_hosts(hosts)?;
    if members.len() != 1 {
        found.add(with_member_spans(codes::NFS_COUNT.at(nfs.span), &members));
    }
    let server = NfsServer {
        host: members.first().map_or("", |host| host.name()).into(),
        directory: nfs.value.directory.as_ref().map_or_else(|| DEFAULT_NFS_DIR.to_owned(), |at| directory(at, found)),
        system_disk: nfs.value.system_disk.as_ref().is_some_and(|at| at.value),
        mounts: nfs_mounts(found),
    };
    if let Some(mount) = server.mounts.iter().find(|mount| is_nested(&mount.path, &server.directory)) {
        found.add(codes::MOUNT_IN_SERVER.at(nfs.span).arg("path", &mount.path).arg("directory", &server.directory));
    }
    Some(Storage::Nfs(server))
}

/// Whether the kernel accepts this NFS mount option, and it cannot cause lost writes or locks.
fn is_safe_nfs_option(option: &str) -> bool {
    let Some((name, value)) = option.split_once('=') else {
        return ["hard", "noac", "noresvport", "resvport"].contains(&option);
    };
    let range = match name {
        "lookupcache" => return ["all", "none", "pos", "positive"].contains(&value),
        "actimeo" => 0..=86_400,
        "nconnect" => 1..=16,
        "mountport" | "port" | "retrans" | "timeo" => 1..=65_535,
        "rsize" | "wsize" => 1024..=1 << 24,
        _ => return false,
    };
    // The kernel reads a number with a leading zero as octal.
    value.parse::<u32>().is_ok_and(|number| range.contains(&number) && number.to_string() == value)
}

fn export(raw: &raw::ExternalStorage, found: &mut Findings) -> Option<Export> {
    let Some(at) = &raw.export else {
        let spans = [raw.version.as_ref().map(|at| at.span), raw.options.as_ref().map(|at| at.span)];
        refuse_keys_requiring("export", ["version", "options"].into_iter().zip(spans), found);
        return None;
    };
    let path = at.value.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(&at.value);
    // A NAS administrator can choose any name for a share.
    let is_valid = path.starts_with('/') && !path.chars().any(|c| c.is_control() || c.is_whitespace());
    let mut seen = BTreeSet::new();
    let option = |at: &At<String>| {
        let name = at.value.split('=').next().unwrap_or_default().to_owned();
        let what = if name.ends_with("vers") { "vers" } else { "option" };
        check_format(what, &at.value, at.span, is_safe_nfs_option(&at.value) && seen.insert(name), found)
    };
    Some(Export {
        options: raw.options.iter().flat_map(|at| &at.value).map(option).collect(),
        path: check_format("export", path, at.span, is_valid, found),
        version: fields::parse_keyword("version", raw.version.as_ref(), &NfsVersion::ALL, NfsVersion::as_str, found),
        mounts: vec![],
    })
}

fn glusterfs(at: &At<raw::Glusterfs>, hosts: &[CheckedHost<'_>], found: &mut Findings) -> Option<Glusterfs> {
    let requested = match &at.value.replicas {
        Some(replicas) => Some(found.number::<usize>("replicas", replicas, 2, MAX_REPLICAS)?),
        None => None,
    };
    let members = storage_hosts(hosts)?;
    let count = members.len();
    if count < 2 {
        found.add(with_member_spans(codes::GLUSTERFS_FEW.at(at.span), &members));
        return None;
    }
    // With three replicas, two keep quorum if the third is partitioned. Two replicas have no such majority.
    let replicas = requested.unwrap_or(if count.is_multiple_of(3) { 3 } else { 2 });
    if !count.is_multiple_of(replicas) {
        let span = at.value.replicas.as_ref().map_or(at.span, |r| r.span);
        found.add(with_member_spans(codes::GLUSTERFS_REPLICAS.at(span), &members).arg("replicas", replicas));
        return None;
    }
    let raw = &at.value;
    let groups: Vec<_> = members.chunks(replicas).collect();
    let arbiters = match &raw.arbiters {
        Some(at) => check_arbiters(at, replicas, groups.len(), hosts, found),
        None if replicas == 2 => choose_arbiters(&groups, hosts),
        None => vec![],
    };
    let mut arbiters = arbiters.into_iter();
    let set =
        |group: &&[&CheckedHost<'_>]| ReplicaSet { copies: names_of(group.iter().copied()), arbiter: arbiters.next() };
    Some(Glusterfs {
        replicas,
        sets: groups.iter().map(set).collect(),
        may_split: raw.arbiters.as_ref().is_some_and(|at| at.value.is_empty()),
        directory: raw.directory.as_ref().map_or_else(|| DEFAULT_BRICK_DIR.to_owned(), |at| directory(at, found)),
        system_disk: raw.system_disk.as_ref().is_some_and(|at| at.value),
        tls: raw.tls.as_ref().is_none_or(|at| at.value),
        mounts: vec![],
    })
}

fn names_of<'h>(hosts: impl Iterator<Item = &'h CheckedHost<'h>>) -> Vec<HostName> {
    hosts.map(|host| host.name().into()).collect()
}

/// Chooses a non-storage host as the arbiter of each replica pair. Prefers the fewest failure domains shared with the
/// pair, then control hosts, which are least likely to be removed, then file order. Empty if there are too few hosts.
fn choose_arbiters(pairs: &[&[&CheckedHost<'_>]], hosts: &[CheckedHost<'_>]) -> Vec<HostName> {
    let mut free: Vec<_> = hosts.iter().filter(|host| !host.roles.contains(&Role::Storage)).collect();
    free.sort_by_key(|host| !host.roles.contains(&Role::Control));
    free.reverse();
    let choose = |pair: &&[&CheckedHost<'_>]| {
        let shared = |host: &CheckedHost<'_>| pair.iter().map(|other| host.shared_domains(other)).sum::<usize>();
        let (index, _) =
            free.iter().enumerate().rev().take(MAX_ARBITER_CANDIDATES).min_by_key(|(_, host)| shared(host))?;
        Some(free.remove(index).name().into())
    };
    pairs.iter().map(choose).collect::<Option<_>>().unwrap_or_default()
}

fn check_arbiters(
    at: &At<Vec<At<String>>>,
    replicas: usize,
    pairs: usize,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Vec<HostName> {
    if replicas != 2 {
        refuse_keys_requiring("replicas: 2", [("arbiters", Some(at.span))], found);
    } else if !at.value.is_empty() && at.value.len() != pairs {
        found.add(codes::ARBITERS_COUNT.at(at.span).arg("count", len_i64(&at.value)).arg("pairs", pairs));
    }
    names::check_unique("host", &at.value, found);
    let free: BTreeSet<&str> =
        hosts.iter().filter(|h| !h.roles.contains(&Role::Storage)).map(CheckedHost::name).collect();
    for name in at.value.iter().filter(|name| !free.contains(name.value.as_str())) {
        let nearest = found.nearest(&name.value, free.iter().copied());
        found.add(codes::ARBITER_HOST.at(name.span).arg("name", &name.value).arg("nearest", nearest));
    }
    at.value.iter().map(|name| name.value.as_str().into()).collect()
}

fn is_nested(one: &str, other: &str) -> bool {
    Path::new(one).starts_with(other) || Path::new(other).starts_with(one)
}

fn directory(at: &At<String>, found: &mut Findings) -> String {
    let path = at.value.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(&at.value);
    let taken = RESERVED_DIRS.into_iter().chain(reserved::etcd_directories()).any(|reserved| is_nested(path, reserved));
    check_format("directory", path, at.span, is_safe_path(path) && !taken, found)
}

fn default_mount(
    hosts: &[CheckedHost<'_>],
    platform: Option<Platform>,
    for_pods: bool,
    default_roles: &[Role],
) -> Mount {
    let (path, roles): (_, &[Role]) = match platform.map(|platform| platform.kind) {
        Some(PlatformKind::Rainbond) => ("/grdata", &[Role::Control, Role::Compute]),
        _ => ("/shared", default_roles),
    };
    let nodes = if for_pods { Kubernetes::node_roles(platform) } else { vec![] };
    Mount {
        path: path.to_owned(),
        hosts: names_of(hosts.iter().filter(|host| host.has_any_role(roles) || host.has_any_role(&nodes))),
    }
}

fn mounts(
    at: &At<Vec<raw::Mount>>,
    bricks: Option<&str>,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Vec<Mount> {
    if at.value.is_empty() {
        found.add(codes::MOUNT_NOWHERE.at(at.span));
    }
    let mut taken: BTreeMap<&str, String> = BTreeMap::new();
    let mut mounts = Vec::new();
    for raw in &at.value {
        let path = directory(&raw.path, found);
        if let Some(bricks) = bricks.filter(|bricks| is_nested(&path, bricks)) {
            found.add(codes::MOUNT_IN_BRICK.at(raw.path.span).arg("path", &path).arg("directory", bricks));
        }
        let roles: Vec<_> = raw.roles.iter().flat_map(|at| &at.value).map(|at| hosts::role(at, found)).collect();
        let Some(roles) = roles.into_iter().collect::<Option<Vec<_>>>() else { continue };
        let mounting_hosts: Vec<_> =
            hosts.iter().filter(|host| raw.roles.is_none() || host.has_any_role(&roles)).collect();
        if mounting_hosts.is_empty() {
            found.add(codes::MOUNT_NOWHERE.at(raw.roles.as_ref().map_or(raw.path.span, |at| at.span)));
        }
        if let Some((host, other)) = mounting_hosts.iter().find_map(|host| taken.get_key_value(host.name())) {
            found.add(codes::MOUNT_TWICE.at(raw.path.span).arg("host", host).arg("other", other));
        }
        taken.extend(mounting_hosts.iter().map(|host| (host.name(), path.clone())));
        mounts.push(Mount { path, hosts: names_of(mounting_hosts.into_iter()) });
    }
    mounts
}

/// Marks services whose containers have a volume on the shared storage, and refuses services that need the storage on a
/// host that does not mount it.
pub(super) fn check_dependent_services(
    services: &mut [Service],
    raw: &[raw::Service],
    storage: Option<&Storage>,
    found: &mut Findings,
) {
    let mounts = storage.map_or(&[][..], Storage::mounts);
    let mounted: BTreeSet<&HostName> = mounts.iter().flat_map(|mount| &mount.hosts).collect();
    for service in services {
        // The singleton check reports a singleton service without GlusterFS.
        let is_reported_elsewhere = service.is_singleton() && !matches!(storage, Some(Storage::Glusterfs(_)));
        let unmounted = service.hosts().iter().find(|host| !mounted.contains(host)).cloned();
        let Some(run) = &mut service.run else { continue };
        if let Program::Image { volumes, .. } = &run.program {
            let shared = |path: &str| mounts.iter().any(|mount| Path::new(path).starts_with(&mount.path));
            run.storage |= volumes.iter().filter_map(|volume| volume.split(':').next()).any(shared);
        }
        let declared = || raw.iter().find(|raw| raw.name.value == service.name);
        if let Some((host, raw)) =
            unmounted.filter(|_| run.storage && !is_reported_elsewhere).and_then(|host| Some((host, declared()?)))
        {
            found.add(codes::SERVICE_UNMOUNTED.at(raw.name.span).arg("service", &service.name).arg("host", host));
        }
    }
}

/// The hosts with the role `storage`. `None` if any host has invalid roles.
fn storage_hosts<'h, 'a>(hosts: &'h [CheckedHost<'a>]) -> Option<Vec<&'h CheckedHost<'a>>> {
    let roles_are_valid = !hosts.iter().any(|h| h.has_invalid_roles);
    roles_are_valid.then(|| hosts.iter().filter(|h| h.roles.contains(&Role::Storage)).collect())
}

fn with_member_spans(mut finding: Problem, members: &[&CheckedHost<'_>]) -> Problem {
    for member in members {
        finding = finding.related(member.raw.roles.span, member.name());
    }
    finding.arg("count", members.len())
}
