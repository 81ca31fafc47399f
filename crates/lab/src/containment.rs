//! Keeps lab traffic on this machine.
//!
//! When a lab's bridge is removed, packets of a client that is still running would follow the default route. Two
//! routing rules therefore outlive the lab: one allows specific routes to its subnet, such as that of a later lab, and
//! the other rejects the rest.

use std::fs;
use std::net::Ipv4Addr;
use std::path::PathBuf;

use ipnet::Ipv4Net;

use crate::command::run;
use crate::error::IoContext;
use crate::{Error, Result, subnets};

/// Only subnets in this range are blocked: those of the examples, and those chosen automatically. Any other subnet may
/// belong to a real cluster whose file was tested in a lab, and must be reachable afterwards.
const LAB_RANGE: Ipv4Net = Ipv4Net::new_assert(Ipv4Addr::new(10, 88, 0, 0), 15);
/// An unassigned routing protocol number, which marks the lab's rules.
const PROTOCOL: &str = "113";

/// The two routing rules in priority order. They come just before the rule for the main table.
fn rules(subnet: Ipv4Net) -> [String; 2] {
    let specific = format!("pref 32764 lookup main suppress_prefixlength {}", LAB_RANGE.prefix_len());
    [&specific, "pref 32765 unreachable"].map(|action| format!("to {subnet} protocol {PROTOCOL} {action}"))
}

fn ip_rule(arguments: &str) -> Result<String> {
    let args: Vec<_> = ["-Numeric", "rule"].into_iter().chain(arguments.split(' ')).collect();
    run("managing the routing rules for the lab's subnet", "ip", &args, &[]).map(|output| output.stdout)
}

/// Adds the routing rules. Call it before the subnet is used, so that a crash cannot skip it.
pub(crate) fn confine(subnet: Ipv4Net) -> Result<()> {
    for rule in rules(subnet).iter().filter(|_| LAB_RANGE.contains(&subnet)) {
        match ip_rule(&format!("add {rule}")) {
            Err(Error::Command { stderr, .. }) if stderr.contains("File exists") => {}
            other => drop(other?),
        }
    }
    Ok(())
}

/// Disables IP forwarding on the bridge: this machine is the hosts' gateway, and may forward for other software.
pub(crate) fn disable_forwarding(bridge: &str) -> Result<()> {
    let path = PathBuf::from(format!("/proc/sys/net/ipv4/conf/{bridge}/forwarding"));
    fs::write(&path, "0").doing("cannot write", &path)
}

/// The subnets of removed labs that the routing rules still block.
pub fn blocked_subnets() -> Result<Vec<Ipv4Net>> {
    let (listed, used) = (ip_rule("show pref 32765")?, subnets::used_subnets());
    let lab_rules = listed.lines().filter(|line| line.trim_end().ends_with(&format!("proto {PROTOCOL}")));
    let subnets = lab_rules.filter_map(|line| line.split(' ').find_map(|word| word.parse().ok()));
    Ok(subnets.filter(|subnet| used.iter().all(|(used, _)| used != subnet)).collect())
}

/// Lets packets to one of the [`blocked_subnets`] follow the default route again.
pub fn unblock(subnet: Ipv4Net) -> Result<()> {
    rules(subnet).iter().rev().try_for_each(|rule| ip_rule(&format!("delete {rule}")).map(drop))
}
