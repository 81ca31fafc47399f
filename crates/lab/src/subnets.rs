//! Finds subnets that are free on this machine.

use ipnet::Ipv4Net;
use nix::ifaddrs::getifaddrs;

use crate::options::candidate_subnets;
use crate::{Error, Result};

/// The subnets in use on the machine, each with a description of its user.
pub fn used_subnets() -> Vec<(Ipv4Net, String)> {
    let Ok(addresses) = getifaddrs() else { return Vec::new() };
    let used = addresses.filter_map(|a| {
        let address = a.address?.as_sockaddr_in()?.ip();
        let mask = a.netmask?.as_sockaddr_in()?.ip();
        let net = Ipv4Net::with_netmask(address, mask).ok()?;
        Some((net.trunc(), format!("{net} of this machine's interface {}", a.interface_name)))
    });
    used.collect()
}

/// The requested subnet, which must be free, or by default the first free one.
pub fn choose(requested: Option<Ipv4Net>, used: &[(Ipv4Net, String)]) -> Result<Ipv4Net> {
    let conflict = |n: &Ipv4Net| used.iter().find(|(u, _)| u.contains(n) || n.contains(u));
    match requested {
        Some(subnet) => match conflict(&subnet) {
            Some((_, by)) => Err(Error::SubnetTaken { subnet, by: by.clone() }),
            None => Ok(subnet.trunc()),
        },
        None => candidate_subnets().find(|n| conflict(n).is_none()).ok_or(Error::NoSubnetLeft),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn used(nets: &[&str]) -> Vec<(Ipv4Net, String)> {
        nets.iter().map(|n| (n.parse().unwrap(), format!("test {n}"))).collect()
    }

    #[test]
    fn a_free_subnet_is_chosen() {
        let cases = [
            (vec![], "10.88.0.0/24"),
            (vec!["10.88.0.0/24"], "10.89.0.0/24"),
            (vec!["10.88.0.128/25", "10.89.0.0/23"], "10.89.2.0/24"),
            (vec!["10.88.0.0/16", "192.168.0.0/16"], "10.89.0.0/24"),
        ];
        for (taken, expected) in cases {
            assert_eq!(choose(None, &used(&taken)).unwrap().to_string(), expected, "{taken:?}");
        }
        assert!(matches!(choose(None, &used(&["10.0.0.0/8"])), Err(Error::NoSubnetLeft)));
    }

    #[test]
    fn a_requested_subnet_is_used_unless_it_overlaps() {
        let requested = Some("10.7.0.5/24".parse().unwrap());
        assert_eq!(choose(requested, &[]).unwrap().to_string(), "10.7.0.0/24");
        let error = choose(requested, &used(&["10.7.0.0/16"])).unwrap_err().to_string();
        assert!(error.contains("overlaps test 10.7.0.0/16"), "{error}");
    }
}
