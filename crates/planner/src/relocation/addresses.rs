//! The fields of a cluster file that a move may change.

use std::collections::BTreeSet;
use std::net::IpAddr;

use model::{Cluster, Database, DatabaseMode, Endpoint, EndpointKind, Host, Program, Service, ServicePlace, Storage};

/// Each former address with the one that replaces it.
#[derive(Default)]
pub(super) struct AddressChanges(BTreeSet<(IpAddr, IpAddr)>);

impl AddressChanges {
    /// Copies the networks, the addresses and the SSH settings of `after` into `cluster`. Lists are paired by position.
    pub(super) fn adopt(cluster: &mut Cluster, after: &Cluster) -> Self {
        let mut changes = Self::default();
        for (was, is) in cluster.networks.iter().zip(&after.networks) {
            changes.0.insert((was.cidr.network(), is.cidr.network()));
        }
        cluster.networks.clone_from(&after.networks);
        for (was, is) in cluster.hosts.iter_mut().zip(&after.hosts) {
            changes.host(was, is);
        }
        for (was, is) in cluster.endpoints.iter_mut().zip(&after.endpoints) {
            changes.endpoint(was, is);
        }
        for (was, is) in cluster.services.iter_mut().zip(&after.services) {
            changes.service(was, is);
        }
        if let (Some(was), Some(is)) = (&mut cluster.database, &after.database) {
            changes.database(was, is);
        }
        if let (Some(Storage::External { address: was, .. }), Some(Storage::External { address: is, .. })) =
            (&mut cluster.storage, &after.storage)
        {
            changes.server(was, is);
        }
        if let (Some(was), Some(is)) = (&mut cluster.time, &after.time) {
            for (was, is) in was.servers.iter_mut().zip(&is.servers) {
                changes.server(was, is);
            }
        }
        let former_dns = cluster.bootstrap.as_mut().and_then(|pair| pair.dns.as_mut()?.server.as_mut());
        let dns = after.bootstrap.as_ref().and_then(|pair| pair.dns.as_ref()?.server.as_ref());
        if let Some((was, is)) = former_dns.zip(dns) {
            changes.address(&mut was.address, is.address);
        }
        changes
    }

    /// Whether two texts are equal except for these changes, as in a URL that contains a virtual IP.
    pub(super) fn explain(&self, was: &str, is: &str) -> bool {
        let matches =
            |was: &str, is: &str| was == is || parse_both(was, is).is_some_and(|addresses| self.0.contains(&addresses));
        let is_separator = |c: char| !c.is_ascii_digit() && c != '.';
        matches(was, is)
            || (was.matches(is_separator).eq(is.matches(is_separator))
                && was.split(is_separator).zip(is.split(is_separator)).all(|(was, is)| matches(was, is)))
    }

    fn address(&mut self, was: &mut IpAddr, is: IpAddr) {
        self.0.insert((std::mem::replace(was, is), is));
    }

    /// A server that is given by its DNS name keeps that name when it moves.
    fn server(&mut self, was: &mut String, is: &str) {
        if let Some(addresses) = parse_both(was, is) {
            self.0.insert(addresses);
            is.clone_into(was);
        }
    }

    fn host(&mut self, was: &mut Host, is: &Host) {
        self.address(&mut was.address, is.address);
        self.0.extend(was.external_address.zip(is.external_address));
        self.0.extend(was.service_addresses.iter().copied().zip(is.service_addresses.iter().copied()));
        was.external_address = is.external_address;
        was.service_addresses.clone_from(&is.service_addresses);
        was.ssh.clone_from(&is.ssh);
    }

    fn endpoint(&mut self, was: &mut Endpoint, is: &Endpoint) {
        match (&mut was.kind, &is.kind) {
            (EndpointKind::Vip(was), EndpointKind::Vip(is)) => {
                self.address(&mut was.address, is.address);
                was.network.clone_from(&is.network);
                was.prefix = is.prefix;
                was.vrid = is.vrid;
            }
            (EndpointKind::External { address: was }, EndpointKind::External { address: is }) => self.server(was, is),
            _ => {}
        }
        let former_fallback = was.lvs.as_mut().and_then(|lvs| lvs.sorry.as_mut());
        if let Some(((was, _), (is, _))) = former_fallback.zip(is.lvs.as_ref().and_then(|lvs| lvs.sorry)) {
            self.address(was, is);
        }
    }

    fn service(&mut self, was: &mut Service, is: &Service) {
        if let Some((former, vip)) = was.vip.zip(is.vip) {
            self.0.insert((former.addr(), vip.addr()));
            was.vip = Some(vip);
        }
        if let (ServicePlace::External { address: was }, ServicePlace::External { address: is }) =
            (&mut was.place, &is.place)
        {
            self.server(was, is);
        }
        if let (Some(Program::Export { clients: was }), Some(Program::Export { clients: is })) =
            (was.run.as_mut().map(|run| &mut run.program), is.run.as_ref().map(|run| &run.program))
        {
            was.clone_from(is);
        }
    }

    fn database(&mut self, was: &mut Database, is: &Database) {
        if let (DatabaseMode::External { host: was, .. }, DatabaseMode::External { host: is, .. }) =
            (&mut was.mode, &is.mode)
        {
            self.server(was, is);
        }
        for (was, is) in was.accounts.iter_mut().zip(&is.accounts) {
            was.hosts.clone_from(&is.hosts);
        }
    }
}

fn parse_both(was: &str, is: &str) -> Option<(IpAddr, IpAddr)> {
    Some((was.parse().ok()?, is.parse().ok()?))
}
