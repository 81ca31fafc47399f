//! The NFS export's server: nfs-ganesha as a direct client of the bricks. It then uses GlusterFS's file handles, which
//! stay valid after a failover. Those of a FUSE mount would not.

use ipnet::IpNet;
use minijinja::context;
use model::{Cluster, Host, Service};
use wire::engines::Image;
use wire::query::{self, Query};
use wire::service::DIRECTORY;
use wire::singleton::export::{FILES, STATE};
use wire::{Resource, UnitEffect, UnitTrigger};

use crate::component::{HostFacts, Package};
use crate::shared::{plain_file, render};

/// One of nfs-ganesha's storage back ends.
pub(crate) struct Backend {
    pub package: Package,
    /// A file that only this package installs.
    marker: &'static str,
}

pub(crate) const GLUSTER: Backend = Backend {
    package: package("nfs-ganesha-gluster", |cluster| cluster.services.iter().any(Service::is_export)),
    marker: "/etc/ganesha/gluster.conf",
};
/// Exports a local directory, for the [single NFS server](super::nfs_server).
pub(super) const VFS: Backend = Backend {
    package: package("nfs-ganesha-vfs", |cluster| cluster.nfs_server().is_some()),
    marker: "/etc/ganesha/vfs.conf",
};

const fn package(name: &'static str, only_for: fn(&Cluster) -> bool) -> Package {
    Package {
        directories: "d /var/lib/nfs/ganesha 0755 root root -\nd /var/log/ganesha 0755 root root -\n",
        configuration: &["netconfig"],
        only_for: Some(only_for),
        ..Package::plain(name)
    }
}

impl Backend {
    /// Queries whether the back end is installed, which is possible even on a host without a package source.
    pub fn installed_query(&self) -> Query<bool> {
        query::exists(self.marker)
    }

    /// The package resource, unless the back end is preinstalled.
    pub fn package_resource(&self, at: HostFacts<'_>) -> Option<Resource> {
        let has_own = at.fact(&self.installed_query()) == Some(&true) && !self.package.is_from_image(&at.facts.owned);
        (!has_own).then(|| Resource::package(self.package.name))
    }

    /// Whether the host runs the back end from `image`.
    pub fn is_from_image(&self, at: HostFacts<'_>, image: &Image) -> bool {
        self.package_resource(at).is_some() && image.has(self.package.name)
    }
}

/// The package's own unit would take the port at the next boot.
pub(crate) fn packaged_unit_disabled() -> Resource {
    Resource::Unit { name: "nfs-ganesha.service".to_owned(), enabled: false, active: false }
}

fn path(service: &Service, name: &str) -> String {
    format!("{DIRECTORY}/{}/{name}", service.name)
}

fn mount_path<'c>(cluster: &'c Cluster, host: &Host) -> &'c str {
    cluster.storage.as_ref().and_then(|storage| storage.mount_on(&host.name)).unwrap_or_default()
}

pub(crate) fn command(cluster: &Cluster, host: &Host, service: &Service) -> Vec<String> {
    [wire::PROGRAM, "storage", "serve-export", &path(service, "ganesha.conf"), mount_path(cluster, host)]
        .map(str::to_owned)
        .into()
}

pub(crate) fn files(
    cluster: &Cluster,
    host: &Host,
    service: &Service,
    clients: &[IpNet],
    restart: &[UnitTrigger],
) -> [Resource; 2] {
    let bricks = cluster.glusterfs().into_iter().flat_map(|volume| volume.bricks());
    let bricks: Vec<_> = bricks.filter_map(|host| Some(cluster.host(host)?.address.to_string())).collect();
    let client =
        |net: &IpNet| if net.prefix_len() == net.max_prefix_len() { net.addr().to_string() } else { net.to_string() };
    let values = context! {
        cluster => cluster.name.as_str(), state => format!("{}/{STATE}", mount_path(cluster, host)), path => format!("/{FILES}"), bricks,
        volume => wire::storage::VOLUME, export => path(service, "export.conf"),
        clients => clients.iter().map(client).collect::<Vec<_>>(),
    };
    let reload =
        restart.iter().map(|trigger| UnitTrigger { unit: trigger.unit.clone(), effect: UnitEffect::Reload }).collect();
    [
        plain_file(&path(service, "export.conf"), render(include_str!("export.conf.j2"), values.clone()), reload),
        plain_file(&path(service, "ganesha.conf"), render(include_str!("ganesha.conf.j2"), values), restart.to_vec()),
    ]
}
