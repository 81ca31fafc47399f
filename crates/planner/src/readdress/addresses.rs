//! The fields of a cluster file that may change when hosts get new addresses.

use std::collections::BTreeSet;
use std::net::IpAddr;

use model::{
    Cluster, Database, DatabaseMode, Endpoint, EndpointKind, Host, Program, Service, ServicePlacement, Storage,
};

/// Each former address with the one that replaces it.
#[derive(Default)]
pub(super) struct AddressChanges(BTreeSet<(IpAddr, IpAddr)>);

impl AddressChanges {
    /// Copies the networks, the addresses and the SSH settings of `after` into `cluster`. Lists are paired by position.
    pub(super) fn adopt(cluster: &mut Cluster, after: &Cluster) -> Self {
        let mut changes = Self::default();
        for (old, new) in cluster.networks.iter().zip(&after.networks) {
            changes.0.insert((old.cidr.network(), new.cidr.network()));
        }
        cluster.networks.clone_from(&after.networks);
        for (old, new) in cluster.hosts.iter_mut().zip(&after.hosts) {
            changes.adopt_host(old, new);
        }
        for (old, new) in cluster.endpoints.iter_mut().zip(&after.endpoints) {
            changes.adopt_endpoint(old, new);
        }
        for (old, new) in cluster.services.iter_mut().zip(&after.services) {
            changes.adopt_service(old, new);
        }
        if let (Some(old), Some(new)) = (&mut cluster.database, &after.database) {
            changes.adopt_database(old, new);
        }
        if let (Some(Storage::External { address: old, .. }), Some(Storage::External { address: new, .. })) =
            (&mut cluster.storage, &after.storage)
        {
            changes.adopt_server(old, new);
        }
        if let (Some(old), Some(new)) = (&mut cluster.time, &after.time) {
            for (old, new) in old.servers.iter_mut().zip(&new.servers) {
                changes.adopt_server(old, new);
            }
        }
        let former_dns = cluster.bootstrap.as_mut().and_then(|pair| pair.dns.as_mut()?.server.as_mut());
        let dns = after.bootstrap.as_ref().and_then(|pair| pair.dns.as_ref()?.server.as_ref());
        if let Some((old, new)) = former_dns.zip(dns) {
            changes.adopt_address(&mut old.address, new.address);
        }
        changes
    }

    /// Whether two texts are equal except for these changes, as in a URL that contains a virtual IP.
    pub(super) fn are_equivalent(&self, old: &str, new: &str) -> bool {
        let matches = |old: &str, new: &str| {
            old == new || parse_both(old, new).is_some_and(|addresses| self.0.contains(&addresses))
        };
        let is_separator = |c: char| !c.is_ascii_digit() && c != '.';
        matches(old, new)
            || (old.matches(is_separator).eq(new.matches(is_separator))
                && old.split(is_separator).zip(new.split(is_separator)).all(|(old, new)| matches(old, new)))
    }

    fn adopt_address(&mut self, old: &mut IpAddr, new: IpAddr) {
        self.0.insert((std::mem::replace(old, new), new));
    }

    /// A server that is given by its DNS name keeps that name when it moves.
    fn adopt_server(&mut self, old: &mut String, new: &str) {
        if let Some(addresses) = parse_both(old, new) {
            self.0.insert(addresses);
            new.clone_into(old);
        }
    }

    fn adopt_host(&mut self, old: &mut Host, new: &Host) {
        self.adopt_address(&mut old.address, new.address);
        self.0.extend(old.external_address.zip(new.external_address));
        self.0.extend(old.service_addresses.iter().copied().zip(new.service_addresses.iter().copied()));
        old.external_address = new.external_address;
        old.service_addresses.clone_from(&new.service_addresses);
        old.ssh.clone_from(&new.ssh);
    }

    fn adopt_endpoint(&mut self, old: &mut Endpoint, new: &Endpoint) {
        match (&mut old.kind, &new.kind) {
            (EndpointKind::Vip(old), EndpointKind::Vip(new)) => {
                self.adopt_address(&mut old.address, new.address);
                old.network.clone_from(&new.network);
                old.prefix = new.prefix;
                old.vrid = new.vrid;
            }
            (EndpointKind::External { address: old }, EndpointKind::External { address: new }) => {
                self.adopt_server(old, new)
            }
            _ => {}
        }
        let former_fallback = old.lvs.as_mut().and_then(|lvs| lvs.sorry.as_mut());
        if let Some(((old, _), (new, _))) = former_fallback.zip(new.lvs.as_ref().and_then(|lvs| lvs.sorry)) {
            self.adopt_address(old, new);
        }
    }

    fn adopt_service(&mut self, old: &mut Service, new: &Service) {
        if let Some((former, vip)) = old.vip.zip(new.vip) {
            self.0.insert((former.addr(), vip.addr()));
            old.vip = Some(vip);
        }
        if let (ServicePlacement::External { address: old }, ServicePlacement::External { address: new }) =
            (&mut old.place, &new.place)
        {
            self.adopt_server(old, new);
        }
        if let (Some(Program::Export { clients: old }), Some(Program::Export { clients: new })) =
            (old.run.as_mut().map(|run| &mut run.program), new.run.as_ref().map(|run| &run.program))
        {
            old.clone_from(new);
        }
    }

    fn adopt_database(&mut self, old: &mut Database, new: &Database) {
        if let (DatabaseMode::External { host: old, .. }, DatabaseMode::External { host: new, .. }) =
            (&mut old.mode, &new.mode)
        {
            self.adopt_server(old, new);
        }
        for (old, new) in old.accounts.iter_mut().zip(&new.accounts) {
            old.hosts.clone_from(&new.hosts);
        }
    }
}

fn parse_both(old: &str, new: &str) -> Option<(IpAddr, IpAddr)> {
    Some((old.parse().ok()?, new.parse().ok()?))
}
