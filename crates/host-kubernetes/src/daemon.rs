//! The node daemon. It maintains pod routes and volumes, uncordons the node after maintenance, and renews the control
//! plane's certificates.

use std::os::unix::fs::MetadataExt;
use std::thread;
use std::time::Duration;

use host_system::store::Store;
use host_system::{Error, command};
use secret::Secret;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{KUBELET, Node};

use super::api_connections::{self, ApiConnections};
use super::control_plane::{ControlPlaneRecord, lock_control_plane};
use super::fencing::attach::Attacher;
use super::fencing::node::unfence_ready_nodes;
use super::lease::Lease;
use super::node::uncordon_after_maintenance;
use super::{NFT_TABLE, ROUTE_PROTOCOL, api, credentials, settings, stale_mounts, volumes};

const ROUND_INTERVAL: Duration = Duration::from_secs(5);
/// The remaining validity at which the daemon renews certificates: a month later than `apply` would.
const RENEW_BEFORE: time::Duration = time::Duration::days(90);
/// With less validity left, a renewal does not wait for other nodes.
const URGENT_RENEW_BEFORE: time::Duration = time::Duration::days(1);
/// Makes control plane nodes restart one at a time.
const RENEWAL_LEASE: Lease = Lease { name: "quorate-renewal", duration_ms: 600_000 };

/// Returns when the binary is replaced, so that systemd starts the new one. `run_delegated_probes` gets its own thread.
pub fn run_daemon(run_delegated_probes: fn()) {
    // A separate thread, so that routes are maintained while the node waits for its control plane pods.
    thread::spawn(|| {
        repeat(
            |node| maintain_network(node).and(uncordon_after_maintenance(&node.name, None).map_err(Error::Noted)),
            || true,
        )
    });
    let mut loaded = None;
    thread::spawn(move || repeat(|_| super::host_network::maintain(&mut loaded), || true));
    // Separate threads, because these can block on the shared storage for a long time.
    let (mut idle_version, mut last_device) = (None, None);
    thread::spawn(move || repeat(|node| volumes::provision_pending(node, &mut idle_version), || true));
    thread::spawn(move || repeat(|_| stale_mounts::restart_containers(&mut last_device), || true));
    let mut attacher = Attacher::default();
    thread::spawn(move || repeat(|node| attacher.reconcile(node), || true));
    thread::spawn(|| repeat(|_| unfence_ready_nodes().map_err(Error::Noted), || true));
    thread::spawn(|| repeat(super::heartbeat::renew, || true));
    let mut connections = ApiConnections::default();
    thread::spawn(move || {
        repeat_every(api_connections::INTERVAL, |node| connections.reset_stale(&node.other_masters), || true);
    });
    thread::spawn(run_delegated_probes);
    thread::spawn(|| repeat(|node| super::serving_certificates::approve_requests(node).map_err(Error::Noted), || true));
    thread::spawn(|| repeat(|_| super::kubeconfigs::enforce_revocations(), || true));
    let file = |path: &str| std::fs::metadata(path).ok().map(|file| (file.dev(), file.ino()));
    repeat(maintain_certificates, || {
        file(wire::PROGRAM).zip(file("/proc/self/exe")).is_none_or(|(installed, running)| installed == running)
    });
}

fn repeat(work: impl FnMut(&Node) -> Result<(), Error>, keep_running: impl Fn() -> bool) {
    repeat_every(ROUND_INTERVAL, work, keep_running);
}

/// Runs `work` periodically. A repeated error is logged once.
fn repeat_every(interval: Duration, mut work: impl FnMut(&Node) -> Result<(), Error>, keep_running: impl Fn() -> bool) {
    let mut logged = None;
    while keep_running() {
        let failure = settings().and_then(|node| work(&node)).err().map(|error| error.to_string());
        if let Some(failure) = failure.as_ref().filter(|_| failure != logged) {
            tracing::warn!("{failure}");
        }
        logged = failure;
        thread::sleep(interval);
    }
}

/// The `ip -batch` commands that turn the listed routes into the desired ones.
fn route_changes(node: &Node, listed: &str) -> String {
    let present: Vec<Vec<&str>> = listed.lines().map(|line| line.split(' ').take(3).collect()).collect();
    let stale = present.iter().filter_map(|route| route.first()).filter(|pods| !node.routes.contains_key(**pods));
    let missing = node
        .routes
        .iter()
        .filter(|(pods, via)| !present.iter().any(|route| *route == [pods.as_str(), "via", &via.to_string()]));
    let stale = stale.map(|pods| format!("route delete {pods} proto {ROUTE_PROTOCOL}\n"));
    stale.chain(missing.map(|(pods, via)| format!("route replace {pods} via {via} proto {ROUTE_PROTOCOL}\n"))).collect()
}

fn run_with_input(argv: [&str; 3], input: String) -> Result<(), Error> {
    let output = command::run_argv(&argv.map(str::to_owned), Some(&Secret::new(input)), command::DEFAULT_TIMEOUT)?;
    let failed = || Error::Command {
        program: argv.join(" "),
        outcome: "failed".to_owned(),
        message: net::sanitize_line(&output.stderr),
    };
    if output.success() { Ok(()) } else { Err(failed()) }
}

/// Restores the routes, which disappear with their interface, and the NAT rule, which a firewall reload removes.
fn maintain_network(node: &Node) -> Result<(), Error> {
    // If no Kubernetes release is active, Kubernetes is being uninstalled.
    let Some(pods) = node.pods.as_ref().filter(|_| super::release::current().is_some()) else { return Ok(()) };
    if !command::run("nft", &["list", "table", "ip", NFT_TABLE], command::DEFAULT_TIMEOUT)?.success() {
        let rule = format!("ip saddr {pods} ip daddr != {pods} masquerade");
        run_with_input(
            ["nft", "--file", "-"],
            format!("table ip {NFT_TABLE} {{\nchain out {{\ntype nat hook postrouting priority 101\n{rule}\n}}\n}}\n"),
        )?;
    }
    let listed =
        command::run_checked("ip", &["route", "show", "proto", ROUTE_PROTOCOL], command::DEFAULT_TIMEOUT)?.stdout;
    match route_changes(node, &listed) {
        changes if changes.is_empty() => Ok(()),
        changes => run_with_input(["ip", "-batch", "-"], changes),
    }
}

fn acquire_renewal_lease(node: &Node) -> Result<(), Note> {
    let other = RENEWAL_LEASE.acquire(&api::admin_client()?, &node.name)?;
    other.map_or(Ok(()), |holder| Err(Note::new("kubernetes-turn").with("master", holder)))
}

fn maintain_certificates(node: &Node) -> Result<(), Error> {
    let validity =
        |record: &ControlPlaneRecord| credentials::remaining_validity(&record.master, OffsetDateTime::now_utc());
    // Leave new CAs to a running `apply`: it restarts the etcd members, then the control planes, and keeps quorum.
    let no_run_is_active =
        || host_system::lock::read_status(&Store::new(wire::STATE_DIR)).is_ok_and(|(_, holder)| holder.is_none());
    let due = |record: &ControlPlaneRecord| {
        validity(record) < RENEW_BEFORE || !record.is_running() || (!record.has_current_trust() && no_run_is_active())
    };
    if !ControlPlaneRecord::load().as_ref().is_some_and(due) {
        return Ok(());
    }
    // A step may be renewing concurrently, so check again under the lock.
    let _lock = lock_control_plane()?;
    // A restore stops the kubelet. Waiting for its pods would hold the lock that the restore needs to import keys.
    let kubelet_runs = |_: &ControlPlaneRecord| host_system::systemd::unit(KUBELET).active == "active";
    let Some(record) = ControlPlaneRecord::load().filter(due).filter(kubelet_runs) else { return Ok(()) };
    // A run was interrupted after it had replaced the pods. They may be crashing, so this must not depend on the API.
    if record.is_unconfirmed() {
        tracing::info!("completing an interrupted change of the control plane");
        return record.start();
    }
    let check_other_nodes =
        || node.other_masters.iter().try_for_each(|other| api::anonymous(*other, ROUND_INTERVAL).check_ready());
    let lease = match check_other_nodes().and_then(|()| acquire_renewal_lease(node)) {
        Err(why) if validity(&record) >= URGENT_RENEW_BEFORE => return Err(Error::Noted(why)),
        lease => lease.ok(),
    };
    if validity(&record) < RENEW_BEFORE {
        credentials::renew(&record.master, OffsetDateTime::now_utc())?;
    }
    tracing::info!("restarting the control plane to load its new certificates");
    record.start()?;
    if lease.is_some() {
        api::admin_client().and_then(|api| RENEWAL_LEASE.release(&api)).map_err(Error::Noted)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_routes_that_differ_are_changed() {
        let routes = [12, 13, 14].map(|n| (format!("10.244.{n}.0/24"), [10, 0, 0, n].into())).into();
        let node = Node {
            name: "a".to_owned(),
            drain_s: 1,
            pods: None,
            routes,
            other_masters: vec![],
            kubelets: Default::default(),
            proxy: None,
            storage: None,
        };
        let listed = "10.244.12.0/24 via 10.0.0.12 dev eth0 \n10.244.13.0/24 via 10.0.0.9 dev eth0 \n10.244.15.0/24 via 10.0.0.15 dev eth0 \n";
        let expected = "route delete 10.244.15.0/24 proto 113\nroute replace 10.244.13.0/24 via 10.0.0.13 proto 113\n\
                        route replace 10.244.14.0/24 via 10.0.0.14 proto 113\n";
        assert_eq!(route_changes(&node, listed), expected);
    }
}
