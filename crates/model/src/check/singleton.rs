//! Validation of singleton (active-passive) services: the requirements for a safe failover, and their virtual IPs.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;

use super::fields::refuse_keys_requiring;
use super::networks::{self, CheckedNetwork};
use super::service_context::ServiceContext;
use super::{Findings, service_addresses, vips};
use crate::codes;
use crate::problem::Span;
use crate::service::{Program, Runtime, Service, ServicePlacement};
use crate::storage::Storage;
use crate::types::Role;
use crate::yaml::At;

/// Checks singleton services against the rest of the file.
pub(super) struct SingletonChecker<'a> {
    pub context: ServiceContext<'a>,
    pub storage: Option<&'a Storage>,
    networks: &'a [CheckedNetwork<'a>],
    /// The virtual IPs in use, each with the name of its endpoint or service.
    taken: BTreeMap<IpAddr, String>,
}

impl<'a> SingletonChecker<'a> {
    pub(super) fn new(
        context: ServiceContext<'a>,
        networks: &'a [CheckedNetwork<'a>],
        storage: Option<&'a Storage>,
    ) -> Self {
        let endpoints = context.spec.endpoints.iter();
        let taken = endpoints.filter_map(|raw| Some((raw.vip.as_ref()?.value.parse().ok()?, raw.name.value.clone())));
        Self { context, storage, networks, taken: taken.collect() }
    }

    pub(super) fn check_services(&mut self, services: &mut [Service], found: &mut Findings) {
        let declared: BTreeMap<_, _> = self.context.spec.services.iter().map(|raw| (&raw.name.value, raw)).collect();
        for service in services {
            let Some(raw) = declared.get(&service.name) else { continue };
            match raw.run.as_ref().and_then(|run| run.value.once.as_ref()).filter(|at| at.value) {
                Some(once) => self.check(service, once.span, raw.vip.as_ref(), found),
                None => refuse_keys_requiring("run.once", [("vip", raw.vip.as_ref().map(|at| at.span))], found),
            }
        }
    }

    /// Checks one singleton and sets its virtual IP. `span` is the key that makes the service a singleton.
    pub(super) fn check(&mut self, service: &mut Service, span: Span, vip: Option<&At<String>>, found: &mut Findings) {
        if let Some(why) = self.refusal_reason(service) {
            found.add(codes::NOT_ONCE.at(Span { len: 0, ..span }).arg("service", &service.name).arg("why", why));
        }
        service.vip = vip.and_then(|at| self.vip(service, at, found));
    }

    /// A message keyword for the reason why two instances could run at the same time.
    fn refusal_reason(&self, service: &Service) -> Option<&'static str> {
        let (run, hosts) = (service.run.as_ref()?, self.context.hosts);
        let Some(Storage::Glusterfs(volume)) = self.storage else { return Some("storage") };
        let reasons = [
            ("split", volume.may_split),
            (
                "etcd",
                !hosts.iter().any(|host| host.has_invalid_roles || host.has_any_role(&[Role::Control, Role::Etcd])),
            ),
            ("ipv6", hosts.iter().any(|host| host.address.is_some_and(|address| address.is_ipv6()))),
            ("docker", run.runtime() == Some(Runtime::Docker)),
            ("instance", matches!(&run.program, Program::Unit(unit) if unit.contains('@'))),
            ("needs", matches!(service.place, ServicePlacement::Hosts { needs: 2.., .. })),
        ];
        reasons.into_iter().find_map(|(why, applies)| applies.then_some(why))
    }

    fn vip(&mut self, service: &Service, at: &At<String>, found: &mut Findings) -> Option<IpNet> {
        let Ok(address) = at.value.parse::<IpAddr>() else {
            found.add(codes::BAD_ADDRESS.at(at.span).arg("address", &at.value));
            return None;
        };
        if let Some(other) = self.taken.insert(address, service.name.clone()) {
            found.add(codes::SERVICE_VIP_TAKEN.at(at.span).arg("vip", address).arg("other", other));
        }
        vips::refuse_host_address(address, at.span, self.context.hosts, found);
        let Some(cidr) = networks::containing(self.networks, address).and_then(|network| network.cidr) else {
            if networks::all_valid(self.networks) {
                let finding = codes::VIP_OUTSIDE.at(at.span).arg("vip", address);
                found.add(finding.arg("networks", networks::list(self.networks)));
            }
            return None;
        };
        if networks::is_reserved(cidr, address) {
            found.add(codes::ADDRESS_RESERVED.at(at.span).arg("address", address).arg("network", cidr));
        }
        let mut outside_network = self.context.hosts.iter().filter(|host| {
            host.address.is_some_and(|own| !cidr.contains(&own)) && !service_addresses::is_attached(host, cidr)
        });
        if let Some(host) = outside_network.find(|host| service.hosts().iter().any(|own| own.as_str() == host.name())) {
            found.add(codes::SERVICE_VIP_ELSEWHERE.at(at.span).arg("vip", address).arg("host", host.name()));
        }
        IpNet::new(address, cidr.prefix_len()).ok()
    }
}
