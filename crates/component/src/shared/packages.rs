//! The packages that several components need.

use super::units;
use crate::Package;

pub const HAPROXY: Package = Package {
    units: &[units::BALANCER, units::GATEWAY, units::KUBE_BALANCER],
    accounts: "u haproxy - \"HAProxy\" /var/lib/haproxy\n",
    directories: "d /var/lib/haproxy 0755 root root -\nd /var/lib/haproxy/dev 0755 root root -\n\
                  d /run/haproxy 2775 haproxy haproxy -\n",
    configuration: &["haproxy"],
    ..Package::plain("haproxy")
};

pub const NFTABLES: Package = Package { programs: &["nft"], ..Package::plain("nftables") };

/// The leading numbers of a package's version, without its epoch: 10, 11, 19 and 0 for `1:10.11.19-0+deb12u1`.
pub fn version_numbers(version: &str) -> impl Iterator<Item = u32> {
    let upstream = version.split_once(':').map_or(version, |(_epoch, rest)| rest);
    upstream.split(|c: char| !c.is_ascii_digit()).map_while(|part| part.parse().ok())
}
