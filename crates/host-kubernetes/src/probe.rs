//! This host's Kubernetes probes.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use net::kubernetes::Api;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use net::sanitize_line;
use wire::Note;
use wire::kubernetes::{Check, KUBELET, KUBELET_VERSION};

use super::api::{kubelet_version, node_path};
use super::healthz::{check_component, check_kubelet};
use super::node::{CordonReason, maintenance_is_over};
use super::{api, network_plugin, settings};

/// An etcd election stalls all API servers at once, so moving the virtual IP during one gains nothing.
const ELECTION_GRACE_PERIOD: Duration = Duration::from_secs(3);
const READINESS_TIMEOUT: Duration = Duration::from_millis(700);

/// The cached API client, and the time of its last successful readiness check.
static LAST_READY: Mutex<Option<(Api, Instant)>> = Mutex::new(None);

pub fn probe(check: &Check) -> ProbeResult {
    let result = match check {
        Check::Serves { address } => check_api_ready(*address),
        Check::Writes { address } => check_api_write(*address),
        Check::Healthy { program, port } => check_component(program, *port),
        Check::Kubelet { address } => check_kubelet(*address),
        Check::KubeletStable { address } => check_kubelet_stable(*address),
        Check::Quota { address } => return super::quota::probe(*address),
        Check::Schedules { image } => return super::scheduler_probe::probe(image),
        Check::Resolves => return super::dns::probe(),
        Check::PodNetwork { dns, api } => {
            return super::pod_network::probe(*dns, *api).unwrap_or_else(ProbeResult::failed);
        }
        Check::Binds { class } => return super::volumes::probe(class),
        Check::NoBlockedPods => return super::fencing::waiting::probe(),
        Check::Ready => return probe_node_ready().unwrap_or_else(ProbeResult::failed),
        Check::NetworkPlugin => return network_plugin::probe(),
        Check::Service { address } => check_service(*address),
    };
    result.map_or_else(ProbeResult::failed, |()| ProbeResult::passed())
}

/// Whether `/readyz` lists failed checks, and all of them are etcd checks.
fn only_etcd_checks_fail(page: &str) -> bool {
    let mut failed = page.lines().filter_map(|line| line.strip_prefix("[-]")).peekable();
    failed.peek().is_some() && failed.all(|check| check.starts_with("etcd"))
}

fn check_api_ready(address: SocketAddr) -> Result<(), Note> {
    let mut last = LAST_READY.lock().unwrap_or_else(PoisonError::into_inner);
    let api = last.as_ref().map_or_else(|| api::anonymous(address, READINESS_TIMEOUT), |(api, _)| api.clone());
    let (why, may_be_election) = match api.send("GET", "/readyz", None) {
        Ok((200, _)) => {
            *last = Some((api, Instant::now()));
            return Ok(());
        }
        Ok(response) => (api.status_error("/readyz", &response), only_etcd_checks_fail(&response.1)),
        Err(error) => (api.unreachable_error(&error), matches!(error, ureq::Error::Timeout(_))),
    };
    *last = last.take().filter(|(_, ready_at)| may_be_election && ready_at.elapsed() < ELECTION_GRACE_PERIOD);
    if last.is_some() { Ok(()) } else { Err(why) }
}

fn check_api_write(address: SocketAddr) -> Result<(), Note> {
    let api = api::admin(address, PROBE_TIMEOUT)?;
    api.check_ready()?;
    // Use the node name, because the address can change.
    let node = settings().map_err(|error| error.note())?.name;
    api.write_config_map(&format!("quorate-probe-{node}"), &host_system::clock::now_ms().to_string())
}

fn check_kubelet_stable(address: SocketAddr) -> Result<(), Note> {
    const MIN_HEALTHY_TIME: Duration = Duration::from_secs(5);
    /// An invocation of the unit, and when it was first seen healthy.
    static HEALTHY: Mutex<Option<(Option<PathBuf>, Instant)>> = Mutex::new(None);
    check_kubelet(address)?;
    let (invocation, mut healthy) =
        (host_system::systemd::invocation(KUBELET), HEALTHY.lock().unwrap_or_else(PoisonError::into_inner));
    healthy.take_if(|(seen, _)| *seen != invocation);
    let (_, since) = healthy.get_or_insert_with(|| (invocation, Instant::now()));
    if since.elapsed() >= MIN_HEALTHY_TIME { Ok(()) } else { Err(Note::new("kubelet-starting")) }
}

fn probe_node_ready() -> Result<ProbeResult, Note> {
    let name = settings().map_err(|error| error.note())?.name;
    let api = api::node_client(Some(PROBE_TIMEOUT))?;
    match api.get(&node_path(&name)) {
        // Pods keep running without a control plane, and other probes report its failure.
        Err(why) if why.args.get("status").is_none_or(|status| status != "401") => Ok(ProbeResult::passed()),
        Ok(_) if maintenance_is_over(&name) => Err(Note::new("kubernetes-still-drained")),
        Ok(Some(node)) if node["spec"]["unschedulable"] == true && CordonReason::Upgrade.is_active() => {
            Err(Note::new("kubernetes-left-drained"))
        }
        seen => {
            let node = seen?;
            network_plugin::require_ready(&api, &name, node.as_ref())?;
            let version = node.as_ref().and_then(kubelet_version);
            // Only a warning, so that `apply` can still change the eviction thresholds.
            let result = ProbeResult { note: node.as_ref().and_then(api::pressure), ..ProbeResult::passed() };
            Ok(version.into_iter().fold(result, |result, it| result.with_reading(KUBELET_VERSION, sanitize_line(it))))
        }
    }
}

/// Connects to the API's Service, with retries: a lost API server stays among its endpoints for some seconds.
fn check_service(address: SocketAddr) -> Result<(), Note> {
    let mut attempts = (0..4).map(|_| std::net::TcpStream::connect_timeout(&address, PROBE_TIMEOUT / 4));
    if attempts.any(|attempt| attempt.is_ok()) {
        Ok(())
    } else {
        Err(Note::new("kubernetes-no-service").with("address", address))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn readyz_suggests_an_etcd_election_only_if_all_failed_checks_are_etcd() {
        let election_page = "[+]ping ok\n[-]etcd failed: reason withheld\n[-]etcd-readiness failed: reason withheld\n";
        assert!(only_etcd_checks_fail(election_page));
        assert!(
            !only_etcd_checks_fail(&format!("{election_page}[-]shutdown failed: reason withheld\n"))
                && !only_etcd_checks_fail("Unauthorized")
        );
    }
}
