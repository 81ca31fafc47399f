//! DNS failover for the two bootstrap hosts (requirements DCE-2, DCE-3, DCE-16). Each host's BIND is a primary for the
//! pair's DNS name, and the local sync daemon updates it: a secondary would accept no update while its primary is down.
//! Alternatively, the daemons update an external DNS server.

use minijinja::context;
use model::{Bootstrap, BootstrapDns, Cluster};
use wire::engines::Image;
use wire::query::{self, Query};
use wire::registry::{DNS_RECORD_FILE, RUNTIME, Service, ptr_name};
use wire::service::{Escape, SecretPiece};
use wire::{FactQuery, Note, Resource, UnitEffect};

use super::pair;
use crate::component::{HostFacts, Package, package};
use crate::shared::{plain_file, render, secret_resource, trigger, unit_with_file};

const UNIT: &str = "quorate-bootstrap-dns.service";
pub(super) const PACKAGED_UNIT: &str = "named.service";
pub(super) const PORT: u16 = 53;
const TSIG_KEY_NAME: &str = "quorate-bootstrap";
/// Packages, each with a binary that shows whether it is installed.
const CLIENT_PACKAGE: (&str, &str) = ("bind9-dnsutils", "/usr/bin/nsupdate");
const SERVER_PACKAGE: (&str, &str) = ("bind9", "/usr/sbin/named");

pub(super) const PACKAGES: [Package; 2] = [
    Package {
        programs: &["dig", "nsupdate"],
        only_for: Some(|cluster| settings(cluster).is_some()),
        ..Package::plain(CLIENT_PACKAGE.0)
    },
    Package {
        units: &[UNIT],
        accounts: "u bind - \"Name server\" /var/cache/bind\n",
        directories: "d /etc/bind 0755 root bind -\nd /var/cache/bind 0775 root bind -\n",
        // Holds the record that the sync daemon has selected.
        settings: &[(UNIT, "RuntimeDirectory=quorate-bootstrap\nRuntimeDirectoryPreserve=yes\n")],
        only_for: Some(|cluster| unit(cluster).is_some()),
        ..Package::plain(SERVER_PACKAGE.0)
    },
];

pub(super) fn settings(cluster: &Cluster) -> Option<&BootstrapDns> {
    cluster.bootstrap.as_ref()?.dns.as_ref()
}

/// The path of the TSIG key that signs updates. AppArmor confines BIND to its own directory.
pub(super) fn key_file(dns: &BootstrapDns) -> &'static str {
    if dns.server.is_none() { "/etc/bind/quorate.key" } else { "/etc/quorate/bootstrap/dns.key" }
}

/// The unit of the pair's own BIND, if it has one.
pub(super) fn unit(cluster: &Cluster) -> Option<&'static str> {
    settings(cluster).filter(|dns| dns.server.is_none()).map(|_| UNIT)
}

fn required_packages(cluster: &Cluster) -> impl Iterator<Item = (&'static str, Query<bool>)> {
    let packages = settings(cluster).map(|_| CLIENT_PACKAGE).into_iter().chain(unit(cluster).map(|_| SERVER_PACKAGE));
    packages.map(|(package, program)| (package, query::exists(program)))
}

pub(super) fn queries(cluster: &Cluster) -> impl Iterator<Item = FactQuery> {
    required_packages(cluster)
        .map(|(_, query)| query.into())
        .chain(unit(cluster).map(|_| FactQuery::Unit(PACKAGED_UNIT.to_owned())))
}

fn missing_packages(at: HostFacts<'_>) -> Vec<&'static str> {
    required_packages(at.cluster)
        .filter(|(package, query)| at.fact(query) != Some(&true) || package::is_from_image(package, &at.facts.owned))
        .map(|(package, _)| package)
        .collect()
}

/// The refusal if neither the host nor the image has a required package.
pub(super) fn missing_package_refusal(at: HostFacts<'_>, image: &Image) -> Option<Note> {
    let missing: Vec<_> = missing_packages(at).into_iter().filter(|package| !image.has(package)).collect();
    (!missing.is_empty()).then(|| Note::new("bootstrap-no-bind").with("packages", missing.join(", ")))
}

pub(super) fn desired(at: HostFacts<'_>, service: &Service) -> Vec<Resource> {
    let Some(dns) = settings(at.cluster) else { return vec![] };
    let runs_own_bind = dns.server.is_none();
    let restart = || if runs_own_bind { trigger(UNIT, UnitEffect::Restart) } else { vec![] };
    let key = dns.server.as_ref().map_or(TSIG_KEY_NAME, |server| &server.key);
    let mut resources: Vec<_> = missing_packages(at).into_iter().map(Resource::package).collect();
    resources.push(secret_resource(
        key_file(dns),
        if runs_own_bind { "bind" } else { "root" },
        0o640,
        Bootstrap::DNS_KEY_SECRET,
        vec![
            SecretPiece::Text(format!("key \"{key}\" {{ algorithm hmac-sha256; secret \"")),
            SecretPiece::Secret(Bootstrap::DNS_KEY_SECRET.to_owned(), Escape::None),
            SecretPiece::Text("\"; };\n".to_owned()),
        ],
        restart(),
    ));
    if !runs_own_bind {
        return resources;
    }
    let member = |host: &&model::Host| {
        let kind = if host.address.is_ipv4() { "A" } else { "AAAA" };
        context! { address => host.address.to_string(), kind, reverse => ptr_name(host.address) }
    };
    let values = context! {
        name => service.name.as_str(), ttl => dns.ttl_s, key, key_file => key_file(dns), own => at.host.address.to_string(),
        record => format!("{RUNTIME}/{DNS_RECORD_FILE}"), ipv4 => at.host.address.is_ipv4(), pair => at.cluster.bootstrap_hosts().iter().map(member).collect::<Vec<_>>(),
    };
    let text = |template| render(template, values.clone());
    resources.extend([
        plain_file("/etc/bind/quorate.conf", text(include_str!("named.conf.j2")), restart()),
        plain_file("/etc/bind/quorate.zone", text(include_str!("forward.zone.j2")), restart()),
        plain_file("/etc/bind/quorate-reverse.zone", text(include_str!("reverse.zone.j2")), restart()),
    ]);
    resources.extend(pair::disable_if_inactive(at, PACKAGED_UNIT));
    resources.extend(unit_with_file(UNIT, text(include_str!("dns.service.j2")), UnitEffect::Restart));
    resources
}

pub(crate) fn runs_own_dns_server(cluster: &Cluster) -> bool {
    unit(cluster).is_some()
}
