//! Counts that determine failure tolerance: etcd members, and the compute hosts of a highly available cluster.
//!
//! With three or more etcd members, the control plane is highly available. The operator then expects the workloads of a
//! lost compute host to restart on another one. A cluster with a single member makes no such promise, and may have a
//! single compute host.

use std::net::IpAddr;

use super::Findings;
use super::hosts::{self, CheckedHost};
use crate::problem::Span;
use crate::types::Role;
use crate::yaml::At;
use crate::{codes, raw};

/// Every write is replicated to every member. Beyond nine, more members only make etcd slower (see the etcd FAQ).
const MAX_ETCD_MEMBERS: usize = 9;
const MIN_COMPUTE: usize = 2;
/// The limit in Rainbond 5.1's installation guide.
const MAX_COMPUTE_RAINBOND_5_1: usize = 100;

pub(super) fn check(
    raw: &At<Vec<raw::Host>>,
    database: Option<&At<raw::Database>>,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) {
    if hosts.is_empty() || hosts.iter().any(|h| h.has_invalid_roles) {
        return;
    }
    let members = etcd_members(hosts);
    let galera = database.and_then(|d| d.value.galera.as_ref());
    let arbitrator = galera.and_then(|g| g.value.arbitrator.as_ref()).map(|a| a.value.as_str());
    let votes = hosts.iter().filter(|h| galera.is_some() && h.roles.contains(&Role::Database));
    let votes = votes.chain(hosts.iter().filter(|h| Some(h.name()) == arbitrator));
    refuse_ipv6(members.iter().copied().map(|h| ("etcd", h)).chain(votes.map(|h| ("Galera", h))), found);
    check_etcd_count(raw.span, &members, found);
    if members.len() >= 3 {
        check_min_compute(hosts, found);
    }
}

fn etcd_members<'h, 'a>(hosts: &'h [CheckedHost<'a>]) -> Vec<&'h CheckedHost<'a>> {
    let with_role = |role| hosts.iter().filter(|h| h.roles.contains(&role)).collect::<Vec<_>>();
    let dedicated = with_role(Role::Etcd);
    if dedicated.is_empty() { with_role(Role::Control) } else { dedicated }
}

/// Refuses IPv6 members, because members are configured with each other's addresses in an IPv4-only syntax.
fn refuse_ipv6<'h, 'a: 'h>(members: impl Iterator<Item = (&'static str, &'h CheckedHost<'a>)>, found: &mut Findings) {
    let mut ipv6_members = members.filter_map(|(engine, host)| match host.address {
        Some(address @ IpAddr::V6(_)) => Some((engine, host, address)),
        _ => None,
    });
    // Report only the first member; the same advice applies to the others.
    if let Some((engine, host, address)) = ipv6_members.next() {
        let finding = codes::IPV6_MEMBER.at(host.raw.address.span).arg("host", host.name());
        found.add(finding.arg("address", address).arg("engine", engine));
    }
}

fn check_etcd_count(span: Span, members: &[&CheckedHost<'_>], found: &mut Findings) {
    let count = hosts::count_after_replacements(members);
    let Some(last) = members.last() else {
        found.add(codes::ETCD_NONE.at(span));
        return;
    };
    if count > MAX_ETCD_MEMBERS {
        found.add(codes::ETCD_TOO_MANY.at(last.raw.roles.span).arg("members", count));
    } else if count.is_multiple_of(2) {
        let mut finding = codes::ETCD_EVEN.at(last.raw.roles.span).arg("members", count);
        for member in members.iter().rev().skip(1).rev() {
            finding = finding.related(member.raw.roles.span, member.name());
        }
        let finding = finding.arg("need", majority(count)).arg("survives", tolerated_failures(count));
        let finding = finding.arg("fewer", count - 1).arg("more", count + 1);
        found.add(finding.arg("more-survives", tolerated_failures(count + 1)));
    }
}

fn compute_hosts<'h, 'a>(hosts: &'h [CheckedHost<'a>]) -> Vec<&'h CheckedHost<'a>> {
    hosts.iter().filter(|h| h.roles.contains(&Role::Compute)).collect()
}

fn check_min_compute(hosts: &[CheckedHost<'_>], found: &mut Findings) {
    let compute = compute_hosts(hosts);
    if let Some(last) = compute.last().filter(|_| compute.len() < MIN_COMPUTE) {
        found.add(codes::COMPUTE_FEW.at(last.raw.roles.span).arg("count", compute.len()));
    }
}

/// Checks Rainbond 5.1's maximum of compute hosts. Like the minimum, it applies only to highly available clusters.
pub(super) fn check_rainbond_5_1_limit(hosts: &[CheckedHost<'_>], found: &mut Findings) {
    let compute = compute_hosts(hosts);
    let too_many = compute.len() > MAX_COMPUTE_RAINBOND_5_1 && etcd_members(hosts).len() >= 3;
    if let Some(last) = compute.last().filter(|_| too_many) {
        found.add(codes::COMPUTE_MANY.at(last.raw.roles.span).arg("count", compute.len()));
    }
}

pub(super) fn majority(members: usize) -> usize {
    members / 2 + 1
}

pub(super) fn tolerated_failures(members: usize) -> usize {
    members - majority(members)
}
