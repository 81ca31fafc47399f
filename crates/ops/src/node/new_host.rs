//! A host that is not in the cluster file, in command-line syntax:
//! `NAME=ADDRESS[+SERVICE_ADDRESS…][@EXTERNAL_ADDRESS]`.

use std::fmt;
use std::net::IpAddr;

use model::{Host, HostName};
use wire::Note;

use crate::failure::Failure;

#[derive(Clone, Debug)]
pub struct NewHost {
    pub name: HostName,
    pub address: IpAddr,
    pub service_addresses: Vec<IpAddr>,
    pub external_address: Option<IpAddr>,
}

impl NewHost {
    /// A host with one network.
    pub fn new(name: HostName, address: IpAddr) -> Self {
        Self { name, address, service_addresses: vec![], external_address: None }
    }

    /// Parses, for example, `node4=10.88.0.14` or `node4=10.88.0.14+10.88.1.14@10.88.2.14`.
    pub fn parse(host: &str) -> Result<Self, Failure> {
        let parts = host.split_once(['=', '＝']).map(|(name, address)| (name.trim(), address.trim()));
        // Cluster file validation checks the remaining rules for names.
        let is_valid_name =
            |name: &str| !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || "-._".contains(c));
        let parsed = parts
            .filter(|(name, _)| is_valid_name(name))
            .and_then(|(name, addresses)| Self::parse_addresses(name.into(), addresses));
        // Escaping reveals invisible characters.
        parsed.ok_or_else(|| Failure::input(Note::new("node-address").with("host", host.escape_debug())))
    }

    fn parse_addresses(name: HostName, addresses: &str) -> Option<Self> {
        let (own, external_address) = match addresses.split_once(['@', '＠']) {
            Some((own, external)) => (own, Some(external.trim().parse().ok()?)),
            None => (addresses, None),
        };
        let own: Vec<IpAddr> =
            own.split(['+', '＋']).map(|address| address.trim().parse().ok()).collect::<Option<_>>()?;
        let (address, service) = own.split_first()?;
        Some(Self { name, address: *address, service_addresses: service.to_vec(), external_address })
    }

    /// Adds this host's service addresses and external address to a file that already lists it.
    pub(super) fn with_other_addresses(&self, text: &str) -> Option<String> {
        model::edit::with_addresses(text, self.name.as_str(), &self.service_addresses, self.external_address)
    }

    /// A successor takes over the virtual IPs of a host, so it needs as many service addresses. A machine that reuses
    /// the host's address inherits them.
    pub(super) fn check_service_addresses(&self, former: &Host) -> Result<(), Failure> {
        let (given, needed) = (self.service_addresses.len(), former.service_addresses.len());
        if needed == 0 || given == needed || (given == 0 && self.address == former.address) {
            return Ok(());
        }
        let addresses: Vec<_> = former.service_addresses.iter().map(IpAddr::to_string).collect();
        let example = format!("{}={}{}", self.name, self.address, "+ADDRESS".repeat(needed));
        let note = Note::new("node-service-addresses").with("host", &former.name).with("successor", &self.name);
        Err(Failure::input(note.with("addresses", addresses.join(", ")).with("example", example)))
    }
}

impl fmt::Display for NewHost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.name, self.address)?;
        self.service_addresses.iter().try_for_each(|address| write!(f, "+{address}"))?;
        self.external_address.map_or(Ok(()), |address| write!(f, "@{address}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_arguments_round_trip_and_malformed_ones_are_rejected() {
        for text in ["a=10.0.0.1", "a=10.0.0.1@10.0.2.1", "a=10.0.0.1+10.0.1.1+fd00::1@10.0.2.1"] {
            assert_eq!(NewHost::parse(text).ok().map(|host| host.to_string()).as_deref(), Some(text));
        }
        for text in ["a＝10.0.0.1＋10.0.1.1＠10.0.2.1", "a = 10.0.0.1 + 10.0.1.1 @ 10.0.2.1"] {
            let formatted = NewHost::parse(text).ok().map(|host| host.to_string());
            assert_eq!(formatted.as_deref(), Some("a=10.0.0.1+10.0.1.1@10.0.2.1"), "{text}");
        }
        for text in ["a", "a=", "a=10.0.0.1+", "a=+10.0.1.1", "a=10.0.0.1@", "a=10.0.0.1@10.0.2.1+10.0.1.1"] {
            assert!(NewHost::parse(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_successor_needs_its_own_service_addresses() {
        let cluster = model::parse(model::preset(model::Preset::Networks)).unwrap();
        for (successor, is_accepted) in [
            ("new=10.88.0.14+10.88.1.14", true),
            ("new=10.88.0.11", true),
            ("new=10.88.0.14", false),
            ("new=10.88.0.14+10.88.1.14+10.88.2.14", false),
        ] {
            let checked = NewHost::parse(successor).and_then(|new| new.check_service_addresses(&cluster.hosts[0]));
            assert_eq!(checked.is_ok(), is_accepted, "{successor}");
        }
    }
}
