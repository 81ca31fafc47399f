//! nginx as the gateway of a cluster that publishes nothing: it serves a page with the cluster's name.

use std::net::SocketAddr;

use minijinja::context;
use model::Cluster;
use wire::{Resource, UnitEffect, UnitTrigger};

use crate::component::{HostFacts, Package};
pub(crate) use crate::shared::gateway_page::{HEALTH_PATH, health_probe};
use crate::shared::{plain_file, render, units};

pub(crate) const UNIT: &str = "nginx.service";
pub(crate) const CONFIGURATION: &str = "/etc/nginx/conf.d/quorate.conf";

pub(crate) const PACKAGE: Package = Package {
    units: &[UNIT, units::BOOTSTRAP],
    accounts: "u www-data - \"Web server\" /var/www\n",
    directories: "d /var/lib/nginx 0755 root root -\nd /var/log/nginx 0755 www-data root -\n",
    configuration: &["nginx"],
    // Each of the unit's processes has a private `/run`, so a PID file cannot work.
    settings: &[(
        UNIT,
        "Type=simple\nPIDFile=\nExecStartPre=\nExecStart=\nExecStart=/usr/sbin/nginx -g 'daemon off; master_process on;'\n\
         ExecReload=\nExecReload=/usr/sbin/nginx -t -q\nExecReload=/bin/kill -HUP $MAINPID\n\
         ExecStop=\nExecStop=-/bin/kill -QUIT $MAINPID\n",
    )],
    ..Package::plain("nginx-light")
};

pub(super) fn desired(at: HostFacts<'_>) -> Vec<Resource> {
    let mut addresses = vec![at.host.address];
    addresses.extend(at.cluster.vips().filter(|(e, _)| e.name == model::PLATFORM).map(|(_, vip)| vip.address));
    let listens: Vec<_> = addresses
        .iter()
        .flat_map(|a| ports(at.cluster).into_iter().map(move |p| SocketAddr::new(*a, p).to_string()))
        .collect();
    let content = render(
        include_str!("nginx.conf.j2"),
        context! { cluster => at.cluster.name.as_str(), host => at.host.name.as_str(), listens },
    );
    let reload = UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Reload };
    vec![Resource::package(PACKAGE.name), plain_file(CONFIGURATION, content, vec![reload])]
}

pub(crate) fn ports(cluster: &Cluster) -> Vec<u16> {
    cluster.endpoint(model::PLATFORM).map_or_else(|| vec![80], |e| e.ports.clone())
}
