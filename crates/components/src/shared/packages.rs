//! The packages that components of several subjects need.

use super::units;
use crate::component::Package;

pub(crate) const HAPROXY: Package = Package {
    units: &[units::BALANCER, units::GATEWAY, units::KUBE_BALANCER],
    accounts: "u haproxy - \"HAProxy\" /var/lib/haproxy\n",
    directories: "d /var/lib/haproxy 0755 root root -\nd /var/lib/haproxy/dev 0755 root root -\n\
                  d /run/haproxy 2775 haproxy haproxy -\n",
    configuration: &["haproxy"],
    ..Package::plain("haproxy")
};

pub(crate) const NFTABLES: Package = Package { programs: &["nft"], ..Package::plain("nftables") };
