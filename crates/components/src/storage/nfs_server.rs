//! The cluster's single NFS server: nfs-ganesha on a local directory of the only storage host (R517-6).

use std::net::SocketAddr;

use minijinja::context;
use model::reserved::NFS_PORT;
use model::{Cluster, Host, Kubernetes, NfsServer};
use wire::engines::Image;
use wire::query::{self, Query};
use wire::storage::MOUNT_UNIT;
use wire::storage::nfs_server::{
    CONFIGURATION, CONFIGURATION_DIR, CREATE_FLAG, GANESHA_CONFIGURATION, PID_FILE, Server, UNIT,
};
use wire::{DirectoryFacts, FactQuery, Fault, Note, Probe, ProbeKind, Resource, UnitEffect};

use super::ganesha::{self, VFS};
use crate::component::*;
use crate::shared::ids::{self, NFS as ID};
use crate::shared::{agent_config, capacity, directory, images, plain_file, probe, render, trigger, unit_with_file};

pub struct Nfs;
declare_component!(Nfs, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

const DESCRIPTOR: Descriptor = Descriptor {
    packages: &[VFS.package],
    // The agent's step installs the binary that the unit runs.
    order: Order { after: &[ids::IDENTITY, ids::AGENT], needs_bundle: true, ..Order::ANY },
    refusals_are_per_host: true,
    processes: &["ganesha.nfsd"],
    ..Descriptor::stateful::<Nfs>(ID, Rollout::OneByOne, UNIT)
};

fn paths(server: &NfsServer) -> Server {
    Server { directory: server.directory.as_str().into() }
}

fn files_query(server: &NfsServer) -> Query<DirectoryFacts> {
    query::directory(paths(server).export_dir())
}

/// The addresses that may mount the export: hosts with a mount, and the nodes of a platform, whose pods mount it directly.
fn clients(cluster: &Cluster, server: &NfsServer) -> Vec<String> {
    let node_roles = cluster.platform.map(|platform| Kubernetes::node_roles(Some(platform))).unwrap_or_default();
    let is_client = |host: &&Host| {
        server.mounts.iter().any(|mount| mount.hosts.contains(&host.name))
            || node_roles.iter().any(|role| host.roles.contains(role))
    };
    cluster.hosts.iter().filter(is_client).map(|host| host.address.to_string()).collect()
}

fn nfs_probe(host: &Host) -> Probe {
    probe(ID, "answers", ProbeKind::Nfs { address: SocketAddr::new(host.address, NFS_PORT) })
}

/// Whether the `previous` cluster stored its shared files on another machine than the `current` NFS server.
fn was_served_elsewhere(previous: &Cluster, current: &Cluster, is_reinstalled: bool) -> bool {
    let server = |cluster: &Cluster| cluster.host(&cluster.nfs_server()?.host).map(|it| (it.name.clone(), it.address));
    previous.storage.is_some() && (is_reinstalled || server(previous) != server(current))
}

/// Whether the cluster has ever had shared files. Checking the mounts is not enough: pods can mount the export
/// directly, and a former server may have been its own only client.
fn has_had_files(view: ClusterFacts<'_>, server: &NfsServer) -> bool {
    if view.facts.keys().any(|host| view.has_ever_started(host, MOUNT_UNIT)) {
        return true;
    }
    let states = view.facts.values().filter_map(|facts| facts.state.as_ref());
    let Some(state) = states.max_by_key(|state| (state.version(), state.left.len())) else { return false };
    // A successor can have the name and the address of the former server.
    let is_blank = view.facts.get(&server.host).is_some_and(|facts| facts.owned.is_empty());
    let is_deployed = view.facts.values().any(|facts| facts.progress.generation.is_some());
    let is_reinstalled = (is_blank && is_deployed) || state.left.iter().any(|host| host == server.host.as_str());
    let mut earlier = std::iter::once(&state.file).chain(&state.previous).filter_map(|text| model::parse(text).ok());
    earlier.any(|previous| was_served_elsewhere(&previous, view.cluster, is_reinstalled))
}

/// An empty export is created only for a cluster that has never had shared files.
fn plan_start(view: ClusterFacts<'_>, server: &NfsServer) -> Option<Start> {
    let files = view.fact(&server.host, &files_query(server))?;
    let note = |code: &str| Note::new(code).with("path", paths(server).export_dir().display());
    Some(if view.has_ever_started(&server.host, UNIT) {
        if files.exists { Start::Plain } else { Start::Deferred(note("nfs-data-missing")) }
    } else if files.own_disk && !server.system_disk {
        Start::Refused(Note::new("nfs-on-system-disk").with("directory", &server.directory))
    } else if files.exists {
        Start::Plain
    } else if has_had_files(view, server) {
        Start::Refused(note("nfs-data-not-migrated"))
    } else {
        Start::WithFlags {
            flags: vec![Resource::Flag { path: CREATE_FLAG.into(), content: String::new() }],
            after: vec![],
        }
    })
}

impl Component for Nfs {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.nfs_server().and_then(|server| cluster.host(&server.host)).into_iter().collect()
    }

    fn queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        cluster
            .nfs_server()
            .map(|server| vec![files_query(server).into(), VFS.installed_query().into()])
            .unwrap_or_default()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(server) = at.cluster.nfs_server() else { return vec![] };
        let (paths, export) = (paths(server), format!("{CONFIGURATION_DIR}/export.conf"));
        let values = context! {
            cluster => at.cluster.name.as_str(), clients => clients(at.cluster, server), export => export.as_str(),
            path => paths.export_dir().display().to_string(), state => paths.recovery_dir().display().to_string(), bricks => false,
            directory => server.directory.as_str(), program => wire::PROGRAM, pid => PID_FILE,
        };
        let text = |template| render(template, values.clone());
        let restart = || trigger(UNIT, UnitEffect::Restart);
        let mut resources = Vec::from_iter(VFS.package_resource(at));
        resources.extend([
            directory(CONFIGURATION_DIR, "root", "root", 0o755),
            plain_file(CONFIGURATION, agent_config::to_json(&paths), restart()),
            plain_file(&export, text(include_str!("export.conf.j2")), trigger(UNIT, UnitEffect::Reload)),
            plain_file(GANESHA_CONFIGURATION, text(include_str!("ganesha.conf.j2")), restart()),
        ]);
        let [unit_file, unit] = unit_with_file(UNIT, text(include_str!("quorate-nfs.service.j2")), UnitEffect::Restart);
        resources.extend([unit_file, ganesha::packaged_unit_disabled(), unit]);
        resources
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, packages: &[Package]) -> Option<Vec<Resource>> {
        let mut resources = self.desired(at);
        if VFS.is_from_image(at, image) {
            resources = images::packages_from_image(resources, image, packages);
            images::bind_usr(&mut resources, at, &wire::engines::directory(&image.digest), UNIT, true);
            resources.sort_by_key(Resource::is_unit);
        }
        Some(resources)
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(NFS_PORT, Caller::Peers)]
    }
}

impl Preflight for Nfs {
    /// Removing the server's host is allowed here, so that a lost server can be replaced. The availability check
    /// refuses to remove a working server, and a new server does not start without the files.
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        let previous = before.nfs_server()?;
        let keeps_data = |current: &NfsServer| {
            current.directory == previous.directory
                && (current.host == previous.host || after.host(&previous.host).is_none())
        };
        let refusal =
            || Note::new("nfs-data-stays").with("host", &previous.host).with("directory", &previous.directory);
        (!after.nfs_server().is_some_and(keeps_data)).then(refusal)
    }
}

impl Membership for Nfs {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let start = view.cluster.nfs_server().and_then(|server| Some((server.host.clone(), plan_start(view, server)?)));
        MembershipPlan { starts: start.into_iter().collect(), ..MembershipPlan::default() }
    }

    fn liveness_probe(&self, _cluster: &Cluster, lost: &Host) -> Option<Probe> {
        // Clients would keep writing to a live server until they are remounted.
        Some(nfs_probe(lost))
    }
}

impl FailureModel for Nfs {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        self.hosts(cluster).iter().map(|host| (Capability::Storage, Rule::up(ID, &host.name))).collect()
    }

    fn failure_modes(&self, cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, cluster.nfs_server().map(|server| server.directory.as_str()))
    }
}

impl Monitoring for Nfs {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let disk = cluster.nfs_server().map(|server| capacity::disk_probe(ID, &server.directory));
        std::iter::once(nfs_probe(host)).chain(disk).collect()
    }

    fn readiness_probes(&self, _cluster: &Cluster, host: &Host) -> Vec<Probe> {
        vec![nfs_probe(host)]
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        cluster.nfs_server().map(|_| capacity::disk_alerts(ID)).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: a, address: 10.88.0.11, roles: [control] }
    - { name: b, address: 10.88.0.12, roles: [storage] }
    - { name: c, address: 10.88.0.13, roles: [compute] }
  storage: { nfs: {}, mounts: [{ path: /shared, roles: [storage] }] }
";

    #[test]
    fn a_reinstalled_renamed_or_moved_nfs_server_counts_as_another_machine() {
        let current = model::parse(FILE).unwrap();
        let changed = |from: &str, to: &str| model::parse(&FILE.replace(from, to)).unwrap();
        let mut without_storage = current.clone();
        without_storage.storage = None;
        for (case, previous, is_reinstalled, expected) in [
            ("interrupted deployment", current.clone(), false, false),
            ("storage added", without_storage, true, false),
            ("reinstalled", current.clone(), true, true),
            ("another name", changed("name: b", "name: d"), false, true),
            ("another address", changed("10.88.0.12", "10.88.0.14"), false, true),
        ] {
            assert_eq!(was_served_elsewhere(&previous, &current, is_reinstalled), expected, "{case}");
        }
    }
}
