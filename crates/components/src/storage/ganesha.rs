//! The NFS export's server: nfs-ganesha as a client of the bricks. Handles of files are then GlusterFS's own, and stay good on
//! the next host; through the mount they would not.

use ipnet::IpNet;
use minijinja::context;
use model::Service;
use wire::query::{self, Query};
use wire::service::DIRECTORY;
use wire::singleton::export::{FILES, STATE};
use wire::{Resource, Touch, UnitEffect};

use crate::component::At;
use crate::installed::Package;
use crate::service::values::Values;
use crate::shared::files::plain_file;
use crate::shared::render::render;

pub(crate) const PACKAGE: Package = Package {
    directories: "d /var/lib/nfs/ganesha 0755 root root -\nd /var/log/ganesha 0755 root root -\n",
    configuration: &["netconfig"],
    only_for: Some(|cluster| cluster.services.iter().any(Service::is_export)),
    ..Package::plain("nfs-ganesha-gluster")
};
/// The package's own, which would take the port at the next boot.
pub(crate) const UNIT: &str = "nfs-ganesha.service";

/// A host without a package source may have it all the same.
pub(crate) fn installed() -> Query<bool> {
    query::exists("/etc/ganesha/gluster.conf")
}

pub(crate) fn package(at: At<'_>) -> Option<Resource> {
    let has_own = at.fact(&installed()) == Some(&true) && !PACKAGE.is_taken(&at.facts.owned);
    (!has_own).then(|| Resource::package(PACKAGE.name))
}

fn path(of: Values<'_>, name: &str) -> String {
    format!("{DIRECTORY}/{}/{name}", of.service.name)
}

fn mount(of: Values<'_>) -> &str {
    of.cluster.storage.as_ref().and_then(|storage| storage.mount_on(&of.host.name)).unwrap_or_default()
}

pub(crate) fn command(of: Values<'_>) -> Vec<String> {
    [wire::PROGRAM, "storage", "serve-export", &path(of, "ganesha.conf"), mount(of)].map(str::to_owned).into()
}

pub(crate) fn files(of: Values<'_>, clients: &[IpNet], restart: &[Touch]) -> [Resource; 2] {
    let bricks = of.cluster.glusterfs().into_iter().flat_map(|volume| volume.bricks());
    let bricks: Vec<_> = bricks.filter_map(|host| Some(of.cluster.host(host)?.address.to_string())).collect();
    let client =
        |net: &IpNet| if net.prefix_len() == net.max_prefix_len() { net.addr().to_string() } else { net.to_string() };
    let values = context! {
        cluster => of.cluster.name.as_str(), state => format!("{}/{STATE}", mount(of)), files => FILES, bricks,
        volume => wire::storage::VOLUME, export => path(of, "export.conf"),
        clients => clients.iter().map(client).collect::<Vec<_>>(),
    };
    let reload = restart.iter().map(|touch| Touch { unit: touch.unit.clone(), effect: UnitEffect::Reload }).collect();
    [
        plain_file(&path(of, "export.conf"), render(include_str!("export.conf.j2"), values.clone()), reload),
        plain_file(&path(of, "ganesha.conf"), render(include_str!("ganesha.conf.j2"), values), restart.to_vec()),
    ]
}
